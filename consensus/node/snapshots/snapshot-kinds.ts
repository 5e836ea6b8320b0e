// Decides when a periodic snapshot is thin, and when a thin one must be completed (docs/internals/storage.md,
// "Thin snapshots"). snapshot-taker.ts and snapshot-completer.ts write the files.

import { allSnapshots } from '../../ports/snapshot-store.ts';
import { KEY_ROW_BYTES } from '../../vocabulary/key-rows.ts';
import { SNAPSHOT_KEYS_SHARE_MAX } from '../../vocabulary/limits.ts';
import type { SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';

export type KindContext = Pick<PartitionContext, 'snapshots' | 'storageOptions'>;
export type CompletionContext = Pick<PartitionContext, 'storage' | 'snapshots' | 'storageOptions' | 'archive' | 'replica'>;

/**
 * Whether there are too many named keys to copy at every snapshot-point. Once true, it stays true, because keys are
 * never deleted.
 */
export function takesThinSnapshots({ snapshots, storageOptions }: KindContext): boolean {
  const keyBytes = (snapshots.list()[0]?.namedKeys ?? 0) * KEY_ROW_BYTES;
  return snapshots.thin.list().length > 0 || keyBytes > SNAPSHOT_KEYS_SHARE_MAX * storageOptions.snapshotIntervalBytes;
}

/** The expected size of the next periodic snapshot. */
export function nextSnapshotBytes(context: KindContext): number {
  const [newest] = allSnapshots(context.snapshots);
  if (newest === undefined) return 0;
  return takesThinSnapshots(context) ? newest.bytes - newest.namedKeys * KEY_ROW_BYTES : newest.bytes;
}

/**
 * Whether the archive, instead of a local complete snapshot, is the second copy of the named keys. The log is then
 * compacted up to thin snapshots, so its size does not depend on the number of keys.
 */
export function reliesOnArchive({ archive, storageOptions }: Pick<PartitionContext, 'archive' | 'storageOptions'>): boolean {
  return archive?.progress !== undefined && storageOptions.retention.keep !== 'everything';
}

/** The state of a node that has a thin snapshot to complete. */
export interface CompletionState {
  /** The newest thin snapshot within the log. */
  readonly thin: SnapshotInfo;
  /** The newest complete snapshot within the log. It is older than `thin`. */
  readonly complete: SnapshotInfo | undefined;
  /** The bytes of log applied since `complete` was finished or this node started. */
  readonly appliedBytes: number;
  /** The average bytes of log for each transaction that this node has applied since it started, or 0. */
  readonly transactionBytes: number;
  /** See `FollowerHold`. */
  readonly isHeld: boolean;
  /** Whether the archive has been unrestorable for so long that followers must help. */
  readonly isOverdue: boolean;
}

/**
 * Whether the node needs a newer complete snapshot. The key index can be rebuilt from a complete snapshot and the log
 * after it, so periodic ones are needed only if compaction waits for them, or for the archive, where they bound the
 * time of a restore. The leader uploads those.
 * One is due when the log has grown by the size of the previous one, which keeps the cost proportional to the log.
 */
export function isCompletionDue(context: CompletionContext, state: CompletionState): boolean {
  const { storage, storageOptions, archive, replica } = context;
  const isUploader = archive?.progress !== undefined && replica()?.status().role === 'leader';
  if (reliesOnArchive(context))
    return ((isUploader || state.isOverdue) && isUploadDue(context, state)) || (state.isHeld && isHoldTooLarge(context, state));
  const isPeriodic = isUploader || storageOptions.retention.keep !== 'everything';
  if (state.complete === undefined) return isPeriodic || storage.base.index > 0;
  return isPeriodic && logBytesAfterComplete(context, state) >= state.complete.bytes;
}

/** The log since the previous snapshot may have been compacted, so its size is estimated from the offsets. */
function isUploadDue({ archive, snapshots }: CompletionContext, { thin, complete, transactionBytes }: CompletionState): boolean {
  const archived = archive?.progress?.newestSnapshot;
  if (archived === undefined) return false;
  // The chunks of an unrestorable archive may start after a local snapshot that precedes the log.
  const local = archive?.progress?.isRestorable === true ? snapshots.list()[0] : complete;
  const previous = archived === 'none' || (local?.index ?? 0) > archived.index ? local : archived;
  return previous === undefined || (thin.nextOffset - previous.nextOffset) * transactionBytes >= previous.bytes;
}

/** A follower that never catches up holds no more log than a node without an archive would keep. */
function isHoldTooLarge(context: CompletionContext, state: CompletionState): boolean {
  const previous = state.complete ?? context.archive?.progress?.newestSnapshot;
  return typeof previous === 'object' && logBytesAfterComplete(context, state) >= previous.bytes;
}

/** Without a complete snapshot, this counts the whole local log. */
function logBytesAfterComplete({ storage }: CompletionContext, { complete, appliedBytes }: CompletionState): number {
  // Sealed segments account for the log from before the last restart.
  let sealedBytes = 0;
  for (const { lastIndex, bytes } of storage.sealedSegments()) if (lastIndex > (complete?.index ?? 0)) sealedBytes += bytes;
  return complete === undefined ? sealedBytes : Math.max(appliedBytes, sealedBytes);
}
