// Real nodes with skewed clocks: the timestamps of their entries, and what they report about each other.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerMessage } from '../../../../../consensus/vocabulary/messages.ts';
import type { Entry } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';
import { START_MS } from '../../../../support/virtual-time.ts';

const DAY = 86_400_000;

/** Commits an entry now, and returns how many milliseconds its timestamp is ahead of real time. */
async function aheadOfNow(cluster: TestCluster): Promise<number> {
  await cluster.commit();
  const entry = lastEntry(await cluster.leading());
  return entry.timestamp - START_MS - cluster.time.now;
}

function lastEntry(host: Host): Entry {
  const entry = host.log.entries.at(-1);
  assert.ok(entry !== undefined);
  return entry;
}

/** A running cluster whose clocks have these offsets. */
async function withClocks(...clocks: readonly number[]): Promise<TestCluster> {
  const cluster = new TestCluster(clocks.length);
  for (const [at, clockMs] of clocks.entries()) cluster.host(at + 1).clockMs = clockMs;
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.leading();
  return cluster;
}

/** Transfers leadership to this node, whichever node leads. */
async function lead(cluster: TestCluster, host: Host): Promise<void> {
  const leader = await cluster.leading();
  if (leader !== host) await cluster.resolved(cluster.partition(leader).transferLeadership(host.id));
  assert.equal(await cluster.leading(), host);
}

const isAbout = (ms: number, expected: number) => Math.abs(ms - expected) <= 100;

test('a leader with a wrong clock stamps entries with the time of the others, from its first entry on', async () => {
  for (const clockMs of [2_000, 1_000 * DAY, -DAY]) {
    const cluster = await withClocks(clockMs, 0, 0);
    await lead(cluster, cluster.host(1));
    assert.ok(isAbout(lastEntry(cluster.host(1)).timestamp - START_MS - cluster.time.now, 0), 'the first entry of its term');
    assert.ok(isAbout(await aheadOfNow(cluster), 0));
    await cluster.close();
  }
});

test('a wrong clock on a follower changes nothing', async () => {
  const cluster = await withClocks(0, DAY, 0);
  await lead(cluster, cluster.host(1));
  assert.ok(isAbout(await aheadOfNow(cluster), 0));
  await cluster.close();
});

test('a clock step on the leader does not affect its timestamps', async () => {
  const cluster = await withClocks(0, 0, 0);
  const leader = await cluster.leading();
  leader.clockMs = 1_000 * DAY;
  assert.ok(isAbout(await aheadOfNow(cluster), 0));
  await cluster.time.pass(70_000);
  assert.ok(isAbout(await aheadOfNow(cluster), 0));
  assert.deepEqual(cluster.logged(leader, 'clock-jumped'), [{ kind: 'clock-jumped', byMs: 1_000 * DAY }]);
  await cluster.close();
});

// The readings of the peers must survive a clock step, or the node would trust its earlier, wrong clock.
test('a leader whose wrong clock is corrected stamps no entry with the wrong time, and reports no other node', async () => {
  const cluster = await withClocks(DAY, 0, 0);
  const wrong = cluster.host(1);
  await lead(cluster, wrong);
  assert.ok(isAbout(await aheadOfNow(cluster), 0));
  wrong.clockMs = 0;
  for (let times = 0; times < 5; times++) assert.ok(isAbout(await aheadOfNow(cluster), 0));
  await cluster.time.pass(5_000);
  assert.ok(cluster.logged(wrong, 'clock-differs').every(({ node }) => node === wrong.id));
  assert.deepEqual(wrong.node?.clocks().differences, []);
  await cluster.close();
});

test('with two of three nodes up, the clock that is ahead sets no timestamp, although it cannot be proven wrong', async () => {
  const cluster = new TestCluster(3);
  cluster.host(1).clockMs = DAY;
  await cluster.start(cluster.host(1));
  await cluster.start(cluster.host(2));
  await lead(cluster, cluster.host(1));
  assert.ok(isAbout(await aheadOfNow(cluster), 0));
  await cluster.time.pass(2_000);
  const [difference] = cluster.host(1).node?.clocks().differences ?? [];
  assert.ok(difference !== undefined && isAbout(difference.aheadMs, -DAY));
  assert.deepEqual([difference.node, difference.than], ['n2', 'n1']);
  await cluster.close();
});

test('the leader uses its own clock while it has no readings from its peers', async () => {
  const cluster = new TestCluster(3);
  cluster.host(1).clockMs = DAY;
  cluster.onSend = (_, message: PeerMessage) => {
    if ('clock' in message) Object.assign(message, { clock: undefined });
  };
  for (const host of cluster.hosts) await cluster.start(host);
  await lead(cluster, cluster.host(1));
  assert.ok(isAbout(await aheadOfNow(cluster), DAY));
  await cluster.time.pass(2_000);
  assert.deepEqual(cluster.host(1).node?.clocks().differences, []);
  await cluster.close();
});

test('a follower with a wrong clock is reported once, until its clock is correct again', async () => {
  const cluster = await withClocks(0, 0, 0);
  const leader = await cluster.leading();
  const follower = await cluster.follower();
  const named = () => leader.node?.clocks().differences.map(({ node }) => node);
  assert.deepEqual(named(), []);
  follower.clockMs = -2_000;
  await cluster.time.pass(12_000);
  assert.deepEqual(named(), [follower.id]);
  await cluster.time.pass(30_000);
  const [warning, ...more] = cluster.logged(leader, 'clock-differs');
  assert.ok(warning !== undefined && isAbout(warning.aheadMs, -2_000));
  assert.deepEqual([warning.node, warning.than, more.length], [follower.id, undefined, 0]);
  assert.deepEqual(
    cluster.logged(follower, 'clock-differs').map(({ node, than }) => [node, than]),
    [[follower.id, undefined]],
    'it says so itself, too',
  );
  follower.clockMs = 0;
  await cluster.time.pass(12_000);
  assert.deepEqual(named(), []);
  assert.deepEqual(follower.node?.clocks().differences, []);
  await cluster.close();
});

test('a leader with a wrong clock reports it, and transfers leadership to a node with a correct clock', async () => {
  const cluster = await withClocks(5_000, 0, 0);
  const wrong = cluster.host(1);
  await lead(cluster, wrong);
  await cluster.time.pass(25_000);
  assert.notEqual(await cluster.leading(), wrong);
  const [warning] = cluster.logged(wrong, 'clock-differs');
  assert.ok(warning !== undefined && isAbout(warning.aheadMs, 5_000));
  assert.equal(warning.node, wrong.id);
  await cluster.close();
});

// Peers that have not seen the larger skew would transfer leadership back to this node.
test('a leader whose skew is small again keeps leading, although its warning has not cleared', async () => {
  const cluster = await withClocks(1_500, 0, 0);
  const [host] = cluster.hosts;
  assert.ok(host !== undefined);
  await cluster.time.until(() => cluster.logged(host, 'clock-differs').length === 1);
  host.clockMs = 700;
  await lead(cluster, host);
  await cluster.time.pass(60_000);
  assert.equal(await cluster.leading(), host);
  await cluster.close();
});

test('timestamps do not advance while the log is ahead of real time, and the leader reports once until when', async () => {
  const cluster = await withClocks(0);
  const host = cluster.host(1);
  // A restored backup, or a node of an earlier version that trusted its clock, can leave such a log.
  host.clockMs = 100_000;
  await cluster.stop(host);
  await cluster.start(host);
  await cluster.commit();
  const until = lastEntry(host).timestamp;
  host.clockMs = 0;
  await cluster.stop(host);
  await cluster.start(host);
  await cluster.commit();
  assert.equal(lastEntry(host).timestamp, until);
  await cluster.time.pass(5_000);
  const { ahead } = host.node?.clocks() ?? {};
  assert.deepEqual(
    ahead?.map((time) => [time.partition, time.until]),
    [[1, until]],
  );
  assert.equal(cluster.logged(host, 'time-ahead').length, 1);
  await cluster.time.pass(100_000);
  assert.deepEqual(host.node?.clocks().ahead, []);
  await cluster.commit();
  assert.ok(isAbout(lastEntry(host).timestamp - START_MS - cluster.time.now, 0));
  await cluster.close();
});

test('retention by age keeps entries that are recent by the majority’s time, even if the local clock is years ahead', async () => {
  const cluster = new TestCluster(3, { retention: { keep: 'age', ms: DAY } });
  cluster.host(1).clockMs = 1_000 * DAY;
  for (const host of cluster.hosts) await cluster.start(host);
  for (let times = 0; times < 3; times++) {
    await cluster.commitMany(20);
    await cluster.snapshot();
  }
  assert.deepEqual(
    cluster.hosts.map(({ log }) => log.base.index),
    [0, 0, 0],
  );
  // All clocks advance, so old entries are dropped.
  for (const host of cluster.hosts) host.clockMs += 2 * DAY;
  await cluster.time.pass(70_000);
  await cluster.commitMany(5);
  await cluster.snapshot();
  assert.ok(cluster.hosts.every(({ log }) => log.base.index > 0));
  await cluster.close();
});

/** Five nodes, so that a follower, which measures only the leader's clock, knows too few clocks for a majority. */
async function withSlowFollower(): Promise<{ readonly cluster: TestCluster; readonly slow: Host }> {
  const cluster = await TestCluster.started(5, { retention: { keep: 'age', ms: 2_000 } });
  const slow = await cluster.follower();
  await cluster.stop(slow);
  slow.clockMs = -DAY;
  await cluster.start(slow);
  await cluster.commitMany(20);
  await cluster.snapshot();
  await cluster.time.pass(3_000);
  return { cluster, slow };
}

test('retention by age drops old entries on a follower whose clock is behind', async () => {
  const { cluster, slow } = await withSlowFollower();
  await cluster.snapshot();
  assert.ok(slow.log.base.index > 0);
  await cluster.close();
});

test('retention by age resumes without another snapshot when a node with a slow clock learns the majority time', async () => {
  const { cluster, slow } = await withSlowFollower();
  await cluster.stop(slow);
  await cluster.start(slow);
  await cluster.snapshot();
  assert.equal(slow.log.base.index, 0, 'it knows only its own clock');
  await cluster.time.pass(3_000);
  assert.ok(slow.log.base.index > 0);
  await cluster.close();
});

test('timestamps never decrease when leadership moves to a node whose clock is behind', async () => {
  const cluster = await withClocks(400, -400, 0);
  const times: number[] = [];
  for (const number of [1, 2, 1, 2] as const) {
    await lead(cluster, cluster.host(number));
    await cluster.commit();
    times.push(lastEntry(cluster.host(number)).timestamp);
  }
  assert.deepEqual(
    times,
    [...times].sort((left, right) => left - right),
  );
  await cluster.close();
});

test('an idle cluster attaches clock readings to few of its messages', async () => {
  const cluster = await withClocks(0, 0, 0);
  await cluster.time.pass(5_000);
  let notes = 0;
  let messages = 0;
  cluster.onSend = (_, message) => {
    messages++;
    if ('clock' in message) notes++;
  };
  await cluster.time.pass(60_000);
  // The leader and each follower query each other six times, and a reply may carry a query too.
  assert.ok(notes >= 24 && notes <= 48 && messages > 50 * notes, `${notes} of ${messages}`);
  await cluster.close();
});
