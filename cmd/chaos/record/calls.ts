// The format of `history.ndjson`: one call per line. docs/reference/chaos.md specifies it.
import { z } from 'zod';

/** The type of the transactions of the `log` workload. It identifies those whose generated key has no prefix. */
export const LOG_WORKLOAD_TYPE = 'chaos.log.v1';

/** A built-in reader writes one line of the history per interval. */
export const BATCH_MS = 500;
/** The name of the built-in reader that follows the log through the gateways. */
export const STREAM_READER = 'event-stream';
/** The name of a built-in reader that is pinned to a node ends with this and the node's id. */
export const PINNED_MARK = '@';

/** An integer in the smallest unit of an asset, as a string because it may exceed 2^53. */
const amount = z.string().regex(/^\d+$/, 'must be a string of digits');
const signedAmount = z.string().regex(/^-?\d+$/, 'must be a string of digits with an optional minus sign');
const offset = z.int().positive();
const leg = z.object({ from: z.string(), to: z.string(), amount });
const source = z.object({ account: z.string(), atMost: amount.optional(), keep: signedAmount.optional() });

export type RequestedLeg = z.infer<typeof leg> | { sources: z.infer<typeof source>[]; to: string; amount: string };

/** Not a union, whose errors would not name the invalid field. */
const requestedLeg = leg
  .extend({ from: z.string().optional(), sources: z.array(source).min(1).optional() })
  .refine(({ from, sources }) => (from === undefined) !== (sources === undefined), {
    path: ['from'],
    error: 'give either "from" or "sources"',
  }) as z.ZodType as z.ZodType<RequestedLeg>;

/** The effects of an account write, as its receipt states them. */
export const effectsSchema = z.object({
  legs: z.array(leg),
  balances: z.record(z.string(), signedAmount),
  holds: z.array(leg.extend({ id: z.string(), state: z.string() })),
});

const call = z.object({
  /** Unique within its file. A result replaces an earlier line without `end` that has its id and key. */
  id: z.string(),
  client: z.string(),
  /** Milliseconds since 1970. */
  start: z.number(),
  /** Absent if the caller died during the call, in which case the outcome is `unknown`. */
  end: z.number().optional(),
  /** `declined` uses up the key but moves no money. `refused` promises that this call had no effect at all. */
  outcome: z.enum(['ok', 'declined', 'refused', 'unknown']),
  /** The error code, unless the outcome is `ok`. */
  error: z.string().optional(),
  /** Set for a request to a gateway: the HTTP status, or 0 if no complete response arrived. */
  status: z.int().nonnegative().optional(),
  /** Default: 1. */
  partition: z.int().positive().optional(),
});

const write = call.extend({
  /** The idempotency key. Several calls may share it. */
  key: z.string(),
  /** The business operation, such as an order id. It must take effect at most once, regardless of the key. */
  intent: z.string().optional(),
  /** From the receipt or the decline. */
  offset: offset.optional(),
  duplicate: z.boolean().optional(),
  effects: effectsSchema.optional(),
  /** The reason for a decline. */
  reason: z.string().optional(),
  /** The tags of the request, without those that it inherits. */
  tags: z.record(z.string(), z.string()).optional(),
  /** The value date, in milliseconds since 1970. */
  effectiveAt: z.int().optional(),
  /** Whether all legs are forced postings. */
  force: z.boolean().optional(),
  /** Set for an item of `transferMany`: a unique name of that call, and the item's position in its list. */
  batch: z.object({ id: z.string(), position: z.int() }).optional(),
});

/** An append to, or a read of, the list under a state key. The list is stored as a JSON array of integers. */
const listStep = z.union([z.object({ append: z.string(), value: z.int() }), z.object({ read: z.string(), values: z.array(z.int()) })]);

export const callSchema = z.discriminatedUnion('op', [
  call.extend({
    op: z.literal('open'),
    /** `min` defaults to `"0"` and `max` to `null`, which means no limit. */
    accounts: z.array(z.object({ id: z.string(), asset: z.string(), min: signedAmount.nullish(), max: signedAmount.nullish() })),
  }),
  write.extend({ op: z.literal('transfer'), legs: z.array(requestedLeg).min(1) }),
  write.extend({ op: z.literal('hold'), hold: z.string(), ...leg.shape }),
  write.extend({ op: z.literal('adjust'), hold: z.string(), by: signedAmount }),
  write.extend({ op: z.literal('capture'), hold: z.string(), amount: amount.optional() }),
  write.extend({ op: z.literal('release'), hold: z.string() }),
  write.extend({
    op: z.literal('reverse'),
    of: z.string(),
    amount: amount.optional(),
    amounts: z.array(amount).optional(),
    reinstate: z.boolean().optional(),
  }),
  /** `data` is compared with the log if it is given. */
  write.extend({ op: z.literal('submit'), data: z.string().optional() }),
  /** One `transact` with at least one append. Its reads are those of the attempt that committed, if that is known. */
  write.extend({ op: z.literal('list-append'), steps: z.array(listStep) }),
  /** A linearizable read of lists at a single offset. */
  call.extend({ op: z.literal('read-lists'), lists: z.record(z.string(), z.array(z.int())).optional() }),
  /** A linearizable read of balances at a single offset. */
  call.extend({ op: z.literal('read-balances'), balances: z.record(z.string(), signedAmount).optional() }),
  /** The next transactions that a reader received. `from` is the offset at which it started. */
  call.extend({
    op: z.literal('tail'),
    reader: z.string(),
    from: offset,
    /** `key` is absent for a generated key, and for a transaction outside the run's prefix. */
    received: z.array(z.object({ offset, key: z.string().optional() })),
  }),
  call.extend({ op: z.literal('resolve'), key: z.string(), result: z.enum(['committed', 'void']).optional(), offset: offset.optional() }),
]);

export type Call = z.infer<typeof callSchema>;
export type WriteCall = Exclude<Extract<Call, { key: string }>, { op: 'resolve' }>;
export type ReverseCall = Extract<Call, { op: 'reverse' }>;

export function isWrite(call: Call): call is WriteCall {
  return 'key' in call && call.op !== 'resolve';
}

/** The current time on the clock of a history: milliseconds since 1970, monotonic within this process. */
export function now(): number {
  return Math.round((performance.timeOrigin + performance.now()) * 1000) / 1000;
}
