// Whether the archiver reports the archive as restorable, and to which offset, after restarts and lost objects.
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createArchive } from '../../../../../log/archive/archive.ts';
import { objectName, SNAPSHOTS } from '../../../../../log/archive/numbered-objects.ts';
import { IDENTITY, World } from './archiver-world.ts';

const snapshotPath = (world: World, number: number): string => join(world.path, objectName(SNAPSHOTS, { partition: 1, number }));

/** A single node whose archive starts after entry 4 of 8. */
async function lateWorld(t: TestContext): Promise<World> {
  const world = await World.open(t);
  await world.load(4_000);
  for (const node of world.nodes) Object.assign(node, { firstIndex: 5, isUp: true });
  world.start(world.nodes[0]);
  return world;
}

test('an archive without its first snapshot is reported as unrestorable, although it has no lag', async (t) => {
  const world = await lateWorld(t);
  const [node] = world.nodes;
  await world.pass(16_000);
  assert.deepEqual([node.status.offset, node.status.lagMs, node.status.restorableOffset], [24, 0, 0]);
  assert.match(node.failure ?? '', /^UNRESTORABLE: .*only from entry 5.*no readable snapshot/);
  await world.snapshot();
  await world.pass(6_000);
  assert.deepEqual([node.status.restorableOffset, node.failure], [24, undefined]);
});

test('the snapshot on which a restore depends is read back, and its loss is reported', async (t) => {
  const world = await lateWorld(t);
  const [node] = world.nodes;
  const path = snapshotPath(world, (await world.snapshot()).index);
  await world.pass(6_000);
  node.isThin = true;
  const bytes = await readFile(path);
  await rm(path);
  await world.pass(25_000);
  assert.deepEqual([node.archiver?.isRestorable, node.status.failure?.code], [false, 'UNRESTORABLE']);
  await writeFile(path, bytes.subarray(0, -1));
  await world.pass(15_000);
  assert.deepEqual([node.archiver?.isRestorable, node.events.some(({ kind }) => kind === 'snapshot-skipped')], [false, true]);
});

test('a snapshot in cold storage is skipped and reported, and later ones are uploaded', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  world.commit();
  const cold = objectName(SNAPSHOTS, { partition: 1, number: (await world.snapshot()).index });
  await world.pass(5_000);
  world.fault = ({ name }) => (name === cold ? 'cold' : undefined);
  await world.restart(node);
  await world.pass(5_000);
  assert.deepEqual([node.failure, node.events.filter(({ kind }) => kind === 'snapshot-skipped').length], [undefined, 1]);
  world.commit();
  await world.snapshot();
  await world.pass(5_000);
  assert.deepEqual([node.failure, node.status.snapshotOffset], [undefined, 6]);
});

test('an idle follower learns of a first snapshot that was uploaded after its listing', async (t) => {
  const world = await World.open(t);
  const [leader, follower] = world.nodes;
  await world.load(4_000);
  await world.snapshot();
  for (const node of world.nodes) node.firstIndex = 5;
  follower.isThin = true;
  world.start(leader, follower);
  world.nodes[2].isUp = true;
  await world.pass(55_000);
  assert.deepEqual([leader.archiver?.isRestorable, follower.archiver?.isRestorable], [true, true]);
  await world.pass(20_000);
  world.requests.length = 0;
  await world.pass(60_000);
  assert.ok(!world.requests.some(({ kind, name }) => kind === 'list' && name.includes('snapshots')));
});

test('a snapshot does not make an archive restorable whose chunks were lost and restarted after it', async (t) => {
  const world = await World.open(t);
  const [leader] = world.nodes;
  world.start(leader);
  await world.load(2_000);
  const info = await world.snapshot();
  await world.load(15_000);
  await world.pass(10_000);
  for (const node of world.nodes) Object.assign(node, { firstIndex: leader.verifiedIndex, isUp: true, isThin: true });
  const archive = await world.archived();
  for (let number = await archive.lastChunkNumber(); number > 0; number--) await rm(world.chunkPath(number));
  // A node with a record would not restart the chunks.
  leader.recorded = [];
  await world.restart(leader);
  await world.load(30_000);
  assert.ok(((await archive.chunkHead(1))?.base.index ?? 0) > info.index);
  assert.equal(leader.archiver?.isRestorable, false);
});

test('a node reports an unfinished save whose entries it has compacted, and completes it once its log continues it', async (t) => {
  for (const entries of [0, 2]) {
    const world = await World.open(t);
    const [node] = world.nodes;
    await world.load(4_000);
    const archived = (await createArchive(world.store, IDENTITY)).partition(1);
    await archived.createGoal(24);
    if (entries > 0) await archived.createChunk(1, world.log.slice(0, entries));
    Object.assign(node, { firstIndex: 5, recorded: [{ settings: { url: 'file:///previous' }, starts: [0] }] });
    world.start(node);
    await world.pass(2_000);
    assert.match(node.failure ?? '', /^GAP: the archive is incomplete.*up to offset 24/);
    await archived.createChunk(entries > 0 ? 2 : 1, world.log.slice(entries, 4));
    await world.pass(6_000);
    assert.deepEqual([node.status.offset, node.failure], [24, undefined]);
  }
});
