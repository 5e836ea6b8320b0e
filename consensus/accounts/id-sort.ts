// Sorts accounts by id, in short steps: a radix sort from the most significant digit, on cached keys of seven bytes.
// Reading an id costs two cache misses, so this is far faster than comparing ids.

import { GROUP_MAX } from '#model/groups.js';

/** The bytes of an id that a key covers. */
export const KEY_BYTES = 7;
/** A record has the two words of a key, and an account number. */
const RECORD_WORDS = 3;
const ACCOUNT = 2;
/** The records that one step visits, which takes a few milliseconds. */
const STEP_RECORDS = 384 * 1024;
/** A pass over a long range is divided into slices of this many records. */
const SLICE_RECORDS = 16 * 1024;
/** Loading a key, or sorting a record by insertion, counts as this many visits. */
const SLOW_VISITS = 4;
const INSERTION_SORT_RECORDS_MAX = 24;
/** It covers two decimal or hexadecimal digits. */
const DIGIT_BITS_MAX = 12;

export interface SortedAccounts {
  /**
   * Writes two big-endian words at `words[at]`: the `KEY_BYTES` bytes of the id from position `depth` on, padded with
   * zeros, and then how many of them the id has.
   */
  writeSortKey(account: number, depth: number, words: Uint32Array, at: number): void;
  /** Loads the ids of the first `count` accounts into the CPU cache. */
  preloadIds(accounts: Int32Array, count: number): void;
}

/** The positions from `start` up to, but not including, `end`. Their ids agree in the first `depth` bytes. */
interface Unsorted {
  readonly start: number;
  readonly end: number;
  readonly depth: number;
  readonly hasKeys: boolean;
}

/** The bits `(key[word] >>> shift) & mask`. */
interface Digit {
  readonly word: number;
  readonly shift: number;
  readonly mask: number;
}

type Steps<Result = void> = Generator<void, Result>;

/** Yields after each step, and returns the numbers below `count` in id order. Uses 24 bytes for each. */
export function sortByIds(table: SortedAccounts, count: number): Steps<Uint32Array> {
  return new IdSort(table, count).run();
}

class IdSort {
  readonly #table: SortedAccounts;
  readonly #records: Uint32Array;
  readonly #spare: Uint32Array;
  /** By the value of a digit: first the number of its records, then the position of its next record. */
  readonly #buckets = new Uint32Array(1 << DIGIT_BITS_MAX);
  readonly #differingBits = new Int32Array(2);
  readonly #group = new Int32Array(GROUP_MAX);
  readonly #unsorted: Unsorted[] = [];
  #visits = 0;

  constructor(table: SortedAccounts, count: number) {
    this.#table = table;
    this.#records = new Uint32Array(RECORD_WORDS * count);
    this.#spare = new Uint32Array(RECORD_WORDS * count);
  }

  *run(): Steps<Uint32Array> {
    const all = { start: 0, end: this.#records.length / RECORD_WORDS, depth: 0, hasKeys: false };
    yield* this.#inSlices(all, (start, end) => this.#number(start, end));
    for (let range: Unsorted | undefined = all; range !== undefined; range = this.#unsorted.pop()) {
      if (range.end - range.start > INSERTION_SORT_RECORDS_MAX) yield* this.#distribute(range);
      else this.#sortByInsertion(range);
      if (this.#maybeEndStep()) yield;
    }
    yield* this.#inSlices(all, (start, end) => this.#extractAccounts(start, end));
    return this.#spare.subarray(0, all.end);
  }

  #maybeEndStep(): boolean {
    if (this.#visits < STEP_RECORDS) return false;
    this.#visits = 0;
    return true;
  }

  *#inSlices({ start, end }: Unsorted, pass: (start: number, end: number) => void): Steps {
    for (let from = start; from < end; from += SLICE_RECORDS) {
      const to = Math.min(end, from + SLICE_RECORDS);
      pass(from, to);
      this.#visits += to - from;
      if (this.#maybeEndStep()) yield;
    }
  }

  /** Orders the range by the first digit in which its keys differ, and queues the parts. */
  *#distribute(range: Unsorted): Steps {
    const { depth } = range;
    if (!range.hasKeys) yield* this.#inSlices(range, (start, end) => this.#loadKeys(start, end, depth));
    this.#differingBits.fill(0);
    yield* this.#inSlices(range, (start, end) => this.#compareKeys(start, end, range.start));
    const digit = firstDigit(this.#differingBits, range.end - range.start);
    if (digit === undefined) return this.#queueEqualKeys(range.start, range.end, depth);
    this.#buckets.fill(0, 0, digit.mask + 1);
    yield* this.#inSlices(range, (start, end) => this.#countDigits(start, end, digit));
    this.#placeBuckets(range, digit);
    yield* this.#inSlices(range, (start, end) => this.#scatter(start, end, digit));
    yield* this.#inSlices(range, (start, end) =>
      this.#records.set(this.#spare.subarray(RECORD_WORDS * start, RECORD_WORDS * end), RECORD_WORDS * start),
    );
  }

  #number(start: number, end: number): void {
    for (let account = start; account < end; account++) this.#records[RECORD_WORDS * account + ACCOUNT] = account;
  }

  #extractAccounts(start: number, end: number): void {
    for (let at = start; at < end; at++) this.#spare[at] = this.#records[RECORD_WORDS * at + ACCOUNT] as number;
  }

  #loadKeys(start: number, end: number, depth: number): void {
    const records = this.#records;
    const group = this.#group;
    for (let first = start; first < end; first += GROUP_MAX) {
      const count = Math.min(GROUP_MAX, end - first);
      for (let at = 0; at < count; at++) group[at] = records[RECORD_WORDS * (first + at) + ACCOUNT] as number;
      this.#table.preloadIds(group, count);
      for (let at = 0; at < count; at++) this.#table.writeSortKey(group[at] as number, depth, records, RECORD_WORDS * (first + at));
    }
    this.#visits += SLOW_VISITS * (end - start);
  }

  /** Adds the bits in which a key differs from that of the record `first` to `#differingBits`. */
  #compareKeys(start: number, end: number, first: number): void {
    const records = this.#records;
    const firstHigh = records[RECORD_WORDS * first] as number;
    const firstLow = records[RECORD_WORDS * first + 1] as number;
    let high = this.#differingBits[0] as number;
    let low = this.#differingBits[1] as number;
    for (let at = RECORD_WORDS * start; at < RECORD_WORDS * end; at += RECORD_WORDS) {
      high |= (records[at] as number) ^ firstHigh;
      low |= (records[at + 1] as number) ^ firstLow;
    }
    this.#differingBits[0] = high;
    this.#differingBits[1] = low;
  }

  #countDigits(start: number, end: number, { word, shift, mask }: Digit): void {
    const records = this.#records;
    const buckets = this.#buckets;
    for (let at = RECORD_WORDS * start; at < RECORD_WORDS * end; at += RECORD_WORDS)
      (buckets[((records[at + word] as number) >>> shift) & mask] as number)++;
  }

  #placeBuckets({ start, depth }: Unsorted, { mask }: Digit): void {
    const buckets = this.#buckets;
    for (let value = 0, next = start; value <= mask; value++) {
      const count = buckets[value] as number;
      buckets[value] = next;
      if (count > 1) this.#unsorted.push({ start: next, end: next + count, depth, hasKeys: true });
      next += count;
    }
  }

  #scatter(start: number, end: number, { word, shift, mask }: Digit): void {
    const records = this.#records;
    const spare = this.#spare;
    const buckets = this.#buckets;
    for (let at = RECORD_WORDS * start; at < RECORD_WORDS * end; at += RECORD_WORDS) {
      const to = RECORD_WORDS * (buckets[((records[at + word] as number) >>> shift) & mask] as number)++;
      spare[to] = records[at] as number;
      spare[to + 1] = records[at + 1] as number;
      spare[to + ACCOUNT] = records[at + ACCOUNT] as number;
    }
  }

  #sortByInsertion({ start, end, depth, hasKeys }: Unsorted): void {
    if (!hasKeys) this.#loadKeys(start, end, depth);
    const records = this.#records;
    for (let next = start + 1; next < end; next++) {
      let at = RECORD_WORDS * next;
      const high = records[at] as number;
      const low = records[at + 1] as number;
      const account = records[at + ACCOUNT] as number;
      for (; at > RECORD_WORDS * start; at -= RECORD_WORDS) {
        const before = at - RECORD_WORDS;
        if ((records[before] as number) < high || (records[before] === high && (records[before + 1] as number) <= low)) break;
        records[at] = records[before] as number;
        records[at + 1] = records[before + 1] as number;
        records[at + ACCOUNT] = records[before + ACCOUNT] as number;
      }
      records[at] = high;
      records[at + 1] = low;
      records[at + ACCOUNT] = account;
    }
    for (let first = start, next = start + 1; next <= end; next++) {
      if (next < end && this.#hasKeyOfPrevious(next)) continue;
      this.#queueEqualKeys(first, next, depth);
      first = next;
    }
    this.#visits += SLOW_VISITS * (end - start);
  }

  #hasKeyOfPrevious(position: number): boolean {
    const records = this.#records;
    const at = RECORD_WORDS * position;
    return records[at] === records[at - RECORD_WORDS] && records[at + 1] === records[at + 1 - RECORD_WORDS];
  }

  /** Ids are distinct, so those with equal keys differ in a later byte, or in their length. */
  #queueEqualKeys(start: number, end: number, depth: number): void {
    if (end - start > 1) this.#unsorted.push({ start, end, depth: depth + KEY_BYTES, hasKeys: false });
  }
}

/** The digit that begins with the first differing bit, if there is one. It has at most 8 values for each record. */
function firstDigit(differingBits: Int32Array, count: number): Digit | undefined {
  const word = differingBits[0] === 0 ? 1 : 0;
  const lowerBits = 32 - Math.clz32(differingBits[word] as number);
  if (lowerBits === 0) return undefined;
  const bits = Math.min(lowerBits, DIGIT_BITS_MAX, Math.floor(Math.log2(8 * count)));
  return { word, shift: lowerBits - bits, mask: (1 << bits) - 1 };
}
