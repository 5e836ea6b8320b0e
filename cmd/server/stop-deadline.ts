// Bounds the shutdown of a node whose disk hangs. Abandoning a shutdown is as safe as a crash.

/** Enough for the last upload to the archive, or for flushing the stores. */
const STOP_MS = 6_000;

export class StopDeadline {
  readonly #onExpired: () => void;
  #timer: NodeJS.Timeout | undefined;

  /** Starts when `signal` aborts, because the node may be stuck in its startup. */
  constructor(signal: AbortSignal, onExpired: () => void) {
    this.#onExpired = onExpired;
    if (signal.aborted) this.restart();
    else signal.addEventListener('abort', () => this.restart(), { once: true });
  }

  restart(extraMs = 0): void {
    this.cancel();
    this.#timer = setTimeout(this.#onExpired, STOP_MS + extraMs).unref();
  }

  cancel(): void {
    clearTimeout(this.#timer);
  }
}
