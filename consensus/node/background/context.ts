// What all parts of one partition work with. Each part takes this context, and beside it only those parts whose methods
// it calls. Here are also the interfaces between replica, partition and node: what one may ask of the other.
import type { Input, Ready, Status } from '../../core/interface.ts';
import type { Trace } from '../../core/trace.ts';
import type { EntrySteps } from '../../ports/entry-steps.ts';
import type { KeyIndex } from '../../ports/key-index.ts';
import type { IntendedSet, Membership } from '../../ports/membership.ts';
import type { ChainDigest, PartitionStorage } from '../../ports/partition-storage.ts';
import type { PeerRequests, PeerTransport } from '../../ports/peer-requests.ts';
import type { SnapshotStore } from '../../ports/snapshot-store.ts';
import type { DeltasOf, StateStore } from '../../ports/state-store.ts';
import type { StorageOptions } from '../../ports/storage-options.ts';
import type { Timers } from '../../ports/timers.ts';
import type { DamagedRange, Genesis, LogBase, NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { ReadResult } from '../clients/linearizable-reads.ts';
import type { EntryTime } from '../clock/clocks.ts';
import type { Fitness } from '../leadership/fitness.ts';
import type { KnownPeers } from '../membership/known-peers.ts';
import type { Target } from '../membership/membership-keeper.ts';
import type { ReplicaMembership } from '../membership/replica-membership.ts';
import type { SnapshotRestorer } from '../snapshots/snapshot-restorer.ts';
import type { StateApplier } from '../state/state-applier.ts';
import type { ClosableTimers } from './closable-timers.ts';
import type { NodeEvent } from './events.ts';
import type { FreeSpace } from './free-space.ts';
import type { FullDisks } from './full-disks.ts';
import type { MemoryBudget } from './memory-budget.ts';
import type { SharedDelay } from './shared-delay.ts';
import type { StorageLock } from './storage-lock.ts';
import type { Ticker } from './ticker.ts';

/** Of a node: the same for all its partitions, unless it says otherwise. */
export interface NodeContext {
  /** Of this node. */
  readonly id: NodeId;
  readonly genesis: Genesis;
  readonly keyIndex: KeyIndex;
  readonly stateStore: StateStore;
  readonly timers: Timers;
  readonly transport: PeerTransport;
  readonly peerRequests: PeerRequests;
  readonly chainDigest: ChainDigest;
  readonly deltasOf: DeltasOf;
  /** Seeds the election jitter; different on every node, and for every partition. */
  readonly seed: number;
  /** `all` checks every invariant of the core on every step; for tests and simulation. */
  readonly invariants: 'all' | 'cheap';
  readonly observe: (event: NodeEvent) => void;
  /** Absent: nobody wants to know. */
  readonly entrySteps?: EntrySteps | undefined;
  /** How long a step of the wall clock must last before entries get the new time. Default: `CLOCK_SETTLE_MS`. */
  readonly clockSettleMs?: number | undefined;
  /** Nothing may be promised any more: a failed write, a broken assertion, divergence. The process must end. */
  readonly fatal: (error: unknown) => void;
}

/** What a node gives each of its partitions. */
export interface PartitionOptions extends NodeContext {
  readonly partition: number;
  /** That of the genesis. */
  readonly initialMembership: Membership;
  readonly storage: PartitionStorage;
  readonly snapshots: SnapshotStore;
  readonly storageOptions: StorageOptions;
  readonly time: EntryTime;
  readonly ticker: Ticker;
  /** For what may wait until it is superfluous. */
  readonly delay: SharedDelay;
  readonly space: FreeSpace;
  readonly budget: MemoryBudget;
  readonly fullDisks: FullDisks;
  readonly fitness: Fitness;
  /**
   * Told of every step of the core, before it is carried out (consensus/core/TRACE.md). Absent: nothing is computed for
   * it. Must not throw.
   */
  readonly trace: Trace | undefined;
  readonly node: PartitionHost;
}

export interface PartitionContext extends PartitionOptions {
  /** Whoever changes the log takes turns. */
  readonly lock: StorageLock;
  /** Background work waits through these, until the partition closes, or takes no more part. */
  readonly pauses: ClosableTimers;
  /** All other nodes that are known of. */
  readonly peers: KnownPeers;
  /** `undefined` while the partition does not take part. */
  readonly replica: () => RunningReplica | undefined;
  /** Begins work that nobody waits for: a failure of it ends the node, unless it comes from closing. */
  readonly background: (work: () => Promise<void>) => void;
}

/** What a partition asks of its node, which knows all partitions, and tells it. */
export interface PartitionHost {
  /** Everyone whom this node knows of, itself included. */
  everyone(): readonly NodeId[];
  /** What partition 1 intends where this membership is in force; `undefined` while this node cannot say. */
  targetFor(current: Membership): Target | undefined;
  /**
   * Whether a partition after the first has not come, as far as is known here, to what is intended. Of interest to
   * partition 1 alone.
   */
  areOthersBehind(intended: IntendedSet): boolean;
  /** What this partition knows of memberships changed. */
  handleMembershipChanged(partition: number): void;
}

/** An input of the core that needs no entries, and tells of none. */
export type PlainInput = Exclude<Input, { readonly kind: 'propose' | 'receive' | 'persisted' | 'applied' }>;

/** The replica of a partition that takes part, as the parts beside it see it. */
export interface RunningReplica {
  readonly membership: ReplicaMembership;
  readonly restorer: SnapshotRestorer;
  readonly state: StateApplier;
  readonly appliedIndex: number;
  /** That of the last entry, milliseconds since 1970. */
  readonly lastTime: number;
  /** Bytes that wait for the log. */
  readonly queuedBytes: number;
  status(): Status;
  leaderHint(): { readonly leader?: NodeId };
  /** The disk of this node was looked at, or has just become full or roomy. */
  handleSpace(): void;
  /** Calls back when what was acknowledged anywhere before the call is applied here. */
  read(done: (result: ReadResult) => void): void;
  /** What comes of it is carried out at once. */
  input(input: PlainInput): void;
  /** This snapshot is here, verified and durable; at its entry this membership is in force. */
  installed(info: SnapshotInfo, membership: Membership): void;
  /** The log now begins after this. */
  compacted(base: LogBase): void;
  /**
   * Nobody can repair the damage up to `through`. The snapshot of `base` covers it, so this node may lead, and sends
   * that.
   */
  leadAfter(base: LogBase, through: number): void;
}

/** What is known of damage, as far as it matters to those who do not repair it. */
export interface KnownDamage {
  /** Every other node answered, and none has these entries. */
  doesNobodyHave(range: DamagedRange): boolean;
}

/** What a replica tells its partition, and asks of it. */
export interface ReplicaHost {
  /**
   * Sees to it that damage is repaired. Resolves when none is known any more, or when it is time to look whether what
   * is needed can be read now.
   */
  repaired(): Promise<void>;
  /** More was applied, the log begins later, or the leader is another one: clients look again. */
  handleApplied(): void;
  /** This node took a snapshot: durable, and of what it applied. */
  handleSnapshotTaken(info: SnapshotInfo): Promise<void>;
  /** Another membership is in force, or the one in force is applied; or this node can propose now. */
  handleMembershipChanged(): void;
  /** A snapshot was installed and restored. */
  handleInstalled(): void;
  /**
   * This snapshot of a leader is here, verified and durable. `membership`: what it says is in force at its entry;
   * `undefined`: that of the genesis.
   */
  handleFetched(info: SnapshotInfo, membership: Membership | undefined): Promise<void>;
  handleInstallWanted(wanted: NonNullable<Ready['install']>): void;
  /** The core says that the unclear end of the log binds no more. */
  handleClaimSettled(): void;
}
