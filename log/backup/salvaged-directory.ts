// Opens a stopped node's data directory, or a backup, to salvage its cluster's data. It runs normal recovery on an
// in-memory overlay, so the directory is not modified. Every entry and complete snapshot is verified once.

import type { ClusterFormat } from '../../consensus/ports/cluster-format.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import { GenesisError, parseGenesis } from '../../consensus/ports/genesis.ts';
import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import { BACKUP_WRITE_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { ClusterLimits, Genesis } from '../../consensus/vocabulary/types.ts';
import { type DataDirectory, openDataDirectory } from '../data-directory.ts';
import type { Ancestry } from '../format/ancestry.ts';
import { hasCode, LogError, unknownVersion } from '../format/errors.ts';
import { type RestoreKind, restoreKindIn, restoreKindOf } from '../format/restore-kind.ts';
import { readAncestry } from '../identity/ancestry-file.ts';
import type { ArchiveSource } from '../identity/archive-source-file.ts';
import { clusterIdOf, GENESIS_FILE, readGenesis } from '../identity/genesis-file.ts';
import { IDENTITY_FILE, type Identity, loadIdentity } from '../identity/identity-file.ts';
import { overlayDisk } from '../memory/memory-disk.ts';
import { recordedLink } from './archive-link.ts';
import { findBackup } from './generations.ts';
import type { BackupManifest } from './manifest.ts';
import type { BackupSource } from './reading.ts';
import { compareKeysBinding, indexedOffset } from './salvaged-keys.ts';
import { SalvagedLog } from './salvaged-log.ts';
import { quarantineForeignSnapshots, SalvagedSnapshots } from './salvaged-snapshots.ts';
import { readGoal } from './save-goal.ts';
import { BACKUP_NODE } from './saving.ts';

/** One directory's copy of a partition. */
export interface SalvagedPartition {
  readonly log: SalvagedLog;
  readonly storage: PartitionStorage;
  readonly snapshots: SalvagedSnapshots;
  /** See `indexedOffset`. */
  readonly indexedOffset: number;
  /** See `compareKeysBinding`. */
  readonly boundIndex: number;
}

/** The owner of the directory. */
type Origin =
  | { readonly kind: 'node'; readonly identity: Identity; readonly genesis: Genesis }
  /** `goal` has the committed offset of each partition that a save has recorded, if any. */
  | { readonly kind: 'backup'; readonly manifest: BackupManifest; readonly dataPath: string; readonly goal: readonly number[] };

export class SalvagedDirectory {
  /** The path as the operator gave it, or the URL of a staged archive. */
  readonly path: string;
  /** The directory that contains the partitions. For a backup, it is a subdirectory of `path`. */
  readonly dataPath: string;
  readonly cluster: string;
  readonly limits: ClusterLimits;
  readonly partitions: number;
  readonly format: ClusterFormat;
  readonly origin: Origin;
  /** The archives that the directory or its manifest records. */
  readonly link: ArchiveSource | undefined;
  readonly #disk: Disk;
  readonly #directory: DataDirectory;

  private constructor(disk: Disk, path: string, origin: Origin, directory: DataDirectory) {
    this.#disk = disk;
    this.path = path;
    this.dataPath = origin.kind === 'backup' ? origin.dataPath : path;
    this.format = origin.kind === 'backup' ? origin.manifest.clusterFormat : directory.format;
    this.origin = origin;
    this.#directory = directory;
    const { cluster, limits, partitions } =
      origin.kind === 'backup'
        ? { ...origin.manifest, partitions: origin.manifest.partitions.length }
        : { ...origin.genesis, cluster: origin.genesis.clusterId };
    this.cluster = cluster;
    this.limits = limits;
    this.partitions = partitions;
    const record = { source: directory.archiveSource, own: directory.ownArchives };
    this.link = origin.kind === 'backup' ? origin.manifest.archive : recordedLink(record, { id: cluster, partitions });
  }

  /** Never writes to `disk`. Throws `WRONG_NODE` if no cluster member has used the directory, or a recovery error. */
  static async open(disk: Disk, path: string): Promise<SalvagedDirectory> {
    const backup = await findBackup(disk, path);
    if (backup !== undefined) return SalvagedDirectory.ofBackup(backup, path, await readGoal(disk, backup.path));
    const names = await namesIn(disk, path);
    if (!names.includes(IDENTITY_FILE) || !names.includes(GENESIS_FILE)) throw notADataDirectory(path);
    const identity = await loadIdentity(disk, path);
    const genesis = await genesisIn(disk, path);
    const directory = await openDataDirectory({ disk: overlayDisk(disk), path, nodeId: identity.nodeId, newIncarnation });
    return new SalvagedDirectory(disk, path, { kind: 'node', identity, genesis }, directory);
  }

  /** Never writes to the backup. `name` identifies it in messages. Throws recovery errors. */
  static async ofBackup({ disk, path, manifest }: BackupSource, name: string, goal: readonly number[]): Promise<SalvagedDirectory> {
    const purpose = { kind: 'backup', cluster: manifest.cluster } as const;
    const data = `${path}/${manifest.data}`;
    const directory = await openDataDirectory({ disk: overlayDisk(disk), path: data, nodeId: BACKUP_NODE, newIncarnation, purpose });
    return new SalvagedDirectory(disk, name, { kind: 'backup', manifest, dataPath: data, goal }, directory);
  }

  /** Opens and verifies a partition. `onRead` reports bytes read, and may throw to cancel. Throws recovery errors. */
  async read(partition: number, onRead: (bytes: number) => void): Promise<SalvagedPartition> {
    const storage = await this.#directory.openPartition(partition);
    onRead(storage.recovery.bytesRead);
    for (let from: number | undefined = storage.base.index + 1; from !== undefined; ) {
      const step = await storage.verify({ from, bytesMax: BACKUP_WRITE_BYTES });
      onRead(step.bytes);
      from = step.next;
    }
    const snapshots = await this.#directory.openSnapshots(partition);
    for (const { index, bytes } of snapshots.list()) {
      // A snapshot that fails verification is removed from the list.
      await snapshots.verify(index).catch((error: unknown) => {
        if (!hasCode(error, 'CORRUPT')) throw error;
      });
      onRead(bytes);
    }
    const keys = { disk: this.#disk, path: this.dataPath, partition };
    const log = SalvagedLog.ofStorage(this.path, storage);
    await quarantineForeignSnapshots(snapshots, { cluster: this.cluster, log });
    const { foreign, boundIndex } = await compareKeysBinding(keys, { cluster: this.cluster, log });
    const salvaged = new SalvagedSnapshots(snapshots, log, keys, foreign);
    return { log, storage, snapshots: salvaged, boundIndex, indexedOffset: foreign === undefined ? await indexedOffset(keys) : 0 };
  }

  get restoreKind(): RestoreKind {
    const { origin } = this;
    return origin.kind === 'backup' ? restoreKindOf(origin.manifest) : restoreKindIn(origin.genesis);
  }

  async ancestry(): Promise<Ancestry> {
    const { origin } = this;
    return origin.kind === 'backup' ? (origin.manifest.ancestry ?? []) : readAncestry(this.#disk, this.dataPath, origin.genesis);
  }

  close(): Promise<void> {
    return this.#directory.close();
  }
}

function newIncarnation(): string {
  return '0'.repeat(32);
}

async function namesIn(disk: Disk, path: string): Promise<string[]> {
  try {
    return await disk.list(path);
  } catch (error) {
    if (hasCode(error, 'ENOENT') || hasCode(error, 'ENOTDIR')) return [];
    throw error;
  }
}

async function genesisIn(disk: Disk, path: string): Promise<Genesis> {
  try {
    return parseGenesis(await readGenesis(disk, path), clusterIdOf);
  } catch (error) {
    if (!(error instanceof GenesisError)) throw error;
    throw unknownVersion(`this version does not understand the genesis: ${error.message}`, { file: `${path}/${GENESIS_FILE}` });
  }
}

function notADataDirectory(path: string): LogError {
  return new LogError('WRONG_NODE', {
    what: 'this is neither the data directory of a node that was part of a cluster nor a complete backup',
    next: 'Specify the directory that is set as node.data in the configuration of the node.',
    location: { file: path },
  });
}
