// Holds the archived objects of one partition, and checks each when it is created: the chunks are the committed log
// without a gap, and a snapshot is complete and follows its chunk. It also checks every compaction against them: no
// unarchived entry is deleted, and the named keys stay recoverable without the key index.
import type { NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import type { Chunk } from '../../log/archive/archive-types.ts';
import type { CommittedLog } from './committed-log.ts';
import type { Coverage } from './coverage.ts';
import { sameDigest } from './node-record.ts';
import type { Report } from './violation.ts';

export interface ArchivedSnapshot {
  readonly info: SnapshotInfo;
  /** The file, which has been verified against `info`. */
  readonly pieces: readonly Uint8Array[];
}

export interface ArchiveCheckerOptions {
  readonly committed: CommittedLog;
  readonly report: Report;
  readonly coverage: Coverage;
}

export class ArchiveChecker {
  /** Chunk 1 is at position 0. */
  readonly chunks: Chunk[] = [];
  /** By index. */
  readonly snapshots = new Map<number, ArchivedSnapshot>();
  readonly #options: ArchiveCheckerOptions;

  constructor(options: ArchiveCheckerOptions) {
    this.#options = options;
  }

  /** The last archived entry, or 0. */
  get lastIndex(): number {
    return this.chunks.at(-1)?.last.index ?? 0;
  }

  /** Whether a restore would have every named key: the chunks start at entry 1, or continue a snapshot. */
  get isRestorable(): boolean {
    const start = this.chunks[0]?.base.index;
    return start !== undefined && (start === 0 || [...this.snapshots.keys()].some((index) => index >= start));
  }

  addChunk(chunk: Chunk): void {
    const { committed, report, coverage } = this.#options;
    const { number, base, entries } = chunk;
    if (number !== this.chunks.length + 1 || (number > 1 && base.index !== this.lastIndex)) {
      report('archive', `chunk ${number} starts after entry ${base.index}, but chunk ${this.chunks.length} ends at ${this.lastIndex}`);
    }
    for (const [position, entry] of entries.entries()) {
      const expected = committed.entries[base.index + 1 + position];
      const isSame = expected !== undefined && sameDigest(expected, entry) && Buffer.compare(expected.payload, entry.payload) === 0;
      if (!isSame) report('archive', `entry ${entry.index} of chunk ${number} is not the committed one`);
    }
    if (number === 1 && base.index > 0) coverage.hit('archive: starts after entry 1');
    this.chunks.push(chunk);
  }

  /** `SnapshotChecker` has checked the content when the node wrote the file. */
  addSnapshot(snapshot: ArchivedSnapshot): void {
    const { report, coverage } = this.#options;
    const { index, isThin } = snapshot.info;
    if (isThin) report('archive', `the archived snapshot of entry ${index} is thin`);
    if (index > this.lastIndex) report('archive', `the snapshot of entry ${index} is archived, but the chunks end at ${this.lastIndex}`);
    coverage.hit('archive: snapshot uploaded');
    this.snapshots.set(index, snapshot);
  }

  /** Checks a compaction up to `baseIndex` by a node with this archive. `complete` has its complete snapshots. */
  compacted(node: NodeId, { baseIndex, complete }: { readonly baseIndex: number; readonly complete: readonly SnapshotInfo[] }): void {
    const { report, coverage } = this.#options;
    if (baseIndex > this.lastIndex) {
      report('retention', `the log of ${node} is compacted up to entry ${baseIndex}, but the archive ends at ${this.lastIndex}`);
    }
    if (complete.some(({ index }) => index >= baseIndex)) return;
    coverage.hit('archive: compacted past the last complete snapshot');
    if (!this.isRestorable) {
      report('retention', `${node} compacts up to entry ${baseIndex} without a complete snapshot, but the archive cannot be restored`);
    }
  }
}
