// Downloads one snapshot from a peer or the archive, resuming an earlier partial download. The result is verified and
// durable. The callers decide which snapshot to fetch and how to use it.

import type { ArchivedSnapshot } from '../../ports/archive.ts';
import { skipBytes } from '../../ports/skip-bytes.ts';
import { SNAPSHOT_FETCH_BYTES, SNAPSHOT_LARGE_BYTES } from '../../vocabulary/limits.ts';
import type { NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';

/**
 * Fetches a snapshot that `from` has listed. Rejects if the peer is unreachable or the data does not match `info`, and
 * with `ClosedError` if the partition closes.
 */
export async function fetchSnapshot(
  context: PartitionContext,
  from: NodeId,
  info: SnapshotInfo,
  onProgress?: (received: number) => void,
): Promise<SnapshotInfo> {
  const { partition, snapshots, peerRequests, closableTimers, space } = context;
  const receiver = await snapshots.receive(info);
  try {
    let position = receiver.received;
    checkSpace(context, info.bytes - position);
    while (position < info.bytes) {
      const length = Math.min(SNAPSHOT_FETCH_BYTES, info.bytes - position);
      const bytes = await peerRequests.snapshotBytes(from, { partition, index: info.index, position, length });
      closableTimers.check();
      if (bytes.length === 0 || bytes.length > length)
        throw new Error(`${from} sent ${bytes.length} bytes of its snapshot, but ${length} were requested`);
      await receiver.write(position, bytes);
      space.wrote(bytes.length);
      position += bytes.length;
      onProgress?.(position);
    }
    return await receiver.finish();
  } finally {
    await receiver.close();
  }
}

/** A download that cannot finish would fill the disk for the other partitions too. */
function checkSpace({ space }: PartitionContext, bytes: number): void {
  if (bytes <= SNAPSHOT_LARGE_BYTES) return;
  const release = space.setAside(bytes);
  if (release === undefined) throw new Error(`not enough free disk space for the remaining ${bytes} bytes of the snapshot`);
  release();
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
