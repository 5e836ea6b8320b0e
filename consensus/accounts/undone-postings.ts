// The postings that a report over a past time excludes, summed by account. Subtracting them from a view of the table,
// or from stored balances, gives the counters of that time (docs/internals/accounts.md).

import { assert } from '../vocabulary/assert.ts';
import { type LegVisitor, visitLegs } from '../vocabulary/posted.ts';
import type { Entry } from '../vocabulary/types.ts';

/** A posting is excluded if it is after the offset `asOf`, or has no value date before `effectiveBefore`. */
export interface PastBounds {
  /** Each is infinite if it does not apply. */
  readonly asOf: number;
  readonly effectiveBefore: number;
}

interface PostedCounters {
  readonly debits: bigint;
  readonly credits: bigint;
}

const NO_POSTINGS: PostedCounters = { debits: 0n, credits: 0n };
const PENDING_LEGS_MAX = 128;

export class UndonePostings implements LegVisitor {
  /** The next offset to add. No earlier posting that is excluded is missing from the sums. */
  nextOffset: number;
  #bounds: PastBounds;
  /** The debits and the credits of each account, less any stored ones. What a `number` cannot hold is in `#large`. */
  #sums = new Float64Array(0);
  readonly #large = new Map<number, bigint>();
  #isEmpty = true;
  #hasPassedClose = false;
  #hasStoredCounters = false;
  /** Pairs of a counter and an amount that are not in the sums yet. Empty between calls of `add`. */
  readonly #pending = new Float64Array(4 * PENDING_LEGS_MAX);
  #pendingLength = 0;

  /** No posting before `firstOffset` may be excluded. */
  constructor(bounds: PastBounds, firstOffset: number) {
    this.#bounds = bounds;
    this.nextOffset = firstOffset;
  }

  get memoryBytes(): number {
    return this.#sums.byteLength + this.heapBytes;
  }

  /** The part of `memoryBytes` that is on the JavaScript heap. */
  get heapBytes(): number {
    return 64 * this.#large.size;
  }

  /** Whether every posting from `nextOffset` on is excluded: it is after `asOf`, or after the close of the period. */
  get excludesRest(): boolean {
    return this.#hasPassedClose || this.nextOffset > this.#bounds.asOf;
  }

  /**
   * Continues with other bounds, if they exclude the same postings so far. Empty sums are not reused for another
   * `asOf`, whose first excluded posting may be far later: the log before it may have been compacted. With `isExact`,
   * no sums are.
   */
  maybeReuseFor(bounds: PastBounds, { isExact = false } = {}): boolean {
    const { asOf, effectiveBefore } = this.#bounds;
    const isBeforeBoth = !isExact && !this.#isEmpty && this.nextOffset <= Math.min(asOf, bounds.asOf) + 1;
    const isSame = effectiveBefore === bounds.effectiveBefore && (asOf === bounds.asOf || isBeforeBoth);
    if (isSame) this.#bounds = bounds;
    return isSame;
  }

  /** Adds the entry's transactions from `nextOffset` to `lastOffset`. Their accounts are below `accountCount`. */
  add(entry: Entry, { lastOffset, accountCount }: { lastOffset: number; accountCount: number }): void {
    const { count, firstOffset } = entry;
    if (count === 0 || firstOffset > lastOffset) return;
    assert(firstOffset <= this.nextOffset, 'the sums skip no offset');
    this.#reserve(accountCount);
    const to = Math.min(firstOffset + count - 1, lastOffset);
    if (to < this.nextOffset) return;
    visitLegs(entry, { from: this.nextOffset, to }, this);
    this.nextOffset = to + 1;
    this.#addPending();
  }

  /** Selects the postings that the report excludes. */
  isSelected(offset: number, effectiveAt: number): boolean {
    const { asOf, effectiveBefore } = this.#bounds;
    return !(offset <= asOf && effectiveAt < effectiveBefore);
  }

  /** Called only during `add`. The leg goes to `#pending`, but a very large amount is added at once. */
  handleLeg(from: number, to: number, amount: number | bigint): void {
    this.#isEmpty = false;
    if (typeof amount === 'number') this.#push(2 * from, 2 * to + 1, amount);
    else for (const counter of [2 * from, 2 * to + 1]) this.#addExactly(counter, amount);
  }

  /** Called only during `add`. */
  handlePeriodClose(time: number): void {
    if (time >= this.#bounds.effectiveBefore) this.#hasPassedClose = true;
  }

  /**
   * Makes the stored counters at `nextOffset - 1` take the place of the table's. No entry may be added afterwards, and
   * `addStored` must follow for each account with postings.
   */
  useStoredCounters(accountCount: number): void {
    assert(this.excludesRest, 'the report includes no posting after the stored counters');
    this.#reserve(accountCount);
    this.#hasStoredCounters = true;
  }

  addStored(account: number, { debits, credits }: PostedCounters): void {
    this.#addExactly(2 * account, -debits);
    this.#addExactly(2 * account + 1, -credits);
  }

  /** The counters of an account without the excluded postings. `counters` are those of the table. */
  subtractFrom<Counters extends PostedCounters>(account: number, counters: Counters): Counters {
    const { debits, credits } = this.#hasStoredCounters ? NO_POSTINGS : counters;
    return { ...counters, debits: debits - this.#sumAt(2 * account), credits: credits - this.#sumAt(2 * account + 1) };
  }

  #reserve(accountCount: number): void {
    if (this.#sums.length >= 2 * accountCount) return;
    const larger = new Float64Array(2 * Math.ceil(1.1 * accountCount));
    larger.set(this.#sums);
    this.#sums = larger;
  }

  #push(debits: number, credits: number, amount: number): void {
    const pending = this.#pending;
    const at = this.#pendingLength;
    pending[at] = debits;
    pending[at + 1] = amount;
    pending[at + 2] = credits;
    pending[at + 3] = amount;
    this.#pendingLength = at + 4;
    if (this.#pendingLength === pending.length) this.#addPending();
  }

  /** Nearly every sum is a cache miss. In this short loop the misses overlap. */
  #addPending(): void {
    const pending = this.#pending;
    const sums = this.#sums;
    for (let at = 0; at < this.#pendingLength; at += 2) {
      const counter = pending[at] as number;
      const amount = pending[at + 1] as number;
      const sum = (sums[counter] as number) + amount;
      if (sum <= Number.MAX_SAFE_INTEGER) sums[counter] = sum;
      else this.#addExactly(counter, BigInt(amount));
    }
    this.#pendingLength = 0;
  }

  /** A sum that overflows moves to `#large`, so that small amounts fit in its `number` again. */
  #addExactly(counter: number, amount: bigint): void {
    const sum = BigInt(this.#sums[counter] as number) + amount;
    const fits = sum >= Number.MIN_SAFE_INTEGER && sum <= Number.MAX_SAFE_INTEGER;
    this.#sums[counter] = fits ? Number(sum) : 0;
    if (!fits) this.#large.set(counter, (this.#large.get(counter) ?? 0n) + sum);
  }

  #sumAt(counter: number): bigint {
    const sum = BigInt(this.#sums[counter] ?? 0);
    return this.#large.size === 0 ? sum : sum + (this.#large.get(counter) ?? 0n);
  }
}
