// The leader enforces `commitBefore` against the timestamp of the entry, and its refusal is final.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Submission, SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const TOO_LATE = { kind: 'refused', code: 'TOO_LATE', outcome: 'none' };

/** The results, as they arrive. */
function send(cluster: TestCluster, host: Host, submissions: readonly Submission[]): SubmitResult[] {
  const results: SubmitResult[] = [];
  cluster
    .partition(host)
    .openSubmitStream()
    .submit(submissions, (position, result) => {
      results[position] = result;
    });
  return results;
}

async function submit(cluster: TestCluster, submission: Submission): Promise<SubmitResult> {
  const results = send(cluster, await cluster.leading(), [submission]);
  await cluster.time.until(() => results.length > 0);
  return results[0] ?? assert.fail();
}

async function timestampAt(cluster: TestCluster, offset: number): Promise<number> {
  const [entry] = await cluster.resolved(cluster.partition(await cluster.leading()).readApplied({ fromOffset: offset, bytesMax: 1 }));
  return entry?.timestamp ?? assert.fail();
}

for (const nodes of [1, 3]) {
  for (const acknowledge of ['durable', 'received'] as const) {
    test(`of ${nodes} nodes that acknowledge what is ${acknowledge}, the leader admits exactly the limits above the timestamp`, async () => {
      const cluster = await TestCluster.started(nodes, {}, acknowledge === 'received' ? { acknowledge } : {});
      const leader = await cluster.leading();
      const now = cluster.time.wallClock();
      const limits = Array.from({ length: 40 }, (_, at) => now - 20 + at);
      const results = send(
        cluster,
        leader,
        limits.map((commitBefore) => ({ ...cluster.submission(), commitBefore })),
      );
      await cluster.time.pass(1_000);
      const timestamp = await timestampAt(cluster, 1);
      assert.deepEqual(
        results.map((result) => (result.kind === 'refused' ? result.code : 'admitted')),
        limits.map((limit) => (timestamp < limit ? 'admitted' : 'TOO_LATE')),
      );
      assert.deepEqual(await submit(cluster, { ...cluster.submission(), commitBefore: now }), TOO_LATE);
      await cluster.close();
    });
  }
}

test('the entry has the timestamp that was checked, even if the clock advances during admission', async () => {
  const cluster = await TestCluster.started(1);
  const host = await cluster.leading();
  let driftMs = 0;
  const submission = { ...cluster.submission(), commitBefore: cluster.time.wallClock() + 20 };
  const wallClock = cluster.time.wallClock.bind(cluster.time);
  cluster.time.wallClock = () => wallClock() + driftMs;
  // Admission reads `seen` after it has fixed the timestamp.
  const seen = (): undefined => {
    driftMs = 50;
  };
  const results = send(cluster, host, [Object.defineProperty(submission, 'seen', { get: seen })]);
  await cluster.time.until(() => results.length > 0);
  assert.equal(results[0]?.kind, 'committed');
  assert.ok((await timestampAt(cluster, 1)) < submission.commitBefore);
  await cluster.close();
});

test('a retry of a committed key gets its first answer after the limit, and a refused key stays unused', async () => {
  const cluster = await TestCluster.started(3);
  for (const named of [false, true]) {
    const first = { ...cluster.submission([], { named }), commitBefore: cluster.time.wallClock() + 500 };
    const committed = await submit(cluster, first);
    await cluster.time.pass(1_000);
    assert.deepEqual(await submit(cluster, first), { ...committed, duplicate: true });
    const other = cluster.submission([], { named });
    assert.deepEqual(await submit(cluster, { ...other, commitBefore: first.commitBefore }), TOO_LATE);
    assert.equal((await submit(cluster, other)).kind, 'committed');
  }
  await cluster.close();
});

test('a leader that is cut off does not refuse as late, because its successor may commit in time', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  cluster.isolated.add(leader.id);
  const results = send(cluster, leader, [{ ...cluster.submission(), commitBefore: cluster.time.wallClock() }]);
  await cluster.time.until(() => results.length > 0);
  assert.deepEqual(results[0]?.kind === 'refused' && [results[0].code, results[0].outcome], ['NOT_LEADER', 'none']);
  await cluster.close();
});

test('after a refusal, a successor with a slower clock does not commit a delayed attempt', async () => {
  const cluster = await TestCluster.started(3);
  const leader = await cluster.leading();
  leader.clockMs = 800;
  await cluster.time.pass(200);
  const submission = { ...cluster.submission(), commitBefore: cluster.time.wallClock() + 700 };
  assert.deepEqual(await submit(cluster, submission), TOO_LATE);
  const successor = await cluster.follower();
  await cluster.resolved(cluster.partition(leader).transferLeadership(successor.id));
  assert.equal(await cluster.leading(), successor);
  assert.deepEqual(await submit(cluster, submission), TOO_LATE);
  assert.ok(cluster.time.wallClock() < submission.commitBefore, "the limit has not passed by the successor's clock");
  await cluster.close();
});
