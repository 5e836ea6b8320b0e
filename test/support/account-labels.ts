// Random tags, value dates and period ends for account requests. They target boundary cases: dates that are equal to
// each other, to a timestamp or to the end of the closed period, and tags that a hold and its capture both have.
import type { Random } from '../../cmd/shared/random.ts';
import { AHEAD_MS_MAX, type Books, type Tags } from './account-books.ts';

/** The earliest value date of the tests. The SDK refuses the first day of that year as an unset time. */
export const YEAR_1 = Date.parse('0001-01-03T00:00:00Z');
const DAY_MS = 86_400_000;
/** A prefix of another name, multi-byte characters, an unsafe property name, and the longest name. */
const RARE_NAMES = ['a', 'ab', 'é', '__proto__', '7', 'n'.repeat(32)];
/** The length of the last one takes two bytes on the wire. */
const RARE_VALUES = ['b', 'x:y=z', '口座', 'v'.repeat(128)];
const RECENT = 4;

export interface AccountLabelsOptions {
  readonly books: () => Books;
  readonly now: () => number;
}

export class AccountLabels {
  readonly #random: Random;
  readonly #options: AccountLabelsOptions;
  /** Earlier value dates and times of the cluster, and both sides of each period end. */
  readonly #times: number[] = [];
  /** The first closes are of periods before 1970. Otherwise such dates would soon always be declined. */
  #ancientCloses: number;
  #orders = 0;
  #start: number | undefined;

  constructor(random: Random, options: AccountLabelsOptions) {
    this.#random = random;
    this.#options = options;
    this.#ancientCloses = random.integer(0, 6);
  }

  /** `shop` is frequent, and each value of `order` is rare. */
  tags(): Tags | undefined {
    const random = this.#random;
    if (random.chance(0.4)) return random.chance(0.1) ? {} : undefined;
    const entries: [string, string][] = [];
    if (random.chance(0.7)) entries.push(['shop', random.pick(['1', '1', '2'])]);
    if (random.chance(0.6)) entries.push(['order', `${random.chance(0.7) ? ++this.#orders : random.integer(0, this.#orders)}`]);
    for (const name of RARE_NAMES.slice(0, random.chance(0.1) ? random.integer(1, RARE_NAMES.length) : 0))
      entries.push([name, random.pick(RARE_VALUES)]);
    return Object.fromEntries(random.shuffle(entries));
  }

  /** Occasionally too far ahead. */
  valueDate(): number | undefined {
    const random = this.#random;
    const now = this.#now();
    if (random.chance(0.5)) return undefined;
    const choice = random.integer(1, 100);
    let date = random.integer(this.#openSince(), now);
    if (choice <= 25) date = random.pick(this.#times.slice(-RECENT));
    else if (choice <= 45) date = random.pick(this.#times);
    else if (choice <= 52) date = random.pick([YEAR_1, -random.integer(1, 9) * DAY_MS, -1, 0, now - DAY_MS]);
    else if (choice <= 57) date = Math.max(YEAR_1, this.#options.books().closedBefore - random.integer(0, 1));
    else if (choice <= 70) date = now + random.pick([0, 1, 3, 20, 500, 5_000]);
    else if (choice <= 75) date = now + AHEAD_MS_MAX + random.pick([0, 0, 1, 5_000]);
    this.#times.push(date);
    return date;
  }

  /** Occasionally in the future, or earlier than the current end. The next value dates are often just before it. */
  periodEnd(): number {
    const random = this.#random;
    const now = this.#now();
    const since = this.#openSince();
    const usual = since + Math.floor((now - since) * random.between(0, 0.5));
    const before =
      this.#ancientCloses-- > 0
        ? -random.integer(5, 12) * DAY_MS
        : random.pick([usual, usual, usual, usual, since - 1, now + random.pick([0, 1, 5_000])]);
    this.#times.push(before, before - 1, before - 1);
    return before;
  }

  #now(): number {
    const now = this.#options.now();
    this.#start ??= now;
    if (this.#times.length === 0 || this.#random.chance(0.3)) this.#times.push(now);
    return now;
  }

  /** The start of the part of this history that is not closed. */
  #openSince(): number {
    return Math.min(Math.max(this.#options.books().closedBefore, (this.#start ?? 0) - 10), this.#options.now());
  }
}
