// Bounds the memory of the reads that a node performs for clients at the same time. A read reserves its largest
// possible size before it starts. Reads that do not fit wait, and the clients that wait are served round-robin.
import type { ReleaseBudget } from '../../consensus/ports/service.ts';
import { CLIENT_READS_BYTES_MAX, CLIENT_UNSENT_BYTES_MAX, CLIENT_UNSENT_MS } from '../../consensus/vocabulary/limits.ts';
import type { Rates } from './client-usage.ts';

interface WaitingRead {
  readonly bytes: number;
  readonly start: () => void;
}

/** Called when a read has to wait. `withdraw` rejects it, unless it has started. Returns the cleanup of the wait. */
export type WatchWaiting = (withdraw: (reason: Error) => void) => () => void;

export class ReadBudget {
  /** In round-robin order. No queue is empty. */
  readonly #queues = new Map<Rates, Set<WaitingRead>>();
  /** The bytes of unsent replies, per client. A client without any has no entry. */
  readonly #unsent = new Map<Rates, number>();
  readonly #bytesMax: number;
  #reserved = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(bytesMax = CLIENT_READS_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Runs `read` with `bytes` reserved. It also waits while the client is suspended or has too many unsent replies. */
  async run<T>(client: Rates, bytes: number, read: (release: ReleaseBudget) => Promise<T>, watch?: WatchWaiting): Promise<T> {
    if (this.#queues.size === 0 && this.#fits(bytes) && client.suspendedMs() === 0 && !this.#isBacklogged(client)) this.#reserved += bytes;
    else await this.#wait(client, bytes, watch);
    let isReserved = true;
    const release = (): void => {
      if (!isReserved) return;
      isReserved = false;
      this.#reserved -= bytes;
      if (this.#queues.size > 0) this.#startWaiting();
    };
    try {
      return await read(release);
    } finally {
      release();
    }
  }

  /**
   * Counts a reply as unsent until the returned function is called. Without this backpressure, the node reads faster
   * than it can send, and then aborts calls because their buffered replies exceed the memory limit.
   */
  holdReply(client: Rates, bytes: number): () => void {
    let isHeld = true;
    const release = (): void => {
      if (!isHeld) return;
      isHeld = false;
      clearTimeout(timer);
      this.#addUnsent(client, -bytes);
      if (this.#queues.size > 0) this.#startWaiting();
    };
    const timer = setTimeout(release, CLIENT_UNSENT_MS).unref();
    this.#addUnsent(client, bytes);
    return release;
  }

  #addUnsent(client: Rates, bytes: number): void {
    const total = (this.#unsent.get(client) ?? 0) + bytes;
    if (total === 0) this.#unsent.delete(client);
    else this.#unsent.set(client, total);
  }

  #isBacklogged(client: Rates): boolean {
    return (this.#unsent.get(client) ?? 0) >= CLIENT_UNSENT_BYTES_MAX;
  }

  /** A read that is larger than the budget runs alone. */
  #fits(bytes: number): boolean {
    return this.#reserved === 0 || this.#reserved + bytes <= this.#bytesMax;
  }

  async #wait(client: Rates, bytes: number, watch: WatchWaiting | undefined): Promise<void> {
    let stopWatching: (() => void) | undefined;
    await new Promise<void>((start, reject) => {
      const read = { bytes, start };
      this.#enqueue(client, read);
      stopWatching = watch?.((reason) => {
        const queue = this.#queues.get(client);
        if (!queue?.delete(read)) return;
        if (queue.size === 0) this.#queues.delete(client);
        reject(reason);
        this.#startWaiting();
      });
    }).finally(() => stopWatching?.());
  }

  #enqueue(client: Rates, read: WaitingRead): void {
    const queue = this.#queues.get(client);
    if (queue !== undefined) {
      queue.add(read);
      return;
    }
    this.#queues.set(client, new Set([read]));
    this.#startWaiting();
  }

  #startWaiting(): void {
    let suspendedMs = Number.POSITIVE_INFINITY;
    // A queue that moves to the end of the map is visited again by this loop.
    for (const [client, queue] of this.#queues) {
      if (this.#isBacklogged(client)) continue;
      const remainingMs = client.suspendedMs();
      if (remainingMs > 0) {
        suspendedMs = Math.min(suspendedMs, remainingMs);
        continue;
      }
      const [read] = queue;
      // Smaller reads must not overtake one that does not fit, or it could starve. This reruns when a read finishes.
      if (read === undefined || !this.#fits(read.bytes)) return;
      queue.delete(read);
      this.#queues.delete(client);
      if (queue.size > 0) this.#queues.set(client, queue);
      this.#reserved += read.bytes;
      read.start();
    }
    clearTimeout(this.#timer);
    if (Number.isFinite(suspendedMs)) this.#timer = setTimeout(() => this.#startWaiting(), suspendedMs).unref();
  }
}
