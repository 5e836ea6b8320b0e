// The schemas of the fields and parameters that several requests share, and the conversion of a failed validation to a
// problem. Limits that the SDK checks, such as the length of an id, are described here but not checked again.

import type { KeyInput } from '@ledgerline/client';
import { z } from 'zod';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { timeZoneNamed } from '../formats/time-zone.ts';
import { Problem } from './problem.ts';

const UINT32_MAX = 2 ** 32 - 1;
const LIMIT_DEFAULT = 100;
const LIMIT_MAX = 1_000;
/** How much of a caller's value an error message repeats. */
const SHOWN_CHARACTERS_MAX = 80;
/** A list up to this length is validated in one pass. */
const SHORT_LIST_MAX = 16;
const RFC_3339 = z.iso.datetime({ offset: true });
const TIME_EXAMPLE = 'a time such as 2025-01-31T23:00:00Z';

export function isText(value: unknown): value is string {
  return typeof value === 'string' && !/\p{Surrogate}/u.test(value);
}

export const text = z.string().refine(isText, 'contains an unpaired surrogate');
export const base64 = z
  .string()
  .refine((value) => Buffer.from(value, 'base64').toString('base64') === value, 'is not base64 with padding')
  .meta({ contentEncoding: 'base64' });
export const generatedKey = z.string().regex(/^[0-9a-fA-F]{32}$/, 'is not 32 hexadecimal digits');
export const accountId = z.string().describe('The id of an account: 1 to 256 bytes of UTF-8.');
export const uint32 = z.int().min(0).max(UINT32_MAX);

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isInteger(value: unknown, pattern: RegExp): boolean {
  return (typeof value === 'string' || Number.isSafeInteger(value)) && pattern.test(String(value));
}

function amountError({ input }: { readonly input?: unknown }): string {
  const written = typeof input === 'string' || typeof input === 'number' ? String(input) : '';
  if (/^-?\d*[.,]\d+$/.test(written))
    return `is ${shown(input)}, but amounts are integers in the smallest unit of the asset: for 12.50 in EUR/2, send "1250"`;
  if (typeof input === 'number' && !Number.isSafeInteger(input)) return `is ${input}, which is not a safe integer: send a string of digits`;
  if (/^-\d{1,39}$/.test(written)) return `is ${shown(input)}, but it cannot be negative`;
  return `is ${shown(input)}: expected a string of at most 39 digits, such as "1250"`;
}

export const AMOUNT = /^\d{1,39}$/;
const SIGNED_AMOUNT = /^-?\d{1,39}$/;
const LIMIT = /^(-?\d{1,39}|none)$/;
const AMOUNT_NOTE = 'in the smallest unit of the asset, as a string of digits. A JSON number is also accepted if it is a safe integer';

export const amount = z
  .custom<string | number>((value) => isInteger(value, AMOUNT), { error: amountError })
  .meta({
    type: 'string',
    'x-ledgerline-type': 'amount',
    pattern: AMOUNT.source,
    examples: ['1250'],
    description: `An amount ${AMOUNT_NOTE}.`,
  });

export const signedAmount = z
  .custom<string | number>((value) => isInteger(value, SIGNED_AMOUNT), { error: amountError })
  .meta({
    type: 'string',
    'x-ledgerline-type': 'amount',
    pattern: SIGNED_AMOUNT.source,
    description: `An amount that may be negative, ${AMOUNT_NOTE}.`,
  });

/** `null` is invalid, because some serializers write it for a field that is not set. */
export function balanceLimit(description: string) {
  return z
    .custom<string | number>((value) => isInteger(value, LIMIT), {
      error: (issue) => `${amountError(issue)}. For no limit, send "none"`,
    })
    .transform((value) => (value === 'none' ? null : value))
    .meta({
      type: 'string',
      'x-ledgerline-type': 'limit',
      pattern: LIMIT.source,
      description: `${description} A limit may be negative, and is ${AMOUNT_NOTE}.`,
    });
}

/** Passed through unchanged: a copy would lose a member named `__proto__`. */
export const metadata = z
  .custom<object>(isObject, 'is not an object')
  .meta({ type: 'object', additionalProperties: true, description: "The application's own data: a JSON object of at most 1 KiB." });

/** Passed through unchanged, like `metadata`. */
export const tags = z
  .custom<Record<string, string>>(
    (value) => isObject(value) && Object.values(value).every((one) => typeof one === 'string'),
    'is not an object of strings, such as {"order": "17"}',
  )
  .meta({
    type: 'object',
    additionalProperties: { type: 'string' },
    description: 'At most 8 references: names of 1 to 32 bytes without `:` or `=`, and values of 1 to 128 bytes. They cannot be erased.',
  });

export const instant = z
  .custom<string>(isTime, { error: ({ input }) => `is ${shown(input)}: expected ${TIME_EXAMPLE} (in a URL, write + as %2B)` })
  .transform((time) => new Date(time))
  .meta({ type: 'string', format: 'date-time' });

export const timeZoneParameter = z.string().transform((name, context) => {
  try {
    return timeZoneNamed(name);
  } catch (error) {
    context.addIssue(`is ${shown(name)}, which ${messageOf(error)}: expected a name such as Europe/Berlin`);
    return z.NEVER;
  }
});

export const partitionField = uint32.min(1).optional().describe('The partition, numbered from 1. Default: the query parameter, or 1.');

export function integerParameter(description: string, { min = 0, max = Number.MAX_SAFE_INTEGER } = {}) {
  const isValid = (value: unknown) => typeof value === 'string' && /^\d{1,16}$/.test(value) && Number(value) >= min && Number(value) <= max;
  return z
    .custom<string>(isValid, { error: ({ input }) => `is ${shown(input)}: expected an integer from ${min} to ${max}` })
    .transform(Number)
    .meta({ type: 'integer', format: 'int64', minimum: min, maximum: max, description });
}

export function booleanParameter(description: string) {
  return z
    .custom<string>((value) => typeof value === 'string' && /^(true|false)$/i.test(value), 'is neither true nor false')
    .transform((value) => value.toLowerCase() === 'true')
    .meta({ type: 'boolean', description });
}

/** A string of digits becomes a number, and an RFC 3339 time a `Date`. */
export function numberOrTimeParameter(number: string, description: string) {
  const isNumber = (value: string) => /^\d{1,15}$/.test(value);
  return z
    .string()
    .refine((value) => isNumber(value) || isTime(value), {
      error: ({ input }) => `is ${shown(input)}: expected ${number}, or ${TIME_EXAMPLE} (write + as %2B)`,
    })
    .transform((value) => (isNumber(value) ? Number(value) : new Date(value)))
    .describe(`${description} It is ${number}, or an RFC 3339 time.`);
}

export function isTime(value: unknown): value is string {
  return RFC_3339.safeParse(value).success;
}

/**
 * Zod reports every issue of every element, at many times the cost of the input. This cuts a long list after its first
 * invalid element, which still fails the validation.
 */
function untilInvalid(item: z.ZodType, values: readonly unknown[]): readonly unknown[] {
  if (values.length <= SHORT_LIST_MAX) return values;
  const invalid = values.findIndex((value) => !item.safeParse(value).success);
  return invalid < 0 ? values : values.slice(0, invalid + 1);
}

/** Use it instead of `z.array` in a request. */
export function list<Item extends z.ZodType>(item: Item, max: number) {
  return z.preprocess((value, context) => {
    if (!Array.isArray(value)) return value;
    if (value.length <= max) return untilInvalid(item, value);
    context.addIssue({ code: 'custom', message: `has more than ${max} elements`, continue: false });
    return [];
  }, z.array(item).max(max));
}

/** A parameter that can be given several times. */
export function repeatedParameter<Item extends z.ZodType>(item: Item, description: string) {
  return z
    .preprocess((value) => (Array.isArray(value) ? untilInvalid(item, value) : [value]), z.array(item))
    .optional()
    .describe(`${description} It can be repeated.`);
}

export const tagParameter = repeatedParameter(z.string(), 'Selects the transactions that have this tag, written as `NAME:VALUE`.');

/** Converts the values of `tagParameter`. A name cannot contain a colon, but a value can. Throws INVALID. */
export function tagsOf(parameters: readonly string[] | undefined): Record<string, string> | undefined {
  const found = new Map<string, string>();
  for (const parameter of parameters ?? []) {
    const [, name, value] = /^([^:]*):(.*)$/s.exec(parameter) ?? [];
    if (name === undefined || value === undefined)
      throw new Problem('INVALID', `the parameter \`tag\` is ${shown(parameter)}: expected NAME:VALUE, such as order:17`);
    if ((found.get(name) ?? value) !== value)
      throw new Problem('INVALID', `the tag ${shown(name)} has two values`, {
        hint: 'all tags must match: send one request for each value',
      });
    found.set(name, value);
  }
  return parameters && Object.fromEntries(found);
}

export const partitionParameter = integerParameter('The partition, numbered from 1. Default: 1.', { min: 1, max: UINT32_MAX }).optional();
export const partitionQuery = z.strictObject({ partition: partitionParameter });
export const idParameter = accountId
  .optional()
  .describe('Replaces the path segment, which must then be `-`. Unlike a path, it is not altered by proxies.');

export const pageParameters = {
  limit: integerParameter(`The maximum number of items. Default: ${LIMIT_DEFAULT}.`, { min: 1, max: LIMIT_MAX })
    .optional()
    .transform((limit) => limit ?? LIMIT_DEFAULT),
  cursor: z
    .string()
    .optional()
    .describe('The `next` of the previous page. It keeps the parameters of that page, unless they are given again.'),
};

export const keyParameters = {
  key: text.optional().describe('Replaces the path segment, which must then be `-`. Unlike a path, it is not altered by proxies.'),
  keyBase64: base64.optional().describe('Replaces the path segment, which must then be `-`. For a key that is not UTF-8.'),
};

export const keyQuery = z.strictObject({
  ...keyParameters,
  generated: generatedKey.optional().describe('Replaces the path segment, which must then be `-`. For a key that the SDK generated.'),
  partition: integerParameter('The partition, numbered from 1. Default: all partitions.', { min: 1, max: UINT32_MAX }).optional(),
});

/** Returns the path segment, or the one query parameter that replaces it. */
export function segmentOr<T>(segment: string, replacements: readonly (T | undefined)[]): string | T {
  const [given, ...others] = replacements.filter((value) => value !== undefined);
  if (given === undefined) return segment;
  if (segment !== '-' || others.length > 0)
    throw new Problem('INVALID', 'the id or key is given twice', { hint: 'to give it in the query, write `-` as the path segment' });
  return given;
}

export function keyOfUrl(segment: string, { key, keyBase64, generated }: z.infer<typeof keyQuery>): string | KeyInput {
  return segmentOr<string | KeyInput>(segment, [
    key,
    keyBase64 === undefined ? undefined : { named: Buffer.from(keyBase64, 'base64') },
    generated === undefined ? undefined : { generated: Buffer.from(generated, 'hex') },
  ]);
}

/**
 * The other reading of a query parameter whose `+` became a space. A sender who has encoded another `+` in it also
 * encodes spaces that way, so that has none.
 */
export function withPlusSigns(url: string, name: string, parsed: string | undefined): string | undefined {
  if (parsed === undefined || !parsed.includes(' ') || parsed.includes('+')) return undefined;
  const literal = new URLSearchParams(url.slice(url.indexOf('?')).replaceAll('+', '%2B')).get(name);
  return literal?.includes('+') ? literal : undefined;
}

/** Returns the field `name`, or the decoded field `nameBase64`. */
export function bytesField<Name extends string>(
  fields: { readonly [Key in Name | `${Name}Base64`]?: string | undefined },
  name: Name,
): string | Buffer | undefined {
  const encoded: string | undefined = fields[`${name}Base64`];
  if (encoded === undefined) return fields[name];
  if (fields[name] !== undefined) throw new Problem('INVALID', `\`${name}\` and \`${name}Base64\` are mutually exclusive`);
  return Buffer.from(encoded, 'base64');
}

export function shown(value: unknown): string {
  const json = JSON.stringify(value) ?? 'missing';
  return json.length > SHOWN_CHARACTERS_MAX ? `${json.slice(0, SHOWN_CHARACTERS_MAX)}…` : json;
}

/** Validates one part of a request. Throws INVALID. */
export function checked<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
  part: 'body' | 'item' | 'query' | 'path',
): z.output<Schema> {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const issue = firstIssue(result.error.issues);
  const kind = part === 'body' || part === 'item' ? 'field' : 'parameter';
  const found = issue.path.reduce((parent: unknown, name) => Reflect.get(Object(parent), name), value);
  const subject = issue.path.length === 0 ? `the ${part}` : `the ${kind} \`${z.core.toDotPath(issue.path)}\``;
  if (issue.code === 'unrecognized_keys') {
    const isKey = part === 'body' && issue.keys.some((name) => /^(key|idempotency[-_]?key)$/i.test(name));
    const hint = isKey ? 'send the idempotency key in the header `Idempotency-Key`, not in the body' : undefined;
    throw new Problem('INVALID', `${subject} has the unknown ${kind} ${shown(issue.keys[0])}`, { hint });
  }
  if (found === null && kind === 'field' && issue.path.length > 0) throw nullField(subject, issue.path.at(-1));
  if (part === 'query' && Array.isArray(found)) throw new Problem('INVALID', `${subject} is repeated`);
  if (found === undefined && kind === 'field') throw new Problem('INVALID', `${subject} is missing`);
  if (issue.code === 'custom' || issue.code === 'invalid_format') throw new Problem('INVALID', `${subject} ${issue.message}`);
  const expected = issue.message.replace(/^[A-Z][a-z ]+: /, '').replace(/, received .*/, '');
  throw new Problem('INVALID', `${subject} is ${shown(found)}: ${expected}`);
}

/** Earlier gateways accepted a null limit, and earlier clients omitted null fields, so the write may have paid. */
function nullField(subject: string, name: PropertyKey | undefined): Problem {
  const isRemovable = ['min', 'max', 'budget', 'budgetGroups'].includes(String(name));
  const value = isRemovable ? 'a value, or "none" for no limit' : 'a value';
  const advice = `send ${value}, or omit the field if you intend its default`;
  return new Problem('INVALID', `${subject} is null`, { refusal: { subject: 'request', advice } });
}

/** An unknown field comes first, because it is often a misspelling of a missing one. */
function firstIssue(issues: readonly z.core.$ZodIssue[]): z.core.$ZodIssue {
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  if (issue === undefined) throw new Error('a validation failed without an issue');
  if (issue.code !== 'invalid_union') return issue;
  // Report the alternative that the value resembles most: one with errors at its top level fits worst.
  const distance = (errors: readonly z.core.$ZodIssue[]): number =>
    errors.reduce((sum, { code, path }) => sum + (path.length > 0 ? 1 / path.length : code === 'invalid_type' ? 1e9 : 1e6), 0);
  const closest = firstIssue(issue.errors.toSorted((a, b) => distance(a) - distance(b))[0] ?? []);
  return { ...closest, path: [...issue.path, ...closest.path] };
}
