// Recovery of nodes that have only thin snapshots, after the loss of a key index or corruption of the log.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { MissingSnapshotError } from '../../../../../consensus/node/background/events.ts';
import { ArchiveUnavailableError } from '../../../../../consensus/ports/archive.ts';
import type { ClusterFormat } from '../../../../../consensus/ports/cluster-format.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import type { Host } from '../../../../support/node-cluster.ts';
import { type ArchivingCluster, LOG_ENTRIES_MAX, started } from '../snapshots/archiving-cluster.ts';
import { testInBothFormats, WITHOUT_TRANSFERS } from '../snapshots/recovery-formats.ts';
import { REPLAY_MS, withoutRecentSnapshots } from './lost-keys.ts';

/** A cluster that has grown from one node to three, so that its genesis does not name the current members. */
async function grown(t: TestContext, format?: ClusterFormat): Promise<ArchivingCluster> {
  const site = await started(t, 1, format);
  const { cluster } = site;
  for (const name of ['n2', 'n3']) {
    const id = name as NodeId;
    const change = async (wanted: Parameters<NonNullable<Host['node']>['changeMembers']>[0]) =>
      cluster.resolved((await cluster.leading()).node?.changeMembers(wanted) ?? assert.fail());
    cluster.prepare(name, name.slice(1).repeat(32));
    await change({ kind: 'add', id, peerAddress: `${name}:1`, clientAddress: `${name}:2` });
    const host = await cluster.join(name);
    await cluster.caughtUp();
    await change({ kind: 'promote', id });
    await cluster.time.until(() => cluster.partition(host).status().membership.voters.includes(id));
    await cluster.time.pass(500);
  }
  await site.commitUntilOnlyThin();
  return site;
}

testInBothFormats('the key index can be deleted on one node after another', async (t, format) => {
  const site = await started(t, 3, format);
  for (const host of site.cluster.hosts) {
    await site.commitUntilOnlyThin();
    await site.cluster.stop(host);
    host.keyIndex.clear();
    await site.cluster.start(host);
    await site.assertKnowsKeys(host);
  }
});

for (const nodes of [1, 3]) {
  test(`a cluster of ${nodes} without any key index or archived keys refuses to start, and keeps its thin snapshots`, async (t) => {
    const site = await started(t, nodes);
    const { cluster } = site;
    await site.commitUntilOnlyThin();
    for (const host of cluster.hosts) await cluster.stop(host);
    site.archive.start = cluster.hosts.map(({ log }) => log.base).toSorted((left, right) => left.index - right.index)[0];
    const before = cluster.hosts.map((host) => host.snapshots.thin.list());
    for (const host of cluster.hosts) host.keyIndex.clear();
    for (const host of cluster.hosts) {
      await cluster.start(host).catch((error: unknown) => {
        host.failure = error;
      });
    }
    await cluster.time.until(() => cluster.hosts.some(({ failure }) => failure !== undefined));
    const { failure } = cluster.hosts.find((host) => host.failure !== undefined) ?? {};
    assert.ok(failure instanceof MissingSnapshotError);
    assert.match(failure.message, /key index/);
    assert.deepEqual(
      cluster.hosts.map((host) => host.snapshots.thin.list()),
      before,
    );
    for (const host of cluster.hosts) host.failure = undefined;
  });
}

testInBothFormats('a node without its key index waits for a peer that cannot complete a snapshot yet', async (t, format) => {
  const site = await started(t, 3, format);
  const { cluster } = site;
  await site.commitUntilOnlyThin();
  const host = await cluster.follower();
  const peers = cluster.hosts.filter((other) => other !== host);
  const { freeBytes } = host;
  await cluster.stop(host);
  for (const peer of peers) peer.freeBytes = 0;
  await cluster.time.pass(1_000);
  host.keyIndex.clear();
  await cluster.start(host);
  await cluster.time.pass(5_000);
  assert.equal(host.failure, undefined);
  for (const peer of peers) peer.freeBytes = freeBytes;
  await site.assertKnowsKeys(host);
});

testInBothFormats('the founder of a grown cluster recovers its key index', async (t, format) => {
  const site = await grown(t, format);
  const host = site.cluster.host(1);
  await site.cluster.stop(host);
  host.keyIndex.clear();
  await site.cluster.start(host);
  await site.assertKnowsKeys(host);
});

test('a node with a corrupt entry knows the current members', async (t) => {
  const site = await grown(t);
  const { cluster } = site;
  const host = cluster.host(1);
  while (host.log.lastIndex < (host.snapshots.thin.list()[0]?.index ?? 0) + 3) await site.commit(1);
  await cluster.stop(host);
  host.log.corrupt(host.log.lastIndex - 1, host.log.lastIndex - 1, { noticed: true });
  await cluster.start(host);
  assert.deepEqual(host.node?.memberIds(), ['n1', 'n2', 'n3']);
});

/** A stopped single node. `keys` is a copy of the index that it has lost. */
async function aloneWithoutKeys(t: TestContext) {
  const site = await started(t, 1);
  const host = site.cluster.host(1);
  await site.commitUntilOnlyThin();
  await site.cluster.stop(host);
  const keys = host.keyIndex.disk.clone();
  host.keyIndex.clear();
  return { site, cluster: site.cluster, host, keys };
}

test('a single node rebuilds its key index from the archive', async (t) => {
  const { site, cluster, host } = await aloneWithoutKeys(t);
  await cluster.start(host);
  await site.assertKnowsKeys(host);
});

test('a node without an archive starts again when its key index is put back', async (t) => {
  const { site, cluster, host, keys } = await aloneWithoutKeys(t);
  cluster.archiveOf = undefined;
  await assert.rejects(cluster.start(host), /the key index lacks the keys of the thin snapshots/);
  host.keyIndex.restore(keys);
  await cluster.start(host);
  await site.assertKnowsKeys(host);
});

test('a single node exits if the archive cannot supply its keys, and starts when its key index is put back', async (t) => {
  const { site, cluster, host, keys } = await aloneWithoutKeys(t);
  site.archive.start = host.log.base;
  await cluster.start(host);
  await cluster.time.until(() => host.failure !== undefined);
  assert.ok(host.failure instanceof MissingSnapshotError);
  assert.match(host.failure.message, /lacks the keys .* The archive cannot supply the keys: the archive does not reach from entry 1/);
  host.failure = undefined;
  await cluster.stop(host);
  host.keyIndex.restore(keys);
  await cluster.start(host);
  await site.assertKnowsKeys(host);
});

testInBothFormats('a node without its key index recovers while another peer is down', async (t, format) => {
  const site = await started(t, 5, format);
  const { cluster } = site;
  await site.commitUntilOnlyThin();
  const host = await cluster.follower();
  await cluster.stop(host);
  await cluster.stop(await cluster.follower());
  await site.commit(2 * LOG_ENTRIES_MAX);
  await site.commitUntilOnlyThin();
  host.keyIndex.clear();
  await cluster.start(host);
  await site.assertKnowsKeys(host);
});

/** Stops a follower whose log has a complete snapshot at `index`, and later thin ones. No peer repairs entries. */
async function withOlderCompleteSnapshot(site: ArchivingCluster): Promise<{ readonly host: Host; readonly index: number }> {
  const { cluster } = site;
  await site.commitUntilOnlyThin();
  const host = await cluster.follower();
  const newestThin = () => host.snapshots.thin.list()[0]?.index ?? 0;
  // Nothing more is archived, so nothing more is compacted.
  const commitUntilThinAfter = async (index: number): Promise<void> => {
    for (; newestThin() <= index; await cluster.time.pass(300)) site.lastOffset = await cluster.commit([], { named: true });
  };
  await commitUntilThinAfter(host.log.lastIndex + 2);
  const index = newestThin();
  const request = { partition: 1, index, position: 0, length: 1 };
  for (const { node } of cluster.hosts) await cluster.resolved(node?.snapshotBytes(request) ?? assert.fail());
  await cluster.time.until(() => cluster.hosts.every(({ snapshots }) => snapshots.list()[0]?.index === index));
  await commitUntilThinAfter(index + 2);
  await cluster.stop(host);
  for (const { id } of cluster.hosts) cluster.peerStubs.set(id, { entries: async () => [] });
  return { host, index };
}

// The thin snapshot is the newest to cover the corruption, but the usable log must begin at the complete one.
test('a node without its key index skips corruption with a complete snapshot that is older than its thin ones', async (t) => {
  const site = await started(t, 3);
  const { host, index } = await withOlderCompleteSnapshot(site);
  host.log.corrupt(index - 1, index - 1, { noticed: true });
  host.keyIndex.clear();
  await site.cluster.start(host);
  await site.assertKnowsKeys(host);
});

for (const isPeerDown of [false, true])
  testInBothFormats(
    `it fetches a later snapshot if the corruption follows the complete one${isPeerDown ? ', and a peer is down' : ''}`,
    async (t, format) => {
      const site = await started(t, isPeerDown ? 5 : 3, format);
      const { cluster } = site;
      const { host, index } = await withOlderCompleteSnapshot(site);
      host.log.corrupt(index + 1, index + 1, { noticed: true });
      host.keyIndex.clear();
      if (isPeerDown) await cluster.stop(await cluster.follower());
      while (((await cluster.leading()).snapshots.thin.list().at(-1)?.index ?? 0) <= host.log.lastIndex) await site.commit(1);
      await cluster.start(host);
      await site.assertKnowsKeys(host);
    },
  );

for (const delayMs of [0, 20_000])
  testInBothFormats(
    `it keeps its unarchived log if a silent peer returns with the corrupt entry, and that is noticed after ${delayMs} ms`,
    async (t, format) => {
      const site = await started(t, 5, format);
      const { cluster } = site;
      const { host, index } = await withOlderCompleteSnapshot(site);
      const entry = host.log.entries.find((one) => one.index === index + 1) ?? assert.fail();
      host.log.corrupt(entry.index, entry.index, { noticed: true });
      host.keyIndex.clear();
      const silent = await cluster.follower();
      while (cluster.hosts.some((one) => one !== host && (one.snapshots.thin.list().at(-1)?.index ?? 0) <= host.log.lastIndex)) {
        site.lastOffset = await cluster.commit([], { named: true });
        await cluster.time.pass(100);
      }
      const timesOut = () => Promise.reject(new Error('timed out'));
      cluster.peerStubs.set(silent.id, { snapshots: timesOut, entries: timesOut });
      const { base } = host.log;
      await cluster.start(host);
      await cluster.time.pass(REPLAY_MS);
      // A long step of the replay delays the next poll like this listing does.
      const returned = new Promise<void>((resolve) => cluster.time.after(delayMs, resolve));
      const snapshots = (partition: number, kind?: 'thin') => returned.then(() => silent.node?.snapshots(partition, kind) ?? []);
      cluster.peerStubs.set(silent.id, { snapshots, entries: timesOut });
      await cluster.time.pass(delayMs + 2_000);
      cluster.peerStubs.set(silent.id, { entries: async () => [entry] });
      await site.assertKnowsKeys(host);
      assert.ok(host.log.base.index < entry.index, `the log began after ${base.index}, and now begins after ${host.log.base.index}`);
    },
  );

/** A stopped node without keys, whose replay must pass a corrupt entry of its log that no peer supplies. */
async function withCorruptionBeforeReplay(t: TestContext) {
  const site = await started(t, 3, WITHOUT_TRANSFERS);
  const { cluster } = site;
  const { leader, host, peer } = await withoutRecentSnapshots(site);
  const older = peer.snapshots.thin.list();
  await cluster.start(leader);
  for (const { id } of [leader, peer])
    cluster.peerStubs.set(id, { snapshots: async (_, kind) => (kind === 'thin' ? older : []), entries: async () => [] });
  const index = host.log.base.index + 2;
  host.log.corrupt(index, index, { noticed: true });
  return { site, cluster, host, index };
}

test('it gives up if unrepairable corruption blocks the replay, although a peer has an older snapshot', async (t) => {
  const { site, cluster, host, index } = await withCorruptionBeforeReplay(t);
  const read = site.archive.read.bind(site.archive);
  site.archive.read = (range) =>
    range.from === index ? Promise.reject(new ArchiveUnavailableError('corrupt', { failureCode: 'DAMAGED' })) : read(range);
  await cluster.start(host);
  await cluster.time.until(() => host.failure !== undefined);
  assert.ok(host.failure instanceof MissingSnapshotError);
  host.failure = undefined;
});

test('it continues if the archive repairs that corruption', async (t) => {
  const { site, cluster, host } = await withCorruptionBeforeReplay(t);
  await cluster.start(host);
  await cluster.time.pass(30_000);
  await site.assertKnowsKeys(host);
  assert.deepEqual(host.log.damage, []);
});

test('it keeps its thin snapshots if the log before them has corruption that it has not noticed yet', async (t) => {
  const site = await started(t, 3);
  const { cluster } = site;
  const { host, index } = await withOlderCompleteSnapshot(site);
  for (const peer of cluster.hosts) if (peer !== host) await cluster.stop(peer);
  const thin = host.snapshots.thin.list();
  host.log.corrupt(index + 1, index + 1, { noticed: false });
  host.keyIndex.clear();
  await cluster.start(host);
  await cluster.time.pass(5_000);
  assert.deepEqual(host.snapshots.thin.list(), thin);
});

// Both peers are replaying their logs, and have not reached this one yet.
testInBothFormats('it does not give up while its peers have only snapshots that precede its log', async (t, format) => {
  const site = await started(t, 3, format);
  const { cluster } = site;
  const { leader, host, peer } = await withoutRecentSnapshots(site);
  const older = peer.snapshots.thin.list();
  await cluster.start(leader);
  for (const { id } of [leader, peer]) cluster.peerStubs.set(id, { snapshots: async (_, kind) => (kind === 'thin' ? older : []) });
  await cluster.start(host);
  await cluster.time.pass(1_000);
  assert.equal(host.failure, undefined);
  cluster.peerStubs.clear();
  await site.assertKnowsKeys(host);
});
