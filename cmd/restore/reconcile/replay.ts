// Sends the missing transactions of a partition to its leader, in log order and in batches.
// Each batch is bound to the end of the log that the comparison has seen (docs/internals/replay.md).
import { randomBytes } from 'node:crypto';
import { LedgerlineError } from '@ledgerline/client';
import { replayBatch } from '@ledgerline/client/internal';
import { LINKS, type TransactionKey } from '#model/outcome.js';
import { creationOffsetOf, GENERATED_KEY_BYTES, type ReplayItem, type WireRefusal } from '#protocol';
import { NOT_PAUSED_DETAIL } from '../../../consensus/ledger/pause-refusals.ts';
import { CommandError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { type LoggedTransaction, transactionsIn } from '../source/logged-changes.ts';
import { Comparison } from './comparison.ts';
import type { ReconcileContext } from './context.ts';
import { isObstacle } from './finding.ts';
import { keyText } from './keys.ts';
import type { Partition } from './partition.ts';
import type { Plan } from './plan.ts';
import { originalsOf, replayItem, voidItem } from './replay-items.ts';
import { isPaused, notPausedError, RUN_AGAIN } from './restored-log.ts';

/** A node parses a batch in one step, which must not delay its heartbeats. */
const BATCH_ITEMS_MAX = 2_048;
const BATCH_BYTES_MAX = 512 * 1024;
/** The pass starts again after a change of leader or a foreign write. So many passes in a row may commit nothing. */
const IDLE_PASSES_MAX = 3;
const NO_ORIGINALS: ReadonlyMap<number, TransactionKey> = new Map();

/** `transaction` is absent for the padding before a generated key. */
interface Item {
  readonly item: ReplayItem;
  readonly transaction?: LoggedTransaction;
  readonly isVoid: boolean;
}

/** The log does not end where the comparison has seen it end. */
class LogMoved extends Error {}

/** Throws unless the leader can replay, and the caller may. It writes nothing. */
export async function checkCanReplay(partition: number, { ledger, signal }: ReconcileContext): Promise<void> {
  if ((await replayBatch(ledger, { partition, firstOffset: 0, items: [], signal })).kind === 'unsupported')
    throw unsupportedError(partition);
}

/** Adds to the counts. Leaves the index of the restored log up to date. */
export async function replay(plan: Plan, counts: Applied, client: ReconcileContext): Promise<void> {
  const { partition } = plan;
  const { restored, old } = partition;
  for (let idlePasses = 0; ; ) {
    const before = counts.replayed + counts.voided;
    const hasMoved = await new Pass(partition, counts, client).run(plan);
    await restored.catchUp();
    if (!hasMoved) return;
    if (!restored.isPaused) throw notPausedError(old.partition);
    idlePasses = counts.replayed + counts.voided > before ? 0 : idlePasses + 1;
    if (idlePasses < IDLE_PASSES_MAX) continue;
    throw new CommandError(`another client keeps writing to partition ${old.partition}`, {
      code: 'CONFLICT',
      hint: `stop the services that resubmit, and any other reconciliation, and ${RUN_AGAIN}`,
    });
  }
}

export type Applied = Record<'voided' | 'replayed', number>;

class Pass {
  readonly #partition: Partition;
  readonly #counts: Applied;
  readonly #client: ReconcileContext;
  #batch: Item[] = [];
  #batchBytes = 0;
  /** The offset of the last item, once all have committed. */
  #lastOffset: number;
  /** One batch is in flight while the next is built. It resolves with its failure, if any. */
  #sending: Promise<unknown> = Promise.resolve();

  constructor(partition: Partition, counts: Applied, client: ReconcileContext) {
    this.#partition = partition;
    this.#counts = counts;
    this.#client = client;
    this.#lastOffset = partition.restored.lastOffset;
  }

  /** Replays what the plan covers. Returns true if the comparison has become outdated. */
  async run(plan: Plan): Promise<boolean> {
    try {
      await this.#addAll(plan);
      await this.#flush();
      await this.#settle();
      return false;
    } catch (error) {
      await this.#sending;
      if (error instanceof LogMoved) return true;
      throw error;
    }
  }

  async #addAll({ lastReplay, isOverwriting }: Plan): Promise<void> {
    for await (const findings of new Comparison(this.#partition).findings(this.#client, 'replaying')) {
      for (const finding of findings) {
        const { transaction, verdict, overwrites } = finding;
        // Services may have written since the plan was confirmed. That can shorten it, but never extends it.
        if (transaction.offset > lastReplay || isObstacle(finding)) return;
        if (overwrites !== undefined && !isOverwriting) return;
        if (verdict.action !== 'replay' && verdict.action !== 'void') continue;
        const { key } = transaction.fields;
        const creationOffset = key.kind === 'generated' ? (creationOffsetOf(key.bytes) ?? 0) : 0;
        while (this.#lastOffset < creationOffset) if (this.#add({ item: voidItem(paddingKey()), isVoid: true })) await this.#flush();
        const offsets = verdict.action === 'void' ? [] : originalsOf(transaction);
        const originals = offsets.length === 0 ? NO_ORIGINALS : await this.#keysAt(offsets, transaction);
        const item = verdict.action === 'void' ? voidItem(key) : replayItem(transaction, verdict.changes, originals);
        if (this.#add({ item, transaction, isVoid: verdict.action === 'void' })) await this.#flush();
      }
    }
  }

  /** Returns whether the batch is full. */
  #add(added: Item): boolean {
    const { transaction, outcome, operations } = added.item;
    this.#lastOffset++;
    this.#batchBytes += transaction.length + outcome.length + operations.length;
    return this.#batch.push(added) === BATCH_ITEMS_MAX || this.#batchBytes >= BATCH_BYTES_MAX;
  }

  async #flush(): Promise<void> {
    await this.#settle();
    const batch = this.#batch;
    [this.#batch, this.#batchBytes] = [[], 0];
    this.#sending = this.#send(batch, this.#lastOffset - batch.length + 1).catch((error: unknown) => error);
    // The comparison rarely waits, and the request must leave before it continues.
    await new Promise(setImmediate);
  }

  async #settle(): Promise<void> {
    const failure = await this.#sending;
    if (failure !== undefined) throw failure;
  }

  async #send(batch: readonly Item[], firstOffset: number): Promise<void> {
    const { ledger, signal, writes } = this.#client;
    const { partition } = this.#partition.old;
    for (let done = 0; done < batch.length; ) {
      const request = { partition, firstOffset: firstOffset + done, items: batch.slice(done).map(({ item }) => item), signal };
      const answer = await writes.send(
        () => RUN_AGAIN,
        () => replayBatch(ledger, request),
      );
      if (answer.kind === 'unsupported') throw unsupportedError(partition);
      if (answer.kind === 'refused') throw await this.#failureOf(batch[done]?.transaction, answer);
      writes.markPartial();
      for (const { transaction, isVoid } of batch.slice(done, done + answer.count))
        if (transaction !== undefined) this.#counts[isVoid ? 'voided' : 'replayed']++;
      done += answer.count;
    }
  }

  async #failureOf(transaction: LoggedTransaction | undefined, { code, detail = 'the key is already used' }: WireRefusal): Promise<Error> {
    const { partition } = this.#partition.old;
    if (code === 'SEEN_AHEAD' || transaction === undefined) return new LogMoved();
    // The leader also refuses while the end of the pause is only pending, which no status shows yet.
    if (detail === NOT_PAUSED_DETAIL || !(await isPaused(this.#client, partition))) return notPausedError(partition);
    return this.#stopped(transaction, code, detail);
  }

  #stopped(transaction: LoggedTransaction, code: string, cause: string): CommandError {
    const name = `${this.#partition.old.partition}:${keyText(transaction)}`;
    const hints: Readonly<Record<string, string>> = {
      NOT_FINALIZED: 'the old cluster was finalized after the restored point: run ledgerline upgrade finalize, and then this command again',
      ACCOUNTS_FULL: `give the nodes more memory for accounts, and ${RUN_AGAIN}`,
    };
    const hint = hints[code] ?? `add ${shellLine(['--exclude', name])}, or let its service resubmit it. Then run this command again`;
    return new CommandError(`cannot replay ${name} of offset ${transaction.offset}: ${cause}`, { code, hint });
  }

  async #keysAt(offsets: readonly number[], transaction: LoggedTransaction): Promise<Map<number, TransactionKey>> {
    const linked = new Map(LINKS.flatMap((link) => transaction.outcome[link]).map(({ offset, key }) => [offset, key]));
    const keys = new Map<number, TransactionKey>();
    for (const offset of offsets) {
      const key = linked.get(offset) ?? (await this.#loggedKeyAt(offset));
      if (key !== undefined) keys.set(offset, key);
      else {
        await this.#flush();
        await this.#settle();
        throw this.#stopped(transaction, 'COMPACTED', `no log has the transaction at offset ${offset}, which it reverses`);
      }
    }
    return keys;
  }

  /** Cluster format 2 logs only the offset of an original. Up to the fork, the restored log has it too. */
  async #loggedKeyAt(offset: number): Promise<TransactionKey | undefined> {
    const { old, fork, restored } = this.#partition;
    const entry = await old.entryAt(offset);
    if (entry !== undefined) return transactionsIn(entry, offset)[0]?.fields.key;
    if (offset > fork) return undefined;
    try {
      for await (const [found] of restored.read(offset, offset)) return found?.fields.key;
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
    }
    return undefined;
  }
}

/** Its creation offset is 0, so it fits anywhere. */
function paddingKey(): TransactionKey {
  return { kind: 'generated', bytes: randomBytes(GENERATED_KEY_BYTES).fill(0, 0, 7) };
}

function unsupportedError(partition: number): CommandError {
  return new CommandError(`the leader of partition ${partition} runs a version that cannot replay`, {
    code: 'VERSION_SKEW',
    hint: 'upgrade the restored nodes to the version of this command',
  });
}
