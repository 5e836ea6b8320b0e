// Notifies the steps of one call that it has ended. An `AbortSignal` does the same, but creating one and adding its
// listeners costs about a tenth of a short read.

/** The part of `AbortSignal` that a wait needs. */
export interface Cancellation {
  readonly aborted: boolean;
  readonly reason?: unknown;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

export class EndSignal implements Cancellation {
  aborted = false;
  #listeners: (() => void)[] = [];

  /** A listener that is added after `abort` is never called. */
  addEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners.push(listener);
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    const at = this.#listeners.indexOf(listener);
    if (at >= 0) this.#listeners.splice(at, 1);
  }

  /** Calls the listeners in order. Idempotent. */
  abort(): void {
    if (this.aborted) return;
    this.aborted = true;
    for (const listener of this.#listeners.splice(0)) listener();
  }

  /** Drops the listeners without calling them. */
  clear(): void {
    this.#listeners = [];
  }
}
