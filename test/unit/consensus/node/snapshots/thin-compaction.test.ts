// With an archive, nodes compact their logs up to thin snapshots, and complete one only when something needs it.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { MissingSnapshotError } from '../../../../../consensus/node/background/events.ts';
import { SNAPSHOT_GRACE_MS, SNAPSHOT_RELEASE_CHECK_MS } from '../../../../../consensus/vocabulary/limits.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';

/** Two snapshot intervals and a segment. */
const LOG_ENTRIES_MAX = 40;
const AFTER_GRACE_MS = SNAPSHOT_GRACE_MS + 2 * SNAPSHOT_RELEASE_CHECK_MS;

class ArchivingCluster {
  readonly cluster: TestCluster;
  readonly archive: RecordedArchive;
  /** Whether the archive receives the leader's complete snapshots. */
  uploadsSnapshots = true;
  lastOffset = 0;

  constructor(nodes: number) {
    this.cluster = new TestCluster(nodes, { snapshotIntervalBytes: 600, retention: { keep: 'snapshot' } });
    this.archive = new RecordedArchive(() => this.cluster.host(1).log, this.cluster.time);
    this.cluster.archiveOf = () => ({ history: this.archive, progress: this.archive });
  }

  /** Commits and archives transactions with named keys. The nth key gets offset n. */
  async commit(count: number): Promise<void> {
    for (let done = 0; done < count; done++) {
      this.lastOffset = await this.cluster.commit([], { named: true });
      const leader = await this.cluster.leading();
      if (this.uploadsSnapshots) this.archive.newestSnapshot = leader.snapshots.list()[0] ?? this.archive.newestSnapshot;
      this.archive.advanceTo(leader.log.lastIndex);
      await this.cluster.time.pass(5);
    }
    await this.cluster.time.pass(300);
  }

  /** Continues until no running node has a complete snapshot. */
  async commitUntilOnlyThin(): Promise<void> {
    await this.commit(300);
    for (let round = 0; this.cluster.hosts.some((host) => host.node !== undefined && host.snapshots.list().length > 0); round++) {
      assert.ok(round < 10, 'complete snapshots remain');
      await this.commit(LOG_ENTRIES_MAX);
      await this.cluster.time.pass(AFTER_GRACE_MS);
    }
  }

  async assertKnowsKeys(host: Host): Promise<void> {
    await this.cluster.time.until(() => this.cluster.partition(host).status().appliedOffset === this.lastOffset);
    await this.cluster.caughtUp([host]);
    for (let offset = 1; offset <= this.lastOffset; offset++) {
      const id = new Uint8Array(16);
      new DataView(id.buffer).setUint32(12, offset);
      const found = await this.cluster.resolved(this.cluster.partition(host).lookup({ kind: 'named', id }));
      assert.deepEqual(found, { kind: 'committed', offset, isVoid: false });
    }
  }

  completions(host: Host): number {
    return this.cluster.said(host, 'snapshot-completed').length;
  }

  /** Stops a follower until the others have compacted past it, and restarts it with its snapshot download blocked. */
  async withBlockedInstallation(): Promise<{ readonly leader: Host; readonly follower: Host }> {
    const [leader, follower] = [await this.cluster.leading(), await this.cluster.follower()];
    await this.cluster.stop(follower);
    await this.commitUntilOnlyThin();
    for (const { id } of this.cluster.hosts) this.cluster.liars.set(id, { snapshotBytes: () => Promise.reject(new Error('timed out')) });
    await this.cluster.start(follower);
    await this.cluster.time.until(() => leader.snapshots.list().length > 0);
    return { leader, follower };
  }
}

async function started(t: TestContext, nodes: number): Promise<ArchivingCluster> {
  const site = new ArchivingCluster(nodes);
  t.after(() => site.cluster.close());
  for (const host of site.cluster.hosts) await site.cluster.start(host);
  await site.cluster.leading();
  return site;
}

function entriesOf({ log }: Host): number {
  return log.lastIndex - log.base.index;
}

test('the log stays short as the keys grow, and only the leader completes snapshots, less and less often', async (t) => {
  const site = await started(t, 3);
  const { cluster } = site;
  for (let round = 0; round < 30; round++) {
    await site.commit(20);
    for (const host of cluster.hosts) assert.ok(entriesOf(host) <= LOG_ENTRIES_MAX, `${host.id} has ${entriesOf(host)} entries`);
  }
  const completed = cluster.said(await cluster.leading(), 'snapshot-completed').map(({ index }) => index);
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

test('the key index can be deleted on one node after another', async (t) => {
  const site = await started(t, 3);
  for (const host of site.cluster.hosts) {
    await site.commitUntilOnlyThin();
    await site.cluster.stop(host);
    host.keyIndex.clear();
    await site.cluster.start(host);
    await site.assertKnowsKeys(host);
  }
});

for (const nodes of [1, 3]) {
  test(`a cluster of ${nodes} without any key index refuses to start, and keeps its thin snapshots`, async (t) => {
    const site = await started(t, nodes);
    const { cluster } = site;
    await site.commitUntilOnlyThin();
    for (const host of cluster.hosts) await cluster.stop(host);
    const before = cluster.hosts.map((host) => host.snapshots.thin.list());
    for (const host of cluster.hosts) host.keyIndex.clear();
    for (const host of cluster.hosts) {
      await cluster.start(host).catch((error: unknown) => {
        host.failure = error;
      });
    }
    await cluster.time.until(() => cluster.hosts.some(({ failure }) => failure !== undefined));
    const { failure } = cluster.hosts.find((host) => host.failure !== undefined) ?? {};
    assert.ok(failure instanceof MissingSnapshotError);
    assert.match(failure.message, /key index/);
    assert.deepEqual(
      cluster.hosts.map((host) => host.snapshots.thin.list()),
      before,
    );
    for (const host of cluster.hosts) host.failure = undefined;
  });
}

test('a node without its key index waits for a peer that cannot complete a snapshot yet', async (t) => {
  const site = await started(t, 3);
  const { cluster } = site;
  await site.commitUntilOnlyThin();
  const host = await cluster.follower();
  const peers = cluster.hosts.filter((other) => other !== host);
  const { freeBytes } = host;
  await cluster.stop(host);
  for (const peer of peers) peer.freeBytes = 0;
  await cluster.time.pass(1_000);
  host.keyIndex.clear();
  await cluster.start(host);
  await cluster.time.pass(5_000);
  assert.equal(host.failure, undefined);
  for (const peer of peers) peer.freeBytes = freeBytes;
  await site.assertKnowsKeys(host);
});

test('a stopped follower neither holds the log nor causes completions', async (t) => {
  const site = await started(t, 3);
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
  const site = await started(t, 3);
  const { leader, follower } = await site.withBlockedInstallation();
  const offered = leader.snapshots.list()[0]?.index ?? 0;
  await site.commit(3 * LOG_ENTRIES_MAX);
  assert.ok(leader.log.base.index <= offered);
  site.cluster.liars.clear();
  await site.assertKnowsKeys(follower);
  await site.cluster.time.pass(2 * SNAPSHOT_RELEASE_CHECK_MS);
  assert.ok(entriesOf(leader) <= LOG_ENTRIES_MAX);
});

test('a follower that never installs a snapshot does not stop compaction', async (t) => {
  const site = await started(t, 3);
  const { leader } = await site.withBlockedInstallation();
  const offered = leader.snapshots.list()[0]?.index ?? 0;
  site.archive.newestSnapshot = undefined;
  site.uploadsSnapshots = false;
  await site.commit(1_000);
  assert.ok(leader.log.base.index > offered);
});

test('a full disk ends the hold of a slow follower', async (t) => {
  const site = await started(t, 3);
  const { leader } = await site.withBlockedInstallation();
  await site.commit(3 * LOG_ENTRIES_MAX);
  assert.ok(entriesOf(leader) > LOG_ENTRIES_MAX);
  for (const host of site.cluster.hosts) host.freeBytes = 0;
  await site.cluster.time.pass(2_000);
  assert.ok(entriesOf(leader) <= LOG_ENTRIES_MAX);
});
