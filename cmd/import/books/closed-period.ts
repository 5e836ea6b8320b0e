// Finds out which value dates of an import are in a closed period.
import type { Accounts } from '@ledgerline/client';
import type { ImportClient } from '../records/import-client.ts';

export class ClosedPeriod {
  readonly #accounts: Accounts;
  readonly #client: ImportClient;
  /** `undefined` until it has been read. */
  #closedBefore: number | undefined;

  constructor(accounts: Accounts, client: ImportClient) {
    this.#accounts = accounts;
    this.#client = client;
  }

  includes(date: number | undefined): boolean {
    return date !== undefined && this.#closedBefore !== undefined && date < this.#closedBefore;
  }

  /** Prepares `includes`. The totals report the end of the period, and a `known` account limits what they sum up. */
  async load(known: string | undefined): Promise<void> {
    if (this.#closedBefore !== undefined) return;
    const { closedBefore } = await this.#accounts.totals({ prefix: known, signal: this.#client.signal });
    this.#closedBefore = closedBefore ?? Number.NEGATIVE_INFINITY;
  }
}
