// Repeats a request that has not completed in time, and takes the first response. A hung connection then delays the
// archive by seconds instead of the store's timeout. All hedged requests are idempotent.
import type { Timers } from '../../../consensus/ports/timers.ts';
import type { Archive, ArchivedPartition } from '../archive-types.ts';

const HEDGE_MS = 2_500;

/** One partition of an archive, and what it needs of the archive's identity. */
export interface WatchedPartition extends ArchivedPartition, Pick<Archive, 'checkIdentity'> {
  /** The last entry that is read from earlier archives, or 0. */
  readonly earlierIndex: number;
}

/** Snapshots and ranges of listings are not hedged, because no deadline depends on them. */
export function hedgedPartition(archive: Archive, partition: number, timers: Timers): WatchedPartition {
  const inner = archive.partition(partition);
  return {
    partition,
    earlierIndex: archive.identity.earlier[0]?.through[partition - 1]?.index ?? 0,
    checkIdentity: hedged(() => archive.checkIdentity(), timers),
    lastChunkNumber: hedged(() => inner.lastChunkNumber(), timers),
    chunkHead: hedged(inner.chunkHead.bind(inner), timers),
    chunk: hedged(inner.chunk.bind(inner), timers),
    createChunk: hedged(inner.createChunk.bind(inner), timers),
    missingChunks: inner.missingChunks.bind(inner),
    snapshotIndexes: inner.snapshotIndexes.bind(inner),
    createSnapshot: inner.createSnapshot.bind(inner),
    snapshotInfo: inner.snapshotInfo.bind(inner),
    snapshotBytes: inner.snapshotBytes.bind(inner),
  };
}

/** The delay grows to twice the last response time, so that a store that is merely slow does not get twice the load. */
function hedged<Arguments extends unknown[], T>(
  request: (...args: Arguments) => Promise<T>,
  timers: Timers,
): (...args: Arguments) => Promise<T> {
  let lastMs = 0;
  return async (...args) => {
    const attempt = async () => {
      const startedAt = timers.monotonic();
      return { value: await request(...args), ms: timers.monotonic() - startedAt };
    };
    let cancel = (): void => undefined;
    const second = new Promise<void>((resolve) => {
      cancel = timers.after(Math.max(HEDGE_MS, 2 * lastMs), resolve);
    }).then(attempt);
    const { value, ms } = await Promise.race([attempt(), second]).finally(cancel);
    lastMs = ms;
    return value;
  };
}
