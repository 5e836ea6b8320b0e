// A node: opens all partitions in this process, and routes peer messages and requests to them. Every node hosts every
// partition.

import { type TraceSink, traceTo } from '../core/trace.ts';
import type { AddressProber } from '../ports/address-prober.ts';
import type { PartitionArchive } from '../ports/archive.ts';
import type { KeyPage, KeyRange } from '../ports/key-transfer.ts';
import type { LogEnds, Rollback } from '../ports/log-ends.ts';
import type { MembershipAt, MembersView, Sender } from '../ports/members-view.ts';
import { genesisMembership, type IntendedSet, type MemberRecord, type Membership } from '../ports/membership.ts';
import type { PartitionStorage } from '../ports/partition-storage.ts';
import type { PeerLogEnd, PeerRequestHandler, SnapshotBytesRequest } from '../ports/peer-requests.ts';
import type { ClockStatus, MembersChange, MembersRefusal, MembersResult, NodeService, PartitionService } from '../ports/service.ts';
import type { SnapshotStores } from '../ports/snapshot-store.ts';
import type { StorageOptions } from '../ports/storage-options.ts';
import { assert, defined } from '../vocabulary/assert.ts';
import { isJoint } from '../vocabulary/configuration.ts';
import type { LaneProgress } from '../vocabulary/fitness.ts';
import { TICK_MS } from '../vocabulary/limits.ts';
import type { PeerMessage } from '../vocabulary/messages.ts';
import { fitnessTimeoutMs } from '../vocabulary/raft-timing.ts';
import type { DamagedCopy, EntryBody, Genesis, NodeId, Refusal, SnapshotInfo } from '../vocabulary/types.ts';
import { AccountMemory } from './background/account-memory.ts';
import { CoalescingScheduler } from './background/coalescing-scheduler.ts';
import type { NodeContext, PartitionHost, Target } from './background/context.ts';
import type { FreeSpace } from './background/free-space.ts';
import { FullDisks } from './background/full-disks.ts';
import { MemoryBudget } from './background/memory-budget.ts';
import { NodeLoad } from './background/node-load.ts';
import { OutageWatch } from './background/outage-watch.ts';
import { ReadThrottle } from './background/read-throttle.ts';
import { Ticker } from './background/ticker.ts';
import { ClockWatch, type LedPartition } from './clock/clock-watch.ts';
import { Clocks } from './clock/clocks.ts';
import { AddressWatch } from './fitness/address-watch.ts';
import { LinkWatch } from './fitness/link-watch.ts';
import { RecentStalls } from './fitness/recent-stalls.ts';
import type { NodeConditions } from './fitness/replica-fitness.ts';
import { type BalancedPartition, LeaderBalance } from './leadership/leader-balance.ts';
import { LeaderPreference, type PreferredLeaders } from './leadership/leader-preference.ts';
import { isBehind, KnownMembers } from './membership/known-members.ts';
import { MembersChanger, type ProbedIdentity } from './membership/members-changer.ts';
import { targetFor } from './membership/membership-reconciler.ts';
import { Partition } from './partition.ts';
import { AcknowledgedLogs } from './repair/acknowledged-logs.ts';
import { AcknowledgementStore } from './repair/acknowledgement-store.ts';
import type { Replica } from './replica.ts';

export interface NodeOptions extends NodeContext {
  /** Opens (and recovers) the storage of partition 1..genesis.partitions. */
  readonly openPartition: (partition: number) => Promise<PartitionStorage>;
  /** Opens the snapshots of a partition whose storage is open. */
  readonly openSnapshots: (partition: number) => Promise<SnapshotStores>;
  /** Shared with the key index, which opens first. The node closes it before its partitions, which listen to it. */
  readonly space: FreeSpace;
  /** The membership that this node received when it joined an existing cluster. Absent for initial members. */
  readonly joined?: MembershipAt | undefined;
  /** Probes the identity of the node at a peer address. Rejects if there is no response. */
  readonly introduce: (peerAddress: string, timeoutMs?: number) => Promise<ProbedIdentity>;
  /** Called when the known members change, but not before `open` resolves. */
  readonly onMembersChanged: (view: MembersView) => void;
  /** Called once all logs are open. From then on `logEnds` may be called, even while the logs are being replayed. */
  readonly onLogsOpen?: ((node: Node) => void) | undefined;
  /** Whether a peer is known to accept messages from this node. */
  readonly isConnected: (node: NodeId) => boolean;
  /** Absent if the transport has no lanes. */
  readonly laneProgress?: ((node: NodeId) => LaneProgress) | undefined;
  /** Absent if the node has no network. */
  readonly prober?: AddressProber | undefined;
  /** Default: leaders are balanced among all voters. */
  readonly preferredLeaders?: PreferredLeaders | undefined;
  readonly storage: StorageOptions;
  /** The limit of the JavaScript heap. Default: none. */
  readonly heapBytes?: number | undefined;
  /** The archive of a partition, if the node has one. Called once for each partition, before `onLogsOpen`. */
  readonly archiveOf?: ((partition: number) => PartitionArchive) | undefined;
  /** An optional sink for the steps of the core (consensus/core/TRACE.md). */
  readonly trace?: TraceSink | undefined;
}

export class Node implements NodeService, PeerRequestHandler, PartitionHost {
  readonly id: NodeId;
  readonly genesis: Genesis;
  readonly #partitions: Partition[] = [];
  #isOpen = false;
  readonly #space: FreeSpace;
  readonly #balance: LeaderBalance;
  readonly #ticker: Ticker;
  readonly #scheduler: CoalescingScheduler;
  readonly #clocks: Clocks;
  readonly #clockWatch: ClockWatch;
  readonly #outageWatch: OutageWatch;
  readonly #fullDisks: FullDisks;
  readonly #stalls: RecentStalls;
  readonly #conditions: NodeConditions;
  readonly #acknowledged: AcknowledgedLogs;
  readonly #acknowledgementStore: AcknowledgementStore;
  readonly #knownMembers: KnownMembers;
  readonly #changer: MembersChanger;

  /**
   * Opens all partitions and starts their replicas. Partitions with corruption first repair it in the background. On a
   * storage error, `LostEntriesError` or `MissingSnapshotError`, it stops everything and rejects. Once it resolves, the
   * caller must route peer requests to the node (`PeerRequestHandler`).
   */
  static async open(options: NodeOptions): Promise<Node> {
    // The data directory may not have existed at the last poll.
    options.space.poll();
    const node = new Node(options);
    try {
      await node.#openPartitions(options);
    } catch (error) {
      await node.#closeAfterFailedOpen();
      throw error;
    }
    return node;
  }

  private constructor(options: NodeOptions) {
    const { id, genesis, timers, joined, introduce, onMembersChanged, observe, seed, stateStore, space, fatal } = options;
    this.id = id;
    this.genesis = genesis;
    this.#space = space;
    this.#knownMembers = new KnownMembers({
      partitions: () => this.#memberships(),
      appliedIndex: () => this.#partitions[0]?.replica?.appliedIndex ?? 0,
      joined,
      onChanged: (view) => {
        if (this.#isOpen) onMembersChanged(view);
      },
      timers,
    });
    this.#changer = new MembersChanger({
      first: () => this.#partitions[0]?.replica,
      known: () => this.#knownMembers.view().members,
      introduce,
    });
    this.#ticker = new Ticker(timers, (seed % TICK_MS) - Math.floor(TICK_MS / 2), options.timing);
    this.#scheduler = new CoalescingScheduler(timers);
    this.#acknowledged = new AcknowledgedLogs(genesis.partitions);
    this.#acknowledgementStore = new AcknowledgementStore({
      logs: this.#acknowledged,
      stateStore,
      timers,
      known: () => this.#knownMembers.view().members.map(({ incarnation }) => incarnation),
      fatal,
    });
    this.#ticker.add({
      tick: () => {
        this.#recordAcknowledged();
        this.#acknowledgementStore.saveIfDue();
      },
    });
    const onJump = (byMs: number): void => observe({ kind: 'clock-jumped', byMs });
    this.#clocks = new Clocks({ timers, others: () => this.#others(), onJump, settleMs: options.clockSettleMs });
    this.#clockWatch = new ClockWatch(options, this.#clocks, () => this.#ledPartitions());
    const replicas = () => this.#partitions.flatMap(({ replica }) => replica ?? []);
    this.#outageWatch = new OutageWatch({ id, timers, observe, replicas, isConnected: options.isConnected, timing: options.timing });
    this.#fullDisks = new FullDisks(id, space);
    this.#stalls = new RecentStalls(id);
    this.#conditions = this.#watchFitness(options);
    const preference = this.#watchPreferred(options);
    this.#balance = new LeaderBalance({ id, partitions: () => this.#partitions.map(balanced), preference, timers });
  }

  #watchPreferred({ preferredLeaders, observe }: NodeOptions): LeaderPreference | undefined {
    if (preferredLeaders === undefined) return undefined;
    const preference = new LeaderPreference({
      ...preferredLeaders,
      members: () => (this.#isOpen ? this.memberIds() : undefined),
      onUnknown: (node) => observe({ kind: 'preferred-leader-unknown', node }),
    });
    this.#ticker.add({ tick: () => preference.recordDown(this.#conditions.links.downPeers) });
    return preference;
  }

  /** Checks the network and all partitions whenever the ticker fires. Ticks exclude the pauses of this process. */
  #watchFitness({ id, isConnected, laneProgress, prober, timing }: NodeOptions): NodeConditions {
    const timeoutMs = fitnessTimeoutMs(timing);
    const addStall = (node: NodeId): void => this.#stalls.add(node);
    const links = new LinkWatch({ peers: () => this.#others(), isConnected, laneProgress, timeoutMs, onSilence: addStall });
    const addresses =
      prober &&
      new AddressWatch({
        id,
        prober,
        links,
        timeoutMs,
        members: () => this.membersView().members,
        voters: () => this.newestMembership().membership.voters,
        isLeader: () => this.#partitions.some(({ replica }) => replica?.status().role === 'leader'),
        onInterrupted: addStall,
      });
    const ticks = this.#ticker.add({
      tick: () => {
        const interval = { elapsedMs: (ticks.takeElapsed() + 1) * TICK_MS, lateMs: this.#ticker.lateMs };
        if (this.#partitions.length < this.genesis.partitions) return;
        links.check(interval.elapsedMs);
        addresses?.check(interval.elapsedMs);
        this.#stalls.check(interval.elapsedMs, links);
        for (const partition of this.#partitions) partition.checkFitness(interval, this.#partitions[0] ?? partition);
      },
    });
    return {
      links,
      addresses,
      hasStalled: (node) => this.#stalls.has(node),
      isFull: (node) => this.#fullDisks.has(node),
      isClockSkewed: (node) => this.#clockWatch.isSkewed(node),
    };
  }

  async #openPartitions(options: NodeOptions): Promise<void> {
    const { genesis, openPartition, openSnapshots, seed, storage: storageOptions, trace: sink, transport, ...shared } = options;
    const trace = sink === undefined ? undefined : traceTo(sink);
    const budget = new MemoryBudget(genesis.partitions, options);
    const accountMemory = new AccountMemory({ budget, storage: storageOptions, timers: options.timers, observe: options.observe });
    this.#ticker.add({ tick: () => void accountMemory.check() });
    const load = new NodeLoad(options.timers);
    const readThrottle = new ReadThrottle(options.timers, load, () => budget.entryCaches.entriesAdded);
    this.#ticker.add({ tick: () => readThrottle.check() });
    await this.#acknowledgementStore.open();
    for (let partition = 1; partition <= genesis.partitions; partition++) {
      const storage = await openPartition(partition);
      const snapshots = await openSnapshots(partition);
      const opened = new Partition({
        ...shared,
        transport: { send: (to, message) => transport.send(to, this.#fullDisks.annotate(this.#clocks.annotate(to, message))) },
        ticker: this.#ticker,
        scheduler: this.#scheduler,
        time: this.#clocks,
        partition,
        initialMembership: genesisMembership(genesis, partition),
        storage,
        snapshots,
        genesis,
        space: this.#space,
        budget,
        accountMemory,
        load,
        readThrottle,
        fullDisks: this.#fullDisks,
        conditions: this.#conditions,
        storageOptions,
        archive: options.archiveOf?.(partition),
        seed: (seed + partition * PARTITION_SEED_STEP) >>> 0,
        trace,
        node: this,
      });
      this.#partitions.push(opened);
    }
    options.onLogsOpen?.(this);
    this.#knownMembers.changed();
    this.partition(1)?.onApplied(() => this.#knownMembers.applied());
    for (const partition of this.#partitions) await partition.start();
    this.#isOpen = true;
  }

  /** Stops everything after a failed open. */
  async #closeAfterFailedOpen(): Promise<void> {
    this.#closeTimers();
    await Promise.allSettled(this.#partitions.map((partition) => partition.close()));
  }

  // ---- Clocks ----

  /** See `NodeService.clocks`. */
  clocks(): ClockStatus {
    return this.#clockWatch.status;
  }

  #others(): readonly NodeId[] {
    return this.memberIds().filter((id) => id !== this.id);
  }

  #ledPartitions(): LedPartition[] {
    return this.#partitions.flatMap(({ replica }) =>
      replica?.status().role === 'leader' ? [{ partition: replica.partition, lastTime: replica.lastTime }] : [],
    );
  }

  #closeTimers(): void {
    this.#clocks.close();
    this.#clockWatch.close();
    this.#outageWatch.close();
    this.#balance.close();
    this.#ticker.close();
    this.#scheduler.close();
    this.#space.close();
  }

  // ---- Members ----

  /** See `NodeService.members`. */
  members(): { readonly intended: IntendedSet; readonly members: readonly MemberRecord[] } {
    const intended = defined(this.newestMembership().membership.intended, 'the intended set of partition 1');
    return { intended, members: this.#knownMembers.view().members };
  }

  /** See `NodeService.changeMembers`. */
  changeMembers(change: MembersChange, probeTimeoutMs?: number): Promise<MembersResult | MembersRefusal | Refusal> {
    return this.#changer.change(change, probeTimeoutMs);
  }

  /** The members that this node knows. */
  membersView(): MembersView {
    return this.#knownMembers.view();
  }

  /**
   * The newest locally applied, and therefore committed, membership of partition 1. Its index is that of its entry, or
   * of the snapshot that recorded it.
   */
  newestMembership(): MembershipAt {
    const first = this.#partitions[0];
    const known = first?.replica?.membership.applied ?? first?.memberships.all()[0];
    return known ?? { index: 0, membership: genesisMembership(this.genesis, 1) };
  }

  #memberships(): readonly (readonly MembershipAt[])[] {
    if (this.#partitions.length === 0) return [[{ index: 0, membership: genesisMembership(this.genesis, 1) }]];
    return this.#partitions.map(({ memberships }) => memberships.all());
  }

  memberIds(): readonly NodeId[] {
    return this.#knownMembers.view().members.map(({ id }) => id);
  }

  targetFor(current: Membership): Target | undefined {
    const replica = this.#partitions[0]?.replica;
    // Without a leader, the local partition 1 may be out of date.
    if (replica?.status().leader === undefined) return undefined;
    const { appliedIndex, membership } = replica;
    return targetFor(current, { applied: membership.applied, newestIndex: membership.log.newest.index, appliedIndex });
  }

  /** Compares the locally applied membership of each other partition with the intended set. */
  areOthersBehind(intended: IntendedSet): boolean {
    const [, ...others] = this.#partitions;
    return others.some(({ replica }) => replica === undefined || isBehind(replica.membership.applied.membership, intended));
  }

  handleMembershipChanged(number: number): void {
    this.#knownMembers.changed();
    // The other partitions follow the intended set of partition 1.
    if (number === 1) for (const partition of this.#partitions) partition.scheduleMembershipCheck();
  }

  partition(number: number): PartitionService | undefined {
    return this.#partitions[number - 1]?.clientRequests;
  }

  /** For the test ledger and the simulator. `undefined` while the partition is not participating. */
  replica(number: number): Replica | undefined {
    return this.#partitions[number - 1]?.replica;
  }

  /** Handles a message from an authenticated peer. The transport has already rejected unknown partitions. */
  receive(from: NodeId, message: PeerMessage): void {
    if (!('entries' in message) && message.clock !== undefined) this.#clocks.record(from, message.clock);
    this.#fullDisks.record(from, message);
    this.#stalls.record(from, message);
    this.#conditions.addresses?.record(from, message);
    // A vote request may depose this leader, so record its follower progress first.
    if (!('entries' in message) && message.message.kind === 'vote-request') this.#recordAcknowledged();
    this.#partitions[message.partition - 1]?.receive(from, message);
  }

  /** See `LogEnds.indexes`. */
  logEnds(): readonly number[] {
    return this.#partitions.map((partition) => partition.peerResponder.durableEnd());
  }

  /**
   * Compares the log ends that a peer reports with what it has acknowledged to this node. Returns the rollback if it
   * has lost entries, and normally `undefined`. Called before a stream from that peer is accepted.
   */
  checkPeerLogs({ incarnation }: Pick<Sender, 'incarnation'>, ends: LogEnds): Rollback | undefined {
    this.#recordAcknowledged();
    return this.#acknowledged.checkRollback(incarnation, ends);
  }

  #recordAcknowledged(): void {
    for (const { replica } of this.#partitions) {
      if (replica === undefined || replica.membership.changeBlocker() === 'not-leader') continue;
      const { commitIndex } = replica.status();
      for (const { incarnation, index } of replica.membership.committedAt(commitIndex))
        this.#acknowledged.record(incarnation, replica.partition, index);
    }
  }

  /** Called when the transport loses its connection to `node`. */
  unreachable(node: NodeId): void {
    for (const partition of this.#partitions) partition.unreachable(node);
  }

  /**
   * Transfers the leadership of all partitions, so that a shutdown barely affects clients. Each follower has at most
   * one election timeout to take over. Resolves when this node leads no partition, or when all attempts have failed, in
   * which case stopping is no worse than a crash.
   */
  async transferAllLeadership(): Promise<void> {
    this.#balance.close();
    await Promise.all(this.#partitions.map(({ replica }) => replica?.leadershipTransfer.leave()));
  }

  /** Completes pending requests, then closes the logs. The caller closes the key index and state store. Idempotent. */
  async close(): Promise<void> {
    this.#recordAcknowledged();
    this.#isOpen = false;
    this.#closeTimers();
    await Promise.all([...this.#partitions.map((partition) => partition.close()), this.#acknowledgementStore.close()]);
  }

  // ---- PeerRequestHandler ----

  async logEnd(partition: number): Promise<PeerLogEnd> {
    return this.#requirePartition(partition).peerResponder.logEnd();
  }

  async entries(request: {
    readonly partition: number;
    readonly from: number;
    readonly to: number;
    readonly bytesMax: number;
  }): Promise<readonly EntryBody[]> {
    return this.#requirePartition(request.partition).peerResponder.entries(request);
  }

  async committedOffset(partition: number): Promise<number | undefined> {
    // The follower that asks is about to wait for these entries.
    this.replica(partition)?.sendDelayedMessages();
    const result = await this.#requirePartition(partition).clientRequests.committedOffset();
    return result.kind === 'offset' ? result.offset : undefined;
  }

  async damagedCopy({ partition, index }: { readonly partition: number; readonly index: number }): Promise<DamagedCopy | undefined> {
    return this.#requirePartition(partition).peerResponder.damagedCopy(index);
  }

  async snapshots(partition: number, kind?: 'thin'): Promise<readonly SnapshotInfo[]> {
    return this.#requirePartition(partition).peerResponder.snapshots(kind);
  }

  async keys({ partition, ...range }: KeyRange & { readonly partition: number }): Promise<KeyPage> {
    return this.#requirePartition(partition).recovery.exchange.serve(range);
  }

  async snapshotBytes(request: SnapshotBytesRequest & { readonly partition: number }): Promise<Uint8Array> {
    return this.#requirePartition(request.partition).peerResponder.snapshotBytes(request);
  }

  #requirePartition(number: number): Partition {
    const partition = this.#partitions[number - 1];
    assert(partition !== undefined, `there is no partition ${number}`);
    return partition;
  }
}

/** Gives each partition of a node different election jitter. Any odd number works. */
const PARTITION_SEED_STEP = 0x9e3779b1;

/** Adapts a partition for the leader balancer. */
function balanced(partition: Partition): BalancedPartition {
  return {
    voters: () => {
      const { membership } = partition.clientRequests.status();
      return isJoint(membership) ? [] : membership.voters;
    },
    leader: () => partition.clientRequests.status().leader,
    canTransferTo: (node) => partition.replica?.canTransferTo(node) ?? false,
    transferTo: (node) => partition.clientRequests.transferLeadership(node),
  };
}
