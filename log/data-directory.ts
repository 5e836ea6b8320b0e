// The data directory of one node: its identity, its cluster, and the storage of its partitions. See FORMAT.md ("Data
// directory").

import type { ClusterFormat } from '../consensus/ports/cluster-format.ts';
import type { Disk } from '../consensus/ports/disk.ts';
import type { MembershipAt } from '../consensus/ports/members-view.ts';
import type { PartitionStorage } from '../consensus/ports/partition-storage.ts';
import type { SnapshotStores } from '../consensus/ports/snapshot-store.ts';
import { assert, checkInteger } from '../consensus/vocabulary/assert.ts';
import { PARTITIONS_MAX, SEGMENT_FILES_OPEN_MAX } from '../consensus/vocabulary/limits.ts';
import type { NodeId } from '../consensus/vocabulary/types.ts';
import {
  directoryIsBackupError,
  invalidRestoreTarget,
  otherBackup,
  unfinishedRestore,
  wrongCluster,
  wrongNode,
} from './data-directory-errors.ts';
import { TEMPORARY_SUFFIX } from './disk/small-file.ts';
import { asLogError, corrupt, hasCode } from './format/errors.ts';
import { parseSegmentName } from './format/segment-header.ts';
import { withoutSystemFiles } from './format/system-files.ts';
import {
  ARCHIVE_SOURCE_FILE,
  type ArchiveRecord,
  type ArchiveSource,
  type RecordedArchive,
  readArchiveRecord,
  writeArchiveRecord,
} from './identity/archive-source-file.ts';
import {
  BACKUP_OF_FILE,
  type Origin,
  RESTORED_FROM_FILE,
  readOrigin,
  writeBackupOf,
  writeRestoredFrom,
} from './identity/backup-markers-file.ts';
import { FORMAT_FILE, readFormat, writeFormatFile } from './identity/format-file.ts';
import { GENESIS_FILE, readGenesis, writeGenesis } from './identity/genesis-file.ts';
import { HARD_STATE_FILE } from './identity/hard-state-file.ts';
import { IDENTITY_FILE, type Identity, loadIdentity, NEXT_IDENTITY_FILE, saveIdentity } from './identity/identity-file.ts';
import { JOINED_FILE, readJoined, writeJoined } from './identity/joined-file.ts';
import { scrubMetadata } from './identity/metadata-scrub.ts';
import { KEY_INDEX_DIRECTORY, STATE_DIRECTORY } from './level/directories.ts';
import { SegmentLog } from './partition/segment-log.ts';
import { parseLogFileName } from './recovery/partition-files.ts';
import { createPartition, foreignFile, type PartitionLocation, type RecoveredPartition, recoverPartition } from './recovery/recovery.ts';
import { ReadAheads } from './segments/read-aheads.ts';
import { DEFAULT_SEGMENT_SIZES, type SegmentSizes } from './segments/segment.ts';
import { parseSnapshotName } from './snapshots/snapshot-format.ts';
import { openSnapshotStore } from './snapshots/snapshot-store.ts';

const PARTITION = /^partition-[0-9]{4}(\.created)?$/;
export const CREATED_SUFFIX = '.created';
/** The top-level names allowed besides partitions. */
const KNOWN_NAMES: ReadonlySet<string> = new Set([
  IDENTITY_FILE,
  GENESIS_FILE,
  JOINED_FILE,
  FORMAT_FILE,
  BACKUP_OF_FILE,
  RESTORED_FROM_FILE,
  ARCHIVE_SOURCE_FILE,
  KEY_INDEX_DIRECTORY,
  STATE_DIRECTORY,
]);
/** The files that are written atomically, and may leave a temporary file. */
const SMALL_FILES: readonly string[] = [
  IDENTITY_FILE,
  NEXT_IDENTITY_FILE,
  GENESIS_FILE,
  JOINED_FILE,
  FORMAT_FILE,
  BACKUP_OF_FILE,
  RESTORED_FROM_FILE,
  ARCHIVE_SOURCE_FILE,
];

/**
 * Why a directory is opened. `node`: to run a node. `backup`: to store a backup of a cluster. `restore`: to be filled
 * from the backup with this digest, after which a node can use it.
 */
export type DataPurpose =
  | { readonly kind: 'node' }
  | { readonly kind: 'backup'; readonly cluster: string }
  | { readonly kind: 'restore'; readonly digest: string };

export interface DataDirectoryOptions {
  readonly disk: Disk;
  /** An absolute path. */
  readonly path: string;
  readonly nodeId: NodeId;
  /** Generates 32 unique hexadecimal digits. Called if the directory has no identity yet. */
  readonly newIncarnation: () => string;
  /** Default: `node`. */
  readonly purpose?: DataPurpose;
  /** Overrides the size of new segments. */
  readonly segmentBytes?: number | undefined;
  readonly firstSegmentBytes?: number;
  /** Overrides `SEGMENT_FILES_OPEN_MAX`. */
  readonly segmentFilesMax?: number;
  /** Called after a corrupt file was rewritten without the help of a peer. */
  readonly onRepaired?: (file: string) => void;
}

export interface DataDirectory {
  readonly identity: Identity;
  /** The canonical genesis text, once the cluster has been bootstrapped. */
  readonly genesisText: string | undefined;
  /** The membership with which the node joined. `undefined` if it has not joined, or is named in the genesis. */
  readonly joined: MembershipAt | undefined;
  /** Digest of the backup that this directory was restored from, 64 hexadecimal digits. */
  readonly restoredFrom: string | undefined;
  /** The restore has asked for a paused cluster. It stays set after the pause. */
  readonly isRestoredPaused?: boolean | undefined;
  /** The restore was a drill. */
  readonly isDrill?: boolean | undefined;
  /** The archive that this directory was restored from, which holds the history before its log. */
  readonly archiveSource: ArchiveSource | undefined;
  /** The archives of this cluster, newest first, as recorded when the directory was opened. */
  readonly ownArchives: readonly RecordedArchive[];
  readonly format: ClusterFormat;
  /** Durably records the archives of this cluster. Calls must not overlap. */
  saveOwnArchives(own: readonly RecordedArchive[]): Promise<void>;
  /** Raises the format to at least `format`. Durable before it resolves. Calls must not overlap. */
  raiseFormat(format: ClusterFormat): Promise<void>;
  /**
   * Durably saves the genesis. Saving the same text again has no effect, and a different text fails with
   * `WRONG_CLUSTER`.
   */
  saveGenesis(text: string): Promise<void>;
  /** Durably saves the membership. May be called repeatedly, but only before `saveGenesis`. */
  saveJoined(joined: MembershipAt): Promise<void>;
  /** Creates the partition at its first use and recovers it otherwise. Throws `CORRUPT`, `FOREIGN_FILE`, `VERSION`. */
  openPartition(partition: number): Promise<PartitionStorage>;
  /** Opens the snapshots of an open partition. Corrupt snapshots are listed as damaged. Throws `VERSION`, `IO`. */
  openSnapshots(partition: number): Promise<SnapshotStores>;
  /** Closes all open partitions. */
  close(): Promise<void>;
}

/**
 * Reads the node's metadata from a data directory, or returns `undefined` if it has no identity yet. Read-only, and
 * needs no lock. Throws the same errors as `openDataDirectory`.
 */
export async function readDataDirectory(
  options: Pick<DataDirectoryOptions, 'disk' | 'path' | 'nodeId'>,
): Promise<
  | Pick<
      DataDirectory,
      'identity' | 'genesisText' | 'joined' | 'restoredFrom' | 'isRestoredPaused' | 'isDrill' | 'archiveSource' | 'ownArchives'
    >
  | undefined
> {
  const { disk, path } = options;
  try {
    const names = new Set(await listIfExists(disk, path));
    const { backupOf, restoredFrom } = await readOrigin(disk, path, names);
    if (backupOf !== undefined) throw directoryIsBackupError(path);
    if (restoredFrom?.isComplete === false) throw unfinishedRestore(path);
    if (!names.has(IDENTITY_FILE)) return undefined;
    return {
      ...(await readMetadata(options, names)),
      restoredFrom: restoredFrom?.digest,
      isRestoredPaused: restoredFrom?.isPaused,
      isDrill: restoredFrom?.isDrill,
    };
  } catch (error) {
    throw asLogError('cannot read the data directory', path, error);
  }
}

async function readMetadata({ disk, path, nodeId }: Pick<DataDirectoryOptions, 'disk' | 'path' | 'nodeId'>, names: ReadonlySet<string>) {
  const format = await readFormat(disk, path, names);
  const identity = await loadIdentity(disk, path);
  if (identity.nodeId !== nodeId) throw wrongNode(path, identity, nodeId);
  const genesisText = names.has(GENESIS_FILE) ? await readGenesis(disk, path) : undefined;
  const joined = names.has(JOINED_FILE) ? await readJoined(disk, path) : undefined;
  const { source, own } = await readRecordedArchives(disk, path, names);
  return { identity, genesisText, joined, format, archiveSource: source, ownArchives: own };
}

/** Reads the `archive-source` file from either of its locations. `names` are the files of the data directory. */
export async function readRecordedArchives(disk: Disk, path: string, names: ReadonlySet<string>): Promise<ArchiveRecord> {
  const record = await readArchiveRecord(disk, path, names);
  if (record !== undefined) return record;
  const state = `${path}/${STATE_DIRECTORY}`;
  const inState = new Set(names.has(STATE_DIRECTORY) ? await listIfExists(disk, state) : []);
  // The state is disposable, so damage to it must not stop the node. The record is then adopted again.
  return (await readArchiveRecord(disk, state, inState).catch(() => undefined)) ?? { source: undefined, own: [] };
}

/**
 * Opens or creates the data directory of node `nodeId`. The caller must hold the directory lock, which is the LevelDB
 * lock of the key index. Throws `WRONG_NODE`, `FOREIGN_FILE`, `CORRUPT`, `VERSION`.
 */
export async function openDataDirectory(options: DataDirectoryOptions): Promise<DataDirectory> {
  try {
    return await openOrCreate(options);
  } catch (error) {
    throw asLogError('cannot open the data directory', options.path, error);
  }
}

async function openOrCreate(options: DataDirectoryOptions): Promise<DataDirectory> {
  const { disk, path } = options;
  const names = await listOrCreate(disk, path);
  await checkNames(disk, path, names);
  const origin = await checkOrigin(options, names);
  if (!names.has(IDENTITY_FILE)) await createIdentity(options, names);
  const metadata = await readMetadata(options, names);
  // Renames by a previous process may not be durable yet.
  await disk.syncDirectory(path);
  const sizes: SegmentSizes = {
    segmentBytes: options.segmentBytes ?? DEFAULT_SEGMENT_SIZES.segmentBytes,
    firstSegmentBytes: options.firstSegmentBytes ?? DEFAULT_SEGMENT_SIZES.firstSegmentBytes,
  };
  const { segmentFilesMax = SEGMENT_FILES_OPEN_MAX, onRepaired = () => undefined } = options;
  return new OpenDataDirectory({
    disk,
    path,
    ...metadata,
    origin,
    sizes,
    segmentFilesMax,
    onRepaired,
  });
}

/** Checks the directory's markers against the purpose it is opened for, and writes the marker in a new directory. */
async function checkOrigin(options: DataDirectoryOptions, names: ReadonlySet<string>): Promise<Origin> {
  const { disk, path, purpose = { kind: 'node' } } = options;
  const origin = await readOrigin(disk, path, names);
  const hasData = [...names].some((name) => name === IDENTITY_FILE || name === GENESIS_FILE || PARTITION.test(name));
  const isNew = !hasData && origin.backupOf === undefined && origin.restoredFrom === undefined;
  if (purpose.kind === 'backup') {
    if (isNew) await writeBackupOf(disk, path, purpose.cluster);
    else if (origin.backupOf !== purpose.cluster) throw otherBackup(path, origin.backupOf);
    return { ...origin, backupOf: purpose.cluster };
  }
  if (origin.backupOf !== undefined) throw directoryIsBackupError(path);
  if (purpose.kind === 'node') {
    if (origin.restoredFrom?.isComplete === false) throw unfinishedRestore(path);
    return origin;
  }
  const restoredFrom = { digest: purpose.digest, isComplete: false };
  if (isNew) await writeRestoredFrom(disk, path, restoredFrom);
  else if (origin.restoredFrom?.digest !== purpose.digest || origin.restoredFrom.isComplete) throw invalidRestoreTarget(path, origin);
  return { ...origin, restoredFrom };
}

class OpenDataDirectory implements DataDirectory {
  readonly identity: Identity;
  readonly restoredFrom: string | undefined;
  readonly isRestoredPaused: boolean | undefined;
  readonly isDrill: boolean | undefined;
  readonly archiveSource: ArchiveSource | undefined;
  readonly ownArchives: readonly RecordedArchive[];
  readonly #disk: Disk;
  readonly #path: string;
  readonly #sizes: SegmentSizes;
  readonly #segmentFilesMax: number;
  readonly #readAheads = new ReadAheads();
  readonly #open = new Map<number, SegmentLog>();
  readonly #onRepaired: (file: string) => void;
  readonly #origin: Origin;
  #metadataChanges: Promise<void> = Promise.resolve();
  #savedArchives: readonly RecordedArchive[];
  #genesisText: string | undefined;
  #joined: MembershipAt | undefined;
  #format: ClusterFormat;

  constructor(
    opened: Pick<DataDirectory, 'identity' | 'genesisText' | 'joined' | 'archiveSource' | 'ownArchives' | 'format'> & {
      disk: Disk;
      path: string;
      origin: Origin;
      sizes: SegmentSizes;
      segmentFilesMax: number;
      onRepaired: (file: string) => void;
    },
  ) {
    this.#disk = opened.disk;
    this.#path = opened.path;
    this.identity = opened.identity;
    this.restoredFrom = opened.origin.restoredFrom?.digest;
    this.isRestoredPaused = opened.origin.restoredFrom?.isPaused;
    this.isDrill = opened.origin.restoredFrom?.isDrill;
    this.#origin = opened.origin;
    this.#onRepaired = opened.onRepaired;
    this.#savedArchives = opened.ownArchives;
    this.archiveSource = opened.archiveSource;
    this.ownArchives = opened.ownArchives;
    this.#genesisText = opened.genesisText;
    this.#joined = opened.joined;
    this.#format = opened.format;
    this.#sizes = opened.sizes;
    this.#segmentFilesMax = opened.segmentFilesMax;
  }

  get format(): ClusterFormat {
    return this.#format;
  }

  async raiseFormat(format: ClusterFormat): Promise<void> {
    if (this.#format >= format) return;
    await this.#changeMetadata('cannot save the cluster format', async () => {
      await writeFormatFile(this.#disk, this.#path, format);
      this.#format = format;
    });
  }

  saveOwnArchives(own: readonly RecordedArchive[]): Promise<void> {
    return this.#changeMetadata('cannot record the archive', async () => {
      const source = this.archiveSource;
      const directory = this.#format === 1 && source === undefined ? `${this.#path}/${STATE_DIRECTORY}` : this.#path;
      await writeArchiveRecord(this.#disk, directory, { source, own });
      this.#savedArchives = own;
    });
  }

  #scrubMetadata(): Promise<void> {
    return this.#changeMetadata('cannot scrub the data directory', () => {
      const { identity, format, genesisText, joined } = this;
      const archives = { source: this.archiveSource, own: this.#savedArchives };
      const metadata = { identity, format, genesisText, joined, archives, restoredFrom: this.#origin.restoredFrom };
      return scrubMetadata(this.#disk, this.#path, metadata, this.#onRepaired);
    });
  }

  /** Runs one change at a time, so that a scrub cannot write back an outdated file. */
  #changeMetadata(what: string, change: () => Promise<void>): Promise<void> {
    const done = this.#metadataChanges.then(change);
    this.#metadataChanges = done.catch(() => undefined);
    return done.catch((error: unknown) => Promise.reject(asLogError(what, this.#path, error)));
  }

  get genesisText(): string | undefined {
    return this.#genesisText;
  }

  get joined(): MembershipAt | undefined {
    return this.#joined;
  }

  async saveJoined(joined: MembershipAt): Promise<void> {
    assert(this.#genesisText === undefined, 'the joined file is saved before the genesis');
    try {
      await writeJoined(this.#disk, this.#path, joined);
    } catch (error) {
      throw asLogError('cannot save the joined file', this.#path, error);
    }
    this.#joined = joined;
  }

  async saveGenesis(text: string): Promise<void> {
    if (this.#genesisText === text) return;
    if (this.#genesisText !== undefined) throw wrongCluster(this.#path);
    try {
      await writeGenesis(this.#disk, this.#path, text);
    } catch (error) {
      throw asLogError('cannot save the genesis', this.#path, error);
    }
    this.#genesisText = text;
  }

  async openPartition(partition: number): Promise<PartitionStorage> {
    checkInteger(partition, 1, 'a partition');
    assert(partition <= PARTITIONS_MAX, `a partition is at most ${PARTITIONS_MAX}`);
    assert(!this.#open.has(partition), `partition ${partition} is opened once`);
    const name = partitionName(partition);
    const owner = { incarnation: this.identity.incarnation, partition };
    const location: PartitionLocation = { disk: this.#disk, directory: `${this.#path}/${name}`, owner, sizes: this.#sizes };
    try {
      const openFilesMax = (): number => this.#segmentFilesMax / this.#open.size;
      const log = new SegmentLog(location, await this.#recoverOrCreate(location, name), {
        readAheads: this.#readAheads,
        openFilesMax,
        onRepaired: this.#onRepaired,
        scrubMetadata: async () => (partition === 1 ? this.#scrubMetadata() : undefined),
      });
      this.#open.set(partition, log);
      return log;
    } catch (error) {
      throw asLogError('cannot open the partition', location.directory, error);
    }
  }

  async openSnapshots(partition: number): Promise<SnapshotStores> {
    assert(this.#open.has(partition), `partition ${partition} is opened before its snapshots are`);
    return openSnapshotStore({ disk: this.#disk, directory: `${this.#path}/${partitionName(partition)}`, partition });
  }

  /** A fully created partition has a marker file next to its directory, and is never created again. */
  async #recoverOrCreate(location: PartitionLocation, name: string): Promise<RecoveredPartition> {
    const marker = name + CREATED_SUFFIX;
    const isCreated = (await this.#disk.list(this.#path)).includes(marker);
    const names = (await listIfExists(this.#disk, location.directory))?.filter((found) => parseSnapshotName(found) === undefined);
    if (isCreated && names === undefined)
      throw corrupt('the directory of this partition, which this node created, is missing', { file: location.directory });
    if (names === undefined) {
      await this.#disk.makeDirectory(location.directory);
      await this.#disk.syncDirectory(this.#path);
    }
    const isNew = !isCreated && !(names ?? []).some((found) => found === HARD_STATE_FILE || parseSegmentName(found) !== undefined);
    if (!isNew && names?.includes(HARD_STATE_FILE) !== true) {
      throw corrupt('the hard state is missing: this node has lost its recorded vote', {
        file: `${location.directory}/${HARD_STATE_FILE}`,
      });
    }
    const recovered = isNew ? await createPartition(location, names ?? []) : await recoverPartition(location, names ?? []);
    if (!isCreated) {
      const file = await this.#disk.open(`${this.#path}/${marker}`, { create: true });
      await file.close();
      await this.#disk.syncDirectory(this.#path);
    }
    return recovered;
  }

  async close(): Promise<void> {
    for (const log of this.#open.values()) await log.close();
    await this.#metadataChanges;
  }
}

export function partitionName(partition: number): string {
  return `partition-${String(partition).padStart(4, '0')}`;
}

export async function listIfExists(disk: Disk, directory: string): Promise<string[] | undefined> {
  try {
    return withoutSystemFiles(await disk.list(directory));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return undefined;
    throw error;
  }
}

async function listOrCreate(disk: Disk, path: string): Promise<Set<string>> {
  const names = await listIfExists(disk, path);
  if (names === undefined) await disk.makeDirectory(path);
  return new Set(names);
}

/** Deletes leftover temporary files. Throws `FOREIGN_FILE` for any file that this version does not create. */
async function checkNames(disk: Disk, path: string, names: Set<string>): Promise<void> {
  for (const name of temporaryNames(path, [...names])) await disk.remove(`${path}/${name}`);
}

/** Returns the temporary files among the top-level names. Throws `FOREIGN_FILE`. */
function temporaryNames(path: string, names: readonly string[]): string[] {
  const others = names.filter((name) => !KNOWN_NAMES.has(name) && !PARTITION.test(name));
  const foreign = others.find((name) => !SMALL_FILES.some((small) => name === small + TEMPORARY_SUFFIX));
  if (foreign !== undefined) throw foreignFile(`${path}/${foreign}`);
  return others;
}

/** Throws the `FOREIGN_FILE` that opening the directory or a partition would. Read-only, and needs no lock. */
export async function checkNoForeignFiles(disk: Disk, path: string): Promise<void> {
  const names = (await listIfExists(disk, path)) ?? [];
  // The next startup empties the directory.
  if (names.includes(NEXT_IDENTITY_FILE)) return;
  temporaryNames(path, names);
  for (const partition of names.filter((name) => PARTITION.test(name) && !name.endsWith(CREATED_SUFFIX))) {
    const directory = `${path}/${partition}`;
    for (const name of (await listIfExists(disk, directory)) ?? [])
      if (parseSnapshotName(name) === undefined) parseLogFileName(directory, name);
  }
}

async function createIdentity(options: DataDirectoryOptions, names: ReadonlySet<string>): Promise<void> {
  const { disk, path } = options;
  for (const name of names) {
    if (name !== GENESIS_FILE && name !== JOINED_FILE && !PARTITION.test(name)) continue;
    throw corrupt('the identity of the node is missing, but its data is present', { file: `${path}/${IDENTITY_FILE}` });
  }
  const identity: Identity = { nodeId: options.nodeId, incarnation: options.newIncarnation() };
  assert(/^[0-9a-f]{32}$/.test(identity.incarnation), 'an incarnation has 32 hexadecimal digits');
  await disk.syncDirectory(path.slice(0, path.lastIndexOf('/')) || '/');
  await saveIdentity(disk, path, identity);
}
