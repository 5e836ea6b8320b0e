// Consumes one partition from one stored checkpoint: reads the log, schedules the handler, retries failures and
// advances the checkpoint. A consumer without `concurrency` and `orderBy` uses one ordering key and no read-ahead.
import { setMaxListeners } from 'node:events';
import type { CommittedTransaction } from '../../api/api.ts';
import type { DeadLetter, FollowState } from '../../api/api-derive.ts';
import type { TailState } from '../../api/api-tail.ts';
import { LedgerlineError } from '../../api/errors.ts';
import { recordedMessageOf, StoppedError } from '../../api/stopped-error.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { effectsBytes } from '../../read/committed-transaction.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { isSameRights, type ReadRights, rightsOf } from '../../read/read-rights.ts';
import { idempotencyKeyOf, visiblePartsOf, withTags } from '../../read/scoped-transaction.ts';
import type { Tail } from '../../read/tail.ts';
import type { RightsAt } from '../caller-check.ts';
import { conditionsOf, shouldDeliver } from '../follow-options.ts';
import { ConditionVariable } from '../view/condition-variable.ts';
import { type BatchHandler, type BatchItem, BatchQueue } from './batch-queue.ts';
import { CheckpointWriter } from './checkpoint-writer.ts';
import type { ConsumerPlan } from './consumer-plan.ts';
import {
  type Checkpoint,
  type ConsumerPosition,
  type ConsumerRecords,
  isOffsetOnly,
  offsetOf,
  positionOf,
  type StoredDeadLetter,
  tailAfter,
} from './consumer-records.ts';
import { type Attempt, orderKeyOf } from './handler-calls.ts';
import { PartitionState, type Retried } from './partition-state.ts';
import { Pending } from './pending.ts';
import { Scheduler } from './scheduler.ts';

/** The approximate heap overhead of a transaction, and of each of its locks and deltas. */
const TRANSACTION_BYTES = 1_000;
const PART_BYTES = 200;

/** The backoff between attempts doubles up to the maximum. Ten attempts take up to about two minutes. */
const BACKOFF_MS_MIN = 200;
const BACKOFF_MS_MAX = 60_000;
/** An attempt of a batch is one request for the whole partition, so it can be repeated sooner. */
const BATCH_BACKOFF_MS_MAX = 5_000;
/** The read-ahead limit in bytes: the maximum memory for the unhandled transactions of a partition. */
const PENDING_BYTES_MAX = 32 * 1024 * 1024;

/** The backoff after `failures` failed attempts of a handler. */
export function pauseMs(failures: number): number {
  return backoffMs(failures, { firstMs: BACKOFF_MS_MIN, longestMs: BACKOFF_MS_MAX });
}

export interface PartitionConsumerOptions {
  readonly ledger: Pick<LedgerReader, 'tail'>;
  readonly plan: ConsumerPlan;
  readonly partition: number;
  readonly records: ConsumerRecords;
  readonly stored: Checkpoint;
  /** The rights that this lease holder has recorded, if any. */
  readonly rights: ReadRights | undefined;
  /** Rejects with FORBIDDEN if the consumer must not continue with these rights. */
  readonly recordRights: (at: RightsAt) => Promise<void>;
  readonly handler: Attempt | BatchHandler;
  readonly pauseMs: (failures: number) => number;
  readonly onState: (state: FollowState) => void;
  readonly signal: AbortSignal;
}

/** What differs between a handler of single transactions and a batch handler. */
interface Delivery {
  /** The maximum number of unhandled transactions. */
  readonly pendingMax: number;
  /** The backoff of the prelude, which is that of the handler. */
  readonly pauseMs: (failures: number) => number;
  /** Returns a promise if the next transaction must wait for it. */
  readonly add: (transaction: CommittedTransaction) => Promise<void> | undefined;
}

export class PartitionConsumer {
  readonly #options: PartitionConsumerOptions;
  readonly #pending: Pending;
  readonly #scheduler: Scheduler;
  readonly #delivery: Delivery;
  readonly #checkpointWriter: CheckpointWriter;
  readonly #state: PartitionState;
  /** Notified when a transaction is finished, and when the consumer ends. */
  readonly #finished = new ConditionVariable();
  /** Aborted by the caller's signal, or by the first failure. */
  readonly #closing = new AbortController();
  #tail: Tail | undefined;
  #rights: ReadRights | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: PartitionConsumerOptions) {
    const { plan, partition, records, stored, handler, signal, onState } = options;
    this.#options = options;
    this.#rights = options.rights;
    this.#pending = new Pending(stored);
    this.#scheduler = new Scheduler(plan.concurrency);
    this.#state = new PartitionState(this.#pending, (state) => {
      if (!this.#closing.signal.aborted) onState(state);
    });
    this.#checkpointWriter = new CheckpointWriter({
      ...{ records, partition, stored, signal },
      ahead: () => this.#pending.ahead,
      isTransient: (error) => plan.store.isTransient(error),
      onRetry: (cause) => this.#state.failed('store', cause),
      onRecovered: () => this.#recovered('store'),
      onFailure: (error) => this.#fail(error),
    });
    this.#delivery = typeof handler === 'function' ? this.#singleDelivery(handler) : this.#batchDelivery(handler);
    // Every running handler and every backoff listens to it.
    setMaxListeners(0, this.#closing.signal);
  }

  /** Runs until the signal is aborted and the running handlers have returned. Rejects if it cannot continue. */
  async run(): Promise<void> {
    const { signal } = this.#options;
    const end = (): void => this.#end(signal.reason);
    if (signal.aborted) return;
    signal.addEventListener('abort', end);
    try {
      await this.#checkInLog(this.#options.stored.ahead?.through);
      await this.#runPrelude();
      while (!this.#closing.signal.aborted) await this.#read();
    } catch (error) {
      // Finish the transactions that were already read, because they cannot be read again.
      if (LedgerlineError.is(error) && (error.code === 'COMPACTED' || error.code === 'FORBIDDEN')) await this.#scheduler.drain();
      if (!this.#closing.signal.aborted) this.#fail(error);
    }
    await this.#scheduler.drain();
    signal.removeEventListener('abort', end);
    await this.#checkpointWriter.end();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** The highest offset at which a handler may have been called, given that of the earlier runs. */
  reachAfter(earlier: number): number {
    return Math.max(offsetOf(this.#pending.read), this.#state.hasCaughtUp ? 0 : earlier);
  }

  #end(reason?: unknown): void {
    this.#closing.abort(reason);
    this.#finished.notifyAll();
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#end();
  }

  /** Rejects with OTHER_HISTORY if a restored cluster has other transactions at the offsets that would be skipped. */
  async #checkInLog(through: ConsumerPosition | undefined): Promise<void> {
    if (through === undefined || isOffsetOnly(through)) return;
    const onState = (state: TailState): void => {
      if (state.kind === 'reconnecting') this.#state.onTail(state);
    };
    for await (const _ of this.#options.ledger.tail({ after: through, to: offsetOf(through), signal: this.#closing.signal, onState }));
  }

  /** Returns before the prelude has succeeded only if the consumer has ended. */
  async #runPrelude(): Promise<void> {
    const { partition, plan, stored } = this.#options;
    const { signal } = this.#closing;
    if (plan.prelude === undefined) return;
    if (stored.ahead === undefined) await this.#checkInLog(stored.position);
    const start = { partition, next: offsetOf(stored.position) + 1, handled: stored.ahead?.through ?? stored.position };
    for (let attempt = 0; !signal.aborted; attempt++) {
      try {
        await plan.prelude(start, { attempt, signal });
        return this.#state.recovered('prelude');
      } catch (cause) {
        this.#state.failed('prelude', cause);
        await sleep(this.#delivery.pauseMs(attempt + 1), signal);
      }
    }
  }

  /** Reads one tail, until `#recovered` closes it. */
  async #read(): Promise<void> {
    const { ledger, partition, plan } = this.#options;
    const { signal } = this.#closing;
    const onState = (state: TailState): void => this.#state.onTail(state);
    const tail = ledger.tail({
      ...tailAfter(partition, this.#pending.read),
      ...conditionsOf(plan),
      declined: plan.declined,
      assets: plan.assets,
      signal,
      onState,
    });
    this.#tail = tail;
    for await (const page of tail.pages()) {
      const rights = rightsOf(page);
      if (rights !== undefined && rights !== this.#rights) await this.#recordRights(rights);
      for (const transaction of page.transactions) {
        while (this.#isFull && !signal.aborted) await this.#finished.wait();
        if (signal.aborted) return;
        if (!shouldDeliver(plan, transaction) || this.#pending.isHandled(transaction.offset)) {
          this.#pending.advance(transaction.offset, positionOf(transaction));
          continue;
        }
        const adding = this.#delivery.add(withTags(transaction));
        // Without an `await`, the transactions of a page join one batch.
        if (adding !== undefined) await adding;
      }
      if (signal.aborted) return;
      this.#pending.advance(page.offset, positionOf(page));
      this.#checkpointWriter.skipped(this.#pending.checkpoint);
    }
  }

  /** Returns without recording them only if the consumer has ended. */
  async #recordRights(rights: ReadRights): Promise<void> {
    const { partition, plan, recordRights } = this.#options;
    const { signal } = this.#closing;
    const isRecorded = this.#rights !== undefined && isSameRights(this.#rights, rights);
    this.#rights = rights;
    for (let failures = 1; !isRecorded && !signal.aborted; failures++) {
      try {
        await recordRights({ partition, offset: offsetOf(this.#pending.read) + 1, rights });
        return this.#state.recovered('rights');
      } catch (cause) {
        if (LedgerlineError.is(cause) || !plan.store.isTransient(cause)) throw cause;
        this.#state.failed('rights', cause);
        await sleep(backoffMs(failures), signal);
      }
    }
  }

  get #isFull(): boolean {
    return this.#pending.size >= this.#delivery.pendingMax || this.#pending.bytes >= PENDING_BYTES_MAX;
  }

  #track(transaction: CommittedTransaction, bytes: number): void {
    this.#pending.add(transaction.offset, positionOf(transaction), bytes);
    this.#state.added(transaction.offset);
  }

  #singleDelivery(call: Attempt): Delivery {
    const { plan, pauseMs } = this.#options;
    const isSerial = plan.concurrency === 1 && plan.orderBy === undefined;
    const add = (transaction: CommittedTransaction): Promise<void> => {
      this.#track(transaction, isSerial ? 0 : detach(transaction));
      return this.#schedule(transaction, call);
    };
    return { pendingMax: isSerial ? 1 : plan.pendingMax, pauseMs, add };
  }

  async #schedule(transaction: CommittedTransaction, call: Attempt): Promise<void> {
    let key: string;
    try {
      key = orderKeyOf(this.#options.plan, transaction);
    } catch (cause) {
      // Let earlier transactions finish before stopping, or every restart would abort them at this point.
      if (!this.#options.plan.usesDeadLetters) await this.#scheduler.drain();
      if (!this.#closing.signal.aborted) await this.#giveUp(transaction, cause);
      return;
    }
    this.#scheduler.enqueue(key, () => this.#handle(transaction, call).catch((error: unknown) => this.#fail(error)));
  }

  /** Leaves the transaction pending if the consumer ends first. */
  async #handle(transaction: CommittedTransaction, call: Attempt): Promise<void> {
    const { signal } = this.#closing;
    for (let attempt = 0; !signal.aborted; attempt++) {
      const isDone = await this.#scheduler.inSlot(() => this.#attempt(transaction, call, attempt));
      if (isDone) return;
      await sleep(this.#options.pauseMs(attempt + 1), signal);
    }
  }

  /** Returns false if a retry is needed. For backpressure, the attempt holds its slot while the checkpoint lags. */
  async #attempt(transaction: CommittedTransaction, call: Attempt, attempt: number): Promise<boolean> {
    const { signal } = this.#closing;
    if (signal.aborted) return true;
    try {
      await call(transaction, { attempt, idempotencyKey: idempotencyKeyOf(transaction), signal });
    } catch (cause) {
      // The handler may have failed only because it was aborted.
      if (signal.aborted) return true;
      const isLast = attempt + 1 >= this.#options.plan.attempts;
      if (isLast) await this.#giveUp(transaction, cause);
      else this.#state.failed(transaction.offset, cause);
      return isLast;
    }
    await this.#finish(transaction, undefined);
    return true;
  }

  async #giveUp(transaction: CommittedTransaction, cause: unknown): Promise<void> {
    const { label, usesDeadLetters } = this.#options.plan;
    const { partition, offset, type } = transaction;
    if (!usesDeadLetters) return this.#fail(new StoppedError(label, transaction, cause));
    const deadLetter = deadLetterOf({ partition, offset, type, idempotencyKey: idempotencyKeyOf(transaction) }, cause);
    await this.#finish(transaction, { ...deadLetter, visible: visiblePartsOf(transaction) });
  }

  async #finish(transaction: CommittedTransaction, deadLetter: StoredDeadLetter | undefined): Promise<void> {
    const { offset } = transaction;
    // No `await` between these two: a write that skips the transaction must also store its dead letter.
    this.#pending.finish(offset, positionOf(transaction));
    const storing = this.#checkpointWriter.handled(this.#pending.checkpoint, deadLetter);
    await (deadLetter === undefined ? storing : this.#state.notLiveUntil(storing));
    this.#recovered(offset);
    this.#finished.notifyAll();
  }

  #batchDelivery(handler: BatchHandler): Delivery {
    const pauseMs = (failures: number): number => Math.min(this.#options.pauseMs(failures), BATCH_BACKOFF_MS_MAX);
    const queue = new BatchQueue({
      handler,
      pauseMs,
      signal: this.#closing.signal,
      schedule: (task) => this.#scheduler.enqueue('', () => task().catch((error: unknown) => this.#fail(error))),
      onFailed: ({ offset }, cause) => this.#state.failed(offset, cause),
      onHandled: (first, handled) => this.#finishBatch(first, handled),
    });
    const add = (transaction: CommittedTransaction): undefined => void this.#track(transaction, TRANSACTION_BYTES + queue.add(transaction));
    return { pendingMax: this.#options.plan.pendingMax, pauseMs, add };
  }

  async #finishBatch(first: BatchItem, handled: readonly BatchItem[]): Promise<void> {
    for (const item of handled) this.#pending.finish(item.offset, positionOf(item));
    // The next batch is read while the checkpoint is stored.
    this.#finished.notifyAll();
    await this.#checkpointWriter.handledBatch(this.#pending.checkpoint, handled.length);
    this.#recovered(first.offset);
  }

  /** Once nothing else is being retried, reopens the tail to determine the partition's current lag. */
  #recovered(what: Retried): void {
    if (this.#state.isLastRetried(what)) this.#tail?.close();
    this.#state.recovered(what);
  }
}

export function deadLetterOf(one: Omit<DeadLetter, 'error'>, cause: unknown): DeadLetter {
  return { ...one, error: recordedMessageOf(cause) };
}

/**
 * The bytes of a transaction are slices of a network message. A transaction that stays queued would keep that whole
 * message in memory, so it gets its own copy. Changes the transaction in place. Returns the memory that it now holds,
 * in bytes.
 */
export function detach(transaction: CommittedTransaction): number {
  const { key, locks, deltas } = transaction;
  // A grant may hide each of them.
  const parts: readonly object[] = [transaction, key, locks, deltas].flatMap<object>((part) => part ?? []);
  const slices: { readonly part: object; readonly field: string; readonly bytes: Uint8Array }[] = [];
  for (const part of parts)
    for (const [field, bytes] of Object.entries(part)) if (bytes instanceof Uint8Array) slices.push({ part, field, bytes });
  const copy = Buffer.allocUnsafeSlow(slices.reduce((sum, { bytes }) => sum + bytes.length, 0));
  let at = 0;
  for (const { part, field, bytes } of slices) {
    copy.set(bytes, at);
    Reflect.set(part, field, copy.subarray(at, at + bytes.length));
    at += bytes.length;
  }
  return copy.length + TRANSACTION_BYTES + parts.length * PART_BYTES + effectsBytes(transaction);
}
