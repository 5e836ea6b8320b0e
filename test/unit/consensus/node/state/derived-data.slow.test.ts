// A key index, a state or a snapshot of another history is never used. Those of earlier versions have no binding.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { LostEntriesError, MissingSnapshotError } from '../../../../../consensus/node/background/events.ts';
import type { Binding } from '../../../../../consensus/ports/binding.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import type { KeyRows } from '../../../../../consensus/vocabulary/key-rows.ts';
import { chunksOf } from '../../../../support/key-rows.ts';
import { type Host, TestCluster, valuesOf } from '../../../../support/node-cluster.ts';
import { started } from '../snapshots/archiving-cluster.ts';
import { testInBothFormats } from '../snapshots/recovery-formats.ts';

const OTHER_CLUSTER = 'f'.repeat(64);

function inOtherCluster({ binding }: { readonly binding: Binding | undefined }): Binding {
  return { ...defined(binding, 'a binding'), cluster: OTHER_CLUSTER };
}

/** A stopped node with one transaction for each character: `n` has a named key, and `g` a generated one. */
async function stopped(t: TestContext, kinds: string, { skippedKeys = 0, value = 'own' } = {}) {
  const cluster = await TestCluster.started(1);
  t.after(() => cluster.close());
  const host = cluster.host(1);
  for (let key = 0; key < skippedKeys; key++) cluster.submission();
  for (const kind of kinds) await cluster.commit([['put', value, value]], { named: kind === 'n' });
  await cluster.stored(host, kinds.length);
  await cluster.stop(host);
  return { cluster, host };
}

function other(t: TestContext, kinds: string) {
  return stopped(t, kinds, { skippedKeys: 100, value: 'other' });
}

async function offsetOf(cluster: TestCluster, host: Host, key: number): Promise<number | undefined> {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setUint32(12, key);
  const found = await cluster.resolved(cluster.partition(host).lookup({ kind: 'named', id }));
  return found.kind === 'committed' ? found.offset : undefined;
}

async function restart(cluster: TestCluster, host: Host): Promise<string[]> {
  await cluster.stop(host);
  host.events.length = 0;
  await cluster.start(host);
  await cluster.caughtUp();
  return cluster.logged(host, 'store-rebuilding').map(({ store, why }) => `${store}: ${why}`);
}

test('a key index of another history is rebuilt', async (t) => {
  const { cluster, host } = await stopped(t, 'nnnn');
  host.keyIndex.restore((await other(t, 'nnn')).host.keyIndex.disk);
  const reports = await restart(cluster, host);
  assert.deepEqual([await offsetOf(cluster, host, 2), await offsetOf(cluster, host, 102)], [2, undefined]);
  assert.deepEqual(reports, ['key-index: its chain digest at entry 4 differs from that of the log']);
  assert.deepEqual(await restart(cluster, host), []);
});

test('a state of another history is rebuilt', async (t) => {
  const { cluster, host } = await stopped(t, 'gggg');
  host.state.restore((await other(t, 'gggg')).host.state);
  const reports = await restart(cluster, host);
  assert.deepEqual(valuesOf(await cluster.get(host, ['own', 'other'], 4)), ['own', undefined]);
  assert.deepEqual(reports, ['state: its chain digest at entry 5 differs from that of the log']);
});

test('stores that are ahead of the log are rebuilt only if another cluster wrote them', async (t) => {
  const { cluster, host } = await stopped(t, 'nn');
  const { keyIndex, state } = (await other(t, 'nnnnnn')).host;
  host.keyIndex.restore(keyIndex.disk);
  host.state.restore(state);
  await assert.rejects(cluster.start(host), LostEntriesError);
  await host.keyIndex.bind(inOtherCluster(await keyIndex.stored()));
  host.state.binding = inOtherCluster(state);
  const why = `it was written in cluster ${OTHER_CLUSTER}`;
  assert.deepEqual(await restart(cluster, host), [`key-index: ${why}`, `state: ${why}`]);
  assert.deepEqual([await offsetOf(cluster, host, 2), await offsetOf(cluster, host, 102)], [2, undefined]);
});

test('without bindings, a matching key index is adopted and the state is rebuilt, once', async (t) => {
  const { cluster, host } = await stopped(t, 'ngnn');
  const { binding } = await host.keyIndex.stored();
  await host.keyIndex.bind(undefined);
  host.state.binding = undefined;
  assert.deepEqual(await restart(cluster, host), ['state: an earlier version wrote it without a chain digest']);
  assert.deepEqual([(await host.keyIndex.stored()).binding, host.keyIndex.loads], [binding, 0]);
  assert.deepEqual(valuesOf(await cluster.get(host, ['own'], 4)), ['own']);
  await cluster.stored(host, 4);
  host.ports.keyIndex.all = () => assert.fail('a bound index is not scanned');
  assert.deepEqual(await restart(cluster, host), []);
});

for (const [own, why] of [
  ['gnnn', 'it lacks the key of offset 2'],
  ['gggg', 'it has a key at offset 1 that is not in the log'],
] as const) {
  test(`a key index without a current binding is rebuilt if ${why}`, async (t) => {
    const { cluster, host } = await stopped(t, own);
    const { binding } = await host.keyIndex.stored();
    host.keyIndex.restore((await other(t, 'nnn')).host.keyIndex.disk);
    await host.keyIndex.bind(binding);
    assert.deepEqual(await restart(cluster, host), [`key-index: ${why}`]);
    assert.equal(await offsetOf(cluster, host, 101), undefined);
  });
}

for (const [where, own] of [
  ['within', 'nnnnnn'],
  ['ahead of', 'n'],
] as const) {
  test(`a snapshot of another history ${where} the log is quarantined`, async (t) => {
    const { cluster, host } = await stopped(t, own);
    const foreign = await TestCluster.started(1);
    t.after(() => foreign.close());
    await foreign.commitMany(4);
    const index = await foreign.snapshot();
    host.snapshots.kept = foreign.host(1).snapshots.kept;
    await restart(cluster, host);
    await cluster.commitMany(6);
    assert.deepEqual(host.snapshots.list(), []);
    assert.deepEqual(
      cluster.logged(host, 'snapshot-damaged').map((event) => event.index),
      [index],
    );
    assert.equal(await offsetOf(cluster, host, 1), 1);
  });
}

testInBothFormats('with only thin snapshots, a key index of another history is replaced from a peer', async (t, format) => {
  const site = await started(t, 3, format);
  await site.commitUntilOnlyThin();
  const host = await site.cluster.follower();
  await site.cluster.stop(host);
  const stored = await host.keyIndex.stored();
  await host.keyIndex.edit((index) => index.load(1, chunksOf([]), stored.appliedOffset));
  await host.keyIndex.bind(inOtherCluster(stored));
  await site.cluster.start(host);
  await site.assertKnowsKeys(host);
});

test('a key index of another history is left untouched if it cannot be rebuilt', async (t) => {
  const site = await started(t, 1);
  await site.commitUntilOnlyThin();
  const host = site.cluster.host(1);
  await site.cluster.stop(host);
  const { binding } = await host.keyIndex.stored();
  await host.keyIndex.bind(inOtherCluster({ binding }));
  site.cluster.archiveOf = undefined;
  await assert.rejects(site.cluster.start(host), /the key index belongs to another history \(it was written in cluster f+\)/);
  await host.keyIndex.bind(binding);
  await site.cluster.start(host);
  await site.assertKnowsKeys(host);
});

test('a state without a binding is left untouched if no snapshot can rebuild it', async (t) => {
  const site = await started(t, 1);
  await site.commitUntilOnlyThin();
  const host = site.cluster.host(1);
  await site.cluster.stop(host);
  const { progress } = host.state;
  host.state.binding = undefined;
  for (const { index } of host.snapshots.thin.list()) host.snapshots.thin.unreadable.add(index);
  await assert.rejects(site.cluster.start(host), MissingSnapshotError);
  assert.deepEqual(host.state.progress, progress);
});

/** A stopped node whose log is compacted beyond its last transaction. */
async function idleAndCompacted(t: TestContext) {
  const cluster = new TestCluster(1, { retention: { keep: 'snapshot' } });
  t.after(() => cluster.close());
  await cluster.startAll();
  const host = cluster.host(1);
  for (let key = 0; key < 3; key++) await cluster.commit([], { named: true });
  const { lastIndex } = host.log;
  while (host.log.base.index <= lastIndex + 1) await cluster.snapshot();
  await cluster.stop(host);
  return { cluster, host };
}

for (const isBound of [true, false]) {
  test(`a key index that shares no entry with the log is rebuilt, ${isBound ? 'despite its' : 'without a'} binding`, async (t) => {
    const { cluster, host } = await idleAndCompacted(t);
    host.keyIndex.restore((await other(t, 'nnn')).host.keyIndex.disk);
    if (!isBound) await host.keyIndex.bind(undefined);
    const reports = await restart(cluster, host);
    assert.deepEqual([await offsetOf(cluster, host, 2), await offsetOf(cluster, host, 102)], [2, undefined]);
    assert.deepEqual(reports, ['key-index: it shares no entry with the log']);
  });
}

for (const where of ['beyond the log', 'within a claim'])
  test(`a binding ${where} is no reason to use a key index that shares no entry with the log`, async (t) => {
    const { cluster, host } = await idleAndCompacted(t);
    host.keyIndex.restore((await other(t, 'nnn')).host.keyIndex.disk);
    await host.keyIndex.bind({ ...defined((await host.keyIndex.stored()).binding, 'a binding'), index: host.log.lastIndex + 100 });
    if (where === 'within a claim') host.log.claim = { index: host.log.lastIndex + 100, term: host.log.hardState.term };
    await restart(cluster, host);
    assert.deepEqual([await offsetOf(cluster, host, 2), await offsetOf(cluster, host, 102)], [2, undefined]);
  });

test('the key index of an idle node stays verifiable when its log is compacted', async (t) => {
  const { cluster, host } = await idleAndCompacted(t);
  assert.deepEqual([await restart(cluster, host), host.keyIndex.loads], [[], 0]);
});

// The index omits a binding that does not fit on the disk, so the node must not compact the entry of the old one.
test('the key index of an idle node stays verifiable while a full disk keeps its old binding', async (t) => {
  const cluster = new TestCluster(1, { retention: { keep: 'snapshot' } });
  t.after(() => cluster.close());
  await cluster.startAll();
  const host = cluster.host(1);
  await cluster.commit([], { named: true });
  const boundIndex = await cluster.snapshot();
  const { keyIndex } = host.ports;
  const put = t.mock.method(keyIndex, 'putBound', (partition: number, rows: KeyRows, { offset }: Binding) =>
    keyIndex.put(partition, rows, offset),
  );
  for (let point = 0; point < 30; point++) {
    await cluster.resolved(cluster.partition(host).takeSnapshot());
    await cluster.time.pass(100);
  }
  put.mock.restore();
  const [failure] = cluster.logged(host, 'snapshot-failed');
  assert.deepEqual([await restart(cluster, host), host.keyIndex.loads], [[], 0]);
  assert.match(failure?.why ?? '', /no space to renew the binding of the key index/);
  for (let point = 0; point < 30; point++) await cluster.snapshot();
  assert.ok(host.log.base.index > boundIndex, 'compaction resumes');
});

test('a key index that cannot be verified is left untouched if no snapshot can rebuild it', async (t) => {
  const { cluster, host } = await idleAndCompacted(t);
  await host.keyIndex.bind(undefined);
  for (const { index } of host.snapshots.list()) host.snapshots.unreadable.add(index);
  await assert.rejects(cluster.start(host), /the key index cannot be verified/);
  assert.equal(host.keyIndex.loads, 0);
});

test('a binding beyond the log is checked when its entry arrives', async (t) => {
  const cluster = await TestCluster.started(3);
  t.after(() => cluster.close());
  await cluster.commit([], { named: true });
  await cluster.caughtUp();
  const host = await cluster.follower();
  await cluster.stop(host);
  await host.keyIndex.bind({ ...defined((await host.keyIndex.stored()).binding, 'a binding'), index: host.log.lastIndex + 1 });
  await cluster.commit();
  await cluster.start(host);
  await cluster.time.until(() => host.failure !== undefined);
  assert.match(String(host.failure), /the key index belongs to another history/);
  host.failure = undefined;
  assert.match((await restart(cluster, host)).join(), /key-index: its chain digest/);
});
