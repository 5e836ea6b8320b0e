// Decides from its archive whether a restored cluster has written anything that abandoning it would lose.
import { isResumeKey } from '@ledgerline/client/internal';
import { type BatchRow, batchRows } from '../../consensus/vocabulary/batch.ts';
import { postedOf } from '../../consensus/vocabulary/posted.ts';
import type { Archive } from '../../log/archive/archive-types.ts';
import { entryAtOffset } from '../../log/archive/entry-run.ts';
import { ChunkWalk } from '../../log/archive/restore/chunk-walk.ts';
import { lastOffsetsOf } from './fence.ts';

/** Reads the log after the restore from `source`, a cluster id. A gap counts as a write. */
export async function hasOwnWrites(archive: Archive, source: string): Promise<boolean> {
  const { earlier, ancestry } = archive.identity;
  const lastIndexes = ancestry?.find(({ cluster }) => cluster === source)?.lastIndexes;
  // A cluster that 0.6.0 has restored has no ancestry.
  const restoredOffsets = earlier.find(({ cluster }) => cluster === source)?.restoredOffsets;
  for (const [at, last] of (await lastOffsetsOf(archive)).entries()) {
    const restored = restoredOffsets?.[at] ?? 0;
    if (last <= restored) continue;
    const walk = await ChunkWalk.open(archive, at + 1);
    let previous = lastIndexes?.[at] ?? (await indexBefore(walk, restored + 1));
    if (previous === undefined) return true;
    for await (const { index, type, payload, count, timestamp } of walk.entriesAfter({ index: previous })) {
      if (index !== ++previous) return true;
      if (type === 'batch' && !batchRows(payload, count).every((row) => isResumption(row) || isExpiry(row, timestamp))) return true;
    }
  }
  return false;
}

/** The index before the entry with this offset, or `undefined` if the archive starts later. */
async function indexBefore(walk: ChunkWalk, offset: number): Promise<number | undefined> {
  const found = await walk.runWith({ offset });
  const entry = found && entryAtOffset(found.run, offset);
  return entry && entry.index - 1;
}

function isResumption(row: BatchRow): boolean {
  return row.isVoid && isResumeKey(Buffer.from(postedOf(row).label().key.bytes).toString());
}

/** Whether the transaction only ends holds that are due, which the old cluster then does by itself. */
function isExpiry(row: BatchRow, timestamp: number): boolean {
  if (!row.hasEffects || row.hasDeltas) return false;
  const posted = postedOf(row);
  const { holds } = posted.decodeOutcome();
  return (
    holds.length > 0 &&
    holds.every(
      ({ state, expiresAt }) => (state === 'expired' || state === 'released') && expiresAt !== undefined && expiresAt <= timestamp,
    ) &&
    posted.mutations().every(({ kind }) => kind === 'change' || kind === 'revision' || kind === 'counts')
  );
}
