// A save never deletes history: after the cluster has compacted past the backup, every generation stays restorable.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { earlierGenerations, findBackup, gapsBetween } from '../../../../log/backup/generations.ts';
import { checkBackupFile } from '../../../../log/backup/reading.ts';
import type { SaveEvent } from '../../../../log/backup/saving.ts';
import { assertSameEntries, rejectsWith, seeded } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';
import { sized } from '../../../support/property-runs.ts';
import { BACKUP, entriesIn, FakeCluster, restore, save } from './fake-cluster.ts';

/** Opens a generation as an operator names it, and checks its files. */
async function generation(disk: MemoryDisk, data: string) {
  const source = (await findBackup(disk, `${BACKUP}/${data}`)) ?? assert.fail(`${data} has no manifest`);
  for (const file of source.manifest.partitions.flatMap(({ files }) => files)) await checkBackupFile(source, file);
  return source.manifest;
}

async function gaps(disk: MemoryDisk) {
  const source = (await findBackup(disk, BACKUP)) ?? assert.fail('no manifest');
  return gapsBetween([...(await earlierGenerations(source)), source.manifest]);
}

/** Commits two entries that no backup gets, and one after the snapshot. Returns the gap. */
async function compactPast(cluster: FakeCluster) {
  const fromOffset = (await cluster.goal(1)).offset + 1;
  cluster.commit([30, 40]);
  const { nextOffset } = await cluster.snapshot({ compact: true });
  cluster.commit([50]);
  return { partition: 1, fromOffset, toOffset: nextOffset - 1 };
}

test('every generation stays restorable after repeated gaps, and the gaps are known', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FakeCluster()];
  cluster.commit([10, 20]);
  const first = await save(disk, cluster);
  const expected = [await compactPast(cluster)];
  const second = await save(disk, cluster);
  expected.push(await compactPast(cluster));
  await save(disk, cluster);
  const third = await save(disk, cluster);
  for (const manifest of [first, second, third]) {
    assert.deepEqual((await generation(disk, manifest.data)).partitions, manifest.partitions);
    await restore(disk.clone(), await generation(disk, manifest.data));
  }
  assert.deepEqual(await gaps(disk), expected);
});

test('every generation keeps its link to the archive, even if the cluster no longer reports one', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FakeCluster()];
  const link = { settings: { url: 's3://bucket/ledger' }, earlier: [] };
  await compactPast(cluster);
  await save(disk, Object.assign(cluster, { archiveBefore: async () => link }));
  await compactPast(cluster);
  await save(disk, cluster);
  await save(disk, Object.assign(cluster, { archiveBefore: async () => undefined }));
  for (const data of ['data-0001', 'data-0002']) assert.deepEqual((await generation(disk, data)).archive, link);
});

test('a power cut at any step of a new generation loses nothing, and the next save completes it', async () => {
  const [before, cluster] = [new MemoryDisk(), new FakeCluster()];
  cluster.commit([10, 20]);
  await save(before, cluster);
  const gap = await compactPast(cluster);
  const begin = async () => {
    const disk = before.clone();
    return { disk, work: () => save(disk, cluster) };
  };
  for await (const { disk } of powerCuts(begin, (call) => [seeded(call)], sized({ quick: 5, full: 1 }))) {
    assertSameEntries(await entriesIn(disk, await generation(disk, 'data-0001')), cluster.log().slice(0, 2));
    const names = await disk.list(BACKUP);
    assert.ok(!names.includes('data-0002') || names.includes('manifest-0001.json'), 'a released version would delete data-0001');
    assertSameEntries(await entriesIn(disk, await save(disk, cluster)), cluster.log().slice(4));
    assertSameEntries(await entriesIn(disk, await generation(disk, 'data-0001')), cluster.log().slice(0, 2));
    assert.deepEqual(await gaps(disk), [gap]);
  }
});

test('entries of an interrupted save that no manifest named are kept, too', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FakeCluster()];
  cluster.commit([10, 20, 30]);
  cluster.answers = 2;
  await assert.rejects(save(disk, cluster), /the node is gone/);
  cluster.answers = Number.POSITIVE_INFINITY;
  await compactPast(cluster);
  await save(disk, cluster);
  const kept = await generation(disk, 'data-0001');
  assertSameEntries(await entriesIn(disk, kept), cluster.log().slice(0, 2));
  assert.equal(kept.savedAt, cluster.log()[1]?.timestamp);
});

test('a gap in one partition causes none in another that could still be continued', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FakeCluster(2)];
  cluster.commit([10]);
  cluster.commit([10], { partition: 2 });
  await cluster.snapshot({ partition: 2 });
  await save(disk, cluster);
  const gap = await compactPast(cluster);
  cluster.commit([20, 30], { partition: 2 });
  await cluster.snapshot({ partition: 2 });
  cluster.first[1] = 2;
  await save(disk, cluster);
  assertSameEntries(await entriesIn(disk, await generation(disk, 'data-0001'), 2), cluster.log(2));
  assert.deepEqual(await gaps(disk), [gap]);
});

test('a generation that a released version left without a manifest gets one', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FakeCluster()];
  cluster.commit([10, 20]);
  await save(disk, cluster);
  await compactPast(cluster);
  await save(disk, cluster);
  disk.plant(`${BACKUP}/manifest-0001.json`, undefined);
  await save(disk, cluster);
  assertSameEntries(await entriesIn(disk, await generation(disk, 'data-0001')), cluster.log().slice(0, 2));
});

test('a generation that a released version had begun to delete is kept, and does not stop later saves', async () => {
  const [before, cluster] = [new MemoryDisk(), new FakeCluster()];
  cluster.commit([10, 20]);
  await save(before, cluster);
  await compactPast(cluster);
  await save(before, cluster);
  before.plant(`${BACKUP}/manifest-0001.json`, undefined);
  cluster.commit([60]);
  for (const name of ['backup-of', 'identity', 'partition-0001/hard-state']) {
    const disk = before.clone();
    disk.plant(`${BACKUP}/data-0001/${name}`, undefined);
    const files = await disk.list(`${BACKUP}/data-0001/partition-0001`);
    const events: SaveEvent[] = [];
    assertSameEntries(await entriesIn(disk, await save(disk, cluster, events)), cluster.log().slice(4));
    assert.equal(events[0]?.kind, 'unreadable-generation', name);
    assert.deepEqual(await disk.list(`${BACKUP}/data-0001/partition-0001`), files);
  }
});

test('a cluster that always compacts past its snapshot ends the save instead of filling the disk', async () => {
  const cluster = new FakeCluster();
  cluster.commit([10]);
  await compactPast(cluster);
  cluster.first[0] = 5;
  await rejectsWith(save(new MemoryDisk(), cluster), 'UNFINISHED');
});
