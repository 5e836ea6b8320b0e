// The archiver in single scenarios: its schedule and cost, the start of an archive, and damage to the archive.
import assert from 'node:assert/strict';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createArchive } from '../../../../../log/archive/archive.ts';
import { entriesAfter } from '../../../../support/log-fixture.ts';
import { IDENTITY, type Request, World, type WorldNode } from './archiver-world.ts';

const kinds = (node: WorldNode): string[] => [...new Set(node.events.map(({ kind }) => kind))];
const isChunk = (kind: Request['kind']) => (request: Request) => request.kind === kind && request.name.endsWith('.chunk');
const chunkCount = async (world: World): Promise<number> => (await world.archived()).lastChunkNumber();

/** Writes one chunk for each of `count` batches. */
async function writeChunks(world: World, count: number): Promise<void> {
  for (let chunk = 0; chunk < count; chunk++) {
    world.commit();
    await world.pass(3_000);
  }
}

test('only the leader uploads, and an idle cluster makes no request, even across elections', async (t) => {
  const world = await World.open(t);
  world.start(...world.nodes);
  await world.load(6_000);
  await world.pass(8_000);
  const end = world.log.length;
  assert.ok(world.requests.filter(isChunk('create')).every(({ node }) => node === world.leader));
  for (const node of world.nodes) assert.deepEqual([node.verifiedIndex, node.status.offset, node.status.lagMs], [end, 36, 0]);
  world.requests.length = 0;
  for (const leader of world.nodes) {
    world.leader = leader;
    world.commit(0);
    await world.pass(10_000);
  }
  assert.deepEqual(world.requests, []);
  for (const node of world.nodes) await world.crash(node);
  assert.equal(world.time.running, 0);
});

test('a fast log is uploaded by size, and a follower keeps up without downloading every chunk', async (t) => {
  const world = await World.open(t);
  const [leader, follower] = world.nodes;
  for (const node of world.nodes) node.segmentBytes = 100;
  world.start(leader, follower);
  await world.load(8_000, 100);
  const chunks = await chunkCount(world);
  assert.ok(chunks >= 10, `${chunks} chunks`);
  assert.ok(world.requests.filter(isChunk('get')).filter(({ node }) => node === follower).length <= 2);
  assert.ok(follower.verifiedIndex >= world.log.length - 6, `${follower.verifiedIndex}`);
});

test('a follower of a busy leader reads only the heads of chunks, and still takes over within 10 s', async (t) => {
  const world = await World.open(t);
  const [leader, follower] = world.nodes;
  const batchBytes = 2 * 1024 * 1024;
  world.start(leader, follower);
  await world.load(6_000, batchBytes);
  world.requests.length = 0;
  await world.load(12_000, batchBytes);
  const requests = world.requests.filter(({ node }) => node === follower);
  assert.deepEqual(requests.filter(isChunk('get')), []);
  assert.ok(requests.filter(({ name }) => name === 'archive.json').length <= 1, 'it checks the listings rarely');
  assert.ok(follower.verifiedIndex > 0 && follower.status.lagMs <= 5_000);
  world.fault = ({ node }) => (node === leader ? 'refused' : undefined);
  const { index } = world.commit(batchBytes);
  await world.load(10_000, batchBytes);
  const archive = await world.archived();
  assert.ok(((await archive.chunk(await archive.lastChunkNumber()))?.last.index ?? 0) >= index);
});

test('a single node repeats a hung upload', async (t) => {
  const world = await World.open(t);
  world.fault = (request) => (isChunk('create')(request) && world.requests.filter(isChunk('create')).length === 1 ? 'hung' : undefined);
  world.start(world.nodes[0]);
  world.commit();
  await world.pass(8_000);
  assert.equal(world.nodes[0].verifiedIndex, 1);
});

test('an outage is reported with its lag, and the archive catches up afterwards', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.fault = () => 'refused';
  world.start(node);
  await world.load(20_000);
  assert.deepEqual([node.verifiedIndex, node.status.offset, node.status.lagMs, node.status.failure?.code], [0, undefined, 20_000, 'STORE']);
  assert.ok(world.requests.length < 20, 'it backs off');
  world.fault = () => undefined;
  await world.pass(10_000);
  assert.deepEqual([node.verifiedIndex, node.status.failure, kinds(node)], [40, undefined, ['failed', 'started', 'recovered']]);
});

test('a flush uploads at once, and gives up at its timeout', async (t) => {
  const world = await World.open(t);
  const [, follower] = world.nodes;
  world.start(follower);
  await world.pass(1_000);
  const flushed: (number | undefined)[] = [];
  for (const fault of [undefined, 'hung'] as const) {
    world.fault = () => fault;
    world.commit();
    const flush = follower.archiver?.flush(1_000).then(() => flushed.push(follower.status.offset));
    await world.pass(1_000);
    await flush;
  }
  assert.deepEqual(flushed, [3, 3]);
});

test('another history under the same cluster id is never extended, and holds retention', async (t) => {
  const world = await World.open(t);
  await (await createArchive(world.store, IDENTITY)).partition(1).createChunk(1, entriesAfter(undefined, { term: 1, sizes: [5, 5] }));
  const [node] = world.nodes;
  world.start(node);
  world.commit();
  await world.pass(5_000);
  assert.equal(node.status.failure, undefined, 'a node that is behind the archive waits');
  await world.load(10_000);
  assert.deepEqual([node.verifiedIndex, await chunkCount(world)], [0, 1]);
  assert.match(JSON.stringify(node.status.failure), /OTHER_HISTORY.*differ at entry 2/);
});

test('the node with the longest log starts an empty archive', async (t) => {
  const world = await World.open(t);
  await world.load(5_000);
  for (const node of world.nodes) node.firstIndex = 9 - 2 * node.rank;
  world.start(...world.nodes);
  await world.pass(10_000);
  assert.equal((await (await world.archived()).chunkHead(1))?.base.index, 4);
  for (const node of world.nodes) assert.equal(node.verifiedIndex, 10);
});

test('a gap is reported only if it persists, and ends when a node with the entries returns', async (t) => {
  const world = await World.open(t);
  const [leader, follower] = world.nodes;
  world.start(leader);
  await writeChunks(world, 1);
  await world.crash(leader);
  await world.load(2_000);
  leader.firstIndex = 4;
  world.start(leader);
  await world.pass(20_000);
  assert.deepEqual(kinds(leader), ['started']);
  await world.pass(15_000);
  assert.deepEqual([leader.status.failure?.code, leader.verifiedIndex, await chunkCount(world)], ['GAP', 0, 1]);
  world.start(follower);
  await world.pass(15_000);
  assert.deepEqual([leader.status.failure, leader.verifiedIndex], [undefined, 5]);
});

test('a deleted chunk is uploaded again', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await writeChunks(world, 3);
  const before = await (await world.archived()).chunk(2);
  await rm(world.chunkPath(2));
  await writeChunks(world, 2);
  assert.deepEqual(await (await world.archived()).chunk(2), before);
  assert.deepEqual([node.verifiedIndex, kinds(node)], [5, ['started', 'chunk-refilled']]);
});

test('missing chunks hold retention, but not new uploads, unless they precede the local log', async (t) => {
  const world = await World.open(t);
  const [node, other] = world.nodes;
  world.start(node);
  await writeChunks(world, 4);
  for (const number of [2, 3]) await rm(world.chunkPath(number));
  await writeChunks(world, 2);
  assert.deepEqual([node.verifiedIndex, node.status.failure?.code, await chunkCount(world)], [0, 'DAMAGED', 6]);
  other.firstIndex = 4;
  world.start(other);
  await world.pass(5_000);
  assert.deepEqual([other.verifiedIndex, other.status.failure], [6, undefined]);
});

test('the older chunks of a long log are rechecked periodically', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  const archived = (await createArchive(world.store, IDENTITY)).partition(1);
  const entry = world.commit();
  for (const number of [1, 1_002]) await archived.createChunk(number, [entry]);
  // Listings reveal only names, so the other chunks need no content.
  for (let number = 2; number < 1_002; number++) await writeFile(world.chunkPath(number), '');
  world.start(node);
  await world.pass(3_000);
  await rm(world.chunkPath(500));
  await writeChunks(world, 1);
  assert.equal(node.verifiedIndex, 2);
  await world.pass(30_000);
  await writeChunks(world, 1);
  assert.deepEqual([node.verifiedIndex, node.status.failure?.code], [0, 'DAMAGED']);
});

test('an emptied store holds retention, and is not written to', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await writeChunks(world, 2);
  for (const name of await readdir(world.path)) await rm(join(world.path, name), { recursive: true });
  await world.load(10_000);
  assert.deepEqual([node.verifiedIndex, node.status.failure?.code, await readdir(world.path)], [0, 'DAMAGED', []]);
});

test('a damaged newest chunk is reported, and uploaded again once it is deleted', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.start(node);
  await writeChunks(world, 2);
  await world.damageChunk(2);
  await world.pass(5_000);
  await writeChunks(world, 1);
  assert.match(node.status.failure?.message ?? '', /Delete chunk 2 of partition 1/);
  await rm(world.chunkPath(2));
  await world.pass(10_000);
  assert.deepEqual([node.verifiedIndex, node.status.failure, await chunkCount(world)], [3, undefined, 2]);
});

test('snapshots reach a store that is slower than their turnover, and do not delay chunks', async (t) => {
  const world = await World.open(t);
  const [node] = world.nodes;
  world.fault = ({ kind, name }) => (kind === 'create' && name.endsWith('.snapshot') ? 8_000 : undefined);
  world.start(node);
  for (let second = 0; second < 15; second++) {
    await world.snapshot();
    await world.load(1_000);
    assert.ok(node.status.lagMs <= 3_000);
  }
  assert.deepEqual(kinds(node), ['started', 'snapshot-uploaded']);
});

test('a new leader uploads the newest snapshot, and a follower learns of it', async (t) => {
  const world = await World.open(t);
  const [, leader, follower] = world.nodes;
  world.start(leader, follower);
  world.commit();
  await world.snapshot();
  await world.pass(8_000);
  assert.deepEqual([leader.verifiedIndex, leader.status.snapshotOffset], [2, undefined]);
  world.leader = leader;
  await world.pass(5_000);
  assert.equal(leader.status.snapshotOffset, 3);
  world.commit();
  await world.snapshot();
  await world.pass(15_000);
  assert.equal(follower.status.snapshotOffset, 6);
});
