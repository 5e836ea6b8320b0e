// Adds up the debits and credits of accounts by asset, for totals and for each child in the account tree.
import type { Posted } from '../../accounts/table-view.ts';
import type { AssetTotal } from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';

/** The estimated heap usage of one asset's totals. */
const TOTAL_BYTES = 160;

interface Sum {
  readonly asset: ByteString;
  debits: bigint;
  credits: bigint;
}

export class AssetSums {
  /** Most groups have one asset, so the map is allocated only for a second one. */
  #first: Sum | undefined;
  #others: Map<ByteString, Sum> | undefined;
  accounts = 0;
  memoryBytes = 0;

  add({ asset, debits, credits }: Posted): void {
    this.accounts++;
    const sum = this.#first?.asset === asset ? this.#first : this.#others?.get(asset);
    if (sum !== undefined) {
      sum.debits += debits;
      sum.credits += credits;
      return;
    }
    this.memoryBytes += TOTAL_BYTES;
    if (this.#first === undefined) this.#first = { asset, debits, credits };
    else {
      this.#others ??= new Map();
      this.#others.set(asset, { asset, debits, credits });
    }
  }

  /** In the order in which the assets first occurred. */
  *totals(): Generator<AssetTotal, void> {
    if (this.#first !== undefined) yield this.#first;
    yield* this.#others?.values() ?? [];
  }
}
