// Sends a row that names its originals as reversals, refunds and reinstatements, so that the ledger knows what is left
// of them. The request depends on which originals the ledger has, so a rerun may have to recognize the row by its legs.
import { type AccountDecline, LedgerlineError } from '@ledgerline/client';
import { LINKS } from '#model/outcome.js';
import { ignoring } from '../../shared/assets.ts';
import type { ImportClient } from '../records/import-client.ts';
import { isUnused, type PredictedDecline } from './predicted-declines.ts';
import { movesSame } from './refund-matching.ts';
import type { Operation } from './refund-plan.ts';
import { RefundPlanner, readTransaction } from './refund-planner.ts';
import { REVERSAL_TYPE, unlinkedWarning } from './reversal-link.ts';
import type { ReversedRows } from './reversed-rows.ts';
import type { RowFile } from './row-file.ts';
import { type FileTransfer, type RequestOptions, requestOf } from './transfer-rows.ts';

/** After these refusals, a refund whose id is used is sent as a plain transfer, as earlier releases committed it. */
const PLAIN_AFTER_CODES = ['KEY_REUSED', 'FORBIDDEN', 'INVALID', 'TOO_LARGE'];

export type RowResult =
  | { readonly ok: true; readonly receipt: { readonly offset: number } }
  | { readonly ok: false; readonly error: LedgerlineError }
  | { readonly ok: false; readonly declined: AccountDecline };

type Options = RequestOptions & { readonly client: ImportClient };

export class RefundSender {
  readonly #file: RowFile;
  readonly #planner: RefundPlanner;
  readonly #options: Options;

  constructor(file: RowFile, reversed: ReversedRows, options: Options) {
    this.#file = file;
    this.#planner = new RefundPlanner(file, reversed, options.client, (key) => readTransaction(key, file, options.client));
    this.#options = options;
  }

  /** All earlier rows must have their results. Returns a `PredictedDecline` if the row is not sent. */
  async send(row: FileTransfer): Promise<RowResult | PredictedDecline> {
    const { requests, unlinked, withheld, isRepeatable } = await this.#planner.plan(row);
    if (withheld !== undefined) {
      this.#warn(row, withheld.text);
      return { reason: withheld.reason, account: undefined };
    }
    let cause = unlinked;
    for (const operations of requests.filter((request) => request.some((operation) => 'original' in operation))) {
      const result = await this.#commit(row, operations);
      const refusal = refusalOf(result, row.links?.needsLinks ? ['KEY_REUSED'] : PLAIN_AFTER_CODES);
      if (refusal === undefined) {
        if (unlinked !== undefined) this.#warn(row, unlinkedWarning(unlinked));
        return result;
      }
      if (refusal.code !== 'KEY_REUSED') {
        // A plain transfer would leave the original refundable.
        if (await isUnused(row.key, this.#file, this.#options.client)) return result;
        cause ??= refusal.message;
        break;
      }
    }
    const result = await this.#commit(row, row.legs);
    if (result.ok) this.#warn(row, unlinkedWarning(cause));
    return refusalOf(result, ['KEY_REUSED']) === undefined || isRepeatable ? result : ((await this.#findImported(row)) ?? result);
  }

  async #commit(row: FileTransfer, operations: readonly Operation[]): Promise<RowResult> {
    try {
      return { ok: true, receipt: await this.#submit(row, operations) };
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      return { ok: false, error };
    }
  }

  #submit(row: FileTransfer, operations: readonly Operation[]): Promise<{ readonly offset: number }> {
    const { accounts } = this.#file;
    const { ledger, signal } = this.#options.client;
    const { legs, force, ...request } = requestOf(row, this.#options);
    const inputs = operations.map((one) =>
      'original' in one
        ? { of: one.original.key, ...(one.amounts && { amounts: one.amounts }), reinstate: one.reinstate, force }
        : { ...one, force },
    );
    const reversal = inputs.find((input) => 'of' in input);
    if (reversal === undefined) return accounts.transfer({ ...request, legs, force, signal });
    if (inputs.length === 1) return accounts.reverse({ ...request, ...reversal, signal });
    const transaction = ledger.begin({ ...request, type: request.type ?? REVERSAL_TYPE, partition: accounts.partition });
    for (const input of inputs) {
      if ('of' in input) transaction.reverse(input);
      else transaction.transfer(input);
    }
    return transaction.commit({ signal });
  }

  /** Finds the row if an earlier run has committed it with links to some or all of its originals. */
  async #findImported(row: FileTransfer): Promise<RowResult | undefined> {
    const found = await readTransaction(row.key, this.#file, this.#options.client);
    if (found === undefined) {
      this.#warn(row, 'its id belongs to a transaction that cannot be read and compared. If that is this refund, remove its rows');
      return undefined;
    }
    const { declined } = found;
    // A decline records only its failing leg.
    if (declined !== undefined && row.links === undefined)
      return row.legs.some(({ from, to }) => from === declined.from && to === declined.to) ? { ok: false, declined } : undefined;
    if (found.effectiveAt !== (row.effectiveAt ?? found.effectiveAt) || !movesSame(found.legs, row.legs)) return undefined;
    const linked = LINKS.flatMap((link) => found[link] ?? []);
    const originals = await this.#originalOffsets(row);
    return linked.length > 0 && linked.every(({ offset }) => originals.has(offset)) ? { ok: true, receipt: found } : undefined;
  }

  /** `lookup` also finds an original that is compacted. */
  async #originalOffsets(row: FileTransfer): Promise<Set<number>> {
    const { ledger, signal } = this.#options.client;
    const options = { partition: this.#file.accounts.partition, signal, linearizable: true };
    const offsets = new Set<number>();
    for (const [, key] of this.#planner.originalKeys(row)) {
      const used = await ledger.lookup(key, options).catch(ignoring('FORBIDDEN', 'INVALID'));
      if (used !== undefined && used.kind !== 'not-yet') offsets.add(used.offset);
    }
    return offsets;
  }

  #warn({ line }: FileTransfer, text: string): void {
    this.#options.client.note(`warning: ${this.#file.name}: line ${line}: ${text}`);
  }
}

function refusalOf(result: RowResult, codes: readonly string[]): LedgerlineError | undefined {
  return 'error' in result && result.error.outcome === 'none' && codes.includes(result.error.code) ? result.error : undefined;
}
