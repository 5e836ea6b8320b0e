// With an archive, nodes compact their logs up to thin snapshots, and complete one only when something needs it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KEY_ROW_BYTES } from '../../../../../consensus/vocabulary/key-rows.ts';
import { SNAPSHOT_CHECK_MS, SNAPSHOT_COMPLETION_RETRY_MS, SNAPSHOT_GRACE_MS } from '../../../../../consensus/vocabulary/limits.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';
import { AFTER_GRACE_MS, entriesOf, LOG_ENTRIES_MAX, started } from './archiving-cluster.ts';
import { WITHOUT_TRANSFERS } from './recovery-formats.ts';

test('the log stays short as the keys grow, and only the leader completes snapshots, less and less often', async (t) => {
  const site = await started(t, 3);
  const { cluster } = site;
  for (let round = 0; round < 30; round++) {
    await site.commit(20);
    for (const host of cluster.hosts) assert.ok(entriesOf(host) <= LOG_ENTRIES_MAX, `${host.id} has ${entriesOf(host)} entries`);
  }
  const completed = cluster.logged(await cluster.leading(), 'snapshot-completed').map(({ index }) => index);
  const gaps = completed.slice(1).map((index, at) => index - (completed[at] ?? 0));
  assert.ok((gaps.at(-1) ?? 0) > 3 * (gaps[0] ?? Number.POSITIVE_INFINITY), `gaps of ${gaps}`);
  assert.equal(site.completions(await cluster.follower()), 0);
});

test('a node restarts from a thin snapshot alone, without completing one', async (t) => {
  const site = await started(t, 1);
  const host = site.cluster.host(1);
  await site.commitUntilOnlyThin();
  const before = site.completions(host);
  await site.cluster.stop(host);
  site.archive.newestSnapshot = undefined;
  await site.cluster.start(host);
  await site.assertKnowsKeys(host);
  await site.commit(LOG_ENTRIES_MAX);
  assert.equal(site.completions(host), before);
});

test('the log is not compacted up to a thin snapshot until the archive can rebuild the keys', async (t) => {
  const site = await started(t, 3);
  site.archive.isRestorable = false;
  await site.commit(200);
  for (const host of site.cluster.hosts) assert.ok(host.log.base.index <= (host.snapshots.list()[0]?.index ?? 0));
  site.archive.isRestorable = true;
  site.archive.advanceTo(site.archive.archivedIndex);
  await site.cluster.time.pass(10);
  for (const host of site.cluster.hosts) assert.ok(entriesOf(host) <= LOG_ENTRIES_MAX);
});

test('an idle node compacts its log once the archive can rebuild the keys', async (t) => {
  const site = await started(t, 3);
  site.archive.isRestorable = false;
  await site.commit(200);
  // A snapshot upload does not advance `archivedIndex`, so no callback reports it.
  site.archive.isRestorable = true;
  await site.cluster.time.pass(AFTER_GRACE_MS);
  for (const host of site.cluster.hosts) assert.ok(entriesOf(host) <= LOG_ENTRIES_MAX, `${host.id} has ${entriesOf(host)} entries`);
});

test('a complete snapshot before the log stays until it is archived and no longer read', async (t) => {
  const site = await started(t, 1);
  const { cluster } = site;
  const host = cluster.host(1);
  await site.commitUntilOnlyThin();
  site.uploadsSnapshots = false;
  const index = cluster.partition(host).storageStatus().snapshotIndex;
  await cluster.partition(host).readSnapshot({ index, position: 0, length: 1 });
  await site.commit(LOG_ENTRIES_MAX);
  assert.ok(index < host.log.base.index);
  await cluster.time.pass(AFTER_GRACE_MS);
  const [kept] = host.snapshots.list();
  assert.equal(kept?.index, index);
  await cluster.partition(host).readSnapshot({ index, position: 0, length: 1 });
  site.archive.newestSnapshot = kept;
  await cluster.time.pass(SNAPSHOT_GRACE_MS / 2);
  assert.deepEqual(host.snapshots.list(), [kept]);
  await cluster.time.pass(SNAPSHOT_GRACE_MS);
  assert.deepEqual(host.snapshots.list(), []);
});

test('reading a thin snapshot completes it', async (t) => {
  const site = await started(t, 1);
  const host = site.cluster.host(1);
  await site.commitUntilOnlyThin();
  const partition = site.cluster.partition(host);
  const index = partition.storageStatus().snapshotIndex;
  await assert.rejects(partition.readSnapshot({ index: index - 1, position: 0, length: 1 }));
  assert.equal((await partition.readSnapshot({ index, position: 0, length: 1 })).length, 0);
  await site.cluster.time.until(() => partition.snapshots().length > 0);
  const [complete] = partition.snapshots();
  assert.deepEqual([complete?.index, complete?.namedKeys], [index, (complete?.nextOffset ?? 0) - 1]);
  assert.equal((await partition.readSnapshot({ index, position: 0, length: 1 })).length, 1);
});

test('a stopped follower neither holds the log nor causes completions', async (t) => {
  const site = await started(t, 3, WITHOUT_TRANSFERS);
  const { leader, follower } = await site.withBlockedInstallation();
  await site.cluster.stop(follower);
  await site.commit(LOG_ENTRIES_MAX);
  await site.cluster.time.pass(AFTER_GRACE_MS + 5_000);
  assert.ok(entriesOf(leader) <= LOG_ENTRIES_MAX);
  site.archive.newestSnapshot = undefined;
  site.uploadsSnapshots = false;
  const before = site.completions(leader);
  await site.commit(3 * LOG_ENTRIES_MAX);
  assert.equal(site.completions(leader), before);
});

test('the leader keeps the log after a snapshot until a slow follower has installed it', async (t) => {
  const site = await started(t, 3, WITHOUT_TRANSFERS);
  const { leader, follower } = await site.withBlockedInstallation();
  const offered = leader.snapshots.list()[0]?.index ?? 0;
  await site.commit(3 * LOG_ENTRIES_MAX);
  assert.ok(leader.log.base.index <= offered);
  site.cluster.peerStubs.clear();
  await site.assertKnowsKeys(follower);
  await site.cluster.time.pass(2 * SNAPSHOT_CHECK_MS);
  assert.ok(entriesOf(leader) <= LOG_ENTRIES_MAX);
});

test('a follower that never installs a snapshot does not stop compaction', async (t) => {
  const site = await started(t, 3, WITHOUT_TRANSFERS);
  const { leader } = await site.withBlockedInstallation();
  const offered = leader.snapshots.list()[0]?.index ?? 0;
  site.archive.newestSnapshot = undefined;
  site.uploadsSnapshots = false;
  await site.commit(1_000);
  assert.ok(leader.log.base.index > offered);
});

test('a full disk ends the hold of a slow follower', async (t) => {
  const site = await started(t, 3, WITHOUT_TRANSFERS);
  const { leader } = await site.withBlockedInstallation();
  await site.commit(3 * LOG_ENTRIES_MAX);
  assert.ok(entriesOf(leader) > LOG_ENTRIES_MAX);
  for (const host of site.cluster.hosts) host.freeBytes = 0;
  await site.cluster.time.pass(2_000);
  assert.ok(entriesOf(leader) <= LOG_ENTRIES_MAX);
});

test('a new archive gets a snapshot without waiting for a snapshot-point', async (t) => {
  const site = await started(t, 3);
  const { cluster, archive } = site;
  await site.commitUntilOnlyThin();
  for (const host of cluster.hosts) await cluster.stop(host);
  archive.isRestorable = false;
  archive.newestSnapshot = undefined;
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.leading();
  archive.newestSnapshot = 'none';
  archive.advanceTo(archive.archivedIndex);
  await cluster.time.pass(5_000);
  assert.ok(cluster.hosts.some((host) => host.snapshots.list().length > 0));
});

test('completions stay rare while the first snapshot upload fails', async (t) => {
  const counts: number[] = [];
  for (const uploads of [true, false]) {
    const site = await started(t, 1);
    site.uploadsSnapshots = uploads;
    await site.commit(600);
    counts.push(site.completions(site.cluster.host(1)));
  }
  assert.ok((counts[1] ?? 0) <= 2 * (counts[0] ?? 0), `${counts}`);
});

test('an outdated snapshot that is being read survives one newer completion', async (t) => {
  const site = await started(t, 1);
  const { cluster } = site;
  const host = cluster.host(1);
  await site.commitUntilOnlyThin();
  const partition = cluster.partition(host);
  const read = (index: number) => partition.readSnapshot({ index, position: 0, length: 1 });
  const index = partition.storageStatus().snapshotIndex;
  await read(index);
  await site.commit(LOG_ENTRIES_MAX);
  assert.equal((await read(index)).length, 1);
  await read(partition.storageStatus().snapshotIndex);
  await cluster.time.pass(500);
  assert.equal((await read(index)).length, 1);
});

test('an outdated snapshot is freed after a restart', async (t) => {
  const site = await started(t, 1);
  const { cluster } = site;
  const host = cluster.host(1);
  await site.commitUntilOnlyThin();
  const partition = cluster.partition(host);
  await partition.readSnapshot({ index: partition.storageStatus().snapshotIndex, position: 0, length: 1 });
  await site.commit(LOG_ENTRIES_MAX);
  await cluster.stop(host);
  await cluster.start(host);
  await cluster.time.pass(3 * AFTER_GRACE_MS);
  assert.equal(host.snapshots.list().length, 0);
});

test('followers make the archive restorable if the leader cannot reach the store', async (t) => {
  const site = await started(t, 3);
  const { cluster, archive } = site;
  await site.commitUntilOnlyThin();
  const leader = await cluster.leading();
  // The leader keeps the shared archive; the followers restart with their own view.
  const seen = new RecordedArchive(() => leader.log, cluster.time);
  seen.isRestorable = false;
  cluster.archiveOf = () => ({ history: seen, progress: seen });
  const followers = cluster.hosts.filter((host) => host !== leader);
  for (const host of followers) {
    await cluster.stop(host);
    await cluster.start(host);
    await cluster.caughtUp();
  }
  archive.newestSnapshot = undefined;
  archive.isRestorable = false;
  site.uploadsSnapshots = false;
  await cluster.time.pass(70_000);
  assert.equal(await cluster.leading(), leader);
  assert.ok(
    cluster.hosts.some((host) => host.snapshots.list().length > 0),
    'no node completed a snapshot',
  );
});

test('a completion that would fill the disk does not start until there is space', async (t) => {
  const site = await started(t, 1);
  const { cluster } = site;
  const host = cluster.host(1);
  await site.commitUntilOnlyThin();
  const { freeBytes } = host;
  host.freeBytes = cluster.storage.spaceReserveBytes + site.lastOffset * KEY_ROW_BYTES;
  await cluster.time.pass(1_000);
  site.archive.newestSnapshot = 'none';
  await cluster.time.pass(2 * SNAPSHOT_CHECK_MS);
  assert.match(cluster.logged(host, 'snapshot-failed')[0]?.why ?? '', /space for a complete snapshot of about \d+ bytes/);
  assert.deepEqual(cluster.logged(host, 'space-low'), []);
  host.freeBytes = freeBytes;
  await cluster.time.pass(2 * SNAPSHOT_COMPLETION_RETRY_MS);
  assert.equal(host.snapshots.list().length, 1);
});
