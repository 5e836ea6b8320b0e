// Snapshots: the driver takes them, starts from them, and drops the log that they cover.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LostEntriesError, MissingSnapshotError } from '../../../../../consensus/node/background/events.ts';
import { logBytesBetween } from '../../../../../consensus/node/snapshots/snapshot-points.ts';
import { NoSpaceError } from '../../../../../consensus/ports/errors.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster, valuesOf } from '../../../../support/node-cluster.ts';

const hex = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString('hex');

test('all nodes take the same snapshot at a snapshot-point, and keep working meanwhile', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(8);
  const index = await cluster.snapshot();
  await cluster.commitMany(2);
  const infos = cluster.hosts.map((host) => host.snapshots.list()[0]);
  assert.equal(new Set(infos.map((info) => hex(info?.fileDigest))).size, 1);
  assert.deepEqual(
    infos.map((info) => [info?.index, info?.nextOffset]),
    infos.map(() => [index, 9]),
  );
  for (const host of cluster.hosts) {
    assert.equal(cluster.logged(host, 'snapshot-taken').length, 1);
    assert.deepEqual(cluster.partition(host).storageStatus().diverged, []);
  }
  await cluster.close();
});

test('the leader proposes a snapshot-point only when enough log has accumulated', async () => {
  const cluster = await TestCluster.started(3, { snapshotIntervalBytes: 3_000 });
  await cluster.commitMany(2);
  await cluster.time.pass(500);
  assert.equal(cluster.host(1).snapshots.list().length, 0);
  await cluster.commitMany(30);
  await cluster.time.pass(500);
  for (const host of cluster.hosts) assert.ok(host.snapshots.list().length >= 1);
  await cluster.close();
});

test('snapshots are one interval apart, up to three if they are large, and never closer than the size of a snapshot', () => {
  const between = (snapshotBytes: number) => logBytesBetween({ intervalBytes: 100, snapshotBytes });
  assert.deepEqual([0, 25, 26, 75, 76, 300, 301].map(between), [100, 100, 104, 300, 300, 300, 301]);
});

test('two snapshots are kept', async () => {
  const cluster = await TestCluster.started(1);
  const indexes: number[] = [];
  for (let round = 0; round < 4; round++) {
    await cluster.commitMany(2);
    indexes.unshift(await cluster.snapshot());
  }
  assert.deepEqual(
    cluster
      .host(1)
      .snapshots.list()
      .map(({ index }) => index),
    indexes.slice(0, 2),
  );
  await cluster.close();
});

test('a follower refuses to propose a snapshot-point', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  const refused = await cluster.resolved(cluster.partition(await cluster.follower()).takeSnapshot());
  assert.deepEqual(refused, { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', leader: leader.id });
  await cluster.close();
});

test('a restart continues from the snapshot and applies only later entries', async () => {
  const cluster = await TestCluster.started(1);
  const host = cluster.host(1);
  await cluster.commitMany(9);
  const index = await cluster.snapshot();
  const last = await cluster.commitMany(3);
  await cluster.get(host, [], last);
  await cluster.stop(host);
  // Any read before the snapshot-point would now fail.
  host.log.corrupt(1, index - 1, { noticed: false });
  await cluster.start(host);
  await cluster.leading();
  assert.equal(cluster.partition(host).status().appliedOffset, last);
  assert.deepEqual([host.state.loads, host.keyIndex.loads], [0, 0]);
  assert.deepEqual(valuesOf(await cluster.get(host, ['key1', 'key9'], last)), ['value1', 'value9']);
  const again = await cluster.resolved(cluster.partition(host).lookup({ kind: 'generated', id: idOf(1), creationOffset: 0 }));
  assert.deepEqual(again, { kind: 'committed', offset: 1, isVoid: false });
  await cluster.close();
});

test('a state and a key index that were removed are loaded from the snapshot', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(9);
  await cluster.snapshot();
  const last = await cluster.commitMany(3);
  const host = await cluster.follower();
  await cluster.stop(host);
  host.state.clear();
  host.keyIndex.clear();
  await cluster.start(host);
  assert.deepEqual([host.state.loads, host.keyIndex.loads], [1, 1]);
  await cluster.caughtUp();
  assert.deepEqual(valuesOf(await cluster.get(host, ['key1', 'key9'], last)), ['value1', 'value9']);
  const named = await cluster.resolved(cluster.partition(host).lookup({ kind: 'named', id: idOf(3) }));
  assert.deepEqual(named, { kind: 'committed', offset: 3, isVoid: false });
  await cluster.close();
});

test('a damaged newest snapshot is quarantined, the previous one is used, and replay retakes the damaged one', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(5);
  await cluster.snapshot();
  await cluster.commitMany(5);
  const newest = await cluster.snapshot();
  const host = await cluster.follower();
  await cluster.stop(host);
  host.snapshots.unreadable.add(newest);
  host.state.clear();
  await cluster.start(host);
  assert.deepEqual(
    cluster.logged(host, 'snapshot-damaged').map(({ index }) => index),
    [newest],
  );
  await cluster.caughtUp();
  await cluster.time.until(() => host.snapshots.list()[0]?.index === newest);
  assert.deepEqual(valuesOf(await cluster.get(host, ['key1', 'key5'], 10)), ['value1', 'value5']);
  await cluster.close();
});

test('if all snapshots are damaged and the log is complete, it is replayed from the start', async () => {
  const cluster = await TestCluster.started(3);
  const last = await cluster.commitMany(5);
  const index = await cluster.snapshot();
  const host = await cluster.follower();
  await cluster.stop(host);
  host.snapshots.unreadable.add(index);
  host.state.clear();
  await cluster.start(host);
  await cluster.caughtUp();
  assert.deepEqual(valuesOf(await cluster.get(host, ['key5'], last)), ['value5']);
  await cluster.close();
});

/**
 * A stopped follower in a cluster of three. Its log starts after a snapshot that it has lost, along with all later
 * ones.
 */
async function withoutSnapshots(): Promise<{ cluster: TestCluster; host: Host; others: readonly Host[] }> {
  const cluster = await TestCluster.started(3, { retention: { keep: 'snapshot' } });
  for (let round = 0; round < 2; round++) {
    await cluster.commitMany(12);
    await cluster.snapshot();
  }
  await cluster.commitMany(2);
  await cluster.caughtUp();
  const host = await cluster.follower();
  assert.ok(host.log.base.index > 0);
  await cluster.stop(host);
  await cluster.start(host);
  await cluster.caughtUp();
  await cluster.stop(host);
  host.snapshots.kept = [];
  host.state.clear();
  host.keyIndex.clear();
  return { cluster, host, others: cluster.hosts.filter((other) => other !== host) };
}

test('a log that starts after a lost snapshot continues from another node’s copy', async () => {
  const { cluster, host, others } = await withoutSnapshots();
  const { lastIndex } = host.log;
  const first = host.log.at(lastIndex);
  await cluster.start(host);
  await cluster.caughtUp();
  assert.equal(host.log.at(lastIndex), first, 'nothing of the log is given up');
  const last = await cluster.commit([['put', 'k', '1']]);
  assert.deepEqual(
    valuesOf(await cluster.get(host, ['key9', 'k'], last)),
    valuesOf(await cluster.get(others[0] as Host, ['key9', 'k'], last)),
  );
  // A snapshot flushes the keys.
  await cluster.snapshot();
  assert.deepEqual((await host.keyIndex.stored()).keys, (await (others[0] as Host).keyIndex.stored()).keys);
  await cluster.close();
});

test('a node that lost its snapshot starts from that of its peers if they have compacted its log', async () => {
  const { cluster, host, others } = await withoutSnapshots();
  const { lastIndex } = host.log;
  for (let round = 0; round < 2; round++) {
    await cluster.commitMany(12);
    await cluster.snapshot(others);
  }
  assert.ok(others.every(({ snapshots }) => snapshots.list().every(({ index }) => index > lastIndex)));
  await cluster.start(host);
  await cluster.caughtUp();
  assert.ok(host.log.base.index > lastIndex);
  assert.equal(host.log.claim, undefined);
  const last = await cluster.commit([['put', 'k', '1']]);
  assert.deepEqual(
    valuesOf(await cluster.get(host, ['key9', 'k'], last)),
    valuesOf(await cluster.get(others[0] as Host, ['key9', 'k'], last)),
  );
  await cluster.close();
});

test('a node that lost its snapshot does not participate until it has fetched one', async () => {
  const { cluster, host, others } = await withoutSnapshots();
  for (const { id } of others) cluster.isolated.add(id);
  host.events.length = 0;
  const { hardState } = host.log;
  await cluster.start(host);
  await cluster.time.pass(5_000);
  assert.deepEqual(
    host.events.map(({ kind }) => kind),
    ['waiting-for-snapshot'],
  );
  assert.equal(host.failure, undefined);
  assert.equal(host.log.hardState, hardState);
  cluster.isolated.clear();
  await cluster.caughtUp();
  await cluster.close();
});

test('a log that starts after a snapshot is rejected only if no node has a matching snapshot', async () => {
  const { cluster, host, others } = await withoutSnapshots();
  for (const { id } of others) cluster.peerStubs.set(id, { snapshots: async () => [] });
  await cluster.start(host);
  await cluster.time.until(() => host.failure !== undefined);
  assert.ok(host.failure instanceof MissingSnapshotError);
  await cluster.stop(host);
  cluster.peerStubs.clear();
  await cluster.start(host);
  await cluster.caughtUp();
  await cluster.close();
});

test('a single node whose log starts after a lost snapshot does not start', async () => {
  const cluster = await TestCluster.started(1, { retention: { keep: 'snapshot' } });
  for (let round = 0; round < 2; round++) {
    await cluster.commitMany(12);
    await cluster.snapshot();
  }
  const host = cluster.host(1);
  assert.ok(host.log.base.index > 0);
  await cluster.stop(host);
  host.snapshots.kept = [];
  await assert.rejects(cluster.start(host), MissingSnapshotError);
  assert.equal(host.log.isOpen, false);
  await cluster.close();
});

test('a log that lost entries which the state contains is rejected, even if there is a snapshot', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(5);
  const index = await cluster.snapshot();
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.entries = host.log.entries.slice(0, index - 2);
  await assert.rejects(cluster.start(host), LostEntriesError);
  await cluster.close();
});

test('retention by snapshot drops what the older snapshot covers, and readers below it are notified', async () => {
  const cluster = await TestCluster.started(3, { retention: { keep: 'snapshot' } });
  await cluster.commitMany(12);
  const older = await cluster.snapshot();
  for (const host of cluster.hosts) assert.equal(host.log.base.index, 0, 'with one snapshot nothing goes');
  const last = await cluster.commitMany(12);
  await cluster.snapshot();
  for (const host of cluster.hosts) {
    const { base } = host.log;
    assert.ok(base.index > older - 4 && base.index <= older);
    const partition = cluster.partition(host);
    assert.equal(partition.firstOffset(), base.nextOffset);
    assert.deepEqual(await cluster.resolved(partition.readApplied({ fromOffset: base.nextOffset - 1, bytesMax: 1 })), []);
    const [entry] = await cluster.resolved(partition.readApplied({ fromOffset: base.nextOffset, bytesMax: 1 }));
    assert.equal(entry?.firstOffset, base.nextOffset);
    // A reader whose next entries had no transactions and were compacted.
    const onwards = { fromOffset: base.nextOffset, fromIndex: base.index, bytesMax: 1 };
    assert.deepEqual(await cluster.resolved(partition.readApplied(onwards)), [entry]);
    const refused = await cluster.resolved(partition.readEntries({ fromIndex: base.index, bytesMax: 1 }));
    assert.deepEqual(refused, { kind: 'refused', code: 'COMPACTED', outcome: 'none', offset: base.nextOffset, index: base.index + 1 });
    const entries = await cluster.resolved(partition.readEntries({ fromIndex: base.index + 1, bytesMax: 1 }));
    assert.ok(Array.isArray(entries) && entries[0].index === base.index + 1);
    assert.equal(hex(await cluster.resolved(partition.digestAt(base.index))), hex(base.digest));
    assert.equal(partition.storageStatus().firstIndex, base.index + 1);
    assert.equal(cluster.logged(host, 'compacted').length, 1);
  }
  assert.equal(await cluster.commit(), last + 1);
  await cluster.close();
});

// A tail reads nothing while the log is being compacted, and no entry may follow to wake it.
test('readers are notified when the start of the log advances, even if nothing new is applied', async () => {
  const cluster = await TestCluster.started(1, { retention: { keep: 'snapshot' } });
  const host = cluster.host(1);
  const partition = cluster.partition(host);
  await cluster.commitMany(12);
  await cluster.snapshot();
  await cluster.commitMany(12);
  let told = 0;
  partition.onApplied(() => {
    told = partition.firstOffset();
  });
  await cluster.snapshot();
  assert.ok(host.log.base.index > 0, 'some of the log went');
  assert.equal(told, host.log.base.nextOffset);
  await cluster.close();
});

test('retaining everything drops nothing', async () => {
  const cluster = await TestCluster.started(1);
  for (let round = 0; round < 3; round++) {
    await cluster.commitMany(6);
    await cluster.snapshot();
  }
  assert.equal(cluster.host(1).log.base.index, 0);
  await cluster.close();
});

test('a failed snapshot write is harmless, and the next snapshot-point is attempted', async () => {
  const cluster = await TestCluster.started(1);
  const host = cluster.host(1);
  host.snapshots.failure = Object.assign(new Error('no space left'), { code: 'ENOSPC' });
  await cluster.commitMany(3);
  const taken = await cluster.resolved(cluster.partition(host).takeSnapshot());
  await cluster.time.until(() => cluster.logged(host, 'snapshot-failed').length === 1);
  assert.match(cluster.logged(host, 'snapshot-failed')[0]?.why ?? '', /no space left/);
  assert.equal(taken.kind, 'snapshot-point');
  host.snapshots.failure = undefined;
  await cluster.commitMany(3);
  await cluster.snapshot();
  await cluster.close();
});

test('a node halts if its state is unreadable for a snapshot, instead of silently never taking one again', async () => {
  const cluster = await TestCluster.started(1);
  const host = cluster.host(1);
  await cluster.commitMany(3);
  host.state.unreadable = new Error('a value does not match its checksum');
  await cluster.resolved(cluster.partition(host).takeSnapshot());
  await cluster.time.until(() => host.failure !== undefined);
  assert.equal(host.failure, host.state.unreadable);
  assert.deepEqual(cluster.logged(host, 'snapshot-failed'), []);
  await cluster.stop(host);
});

test('a state store that was reopened after running out of space fails a snapshot and a read, but not the node', async () => {
  const cluster = await TestCluster.started(1);
  const host = cluster.host(1);
  await cluster.commitMany(3);
  host.state.unreadable = new NoSpaceError('the state had no space, and was opened again while it was read');
  await cluster.resolved(cluster.partition(host).takeSnapshot());
  await cluster.time.until(() => cluster.logged(host, 'snapshot-failed').length === 1);
  const all = { kind: 'range', from: new Uint8Array(), to: undefined, limit: 10 } as const;
  const read = cluster.partition(host).readState(all, { kind: 'local' }, 1000);
  assert.deepEqual(await cluster.resolved(read), { kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
  host.state.unreadable = undefined;
  await cluster.commitMany(3);
  await cluster.snapshot();
  await cluster.close();
});

/** Blocks the node's state writes, and therefore its snapshot, until the returned function is called. */
function holdUp(host: Host): () => void {
  let open: () => void = () => undefined;
  host.state.gate = new Promise((resolve) => {
    open = resolve;
  });
  return open;
}

test('a snapshot request while the leader is writing one is rejected as OVERLOADED, and nothing is proposed', async () => {
  const cluster = await TestCluster.started(1);
  const host = cluster.host(1);
  await cluster.commitMany(3);
  const goOn = holdUp(host);
  const partition = cluster.partition(host);
  const first = await cluster.resolved(partition.takeSnapshot());
  const second = await cluster.resolved(partition.takeSnapshot());
  assert.deepEqual(second, { kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
  goOn();
  await cluster.time.until(() => host.snapshots.list().length === 1);
  assert.equal(host.snapshots.list()[0]?.index, first.kind === 'snapshot-point' ? first.index : 0);
  assert.equal((await cluster.resolved(partition.takeSnapshot())).kind, 'snapshot-point');
  await cluster.close();
});

test('the leader refuses a snapshot while an earlier snapshot-point is not applied yet', async () => {
  const cluster = await TestCluster.started(3);
  const partition = cluster.partition(await cluster.leading());
  const [first, second] = await cluster.resolved(Promise.all([partition.takeSnapshot(), partition.takeSnapshot()]));
  assert.deepEqual([first.kind, second], ['snapshot-point', { kind: 'refused', code: 'OVERLOADED', outcome: 'none' }]);
  await cluster.close();
});

test('a follower skips and reports a snapshot-point that arrives while it is still writing a snapshot', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  const follower = cluster.hosts.find((host) => host !== leader);
  assert.ok(follower !== undefined);
  await cluster.commitMany(3);
  const goOn = holdUp(follower);
  const partition = cluster.partition(leader);
  await cluster.resolved(partition.takeSnapshot());
  await cluster.time.until(() => leader.snapshots.list().length === 1);
  const second = await cluster.resolved(partition.takeSnapshot());
  await cluster.time.until(() => leader.snapshots.list().length === 2);
  await cluster.time.until(() => cluster.logged(follower, 'snapshot-skipped').length === 1);
  assert.equal(cluster.logged(follower, 'snapshot-skipped')[0]?.index, second.kind === 'snapshot-point' ? second.index : 0);
  goOn();
  await cluster.time.until(() => follower.snapshots.list().length === 1);
  await cluster.close();
});

test('the leader proposes no automatic snapshot while writing one, and proposes an overdue one right afterwards', async () => {
  const cluster = await TestCluster.started(1, { snapshotIntervalBytes: 3_000 });
  const host = cluster.host(1);
  let open: () => void = () => undefined;
  host.state.gate = new Promise((resolve) => {
    open = resolve;
  });
  await cluster.commitMany(60);
  await cluster.time.pass(500);
  assert.deepEqual([cluster.logged(host, 'snapshot-skipped'), host.snapshots.list()], [[], []]);
  open();
  await cluster.time.until(() => host.snapshots.list().length === 2);
  assert.deepEqual(cluster.logged(host, 'snapshot-skipped'), []);
  await cluster.close();
});

// The node requests a snapshot, and then its log reaches that point.
test('a snapshot that arrives from a peer replaces the one that the node is about to take', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(4);
  const host = await cluster.follower();
  const others = cluster.hosts.filter((other) => other !== host);
  let open: () => void = () => undefined;
  host.state.gate = new Promise((resolve) => {
    open = resolve;
  });
  await cluster.commitMany(2);
  const index = await cluster.snapshot(others);
  await cluster.caughtUp();
  const [taken] = others[0]?.snapshots.kept ?? [];
  assert.ok(taken !== undefined && host.snapshots.list().length === 0);
  host.snapshots.kept.push(taken);
  open();
  await cluster.time.pass(1_000);
  assert.equal(host.failure, undefined);
  assert.deepEqual(
    host.snapshots.list().map((info) => info.index),
    [index],
  );
  assert.equal(cluster.partition(host).storageStatus().snapshotIndex, index);
  await cluster.close();
});

test('closing aborts a snapshot in progress and leaves nothing running', async () => {
  const cluster = await TestCluster.started(1);
  const host = cluster.host(1);
  await cluster.commitMany(3);
  await cluster.resolved(cluster.partition(host).takeSnapshot());
  await cluster.close();
  assert.ok(host.snapshots.list().length <= 1);
});

test('a node whose state differs at a common snapshot is reported by the others, and reports them', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(3);
  await cluster.time.pass(100);
  const host = await cluster.follower();
  host.state.change([{ key: Uint8Array.of(0xff), value: new Uint8Array(1) }], host.state.progress);
  await cluster.snapshot();
  await cluster.time.pass(3_000);
  for (const other of cluster.hosts) {
    const expected = cluster.hosts.filter(({ id }) => (other === host ? id !== host.id : id === host.id)).map(({ id }) => id as NodeId);
    assert.deepEqual(cluster.partition(other).storageStatus().diverged, expected);
    assert.match(cluster.logged(other, 'diverged')[0]?.what ?? '', /the state/);
  }
  await cluster.close();
});

test('snapshots are verified on demand', async () => {
  const cluster = await TestCluster.started(1);
  await cluster.commitMany(3);
  const older = await cluster.snapshot();
  await cluster.commitMany(3);
  const newest = await cluster.snapshot();
  cluster.host(1).snapshots.unreadable.add(older);
  assert.deepEqual(await cluster.resolved(cluster.partition(cluster.host(1)).verifySnapshots()), [
    { index: newest, error: undefined },
    { index: older, error: 'a flipped bit' },
  ]);
  await cluster.close();
});

function idOf(number: number): Uint8Array {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setUint32(12, number);
  return id;
}
