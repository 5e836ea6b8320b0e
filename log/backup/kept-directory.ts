// The data directory of a stopped node, or a backup, opened as evidence of what its cluster had: recovered as at a
// start, in memory, so that the directory stays as it is. Every entry and snapshot is read and checked once.

import type { Disk } from '../../consensus/ports/disk.ts';
import { GenesisError, parseGenesis } from '../../consensus/ports/genesis.ts';
import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import type { SnapshotStore } from '../../consensus/ports/snapshot-store.ts';
import { BACKUP_WRITE_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { ClusterLimits, Genesis } from '../../consensus/vocabulary/types.ts';
import { type DataDirectory, openDataDirectory } from '../data-directory.ts';
import { hasCode, LogError, unknownVersion } from '../format/errors.ts';
import { clusterIdOf, GENESIS_FILE, readGenesis } from '../identity/genesis-file.ts';
import { IDENTITY_FILE, type Identity, loadIdentity } from '../identity/identity-file.ts';
import { overlayDisk } from '../inspect/overlay-disk.ts';
import { findBackup } from './generations.ts';
import { KeptLog } from './kept-log.ts';
import type { BackupManifest } from './manifest.ts';
import { BACKUP_NODE } from './saving.ts';

/** What one directory has of a partition. */
export interface KeptPartition {
  readonly log: KeptLog;
  readonly storage: PartitionStorage;
  /** Those that are listed are sound. */
  readonly snapshots: SnapshotStore;
}

/** Whose directory it is. */
type Origin =
  | { readonly kind: 'node'; readonly identity: Identity; readonly genesis: Genesis }
  | { readonly kind: 'backup'; readonly manifest: BackupManifest; readonly dataPath: string };

export class KeptDirectory {
  /** As an operator named it. */
  readonly path: string;
  /** Where its partitions are: in a backup, a directory further down. */
  readonly dataPath: string;
  readonly cluster: string;
  readonly limits: ClusterLimits;
  readonly partitions: number;
  readonly origin: Origin;
  readonly #directory: DataDirectory;

  private constructor(path: string, origin: Origin, directory: DataDirectory) {
    this.path = path;
    this.dataPath = origin.kind === 'backup' ? origin.dataPath : path;
    this.origin = origin;
    this.#directory = directory;
    const { cluster, limits, partitions } =
      origin.kind === 'backup'
        ? { ...origin.manifest, partitions: origin.manifest.partitions.length }
        : { ...origin.genesis, cluster: origin.genesis.clusterId };
    this.cluster = cluster;
    this.limits = limits;
    this.partitions = partitions;
  }

  /**
   * `disk` is only read. Throws `WRONG_NODE` for a directory that no node of a cluster has used, and as a start does.
   */
  static async open(disk: Disk, path: string): Promise<KeptDirectory> {
    const newIncarnation = (): string => '0'.repeat(32);
    const backup = await findBackup(disk, path);
    if (backup !== undefined) {
      const { manifest } = backup;
      const purpose = { kind: 'backup', cluster: manifest.cluster } as const;
      const data = `${backup.path}/${manifest.data}`;
      const directory = await openDataDirectory({ disk: overlayDisk(disk), path: data, nodeId: BACKUP_NODE, newIncarnation, purpose });
      return new KeptDirectory(path, { kind: 'backup', manifest, dataPath: data }, directory);
    }
    const names = await namesIn(disk, path);
    if (!names.includes(IDENTITY_FILE) || !names.includes(GENESIS_FILE)) throw notOfANode(path);
    const identity = await loadIdentity(disk, path);
    const genesis = await genesisIn(disk, path);
    const directory = await openDataDirectory({ disk: overlayDisk(disk), path, nodeId: identity.nodeId, newIncarnation });
    return new KeptDirectory(path, { kind: 'node', identity, genesis }, directory);
  }

  /**
   * Opens a partition and reads all of it. `onRead` is told of bytes, and may throw to end it. Throws as a start does.
   */
  async read(partition: number, onRead: (bytes: number) => void): Promise<KeptPartition> {
    const storage = await this.#directory.openPartition(partition);
    onRead(storage.recovery.bytesRead);
    for (let from: number | undefined = storage.base.index + 1; from !== undefined; ) {
      const step = await storage.verify({ from, bytesMax: BACKUP_WRITE_BYTES });
      onRead(step.bytes);
      from = step.next;
    }
    const snapshots = await this.#directory.openSnapshots(partition);
    for (const { index, bytes } of snapshots.list()) {
      // A damaged one is no longer listed.
      await snapshots.verify(index).catch((error: unknown) => {
        if (!hasCode(error, 'CORRUPT')) throw error;
      });
      onRead(bytes);
    }
    return { log: KeptLog.ofStorage(this.path, storage), storage, snapshots };
  }

  close(): Promise<void> {
    return this.#directory.close();
  }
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

function notOfANode(path: string): LogError {
  return new LogError('WRONG_NODE', {
    what: 'this is neither the data directory of a node that was part of a cluster nor a complete backup',
    next: 'Name the directory that node.data names in the configuration of the node.',
    place: { file: path },
  });
}
