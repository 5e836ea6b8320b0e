// The objects of one partition in a simulated store, and what a restore could recover from them. It is independent of
// the archiver, whose reports are compared with it.
import type { SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import type { Chunk } from '../../log/archive/archive-types.ts';

/** The part of an object that is corrupt. With `body`, its first bytes still describe it. */
export type Corruption = 'head' | 'body';

export interface StoredChunk {
  readonly chunk: Chunk;
  corruption?: Corruption;
}

export interface StoredSnapshot {
  readonly info: SnapshotInfo;
  /** The file, which has been verified against `info`. */
  readonly pieces: readonly Uint8Array[];
  corruption?: Corruption;
  /** Whether any node has read the whole file. */
  isRead?: true;
}

/** Intact chunks with consecutive numbers, of which each continues the previous one. */
export interface ChunkRun {
  readonly first: Chunk;
  last: Chunk;
}

export class ArchivedObjects {
  /** By number. */
  readonly chunks = new Map<number, StoredChunk>();
  /** By index. */
  readonly snapshots = new Map<number, StoredSnapshot>();
  /** The derived objects, by number. A restore does not depend on them. */
  readonly packs = new Map<number, Uint8Array>();
  readonly balances = new Map<number, Uint8Array>();

  lastNumber(numberMax = Number.POSITIVE_INFINITY): number {
    return Math.max(0, ...[...this.chunks.keys()].filter((number) => number <= numberMax));
  }

  /** The chunk with the highest number, even if it is corrupt. */
  get newest(): StoredChunk | undefined {
    return this.chunks.get(this.lastNumber());
  }

  /** Oldest first. */
  runs(): ChunkRun[] {
    const runs: ChunkRun[] = [];
    const intact = [...this.chunks.values()].flatMap(({ chunk, corruption }) => (corruption === undefined ? [chunk] : []));
    for (const chunk of intact.sort((left, right) => left.number - right.number)) {
      const run = runs.at(-1);
      if (run?.last.number === chunk.number - 1 && run.last.last.index === chunk.base.index) run.last = chunk;
      else runs.push({ first: chunk, last: chunk });
    }
    return runs;
  }

  /** The last offset that a restore reaches from entry 1 or from an intact snapshot. `undefined` if it has neither. */
  restorableOffset(): number | undefined {
    const snapshots = [...this.snapshots.values()].flatMap(({ info, corruption }) => (corruption === undefined ? [info] : []));
    const hasBase = ({ first, last }: ChunkRun) =>
      first.base.index === 0 || snapshots.some(({ index }) => first.base.index <= index && index <= last.last.index);
    const ends = [...snapshots, ...this.runs().flatMap((run) => (hasBase(run) ? [run.last.last] : []))];
    return ends.length === 0 ? undefined : Math.max(...ends.map(({ nextOffset }) => nextOffset - 1));
  }
}
