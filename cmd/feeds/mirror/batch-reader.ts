// Reads all partitions from their checkpoints, and fills the next batch while the database writes the previous one. It
// also polls the end of the log, so that `checked_at` advances while the ledger is idle.
import { setMaxListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { FollowState, Ledgerline, TailState } from '@ledgerline/client';
import { ConditionVariable, checkUnscoped, RAW_TRANSACTIONS, type RawTransaction, sleep } from '@ledgerline/client/internal';
import { Batch } from './batch.ts';
import { type LogEnd, readLogEnd } from './history.ts';
import type { Checkpoint } from './schema.ts';

/** The time in which a batch collects transactions, unless it is full. It limits the commits of a live mirror. */
const COLLECT_MS = 50;
const POLL_MS = 1_000;
/** About a millisecond of work. */
const YIELD_TRANSACTIONS = 64;

export interface BatchReaderOptions {
  readonly ledger: Ledgerline;
  /** One for each partition, in order. */
  readonly checkpoints: readonly Checkpoint[];
  readonly logEnds: readonly LogEnd[];
  /** The present limit of a batch. */
  readonly transactionsMax: () => number;
  readonly signal: AbortSignal;
}

export class BatchReader implements Disposable {
  readonly #ledger: Ledgerline;
  readonly #transactionsMax: () => number;
  readonly #closing = new AbortController();
  readonly #signal: AbortSignal;
  readonly #filled = new ConditionVariable();
  readonly #taken = new ConditionVariable();
  readonly #tailStates = new Map<number | undefined, TailState>();
  /** By partition. Each is kept until a batch has reached it. */
  readonly #logEnds = new Map<number, LogEnd>();
  #batch: Batch;
  #state: FollowState = { kind: 'catching-up' };
  #failure: { readonly error: unknown } | undefined;

  constructor({ ledger, checkpoints, logEnds, transactionsMax, signal }: BatchReaderOptions) {
    this.#ledger = ledger;
    this.#signal = AbortSignal.any([signal, this.#closing.signal]);
    // Every partition listens to it.
    setMaxListeners(0, this.#signal);
    this.#transactionsMax = transactionsMax;
    this.#batch = new Batch(checkpoints, transactionsMax());
    for (const end of logEnds) {
      this.#logEnds.set(end.partition, end);
      this.#tailStates.set(end.partition, { kind: 'connecting', attempt: 1 });
      // It never rejects, and ends with the signal.
      void this.#poll(end.partition);
    }
    this.#read(checkpoints).catch((error: unknown) => {
      this.#failure = { error };
    });
  }

  /**
   * Returns the next batch, which may be empty, and the state of the mirror once it is written. If the tail fails, this
   * rejects after everything before the failure was returned.
   */
  async take(): Promise<{ readonly batch: Batch; readonly state: FollowState }> {
    if (!this.#batch.isFull) await this.#filled.waitAtMost(COLLECT_MS);
    const batch = this.#batch;
    if (this.#failure !== undefined && batch.isEmpty) throw this.#failure.error;
    for (const { partition, offset } of batch.checkpoints) {
      const end = this.#logEnds.get(partition);
      if (end === undefined || end.offset > offset) continue;
      batch.noteLogEnd(end);
      this.#logEnds.delete(partition);
    }
    this.#batch = new Batch(batch.checkpoints, this.#transactionsMax());
    this.#taken.notifyAll();
    return { batch, state: this.#state };
  }

  [Symbol.dispose](): void {
    this.#closing.abort();
    this.#taken.notifyAll();
  }

  /** The mirror has the worst state among its partitions. */
  #noteTailState(state: TailState): void {
    this.#tailStates.set(state.partition, state);
    const states = [state, ...this.#tailStates.values()];
    const broken = states.find((one) => one.kind === 'reconnecting');
    if (broken !== undefined) this.#state = { kind: 'retrying', cause: broken.cause };
    else this.#state = { kind: states.every(({ kind }) => kind === 'live') ? 'live' : 'catching-up' };
  }

  async #read(checkpoints: readonly Checkpoint[]): Promise<void> {
    const signal = this.#signal;
    const after = checkpoints.flatMap(({ cursor }) => cursor ?? []);
    const onState = (state: TailState): void => this.#noteTailState(state);
    const options = { partitions: 'all', after, assets: true, [RAW_TRANSACTIONS]: true, signal, onState } as const;
    for await (const page of this.#ledger.tail(options).pages()) {
      // The client reloads its certificate, so its role can change.
      for (const transaction of checkUnscoped(page, 'mirror the log').transactions) {
        while (this.#batch.isFull && !signal.aborted) {
          this.#filled.notifyAll();
          await this.#taken.wait();
        }
        this.#batch.add(transaction as typeof transaction & RawTransaction);
        // Buffered pages need no I/O, so without this the statements of the previous batch would not be sent.
        if (transaction.offset % YIELD_TRANSACTIONS === 0) await setImmediate();
      }
    }
  }

  async #poll(partition: number): Promise<void> {
    const signal = this.#signal;
    for (await sleep(POLL_MS, signal); !signal.aborted; await sleep(POLL_MS, signal)) {
      // The tail reports an outage.
      const end = await readLogEnd(this.#ledger, partition, signal).catch(() => undefined);
      if (end !== undefined) this.#logEnds.set(partition, end);
    }
  }
}
