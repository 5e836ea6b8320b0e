// The cluster format of a node, and the irreversible upgrade to the next format. See docs/compatibility.md.
import { type ClusterFormat, isClusterFormat, NEWEST_CLUSTER_FORMAT, OLDEST_WRITTEN_FORMAT } from '#model/formats.js';
import type { NodeId, Refusal } from '../vocabulary/types.ts';

export { type ClusterFormat, isClusterFormat, NEWEST_CLUSTER_FORMAT, OLDEST_WRITTEN_FORMAT };

/** The highest of these formats that this version supports, or 1 if there is none. */
export function highestFormat(...formats: readonly number[]): ClusterFormat {
  return Math.max(1, ...formats.filter(isClusterFormat)) as ClusterFormat;
}

/** The format of this node's data directory. */
export interface LocalFormat {
  /** Increases only after the new format is durable, and never decreases. */
  readonly current: ClusterFormat;
  /** Raises the format to at least `format`. `cause` is logged. Rejects if the data directory cannot be written. */
  raise(format: ClusterFormat, cause: string): Promise<void>;
}

/** A node runs a version that cannot use the format of this cluster. */
export class OutdatedNodeError extends Error {
  override readonly name = 'OutdatedNodeError';
}

/**
 * The state of another member in the upgrade to a format. `outdated`: its version lacks that format. `ready`: it
 * supports the format, but uses a lower one.
 */
export type MemberUpgrade = 'unreachable' | 'outdated' | 'ready' | 'finalized';

export type FinalizeResult =
  /** `pending`: members that have not confirmed the requested format. They do not form a quorum in any partition. */
  | { readonly kind: 'finalized'; readonly changed: boolean; readonly pending: readonly NodeId[] }
  /** Nothing was changed. `outdated`: members that run a version without the requested format. */
  | { readonly kind: 'blocked'; readonly outdated: readonly NodeId[]; readonly unreachable: readonly NodeId[] };

/** What the client port needs for `Describe` and `FinalizeUpgrade`. */
export interface UpgradeService {
  format(): ClusterFormat;
  finalize(target: ClusterFormat): Promise<FinalizeResult | Refusal>;
}
