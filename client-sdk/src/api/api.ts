// The core public types of the SDK: transactions, receipts, options, status and error codes. ledgerline.ts implements
// the calls.

import type { AccountDecline, AccountEffects } from '../../protocol/types/account-effects.ts';
import type { ArchiveStatus } from '../../protocol/types/archive.ts';
import type { ClockStatus } from '../../protocol/types/clocks.ts';
import type { KeyInput } from '../../protocol/types/common.ts';
import type { UnfitStatus } from '../../protocol/types/fitness.ts';
import type { AccountAnnotations } from './api-account-annotations.ts';
import type { ClusterFormat } from './api-upgrade.ts';

/**
 * A `read` lock is checked for conflicts with writes after `seen`. An `append` lock is not checked, but counts as a
 * write when later transactions are checked. A `write` lock is both checked and counted as a write.
 */
export type LockMode = 'write' | 'read' | 'append';

/** A conflict key for optimistic concurrency control. It never blocks: the leader checks it at commit time. */
export interface Lock {
  /** How the lock is used. Without `seen`, no lock is checked, so two transactions can both spend the same balance. */
  readonly mode: LockMode;
  /** The name of the lock: 1 to 256 bytes, scoped to the partition. A string is encoded as UTF-8. */
  readonly name: string | Uint8Array;
}

/**
 * One change to the cluster's state, or a record that changes nothing. A key has 1 to 256 bytes, and a value at most
 * 512 KiB. Strings are encoded as UTF-8.
 */
export type DeltaInput =
  | { readonly put: string | Uint8Array; readonly value: string | Uint8Array }
  | { readonly delete: string | Uint8Array }
  | { readonly record: string | Uint8Array };

/** A committed delta: a put, a delete, or a record that changes no state. */
export type Delta =
  | { readonly kind: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly kind: 'delete'; readonly key: Uint8Array }
  | { readonly kind: 'record'; readonly data: Uint8Array };

/** A transaction to submit. */
export interface TransactionInput {
  /** The type, such as `transfer.v1`: 1 to 64 bytes of UTF-8. Types that start with `ledgerline.` are reserved. */
  readonly type: string;
  /** An unsigned 32-bit integer for the application's own use. Default: 0. */
  readonly header?: number | undefined;
  /** The conflict keys of the transaction, at most `ClusterLimits.locksMax`. Default: none. */
  readonly locks?: readonly Lock[] | undefined;
  /** Opaque content. A string is encoded as UTF-8. Required without deltas; with deltas it must be absent or empty. */
  readonly data?: string | Uint8Array | undefined;
  /**
   * Changes to the state, applied atomically and in order. The client adds a write lock for each key that is put or
   * deleted without a write or append lock. The limits are 4,096 deltas and `ClusterLimits.locksMax` distinct keys.
   */
  readonly deltas?: readonly DeltaInput[] | undefined;
  /**
   * The idempotency key, 1 to 64 bytes. The partition remembers it indefinitely, and commits at most one transaction
   * under it. The same key can commit again in every other partition. Default: the client generates one.
   */
  readonly key?: string | Uint8Array | undefined;
  /**
   * The named keys of all earlier attempts of this write in its partition, at most 256. The client resolves them before
   * it sends the write, and fails with ALREADY_PAID if one has paid. It needs `key`. Pass it in every retry too. A key
   * that ends in `:attempt-N` must list each lower number, where the bare key counts as 1. Default: no check.
   */
  readonly replaces?: readonly (string | Uint8Array | KeyInput)[] | undefined;
  /**
   * The read offset: the `offset` of the state read that this transaction depends on, or how far the caller had applied
   * the log. If a later transaction wrote one of the locks, this one fails with CONFLICT. Default: no check.
   */
  readonly seen?: number | undefined;
  /**
   * Commits only if the transaction's `timestamp` in the log is earlier than this, and fails with TOO_LATE otherwise. A
   * number is milliseconds since 1970. A retry of a committed key still gets its receipt. Default: no limit.
   */
  readonly commitBefore?: number | Date | undefined;
  /**
   * The partition, numbered from 1; see `partitionOf`. A retry must use the same one, because idempotency keys are
   * scoped to a partition. Default: 1.
   */
  readonly partition?: number | undefined;
}

/** A transaction to retry, with the idempotency key from its receipt or error. */
export interface RetryInput extends Omit<TransactionInput, 'key'> {
  /** The `key` of the receipt or error. It also selects the partition. */
  readonly key: KeyInput;
}

/** The options that every call accepts. */
export interface CallOptions {
  /**
   * The timeout of the call, including retries, in milliseconds. Default: the client's `defaultDeadlineMs` (10,000).
   */
  readonly deadlineMs?: number | undefined;
  /** Cancels the call, which then rejects with ABORTED. A cancelled write may still commit: check `outcome`. */
  readonly signal?: AbortSignal | undefined;
}

export type { KeyInput };

/** The result of a write. The transaction is in the log and fsynced on a quorum, unless `durable` is false. */
export interface SubmitReceipt extends Partial<AccountEffects> {
  /** The partition of the transaction. */
  readonly partition: number;
  /** The position of the transaction in its partition, from 1. */
  readonly offset: number;
  /** True if an earlier attempt with the same key committed first. `offset` is that of the earlier attempt. */
  readonly duplicate: boolean;
  /**
   * True if the transaction is committed. False only if `ClusterStatus.acknowledge` is `received`: a quorum then has
   * the transaction in memory and fsyncs it within milliseconds. If nodes crash before that, the transaction can be
   * lost, and another one can get its `offset`. Do not use such an offset as `seen`, or to read your own write.
   * `resolve(key)` reports the final outcome. If that is `void`, submit the transaction again with a new key.
   */
  readonly durable: boolean;
  /** The idempotency key, including its partition. Pass it unchanged to `submit`, `lookup` or `resolve`. */
  readonly key: KeyInput;
  /**
   * The cursor of the transaction; see `CommittedTransaction.place`. `undefined` if `durable` is false, and for a
   * duplicate of a transaction so old that the leader would have to read it from disk. In the latter case, use
   * `get(offset)`.
   */
  readonly place?: string | undefined;
}

/**
 * A committed transaction. It is identical on every node, and for every caller that is not scoped. For a scoped caller,
 * a foreign transaction has no `key`, `header`, `seen`, `locks`, `data`, `deltas` or `payload`, although the type
 * requires them: check `key` first. `readKeys` reveals the key, the header and the data.
 */
export interface CommittedTransaction extends Partial<AccountEffects>, Partial<AccountAnnotations> {
  /** The partition of the transaction. */
  readonly partition: number;
  /** The position of the transaction in its partition, from 1 and without gaps. */
  readonly offset: number;
  /**
   * A cursor that identifies the transaction and the history before it, for `TailOptions.after`. Store it with the data
   * that you derive from the log. It has at most 100 characters of `[0-9a-z-]`, so it fits in a database column or a
   * URL.
   */
  readonly place?: string | undefined;
  /** The index of the Raft entry that contains the transaction. */
  readonly index: number;
  /** The term of that Raft entry. */
  readonly term: number;
  /**
   * The cluster's time at the commit, in milliseconds since 1970. It is derived from the clocks of a majority of the
   * nodes, and never decreases.
   */
  readonly timestamp: number;
  /** The type with which the transaction was submitted. */
  readonly type: string;
  /** The application's unsigned 32-bit header. */
  readonly header: number;
  /** The idempotency key, including its partition. */
  readonly key: KeyInput;
  /** The read offset with which the transaction was submitted. `undefined` for a blind write. */
  readonly seen: number | undefined;
  /** The conflict keys, including those that the client added for deltas. */
  readonly locks: readonly { readonly mode: LockMode; readonly name: Uint8Array }[];
  /** The opaque content. Empty if there are deltas. */
  readonly data: Uint8Array;
  /** The deltas, in order. Empty if there is `data`. */
  readonly deltas: readonly Delta[];
  /** True for a tombstone of an idempotency key; see `resolve`. Views skip tombstones. */
  readonly isVoid: boolean;
  /**
   * The posted legs, in order. The client always sets it, to an empty array if there are none. The field is optional so
   * that a program can omit it from transactions that it constructs, for example in tests.
   */
  readonly legs?: AccountEffects['legs'];
  /**
   * Set on a tombstone that records a declined account operation. With the option `declined: true`, it also has the
   * `from`, `to` and `amount` of `AccountTransaction.declined`.
   */
  readonly declined?: AccountDecline & {
    readonly from?: string | undefined;
    readonly to?: string | undefined;
    readonly amount?: bigint | undefined;
  };
  /** With the option `assets: true`: the asset of each account in `legs` and `holds`. */
  readonly assets?: Readonly<Record<string, string>>;
}

/** The write with an idempotency key has taken effect. */
export interface KeyCommit {
  readonly kind: 'committed';
  /** The offset of the transaction. */
  readonly offset: number;
  /** Set if the call named no partition, and found the key in a partition other than 1. */
  readonly partition?: number;
}

/** No write with an idempotency key has taken effect, and none ever will. */
export interface KeyVoid {
  readonly kind: 'void';
  /** Set if the write was declined. */
  readonly declined?: AccountDecline;
  /**
   * Set if the key holds the result of a `transact` that refused or wrote nothing. Repeat that call to get the result.
   * Once the result is compacted, the key is reported as `committed`.
   */
  readonly isRefused?: true;
}

/** The result of `lookup()`. Only `committed` has taken effect, and only `not-yet` can still change. */
export type LookupAnswer =
  | (KeyCommit & { readonly isVoid: false; readonly declined?: never })
  | (KeyVoid & Omit<KeyCommit, 'kind'> & { readonly isVoid: true })
  | { readonly kind: 'not-yet' };
/** The result of `resolve()`, which is final. */
export type ResolveAnswer = KeyCommit | KeyVoid;

/** The storage status of one partition on one node. */
export interface StorageStatus {
  /** The index of the first entry in the node's own log. Earlier ones may be readable from an archive. */
  readonly firstIndex: number;
  /** The size of the log on disk, in bytes. */
  readonly logBytes: number;
  /** The index up to which deltas have been applied to the state. */
  readonly stateIndex: number;
  /** The index of the newest snapshot. */
  readonly snapshotIndex: number;
  /** The first 16 ranges of corrupt entries that await repair. */
  readonly damage: readonly {
    /** The first index of the range. */
    readonly from: number;
    /** The last index of the range. */
    readonly to: number;
    /** The file that contains the corruption. */
    readonly file: string;
    /** The byte position of the corruption in `file`. */
    readonly position: number;
    /** A description of the corruption. */
    readonly why: string;
    /**
     * Set if all other nodes have responded and none has a valid copy of these entries. The offsets are those of their
     * transactions, where known. If the last offset is below the first, the entries hold no transactions.
     */
    readonly lost?: { readonly firstOffset: number | undefined; readonly lastOffset: number | undefined } | undefined;
  }[];
  /** The total number of ranges that await repair. */
  readonly damagedRanges: number;
  /** The number of ranges that were repaired since the node started. */
  readonly repairedRanges: number;
  /**
   * The last entry that this node may have acknowledged but can no longer read. While this is set, the node cannot
   * become leader.
   */
  readonly claim: { readonly index: number; readonly term: number } | undefined;
  /** When the scrubber finished its last pass, in milliseconds since 1970. 0 before the first pass. */
  readonly scrubbedAt: number;
  /** The index that the scrubber has reached in its current pass. */
  readonly scrubbedIndex: number;
  /** The ids of the nodes whose state differed from this node's at a common snapshot. */
  readonly diverged: readonly string[];
  /** The free space on the disk, in bytes. */
  readonly freeBytes: number;
  /** True if free space is below the reserve. The node then accepts no transactions, and transfers its leaderships. */
  readonly isFull: boolean;
  /**
   * The progress of the continuous archive. Absent if the node has no archive configured, unless it reports that the
   * archive from which it was restored is `UNRESTORABLE`.
   */
  readonly archive?: ArchiveStatus | undefined;
  /**
   * Present while the node's memory for the accounts and open holds of all partitions is nearly full. At `limitBytes`,
   * new accounts are refused with `ACCOUNTS_FULL`. Holds have a reserve above it.
   */
  readonly lowAccountMemory?: { readonly usedBytes: number; readonly limitBytes: number } | undefined;
  /** The time of a write to the log. Present while that is 100 ms or more, even if all disks are equally slow. */
  readonly slowWriteMs?: number | undefined;
  /** The number of snapshots that the node has quarantined, and not yet replaced or deleted. Absent if it is 0. */
  readonly damagedSnapshots?: number | undefined;
}

/** The status of one partition on one node. */
export interface NodeStatus {
  /** The id of the node. */
  readonly id: string;
  /** The Raft role of the node. A `learner` replicates the log but does not count toward quorums. */
  readonly role: 'leader' | 'follower' | 'pre-candidate' | 'candidate' | 'learner' | 'unreachable';
  /** The index of the node's last log entry. 0 if the node is unreachable. */
  readonly last: number;
  /** The index of the node's last applied entry. 0 if the node is unreachable. */
  readonly applied: number;
  /** The chain digest at the partition's `digestIndex`, in hexadecimal. `''` if there is none. */
  readonly digest: string;
  /** The storage status of the partition on this node. `undefined` if the node is unreachable. */
  readonly storage: StorageStatus | undefined;
  /** The version of Ledgerline that the node runs. Absent if the node is unreachable. */
  readonly version?: string;
  /**
   * True if other machines need a certificate to connect to this node, or cannot reach its ports. Absent if the node is
   * unreachable or does not report it, in which case it may be unprotected.
   */
  readonly isProtected?: boolean;
  /**
   * Recent clients of this node whose certificate chain expires soon. `expiresAt` is in milliseconds since 1970. Absent
   * if there are none.
   */
  readonly expiringClients?: readonly { readonly name: string; readonly expiresAt: number }[];
  /** True if the node has accounts, and its retention deletes history without an archive. Otherwise absent. */
  readonly dropsAccountHistory?: boolean;
  /**
   * The node's `storage.retention`, if it reports it. `keep` is `everything`, `snapshot`, `bytes` or `age`. `limit` is
   * in bytes or milliseconds, and is 0 for the first two.
   */
  readonly retention?: { readonly keep: string; readonly limit: number };
  /** True if the node's data directory has old log segments that may be the only copy. Otherwise absent. */
  readonly hasPreservedLog?: boolean;
  /** For a node that is running but unreachable, the reason why it rejects this client or is not trusted by it. */
  readonly refusal?: string;
  /**
   * Set if the node responds to this client but has no contact with the leader, and so does not count toward a quorum.
   */
  readonly isCutOff?: true;
  /** Set if the network loses some of the traffic between the node and the leader, such as all large packets. */
  readonly isLinkStalled?: true;
  /** For a voting follower, the ids of the other running ones to which its link is stalled or down. */
  readonly brokenLinks?: readonly string[];
  /**
   * Absent if the node is fit, or runs a release that does not report its fitness. For an unreachable node, it is
   * present only with the reason `unreachable-address`.
   */
  readonly unfit?: UnfitStatus;
}

/** The result of `status()`. */
export interface ClusterStatus {
  /** The cluster id: 64 hexadecimal digits. */
  readonly cluster: string;
  /**
   * When the cluster acknowledges a write. `durable`: after a quorum has fsynced it. `received`: before the fsync, so
   * crashes can lose acknowledged transactions; see `SubmitReceipt.durable`.
   */
  readonly acknowledge: 'durable' | 'received';
  /** The status of each partition. */
  readonly partitions: readonly {
    /** The number of the partition. */
    readonly partition: number;
    /** The id of the leader, or `''` if there is none. */
    readonly leader: string;
    /** The current Raft term. */
    readonly term: number;
    /** The latest committed offset, confirmed by ReadIndex. `undefined` without a quorum. */
    readonly committed: number | undefined;
    /**
     * Present if the partition has a leader but cannot commit. `no-space`: too few voters have free disk space.
     * `not-acknowledged`: entries have been waiting for more than a second for a majority to receive and store them.
     */
    readonly blocked?: 'no-space' | 'not-acknowledged';
    /**
     * Present in a restored cluster: the offset up to which the log is known to equal that of the cluster from which it
     * was restored. Absent if the restore did not record it.
     */
    readonly restoredOffset?: number;
    /** Present from a paused restore until `ledgerline resume`. Only clients with `reconcile` can write meanwhile. */
    readonly paused?: true;
    /** The index at which the digests of the nodes are compared. All responding nodes have reached it. */
    readonly digestIndex: number;
    /** The outgoing and the new voters during joint consensus. Otherwise `undefined`. */
    readonly joint: { readonly outgoing: readonly string[]; readonly voters: readonly string[] } | undefined;
    /** The status of each member. */
    readonly nodes: readonly NodeStatus[];
  }[];
  /** Present only if a clock is skewed, or if the last timestamp of a partition is in the future. */
  readonly clocks?: ClockStatus | undefined;
  /**
   * Present if at least one node has been upgraded and `finalizeUpgrade()` has not run yet. The features of the new
   * cluster format are unavailable until then.
   */
  readonly isUpgradePending?: true;
  /** The format that the cluster keeps until `finalizeUpgrade()`. Present only with `isUpgradePending`. */
  readonly clusterFormat?: ClusterFormat;
}

/** The options of a call that applies to one partition. */
export interface PartitionOptions extends CallOptions {
  /** The partition, numbered from 1. Default: 1, or the partition of the key in a call that takes one. */
  readonly partition?: number | undefined;
}

/** The options of `lookup()`. */
export interface LookupOptions extends PartitionOptions {
  /**
   * If true, the result reflects every transaction that was acknowledged before the call. This costs another round
   * trip, and needs a quorum. Default: false; the leader responds from what it has applied, which may lag after a
   * failover.
   */
  readonly linearizable?: boolean | undefined;
}

/** The options of `get()`, `committedOffset()` and `offsetAt()`. */
export interface ReadOptions extends PartitionOptions {
  /**
   * The id of the only node to read from. This needs no quorum, but the node may lack committed transactions. Default:
   * a linearizable read.
   */
  readonly node?: string | undefined;
}

/** The options of `transferLeadership()`. */
export interface LeadershipTransferOptions extends PartitionOptions {
  /** The id of the new leader. Default: the node that can take over soonest. */
  readonly to?: string | undefined;
}

/** The result of `transferLeadership()`. */
export type LeadershipTransfer =
  /** `leader` is now the leader. `changed` is false if it already was before the call. */
  | { readonly isTaken: true; readonly leader: string; readonly changed: boolean }
  /** The successor did not take over in time, or was refused as unfit or just restarted. Retry later. */
  | { readonly isTaken: false; readonly leader: undefined; readonly changed: false };

/**
 * The code of a LedgerlineError. The error's `hint` gives the next step, and its `outcome` reports whether the
 * transaction may have committed.
 */
export type ErrorCode =
  /** A transaction after `seen` wrote one of the locks. From `transact`: every run conflicted until the deadline. */
  | 'CONFLICT'
  /** `seen` is too old to check for conflicts. From `transact`: every run conflicted until the deadline. */
  | 'STALE'
  /** `seen` is beyond the committed log. It probably comes from another cluster or partition. */
  | 'SEEN_AHEAD'
  /** The idempotency key has a tombstone: no transaction was or will be committed under it. */
  | 'VOID'
  /** A different transaction with this idempotency key is committed at `offset`. */
  | 'KEY_REUSED'
  /**
   * The earlier attempt `paidKey`, which `replaces` lists, has paid at `offset`. This attempt was not sent.
   * @outcome always `none`
   */
  | 'ALREADY_PAID'
  /**
   * The cluster no longer remembers generated keys this old.
   * @outcome `none` or `unknown`
   */
  | 'KEY_EXPIRED'
  /** `commitBefore` has passed. Another call with a later limit, or none, can still commit under the same key. */
  | 'TOO_LATE'
  /**
   * An account operation would break the rule in `reason`. No money moved, and the idempotency key is consumed.
   * @outcome always `none`
   */
  | 'DECLINED'
  /**
   * The cluster is paused after a restore, and the write would be declined, or would store a refusal of `transact`. The
   * message has the reason. This is not a decline: the idempotency key stays unused.
   */
  | 'WOULD_DECLINE'
  /** The call needs a cluster format that an upgraded cluster gets only with `ledgerline upgrade finalize`. */
  | 'NOT_FINALIZED'
  /** The memory limit for accounts and open holds has been reached. */
  | 'ACCOUNTS_FULL'
  /** An argument is invalid. The message identifies it. */
  | 'INVALID'
  /** The transaction exceeds a size limit, such as `ClusterLimits.transactionBytesMax`. */
  | 'TOO_LARGE'
  /** The transaction has more locks than `ClusterLimits.locksMax`. */
  | 'TOO_MANY_LOCKS'
  /** The cluster has no such partition. */
  | 'UNKNOWN_PARTITION'
  /** The cluster has no node with this id. */
  | 'UNKNOWN_NODE'
  /** The node does not have the requested snapshot. */
  | 'UNKNOWN_SNAPSHOT'
  /** The previous membership change is not committed yet. */
  | 'CHANGE_UNDER_WAY'
  /** After the membership change, too few of the voters would be up to form a quorum. */
  | 'QUORUM_AT_RISK'
  /** The membership change names a node that is not a member. */
  | 'UNKNOWN_MEMBER'
  /** The id of the new node is in use by a member. */
  | 'ALREADY_A_MEMBER'
  /** The id of the new node belonged to a removed member. Ids are never reused. */
  | 'ID_USED'
  /** The membership change would leave no voter. */
  | 'LAST_VOTER'
  /** The cluster would have more than seven nodes. */
  | 'TOO_MANY_MEMBERS'
  /** The leader cannot reach the new node, or another node responds at its address. */
  | 'MEMBER_UNREACHABLE'
  /** The new node already belongs to a cluster. */
  | 'ALREADY_FORMED'
  /** The upgrade cannot be finalized, because a member runs an earlier version or is unreachable. */
  | 'UPGRADE_BLOCKED'
  /**
   * The client's queue is full, or a node remained overloaded or lagging until the deadline.
   * @outcome `none` or `unknown`
   */
  | 'OVERLOADED'
  /**
   * Too many disks are full. The message lists them.
   * @outcome `none` or `unknown`
   */
  | 'NO_SPACE'
  /**
   * The partition has no leader.
   * @outcome `none` or `unknown`
   */
  | 'NO_QUORUM'
  /**
   * The client cannot reach any node, or cannot reach the leader.
   * @outcome `none` or `unknown`
   */
  | 'UNREACHABLE'
  /**
   * The call did not complete within `deadlineMs`. The message reports what it was waiting for.
   * @outcome `none` or `unknown`
   */
  | 'DEADLINE'
  /**
   * The `signal` of the call was aborted.
   * @outcome `none` or `unknown`
   */
  | 'ABORTED'
  /**
   * The client, view or consumer was closed.
   * @outcome `none` or `unknown`
   */
  | 'CLOSED'
  /**
   * The addresses now belong to a different cluster, such as a restored one.
   * @outcome `none` or `unknown`
   */
  | 'WRONG_CLUSTER'
  /**
   * The client and the nodes have no protocol version in common, the call needs a feature that the leader's release
   * lacks, or the data was written by a later version.
   * @outcome `none` or `unknown`
   */
  | 'VERSION_SKEW'
  /**
   * The client certificate was rejected, or its role or grant does not permit the call. For a scoped caller, the
   * message names the missing right, and `retryable` is false. An earlier call under the key may have committed.
   * @outcome `none` or `unknown`
   */
  | 'FORBIDDEN'
  /** The requested part of the log is neither retained nor archived. It starts at `offset`; see also `snapshot`. */
  | 'COMPACTED'
  /** The cursor is not in this log, because the cluster was restored or replaced. */
  | 'OTHER_HISTORY'
  /**
   * A node sent a gap, a duplicate or malformed data. A tail stops without skipping. This indicates a bug.
   * @outcome `none` or `unknown`
   */
  | 'PROTOCOL';
