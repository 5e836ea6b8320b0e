// The interface that a running node offers to rpc and cmd. The driver implements it.

import type { PauseState } from '#model/pause.js';
import type { ReplyOutcome } from '#model/transfer-row.js';
import type { ByteString, DeclineReason } from '../vocabulary/accounts.ts';
import type { Unfit } from '../vocabulary/fitness.ts';
import { STATE_READ_VALUES_BYTES_MAX } from '../vocabulary/limits.ts';
import type {
  Committed,
  DamagedRange,
  Entry,
  Genesis,
  Key,
  LogBase,
  LogPosition,
  LookupResult,
  Member,
  NodeId,
  Refusal,
  ResolveResult,
  Role,
  SnapshotInfo,
  Submission,
  SubmitResult,
} from '../vocabulary/types.ts';
import type { AccountAnswer, AccountQuery, AccountScan, AccountScanQuery } from './account-reads.ts';
import type { ArchiveStatus } from './archive.ts';
import type { IntendedSet, Membership } from './membership.ts';
import type { ScopedLog, ScopedLogOptions } from './scoped-log.ts';
import type { StatePair } from './state-store.ts';

/**
 * Receives the result of the transaction at `position` in the message. `isVoid` means that a void is committed at the
 * result's offset. Only a void submission gets that result; any other is refused with `VOID`.
 */
export type SubmitReply = (position: number, result: SubmitResult, isVoid: boolean) => void;

/**
 * Receives the results of `count` transactions that are consecutive in the message and in the log, represented by the
 * position and result of the first one. None is a void or a duplicate. Either all or none of them have account
 * operations. If they do, `accountOutcomes` has the outcome of each, all in the same form.
 */
export type CommittedReply = (position: number, first: Committed, count: number, accountOutcomes?: readonly ReplyOutcome[]) => void;

export interface WriterOptions {
  /** The caller may write while the partition is paused after a restore. */
  readonly isReconciling?: boolean;
  /** The name of a scoped caller, whose grant decides what `resolve` shows of a decline. */
  readonly scope?: string | undefined;
}

/** One client stream. Its transactions are admitted in order. Each gets exactly one reply, in any order. */
export interface SubmitStream {
  /**
   * A refusal with `OVERLOADED` happens before anything is appended. If `committed` is given, it receives the results
   * that it can represent, and `reply` receives the rest. Calls with the same `requestId` are parts of one request.
   * After `blockedBy` or `WOULD_DECLINE`, the rest of the call and the waiting parts of its request are refused too.
   */
  submit(submissions: readonly Submission[], reply: SubmitReply, committed?: CommittedReply, requestId?: number): void;
  /** Called when the client disconnects. Pending replies are dropped, but admitted transactions stay admitted. */
  close(): void;
}

/**
 * Read consistency. `linearizable`: includes everything acknowledged by any node before the call. `at-least`: at or
 * after this offset. `local`: whatever this node has applied.
 */
export type ReadAt =
  | { readonly kind: 'linearizable' }
  | { readonly kind: 'at-least'; readonly offset: number }
  | { readonly kind: 'local' };

/**
 * Returns a read's reserved memory before the read has finished. A read calls it before it waits for the archive, whose
 * memory is bounded separately, so that a slow store does not delay other reads. A scan also calls it before it waits
 * for the throttle. Its step is then synchronous, or belongs to one of a few reports over past counters. Idempotent.
 */
export type ReleaseBudget = () => void;

/** Runs `read`, which needs up to `bytes` of memory, as soon as that much is available. */
export type ReadScheduler = <T>(bytes: number, read: (release?: ReleaseBudget) => Promise<T>) => Promise<T>;

export interface AccountReadOptions {
  /** The name of the caller, if it may read only what its grant allows. */
  readonly scope?: string | undefined;
  /** How long the node may wait to catch up with the leader. */
  readonly timeoutMs: number;
  /** Runs the read as soon as there is memory for one log entry. The wait for the leader happens before this call. */
  readonly schedule: <T>(read: (release?: ReleaseBudget) => Promise<T>) => Promise<T>;
  /** Whether the call has ended. A read of the history then stops at its next step. */
  readonly isCancelled?: (() => boolean) | undefined;
}

export type StateQuery =
  /** With `lockIds`, the result may have `lastWrite`: no later transaction, up to `offset`, recorded one of them. */
  | { readonly kind: 'get-many'; readonly keys: readonly Uint8Array[]; readonly lockIds?: readonly Uint8Array[] }
  /** Pairs with `from` <= key < `to` (`undefined`: to the end), ascending by bytes, at most `limit`. */
  | { readonly kind: 'range'; readonly from: Uint8Array; readonly to: Uint8Array | undefined; readonly limit: number };

/**
 * The state at exactly `offset`. `more` means that a range was truncated by its limit or by `STATE_READ_BYTES_MAX`;
 * continue after the last key.
 */
export type StateAnswer =
  | { readonly kind: 'values'; readonly offset: number; readonly values: readonly (Uint8Array | undefined)[]; readonly lastWrite?: number }
  | { readonly kind: 'pairs'; readonly offset: number; readonly pairs: readonly StatePair[]; readonly more: boolean };

export interface CommittedOffset {
  readonly kind: 'offset';
  readonly offset: number;
  /** The timestamp that the leader would give an entry now. */
  readonly time?: number;
}

/** The response to a `get-many` whose values do not fit into one message. */
export const VALUES_TOO_LARGE: Refusal = {
  kind: 'refused',
  code: 'TOO_LARGE',
  outcome: 'none',
  detail: `the values have more than ${STATE_READ_VALUES_BYTES_MAX} bytes together: ask for fewer keys at once`,
};

/**
 * `changed` is false if the requested node was already the leader. `not-taken` means that this node remained the leader
 * or was re-elected: `to` did not take over within an election timeout, was disconnected, or lost the election.
 */
export type TransferResult =
  | { readonly kind: 'transferred'; readonly leader: NodeId; readonly changed: boolean }
  | { readonly kind: 'not-taken'; readonly to: NodeId };

/**
 * Damaged entries of which no node has a valid copy. The offsets of their transactions are inferred from the adjacent
 * entries where possible. `lastOffset` is below `firstOffset` if they held no transactions.
 */
export interface LostEntries {
  readonly from: number;
  readonly to: number;
  readonly firstOffset: number | undefined;
  readonly lastOffset: number | undefined;
}

/** The storage status of a partition, for operators. */
export interface StorageStatus {
  readonly firstIndex: number;
  readonly logBytes: number;
  readonly stateIndex: number;
  readonly snapshotIndex: number;
  /** The ranges that await repair, and the number repaired since startup. */
  readonly damage: readonly DamagedRange[];
  readonly repairedRanges: number;
  /** The unrepairable ranges of `damage`. */
  readonly lost: readonly LostEntries[];
  /** The unresolved claim, if any. See `PartitionStorage.claim`. */
  readonly claim: LogPosition | undefined;
  /**
   * When the scrubber last completed a pass, in milliseconds since 1970 (0 before the first), and its current index.
   */
  readonly scrubbedAt: number;
  readonly scrubbedIndex: number;
  /** Nodes whose state differed at a common snapshot. */
  readonly diverged: readonly NodeId[];
  readonly freeBytes: number;
  /** Free space is below the reserve: this node rejects transactions, and transfers its leaderships. */
  readonly isFull: boolean;
  /** Absent unless this node is configured with an archive. */
  readonly archive?: ArchiveStatus;
  /** Present while the memory for accounts and open holds is nearly full. */
  readonly lowAccountMemory?: AccountMemoryStatus;
  /** The time of a log write, while that is long enough to concern an operator. */
  readonly slowWriteMs?: number;
  /** The number of quarantined snapshots of both kinds, if there are any. */
  readonly damagedSnapshots?: number;
}

/** The memory of the accounts and open holds of all partitions of a node. */
export interface AccountMemoryStatus {
  readonly usedBytes: number;
  readonly limitBytes: number;
}

/** Account statistics of a partition, as of this node's applied index. */
export interface AccountStats {
  readonly accounts: number;
  readonly openHolds: number;
  /** The earliest expiry time of an open hold, in milliseconds since 1970. */
  readonly nextExpiry: number | undefined;
  readonly memoryBytes: number;
  /** The limit for the sum of `memoryBytes` over all partitions of the node. */
  readonly memoryBytesMax: number;
  /** Totals since the partition started on this node, including the replay of its log. */
  readonly transfers: number;
  readonly legs: number;
  readonly forcedLegs: number;
  readonly declines: ReadonlyMap<DeclineReason, number>;
}

/** A membership change that an operator requests. Changes run one at a time, and each is idempotent. */
export type MembersChange =
  /** Adds a learner. The node must be running, and must not belong to a cluster yet. */
  | { readonly kind: 'add'; readonly id: NodeId; readonly peerAddress: string; readonly clientAddress: string }
  /** Promotes a learner to voter as soon as it has caught up. */
  | { readonly kind: 'promote'; readonly id: NodeId }
  /** Changes the addresses of a member. It must be running and reachable at the new peer address. */
  | { readonly kind: 'update'; readonly id: NodeId; readonly peerAddress: string; readonly clientAddress: string }
  /** `force` removes the node even if the remaining ones cannot currently form a quorum. */
  | { readonly kind: 'remove'; readonly id: NodeId; readonly force: boolean }
  /** Replaces a voter or learner with a new node, in a single change once the new node has caught up. */
  | {
      readonly kind: 'replace';
      readonly id: NodeId;
      readonly by: { readonly id: NodeId; readonly peerAddress: string; readonly clientAddress: string };
    };

/** Why the intended set was not changed. `detail` gives the next step. */
export interface MembersRefusal {
  readonly kind: 'members-refused';
  readonly code:
    | 'CHANGE_UNDER_WAY'
    | 'NO_QUORUM'
    | 'UNKNOWN_MEMBER'
    | 'ALREADY_A_MEMBER'
    | 'ID_USED'
    | 'LAST_VOTER'
    | 'TOO_MANY_MEMBERS'
    | 'UNREACHABLE'
    | 'ALREADY_FORMED';
  readonly detail: string;
}

/**
 * `changed` is false if the intended set already matched. The partitions converge on it asynchronously, and
 * `PartitionStatus.membership` shows their progress.
 */
export type MembersResult = { readonly kind: 'members-changed'; readonly changed: boolean; readonly intended: IntendedSet };

/** The replication progress of a member, as tracked by the leader. */
export interface FollowerStatus {
  readonly id: NodeId;
  readonly matchIndex: number;
  /** It responded within the last election timeout. */
  readonly isActive: boolean;
  /** One lane between it and the leader delivers nothing, although the other one works. */
  readonly isLinkStalled?: true;
  /** Set only for `unreachable-address`, which the follower cannot report to clients itself. */
  readonly unfit?: Pick<Unfit, 'reason' | 'forMs'>;
}

export interface PartitionStatus {
  readonly partition: number;
  /** The active membership, and the index of its entry (0 for the genesis). */
  readonly membership: Membership;
  readonly membershipIndex: number;
  readonly isMembershipCommitted: boolean;
  /** All other participants. Empty unless this node is the leader. */
  readonly followers: readonly FollowerStatus[];
  readonly role: Role;
  readonly term: number;
  readonly leader: NodeId | undefined;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly appliedOffset: number;
  /** Absent while this replica is fit. */
  readonly unfit?: Unfit;
  /** The peers to which the link of this node is stalled or down. Absent if there are none. */
  readonly brokenLinks?: readonly NodeId[];
  /** Absent unless the cluster was restored with a pause. */
  readonly pause?: PauseState;
}

/** The part of the applied log that a reader requests. */
export interface AppliedRange {
  readonly fromOffset: number;
  /** The index after the last entry that this reader received, if `fromOffset` directly follows it. Avoids a search. */
  readonly fromIndex?: number | undefined;
  readonly bytesMax: number;
}

/** Refuses a read of entries. With COMPACTED, `index` is the first readable one. */
export type EntriesRefusal = Refusal & { readonly index?: number };

/**
 * One partition on this node. After it is closed, requests are refused where possible, and log reads return nothing.
 * `readApplied`, `readEntries` and `digestAt` also read the archive, and reject with `ArchiveUnavailableError` if it
 * fails or does not respond in time, or if only it may still have a corrupt entry.
 */
export interface PartitionService {
  readonly partition: number;
  status(): PartitionStatus;
  openSubmitStream(writer?: WriterOptions): SubmitStream;
  /** Looks up a key among the transactions that this node has applied. After `not-yet`, the key may still commit. */
  lookup(key: Key, scope?: string): Promise<LookupResult>;
  /** Resolves an in-doubt transaction. `submission` is the void for its key (`isVoid`, no locks). */
  resolve(submission: Submission, writer?: WriterOptions): Promise<ResolveResult>;
  /** The committed offset, confirmed by ReadIndex. It covers everything acknowledged before the call. Leader only. */
  committedOffset(): Promise<CommittedOffset | Refusal>;
  /** The first readable offset, in the archive or else in the log: 1 until history is deleted. */
  firstOffset(): number;
  /**
   * Reads about `bytesMax` bytes of applied batches, starting with the one that contains `fromOffset`. Returns none if
   * that offset is not applied yet or is compacted, so check `firstOffset` first.
   */
  readApplied(options: AppliedRange, release?: ReleaseBudget): Promise<readonly Entry[]>;
  /**
   * Calls back when entries are applied, a repair makes applied entries readable again, `firstOffset` moves, or the
   * known leader or the fitness changes. One call may cover many entries. Returns a function that unsubscribes.
   */
  onApplied(callback: () => void): () => void;
  /**
   * Reads about `bytesMax` bytes of applied entries of every type from `fromIndex` on, for backups. Returns none if
   * that index is not applied yet.
   */
  readEntries(
    options: { readonly fromIndex: number; readonly bytesMax: number },
    release?: ReleaseBudget,
  ): Promise<readonly Entry[] | EntriesRefusal>;
  /**
   * Reads the key-value state, on any node. Waits at most `timeoutMs` for the consistency that `at` requires, then
   * refuses with `OVERLOADED`. Refuses with `TOO_LARGE` as soon as the values exceed their limit. The read itself, but
   * not the wait, runs in `schedule`.
   */
  readState(query: StateQuery, at: ReadAt, timeoutMs: number, schedule?: ReadScheduler): Promise<StateAnswer | Refusal>;
  /**
   * A linearizable read of the applied accounts, on any node. Refuses with `OVERLOADED` if the node cannot catch up in
   * time, is restoring a snapshot or cannot read the archive, and with `COMPACTED` or `INVALID` as
   * client.proto specifies.
   */
  readAccounts(query: AccountQuery, options: AccountReadOptions): Promise<AccountAnswer | Refusal>;
  /** Like `readAccounts`, for a result of any size. The caller closes the scan. */
  scanAccounts(query: AccountScanQuery, timeoutMs: number, scope?: string): Promise<AccountScan | Refusal>;
  /**
   * Waits like `readAccounts`, but needs no finalization. The result holds no resources, and refuses once the replica
   * has restarted.
   */
  openScopedLog(options: ScopedLogOptions): Promise<ScopedLog | Refusal>;
  /** The assets of accounts that applied entries refer to. Refuses if the applied accounts are unavailable. */
  assetsOf(ids: readonly ByteString[]): readonly ByteString[] | Refusal;
  /** Proposes a snapshot-point; resolves with its index once it is committed. Leader only. */
  takeSnapshot(): Promise<{ readonly kind: 'snapshot-point'; readonly index: number } | Refusal>;
  /**
   * Transfers leadership to this voter, or by default to the most up-to-date one. Leader only. Transactions wait during
   * the transfer, and are then refused with `NOT_LEADER`, so none is left in doubt. Resolves when another node is the
   * leader, or the transfer is aborted.
   */
  transferLeadership(to: NodeId | undefined): Promise<TransferResult | Refusal>;
  /** The snapshots of this node, newest first. */
  snapshots(): readonly SnapshotInfo[];
  readSnapshot(options: { readonly index: number; readonly position: number; readonly length: number }): Promise<Uint8Array>;
  /** Rereads and fully verifies the snapshots of this node. */
  verifySnapshots(): Promise<readonly { readonly index: number; readonly error: string | undefined }[]>;
  storageStatus(): StorageStatus;
  /** The position that precedes the local log. */
  logBase(): LogBase;
  /** `undefined` until the partition participates in Raft. */
  accountStats(): AccountStats | undefined;
  /** Chain digest (32 bytes) of the entry at an applied index; `undefined` if it is not applied here yet. */
  digestAt(index: number, release?: ReleaseBudget): Promise<Uint8Array | undefined>;
}

/** The skew of a node's clock, relative to the majority or to one other node. */
export interface ClockDifference {
  readonly node: NodeId;
  /** Negative if the clock is behind. */
  readonly aheadMs: number;
  /**
   * The reference clock: `undefined` for the majority. If it is another node, either of the two clocks may be the wrong
   * one.
   */
  readonly than: NodeId | undefined;
}

/** A partition whose last entry has a future timestamp. Entry timestamps do not advance until that time. */
export interface TimeAhead {
  readonly partition: number;
  readonly aheadMs: number;
  /** Milliseconds since 1970. */
  readonly until: number;
}

/** Clock problems, for operators. Both lists are empty if there are none. */
export interface ClockStatus {
  readonly differences: readonly ClockDifference[];
  readonly ahead: readonly TimeAhead[];
}

/** The whole node. */
export interface NodeService {
  readonly id: NodeId;
  readonly genesis: Genesis;
  /** Covers all nodes if this one leads a partition, and otherwise only this node. */
  clocks(): ClockStatus;
  /** The intended set as of the applied index of partition 1, and the member list (see `MembersView.members`). */
  members(): { readonly intended: IntendedSet; readonly members: readonly Member[] };
  /**
   * Changes the intended set. Leader of partition 1 only. Resolves when the change is committed, before the partitions
   * have converged on it. `probeTimeoutMs` extends the time in which a new or moved node must respond.
   */
  changeMembers(change: MembersChange, probeTimeoutMs?: number): Promise<MembersResult | MembersRefusal | Refusal>;
  /** Partitions are numbered from 1. Returns `undefined` if the partition does not exist. */
  partition(number: number): PartitionService | undefined;
}
