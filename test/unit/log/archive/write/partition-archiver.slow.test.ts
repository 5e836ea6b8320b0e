// The archiver in single scenarios: its schedule and cost, and the start of an archive.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createArchive, openArchive } from '../../../../../log/archive/archive.ts';
import { entriesAfter } from '../../../../support/log-fixture.ts';
import { IDENTITY, type Request, temporaryStore, World, type WorldNode } from './archiver-world.ts';

const kinds = (node: WorldNode): string[] => [...new Set(node.events.map(({ kind }) => kind))];
const isChunk = (kind: Request['kind']) => (request: Request) => request.kind === kind && request.name.endsWith('.chunk');
const chunkCount = async (world: World): Promise<number> => (await world.archived()).lastChunkNumber();

test('only the leader uploads, and an idle cluster only audits, even across elections', async (t) => {
  const world = await World.open(t);
  world.start(...world.nodes);
  await world.load(6_000);
  await world.pass(8_000);
  const end = world.log.length;
  assert.ok(world.requests.filter(isChunk('create')).every(({ node }) => node === world.leader));
  for (const node of world.nodes) assert.deepEqual([node.verifiedIndex, node.status.offset, node.status.lagMs], [end, 36, 0]);
  await world.pass(300_000);
  world.requests.length = 0;
  for (const leader of world.nodes) {
    world.leader = leader;
    world.commit(0);
    await world.pass(60_000);
  }
  assert.ok(world.requests.every(({ kind }) => kind !== 'create'));
  assert.ok(world.requests.length <= 3 * 11, `${world.requests.length} requests in three minutes`);
  for (const node of world.nodes) await world.crash(node);
  assert.equal(world.time.running, 0);
});

test('an idle cluster records its new format, and no chunk is uploaded until that has succeeded', async (t) => {
  const world = await World.open(t);
  world.start(...world.nodes);
  await world.writeChunks(1);
  const isMarker = ({ kind, name }: Request): boolean => kind === 'create' && name === 'cluster-format-3';
  world.fault = (request) => (isMarker(request) ? 'refused' : undefined);
  world.clusterFormat = 3;
  await world.pass(3_000);
  assert.ok(world.requests.some(isMarker));
  await world.writeChunks(2);
  assert.equal(await chunkCount(world), 1);
  world.fault = () => undefined;
  await world.pass(6_000);
  await world.checkChunks();
  assert.equal(await (await openArchive(world.store))?.clusterFormat(), 3);
});

test('a chunk costs at most three requests in a healthy cluster, including its verification', async (t) => {
  const world = await World.open(t);
  const retain = async (ms: number): Promise<void> => {
    for (const node of world.nodes) node.wanted = Math.max(0, world.log.length - 20);
    await world.load(ms);
    for (const node of world.nodes) node.firstIndex = node.verifiedIndex + 1;
  };
  world.start(...world.nodes);
  for (let round = 0; round < 2; round++) await retain(20_000);
  const before = await chunkCount(world);
  world.requests.length = 0;
  for (let round = 0; round < 3; round++) await retain(40_000);
  const chunks = (await chunkCount(world)) - before;
  for (const node of world.nodes) assert.equal(node.verifiedIndex, node.wanted);
  assert.ok(world.requests.length <= 3 * chunks, `${world.requests.length} requests for ${chunks} chunks`);
});

test('a fast log is uploaded by size, and a follower keeps up without downloading every chunk', async (t) => {
  const world = await World.open(t);
  const [leader, follower] = world.nodes;
  for (const node of world.nodes) node.segmentBytes = 100;
  world.start(leader, follower);
  for (let second = 0; second < 8; second++) {
    for (const node of world.nodes) node.wanted = Math.max(0, world.log.length - 2);
    await world.load(1_000, 100);
  }
  const chunks = await chunkCount(world);
  assert.ok(chunks >= 10, `${chunks} chunks`);
  assert.ok(world.requests.filter(isChunk('get')).filter(({ node }) => node === follower).length <= 2);
  assert.ok(follower.verifiedIndex >= world.log.length - 6, `${follower.verifiedIndex}`);
});

test('followers of a release without reports, or with another store at the URL, keep their archive complete', async (t) => {
  const world = await World.open(t);
  const [leader, follower, apart] = world.nodes;
  leader.isOld = true;
  apart.store = (await temporaryStore(t)).store;
  const own = (await createArchive(apart.store, IDENTITY)).partition(1);
  world.start(...world.nodes);
  await world.load(10_000);
  leader.isOld = false;
  await world.load(10_000);
  await world.pass(15_000);
  for (const node of [follower, apart]) assert.deepEqual([node.verifiedIndex, node.failure], [40, undefined]);
  assert.equal((await own.chunk(await own.lastChunkNumber()))?.last.index, 40);
});

test('a backlog crosses a slow uplink that all nodes share, and little is sent twice', async (t) => {
  const world = await World.open(t);
  const bytesPerMs = 200;
  world.start(...world.nodes);
  await world.writeChunks(1);
  world.fault = () => 'refused';
  await world.load(12_000, 256 * 1024);
  let [freeAt, sent] = [0, 0];
  world.fault = ({ bytes = 0 }) => {
    if (bytes === 0) return undefined;
    sent += bytes;
    freeAt = Math.max(freeAt, world.time.now) + bytes / bytesPerMs;
    return freeAt - world.time.now;
  };
  await world.pass(45_000);
  await world.checkChunks();
  assert.ok(sent <= 1.15 * 24 * 256 * 1024, `${sent} bytes sent`);
});

test('a follower of a busy leader makes no requests, and still takes over within 10 s', async (t) => {
  const world = await World.open(t);
  const [leader, follower] = world.nodes;
  const batchBytes = 512 * 1024;
  for (const node of world.nodes) node.wanted = 0;
  world.start(leader, follower);
  await world.load(6_000, batchBytes);
  world.requests.length = 0;
  await world.load(12_000, batchBytes);
  assert.deepEqual(
    world.requests.flatMap(({ node, kind, name }) => (node === follower ? [`${kind} ${name}`] : [])),
    [],
  );
  assert.ok(follower.status.lagMs <= 5_000);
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
  await world.writeChunks(1);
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
