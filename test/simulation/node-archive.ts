// Connects one simulated process to the archive, as cmd/server/archive/node-archive.ts does for a real one: the real
// archiver and the real reader for each partition.
import type { Node } from '../../consensus/node/node.ts';
import type { PartitionArchive } from '../../consensus/ports/archive.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import type { PeerRequests } from '../../consensus/ports/peer-requests.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { Timers } from '../../consensus/ports/timers.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { Genesis, NodeId } from '../../consensus/vocabulary/types.ts';
import type { Archive } from '../../log/archive/archive-types.ts';
import { compactionOf, KnownArchives } from '../../log/archive/known-archives.ts';
import { PackPacer } from '../../log/archive/pack/pack-pacer.ts';
import { Packer } from '../../log/archive/pack/packer.ts';
import { ArchiveHistory } from '../../log/archive/read/archive-history.ts';
import { ChunkCache } from '../../log/archive/read/chunk-cache.ts';
import type { ArchiverEvent } from '../../log/archive/write/archiver-parts.ts';
import { PartitionArchiver } from '../../log/archive/write/partition-archiver.ts';
import { openSnapshotFile } from '../../log/archive/write/snapshot-file.ts';
import { type DataDirectory, partitionName } from '../../log/data-directory.ts';
import { ARCHIVE_URL, type ArchiveStore, type StoreConnection } from './archive-store.ts';
import { SMALL_PACK_LIMITS } from './derived-store.ts';
import type { SimProcess } from './process.ts';
import type { SimNodeOptions } from './sim-node-options.ts';

/** A few chunks, so that reads evict them. */
const CACHE_BYTES = 64 * 1024;
/** Packs in a slow store are read through a cache that is large enough to read ahead. */
const SLOW_STORE_MS = 100;
const READ_AHEAD_CACHE_BYTES = 128 * 1024 * 1024;
/** The timeout of the last upload at shutdown. */
const FLUSH_MS = 300;

export interface NodeArchiveOptions extends Pick<SimNodeOptions, 'id' | 'plan' | 'trace' | 'coverage' | 'report'> {
  readonly store: ArchiveStore;
  readonly process: SimProcess;
  readonly genesis: Genesis;
  readonly timers: Timers;
  readonly peerRequests: PeerRequests;
  readonly disk: Disk;
  readonly directory: Pick<DataDirectory, 'ownArchives' | 'saveOwnArchives'>;
  readonly incarnation: string;
  /** The path of the data directory. */
  readonly path: string;
}

export class NodeArchive {
  readonly #options: NodeArchiveOptions;
  readonly #cache: ChunkCache;
  readonly #known: KnownArchives;
  readonly #archivers = new Map<number, PartitionArchiver>();
  readonly #packers = new Map<number, Packer>();
  readonly #connection: StoreConnection;
  /** The partitions share one attempt, and a failed one is not remembered. */
  #writable: Promise<Archive> | undefined;
  #node: Node | undefined;

  constructor(options: NodeArchiveOptions) {
    this.#options = options;
    const { id, store, process, genesis, directory, incarnation } = options;
    this.#connection = store.connect(id, process, genesis);
    this.#known = new KnownArchives({
      current: { settings: { url: ARCHIVE_URL } },
      partitions: genesis.partitions,
      recorded: directory.ownArchives,
      save: async (archives) => {
        await directory.saveOwnArchives(archives);
        store.records.set(incarnation, archives[0]?.starts ?? []);
      },
    });
    const { hasPacks, delayMs = 0 } = options.plan.archive ?? {};
    const bytesMax = hasPacks && delayMs > SLOW_STORE_MS ? READ_AHEAD_CACHE_BYTES : CACHE_BYTES;
    this.#cache = new ChunkCache({ bytesMax, now: () => options.timers.monotonic() });
  }

  /** See `NodeOptions.archiveOf`. */
  readonly archiveOf = (partition: number): PartitionArchive => {
    const { id, genesis, timers, plan, disk, path, peerRequests } = this.#options;
    const { open } = this.#connection;
    const cluster = genesis.clusterId;
    const { coverage } = this.#options;
    const history = new ArchiveHistory({
      partition,
      cluster,
      cache: this.#cache,
      openOwn: open,
      earlier: [],
      openEarlier: open,
      onSkipped: (kind) => coverage.hit(`reader: skips ${kind}`),
      balancesTransactionsMin: SMALL_PACK_LIMITS.balancesTransactionsMin,
    });
    const openWritable = (): Promise<Archive> => {
      this.#writable ??= this.#openOrCreate().catch((error: unknown) => {
        this.#writable = undefined;
        throw error;
      });
      return this.#writable;
    };
    const progress = new PartitionArchiver({
      partition,
      url: ARCHIVE_URL,
      timers,
      segmentBytes: plan.segmentBytes,
      open: openWritable,
      openSnapshot: (info) => openSnapshotFile(disk, `${path}/${partitionName(partition)}`, info),
      history,
      record: this.#known.partition(partition),
      lostThrough: undefined,
      peers: {
        self: id,
        others: () => this.#others(),
        leader: () => this.#node?.partition(partition)?.status().leader,
        ask: (node) => peerRequests.logEnd(node, partition),
      },
      observe: (event) => this.#observe(partition, event),
    });
    this.#archivers.set(partition, progress);
    if (plan.archive?.hasPacks) {
      const shared = { partition, timers, history, lostThrough: undefined, open: openWritable, archiver: progress };
      const observe = ({ kind }: { readonly kind: string }) => coverage.hit(`packer: ${kind}`);
      this.#packers.set(partition, new Packer({ ...shared, pacer: new PackPacer(timers), limits: SMALL_PACK_LIMITS, observe }));
    }
    return { history, progress };
  };

  start(node: Node): void {
    this.#node = node;
    for (const [partition, archiver] of this.#archivers) archiver.start(defined(node.partition(partition), 'a partition of the node'));
    for (const [partition, packer] of this.#packers) {
      const service = defined(node.partition(partition), 'a partition of the node');
      packer.start(this.#options.plan.archive?.hasRacingPackers ? asLeader(service) : service);
    }
  }

  /** Whether this process knows that the archive is restorable, and has the entries up to `index`. */
  allowsCompaction(partition: number, index: number): boolean {
    const archiver = this.#archivers.get(partition);
    return archiver?.isRestorable === true && archiver.archivedIndex >= index;
  }

  /** Uploads what is not archived yet, for a bounded time. The node must still be open. */
  async close(): Promise<void> {
    for (const packer of this.#packers.values()) packer.close();
    const archivers = [...this.#archivers.values()];
    await Promise.all(archivers.map((archiver) => archiver.flush(FLUSH_MS)));
    await Promise.all(archivers.map((archiver) => archiver.close()));
  }

  /** A node that has no record and reaches no peer with one cannot tell an absent archive from a new location. */
  #openOrCreate(): Promise<Archive> {
    const { id, store, incarnation, peerRequests, coverage, report } = this.#options;
    let isKnown = store.records.has(incarnation);
    return this.#known.openOrCreate({
      open: this.#connection.open,
      create: () =>
        this.#connection.create(() => {
          if (isKnown) report('second-archive', `${id} creates a second archive, although it or a peer has recorded the first`);
          else coverage.hit('archive: a node cannot know that the store is absent');
        }),
      askPeers: async () => {
        const answers = await Promise.all(this.#others().map((node) => peerRequests.logEnd(node, 1).catch(() => undefined)));
        isKnown ||= answers.some((answer) => answer?.archive?.knownUrls.includes(ARCHIVE_URL));
        return answers;
      },
      compaction: () => compactionOf([...this.#archivers.keys()].map((number) => defined(this.#node?.partition(number), 'a partition'))),
    });
  }

  #others(): NodeId[] {
    return (this.#node?.members().members ?? []).map(({ id }) => id).filter((id) => id !== this.#options.id);
  }

  #observe(partition: number, event: ArchiverEvent): void {
    const { id, process, trace, coverage, report } = this.#options;
    const what = event.kind === 'failed' ? `failed, ${event.error.code}` : event.kind;
    coverage.hit(`archiver: ${what}`);
    trace.add(process.scheduler.now, id, `archiver ${what}`, partition, event.kind === 'failed' ? event.error.message : undefined);
    if (event.kind === 'failed' && event.error.code === 'OTHER_HISTORY') report('archive', `${id}: ${event.error.message}`);
  }
}

/** The same service, whose status always has the role of a leader. */
function asLeader(service: PartitionService): PartitionService {
  return new Proxy(service, {
    get(target, name) {
      if (name === 'status') return () => ({ ...target.status(), role: 'leader' });
      const member: unknown = Reflect.get(target, name);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
}
