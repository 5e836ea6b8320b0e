// Creates a node's data directory from a backup or an archive: the same entries under a new incarnation, the base
// snapshot, and a marker that identifies the history. An interrupted restore can be resumed. A node does not start on
// the directory until the restore is complete.

import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import type { SnapshotRecord, SnapshotStore } from '../../consensus/ports/snapshot-store.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import { type DataDirectory, type DataDirectoryOptions, openDataDirectory } from '../data-directory.ts';
import { asLogError } from '../format/errors.ts';
import { endOf, isSameEnd } from '../format/log-end.ts';
import { encodeAncestry, writeAncestry } from '../identity/ancestry-file.ts';
import { writeRestoredFrom } from '../identity/backup-markers-file.ts';
import { ChainMismatchError, EntryAppender } from './appender.ts';
import type { HistorySource, PartitionSource, SnapshotSource } from './history-source.ts';
import { historyDigest } from './manifest.ts';
import { backupDamaged } from './reading.ts';

export interface RestoreTarget extends Omit<DataDirectoryOptions, 'purpose'> {
  /** An absolute path that is absent, empty, or left by an earlier attempt. The caller holds the lock. */
  readonly path: string;
  /** The key index, whose cluster format is raised to match the directory's. */
  readonly keyIndex?: Pick<DataDirectory, 'raiseFormat'>;
  /** The new cluster starts paused. */
  readonly isPaused?: boolean | undefined;
  /** The new cluster is a drill. */
  readonly isDrill?: boolean | undefined;
}

/** Throwing from either callback stops the restore, which can be resumed later. */
export interface RestoreObserver {
  /** Called with the number of snapshot and payload bytes restored since the previous call. */
  readonly onProgress: (bytes: number) => void;
  /** Called with the records of a partition's base snapshot once it is stored, before the partition's entries. */
  readonly onSnapshot?: (partition: PartitionSource, records: AsyncIterable<SnapshotRecord>) => Promise<void>;
  /** Called with every restored entry in order. A resumed restore skips the entries that already exist. */
  readonly onEntry?: (partition: number, entry: Entry) => Promise<void>;
}

/**
 * Restores all partitions. The directory is complete and durable when the promise resolves. Throws `CORRUPT` if the
 * backup is corrupt, `WRONG_NODE` if the directory holds other data, and log errors.
 */
export async function restoreBackup(source: HistorySource, target: RestoreTarget, observer: RestoreObserver): Promise<void> {
  const digest = historyDigest(source);
  const directory = await openDataDirectory({ ...target, purpose: { kind: 'restore', digest } });
  try {
    await directory.raiseFormat(source.clusterFormat);
    for (const partition of source.partitions) await restorePartition(source, { directory, partition, observer });
    await target.keyIndex?.raiseFormat(directory.format);
  } finally {
    await directory.close();
  }
  try {
    const owner = { restoredFrom: digest, partitions: source.partitions.length };
    await writeAncestry(target.disk, target.path, encodeAncestry(source.restoredAncestry, owner));
    await writeRestoredFrom(target.disk, target.path, { digest, isComplete: true, isPaused: target.isPaused, isDrill: target.isDrill });
  } catch (error) {
    throw asLogError('cannot complete the restored directory', target.path, error);
  }
}

interface PartitionTarget {
  readonly directory: DataDirectory;
  readonly partition: PartitionSource;
  readonly observer: RestoreObserver;
}

async function restorePartition(source: HistorySource, { directory, partition, observer }: PartitionTarget): Promise<void> {
  const { base, last } = partition;
  const storage = await directory.openPartition(partition.partition);
  if (base.index > 0) {
    const snapshots = await directory.openSnapshots(partition.partition);
    await restoreSnapshot({ partition, snapshots, observer });
    if (storage.base.index < base.index) await storage.reset(base);
    await observer.onSnapshot?.(partition, snapshots.read(base.index));
  }
  if (storage.hardState.term < last.term) await storage.saveHardState({ term: last.term, votedFor: undefined });
  await restoreEntries(source, { directory, partition, storage, observer });
}

async function restoreSnapshot(target: {
  readonly partition: PartitionSource;
  readonly snapshots: SnapshotStore;
  readonly observer: RestoreObserver;
}): Promise<void> {
  const { partition, snapshots, observer } = target;
  if (snapshots.list().some(({ index }) => index === partition.base.index)) return;
  await receiveSnapshot(snapshots, await partition.snapshot(), observer.onProgress);
}

/** Copies a snapshot into a store, and resumes an earlier attempt. Throws `CORRUPT`, and the errors of the source. */
export async function receiveSnapshot(
  snapshots: SnapshotStore,
  snapshot: SnapshotSource,
  onProgress: (bytes: number) => void,
): Promise<void> {
  const { location, info } = snapshot;
  const receiver = await snapshots.receive(info);
  try {
    let position = receiver.received;
    onProgress(position);
    for await (const chunk of snapshot.bytes(position)) {
      await receiver.write(position, chunk);
      position += chunk.length;
      onProgress(chunk.length);
    }
    if (position < info.bytes) throw backupDamaged('the snapshot is truncated', { file: location, position });
    await receiver.finish();
  } finally {
    await receiver.close();
  }
}

async function restoreEntries(source: HistorySource, target: PartitionTarget & { readonly storage: PartitionStorage }): Promise<void> {
  const { partition, storage, observer } = target;
  const appender = await EntryAppender.open(storage);
  try {
    if (storage.lastIndex < partition.last.index) {
      for await (const entry of partition.entries(storage.lastIndex + 1)) {
        await appender.add(entry);
        await observer.onEntry?.(partition.partition, entry);
        observer.onProgress(entry.payload.length);
      }
      await appender.flush();
    }
  } catch (error) {
    if (!(error instanceof ChainMismatchError)) throw error;
    throw backupDamaged(error.message, { file: source.location, index: error.index }, error);
  }
  assert(isSameEnd(appender.end, endOf(partition.last)), 'the restored log ends where the manifest does');
}
