// Decides when a transaction may be handled: after every earlier one with its key, and in one of `concurrency` slots.
// A transaction that waits for its key or for a retry holds no slot.
import { Fifo } from '../../submit/fifo.ts';

export class Scheduler {
  /** The last task of each key that has unfinished tasks. */
  readonly #lastTasks = new Map<string, Promise<void>>();
  readonly #waiting = new Fifo<() => void>();
  #freeSlots: number;

  constructor(concurrency: number) {
    this.#freeSlots = concurrency;
  }

  /** Runs `task` after the earlier tasks of `key`. It must not reject. */
  enqueue(key: string, task: () => Promise<void>): void {
    const done = (this.#lastTasks.get(key) ?? Promise.resolve()).then(task).then(() => {
      if (this.#lastTasks.get(key) === done) this.#lastTasks.delete(key);
    });
    this.#lastTasks.set(key, done);
  }

  /** Resolves when all tasks enqueued so far have finished. */
  async drain(): Promise<void> {
    await Promise.all(this.#lastTasks.values());
  }

  /** Runs `run` in a slot. Slots are granted first come, first served. */
  async inSlot<T>(run: () => Promise<T>): Promise<T> {
    if (this.#freeSlots > 0) this.#freeSlots--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await run();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#freeSlots++;
      else next();
    }
  }
}
