// A size limit shared by the entry caches of all partitions. Eviction follows the order of insertion across the caches.
// Entries are subarrays of network buffers that partitions share, so this order also frees whole buffers.

export interface PooledCache {
  /** The `stamp` of its oldest entry; infinite if that entry cannot be evicted. */
  readonly evictableStamp: number;
  evictOldest(): void;
}

export class CachePool {
  /** The total size of all caches. Each cache updates it. */
  bytes = 0;
  readonly #bytesMax: number;
  readonly #caches = new Set<PooledCache>();
  #stamp = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  add(cache: PooledCache): void {
    this.#caches.add(cache);
  }

  remove(cache: PooledCache): void {
    this.#caches.delete(cache);
  }

  /** The number of entries that were ever added to the caches. */
  get entriesAdded(): number {
    return this.#stamp;
  }

  /** A number that increases with each call. */
  stamp(): number {
    return ++this.#stamp;
  }

  /** Evicts until the pool is within its limit, or no remaining entry can be evicted. */
  trim(): void {
    while (this.bytes > this.#bytesMax) {
      let oldest: PooledCache | undefined;
      let oldestStamp = Number.POSITIVE_INFINITY;
      for (const cache of this.#caches) {
        const stamp = cache.evictableStamp;
        if (stamp >= oldestStamp) continue;
        oldest = cache;
        oldestStamp = stamp;
      }
      if (oldest === undefined) return;
      oldest.evictOldest();
    }
  }
}
