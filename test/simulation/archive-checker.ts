// Checks each object of one partition when it is archived: the chunks are the committed log without a gap, and a
// snapshot is complete and follows its chunk. It also checks every compaction: each deleted entry has recently been
// read back, and the named keys stay recoverable without the key index.
import type { NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import type { Chunk } from '../../log/archive/archive-types.ts';
import { ArchivedObjects, type StoredChunk, type StoredSnapshot } from './archived-objects.ts';
import type { CommittedLog } from './committed-log.ts';
import type { Coverage } from './coverage.ts';
import { sameDigest } from './node-record.ts';
import type { Scheduler } from './scheduler.ts';
import type { Report } from './violation.ts';

/** A verification is valid for a minute, and for another one on a peer that has accepted it. Timers also drift. */
const READ_VALID_MS = 150_000;

export interface ArchiveCheckerOptions {
  readonly committed: CommittedLog;
  readonly scheduler: Scheduler;
  readonly report: Report;
  readonly coverage: Coverage;
}

export interface Compaction {
  /** The deleted entries. */
  readonly from: number;
  readonly to: number;
  /** The node's complete snapshots. */
  readonly complete: readonly SnapshotInfo[];
}

export class ArchiveChecker {
  readonly objects = new ArchivedObjects();
  /** Whether the store has ever lost or hidden data. Until then, the objects must be in order at every moment. */
  isDamaged = false;
  readonly #options: ArchiveCheckerOptions;
  /** The index before each chunk 1 that was uploaded. There are several only if that chunk was lost. */
  readonly #starts: number[] = [];
  #newestSnapshotIndex = Number.NEGATIVE_INFINITY;
  /** By index: when a node last read the entry from an intact chunk. */
  readonly #readAt = new Map<number, number>();

  constructor(options: ArchiveCheckerOptions) {
    this.#options = options;
  }

  /** The last entry of the newest chunk, or 0. */
  get lastIndex(): number {
    return this.objects.newest?.chunk.last.index ?? 0;
  }

  /** Whether chunk 1 was lost, and uploaded again with another start. */
  get hasMovedStart(): boolean {
    return new Set(this.#starts).size > 1;
  }

  /** Creates or replaces a chunk. `stored` is what the store keeps of it. */
  addChunk(chunk: Chunk, stored: StoredChunk | undefined): void {
    const { committed, report, coverage } = this.#options;
    const { number, base, entries } = chunk;
    const lastNumber = this.objects.lastNumber();
    if (!this.isDamaged && (number !== lastNumber + 1 || (number > 1 && base.index !== this.lastIndex))) {
      report('archive', `chunk ${number} starts after entry ${base.index}, but chunk ${lastNumber} ends at ${this.lastIndex}`);
    }
    for (const [position, entry] of entries.entries()) {
      const expected = committed.entries[base.index + 1 + position];
      const isSame = expected !== undefined && sameDigest(expected, entry) && Buffer.compare(expected.payload, entry.payload) === 0;
      if (!isSame) report('archive', `entry ${entry.index} of chunk ${number} is not the committed one`);
    }
    if (number === 1) this.#starts.push(base.index);
    if (number === 1 && base.index > 0) coverage.hit('archive: starts after entry 1');
    if (stored !== undefined) this.objects.chunks.set(number, stored);
  }

  /** `SnapshotChecker` has checked the content when the node wrote the file. `stored` is what the store keeps of it. */
  addSnapshot({ index, isThin }: SnapshotInfo, stored: StoredSnapshot | undefined): void {
    const { report, coverage } = this.#options;
    if (isThin) report('archive', `the archived snapshot of entry ${index} is thin`);
    if (!this.isDamaged && index > this.lastIndex)
      report('archive', `the snapshot of entry ${index} is archived, but the chunks end at ${this.lastIndex}`);
    coverage.hit('archive: snapshot uploaded');
    if (stored === undefined) return;
    this.objects.snapshots.set(index, stored);
    if (stored.corruption === undefined) this.#newestSnapshotIndex = Math.max(this.#newestSnapshotIndex, index);
  }

  /** Called when the store returns an intact chunk. */
  chunkRead({ entries }: Chunk): void {
    for (const { index } of entries) this.#readAt.set(index, this.#options.scheduler.now);
  }

  /** Checks a compaction by a node with this archive. */
  compacted(node: NodeId, { from, to, complete }: Compaction): void {
    const { scheduler, report, coverage } = this.#options;
    if (!this.isDamaged && to > this.lastIndex) {
      report('retention', `the log of ${node} is compacted up to entry ${to}, but the archive ends at ${this.lastIndex}`);
    }
    for (let index = Math.max(from, ...this.#starts.map((start) => start + 1)); index <= to; index++) {
      if (scheduler.now - (this.#readAt.get(index) ?? Number.NEGATIVE_INFINITY) > READ_VALID_MS)
        report('retention', `${node} deletes entry ${index}, which no node has recently read from an intact chunk`);
    }
    if (complete.some(({ index }) => index >= to)) return;
    coverage.hit('archive: compacted past the last complete snapshot');
    // Objects that were lost afterwards count, because a node learns of that only at a later audit.
    if (!this.#starts.some((start) => start === 0 || this.#newestSnapshotIndex >= start)) {
      report('retention', `${node} compacts up to entry ${to} without a complete snapshot, but the archive cannot be restored`);
    }
  }
}
