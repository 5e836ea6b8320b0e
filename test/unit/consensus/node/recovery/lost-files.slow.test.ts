// A node whose snapshots or runs are lost fetches only what it lacks.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { KeyRange } from '../../../../../consensus/ports/key-transfer.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { KEY_ROW_BYTES } from '../../../../../consensus/vocabulary/key-rows.ts';
import { RUNS_PATH } from '../../../../support/key-runs.ts';
import type { Host } from '../../../../support/node-cluster.ts';
import { keysOf, TransferringCluster } from '../snapshots/transferring-cluster.ts';

async function withoutSnapshots(t: TestContext) {
  const site = await TransferringCluster.started(t);
  await site.compactPast(20);
  const host = await site.cluster.follower();
  await site.cluster.stop(host);
  host.snapshots.kept = [];
  for (const { index } of host.snapshots.thin.list()) host.snapshots.thin.quarantine(index, 'rot');
  const completeDownloads = t.mock.method(host.snapshots, 'receive').mock;
  const fetchedKeys = () => site.cluster.logged(host, 'key-fetch-finished').map(({ bytes }) => bytes / KEY_ROW_BYTES);
  return { site, cluster: site.cluster, host, completeDownloads, fetchedKeys };
}

for (const isPeerDown of [false, true]) {
  test(`a node with corrupt snapshots keeps its log and its keys${isPeerDown ? ', although a peer is down' : ''}`, async (t) => {
    const { site, cluster, host, completeDownloads, fetchedKeys } = await withoutSnapshots(t);
    const reset = t.mock.method(host.log, 'reset').mock;
    if (isPeerDown) await cluster.stop(await cluster.leading());
    await cluster.start(host);
    await site.assertRecovers(host);
    assert.deepEqual([completeDownloads.callCount(), reset.callCount(), host.keyIndex.loads, fetchedKeys()], [0, 0, 0, []]);
  });
}

test('a late node with corrupt snapshots fetches only the keys that it has missed', async (t) => {
  const { site, cluster, host, completeDownloads, fetchedKeys } = await withoutSnapshots(t);
  const { lastOffset } = site;
  await site.compactPast(host.log.lastIndex);
  await cluster.start(host);
  await site.assertRecovers(host);
  const missed = host.log.base.nextOffset - 1 - lastOffset;
  assert.deepEqual([completeDownloads.callCount(), host.keyIndex.loads, fetchedKeys()], [0, 0, [missed]]);
});

test('a node with corrupt snapshots and no key index votes while it fetches the keys', async (t) => {
  const { site, cluster, host, completeDownloads, fetchedKeys } = await withoutSnapshots(t);
  host.keyIndex.clear();
  await cluster.start(host);
  await site.assertRecovers(host);
  assert.deepEqual([completeDownloads.callCount(), fetchedKeys().length], [0, 1]);
});

test('a complete snapshot replaces thin ones that keep failing', async (t) => {
  const { site, cluster, host, completeDownloads } = await withoutSnapshots(t);
  t.mock.method(host.snapshots.thin, 'receive', () => Promise.reject(new Error('checksum mismatch')));
  await cluster.start(host);
  await site.assertRecovers(host);
  assert.equal(completeDownloads.callCount(), 1);
});

async function replaceOldestRun({ keyIndex }: Host, contents: Uint8Array | undefined): Promise<void> {
  const names = (await keyIndex.disk.list(RUNS_PATH)).filter((name) => name.endsWith('.run'));
  keyIndex.disk.plant(`${RUNS_PATH}/${defined(names.sort()[0], 'a run')}`, contents);
}

for (const [fault, contents] of Object.entries({ missing: undefined, empty: new Uint8Array(0) })) {
  test(`a run that is ${fault} at startup is fetched from a peer`, async (t) => {
    const site = await TransferringCluster.started(t);
    await site.compactPast(20);
    const host = await site.cluster.follower();
    await site.cluster.stop(host);
    await replaceOldestRun(host, contents);
    const ranges: string[] = [];
    for (const peer of site.cluster.hosts) {
      const keys = (range: KeyRange) =>
        keysOf(peer)
          .read(range)
          .finally(() => ranges.push(`${range.through} ${range.first}`));
      site.cluster.peerStubs.set(peer.id, { keys });
    }
    await site.cluster.start(host);
    await site.assertRecovers(host);
    assert.equal(host.keyIndex.loads, 0);
    assert.deepEqual(ranges, [...new Set(ranges)], 'no page is fetched twice');
  });

  test(`if a run is ${fault} on every node, the leader rebuilds its index`, async (t) => {
    const site = await TransferringCluster.started(t);
    const { cluster } = site;
    for (const host of cluster.hosts) await cluster.stop(host);
    for (const host of cluster.hosts) await replaceOldestRun(host, contents);
    for (const host of cluster.hosts) await cluster.start(host);
    await cluster.time.pass(59_000);
    assert.ok(cluster.hosts.every((host) => keysOf(host).isMissing));
    for (const host of cluster.hosts) await site.assertRecovers(host);
  });

  test(`a single node exits if a run is ${fault}`, async (t) => {
    const { cluster } = await TransferringCluster.started(t, 1);
    const host = cluster.host(1);
    await cluster.stop(host);
    await replaceOldestRun(host, contents);
    await cluster.start(host);
    await cluster.time.until(() => host.failure !== undefined);
    assert.match(String(host.failure), /a run is (missing|truncated)/);
    host.failure = undefined;
  });
}

test('a node that lacks all runs and snapshots recovers when its peers start later', async (t) => {
  const { site, cluster, host } = await withoutSnapshots(t);
  const peers = cluster.hosts.filter((other) => other !== host);
  for (const peer of peers) await cluster.stop(peer);
  const { disk } = host.keyIndex;
  for (const name of await disk.list(RUNS_PATH)) if (name.endsWith('.run')) disk.plant(`${RUNS_PATH}/${name}`, undefined);
  await cluster.start(host);
  await cluster.time.pass(20_000);
  for (const peer of peers) await cluster.start(peer);
  await site.assertRecovers(host);
});

test('a node without keys recovers although its newest thin snapshot is in the lost end of its log', async (t) => {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  await site.compactPast(20);
  const host = await cluster.follower();
  await cluster.stop(host);
  const { index, term } = defined(host.snapshots.thin.list()[0], 'a thin snapshot');
  host.log.claim = { index: host.log.lastIndex, term };
  host.log.entries.length = index - 1 - host.log.base.index;
  host.snapshots.kept = [];
  host.keyIndex.clear();
  await cluster.start(host);
  await site.assertRecovers(host);
});

/** A stopped cluster without complete snapshots. Earlier versions did not renew the bindings of idle partitions. */
async function idleWithOldBindings(t: TestContext, nodes: number, { isArchiveLate = false } = {}) {
  const site = await TransferringCluster.started(t, nodes);
  const { cluster } = site;
  await site.compactPast(20);
  await cluster.snapshot();
  await cluster.time.pass(500);
  const binding = defined((await cluster.host(1).keyIndex.stored()).binding, 'a binding');
  assert.equal(binding.offset, site.lastOffset);
  const idleIndex = isArchiveLate ? await cluster.snapshot() : binding.index;
  await site.archiving.upload();
  const snapshot = site.archiving.uploaded.at(-1);
  while (cluster.hosts.some(({ log }) => log.base.index <= idleIndex)) {
    // A requested snapshot would be complete, so elections fill the log.
    const leader = await cluster.leading();
    await cluster.stop(leader);
    await cluster.start(leader);
    await cluster.caughtUp();
    await site.archiving.upload();
    await cluster.time.pass(500);
  }
  for (const host of cluster.hosts) {
    await cluster.stop(host);
    host.snapshots.kept = [];
    await host.keyIndex.bind(binding);
  }
  const { archive } = site.archiving;
  if (isArchiveLate) {
    archive.snapshots = [defined(snapshot, 'an archived snapshot')];
    archive.start = snapshot?.info;
    assert.deepEqual([archive.start?.index, archive.start?.nextOffset], [idleIndex, cluster.host(1).log.base.nextOffset]);
  }
  return { site, cluster, binding, archive };
}

for (const nodes of [1, 3]) {
  test(`the archive confirms a binding that precedes the log, in a cluster of ${nodes}`, async (t) => {
    const { site, cluster } = await idleWithOldBindings(t, nodes);
    for (const host of cluster.hosts) await cluster.start(host);
    for (const host of cluster.hosts) await site.assertRecovers(host);
    assert.ok(cluster.hosts.every(({ keyIndex }) => keyIndex.loads === 0));
  });
}

for (const isBound of [true, false]) {
  test(`a single node replays the archive if its idle index has ${isBound ? 'a foreign' : 'no'} binding`, async (t) => {
    const { site, cluster, binding } = await idleWithOldBindings(t, 1);
    const host = cluster.host(1);
    await host.keyIndex.bind(isBound ? { ...binding, digest: binding.digest.toReversed() } : undefined);
    await cluster.start(host);
    await site.assertRecovers(host);
    assert.equal(host.keyIndex.loads, 1);
  });
}

// The snapshot is usable although no transaction lies between it and the log.
for (const nodes of [1, 3]) {
  test(`a cluster of ${nodes} replays an archive that begins after its binding and its last transaction`, async (t) => {
    const { site, cluster } = await idleWithOldBindings(t, nodes, { isArchiveLate: true });
    for (const host of cluster.hosts) await cluster.start(host);
    for (const host of cluster.hosts) await site.assertRecovers(host);
  });
}

test('the keys of an archived snapshot are not loaded if the archive lacks the base of the idle log', async (t) => {
  const { cluster, archive } = await idleWithOldBindings(t, 1, { isArchiveLate: true });
  const host = cluster.host(1);
  const read = archive.read.bind(archive);
  archive.read = async (range) =>
    (await read(range)).map((entry) => (entry.index === host.log.base.index ? { ...entry, digest: entry.digest.toReversed() } : entry));
  await cluster.start(host);
  await cluster.time.until(() => host.failure !== undefined);
  assert.match(String(host.failure), /the key index cannot be verified/);
  assert.equal(host.keyIndex.loads, 0);
  host.failure = undefined;
});

// A node that has erased its only index must still reach the replay at its next start.
for (const isArchiveLate of [false, true]) {
  test(`a single node recovers after a restart during a replay from ${isArchiveLate ? 'a snapshot' : 'entry 1'}`, async (t) => {
    const { site, cluster, archive } = await idleWithOldBindings(t, 1, { isArchiveLate });
    const host = cluster.host(1);
    await host.keyIndex.bind(undefined);
    archive.cachedChunksMax = 1;
    archive.delayMs = 20;
    await cluster.start(host);
    await cluster.time.until(() => host.keyIndex.loads > 0, 60_000);
    await cluster.resolved(cluster.stop(host));
    assert.ok(((await host.keyIndex.stored()).binding?.index ?? 0) < host.log.base.index, 'the replay was interrupted');
    archive.delayMs = 0;
    await cluster.start(host);
    await site.assertRecovers(host);
  });
}

/** The peers of a stopped node serve their keys. Only the archive can confirm its own. */
async function withOneOldBinding(t: TestContext) {
  const { site, cluster, binding, archive } = await idleWithOldBindings(t, 3);
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.caughtUp();
  const host = await cluster.follower();
  await cluster.stop(host);
  await host.keyIndex.bind(binding);
  archive.cachedChunksMax = 0;
  await archive.read({ from: 1, to: 1 });
  return { site, cluster, archive, host };
}

// A failure of the store counted as a binding that the archive does not have, so the node fetched every key.
for (const [outageMs, loads] of [
  [14_000, 0],
  [17_000, 1],
] as const) {
  test(`an outage of the archive for ${outageMs} ms ${loads === 0 ? 'keeps' : 'replaces'} an idle index`, async (t) => {
    const { site, cluster, archive, host } = await withOneOldBinding(t);
    archive.store = 'down';
    await cluster.start(host);
    await cluster.time.pass(outageMs);
    archive.recover();
    await site.assertRecovers(host);
    assert.equal(host.keyIndex.loads, loads);
  });
}

test('an idle index is kept while a full disk delays the renewal of its binding', async (t) => {
  const { site, cluster, host } = await withOneOldBinding(t);
  const bind = t.mock.method(host.ports.keyIndex, 'bind', async () => undefined);
  await cluster.start(host);
  await cluster.time.pass(5_000);
  bind.mock.restore();
  await site.assertRecovers(host);
  assert.equal(host.keyIndex.loads, 0);
});

test('a single node keeps its idle index if the archive returns just before a replay', async (t) => {
  const { site, cluster, archive } = await idleWithOldBindings(t, 1);
  const host = cluster.host(1);
  archive.cachedChunksMax = 0;
  await archive.read({ from: 1, to: 1 });
  archive.store = 'down';
  archive.delayMs = 50;
  // The first search for a starting point follows a failed comparison, in the same round.
  archive.newestSnapshotUpTo = async () => void archive.recover();
  await cluster.start(host);
  await cluster.time.until(() => archive.store === 'up');
  await site.assertRecovers(host);
  assert.equal(host.keyIndex.loads, 0);
});
