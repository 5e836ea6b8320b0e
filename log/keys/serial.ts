// Runs asynchronous operations one after the other, in the order of the calls.

export class Serial {
  #last: Promise<unknown> = Promise.resolve();
  #pending = 0;

  get isIdle(): boolean {
    return this.#pending === 0;
  }

  /** A failed operation rejects only its own promise. Later operations still run. */
  run<T>(operation: () => Promise<T>): Promise<T> {
    const result = this.#last.then(operation);
    const settle = (): number => this.#pending--;
    this.#pending++;
    this.#last = result.then(settle, settle);
    return result;
  }
}
