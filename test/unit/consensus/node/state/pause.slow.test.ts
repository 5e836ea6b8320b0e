// How replicas learn whether a restored partition is paused, in virtual time.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { resumeKeyOf } from '#model/pause.js';
import { PAUSED } from '../../../../../consensus/ledger/pause-refusals.ts';
import { type ClusterFormat, NEWEST_CLUSTER_FORMAT } from '../../../../../consensus/ports/cluster-format.ts';
import { KeysUnavailableError } from '../../../../../consensus/ports/errors.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { voidEnvelope } from '../../../../../rpc/protocol/envelope.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';

const RESUME_KEY = resumeKeyOf('0'.repeat(64));

async function pausedCluster(context: TestContext, nodes: number, format?: ClusterFormat): Promise<TestCluster> {
  const cluster = await new TestCluster(nodes, { retention: { keep: 'snapshot' } }, { paused: true }).startAll(format);
  context.after(() => cluster.close());
  return cluster;
}

async function voidKey(cluster: TestCluster, key: string): Promise<void> {
  const partition = cluster.partition(await cluster.leading());
  const result = partition.resolve(voidEnvelope({ kind: 'named', bytes: Buffer.from(key) }), { isReconciling: true });
  assert.equal((await cluster.resolved(result)).kind, 'void');
}

async function checkAll(cluster: TestCluster, expected: 'paused' | 'resumed'): Promise<void> {
  await cluster.caughtUp();
  for (const host of cluster.hosts) {
    await cluster.time.until(() => cluster.partition(host).status().pause !== 'unknown');
    assert.equal(cluster.partition(host).status().pause, expected, host.id);
  }
  const result = await cluster.submitTo(await cluster.leading(), []);
  if (expected === 'paused') assert.deepEqual(result, PAUSED);
  else assert.equal(result.kind, 'committed');
}

async function restartAll(cluster: TestCluster): Promise<void> {
  for (const host of cluster.hosts) await cluster.stop(host);
  for (const host of cluster.hosts) await cluster.start(host);
}

test('the pause and its end survive restarts and a new leader in every cluster format', async (context) => {
  for (let format = 1; format <= NEWEST_CLUSTER_FORMAT; format++) {
    const cluster = await pausedCluster(context, 3, format as ClusterFormat);
    for (const [key, state] of [
      [resumeKeyOf('1'.repeat(64)), 'paused'],
      [RESUME_KEY, 'resumed'],
    ] as const) {
      await voidKey(cluster, key);
      await checkAll(cluster, state);
      await cluster.resolved(cluster.partition(await cluster.leading()).transferLeadership(undefined));
      await checkAll(cluster, state);
      await cluster.snapshot();
      await restartAll(cluster);
      await checkAll(cluster, state);
    }
    assert.deepEqual(cluster.logged(cluster.host(1), 'resumed'), [{ kind: 'resumed', partition: 1, offset: 2 }]);
  }
});

test('a lagging node and a new member learn the state from a snapshot', async (context) => {
  for (const state of ['paused', 'resumed'] as const) {
    const cluster = await pausedCluster(context, 3);
    await checkAll(cluster, 'paused');
    const lagging = await cluster.follower();
    cluster.isolated.add(lagging.id);
    if (state === 'resumed') await voidKey(cluster, RESUME_KEY);
    await cluster.time.pass(2_000);
    for (let round = 0; round < 3; round++) {
      for (let key = 0; key < 10; key++) await voidKey(cluster, `${round}-${key}`);
      await cluster.snapshot(cluster.hosts.filter((host) => host !== lagging));
    }
    cluster.isolated.clear();
    const change = { kind: 'add', id: 'n4' as NodeId, peerAddress: cluster.prepare('n4'), clientAddress: 'n4:2' } as const;
    await cluster.resolved((await cluster.leading()).node?.changeMembers(change) ?? assert.fail());
    await cluster.time.pass(100);
    const joined = await cluster.join('n4');
    await checkAll(cluster, state);
    for (const host of [lagging, joined]) assert.equal(cluster.logged(host, 'installed').length, 1);
  }
});

test('a write waits while the resume key cannot be looked up', async (context) => {
  for (const state of ['paused', 'resumed'] as const) {
    const cluster = await pausedCluster(context, 1);
    const host = cluster.host(1);
    await voidKey(cluster, state === 'resumed' ? RESUME_KEY : 'other');
    await cluster.snapshot();
    const { getMany } = host.ports.keyIndex;
    host.ports.keyIndex.getMany = () => Promise.reject(new KeysUnavailableError('missing'));
    await restartAll(cluster);
    const results: string[] = [];
    cluster
      .partition(await cluster.leading())
      .openSubmitStream()
      .submit([cluster.submission()], (_, { kind }) => results.push(kind));
    await cluster.time.pass(300);
    assert.deepEqual([results, cluster.partition(host).status().pause], [[], 'unknown']);
    host.ports.keyIndex.getMany = getMany;
    await cluster.time.pass(300);
    assert.deepEqual(results, [state === 'paused' ? 'refused' : 'committed']);
  }
});

test('the state is unknown until the log is replayed', async (context) => {
  const cluster = await pausedCluster(context, 3);
  for (const [key, state] of [
    ['other', 'paused'],
    [RESUME_KEY, 'resumed'],
  ] as const) {
    await voidKey(cluster, key);
    await checkAll(cluster, state);
    const host = await cluster.follower();
    cluster.isolated.add(host.id);
    await restartAll(cluster);
    await cluster.time.pass(200);
    assert.equal(cluster.partition(host).status().pause, 'unknown');
    cluster.isolated.clear();
    await checkAll(cluster, state);
  }
});
