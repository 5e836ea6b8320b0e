// Reads the applied position and the binding of a stopped node's state without modifying its directory.

import type { BoundProgress } from '../../consensus/ports/state-store.ts';
import { PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { hasCode } from '../format/errors.ts';
import { openLevelStateStore } from './level-state-store.ts';
import { createScratchCopy } from './scratch-copy.ts';

/**
 * Returns the progress of each partition with stored state. `path` is the state store. `scratch` is an absolute path
 * that must not exist yet, and that the caller deletes afterwards. Throws the same errors as `openLevelStateStore`.
 */
export async function readStateProgress(path: string, scratch: string): Promise<ReadonlyMap<number, BoundProgress>> {
  const found = new Map<number, BoundProgress>();
  try {
    await createScratchCopy(path, scratch);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return found;
    throw error;
  }
  const store = await openLevelStateStore(scratch);
  try {
    for (let partition = 1; partition <= PARTITIONS_MAX; partition++) {
      const progress = await store.progress(partition);
      if (progress.index > 0) found.set(partition, { ...progress, binding: await store.binding(partition) });
    }
  } finally {
    await store.close();
  }
  return found;
}
