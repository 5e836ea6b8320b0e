// One node: all partitions of the cluster on this process, and where their messages and the questions of other nodes
// go. Every node hosts every partition.

import { type TraceSink, traceTo } from '../core/trace.ts';
import type { FreeBytes } from '../ports/disk.ts';
import type { LogEnds, Rollback } from '../ports/log-ends.ts';
import type { MembershipAt, MembersView, Sender } from '../ports/members-view.ts';
import { type BookMember, genesisMembership, type IntendedSet, type Membership } from '../ports/membership.ts';
import type { PartitionStorage } from '../ports/partition-storage.ts';
import type { PeerLogEnd, PeerRequestHandler } from '../ports/peer-requests.ts';
import type { ClockStatus, MembersChange, MembersRefusal, MembersResult, NodeService, PartitionService } from '../ports/service.ts';
import type { SnapshotStore } from '../ports/snapshot-store.ts';
import type { StorageOptions } from '../ports/storage-options.ts';
import { assert, defined } from '../vocabulary/assert.ts';
import { isJoint } from '../vocabulary/configuration.ts';
import { NEWS_MS_MIN, TICK_MS } from '../vocabulary/limits.ts';
import type { PeerMessage } from '../vocabulary/messages.ts';
import type { DamagedCopy, EntryBody, Genesis, NodeId, Refusal, SnapshotInfo } from '../vocabulary/types.ts';
import type { NodeContext, PartitionHost } from './background/context.ts';
import { FreeSpace } from './background/free-space.ts';
import { FullDisks } from './background/full-disks.ts';
import { MemoryBudget } from './background/memory-budget.ts';
import { OutageWatch } from './background/outage-watch.ts';
import { SharedDelay } from './background/shared-delay.ts';
import { Ticker } from './background/ticker.ts';
import { ClockWatch, type LedPartition } from './clock/clock-watch.ts';
import { Clocks } from './clock/clocks.ts';
import { Fitness } from './leadership/fitness.ts';
import { type BalancedPartition, LeaderBalance } from './leadership/leader-balance.ts';
import { isBehind, KnownMembers } from './membership/known-members.ts';
import { type Introduced, MembersChanger } from './membership/members-changer.ts';
import { type Target, targetFor } from './membership/membership-keeper.ts';
import { Partition } from './partition.ts';
import { AcknowledgedLogs } from './repair/acknowledged-logs.ts';
import { PeerMemory } from './repair/peer-memory.ts';

export interface NodeOptions extends NodeContext {
  /** Opens (and recovers) the storage of partition 1..genesis.partitions. */
  readonly openPartition: (partition: number) => Promise<PartitionStorage>;
  /** Opens the snapshots of a partition whose storage is open. */
  readonly openSnapshots: (partition: number) => Promise<SnapshotStore>;
  readonly freeBytes: FreeBytes;
  /** What this node was told when it joined a cluster that had formed before; the members of the genesis have none. */
  readonly joined?: MembershipAt | undefined;
  /** Asks the node that listens at a peer address who it is; rejects if nobody answers. */
  readonly introduce: (peerAddress: string) => Promise<Introduced>;
  /** Whom this node knows changed. Not called before `open` resolves. */
  readonly onMembersChanged: (view: MembersView) => void;
  /** All logs are open: what they are like can be asked from now on (`logEnds`), while they are being applied. */
  readonly onLogsOpen?: ((node: Node) => void) | undefined;
  /** Whether another node accepts what this one sends, as far as is known. */
  readonly isConnected: (node: NodeId) => boolean;
  readonly storage: StorageOptions;
  /** Where the steps of the core go, if anybody wants them (consensus/core/TRACE.md). */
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
  readonly #delay: SharedDelay;
  readonly #clocks: Clocks;
  readonly #clockWatch: ClockWatch;
  readonly #outageWatch: OutageWatch;
  readonly #fullDisks: FullDisks;
  readonly #fitness: Fitness;
  readonly #acknowledged: AcknowledgedLogs;
  readonly #memory: PeerMemory;
  readonly #book: KnownMembers;
  readonly #changer: MembersChanger;

  /**
   * Opens all partitions and begins to take part in each; those that are damaged repair themselves first, in the
   * background. Storage errors, `LostEntriesError` and `MissingSnapshotError` reject, and then nothing of the node runs
   * on. Other nodes must be answered from then on (`PeerRequestHandler`).
   */
  static async open(options: NodeOptions): Promise<Node> {
    const { timers, observe, freeBytes, storage } = options;
    const space = new FreeSpace({ freeBytes, reserveBytes: storage.spaceReserveBytes, timers, observe });
    const node = new Node(options, space);
    try {
      await node.#openPartitions(options);
    } catch (error) {
      await node.#abandon();
      throw error;
    }
    return node;
  }

  private constructor(options: NodeOptions, space: FreeSpace) {
    const { id, genesis, timers, joined, introduce, onMembersChanged, observe, seed, stateStore, fatal } = options;
    this.id = id;
    this.genesis = genesis;
    this.#space = space;
    this.#book = new KnownMembers({
      partitions: () => this.#memberships(),
      appliedIndex: () => this.#partitions[0]?.replica?.appliedIndex ?? 0,
      joined,
      onChanged: (view) => {
        if (this.#isOpen) onMembersChanged(view);
      },
      timers,
    });
    this.#changer = new MembersChanger({ id, first: () => this.#partitions[0]?.replica, known: () => this.#book.view().book, introduce });
    this.#ticker = new Ticker(timers, (seed % TICK_MS) - Math.floor(TICK_MS / 2));
    this.#delay = new SharedDelay(timers, NEWS_MS_MIN);
    this.#acknowledged = new AcknowledgedLogs(genesis.partitions);
    this.#memory = new PeerMemory({
      logs: this.#acknowledged,
      stateStore,
      timers,
      known: () => this.#book.view().book.map(({ incarnation }) => incarnation),
      fatal,
    });
    this.#ticker.add({
      tick: () => {
        this.#noteAcknowledged();
        this.#memory.look();
      },
    });
    const onJump = (byMs: number): void => observe({ kind: 'clock-jumped', byMs });
    this.#clocks = new Clocks({ timers, others: () => this.#others(), onJump, settleMs: options.clockSettleMs });
    this.#clockWatch = new ClockWatch(options, this.#clocks, () => this.#led());
    const replicas = () => this.#partitions.flatMap(({ replica }) => replica ?? []);
    this.#outageWatch = new OutageWatch({ id, timers, observe, replicas, isConnected: options.isConnected });
    this.#fullDisks = new FullDisks(id, space);
    this.#fitness = new Fitness({ isFull: (node) => this.#fullDisks.has(node), isClockFar: (node) => this.#clockWatch.isFar(node) });
    this.#balance = new LeaderBalance({ id, partitions: () => this.#partitions.map(balanced), fitness: this.#fitness, timers });
  }

  async #openPartitions(options: NodeOptions): Promise<void> {
    const { genesis, openPartition, openSnapshots, seed, storage: storageOptions, trace: sink, transport, ...shared } = options;
    const trace = sink === undefined ? undefined : traceTo(sink);
    const budget = new MemoryBudget(genesis.partitions);
    await this.#memory.open();
    for (let partition = 1; partition <= genesis.partitions; partition++) {
      const storage = await openPartition(partition);
      const snapshots = await openSnapshots(partition);
      const opened = new Partition({
        ...shared,
        transport: { send: (to, message) => transport.send(to, this.#fullDisks.noted(this.#clocks.noted(to, message))) },
        ticker: this.#ticker,
        delay: this.#delay,
        time: this.#clocks,
        partition,
        initialMembership: genesisMembership(genesis, partition),
        storage,
        snapshots,
        genesis,
        space: this.#space,
        budget,
        fullDisks: this.#fullDisks,
        fitness: this.#fitness,
        storageOptions,
        seed: (seed + partition * PARTITION_SEED_STEP) >>> 0,
        trace,
        node: this,
      });
      this.#partitions.push(opened);
    }
    options.onLogsOpen?.(this);
    this.#book.changed();
    this.partition(1)?.onApplied(() => this.#book.applied());
    for (const partition of this.#partitions) await partition.start();
    this.#isOpen = true;
  }

  /** It could not be opened: nothing of it runs on. */
  async #abandon(): Promise<void> {
    this.#closeTimers();
    await Promise.allSettled(this.#partitions.map((partition) => partition.close()));
  }

  // ---- Clocks ----

  /** See `NodeService.clocks`. */
  clocks(): ClockStatus {
    return this.#clockWatch.status;
  }

  #others(): readonly NodeId[] {
    return this.everyone().filter((id) => id !== this.id);
  }

  #led(): LedPartition[] {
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
    this.#delay.close();
    this.#space.close();
  }

  // ---- Members ----

  /** See `NodeService.members`. */
  members(): { readonly intended: IntendedSet; readonly book: readonly BookMember[] } {
    const intended = defined(this.newestMembership().membership.intended, 'what partition 1 intends');
    return { intended, book: this.#book.view().book };
  }

  /** See `NodeService.changeMembers`. */
  changeMembers(change: MembersChange): Promise<MembersResult | MembersRefusal | Refusal> {
    return this.#changer.change(change);
  }

  /** Whom this node knows. */
  membersView(): MembersView {
    return this.#book.view();
  }

  /**
   * The newest membership of partition 1 that is applied here, hence committed; with the index of its entry, or of the
   * snapshot that said so.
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

  everyone(): readonly NodeId[] {
    return this.#book.view().book.map(({ id }) => id);
  }

  targetFor(current: Membership): Target | undefined {
    const replica = this.#partitions[0]?.replica;
    // Without a leader it may have been left behind.
    if (replica?.status().leader === undefined) return undefined;
    const { appliedIndex, membership } = replica;
    return targetFor(current, { applied: membership.applied, newestIndex: membership.log.newest.index, appliedIndex });
  }

  /** As far as each is applied here. */
  areOthersBehind(intended: IntendedSet): boolean {
    const [, ...others] = this.#partitions;
    return others.some(({ replica }) => replica === undefined || isBehind(replica.membership.applied.membership, intended));
  }

  handleMembershipChanged(number: number): void {
    this.#book.changed();
    // The others follow what partition 1 intends.
    if (number === 1) for (const partition of this.#partitions) partition.lookSoon();
  }

  partition(number: number): PartitionService | undefined {
    return this.#partitions[number - 1]?.clientAnswers;
  }

  /** A message from a peer whose identity was checked. Unknown partitions were refused at the wire. */
  receive(from: NodeId, message: PeerMessage): void {
    if (!('entries' in message) && message.clock !== undefined) this.#clocks.heard(from, message.clock);
    this.#fullDisks.heard(from, message);
    // With a leadership ends what it knows of the others.
    if (!('entries' in message) && message.message.kind === 'vote-request') this.#noteAcknowledged();
    this.#partitions[message.partition - 1]?.receive(from, message);
  }

  /** See `LogEnds.indexes`. */
  logEnds(): readonly number[] {
    return this.#partitions.map((partition) => partition.peerAnswers.durableEnd());
  }

  /**
   * What a node that says this of its logs has forgotten of what it acknowledged to this one; `undefined` as a rule.
   * Asked when a stream of it is about to be accepted.
   */
  judgeLogs({ incarnation }: Pick<Sender, 'incarnation'>, ends: LogEnds): Rollback | undefined {
    this.#noteAcknowledged();
    return this.#acknowledged.judge(incarnation, ends);
  }

  #noteAcknowledged(): void {
    for (const { replica } of this.#partitions) {
      if (replica === undefined || replica.membership.hindrance() === 'not-leader') continue;
      const { commitIndex } = replica.status();
      for (const { incarnation, index } of replica.membership.committedAt(commitIndex))
        this.#acknowledged.note(incarnation, replica.partition, index);
    }
  }

  /** The transport lost its connection to this node. */
  unreachable(node: NodeId): void {
    for (const partition of this.#partitions) partition.unreachable(node);
  }

  /**
   * Hands all that this node leads over to others, so that whoever submits hardly notices its end. Each follower is
   * tried, for an election timeout at most. Resolves when it leads nothing more, or nobody took over: then a crash
   * would cost no more.
   */
  async handOver(): Promise<void> {
    this.#balance.close();
    await Promise.all(this.#partitions.map(({ replica }) => replica?.handover.leave()));
  }

  /** Idempotent. Answers what waits, then closes the logs; key index and state store are the caller's. */
  async close(): Promise<void> {
    this.#noteAcknowledged();
    this.#isOpen = false;
    this.#closeTimers();
    await Promise.all([...this.#partitions.map((partition) => partition.close()), this.#memory.close()]);
  }

  // ---- PeerRequestHandler ----

  async logEnd(partition: number): Promise<PeerLogEnd> {
    return this.#asked(partition).peerAnswers.logEnd();
  }

  async entries(request: {
    readonly partition: number;
    readonly from: number;
    readonly to: number;
    readonly bytesMax: number;
  }): Promise<readonly EntryBody[]> {
    return this.#asked(request.partition).peerAnswers.entries(request);
  }

  async committedOffset(partition: number): Promise<number | undefined> {
    const result = await this.#asked(partition).clientAnswers.committedOffset();
    return result.kind === 'offset' ? result.offset : undefined;
  }

  async damagedCopy({ partition, index }: { readonly partition: number; readonly index: number }): Promise<DamagedCopy | undefined> {
    return this.#asked(partition).peerAnswers.damagedCopy(index);
  }

  async snapshots(partition: number): Promise<readonly SnapshotInfo[]> {
    return this.#asked(partition).peerAnswers.snapshots();
  }

  async snapshotBytes(request: {
    readonly partition: number;
    readonly index: number;
    readonly position: number;
    readonly length: number;
  }): Promise<Uint8Array> {
    return this.#asked(request.partition).peerAnswers.snapshotBytes(request);
  }

  #asked(number: number): Partition {
    const partition = this.#partitions[number - 1];
    assert(partition !== undefined, `there is no partition ${number}`);
    return partition;
  }
}

/** Spreads the jitter of one node's partitions: any odd number does. */
const PARTITION_SEED_STEP = 0x9e3779b1;

/** As the spread of leaders sees it. */
function balanced(partition: Partition): BalancedPartition {
  return {
    voters: () => {
      const { membership } = partition.clientAnswers.status();
      return isJoint(membership) ? [] : membership.voters;
    },
    leader: () => partition.clientAnswers.status().leader,
    canHandOverTo: (node) => partition.replica?.canHandOverTo(node) ?? false,
    handOverTo: async (node) => (await partition.clientAnswers.transferLeadership(node)).kind !== 'not-taken',
  };
}
