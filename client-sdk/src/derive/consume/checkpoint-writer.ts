// Stores the checkpoint of one partition while the handler continues. Everything handled during one write is stored by
// the next, so a slow handler gets a write per transaction and a fast one gets batches.
import type { Store } from '../../api/api-store.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { Timer } from '../../cluster/timer.ts';
import { ConditionVariable } from '../view/condition-variable.ts';
import type { Ahead, Checkpoint, ConsumerPosition, ConsumerRecords, StoredDeadLetter } from './consumer-records.ts';

/** Handlers wait once this many transactions are handled but not stored. A crash redelivers them. */
const UNSTORED_MAX = 100;
/** The maximum delay before storing a checkpoint that has advanced only past filtered-out transactions. */
const SKIPPED_FLUSH_MS = 10_000;

/** The stored checkpoint was changed, either by another instance that held the lease or by `moveTo`. */
export class CheckpointMoved extends Error {}

export interface CheckpointWriterOptions {
  readonly records: ConsumerRecords;
  readonly isTransient: Store<unknown>['isTransient'];
  readonly partition: number;
  readonly stored: Checkpoint;
  /**
   * The transactions that were handled beyond the checkpoint. It must not include a transaction before `handled` is
   * called for it.
   */
  readonly ahead: () => Ahead | undefined;
  /** Once it is aborted, failed writes are not retried, because the next instance is waiting. */
  readonly signal: AbortSignal;
  /** A write failed and will be retried. */
  readonly onRetry: (cause: unknown) => void;
  /** The retry succeeded. */
  readonly onRecovered: () => void;
  /** Nothing more can be stored. Every further call fails with this error. */
  readonly onFailure: (error: unknown) => void;
}

export class CheckpointWriter {
  readonly #options: CheckpointWriterOptions;
  /** Notified after each write, and after a failure. */
  readonly #written = new ConditionVariable();
  #stored: Checkpoint;
  #reached: ConsumerPosition;
  #handledCount = 0;
  #storedCount = 0;
  #deadLetters: StoredDeadLetter[] = [];
  #isWriting = false;
  #failure: { readonly error: unknown } | undefined;
  #timer: Timer | undefined;

  constructor(options: CheckpointWriterOptions) {
    this.#options = options;
    this.#stored = options.stored;
    this.#reached = options.stored.position;
  }

  /**
   * Records one more handled transaction, after which the checkpoint is `position`. Waits until `deadLetter`, if
   * given, is stored, and until fewer than `UNSTORED_MAX` transactions remain to be stored. Rejects with
   * CheckpointMoved, or with a permanent failure of the store.
   */
  handled(position: ConsumerPosition, deadLetter?: StoredDeadLetter): Promise<void> {
    if (deadLetter !== undefined) this.#deadLetters.push(deadLetter);
    return this.#advance(position, { count: 1, unstoredMax: deadLetter === undefined ? UNSTORED_MAX : 1 });
  }

  /** Like `handled`, for `count` transactions. */
  handledBatch(position: ConsumerPosition, count: number): Promise<void> {
    return this.#advance(position, { count, unstoredMax: UNSTORED_MAX });
  }

  async #advance(position: ConsumerPosition, { count, unstoredMax }: Readonly<Record<'count' | 'unstoredMax', number>>): Promise<void> {
    this.#reached = position;
    this.#handledCount += count;
    const needed = this.#handledCount - unstoredMax + 1;
    this.#startWriting();
    while (this.#storedCount < needed && this.#failure === undefined) await this.#written.wait();
    this.#throwIfFailed();
  }

  /** Advances the checkpoint to `position`, past transactions that were filtered out. */
  skipped(position: ConsumerPosition): void {
    this.#throwIfFailed();
    if (position === this.#reached) return;
    this.#reached = position;
    this.#timer ??= new Timer(() => {
      this.#timer = undefined;
      this.#startWriting();
    }, SKIPPED_FLUSH_MS).unref();
  }

  /** Flushes the checkpoint. Rejects as `handled` does. */
  async end(): Promise<void> {
    this.#timer?.stop();
    this.#startWriting();
    while (this.#isWriting) await this.#written.wait();
    this.#throwIfFailed();
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #startWriting(): void {
    if (this.#isWriting || this.#failure !== undefined) return;
    this.#isWriting = true;
    // Callers wait through `#written`.
    void this.#write();
  }

  /** Writes until everything is stored. Never rejects. */
  async #write(): Promise<void> {
    try {
      while (this.#reached !== this.#stored.position || this.#storedCount < this.#handledCount) await this.#move();
    } catch (error) {
      this.#failure = { error };
      this.#options.onFailure(error);
    } finally {
      this.#isWriting = false;
      this.#written.notifyAll();
    }
  }

  async #move(): Promise<void> {
    const { records, partition, ahead, signal, isTransient, onRetry, onRecovered } = this.#options;
    const move = { from: this.#stored, to: { position: this.#reached, ahead: ahead() }, deadLetters: this.#deadLetters };
    const count = this.#handledCount;
    this.#deadLetters = [];
    let isMoved: boolean | undefined;
    let failures = 0;
    while (isMoved === undefined) {
      try {
        isMoved = await records.move(partition, move);
      } catch (error) {
        if (signal.aborted || !isTransient(error)) throw error;
        onRetry(error);
        await sleep(backoffMs(++failures), signal);
      }
    }
    if (!isMoved) throw new CheckpointMoved('another instance has moved the checkpoint');
    if (failures > 0) onRecovered();
    this.#stored = move.to;
    this.#storedCount = count;
    this.#written.notifyAll();
  }
}
