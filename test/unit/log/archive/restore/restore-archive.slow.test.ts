// A restore from an archive has the same transactions as one from a backup, reads little, and survives interruptions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { numbersIn, READ_AHEAD_CHUNKS, readAhead } from '../../../../../log/archive/restore/chunk-walk.ts';
import { type PartitionTarget, planPartition } from '../../../../../log/archive/restore/partition-plan.ts';
import { type PlannedHistory, plannedHistory, restoreArchive } from '../../../../../log/archive/restore/restore-archive.ts';
import { type CutPoint, cutPartition } from '../../../../../log/backup/cutting.ts';
import { historyDigest } from '../../../../../log/backup/manifest.ts';
import { openDataDirectory } from '../../../../../log/data-directory.ts';
import { assertSameEntries, INCARNATION, readAll, SIZES, seeded } from '../../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../../support/memory-disk.ts';
import { powerCuts } from '../../../../support/power-cuts.ts';
import { commit, entriesIn, NODE_DATA, save, sourceOf, TIME } from '../../backup/fake-cluster.ts';
import { chunkName, emptyArchive, regularArchive, type SavedArchive, snapshotName } from './saved-archive.ts';

const TARGET = { path: NODE_DATA, nodeId: 'n1' as NodeId, newIncarnation: () => INCARNATION, ...SIZES };
const offset = (last: number): CutPoint => ({ kind: 'offset', last });

async function plan({ archive }: SavedArchive, target: Partial<PartitionTarget> = {}): Promise<PlannedHistory> {
  const planned = await planPartition(archive, 1, { point: undefined, ...target, damaged: new Set(), onNote: () => undefined });
  assert.ok(planned.kind === 'planned', planned.kind);
  return plannedHistory(archive, [planned]);
}

async function restore({ archive }: SavedArchive, history: PlannedHistory, disk = new MemoryDisk()): Promise<MemoryDisk> {
  await restoreArchive(
    { history, settings: { url: archive.url }, earlier: archive.identity.earlier },
    { ...TARGET, disk: disk.mount() },
    { onProgress: () => undefined },
  );
  return disk;
}

async function restored(disk: MemoryDisk) {
  const directory = await openDataDirectory({ ...TARGET, disk });
  const storage = await directory.openPartition(1);
  const snapshots = (await directory.openSnapshots(1)).list().map(({ index }) => index);
  const entries = await readAll(storage);
  await directory.close();
  return { directory, base: storage.base, snapshots, entries };
}

test('a restore to any offset or time has the transactions of a backup that is cut there', async (context) => {
  const saved = await emptyArchive(context);
  const { cluster } = saved;
  const snapshots = [];
  for (const [at, count] of [0, 3, 1, 4, 0, 0, 5, 2, 0, 3, 2, 0].entries()) {
    commit(cluster, { count, second: at === 3 ? 2 : at });
    if ([4, 7].includes(at)) snapshots.unshift(await cluster.snapshot());
    if (at % 3 !== 0) await saved.save();
  }
  const disk = new MemoryDisk();
  const manifest = await save(disk, cluster);
  const times = Array.from({ length: 24 }, (_, at): CutPoint => ({ kind: 'time', before: TIME + (at - 1) * 500 }));
  for (const point of [...Array.from({ length: 21 }, (_, last) => offset(last)), ...times]) {
    const label = JSON.stringify(point);
    const cut = await cutPartition(sourceOf(disk, manifest), defined(manifest.partitions[0], 'partition 1'), point);
    assert.ok(cut.kind === 'cut');
    const lastOffset = cut.partition.last.nextOffset - 1;
    const history = await plan(saved, { point });
    const { base, entries, directory } = await restored(await restore(saved, history));
    assert.equal(base.index, snapshots.find(({ nextOffset }) => nextOffset - 1 <= lastOffset)?.index ?? 0, label);
    const expected = (await entriesIn(disk, { ...manifest, partitions: [cut.partition] })).slice(base.index);
    assertSameEntries(entries, expected.slice(0, expected.findLastIndex(({ count }) => count > 0) + 1));
    assert.deepEqual([history.partitions[0]?.leftOut, history.partitions[0]?.isUnproven], [cut.leftOut, false], label);
    assert.equal(directory.restoredFrom, historyDigest(await plan(saved, { point: offset(lastOffset) })), label);
  }
});

test('a restore reads one snapshot and the chunks after it, whatever precedes them', async (context) => {
  const saved = await regularArchive(context, { entries: 40, snapshots: [10, 20, 36] });
  await restore(saved, await plan(saved));
  const of = (method: string) => saved.requests.filter((request) => request.startsWith(method)).map((request) => request.split(' ')[1]);
  assert.deepEqual(of('stream'), [snapshotName(36)]);
  assert.deepEqual(
    [...new Set(of('get'))].sort(),
    [37, 38, 39, 40].map((number) => chunkName(number)),
  );
  assert.ok(saved.requests.length <= 26, saved.requests.join('\n'));
  for (let number = 1; number <= 36; number++) await saved.remove(chunkName(number));
  assert.equal((await restored(await restore(saved, await plan(saved)))).entries.length, 4);
});

test('several chunks are requested at once, and are returned in order', async () => {
  const requested: number[] = [];
  const chunks = readAhead(numbersIn({ from: 1, to: 100 }), async (number) => requested.push(number));
  assert.deepEqual([(await chunks.next()).value, (await chunks.next()).value, requested.length], [1, 2, READ_AHEAD_CHUNKS + 1]);
});

test('an offset and a snapshot select the same history after the archive has grown', async (context) => {
  const saved = await regularArchive(context, { entries: 4, snapshots: [2] });
  const digest = historyDigest(await plan(saved));
  // The snapshot of the last entry is uploaded after its chunk.
  await saved.cluster.snapshot();
  await saved.save();
  for (const count of [0, 2]) {
    commit(saved.cluster, { count, second: 9 });
    await saved.cluster.snapshot();
    await saved.save();
    assert.equal(historyDigest(await plan(saved, { point: offset(8), baseIndex: 2 })), digest);
  }
  assert.notEqual(historyDigest(await plan(saved, { point: offset(8) })), digest);
});

test('an archive that was saved from a cluster of format 3 is restored with format 3', async (context) => {
  const saved = await regularArchive(context, { entries: 3, snapshots: [2] });
  for (const format of [3, 2] as const) {
    Object.assign(saved.cluster, { format: async () => format });
    await saved.save();
  }
  assert.equal((await restored(await restore(saved, await plan(saved)))).directory.format, 3);
});

test('the restored directory has format 2, and names the archive and its predecessors', async (context) => {
  const earlier = [
    {
      url: 'file:///first',
      cluster: 'a'.repeat(64),
      through: [{ index: 1, term: 1, nextOffset: 3, digest: new Uint8Array(32) }],
      restoredOffsets: [2],
    },
  ];
  const saved = await regularArchive(context, { entries: 3, snapshots: [2], earlier });
  const { directory, base } = await restored(await restore(saved, await plan(saved)));
  const { url } = saved.archive;
  assert.deepEqual([directory.format, base.index], [2, 2]);
  const source = {
    settings: { url },
    earlier: [{ url, cluster: saved.cluster.cluster, through: [base], restoredOffsets: [6] }, ...earlier],
  };
  assert.deepEqual(directory.archiveSource, source);
});

test('after a power cut in any call, a restore with the same or another plan completes', async (context) => {
  const saved = await regularArchive(context, { entries: 5, snapshots: [1, 3] });
  const [cut, longer, older] = [await plan(saved, { point: offset(9) }), await plan(saved), await plan(saved, { baseIndex: 1 })];
  const check = async (disk: MemoryDisk, history: PlannedHistory): Promise<void> => {
    const isComplete = await restored(disk.clone()).then(
      ({ directory }) => directory.restoredFrom !== undefined,
      () => false,
    );
    if (isComplete) return;
    const { directory, entries, snapshots, base } = await restored(await restore(saved, history, disk.clone()));
    const planned = defined(history.partitions[0], 'partition 1');
    assert.deepEqual([directory.restoredFrom, snapshots, base], [historyDigest(history), [planned.base.index], planned.base]);
    assert.deepEqual([entries.at(-1)?.digest, directory.archiveSource?.earlier[0]?.through], [planned.last.digest, [base]]);
  };
  let unfinished = new MemoryDisk();
  const attempts = (history: PlannedHistory, start: MemoryDisk) =>
    powerCuts(
      async () => {
        const disk = start.clone();
        return { disk, work: () => restore(saved, history, disk) };
      },
      (call) => [seeded(call)],
    );
  for await (const { disk } of attempts(cut, new MemoryDisk())) {
    await check(disk, cut);
    if (!(await disk.list(NODE_DATA).catch((): string[] => [])).includes('archive-source')) continue;
    await check(disk, longer);
    await restored(disk.clone()).catch(() => {
      unfinished = disk;
    });
  }
  assert.ok((await unfinished.list(`${NODE_DATA}/partition-0001`)).length >= 3, 'the first attempt had restored the partition');
  for await (const { disk, call } of attempts(older, unfinished)) await check(disk, call % 2 === 0 ? older : cut);
});

test('a restore that failed on the store resumes with a longer plan, and keeps its snapshot', async (context) => {
  const saved = await regularArchive(context, { entries: 5, snapshots: [2] });
  const disk = new MemoryDisk();
  saved.failing.add(`get ${chunkName(4)}`);
  await assert.rejects(restore(saved, await plan(saved), disk), { code: 'STORE' });
  saved.failing.clear();
  commit(saved.cluster, { count: 1, second: 6 });
  await saved.save();
  assertSameEntries((await restored(await restore(saved, await plan(saved), disk))).entries, saved.cluster.log().slice(2));
  assert.equal(saved.requests.filter((request) => request.startsWith('stream')).length, 1);
  await assert.rejects(restore(saved, await plan(saved, { point: offset(5) }), disk), /has already been restored/);
});

test('a failure of the store never selects an older snapshot', async (context) => {
  const saved = await regularArchive(context, { entries: 4, snapshots: [1, 3] });
  saved.failing.add(`stream ${snapshotName(3)}`);
  await assert.rejects(restore(saved, await plan(saved)), { code: 'STORE' });
  saved.failing.add(`head ${snapshotName(3)}`);
  await assert.rejects(plan(saved), { code: 'STORE' });
});

test('a restore skips and reports snapshots in cold storage, but fails on a cold chunk', async (context) => {
  const saved = await regularArchive(context, { entries: 4, snapshots: [1, 3] });
  const planned = await plan(saved);
  saved.cold.add(snapshotName(3));
  await assert.rejects(restore(saved, planned), { name: 'DamagedSnapshotError' });
  const notes: string[] = [];
  await planPartition(saved.archive, 1, { point: undefined, damaged: new Set(), onNote: (text) => notes.push(text) });
  assert.deepEqual(notes, [`skipping an unusable snapshot: head ${snapshotName(3)} is cold`]);
  assertSameEntries((await restored(await restore(saved, await plan(saved)))).entries, saved.cluster.log().slice(1));
  saved.cold.add(snapshotName(1));
  assertSameEntries((await restored(await restore(saved, await plan(saved)))).entries, saved.cluster.log());
  saved.cold.add(chunkName(4));
  await assert.rejects(plan(saved), { code: 'STORE' });
});
