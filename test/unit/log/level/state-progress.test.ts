// The progress of a state store can be read without modifying its directory, even after a kill.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openLevelStateStore } from '../../../../log/level/level-state-store.ts';
import { readStateProgress } from '../../../../log/level/state-progress.ts';
import { until } from '../../../support/until.ts';

async function contentsOf(directory: string): Promise<Map<string, string>> {
  const names = (await readdir(directory)).sort();
  return new Map(await Promise.all(names.map(async (name) => [name, (await readFile(join(directory, name))).toString('hex')] as const)));
}

test('the progress of each partition is read from a store that was not closed, and no file of it changes', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-state-'));
  try {
    const store = await openLevelStateStore(join(directory, 'running'));
    const changes = [{ key: Buffer.from('k'), value: Buffer.alloc(100_000, 'v') }];
    for (let index = 1; index <= 80; index++) await store.apply(1, changes, { index, offset: index - 1 });
    await store.apply(3, [], { index: 7, offset: 5 });
    // LevelDB converts a full log into a table in the background, and then deletes it. A copy must not overlap that.
    await until(() => readdirSync(join(directory, 'running')).filter((name) => name.endsWith('.log')).length === 1);
    const killed = join(directory, 'killed');
    await cp(join(directory, 'running'), killed, { recursive: true });
    await store.close();
    const before = await contentsOf(killed);
    assert.ok(
      [...before.keys()].some((name) => name.endsWith('.ldb')),
      'there are tables',
    );
    const progress = await readStateProgress(killed, join(directory, 'scratch'));
    assert.deepEqual(
      [...progress],
      [
        [1, { index: 80, offset: 79, binding: undefined }],
        [3, { index: 7, offset: 5, binding: undefined }],
      ],
    );
    assert.deepEqual(await contentsOf(killed), before);
    assert.equal((await readStateProgress(join(directory, 'none'), join(directory, 'other'))).size, 0);
  } finally {
    await rm(directory, { recursive: true });
  }
});

test('a binding is stored with the progress, outside the pairs, until the partition is cleared', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-state-'));
  t.after(() => rm(directory, { recursive: true }));
  const progress = { index: 7, offset: 5 };
  const binding = { ...progress, cluster: 'ab'.repeat(32), digest: new Uint8Array(32).fill(9) };
  const store = await openLevelStateStore(join(directory, 'state'));
  for (const partition of [1, 2]) await store.apply(partition, [], progress, binding);
  const view = await store.view(1);
  assert.deepEqual(await view.range({ from: new Uint8Array(0), to: undefined, limit: 9, bytesMax: 999 }), []);
  await view.close();
  await store.clear(2);
  assert.equal(await store.binding(2), undefined);
  await store.close();
  const found = await readStateProgress(join(directory, 'state'), join(directory, 'scratch'));
  assert.deepEqual([...found], [[1, { ...progress, binding }]]);
});
