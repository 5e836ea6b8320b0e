// Decides from its archive whether a restored cluster has written anything that abandoning it would lose.
import { isResumeKey } from '@ledgerline/client/internal';
import { type BatchRow, batchRows } from '../../../consensus/vocabulary/batch.ts';
import { postedOf } from '../../../consensus/vocabulary/posted.ts';
import type { Archive } from '../../../log/archive/archive-types.ts';
import { entryAtOffset } from '../../../log/archive/entry-run.ts';
import { ChunkWalk } from '../../../log/archive/restore/chunk-walk.ts';
import { lastOffsetsOf } from './replacement.ts';

/** `restored` has the last restored offset of each partition. A gap after it counts as a write. */
export async function hasOwnWrites(archive: Archive, restored: readonly number[]): Promise<boolean> {
  for (const [at, last] of (await lastOffsetsOf(archive)).entries()) {
    let next = (restored[at] ?? 0) + 1;
    if (last < next) continue;
    const walk = await ChunkWalk.open(archive, at + 1);
    const found = await walk.runWith({ offset: next });
    const first = found && entryAtOffset(found.run, next);
    if (first === undefined) return true;
    for await (const { type, payload, count, firstOffset, timestamp } of walk.entriesAfter({ index: first.index - 1 })) {
      if (firstOffset > next) return true;
      const rows = type === 'batch' ? batchRows(payload, count).slice(next - firstOffset) : [];
      if (!rows.every((row) => isResumption(row) || isExpiry(row, timestamp))) return true;
      next = firstOffset + count;
    }
  }
  return false;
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
    posted.mutations().every(({ kind }) => kind === 'change' || kind === 'revision')
  );
}
