// The cluster format of a node, and the irreversible upgrade to the next format. See docs/internals/cluster-format.md.
import type { NodeId, Refusal } from '../vocabulary/types.ts';

/**
 * Format 1 is readable by every version. Format 2, of version 0.2.0, adds account effects and thin snapshots. Format 3,
 * of version 0.3.0, adds tags, value dates and closed periods.
 */
export type ClusterFormat = 1 | 2 | 3;

/** The format of a new cluster, and the result of `upgrade finalize`. */
export const NEWEST_CLUSTER_FORMAT = 3;

/** The format of this node's data directory. */
export interface LocalFormat {
  /** Becomes 2 only after that is durable, and never reverts. */
  readonly current: ClusterFormat;
  /** Raises the format to 2. Idempotent. `cause` is logged. Rejects if the data directory cannot be written. */
  finalize(cause: string): Promise<void>;
}

/** A node runs a version that cannot use the format of this cluster. */
export class OutdatedNodeError extends Error {
  override readonly name = 'OutdatedNodeError';
}

/**
 * The upgrade state of another member. `outdated`: its version lacks format 2. `ready`: it uses format 1, and supports
 * format 2.
 */
export type MemberUpgrade = 'unreachable' | 'outdated' | 'ready' | 'finalized';

export type FinalizeResult =
  /** `pending`: members that have not confirmed format 2. They do not form a quorum in any partition. */
  | { readonly kind: 'finalized'; readonly changed: boolean; readonly pending: readonly NodeId[] }
  /** Nothing was changed. `outdated`: members that run a version without format 2. */
  | { readonly kind: 'blocked'; readonly outdated: readonly NodeId[]; readonly unreachable: readonly NodeId[] };

/** What the client port needs for `Describe` and `FinalizeUpgrade`. */
export interface UpgradeService {
  format(): ClusterFormat;
  finalize(): Promise<FinalizeResult | Refusal>;
}
