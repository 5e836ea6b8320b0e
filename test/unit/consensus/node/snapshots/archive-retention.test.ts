// Retention and complete snapshots on nodes with an archive.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Retention, StorageOptions } from '../../../../../consensus/ports/storage-options.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';

async function started(t: TestContext, nodes: number, storage: Partial<StorageOptions>) {
  const cluster = new TestCluster(nodes, storage);
  t.after(() => cluster.close());
  const host = cluster.host(1);
  const archive = new RecordedArchive(() => host.log, cluster.time);
  cluster.archiveOf = () => ({ history: archive, progress: archive });
  for (const each of cluster.hosts) await cluster.start(each);
  await cluster.leading();
  return { cluster, host, archive };
}

const RETENTIONS: readonly Retention[] = [{ keep: 'snapshot' }, { keep: 'bytes', bytes: 1 }, { keep: 'age', ms: 1 }];

for (const retention of RETENTIONS) {
  test(`retention by ${retention.keep} drops only archived entries, even on a full disk, and still deletes snapshots`, async (t) => {
    const { cluster, host, archive } = await started(t, 1, { retention });
    for (let round = 0; round < 4; round++) {
      await cluster.commitMany(20);
      await cluster.snapshot();
    }
    host.freeBytes = 0;
    await cluster.time.pass(2_000);
    assert.deepEqual([host.log.base.index, host.snapshots.list().length], [0, 2]);
    assert.deepEqual(cluster.partition(host).storageStatus().archive, archive.status());
    archive.advanceTo(30);
    await cluster.time.pass(1);
    assert.ok(host.log.base.index > 20 && host.log.base.index <= 30);
    archive.advanceTo(host.log.lastIndex);
    await cluster.time.pass(1);
    assert.ok(host.log.base.index > 50 && host.log.base.index <= (host.snapshots.list()[1]?.index ?? 0));
  });
}

test('unrepairable corruption does not let retention pass the archive', async (t) => {
  const { cluster, host, archive } = await started(t, 1, { retention: { keep: 'snapshot' } });
  await cluster.commitMany(20);
  await cluster.snapshot();
  await cluster.stop(host);
  host.log.corrupt(3, 3, { noticed: true });
  await cluster.start(host);
  await cluster.time.until(() => cluster.partition(host).storageStatus().lost.length > 0);
  await cluster.time.pass(1_000);
  assert.equal(host.log.base.index, 0);
  archive.advanceTo(20);
  await cluster.time.until(() => host.log.base.index > 3);
});

test('with an archive, only the leader completes snapshots under retention of everything', async (t) => {
  const { cluster } = await started(t, 3, { snapshotIntervalBytes: 600 });
  for (let done = 0; done < 120; done++) await cluster.commit([], { named: true });
  await cluster.time.pass(300);
  assert.ok(cluster.logged(await cluster.leading(), 'snapshot-completed').length > 1);
  assert.deepEqual(cluster.logged(await cluster.follower(), 'snapshot-completed'), []);
});
