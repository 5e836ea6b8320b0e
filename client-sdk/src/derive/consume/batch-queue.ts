// Hands the transactions of one partition to a batch handler: in order, with one call at a time. A batch is whatever
// has been read while the previous call ran, so it never waits to fill.
import type { CommittedTransaction } from '../../api/api.ts';
import { sleep } from '../../cluster/backoff.ts';

/** What a batch handler keeps of a transaction. */
export interface BatchItem extends Pick<CommittedTransaction, 'offset' | 'place'> {
  /** Its length counts against the read-ahead limit. */
  readonly body: Uint8Array;
}

export type Batch<Item = BatchItem> = readonly [Item, ...Item[]];

export interface BatchContext {
  /** The number of calls that have failed since the last success. */
  readonly attempt: number;
  /** There is a new one whenever the consumer loads the partition's checkpoint. */
  readonly signal: AbortSignal;
}

export interface BatchHandler<Item extends BatchItem = BatchItem> {
  /** The maximum length of a batch. */
  readonly itemsMax: number;
  /** Runs when a transaction is read. The item must not share its bytes, which would keep a network message alive. */
  encode(transaction: CommittedTransaction): Item;
  /** Resolves with the number of leading items that it has handled, at least 1. Failures are always retried. */
  handle(batch: Batch<Item>, context: BatchContext): Promise<number>;
}

interface BatchQueueOptions {
  readonly signal: AbortSignal;
  readonly handler: BatchHandler;
  readonly pauseMs: (failures: number) => number;
  /** Runs the task after the caller of `add` has yielded. */
  readonly schedule: (task: () => Promise<void>) => void;
  readonly onFailed: (first: BatchItem, cause: unknown) => void;
  /** The next call waits for it. */
  readonly onHandled: (first: BatchItem, handled: readonly BatchItem[]) => Promise<void>;
}

export class BatchQueue {
  readonly #options: BatchQueueOptions;
  readonly #queued: BatchItem[] = [];
  #isRunning = false;

  constructor(options: BatchQueueOptions) {
    this.#options = options;
  }

  /** Returns the bytes that the queue keeps of the transaction. The caller bounds the length of the queue. */
  add(transaction: CommittedTransaction): number {
    const item = this.#options.handler.encode(transaction);
    this.#queued.push(item);
    if (!this.#isRunning) this.#options.schedule(() => this.#run());
    this.#isRunning = true;
    return item.body.length;
  }

  async #run(): Promise<void> {
    const { handler, pauseMs, onFailed, onHandled, signal } = this.#options;
    let attempt = 0;
    while (!signal.aborted) {
      const batch = this.#queued.slice(0, handler.itemsMax);
      if (!isBatch(batch)) break;
      let count: number;
      try {
        count = await handler.handle(batch, { attempt, signal });
        if (!(count >= 1 && count <= batch.length)) throw new RangeError(`the batch handler returned ${count}`);
      } catch (cause) {
        if (signal.aborted) break;
        onFailed(batch[0], cause);
        await sleep(pauseMs(++attempt), signal);
        continue;
      }
      attempt = 0;
      await onHandled(batch[0], this.#queued.splice(0, count));
    }
    this.#isRunning = false;
  }
}

function isBatch(items: readonly BatchItem[]): items is Batch {
  return items.length > 0;
}
