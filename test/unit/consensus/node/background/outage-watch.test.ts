// Partitions that cannot commit: when a node reports the outage, which nodes it names, and when it reports recovery.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeEvent } from '../../../../../consensus/node/background/events.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';
import { START_MS } from '../../../../support/virtual-time.ts';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;

function outages(host: Host): readonly NodeEvent[] {
  return host.events.filter(({ kind }) => kind === 'outage' || kind === 'outage-over');
}

/** A cluster whose followers are down, with the remaining node and the time at which they stopped. */
async function withoutFollowers(partitions = 1): Promise<{ cluster: TestCluster; left: Host; others: readonly Host[] }> {
  const cluster = await TestCluster.started(3, {}, { partitions });
  const left = await cluster.leading();
  const others = cluster.hosts.filter((host) => host !== left);
  for (const host of others) await cluster.stop(host);
  return { cluster, left, others };
}

test('a lost quorum is reported after a few seconds, then every minute, and once on recovery', async () => {
  const { cluster, left, others } = await withoutFollowers(2);
  const lostAt = cluster.time.now;
  await cluster.time.pass(4 * SECOND);
  assert.deepEqual(outages(left), []);
  await cluster.time.pass(4 * SECOND);
  const [first] = cluster.logged(left, 'outage');
  assert.ok(first !== undefined);
  const { since, ...outage } = first;
  const silent = others.map(({ id }) => id).sort();
  assert.deepEqual(outage, { kind: 'outage', partitions: [1, 2], why: 'no-leader', silent });
  assert.ok(Math.abs(since - START_MS - lostAt) <= 2 * SECOND);

  await cluster.time.pass(2 * MINUTE);
  assert.equal(cluster.logged(left, 'outage').length, 3);
  assert.ok(cluster.logged(left, 'outage').every((each) => Math.abs(each.since - since) <= 1));
  for (const host of others) await cluster.start(host);
  await cluster.leading();
  await cluster.time.pass(5 * SECOND);
  const over = cluster.logged(left, 'outage-over');
  assert.deepEqual(over.flatMap(({ partitions }) => partitions).sort(), [1, 2]);
  for (const { lastedMs } of over) assert.ok(lastedMs > 2 * MINUTE && lastedMs < 2 * MINUTE + 12 * SECOND, `${lastedMs}`);
  await cluster.time.pass(MINUTE);
  assert.equal(cluster.logged(left, 'outage').length, 3);
  await cluster.close();
});

test('partitions are reported in numeric order, whichever stalled first', async () => {
  const cluster = await TestCluster.started(3, {}, { partitions: 2 });
  const left = await cluster.leading();
  cluster.drops = ({ partition }) => partition === 2;
  await cluster.time.pass(2 * SECOND);
  for (const host of cluster.hosts) if (host !== left) await cluster.stop(host);
  await cluster.time.pass(8 * SECOND);
  assert.deepEqual(
    cluster.logged(left, 'outage').map(({ partitions }) => partitions),
    [[1, 2]],
  );
  await cluster.close();
});

test('an election or an idle cluster is not an outage', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.stop(await cluster.leading());
  await cluster.leading();
  await cluster.time.pass(20 * SECOND);
  for (const host of cluster.hosts) assert.deepEqual(outages(host), []);
  await cluster.close();
});

test('an isolated node reports the outage itself, and does not name nodes that respond', async () => {
  const cluster = await TestCluster.started(3);
  const alone = await cluster.follower();
  cluster.isolated.add(alone.id);
  await cluster.time.pass(10 * SECOND);
  const silent = cluster.hosts.filter((host) => host !== alone).map(({ id }) => id);
  assert.deepEqual(
    cluster.logged(alone, 'outage').map((outage) => outage.silent),
    [silent],
  );
  for (const host of cluster.hosts) if (host !== alone) assert.deepEqual(outages(host), []);
  cluster.isolated.clear();
  await cluster.time.pass(5 * SECOND);
  assert.equal(cluster.logged(alone, 'outage-over').length, 1);
  await cluster.close();
});

test('a leader whose followers respond but write nothing reports their disks', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  const followers = cluster.hosts.filter((host) => host !== leader).map(({ id }) => id);
  cluster.drops = ({ message }) => message.kind === 'append-accepted';
  cluster
    .partition(leader)
    .openSubmitStream()
    .submit([cluster.submission()], () => undefined);
  await cluster.time.pass(10 * SECOND);
  assert.deepEqual(
    cluster.logged(leader, 'outage').map(({ why, silent }) => [why, silent]),
    [['not-acknowledged', followers]],
  );
  cluster.drops = () => false;
  await cluster.time.pass(5 * SECOND);
  assert.equal(cluster.logged(leader, 'outage-over').length, 1);
  await cluster.close();
});
