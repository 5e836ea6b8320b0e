// Parses the lines of a collected log into the fields that the checker needs.
import { z } from 'zod';
import { parseJson } from '../record/read-run.ts';

const amount = z.string().regex(/^\d+$/);
const leg = z.object({ from: z.string(), to: z.string(), amount });
const signedAmount = /^-?\d+$/;
const budget = z.object({ day: amount.optional(), week: amount.optional(), month: amount.optional(), timeZone: z.string() });
const links = z.array(z.object({ offset: z.int() })).optional();

const transactionSchema = z.compile(
  z.object({
    offset: z.int(),
    timestamp: z.number(),
    type: z.string(),
    key: z.union([z.string(), z.object({ generated: z.string() }), z.object({ base64: z.string() })]),
    legs: z.array(leg).optional(),
    forcedLegs: z.array(z.int()).optional(),
    tags: z.record(z.string(), z.string()).optional(),
    effectiveAt: z.number().optional(),
    caller: z.string().optional(),
    // Not `z.record`, which is slower and drops an account named `__proto__`.
    balances: z
      .custom<Record<string, string>>(
        (value) =>
          typeof value === 'object' &&
          value !== null &&
          Object.values(value).every((one) => typeof one === 'string' && signedAmount.test(one)),
      )
      .optional(),
    holds: z
      .array(leg.extend({ id: z.string(), state: z.enum(['open', 'captured', 'released', 'expired']), expiresAt: z.number().optional() }))
      .optional(),
    reverses: links,
    partlyReverses: links,
    reinstates: links,
    refundedLegs: z.array(z.object({ leg: z.int(), offset: z.int(), originalLeg: z.int() })).optional(),
    changed: z
      .array(
        z.object({
          id: z.string(),
          asset: z.string(),
          min: z.string().regex(signedAmount).nullable(),
          status: z.string(),
          budget: budget.optional(),
          budgetGroups: z.array(z.string()).optional(),
        }),
      )
      .optional(),
    created: z.array(z.string()).optional(),
    declined: z.object({ reason: z.string(), leg: z.int(), account: z.string().optional() }).optional(),
    deltas: z.array(z.object({ put: z.string().optional(), value: z.string().optional(), delete: z.string().optional() })).optional(),
    dataBase64: z.string().optional(),
  }),
);

/** A transaction outside the run's prefix. */
const foreignSchema = z.object({ offset: z.int(), sha256: z.string() });

const lineSchema = {
  safeParse: (value: unknown): z.ZodSafeParseResult<Transaction | Foreign> =>
    typeof value === 'object' && value !== null && 'sha256' in value ? foreignSchema.safeParse(value) : transactionSchema.safeParse(value),
};

export type Transaction = z.infer<typeof transactionSchema>;
export type Leg = z.infer<typeof leg>;
type Foreign = z.infer<typeof foreignSchema>;

export function parseLogLine(line: string): { value: Transaction | Foreign } | { problem: string } {
  return parseJson(line, lineSchema);
}

/** Reads the offset without parsing the line. It precedes all fields that have arbitrary content. */
export function offsetOf(line: string): number | undefined {
  const digits = /"offset":\s*(\d{1,15})\s*[,}]/.exec(line)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The key as it appears in a history. A generated key is its 32 hexadecimal digits. */
export function keyOf({ key }: Transaction): string {
  if (typeof key === 'string') return key;
  return 'generated' in key ? key.generated : `base64 ${key.base64}`;
}

/** The transactions that this one refunds or reinstates. */
export function linksOf({ reverses = [], partlyReverses = [], reinstates = [] }: Partial<Transaction>): { readonly offset: number }[] {
  return [...reverses, ...partlyReverses, ...reinstates];
}

export function areSameLegs(left: readonly Leg[], right: readonly Leg[]): boolean {
  const isSame = ({ from, to, amount }: Leg, other: Leg | undefined): boolean =>
    from === other?.from && to === other.to && (amount === other.amount || BigInt(amount) === BigInt(other.amount));
  return left.length === right.length && left.every((one, at) => isSame(one, right[at]));
}

/** What the legs add to the balance of an account. */
export function netChange(legs: readonly Leg[], id: string): bigint {
  return legs.reduce((sum, { from, to, amount }) => sum + (to === id ? BigInt(amount) : from === id ? -BigInt(amount) : 0n), 0n);
}

/** Parses the stored value of a list. Returns `undefined` if it is not a JSON array of numbers. */
export function parseList(value: string): number[] | undefined {
  try {
    const list: unknown = JSON.parse(value);
    return Array.isArray(list) && list.every((element) => typeof element === 'number') ? list : undefined;
  } catch {
    return undefined;
  }
}

export function logName(node: string, partition: number): string {
  return `logs/${node}.${partition}.ndjson`;
}
