// Downloads one snapshot from a peer or the archive, resuming an earlier partial download. The result is verified and
// durable. The callers decide which snapshot to fetch and how to use it.

import type { ArchivedSnapshot } from '../../ports/archive.ts';
import { skipBytes } from '../../ports/skip-bytes.ts';
import { storeOf } from '../../ports/snapshot-store.ts';
import { SNAPSHOT_FETCH_BYTES } from '../../vocabulary/limits.ts';
import type { NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';

/** Both get the bytes that are stored so far, and may throw to end the download. */
interface DownloadChecks {
  onStart(received: number): void;
  onProgress(received: number): void;
}

/**
 * Fetches a snapshot that `from` has listed. Rejects if the peer is unreachable or the data does not match `info`, and
 * with `ClosedError` if the partition closes.
 */
export async function fetchSnapshot(
  context: PartitionContext,
  from: NodeId,
  info: SnapshotInfo,
  checks?: DownloadChecks,
): Promise<SnapshotInfo> {
  const { partition, snapshots, peerRequests, closableTimers, space } = context;
  const receiver = await storeOf(snapshots, info).receive(info);
  try {
    let position = receiver.received;
    checks?.onStart(position);
    while (position < info.bytes) {
      const length = Math.min(SNAPSHOT_FETCH_BYTES, info.bytes - position);
      const bytes = await peerRequests.snapshotBytes(from, {
        partition,
        index: info.index,
        position,
        length,
        ...(info.isThin && { isThin: true }),
      });
      closableTimers.check();
      if (bytes.length === 0 || bytes.length > length)
        throw new Error(`${from} sent ${bytes.length} bytes of its snapshot, but ${length} were requested`);
      await receiver.write(position, bytes);
      space.wrote(bytes.length);
      position += bytes.length;
      checks?.onProgress(position);
    }
    return await receiver.finish();
  } finally {
    await receiver.close();
  }
}

/** Like `fetchSnapshot`, for a snapshot in the archive. */
export async function fetchArchivedSnapshot(context: PartitionContext, snapshot: ArchivedSnapshot): Promise<SnapshotInfo> {
  const { snapshots, closableTimers, space } = context;
  const receiver = await snapshots.receive(snapshot.info);
  try {
    let position = receiver.received;
    for await (const bytes of skipBytes(snapshot.bytes(), position)) {
      closableTimers.check();
      if (bytes.length > 0) await receiver.write(position, bytes);
      space.wrote(bytes.length);
      position += bytes.length;
    }
    return await receiver.finish();
  } finally {
    await receiver.close();
  }
}
