// The postings that a report over a past time excludes, summed by account. Subtracting them from a view of the table
// gives the counters of that time (docs/internals/bookkeeping.md).
import { batchRows, EFFECTS_HEADER_BYTES, uint32At } from '../vocabulary/batch.ts';
import type { Entry } from '../vocabulary/types.ts';
import { ByteReader } from './bytes.ts';
import { KIND_LEG, KIND_REVERSAL_LEG, LEG_AT, LEG_BYTES, readPosting } from './effects.ts';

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
    if (count === 0) return;
    if (this.#sums.length < 2 * accountCount) {
      const larger = new Float64Array(2 * Math.ceil(1.1 * accountCount));
      larger.set(this.#sums);
      this.#sums = larger;
    }
    const rows = batchRows(payload, count);
    for (const end = Math.min(firstOffset + count, lastOffset + 1); this.nextOffset < end; this.nextOffset++) {
      const effectsAt = rows[this.nextOffset - firstOffset]?.effectsAt as number;
      if (effectsAt !== 0) this.#addEffects(payload, effectsAt, timestamp);
    }
  }

  /** The counters of an account without the excluded postings. */
  subtractFrom<Counters extends { readonly debits: bigint; readonly credits: bigint }>(account: number, counters: Counters): Counters {
    return { ...counters, debits: counters.debits - this.#sumAt(2 * account), credits: counters.credits - this.#sumAt(2 * account + 1) };
  }

  /** A value date precedes the legs of its transaction. Legs cause no allocation. */
  #addEffects(bytes: Uint8Array, effectsAt: number, timestamp: number): void {
    const { asOf, effectiveBefore } = this.#bounds;
    let effectiveAt = timestamp;
    const end = effectsAt + EFFECTS_HEADER_BYTES + uint32At(bytes, effectsAt);
    for (let at = effectsAt + EFFECTS_HEADER_BYTES; at < end; ) {
      if (bytes[at] !== KIND_LEG && bytes[at] !== KIND_REVERSAL_LEG) {
        const reader = new ByteReader(bytes, at, end);
        const posting = readPosting(reader);
        if (posting.kind === 'date') effectiveAt = posting.time;
        at = reader.at;
        continue;
      }
      if (this.nextOffset <= asOf && effectiveAt < effectiveBefore) return;
      this.#isEmpty = false;
      this.#addAmount(2 * uint32At(bytes, at + LEG_AT.from), bytes, at + LEG_AT.amount);
      this.#addAmount(2 * uint32At(bytes, at + LEG_AT.to) + 1, bytes, at + LEG_AT.amount);
      at += LEG_BYTES;
    }
  }

  #addAmount(counter: number, bytes: Uint8Array, at: number): void {
    const isShort = uint32At(bytes, at + 8) + uint32At(bytes, at + 12) === 0;
    const sum = (this.#sums[counter] as number) + uint32At(bytes, at) + uint32At(bytes, at + 4) * 2 ** 32;
    if (isShort && sum <= Number.MAX_SAFE_INTEGER) this.#sums[counter] = sum;
    else this.#large.set(counter, (this.#large.get(counter) ?? 0n) + new ByteReader(bytes, at).u128());
  }

  #sumAt(counter: number): bigint {
    return BigInt(this.#sums[counter] ?? 0) + (this.#large.get(counter) ?? 0n);
  }
}
