// The public types of `finalizeUpgrade()` and `clusterFormat()`.

/**
 * The format of a cluster. Format 1 has no accounts, and can be rolled back to version 0.1.0 or earlier. Format 2
 * supports accounts, and can be rolled back to 0.2.0. Format 3 adds the account features of 0.3.0, such as tags and
 * value dates. Format 4, of version 0.4.0, adds grants with `readTags`, `readKeys`, `holdsMax` or no `keyPrefix`.
 */
export type ClusterFormat = 1 | 2 | 3 | 4;

/** The result of `finalizeUpgrade()`. */
export interface UpgradeFinalized {
  /** The format of the cluster after the call. */
  readonly format: ClusterFormat;
  /** `false` if the cluster had this format before the call. */
  readonly changed: boolean;
  /** Members that have not confirmed the format, usually none. Each adopts it when it reconnects with this version. */
  readonly pending: readonly string[];
}
