// The cache of verified chunks and blocks of packs, which evicts the least recently used. It shares loads among
// readers, and limits their concurrency and the read-ahead. It does not know which chunk holds which entry.

import { getHeapStatistics } from 'node:v8';
import type { ReadPriority } from '../../../consensus/ports/archive.ts';
import { ArchiveError, type EntryRun } from '../archive-types.ts';
import { SharedRequests } from './shared-requests.ts';

/** The heap that a decoded entry occupies: the object, a view of its payload, and two digests. */
const ENTRY_BYTES = 768;
/** The share of the JavaScript heap that entries may occupy, however large the cache is. Their payloads are outside. */
const HEAP_SHARE = 1 / 4;
/** What a block keeps for each entry: its position, its offset and its digest. */
const BLOCK_ENTRY_BYTES = 48;
/** Reserved for each load: a chunk of the usual maximum size, as ciphertext and as plaintext. */
const LOAD_BYTES = 8 * 1024 * 1024;
const LOADS_MAX = 8;
/** Beyond this many loads in its queue, a read fails instead of waiting. */
const WAITING_MAX = 1024;
export const READ_AHEAD_CHUNKS_MAX = 6;
/** The share of the cache that chunks may occupy between their read-ahead and their first use. */
const READ_AHEAD_SHARE = 0.25;
/** A chunk that is still unused this long after its read-ahead no longer counts against that share. */
const READ_AHEAD_ABANDONED_MS = 10_000;

/** A partition, or one of its packs. */
interface ChunkSource {
  chunk(number: number): Promise<EntryRun | undefined>;
}

interface ChunkCacheOptions {
  readonly bytesMax: number;
  /** The limit of the JavaScript heap. Default: that of this process. */
  readonly heapBytes?: number;
  readonly now?: () => number;
}

/** The memory that a chunk occupies. */
function memoryOf({ bytes, entries }: EntryRun): number {
  return bytes + entries.length * (Array.isArray(entries) ? ENTRY_BYTES : BLOCK_ENTRY_BYTES);
}

/**
 * Cached chunks and the reservations of loads together stay within `bytesMax`. To guarantee progress, one load and the
 * most recently used chunk are always admitted.
 */
export class ChunkCache {
  /** A monotonic clock in milliseconds. */
  readonly now: () => number;
  readonly #bytesMax: number;
  readonly #entryBytesMax: number;
  readonly #loadsMax: number;
  readonly #sourceIds = new WeakMap<ChunkSource, number>();
  /** Least recently used first. */
  readonly #chunks = new Map<string, EntryRun>();
  readonly #unused = new Map<string, { readonly bytes: number; readonly until: number }>();
  readonly #demands: SharedRequests<string, EntryRun | undefined>;
  /** Separate from `#demands`, so that a chunk that did not exist at its read-ahead is still found by a read. */
  readonly #readAheads: SharedRequests<string, EntryRun | undefined>;
  /** The loads that wait, by key, oldest first. The two queues take turns. */
  readonly #waiting = { submits: new Map<string, () => void>(), queries: new Map<string, () => void>() };
  #wasSubmitLast = false;
  #sources = 0;
  #chunkBytes = 0;
  /** The part of `#chunkBytes` that is not payload. */
  #entryBytes = 0;
  #loads = 0;

  constructor({ bytesMax, heapBytes = getHeapStatistics().heap_size_limit, now = () => performance.now() }: ChunkCacheOptions) {
    this.now = now;
    this.#bytesMax = bytesMax;
    this.#entryBytesMax = HEAP_SHARE * heapBytes;
    this.#loadsMax = Math.max(1, Math.min(LOADS_MAX, Math.floor(bytesMax / 2 / LOAD_BYTES)));
    this.#demands = new SharedRequests(now);
    this.#readAheads = new SharedRequests(now);
  }

  /** The memory in use, including the reservations of loads. */
  get bytes(): number {
    return this.#chunkBytes + this.#loads * LOAD_BYTES;
  }

  /** Like `source.chunk(number)`. Chunks are shared only among callers that pass the same `source` object. */
  async get(source: ChunkSource, number: number, { isForSubmit }: ReadPriority = {}): Promise<EntryRun | undefined> {
    const key = this.#keyOf(source, number);
    if (isForSubmit) this.#promote(key);
    const chunk =
      this.#chunks.get(key) ??
      (await this.#demands.run(key, async () => {
        const readAhead = this.#readAheads.peek(key);
        const early = readAhead === undefined ? undefined : await readAhead.catch(() => undefined);
        return early ?? (await this.#load(source, number, { isForSubmit }));
      }));
    this.#unused.delete(key);
    if (chunk !== undefined && this.#chunks.delete(key)) this.#chunks.set(key, chunk);
    return chunk;
  }

  /**
   * Starts loading chunks of about the size of `chunk`, by default those that follow it, as far as memory allows. One
   * load stays free for other reads.
   */
  readAhead(
    source: ChunkSource,
    chunk: EntryRun,
    numbers = Array.from({ length: READ_AHEAD_CHUNKS_MAX }, (_, at) => chunk.number + 1 + at),
  ): void {
    const bytes = memoryOf(chunk);
    let bytesLeft = this.#bytesMax * READ_AHEAD_SHARE;
    for (const [key, unused] of this.#unused) {
      if (unused.until > this.now()) bytesLeft -= unused.bytes;
      else this.#unused.delete(key);
    }
    for (const number of numbers) {
      if (bytes > bytesLeft || this.#loads + 1 >= this.#loadsMax) return;
      const key = this.#keyOf(source, number);
      if (this.#chunks.has(key) || (this.#demands.peek(key) ?? this.#readAheads.peek(key)) !== undefined) continue;
      bytesLeft -= bytes;
      this.#unused.set(key, { bytes, until: this.now() + READ_AHEAD_ABANDONED_MS });
      // A failure is reported by the read that needs the chunk.
      this.#readAheads
        .run(key, () => this.#load(source, number))
        .catch(() => undefined)
        .then((loaded) => loaded ?? this.#unused.delete(key));
    }
  }

  #keyOf(source: ChunkSource, number: number): string {
    if (!this.#sourceIds.has(source)) this.#sourceIds.set(source, this.#sources++);
    return `${this.#sourceIds.get(source)}/${number}`;
  }

  /** Moves a load that a query has queued to the queue of the submits. */
  #promote(key: string): void {
    const start = this.#waiting.queries.get(key);
    if (start === undefined) return;
    this.#waiting.queries.delete(key);
    this.#waiting.submits.set(key, start);
  }

  /** Only `#demands` waits here, so a key is queued at most once. */
  async #load(source: ChunkSource, number: number, { isForSubmit }: ReadPriority = {}): Promise<EntryRun | undefined> {
    const key = this.#keyOf(source, number);
    const queue = isForSubmit ? this.#waiting.submits : this.#waiting.queries;
    if (this.#loads < this.#loadsMax) this.#loads++;
    else if (queue.size < WAITING_MAX) await new Promise<void>((resolve) => queue.set(key, resolve));
    else throw new ArchiveError('STORE', { what: 'too many reads are waiting for the archive', next: 'Retry the read later.' });
    try {
      this.#evict();
      const chunk = await source.chunk(number);
      if (chunk !== undefined && !this.#chunks.has(key)) {
        this.#chunks.set(key, chunk);
        this.#chunkBytes += memoryOf(chunk);
        this.#entryBytes += memoryOf(chunk) - chunk.bytes;
      }
      return chunk;
    } finally {
      // A waiting load takes over the reservation.
      const next = this.#takeWaiting();
      if (next === undefined) this.#loads--;
      else next();
      this.#evict();
    }
  }

  #takeWaiting(): (() => void) | undefined {
    const { submits, queries } = this.#waiting;
    this.#wasSubmitLast = submits.size > 0 && (queries.size === 0 || !this.#wasSubmitLast);
    const queue = this.#wasSubmitLast ? submits : queries;
    const [oldest] = queue;
    if (oldest !== undefined) queue.delete(oldest[0]);
    return oldest?.[1];
  }

  #evict(): void {
    for (const [key, chunk] of this.#chunks) {
      if ((this.bytes <= this.#bytesMax && this.#entryBytes <= this.#entryBytesMax) || this.#chunks.size === 1) return;
      this.#chunks.delete(key);
      this.#unused.delete(key);
      this.#chunkBytes -= memoryOf(chunk);
      this.#entryBytes -= memoryOf(chunk) - chunk.bytes;
    }
  }
}
