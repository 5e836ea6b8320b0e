// What a restore reads from a backup or an archive, and the implementation for a backup.
import type { ClusterFormat } from '../../consensus/ports/cluster-format.ts';
import type { Entry, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { type Ancestry, descendFrom } from '../format/ancestry.ts';
import type { BackedUpPartition, History, PartitionRange } from './manifest.ts';
import { type BackupSource, backupSnapshot, fileBytes, readBackupEntries } from './reading.ts';

export interface SnapshotSource {
  readonly info: SnapshotInfo;
  /** The path or URL, for error messages. */
  readonly location: string;
  /** Yields the bytes of the file from `position` on. */
  bytes(position: number): AsyncIterable<Uint8Array>;
}

export interface PartitionSource extends PartitionRange {
  /** The snapshot of `base`. Only called if its index is above 0. */
  snapshot(): Promise<SnapshotSource>;
  /** Yields the entries from `from`, which is above `base`, up to `last`, with digests computed from their contents. */
  entries(from: number): AsyncIterable<Entry>;
}

export interface HistorySource extends History {
  /** The path or URL, for error messages. */
  readonly location: string;
  /** The restored directory gets at least this cluster format, whatever the content. */
  readonly clusterFormat: ClusterFormat;
  readonly partitions: readonly PartitionSource[];
  /** The ancestry of a cluster that is restored from this history. */
  readonly restoredAncestry: Ancestry;
}

type PartitionEnd = Pick<BackedUpPartition, 'last' | 'fromData'>;

interface RestoredEnds {
  /** They end where the restored logs do. */
  readonly partitions: readonly PartitionEnd[];
  readonly hasTarget: boolean;
  /** The last committed offsets of the source, if a recovery target precedes them. */
  readonly sourceEnds?: readonly number[];
}

export function restoredAncestryOf(
  { cluster, ancestry }: { readonly cluster: string; readonly ancestry?: Ancestry },
  { partitions, hasTarget, sourceEnds }: RestoredEnds,
): Ancestry {
  const forks = partitions.map(provenEndOf);
  const lastIndexes = partitions.map(({ last }) => last.index);
  return descendFrom({ cluster, forks, lastIndexes, hasTarget, sourceEnds: sourceEnds ?? forks }, ancestry);
}

/** A majority may have committed other transactions in place of the last ones of a minority. */
function provenEndOf({ last, fromData }: PartitionEnd): number {
  const isProven = fromData === undefined || fromData.missing === 'nothing';
  return isProven ? last.nextOffset - 1 : Math.min(fromData.provenOffset, last.nextOffset - 1);
}

/**
 * The history that the manifest of a backup describes. `whole` is that backup before a recovery target has cut it. The
 * methods throw `CORRUPT` and `VERSION`.
 */
export function backupHistory(source: BackupSource, { hasTarget = false, whole = source } = {}): HistorySource {
  const { cluster, limits, data, clusterFormat, partitions } = source.manifest;
  return {
    cluster,
    limits,
    location: `${source.path}/${data}`,
    clusterFormat,
    restoredAncestry: restoredAncestryOf(source.manifest, {
      partitions,
      hasTarget,
      sourceEnds: whole.manifest.partitions.map(provenEndOf),
    }),
    partitions: partitions.map((partition) => ({
      ...partition,
      snapshot: () => snapshotOf(source, partition),
      entries: (from) => readBackupEntries(source, partition, from),
    })),
  };
}

async function snapshotOf(source: BackupSource, partition: BackedUpPartition): Promise<SnapshotSource> {
  const { path, info } = await backupSnapshot(source, partition);
  return {
    info,
    location: path,
    bytes: (position) => fileBytes(source.disk, path, position),
  };
}
