// The postings that a report over a past time excludes, summed by account. Subtracting them from a view of the table
// gives the counters of that time (docs/internals/bookkeeping.md).
import { assert } from '../vocabulary/assert.ts';
import { batchRows, EFFECTS_HEADER_BYTES } from '../vocabulary/batch.ts';
import { ByteReader, uint32At } from '../vocabulary/bytes.ts';
import type { Entry } from '../vocabulary/types.ts';
import { KIND_LEG, KIND_REVERSAL_LEG, KIND_TAGS, LEG_AT, LEG_BYTES, readPosting } from './effects.ts';

/** A posting is excluded if it is after the offset `asOf`, or has no value date before `effectiveBefore`. */
export interface PastBounds {
  /** Each is infinite if it does not apply. */
  readonly asOf: number;
  readonly effectiveBefore: number;
}

export class UndonePostings {
  /** The next offset to add. No earlier posting that is excluded is missing from the sums. */
  nextOffset: number;
  #bounds: PastBounds;
  /** The debits and the credits of each account. What a `number` cannot hold exactly is in `#large`. */
  #sums = new Float64Array(0);
  readonly #large = new Map<number, bigint>();
  #isEmpty = true;

  /** No posting before `firstOffset` may be excluded. */
  constructor(bounds: PastBounds, firstOffset: number) {
    this.#bounds = bounds;
    this.nextOffset = firstOffset;
  }

  get memoryBytes(): number {
    return this.#sums.byteLength + 64 * this.#large.size;
  }

  /**
   * Continues with other bounds, if they exclude the same postings so far. Empty sums are not reused for another
   * `asOf`, whose first excluded posting may be far later: the log before it may have been compacted.
   */
  maybeReuseFor(bounds: PastBounds): boolean {
    const { asOf, effectiveBefore } = this.#bounds;
    const isBeforeBoth = !this.#isEmpty && this.nextOffset <= Math.min(asOf, bounds.asOf) + 1;
    const isSame = effectiveBefore === bounds.effectiveBefore && (asOf === bounds.asOf || isBeforeBoth);
    if (isSame) this.#bounds = bounds;
    return isSame;
  }

  /** Adds the entry's transactions from `nextOffset` to `lastOffset`. Their accounts are below `accountCount`. */
  add({ payload, count, firstOffset, timestamp }: Entry, { lastOffset, accountCount }: { lastOffset: number; accountCount: number }): void {
    if (count === 0 || firstOffset > lastOffset) return;
    assert(firstOffset <= this.nextOffset, 'the sums skip no offset');
    if (this.#sums.length < 2 * accountCount) {
      const larger = new Float64Array(2 * Math.ceil(1.1 * accountCount));
      larger.set(this.#sums);
      this.#sums = larger;
    }
    const rows = batchRows(payload, count);
    const legs: number[] = [];
    for (const end = Math.min(firstOffset + count, lastOffset + 1); this.nextOffset < end; this.nextOffset++) {
      const effectsAt = rows[this.nextOffset - firstOffset]?.effectsAt as number;
      if (effectsAt !== 0) this.#listExcluded(payload, effectsAt, timestamp, legs);
    }
    this.#addLegs(payload, legs);
  }

  /** The counters of an account without the excluded postings. */
  subtractFrom<Counters extends { readonly debits: bigint; readonly credits: bigint }>(account: number, counters: Counters): Counters {
    return { ...counters, debits: counters.debits - this.#sumAt(2 * account), credits: counters.credits - this.#sumAt(2 * account + 1) };
  }

  /** Adds the positions of a transaction's legs to `legs` if they are excluded. Its value date precedes them. */
  #listExcluded(bytes: Uint8Array, effectsAt: number, timestamp: number, legs: number[]): void {
    const { asOf, effectiveBefore } = this.#bounds;
    let effectiveAt = timestamp;
    const end = effectsAt + EFFECTS_HEADER_BYTES + uint32At(bytes, effectsAt);
    for (let at = effectsAt + EFFECTS_HEADER_BYTES; at < end; ) {
      if (bytes[at] === KIND_TAGS) {
        at += 3 + ((uint32At(bytes, at) >>> 8) % 2 ** 16);
        continue;
      }
      if (bytes[at] !== KIND_LEG && bytes[at] !== KIND_REVERSAL_LEG) {
        const reader = new ByteReader(bytes, at, end);
        const posting = readPosting(reader);
        if (posting.kind === 'date') effectiveAt = posting.time;
        at = reader.at;
        continue;
      }
      if (this.nextOffset <= asOf && effectiveAt < effectiveBefore) return;
      this.#isEmpty = false;
      legs.push(at);
      at += LEG_BYTES;
    }
  }

  /** Nearly every sum is a cache miss. In this short loop the misses overlap. */
  #addLegs(bytes: Uint8Array, legs: readonly number[]): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const sums = this.#sums;
    for (const at of legs) {
      const debits = 2 * view.getUint32(at + LEG_AT.from, true);
      const credits = 2 * view.getUint32(at + LEG_AT.to, true) + 1;
      const amountAt = at + LEG_AT.amount;
      const isShort = (view.getInt32(amountAt + 8) | view.getInt32(amountAt + 12)) === 0;
      const amount = view.getUint32(amountAt, true) + view.getUint32(amountAt + 4, true) * 2 ** 32;
      const debitSum = (sums[debits] as number) + amount;
      const creditSum = (sums[credits] as number) + amount;
      if (isShort && debitSum <= Number.MAX_SAFE_INTEGER && creditSum <= Number.MAX_SAFE_INTEGER) {
        sums[debits] = debitSum;
        sums[credits] = creditSum;
        continue;
      }
      const exact = new ByteReader(bytes, amountAt).u128();
      for (const counter of [debits, credits]) this.#addExactly(counter, exact);
    }
  }

  /** A sum that overflows moves to `#large`, so that small amounts fit in its `number` again. */
  #addExactly(counter: number, amount: bigint): void {
    const sum = BigInt(this.#sums[counter] as number) + amount;
    const fits = sum <= Number.MAX_SAFE_INTEGER;
    this.#sums[counter] = fits ? Number(sum) : 0;
    if (!fits) this.#large.set(counter, (this.#large.get(counter) ?? 0n) + sum);
  }

  #sumAt(counter: number): bigint {
    return BigInt(this.#sums[counter] ?? 0) + (this.#large.get(counter) ?? 0n);
  }
}
