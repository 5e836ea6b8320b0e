// Converts between instants and the wall-clock time of a time zone, for the CLI, the HTTP API and the console.
import { zoneOffsets } from '../../consensus/vocabulary/zone-offsets.ts';

export const DAY_MS = 86_400_000;
/** The pattern of a fixed offset from UTC. */
export const ZONE_OFFSET = String.raw`(?<zone>Z|UTC|GMT|[+-](?:0\d|1[0-5])(?::?[0-5]\d)?)`;

export interface TimeZone {
  readonly name: string;
  /** Returns the offset from UTC at an instant, positive to the east. */
  readonly offsetMsAt: (instant: number) => number;
}

export const UTC: TimeZone = { name: 'UTC', offsetMsAt: () => 0 };

/** The possible meanings of a time, in ascending order: none for invalid text, and two around a clock change. */
export interface Readings {
  readonly instants: readonly number[];
  /** The clocks never showed this time. */
  readonly isSkipped?: boolean;
}

/** Takes an IANA name or a fixed offset. Throws a `RangeError` whose message continues a sentence about the name. */
export function timeZoneNamed(name: string): TimeZone {
  if (new RegExp(`^${ZONE_OFFSET}$`).test(name)) return { name, offsetMsAt: () => zoneMinutes(name) * 60_000 };
  return { name, offsetMsAt: zoneOffsets(name) };
}

/** The offset of a zone such as `+01:00` from UTC, positive to the east. */
export function zoneMinutes(zone: string): number {
  const [, sign, hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
}

/** Converts a wall-clock time, encoded as if it were UTC, to Unix time. */
export function wallClockInstants(wallMs: number, { offsetMsAt }: TimeZone): Readings {
  const around = new Set([offsetMsAt(wallMs - DAY_MS), offsetMsAt(wallMs + DAY_MS)]);
  const candidates = [...around].map((offsetMs) => wallMs - offsetMs).sort((left, right) => left - right);
  const instants = candidates.filter((instant) => instant + offsetMsAt(instant) === wallMs);
  return instants.length > 0 ? { instants } : { instants: candidates, isSkipped: true };
}

/** The first instant of a day, given its midnight as if it were UTC. A clock change can skip or repeat midnight. */
export function startOfDay(midnightMs: number, timeZone: TimeZone): number {
  const { instants, isSkipped } = wallClockInstants(midnightMs, timeZone);
  return isSkipped ? Math.max(...instants) : Math.min(...instants);
}

/** The wall-clock time at an instant, as a `Date` whose UTC fields show it. */
export function wallClockAt(instant: number, { offsetMsAt }: TimeZone): Date {
  return new Date(instant + offsetMsAt(instant));
}

/** RFC 3339, such as `2026-02-01T00:00:00.000+01:00`. It cannot express a historical offset with seconds. */
export function timeText(instant: number, timeZone = UTC): string {
  const offsetMs = timeZone.offsetMsAt(instant);
  if (offsetMs === 0 || offsetMs % 60_000 !== 0) return new Date(instant).toISOString();
  const hoursAndMinutes = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return new Date(instant + offsetMs).toISOString().replace('Z', `${offsetMs < 0 ? '-' : '+'}${hoursAndMinutes}`);
}
