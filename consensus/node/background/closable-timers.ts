// Delays for background tasks, built on the timers port. All pending waits resolve when the partition closes.
import type { Cancel, Timers } from '../../ports/timers.ts';

/** Aborts a background task when the partition closes. It is never reported. */
export class ClosedError extends Error {
  override readonly name = 'ClosedError';
}

export class ClosableTimers {
  readonly #timers: Timers;
  readonly #waiting = new Set<() => void>();
  #closed = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Throws `ClosedError` if the partition is closing. */
  check(): void {
    if (this.#closed) throw new ClosedError('the partition is closing');
  }

  /** Resolves after `ms`, or as soon as the partition closes. */
  wait(ms: number): Promise<void> {
    return this.#startWait(ms).ended;
  }

  /** Settles like `work`, or resolves with `undefined` when `wait(ms)` would. The work then continues. */
  async within<T>(work: Promise<T>, ms: number): Promise<T | undefined> {
    const { ended, end } = this.#startWait(ms);
    try {
      return await Promise.race([work, ended]);
    } finally {
      end();
    }
  }

  /** Yields to the event loop: resolves at the end of this iteration, after pending I/O has been handled. */
  yieldToEventLoop(): Promise<void> {
    if (this.#closed) return Promise.resolve();
    return new Promise((resolve) => this.#timers.endOfIteration(resolve));
  }

  /** Resolves all waits. Idempotent. */
  close(): void {
    this.#closed = true;
    for (const done of [...this.#waiting]) done();
  }

  #startWait(ms: number): { readonly ended: Promise<undefined>; readonly end: () => void } {
    let end = (): void => undefined;
    if (this.#closed) return { ended: Promise.resolve(undefined), end };
    const ended = new Promise<undefined>((resolve) => {
      let cancel: Cancel = () => undefined;
      end = () => {
        if (this.#waiting.delete(end)) cancel();
        resolve(undefined);
      };
      this.#waiting.add(end);
      cancel = this.#timers.after(ms, end);
    });
    return { ended, end };
  }
}
