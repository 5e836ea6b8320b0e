// Parses time arguments such as `14:03`, `2h` or `2026-12-23T14:03`. Accepts the unambiguous forms that `journalctl
// --since` and `docker logs --since` do.

import {
  DAY_MS,
  type Readings,
  startOfDay,
  type TimeZone,
  UTC,
  wallClockAt,
  wallClockInstants,
  zoneMinutes,
} from '../../rpc/formats/time-zone.ts';
import { CommandError, EXIT, usageError } from './exit.ts';
import { parseEpoch } from './written-dates.ts';

const EXAMPLES = 'write e.g. 14:03 (today), 2h (ago), 2026-12-23T14:03 or 2026-12-23T14:03Z; the default time zone is';
/** Tolerance for a timestamp that was copied from a cluster whose clock is ahead of this machine's. */
const AHEAD_MS_MAX = 60_000;
const DATE = '(?<year>\\d{4})[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)';
const TIME = '(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?';
const ZONE = '(?<zone> ?(?:Z|UTC|GMT)| ?[+-]\\d\\d(?::?\\d\\d)?)';
const DATE_TIME = new RegExp(`^(?:${DATE})?(?:(?:^|T| +)${TIME}${ZONE}?)?$`, 'i');
const AGO = /^-?((?:\d+(?:\.\d+)? *[a-z]+ *)+?)(?: +ago)?$/i;
/** Single-letter units must be lowercase, because `M` may mean months. */
const UNITS: readonly (readonly [names: string, ms: number])[] = [
  ['s sec secs second seconds', 1000],
  ['m min mins minute minutes', 60_000],
  ['h hr hrs hour hours', 3_600_000],
  ['d day days', DAY_MS],
  ['w week weeks', 604_800_000],
];

const LOCAL: TimeZone = { name: 'that of this machine', offsetMsAt: (instant) => new Date(instant).getTimezoneOffset() * -60_000 };

interface Clock {
  readonly now: number;
  readonly timeZone: TimeZone;
}

export interface TimeOptions {
  /** The name of the flag. */
  readonly name: string;
  /** Allows a future time, as for an upper bound. */
  readonly mayBeFuture?: boolean;
  /**
   * A date alone is UTC instead of local. Value dates are, because they must match those of an import. A time of day
   * then needs a zone, unless its local reading is the same.
   */
  readonly isUtc?: boolean;
  /** The idempotency key of the write that sends the time. */
  readonly key?: string | undefined;
  /** The zone that the user has chosen. It replaces both UTC and local time. */
  readonly timeZone?: TimeZone | undefined;
}

/**
 * Returns Unix time in milliseconds. Throws a usage error if the time is malformed, is skipped or repeated by a
 * daylight saving change, or is in the future: `14:03`, entered in the morning, may mean yesterday.
 */
export function parseTime(text: string, options: TimeOptions & { readonly now: number }): number {
  const { name, now, mayBeFuture = false, isUtc = false, timeZone = isUtc ? UTC : LOCAL } = options;
  const examples = `${EXAMPLES} ${timeZone.name}`;
  const input = text.trim().replace(/\s+/g, ' ');
  const known = parseEpoch(input) ?? parseRelative(input, now) ?? namedDay(input, { now, timeZone });
  const { instants, isSkipped } = known === undefined ? parseDateTime(input, { now, timeZone }) : { instants: [known] };
  const [instant, later] = instants;
  if (instant === undefined) throw usageError(`${name} '${text}' is not a time`, examples);
  if (later !== undefined) {
    const both = [instant, later].map((one) => new Date(one).toISOString()).join(' or ');
    const problem = isSkipped
      ? 'does not exist in this time zone: daylight saving time skips it'
      : 'is ambiguous: daylight saving time ended';
    throw usageError(`${name} '${text}' ${problem}`, `write ${both}`);
  }
  if (isUtc && options.timeZone === undefined && needsZone(input, instant)) throw missingZoneError(text, options);
  if (instant > now + AHEAD_MS_MAX && !mayBeFuture)
    throw usageError(`${name} '${text}' is ${new Date(instant).toISOString()}, which is in the future`, examples);
  return instant;
}

/** Whether the input has a time of day without a zone, and its local reading differs from `inUtc`. */
function needsZone(input: string, inUtc: number): boolean {
  const { hour, zone } = DATE_TIME.exec(input)?.groups ?? {};
  return hour !== undefined && zone === undefined && wallClockInstants(inUtc, LOCAL).instants.some((local) => local !== inUtc);
}

/** A write with a key may have committed already, with the time in UTC. */
function missingZoneError(text: string, { name, key }: TimeOptions): CommandError {
  const message = `${name} '${text}' has no time zone, and this machine is not on UTC`;
  const advice = 'add Z for UTC or an offset such as +01:00, or set --time-zone or LEDGERLINE_TIME_ZONE';
  if (key === undefined) return usageError(message, advice);
  const hint = `${advice}. Keep the key, because an earlier attempt may have committed: it was read as UTC, so adding Z repeats that request. With another zone, KEY_REUSED means that the key has a result: check it with \`ledgerline accounts transaction\` before you use another key`;
  return new CommandError(message, { exit: EXIT.outcomeUnknown, code: 'INVALID', hint });
}

/** Parses a relative time: `2h`, `1h30m` or `10 minutes ago`. */
function parseRelative(input: string, now: number): number | undefined {
  const [, amounts] = AGO.exec(input) ?? [];
  if (amounts === undefined) return undefined;
  let ago = 0;
  for (const [, amount, word = ''] of amounts.matchAll(/(\d+(?:\.\d+)?) *([a-z]+)/gi)) {
    const name = word.length === 1 ? word : word.toLowerCase();
    const unit = UNITS.find(([names]) => names.split(' ').includes(name));
    if (unit === undefined) return undefined;
    ago += Number(amount) * unit[1];
  }
  const instant = now - Math.round(ago);
  return instant >= 0 ? instant : undefined;
}

function namedDay(input: string, { now, timeZone }: Clock): number | undefined {
  const word = input.toLowerCase();
  if (word === 'now') return now;
  if (word !== 'today' && word !== 'yesterday') return undefined;
  const daysAgo = word === 'today' ? 0 : 1;
  return startOfDay((Math.floor(wallClockAt(now, timeZone).getTime() / DAY_MS) - daysAgo) * DAY_MS, timeZone);
}

/** Parses a date, a time of day, or both. A date alone is the first instant of that day, which may not be midnight. */
function parseDateTime(input: string, clock: Clock): Readings {
  const parts = input === '' ? undefined : DATE_TIME.exec(input)?.groups;
  if (parts === undefined) return { instants: [] };
  const { year, month, day, hour = '0', minute = '0', second = '0', fraction = '0', zone } = parts;
  const timeZone = zone === undefined ? clock.timeZone : { name: zone, offsetMsAt: () => zoneMinutes(zone.trim()) * 60_000 };
  const here = wallClockAt(clock.now, timeZone);
  const today = [here.getUTCFullYear(), here.getUTCMonth() + 1, here.getUTCDate()];
  const [y = 0, m = 0, d = 0] = year === undefined ? today : [Number(year), Number(month), Number(day)];
  const ms = Number(fraction.padEnd(3, '0').slice(0, 3));
  const fields = [y, m - 1, d, Number(hour), Number(minute), Number(second), ms] as const;
  const asUtc = new Date(Date.UTC(...fields));
  const isDate = asUtc.getUTCFullYear() === y && asUtc.getUTCMonth() === m - 1 && asUtc.getUTCDate() === d;
  if (!isDate || Number(hour) >= 24 || Number(minute) >= 60 || Number(second) >= 60) return { instants: [] };
  if (parts.hour === undefined) return { instants: [startOfDay(asUtc.getTime(), timeZone)] };
  return wallClockInstants(asUtc.getTime(), timeZone);
}
