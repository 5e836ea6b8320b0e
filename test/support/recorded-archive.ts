// An archive for driver tests. It serves the entries of a log that was never compacted, in small chunks through a
// cache, and the test controls its progress, latency and failures.
import assert from 'node:assert/strict';
import {
  type ArchivedHistory,
  type ArchivedSnapshot,
  type ArchiveProgress,
  type ArchiveReport,
  type ArchiveStatus,
  ArchiveUnavailableError,
} from '../../consensus/ports/archive.ts';
import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import type { Timers } from '../../consensus/ports/timers.ts';
import { type Entry, type LogBase, type SnapshotInfo, ZERO_DIGEST } from '../../consensus/vocabulary/types.ts';

const CHUNK_ENTRIES = 2;

export class RecordedArchive implements ArchivedHistory, ArchiveProgress {
  archivedIndex = 0;
  isRestorable = true;
  newestSnapshot: SnapshotInfo | 'none' | undefined = 'none';
  /** The snapshots that a node can download, oldest first. */
  snapshots: readonly ArchivedSnapshot[] = [];
  /** `undefined` until the store has responded. */
  start: LogBase | undefined = { index: 0, term: 0, nextOffset: 1, digest: ZERO_DIGEST };
  /** What a request reveals if `start` is unknown. */
  hiddenStart: LogBase | undefined;
  store: 'up' | 'down' | 'hung' = 'up';
  delayMs = 0;
  cachedChunksMax = Number.POSITIVE_INFINITY;
  /** The number of requests to the store. */
  requests = 0;
  readonly #source: () => PartitionStorage;
  readonly #timers: Timers;
  readonly #cached = new Set<number>();
  readonly #listeners: (() => void)[] = [];
  readonly #hung: (() => void)[] = [];

  constructor(source: () => PartitionStorage, timers: Timers) {
    this.#source = source;
    this.#timers = timers;
  }

  advanceTo(index: number): void {
    this.archivedIndex = index;
    for (const listener of this.#listeners) listener();
  }

  /** Completes the hung requests, and serves later ones. */
  recover(): void {
    this.store = 'up';
    for (const resume of this.#hung.splice(0)) resume();
  }

  verifiedThrough(through: number): number {
    return Math.min(through, this.archivedIndex);
  }

  report(firstIndex: number): ArchiveReport {
    const idle = { isUploading: false, isVerifying: false, isFailing: false };
    return { url: 'file:///archive', knownUrls: [], firstIndex, end: undefined, verified: undefined, ...idle };
  }

  onArchived(callback: () => void): void {
    this.#listeners.push(callback);
  }

  status(): ArchiveStatus {
    return {
      url: 'file:///archive',
      offset: 0,
      restorableOffset: 0,
      lagMs: 0,
      snapshotOffset: undefined,
      failure: undefined,
      failures: 0,
      uploadedBytes: 0,
    };
  }

  startBefore(base: LogBase): LogBase | undefined {
    return this.archivedIndex < base.index ? base : this.start;
  }

  async read({ from, to }: { readonly from: number; readonly to: number }): Promise<Entry[]> {
    const last = (await this.#fetchChunkOf(from)) * CHUNK_ENTRIES;
    return this.#source().read({ from, to: Math.min(to, last), bytesMax: Number.POSITIVE_INFINITY });
  }

  async indexOfOffset(offset: number): Promise<number> {
    const index = await this.#source().indexOfOffset(offset);
    assert.ok(index !== undefined);
    await this.#fetchChunkOf(index);
    return index;
  }

  async firstEntryAt({ time, to }: { readonly time: number; readonly to: number }): Promise<Entry | undefined> {
    await this.#fetchChunkOf(to);
    for (let index = (this.start?.index ?? 0) + 1; index <= to; index++) {
      const [entry] = await this.#source().read({ from: index, to: index, bytesMax: 1 });
      if (entry !== undefined && entry.timestamp >= time) return entry;
    }
    return undefined;
  }

  async newestSnapshotUpTo(index: number): Promise<ArchivedSnapshot | undefined> {
    return this.snapshots.findLast(({ info }) => info.index <= index);
  }

  async #fetchChunkOf(index: number): Promise<number> {
    const chunk = Math.ceil(index / CHUNK_ENTRIES);
    if (!this.#cached.has(chunk)) {
      this.requests++;
      if (this.store === 'hung') await new Promise<void>((resume) => this.#hung.push(resume));
      if (this.store === 'down') throw new ArchiveUnavailableError('the store refuses connections');
      if (this.delayMs > 0) await new Promise<void>((resume) => this.#timers.after(this.delayMs, resume));
      this.start ??= this.hiddenStart;
      this.#cached.add(chunk);
      for (const oldest of this.#cached) if (this.#cached.size > this.cachedChunksMax) this.#cached.delete(oldest);
    }
    if (index <= (this.start?.index ?? 0) || index > this.archivedIndex) throw new ArchiveUnavailableError(`no chunk has entry ${index}`);
    return chunk;
  }
}
