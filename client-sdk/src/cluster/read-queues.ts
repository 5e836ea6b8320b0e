// Limits how many reads of a client run at once. The others wait in order, until their deadlines. Without the limit,
// the reads of a burst would spend the timeouts of their attempts behind each other, and their retries would add load.
import type { Cancellation } from './end-signal.ts';

/** The running reads that the queues in use divide among themselves. A node serves them well within one attempt. */
const RUNNING_READS_MAX = 500;
/** A queue may run this many reads, however many queues are in use. */
const QUEUE_SHARE_MIN = 32;

/** The part of `CallScope` that a wait needs. */
interface ReadScope {
  readonly partition: number;
  readonly ended: Cancellation;
  /** Throws once the call has ended. */
  check(): void;
  failure(): Error;
}

interface Queue {
  running: number;
  /** Each starts one read. Empty unless a read is running. */
  readonly waiting: Set<() => void>;
  /** Iterates over `waiting`, because finding the oldest member of a `Set` takes longer with each deletion. */
  oldest: Iterator<() => void, undefined> | undefined;
}

export class ReadQueues {
  /** Only those with a running read. */
  readonly #queues = new Map<string, Queue>();

  /**
   * Runs `read`, with all its attempts, once its queue has room. Each `kind` has a queue in each partition, so that
   * reads that hang do not block unrelated ones. `read` must not call `run`. Rejects if the call ends while it waits.
   */
  async run<T>(scope: ReadScope, kind: string, read: () => Promise<T>): Promise<T> {
    const name = `${scope.partition} ${kind}`;
    const queue = this.#queues.get(name) ?? { running: 0, waiting: new Set(), oldest: undefined };
    this.#queues.set(name, queue);
    if (queue.waiting.size === 0 && this.#hasRoom(queue)) queue.running++;
    else await waitIn(queue, scope);
    try {
      return await read();
    } finally {
      queue.running--;
      this.#startWaiting(queue);
      if (queue.running === 0) this.#queues.delete(name);
    }
  }

  #hasRoom({ running }: Queue): boolean {
    return running < Math.max(QUEUE_SHARE_MIN, RUNNING_READS_MAX / this.#queues.size);
  }

  #startWaiting(queue: Queue): void {
    while (queue.waiting.size > 0 && this.#hasRoom(queue)) {
      queue.oldest ??= queue.waiting.values();
      queue.oldest.next().value?.();
    }
  }
}

/** Resolves once the read counts as running. */
function waitIn(queue: Queue, scope: ReadScope): Promise<void> {
  scope.check();
  return new Promise((resolve, reject) => {
    const start = (): void => {
      queue.waiting.delete(start);
      scope.ended.removeEventListener('abort', leave);
      queue.running++;
      resolve();
    };
    const leave = (): void => {
      queue.waiting.delete(start);
      reject(scope.failure());
    };
    queue.waiting.add(start);
    scope.ended.addEventListener('abort', leave);
  });
}
