// Reads the applied position and the binding of a stopped node's state without modifying its directory.

import type { Binding } from '../../consensus/ports/binding.ts';
import type { StateProgress, StateStore } from '../../consensus/ports/state-store.ts';
import { PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { hasCode } from '../format/errors.ts';
import { openLevelStateStore } from './level-state-store.ts';
import { createScratchCopy } from './scratch-copy.ts';

/**
 * Returns the progress of each partition with stored state. `path` is the state store. `scratch` is an absolute path
 * that must not exist yet, and that the caller deletes afterwards. Throws the same errors as `openLevelStateStore`.
 */
export function readStateProgress(path: string, scratch: string): Promise<ReadonlyMap<number, StateProgress>> {
  return readPartitions({ path, scratch }, async (store, partition) => {
    const progress = await store.progress(partition);
    return progress.index > 0 ? progress : undefined;
  });
}

/** Like `readStateProgress`, for the bindings. */
export function readStateBindings(path: string, scratch: string): Promise<ReadonlyMap<number, Binding>> {
  return readPartitions({ path, scratch }, (store, partition) => store.binding(partition));
}

async function readPartitions<T>(
  { path, scratch }: { readonly path: string; readonly scratch: string },
  read: (store: StateStore, partition: number) => Promise<T | undefined>,
): Promise<ReadonlyMap<number, T>> {
  const found = new Map<number, T>();
  try {
    await createScratchCopy(path, scratch);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return found;
    throw error;
  }
  const store = await openLevelStateStore(scratch);
  try {
    for (let partition = 1; partition <= PARTITIONS_MAX; partition++) {
      const value = await read(store, partition);
      if (value !== undefined) found.set(partition, value);
    }
  } finally {
    await store.close();
  }
  return found;
}
