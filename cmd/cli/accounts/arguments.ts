// Parses the arguments that several account commands share: ids, amounts, limits, metadata and positions in the log.

import type { AccountStatus } from '@ledgerline/client';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { AmountError, decimalText, parseDecimal, parseUnits, paymentUnitsOf, unitsOf } from '../../../rpc/formats/amounts.ts';
import { timeText } from '../../../rpc/formats/time-zone.ts';
import { usageError } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { parseTime, type TimeOptions } from '../../shared/parse-time.ts';
import type { RangeFlags } from './account-commands.ts';

const STATUSES: readonly AccountStatus[] = ['open', 'frozen', 'closed'];
const USE_UNITS = 'nothing was sent: give the amount in the smallest unit with --units';

type Zoned = Pick<TimeOptions, 'timeZone' | 'key'>;

interface AmountFlags {
  readonly amount?: string | undefined;
  readonly units?: string | undefined;
}

/** An amount in the smallest unit, or a function that converts a decimal amount once its asset is known. */
export type TypedAmount = bigint | ((asset: string) => bigint);

/** Returns the value of an optional argument that can be given either positionally or as a flag. */
export function maybeEither(positional: string | undefined, flagged: string | undefined, { flag }: { flag: string }): string | undefined {
  if (positional !== undefined && flagged !== undefined && positional !== flagged)
    throw usageError(`both '${positional}' and ${flag} '${flagged}' were given`, 'give one of them');
  return positional ?? flagged;
}

/** As `maybeEither`, for a required argument. */
export function either(positional: string | undefined, flagged: string | undefined, names: { flag: string; what: string }): string {
  const value = maybeEither(positional, flagged, names);
  if (value === undefined) throw usageError(`${names.what} is missing`, `give it as an argument or with ${names.flag}`);
  return value;
}

interface IdsFlags {
  readonly accounts?: readonly string[] | undefined;
  readonly id?: readonly string[] | undefined;
}

/** Returns the account ids without duplicates. Throws if there are none. */
export function accountIds({ accounts = [], id = [] }: IdsFlags): string[] {
  const ids = [...new Set([...accounts, ...id])];
  if (ids.length === 0) throw usageError('the account id is missing', 'give one or more as arguments or with --id');
  return ids;
}

/** Parses `--amount` or `--units`. Returns `undefined` if neither is given. */
export function maybeAmount({ amount, units }: AmountFlags): TypedAmount | undefined {
  if (amount !== undefined && units !== undefined) throw usageError('--amount and --units are mutually exclusive', 'give one of them');
  if (units !== undefined) {
    const hint = '--units takes the smallest unit, such as 1200; --amount takes a decimal such as 12.00';
    return asUsageError(`--units '${units}'`, () => parseUnits(units), hint);
  }
  if (amount === undefined) return undefined;
  const what = `--amount '${amount}'`;
  const decimal = asUsageError(what, () => parseDecimal(amount), 'write digits and a decimal point only, without a sign');
  const hintFor = (asset: string, { problem }: AmountError): string => {
    if (problem === 'unknown-decimals') return USE_UNITS;
    return problem === 'no-point'
      ? `write --amount ${wholeText(amount, asset)}, or --units ${amount} for ${decimalText(BigInt(amount), asset)}`
      : `write the amount like ${wholeText('12', asset)}; amounts are never rounded`;
  };
  return (asset) =>
    asUsageError(
      what,
      () => paymentUnitsOf(decimal, asset),
      (error) => hintFor(asset, error),
    );
}

export function requiredAmount(flags: AmountFlags): TypedAmount {
  const amount = maybeAmount(flags);
  if (amount === undefined) throw usageError('the amount is missing', 'give --amount 12.00, or --units 1200 in the smallest unit');
  return amount;
}

/** `findAsset` is called only for a decimal amount. */
export async function inUnits(amount: TypedAmount, findAsset: () => Promise<string>): Promise<bigint> {
  return typeof amount === 'bigint' ? amount : amount(await findAsset());
}

/** Parses `--min` or `--max`: a signed decimal, or `none` for `null`. */
export function parseLimit(text: string | undefined, { flag }: { flag: string }): TypedAmount | null | undefined {
  if (text === undefined) return undefined;
  return text === 'none' ? null : parseSigned(text, { flag, noun: 'limit' });
}

interface DecimalNames {
  readonly flag: string;
  /** A difference and a refund move money, so the decimals of their asset must be known. */
  readonly noun: 'difference' | 'refund' | 'limit' | 'amount';
}

export function parseUnsigned(text: string, names: DecimalNames): TypedAmount {
  if (text.startsWith('-')) throw usageError(`${names.flag} '${text}' is negative`, 'write a decimal such as 5.00');
  return parseSigned(text, names);
}

/** Parses a decimal that may have a sign. Zero needs no decimal point. */
export function parseSigned(text: string, { flag, noun }: DecimalNames): TypedAmount {
  if (text === '0') return 0n;
  const what = `${flag} '${text}'`;
  const decimal = asUsageError(
    what,
    () => parseDecimal(text.replace(/^[+-]/, '')),
    noun === 'limit' ? 'write a decimal such as -100.00, or none' : 'write a decimal such as 5.00',
  );
  const sign = text.startsWith('-') ? -1n : 1n;
  return (asset) =>
    sign *
    asUsageError(
      what,
      () => (noun === 'difference' || noun === 'refund' ? paymentUnitsOf : unitsOf)(decimal, asset),
      ({ problem }) =>
        problem === 'unknown-decimals'
          ? USE_UNITS
          : `write the ${noun} like ${wholeText(text.replace(/\..*/, '').replace(/^[+-]?$/, '$&0'), asset)}`,
    );
}

export function parseStatus(text: string | undefined, flag: string): AccountStatus | undefined {
  const status = STATUSES.find((known) => known === text);
  if (text !== undefined && status === undefined)
    throw usageError(`${flag} '${text}' is not recognized`, `use one of ${STATUSES.join(', ')}`);
  return status;
}

export function parseMetadata(text: string | undefined): object | undefined {
  if (text === undefined) return undefined;
  const hint = `write a JSON object, e.g. --metadata '{"owner":"Alice"}'`;
  let metadata: unknown;
  try {
    metadata = JSON.parse(text, (_name, value: unknown) => {
      if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
        throw new RangeError('a number above 2^53 would lose digits; write it as a string');
      return value;
    });
  } catch (cause) {
    throw usageError(`--metadata: ${messageOf(cause)}`, hint);
  }
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata)) throw usageError('--metadata is not an object', hint);
  return metadata;
}

/** Digits alone are an offset. Anything else is a time. */
export function parsePosition(text: string | undefined, options: TimeOptions): number | Date | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text)) return parseInteger(text, { name: options.name, min: 0, max: Number.MAX_SAFE_INTEGER });
  return new Date(parseTime(text, { ...options, now: Date.now() }));
}

/** Without a time zone, a date alone is in UTC. It may be in the future. */
export function parseValueDate(text: string, name: string, { timeZone, key }: Zoned): Date {
  return new Date(parseTime(text, { name, now: Date.now(), mayBeFuture: true, isUtc: true, timeZone, key }));
}

/** Parses a time that a write sends. One that depends on the clock would make a retry a different request. */
export function parseFixedTime(text: string, name: string, context: Zoned): Date;
export function parseFixedTime(text: string | undefined, name: string, context: Zoned): Date | undefined;
export function parseFixedTime(text: string | undefined, name: string, { timeZone, key }: Zoned): Date | undefined {
  if (text === undefined) return undefined;
  const date = parseValueDate(text, name, { timeZone, key });
  if (/^\s*(\d{4}[-/]|@?\d+\s*$)/.test(text)) return date;
  throw usageError(
    `${name} '${text}' has no date, so a retry could mean another time`,
    `write a date and a time; at present it means ${timeText(date.getTime(), timeZone)}`,
  );
}

export function parseRange(
  { since, until, after, limit, newestFirst }: RangeFlags,
  { isUtc = false, timeZone }: Omit<TimeOptions, 'name'>,
) {
  return {
    since: parsePosition(since, { name: '--since', isUtc, timeZone }),
    // The statement of the current month ends on the first of the next one.
    until: parsePosition(until, { name: '--until', mayBeFuture: true, isUtc, timeZone }),
    after,
    limit: limit === undefined ? undefined : parseInteger(limit, { name: '--limit', min: 1, max: Number.MAX_SAFE_INTEGER }),
    newestFirst,
  };
}

/** A whole number with the decimals of the asset: `12.00` for `12`. */
function wholeText(digits: string, asset: string): string {
  return digits + decimalText(0n, asset).slice(1);
}

function asUsageError<T>(what: string, convert: () => T, hint: string | ((error: AmountError) => string)): T {
  try {
    return convert();
  } catch (error) {
    if (!(error instanceof AmountError)) throw error;
    throw usageError(`${what} ${error.message}`, typeof hint === 'string' ? hint : hint(error));
  }
}
