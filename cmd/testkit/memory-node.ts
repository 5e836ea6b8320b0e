// A real single-node cluster with in-memory storage. It serves clients on loopback.

import { hash, randomBytes } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { ServerCredentials } from '@grpc/grpc-js';
import { deltasOf } from '#protocol';
import { FreeSpace } from '../../consensus/node/background/free-space.ts';
import { Node } from '../../consensus/node/node.ts';
import type { Replica } from '../../consensus/node/replica.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { EntrySteps } from '../../consensus/ports/entry-steps.ts';
import { GENESIS_FORMAT_VERSION, genesisTextOf } from '../../consensus/ports/genesis.ts';
import type { PeerRequests } from '../../consensus/ports/peer-requests.ts';
import type { NodeService } from '../../consensus/ports/service.ts';
import { DEFAULT_STORAGE_OPTIONS, type StorageOptions } from '../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../consensus/vocabulary/limits.ts';
import type { Genesis, NodeId } from '../../consensus/vocabulary/types.ts';
import { openDataDirectory } from '../../log/data-directory.ts';
import { chainDigest } from '../../log/format/chain-digest.ts';
import { memoryDisk } from '../../log/memory/memory-disk.ts';
import { memoryKeyIndex } from '../../log/memory/memory-key-index.ts';
import { memoryStateStore } from '../../log/memory/memory-state-store.ts';
import { ClientServer } from '../../rpc/clients/client-server.ts';
import type { SubmitTracer } from '../../rpc/events.ts';
import { HeadStartTimers } from './head-start.ts';

const ID = 'memory' as NodeId;
const DIRECTORY = '/data';
/** Segments are small, especially the first, because their memory is preallocated. */
const SEGMENT_BYTES = 1024 * 1024;
const FIRST_SEGMENT_BYTES = 64 * 1024;

/** Memory has no bit rot and nothing is compacted, so scrubbing and automatic snapshots are off. */
const STORAGE: StorageOptions = { ...DEFAULT_STORAGE_OPTIONS, scrubBytesPerSecond: 0, snapshotIntervalBytes: Number.MAX_SAFE_INTEGER };

export interface MemoryNodeOptions {
  readonly partitions: number;
  readonly seed: number;
  /** Wraps the node before clients are served. */
  readonly wrap: (node: NodeService) => NodeService;
  /** Unix time in milliseconds. Defaults to `Date.now`. */
  readonly wallClock?: () => number;
  /** The tracer, if tracing is enabled. */
  readonly tracing?: (SubmitTracer & { readonly steps: EntrySteps }) | undefined;
}

export interface MemoryNode {
  /** host:port for clients. */
  readonly address: string;
  /** The latest timestamp in any partition. */
  clusterTime(): number;
  /** Resolves when the holds that are due now have expired in every partition, or the node is closed. */
  expireDueHolds(): Promise<void>;
  /** Idempotent. */
  close(): Promise<void>;
}

/** Resolves when clients can connect, and the node leads every partition. */
export async function openMemoryNode({ partitions, seed, wrap, wallClock, tracing }: MemoryNodeOptions): Promise<MemoryNode> {
  const server = await ClientServer.listen({
    address: '127.0.0.1:0',
    credentials: ServerCredentials.createInsecure(),
    log: () => undefined,
    waitingFor: () => 'its partitions to be opened',
    tracer: tracing,
  });
  const address = `127.0.0.1:${server.port}`;
  // Not derived from the seed: a client that outlived another ledger must not mistake this one for it.
  const incarnation = randomBytes(16).toString('hex');
  const data = await openDataDirectory({
    disk: memoryDisk(),
    path: DIRECTORY,
    nodeId: ID,
    newIncarnation: () => incarnation,
    segmentBytes: SEGMENT_BYTES,
    firstSegmentBytes: FIRST_SEGMENT_BYTES,
  });
  const timers = new HeadStartTimers(wallClock);
  const node = await Node.open({
    id: ID,
    genesis: genesisOf({ partitions, address, incarnation }),
    clusterFormat: () => NEWEST_CLUSTER_FORMAT,
    introduce: () => noPeers(),
    onMembersChanged: () => undefined,
    openPartition: (partition) => data.openPartition(partition),
    openSnapshots: (partition) => data.openSnapshots(partition),
    keyIndex: memoryKeyIndex(),
    stateStore: memoryStateStore(),
    peerRequests: NO_PEERS,
    transport: { send: () => undefined },
    isConnected: () => false,
    deltasOf,
    space: new FreeSpace({ freeBytes: async () => Number.MAX_SAFE_INTEGER, reserveBytes: 0, timers, observe: () => undefined }),
    storage: STORAGE,
    timers,
    // Tests advance the clock, and expect the next transaction to have the new time.
    clockSettleMs: 0,
    chainDigest,
    seed,
    invariants: 'cheap',
    observe: () => undefined,
    entrySteps: tracing?.steps,
    fatal: throwUncaught,
  });
  while (!leadsAll(node)) await yieldToEventLoop();
  server.serve(wrap(node));
  const close = async (): Promise<void> => {
    await server.close();
    await node.close();
    await data.close();
  };
  const replicas = () => Array.from({ length: partitions }, (_, at) => node.replica(at + 1) ?? []).flat();
  let closing: Promise<void> | undefined;
  return {
    address,
    clusterTime: () => Math.max(0, ...replicas().map(({ lastTime }) => lastTime)),
    expireDueHolds: async () => {
      for (const replica of replicas()) {
        while (closing === undefined && hasDueHolds(replica)) {
          replica.admission.expiry.watch();
          await yieldToEventLoop();
        }
      }
    },
    close: () => {
      closing ??= close();
      return closing;
    },
  };
}

function hasDueHolds(replica: Replica): boolean {
  const { nextExpiry } = replica.ledger.accounts.holds;
  return nextExpiry !== undefined && nextExpiry <= replica.nextTimestamp();
}

function leadsAll(node: Node): boolean {
  for (let number = 1; number <= node.genesis.partitions; number++) {
    const status = node.partition(number)?.status();
    if (status?.role !== 'leader' || status.appliedIndex < status.lastIndex) return false;
  }
  return true;
}

/** The peer address is never dialed, because there is no other node. */
function genesisOf(options: { readonly partitions: number; readonly address: string; readonly incarnation: string }): Genesis {
  const { partitions, address, incarnation } = options;
  const genesis = {
    formatVersion: GENESIS_FORMAT_VERSION,
    partitions,
    limits: DEFAULT_CLUSTER_LIMITS,
    members: [{ id: ID, incarnation, peerAddress: address, clientAddress: address }],
  };
  return { ...genesis, clusterId: hash('sha256', genesisTextOf(genesis)) };
}

function noPeers(): Promise<never> {
  return Promise.reject(new Error('an in-memory ledger has only one node'));
}

const NO_PEERS: PeerRequests = {
  logEnd: noPeers,
  entries: noPeers,
  damagedCopy: noPeers,
  committedOffset: noPeers,
  snapshots: noPeers,
  snapshotBytes: noPeers,
  keys: noPeers,
};

/** Rethrows an internal error outside any promise chain, so that it cannot be caught and terminates the process. */
function throwUncaught(error: unknown): void {
  setImmediate(() => {
    throw error;
  });
}
