// Snapshots on a disk with little free space.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setAsideForCompletion } from '../../../../../consensus/node/snapshots/snapshot-space.ts';
import { NoSpaceError } from '../../../../../consensus/ports/errors.ts';
import { DEFAULT_STORAGE_OPTIONS } from '../../../../../consensus/ports/storage-options.ts';
import { RunKeyIndex } from '../../../../../log/keys/run-key-index.ts';
import { runOptions, spaceOf } from '../../../../support/key-runs.ts';
import { MemoryDisk } from '../../../../support/memory-disk.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';
import { partitionContext } from '../../../../support/partition-context.ts';

/** Two partitions take a snapshot at once, with room for `room` snapshots above a reserve of `spaceReserveBytes`. */
async function eventsOf(
  t: TestContext,
  keep: 'everything' | 'snapshot',
  { room, spaceReserveBytes = 1_000_000 }: { room: number; spaceReserveBytes?: number },
) {
  const cluster = new TestCluster(1, { retention: { keep }, spaceReserveBytes }, { partitions: 2 });
  t.after(() => cluster.close());
  const host = cluster.host(1);
  await cluster.start(host);
  await cluster.time.pass(3_000);
  const partitions = [1, 2].map((number) => cluster.partition(host, number));
  for (let key = 0; key < 12; key++)
    for (const one of partitions)
      one.openSubmitStream().submit([cluster.submission([['put', `k${key}`, 'x'.repeat(500)]], { named: true })], () => undefined);
  const take = async (): Promise<void> => {
    await cluster.time.pass(600);
    host.events.length = 0;
    await cluster.resolved(Promise.all(partitions.map((one) => one.takeSnapshot())));
    await cluster.time.pass(300);
  };
  const kinds = () => host.events.map(({ kind }) => kind).filter((kind) => /^snapshot-(taken|failed)/.test(kind));
  await take();
  host.freeBytes = spaceReserveBytes + room * (host.snapshots.list()[0] ?? assert.fail()).bytes;
  await take();
  const atOnce = kinds();
  await cluster.time.pass(1_000);
  return { atOnce, later: kinds().slice(atOnce.length), wasFull: cluster.logged(host, 'space-low').length > 0 };
}

const IN_TURN = { atOnce: ['snapshot-taken'], later: ['snapshot-taken'] };

for (const keep of ['everything', 'snapshot'] as const) {
  test(`the snapshots of two partitions take turns if only one fits, with the retention ${keep}`, async (t) => {
    assert.deepEqual(await eventsOf(t, keep, { room: 1.5 }), { ...IN_TURN, wasFull: false });
  });
}

test('a snapshot that frees no log leaves the reserve', async (t) => {
  assert.deepEqual(await eventsOf(t, 'everything', { room: 0.2 }), {
    atOnce: ['snapshot-failed', 'snapshot-failed'],
    later: [],
    wasFull: false,
  });
});

test('snapshots that free log use the reserve in turn, even if the previous one would not fit', async (t) => {
  for (const spaceReserveBytes of [1_000_000, 1])
    assert.deepEqual(await eventsOf(t, 'snapshot', { room: 0.2, spaceReserveBytes }), { ...IN_TURN, wasFull: true });
});

// Each further attempt would have less space, because the log grows until one succeeds.
test('a completion that compaction needs continues until the disk is full', async (t) => {
  const keyIndex = await RunKeyIndex.open(runOptions(new MemoryDisk()));
  t.after(() => keyIndex.close());
  const space = spaceOf(async () => 1500, 500);
  await space.measure();
  const context = partitionContext({ space, keyIndex, storageOptions: { ...DEFAULT_STORAGE_OPTIONS, retention: { keep: 'snapshot' } } });
  const completion = await setAsideForCompletion(context, 800);
  space.wrote(150);
  completion.check();
  assert.ok(space.setAside(100, 'essential'), 'a periodic snapshot starts');
  completion.check();
  space.wrote(851);
  assert.throws(completion.check, NoSpaceError);
});
