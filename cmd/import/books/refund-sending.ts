// Sends a row that names its originals as reversals, refunds and reinstatements, so that the ledger knows what is left
// of them. The request depends on which originals the ledger has, so a rerun may have to recognize the row by its legs.
import { type AccountDeclineReason, type AccountTransaction, LedgerlineError } from '@ledgerline/client';
import { LINKS } from '#model/outcome.js';
import { ignoring } from '../../shared/assets.ts';
import type { ImportClient } from '../records/import-client.ts';
import { isUnused, type PredictedDecline } from './predicted-declines.ts';
import { type Operation, type Original, planRefund, refundedOffsets } from './refund-plan.ts';
import { REVERSAL_TYPE, UNLINKED_REVERSAL } from './reversal-link.ts';
import type { ReversedRows } from './reversed-rows.ts';
import type { RowFile } from './row-file.ts';
import { type FileTransfer, legsText, type RefundLinks, type RequestOptions, requestOf } from './transfer-rows.ts';

export type RowResult =
  | { readonly ok: true; readonly receipt: { readonly offset: number } }
  | { readonly ok: false; readonly error: LedgerlineError };

type Options = RequestOptions & { readonly client: ImportClient };

export class RefundSender {
  readonly #file: RowFile;
  readonly #reversed: ReversedRows;
  readonly #options: Options;

  constructor(file: RowFile, reversed: ReversedRows, options: Options) {
    this.#file = file;
    this.#reversed = reversed;
    this.#options = options;
  }

  /** All earlier rows must have their results. Returns a `PredictedDecline` if the row is not sent. */
  async send(row: FileTransfer): Promise<RowResult | PredictedDecline> {
    const { legs, links } = row;
    const { operations, isComplete } = links === undefined ? await this.#planReversal(row) : await this.#planExported(row, links);
    // Earlier releases sent a whole reversal as a transfer if they could not link it, and a rerun must do the same.
    const mayBePlain = links?.needsLinks !== true;
    const reason = operations === undefined ? (mayBePlain ? undefined : 'UNKNOWN_TRANSFER') : excessOf(operations, row);
    if (reason !== undefined && (await isUnused(row.key, this.#file, this.#options.client))) {
      this.#warn(
        row,
        `it is not sent, because it ${reason === 'UNKNOWN_TRANSFER' ? 'does not match the legs' : 'exceeds what is left'} of its original in the ledger. Correct that, and import it under the same id`,
      );
      return { reason, account: undefined };
    }
    const linked = operations?.some((operation) => 'original' in operation) ? await this.#commit(row, operations) : undefined;
    const isPlain = linked === undefined || isRefused(linked, mayBePlain ? ['KEY_REUSED', 'FORBIDDEN', 'INVALID'] : ['KEY_REUSED']);
    const result = isPlain ? await this.#commit(row, legs) : linked;
    if (links !== undefined && isRefused(result, ['KEY_REUSED'])) return (await this.#findImported(row, links)) ?? result;
    if (isPlain || !isComplete) this.#warn(row, UNLINKED_REVERSAL);
    return result;
  }

  /** A row that has only `reverses` is linked if it is the exact opposite of its original. */
  async #planReversal({ key: ownKey, legs, reverses: key = '' }: FileTransfer) {
    const found = await this.#read(key);
    const mirrored = found?.legs.toReversed().map(({ from, to, amount }) => ({ from: to, to: from, amount })) ?? [];
    // A used id may belong to a reversal whose original has been compacted since. A transfer would refund an unpaid
    // original, whereas the reversal is declined.
    const isLinked =
      found === undefined
        ? !(await isUnused(ownKey, this.#file, this.#options.client))
        : found.status !== 'committed' || legsText(mirrored) === legsText(legs);
    const original: Original = { offset: 0, legs: [], reverses: [], ...found, key };
    return { operations: isLinked ? [{ original }] : undefined, isComplete: true };
  }

  async #planExported(row: FileTransfer, links: RefundLinks) {
    const { legs, originalIds = [] } = row;
    const originals = new Map<string, Original>();
    for (const id of originalIds) {
      const key = links.keyOf(id) ?? this.#reversed.keyOf(id);
      const found = key === undefined ? undefined : await this.#read(key);
      if (key !== undefined && found?.legs.some(({ amount }) => amount > 0n)) originals.set(id, { ...found, key });
    }
    if (originals.size === 0 && row.reverses !== undefined && !links.needsLinks) return this.#planReversal(row);
    // The export of a scoped caller lacks the refunded legs of a foreign transaction.
    const isMapped = links.partlyReverses.every((id) => links.refundedLegs.some((leg) => leg?.id === id));
    return { operations: planRefund({ legs, links, originals }), isComplete: isMapped && originals.size === originalIds.length };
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
  async #findImported(row: FileTransfer, links: RefundLinks): Promise<RowResult | undefined> {
    const found = await this.#read(row.key);
    if (found === undefined) {
      this.#warn(row, 'its id belongs to a transaction that cannot be read and compared. If that is this refund, remove its rows');
      return undefined;
    }
    const legs = found.legs.filter(({ amount }) => amount > 0n);
    if (found.effectiveAt !== row.effectiveAt || legsText(legs) !== legsText(row.legs)) return undefined;
    const linked = LINKS.flatMap((link) => found[link] ?? []);
    const originals = await this.#originalOffsets(row, links);
    return linked.length > 0 && linked.every(({ offset }) => originals.has(offset)) ? { ok: true, receipt: found } : undefined;
  }

  /** `lookup` also finds an original that is compacted. */
  async #originalOffsets({ originalIds = [] }: FileTransfer, links: RefundLinks): Promise<Set<number>> {
    const { ledger, signal } = this.#options.client;
    const options = { partition: this.#file.accounts.partition, signal, linearizable: true };
    const offsets = new Set<number>();
    for (const key of originalIds.flatMap((id) => links.keyOf(id) ?? this.#reversed.keyOf(id) ?? [])) {
      const used = await ledger.lookup(key, options).catch(ignoring('FORBIDDEN', 'INVALID'));
      if (used?.kind === 'committed') offsets.add(used.offset);
    }
    return offsets;
  }

  #read(key: string): Promise<AccountTransaction | undefined> {
    return this.#file.accounts
      .transaction(key, { signal: this.#options.client.signal })
      .catch(ignoring('COMPACTED', 'FORBIDDEN', 'INVALID'));
  }

  #warn({ line }: FileTransfer, text: string): void {
    this.#options.client.note(`warning: ${this.#file.name}: line ${line}: ${text}`);
  }
}

function isRefused(result: RowResult, codes: readonly string[]): boolean {
  return !result.ok && result.error.outcome === 'none' && codes.includes(result.error.code);
}

/**
 * A whole reversal of a partly refunded original would post less than the row. Any other excess would be declined, and
 * use up the id of an exported row that only lacks an earlier reinstatement.
 */
function excessOf(operations: readonly Operation[], { links }: FileTransfer): AccountDeclineReason | undefined {
  const reversals = operations.filter((operation) => 'original' in operation);
  const restored = new Set(reversals.flatMap(({ original, reinstate }) => (reinstate ? refundedOffsets(original) : [])));
  const remaining = new Map<number, readonly bigint[]>();
  for (const { original, amounts } of reversals) {
    const { offset, legs, reversible = [] } = original;
    const left = (remaining.get(offset) ?? reversible).map((amount, at) => amount - (amounts?.[at] ?? legs[at]?.amount ?? 0n));
    remaining.set(offset, left);
    if (restored.has(offset) || left.every((amount) => amount >= 0n)) continue;
    if (reversible.some((amount) => amount > 0n)) return 'EXCEEDS_ORIGINAL';
    if (links !== undefined) return 'ALREADY_REVERSED';
  }
  return undefined;
}
