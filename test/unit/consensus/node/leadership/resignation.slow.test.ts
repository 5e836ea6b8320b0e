// An unfit leader leaves when a fitter voter could commit, and stays otherwise. No fault in this file ever heals.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UnfitReason } from '../../../../../consensus/vocabulary/fitness.ts';
import type { Host } from '../../../../support/node-cluster.ts';
import { SickNodes } from '../../../../support/sick-nodes.ts';

type Fault = (nodes: SickNodes, host: Host) => void;

const hangLog: Fault = (nodes, { log }) => nodes.delay(log, 'append');
const fillDisk: Fault = (_, host) => Object.assign(host, { freeBytes: 0 });
const loadKeys: Fault = (_, { ports }) => Object.assign(ports.keyIndex, { isLoading: () => true });
const skewClock: Fault = (_, host) => Object.assign(host, { clockMs: 60_000 });
const slowLog =
  (ms: number): Fault =>
  (nodes, { log }) =>
    nodes.delay(log, 'append', ms);
const slowKeys =
  (ms: number): Fault =>
  (nodes, { ports }) => {
    ports.keyIndex.mayContain = () => true;
    nodes.delay(ports.keyIndex, 'getMany', ms);
  };
const stallLane =
  (stalled: string, end: 'from' | 'to'): Fault =>
  ({ cluster }, { id }) => {
    const { stalls } = cluster;
    cluster.stalls = (from, to, lane) => stalls(from, to, lane) || (lane === stalled && { from, to }[end] === id);
  };

const URGENT: Record<string, readonly [Fault, UnfitReason | undefined]> = {
  'a hung log': [hangLog, 'stalled-disk'],
  'a hung state store': [(nodes, { ports }) => nodes.delay(ports.stateStore, 'apply'), 'stalled-disk'],
  'a hung key index': [slowKeys(Infinity), 'stalled-disk'],
  'a full disk': [fillDisk, 'full-disk'],
  'keys that are loading': [loadKeys, 'loading'],
  'stalled outgoing bulk lanes': [stallLane('bulk', 'from'), 'stalled-network'],
  'stalled outgoing control lanes': [stallLane('control', 'from'), 'stalled-network'],
  'stalled incoming bulk lanes': [stallLane('bulk', 'to'), 'lagging'],
};

async function checkReplaced(nodes: SickNodes): Promise<void> {
  await nodes.write(4_400);
  assert.notEqual(nodes.leaderOf()?.id, nodes.leader.id);
  assert.ok((await nodes.write(4_000)) <= 200, 'every later write succeeds');
}

for (const [name, [inject, reason]] of Object.entries(URGENT)) {
  test(`a leader with ${name} is replaced within five seconds`, async () => {
    const nodes = await SickNodes.started(3);
    inject(nodes, nodes.leader);
    await checkReplaced(nodes);
    assert.deepEqual(
      [nodes.leader, ...nodes.followers].map((host) => nodes.reasonOf(host)),
      [reason, undefined, undefined],
    );
    assert.equal(nodes.leaderChanges, 1);
  });
}

for (const [name, inject] of Object.entries({ 'a slow disk': slowLog(40), 'a skewed clock': skewClock })) {
  test(`a leader with ${name} resigns without a pause, and skips a follower with the same problem`, async () => {
    const nodes = await SickNodes.started(5);
    const sick = [nodes.leader, nodes.followers[0]];
    for (const host of sick) inject(nodes, host);
    assert.ok((await nodes.write(30_000)) <= 400);
    assert.ok(!sick.some((host) => host === nodes.leaderOf()));
    assert.equal(nodes.leaderChanges, 1);
  });
}

const SHARED = {
  'hung logs': hangLog,
  'writes of 100 ms': slowLog(100),
  'writes of 1.5 s': slowLog(1_500),
  'writes of 6 s': slowLog(6_000),
  'stalled bulk lanes': stallLane('bulk', 'from'),
};

for (const [name, inject] of Object.entries(SHARED)) {
  test(`the leader stays if all nodes have ${name}`, async () => {
    const nodes = await SickNodes.started(3);
    for (const host of nodes.cluster.hosts) inject(nodes, host);
    await nodes.write(25_000);
    assert.equal(nodes.leaderChanges, 0);
    for (const host of nodes.cluster.hosts) assert.notEqual(nodes.cluster.partition(host).status().unfit?.hasFitterPeer, true);
  });
}

test('a leader whose disk does not recover from a stall of all disks is replaced, although no further submit arrives', async () => {
  const nodes = await SickNodes.started(3);
  hangLog(nodes, nodes.leader);
  const heals = nodes.followers.map(({ log }) => nodes.delay(log, 'append'));
  await nodes.write(600);
  await nodes.cluster.time.pass(3_400);
  for (const heal of heals) heal();
  await nodes.cluster.time.pass(4_400);
  assert.equal(nodes.leaderChanges, 1);
});

test('the leader stays if its disk is the last to fill up', async () => {
  const nodes = await SickNodes.started(3);
  for (const host of [...nodes.followers, nodes.leader]) {
    fillDisk(nodes, host);
    await nodes.write(1_000);
  }
  await nodes.write(15_000);
  assert.equal(nodes.leaderChanges, 0);
});

test('a leader with a hung disk stays if the other voters are no quorum, so that it still serves reads', async () => {
  const nodes = await SickNodes.started(3);
  await nodes.cluster.stop(nodes.followers[0]);
  hangLog(nodes, nodes.leader);
  await nodes.write(8_000);
  assert.equal((await nodes.cluster.resolved(nodes.cluster.partition(nodes.leader).committedOffset())).kind, 'offset');
  assert.equal(nodes.leaderChanges, 0);
});

test('a leader with a hung disk is replaced although it reaches only one of the healthy followers', async () => {
  const nodes = await SickNodes.started(3);
  const ends = [nodes.leader.id, nodes.followers[0].id];
  nodes.cluster.stalls = (from, to) => ends.includes(from) && ends.includes(to);
  hangLog(nodes, nodes.leader);
  await checkReplaced(nodes);
});

test('a leader is replaced if only a follower with a hung disk completes the quorum that it reaches', async () => {
  const nodes = await SickNodes.started(5);
  const [hung, first, second] = nodes.followers;
  hangLog(nodes, hung);
  nodes.cluster.stalls = (from, to) => from === nodes.leader.id && (to === first.id || to === second.id);
  await checkReplaced(nodes);
});

test('a leader is replaced if it loses large packets to one follower, and the acknowledgements of the other', async () => {
  const nodes = await SickNodes.started(3);
  const { cluster, leader, followers } = nodes;
  cluster.stalls = (from, to, lane) =>
    lane === 'bulk' ? from === leader.id && to === followers[0].id : from === followers[1].id && to === leader.id;
  await checkReplaced(nodes);
});

test('a node whose partition 1 hangs for long gives up its other partitions, which would miss membership changes', async () => {
  const nodes = await SickNodes.started(3, {}, { partitions: 2 });
  // The balancer first settles the leaders.
  await nodes.cluster.time.pass(25_000);
  const host = nodes.leaderOf(2) ?? assert.fail();
  hangLog(nodes, host);
  await nodes.write(19_000);
  assert.equal(nodes.leaderOf(2)?.id, host.id);
  await nodes.write(6_000);
  assert.notEqual((nodes.leaderOf(2) ?? host).id, host.id);
});

test('a leader with a hung log is replaced while its followers commit, although one of them is unfit', async () => {
  const nodes = await SickNodes.started(3);
  nodes.delay(nodes.followers[0].ports.stateStore, 'apply');
  await nodes.write(3_000);
  hangLog(nodes, nodes.leader);
  await checkReplaced(nodes);
});

test('a leader with a full disk and stalled bulk lanes steps down, although its log is the longest', async () => {
  const nodes = await SickNodes.started(3);
  stallLane('bulk', 'from')(nodes, nodes.leader);
  await nodes.write(200);
  fillDisk(nodes, nodes.leader);
  await checkReplaced(nodes);
});

test('a leader that cannot deliver a configuration steps down for a quorum of the previous one', async () => {
  const nodes = await SickNodes.started(3);
  const { cluster, leader, followers } = nodes;
  const by = { id: 'n4' as Host['id'], peerAddress: cluster.prepare('n4'), clientAddress: 'n4:2' };
  await cluster.resolved(Promise.resolve(leader.node?.changeMembers({ kind: 'replace', id: followers[0].id, by })));
  const isJoint = () => cluster.partition(leader).status().membership.outgoing.length > 0;
  cluster.stalls = (from, _, lane) => from === leader.id && lane === 'bulk' && isJoint();
  const joiner = await cluster.join('n4');
  await cluster.time.until(isJoint);
  await cluster.stop(joiner);
  await checkReplaced(nodes);
});

test('an unfit node wins the election if no other can, and then resigns', async () => {
  const nodes = await SickNodes.started(3);
  const [loading, behind] = nodes.followers;
  loadKeys(nodes, loading);
  nodes.cluster.isolated.add(behind.id);
  await nodes.write(400);
  await nodes.cluster.stop(nodes.leader);
  nodes.cluster.isolated.clear();
  await checkReplaced(nodes);
  assert.equal(nodes.leaderOf()?.id, behind.id);
});

test('a transfer avoids a node that is loading, and is refused if it names that node', async () => {
  const nodes = await SickNodes.started(3);
  const [loading, ready] = nodes.followers;
  loadKeys(nodes, loading);
  await nodes.write(400);
  const transferTo = (host?: Host) => nodes.cluster.resolved(nodes.cluster.partition(nodes.leader).transferLeadership(host?.id));
  assert.deepEqual(await transferTo(loading), { kind: 'not-taken', to: loading.id });
  assert.deepEqual(await transferTo(), { kind: 'transferred', leader: ready.id, changed: true });
});

for (const size of [3, 5]) {
  test(`a transfer among ${size} nodes does not wait for a target whose disk hangs after one slow write`, async () => {
    const nodes = await SickNodes.started(size);
    const [target] = nodes.followers;
    await nodes.cluster.time.pass(2_000);
    const heal = nodes.delay(target.log, 'append', 900);
    await nodes.write(200);
    await nodes.cluster.time.pass(2_100);
    heal();
    hangLog(nodes, target);
    await nodes.write(200);
    const transfer = nodes.cluster.partition(nodes.leader).transferLeadership(target.id);
    const pauseMs = await nodes.write(6_000);
    assert.ok(pauseMs <= 600, `writes pause for ${pauseMs} ms`);
    assert.deepEqual(await transfer, { kind: 'not-taken', to: target.id });
  });
}

for (const [name, inject] of Object.entries({ 'a full disk': fillDisk, 'a skewed clock': skewClock, 'keys to load': loadKeys })) {
  test(`a node with ${name} gives up all of its partitions, and the balancer returns none`, async () => {
    const nodes = await SickNodes.started(3, {}, { partitions: 3 });
    inject(nodes, nodes.leader);
    await nodes.cluster.time.pass(25_000);
    assert.ok([1, 2, 3].every((partition) => nodes.leaderOf(partition) !== nodes.leader));
    nodes.leader.events.length = 0;
    await nodes.cluster.time.pass(21_000);
    assert.ok(nodes.cluster.logged(nodes.leader, 'core').every(({ event }) => event.kind !== 'became-leader'));
  });
}

for (const areAllHung of [false, true]) {
  test(`among nodes without reports, a leader with a hung disk ${areAllHung ? 'stays if theirs hang too' : 'is replaced'}`, async () => {
    const nodes = await SickNodes.started(3);
    for (const { id } of nodes.followers) nodes.cluster.withoutReports.add(id);
    for (const host of areAllHung ? nodes.cluster.hosts : [nodes.leader]) hangLog(nodes, host);
    await nodes.write(7_000);
    assert.equal(nodes.leaderChanges, areAllHung ? 0 : 1);
  });
}
