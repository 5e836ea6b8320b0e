// Downloads the newest usable snapshot of each partition of an archive, and the entries after it, into a temporary data
// directory. `backup save --from-data` then treats that directory as it treats a backup. Unlike a restore, this keeps
// the trailing entries without transactions, and stops at an unusable chunk instead of failing.

import type { Disk } from '../../../consensus/ports/disk.ts';
import type { PartitionStorage } from '../../../consensus/ports/partition-storage.ts';
import type { SnapshotStore } from '../../../consensus/ports/snapshot-store.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { ChainMismatchError, EntryAppender, lastOf } from '../../backup/appender.ts';
import type { PartitionRange } from '../../backup/manifest.ts';
import { receiveSnapshot } from '../../backup/restoring.ts';
import { SalvagedDirectory } from '../../backup/salvaged-directory.ts';
import { BACKUP_NODE } from '../../backup/saving.ts';
import { type DataDirectory, openDataDirectory } from '../../data-directory.ts';
import { ancestryField } from '../../format/ancestry.ts';
import { baseOf, logEndAfter } from '../../format/log-end.ts';
import { restoreKindOf } from '../../format/restore-kind.ts';
import type { Archive } from '../archive-types.ts';
import { type ChunkWalk, UnusableChunkError, unlessUnusable } from './chunk-walk.ts';
import { PACKED_BEYOND_CHUNKS } from './derived-check.ts';
import { DamagedSnapshotError, fallbackNote, type NewestPlan, planNewest } from './partition-plan.ts';

const DATA = 'data';

export interface StagingOptions {
  readonly disk: Disk;
  /** An existing directory, which the caller removes afterwards. */
  readonly path: string;
  /** Called with the number of bytes downloaded since the previous call. Throwing cancels the download. */
  readonly onProgress: (partition: number, bytes: number) => void;
  /** Reports a snapshot that is passed over. */
  readonly onNote: (text: string) => void;
}

export interface StagedPartition extends PartitionRange {
  /** The archive proves that the log is committed up to this index. It exceeds `last.index` only if there is damage. */
  readonly committedIndex: number;
  /** The last position whose digest the archive has, including later chunks, packs and unusable snapshots. */
  readonly lastReadable: LogBase;
  /** Like `committedIndex`, without the entries that only a pack has, which no read can use. */
  readonly archivedIndex: number;
  /** Why the entries after `last` could not be downloaded. It names the object. */
  readonly damage: string | undefined;
}

export interface StagedArchive {
  /** Its `path` is the URL of the archive. The caller closes it. */
  readonly directory: SalvagedDirectory;
  readonly partitions: readonly StagedPartition[];
}

/** Throws `ArchiveError` if the store fails, and `LogError` if the disk does. */
export async function stageArchive(archive: Archive, options: StagingOptions): Promise<StagedArchive> {
  const { disk, path } = options;
  const { cluster, limits } = archive.identity;
  const purpose = { kind: 'backup', cluster } as const;
  const newIncarnation = (): string => '0'.repeat(32);
  const target = await openDataDirectory({ disk, path: `${path}/${DATA}`, nodeId: BACKUP_NODE, newIncarnation, purpose });
  const partitions: StagedPartition[] = [];
  const goal: number[] = [];
  try {
    for (let partition = 1; partition <= archive.identity.partitions; partition++) {
      const onProgress = (bytes: number): void => options.onProgress(partition, bytes);
      goal.push(await archive.partition(partition).goalOffset());
      partitions.push(await stagePartition(archive, { target, partition, onProgress, onNote: options.onNote }));
    }
  } finally {
    await target.close();
  }
  // The manifest is not written, so that a directory left by a killed command cannot be mistaken for a backup.
  const described = partitions.map(({ partition, base, last }) => ({ partition, base, last, files: [], state: undefined }));
  const manifest = {
    savedAt: 0,
    clusterFormat: await archive.clusterFormat(),
    cluster,
    limits,
    data: DATA,
    partitions: described,
    ...ancestryField(archive.identity.ancestry),
    ...restoreKindOf(archive.identity),
  };
  return { directory: await SalvagedDirectory.ofBackup({ disk, path, manifest }, archive.url, goal), partitions };
}

interface PartitionStaging extends Pick<StagingOptions, 'onNote'> {
  readonly onProgress: (bytes: number) => void;
  readonly target: DataDirectory;
  readonly partition: number;
}

async function stagePartition(archive: Archive, staging: PartitionStaging): Promise<StagedPartition> {
  const { target, partition, onProgress } = staging;
  const storage = await target.openPartition(partition);
  const { walk, newestIndex, packed, base, newestDescribed } = await stageSnapshot(archive, {
    ...staging,
    snapshots: await target.openSnapshots(partition),
  });
  if (base !== undefined) await startAfter(storage, base);
  const problem = await stageEntries(walk, { storage, onProgress, url: archive.url });
  const last = await lastOf(storage);
  const range = { partition, base: storage.base, last };
  if (problem === undefined && Math.max(newestIndex, packed.index) <= last.index)
    return { ...range, archivedIndex: last.index, committedIndex: last.index, lastReadable: last, damage: undefined };
  const evidence = newestIndex > last.index ? 'is missing: the archive has a later snapshot' : PACKED_BEYOND_CHUNKS;
  const damage = problem ?? walk.unusable(walk.lastNumber + 1, evidence).message;
  const { committedIndex, lastReadable } = await endBeyond(walk, last);
  const archivedIndex = Math.max(newestIndex, committedIndex);
  const known = [lastReadable, packed, (await newestDescribed()) ?? lastReadable];
  const lastKnown = known.reduce((latest, position) => (position.index > latest.index ? position : latest));
  return { ...range, archivedIndex, committedIndex: Math.max(archivedIndex, packed.index), lastReadable: lastKnown, damage };
}

/** Damage inside a snapshot shows only during its download. An older snapshot is then used. */
async function stageSnapshot(
  archive: Archive,
  { partition, snapshots, onProgress, onNote }: PartitionStaging & { readonly snapshots: SnapshotStore },
): Promise<Omit<NewestPlan, 'snapshot'> & { readonly base: LogBase | undefined }> {
  const damaged = new Set<string>();
  for (;;) {
    const { snapshot, ...plan } = await planNewest(archive, partition, { damaged, onNote });
    try {
      if (snapshot !== undefined) await receiveSnapshot(snapshots, snapshot, onProgress);
      return { ...plan, base: snapshot?.info };
    } catch (error) {
      if (!(error instanceof DamagedSnapshotError)) throw error;
      damaged.add(error.object);
      onNote(fallbackNote(error.message));
    }
  }
}

async function startAfter(storage: PartitionStorage, { index, term, nextOffset, digest }: LogBase): Promise<void> {
  await storage.saveHardState({ term, votedFor: undefined });
  await storage.reset({ index, term, nextOffset, digest });
}

/** Appends the entries after the base of `storage`. Returns the problem if it stopped before the last chunk. */
async function stageEntries(
  walk: ChunkWalk,
  { storage, onProgress, url }: Pick<PartitionStaging, 'onProgress'> & { readonly storage: PartitionStorage; readonly url: string },
): Promise<string | undefined> {
  let appender = await EntryAppender.open(storage);
  let problem: string | undefined;
  try {
    for await (const entry of walk.entriesAfter(storage.base)) {
      if (appender.end.lastIndex === 0 && entry.index > 1) {
        // Without a snapshot, the entries can still continue one in a data directory. A chunk does not record the term
        // of its base, so the first entry becomes the base.
        await startAfter(storage, baseOf(logEndAfter(entry)));
        appender = await EntryAppender.open(storage);
      } else await appender.add(entry);
      onProgress(entry.payload.length);
    }
  } catch (error) {
    if (error instanceof UnusableChunkError) problem = error.message;
    else if (error instanceof ChainMismatchError) problem = `the log in ${url} does not continue its snapshot: ${error.message}`;
    else throw error;
  }
  await appender.flush();
  return problem;
}

/** What is known about the end of the archive, given that the chunks after `last` are not all usable. */
async function endBeyond(walk: ChunkWalk, last: LogBase): Promise<Pick<StagedPartition, 'committedIndex' | 'lastReadable'>> {
  const { before: newest } = await walk.search(() => true);
  if (newest === undefined) return { committedIndex: last.index + 1, lastReadable: last };
  const end = await unlessUnusable(walk.chunk(newest.number));
  // Every chunk has at least one entry, including the unreadable ones at the end.
  const committedIndex = (end?.last.index ?? newest.base.index + 1) + walk.lastNumber - newest.number;
  return { committedIndex, lastReadable: end?.last ?? newest.base };
}
