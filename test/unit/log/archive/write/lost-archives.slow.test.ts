// Whole archives that disappear: the configured one, its chunks, and those with earlier history.
import assert from 'node:assert/strict';
import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { createArchive } from '../../../../../log/archive/archive.ts';
import { CHUNKS, objectName } from '../../../../../log/archive/numbered-objects.ts';
import { emptyBase } from '../../../../../log/format/log-end.ts';
import { baseAt } from '../../../../support/log-fixture.ts';
import { IDENTITY, temporaryStore, World } from './archiver-world.ts';

/** Empties a directory. Returns a function that puts its content back. */
async function takeAway(t: TestContext, path: string): Promise<() => Promise<void>> {
  const { path: copy } = await temporaryStore(t);
  await cp(path, copy, { recursive: true });
  for (const name of await readdir(path)) await rm(join(path, name), { recursive: true });
  return () => cp(copy, path, { recursive: true });
}

test('an archive that is missing at the start is reported, not created again, and continues when it is back', async (t) => {
  const world = await World.open(t);
  const [node, joined] = world.nodes;
  world.start(node);
  await world.writeChunks(2);
  await world.crash(node);
  const putBack = await takeAway(t, world.path);
  world.start(node, joined);
  await world.load(10_000);
  assert.deepEqual([await readdir(world.path), node.verifiedIndex, node.status.restorableOffset], [[], 0, 0]);
  assert.match(node.failure ?? '', /^DAMAGED: the archive is missing.*this node has used/);
  assert.match(joined.failure ?? '', /^DAMAGED: the archive is missing.*another node has used/);
  await putBack();
  await world.pass(15_000);
  await world.checkChunks();
  for (const one of [node, joined]) assert.deepEqual([one.verifiedIndex, one.status.restorableOffset, one.failure], [22, 66, undefined]);
});

test('a node without a record adopts the archive of its cluster', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await world.writeChunks(1);
  const { recorded } = node;
  node.recorded = [];
  await world.restart(node);
  await world.pass(2_000);
  assert.deepEqual([node.recorded, recorded.map(({ starts }) => starts)], [recorded, [[0]]]);
});

test('a store that is emptied under a running node holds retention, and is not written to', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await world.writeChunks(2);
  await world.pass(2_000);
  await takeAway(t, world.path);
  await world.load(10_000);
  assert.deepEqual([node.verifiedIndex, node.status.failure?.code, await readdir(world.path)], [2, 'DAMAGED', []]);
});

test('lost chunks are not restarted from a later entry', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await world.writeChunks(2);
  for (const one of world.nodes) Object.assign(one, { firstIndex: 2, isUp: true });
  const putBack = await takeAway(t, join(world.path, 'partition-0001'));
  await world.pass(2_000);
  await world.load(10_000);
  assert.match(node.failure ?? '', /^DAMAGED: all chunks of partition 1 are missing/);
  await putBack();
  await world.pass(15_000);
  assert.deepEqual([await world.checkChunks(), node.failure], [3, undefined]);
});

for (const [kind, cluster] of Object.entries({ 'a previous archive': IDENTITY.cluster, 'the source of a restore': 'd2'.repeat(32) })) {
  test(`${kind} stays readable, and its loss is reported until it is accepted`, async (t) => {
    const world = await World.open(t);
    const [node] = world.nodes;
    await world.load(3_000);
    const path = await world.addEarlier(t, { cluster, through: 4 });
    for (const one of world.nodes) Object.assign(one, { firstIndex: 5, isUp: true });
    await world.snapshot();
    world.start(node);
    await world.pass(8_000);
    const history = defined(node.history, 'the history');
    const base = { ...emptyBase(), index: 7, nextOffset: 19, digest: defined(world.log[6], 'entry 7').digest };
    const reads = Promise.all([
      history.read({ from: 2, to: 2, bytesMax: 1 }).then(([entry]) => entry?.index),
      history.indexOfOffset(10),
      history.indexOfOffset(13),
      history.firstEntryAt({ time: 0, to: 7 }).then((entry) => entry?.index),
    ]);
    history.startBefore(base);
    await world.pass(2_000);
    assert.deepEqual([await reads, history.startBefore(base)?.index, node.failure], [[2, 4, 5, 1], 0, undefined]);

    const putBack = await takeAway(t, path);
    await world.pass(80_000);
    assert.match(node.failure ?? '', /^UNRESTORABLE: .*up to offset 12 is not available.*archive\.json is missing/);
    assert.equal(node.status.restorableOffset, 18);
    await putBack();
    await rm(join(path, objectName(CHUNKS, { partition: 1, number: 2 })));
    await world.pass(45_000);
    assert.match(node.failure ?? '', /^UNRESTORABLE: .*up to offset 6 is not available/);

    node.lostThrough = 6;
    await world.restart(node);
    await world.pass(8_000);
    assert.equal(node.failure, undefined);
  });
}

test('a previous archive that has lost all chunks is reported by a node that never recorded it', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  await world.load(3_000);
  const path = await world.addEarlier(t, { cluster: IDENTITY.cluster, through: 4 });
  await takeAway(t, join(path, 'partition-0001'));
  for (const one of world.nodes) Object.assign(one, { firstIndex: 5, isUp: true });
  await world.snapshot();
  world.start(node);
  await world.pass(8_000);
  assert.match(node.failure ?? '', /^UNRESTORABLE: .*up to offset 12 is not available.*lacks the chunk with entry 4/);
});

test('an archive that was started again in the place of the recorded one holds retention', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await world.writeChunks(2);
  await world.crash(node);
  const putBack = await takeAway(t, world.path);
  // This is what a node of version 0.2.0 writes to an empty mount point.
  await (await createArchive(world.store, IDENTITY)).partition(1).createChunk(1, [world.commit()]);
  await world.snapshot();
  node.firstIndex = 3;
  world.start(node);
  await world.pass(8_000);
  assert.equal(node.archiver?.isRestorable, false);
  assert.match(node.failure ?? '', /^DAMAGED: .* started at entry 1, but now starts at entry 3.*lostThrough to \{ 1: 6 \}/);
  await takeAway(t, world.path);
  await putBack();
  await world.load(20_000);
  await world.pass(4_000);
  assert.deepEqual([node.status.restorableOffset, node.failure], [129, undefined]);
});

test('a node that has never seen the first chunk detects that the archive was replaced, or has lost all chunks', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await world.writeChunks(3);
  await world.crash(node);
  await rm(world.chunkPath(1));
  Object.assign(node, { recorded: [], firstIndex: 4, lostThrough: 3 });
  world.start(node);
  await world.pass(4_000);
  await world.crash(node);
  await takeAway(t, join(world.path, 'partition-0001'));
  world.start(node);
  await world.pass(2_000);
  assert.match(node.failure ?? '', /^DAMAGED: all chunks of partition 1 are missing/);
  await world.crash(node);
  await (await world.archived()).createChunk(1, [world.commit()]);
  await world.snapshot();
  world.start(node);
  await world.pass(8_000);
  assert.match(node.failure ?? '', /^DAMAGED: .* started at entry 2 or earlier, but now starts at entry 4/);
  assert.equal(node.archiver?.isRestorable, false);
});

for (const { name, cluster, ranges } of [
  {
    name: 'previous archives are audited in any order',
    cluster: IDENTITY.cluster,
    ranges: [
      [2, 3],
      [4, 6],
    ],
  },
  {
    name: 'a source may start after the backup that links to it',
    cluster: 'd2'.repeat(32),
    ranges: [
      [8, 8],
      [2, 7],
    ],
  },
]) {
  test(name, async (t) => {
    const world = await World.open(t);
    const [node] = world.nodes;
    await world.load(4_000);
    const through = [baseAt(defined(world.log[5], 'entry 6'))];
    for (const [first = 0, last] of ranges) {
      const { store } = await temporaryStore(t);
      await (await createArchive(store, { ...IDENTITY, cluster })).partition(1).createChunk(1, world.log.slice(first - 1, last));
      world.earlier = [...world.earlier, { url: store.url, cluster, through, restoredOffsets: [0] }];
      world.earlierStores.set(store.url, store);
    }
    for (const one of world.nodes) Object.assign(one, { firstIndex: 7, isUp: true });
    await world.snapshot();
    world.start(node);
    await world.pass(10_000);
    assert.equal(node.failure, undefined);
    const start = () => node.history?.startBefore(defined(through[0], 'the base'))?.index;
    start();
    await world.pass(2_000);
    assert.equal(start(), 1);
  });
}
