// Which readers are notified of a repair, and how a repair uses valid-looking entries inside a damaged range.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestCluster } from '../../../../support/node-cluster.ts';

// In an idle cluster, no commit would wake a tail that has hit damage.
test('a log reader is notified when the entries that it needs are repaired, even if nothing new is applied', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(6);
  await cluster.snapshot();
  const host = await cluster.follower();
  // Restart from the snapshot, so that earlier entries are no longer cached.
  await cluster.stop(host);
  await cluster.start(host);
  await cluster.caughtUp();
  // Readers were already notified when the node heard from a leader.
  await cluster.time.pass(100);
  const partition = cluster.partition(host);
  host.log.corrupt(4, 5, { noticed: false });
  const fromOffset = host.log.at(4).firstOffset;
  const read = () => cluster.resolved(partition.readApplied({ fromOffset, bytesMax: 100_000 }));
  let calls = 0;
  partition.onApplied(() => calls++);
  const { appliedIndex } = partition.status();
  assert.deepEqual(await read(), [], 'it met the damage');
  await cluster.time.until(() => host.log.damage.length === 0);
  await cluster.time.pass(10);
  assert.equal(partition.status().appliedIndex, appliedIndex);
  assert.equal(calls, 1);
  assert.ok((await read()).length > 0);
  await cluster.close();
});

// One good copy of each entry exists, but only inside a damaged range.
test('valid-looking entries inside the damaged ranges of the nodes repair all of them, as far as the digests prove them', async () => {
  const cluster = await TestCluster.withCommitted(14);
  for (const host of cluster.hosts) await cluster.stop(host);
  const corrupted = [2, 3, 4, 5, 6, 7, 8, 9];
  for (const [at, host] of cluster.hosts.entries()) {
    for (const index of corrupted) if (index % 3 === at) host.log.unproven.set(index, host.log.at(index));
    host.log.corrupt(2, 9, { noticed: true });
  }
  // A superseded entry does not block the repair.
  cluster.host(1).log.unproven.set(2, { ...cluster.host(1).log.at(2), term: 99 });
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.leading();
  for (const host of cluster.hosts) assert.deepEqual(host.log.damage, []);
  await cluster.close();
});
