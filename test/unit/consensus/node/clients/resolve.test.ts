// The outcome that a refused `resolve` reports, compared with what it has written.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestCluster } from '../../../../support/node-cluster.ts';

function voidOf(cluster: TestCluster) {
  return { ...cluster.submission([], { named: true }), isVoid: true };
}

test('a resolve whose node shuts down after its void has committed reports an unknown outcome', async (t) => {
  const cluster = await TestCluster.started(1);
  t.after(() => cluster.close());
  const host = cluster.host(1);
  const partition = cluster.partition(host);
  const submission = voidOf(cluster);
  let stopped: Promise<void> | undefined;
  // After the commit, the node looks for a decline that the void records. A false positive makes it read the index.
  const { keyIndex } = host.ports;
  const { getMany } = keyIndex;
  keyIndex.mayContain = () => true;
  keyIndex.getMany = (number, ids) => {
    if (partition.status().appliedOffset === 1) stopped ??= cluster.stop(host);
    return getMany(number, ids);
  };
  assert.deepEqual(await cluster.resolved(partition.resolve(submission)), { kind: 'refused', code: 'OVERLOADED', outcome: 'unknown' });
  await cluster.resolved(stopped ?? assert.fail());
  await cluster.start(host);
  await cluster.leading();
  assert.deepEqual(await cluster.resolved(cluster.partition(host).lookup(submission.key)), { kind: 'committed', offset: 1, isVoid: true });
});

test('a resolve that a follower refuses reports that nothing was written', async (t) => {
  const cluster = await TestCluster.withCommitted(1);
  t.after(() => cluster.close());
  const result = await cluster.resolved(cluster.partition(await cluster.follower()).resolve(voidOf(cluster)));
  assert.deepEqual(result, { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', leader: (await cluster.leading()).id });
});
