// One partition of a reconciliation: its two logs, and the options that apply to it.
import type { ScratchMap } from '../../../log/level/scratch-map.ts';
import type { ReconciliationRecord } from '../reconciliation-record.ts';
import type { RestoredLog } from './restored-log.ts';
import type { SourcePartition } from './sources.ts';

export interface Partition extends SourcePartition {
  readonly restored: RestoredLog;
  readonly scratch: ScratchMap;
  readonly excluded: ReadonlySet<string>;
  readonly record: ReconciliationRecord;
  /** The restored cluster has replaced that of the source, and not a later one. */
  readonly isParent: boolean;
  /** All partitions share it. For each step of a saga that must not be replayed, the `PARTITION:KEY` of the cause. */
  readonly blockedSteps: Map<string, string>;
}

/** The last offset of the source that is known to be committed. The restored log proves those up to the fork. */
export function provenOffsetOf({ old, fork }: Partition): number {
  return Math.max(fork, old.provenOffset);
}
