// Consumes one partition from one stored checkpoint: reads the log, schedules the handler, retries failures and
// advances the checkpoint. A consumer without `concurrency` and `orderBy` is the case of one key and no read-ahead.
import { setMaxListeners } from 'node:events';
import type { CommittedTransaction } from '../../api/api.ts';
import type { FollowState, SetAside } from '../../api/api-derive.ts';
import type { TailState } from '../../api/api-tail.ts';
import { LedgerlineError } from '../../api/errors.ts';
import { recordedMessageOf, StoppedError } from '../../api/stopped-error.ts';
import { sleep } from '../../cluster/backoff.ts';
import type { Ledgerline } from '../../ledgerline.ts';
import type { Tail } from '../../read/tail.ts';
import { isFor } from '../follow-options.ts';
import { transactionId } from '../transaction-id.ts';
import { Bell } from '../view/bell.ts';
import { type Attempt, orderKeyOf } from './callbacks.ts';
import { detach } from './detach.ts';
import { PartitionState, type Retried } from './partition-state.ts';
import { Pending } from './pending.ts';
import { PlaceKeeper } from './place-keeper.ts';
import { type Checkpoint, type ConsumerPlaces, handledAt, isOffsetOnly, offsetOf, tailAfter } from './places.ts';
import { type ConsumerPlan, PENDING_MAX } from './plan.ts';
import { Scheduler } from './scheduler.ts';

/** The backoff between attempts doubles up to the longest. Ten attempts take up to about two minutes. */
const FIRST_PAUSE_MS = 200;
const LONGEST_PAUSE_MS = 60_000;
/** A partition is read ahead until its unhandled transactions hold this much memory. */
const PENDING_BYTES_MAX = 32 * 1024 * 1024;

/** The backoff after `failures` failed attempts, with jitter: between half and all of the doubled pause. */
export function pauseMs(failures: number): number {
  return Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** (failures - 1)) * (0.5 + Math.random() / 2);
}

export interface PartitionConsumerOptions {
  readonly ledger: Pick<Ledgerline, 'tail'>;
  readonly plan: ConsumerPlan;
  readonly partition: number;
  readonly places: ConsumerPlaces;
  readonly stored: Checkpoint;
  readonly attempt: Attempt;
  readonly pauseMs: (failures: number) => number;
  readonly onState: (state: FollowState) => void;
  readonly signal: AbortSignal;
}

export class PartitionConsumer {
  readonly #options: PartitionConsumerOptions;
  readonly #isSerial: boolean;
  readonly #pending: Pending;
  readonly #scheduler: Scheduler;
  readonly #keeper: PlaceKeeper;
  readonly #state: PartitionState;
  /** Rings when a transaction is finished, and at the end. */
  readonly #finished = new Bell();
  /** Aborted by the caller's signal, or by the first failure. */
  readonly #ending = new AbortController();
  #tail: Tail | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: PartitionConsumerOptions) {
    const { plan, partition, places, stored, signal, onState } = options;
    this.#options = options;
    this.#isSerial = plan.concurrency === 1 && plan.orderBy === undefined;
    this.#pending = new Pending(stored);
    this.#scheduler = new Scheduler(plan.concurrency);
    this.#state = new PartitionState(this.#pending, (state) => {
      if (!this.#ending.signal.aborted) onState(state);
    });
    this.#keeper = new PlaceKeeper({
      ...{ places, partition, stored, signal },
      ahead: () => this.#pending.ahead,
      isTransient: (error) => plan.store.isTransient(error),
      onRetry: (cause) => this.#state.failed('store', cause),
      onRecovered: () => this.#recovered('store'),
      onFailure: (error) => this.#fail(error),
    });
    // Every running handler and every backoff listens to it.
    setMaxListeners(0, this.#ending.signal);
  }

  /** Runs until the signal is aborted and the running handlers have returned. Rejects if it cannot continue. */
  async run(): Promise<void> {
    const { signal } = this.#options;
    const end = (): void => this.#end(signal.reason);
    if (signal.aborted) return;
    signal.addEventListener('abort', end);
    try {
      await this.#checkAhead();
      while (!this.#ending.signal.aborted) await this.#read();
    } catch (error) {
      // What is already read could not be read again.
      if (LedgerlineError.is(error) && error.code === 'COMPACTED') await this.#scheduler.drain();
      if (!this.#ending.signal.aborted) this.#fail(error);
    }
    await this.#scheduler.drain();
    signal.removeEventListener('abort', end);
    await this.#keeper.end();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #end(reason?: unknown): void {
    this.#ending.abort(reason);
    this.#finished.ring();
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#end();
  }

  /** Rejects with OTHER_HISTORY if a restored cluster has other transactions at the offsets that would be skipped. */
  async #checkAhead(): Promise<void> {
    const through = this.#options.stored.ahead?.through;
    if (through === undefined || isOffsetOnly(through)) return;
    const onState = (state: TailState): void => {
      if (state.kind === 'reconnecting') this.#state.onTail(state);
    };
    for await (const _ of this.#options.ledger.tail({ after: through, to: offsetOf(through), signal: this.#ending.signal, onState }));
  }

  /** Reads one tail, until `#recovered` closes it. */
  async #read(): Promise<void> {
    const { ledger, partition, plan } = this.#options;
    const { signal } = this.#ending;
    const onState = (state: TailState): void => this.#state.onTail(state);
    const tail = ledger.tail({ ...tailAfter(partition, this.#pending.read), types: plan.types, signal, onState });
    this.#tail = tail;
    for await (const page of tail.pages()) {
      for (const transaction of page.transactions) {
        while (this.#isFull && !signal.aborted) await this.#finished.next();
        if (signal.aborted) return;
        if (isFor(plan.types, transaction) && !this.#pending.isHandled(transaction.offset)) await this.#add(transaction);
        else this.#pending.advance(transaction.offset, handledAt(transaction));
      }
      if (signal.aborted) return;
      this.#pending.advance(page.offset, handledAt(page));
      this.#keeper.passed(this.#pending.checkpoint);
    }
  }

  get #isFull(): boolean {
    return this.#pending.size >= (this.#isSerial ? 1 : PENDING_MAX) || this.#pending.bytes >= PENDING_BYTES_MAX;
  }

  async #add(transaction: CommittedTransaction): Promise<void> {
    this.#pending.add(transaction.offset, handledAt(transaction), this.#isSerial ? 0 : detach(transaction));
    this.#state.added(transaction.offset);
    let key: string;
    try {
      key = orderKeyOf(this.#options.plan, transaction);
    } catch (cause) {
      // Stopping aborts the earlier transactions, and each restart would abort them again.
      if (!this.#options.plan.setsAside) await this.#scheduler.drain();
      if (!this.#ending.signal.aborted) await this.#giveUp(transaction, cause);
      return;
    }
    this.#scheduler.enqueue(key, () => this.#handle(transaction).catch((error: unknown) => this.#fail(error)));
  }

  /** Leaves the transaction pending if the consumer ends first. */
  async #handle(transaction: CommittedTransaction): Promise<void> {
    const { signal } = this.#ending;
    for (let attempt = 0; !signal.aborted; attempt++) {
      const isOver = await this.#scheduler.inSlot(() => this.#attempt(transaction, attempt));
      if (isOver) return;
      await sleep(this.#options.pauseMs(attempt + 1), signal);
    }
  }

  /** Returns false if the transaction must be retried. It keeps its slot while the checkpoint lags, as backpressure. */
  async #attempt(transaction: CommittedTransaction, attempt: number): Promise<boolean> {
    const { signal } = this.#ending;
    if (signal.aborted) return true;
    try {
      await this.#options.attempt(transaction, { attempt, idempotencyKey: transactionId(transaction.key), signal });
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
    const { who, setsAside } = this.#options.plan;
    const { partition, offset, type, key } = transaction;
    if (setsAside) await this.#finish(transaction, setAside({ partition, offset, type, idempotencyKey: transactionId(key) }, cause));
    else this.#fail(new StoppedError(who, transaction, cause));
  }

  async #finish(transaction: CommittedTransaction, aside: SetAside | undefined): Promise<void> {
    const { offset } = transaction;
    // No `await` between these two: a write that skips the transaction must also store its dead letter.
    this.#pending.finish(offset, handledAt(transaction));
    const storing = this.#keeper.handled(this.#pending.checkpoint, aside);
    await (aside === undefined ? storing : this.#state.notLiveUntil(storing));
    this.#recovered(offset);
    this.#finished.ring();
  }

  /** After the last failure, a new tail finds out how far behind the partition is by now. */
  #recovered(what: Retried): void {
    if (this.#state.isLastRetried(what)) this.#tail?.close();
    this.#state.recovered(what);
  }
}

export function setAside(one: Omit<SetAside, 'error'>, cause: unknown): SetAside {
  return { ...one, error: recordedMessageOf(cause) };
}
