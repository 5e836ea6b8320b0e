// The builds of a view while its instances disagree about which one is in progress.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Store } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { Builds } from '#client-sdk/dist/src/derive/view/builds.js';
import { withNewBuild } from '#client-sdk/dist/src/derive/view/worker.js';

type Table = MemoryTable<number>;

/**
 * The namespace is missing on every read and reappears afterwards: a stale instance writes to it, and others drop it.
 */
function comingAndGoing(store: Store<Table>, space: string): Store<Table> {
  return {
    write: (name, run) => store.write(name, run),
    spaces: (prefix) => store.spaces(prefix),
    drop: (name) => store.drop(name),
    isTransient: (error) => store.isTransient(error),
    read: async (name, run) => {
      if (name === space) await store.drop(space);
      try {
        return await store.read(name, run);
      } finally {
        if (name === space) await store.write(space, async () => undefined);
      }
    },
  };
}

async function buildsIn(store: Store<Table>): Promise<Builds<Table>> {
  const builds = new Builds({ store, name: 'sums', types: undefined });
  await builds.change(withNewBuild, new AbortController().signal);
  await store.write('sums_2', async () => undefined);
  return builds;
}

test('a replaced build that disappears and reappears is treated as missing', async () => {
  const builds = await buildsIn(comingAndGoing(memoryStore<number>(), 'sums_2'));
  await builds.change(withNewBuild, new AbortController().signal);
  assert.deepEqual(await builds.statusOf(2, 'the view sums'), { progress: undefined, failure: undefined });
});

test('a failure to read the build in progress is reported', async () => {
  const builds = await buildsIn(comingAndGoing(memoryStore<number>(), 'sums_2'));
  await assert.rejects(builds.statusOf(2, 'the view sums'), /there is no space sums_2/);
});
