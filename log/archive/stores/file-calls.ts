// Limits the file system calls of all file stores. A call to a hung network volume cannot be cancelled, and occupies
// one of the few threads that also write the node's log. The caller therefore times out, but the call keeps its slot.

/** Half of the default thread pool of Node.js. */
const CALLS_MAX = 2;
/** Leaves a slot for uploads, even if the volume of an earlier archive hangs. */
const READ_ONLY_CALLS_MAX = 1;

/** Module state, because the thread pool belongs to the process, which may have any number of stores. */
const slots = { running: 0, readOnly: 0, waiting: new Map<() => void, { readonly isReadOnly: boolean }>() };

function hasSlot({ isReadOnly }: { readonly isReadOnly: boolean }): boolean {
  return slots.running < CALLS_MAX && (!isReadOnly || slots.readOnly < READ_ONLY_CALLS_MAX);
}

/** The calls of one store. */
export class FileCalls {
  readonly isReadOnly: boolean;
  readonly #timeoutMs: number;
  readonly #pending = new Set<(error: Error) => void>();

  constructor(timeoutMs: number, { isReadOnly = false } = {}) {
    this.isReadOnly = isReadOnly;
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
        if (this.isReadOnly) slots.readOnly += 1;
        void call()
          .then((result) => (settle() ? resolve(result) : discard?.(result)))
          .catch(fail)
          .finally(() => this.#release());
      };
      const timedOut = (): Error => Object.assign(new Error('the file system did not respond'), { code: 'ETIMEDOUT' });
      const timer = setTimeout(() => fail(timedOut()), this.#timeoutMs);
      this.#pending.add(fail);
      if (hasSlot(this)) start();
      else slots.waiting.set(start, this);
    });
  }

  /** Rejects every caller of this store that is waiting. */
  abort(error: Error): void {
    for (const fail of [...this.#pending]) fail(error);
  }

  #release(): void {
    slots.running -= 1;
    if (this.isReadOnly) slots.readOnly -= 1;
    for (const [start, calls] of slots.waiting) if (hasSlot(calls)) start();
  }
}
