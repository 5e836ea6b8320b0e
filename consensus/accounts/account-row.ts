// The layout of an account's fixed-width fields: sixteen 32-bit words. Wider numbers are little-endian. The table, its
// views and snapshots all work on these words, so that none of them needs an object for each account.
import { bigintOf } from '#model/bytes.js';

export const PAGE_BITS = 12;
export const PAGE_ROWS = 2 ** PAGE_BITS;
export const ROW_WORDS = 16;

/** u128. */
export const DEBITS = 0;
export const CREDITS = 4;
export const COUNTER_WORDS = 4;
/** u48, in two words. */
export const LAST_OFFSET = 8;
export const TRANSACTIONS = 10;
/** A leg changes only the first `POSTED_WORDS` words of a row. */
export const POSTED_WORDS = 12;
/** u48. The upper half of its second word is the code of the account's settings. */
export const OPENED_AT = 12;
export const SETTINGS_CODE = 13;
/** The end position of the id in its page's id buffer. */
export const ID_END = 14;
export const HASH = 15;

const TWO_32 = 2 ** 32;

export function counterAt(words: Uint32Array, at: number): bigint {
  return bigintOf(words[at] as number, words[at + 1] as number, words[at + 2] as number, words[at + 3] as number);
}

/** The counter as a number, which is rounded if it exceeds 2^53. */
export function roundedCounterAt(words: Uint32Array, at: number): number {
  const low = (words[at] as number) + (words[at + 1] as number) * TWO_32;
  if (((words[at + 2] as number) | (words[at + 3] as number)) === 0) return low;
  return low + ((words[at + 2] as number) + (words[at + 3] as number) * TWO_32) * 2 ** 64;
}

export function setCounter(words: Uint32Array, at: number, value: bigint): void {
  words.fill(0, at, at + COUNTER_WORDS);
  for (let word = at, rest = value; rest > 0n; word++, rest >>= 32n) words[word] = Number(BigInt.asUintN(32, rest));
}

export function numberAt(words: Uint32Array, at: number): number {
  return (words[at] as number) + ((words[at + 1] as number) & 0xffff) * TWO_32;
}

/** Overwrites both words. */
export function setNumber(words: Uint32Array, at: number, value: number): void {
  words[at] = value;
  words[at + 1] = value / TWO_32;
}
