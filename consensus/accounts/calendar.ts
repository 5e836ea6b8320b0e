// The day, week and month of a time in the zone of a budget. Only admission and reads use it, so that applying the log
// never depends on a node's zone database.
import { type BudgetPeriod, DEFAULT_TIME_ZONE } from '#model/budget.js';
import { type OffsetMsAt, zoneOffsets } from '../vocabulary/zone-offsets.ts';

/** A zone database. Returns `undefined` for a zone that it lacks. */
export type Zones = (name: string) => OffsetMsAt | undefined;

const DAY_MS = 86_400_000;
/** Dates begin last at UTC-12, so a node that lacks a zone never resets a count early. */
const FALLBACK_OFFSET_MS = -12 * 3_600_000;
/** The end of the year 9999. A replay can state any time, but `Intl` and mutation 20 cannot take every one. */
const TIME_MAX = 253_402_300_799_999;
/** Above the number of IANA names, so only invalid ones can fill the cache. */
const CACHED_ZONES_MAX = 1_024;
/** 1970 began on a Thursday. */
const DAYS_AFTER_MONDAY = 3;
/** The days from 1 March of the year 0 to 1970, and those of the Gregorian cycle of 400 years. */
const DAYS_BEFORE_1970 = 719_468;
const CYCLE_DAYS = 146_097;

/** The periods of one moment. */
export class Calendar {
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly #zones: Zones;
  /** The zone that was used last, and its local date. A payment needs it several times. */
  #zone: string | undefined;
  #date = 0;

  constructor(time: number, zones: Zones) {
    this.time = Math.min(time, TIME_MAX);
    this.#zones = zones;
  }

  hasZone(name: string): boolean {
    return name === DEFAULT_TIME_ZONE || this.#zones(name) !== undefined;
  }

  /** The first local date of the current period, in days since 1970. */
  startOf(period: BudgetPeriod, zone: string): number {
    if (zone !== this.#zone) {
      const offsetMs = zone === DEFAULT_TIME_ZONE ? 0 : (this.#zones(zone)?.(this.time) ?? FALLBACK_OFFSET_MS);
      this.#zone = zone;
      this.#date = Math.floor((this.time + offsetMs) / DAY_MS);
    }
    const date = this.#date;
    if (period === 'day') return date;
    return date - (period === 'week' ? (date + DAYS_AFTER_MONDAY) % 7 : daysSinceFirstOfMonth(date));
  }
}

/** From `civil_from_days` in Howard Hinnant's "chrono-Compatible Low-Level Date Algorithms". Years begin in March. */
function daysSinceFirstOfMonth(date: number): number {
  const { floor } = Math;
  const ofCycle = (date + DAYS_BEFORE_1970) % CYCLE_DAYS;
  const year = floor((ofCycle - floor(ofCycle / 1_460) + floor(ofCycle / 36_524) - floor(ofCycle / (CYCLE_DAYS - 1))) / 365);
  const ofYear = ofCycle - (365 * year + floor(year / 4) - floor(year / 100));
  const month = floor((5 * ofYear + 2) / 153);
  return ofYear - floor((153 * month + 2) / 5);
}

/** The zone database of the runtime, with a cache, because `Intl` takes longer than the rest of a payment. */
export function runtimeZones(): Zones {
  const cache = new Map<string, OffsetMsAt | undefined>();
  // Each payment decodes the name again. Comparing it with the last one is cheaper than hashing it.
  let last: { readonly given: string; readonly offsetMsAt: OffsetMsAt | undefined } | undefined;
  return (given) => {
    if (given === last?.given) return last.offsetMsAt;
    // `Intl` ignores case.
    const name = given.toLowerCase();
    if (!cache.has(name)) {
      if (cache.size === CACHED_ZONES_MAX) cache.clear();
      cache.set(name, maybeLoad(name));
    }
    last = { given, offsetMsAt: cache.get(name) };
    return last.offsetMsAt;
  };
}

/** An offset changes only at a whole second, so the result remembers the last one. */
function maybeLoad(name: string): OffsetMsAt | undefined {
  try {
    const offsetMsAt = zoneOffsets(name);
    let last = { second: Number.NaN, offsetMs: 0 };
    return (instant) => {
      const second = Math.floor(instant / 1000);
      if (second !== last.second) last = { second, offsetMs: offsetMsAt(instant) };
      return last.offsetMs;
    };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
