// A leader offers a thin snapshot only for keys that a majority has flushed, and waits a bounded time for that.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { keysOf, TransferringCluster } from './transferring-cluster.ts';

/** A late follower needs a snapshot, while the other follower reports no progress of its flushed keys. */
async function withOneCopy(t: TestContext, { isMissing }: { isMissing: boolean }) {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  const leader = await cluster.leading();
  const network = { offers: 0, isReportHeld: true };
  cluster.onSend = (from, message) => {
    if ('message' in message && message.message.kind === 'install-snapshot') network.offers++;
    if (network.isReportHeld && from !== leader.id && 'fitness' in message && message.fitness?.keys !== undefined)
      Object.assign(message, { fitness: { ...message.fitness, keys: { ...message.fitness.keys, isMissing, flushedOffset: 0 } } });
  };
  const hosts = await site.leaveBehind();
  return { site, cluster, network, ...hosts };
}

test('the leader waits while a voter fills its gap, and then offers a thin snapshot', async (t) => {
  const { site, cluster, network, late } = await withOneCopy(t, { isMissing: true });
  await cluster.start(late);
  await cluster.time.pass(8_000);
  assert.equal(network.offers, 0);
  network.isReportHeld = false;
  await site.assertRecovers(late);
  assert.equal(cluster.logged(late, 'key-fetch-finished').length, 1);
});

test('the leader offers a complete snapshot if no other voter flushes the keys within five seconds', async (t) => {
  const { site, cluster, network, late } = await withOneCopy(t, { isMissing: false });
  await cluster.start(late);
  await cluster.time.pass(3_000);
  assert.equal(network.offers, 0);
  await cluster.time.until(() => network.offers > 0, 3_000);
  await site.assertRecovers(late);
  assert.deepEqual(cluster.logged(late, 'key-fetch-started'), []);
});

test('the leader soon offers a complete snapshot to a follower that its quorum needs', async (t) => {
  const { site, cluster, network, late, other } = await withOneCopy(t, { isMissing: true });
  await cluster.start(late);
  await cluster.stop(other);
  await cluster.time.until(() => network.offers > 0, 3_000);
  await site.assertRecovers(late);
  assert.deepEqual(cluster.logged(late, 'key-fetch-started'), []);
});

test('the flushed keys of a voter still count after it has stopped', async (t) => {
  const site = await TransferringCluster.started(t);
  const { late, other } = await site.leaveBehind();
  site.blockKeys();
  await site.cluster.stop(other);
  await site.cluster.start(late);
  await site.cluster.time.until(() => keysOf(late).isMissing);
  site.cluster.peerStubs.clear();
  await site.assertRecovers(late);
});

test('a follower whose index supports no transfers installs a complete snapshot', async (t) => {
  const site = await TransferringCluster.started(t);
  const { late } = await site.leaveBehind();
  late.keyIndex.clear();
  late.keyIndex.supportsLevels = false;
  late.snapshots.thin.kept = [];
  await site.cluster.start(late);
  await site.archiving.assertKnowsKeys(late);
  assert.deepEqual([late.ports.keyIndex.transfer?.(1), site.cluster.logged(late, 'install-failed')], [undefined, []]);
});
