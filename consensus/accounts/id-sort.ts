// Sorts the accounts of a loaded snapshot by id, in short steps: multikey quicksort (Bentley and Sedgewick, 1997) on
// cached keys of six bytes. Reading an id costs two cache misses, so this is far faster than comparing ids.

/** The bytes of an id that a key covers. A byte has 257 values, counting the end of the id, and 257^6 < 2^53. */
export const KEY_BYTES = 6;
/** The work of one step, which takes a few milliseconds, and that of reading one key. Comparing two keys is 1. */
const STEP_WORK = 64 * 1024;
const KEY_WORK = 8;

export interface SortedAccounts {
  /** A number that orders ids by their `KEY_BYTES` bytes from position `depth` on. */
  sortKeyOf(account: number, depth: number): number;
  hashOf(account: number): number;
}

/** The positions from `start` up to, but not including, `end`. Their ids agree in the first `depth` bytes. */
interface Unsorted {
  readonly start: number;
  readonly end: number;
  readonly depth: number;
  readonly hasKeys: boolean;
}

/** Yields after each step, and returns the numbers below `count` in id order. Uses 12 bytes for each. */
export function* sortByIds(table: SortedAccounts, count: number): Generator<void, Uint32Array> {
  const accounts = new Uint32Array(count);
  const keys = new Float64Array(count);
  const stack: Unsorted[] = [{ start: 0, end: count, depth: 0, hasKeys: false }];
  // Hashes depend on the node's seed, so a client cannot choose ids that make the pivots bad.
  let random = table.hashOf(0);
  let work = 0;
  const isStepOver = (more: number): boolean => {
    work = work < STEP_WORK ? work + more : 0;
    return work === 0;
  };
  const swap = (one: number, other: number): void => {
    const account = accounts[one] as number;
    const key = keys[one] as number;
    accounts[one] = accounts[other] as number;
    keys[one] = keys[other] as number;
    accounts[other] = account;
    keys[other] = key;
  };
  for (let range = stack.pop(); range !== undefined; range = stack.pop()) {
    const { start, end, depth, hasKeys } = range;
    for (let at = start; !hasKeys && at < end; at++) {
      if (depth === 0) accounts[at] = at;
      keys[at] = table.sortKeyOf(accounts[at] as number, depth);
      if (isStepOver(KEY_WORK)) yield;
    }
    random = (Math.imul(random, 1_664_525) + 1_013_904_223) | 0;
    const pivot = keys[start + ((random >>> 4) % (end - start))] as number;
    let equalStart = start;
    let equalEnd = end;
    for (let at = start; at < equalEnd; ) {
      const key = keys[at] as number;
      if (key < pivot) swap(at++, equalStart++);
      else if (key > pivot) swap(at, --equalEnd);
      else at++;
      if (isStepOver(1)) yield;
    }
    if (end - equalEnd > 1) stack.push({ start: equalEnd, end, depth, hasKeys: true });
    if (equalEnd - equalStart > 1) stack.push({ start: equalStart, end: equalEnd, depth: depth + KEY_BYTES, hasKeys: false });
    if (equalStart - start > 1) stack.push({ start, end: equalStart, depth, hasKeys: true });
  }
  return accounts;
}
