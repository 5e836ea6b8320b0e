// Finds the rows that the cluster would decline whatever the balances are. They are not sent, because a decline would
// use up their ids, unless the cause is an account's status. A status can change, so without a recorded decline, a
// rerun would pay a row again that has been retried under a new id.

import type { AccountDeclineReason } from '@ledgerline/client';
import type { ImportClient } from '../records/import-client.ts';
import { LOOKUPS_IN_FLIGHT_MAX } from '../records/lookup-pages.ts';
import { ClosedPeriod } from './closed-period.ts';
import type { RowFile } from './row-file.ts';
import type { FileTransfer, Page } from './transfer-rows.ts';

const STATUS_REASONS: readonly AccountDeclineReason[] = ['ACCOUNT_FROZEN', 'ACCOUNT_CLOSED'];

export interface PredictedDecline {
  readonly reason: AccountDeclineReason;
  readonly account: string | undefined;
}

export class PredictedDeclines {
  readonly #file: RowFile;
  readonly #client: ImportClient;
  readonly #force: boolean | undefined;
  readonly #period: ClosedPeriod;
  /** A row whose key is used is always sent, so that a rerun gets its first result. */
  readonly #unusedKeys = new Set<string>();

  constructor(file: RowFile, { client, force }: { readonly client: ImportClient; readonly force: boolean | undefined }) {
    this.#file = file;
    this.#client = client;
    this.#force = force;
    this.#period = new ClosedPeriod(file.accounts, client);
  }

  /** Passes the rows on, with a `mismatch` for each that would be declined. */
  async *check(pages: AsyncIterable<Page>): AsyncGenerator<Page> {
    for await (const items of pages) {
      const rows = items
        .filter((item) => item.kind === 'row')
        .filter(({ legs, unknownAccount }) => legs.length > 0 && unknownAccount === undefined);
      if (rows.some(({ effectiveAt }) => effectiveAt !== undefined)) await this.#period.load(this.#file.assets.anyAccount());
      const suspects = rows.filter((row) => this.#predict(row) !== undefined).values();
      const work = async (): Promise<void> => {
        for (const { key } of suspects) if (await isUnused(key, this.#file, this.#client)) this.#unusedKeys.add(key);
      };
      await Promise.all(Array.from({ length: LOOKUPS_IN_FLIGHT_MAX }, work));
      yield items.map((item) => (item.kind === 'bad' ? item : this.#withMismatch(item)));
    }
  }

  /** Why a checked row must not be sent, if there is a reason. */
  of(row: FileTransfer): PredictedDecline | undefined {
    if (row.unknownAccount !== undefined) return { reason: 'UNKNOWN_ACCOUNT', account: row.unknownAccount };
    const decline = this.#unusedKeys.has(row.key) ? this.#predict(row) : undefined;
    return decline !== undefined && STATUS_REASONS.includes(decline.reason) ? undefined : decline;
  }

  /** Whether `check` has reported the row. */
  isMismatched(row: FileTransfer): boolean {
    return this.#withMismatch(row).mismatch !== undefined;
  }

  #withMismatch(row: FileTransfer): FileTransfer {
    const decline = this.#unusedKeys.has(row.key) ? this.#predict(row) : undefined;
    if (decline === undefined) return row;
    const { reason, account = '' } = decline;
    if (STATUS_REASONS.includes(reason))
      return { ...row, mismatch: `the account '${account}' is ${this.#file.assets.statusOf(account)}, and a decline uses up the row's id` };
    const cause = reason === 'PERIOD_CLOSED' ? 'the date is in a closed period' : row.mismatch;
    return { ...row, mismatch: `${cause}, so the row is not sent; correct that, and import the row under the same id` };
  }

  #predict({ legs, effectiveAt }: FileTransfer): PredictedDecline | undefined {
    const { assets } = this.#file;
    if (this.#period.includes(effectiveAt)) return { reason: 'PERIOD_CLOSED', account: undefined };
    for (const { from, to } of legs) {
      const [debited, credited] = [assets.of(from), assets.of(to)];
      if (debited !== undefined && credited !== undefined && debited !== credited) return { reason: 'ASSET_MISMATCH', account: from };
      const closed = [from, to].find((id) => assets.statusOf(id) === 'closed');
      if (closed !== undefined) return { reason: 'ACCOUNT_CLOSED', account: closed };
      if (assets.statusOf(from) === 'frozen' && !this.#force) return { reason: 'ACCOUNT_FROZEN', account: from };
    }
    return undefined;
  }
}

export async function isUnused(key: string, { accounts: { partition } }: RowFile, { ledger, signal }: ImportClient): Promise<boolean> {
  return (await ledger.lookup(key, { partition, signal, linearizable: true })).kind === 'not-yet';
}
