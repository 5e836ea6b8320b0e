// Damaged entries are repaired from the other nodes, and a damaged node does not lead.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NoSpaceError } from '../../../../../consensus/ports/errors.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const digestsOf = (host: Host) => host.log.entries.map(({ digest }) => Buffer.from(digest).toString('hex'));

test('a damaged node repairs itself before it participates, and answers peer queries meanwhile', async () => {
  const cluster = await TestCluster.withCommitted(12);
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.corrupt(3, 6, { noticed: true });
  cluster.isolated.add(host.id);
  await cluster.start(host);
  await cluster.time.pass(1_000);
  const partition = cluster.partition(host);
  assert.equal(partition.status().appliedIndex, 0);
  assert.equal(cluster.logged(host, 'damage-found').length, 1);
  assert.deepEqual(
    cluster.logged(host, 'waiting-for-repair').map(({ from, to }) => [from, to]),
    [[3, 6]],
  );
  assert.equal(partition.storageStatus().damage.length, 1);
  const refused = await cluster.submitTo(host, []);
  assert.deepEqual(refused, { kind: 'refused', code: 'NOT_LEADER', outcome: 'none' });
  const asked = await host.node?.entries({ partition: 1, from: 1, to: 12, bytesMax: 100_000 });
  assert.equal(asked?.length, 2, 'it gives what it can read');
  assert.deepEqual(await host.node?.entries({ partition: 1, from: 4, to: 12, bytesMax: 100_000 }), []);
  assert.equal((await host.node?.entries({ partition: 1, from: 7, to: 12, bytesMax: 100_000 }))?.length, 6);
  cluster.isolated.delete(host.id);
  await cluster.caughtUp();
  assert.deepEqual(host.log.calls, ['repair 3..6']);
  assert.equal(cluster.logged(host, 'repaired').length, 1);
  assert.equal(partition.storageStatus().repairedRanges, 1);
  await cluster.close();
});

test('different damaged ranges on every node are repaired before any election, if each entry has a valid copy', async () => {
  const cluster = await TestCluster.started(3);
  const last = await cluster.commitMany(14);
  await cluster.caughtUp();
  const before = digestsOf(cluster.host(1));
  for (const host of cluster.hosts) await cluster.stop(host);
  cluster.host(1).log.corrupt(2, 6, { noticed: true });
  cluster.host(2).log.corrupt(5, 9, { noticed: true });
  cluster.host(3).log.corrupt(8, 12, { noticed: true });
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.leading();
  assert.equal(await cluster.commit(), last + 1);
  for (const host of cluster.hosts) {
    assert.deepEqual(host.log.damage, []);
    assert.deepEqual(digestsOf(host).slice(0, before.length), before);
  }
  await cluster.close();
});

test('a range is assembled from several peers that each have a part of it', async () => {
  const cluster = await TestCluster.withCommitted(14);
  for (const host of cluster.hosts) await cluster.stop(host);
  cluster.host(1).log.corrupt(2, 9, { noticed: true });
  cluster.host(2).log.corrupt(2, 5, { noticed: true });
  cluster.host(3).log.corrupt(6, 9, { noticed: true });
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.leading();
  for (const host of cluster.hosts) assert.deepEqual(host.log.damage, []);
  await cluster.close();
});

test('a peer that lacks the start of a range is asked again for the rest', async () => {
  const cluster = await TestCluster.withCommitted(14);
  const host = cluster.host(1);
  await cluster.stop(host);
  host.log.corrupt(2, 9, { noticed: true });
  const holds = (from: number, to: number) => (request: { readonly from: number; readonly to: number }) =>
    Promise.resolve(request.from < from ? [] : host.log.entries.slice(request.from - 1, Math.min(request.to, to)));
  cluster.peerStubs.set(cluster.host(2).id, { entries: holds(6, 9) });
  cluster.peerStubs.set(cluster.host(3).id, { entries: holds(2, 5) });
  await cluster.start(host);
  await cluster.caughtUp();
  assert.deepEqual(cluster.logged(host, 'waiting-for-repair'), []);
  assert.deepEqual(host.log.calls, ['repair 2..9']);
  await cluster.close();
});

test('replacement entries from a peer are accepted only if they equal the original ones', async () => {
  const cluster = await TestCluster.withCommitted(12);
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.corrupt(3, 6, { noticed: true });
  const others = cluster.hosts.filter((other) => other !== host);
  for (const { id, log } of others) {
    cluster.peerStubs.set(id, {
      entries: async ({ from, to }) =>
        log.entries.slice(from - 1, to).map((entry) => ({ ...entry, timestamp: 5, payload: new Uint8Array(1) })),
    });
  }
  await cluster.start(host);
  await cluster.time.pass(2_000);
  assert.match(cluster.logged(host, 'waiting-for-repair')[0]?.why ?? '', /do not match the original entries/);
  cluster.peerStubs.delete(others[1]?.id as NodeId);
  await cluster.caughtUp();
  assert.deepEqual(host.log.damage, []);
  await cluster.close();
});

test('damage that the applier hits is repaired, and applying continues', async () => {
  const cluster = await TestCluster.withCommitted(12);
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.corrupt(5, 6, { noticed: false });
  await cluster.start(host);
  await cluster.caughtUp();
  assert.deepEqual(host.log.calls, ['repair 5..6']);
  await cluster.close();
});

test('a reader that hits damage gets no entries until it is repaired', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(12);
  await cluster.snapshot();
  const host = await cluster.follower();
  await cluster.stop(host);
  await cluster.start(host);
  await cluster.caughtUp();
  host.log.corrupt(5, 6, { noticed: false });
  const partition = cluster.partition(host);
  const { firstOffset } = host.log.at(5);
  const read = () => partition.readApplied({ fromOffset: firstOffset, bytesMax: 1 });
  assert.deepEqual(await read(), []);
  await cluster.time.until(() => host.log.damage.length === 0);
  assert.equal((await read())[0]?.index, 5);
  await cluster.close();
});

test('a leader that finds unrecoverable damage steps down, and does not campaign until it is repaired', async () => {
  const cluster = await TestCluster.withCommitted(12, { scrubBytesPerSecond: 1_000_000 });
  const damaged = await cluster.leading();
  const others = cluster.hosts.filter((host) => host !== damaged);
  for (const { id } of others) cluster.peerStubs.set(id, { entries: async () => [] });
  damaged.log.corrupt(2, 3, { noticed: false });
  await cluster.time.until(() => cluster.logged(damaged, 'waiting-for-repair').length === 1);
  await cluster.time.until(() => cluster.partition(damaged).status().role !== 'leader');
  const next = await cluster.leading();
  assert.notEqual(next, damaged);
  assert.ok(
    damaged.events.some((event) => event.kind === 'core' && event.event.kind === 'stepped-down' && event.event.reason === 'held-back'),
  );
  await cluster.commitMany(2);
  cluster.peerStubs.clear();
  await cluster.time.until(() => damaged.log.damage.length === 0);
  await cluster.stop(next);
  for (const host of others) if (host !== next) await cluster.caughtUp([host, damaged]);
  await cluster.start(next);
  await cluster.close();
});

test('a node with damage below its newest snapshot follows, held back, until it is repaired', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(8);
  await cluster.snapshot();
  await cluster.commitMany(2);
  await cluster.caughtUp();
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.corrupt(3, 4, { noticed: true });
  for (const { id } of cluster.hosts) if (id !== host.id) cluster.peerStubs.set(id, { entries: () => Promise.reject(new Error('busy')) });
  await cluster.start(host);
  await cluster.caughtUp();
  assert.equal(host.log.damage.length, 1);
  assert.equal(host.node?.partition(1)?.storageStatus().damage.length, 1);
  const others = cluster.hosts.filter((other) => other !== host);
  for (const other of others) cluster.isolated.add(other.id);
  await cluster.time.pass(3_000);
  assert.ok(
    host.events.every((event) => event.kind !== 'core' || event.event.kind !== 'became-pre-candidate'),
    'it does not stand',
  );
  cluster.isolated.clear();
  cluster.peerStubs.clear();
  await cluster.time.until(() => host.log.damage.length === 0);
  await cluster.caughtUp();
  await cluster.close();
});

for (const place of ['in the midst', 'at the end'] as const) {
  // A node whose last entry is damaged must not wait for entries that all peers have compacted.
  test(`damage ${place} of the log that the others have compacted is repaired by the leader’s snapshot`, async () => {
    const cluster = await TestCluster.withCommitted(8, { retention: { keep: 'snapshot' } });
    const host = await cluster.follower();
    const others = cluster.hosts.filter((other) => other !== host);
    await cluster.stop(host);
    const to = place === 'at the end' ? host.log.lastIndex : 4;
    host.log.corrupt(to - 1, to, { noticed: true });
    for (let round = 0; round < 2; round++) {
      await cluster.commitMany(8);
      await cluster.snapshot(others);
    }
    await cluster.start(host);
    await cluster.caughtUp();
    assert.equal(cluster.logged(host, 'installed').length, 1);
    assert.deepEqual(host.log.damage, []);
    await cluster.close();
  });
}

/**
 * A node whose log ends in three uncommitted entries from its own leadership, which no other node has. The others have
 * continued without it.
 */
async function divergedEnd(): Promise<{ cluster: TestCluster; host: Host; from: number }> {
  const cluster = await TestCluster.withCommitted(6);
  const host = await cluster.leading();
  const from = host.log.lastIndex + 1;
  cluster.isolated.add(host.id);
  for (let number = 0; number < 3; number++)
    cluster
      .partition(host)
      .openSubmitStream()
      .submit([cluster.submission()], () => undefined);
  await cluster.time.until(() => host.log.lastIndex >= from);
  await cluster.stop(host);
  cluster.isolated.delete(host.id);
  await cluster.commitMany(4);
  return { cluster, host, from };
}

// No peer has these entries or ever will. The node must start, and must not claim the leader's entries at those
// indexes.
test('damaged entries that were never committed are replaced by the leader’s entries', async () => {
  const { cluster, host, from } = await divergedEnd();
  host.log.corrupt(from, host.log.lastIndex, { noticed: true });
  await cluster.start(host);
  await cluster.caughtUp();
  assert.deepEqual(host.log.damage, []);
  assert.deepEqual(digestsOf(host), digestsOf(await cluster.leading()));
  await cluster.stop(await cluster.leading());
  await cluster.commitMany(1);
  await cluster.close();
});

test('a node with unrepaired damage does not vote for a log that is shorter than its own was', async () => {
  const cluster = await TestCluster.withCommitted(12);
  for (const host of cluster.hosts) await cluster.stop(host);
  // n3 lacks entries that n1 and n2 committed, and both have the same damage. None of those entries may be dropped
  // silently.
  const [first, second, third] = cluster.hosts;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  for (const { log } of [first, second]) log.corrupt(9, 10, { noticed: true });
  third.log.entries.length = 7;
  third.state.progress = { index: 0, offset: 0 };
  third.keyIndex.clear();
  const before = first.log.entries.length;
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.time.pass(10_000);
  assert.ok(cluster.hosts.every((host) => host.node?.partition(1)?.status().role !== 'leader'));
  for (const { log } of [first, second]) {
    assert.equal(log.entries.length, before);
    assert.equal(log.damage.length, 1);
  }
  await cluster.close();
});

test('damage that the others have compacted is covered by one of their snapshots, if the log continues after it', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(8);
  await cluster.snapshot();
  await cluster.commitMany(8);
  await cluster.caughtUp();
  const host = await cluster.follower();
  const others = cluster.hosts.filter((other) => other !== host);
  for (const one of cluster.hosts) await cluster.stop(one);
  const { storage } = cluster;
  Object.assign(cluster, { storage: { ...storage, retention: { keep: 'snapshot' } } });
  for (const other of others) await cluster.start(other);
  await cluster.snapshot(others);
  for (const { log } of others) assert.ok(log.base.index >= 4 && log.base.index < host.log.lastIndex);
  Object.assign(cluster, { storage });
  host.snapshots.kept = [];
  host.state.progress = { index: 0, offset: 0 };
  host.keyIndex.clear();
  host.log.corrupt(3, 4, { noticed: true });
  const { lastIndex } = host.log;
  await cluster.start(host);
  await cluster.caughtUp();
  assert.equal(host.log.at(lastIndex).index, lastIndex);
  assert.equal(host.log.calls.filter((call) => call.startsWith('reset')).length, 0, 'nothing of the log is given up');
  assert.equal(host.log.base.index, 0);
  await cluster.close();
});

// The terms of damaged entries are guesses, which the core must replace once the entries are repaired.
test('a node that started above damage and was repaired later can replicate the repaired range as leader', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(4);
  const first = await cluster.leading();
  await cluster.stop(first);
  await cluster.commitMany(4);
  await cluster.start(first);
  await cluster.snapshot();
  await cluster.commitMany(2);
  await cluster.caughtUp();
  const [host, short, third] = cluster.hosts;
  assert.ok(host !== undefined && short !== undefined && third !== undefined);
  for (const one of cluster.hosts) await cluster.stop(one);
  const boundary = host.log.termRuns[1]?.firstIndex ?? 0;
  assert.ok(boundary > 1 && boundary < (host.snapshots.list()[0]?.index ?? 0));
  host.log.corrupt(boundary - 1, boundary + 1, { noticed: true });
  for (const { id } of [short, third]) cluster.peerStubs.set(id, { entries: () => Promise.reject(new Error('busy')) });
  await cluster.start(host);
  await cluster.start(third);
  await cluster.leading();
  cluster.peerStubs.clear();
  await cluster.time.until(() => host.log.damage.length === 0);
  for (;;) {
    const leader = await cluster.leading();
    if (leader === host) break;
    cluster.isolated.add(leader.id);
    await cluster.time.pass(1_000);
    cluster.isolated.delete(leader.id);
    await cluster.time.pass(1_000);
  }
  short.log.entries.length = 2;
  short.snapshots.kept = [];
  short.state.clear();
  short.keyIndex.clear();
  await cluster.start(short);
  await cluster.caughtUp();
  assert.equal(await cluster.leading(), host);
  await cluster.close();
});

test('the scrubber finds damage before the entries are needed, and reports each completed pass', async () => {
  const cluster = await TestCluster.withCommitted(12, { scrubBytesPerSecond: 1_000_000 });
  const host = await cluster.follower();
  host.log.corrupt(6, 7, { noticed: false });
  await cluster.time.until(() => host.log.calls.includes('repair 6..7'));
  await cluster.time.until(() => cluster.partition(host).storageStatus().scrubbedAt > 0);
  await cluster.close();
});

test('a node with a full disk defers a repair until space is free', async () => {
  const cluster = await TestCluster.withCommitted(12);
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.corrupt(5, 6, { noticed: true });
  host.freeBytes = 1;
  await cluster.start(host);
  await cluster.time.pass(10_000);
  assert.deepEqual(
    cluster.logged(host, 'waiting-for-repair').map(({ from, to }) => [from, to]),
    [[5, 6]],
  );
  assert.deepEqual(host.log.calls, []);
  host.freeBytes = Number.MAX_SAFE_INTEGER;
  await cluster.caughtUp();
  assert.deepEqual(host.log.calls, ['repair 5..6']);
  await cluster.close();
});

test('a repair that runs out of space is retried later, and the node keeps running', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(8);
  await cluster.snapshot();
  await cluster.commitMany(2);
  await cluster.caughtUp();
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.corrupt(3, 4, { noticed: true });
  host.log.noSpace = new NoSpaceError('there is no space');
  await cluster.start(host);
  await cluster.commitMany(2);
  await cluster.caughtUp();
  await cluster.time.pass(20_000);
  assert.deepEqual(
    cluster.logged(host, 'waiting-for-repair').map(({ why }) => why),
    ['there is no space'],
  );
  assert.equal(host.log.damage.length, 1);
  host.log.noSpace = undefined;
  await cluster.time.until(() => host.log.damage.length === 0);
  await cluster.caughtUp();
  await cluster.close();
});

/**
 * A stopped follower with two snapshots and no retention so far, which restarts with retention by snapshot. The
 * `damaged` entries follow the older snapshot, and no node has them.
 */
async function lostAfterOlder(): Promise<{ cluster: TestCluster; host: Host; newest: number }> {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(8);
  const older = await cluster.snapshot();
  await cluster.commitMany(12);
  const newest = await cluster.snapshot();
  await cluster.commitMany(2);
  await cluster.caughtUp();
  const host = await cluster.follower();
  await cluster.stop(host);
  Object.assign(cluster, { storage: { ...cluster.storage, retention: { keep: 'snapshot' } } });
  host.log.corrupt(older + 2, older + 3, { noticed: true });
  for (const { id } of cluster.hosts) if (id !== host.id) cluster.peerStubs.set(id, { entries: async () => [] });
  return { cluster, host, newest };
}

// Dropping segments only up to the older snapshot would hold the node back until the next one.
test('unrecoverable damage that the newest snapshot covers is compacted immediately, if retention allows', async () => {
  const { cluster, host, newest } = await lostAfterOlder();
  await cluster.start(host);
  await cluster.time.until(() => host.log.damage.length === 0);
  await cluster.caughtUp();
  assert.ok(host.log.base.index <= newest);
  const leader = await cluster.leading();
  assert.notEqual(leader, host);
  await cluster.stop(leader);
  await cluster.leading();
  await cluster.close();
});

test('damage that the newest snapshot covers is kept while a peer may have the entries, or if that snapshot is damaged too', async () => {
  for (const what of ['away', 'rotten'] as const) {
    const { cluster, host, newest } = await lostAfterOlder();
    const others = cluster.hosts.filter((other) => other !== host);
    if (what === 'away') cluster.peerStubs.set(others[0]?.id as NodeId, { entries: () => Promise.reject(new Error('busy')) });
    else host.snapshots.unreadable.add(newest);
    await cluster.start(host);
    await cluster.time.pass(5_000);
    assert.equal(host.log.damage.length, 1, what);
    await cluster.close();
  }
});
