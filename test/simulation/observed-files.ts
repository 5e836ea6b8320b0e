// Opens the logs and snapshots of one process, wrapped so that they report to the checkers.
import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import { allSnapshots, type SnapshotStore, type SnapshotStores } from '../../consensus/ports/snapshot-store.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { CLOCK_TOLERANCE_MS } from '../../consensus/vocabulary/limits.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import type { DataDirectory } from '../../log/data-directory.ts';
import type { SimDisk } from './disk.ts';
import type { ObservedKeys } from './observed-keys.ts';
import { ObservedSnapshots } from './observed-snapshots.ts';
import { ObservedStorage } from './observed-storage.ts';
import type { SimNodeOptions } from './sim-node-options.ts';

export interface ObservedFilesOptions extends SimNodeOptions {
  readonly directory: DataDirectory;
  readonly disk: SimDisk;
  readonly keys: ObservedKeys | undefined;
  /** Whether this process has the archive in its configuration. */
  readonly hasArchive: boolean;
  /** The offset up to which the key index is durable, or `undefined` if that cannot be observed. */
  readonly indexedThrough: (partition: number) => number | undefined;
}

export class ObservedFiles {
  readonly #options: ObservedFilesOptions;
  readonly #logs = new Map<number, PartitionStorage>();
  readonly #snapshots = new Map<number, SnapshotStores>();

  constructor(options: ObservedFilesOptions) {
    this.#options = options;
  }

  readonly openPartition = async (partition: number): Promise<PartitionStorage> => {
    const { id, directory, checkers, snapshotCheckers, archive, hasArchive, coverage, beyond, disk } = this.#options;
    const log = await ObservedStorage.open(await directory.openPartition(partition), {
      node: id,
      checker: defined(checkers.get(partition), 'the checker of a partition'),
      coverage,
      snapshotChecker: defined(snapshotCheckers.get(partition), 'the checker of a partition'),
      archiveChecker: hasArchive ? archive?.checkers.get(partition) : undefined,
      beyond,
      checkDurable: (entries) => this.#checkDurable(entries),
      damages: () => disk.damages,
      snapshots: () => this.#snapshotsOf(partition),
      hasJoined: directory.joined !== undefined,
      onThinReset: (base, member) => this.#options.keys?.installsThin(partition, base.nextOffset - 1, member),
    });
    this.#logs.set(partition, log);
    return log;
  };

  readonly openSnapshots = async (partition: number): Promise<SnapshotStores> => {
    const { id, directory, snapshotCheckers, coverage, keys, indexedThrough } = this.#options;
    const checker = defined(snapshotCheckers.get(partition), 'the checker of a partition');
    const opened = await directory.openSnapshots(partition);
    const observe = (inner: SnapshotStore) =>
      new ObservedSnapshots(inner, { node: id, checker, coverage, keys, indexedThrough: () => indexedThrough(partition) });
    const stores = Object.assign(observe(opened), { thin: observe(opened.thin) });
    this.#snapshots.set(partition, stores);
    return stores;
  };

  /**
   * The last entry of the oldest segment, if the node's snapshots of either kind and its retention policy allow it to
   * delete that segment. The log is judged as of the newest snapshot, because that is when a node compacts.
   */
  excessThrough(partition: number): number | undefined {
    const { retention } = this.#options.plan.storage;
    const [newest, ...others] = this.#snapshotsOf(partition);
    const older = others.find(({ index }) => index !== newest?.index);
    const segments = this.#logs.get(partition)?.sealedSegments() ?? [];
    const [oldest] = segments;
    if (newest === undefined || older === undefined || oldest === undefined || oldest.lastIndex > older.index) return undefined;
    const bytes = segments.reduce((sum, segment) => sum + (segment.lastIndex <= newest.index ? segment.bytes : 0), 0);
    const isExcess =
      retention.keep === 'snapshot' ||
      (retention.keep === 'bytes' && bytes > retention.bytes) ||
      (retention.keep === 'age' && newest.timestamp - oldest.lastTimestamp > retention.ms + CLOCK_TOLERANCE_MS);
    return isExcess ? oldest.lastIndex : undefined;
  }

  #snapshotsOf(partition: number) {
    const stores = this.#snapshots.get(partition);
    return stores === undefined ? [] : allSnapshots(stores);
  }

  /** Entries that the log reports as durable must survive a worst-case power loss. */
  #checkDurable(entries: readonly Entry[]): void {
    const { id, disk, report } = this.#options;
    for (const { index, payload, previousDigest } of entries) {
      const needle = payload.length > 0 ? payload : previousDigest;
      if (!disk.durablyContains(needle)) report('durability', `${id} reports entry ${index} as durable, but a power loss would lose it`);
    }
  }
}
