// The account numbers in the byte order of their ids: a B+ tree of two levels, whose leaves hold only numbers. Accounts
// are never removed and ids never change, so one index serves the views of every offset.
import type { ByteString } from '../vocabulary/accounts.ts';
import { type SortedAccounts, sortByIds } from './id-sort.ts';

/** An insertion moves half a leaf on average. A split moves half of the list of leaves. */
export const LEAF_ACCOUNTS_MAX = 1024;
/** A leaf that is built from sorted accounts has room for insertions. */
const BUILT_LEAF_ACCOUNTS = 896;
/** The leaves that one step builds, and the accounts that it inserts. Either takes at most a few milliseconds. */
const STEP_LEAVES = 256;
const STEP_INSERTIONS = 512;
/** Inserting an account takes about as long as sorting this many. */
const INSERTION_COST = 20;
/** A full leaf is split in half, so an account takes at most two slots. */
export const ORDERED_ID_BYTES = 8;

/** The ids from `from` up to, but not including, `before`. */
export interface IdRange {
  readonly from: ByteString;
  readonly before: string;
}

export interface OrderedAccounts extends SortedAccounts {
  readonly count: number;
  idOf(account: number): ByteString;
  isIdBefore(account: number, bound: string): boolean;
}

interface Leaf {
  /** The leaf has the ids from this one up to the `from` of the next leaf. */
  readonly from: ByteString;
  readonly accounts: Uint32Array;
  count: number;
}

/** A sort in progress, of the accounts whose numbers are below `count`. */
interface Sort {
  readonly count: number;
  readonly steps: Generator<void, void>;
  /** A read waits for it, so it is never discarded. Otherwise a steady flow of new accounts would starve the read. */
  isAwaited: boolean;
}

/** The lowest string above `id`. */
export function successorOf(id: ByteString): ByteString {
  return `${id}\0`;
}

/** The ids that start with `prefix`. The last character of the upper bound is above every byte. */
export function prefixRange(prefix: ByteString): IdRange {
  return { from: prefix, before: `${prefix}\u0100` };
}

export class OrderedIds {
  readonly #table: OrderedAccounts;
  #leaves = [leafOf('', new Uint32Array(0))];
  #building: Sort | undefined;
  /** The index contains the accounts whose numbers are below this count. */
  count = 0;

  constructor(table: OrderedAccounts) {
    this.#table = table;
  }

  get isComplete(): boolean {
    return this.count === this.#table.count;
  }

  /** Inserts the table's newest account, unless earlier ones are missing. */
  handleAdded(account: number): void {
    if (account === this.count) this.#insertNext();
  }

  /** Does a few milliseconds of work to add the accounts that the index lacks. `isAwaited`: a read waits for them. */
  buildStep({ isAwaited = false } = {}): void {
    const { count } = this.#table;
    // The replay of the log may add so many accounts that sorting all again is faster than inserting them.
    if (this.#building?.isAwaited !== true && INSERTION_COST * (count - (this.#building ?? this).count) > count)
      this.#building = { count, steps: this.#build(count), isAwaited };
    if (this.#building === undefined) {
      for (let left = STEP_INSERTIONS; left > 0 && !this.isComplete; left--) this.#insertNext();
      return;
    }
    this.#building.isAwaited ||= isAwaited;
    if (this.#building.steps.next().done) this.#building = undefined;
  }

  /**
   * Yields the accounts of the range in order, in non-empty batches of at most one leaf. The index may grow between
   * batches: each is a copy, and the next one is found by id.
   */
  *batches(range: IdRange): Generator<Uint32Array, void> {
    for (let from: ByteString | undefined = range.from; from !== undefined && from < range.before; ) {
      const at = this.#leafAt(from);
      const leaf = this.#leaves[at] as Leaf;
      const batch = leaf.accounts.slice(this.#countBefore(leaf, from), this.#countBefore(leaf, range.before));
      from = this.#leaves[at + 1]?.from;
      if (batch.length > 0) yield batch;
    }
  }

  *#build(count: number): Generator<void, void> {
    const sorted = yield* sortByIds(this.#table, count);
    const leaves: Leaf[] = [];
    for (let at = 0; at < count; at += BUILT_LEAF_ACCOUNTS) {
      const from = at === 0 ? '' : this.#table.idOf(sorted[at] as number);
      leaves.push(leafOf(from, sorted.subarray(at, at + BUILT_LEAF_ACCOUNTS)));
      if (leaves.length % STEP_LEAVES === 0) yield;
    }
    this.#leaves = leaves;
    this.count = count;
  }

  #insertNext(): void {
    const account = this.count++;
    const id = this.#table.idOf(account);
    const at = this.#leafAt(id);
    const leaf = this.#leaves[at] as Leaf;
    const position = this.#countBefore(leaf, id);
    if (position < leaf.count) leaf.accounts.copyWithin(position + 1, position, leaf.count);
    leaf.accounts[position] = account;
    if (++leaf.count < LEAF_ACCOUNTS_MAX) return;
    leaf.count = LEAF_ACCOUNTS_MAX / 2;
    const upper = leaf.accounts.subarray(leaf.count);
    this.#leaves.splice(at + 1, 0, leafOf(this.#table.idOf(upper[0] as number), upper));
  }

  /** The position of the leaf that covers `id`. */
  #leafAt(id: ByteString): number {
    let low = 0;
    for (let high = this.#leaves.length - 1; low < high; ) {
      const middle = (low + high + 1) >>> 1;
      if ((this.#leaves[middle] as Leaf).from <= id) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #countBefore({ accounts, count }: Leaf, bound: string): number {
    let low = 0;
    // The last account is compared first, because ids are often assigned in ascending order.
    for (let high = count, middle = count - 1; low < high; middle = (low + high) >>> 1) {
      if (this.#table.isIdBefore(accounts[middle] as number, bound)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function leafOf(from: ByteString, sorted: Uint32Array): Leaf {
  const accounts = new Uint32Array(LEAF_ACCOUNTS_MAX);
  accounts.set(sorted);
  return { from, accounts, count: sorted.length };
}
