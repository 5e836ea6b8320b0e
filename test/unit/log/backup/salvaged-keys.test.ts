// The keys of a stopped node are read from its tiers and levels.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { salvagedKeys } from '../../../../log/backup/salvaged-keys.ts';
import { pathOf } from '../../../../log/keys/run-file.ts';
import { keysOf, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, sortedById } from '../../../support/key-runs.ts';
import { damage, rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { levelsOf, loadKeys, openLeveled, settle, watchRuns } from '../keys/leveled-index.ts';
import { bindingAt, transferOf } from '../keys/transfers.ts';

const KEYS = hashedKeys(1, 100);
const WANTED = { path: '/data', partition: 1, throughOffset: 100 };

async function stoppedNode(): Promise<{ disk: MemoryDisk; runs: string[] }> {
  const disk = new MemoryDisk();
  for (const path of ['/data', '/data/key-index']) await disk.makeDirectory(path);
  const index = await openLeveled(disk, { path: '/data/key-index/runs' });
  await loadKeys(index, KEYS.slice(0, 70));
  await index.put(1, packKeys(KEYS.slice(70, 90)), 90);
  await index.put(1, packKeys(KEYS.slice(90)), 100);
  await settle(index);
  assert.deepEqual(levelsOf(index), [0, 1, 2]);
  await index.close();
  return { disk, runs: index.partition(1).runs.map(({ file }) => pathOf(file.location)) };
}

test('all keys are read in order, with one open file for each level', async () => {
  const counts: number[] = [];
  const disk = watchRuns((await stoppedNode()).disk.mount(), (): number => counts.push(disk.openRuns));
  assert.deepEqual(await keysOf(salvagedKeys({ ...WANTED, disk })), sortedById(KEYS));
  assert.deepEqual([Math.max(...counts), disk.openRuns], [3, 0]);
});

test('corrupt summaries cost no key, and are not modified', async () => {
  const { disk, runs } = await stoppedNode();
  for (const run of runs) damage(disk, run, (bytes) => bytes.fill(0, 4096));
  const { calls } = disk;
  assert.deepEqual([await keysOf(salvagedKeys({ ...WANTED, disk })), disk.calls], [sortedById(KEYS), calls]);
});

test('a corrupt block or a missing file is detected in every run', async () => {
  const node = await stoppedNode();
  for (const run of node.runs) {
    const disk = node.disk.clone();
    damage(disk, run, (bytes) => bytes.fill(0, 0, 16));
    await rejectsWith(keysOf(salvagedKeys({ ...WANTED, disk })), 'CORRUPT');
    disk.plant(run, undefined);
    await rejectsWith(keysOf(salvagedKeys({ ...WANTED, disk })), 'CORRUPT');
  }
});

test('the keys before a gap are read, and those within it are reported as missing', async () => {
  const { disk } = await stoppedNode();
  const index = await openLeveled(disk, { path: '/data/key-index/runs' });
  await transferOf(index).skipTo(bindingAt(120));
  await index.close();
  assert.deepEqual(await keysOf(salvagedKeys({ ...WANTED, disk })), sortedById(KEYS));
  await assert.rejects(keysOf(salvagedKeys({ ...WANTED, disk, throughOffset: 101 })), /the keys of offsets 101 to 120/);
});
