// Computes one page of one level of the account hierarchy, from accounts in id order. scan-steps.ts supplies the
// accounts and paces the work.
import { type IdRange, type OrderedAccounts, prefixRange, successorOf } from '../../accounts/ordered-ids.ts';
import type { AssetTotal, TreeChild, TreeQuery } from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { ACCOUNT_SCAN_PART_ITEMS } from '../../vocabulary/limits.ts';
import { AssetSums, type SummedView } from './asset-sums.ts';

/** The estimated heap usage of a child with the longest name, without its totals. */
const CHILD_BYTES = 960;

interface Child {
  readonly name: ByteString;
  readonly isGroup: boolean;
  /** The exclusive upper bound of its ids. */
  readonly before: string;
  readonly sums: AssetSums;
}

export class TreeLevel {
  readonly #query: TreeQuery;
  readonly #table: OrderedAccounts;
  readonly #children: Child[] = [];
  /** Whether an account beyond the last child of the page has been reached. */
  isComplete = false;

  constructor(query: TreeQuery, table: OrderedAccounts) {
    this.#query = query;
    this.#table = table;
  }

  get memoryBytes(): number {
    return this.#children.reduce((bytes, { sums }) => bytes + CHILD_BYTES + sums.memoryBytes, 0);
  }

  /** The ids of all children whose names are above `after`. It excludes the whole group that contains `after`. */
  get range(): IdRange {
    const { prefix, after } = this.#query;
    const all = prefixRange(prefix);
    return after < prefix ? all : { ...all, from: this.#childOf(after).before };
  }

  /** Adds the next accounts of `range`. */
  add(view: SummedView, accounts: readonly number[]): void {
    const isIn = (child: Child, at: number): boolean => this.#table.isIdBefore(accounts[at] as number, child.before);
    for (let start = 0; start < accounts.length; ) {
      let child = this.#children.at(-1);
      if (child === undefined || !isIn(child, start)) {
        this.isComplete = this.#children.length === this.#query.limit;
        if (this.isComplete) return;
        child = this.#childOf(this.#table.idOf(accounts[start] as number));
        this.#children.push(child);
      }
      // Within a large group, only the first and the last id of a batch are read.
      let end = isIn(child, accounts.length - 1) ? accounts.length : start + 1;
      while (end < accounts.length && isIn(child, end)) end++;
      child.sums.add(view, accounts.slice(start, end));
      start = end;
    }
  }

  #childOf(id: ByteString): Child {
    const { prefix, delimiters } = this.#query;
    let at = prefix.length;
    // Delimiters are ASCII, so they never match within a UTF-8 sequence.
    while (at < id.length && !delimiters.includes(id.charAt(at))) at++;
    const name = id.slice(0, at + 1);
    const isGroup = at < id.length;
    return { name, isGroup, before: isGroup ? prefixRange(name).before : successorOf(name), sums: new AssetSums() };
  }

  /** Yields at least one part, each with a bounded number of totals. A child can continue in the next part. */
  *parts(): Generator<{ readonly children: TreeChild[]; readonly isLast: boolean }, void> {
    let children: TreeChild[] = [];
    let count = 0;
    for (const { name, isGroup, sums } of this.#children) {
      let totals: AssetTotal[] = [];
      for (const total of sums.totals()) {
        if (count === ACCOUNT_SCAN_PART_ITEMS) {
          yield { children, isLast: false };
          [children, totals, count] = [[], [], 0];
        }
        if (totals.length === 0) children.push({ name, isGroup, accounts: sums.accounts, totals });
        totals.push(total);
        count++;
      }
    }
    yield { children, isLast: true };
  }
}
