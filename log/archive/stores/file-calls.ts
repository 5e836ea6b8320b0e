// Limits the file system calls of all file stores. A call to a hung network volume cannot be cancelled, and occupies
// one of the few threads that also write the node's log. The caller therefore times out, but the call keeps its slot.

/** Half of the default thread pool of Node.js. */
const CALLS_MAX = 2;

/** Module state, because the thread pool belongs to the process, which may have any number of stores. */
const slots = { running: 0, waiting: new Set<() => void>() };

/** The calls of one store. */
export class FileCalls {
  readonly #timeoutMs: number;
  readonly #pending = new Set<(error: Error) => void>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Runs `call` when a slot is free. `discard` releases a result that arrives after the caller has given up. */
  run<T>(call: () => Promise<T>, discard?: (result: T) => Promise<unknown>): Promise<T> {
    return new Promise((resolve, reject) => {
      const settle = (): boolean => {
        clearTimeout(timer);
        slots.waiting.delete(start);
        return this.#pending.delete(fail);
      };
      const fail = (error: Error): void => {
        if (settle()) reject(error);
      };
      const start = (): void => {
        slots.waiting.delete(start);
        slots.running += 1;
        void call()
          .then((result) => (settle() ? resolve(result) : discard?.(result)))
          .catch(fail)
          .finally(() => this.#release());
      };
      const timedOut = (): Error => Object.assign(new Error('the file system did not respond'), { code: 'ETIMEDOUT' });
      const timer = setTimeout(() => fail(timedOut()), this.#timeoutMs);
      this.#pending.add(fail);
      if (slots.running < CALLS_MAX) start();
      else slots.waiting.add(start);
    });
  }

  /** Rejects every caller of this store that is waiting. */
  abort(error: Error): void {
    for (const fail of [...this.#pending]) fail(error);
  }

  #release(): void {
    slots.running -= 1;
    const [next] = slots.waiting;
    next?.();
  }
}
