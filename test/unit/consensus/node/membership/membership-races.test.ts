// Membership changes that race with other events.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classifySender, type SenderVerdict } from '../../../../../consensus/ports/members-view.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const id = (name: string) => name as NodeId;

/**
 * Stalls this node's writes to the log of partition 1 from the next joint configuration on, until the returned function
 * is called.
 */
function stallWhenJoint({ log }: Host): () => void {
  const append = log.append.bind(log);
  let go = () => {};
  const gate = new Promise<void>((resolve) => {
    go = resolve;
  });
  log.append = async (entries) => {
    const isJoint = entries.some(({ type, payload }) => type === 'membership' && !Buffer.from(payload).includes('"outgoing":[]'));
    if (isJoint) await gate;
    await append(entries);
  };
  return () => {
    log.append = append;
    go();
  };
}

// The followers have committed the joint configuration, but the leader's slow disk has kept it from applying it. A
// second joint configuration must not follow.
test('a change waits while a joint configuration is committed but not yet left', async () => {
  const cluster = await TestCluster.started(3);
  cluster.prepare('n4');
  const leader = await cluster.leading();
  const { node } = leader;
  assert.ok(node !== undefined);
  await cluster.resolved(node.changeMembers({ kind: 'add', id: id('n4'), peerAddress: 'n4:1', clientAddress: 'n4:2' }));
  await cluster.join('n4');
  await cluster.time.pass(500);
  await cluster.caughtUp();
  const go = stallWhenJoint(leader);
  await cluster.resolved(node.changeMembers({ kind: 'promote', id: id('n4') }));
  const status = () => cluster.partition(leader).status();
  await cluster.time.until(() => status().membership.outgoing.length > 0 && status().isMembershipCommitted);
  const changing = node.changeMembers({ kind: 'remove', id: id('n4'), force: false });
  assert.equal(leader.failure, undefined);
  const result = await cluster.resolved(changing);
  assert.equal(result.kind === 'members-refused' && result.code, 'CHANGE_UNDER_WAY');
  go();
  await cluster.time.until(() => status().membership.outgoing.length === 0 && status().isMembershipCommitted);
  assert.deepEqual(status().membership.voters, ['n1', 'n2', 'n3', 'n4']);
  await cluster.close();
});

// A sole voter is a majority of the outgoing half of its joint configuration. If it loses that configuration with the
// end of its log, it must not lead alone without the entries that it has acknowledged.
test('a former sole voter keeps its claim until its learners respond, because a lost entry may have promoted one', async () => {
  const cluster = await TestCluster.started(1);
  const host = cluster.host(1);
  const { node, log } = host;
  assert.ok(node !== undefined);
  cluster.prepare('n2');
  await cluster.resolved(node.changeMembers({ kind: 'add', id: id('n2'), peerAddress: 'n2:1', clientAddress: 'n2:2' }));
  const other = await cluster.join('n2');
  await cluster.time.pass(500);
  await cluster.caughtUp();
  const go = stallWhenJoint(host);
  await cluster.resolved(node.changeMembers({ kind: 'promote', id: id('n2') }));
  const before = log.lastIndex;
  const committing = cluster.submitTo(host, []);
  await cluster.time.until(() => other.log.lastIndex === before + 2);
  // Both nodes have the joint configuration and the transaction. It is acknowledged, and the node stops before its next
  // write.
  cluster.isolated.add(other.id);
  const known = { state: host.state.progress, keys: host.keyIndex.disk.clone() };
  go();
  const committed = await committing;
  await cluster.stop(host);
  const acknowledged = log.at(before + 2);
  log.entries.length = before - log.base.index;
  log.claim = { index: acknowledged.index, term: acknowledged.term };
  host.state.progress = known.state;
  host.keyIndex.restore(known.keys);
  await cluster.start(host);
  await cluster.time.pass(10_000);
  assert.notEqual(cluster.partition(host).status().role, 'leader');
  cluster.isolated.delete(other.id);
  await cluster.leading();
  assert.deepEqual([committed.kind, await cluster.commit()], ['committed', 2]);
  await cluster.close();
});

/** The verdict of `to` on a hello from `from`. */
function verdictOn(from: Host, to: Host): SenderVerdict | undefined {
  const view = to.node?.membersView();
  const books = [from.node?.membersView().members ?? [], from.joined?.membership.members ?? []].flat();
  const memberSince = books.find((member) => member.id === from.id)?.memberSince ?? 0;
  return view && classifySender({ node: from.id, incarnation: from.incarnation, memberSince }, view);
}

async function replace(cluster: TestCluster, old: string, by: string): Promise<Host> {
  const address = cluster.prepare(by);
  const node = (await cluster.leading()).node;
  assert.ok(node !== undefined);
  const result = await cluster.resolved(
    node.changeMembers({ kind: 'replace', id: id(old), by: { id: id(by), peerAddress: address, clientAddress: `${by}:2` } }),
  );
  assert.equal(result.kind, 'members-changed', JSON.stringify(result));
  return cluster.join(by);
}

/** Waits until a leader of the partition reports these voters in a committed configuration. */
async function votersAre(cluster: TestCluster, partition: number, voters: readonly string[]): Promise<void> {
  await cluster.time.until(() =>
    cluster.hosts.some((host) => {
      const status = host.node?.partition(partition)?.status();
      const { membership } = status ?? {};
      return status?.role === 'leader' && status.isMembershipCommitted && `${membership?.voters}|${membership?.outgoing}` === `${voters}|`;
    }),
  );
}

// The new node has all of partition 1, but knows only the members of the genesis for partition 2. It must accept that
// partition's leader, which is being replaced, or it never receives the partition and the change never completes.
test('a node does not reject a peer as removed while a partition that it is behind on may still need that peer', async () => {
  const cluster = await TestCluster.started(3, {}, { partitions: 2 });
  cluster.delivers = (from, to) => ['member', 'stranger'].includes(verdictOn(from, to) ?? '');
  const old = await replace(cluster, 'n1', 'n4');
  for (const partition of [1, 2]) await votersAre(cluster, partition, ['n2', 'n3', 'n4']);
  await cluster.stop(cluster.host(1));
  const status = () => cluster.partition(old, 2).status();
  for (let attempt = 0; attempt < 20 && status().role !== 'leader'; attempt++) {
    const leader = cluster.hosts.find((host) => host.node?.partition(2)?.status().role === 'leader');
    if (leader !== undefined) await cluster.resolved(cluster.partition(leader, 2).transferLeadership(old.id));
    await cluster.time.pass(50);
  }
  assert.equal(status().role, 'leader');
  const judged = cluster.delivers;
  cluster.delivers = (from, to, partition) => (to.id !== 'n5' || partition !== 2) && judged(from, to, partition);
  const host = await replace(cluster, 'n4', 'n5');
  await votersAre(cluster, 1, ['n2', 'n3', 'n5']);
  await cluster.time.pass(1_000);
  assert.equal(verdictOn(old, host), 'member', 'as a learner of partition 1');
  cluster.delivers = judged;
  await votersAre(cluster, 2, ['n2', 'n3', 'n5']);
  await cluster.time.pass(1_000);
  for (const one of cluster.hosts.filter(({ node }) => node !== undefined && node !== old.node))
    assert.equal(verdictOn(old, one), 'removed', one.id);
  await cluster.close();
});

// The node's partition 1 has missed its own removal, so partition 2, which the node leads, sees an outdated intended
// set.
test('a leader whose partition 1 is behind transfers its other partitions, so that they converge', async () => {
  const cluster = await TestCluster.started(3, {}, { partitions: 2 });
  const leader = async () => {
    await cluster.time.until(() => cluster.hosts.some((host) => host.node?.partition(2)?.status().role === 'leader'));
    const found = cluster.hosts.find((host) => host.node?.partition(2)?.status().role === 'leader');
    assert.ok(found !== undefined);
    return found;
  };
  let old = await leader();
  for (let attempt = 0; attempt < 20 && old === (await cluster.leading()); attempt++) {
    await cluster.resolved(cluster.partition(old, 2).transferLeadership(undefined));
    await cluster.time.pass(50);
    old = await leader();
  }
  const left = cluster.hosts.filter((host) => host !== old).map((host) => host.id);
  cluster.delivers = (_, to, partition) => to !== old || partition !== 1;
  await replace(cluster, old.id, 'n4');
  await votersAre(cluster, 1, [...left, 'n4']);
  assert.equal(await leader(), old);
  cluster.delivers = () => true;
  await votersAre(cluster, 2, [...left, 'n4']);
  await cluster.close();
});

// A voter of the intended set becomes unreachable for partition 2 after the set is chosen. A joint configuration would
// commit nothing, although two of the three current voters are up.
test('no joint configuration is appended unless a majority of the incoming voters is up', async () => {
  const cluster = await TestCluster.started(3, {}, { partitions: 2 });
  await cluster.time.until(() => cluster.hosts.some((host) => host.node?.partition(2)?.status().role === 'leader'));
  const leader = cluster.hosts.find((host) => host.node?.partition(2)?.status().role === 'leader');
  const [deaf, goes] = cluster.hosts.filter((host) => host !== leader);
  assert.ok(leader !== undefined && deaf !== undefined && goes !== undefined);
  cluster.delivers = (from, to, partition) => partition !== 2 || (from !== deaf && to !== deaf);
  await cluster.time.pass(3_000);
  const node = (await cluster.leading()).node;
  assert.ok(node !== undefined);
  const result = await cluster.resolved(node.changeMembers({ kind: 'remove', id: goes.id, force: false }));
  assert.equal(result.kind, 'members-changed', JSON.stringify(result));
  await votersAre(cluster, 1, [leader.id, deaf.id].sort());
  const point = await cluster.resolved(cluster.partition(leader, 2).takeSnapshot());
  assert.equal(point.kind, 'snapshot-point', JSON.stringify(point));
  cluster.delivers = () => true;
  await votersAre(cluster, 2, [leader.id, deaf.id].sort());
  await cluster.close();
});
