// Reads every object of a partition, and reports all that are missing, damaged, or off the digest chain, and the
// snapshots in cold storage.
import type { LogBase, SnapshotInfo } from '../../../consensus/vocabulary/types.ts';
import type { HistoryGap } from '../../backup/generations.ts';
import { unmetGoal } from '../../backup/save-goal.ts';
import { baseOf, logEndAfter } from '../../format/log-end.ts';
import type { Archive, Chunk } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import { objectName, SNAPSHOTS } from '../numbered-objects.ts';
import { ChunkWalk, isUnusableSnapshot, readAhead, UnusableChunkError } from './chunk-walk.ts';

export interface ArchiveFinding {
  /** The URL of the object. */
  readonly object: string;
  /** Includes the name of the object. */
  readonly what: string;
}

export interface PartitionCheck {
  readonly partition: number;
  readonly chunks: number;
  readonly snapshots: number;
  /** The size of the intact objects. */
  readonly bytes: number;
  /** The size of the newest snapshot and the chunks after it. */
  readonly restoreBytes: number;
  readonly findings: readonly ArchiveFinding[];
  /** The transactions between a restored cluster's source and the first chunk. A restore does not need them. */
  readonly gap: HistoryGap | undefined;
}

export interface KnownGoals {
  /** The goal offset of each partition, as it was read earlier. By default, the current goals apply. */
  readonly goals?: readonly number[];
}

/** `onProgress` gets the size of what was read, and may throw to cancel. Throws `ArchiveError` if the store fails. */
export async function checkPartition(
  archive: Archive,
  partition: number,
  onProgress: (bytes: number) => void,
  { goals }: KnownGoals = {},
): Promise<PartitionCheck> {
  const goalOffset = goals?.[partition - 1] ?? (await archive.partition(partition).goalOffset());
  // A snapshot is uploaded after its chunk, so in this order of listings a growing archive is consistent.
  const indexes = new Set<number>();
  for await (const index of archive.partition(partition).snapshotIndexes()) indexes.add(index);
  const walk = await ChunkWalk.open(archive, partition);
  let bytes = 0;
  const onBytes = (count: number): void => {
    bytes += count;
    onProgress(count);
  };
  let newestBytes = 0;
  const [earlier] = archive.identity.earlier;
  const through = earlier?.through[partition - 1];
  const { findings, positions, tailBytes, start } = await checkChunks(walk, { partition, goalOffset, indexes, onBytes });
  if (start !== undefined && start.index === through?.index && !isSamePosition(start, through)) {
    const { object, message } = walk.unusable(1, `does not continue the earlier archive ${earlier?.url}`);
    findings.push({ object, what: message });
  }
  // A previous archive of the same cluster continues beyond `through`, so only its own objects show where it ends.
  const isSource = earlier?.cluster !== archive.identity.cluster;
  const hasGap = isSource && start !== undefined && through !== undefined && through.nextOffset < start.nextOffset;
  const gap = hasGap ? { partition, fromOffset: through.nextOffset, toOffset: start.nextOffset - 1 } : undefined;
  for (const index of [...indexes].reverse()) {
    const object = `${archive.url}/${objectName(SNAPSHOTS, { partition, number: index })}`;
    try {
      const info = await readSnapshot(archive, { partition, index, onBytes });
      newestBytes = info?.bytes ?? 0;
      const position = positions.get(index);
      if (info === undefined) findings.push({ object, what: `${object} is missing` });
      else if (position !== undefined && !isSamePosition(position, info))
        findings.push({ object, what: `${object} does not match the chain digest of the log` });
    } catch (error) {
      if (!isUnusableSnapshot(error)) throw error;
      findings.push({ object, what: error.message });
    }
  }
  return { partition, chunks: walk.lastNumber, snapshots: indexes.size, bytes, restoreBytes: newestBytes + tailBytes, findings, gap };
}

interface ChunksInput {
  readonly partition: number;
  readonly goalOffset: number;
  /** The indexes of the snapshots, newest first. */
  readonly indexes: ReadonlySet<number>;
  readonly onBytes: (bytes: number) => void;
}

interface ChunksCheck {
  readonly findings: ArchiveFinding[];
  /** The state of the log at each requested index that a readable chunk contains. */
  readonly positions: ReadonlyMap<number, LogBase>;
  readonly tailBytes: number;
  /** The base of chunk 1, if it is readable. */
  readonly start: LogBase | undefined;
}

async function checkChunks(walk: ChunkWalk, { partition, goalOffset, indexes, onBytes }: ChunksInput): Promise<ChunksCheck> {
  const errors: UnusableChunkError[] = [];
  const positions = new Map<number, LogBase>();
  const read = (number: number) =>
    walk.chunk(number).catch((error: unknown) => {
      if (error instanceof UnusableChunkError) return error;
      throw error;
    });
  const [newestIndex = 0] = indexes;
  let tailBytes = 0;
  let start: LogBase | undefined;
  let previous: Chunk | undefined;
  for await (const chunk of readAhead({ from: 1, to: walk.lastNumber }, read)) {
    if (chunk instanceof UnusableChunkError) {
      errors.push(chunk);
      previous = undefined;
      continue;
    }
    if (previous !== undefined && !isSamePosition(chunk.base, previous.last))
      errors.push(walk.unusable(chunk.number, `does not continue chunk ${previous.number}`));
    if (chunk.number === 1) start = chunk.base;
    if (indexes.has(chunk.base.index)) positions.set(chunk.base.index, chunk.base);
    for (const entry of chunk.entries) if (indexes.has(entry.index)) positions.set(entry.index, baseOf(logEndAfter(entry)));
    previous = chunk;
    if (chunk.last.index > newestIndex) tailBytes += chunk.bytes;
    onBytes(chunk.bytes);
  }
  // Every partition of a cluster has entries, even if it has no transactions.
  if (walk.lastNumber === 0) errors.push(walk.unusable(1, 'is missing: the partition has no archived log'));
  const unmet = previous && unmetGoal({ partition, last: previous.last }, goalOffset);
  if (previous !== undefined && newestIndex > previous.last.index)
    errors.push(walk.unusable(previous.number + 1, 'is missing: the archive has a later snapshot'));
  else if (unmet !== undefined)
    errors.push(walk.unusable(walk.lastNumber + 1, `is missing, so the archive is incomplete: ${unmet}. Let it finish, or run it again`));
  return { findings: errors.map(({ object, message }) => ({ object, what: message })), positions, tailBytes, start };
}

async function readSnapshot(
  archive: Archive,
  { partition, index, onBytes }: { readonly partition: number; readonly index: number; readonly onBytes: (bytes: number) => void },
): Promise<SnapshotInfo | undefined> {
  const info = await archive.partition(partition).snapshotInfo(index);
  if (info !== undefined) for await (const piece of archive.partition(partition).snapshotBytes(info)) onBytes(piece.length);
  return info;
}
