// Writes to a Level: one synced batch after the other, each of everything that waited for the one before. After a write
// that failed for want of space Level itself goes on, and loses all later writes when it is opened again. So no other
// write may be under way beside a write.
import type { Level } from 'level';
import { isLevelFull, roomToOpen } from './level-room.ts';

export type StoreOperation = { type: 'put'; key: Uint8Array; value: Uint8Array } | { type: 'del'; key: Uint8Array };

/**
 * What waits goes into one batch up to about so many bytes, so that opening Level, which makes a table of its log,
 * needs little room.
 */
const BATCH_BYTES_MAX = 1024 * 1024;

interface Batch {
  readonly operations: StoreOperation[];
  bytes: number;
  readonly written: Promise<void>;
}

export class LevelWrites {
  readonly #level: Level<Uint8Array, Uint8Array>;
  readonly #path: string;
  /** Waits for the writes before it, and takes more. */
  #next: Batch | undefined;
  #last: Promise<void> = Promise.resolve();
  #isClosing = false;
  /** While Level is closed, only to be opened again. */
  reopening: Promise<void> | undefined;

  constructor(level: Level<Uint8Array, Uint8Array>, path: string) {
    this.#level = level;
    this.#path = path;
  }

  /**
   * Atomic, and durable when it resolves; waits for space if there is none. Rejects with what Level says: then nothing
   * more is written.
   */
  write(operations: readonly StoreOperation[]): Promise<void> {
    const batch = this.#next ?? this.#begin();
    for (const operation of operations) {
      batch.operations.push(operation);
      batch.bytes += operation.key.length + (operation.type === 'put' ? operation.value.length : 0);
    }
    if (batch.bytes >= BATCH_BYTES_MAX) this.#next = undefined;
    return batch.written;
  }

  #begin(): Batch {
    const operations: StoreOperation[] = [];
    const written = this.#last.then(() => {
      if (this.#next === batch) this.#next = undefined;
      return this.#writeWhole(operations);
    });
    const batch: Batch = { operations, bytes: 0, written };
    this.#next = batch;
    this.#last = written;
    return batch;
  }

  async #writeWhole(operations: readonly StoreOperation[]): Promise<void> {
    for (;;) {
      try {
        return await this.#writeOnce(operations);
      } catch (error) {
        // Reads go on meanwhile.
        await this.#waitForRoom(error);
      }
      this.reopening = this.#reopen();
      await this.reopening;
    }
  }

  /** Throws the error if it is another, or the store is being closed. */
  async #waitForRoom(error: unknown): Promise<void> {
    if (!isLevelFull(error)) throw error;
    await roomToOpen(this.#path, () => this.#isClosing);
    if (this.#isClosing) throw error;
  }

  /**
   * Level's chained batch takes a third of the CPU of its array of operations: measured 4.5 and 15 µs for each of 1,000
   * puts of 19 and 104 bytes.
   */
  async #writeOnce(operations: readonly StoreOperation[]): Promise<void> {
    const batch = this.#level.batch();
    try {
      for (const operation of operations) {
        if (operation.type === 'put') batch.put(operation.key, operation.value);
        else batch.del(operation.key);
      }
      await batch.write({ sync: true });
    } finally {
      await batch.close();
    }
  }

  async #reopen(): Promise<void> {
    try {
      await this.#level.close();
      while (this.#level.status !== 'open') await this.#level.open().catch((error: unknown) => this.#waitForRoom(error));
    } finally {
      this.reopening = undefined;
    }
  }

  /** Waits for space no longer; resolves when nothing is written any more. Level is the caller's to close. */
  async close(): Promise<void> {
    this.#isClosing = true;
    // Whoever asked for it has its failure.
    await this.#last.catch(() => undefined);
  }
}
