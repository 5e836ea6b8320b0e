// Nodes install thin snapshots, and fetch their missing keys from each other.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { MISSING_KEYS } from '../../../../../consensus/node/background/key-reads.ts';
import { KeysUnavailableError } from '../../../../../consensus/ports/errors.ts';
import type { KeyRange } from '../../../../../consensus/ports/key-transfer.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { KEY_ROW_BYTES, keyCountOf } from '../../../../../consensus/vocabulary/key-rows.ts';
import { openLeveled } from '../../../log/keys/leveled-index.ts';
import { span, UNAVAILABLE } from '../../../log/keys/transfers.ts';
import { keyAt, keysOf, TransferringCluster } from '../snapshots/transferring-cluster.ts';

test('a late follower acknowledges with its gap, answers no lookup, and fetches only the gap', async (t) => {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  const { leader, late, other } = await site.withGap();
  const { flushedOffset } = keysOf(late);
  const through = late.log.base.nextOffset - 1;
  assert.deepEqual(await cluster.resolved(cluster.partition(late).lookup(keyAt(through))), MISSING_KEYS);
  await cluster.stop(other);
  await site.commit(1);
  await cluster.start(other);
  await cluster.caughtUp([leader, other]);
  cluster.peerStubs.delete(other.id);
  await site.assertRecovers(late);
  assert.ok(flushedOffset > 0);
  assert.deepEqual(
    cluster.logged(late, 'key-fetch-finished').map(({ bytes }) => bytes),
    [(through - flushedOffset) * KEY_ROW_BYTES],
  );
});

test('a node whose newest key before its gap is not in the history of its peers exits, also after a restart', async (t) => {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  const { leader, late, other } = await site.leaveBehind();
  for (const peer of [leader, other]) {
    const isKept = ({ through }: KeyRange) => through <= keysOf(late).flushedOffset;
    const none = { rows: new Uint8Array(0), next: undefined, spanRows: 0 };
    cluster.peerStubs.set(peer.id, { keys: async (range) => (isKept(range) ? none : keysOf(peer).read(range)) });
  }
  for (let start = 1; start <= 2; start++) {
    await cluster.start(late);
    // As while the index loads.
    t.mock.method(keysOf(late), 'read', () => Promise.reject(new KeysUnavailableError('it is loading its keys')), { times: 2 });
    await cluster.time.until(() => late.failure !== undefined);
    assert.match(String(late.failure), /^DivergenceError: .*the key index belongs to another history: a peer lacks its key of offset/);
    assert.deepEqual(cluster.logged(late, 'key-fetch-finished'), []);
    await cluster.stop(late);
    late.failure = undefined;
  }
});

test('a node fills its gap without the comparison if a corrupt block prevents it, and no peer can repair that', async (t) => {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  const { leader, late, other } = await site.withGap();
  const { flushedOffset } = keysOf(late);
  await cluster.stop(late);
  await site.corruptFirstKey(late);
  for (const peer of [leader, other]) {
    cluster.peerStubs.set(peer.id, {
      keys: (range) => (range.after < flushedOffset ? Promise.reject(new Error('timed out')) : keysOf(peer).read(range)),
    });
  }
  await cluster.start(late);
  await cluster.time.until(() => keysOf(late).flushedOffset > flushedOffset);
  assert.match(String(keysOf(late).corruption), /a block does not match its checksum/);
  assert.deepEqual(await cluster.resolved(cluster.partition(late).lookup(keyAt(1))), MISSING_KEYS);
  cluster.peerStubs.clear();
  await site.assertRecovers(late);
});

test('a node with a gap takes only thin snapshots, even on request', async (t) => {
  const site = await TransferringCluster.started(t);
  const { leader, late, other } = await site.withGap();
  const index = await site.cluster.snapshot([leader, other]);
  assert.deepEqual([late.snapshots.thin.list()[0]?.index, late.snapshots.list().some((info) => info.index === index)], [index, false]);
});

test('a follower is asked before the leader, and its invalid page is not stored', async (t) => {
  const site = await TransferringCluster.started(t);
  const { late, other } = await site.leaveBehind();
  let requests = 0;
  site.cluster.peerStubs.set(other.id, {
    keys: async (range) => {
      if (range.through === keysOf(late).flushedOffset) return keysOf(other).read(range);
      requests++;
      return { ...(await keysOf(other).read({ ...range, after: 0 })), next: undefined };
    },
  });
  await site.cluster.start(late);
  await site.assertRecovers(late);
  assert.equal(requests, 1);
});

test('a donor flushes the applied keys that a peer requests, and refuses later ones', async (t) => {
  const site = await TransferringCluster.started(t, 1);
  const host = site.cluster.host(1);
  while (keysOf(host).flushedOffset === site.lastOffset) await site.commit(1);
  const read = (through: number) =>
    site.cluster.resolved(defined(host.node, 'a node').keys({ partition: 1, ...span(site.lastOffset - 1, through) }));
  await assert.rejects(read(site.lastOffset + 1), UNAVAILABLE);
  assert.equal(keyCountOf((await read(site.lastOffset)).rows), 1);
});

test('after a power cut between the log reset and the gap, startup keeps the runs and adds the gap', async (t) => {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  const { late } = await site.leaveBehind();
  const [{ lastIndex }, disk] = [late.log, late.keyIndex.disk];
  await cluster.start(late);
  const { flushedOffset } = keysOf(late);
  t.mock.method(keysOf(late), 'skipTo', () => Promise.reject(new Error('power cut')));
  await cluster.time.until(() => late.failure !== undefined);
  assert.ok(late.log.base.index > lastIndex);
  await cluster.stop(late);
  disk.cutPower(() => 0.5);
  disk.restart();
  cluster.isolated.add(late.id);
  await cluster.start(late);
  await cluster.time.until(() => keysOf(late).isMissing);
  assert.ok(keysOf(late).flushedOffset >= flushedOffset);
  assert.equal(keysOf(late).appliedOffset, late.log.base.nextOffset - 1);
  cluster.isolated.clear();
  await site.assertRecovers(late);
});

for (const isRestarted of [false, true]) {
  test(`a thin snapshot that is downloaded but not installed is removed ${isRestarted ? 'at startup' : 'at once'}`, async (t) => {
    const site = await TransferringCluster.started(t);
    const { cluster } = site;
    const { late } = await site.leaveBehind();
    const [{ lastIndex }, { thin }] = [late.log, late.snapshots];
    const isStored = () => thin.list().some(({ index }) => index > lastIndex);
    await cluster.start(late);
    await cluster.time.until(() => cluster.partition(late).status().role === 'follower');
    // The installer reads the membership of the snapshot between the download and the installation.
    const read = t.mock.method(thin, 'read', () => {
      cluster.isolated.add(late.id);
      if (isRestarted) void late.node?.close();
      throw new Error('too many open files');
    });
    await cluster.time.until(isStored);
    read.mock.restore();
    await cluster.time.pass(500);
    assert.equal(isStored(), isRestarted);
    await cluster.stop(late);
    await cluster.start(late);
    await cluster.time.pass(100);
    assert.deepEqual([isStored(), keysOf(late).isMissing, late.log.lastIndex], [false, false, lastIndex]);
    cluster.isolated.clear();
    await site.assertRecovers(late);
  });
}

test('a node that has lost its index starts with one gap', async (t) => {
  const site = await TransferringCluster.started(t);
  await site.compactPast(20);
  const host = await site.cluster.follower();
  await site.cluster.stop(host);
  host.keyIndex.clear();
  host.snapshots.kept = [];
  await site.cluster.start(host);
  await site.assertRecovers(host);
  assert.equal(site.cluster.logged(host, 'key-fetch-finished').length, 1);
});

test('if all nodes lose their indexes, they replay the archive instead of exiting', async (t) => {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  await site.compactPast(20);
  for (const host of cluster.hosts) await cluster.stop(host);
  for (const { keyIndex } of site.cluster.hosts) keyIndex.clear();
  for (const host of cluster.hosts) host.snapshots.kept = [];
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.time.pass(20_000);
  assert.deepEqual(
    cluster.hosts.flatMap(({ failure }) => failure ?? []),
    [],
  );
  for (const host of cluster.hosts) await site.assertRecovers(host);
});

/** Only the node with the gap has the last entry, so it wins the election. `offset` is in its gap. */
async function withLeadingGap(t: TestContext, { canHandOver, hasArchive = true }: { canHandOver: boolean; hasArchive?: boolean }) {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  const { leader, late, other } = await site.withGap();
  await cluster.stop(other);
  await site.commit(1);
  await cluster.stop(leader);
  if (!hasArchive) {
    cluster.archiveOf = undefined;
    await cluster.stop(late);
    await cluster.start(late);
  }
  if (!canHandOver) {
    await site.corruptFirstKey(other);
    other.snapshots.kept = [];
  }
  await cluster.start(other);
  if (!canHandOver) await assert.rejects(cluster.resolved(other.ports.keyIndex.getMany(1, [keyAt(1).id])), UNAVAILABLE);
  await cluster.time.until(() => cluster.partition(late).status().role === 'leader');
  return { site, cluster, donor: leader, late, other, offset: late.log.base.nextOffset - 1 };
}

test('a leader with a gap refuses a repeated transaction, and hands over to a node that recognizes it', async (t) => {
  const { site, cluster, late, other, offset } = await withLeadingGap(t, { canHandOver: true });
  assert.deepEqual(await site.resend(late, offset), MISSING_KEYS);
  await cluster.time.until(() => cluster.partition(other).status().role === 'leader');
  const result = await site.resend(await cluster.leading(), offset);
  assert.equal(result.kind === 'committed' && result.offset, offset);
});

test('a leader that gets no keys for a minute rebuilds its index from the archive', async (t) => {
  const { site, cluster, late } = await withLeadingGap(t, { canHandOver: false });
  await cluster.time.pass(59_000);
  assert.deepEqual([cluster.partition(late).status().role, keysOf(late).isMissing], ['leader', true]);
  assert.match(cluster.logged(late, 'key-fetch-stalled').at(-1)?.why ?? '', /is unreachable; timed out/);
  await site.assertRecovers(late);
});

test('a rebuild keeps the runs until it has read the archive', async (t) => {
  const { site, cluster, late } = await withLeadingGap(t, { canHandOver: false });
  const load = t.mock.method(late.ports.keyIndex, 'load');
  const read = t.mock.method(site.archiving.archive, 'read', async () => []);
  await cluster.time.pass(59_000);
  await cluster.time.until(() => cluster.logged(late, 'key-rebuild-stalled').length > 0);
  assert.equal(load.mock.callCount(), 0);
  read.mock.restore();
  await site.assertRecovers(late);
});

test('if the donor returns before the rebuild has replaced the runs, the node keeps them and fills its gap', async (t) => {
  const { site, cluster, late, donor } = await withLeadingGap(t, { canHandOver: false });
  const load = t.mock.method(late.ports.keyIndex, 'load');
  await cluster.time.pass(59_000);
  await cluster.time.until(() => cluster.partition(late).status().role !== 'leader');
  cluster.peerStubs.delete(donor.id);
  await cluster.start(donor);
  await site.assertRecovers(late);
  assert.equal(load.mock.callCount(), 0);
});

test('a node serves the keys that it has until a rebuild replaces them', async (t) => {
  const { cluster, late } = await withLeadingGap(t, { canHandOver: false });
  await cluster.time.pass(59_000);
  await cluster.time.until(() => cluster.logged(late, 'waiting-for-snapshot').length > 0);
  const page = await cluster.resolved(defined(late.node, 'a node').keys({ partition: 1, ...span(0, 1) }));
  assert.equal(keyCountOf(page.rows), 1);
});

test('a rebuild without any valid snapshot keeps the runs', async (t) => {
  const { cluster, late } = await withLeadingGap(t, { canHandOver: false });
  const load = t.mock.method(late.ports.keyIndex, 'load');
  await cluster.time.pass(59_000);
  late.snapshots.thin.kept = [];
  await cluster.time.until(() => cluster.logged(late, 'waiting-for-snapshot').length > 0);
  assert.equal(load.mock.callCount(), 0);
});

test('a leader with no source for a rebuild lets another voter try', async (t) => {
  const { cluster, other } = await withLeadingGap(t, { canHandOver: false, hasArchive: false });
  await cluster.time.pass(59_000);
  assert.equal(cluster.partition(other).status().role, 'follower');
  await cluster.time.pass(5_000);
  assert.equal(cluster.partition(other).status().role, 'leader');
});

/** A stopped follower whose index reaches into its log, but not to its newest snapshot. */
async function withOlderIndex(t: TestContext) {
  const site = await TransferringCluster.started(t);
  await site.compactPast(20);
  const host = await site.cluster.follower();
  const [copy, { flushedOffset }] = [host.keyIndex.disk.clone(), keysOf(host)];
  while ((host.snapshots.thin.list()[0]?.nextOffset ?? 0) - 1 <= flushedOffset) await site.commit(1);
  await site.cluster.stop(host);
  host.keyIndex.restore(copy);
  host.snapshots.kept = [];
  const missing = defined(host.snapshots.thin.list()[0], 'a snapshot').nextOffset - 1 - flushedOffset;
  return { site, host, missing };
}

test('an older copy of the index is kept while the archive cannot replace it', async (t) => {
  const { site, host } = await withOlderIndex(t);
  site.cluster.isolated.add(host.id);
  t.mock.method(site.archiving.archive, 'read', async () => []);
  await site.cluster.start(host);
  await site.cluster.time.pass(15_000);
  await site.cluster.time.until(() => site.cluster.logged(host, 'key-rebuild-stalled').length > 0);
  assert.ok(keysOf(host).flushedOffset > 0);
});

test('an older copy of the index keeps its runs if it reaches into the log', async (t) => {
  const { site, host, missing } = await withOlderIndex(t);
  await site.cluster.start(host);
  await site.assertRecovers(host);
  assert.equal(site.cluster.logged(host, 'key-fetch-finished')[0]?.bytes, missing * KEY_ROW_BYTES);
});

test('an index that ends just before the log is replaced, because it may belong to another history', async (t) => {
  const site = await TransferringCluster.started(t);
  await site.compactPast(20);
  const host = await site.cluster.follower();
  const binding = defined(await site.cluster.resolved(host.ports.keyIndex.binding(1)), 'a binding');
  await site.cluster.stop(host);
  host.keyIndex.clear();
  host.snapshots.kept = [];
  const { index, nextOffset } = host.log.base;
  const foreign = await openLeveled(host.keyIndex.disk.mount());
  await foreign.putBound(1, new Uint8Array(0), { ...binding, index: index - 1, offset: nextOffset - 1 });
  await foreign.close();
  await site.cluster.start(host);
  await site.assertRecovers(host);
});

test('a leader that meets a corrupt block hands over without committing the transaction again, and repairs it', async (t) => {
  const site = await TransferringCluster.started(t);
  const leader = await site.cluster.leading();
  await site.corruptFirstKey(leader);
  assert.match(JSON.stringify(await site.resend(leader, 1)), /NOT_LEADER.*"outcome":"none"/);
  const result = await site.resend(await site.cluster.leading(), 1);
  assert.equal(result.kind === 'committed' && result.offset, 1);
  await site.assertRecovers(leader);
  assert.equal(site.cluster.logged(leader, 'key-fetch-finished').length, 1);
});

test('a single node stops on a corrupt block', async (t) => {
  const site = await TransferringCluster.started(t, 1);
  const host = site.cluster.host(1);
  await site.corruptFirstKey(host);
  assert.deepEqual(await site.cluster.resolved(site.cluster.partition(host).lookup(keyAt(1))), MISSING_KEYS);
  await site.cluster.time.until(() => host.failure !== undefined);
  assert.match(String(host.failure), /a block does not match its checksum/);
  host.failure = undefined;
});
