// Chunks that the store loses or corrupts: their repair before retention and by the audit, and holes that remain.
import assert from 'node:assert/strict';
import { copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { World } from './archiver-world.ts';

/** Five chunks of two entries, and so six offsets, each. Retention has not asked for any of them. */
async function archivedWorld(t: TestContext): Promise<World> {
  const world = await World.open(t);
  for (const node of world.nodes) node.wanted = 0;
  world.start(world.nodes[0]);
  for (let chunk = 0; chunk < 5; chunk++) {
    world.commit();
    await world.writeChunks(1);
  }
  return world;
}

const remove = (world: World, ...numbers: number[]) => Promise.all(numbers.map((number) => rm(world.chunkPath(number))));
const empty = (world: World, ...numbers: number[]) => Promise.all(numbers.map((number) => writeFile(world.chunkPath(number), '')));

test('a chunk that is corrupted after its upload is replaced before retention deletes its entries', async (t) => {
  const world = await archivedWorld(t);
  const [node] = world.nodes;
  await world.damageChunk(2);
  node.wanted = 8;
  while (node.verifiedIndex < 8 && world.time.now < 60_000) await world.pass(50);
  assert.deepEqual([await world.checkChunks(), node.verifiedIndex, node.failure], [5, 8, undefined]);
});

test('any range of chunks that the node still has is uploaded again', async (t) => {
  const world = await archivedWorld(t);
  const faults: Record<string, () => Promise<unknown>> = {
    'one missing': () => remove(world, 2),
    'neighbours missing': () => remove(world, 2, 3, 4),
    'the first ones missing': () => remove(world, 1, 2),
    'missing beside unreadable': () => Promise.all([empty(world, 2, 4), remove(world, 3)]),
    'under the wrong name': () => copyFile(world.chunkPath(1), world.chunkPath(2)),
    'the newest truncated': () => world.damageChunk(5),
  };
  for (const [name, inject] of Object.entries(faults)) {
    await inject();
    await world.pass(14_000);
    assert.deepEqual([await world.checkChunks(), world.nodes[0].failure], [5, undefined], name);
  }
});

test('nodes that refill a range at once agree, and a reader that cached the old chunks recovers', async (t) => {
  const world = await archivedWorld(t);
  const [node, ...others] = world.nodes;
  const read = async (from: number) => {
    const entries = defined(node.history, 'the history').read({ from, to: from, bytesMax: 1 });
    const index = entries.then(([entry]) => entry?.index).catch(() => undefined);
    await world.pass(1_500);
    return index;
  };
  assert.equal(await read(3), 3);
  await remove(world, 2, 3, 4);
  for (const one of world.nodes) Object.assign(one, { wanted: 10, isOld: true });
  world.start(...others);
  await world.pass(8_000);
  assert.deepEqual([await world.checkChunks(), ...world.nodes.map(({ verifiedIndex }) => verifiedIndex)], [5, 10, 10, 10]);
  assert.equal(await read(5), 5);
});

test('a chunk that does not meet its successor is replaced', async (t) => {
  const world = await archivedWorld(t);
  await (await world.archived()).replaceChunk(2, world.log.slice(2, 3));
  world.nodes[0].wanted = 10;
  await world.pass(3_000);
  assert.deepEqual([await world.checkChunks(), world.nodes[0].verifiedIndex], [5, 10]);
});

test('a hole that reaches the local log holds retention but not uploads, until a peer refills it', async (t) => {
  const world = await archivedWorld(t);
  const [node, peer] = world.nodes;
  await remove(world, 2, 3);
  Object.assign(node, { firstIndex: 4, wanted: 10 });
  await world.writeChunks(2);
  assert.deepEqual([node.verifiedIndex, node.status.offset, node.status.restorableOffset], [0, 36, 0]);
  assert.match(node.failure ?? '', /^DAMAGED: chunks 2 to 3 .* offsets 7 to 18.*new, empty location/);
  world.start(peer);
  await world.pass(20_000);
  assert.deepEqual([await world.checkChunks(), node.verifiedIndex, node.status.restorableOffset, node.failure], [7, 10, 36, undefined]);
});

test('a hole before the local log is reported until it is put back, or the loss is accepted', async (t) => {
  const world = await archivedWorld(t);
  const [node] = world.nodes;
  const bytes = await readFile(world.chunkPath(2));
  node.firstIndex = 7;
  await remove(world, 2);
  await world.pass(14_000);
  assert.deepEqual([node.archiver?.isRestorable, node.status.restorableOffset], [false, 0]);
  assert.match(node.failure ?? '', /^UNRESTORABLE: chunk 2 .*lostThrough to \{ 1: 12 \}/);
  await writeFile(world.chunkPath(2), bytes);
  await world.pass(8_000);
  assert.deepEqual([node.status.restorableOffset, node.failure], [30, undefined]);
  await remove(world, 1, 2);
  await world.snapshot();
  await world.pass(14_000);
  assert.deepEqual([node.status.restorableOffset, node.status.failure?.code], [30, 'UNRESTORABLE']);
  Object.assign(node, { lostThrough: 12, wanted: 10 });
  await world.restart(node);
  await world.pass(14_000);
  assert.deepEqual([node.status.restorableOffset, node.verifiedIndex, node.failure], [30, 10, undefined]);
});

test('the loss of a chunk without transactions is accepted without that of offset 1', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await world.snapshot();
  await world.pass(4_000);
  await world.writeChunks(1);
  node.firstIndex = 2;
  await remove(world, 1);
  await world.pass(14_000);
  assert.match(node.failure ?? '', /^UNRESTORABLE: chunk 1 .*lostThrough to \{ 1: 0 \}/);
  node.lostThrough = 0;
  await world.restart(node);
  await world.pass(6_000);
  assert.deepEqual([node.status.restorableOffset, node.failure], [3, undefined]);
});

test('a repair with an outdated end does not shorten a newest chunk that was uploaded again', async (t) => {
  const world = await archivedWorld(t);
  await remove(world, 5);
  await (await world.archived()).createChunk(5, [...world.log.slice(8), world.commit(0), world.commit(0)]);
  await world.pass(30_000);
  assert.deepEqual([await world.checkChunks(), world.nodes[0].archiver?.archivedIndex], [5, 12]);
  assert.ok(!world.requests.some(({ kind }) => kind === 'replace'));
});

test('retention waits for a replacement that is in flight', async (t) => {
  const world = await archivedWorld(t);
  const [node] = world.nodes;
  const bytes = await readFile(world.chunkPath(2));
  await world.damageChunk(2);
  world.fault = ({ kind }) => (kind === 'replace' ? 20_000 : undefined);
  await world.pass(14_000);
  await writeFile(world.chunkPath(2), bytes);
  node.wanted = 10;
  await world.pass(5_000);
  assert.equal(node.verifiedIndex, 0);
  await world.pass(20_000);
  assert.equal(node.verifiedIndex, 10);
});

test('the audit reports chunks that do not meet, and a restart does not forget them', async (t) => {
  const world = await archivedWorld(t);
  const [node] = world.nodes;
  node.firstIndex = 7;
  await (await world.archived()).replaceChunk(1, world.log.slice(0, 1));
  await world.pass(25_000);
  await world.writeChunks(8);
  assert.match(node.failure ?? '', /^UNRESTORABLE: chunk 1 /);
  await world.restart(node);
  await world.pass(3_000);
  assert.match(node.failure ?? '', /^UNRESTORABLE: chunk 1 /);
});

test('the audit reaches the older directories of a long archive', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  node.wanted = 0;
  world.start(node);
  await world.writeChunks(1);
  await world.crash(node);
  const archived = await world.archived();
  // Listings reveal only names, and the audit reads the newest chunks first, so most need no content.
  for (let number = 2; number < 1_000; number++) await writeFile(world.chunkPath(number), '');
  for (const number of [499, 500, 501]) await archived.replaceChunk(number, [world.commit()]);
  for (let number = 1_000; number < 1_030; number++) await archived.createChunk(number, [world.commit()]);
  world.start(node);
  await world.pass(3_000);
  await remove(world, 500);
  await world.pass(45_000);
  assert.deepEqual([(await archived.chunk(500))?.last.index, node.failure], [3, undefined]);
});

test('a corrupt newest chunk with an unknown end is reported, and uploaded again once it is deleted', async (t) => {
  const world = await archivedWorld(t);
  const [node] = world.nodes;
  await world.damageChunk(5);
  await world.restart(node);
  await world.writeChunks(1);
  assert.match(node.failure ?? '', /Delete chunk 5 of partition 1/);
  await remove(world, 5);
  await world.pass(10_000);
  assert.deepEqual([await world.checkChunks(), node.failure], [5, undefined]);
});
