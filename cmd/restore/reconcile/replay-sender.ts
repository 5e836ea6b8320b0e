// Commits the items of a replay at their offsets, in calls whose size and timeout follow the speed of the leader. It
// recognizes what an attempt without a response has committed (docs/internals/restores.md).
import { setTimeout as delay } from 'node:timers/promises';
import { replayBatch } from '@ledgerline/client/internal';
import { equalBytes } from '#model/bytes.js';
import type { ReplayItem, WireRefusal } from '#protocol';
import { NOT_PAUSED_DETAIL } from '../../../consensus/ledger/pause-refusals.ts';
import { CommandError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { isUnpaid, type LoggedTransaction } from '../source/logged-changes.ts';
import type { ReconcileContext } from './context.ts';
import { amountsOf, contentOf, hasContent } from './fingerprint.ts';
import { keyText } from './keys.ts';
import type { Partition } from './partition.ts';
import { earlierOf, originalsOf } from './replay-items.ts';
import { isPaused, notPausedError, RUN_AGAIN } from './restored-log.ts';

/** The work of a leader grows with the bytes of an item. Its key and its reply cost as much as this many more. */
const ITEM_COST = 128;
/** About a thousand simple transfers. */
export const BATCH_COST_MAX = 256 * 1024;
const BATCH_COST_MIN = 4 * 1024;
const ATTEMPT_MS_MIN = 1_000;
/** An attempt may take this many times as long as the previous call. */
const ATTEMPT_FACTOR = 3;
/** The time between two attempts while the leader has uncommitted transactions at the requested offsets. */
const PENDING_POLL_MS = 250;

export type Applied = Record<'voided' | 'replayed', number>;

/** `transaction` is absent for the padding before a generated key. */
export interface Item {
  item: ReplayItem;
  readonly transaction?: LoggedTransaction;
  readonly isVoid: boolean;
}

/** The log does not end where the comparison has seen it end. */
export class LogMoved extends Error {}

export function costOf({ item: { transaction, outcome, operations, earlier } }: Item): number {
  const supplied = earlier.reduce((sum, one) => sum + one.mutations.length + one.outcome.length, 0);
  return ITEM_COST + transaction.length + outcome.length + operations.length + supplied;
}

export class ReplaySender {
  readonly #partition: Partition;
  readonly #counts: Applied;
  readonly #client: ReconcileContext;
  #costMax = BATCH_COST_MAX;
  #attemptMs = ATTEMPT_MS_MIN;
  /** The leader is known to lack the transactions up to this offset. */
  #compactedThrough = 0;
  /** An attempt without a response may still commit its items, up to this offset. */
  #inDoubtThrough = 0;

  constructor(partition: Partition, counts: Applied, client: ReconcileContext) {
    this.#partition = partition;
    this.#counts = counts;
    this.#client = client;
  }

  /** Resolves once all items have committed, and adds them to the counts. Rejects with `LogMoved` or a refusal. */
  async send(items: readonly Item[], firstOffset: number): Promise<void> {
    for (let done = 0; done < items.length; ) done += await this.#sendSome(items.slice(done), firstOffset + done);
  }

  /** Returns how many of the first items have committed. It can be 0 if the call is worth repeating. */
  async #sendSome(items: readonly Item[], firstOffset: number): Promise<number> {
    const { ledger, signal, writes, timeoutMs } = this.#client;
    const { partition } = this.#partition.old;
    const batch = await this.#batchOf(items);
    const request = { partition, firstOffset, items: batch.map(({ item }) => item), attemptMs: this.#attemptMs, signal };
    const startedAt = performance.now();
    for (let hadTimeout = false; ; await delay(PENDING_POLL_MS, undefined, { signal })) {
      const { answer, wasResent } = await writes.send(
        () => RUN_AGAIN,
        () => replayBatch(ledger, request),
      );
      hadTimeout ||= wasResent;
      if (wasResent) this.#inDoubtThrough = Math.max(this.#inDoubtThrough, firstOffset + batch.length - 1);
      if (answer.kind === 'refused' && answer.code !== 'SEEN_AHEAD') return this.#handleRefusal(batch[0], answer);
      const lastOffset = answer.kind === 'replayed' ? firstOffset + answer.count - 1 : (answer.offset ?? 0);
      // A comparison sees only committed transactions.
      const isPending = answer.kind === 'refused' && (await ledger.committedOffset({ partition, signal })) < lastOffset;
      if (isPending && performance.now() - startedAt < timeoutMs) continue;
      if (hadTimeout || answer.kind === 'replayed') this.#adapt({ hadTimeout, durationMs: performance.now() - startedAt });
      const count = answer.kind === 'replayed' ? answer.count : await this.#committedCount(items, firstOffset);
      if (count > 0) writes.markPartial();
      for (const { transaction, isVoid } of items.slice(0, count))
        if (transaction !== undefined) this.#counts[isVoid ? 'voided' : 'replayed']++;
      if (count === 0 || firstOffset + count <= lastOffset) throw new LogMoved();
      return count;
    }
  }

  /** At least one item. */
  async #batchOf(items: readonly Item[]): Promise<Item[]> {
    const batch: Item[] = [];
    let cost = 0;
    for (const one of items) {
      if (this.#compactedThrough > 0 && one.transaction !== undefined && !one.isVoid)
        for (const offset of originalsOf(one.transaction)) if (offset <= this.#compactedThrough) await this.#maybeSupply(one, offset);
      batch.push(one);
      cost += costOf(one);
      if (cost >= this.#costMax) break;
    }
    return batch;
  }

  #adapt({ hadTimeout, durationMs }: { readonly hadTimeout: boolean; readonly durationMs: number }): void {
    this.#costMax = hadTimeout ? Math.max(BATCH_COST_MIN, this.#costMax / 2) : Math.min(BATCH_COST_MAX, this.#costMax * 2);
    this.#attemptMs = Math.max(ATTEMPT_MS_MIN, Math.ceil(ATTEMPT_FACTOR * durationMs));
  }

  /** How many of the first items an attempt without a response has committed, as the restored log shows. */
  async #committedCount(items: readonly Item[], firstOffset: number): Promise<number> {
    const { ledger, signal } = this.#client;
    const { old, restored } = this.#partition;
    const last = Math.min(this.#inDoubtThrough, await ledger.committedOffset({ partition: old.partition, signal }));
    let count = 0;
    if (last < firstOffset) return count;
    for await (const transactions of restored.read(firstOffset, last)) {
      for (const committed of transactions) {
        const sent = items[count];
        if (sent === undefined || !isCommittedAs(sent, committed)) return count;
        count++;
      }
    }
    return count;
  }

  /** Returns 0 if it has added what the leader lacks to the item. Throws otherwise. */
  async #handleRefusal(refused: Item | undefined, { code, offset, detail = 'the key is already used' }: WireRefusal): Promise<number> {
    const { partition } = this.#partition.old;
    if (refused?.transaction === undefined) throw new LogMoved();
    if (code === 'COMPACTED' && offset !== undefined && (await this.#maybeSupply(refused, offset))) {
      this.#compactedThrough = Math.max(this.#compactedThrough, offset);
      return 0;
    }
    // The leader also refuses while the end of the pause is only pending, which no status shows yet.
    if (detail === NOT_PAUSED_DETAIL || !(await isPaused(this.#client, partition))) throw notPausedError(partition);
    const cause = code === 'COMPACTED' && offset !== undefined ? missingText(offset) : detail;
    throw stoppedError(partition, refused.transaction, { code, cause });
  }

  /** Only up to the fork do both logs have the same offsets and account numbers. */
  async #maybeSupply(target: Item, offset: number): Promise<boolean> {
    const { old, fork } = this.#partition;
    if (offset > fork || target.item.earlier.some((one) => one.offset === offset)) return false;
    const transaction = await old.transactionAt(offset);
    if (transaction !== undefined) target.item = { ...target.item, earlier: [...target.item.earlier, earlierOf(transaction)] };
    return transaction !== undefined;
  }
}

function isCommittedAs({ item, transaction, isVoid }: Item, committed: LoggedTransaction): boolean {
  if (!equalBytes(item.transaction, committed.row.transaction)) return false;
  if (transaction === undefined || isVoid) return isUnpaid(committed);
  if (isUnpaid(committed) || amountsOf(committed) !== amountsOf(transaction)) return false;
  return transaction.row.keyKind === 'generated' || hasContent(transaction, contentOf(committed));
}

export function missingText(offset: number): string {
  return `it needs the transaction at offset ${offset}, which neither the restored log nor the source has`;
}

export function stoppedError(
  partition: number,
  transaction: LoggedTransaction,
  { code, cause }: { readonly code: string; readonly cause: string },
): CommandError {
  const name = `${partition}:${keyText(transaction)}`;
  const exclude = `add ${shellLine(['--exclude', name])}`;
  const hints: Readonly<Record<string, string>> = {
    NOT_FINALIZED: 'the old cluster was finalized after the restored point: run ledgerline upgrade finalize, and then this command again',
    ACCOUNTS_FULL: `give the nodes more memory for accounts, and ${RUN_AGAIN}`,
    COMPACTED: `add a source that has it, such as an earlier backup. Otherwise ${exclude}, and post its legs as a transfer under a new key`,
  };
  const hint = hints[code] ?? `${exclude}, or let its service resubmit it. Then run this command again`;
  return new CommandError(`cannot replay ${name} of offset ${transaction.offset}: ${cause}`, { code, hint });
}
