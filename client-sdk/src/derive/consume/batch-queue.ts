// Hands the transactions of one partition to a batch handler: in order, with one call at a time. A batch is whatever
// has been read while the previous call ran, so it never waits to fill.
import type { CommittedTransaction } from '../../api/api.ts';
import { sleep } from '../../cluster/backoff.ts';

export type Batch = readonly [CommittedTransaction, ...CommittedTransaction[]];

export interface BatchContext {
  /** The number of calls that have failed since the last success. */
  readonly attempt: number;
  /** There is a new one whenever the consumer loads the partition's checkpoint. */
  readonly signal: AbortSignal;
}

/** Resolves with the number of leading transactions that it has handled, at least 1. Failures are always retried. */
export type BatchHandler = (batch: Batch, context: BatchContext) => Promise<number>;

/** Each attempt is one request for the whole partition, so it can be repeated sooner than that of one transaction. */
const PAUSE_MS_MAX = 5_000;

interface BatchQueueOptions {
  readonly signal: AbortSignal;
  readonly handle: BatchHandler;
  readonly pauseMs: (failures: number) => number;
  /** Runs the task after the caller of `add` has yielded. */
  readonly schedule: (task: () => Promise<void>) => void;
  readonly onFailed: (first: CommittedTransaction, cause: unknown) => void;
  /** The next call waits for it. */
  readonly onHandled: (handled: Batch) => Promise<void>;
}

export class BatchQueue {
  readonly #options: BatchQueueOptions;
  #queued: CommittedTransaction[] = [];
  #isRunning = false;

  constructor(options: BatchQueueOptions) {
    this.#options = options;
  }

  /** The caller bounds the length of the queue. */
  add(transaction: CommittedTransaction): void {
    this.#queued.push(transaction);
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#options.schedule(() => this.#run());
  }

  async #run(): Promise<void> {
    const { handle, pauseMs, onFailed, onHandled, signal } = this.#options;
    let attempt = 0;
    while (!signal.aborted) {
      const [first, ...others] = this.#queued;
      if (first === undefined) break;
      let count: number;
      try {
        count = await handle([first, ...others], { attempt, signal });
        if (!(count >= 1 && count <= others.length + 1)) throw new RangeError(`the batch handler returned ${count}`);
      } catch (cause) {
        if (signal.aborted) break;
        onFailed(first, cause);
        await sleep(Math.min(pauseMs(++attempt), PAUSE_MS_MAX), signal);
        continue;
      }
      attempt = 0;
      this.#queued = this.#queued.slice(count);
      await onHandled([first, ...others.slice(0, count - 1)]);
    }
    this.#isRunning = false;
  }
}
