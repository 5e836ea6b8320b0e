// The events that the driver emits to observers (logs, metrics, the simulator), and its fatal errors. Each state change
// is emitted once, by the component that owns the state.

import type { CoreEvent } from '../../core/interface.ts';
import type { ArchiveFailureCode } from '../../ports/archive.ts';
import type { ClockDifference, LostEntries, TimeAhead } from '../../ports/service.ts';
import type { DamagedRange, LogPosition, NodeId } from '../../vocabulary/types.ts';
import type { FitnessEvent } from '../fitness/fitness-events.ts';

/** Partitions that have committed nothing for a while, for the same reason. Repeated while the outage lasts. */
export interface Outage {
  readonly partitions: readonly number[];
  /**
   * `no-leader`: this node knows of no leader, although another part of the cluster may have one. `not-acknowledged`:
   * this node is the leader, and too few voters acknowledge its entries as durable.
   */
  readonly why: 'no-leader' | 'not-acknowledged';
  /** The disconnected voters or, on a leader, the voters that have not persisted the next entry to be committed. */
  readonly silent: readonly NodeId[];
  /** Milliseconds since 1970, by the clock of this machine. */
  readonly since: number;
}

export type NodeEvent =
  | { readonly kind: 'core'; readonly partition: number; readonly event: CoreEvent }
  | FitnessEvent
  /** An invalid append from a peer was dropped. */
  | { readonly kind: 'append-dropped'; readonly partition: number; readonly from: NodeId; readonly reason: string }
  /** The disk is lagging. Incoming appends are dropped until the write queue shrinks. */
  | { readonly kind: 'write-queue-full'; readonly partition: number; readonly bytes: number }
  /**
   * Durable entries are unreadable. The node fetches them from its peers, and does not lead until they are repaired.
   */
  | { readonly kind: 'damage-found'; readonly partition: number; readonly range: DamagedRange }
  | { readonly kind: 'repaired'; readonly partition: number; readonly from: number; readonly to: number }
  /**
   * No peer could supply the entries, or there is no disk space to write them. The repair is retried. Emitted once per
   * range, and again if the cause changes.
   */
  | { readonly kind: 'waiting-for-repair'; readonly partition: number; readonly from: number; readonly to: number; readonly why: string }
  /**
   * All peers have responded repeatedly, none has a valid copy, and the entry cannot be rebuilt from the corrupt
   * copies.
   */
  | ({ readonly kind: 'entries-lost'; readonly partition: number; readonly nodes: readonly NodeId[] } & LostEntries)
  | ({ readonly kind: 'outage' } & Outage)
  /** Emitted once, and only if the outage was reported. */
  | { readonly kind: 'outage-over'; readonly partitions: readonly number[]; readonly lastedMs: number }
  /** The last write is corrupt and may have been acknowledged. The node cannot campaign until the claim is resolved. */
  | { readonly kind: 'claim'; readonly partition: number; readonly claim: LogPosition }
  /** No voter has the entries that the claim covers. It is dropped, as if they had never been acknowledged. */
  | { readonly kind: 'claim-dropped'; readonly partition: number; readonly claim: LogPosition }
  | { readonly kind: 'snapshot-taken'; readonly partition: number; readonly index: number; readonly bytes: number }
  /** A thin snapshot was completed by adding the named keys. */
  | { readonly kind: 'snapshot-completed'; readonly partition: number; readonly index: number; readonly bytes: number }
  /** The node continues without the snapshot, and retries at the next snapshot-point. */
  | { readonly kind: 'snapshot-failed'; readonly partition: number; readonly index: number; readonly why: string }
  | { readonly kind: 'snapshot-skipped'; readonly partition: number; readonly index: number; readonly why: string }
  /** A snapshot is unreadable and has been quarantined. The node uses an older snapshot or the log instead. */
  | { readonly kind: 'snapshot-damaged'; readonly partition: number; readonly index: number; readonly why: string }
  /** At startup, a store is not known to match the log. It is emptied, and rebuilt from a snapshot and the log. */
  | { readonly kind: 'store-rebuilding'; readonly partition: number; readonly store: 'key-index' | 'state'; readonly why: string }
  /** The key index has a gap or a corrupt block, which the node fetches from its peers. */
  | { readonly kind: 'key-fetch-started'; readonly partition: number }
  /** It is retried. Emitted again if the cause changes. */
  | { readonly kind: 'key-fetch-stalled'; readonly partition: number; readonly why: string }
  | { readonly kind: 'key-fetch-finished'; readonly partition: number; readonly bytes: number }
  /** The archive cannot be replayed into a lost key index. Emitted again if the cause changes. */
  | { readonly kind: 'key-rebuild-stalled'; readonly partition: number; readonly code: ArchiveFailureCode; readonly why: string }
  /**
   * The replica restarted with a log that ends at `lastIndex`, either because the corruption was repaired, or because
   * no peer has the entries and only a leader can replace them.
   */
  | { readonly kind: 'began-anew'; readonly partition: number; readonly lastIndex: number }
  /**
   * No valid snapshot is contiguous with the log. The partition does not participate until it has fetched one from a
   * peer. Emitted once.
   */
  | { readonly kind: 'waiting-for-snapshot'; readonly partition: number; readonly why: string }
  /** The leader has compacted entries that this node needs, so the node is fetching a snapshot. */
  | { readonly kind: 'installing'; readonly partition: number; readonly from: NodeId; readonly index: number; readonly bytes: number }
  | { readonly kind: 'install-failed'; readonly partition: number; readonly from: NodeId; readonly why: string }
  | { readonly kind: 'installed'; readonly partition: number; readonly index: number }
  /** The applied log of a cluster that was restored with a pause lacks the resume key. */
  | { readonly kind: 'paused'; readonly partition: number }
  /** The pause has ended at this offset. */
  | { readonly kind: 'resumed'; readonly partition: number; readonly offset: number }
  /** The log now begins at this index. */
  | { readonly kind: 'compacted'; readonly partition: number; readonly firstIndex: number }
  /** The snapshot of `node` differs from the local one at the same index, so one of the two is wrong. */
  | { readonly kind: 'diverged'; readonly partition: number; readonly node: NodeId; readonly index: number; readonly what: string }
  /** A preferred leader is not a member. */
  | { readonly kind: 'preferred-leader-unknown'; readonly node: NodeId }
  /** The wall clock was stepped by `byMs`, or the machine was suspended. Entries use the new time after a minute. */
  | { readonly kind: 'clock-jumped'; readonly byMs: number }
  /** Emitted by a leader and by the affected node, and not repeated until the clock has recovered. */
  | ({ readonly kind: 'clock-differs' } & ClockDifference)
  /** Emitted once by each leader. */
  | ({ readonly kind: 'time-ahead' } & TimeAhead)
  /** Accounts and open holds have come near their memory limit, or are well below it again. */
  | { readonly kind: 'account-memory-low' | 'account-memory-back'; readonly usedBytes: number; readonly limitBytes: number }
  /** The first refusal of accounts, or of holds, since `account-memory-low`. */
  | {
      readonly kind: 'account-memory-full';
      readonly refused: 'accounts' | 'holds';
      readonly usedBytes: number;
      readonly limitBytes: number;
    }
  /** Free space on this node is below the reserve. Transactions are refused until space is freed. */
  | { readonly kind: 'space-low'; readonly freeBytes: number; readonly reserveBytes: number }
  | { readonly kind: 'space-back'; readonly freeBytes: number; readonly reserveBytes: number };

/**
 * Two nodes have different entries with the same index and term, which violates Raft's log matching property. The node
 * halts and leaves its data untouched.
 */
export class DivergenceError extends Error {
  override readonly name = 'DivergenceError';
}

/**
 * This node has lost entries that it acknowledged, because its disk was rolled back. Its votes and responses cannot be
 * trusted.
 */
export class RolledBackError extends Error {
  override readonly name = 'RolledBackError';
}

/**
 * Other nodes have lost entries that they acknowledged, and are continuing without them. This node may have the last
 * copy, so it halts and leaves its data untouched.
 */
export class OthersRolledBackError extends Error {
  override readonly name = 'OthersRolledBackError';
  /** The first committed entry that the others are known to lack. */
  readonly index: number | undefined;

  constructor(message: string, index: number | undefined) {
    super(message);
    this.index = index;
  }
}

/**
 * The key index or the state store reflects applied entries that are not in the log. Either the log lost its tail, or
 * those stores belong to a different log.
 */
export class LostEntriesError extends Error {
  override readonly name = 'LostEntriesError';
}

/**
 * The log is compacted beyond every valid local snapshot. This node has no data for the compacted prefix, and no peer
 * has a replacement snapshot.
 */
export class MissingSnapshotError extends Error {
  override readonly name = 'MissingSnapshotError';
}

/** The key index lacks the keys of the thin snapshots, and no local snapshot can rebuild it. */
export class MissingKeysError extends MissingSnapshotError {}
