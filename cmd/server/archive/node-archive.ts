// Connects the partitions of a node to the archive: an archiver and a history for each, over one cache. serve.ts loads
// this module only if the node has an archive, or was restored from one.
import type { PartitionArchive } from '../../../consensus/ports/archive.ts';
import type { PeerRequests } from '../../../consensus/ports/peer-requests.ts';
import type { NodeService } from '../../../consensus/ports/service.ts';
import type { Timers } from '../../../consensus/ports/timers.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { SEGMENT_BYTES } from '../../../consensus/vocabulary/limits.ts';
import type { Genesis, NodeId } from '../../../consensus/vocabulary/types.ts';
import { ArchiveHistory } from '../../../log/archive/read/archive-history.ts';
import { ChunkCache } from '../../../log/archive/read/chunk-cache.ts';
import type { PeerStart } from '../../../log/archive/write/chunk-uploader.ts';
import { type ArchiverEvent, PartitionArchiver } from '../../../log/archive/write/partition-archiver.ts';
import { openSnapshotFile } from '../../../log/archive/write/snapshot-file.ts';
import { type DataDirectory, partitionName } from '../../../log/data-directory.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { ARCHIVE_CACHE_BYTES, type ArchiveConfig } from './archive-config.ts';
import { ArchiveConnections } from './archive-connections.ts';

/** The timeout of the last upload at shutdown. */
const FLUSH_MS = 3_000;

export interface NodeArchiveOptions {
  readonly config: {
    readonly node: { readonly id: NodeId; readonly data: string };
    readonly archive?: ArchiveConfig | undefined;
    readonly segmentBytes?: number | undefined;
  };
  readonly genesis: Genesis;
  readonly directory: Pick<DataDirectory, 'archiveSource' | 'restoredFrom'>;
  readonly peerRequests: Pick<PeerRequests, 'logEnd'>;
  readonly timers: Timers;
  readonly env: NodeJS.ProcessEnv;
  readonly log: (event: `archive-${ArchiverEvent['kind'] | 'earlier-missing'}`, fields: Readonly<Record<string, unknown>>) => void;
}

/** Makes no request before `start` or the first read. */
export class NodeArchive {
  readonly #options: NodeArchiveOptions;
  readonly #connections: ArchiveConnections;
  readonly #cache: ChunkCache;
  readonly #archivers = new Map<number, PartitionArchiver>();
  #node: NodeService | undefined;

  constructor(options: NodeArchiveOptions) {
    const { config, directory, genesis, timers, env } = options;
    const hasJoinedRestored = genesis.restoredFrom !== undefined && directory.restoredFrom === undefined;
    this.#options = options;
    this.#connections = new ArchiveConnections({
      config: config.archive,
      source: directory.archiveSource,
      genesis,
      mayPeerKnowEarlier: () => hasJoinedRestored && this.#hasInitialPeer(),
      onEarlierMissing: ({ url }) => options.log('archive-earlier-missing', { url: config.archive?.settings.url, earlier: url }),
      timers,
      env,
    });
    this.#cache = new ChunkCache({ bytesMax: config.archive?.cacheBytes ?? ARCHIVE_CACHE_BYTES });
  }

  /** See `NodeOptions.archiveOf`. */
  readonly archiveOf = (partition: number): PartitionArchive => {
    const { config, genesis, directory } = this.#options;
    const own = config.archive;
    const history = new ArchiveHistory({
      partition,
      cluster: genesis.clusterId,
      cache: this.#cache,
      openOwn: own && (() => this.#connections.openOwn(own)),
      earlier: directory.archiveSource?.earlier ?? [],
      openEarlier: (earlier) => this.#connections.openEarlier(earlier),
    });
    return { history, progress: own && this.#createArchiver(partition, own) };
  };

  start(node: NodeService): void {
    this.#node = node;
    for (const [partition, archiver] of this.#archivers) archiver.start(defined(node.partition(partition), 'a partition of the node'));
  }

  /** Uploads what is not archived yet, for a bounded time, and then closes the stores. The node must still be open. */
  async close(): Promise<void> {
    const archivers = [...this.#archivers.values()];
    await Promise.all(archivers.map((archiver) => archiver.flush(FLUSH_MS)));
    await Promise.all(archivers.map((archiver) => archiver.close()));
    await this.#connections.close();
  }

  #createArchiver(partition: number, own: ArchiveConfig): PartitionArchiver {
    const { config, timers } = this.#options;
    const directory = `${config.node.data}/${partitionName(partition)}`;
    const archiver = new PartitionArchiver({
      partition,
      url: own.settings.url,
      timers,
      segmentBytes: config.segmentBytes ?? SEGMENT_BYTES,
      open: () => this.#connections.openWritable(own),
      openSnapshot: (info) => openSnapshotFile(nodeDisk(), directory, info),
      peerStarts: () => this.#peerStarts(partition),
      rank: () => this.#rank(partition),
      observe: (event) => this.#log(event, { partition, url: own.settings.url }),
    });
    this.#archivers.set(partition, archiver);
    return archiver;
  }

  #memberIds(): NodeId[] {
    return this.#node?.members().members.map(({ id }) => id) ?? [];
  }

  #hasInitialPeer(): boolean {
    const { config, genesis } = this.#options;
    const members = this.#memberIds();
    // A node that has just joined may not know the members yet.
    return genesis.members.some(({ id }) => id !== config.node.id && (members.length === 0 || members.includes(id)));
  }

  #rank(partition: number): number {
    const { id } = this.#options.config.node;
    const leader = this.#node?.partition(partition)?.status().leader;
    return this.#memberIds().filter((other) => other !== leader && other < id).length;
  }

  #peerStarts(partition: number): Promise<PeerStart[]> {
    const { config, peerRequests } = this.#options;
    const ask = async (node: NodeId): Promise<PeerStart> => {
      const end = await peerRequests.logEnd(node, partition).catch(() => undefined);
      return { node, firstIndex: end?.firstIndex };
    };
    const others = this.#memberIds().filter((id) => id !== config.node.id);
    return Promise.all(others.map(ask));
  }

  #log(event: ArchiverEvent, where: { readonly partition: number; readonly url: string }): void {
    const { log } = this.#options;
    if (event.kind === 'failed') {
      const { code, message, next } = event.error;
      log('archive-failed', { ...where, code, error: message, next });
      return;
    }
    const { kind, ...fields } = event;
    log(`archive-${kind}`, { ...where, ...fields });
  }
}
