// A hash table of fixed-width rows of 32-bit words, outside the JavaScript heap. Several rows may have the same key.
// A row keeps its number until it is removed, so rows can refer to each other.
import { hashWord } from '../vocabulary/key-rows.ts';

/** Rows are numbered from 1. */
export const NO_ROW = 0;
const INITIAL_ROWS = 16;
/** Two words precede the fields of a row: its key, and the next row of its bucket or of the free list. */
const KEY = -2;
const NEXT = -1;
const HEADER_WORDS = 2;

export class KeyedRows {
  /** `add` may replace the array. */
  words: Uint32Array;
  count = 0;
  readonly #rowWords: number;
  readonly #seed: number;
  /** There are as many buckets as rows, a power of two. */
  #buckets = new Uint32Array(INITIAL_ROWS);
  #firstFree = NO_ROW;

  constructor({ fieldWords, seed }: { readonly fieldWords: number; readonly seed: number }) {
    this.#rowWords = HEADER_WORDS + fieldWords;
    this.#seed = seed;
    this.words = new Uint32Array(INITIAL_ROWS * this.#rowWords);
  }

  get memoryBytes(): number {
    return this.words.byteLength + this.#buckets.byteLength;
  }

  /** The position of a field in `words`. */
  at(row: number, field: number): number {
    return (row - 1) * this.#rowWords + HEADER_WORDS + field;
  }

  get(row: number, field: number): number {
    return this.words[this.at(row, field)] as number;
  }

  set(row: number, field: number, value: number): void {
    this.words[this.at(row, field)] = value;
  }

  /** The first row with this unsigned key, or the next one after the row `after`. */
  find(key: number, after = NO_ROW): number {
    let row = after === NO_ROW ? (this.#buckets[this.#bucketOf(key)] as number) : this.get(after, NEXT);
    while (row !== NO_ROW && this.get(row, KEY) !== key) row = this.get(row, NEXT);
    return row;
  }

  /** Returns a row whose fields are 0. */
  add(key: number): number {
    if (this.count === this.#buckets.length) this.#grow();
    this.count++;
    const row = this.#firstFree === NO_ROW ? this.count : this.#firstFree;
    this.#firstFree = this.get(row, NEXT);
    this.set(row, KEY, key);
    this.#index(row);
    return row;
  }

  remove(row: number): void {
    const bucket = this.#bucketOf(this.get(row, KEY));
    let previous = this.#buckets[bucket] as number;
    if (previous === row) this.#buckets[bucket] = this.get(row, NEXT);
    else {
      while (this.get(previous, NEXT) !== row) previous = this.get(previous, NEXT);
      this.set(previous, NEXT, this.get(row, NEXT));
    }
    this.words.fill(0, this.at(row, KEY), this.at(row + 1, KEY));
    this.set(row, NEXT, this.#firstFree);
    this.#firstFree = row;
    this.count--;
  }

  #bucketOf(key: number): number {
    return hashWord(this.#seed, key) & (this.#buckets.length - 1);
  }

  #index(row: number): void {
    const bucket = this.#bucketOf(this.get(row, KEY));
    this.set(row, NEXT, this.#buckets[bucket] as number);
    this.#buckets[bucket] = row;
  }

  /** Called when every row is in use. */
  #grow(): void {
    this.words = doubled(this.words);
    this.#buckets = new Uint32Array(2 * this.count);
    for (let row = 1; row <= this.count; row++) this.#index(row);
  }
}

export function doubled(words: Uint32Array): Uint32Array {
  const larger = new Uint32Array(2 * words.length);
  larger.set(words);
  return larger;
}
