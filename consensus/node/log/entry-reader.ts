// Reads the entries of one partition: recent ones synchronously from the cache, older ones from the log. It suppresses
// log reads during a reset, and reports corruption to the repairer.

import { DamagedEntriesError } from '../../ports/errors.ts';
import type { EntryRange, PartitionStorage } from '../../ports/partition-storage.ts';
import type { Entry, EntryRef } from '../../vocabulary/types.ts';
import type { WorkMeter } from '../fitness/work-meter.ts';
import type { EntryCache } from './entry-cache.ts';

export class EntryReader {
  readonly #cache: EntryCache;
  readonly #storage: PartitionStorage;
  readonly #onDamage: (error: DamagedEntriesError) => void;
  readonly #meter: WorkMeter;
  /** The number of queued log resets that are not durable yet. */
  #pendingResets = 0;
  #resets = 0;
  #lastPosition: EntryRef | undefined;

  constructor(cache: EntryCache, storage: PartitionStorage, onDamage: (error: DamagedEntriesError) => void, meter: WorkMeter) {
    this.#meter = meter;
    this.#cache = cache;
    this.#storage = storage;
    this.#onDamage = onDamage;
  }

  /** Called when a log reset is queued. The current contents of the log are invalid from now on. */
  resetBegins(): void {
    this.#pendingResets++;
    this.#resets++;
  }

  resetEnds(): void {
    this.#pendingResets--;
  }

  /** Returns the entries `from`..`to` if all of them are cached. */
  cached(from: number, to: number): Entry[] | undefined {
    const entries: Entry[] = [];
    for (let index = from; index <= to; index++) {
      const entry = this.#cache.get(index);
      if (entry === undefined) return undefined;
      entries.push(entry);
    }
    return entries;
  }

  /**
   * The entry that holds the transaction at `offset`, if it is cached. Consecutive calls for the same entry return the
   * same object.
   */
  cachedAt(offset: number): EntryRef | undefined {
    const entry = this.#cache.get(this.#cache.indexAtOffset(offset) ?? 0);
    if (entry === undefined || offset >= entry.firstOffset + entry.count) return undefined;
    const { index, digest } = entry;
    if (this.#lastPosition?.digest !== digest) this.#lastPosition = { index, digest };
    return this.#lastPosition;
  }

  /**
   * Reads entries from `from` to at most `to`: at least one, and more within the limits of `PartitionStorage.read`.
   * Returns none if the log does not contain `from`. The returned entries may have been removed by a truncation during
   * the read, so the caller checks terms where necessary. Rejects with `DamagedEntriesError` after notifying the
   * repairer.
   */
  async read(options: EntryRange): Promise<Entry[]> {
    const entries = this.#readCached(options);
    if (entries.length > 0) return entries;
    return (
      (await this.#readUnlessRemoved(
        () => options.from <= this.#storage.base.index,
        () => this.#readStored(options),
      )) ?? []
    );
  }

  /** The index of the durable batch that holds the transaction at `offset`, if it is still in the log. */
  async indexOfOffset(offset: number): Promise<number | undefined> {
    const cached = this.#cache.indexAtOffset(offset);
    if (cached !== undefined) return cached;
    if (this.#pendingResets > 0 || offset < this.#storage.base.nextOffset) return undefined;
    return this.#readUnlessRemoved(
      () => offset < this.#storage.base.nextOffset,
      () => this.#storage.indexOfOffset(offset),
    );
  }

  /** That batch itself. `undefined` if it is not in the log or may be damaged: see `PartitionStorage.batchAtOffset`. */
  async batchAtOffset(offset: number): Promise<Entry | undefined> {
    const cached = this.#cache.indexAtOffset(offset);
    if (cached !== undefined) return this.#cache.get(cached);
    if (this.#pendingResets > 0) return undefined;
    return this.#readUnlessRemoved(
      () => offset < this.#storage.base.nextOffset,
      () => this.#storage.batchAtOffset(offset),
    );
  }

  async #readStored(options: EntryRange): Promise<Entry[]> {
    const to = Math.min(options.to, this.#storage.lastIndex);
    if (this.#pendingResets > 0 || options.from > to || options.from <= this.#storage.base.index) return [];
    return this.#storage.read({ ...options, to });
  }

  /**
   * Returns `undefined` if the log was reset during the read, or if the read failed because its entries were compacted.
   */
  async #readUnlessRemoved<T>(isCompacted: () => boolean, read: () => Promise<T>): Promise<T | undefined> {
    const resets = this.#resets;
    try {
      const value = await this.#meter.track(read());
      return resets === this.#resets ? value : undefined;
    } catch (error) {
      if (resets !== this.#resets || isCompacted()) return undefined;
      if (error instanceof DamagedEntriesError) this.#onDamage(error);
      throw error;
    }
  }

  #readCached(options: EntryRange): Entry[] {
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = options.from; index <= options.to && bytes < options.bytesMax; index++) {
      const entry = this.#cache.get(index);
      if (entry === undefined) break;
      entries.push(entry);
      bytes += entry.payload.length;
    }
    return entries;
  }
}
