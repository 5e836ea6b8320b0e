// Thin snapshots rely on the key index instead of copying it. Everything that needs the keys gets a complete snapshot.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterFormat } from '../../../../../consensus/ports/cluster-format.ts';
import { allSnapshots } from '../../../../../consensus/ports/snapshot-store.ts';
import type { StorageOptions } from '../../../../../consensus/ports/storage-options.ts';
import type { Submission } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';
import { WITHOUT_TRANSFERS } from './recovery-formats.ts';

const DROPS_LOG: Partial<StorageOptions> = { retention: { keep: 'snapshot' } };

function started(nodes: number, storage: Partial<StorageOptions> = {}, format?: ClusterFormat): Promise<TestCluster> {
  return new TestCluster(nodes, { snapshotIntervalBytes: 600, ...storage }).startAll(format);
}

/** Commits transactions with named keys, and lets the snapshots finish. The nth key of a cluster gets offset n. */
async function commitNamed(cluster: TestCluster, count: number): Promise<number> {
  let offset = 0;
  for (let done = 0; done < count; done++) offset = await cluster.commit([], { named: true });
  await cluster.time.pass(300);
  return offset;
}

function keyOf(number: number): Submission['key'] {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setUint32(12, number);
  return { kind: 'named', id };
}

async function assertKnowsKeys(cluster: TestCluster, host: Host, last: number): Promise<void> {
  await cluster.caughtUp([host]);
  for (let offset = 1; offset <= last; offset++) {
    assert.deepEqual(await cluster.resolved(cluster.partition(host).lookup(keyOf(offset))), { kind: 'committed', offset, isVoid: false });
  }
}

async function restartWithoutIndex(cluster: TestCluster, host: Host): Promise<void> {
  await cluster.stop(host);
  host.keyIndex.clear();
  await cluster.start(host);
}

function newestThin(host: Host) {
  const [thin] = host.snapshots.thin.list();
  assert.ok(thin !== undefined, `${host.id} has a thin snapshot`);
  return thin;
}

test('a periodic snapshot does not grow with the named keys, and does not read them', async () => {
  const cluster = await started(3);
  await commitNamed(cluster, 30);
  const host = cluster.host(1);
  const [before, complete] = [newestThin(host), host.snapshots.list()];
  host.ports.keyIndex.all = () => assert.fail('the keys are not read');
  await commitNamed(cluster, 60);
  assert.ok(newestThin(host).index > before.index + 40);
  assert.equal(newestThin(host).bytes, before.bytes);
  assert.equal(host.snapshots.thin.list().length, 2);
  assert.deepEqual(cluster.partition(host).snapshots(), complete);
  assert.equal(cluster.partition(host).storageStatus().snapshotIndex, newestThin(host).index);
  await cluster.close();
});

test('a restart continues from a thin snapshot without loading keys or reading older entries', async () => {
  const cluster = await started(1);
  const host = cluster.host(1);
  const last = await commitNamed(cluster, 40);
  await cluster.stop(host);
  // Startup reads the entry of each snapshot, to compare their digests.
  let from = 1;
  for (const { index } of allSnapshots(host.snapshots).reverse()) {
    if (from < index) host.log.corrupt(from, index - 1, { noticed: false });
    from = index + 1;
  }
  await cluster.start(host);
  await assertKnowsKeys(cluster, host, last);
  assert.deepEqual([host.keyIndex.loads, host.log.damage], [0, []]);
  await cluster.close();
});

test('a deleted state is loaded from a thin snapshot', async () => {
  const cluster = await started(1);
  const host = cluster.host(1);
  await commitNamed(cluster, 40);
  await cluster.stop(host);
  host.state.progress = { index: 0, offset: 0 };
  await cluster.start(host);
  assert.deepEqual([host.state.loads, host.keyIndex.loads, host.state.progress.index], [1, 0, newestThin(host).index]);
  await cluster.close();
});

for (const [retention, storage] of [
  ['keeps', {}],
  ['drops', DROPS_LOG],
] as const) {
  for (const nodes of [1, 3]) {
    test(`the key index can be deleted on one node after another, in a cluster of ${nodes} that ${retention} its log`, async () => {
      const cluster = await started(nodes, storage);
      const last = await commitNamed(cluster, 60);
      await cluster.caughtUp();
      for (const host of cluster.hosts) {
        assert.equal(host.log.base.index > 0, retention === 'drops');
        newestThin(host);
        await restartWithoutIndex(cluster, host);
        await assertKnowsKeys(cluster, host, last);
      }
      await cluster.close();
    });
  }
}

test('a requested snapshot is complete on every node', async () => {
  const cluster = await started(3);
  const last = await commitNamed(cluster, 40);
  const index = await cluster.snapshot();
  for (const host of cluster.hosts) {
    const [listed] = cluster.partition(host).snapshots();
    assert.deepEqual([listed?.index, listed?.namedKeys], [index, last]);
  }
  await cluster.close();
});

test('retention completes snapshots less often as the keys grow, and drops the log only up to a complete one', async () => {
  const cluster = await started(1, DROPS_LOG);
  const host = cluster.host(1);
  await commitNamed(cluster, 200);
  const completed = cluster.logged(host, 'snapshot-completed').map(({ index }) => index);
  const gaps = completed.slice(1).map((index, at) => index - (completed[at] ?? 0));
  assert.ok((gaps.at(-1) ?? 0) > 1.5 * (gaps[0] ?? Number.POSITIVE_INFINITY), `gaps of ${gaps}`);
  assert.ok(host.log.base.index > 0 && host.log.base.index <= (host.snapshots.list()[1]?.index ?? 0));
  await cluster.close();
});

test('a completed snapshot equals the one that a node without thin snapshots takes at that point', async () => {
  const cluster = await started(3, DROPS_LOG);
  const [leader, other] = [await cluster.leading(), await cluster.follower()];
  // A node takes complete snapshots while its newest one has no keys.
  const list = other.snapshots.list.bind(other.snapshots);
  other.snapshots.list = () => list().map((info) => ({ ...info, namedKeys: 0 }));
  while (cluster.logged(leader, 'snapshot-completed').length === 0) await commitNamed(cluster, 2);
  assert.deepEqual(other.snapshots.thin.list(), []);
  assert.deepEqual(leader.snapshots.list()[0], list()[0]);
  await cluster.close();
});

test('a leader that started from a thin snapshot installs a complete one on a follower', async () => {
  const cluster = await started(3, DROPS_LOG, WITHOUT_TRANSFERS);
  const away = await cluster.follower();
  await cluster.stop(away);
  const others = cluster.hosts.filter((host) => host !== away);
  let last = await commitNamed(cluster, 80);
  while (others.some((host) => newestThin(host).index <= (host.snapshots.list()[0]?.index ?? 0))) last = await commitNamed(cluster, 2);
  for (const host of others) await cluster.stop(host);
  for (const host of cluster.hosts) await cluster.start(host);
  await assertKnowsKeys(cluster, away, last);
  assert.equal(cluster.logged(away, 'installed').length, 1);
  assert.deepEqual(cluster.logged(away, 'install-failed'), []);
  await cluster.close();
});

test('a node leads despite unrepairable damage that a thin snapshot covers, and saves a second copy of the keys', async () => {
  const cluster = await started(1);
  const host = cluster.host(1);
  await commitNamed(cluster, 40);
  await cluster.stop(host);
  const { index } = newestThin(host);
  host.log.corrupt(index - 3, index - 2, { noticed: true });
  await cluster.start(host);
  await cluster.leading();
  await cluster.time.until(() => host.snapshots.list()[0]?.index === index);
  const last = await commitNamed(cluster, 1);
  await restartWithoutIndex(cluster, host);
  await assertKnowsKeys(cluster, host, last);
  await cluster.close();
});

test('the survivor of a lost majority completes the thin snapshot that covers its damage, so that a backup can use it', async () => {
  const cluster = await started(3);
  const host = cluster.host(1);
  const last = await commitNamed(cluster, 40);
  for (const each of cluster.hosts) await cluster.stop(each);
  const { index, nextOffset } = newestThin(host);
  host.log.corrupt(index - 3, index - 2, { noticed: true });
  await cluster.start(host);
  await cluster.time.pass(3_000);
  const [complete] = host.snapshots.list();
  assert.deepEqual([complete?.index, complete?.namedKeys], [index, Math.min(last, nextOffset - 1)]);
  await cluster.close();
});

test('complete snapshots with bit rot behind a thin one are found and replaced, so the key index can still be rebuilt', async () => {
  const cluster = await started(1, { ...DROPS_LOG, scrubBytesPerSecond: 1024 * 1024 });
  const host = cluster.host(1);
  let last = await commitNamed(cluster, 60);
  while (newestThin(host).index <= (host.snapshots.list()[0]?.index ?? 0)) last = await commitNamed(cluster, 2);
  const rotten = host.snapshots.list().map(({ index }) => index);
  for (const index of rotten) host.snapshots.unreadable.add(index);
  await cluster.time.pass(5_000);
  assert.equal(cluster.logged(host, 'snapshot-damaged')[0]?.index, rotten[0]);
  await restartWithoutIndex(cluster, host);
  await assertKnowsKeys(cluster, host, last);
  await cluster.close();
});

for (const nodes of [1, 3]) {
  for (const kind of ['thin', 'complete']) {
    test(`on an idle cluster of ${nodes}, all ${kind} snapshots with bit rot are found, and the newest state has a snapshot again`, async () => {
      const cluster = await started(nodes, { scrubBytesPerSecond: 1024 * 1024 }, kind === 'thin' ? undefined : 1);
      const last = await commitNamed(cluster, 25);
      const host = nodes === 1 ? cluster.host(1) : await cluster.follower();
      const store = kind === 'thin' ? host.snapshots.thin : host.snapshots;
      const rotten = store.list().map(({ index }) => index);
      for (const index of rotten) store.unreadable.add(index);
      await cluster.time.until(() => cluster.logged(host, 'snapshot-damaged').length >= rotten.length);
      store.unreadable.clear();
      await cluster.time.pass(1_000);
      assert.deepEqual(new Set(cluster.logged(host, 'snapshot-damaged').map(({ index }) => index)), new Set(rotten));
      assert.ok((allSnapshots(host.snapshots)[0]?.index ?? 0) >= (rotten[0] ?? Infinity));
      if (nodes > 1) assert.deepEqual(store.damaged(), []);
      await restartWithoutIndex(cluster, host);
      await assertKnowsKeys(cluster, host, last);
      await cluster.close();
    });
  }
}

test('a completion that fails is reported, keeps the log, and is retried', async () => {
  const cluster = await started(1, DROPS_LOG);
  const host = cluster.host(1);
  await commitNamed(cluster, 30);
  const [complete] = host.snapshots.list();
  host.snapshots.failure = new Error('EIO');
  await commitNamed(cluster, 50);
  assert.equal(cluster.logged(host, 'snapshot-failed')[0]?.why, 'EIO');
  assert.deepEqual(host.snapshots.list()[0], complete);
  assert.ok(host.log.base.index <= (complete?.index ?? 0));
  host.snapshots.failure = undefined;
  await cluster.time.pass(5_000);
  await commitNamed(cluster, 30);
  assert.ok((host.snapshots.list()[0]?.index ?? 0) > (complete?.index ?? 0));
  await cluster.close();
});

test('a completion is not a failure if newer snapshots replace its source before it is opened', async (t) => {
  const cluster = await started(1, DROPS_LOG);
  const host = cluster.host(1);
  await commitNamed(cluster, 30);
  const create = host.snapshots.create.bind(host.snapshots);
  let source: number | undefined;
  const isThin = (wanted: number | undefined) => host.snapshots.thin.list().some(({ index }) => index === wanted);
  t.mock.method(host.snapshots, 'create', async (header: Parameters<typeof create>[0]) => {
    if (source === undefined && isThin(header.index)) source = header.index;
    while (header.index === source && isThin(source)) await new Promise<void>((resume) => cluster.time.after(10, resume));
    return create(header);
  });
  for (let round = 0; source === undefined || isThin(source); round++) {
    assert.ok(round < 20, 'a completion starts, and its source is deleted');
    await commitNamed(cluster, 5);
  }
  await commitNamed(cluster, 30);
  assert.deepEqual(cluster.logged(host, 'snapshot-failed'), []);
  assert.ok((host.snapshots.list()[0]?.index ?? 0) > (source ?? assert.fail()), 'a newer snapshot is completed without a delay');
  await cluster.close();
});

test('a completion is abandoned if a peer supplies the same snapshot while the free space is checked', async (t) => {
  const cluster = await started(3);
  await commitNamed(cluster, 30);
  const [host, peer] = [cluster.host(1), cluster.host(2)];
  const { index } = newestThin(host);
  const complete = async (one: Host) => {
    await cluster.resolved(cluster.partition(one).readSnapshot({ index, position: 0, length: 1 }));
    await cluster.time.pass(300);
  };
  await complete(peer);
  const supplied = peer.snapshots.kept.find(({ info }) => info.index === index) ?? assert.fail();
  const all = host.ports.keyIndex.all.bind(host.ports.keyIndex);
  // The check counts the keys.
  const count = t.mock.method(host.ports.keyIndex, 'all', (partition: number) => {
    host.snapshots.kept.push(supplied);
    return all(partition);
  });
  await complete(host);
  assert.deepEqual([count.mock.callCount(), host.failure, cluster.logged(host, 'snapshot-failed')], [1, undefined, []]);
  await cluster.close();
});

test('nodes compare their thin snapshots', async () => {
  const cluster = await started(3);
  await commitNamed(cluster, 30);
  const [host, other] = [cluster.host(1), cluster.host(2)];
  assert.deepEqual(cluster.partition(host).storageStatus().diverged, []);
  const differing = () => other.snapshots.thin.list().map((info) => ({ ...info, stateDigest: new Uint8Array(32) }));
  cluster.peerStubs.set(other.id, { snapshots: async (_, kind) => (kind === 'thin' ? differing() : []) });
  await commitNamed(cluster, 15);
  await cluster.time.pass(1_500);
  assert.deepEqual(cluster.partition(host).storageStatus().diverged, [other.id]);
  await cluster.close();
});

test('a start without the key index keeps a thin snapshot that is the only cover of a corrupt entry', async () => {
  const cluster = await started(1);
  const host = cluster.host(1);
  const last = await commitNamed(cluster, 60);
  await cluster.stop(host);
  const { index } = newestThin(host);
  host.log.corrupt(index - 2, index - 2, { noticed: true });
  const keys = host.keyIndex.disk.clone();
  host.keyIndex.clear();
  await cluster.start(host).catch(() => undefined);
  await cluster.time.pass(5_000);
  await cluster.stop(host);
  host.keyIndex.restore(keys);
  await cluster.start(host);
  await assertKnowsKeys(cluster, host, last);
  await cluster.close();
});
