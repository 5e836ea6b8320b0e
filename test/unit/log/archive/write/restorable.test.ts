// What the archiver reports to the compactor and the completer after restarts, idle periods and lost objects.
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { test } from 'node:test';
import { World } from './archiver-world.ts';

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
  const before = world.requests.length;
  await world.pass(60_000);
  assert.equal(world.requests.length, before);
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
  await world.crash(leader);
  world.start(leader);
  await world.load(30_000);
  assert.ok(((await archive.chunkHead(1))?.base.index ?? 0) > info.index);
  assert.equal(leader.archiver?.isRestorable, false);
});
