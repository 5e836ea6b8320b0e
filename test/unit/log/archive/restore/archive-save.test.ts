// A save extends an archive, and refuses to leave a gap or to continue another history.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkPartition } from '../../../../../log/archive/restore/archive-check.ts';
import { commit } from '../../backup/fake-cluster.ts';
import { ThinNodes } from '../../backup/thin-cluster.ts';
import { chunkName, emptyArchive, regularArchive, type SavedArchive, snapshotName } from './saved-archive.ts';

async function contents({ archive }: SavedArchive, partition = 1) {
  const { chunks, snapshots, findings } = await checkPartition(archive, partition, () => undefined);
  assert.deepEqual(findings, []);
  return { chunks, snapshots };
}

function added({ events }: SavedArchive): number {
  return events.splice(0).reduce((sum, event) => sum + (event.kind === 'added' ? event.transactions : 0), 0);
}

test('a save uploads only what the archive lacks, and resumes after a failure', async (context) => {
  const saved = await regularArchive(context, { entries: 2, snapshots: [2] });
  const { cluster } = saved;
  assert.equal(added(saved), 4);
  await saved.save();
  assert.deepEqual([added(saved), await contents(saved), cluster.fetchedFrom.length], [0, { chunks: 2, snapshots: 1 }, 1]);
  commit(cluster, { count: 3, second: 3 });
  await cluster.snapshot();
  cluster.snapshotBytes = 32;
  await assert.rejects(saved.save(), /the node is gone/);
  assert.deepEqual([added(saved), await contents(saved)], [3, { chunks: 3, snapshots: 1 }]);
  cluster.snapshotBytes = Number.POSITIVE_INFINITY;
  const [partition] = await saved.save();
  assert.deepEqual([partition?.snapshotIndex, added(saved), await contents(saved)], [3, 0, { chunks: 3, snapshots: 2 }]);
});

test('concurrent saves upload each transaction once', async (context) => {
  const saved = await regularArchive(context, { entries: 1 });
  commit(saved.cluster, { count: 3, second: 2 });
  await saved.cluster.snapshot();
  await Promise.all([saved.save(), saved.save(), saved.save()]);
  assert.deepEqual([added(saved), await contents(saved)], [5, { chunks: 2, snapshots: 1 }]);
});

test('a new archive of a compacted log starts at its first entry', async (context) => {
  const saved = await emptyArchive(context);
  commit(saved.cluster, { count: 3, second: 1 });
  await saved.cluster.snapshot({ compact: true });
  commit(saved.cluster, { count: 2, second: 2 });
  await saved.save();
  assert.deepEqual(saved.events[1], { kind: 'begins-later', partition: 1, offset: 3 });
  assert.deepEqual([added(saved), await contents(saved)], [2, { chunks: 1, snapshots: 1 }]);
});

test('a gap is refused, and the other partitions are saved', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  await saved.cluster.snapshot({ compact: true });
  await saved.save();
  for (const partition of [1, 2]) commit(saved.cluster, { count: 1, second: 2, partition });
  await saved.cluster.snapshot({ compact: true });
  await assert.rejects(saved.save(), { code: 'GAP', message: /after offset 2 of partition 1$/ });
  assert.deepEqual([await contents(saved, 1), (await contents(saved, 2)).chunks], [{ chunks: 1, snapshots: 1 }, 2]);
});

test('another history is refused, and so is a snapshot on which the nodes disagree', async (context) => {
  const saved = await regularArchive(context, { entries: 2 });
  await saved.cluster.snapshot();
  saved.cluster.lie('n2');
  await saved.save();
  assert.deepEqual([saved.events.at(-1)?.kind, await contents(saved)], ['states-differ', { chunks: 2, snapshots: 0 }]);
  saved.cluster.log().pop();
  commit(saved.cluster, { count: 2, second: 9 });
  await assert.rejects(saved.save(), { code: 'OTHER_HISTORY' });
});

test('a save fails if the log is compacted and no snapshot could be saved', async (context) => {
  const saved = await emptyArchive(context);
  commit(saved.cluster, { count: 3, second: 1 });
  await saved.cluster.snapshot({ compact: true });
  saved.cluster.lie('n2');
  commit(saved.cluster, { count: 2, second: 2 });
  await assert.rejects(saved.save(), { code: 'DAMAGED', message: /no snapshot covers/ });
});

test('a save fails if a chunk after the newest snapshot is missing, until a snapshot covers it', async (context) => {
  const saved = await regularArchive(context, { entries: 4, snapshots: [1] });
  await saved.remove(chunkName(3));
  await assert.rejects(saved.save(), { code: 'DAMAGED', message: new RegExp(`${chunkName(3)} is missing`) });
  await saved.cluster.snapshot();
  assert.equal((await saved.save())[0]?.snapshotIndex, 4);
});

test('a cluster with only thin snapshots completes one only if the archive needs it', async (context) => {
  for (const firstIndex of [1, 2]) {
    const saved = await emptyArchive(context);
    for (const second of [1, 2]) commit(saved.cluster, { count: 2, second });
    saved.cluster.first[0] = firstIndex;
    const nodes = new ThinNodes(saved.cluster);
    const [partition] = await saved.save();
    const found = [partition?.snapshotIndex, (await contents(saved)).snapshots, nodes.requests.length > 0];
    assert.deepEqual(found, firstIndex === 1 ? [undefined, 0, false] : [2, 1, true]);
  }
});

test('a save reports a snapshot in cold storage, and does not count on it for a restore', async (context) => {
  const saved = await regularArchive(context, { entries: 3, snapshots: [2] });
  saved.cold.add(snapshotName(2));
  assert.equal((await saved.save())[0]?.snapshotIndex, undefined);
  assert.deepEqual(saved.events.at(-1), { kind: 'cold-snapshot', partition: 1, problem: `head ${snapshotName(2)} is cold` });
  await saved.remove(chunkName(1));
  await assert.rejects(saved.save(), { code: 'DAMAGED', message: new RegExp(`${chunkName(1)} is missing`) });
  await saved.cluster.snapshot();
  assert.equal((await saved.save())[0]?.snapshotIndex, 3);
});
