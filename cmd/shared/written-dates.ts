// Parses value dates as files and accountants write them. Unlike `parseTime`, it has no relative times, and never uses
// the time zone of the machine: a file must give the same requests wherever it is imported.
import { type TimeZone, wallClockInstants, ZONE_OFFSET, zoneMinutes } from '../../rpc/formats/time-zone.ts';

/** The most by which the cluster lets a value date be later than the commit time. */
export const FUTURE_DATE_MS_MAX = 60_000;
export const DATE_ORDERS = ['dmy', 'mdy', 'ymd'] as const;

export interface DateOptions {
  /** Applies to a date without a zone. */
  readonly timeZone: TimeZone;
  /** The order of the parts of a date that does not start with a four-digit year. */
  readonly order?: (typeof DATE_ORDERS)[number] | undefined;
}

const MONTHS = 'january february march april may june july august september october november december'.split(' ');
const TIME = String.raw`(?<hour>\d\d?):(?<minute>[0-5]\d)(?::(?<second>[0-5]\d)(?:[.,](?<fraction>\d+))?)? ?(?<half>[ap]m)?`;
const FORMS = [
  String.raw`(?<year>\d{4})[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)`,
  String.raw`(?<year>\d{4})(?<month>\d\d)(?<day>\d\d)`,
  String.raw`(?<left>\d\d?)[-/.] ?(?<right>\d\d?)[-/.] ?(?<year>\d{4})`,
  String.raw`(?<day>\d\d?)\.?[- ](?<name>[a-z]{3,9})\.?[- ](?<year>\d{4})`,
  String.raw`(?<name>[a-z]{3,9})\.? (?<day>\d\d?),? (?<year>\d{4})`,
].map((date) => new RegExp(`^${date}(?:(?:T|,? )${TIME} ?${ZONE_OFFSET}?)?$`, 'i'));

/** A two-digit year below this is in the 2000s. The pivot is fixed, so that a file gives the same dates in any year. */
const FIRST_YEAR_OF_1900S = 70;
/** By order: what precedes the two-digit year, the year, and what follows it. */
const SHORT_YEARS = {
  dmy: /^(\d\d?(?:[-/.] ?\d\d?[-/.] ?|\.?[- ][a-z]{3,9}\.?[- ]))(\d\d)($|[T, ].*)/i,
  mdy: /^(\d\d?[-/.] ?\d\d?[-/.] ?|[a-z]{3,9}\.? \d\d?,? )(\d\d)($|[T, ].*)/i,
  ymd: /^()(\d\d)([-/.]\d\d?[-/.]\d\d?(?:$|[T, ].*))/i,
};

function withCentury(input: string, order: DateOptions['order']): string {
  const [, before, year, after] = (order && SHORT_YEARS[order].exec(input)) ?? [];
  return year === undefined ? input : `${before}${Number(year) < FIRST_YEAR_OF_1900S ? 20 : 19}${year}${after}`;
}

/** Returns Unix time in milliseconds. A date alone is the first instant of that day. Throws a `RangeError`. */
export function parseDate(text: string, { timeZone, order }: DateOptions): number {
  const input = withCentury(text.replace(/\s+/g, ' '), order);
  const parts = FORMS.find((form) => form.test(input))?.exec(input)?.groups;
  const refuse = (problem: string): never => {
    throw new RangeError(`the date '${text}' ${problem}`);
  };
  const orders = parts === undefined ? DATE_ORDERS.filter((other) => SHORT_YEARS[other].test(input)) : [];
  if (orders.length > 0) refuse(`has a two-digit year (state the order of its parts with --date-order ${orders.join(' or ')})`);
  if (parts === undefined) return parseEpoch(input) ?? refuse('is not a date with a four-digit year, such as 2026-01-30');
  const { year, name, left, right, hour = '0', minute = '0', second = '0', fraction = '', half, zone } = parts;
  if (order === 'ymd' && left !== undefined) refuse('does not start with its year, as --date-order ymd states');
  if (order === undefined && Number(left) <= 12 && Number(right) <= 12 && Number(left) !== Number(right))
    refuse('is ambiguous (pass --date-order dmy or --date-order mdy)');
  const isDayFirst = order === undefined ? Number(left) > 12 : order === 'dmy';
  const day = Number(parts.day ?? (isDayFirst ? left : right));
  const number = Number(parts.month ?? (isDayFirst ? right : left));
  const month = name === undefined ? number - 1 : MONTHS.findIndex((known) => known.startsWith(name.toLowerCase()));
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0);
  const wall = new Date(
    Date.UTC(Number(year), month, day, hours, Number(minute), Number(second), Number(fraction.padEnd(3, '0').slice(0, 3))),
  );
  if (wall.getUTCFullYear() !== Number(year) || wall.getUTCMonth() !== month || wall.getUTCDate() !== day) refuse('does not exist');
  if (zone !== undefined) return wall.getTime() - zoneMinutes(zone) * 60_000;
  const { instants, isSkipped } = wallClockInstants(wall.getTime(), timeZone);
  if (instants.length > 1 && parts.hour !== undefined)
    refuse(`is ${isSkipped ? 'skipped' : 'repeated'} by daylight saving time (add its offset, or pass one such as --time-zone +01:00)`);
  return isSkipped ? Math.max(...instants) : Math.min(...instants);
}

/** Parses Unix time in seconds, or in milliseconds as `tail -o json` prints it. */
export function parseEpoch(input: string): number | undefined {
  const [, seconds, ms = '000'] = /^@?(\d{10})(\d{3})?$/.exec(input) ?? [];
  return seconds === undefined ? undefined : Number(seconds + ms);
}
