// Tracks the free space of the disk that all partitions share. It polls periodically, and subtracts the bytes written
// between polls. It only reports whether the disk is full; the partitions decide how to react.

import type { FreeBytes } from '../../ports/disk.ts';
import type { Cancel, Timers } from '../../ports/timers.ts';
import { SPACE_CHECK_MS } from '../../vocabulary/limits.ts';
import type { NodeEvent } from './events.ts';

export class FreeSpace {
  readonly #freeBytes: FreeBytes;
  readonly #reserveBytes: number;
  readonly #observe: (event: NodeEvent) => void;
  readonly #cancel: Cancel;
  readonly #lowListeners: (() => void)[] = [];
  readonly #changeListeners: (() => void)[] = [];
  #isPolling = false;
  /** The result of the last poll. `undefined` before the first poll, and the disk then counts as not full. */
  #free: number | undefined;
  #written = 0;
  /** The total size of the files that `setAside` has admitted, and that are still being written. */
  #setAside = 0;
  #reportedFull = false;

  constructor(options: {
    readonly freeBytes: FreeBytes;
    readonly reserveBytes: number;
    readonly timers: Timers;
    readonly observe: (event: NodeEvent) => void;
  }) {
    this.#freeBytes = options.freeBytes;
    this.#reserveBytes = options.reserveBytes;
    this.#observe = options.observe;
    this.#cancel = options.timers.every(SPACE_CHECK_MS, () => this.poll());
    this.poll();
  }

  /** The estimated free bytes, or 0 before the first poll. */
  get freeBytes(): number {
    return Math.max(0, (this.#free ?? 0) - this.#written);
  }

  /** Whether free space is below the reserve. */
  get isFull(): boolean {
    return !this.#hasRoomFor(0);
  }

  /** Admits a large file if it fits beside the others. Returns the function to call when its writing has ended. */
  setAside(bytes: number): (() => void) | undefined {
    if (!this.#hasRoomFor(this.#setAside + bytes)) return undefined;
    this.#setAside += bytes;
    return () => {
      this.#setAside -= bytes;
    };
  }

  /** Whether this many more bytes would leave the reserve free. */
  #hasRoomFor(bytes: number): boolean {
    return this.#free === undefined || this.#free - this.#written - bytes >= this.#reserveBytes;
  }

  /** Records bytes that were submitted to the disk. */
  wrote(bytes: number): void {
    this.#written += bytes;
    this.#reportChange();
  }

  /** Polls the disk now, for callers that suspect it is full. */
  poll(): void {
    void this.#poll();
  }

  /** Calls `listener` after every poll that finds less than the reserve. */
  onLow(listener: () => void): void {
    this.#lowListeners.push(listener);
  }

  /** Calls `listener` when `isFull` changes, possibly while a write is being queued. */
  onChanged(listener: () => void): void {
    this.#changeListeners.push(listener);
  }

  close(): void {
    this.#cancel();
  }

  async #poll(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    const before = this.#written;
    try {
      this.#free = await this.#freeBytes();
      // Bytes written during the poll may be missing from its result, so they are still subtracted.
      this.#written -= before;
    } catch {
      // The previous result minus the bytes written since is still the best estimate.
    } finally {
      this.#isPolling = false;
    }
    this.#reportChange();
    if (this.isFull) for (const listener of this.#lowListeners) listener();
  }

  #reportChange(): void {
    if (this.isFull === this.#reportedFull) return;
    this.#reportedFull = this.isFull;
    const bytes = { freeBytes: this.freeBytes, reserveBytes: this.#reserveBytes };
    this.#observe({ kind: this.isFull ? 'space-low' : 'space-back', ...bytes });
    for (const listener of this.#changeListeners) listener();
  }
}
