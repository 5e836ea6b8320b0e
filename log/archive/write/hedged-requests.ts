// Repeats a request that has not completed in time, and takes the first response. A hung connection then delays the
// archive by seconds instead of the store's timeout. All hedged requests are idempotent.
import type { Timers } from '../../../consensus/ports/timers.ts';
import type { Entry } from '../../../consensus/vocabulary/types.ts';
import type { Archive, ArchivedPartition } from '../archive-types.ts';

const HEDGE_MS = 2_500;
/** An upload of this size may be slow because of the link, which a second upload would only share. */
const LARGE_BYTES = 128 * 1024;
/** A large upload has this long, or four times the duration of the previous one, which may have had half its size. */
const LARGE_HEDGE = { msMin: 5_000, factor: 4 };

/** One partition of an archive, and what it needs of the archive's identity. */
export interface WatchedPartition extends ArchivedPartition, Pick<Archive, 'checkIdentity' | 'raiseFormat'> {
  /** The last entry that is read from the archive from which the cluster was restored, or 0. */
  readonly earlierIndex: number;
  /** Whether a large chunk is being uploaded, and is not overdue. */
  isUploading(): boolean;
}

/** Snapshots, repairs and ranges of listings are not hedged, because no deadline depends on them. */
export function hedgedPartition(archive: Archive, partition: number, timers: Timers): WatchedPartition {
  const inner = archive.partition(partition);
  const { cluster, earlier } = archive.identity;
  const createSmall = hedged(inner.createChunk.bind(inner), timers);
  const createLarge = hedged(inner.createChunk.bind(inner), timers, LARGE_HEDGE);
  const isLarge = (entries: readonly Entry[]): boolean => entries.reduce((sum, { payload }) => sum + payload.length, 0) >= LARGE_BYTES;
  return {
    partition,
    packs: inner.packs,
    balances: inner.balances,
    earlierIndex: earlier.find((source) => source.cluster !== cluster)?.through[partition - 1]?.index ?? 0,
    isUploading: createLarge.isWaiting,
    checkIdentity: hedged(() => archive.checkIdentity(), timers),
    raiseFormat: (format) => archive.raiseFormat(format),
    lastChunkNumber: hedged(inner.lastChunkNumber.bind(inner), timers),
    chunkHead: hedged(inner.chunkHead.bind(inner), timers),
    chunk: hedged(inner.chunk.bind(inner), timers),
    createChunk: (number, entries) => (isLarge(entries) ? createLarge : createSmall)(number, entries),
    replaceChunk: inner.replaceChunk.bind(inner),
    missingChunks: inner.missingChunks.bind(inner),
    snapshotIndexes: inner.snapshotIndexes.bind(inner),
    createSnapshot: inner.createSnapshot.bind(inner),
    snapshotInfo: inner.snapshotInfo.bind(inner),
    snapshotBytes: inner.snapshotBytes.bind(inner),
    goalOffset: inner.goalOffset.bind(inner),
    lostThrough: inner.lostThrough.bind(inner),
    recordLoss: inner.recordLoss.bind(inner),
    createGoal: inner.createGoal.bind(inner),
  };
}

/**
 * The delay grows with the last response time, so that a store that is merely slow does not get twice the load.
 * `isWaiting` returns whether a request is within its delay.
 */
function hedged<Arguments extends unknown[], T>(
  request: (...args: Arguments) => Promise<T>,
  timers: Timers,
  { msMin, factor } = { msMin: HEDGE_MS, factor: 2 },
): ((...args: Arguments) => Promise<T>) & { isWaiting(): boolean } {
  let lastMs = 0;
  let waitingUntil = Number.NEGATIVE_INFINITY;
  const send = async (...args: Arguments): Promise<T> => {
    const attempt = async () => {
      const startedAt = timers.monotonic();
      return { value: await request(...args), ms: timers.monotonic() - startedAt };
    };
    const delayMs = Math.max(msMin, factor * lastMs);
    waitingUntil = timers.monotonic() + delayMs;
    let cancel = (): void => undefined;
    const second = new Promise<void>((resolve) => {
      cancel = timers.after(delayMs, resolve);
    }).then(attempt);
    try {
      const { value, ms } = await Promise.race([attempt(), second]);
      lastMs = ms;
      return value;
    } finally {
      cancel();
      waitingUntil = Number.NEGATIVE_INFINITY;
    }
  };
  return Object.assign(send, { isWaiting: () => timers.monotonic() < waitingUntil });
}
