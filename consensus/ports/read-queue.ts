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

  /** Starts `read` synchronously if it need not wait. It may call `release` to let the next one start early. */
  async run<T>(read: (release: () => void) => T | Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((start) => this.#enqueue({ start }));
    let isCounted = true;
    const release = (): void => {
      if (isCounted) this.#startNext();
      isCounted = false;
    };
    try {
      return await read(release);
    } finally {
      release();
    }
  }

  #startNext(): void {
    const waiter = this.#first;
    this.#first = waiter?.next;
    if (waiter === undefined) this.#free++;
    else waiter.start();
  }

  #enqueue(waiter: Waiter): void {
    if (this.#first === undefined) this.#first = waiter;
    else (this.#last as Waiter).next = waiter;
    this.#last = waiter;
  }
}
