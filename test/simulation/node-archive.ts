// Connects one simulated process to the archive, as cmd/server/archive/node-archive.ts does for a real one: the real
// archiver and the real reader for each partition.
import type { Node } from '../../consensus/node/node.ts';
import type { PartitionArchive } from '../../consensus/ports/archive.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import type { PeerRequests } from '../../consensus/ports/peer-requests.ts';
import type { Timers } from '../../consensus/ports/timers.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { Genesis, NodeId } from '../../consensus/vocabulary/types.ts';
import { KnownArchives } from '../../log/archive/known-archives.ts';
import { ArchiveHistory } from '../../log/archive/read/archive-history.ts';
import { ChunkCache } from '../../log/archive/read/chunk-cache.ts';
import type { ArchiverEvent } from '../../log/archive/write/archiver-parts.ts';
import { PartitionArchiver } from '../../log/archive/write/partition-archiver.ts';
import { openSnapshotFile } from '../../log/archive/write/snapshot-file.ts';
import { partitionName } from '../../log/data-directory.ts';
import { ARCHIVE_URL, type ArchiveStore } from './archive-store.ts';
import type { SimProcess } from './process.ts';
import type { SimNodeOptions } from './sim-node-options.ts';

/** A few chunks, so that reads evict them. */
const CACHE_BYTES = 64 * 1024;
/** The timeout of the last upload at shutdown. */
const FLUSH_MS = 300;

export interface NodeArchiveOptions extends Pick<SimNodeOptions, 'id' | 'plan' | 'trace' | 'coverage' | 'report'> {
  readonly store: ArchiveStore;
  readonly process: SimProcess;
  readonly genesis: Genesis;
  readonly timers: Timers;
  readonly peerRequests: PeerRequests;
  readonly disk: Disk;
  /** The data directory. */
  readonly path: string;
}

export class NodeArchive {
  readonly #options: NodeArchiveOptions;
  readonly #cache: ChunkCache;
  readonly #known: KnownArchives;
  readonly #archivers = new Map<number, PartitionArchiver>();
  #node: Node | undefined;

  constructor(options: NodeArchiveOptions) {
    this.#options = options;
    const current = { settings: { url: ARCHIVE_URL } };
    this.#known = new KnownArchives({ current, partitions: options.genesis.partitions, recorded: [], save: async () => undefined });
    this.#cache = new ChunkCache({ bytesMax: CACHE_BYTES, now: () => options.timers.monotonic() });
  }

  /** See `NodeOptions.archiveOf`. */
  readonly archiveOf = (partition: number): PartitionArchive => {
    const { id, store, process, genesis, timers, plan, disk, path, peerRequests } = this.#options;
    const open = () => store.open(id, process, genesis);
    const cluster = genesis.clusterId;
    const history = new ArchiveHistory({ partition, cluster, cache: this.#cache, openOwn: open, earlier: [], openEarlier: open });
    const progress = new PartitionArchiver({
      partition,
      url: ARCHIVE_URL,
      timers,
      segmentBytes: plan.segmentBytes,
      open,
      openSnapshot: (info) => openSnapshotFile(disk, `${path}/${partitionName(partition)}`, info),
      history,
      record: this.#known.partition(partition),
      lostThrough: 0,
      peers: {
        self: id,
        others: () => this.#others(),
        leader: () => this.#node?.partition(partition)?.status().leader,
        ask: (node) => peerRequests.logEnd(node, partition),
      },
      observe: (event) => this.#observe(partition, event),
    });
    this.#archivers.set(partition, progress);
    return { history, progress };
  };

  start(node: Node): void {
    this.#node = node;
    for (const [partition, archiver] of this.#archivers) archiver.start(defined(node.partition(partition), 'a partition of the node'));
  }

  /** Whether this process knows that the archive is restorable, and has the entries up to `index`. */
  allowsCompaction(partition: number, index: number): boolean {
    const archiver = this.#archivers.get(partition);
    return archiver?.isRestorable === true && archiver.archivedIndex >= index;
  }

  /** Uploads what is not archived yet, for a bounded time. The node must still be open. */
  async close(): Promise<void> {
    const archivers = [...this.#archivers.values()];
    await Promise.all(archivers.map((archiver) => archiver.flush(FLUSH_MS)));
    await Promise.all(archivers.map((archiver) => archiver.close()));
  }

  #others(): NodeId[] {
    return (this.#node?.members().members ?? []).map(({ id }) => id).filter((id) => id !== this.#options.id);
  }

  #observe(partition: number, event: ArchiverEvent): void {
    const { id, process, trace, coverage, report } = this.#options;
    const what = event.kind === 'failed' ? `failed, ${event.error.code}` : event.kind;
    coverage.hit(`archiver: ${what}`);
    trace.add(process.scheduler.now, id, `archiver ${what}`, partition);
    if (event.kind === 'failed' && event.error.code === 'OTHER_HISTORY') report('archive', `${id}: ${event.error.message}`);
  }
}
