// Nodes that have only thin snapshots, under combinations of faults.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KEY_ROW_BYTES } from '../../../../../consensus/vocabulary/key-rows.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';
import { AFTER_GRACE_MS, LOG_ENTRIES_MAX, started } from './archiving-cluster.ts';
import { testInBothFormats } from './recovery-formats.ts';

for (const fault of ['entry', 'complete snapshot']) {
  test(`a node with a corrupt ${fault} starts again when its key index is put back`, async (t) => {
    const site = await started(t, 1);
    const { cluster } = site;
    const host = cluster.host(1);
    await site.commitUntilOnlyThin();
    const index = host.snapshots.thin.list()[0]?.index ?? 0;
    if (fault === 'complete snapshot') {
      await cluster.partition(host).readSnapshot({ index, position: 0, length: 1 });
      await cluster.time.pass(500);
    }
    await cluster.stop(host);
    if (fault === 'entry') host.log.corrupt(index - 2, index - 2, { noticed: true });
    else host.snapshots.unreadable.add(index);
    const keys = host.keyIndex.disk.clone();
    host.keyIndex.clear();
    await cluster.start(host).catch(() => undefined);
    await cluster.time.pass(5_000);
    await cluster.stop(host);
    host.failure = undefined;
    assert.equal(host.snapshots.thin.list().length, 2);
    host.keyIndex.restore(keys);
    await cluster.start(host);
    await site.assertKnowsKeys(host);
  });
}

for (const lag of [0, 2 * LOG_ENTRIES_MAX]) {
  testInBothFormats(`a node that is ${lag} entries behind recovers from a corrupt entry and a lost key index`, async (t, format) => {
    const site = await started(t, 3, format);
    await site.commitUntilOnlyThin();
    const host = await site.cluster.follower();
    await site.cluster.stop(host);
    await site.commit(lag);
    const index = (host.snapshots.thin.list()[0]?.index ?? 0) - 2;
    host.log.corrupt(index, index, { noticed: true });
    host.keyIndex.clear();
    await site.cluster.start(host);
    await site.assertKnowsKeys(host);
  });
}

testInBothFormats('recovery keeps unarchived entries that no responding peer has', async (t, format) => {
  const site = await started(t, 3, format);
  const { cluster, archive } = site;
  await site.commit(1);
  const [leader, installer] = [await cluster.leading(), await cluster.follower()];
  const host = cluster.hosts.find((other) => other !== leader && other !== installer) ?? assert.fail();
  const commitUnarchived = async (count: number) => {
    for (let done = 0; done < count; done++) await cluster.commit([], { named: true });
    await cluster.time.pass(500);
  };
  await cluster.stop(installer);
  await site.commitUntilOnlyThin();
  await commitUnarchived(LOG_ENTRIES_MAX);
  await cluster.start(installer);
  await cluster.caughtUp();
  await commitUnarchived(LOG_ENTRIES_MAX);
  await cluster.stop(host);
  for (const _ of [1, 2]) await cluster.snapshot([leader, installer]);
  await cluster.stop(leader);
  host.keyIndex.clear();
  await cluster.start(host);
  await cluster.time.pass(10_000);
  const bases = [host, installer].map(({ log }) => log.base.index);
  assert.ok(Math.min(...bases) <= archive.archivedIndex, `the archive ends at ${archive.archivedIndex}, the logs start after ${bases}`);
});

test('concurrent completions of two partitions do not fill the disk', async (t) => {
  const cluster = new TestCluster(1, { snapshotIntervalBytes: 600, retention: { keep: 'snapshot' } }, { partitions: 2 });
  t.after(() => cluster.close());
  const host = cluster.host(1);
  const archive = new RecordedArchive(() => host.log, cluster.time);
  archive.archivedIndex = Number.MAX_SAFE_INTEGER;
  archive.newestSnapshot = undefined;
  cluster.archiveOf = () => ({ history: archive, progress: archive });
  await cluster.start(host);
  await cluster.time.pass(3_000);
  const partitions = [1, 2].map((number) => cluster.partition(host, number));
  const keys = 600;
  for (let done = 0; done < keys; done++) {
    for (const partition of partitions) partition.openSubmitStream().submit([cluster.submission([], { named: true })], () => undefined);
    await cluster.time.pass(10);
  }
  await cluster.time.pass(AFTER_GRACE_MS);
  const room = (host.snapshots.thin.list()[0]?.bytes ?? 0) + keys * KEY_ROW_BYTES;
  host.freeBytes = cluster.storage.spaceReserveBytes + 1.25 * room + 100;
  await cluster.time.pass(1_000);
  const reads = partitions.map((one) => one.readSnapshot({ index: one.storageStatus().snapshotIndex, position: 0, length: 1 }));
  await Promise.allSettled(reads);
  await cluster.time.pass(400);
  assert.deepEqual(cluster.logged(host, 'space-low'), []);
});
