// Limits how many reads with a gRPC call of their own start in one event-loop iteration, across all clients. The others
// start in later iterations, in order. Serving thousands at once would delay heartbeats beyond the election timeout.

/** Such a call costs about 0.2 ms of CPU time. */
export const ITERATION_READS_MAX = 128;

/** Returns false if its call has ended, which uses none of the budget. */
type MaybeStart = () => boolean;

export class ReadStarts {
  readonly #waiting: MaybeStart[] = [];
  #started = 0;

  /** Calls `maybeStart` at once if the budget of this iteration allows it. */
  add(maybeStart: MaybeStart): void {
    this.#waiting.push(maybeStart);
    this.#startWaiting();
  }

  #startWaiting(): void {
    while (this.#started < ITERATION_READS_MAX && this.#waiting.length > 0) {
      if (!this.#waiting.shift()?.() || ++this.#started > 1) continue;
      setImmediate(() => {
        this.#started = 0;
        this.#startWaiting();
      });
    }
  }
}
