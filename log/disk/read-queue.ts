// Bounds concurrent reads, and starts them in order, so that the oldest call always advances.

interface Waiter {
  readonly start: () => void;
  next?: Waiter;
}

export class ReadQueue {
  #free: number;
  #first: Waiter | undefined;
  #last: Waiter | undefined;

  constructor(readsMax: number) {
    this.#free = readsMax;
  }

  async run<T>(read: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((start) => this.#enqueue({ start }));
    try {
      return await read();
    } finally {
      const waiter = this.#first;
      this.#first = waiter?.next;
      if (waiter === undefined) this.#free++;
      else waiter.start();
    }
  }

  #enqueue(waiter: Waiter): void {
    if (this.#first === undefined) this.#first = waiter;
    else (this.#last as Waiter).next = waiter;
    this.#last = waiter;
  }
}
