// The context that all components of a partition share. Each component takes it, plus only the other components that it
// calls. Also declares the interfaces between replica, partition and node, so that it imports no higher layer.

import type { PauseState } from '#model/pause.js';
import type { Zones } from '../../accounts/calendar.ts';
import type { FollowerProgress, Input, Ready, Status } from '../../core/interface.ts';
import type { Trace } from '../../core/trace.ts';
import type { PartitionArchive } from '../../ports/archive.ts';
import type { ClusterFormat } from '../../ports/cluster-format.ts';
import type { EntrySteps } from '../../ports/entry-steps.ts';
import type { KeyIndex } from '../../ports/key-index.ts';
import type { MembershipAt } from '../../ports/members-view.ts';
import type { IntendedSet, MemberRecord, Membership } from '../../ports/membership.ts';
import type { ChainDigest, PartitionStorage } from '../../ports/partition-storage.ts';
import type { PeerRequests, PeerTransport } from '../../ports/peer-requests.ts';
import type { ScrubPosition } from '../../ports/scrub-position.ts';
import type { SnapshotStores } from '../../ports/snapshot-store.ts';
import type { DeltasOf, StateStore } from '../../ports/state-store.ts';
import type { StorageOptions } from '../../ports/storage-options.ts';
import type { Timers } from '../../ports/timers.ts';
import type { RaftTiming } from '../../vocabulary/raft-timing.ts';
import type { DamagedRange, Genesis, LogBase, NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { NodeConditions, ReplicaFitness } from '../fitness/replica-fitness.ts';
import type { AccountMemory } from './account-memory.ts';
import type { ClosableTimers } from './closable-timers.ts';
import type { CoalescingScheduler } from './coalescing-scheduler.ts';
import type { NodeEvent } from './events.ts';
import type { FreeSpace } from './free-space.ts';
import type { FullDisks } from './full-disks.ts';
import type { MemoryBudget } from './memory-budget.ts';
import type { NodeLoad } from './node-load.ts';
import type { ReadThrottle } from './read-throttle.ts';
import type { StorageLock } from './storage-lock.ts';
import type { Ticker } from './ticker.ts';

/** Node-wide dependencies. They are the same for all partitions unless noted otherwise. */
export interface NodeContext {
  /** The id of this node. */
  readonly id: NodeId;
  readonly genesis: Genesis;
  /** The highest cluster format that this node may write. It never decreases. */
  readonly clusterFormat: () => ClusterFormat;
  /**
   * Called when the node has applied data of a higher cluster format than its own, because `backup save` of the
   * previous release did not recognize that data. May be called often.
   */
  readonly onUnmarkedData?: ((needed: ClusterFormat) => void) | undefined;
  readonly keyIndex: KeyIndex;
  /** If it is absent, scrubs start over after a restart. */
  readonly scrubPosition?: ((partition: number, subject: 'log' | 'snapshot') => ScrubPosition) | undefined;
  readonly stateStore: StateStore;
  readonly timers: Timers;
  /** The time zones of budgets. Default: those of the runtime. */
  readonly zones?: Zones | undefined;
  readonly transport: PeerTransport;
  readonly peerRequests: PeerRequests;
  readonly chainDigest: ChainDigest;
  readonly deltasOf: DeltasOf;
  /** The id of the named key that ends the pause. Required if the genesis has one. */
  readonly resumeKeyId?: Uint8Array | undefined;
  /** The index of the last entry that a restore has kept in a partition, if the node knows of one. */
  readonly restoredIndex?: ((partition: number) => number | undefined) | undefined;
  /** The election timeout and heartbeat interval. Default: `DEFAULT_RAFT_TIMING`. */
  readonly timing?: RaftTiming | undefined;
  /** Seeds the election jitter; different for every node, start and partition. */
  readonly seed: number;
  /** `all` checks every invariant of the core on every step; for tests and simulation. */
  readonly invariants: 'all' | 'cheap';
  readonly observe: (event: NodeEvent) => void;
  /** Optional instrumentation hooks. */
  readonly entrySteps?: EntrySteps | undefined;
  /** How long a step of the wall clock must last before entries get the new time. Default: `CLOCK_SETTLE_MS`. */
  readonly clockSettleMs?: number | undefined;
  /**
   * Reports an unrecoverable error, such as a failed write, a failed assertion or divergence. The process must exit.
   */
  readonly fatal: (error: unknown) => void;
}

/** The dependencies that a node passes to each of its partitions. */
export interface PartitionOptions extends NodeContext {
  readonly partition: number;
  /** The membership at bootstrap, from the genesis. */
  readonly initialMembership: Membership;
  readonly storage: PartitionStorage;
  readonly snapshots: SnapshotStores;
  readonly storageOptions: StorageOptions;
  /** Absent if the node has no archive. */
  readonly archive?: PartitionArchive | undefined;
  readonly time: EntryTime;
  readonly ticker: Ticker;
  /** Schedules deferrable work, which is usually cancelled before it runs. */
  readonly scheduler: CoalescingScheduler;
  readonly space: FreeSpace;
  readonly budget: MemoryBudget;
  readonly accountMemory: AccountMemory;
  readonly load: NodeLoad;
  readonly readThrottle: ReadThrottle;
  readonly fullDisks: FullDisks;
  readonly conditions: NodeConditions;
  /**
   * Called for every step of the core, before its output is processed (consensus/core/TRACE.md). If it is absent, no
   * trace is computed. Must not throw.
   */
  readonly trace: Trace | undefined;
  readonly node: PartitionHost;
}

export interface PartitionContext extends PartitionOptions {
  readonly fitness: ReplicaFitness;
  /** Serializes changes to the log. */
  readonly lock: StorageLock;
  /** Timers for background tasks. They close when the partition closes or stops participating. */
  readonly closableTimers: ClosableTimers;
  /** All other known nodes. */
  readonly peers: PeerDirectory;
  /** Returns `undefined` while the partition is not participating. */
  readonly replica: () => RunningReplica | undefined;
  /** Starts a background task. Its failure is fatal to the node, unless it is caused by closing. */
  readonly background: (work: () => Promise<void>) => void;
}

/** The other nodes that a partition can ask for data. Implemented by `KnownPeers`. */
export interface PeerDirectory {
  all(): readonly NodeId[];
  /** Records a message from an authenticated peer. */
  markSeen(node: NodeId): void;
  /** Runs a discovery round, and returns whether it found a new node. */
  discover(): Promise<boolean>;
}

/** The time source of a partition, in milliseconds since 1970. `last` is the timestamp of its last entry. */
export interface EntryTime {
  /** The time for a leader's next entry. May be below `last`. */
  next(last: number): number;
  /** The current time for age-based retention. Never ahead of the majority time (docs/internals/consensus.md). */
  forAge(last: number): number;
}

/** The membership to converge on: the intended voters and learners, and their member records. */
export interface Target {
  readonly intended: IntendedSet;
  readonly members: readonly MemberRecord[];
  /** See `nextConfiguration`. */
  readonly areOthersBehind: boolean;
}

/** The interface of the node, as its partitions use it. */
export interface PartitionHost {
  /** All known members, including this node. */
  memberIds(): readonly NodeId[];
  /** The intended set from partition 1, for a partition with this membership. `undefined` while it is unknown. */
  targetFor(current: Membership): Target | undefined;
  /** Whether, in this node's view, any other partition has not reached the intended set. Only partition 1 uses it. */
  areOthersBehind(intended: IntendedSet): boolean;
  /** Called when the known memberships of this partition change. */
  handleMembershipChanged(partition: number): void;
}

/** An input of the core other than a proposal, a received message, or a report of persisted or applied entries. */
export type PlainInput = Exclude<Input, { readonly kind: 'propose' | 'receive' | 'persisted' | 'applied' }>;

/** `applied`: local state can serve the read. `lost`: this node is not the leader. `full`: too many pending reads. */
export type ReadResult = 'applied' | 'lost' | 'full';

/** What a reset of the log needs besides its snapshot. */
export interface Installation {
  readonly membership: Membership;
  /** See `LogReset`. */
  readonly preserveAfter: number;
}

/** The replica of a participating partition, as the other components use it. */
export interface RunningReplica {
  readonly membership: MembershipStatus;
  readonly restorer: Restorer;
  readonly pause: { readonly state: PauseState };
  readonly appliedIndex: number;
  /** The timestamp of the last entry, in milliseconds since 1970. */
  readonly lastTime: number;
  /** Bytes queued for writing to the log. */
  readonly queuedBytes: number;
  status(): Status;
  leaderHint(): { readonly leader?: NodeId };
  /** Calls back once everything that any node acknowledged before the call is applied locally. */
  read(done: (result: ReadResult) => void): void;
  /** Steps the core and processes its output immediately. */
  input(input: PlainInput): void;
  /** Reports that this snapshot is verified and durable locally. `membership` is the membership at its entry. */
  installed(info: SnapshotInfo, installation: Installation): void;
  /** Flushes the keys up to this offset, if it is applied. */
  flushKeys(offset: number): Promise<void>;
  /** Reports that the log now starts after `base`. */
  compacted(base: LogBase): void;
  /**
   * Reports that the corruption up to `through` is unrepairable, but covered by the snapshot at `base`. This node may
   * then lead, and sends that snapshot instead of the entries.
   */
  leadFromBase(base: LogBase, through: number): void;
}

/** The memberships in a replica's log, and the progress of its followers. Implemented by `ReplicaMembership`. */
export interface MembershipStatus {
  readonly log: { readonly all: readonly MembershipAt[]; readonly newest: MembershipAt; readonly committedMembershipIndex: number };
  followers(): readonly FollowerProgress[];
}

/** Restores a running replica from a snapshot. Implemented by `SnapshotRestorer`. */
export interface Restorer {
  /** While this is true, the tables, the key index and the state store do not match the log. */
  readonly isActive: boolean;
  /** Whether the log is being reset to this snapshot, or has been. */
  isInstalling(info: SnapshotInfo): boolean;
  /** Skips unrepairable corruption by restoring a snapshot that covers it. */
  skipTo(info: SnapshotInfo): void;
}

/** The repairer's findings, as the other components use them. */
export interface KnownDamage {
  /** Whether all other nodes have responded and none has these entries. */
  isUnrepairable(range: DamagedRange): boolean;
  /** Whether the range is unrepairable, and no archive can supply it later either. */
  isLost(range: DamagedRange): boolean;
}

/** The interface of the partition, as its replica uses it. */
export interface ReplicaHost {
  readonly damage: KnownDamage;
  /**
   * Starts a repair if necessary. Resolves when no known corruption remains, or when the caller should retry its read.
   */
  repaired(): Promise<void>;
  /** Wakes waiting clients after entries were applied, the log was compacted, or the leader changed. */
  handleStateChange(): void;
  /** Called when a snapshot of this node's applied state has become durable. */
  handleSnapshotTaken(info: SnapshotInfo): Promise<void>;
  /** Called when the current membership changes or is applied, and when this node becomes able to propose. */
  handleMembershipChanged(): void;
  /** A snapshot was installed and restored. */
  handleInstalled(): void;
  /**
   * Called when a snapshot offered by the leader is verified and durable locally. `membership` is the membership at its
   * entry, or `undefined` for the genesis membership.
   */
  handleFetched(info: SnapshotInfo, membership: Membership | undefined): Promise<void>;
  handleInstallWanted(wanted: NonNullable<Ready['install']>): void;
  /** Called when the core reports that this node's claim (core/claim.ts) no longer restricts it. */
  handleClaimResolved(): void;
}
