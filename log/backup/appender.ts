// Appends entries from a cluster or a backup to a partition's log. It verifies that each continues the digest chain,
// and batches them into large writes.

import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import { BACKUP_WRITE_BYTES, BACKUP_WRITE_ENTRIES } from '../../consensus/vocabulary/limits.ts';
import type { Entry, LogBase } from '../../consensus/vocabulary/types.ts';
import { equalBytes } from '../format/bytes.ts';
import { chainDigest } from '../format/chain-digest.ts';
import { baseOf, endOf, type LogEnd, logEndAfter, mismatch } from '../format/log-end.ts';

/** The state of a log after its last entry. */
export async function lastOf(storage: PartitionStorage): Promise<LogBase> {
  const { base, lastIndex } = storage;
  if (lastIndex === base.index) return base;
  const [entry] = await storage.read({ from: lastIndex, to: lastIndex, bytesMax: 1 });
  return entry === undefined ? base : baseOf(logEndAfter(entry));
}

/** An entry does not continue the log, or its digest does not match its contents. */
export class ChainMismatchError extends Error {
  override readonly name = 'ChainMismatchError';
  readonly index: number;

  constructor(what: string, index: number) {
    super(what);
    this.index = index;
  }
}

export class EntryAppender {
  readonly #storage: PartitionStorage;
  /** The end of the log, including buffered entries. */
  #end: LogEnd;
  #buffered: Entry[] = [];
  #bufferedBytes = 0;
  #pendingWrite: Promise<void> = Promise.resolve();

  private constructor(storage: PartitionStorage, end: LogEnd) {
    this.#storage = storage;
    this.#end = end;
  }

  /** Creates an appender that continues after the last entry of `storage`. */
  static async open(storage: PartitionStorage): Promise<EntryAppender> {
    return new EntryAppender(storage, endOf(await lastOf(storage)));
  }

  get end(): LogEnd {
    return this.#end;
  }

  /** Like `add`, for an entry whose digest was received, and not computed from its contents by this process. */
  async addReceived(entry: Entry): Promise<void> {
    const isNext = mismatch(this.#end, entry) === undefined;
    if (isNext && !equalBytes(chainDigest(entry.previousDigest, entry.index, entry), entry.digest))
      throw new ChainMismatchError(`the digest of entry ${entry.index} does not match its contents`, entry.index);
    await this.add(entry);
  }

  /**
   * Buffers the next entry. A full buffer is written while the next one fills, so the storage must not be used until
   * `flush` has returned, except to close it. Throws `ChainMismatchError` or a log error.
   */
  async add(entry: Entry): Promise<void> {
    const problem = mismatch(this.#end, entry);
    if (problem !== undefined) throw new ChainMismatchError(problem, entry.index);
    this.#end = logEndAfter(entry);
    this.#buffered.push(entry);
    this.#bufferedBytes += entry.payload.length;
    if (this.#bufferedBytes >= BACKUP_WRITE_BYTES || this.#buffered.length >= BACKUP_WRITE_ENTRIES) await this.#startWrite();
  }

  /** Resolves when all added entries are durable. */
  async flush(): Promise<void> {
    if (this.#buffered.length > 0) await this.#startWrite();
    await this.#pendingWrite;
  }

  async #startWrite(): Promise<void> {
    await this.#pendingWrite;
    const entries = this.#buffered;
    this.#buffered = [];
    this.#bufferedBytes = 0;
    const { term } = this.#storage.hardState;
    // As on a node, a term must be durable before any of its entries.
    if (this.#end.lastTerm > term) await this.#storage.saveHardState({ term: this.#end.lastTerm, votedFor: undefined });
    this.#pendingWrite = this.#storage.append(entries);
    // The next write or `flush` reports a failure.
    this.#pendingWrite.catch(() => undefined);
  }
}
