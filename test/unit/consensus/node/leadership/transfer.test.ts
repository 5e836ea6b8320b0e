// Leadership transfer leaves no client with an unknown outcome, and does not wait indefinitely for a successor.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

/** Submits `count` transactions to the node, one per event-loop iteration, and collects the results as they arrive. */
function submitMany(cluster: TestCluster, host: Host, count: number): SubmitResult[] {
  const answers: SubmitResult[] = [];
  const stream = cluster.partition(host).openSubmitStream();
  for (let number = 0; number < count; number++) stream.submit([cluster.submission()], (_, answer) => answers.push(answer));
  return answers;
}

test('leadership moves to the requested node, and each submitted transaction is committed or was never appended', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(3);
  const leader = await cluster.leading();
  const successor = await cluster.follower();
  const before = submitMany(cluster, leader, 20);
  await cluster.time.pass(1);
  const handedOver = cluster.partition(leader).transferLeadership(successor.id);
  const during = submitMany(cluster, leader, 20);
  assert.deepEqual(await cluster.resolved(handedOver), { kind: 'transferred', leader: successor.id, changed: true });
  assert.equal(await cluster.leading(), successor);
  await cluster.time.until(() => before.length === 20 && during.length === 20);
  assert.ok(before.every(({ kind }) => kind === 'committed'));
  assert.ok(during.every((answer) => answer.kind === 'refused' && answer.code === 'NOT_LEADER' && answer.outcome === 'none'));
  await cluster.commit();
  await cluster.close();
});

test('transactions submitted during a transfer proceed if the successor is down', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  const away = await cluster.follower();
  cluster.isolated.add(away.id);
  const failed = cluster.partition(leader).transferLeadership(away.id);
  const during = submitMany(cluster, leader, 5);
  assert.deepEqual(await cluster.resolved(failed), { kind: 'not-taken', to: away.id });
  await cluster.time.until(() => during.length === 5);
  assert.ok(during.every(({ kind }) => kind === 'committed'));
  await cluster.close();
});

test('a transfer to the current leader is a no-op, and a non-leader names the leader', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  assert.deepEqual(await cluster.partition(leader).transferLeadership(leader.id), {
    kind: 'transferred',
    leader: leader.id,
    changed: false,
  });
  const follower = await cluster.follower();
  const refused = await cluster.partition(follower).transferLeadership(undefined);
  assert.deepEqual(refused, { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', leader: leader.id });
  await cluster.close();
});

test('a stopping node transfers leadership to a responsive follower, and still stops if there is none', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  const [away, other] = cluster.hosts.filter((host) => host !== leader);
  assert.ok(away !== undefined && other !== undefined);
  await cluster.stop(away);
  leader.node?.unreachable(away.id);
  await cluster.resolved(leader.node?.transferAllLeadership() ?? assert.fail());
  assert.equal(await cluster.leading(), other);
  await cluster.close();
  const alone = await TestCluster.started(1);
  await alone.resolved((await alone.leading()).node?.transferAllLeadership() ?? assert.fail());
  await alone.close();
});

test('a node that closes during a transfer reports an unknown outcome', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  for (const { id } of cluster.hosts) if (id !== leader.id) cluster.isolated.add(id);
  const handedOver = cluster.partition(leader).transferLeadership(cluster.hosts.find((host) => host !== leader)?.id);
  await cluster.stop(leader);
  assert.deepEqual(await handedOver, { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'unknown' });
  await cluster.close();
});

// A stopping node waits only a bounded time to learn its successor.
for (const [what, comesBack] of [
  ['is elected again', true],
  ['is in touch with nobody', false],
] as const) {
  test(`a stopping node stops leading once its successor campaigns, even if the successor disappears and the node ${what}`, async () => {
    const cluster = await TestCluster.started(3);
    const leader = await cluster.leading();
    const [successor, third] = cluster.hosts.filter((host) => host !== leader);
    assert.ok(successor !== undefined && third !== undefined);
    // The vote request to this node is lost.
    cluster.isolated.add(third.id);
    leader.node?.unreachable(third.id);
    await cluster.time.pass(1);
    const { events } = leader;
    events.push = (...emitted) => {
      const hasLeft = emitted.some((event) => event.kind === 'core' && event.event.kind === 'stepped-down');
      if (hasLeft) cluster.isolated.add(successor.id);
      if (hasLeft && comesBack) cluster.isolated.delete(third.id);
      return Array.prototype.push.apply(events, emitted);
    };
    const left = leader.node?.transferAllLeadership() ?? assert.fail();
    const named = cluster.partition(leader).transferLeadership(successor.id);
    await cluster.resolved(left);
    if (comesBack) assert.deepEqual(await cluster.resolved(named), { kind: 'not-taken', to: successor.id });
    await cluster.close();
    if (!comesBack) assert.deepEqual(await named, { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'unknown' });
  });
}
