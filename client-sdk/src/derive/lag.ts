// Compares the stored checkpoints of a view or consumer with the end of the log.
import type { CallOptions } from '../api/api.ts';
import type { FollowStatus, PartitionLag } from '../api/api-derive.ts';
import type { LedgerReader } from '../read/ledger-reader.ts';
import { readPosition } from '../read/read-position.ts';

/** `checkpoints` maps each partition to its stored offset. */
export async function measureLag(
  ledger: Pick<LedgerReader, 'committedOffset' | 'get'>,
  checkpoints: ReadonlyMap<number, number>,
  options: CallOptions,
): Promise<Omit<FollowStatus, 'state'>> {
  const measure = async ([partition, checkpoint]: readonly [number, number]): Promise<PartitionLag> => {
    const committed = await ledger.committedOffset({ partition, ...options });
    if (committed <= checkpoint) return { partition, checkpoint, committed, lag: 0, lagMs: 0 };
    const { timestamp } = await readPosition(ledger, checkpoint + 1, { partition, ...options });
    const lagMs = timestamp === undefined ? undefined : Math.max(0, Date.now() - timestamp);
    return { partition, checkpoint, committed, lag: committed - checkpoint, lagMs };
  };
  const partitions = await Promise.all([...checkpoints].map(measure));
  return { lag: partitions.reduce((sum, { lag }) => sum + lag, 0), partitions };
}
