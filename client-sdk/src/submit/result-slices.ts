// Settles the promises of a submitter's calls in order, a slice at a time. Callers that get their results together send
// their next calls together. Without slices they would all share one message, and the client and the nodes would take
// turns being idle. Only the promise waits: its call is complete, so no deadline, signal or failover can affect it.
import { Fifo } from './fifo.ts';

/** Smaller slices overlap more, but each one can cost the nodes an entry and an fsync. */
export const SLICE_CALLS = 320;

export class ResultSlices {
  /** Never more than the calls that were open together. */
  readonly #waiting = new Fifo<() => void>();
  /** The number of promises that the current slice has settled. */
  #count = 0;
  #nextSlice: NodeJS.Immediate | undefined;

  /** Calls `settle(value)`, in a later slice if the current one is full. `settle` must not run the caller's code. */
  deliver<T>(settle: (value: T) => void, value: T): void {
    if (this.#count < SLICE_CALLS) {
      this.#count++;
      settle(value);
    } else this.#defer(settle, value);
  }

  /** Ends the current slice, unless results are waiting. */
  endResponse(): void {
    if (this.#waiting.size === 0) this.#count = 0;
  }

  /** Settles all waiting promises. */
  flush(): void {
    clearImmediate(this.#nextSlice);
    while (this.#waiting.size > 0) this.#waiting.shift()?.();
    this.#count = 0;
  }

  #defer<T>(settle: (value: T) => void, value: T): void {
    if (this.#waiting.size === 0) this.#schedule();
    this.#waiting.push(() => settle(value));
  }

  /** The first event loop iteration sends the calls that the previous slice caused. The second writes them out. */
  #schedule(): void {
    this.#nextSlice = setImmediate(() => {
      this.#nextSlice = setImmediate(() => this.#deliverSlice());
    });
  }

  #deliverSlice(): void {
    for (let count = 0; count < SLICE_CALLS; count++) this.#waiting.shift()?.();
    if (this.#waiting.size > 0) this.#schedule();
    else this.#count = 0;
  }
}
