// The order and the deadline of `close({ finish: true })`. Views stop last, because running handlers and transaction
// functions may still read them.
import { sleep } from '../cluster/backoff.ts';
import type { Callbacks } from '../cluster/callbacks.ts';

/** The time that the stores get to release the leases, even after the deadline. */
const RELEASE_MS = 1_000;

/** A running view or consumer. */
export interface LogWorker {
  readonly callbacks: Callbacks;
  /** Settles after the lease was released. */
  readonly ended: Promise<void>;
  /**
   * Stops a view. A consumer stops when its client begins to close, and keeps its lease while a handler runs, because
   * another instance would repeat that handler.
   */
  stop?(): void;
}

export class GracefulClose {
  readonly #workers = new Set<LogWorker>();
  readonly #cancelled = new AbortController();
  #finished: Promise<void> | undefined;

  add(worker: LogWorker): void {
    const remove = (): void => void this.#workers.delete(worker);
    this.#workers.add(worker);
    worker.ended.then(remove, remove);
  }

  /** The application callbacks for which `finish` waits. */
  get callbacks(): readonly Callbacks[] {
    return [...this.#workers].map(({ callbacks }) => callbacks);
  }

  /** Waits for `writes`, which have their own deadlines, and for the workers. Later calls share the first wait. */
  finish(writes: Promise<unknown>, deadlineMs: number): Promise<void> {
    this.#finished ??= this.#finish(writes, deadlineMs);
    return this.#finished;
  }

  /** Ends the waits for the workers, and stops their timers. */
  cancel(): void {
    this.#cancelled.abort();
  }

  async #finish(writes: Promise<unknown>, deadlineMs: number): Promise<void> {
    const { signal } = this.#cancelled;
    const deadline = sleep(deadlineMs, signal);
    const consumers = [...this.#workers].filter(({ stop }) => stop === undefined);
    await Promise.all([writes, Promise.race([allEnded(consumers), deadline])]);
    if (signal.aborted) return;
    for (const worker of this.#workers) worker.stop?.();
    await Promise.race([allEnded([...this.#workers]), Promise.all([deadline, sleep(RELEASE_MS, signal)])]);
  }
}

function allEnded(workers: readonly LogWorker[]): Promise<unknown> {
  return Promise.allSettled(workers.map(({ ended }) => ended));
}
