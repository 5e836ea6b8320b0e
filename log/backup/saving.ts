// Creates or extends a backup from a running cluster. Entries are appended to the log of a data directory that
// belongs to no node, so a crash leaves a valid log and the next save resumes at its end. The manifest is written last;
// until then the previous one stays valid. A save never deletes history. See RECOVERY.md ("Backups").

import { type ClusterFormat, highestFormat, isClusterFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import type { SnapshotStore } from '../../consensus/ports/snapshot-store.ts';
import { BACKUP_IDLE_ROUNDS_MAX } from '../../consensus/vocabulary/limits.ts';
import type { ClusterLimits, Entry, LogBase, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { type DataDirectory, openDataDirectory } from '../data-directory.ts';
import { removeIfExists } from '../disk/small-file.ts';
import { type Ancestry, ancestryField, mergeAncestries } from '../format/ancestry.ts';
import { equalBytes } from '../format/bytes.ts';
import { hasCode, LogError } from '../format/errors.ts';
import { endOf, isSameEnd } from '../format/log-end.ts';
import { type RestoreKind, restoreKindOf } from '../format/restore-kind.ts';
import { ChainMismatchError, EntryAppender, lastOf } from './appender.ts';
import { filesOf, type PartitionToDescribe } from './describing.ts';
import { dataName, earlierManifestName, generationOf, prepareGenerations } from './generations.ts';
import {
  type BackedUpPartition,
  type BackupManifest,
  type FromData,
  MANIFEST_FILE,
  readManifest,
  type StateMark,
  writeManifest,
} from './manifest.ts';
import { backupDamaged } from './reading.ts';
import { GOAL_FILE, writeGoal } from './save-goal.ts';
import { type SnapshotCopy, type SnapshotSource, type WaitingForSnapshot, withStartingSnapshot } from './starting-snapshot.ts';

/** The node id in the data directory of a backup. */
export const BACKUP_NODE = 'backup' as NodeId;
/** Maximum new generations per save. Each stores a snapshot, so unbounded retries could fill the disk. */
const NEW_GENERATIONS_MAX = 3;

/** The cluster has compacted the requested entries. */
export class CompactedError extends Error {
  override readonly name = 'CompactedError';
  /** The first entry that the cluster still has, if it reported that. */
  readonly firstIndex: number | undefined;

  constructor(message: string, options: { readonly firstIndex?: number | undefined; readonly cause?: unknown } = {}) {
    super(message, { cause: options.cause });
    this.firstIndex = options.firstIndex;
  }
}

export interface SaveGoal {
  readonly offset: number;
  readonly index: number;
}

/** A running cluster, or the data directories of a stopped one. Calls reject if no node responds in time. */
export interface ClusterSource extends SnapshotSource, RestoreKind {
  readonly cluster: string;
  readonly limits: ClusterLimits;
  readonly partitions: number;
  /** The offset and index that the save must reach. They cover at least everything acknowledged before the call. */
  goal(partition: number): Promise<SaveGoal>;
  /** Yields the entries from `from` that some node has applied, possibly none. Rejects with `CompactedError`. */
  entries(partition: number, from: number): AsyncIterable<readonly Entry[]>;
  /** The lowest first index of the nodes' local logs, 1 by default. Earlier entries may be served from an archive. */
  localFirstIndex?(partition: number): Promise<number>;
  /** The cluster format, 1 by default. Queried before and after the entries, in case an upgrade is finalized. */
  format?(): Promise<number>;
  /** Empty by default. */
  ancestry?(): Promise<Ancestry>;
  fetch(partition: number, wanted: { readonly node: string; readonly index: number; readonly position: number }): AsyncIterable<Uint8Array>;
  /** Only for a source that never grows: the partition's exact end, and how much of it is known to be committed. */
  finalState?(partition: number): Promise<{ readonly last: LogBase; readonly fromData: FromData }>;
  /** The archive that holds the history before these partitions, for the manifest. */
  archiveBefore?(partitions: readonly BackedUpPartition[]): Promise<BackupManifest['archive']>;
  /** The archive to which the cluster writes, for the manifest. */
  ownArchive?(partitions: readonly BackedUpPartition[]): Promise<BackupManifest['ownArchive']>;
}

export type SaveEvent =
  /** The save of a partition has started. `transactions` is the number that the backup already has. */
  | { readonly kind: 'found'; readonly partition: number; readonly transactions: number }
  | { readonly kind: 'added'; readonly partition: number; readonly transactions: number }
  /** The cluster has compacted the start of the log, so the backup starts with this snapshot. */
  | { readonly kind: 'begins-with-snapshot'; readonly partition: number; readonly index: number; readonly offset: number }
  | WaitingForSnapshot
  /** The cluster has compacted the log up to `offset`, so a new archive starts after it. */
  | { readonly kind: 'begins-later'; readonly partition: number; readonly offset: number }
  /** The cluster has lost these offsets, so an archive has a hole there. */
  | { readonly kind: 'omitted'; readonly partition: number; readonly fromOffset: number; readonly toOffset: number }
  /** The cluster has compacted entries that the backup lacks. Generation `kept` is closed and a new one starts. */
  | { readonly kind: 'new-generation'; readonly kept: string }
  /** An earlier generation has no manifest, and is too damaged for one to be written. Its files are kept. */
  | { readonly kind: 'unreadable-generation'; readonly kept: string; readonly why: string }
  /** An archived snapshot cannot be read. A save may report the same one several times. */
  | { readonly kind: 'cold-snapshot'; readonly partition: number; readonly problem: string }
  | { readonly kind: 'states-differ'; readonly partition: number; readonly index: number };

export interface SaveOptions {
  readonly disk: Disk;
  /** The absolute path of the backup. Its parent must exist. */
  readonly path: string;
  readonly source: ClusterSource;
  readonly newIncarnation: () => string;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Locks a data directory against other processes, and returns a function that unlocks it. Throws `LOCKED`. */
  readonly lock: (dataPath: string) => Promise<() => Promise<void>>;
  /** Waits briefly before the cluster is polled again. Rejects if the save is cancelled. */
  readonly pause: () => Promise<void>;
  readonly onEvent: (event: SaveEvent) => void;
  readonly segmentBytes?: number;
  readonly firstSegmentBytes?: number;
}

/**
 * Saves everything that was acknowledged before the call, and returns the manifest. Throws `WRONG_CLUSTER`, `CORRUPT`,
 * `VERSION`, and errors of the disk and the source.
 */
export async function saveBackup(options: SaveOptions): Promise<BackupManifest> {
  const { disk, path, source, onEvent } = options;
  // Transactions acknowledged from now on may be missing.
  const savedAt = options.now();
  await knownFormatOf(source, path);
  const generations = await prepareGenerations(disk, path);
  const previous = await readManifest(disk, path);
  if (previous !== undefined && previous.cluster !== source.cluster) throw otherCluster(path, previous.cluster, source.cluster);
  if (source.finalState === undefined && previous?.partitions.some(({ fromData }) => fromData !== undefined))
    throw savedFromDirectoriesError(path);
  const numbers = Array.from({ length: source.partitions }, (_, at) => at + 1);
  const goals = await Promise.all(numbers.map((partition) => source.goal(partition)));
  const newest = Math.max(1, ...generations, previous === undefined ? 1 : generationOf(previous.data));
  for (const generation of generations) if (generation < newest) await adoptGeneration(options, { data: dataName(generation), previous });
  for (let generation = newest; generation <= newest + NEW_GENERATIONS_MAX; generation++) {
    const data = dataName(generation);
    const { manifest, isComplete } = await fillGeneration(options, { data, previous, goals });
    if (isComplete) {
      const complete = { ...manifest, savedAt };
      await writeManifest(disk, path, complete);
      // An interrupted save may have closed this generation while the only node with the missing entries was down.
      await removeIfExists(disk, `${path}/${earlierManifestName(data)}`);
      await removeIfExists(disk, `${path}/${GOAL_FILE}`);
      return complete;
    }
    // This must be durable before the next data directory exists: see `earlierManifestName`.
    await writeManifest(disk, path, manifest, earlierManifestName(data));
    onEvent({ kind: 'new-generation', kept: data });
  }
  throw new LogError('UNFINISHED', {
    what: 'the cluster compacts its log faster than the backup can read it',
    next: 'Everything that was saved is kept. Raise storage.retention, then save again.',
    location: { file: path },
  });
}

/** Writes the manifest of an earlier generation that lacks one because a save before 0.2.0 was interrupted. */
async function adoptGeneration(options: SaveOptions, { data, previous }: Omit<GenerationInput, 'goals'>): Promise<void> {
  const { disk, path, onEvent } = options;
  const name = earlierManifestName(data);
  if ((await disk.list(path)).includes(name)) return;
  let manifest = previous?.data === data ? previous : undefined;
  try {
    ({ manifest } = await fillGeneration(options, { data, previous, goals: [] }));
  } catch (error) {
    // A version before 0.2.0 that was interrupted while deleting the generation may have removed its marker file.
    if (!(error instanceof LogError) || (error.code !== 'CORRUPT' && error.code !== 'WRONG_CLUSTER')) throw error;
    if (manifest === undefined) onEvent({ kind: 'unreadable-generation', kept: data, why: error.what });
  }
  if (manifest !== undefined) await writeManifest(disk, path, manifest, name);
}

interface GenerationInput {
  /** Name of the data directory. */
  readonly data: string;
  readonly previous: BackupManifest | undefined;
  /** Indexed by partition - 1. A partition without a goal is listed in the manifest, but nothing is copied. */
  readonly goals: readonly SaveGoal[];
}

interface GenerationResult {
  /** Describes everything in the data directory, including what interrupted saves appended. */
  readonly manifest: BackupManifest;
  /** Every partition reached its goal. */
  readonly isComplete: boolean;
}

/**
 * Saves all partitions into one generation. If the log of one cannot be extended, the others are still saved, because
 * the cluster may compact their entries before the next generation starts.
 */
async function fillGeneration(options: SaveOptions, { data, previous, goals }: GenerationInput): Promise<GenerationResult> {
  const { source, path } = options;
  const dataPath = `${path}/${data}`;
  const before = previous?.data === data ? previous : undefined;
  const release = await options.lock(dataPath);
  let directory: DataDirectory | undefined;
  try {
    const purpose = { kind: 'backup', cluster: source.cluster } as const;
    directory = await openDataDirectory({ ...options, path: dataPath, nodeId: BACKUP_NODE, purpose });
    const offsets = goals.map(({ offset }) => offset);
    // An interrupted first save is recognized by its missing manifest.
    if (previous !== undefined && offsets.length > 0) await writeGoal(options.disk, path, offsets);
    await recordFormat(directory, options, previous);
    const partitions: BackedUpPartition[] = [];
    const endTimes: number[] = [];
    for (let partition = 1; partition <= source.partitions; partition++) {
      const storage = await directory.openPartition(partition);
      const isRepaired = await repairFromCluster(source, { partition, storage });
      const snapshots = await directory.openSnapshots(partition);
      const [goal, saved] = [goals[partition - 1], before?.partitions[partition - 1]];
      const isUnchanged = saved !== undefined && !isRepaired && storage.lastIndex >= saved.last.index;
      const isAtGoal =
        goal !== undefined && (await savePartition(options, { partition, goal, storage, snapshots, isNew: saved === undefined }));
      if (!isAtGoal) endTimes.push(await endTimeOf(storage, snapshots));
      partitions.push(await describe(options, { dataPath, partition, storage, isAtGoal, known: isUnchanged ? saved.files : [] }));
    }
    const { cluster, limits } = source;
    const time = before?.isEndTime === undefined ? {} : { isEndTime: true as const };
    const isComplete = endTimes.length === 0;
    const clusterFormat = await recordFormat(directory, options, previous);
    const savedAt = before?.savedAt ?? Math.min(...endTimes);
    const archive = (await source.archiveBefore?.(partitions)) ?? before?.archive;
    const ownArchive = (await source.ownArchive?.(partitions)) ?? before?.ownArchive;
    const manifest = {
      savedAt,
      ...(isComplete ? {} : time),
      clusterFormat,
      cluster,
      limits,
      data,
      partitions,
      ...(archive && { archive }),
      ...ancestryField(mergeAncestries([previous?.ancestry, await source.ancestry?.()])),
      ...(ownArchive && { ownArchive }),
      ...restoreKindOf(source),
    };
    return { manifest, isComplete };
  } finally {
    await directory?.close();
    await release();
  }
}

/** Earlier `log` commands would skip transfer rows silently, and they read only the directory's own marker. */
async function recordFormat(
  directory: DataDirectory,
  { source, path }: SaveOptions,
  previous: BackupManifest | undefined,
): Promise<ClusterFormat> {
  const format = highestFormat(previous?.clusterFormat ?? 1, await knownFormatOf(source, path));
  if (format >= 3) await directory.raiseFormat(format);
  return format;
}

/** Throws `VERSION` for a later format. Under a lower label, this version would restore data that it cannot read. */
export async function knownFormatOf(source: Pick<ClusterSource, 'format'>, path: string): Promise<ClusterFormat> {
  const format = (await source.format?.()) ?? 1;
  if (isClusterFormat(format)) return format;
  throw new LogError('VERSION', {
    what: `the cluster has format ${format}, this version supports up to ${NEWEST_CLUSTER_FORMAT}`,
    next: 'Save the backup with the version of ledgerline that the nodes run.',
    location: { file: path },
  });
}

/** The time of the last entry. Everything that was committed before it is in this log. */
async function endTimeOf(storage: PartitionStorage, snapshots: SnapshotStore): Promise<number> {
  const { base, lastIndex } = storage;
  const [entry] = lastIndex > base.index ? await storage.read({ from: lastIndex, to: lastIndex, bytesMax: 1 }) : snapshots.list();
  return entry?.timestamp ?? 0;
}

async function describe(
  options: SaveOptions,
  found: Pick<PartitionSave, 'partition' | 'storage'> & Pick<PartitionToDescribe, 'dataPath' | 'known'> & { readonly isAtGoal: boolean },
): Promise<BackedUpPartition> {
  const { disk, source, path } = options;
  const { dataPath, partition, storage, known, isAtGoal } = found;
  const { base } = storage;
  const last = await lastOf(storage);
  const final = await source.finalState?.(partition);
  if (isAtGoal && final !== undefined && !isSameEnd(endOf(last), endOf(final.last))) throw historyMismatch(path, last.index);
  const files = await filesOf(disk, { dataPath, partition, base, lastIndex: last.index, known });
  const described = { partition, base, last, files, state: await stateMark(options, { partition, storage }) };
  if (final === undefined) return described;
  // An interrupted save from other data directories may have copied entries that were never committed.
  return { ...described, fromData: isAtGoal ? final.fromData : { provenOffset: base.nextOffset - 1, missing: 'perhaps' } };
}

/**
 * Repairs the damaged ranges found when the backup was opened, with entries from the cluster. Returns whether any file
 * was rewritten.
 */
async function repairFromCluster(
  source: ClusterSource,
  { partition, storage }: { readonly partition: number; readonly storage: PartitionStorage },
): Promise<boolean> {
  const damage = [...storage.damage];
  for (const { from, to, file, position, why } of damage) {
    try {
      await storage.repair(await entriesBetween(source, { partition, from, to }));
    } catch (error) {
      if (!(error instanceof CompactedError) && !hasCode(error, 'WRONG_REPAIR')) throw error;
      throw backupDamaged(
        `${why}; the cluster cannot repair it: ${error instanceof Error ? error.message : ''}`,
        { file, position, index: from },
        error,
      );
    }
  }
  return damage.length > 0;
}

async function entriesBetween(
  source: ClusterSource,
  wanted: { readonly partition: number; readonly from: number; readonly to: number },
): Promise<Entry[]> {
  const { partition, from, to } = wanted;
  const found: Entry[] = [];
  for await (const entries of source.entries(partition, from)) {
    for (const entry of entries) if (entry.index <= to) found.push(entry);
    if (found.length === to - from + 1) break;
  }
  return found;
}

interface PartitionSave {
  readonly partition: number;
  readonly goal: SaveGoal;
  readonly storage: PartitionStorage;
  readonly snapshots: SnapshotStore;
  /** No manifest describes this log yet, so it may start with a snapshot if it is empty. */
  readonly isNew: boolean;
}

/** Returns `false` if the cluster has compacted the entries that would continue this log. */
async function savePartition(options: SaveOptions, saving: PartitionSave): Promise<boolean> {
  const { source, pause, onEvent } = options;
  const { partition, goal, storage } = saving;
  onEvent({ kind: 'found', partition, transactions: (await lastOf(storage)).nextOffset - 1 });
  // A new backup must not depend on the archive, because it is needed most when the store is down.
  if (saving.isNew && storage.lastIndex === 0 && ((await source.localFirstIndex?.(partition)) ?? 1) > 1)
    await beginWithSnapshot(options, saving);
  for (let idleRounds = 0; ; idleRounds++) {
    const before = storage.lastIndex;
    try {
      await copyEntries(options, saving);
    } catch (error) {
      if (!(error instanceof CompactedError)) throw error;
      if (storage.lastIndex > 0 || !saving.isNew) return false;
      await beginWithSnapshot(options, saving);
    }
    const { nextOffset } = await lastOf(storage);
    if (nextOffset > goal.offset && storage.lastIndex >= goal.index) return true;
    if (storage.lastIndex > before) idleRounds = 0;
    if (idleRounds > BACKUP_IDLE_ROUNDS_MAX) {
      throw new Error(
        `partition ${partition}: offset ${goal.offset} is committed, but no reachable node has applied beyond offset ${nextOffset - 1}`,
      );
    }
    await pause();
  }
}

/** Appends the entries that one node has beyond the end of the backup. Entries received before a failure are kept. */
async function copyEntries({ source, path, onEvent }: SaveOptions, { partition, storage }: PartitionSave): Promise<void> {
  const appender = await EntryAppender.open(storage);
  try {
    for await (const entries of source.entries(partition, storage.lastIndex + 1)) {
      for (const entry of entries) await appender.addReceived(entry);
      onEvent({ kind: 'added', partition, transactions: entries.reduce((sum, { count }) => sum + count, 0) });
    }
  } catch (error) {
    if (error instanceof ChainMismatchError) throw chainMismatch(error, { partition, path });
    if (!(error instanceof LogError)) await appender.flush();
    throw error;
  }
  await appender.flush();
}

/** Starts an empty backup from a snapshot of the cluster, because the start of the log has been compacted. */
async function beginWithSnapshot(options: SaveOptions, { partition, storage, snapshots }: PartitionSave): Promise<void> {
  const { source, onEvent } = options;
  const download = async (copy: SnapshotCopy): Promise<SnapshotInfo> => {
    const info = await fetchSnapshot(source, { ...copy, snapshots });
    if (source.completion === undefined) return info;
    try {
      // The cluster may have compacted the next entry meanwhile, and its archive may be down.
      for await (const _entries of source.entries(partition, info.index + 1)) break;
    } catch (error) {
      await snapshots.removeBelow(info.index + 1);
      throw error;
    }
    return info;
  };
  const begin = snapshots.list()[0] ?? (await withStartingSnapshot(options, partition, download));
  const { index, term, nextOffset, digest } = begin;
  if (storage.hardState.term < term) await storage.saveHardState({ term, votedFor: undefined });
  await storage.reset({ index, term, nextOffset, digest });
  onEvent({ kind: 'begins-with-snapshot', partition, index, offset: nextOffset - 1 });
}

async function fetchSnapshot(source: ClusterSource, wanted: SnapshotCopy & { readonly snapshots: SnapshotStore }): Promise<SnapshotInfo> {
  const { node, info, snapshots } = wanted;
  const receiver = await snapshots.receive(info);
  try {
    let position = receiver.received;
    for await (const bytes of source.fetch(info.partition, { node, index: info.index, position })) {
      await receiver.write(position, bytes);
      position += bytes.length;
    }
    if (position < info.bytes) throw new Error(`the snapshot from node ${node} ended at byte ${position} of ${info.bytes}`);
    return await receiver.finish();
  } finally {
    await receiver.close();
  }
}

/** The state digest of the cluster's newest complete snapshot whose last entry is in the backup, if there is one. */
async function stateMark(
  { source, onEvent }: SaveOptions,
  { partition, storage }: { readonly partition: number; readonly storage: PartitionStorage },
): Promise<StateMark | undefined> {
  const { base, lastIndex } = storage;
  const covered = (await source.snapshots(partition)).filter(({ info }) => info.index >= base.index && info.index <= lastIndex);
  const newest = covered[0]?.info;
  if (newest === undefined || !(await belongsToBackup(storage, newest))) return undefined;
  const { index, stateDigest, stateKeys } = newest;
  if (covered.some(({ info }) => info.index === index && !equalBytes(info.stateDigest, stateDigest))) {
    onEvent({ kind: 'states-differ', partition, index });
    return undefined;
  }
  return { index, stateDigest, stateKeys };
}

/** Whether a snapshot belongs to the backup's history. */
async function belongsToBackup(storage: PartitionStorage, { index, digest }: LogBase): Promise<boolean> {
  if (index === storage.base.index) return equalBytes(digest, storage.base.digest);
  const [entry] = await storage.read({ from: index, to: index, bytesMax: 1 });
  return entry !== undefined && equalBytes(digest, entry.digest);
}

function chainMismatch(error: ChainMismatchError, { partition, path }: { readonly partition: number; readonly path: string }): LogError {
  return new LogError('CORRUPT', {
    what: `the cluster's log of partition ${partition} does not continue this backup: ${error.message}`,
    next: 'Compare the digests of the nodes with ledgerline status; save into another directory, and keep this one.',
    location: { file: path, index: error.index },
    cause: error,
  });
}

function historyMismatch(path: string, index: number): LogError {
  return new LogError('UNFINISHED', {
    what: 'an earlier save into this directory was interrupted, and had selected another history',
    next: 'Save into another directory.',
    location: { file: path, index },
  });
}

/** A backup of data directories may end with uncommitted entries, so it cannot be extended from a running cluster. */
function savedFromDirectoriesError(path: string): LogError {
  return new LogError('WRONG_CLUSTER', {
    what: 'this backup was saved from data directories, not from the running cluster',
    next: 'Save into a separate directory.',
    location: { file: `${path}/${MANIFEST_FILE}` },
  });
}

function otherCluster(path: string, ours: string, theirs: string): LogError {
  return new LogError('WRONG_CLUSTER', {
    what: `this is the backup of cluster ${ours}, but the nodes belong to cluster ${theirs}`,
    next: 'Save into a separate directory, or specify the nodes of the intended cluster.',
    location: { file: `${path}/${MANIFEST_FILE}` },
  });
}
