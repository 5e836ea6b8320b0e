// The verdict on a follower: when it changes, what is logged, and what the leader concludes from it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { fitnessOf } from '../../../../support/partition-context.ts';
import { SickNodes } from '../../../../support/sick-nodes.ts';

test('a hung log makes only its own partition unfit, which is logged once, as is its recovery', async () => {
  const nodes = await SickNodes.started(3, {}, { partitions: 2 });
  const [host] = nodes.followers;
  const heal = nodes.delay(host.log, 'append');
  await nodes.write(800);
  assert.equal(nodes.reasonOf(host), undefined);
  await nodes.write(1_200);
  assert.equal(nodes.cluster.partition(host).status().unfit?.hasFitterPeer, true);
  assert.equal(nodes.reasonOf(host, 2), undefined);
  heal();
  await nodes.write(6_000);
  assert.deepEqual(
    host.events.filter(({ kind }) => kind === 'unfit' || kind === 'fit'),
    [
      { kind: 'unfit', partition: 1, reason: 'stalled-disk', operation: 'logWrite' },
      { kind: 'fit', partition: 1 },
    ],
  );
});

test('a follower that receives no entries lags even by a single one, and its leader reports the link', async () => {
  const nodes = await SickNodes.started(3);
  const { cluster, leader, followers } = nodes;
  const stalledLinks = () =>
    cluster
      .partition(leader)
      .status()
      .followers.flatMap(({ id, isLinkStalled }) => (isLinkStalled ? [id] : []));
  cluster.stalls = (_, to, lane) => to === followers[0].id && lane === 'bulk';
  await cluster.commit();
  await cluster.time.pass(4_000);
  assert.deepEqual([nodes.reasonOf(followers[0]), nodes.reasonOf(leader), stalledLinks()], ['lagging', undefined, [followers[0].id]]);
  cluster.stalls = () => false;
  await cluster.time.pass(1_200);
  assert.deepEqual([nodes.reasonOf(followers[0]), stalledLinks()], [undefined, []]);
});

test('a follower is slow beyond the limit but not below it, and recovers with its disk', async () => {
  const nodes = await SickNodes.started(3);
  const [slow, tolerable] = nodes.followers;
  const heal = nodes.delay(slow.log, 'append', 30);
  nodes.delay(tolerable.log, 'append', 15);
  await nodes.write(8_000);
  assert.deepEqual([nodes.reasonOf(slow), nodes.reasonOf(tolerable)], ['slow-disk', undefined]);
  heal();
  await nodes.write(8_000);
  assert.equal(nodes.reasonOf(slow), undefined);
});

test('a linearizable read on a follower does not wait for a former leader that never responds', async () => {
  const { cluster, leader, followers } = await SickNodes.started(3);
  cluster.peerStubs.set(leader.id, { committedOffset: () => new Promise(() => undefined) });
  const read = cluster.partition(followers[0]).readState({ kind: 'get-many', keys: [] }, { kind: 'linearizable' }, 800);
  await cluster.resolved(cluster.partition(leader).transferLeadership(followers[1].id));
  assert.equal((await cluster.resolved(read)).kind, 'values');
});

test('a linearizable read is refused at its deadline if the link to the leader is stalled', async () => {
  const { cluster, leader, followers } = await SickNodes.started(3);
  cluster.peerStubs.set(leader.id, { committedOffset: () => new Promise(() => undefined) });
  cluster.stalls = (from, _, lane) => from === followers[0].id && lane === 'bulk';
  await cluster.time.pass(2_000);
  const read = cluster.partition(followers[0]).readState({ kind: 'get-many', keys: [] }, { kind: 'linearizable' }, 800);
  assert.equal((await cluster.resolved(read)).kind, 'refused');
});

test('a follower without heartbeats sends its readers away only while appends arrive', async () => {
  const nodes = await SickNodes.started(3);
  const { cluster, leader, followers } = nodes;
  cluster.stalls = (_, to, lane) => to === followers[0].id && lane === 'control';
  await nodes.write(5_000);
  assert.equal(cluster.partition(followers[0]).status().unfit?.hasFitterPeer, true);
  for (const host of [leader, followers[1]]) await cluster.stop(host);
  await cluster.time.pass(4_000);
  assert.equal(nodes.reasonOf(followers[0]), undefined);
});

test('if all disks are full, only a replica that lacks entries sends its readers away', () => {
  const [from, to] = ['n2', 'n1'] as [NodeId, NodeId];
  const times = { waitMs: 0, logWriteMs: 1, stateWriteMs: 1 };
  const verdicts = [0, 1].map((appliedIndex) => {
    const fitness = fitnessOf({ isFull: () => true });
    for (let round = 0; round < 40; round++) {
      const report = { reason: 'full-disk', appliedIndex, stalledPeers: [], downPeers: [], ...times } as const;
      fitness.reports.record(from, { partition: 1, message: { kind: 'heartbeat', from, to, term: 1, commit: 0, round }, fitness: report });
      fitness.check({ elapsedMs: 100, lateMs: 0 }, undefined);
    }
    return fitness.unfit?.hasFitterPeer;
  });
  assert.deepEqual(verdicts, [false, true]);
});

test('a node stays fit when its peers are dead', async () => {
  const nodes = await SickNodes.started(3);
  for (const host of nodes.followers) await nodes.cluster.stop(host);
  await nodes.write(6_000);
  assert.deepEqual(nodes.cluster.logged(nodes.leader, 'unfit'), []);
});

test('a successor replaces a voter only when it has loaded its keys', async () => {
  const nodes = await SickNodes.started(3);
  const { cluster, leader, followers } = nodes;
  const by = { id: 'n4' as NodeId, peerAddress: cluster.prepare('n4'), clientAddress: 'n4:2' };
  const isVoter = () => cluster.partition(leader).status().membership.voters.includes(by.id);
  await cluster.resolved(Promise.resolve(leader.node?.changeMembers({ kind: 'replace', id: followers[0].id, by })));
  const { ports } = await cluster.join('n4');
  ports.keyIndex.isLoading = () => true;
  await nodes.write(3_000);
  assert.equal(isVoter(), false);
  ports.keyIndex.isLoading = () => false;
  await cluster.time.until(isVoter);
});

test('a healthy voter cannot be removed while the disk of another one hangs, but that one can', async () => {
  const nodes = await SickNodes.started(3);
  const [hung, healthy] = nodes.followers;
  const remove = (id: NodeId) =>
    nodes.cluster.resolved(Promise.resolve(nodes.leader.node?.changeMembers({ kind: 'remove', id, force: false })));
  nodes.delay(hung.log, 'append');
  await nodes.write(2_000);
  assert.equal((await remove(healthy.id))?.kind, 'members-refused');
  assert.equal((await remove(hung.id))?.kind, 'members-changed');
});

test('followers are ordered with fit ones first, and full disks last', () => {
  const [n2, n3, n4] = ['n2', 'n3', 'n4'] as [NodeId, NodeId, NodeId];
  const fitness = fitnessOf({ isFull: (node) => node === n2, isClockSkewed: (node) => node !== n4 });
  assert.deepEqual(fitness.bestFirst([n2, n3, n4]), [n4, n3, n2]);
});

test('a leader that is cut off does not hold its stalled links against its followers', () => {
  const [n2, n3] = ['n2', 'n3'] as [NodeId, NodeId];
  const fitness = fitnessOf({ isClockSkewed: (node) => node === n2, links: { stalledPeers: [n3], downPeers: [] } });
  assert.deepEqual(fitness.bestFirst([n3, n2]), [n2, n3]);
  fitness.isCutOff = true;
  assert.deepEqual(fitness.bestFirst([n2, n3]), [n3, n2]);
});
