// Bounds the memory of the reads that a node performs for clients at the same time. A read reserves its largest
// possible size before it starts. Reads that do not fit wait, and the clients that wait are served round-robin.
import { CLIENT_READS_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { Rates } from './client-use.ts';

interface WaitingRead {
  readonly bytes: number;
  readonly start: () => void;
}

export class ReadBudget {
  /** In round-robin order. No queue is empty. */
  readonly #queues = new Map<Rates, WaitingRead[]>();
  #reserved = 0;
  #timer: NodeJS.Timeout | undefined;

  /** Runs `read` with `bytes` reserved. It also waits while the client is suspended for holding too much memory. */
  async run<T>(client: Rates, bytes: number, read: () => Promise<T>): Promise<T> {
    if (this.#queues.size === 0 && this.#fits(bytes) && client.restMs() === 0) this.#reserved += bytes;
    else await new Promise<void>((start) => this.#enqueue(client, { bytes, start }));
    try {
      return await read();
    } finally {
      this.#reserved -= bytes;
      if (this.#queues.size > 0) this.#startWaiting();
    }
  }

  /** A read that is larger than the budget runs alone. */
  #fits(bytes: number): boolean {
    return this.#reserved === 0 || this.#reserved + bytes <= CLIENT_READS_BYTES_MAX;
  }

  #enqueue(client: Rates, read: WaitingRead): void {
    const queue = this.#queues.get(client);
    if (queue !== undefined) {
      queue.push(read);
      return;
    }
    this.#queues.set(client, [read]);
    this.#startWaiting();
  }

  #startWaiting(): void {
    let suspendedMs = Number.POSITIVE_INFINITY;
    // A queue that moves to the end of the map is visited again by this loop.
    for (const [client, queue] of this.#queues) {
      const restMs = client.restMs();
      if (restMs > 0) {
        suspendedMs = Math.min(suspendedMs, restMs);
        continue;
      }
      const [read] = queue;
      // Smaller reads must not overtake one that does not fit, or it could starve. A running read will call again.
      if (read === undefined || !this.#fits(read.bytes)) return;
      queue.shift();
      this.#queues.delete(client);
      if (queue.length > 0) this.#queues.set(client, queue);
      this.#reserved += read.bytes;
      read.start();
    }
    clearTimeout(this.#timer);
    if (Number.isFinite(suspendedMs)) this.#timer = setTimeout(() => this.#startWaiting(), suspendedMs).unref();
  }
}
