// Adds up the debits and credits of accounts by asset, for totals and for each child in the account tree.
import { CREDITS, DEBITS, ROW_WORDS, roundedCounterAt } from '../../accounts/account-row.ts';
import { TableView } from '../../accounts/table-view.ts';
import type { AssetTotal } from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';

/** The estimated heap usage of one asset's totals. */
const TOTAL_BYTES = 208;
/** Sorting more assets than this would block the event loop. */
const SORTED_ASSETS_MAX = 8_192;

export type SummedView = Pick<TableView, 'readPosted'>;

/** Each total is a bigint plus a safe integer, to which most accounts can be added without allocating. */
interface Sum {
  readonly asset: ByteString;
  /** The lowest number among its accounts. */
  firstAccount: number;
  debits: bigint;
  credits: bigint;
  smallDebits: number;
  smallCredits: number;
}

export class AssetSums {
  readonly #sums = new Map<ByteString, Sum>();
  #latest: Sum | undefined;
  accounts = 0;

  get memoryBytes(): number {
    return this.#sums.size * TOTAL_BYTES;
  }

  add(view: SummedView, accounts: readonly number[]): void {
    this.accounts += accounts.length;
    // The counters of a past report are computed, so it has no rows.
    if (view instanceof TableView) this.#addRows(view, accounts);
    else for (const account of accounts) this.#addExactly(view, account);
  }

  /** In the order in which their first accounts were opened, unless there are too many to sort. */
  *totals(): Generator<AssetTotal, void> {
    const all = this.#sums.values();
    const sums = this.#sums.size > SORTED_ASSETS_MAX ? all : [...all].sort((left, right) => left.firstAccount - right.firstAccount);
    for (const { asset, debits, credits, smallDebits, smallCredits } of sums)
      yield { asset, debits: debits + BigInt(smallDebits), credits: credits + BigInt(smallCredits) };
  }

  #addRows(view: TableView, accounts: readonly number[]): void {
    const row = new Uint32Array(ROW_WORDS);
    for (const account of accounts) {
      const sum = this.#sumOf(view.assetOf(account), account);
      view.copyRow(account, row);
      const debits = sum.smallDebits + roundedCounterAt(row, DEBITS);
      const credits = sum.smallCredits + roundedCounterAt(row, CREDITS);
      if (Math.max(debits, credits) > Number.MAX_SAFE_INTEGER) this.#addExactly(view, account);
      else {
        sum.smallDebits = debits;
        sum.smallCredits = credits;
      }
    }
  }

  #addExactly(view: SummedView, account: number): void {
    const { asset, debits, credits } = view.readPosted(account);
    const sum = this.#sumOf(asset, account);
    sum.debits += debits;
    sum.credits += credits;
  }

  #sumOf(asset: ByteString, account: number): Sum {
    let sum = this.#latest?.asset === asset ? this.#latest : this.#sums.get(asset);
    if (sum === undefined) {
      sum = { asset, firstAccount: account, debits: 0n, credits: 0n, smallDebits: 0, smallCredits: 0 };
      this.#sums.set(asset, sum);
    }
    sum.firstAccount = Math.min(sum.firstAccount, account);
    this.#latest = sum;
    return sum;
  }
}
