// Decides when a periodic snapshot is thin, and when a thin one must be completed (docs/internals/storage.md,
// "Snapshots"). snapshot-taker.ts and snapshot-completer.ts write the files.

import { allSnapshots } from '../../ports/snapshot-store.ts';
import { KEY_ROW_BYTES } from '../../vocabulary/key-rows.ts';
import { SNAPSHOT_KEYS_SHARE_MAX } from '../../vocabulary/limits.ts';
import type { SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';

/**
 * Whether there are too many named keys to copy at every snapshot-point. Once true, it stays true, because keys are
 * never deleted.
 */
export function takesThinSnapshots({ isFinalized, snapshots, storageOptions }: PartitionContext): boolean {
  if (isFinalized?.() === false) return false;
  const keyBytes = (snapshots.list()[0]?.namedKeys ?? 0) * KEY_ROW_BYTES;
  return snapshots.thin.list().length > 0 || keyBytes > SNAPSHOT_KEYS_SHARE_MAX * storageOptions.snapshotIntervalBytes;
}

/** The expected size of the next periodic snapshot. */
export function nextSnapshotBytes(context: PartitionContext): number {
  const [newest] = allSnapshots(context.snapshots);
  if (newest === undefined) return 0;
  return takesThinSnapshots(context) ? newest.bytes - newest.namedKeys * KEY_ROW_BYTES : newest.bytes;
}

/**
 * Whether the node needs a newer complete snapshot than `complete`, the newest one within the log. The key index can be
 * rebuilt from a complete snapshot and the log after it, so periodic ones are needed only if retention deletes the log,
 * or for the archive, where they bound the time of a restore. The leader uploads those.
 * One is due when the log has grown by the size of `complete`, which keeps the cost proportional to the log.
 * `appliedBytes` counts the bytes of log applied since `complete` was finished or this node started.
 */
export function isCompletionDue(
  { storage, storageOptions, archive, replica }: PartitionContext,
  complete: SnapshotInfo | undefined,
  appliedBytes: number,
): boolean {
  const isUploader = archive?.progress !== undefined && replica()?.status().role === 'leader';
  const isPeriodic = isUploader || storageOptions.retention.keep !== 'everything';
  if (complete === undefined) return isPeriodic || storage.base.index > 0;
  if (!isPeriodic) return false;
  // Sealed segments account for the log from before the last restart.
  let sealedBytes = 0;
  for (const { lastIndex, bytes } of storage.sealedSegments()) if (lastIndex > complete.index) sealedBytes += bytes;
  return Math.max(appliedBytes, sealedBytes) >= complete.bytes;
}
