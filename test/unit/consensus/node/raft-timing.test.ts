// The election timeout and the waits derived from it, on slow networks in virtual time. These are the claims of
// docs/operating/sizing.md.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CATCH_UP_HEARTBEATS, FOLLOWER_SLEEP_TICKS, OUTAGE_AFTER_MS } from '../../../../consensus/vocabulary/limits.ts';
import {
  catchUpHeartbeats,
  DEFAULT_RAFT_TIMING,
  followerSleepTicks,
  outlastElectionMs,
  type RaftTiming,
  roundTripFactor,
} from '../../../../consensus/vocabulary/raft-timing.ts';
import { type Host, TestCluster } from '../../../support/node-cluster.ts';

/** 2 s and 200 ms. */
const WIDE: RaftTiming = { electionTicks: 80, heartbeatTicks: 8 };

async function started(timingOf: TestCluster['timingOf'], roundTripMs: number): Promise<TestCluster> {
  const cluster = new TestCluster(3);
  cluster.timingOf = timingOf;
  cluster.delayMs = roundTripMs / 2;
  for (const host of cluster.hosts) await cluster.start(host);
  return cluster;
}

const termOf = (cluster: TestCluster): number => Math.max(...cluster.hosts.map((host) => cluster.partition(host).status().term));
const othersOf = (cluster: TestCluster, host: Host): Host[] => cluster.hosts.filter((other) => other !== host);

test('the default timing yields the default limits', () => {
  const timing = DEFAULT_RAFT_TIMING;
  assert.deepEqual(
    [catchUpHeartbeats(timing), followerSleepTicks(timing), outlastElectionMs(OUTAGE_AFTER_MS, timing), roundTripFactor(timing)],
    [CATCH_UP_HEARTBEATS, FOLLOWER_SLEEP_TICKS, OUTAGE_AFTER_MS, 1],
  );
});

test('with every valid timing, a follower wakes after a heartbeat and before its election timeout', () => {
  for (let heartbeatTicks = 4; heartbeatTicks <= 40; heartbeatTicks++) {
    const electionTicks = 3 * heartbeatTicks;
    const sleepTicks = followerSleepTicks({ electionTicks, heartbeatTicks });
    assert.ok(sleepTicks > heartbeatTicks && heartbeatTicks + sleepTicks < electionTicks, `${heartbeatTicks}`);
  }
});

for (const [name, timing, isStable] of [
  ['the default timeout replaces the leader', undefined, false],
  ['a timeout of 2 s keeps the leader', WIDE, true],
] as const) {
  test(`at a round trip of 200 ms, a steady network keeps its leader, and after a loss of 1 s ${name}`, async () => {
    const cluster = await started(() => timing, 200);
    await cluster.commit();
    const term = termOf(cluster);
    await cluster.time.pass(10_000);
    assert.equal(termOf(cluster), term);
    cluster.isolated.add((await cluster.leading()).id);
    await cluster.time.pass(1_000);
    cluster.isolated.clear();
    await cluster.time.pass(5_000);
    assert.equal(await cluster.commit(), 2);
    assert.equal(termOf(cluster) === term, isStable);
    await cluster.close();
  });
}

test('at a round trip of 400 ms, the default timeout keeps no leader, and a timeout of 2 s does', async () => {
  const flapping = await started(() => undefined, 400);
  await flapping.time.pass(20_000);
  assert.ok(termOf(flapping) > 3);
  await flapping.close();

  const cluster = await started(() => WIDE, 400);
  await cluster.commit();
  const term = termOf(cluster);
  await cluster.time.pass(20_000);
  assert.deepEqual([await cluster.commit(), termOf(cluster)], [2, term]);
  await cluster.close();
});

test('at 2 s and a round trip of 200 ms, a transfer and a lost connection each take one term', async () => {
  const cluster = await started(() => WIDE, 200);
  await cluster.commit();
  const term = termOf(cluster);
  const successor = await cluster.follower();
  const result = await cluster.resolved(cluster.partition(await cluster.leading()).transferLeadership(successor.id));
  assert.deepEqual(result, { kind: 'transferred', leader: successor.id, changed: true });
  await cluster.commit();
  await cluster.caughtUp();

  const candidates = new Set<string>();
  cluster.onSend = (from, { message: { kind } }) => void (kind === 'pre-vote-request' && from !== successor.id && candidates.add(from));
  cluster.isolated.add(successor.id);
  for (const host of othersOf(cluster, successor)) host.node?.unreachable(successor.id);
  assert.deepEqual([await cluster.commit(), termOf(cluster), candidates.size], [3, term + 2, 1]);
  await cluster.close();
});

test('a leader sends heartbeats at the configured interval', async () => {
  const cluster = await started(() => WIDE, 2);
  await cluster.commit();
  let heartbeats = 0;
  cluster.onSend = (_, { message: { kind } }) => void (kind === 'heartbeat' && heartbeats++);
  await cluster.time.pass(4_000);
  assert.ok(Math.abs(heartbeats / 2 - 20) <= 1, `${heartbeats} heartbeats to two followers`);
  await cluster.close();
});

test('a slow election is not reported as an outage, but a lost quorum is', async () => {
  const cluster = await started(() => ({ electionTicks: 160, heartbeatTicks: 8 }), 200);
  await cluster.commit();
  const follower = await cluster.follower();
  const { id } = await cluster.leading();
  cluster.isolated.add(follower.id);
  follower.node?.unreachable(id);
  await cluster.time.pass(15_000);
  assert.deepEqual(cluster.logged(follower, 'outage'), []);
  await cluster.time.until(() => cluster.logged(follower, 'outage').length > 0);
  await cluster.close();
});

test('nodes with different timings lose no commit when each of them fails in turn', async () => {
  const timings = [undefined, WIDE, { electionTicks: 120, heartbeatTicks: 40 }];
  const cluster = await started(({ id }) => timings[Number(id.slice(1)) - 1], 20);
  for (const [at, host] of cluster.hosts.entries()) {
    cluster.isolated.add(host.id);
    assert.equal(await cluster.commit(), 2 * at + 1);
    cluster.isolated.clear();
    await cluster.time.pass(5_000);
    assert.equal(await cluster.commit(), 2 * at + 2);
  }
  await cluster.caughtUp();
  await cluster.close();
});
