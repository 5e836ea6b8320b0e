// Finds out which value dates of an import are in a closed period. Nodes of 0.3.0 do not report the end of that period,
// but a balance by value date is `final` exactly if the period is closed up to that date.
import { type Accounts, LedgerlineError } from '@ledgerline/client';
import type { ImportClient } from '../records/import-client.ts';

export class ClosedPeriod {
  readonly #accounts: Accounts;
  readonly #client: ImportClient;
  #closedBefore = Number.NEGATIVE_INFINITY;
  /** `includes` needs no further read for this date and later ones. */
  #loadedFrom = Number.POSITIVE_INFINITY;

  constructor(accounts: Accounts, client: ImportClient) {
    this.#accounts = accounts;
    this.#client = client;
  }

  includes(date: number | undefined): boolean {
    return date !== undefined && date < this.#closedBefore;
  }

  /** Prepares `includes` for `earliest` and later dates. `known` is any existing account that the caller may read. */
  async load(earliest: number, known: string | undefined): Promise<void> {
    if (earliest >= this.#loadedFrom) return;
    this.#loadedFrom = earliest;
    // Without any account, the totals are read instead, which otherwise takes a pass over the log.
    let account = known;
    if (account === undefined) for await (const { id } of this.#accounts.list({ limit: 1, signal: this.#client.signal })) account = id;
    if ((await this.#stateOf(earliest, account)) === 'open') return;
    this.#loadedFrom = Number.NEGATIVE_INFINITY;
    for (let [low, high] = [earliest, Math.max(earliest + 1, Date.now())]; low < high; ) {
      const middle = Math.floor((low + high) / 2);
      const state = await this.#stateOf(middle, account);
      if (state === 'unavailable') break;
      if (state === 'open') high = middle;
      else low = middle + 1;
    }
    if (!this.includes(earliest))
      this.#client.note('warning: the earliest dates were not checked against the closed period, because their history cannot be read');
  }

  async #stateOf(date: number, account: string | undefined): Promise<'open' | 'closed' | 'compacted' | 'unavailable'> {
    const options = { effectiveBefore: new Date(date + 1), signal: this.#client.signal };
    try {
      const found = account === undefined ? await this.#accounts.totals(options) : await this.#accounts.get(account, options);
      if (!found?.final) return 'open';
      this.#closedBefore = date + 1;
      return 'closed';
    } catch (error) {
      // The import itself needs no history, so it must not fail with the archive.
      if (!LedgerlineError.is(error) || error.code === 'ABORTED') throw error;
      return error.code === 'COMPACTED' ? 'compacted' : 'unavailable';
    }
  }
}
