// Finds the archived snapshot from which a node rebuilds its key index.

import type { ArchivedSnapshot } from '../../../consensus/ports/archive.ts';
import { unavailableError } from '../archive-errors.ts';
import type { ArchivedPartition } from '../archive-types.ts';
import { ignoreUnusable } from '../derived-objects.ts';

/** See `ArchivedHistory.newestSnapshotUpTo`. Rejects with `ArchiveError`. */
export async function findSnapshot(partition: ArchivedPartition, indexMax: number): Promise<ArchivedSnapshot | undefined> {
  for await (const index of partition.snapshotIndexes(indexMax)) {
    const info = await partition.snapshotInfo(index).catch(ignoreUnusable);
    if (info === undefined) continue;
    return {
      info,
      async *bytes() {
        try {
          yield* partition.snapshotBytes(info);
        } catch (error) {
          throw unavailableError(error);
        }
      },
    };
  }
  return undefined;
}
