// The archive as the last source of a repair, for entries that the peers have compacted. It is not trusted, and a
// failure counts as having no entries, so that the store can never keep a node from leading.
import { ArchiveUnavailableError, LostHistoryError, NotArchivedError, type PartitionArchive } from '../../ports/archive.ts';
import type { EntryRange } from '../../ports/partition-storage.ts';
import { allSnapshots } from '../../ports/snapshot-store.ts';
import type { EntryBody } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';

/** A slower read continues in the background, and the next attempt finds its chunk in the cache. */
const READ_WAIT_MS = 1_000;

export type ArchiveContext = Pick<PartitionContext, 'archive' | 'snapshots' | 'closableTimers'>;

/** Returns a prefix of the range, which may be empty, or `unavailable` if the archive may supply it later. */
export async function archivedEntries(context: ArchiveContext, range: EntryRange): Promise<readonly EntryBody[] | 'unavailable'> {
  const { archive, snapshots, closableTimers } = context;
  if (archive === undefined) return [];
  // Later entries may be uncommitted. If the peers have compacted them, a snapshot replaces them. The archive is read
  // once a snapshot covers them, so they are not lost if it may have them.
  if (allSnapshots(snapshots).every(({ index }) => index < range.from)) return endsBefore(archive, range.from) ? [] : 'unavailable';
  const read = archive.history.read(range).catch((error: unknown) => {
    if (!(error instanceof ArchiveUnavailableError)) throw error;
    return isAbsent(error, archive, range.from) ? [] : ('unavailable' as const);
  });
  return (await closableTimers.within(read, READ_WAIT_MS)) ?? 'unavailable';
}

/** Whether a failed read shows that the archive lacks the entry: it starts after it, has lost it, or ends before it. */
function isAbsent(error: ArchiveUnavailableError, archive: PartitionArchive, index: number): boolean {
  if (error instanceof LostHistoryError || error instanceof NotArchivedError || error.failureCode === 'GAP') return true;
  return archive.progress !== undefined && endsBefore(archive, index);
}

/** Whether the archive is known to end before an entry that this node has logged. */
function endsBefore({ progress }: PartitionArchive, index: number): boolean {
  if (progress === undefined) return true;
  if (progress.archivedIndex >= index) return false;
  // During an outage, the known end may be outdated.
  const { offset, failure } = progress.status();
  return offset !== undefined && failure?.code !== 'STORE';
}
