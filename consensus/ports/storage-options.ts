// The storage settings of one node: retention, snapshot frequency and reserved disk space. They may differ between the
// nodes of a cluster.
import { SCRUB_BYTES_PER_SECOND, SNAPSHOT_INTERVAL_BYTES, SPACE_RESERVE_BYTES } from '../vocabulary/limits.ts';

/**
 * The retention policy. Compaction deletes whole segments, and never passes the older of the two latest complete
 * snapshots. `snapshot` deletes everything below that snapshot, `bytes` only while the segments of a partition exceed
 * that size, and `age` only segments older than `ms`.
 */
export type Retention =
  | { readonly keep: 'everything' }
  | { readonly keep: 'snapshot' }
  | { readonly keep: 'bytes'; readonly bytes: number }
  | { readonly keep: 'age'; readonly ms: number };

/** The total bytes of accounts and open holds up to which new accounts, and new holds, are admitted. */
export interface AccountMemoryCeilings {
  readonly accounts: number;
  readonly holds: number;
}

export interface StorageOptions {
  readonly retention: Retention;
  /** Minimum bytes of log between two snapshots that this node proposes as leader. */
  readonly snapshotIntervalBytes: number;
  /** Disk space to keep free. Below it, the node rejects transactions. */
  readonly spaceReserveBytes: number;
  /** The rate at which the scrubber rereads sealed segments. 0 disables it. */
  readonly scrubBytesPerSecond: number;
  /** Minimum interval between scrub passes. Default: `SCRUB_ROUND_MS`. */
  readonly scrubRoundMs?: number;
  /** Memory for the accounts and open holds of all partitions. Default: `ACCOUNTS_MEMORY_BYTES`. */
  readonly accountsMemoryBytes?: number;
  /** Whether a hold may exceed the reserve of holds, if all open holds then use `holdsBytes`. Default: never. */
  readonly hasRoomForHolds?: (holdsBytes: number) => boolean;
  /** What the memory of the process allows, given that accounts and holds use `usedBytes` now. Default: no limit. */
  readonly accountCeilings?: (usedBytes: number) => AccountMemoryCeilings;
}

export const DEFAULT_STORAGE_OPTIONS: StorageOptions = {
  retention: { keep: 'everything' },
  snapshotIntervalBytes: SNAPSHOT_INTERVAL_BYTES,
  spaceReserveBytes: SPACE_RESERVE_BYTES,
  scrubBytesPerSecond: SCRUB_BYTES_PER_SECOND,
};
