// Sends the missing transactions of a partition to its leader, in log order and in batches.
// Each batch is bound to the end of the log that the comparison has seen (docs/internals/restores.md).
import { randomBytes } from 'node:crypto';
import { LedgerlineError } from '@ledgerline/client';
import { replayBatch } from '@ledgerline/client/internal';
import { LINKS, type TransactionKey } from '#model/outcome.js';
import { creationOffsetOf, GENERATED_KEY_BYTES } from '#protocol';
import { CommandError } from '../../shared/exit.ts';
import { InFlight } from '../../shared/in-flight.ts';
import type { LoggedTransaction } from '../source/logged-changes.ts';
import { Comparison } from './comparison.ts';
import type { ReconcileContext } from './context.ts';
import { isObstacle } from './finding.ts';
import type { Partition } from './partition.ts';
import type { Plan } from './plan.ts';
import { originalsOf, replayItem, voidItem } from './replay-items.ts';
import { type Applied, BATCH_COST_MAX, costOf, type Item, LogMoved, missingText, ReplaySender, stoppedError } from './replay-sender.ts';
import { notPausedError, RUN_AGAIN } from './restored-log.ts';

/** The pass starts again after a change of leader or a foreign write. So many passes in a row may commit nothing. */
const IDLE_PASSES_MAX = 3;
const NO_ORIGINALS: ReadonlyMap<number, TransactionKey> = new Map();

/** Throws unless the caller may replay. It writes nothing. */
export async function checkCanReplay(partition: number, { ledger, signal }: ReconcileContext): Promise<void> {
  await replayBatch(ledger, { partition, firstOffset: 0, items: [], signal });
}

/** Adds to the counts. Leaves the index of the restored log up to date. */
export async function replay(plan: Plan, counts: Applied, client: ReconcileContext): Promise<void> {
  const { partition } = plan;
  const { restored, old } = partition;
  const sender = new ReplaySender(partition, counts, client);
  for (let idlePasses = 0; ; ) {
    const before = counts.replayed + counts.voided;
    const hasMoved = await new Pass(partition, sender, client).run(plan);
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

class Pass {
  readonly #partition: Partition;
  readonly #sender: ReplaySender;
  readonly #client: ReconcileContext;
  #batch: Item[] = [];
  #batchCost = 0;
  /** The offset of the last item, once all have committed. */
  #lastOffset: number;
  /** One batch is in flight while the next is built. */
  readonly #sending = new InFlight();

  constructor(partition: Partition, sender: ReplaySender, client: ReconcileContext) {
    this.#partition = partition;
    this.#sender = sender;
    this.#client = client;
    this.#lastOffset = partition.restored.lastOffset;
  }

  /** Replays what the plan covers. Returns true if the comparison has become outdated. */
  async run(plan: Plan): Promise<boolean> {
    try {
      await this.#addAll(plan);
      await this.#flush();
      await this.#sending.settle();
      return false;
    } catch (error) {
      await this.#sending.settle().catch(() => {});
      if (error instanceof LogMoved) return true;
      throw error;
    }
  }

  async #addAll({ lastReplay, isOverwriting }: Plan): Promise<void> {
    for await (const findings of new Comparison(this.#partition, { isWriting: true }).findings(this.#client, 'replaying')) {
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
      // The comparison rarely waits, and the batch in flight needs several turns of the event loop to leave.
      await new Promise(setImmediate);
    }
  }

  /** Returns whether the batch is full. */
  #add(added: Item): boolean {
    this.#lastOffset++;
    this.#batch.push(added);
    this.#batchCost += costOf(added);
    return this.#batchCost >= BATCH_COST_MAX;
  }

  async #flush(): Promise<void> {
    await this.#sending.settle();
    const batch = this.#batch;
    [this.#batch, this.#batchCost] = [[], 0];
    this.#sending.start(this.#sender.send(batch, this.#lastOffset - batch.length + 1));
  }

  async #keysAt(offsets: readonly number[], transaction: LoggedTransaction): Promise<Map<number, TransactionKey>> {
    const linked = new Map(LINKS.flatMap((link) => transaction.outcome[link]).map(({ offset, key }) => [offset, key]));
    const keys = new Map<number, TransactionKey>();
    for (const offset of offsets) {
      const key = linked.get(offset) ?? (await this.#loggedKeyAt(offset));
      if (key !== undefined) keys.set(offset, key);
      else {
        await this.#flush();
        await this.#sending.settle();
        throw stoppedError(this.#partition.old.partition, transaction, { code: 'COMPACTED', cause: missingText(offset) });
      }
    }
    return keys;
  }

  /** Cluster format 2 logs only the offset of an original. Up to the fork, the restored log has it too. */
  async #loggedKeyAt(offset: number): Promise<TransactionKey | undefined> {
    const { old, fork, restored } = this.#partition;
    const logged = await old.transactionAt(offset);
    if (logged !== undefined) return logged.fields.key;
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
