// A node is unfit if its peers reach each other's client address, but not its own.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { ClientNetwork } from '../../../../support/client-network.ts';
import type { SickNodes } from '../../../../support/sick-nodes.ts';

const REASON = 'unreachable-address';
const RESIGNED_MS = 3_500;

function checkUndisturbed({ cluster, leaderChanges }: SickNodes): void {
  assert.deepEqual([leaderChanges, cluster.hosts.flatMap((host) => cluster.logged(host, 'unfit'))], [0, []]);
}

for (const [size, blocked, down] of [
  [2, 1, 0],
  [3, 1, 0],
  [3, 2, 0],
  [3, 1, 1],
  [5, 1, 0],
  [5, 4, 0],
  [5, 2, 2],
] as const) {
  test(`of ${size} voters with ${blocked} unreachable and ${down} down, a reachable one takes over`, async () => {
    const { network, nodes, cluster, leader, followers } = await ClientNetwork.started(size);
    const running = [leader, ...followers];
    for (const host of running.splice(size - down)) await cluster.stop(host);
    const reasons = () => running.map((host) => nodes.reasonOf(host));
    network.block(...running.slice(0, blocked));
    await cluster.time.pass(RESIGNED_MS);
    assert.ok(running.indexOf(nodes.leaderOf() ?? leader) >= blocked);
    await cluster.time.pass(3_000);
    assert.deepEqual(
      reasons(),
      running.map((_, at) => (at < blocked ? REASON : undefined)),
    );
    network.block();
    await cluster.time.pass(1_200);
    assert.deepEqual([nodes.leaderChanges, ...new Set(reasons())], [1, undefined]);
  });
}

for (const size of [2, 3, 5]) {
  test(`if none of ${size} addresses can be reached, nothing changes, and probes become rare`, async () => {
    const { network, nodes, cluster } = await ClientNetwork.started(size);
    network.block(...cluster.hosts);
    await cluster.time.pass(33_000);
    network.sent = 0;
    await cluster.time.pass(20_000);
    assert.equal(network.sent, 0);
    network.block();
    await cluster.time.pass(14_000);
    assert.ok(network.sent > 4 * size);
    checkUndisturbed(nodes);
  });
}

test('a node stays fit if one peer reaches it, if its peers reach no one, or if another program replies', async () => {
  const { network, nodes, cluster, leader, followers } = await ClientNetwork.started(3);
  const faults: ClientNetwork['resultOf'][] = [
    (from, to) => (from === followers[0].id && to === leader.id ? 'missed' : 'reached'),
    (from, to) => (from === leader.id && to === followers[0].id ? 'missed' : 'reached'),
    (from) => (from === leader.id ? 'reached' : 'missed'),
    (_, to) => (to === leader.id ? 'inconclusive' : 'reached'),
  ];
  for (const fault of faults) {
    network.resultOf = fault;
    await cluster.time.pass(5_000);
    checkUndisturbed(nodes);
  }
});

test('a leader whose port is busy stays, however many probes it misses', async () => {
  const { network, nodes, cluster, leader } = await ClientNetwork.started(3);
  network.busy.add(leader.id);
  network.block(leader);
  await cluster.time.pass(10_000);
  network.busy.clear();
  network.block();
  await cluster.time.pass(3_000);
  checkUndisturbed(nodes);
});

test('short interruptions do not add up', async () => {
  const { network, nodes, cluster, leader } = await ClientNetwork.started(3);
  network.resultOf = (_, to) => (to === leader.id && cluster.time.monotonic() % 2_100 < 1_400 ? 'missed' : 'reached');
  await cluster.time.pass(15_000);
  checkUndisturbed(nodes);
});

test('an unreachable follower is reported by its leader, refused as a target, and not elected', async () => {
  const { network, nodes, cluster, leader, followers } = await ClientNetwork.started(3);
  const [blocked, other] = followers;
  network.block(blocked);
  await cluster.time.pass(RESIGNED_MS);
  const partition = cluster.partition(leader);
  assert.deepEqual(
    partition.status().followers.flatMap(({ id, unfit }) => (unfit ? [id, unfit.reason] : [])),
    [blocked.id, REASON],
  );
  assert.deepEqual(await cluster.resolved(partition.transferLeadership(blocked.id)), { kind: 'not-taken', to: blocked.id });
  await cluster.stop(leader);
  assert.equal((await cluster.leading()).id, other.id);
  assert.ok((await nodes.write(2_000)) <= 200, 'it still completes the quorum');
});

test('a learner can be unreachable, but one that alone is reachable makes no voter unfit', async () => {
  const { network, nodes, cluster, leader, followers } = await ClientNetwork.started(3);
  const member = { id: 'n4' as NodeId, peerAddress: cluster.prepare('n4'), clientAddress: 'n4:2' };
  await cluster.resolved((leader.node ?? assert.fail()).changeMembers({ kind: 'add', ...member }));
  const learner = await cluster.join('n4');
  network.block(leader, ...followers);
  await cluster.time.pass(6_000);
  checkUndisturbed(nodes);
  network.block(learner);
  await cluster.time.pass(RESIGNED_MS);
  assert.deepEqual([nodes.reasonOf(learner), nodes.leaderChanges], [REASON, 0]);
});

test('two running nodes suffice, and a verdict that no leader renews expires', async () => {
  const { network, nodes, cluster, leader, followers } = await ClientNetwork.started(3);
  const [stopped, running] = followers;
  await cluster.stop(stopped);
  network.block(leader);
  await cluster.time.pass(RESIGNED_MS);
  assert.equal(nodes.leaderOf()?.id, running.id);
  cluster.withoutReports.add(running.id);
  await cluster.time.pass(10_000);
  assert.equal(nodes.reasonOf(leader), REASON);
  await cluster.time.pass(51_000);
  assert.equal(nodes.reasonOf(leader), undefined);
});

test('the balancer does not choose a restarted node before its address has been probed', async () => {
  const { network, cluster, leader, followers } = await ClientNetwork.started(3);
  const [host] = followers;
  const isTarget = () => leader.node?.replica(1)?.canTransferTo(host.id);
  assert.equal(isTarget(), true);
  await cluster.stop(host);
  await cluster.time.pass(1_000);
  network.block(host);
  await cluster.start(host);
  for (let ms = 0; ms < RESIGNED_MS; ms += 10) {
    await cluster.time.pass(10);
    assert.equal(isTarget(), false, `after ${ms} ms`);
  }
});
