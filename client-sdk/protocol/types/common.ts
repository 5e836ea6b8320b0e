// The public types that responses to several calls share.

/** Whether a failed call may have written: `none` if it did not and never will, `unknown` if it is in doubt. */
export type Outcome = 'none' | 'unknown';

/** The limits of a cluster, which are fixed at bootstrap. */
export interface ClusterLimits {
  /** The maximum size of one encoded transaction, including its tag and length, in bytes. */
  readonly transactionBytesMax: number;
  /** The maximum number of locks in one transaction. */
  readonly locksMax: number;
  /** The number of locks whose last write each partition tracks. A `seen` older than those writes fails with STALE. */
  readonly lockRows: number;
  /** The number of generated idempotency keys that each partition remembers. */
  readonly recentKeys: number;
}
