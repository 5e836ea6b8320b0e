// Rereads the newest complete snapshot in the background while thin snapshots are in use. That snapshot is then the
// backup copy of the named keys, but startup does not read it and no periodic snapshot replaces it, so corruption would
// go unnoticed. After a restart, a round resumes at the record that it had reached.
import type { ScrubPosition } from '../../ports/scrub-position.ts';
import { SCRUB_ROUND_MS, SCRUB_STEP_MS } from '../../vocabulary/limits.ts';
import type { PartitionContext } from '../background/context.ts';

/** Runs until `context.closableTimers` closes. Calls `onDamage` after a corrupt snapshot was quarantined. */
export async function scrubSnapshots(context: PartitionContext, onDamage: () => void): Promise<void> {
  const { partition, snapshots, storageOptions, closableTimers, observe } = context;
  if (storageOptions.scrubBytesPerSecond === 0) return;
  const position = context.scrubPosition?.(partition, 'snapshot');
  for (await closableTimers.wait(SCRUB_STEP_MS); !closableTimers.isClosed; await closableTimers.wait(SCRUB_STEP_MS)) {
    const index = snapshots.list()[0]?.index;
    if (index === undefined || snapshots.thin.list().length === 0) continue;
    const why = await findDamage(context, index, position);
    if (position !== undefined && !closableTimers.isClosed) await position.clear();
    if (why === undefined) await closableTimers.wait(storageOptions.scrubRoundMs ?? SCRUB_ROUND_MS);
    else {
      observe({ kind: 'snapshot-damaged', partition, index, why });
      onDamage();
    }
  }
}

/** Stops early once a newer snapshot exists, because the open file would prevent its disk space from being freed. */
async function findDamage(
  { snapshots, storageOptions, closableTimers }: PartitionContext,
  index: number,
  position: ScrubPosition | undefined,
): Promise<string | undefined> {
  const [storedIndex, records = 0, bytes = 0] = position === undefined ? [] : await position.read();
  const skipped = storedIndex === index ? { records, bytes } : undefined;
  const verified = { records: 0, bytes: 0, ...skipped };
  try {
    for await (const record of snapshots.read(index, skipped)) {
      const pauseMs = Math.ceil((record.bytes.length * 1000) / storageOptions.scrubBytesPerSecond);
      await closableTimers.wait(pauseMs);
      if (closableTimers.isClosed || snapshots.list()[0]?.index !== index) break;
      verified.records++;
      verified.bytes += record.bytes.length;
      await position?.advance([index, verified.records, verified.bytes], pauseMs);
    }
    return undefined;
  } catch {
    // Other failures, such as a snapshot that was removed meanwhile, are left to the next round.
    return snapshots.damaged().find((damaged) => damaged.index === index)?.why;
  }
}
