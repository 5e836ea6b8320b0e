// A cluster of real nodes on in-memory storage and virtual time, for tests of the driver. The key index is the real
// one, and the other stores are models. Storage survives node restarts, and the test controls links and disks. Its own
// transactions are their deltas as JSON.

import assert from 'node:assert/strict';
import { deltasOf, TRANSACTION_TAG } from '#protocol';
import type { NodeEvent } from '../../consensus/node/background/events.ts';
import { FreeSpace } from '../../consensus/node/background/free-space.ts';
import type { ProbedIdentity } from '../../consensus/node/membership/members-changer.ts';
import { Node } from '../../consensus/node/node.ts';
import type { AddressProber } from '../../consensus/ports/address-prober.ts';
import type { PartitionArchive } from '../../consensus/ports/archive.ts';
import { type ClusterFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { KeyIndex } from '../../consensus/ports/key-index.ts';
import type { MembershipAt, MembersView } from '../../consensus/ports/members-view.ts';
import type { PeerRequestHandler, PeerRequests } from '../../consensus/ports/peer-requests.ts';
import type { PartitionService, StateAnswer } from '../../consensus/ports/service.ts';
import type { StateStore } from '../../consensus/ports/state-store.ts';
import { DEFAULT_STORAGE_OPTIONS, type StorageOptions } from '../../consensus/ports/storage-options.ts';
import type { LaneProgress } from '../../consensus/vocabulary/fitness.ts';
import { PEER_PING_MS } from '../../consensus/vocabulary/limits.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { RaftTiming } from '../../consensus/vocabulary/raft-timing.ts';
import type { Delta, Genesis, NodeId, Refusal, Submission, SubmitResult } from '../../consensus/vocabulary/types.ts';
import type { RunKeyIndexOptions } from '../../log/keys/run-key-index.ts';
import { resumeKeyIdOf } from '../../rpc/protocol/envelope.ts';
import { testDigest } from './entries.ts';
import { HostKeys } from './host-keys.ts';
import { MemoryLog } from './memory-log.ts';
import { MemorySnapshots, TestState, testStateStore } from './memory-stores.ts';
import { VirtualTime } from './virtual-time.ts';

const LIMITS = { transactionBytesMax: 4096, locksMax: 8, lockRows: 64, recentKeys: 10_000 };
type GenesisChoices = Partial<Pick<Genesis, 'acknowledge' | 'partitions' | 'limits' | 'paused'>>;
const utf8 = (text: string) => new Uint8Array(Buffer.from(text));

/** A node's storage for one partition. */
interface Stores {
  readonly log: MemoryLog;
  readonly state: TestState;
  readonly snapshots: MemorySnapshots;
}

/** A machine: its persistent state, and its node while that runs. The inherited stores are those of partition 1. */
export interface Host extends Stores {
  readonly id: NodeId;
  readonly incarnation: string;
  /** The membership that it received when it joined. */
  readonly joined: MembershipAt | undefined;
  /** Its latest view of the members. */
  view: MembersView | undefined;
  /** The stores of all partitions. */
  readonly stores: readonly Stores[];
  readonly keyIndex: HostKeys;
  /** The interfaces through which the node uses them. Tests may replace their methods. */
  readonly ports: { readonly keyIndex: KeyIndex; readonly stateStore: StateStore };
  readonly events: NodeEvent[];
  freeBytes: number;
  /** Its clock skew in milliseconds. */
  clockMs: number;
  node: Node | undefined;
  /** The fatal error that stopped the node. */
  failure: unknown;
}

export class TestCluster {
  readonly time = new VirtualTime();
  readonly hosts: Host[];
  readonly storage: StorageOptions;
  readonly #genesis: Genesis;
  /** Nodes that can neither send nor receive. */
  readonly isolated = new Set<NodeId>();
  /** Whether a message or request for a partition is delivered. By default all are. */
  delivers: (from: Host, to: Host, partition: number) => boolean = () => true;
  /** Overrides a peer's responses. */
  readonly peerStubs = new Map<NodeId, Partial<PeerRequestHandler>>();
  /** The nodes that respond to introductions, by peer address. */
  readonly unformed = new Map<string, ProbedIdentity>();
  /** Selects messages to drop. */
  drops: (message: PeerMessage) => boolean = () => false;
  /** Selects lanes that deliver neither messages nor pings. */
  stalls: (from: NodeId, to: NodeId, lane: keyof LaneProgress) => boolean = () => false;
  /** Nodes whose fitness reports are lost in both directions, as if none had arrived yet. */
  readonly withoutReports = new Set<NodeId>();
  /** Called for every message that is sent. */
  onSend: (from: NodeId, message: PeerMessage) => void = () => undefined;
  /** The cluster format of a node. */
  clusterFormat: (host: Host) => ClusterFormat = () => NEWEST_CLUSTER_FORMAT;
  /** The archive of a node's partitions. It applies to the nodes that start afterwards. */
  archiveOf: ((host: Host, partition: number) => PartitionArchive) | undefined;
  /** The prober with which a node starts. */
  proberOf: (host: Host) => AddressProber | undefined = () => undefined;
  /** The settings with which a node opens its key index. */
  keyIndexOptions: Partial<RunKeyIndexOptions> = {};
  /** The timing with which a node starts. */
  timingOf: (host: Host) => RaftTiming | undefined = () => undefined;
  /** The heap limit with which a node starts. */
  heapBytes: number | undefined;
  /** The one-way delay of messages, in milliseconds. */
  delayMs = 1;
  #keys = 0;
  #seed = 7;

  constructor(nodes: number, storage: Partial<StorageOptions> = {}, genesis: GenesisChoices = {}) {
    this.storage = { ...DEFAULT_STORAGE_OPTIONS, scrubBytesPerSecond: 0, scrubRoundMs: 0, ...storage };
    const ids = Array.from({ length: nodes }, (_, at) => `n${at + 1}` as NodeId);
    this.#genesis = {
      clusterId: '0'.repeat(64),
      formatVersion: 1,
      partitions: 1,
      limits: LIMITS,
      ...genesis,
      members: ids.map((id) => ({ id, incarnation: '0'.repeat(32), peerAddress: `${id}:1`, clientAddress: `${id}:2` })),
    };
    this.hosts = ids.map((id) => newHost({ id, incarnation: '0'.repeat(32), partitions: this.#genesis.partitions }));
  }

  /** Creates a node that waits to be added, and returns its peer address. */
  prepare(id: string, incarnation = '4'.repeat(32)): string {
    this.unformed.set(`${id}:1`, { id: id as NodeId, incarnation, isFormed: false });
    return `${id}:1`;
  }

  /** Starts the node that was added under this id, with the leader's newest membership. */
  async join(id: string): Promise<Host> {
    const waiting = this.unformed.get(`${id}:1`);
    const joined = (await this.leading()).node?.newestMembership();
    assert.ok(waiting !== undefined && joined !== undefined);
    this.unformed.set(`${id}:1`, { ...waiting, isFormed: true });
    const host = newHost({ id: id as NodeId, incarnation: waiting.incarnation, joined, partitions: this.#genesis.partitions });
    this.hosts.push(host);
    await this.start(host);
    return host;
  }

  /** Starts all nodes and waits for a leader. */
  static started(nodes: number, storage: Partial<StorageOptions> = {}, genesis: GenesisChoices = {}): Promise<TestCluster> {
    return new TestCluster(nodes, storage, genesis).startAll();
  }

  /** Starts all nodes in this cluster format, and waits for a leader. */
  async startAll(format: ClusterFormat = NEWEST_CLUSTER_FORMAT): Promise<this> {
    this.clusterFormat = () => format;
    for (const host of this.hosts) await this.start(host);
    await this.leading();
    return this;
  }

  /** Starts three nodes, and waits until all have applied this many transactions. */
  static async withCommitted(transactions: number, ...settings: [Partial<StorageOptions>?, GenesisChoices?]): Promise<TestCluster> {
    const cluster = await TestCluster.started(3, ...settings);
    await cluster.commitMany(transactions);
    await cluster.caughtUp();
    return cluster;
  }

  host(number: number): Host {
    const host = this.hosts[number - 1];
    assert.ok(host !== undefined);
    return host;
  }

  async start(host: Host): Promise<void> {
    for (const { log } of host.stores) log.isOpen = true;
    host.failure = undefined;
    const space = new FreeSpace({
      freeBytes: async () => host.freeBytes,
      reserveBytes: this.storage.spaceReserveBytes,
      timers: this.time,
      observe: (event) => host.events.push(event),
    });
    const fatal = (error: unknown): void => {
      host.failure = error;
    };
    await host.keyIndex.open({ timers: this.time, space, onFailure: fatal, ...this.keyIndexOptions });
    this.#adoptFormat(host);
    host.node = await Node.open({
      id: host.id,
      joined: host.joined,
      heapBytes: this.heapBytes,
      introduce: async (peerAddress) => {
        const introduced = this.unformed.get(peerAddress);
        if (introduced === undefined) throw new Error('connection refused');
        return introduced;
      },
      onMembersChanged: (view) => {
        host.view = view;
      },
      genesis: this.#genesis,
      clusterFormat: () => this.#adoptFormat(host),
      openPartition: async (partition) => storesOf(host, partition).log,
      openSnapshots: async (partition) => storesOf(host, partition).snapshots,
      ...host.ports,
      archiveOf: this.archiveOf?.bind(undefined, host),
      timers: this.time.withClock(() => host.clockMs),
      transport: { send: (to, message) => this.#send(host, to, message) },
      isConnected: (node) =>
        this.hosts.some(({ id, node: running }) => id === node && running !== undefined && this.#isReachable(host.id, id)),
      laneProgress: this.#laneProgressOf(host),
      prober: this.proberOf(host),
      peerRequests: this.#requestsOf(host),
      chainDigest: testDigest,
      resumeKeyId: resumeKeyIdOf(this.#genesis.clusterId),
      deltasOf: (transaction) => (transaction[0] === TRANSACTION_TAG ? deltasOf(transaction) : deltasFrom(transaction)),
      space,
      storage: this.storage,
      timing: this.timingOf(host),
      seed: this.#seed++,
      invariants: 'all',
      observe: (event) => host.events.push(event),
      fatal,
    }).catch(async (error: unknown) => {
      await host.keyIndex.close();
      throw error;
    });
  }

  async stop(host: Host): Promise<void> {
    const { node } = host;
    host.node = undefined;
    await node?.close();
    await host.keyIndex.close();
  }

  partition(host: Host, number = 1): PartitionService {
    const partition = host.node?.partition(number);
    assert.ok(partition !== undefined, `${host.id} runs`);
    return partition;
  }

  /** Waits for a leader that can admit transactions. */
  async leading(): Promise<Host> {
    let leader: Host | undefined;
    await this.time.until(() => {
      leader = this.hosts.find((host) => {
        const status = host.node?.partition(1)?.status();
        return status?.role === 'leader' && status.appliedIndex === status.lastIndex && !this.isolated.has(host.id);
      });
      return leader !== undefined;
    });
    assert.ok(leader !== undefined);
    return leader;
  }

  async follower(): Promise<Host> {
    const leader = await this.leading();
    const follower = this.hosts.find((host) => host !== leader && host.node !== undefined);
    assert.ok(follower !== undefined);
    return follower;
  }

  /** Creates a transaction with a unique key. */
  submission(deltas: readonly TestDelta[] = [], options: { readonly named?: boolean } = {}): Submission {
    const id = new Uint8Array(16);
    new DataView(id.buffer).setUint32(12, ++this.#keys);
    return {
      key: options.named === true ? { kind: 'named', id } : { kind: 'generated', id, creationOffset: 0 },
      content: id,
      seen: undefined,
      locks: [],
      isVoid: false,
      hasDeltas: deltas.length > 0,
      bytes: utf8(JSON.stringify(deltas)),
    };
  }

  /** Submits to this node and waits for the answer. */
  async submitTo(host: Host, deltas: readonly TestDelta[], options: { readonly named?: boolean } = {}): Promise<SubmitResult> {
    let result: SubmitResult | undefined;
    this.partition(host)
      .openSubmitStream()
      .submit([this.submission(deltas, options)], (_, answer) => {
        result = answer;
      });
    await this.time.until(() => result !== undefined);
    assert.ok(result !== undefined);
    return result;
  }

  /** Commits this transaction; returns its offset. */
  async commit(deltas: readonly TestDelta[] = [], options: { readonly named?: boolean } = {}): Promise<number> {
    for (;;) {
      const result = await this.submitTo(await this.leading(), deltas, options);
      if (result.kind === 'committed') return result.offset;
      assert.ok(result.kind === 'refused' && result.outcome === 'none', JSON.stringify(result));
    }
  }

  async commitMany(count: number): Promise<number> {
    let offset = 0;
    for (let number = 1; number <= count; number++)
      offset = await this.commit([['put', `key${number % 10}`, `value${number}`]], { named: number % 3 === 0 });
    return offset;
  }

  /** Takes a snapshot on the leader, and waits until these nodes have it. */
  async snapshot(hosts: readonly Host[] = this.hosts): Promise<number> {
    const taken = await this.resolved(this.partition(await this.leading()).takeSnapshot());
    assert.equal(taken.kind, 'snapshot-point');
    const index = taken.kind === 'snapshot-point' ? taken.index : 0;
    await this.time.until(() => hosts.every((host) => host.snapshots.list()[0]?.index === index));
    await this.time.pass(100);
    return index;
  }

  /** Waits until these nodes have applied as much as the leader, and report a leader to clients. */
  async caughtUp(hosts: readonly Host[] = this.hosts): Promise<void> {
    const leader = await this.leading();
    await this.time.until(() => {
      const { appliedIndex } = this.partition(leader).status();
      const statuses = hosts.map((host) => this.partition(host).status());
      return statuses.every((status) => status.appliedIndex === appliedIndex && status.leader !== undefined);
    });
  }

  /** Waits until this node has caught up and filled any gap in its key index, so that it serves lookups. */
  async caughtUpWithKeys(host: Host): Promise<void> {
    await this.caughtUp([host]);
    await this.time.until(() => host.ports.keyIndex.transfer?.(1)?.isMissing !== true);
  }

  /** Advances virtual time until the promise settles. */
  async resolved<T>(promise: Promise<T>): Promise<T> {
    let settled: { value: T } | { error: unknown } | undefined;
    promise.then(
      (value) => {
        settled = { value };
      },
      (error: unknown) => {
        settled = { error };
      },
    );
    await this.time.until(() => settled !== undefined);
    assert.ok(settled !== undefined);
    if ('error' in settled) throw settled.error;
    return settled.value;
  }

  get(host: Host, keys: readonly string[], offset = 0): Promise<StateAnswer | Refusal> {
    const query = { kind: 'get-many', keys: keys.map(utf8) } as const;
    return this.resolved(this.partition(host).readState(query, { kind: 'at-least', offset }, 1_000));
  }

  /** Waits until the state store of the host has `offset`. A range read forces the write; a read of keys does not. */
  async stored(host: Host, offset: number): Promise<void> {
    const query = { kind: 'range', from: utf8(''), to: undefined, limit: 1 } as const;
    assert.equal((await this.resolved(this.partition(host).readState(query, { kind: 'at-least', offset }, 1_000))).kind, 'pairs');
  }

  /** The events of one kind that a node has emitted. */
  logged<Kind extends NodeEvent['kind']>(host: Host, kind: Kind): Extract<NodeEvent, { readonly kind: Kind }>[] {
    return host.events.filter((event): event is Extract<NodeEvent, { readonly kind: Kind }> => event.kind === kind);
  }

  /** Stops all nodes, and asserts that none has failed. */
  async close(): Promise<void> {
    for (const host of this.hosts) {
      assert.equal(host.failure, undefined, host.id);
      await this.stop(host);
    }
    // Let in-flight messages drain.
    await this.time.pass(this.delayMs + 4);
    assert.equal(this.time.running, 0, 'no timer is left');
  }

  /** Returns the format of a node, which a test may raise at any time, after applying it to the key index. */
  #adoptFormat(host: Host): ClusterFormat {
    const format = this.clusterFormat(host);
    if (format >= 5) host.keyIndex.enableLevels();
    return format;
  }

  #isReachable(from: NodeId, to: NodeId): boolean {
    return !this.isolated.has(from) && !this.isolated.has(to);
  }

  #laneProgressOf(from: Host): (to: NodeId) => LaneProgress {
    const confirmed = new Map<string, number>();
    const progressOf = (to: NodeId, lane: keyof LaneProgress): number => {
      const isUp = this.hosts.some(({ id, node }) => id === to && node !== undefined) && this.#isReachable(from.id, to);
      if (isUp && !this.stalls(from.id, to, lane)) confirmed.set(to + lane, Math.floor(this.time.monotonic() / PEER_PING_MS));
      return confirmed.get(to + lane) ?? 0;
    };
    return (to) => ({ control: progressOf(to, 'control'), bulk: progressOf(to, 'bulk') });
  }

  #send(from: Host, to: NodeId, message: PeerMessage): void {
    if (from.node === undefined && from.failure === undefined) return;
    this.onSend(from.id, message);
    if (this.stalls(from.id, to, 'entries' in message ? 'bulk' : 'control')) return;
    if (this.withoutReports.has(from.id) || this.withoutReports.has(to)) Reflect.deleteProperty(message, 'fitness');
    this.time.after(this.delayMs, () => {
      const host = this.hosts.find(({ id }) => id === to);
      const isDelivered =
        host?.node !== undefined && this.#isReachable(from.id, to) && this.delivers(from, host, message.partition) && !this.drops(message);
      if (isDelivered) host.node?.receive(from.id, message);
    });
  }

  #requestsOf(from: Host): PeerRequests {
    const handlerOf = (to: NodeId, partition: number): PeerRequestHandler => {
      const host = this.hosts.find(({ id }) => id === to);
      const isDelivered = host?.node !== undefined && this.#isReachable(from.id, to) && this.delivers(from, host, partition);
      if (!isDelivered || host.node === undefined) throw new Error(`${to} is unreachable`);
      return { ...handler(host.node), ...this.peerStubs.get(to) };
    };
    return {
      logEnd: async (to, partition) => handlerOf(to, partition).logEnd(partition),
      entries: async (to, request) => handlerOf(to, request.partition).entries(request),
      damagedCopy: async (to, request) => handlerOf(to, request.partition).damagedCopy(request),
      committedOffset: async (to, partition) => handlerOf(to, partition).committedOffset(partition),
      snapshots: async (to, partition, kind) => handlerOf(to, partition).snapshots(partition, kind),
      keys: async (to, request) => handlerOf(to, request.partition).keys(request),
      snapshotBytes: async (to, request) => handlerOf(to, request.partition).snapshotBytes(request),
    };
  }
}

/** Creates empty stores for each partition. */
function freshStores(partitions: number): Stores & Pick<Host, 'stores' | 'keyIndex' | 'ports'> {
  const stores = Array.from({ length: partitions }, () => ({
    log: new MemoryLog(),
    state: new TestState(),
    snapshots: new MemorySnapshots(),
  }));
  const [first] = stores;
  assert.ok(first !== undefined);
  const keyIndex = new HostKeys();
  const stateStore = testStateStore((partition) => storesOf({ stores }, partition).state);
  return { ...first, stores, keyIndex, ports: { keyIndex: keyIndex.port, stateStore } };
}

function newHost(options: {
  readonly id: NodeId;
  readonly incarnation: string;
  readonly joined?: MembershipAt;
  readonly partitions: number;
}): Host {
  return {
    ...freshStores(options.partitions),
    id: options.id,
    incarnation: options.incarnation,
    joined: options.joined,
    view: undefined,
    events: [],
    freeBytes: Number.MAX_SAFE_INTEGER,
    clockMs: 0,
    node: undefined,
    failure: undefined,
  };
}

function storesOf(host: Pick<Host, 'stores'>, partition: number): Stores {
  const stores = host.stores[partition - 1];
  assert.ok(stores !== undefined);
  return stores;
}

function handler(node: Node): PeerRequestHandler {
  return {
    logEnd: (partition) => node.logEnd(partition),
    entries: (request) => node.entries(request),
    damagedCopy: (request) => node.damagedCopy(request),
    committedOffset: (partition) => node.committedOffset(partition),
    snapshots: (partition, kind) => node.snapshots(partition, kind),
    keys: (request) => node.keys(request),
    snapshotBytes: (request) => node.snapshotBytes(request),
  };
}

export type TestDelta = readonly ['put', string, string] | readonly ['delete', string] | readonly ['record', string];

function deltasFrom(transaction: Uint8Array): readonly Delta[] {
  return (JSON.parse(Buffer.from(transaction).toString()) as TestDelta[]).map((delta): Delta => {
    if (delta[0] === 'put') return { kind: 'put', key: utf8(delta[1]), value: utf8(delta[2]) };
    return delta[0] === 'delete' ? { kind: 'delete', key: utf8(delta[1]) } : { kind: 'record', data: utf8(delta[1]) };
  });
}

/** The values of an answer as text. */
export function valuesOf(answer: StateAnswer | Refusal): readonly (string | undefined)[] {
  assert.equal(answer.kind, 'values');
  return answer.kind === 'values' ? answer.values.map((value) => (value === undefined ? undefined : Buffer.from(value).toString())) : [];
}
