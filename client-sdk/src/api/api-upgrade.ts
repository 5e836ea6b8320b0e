// The public types of `finalizeUpgrade()` and `clusterFormat()`.

/**
 * The format of a cluster, an integer from 1. It determines the available features, and the earliest version to which
 * the cluster can be rolled back. docs/compatibility.md lists the formats. A later release may report a higher one.
 */
export type ClusterFormat = number;

/** The result of `finalizeUpgrade()`. */
export interface UpgradeFinalized {
  /** The format of the cluster after the call. */
  readonly format: ClusterFormat;
  /** `false` if the cluster had this format before the call. */
  readonly changed: boolean;
  /** Members that have not confirmed the format, usually none. Each adopts it when it reconnects with this version. */
  readonly pending: readonly string[];
}
