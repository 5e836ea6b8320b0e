// The public types of `ledger.activity()`: its options and its result.
import type { NodeActivity } from '../../protocol/types/activity.ts';
import type { CallOptions } from './api.ts';

/** The options of `activity()`. */
export interface ActivityOptions extends CallOptions {
  /** Omits the role changes and intervals before this time, in milliseconds since 1970. Default: none is omitted. */
  readonly since?: number | undefined;
}

/** The result of `activity()`. */
export interface ClusterActivity {
  /** The nodes that responded, ordered by id. */
  readonly nodes: readonly NodeActivity[];
}
