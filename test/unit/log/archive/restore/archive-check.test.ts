// The check of an archive's objects reports the transactions between an earlier archive and its first chunk.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { checkPartition } from '../../../../../log/archive/restore/archive-check.ts';
import { baseAt } from '../../../../support/log-fixture.ts';
import { CLUSTER, commit, FakeCluster } from '../../backup/fake-cluster.ts';
import { chunkName, emptyArchive, regularArchive, snapshotName } from './saved-archive.ts';

/** Checks an archive that starts after entry 3, of a cluster that was restored from the snapshot of entry `index`. */
async function check(
  context: TestContext,
  { index, firstSecond = 1, cluster = 'a'.repeat(64) }: { index: number; firstSecond?: number; cluster?: string },
) {
  const original = new FakeCluster();
  for (const second of [firstSecond, 2, 3, 4]) commit(original, { count: 2, second });
  const through = [baseAt(defined(original.log()[index - 1], 'an entry'))];
  const saved = await emptyArchive(context, { earlier: [{ url: 's3://first', cluster, through, restoredOffsets: [0] }] });
  for (const second of [1, 2, 3]) commit(saved.cluster, { count: 2, second });
  await saved.cluster.snapshot({ compact: true });
  commit(saved.cluster, { count: 2, second: 4 });
  await saved.save();
  const { gap, findings } = await checkPartition(saved.archive, 1, () => undefined);
  return { gap, findings: findings.map(({ what }) => what.slice(saved.archive.url.length + 1)) };
}

test('a gap after the earlier archive is reported, but is not damage', async (context) => {
  assert.deepEqual(await check(context, { index: 2 }), { gap: { partition: 1, fromOffset: 5, toOffset: 6 }, findings: [] });
});

test('a previous archive of the same cluster may continue beyond its link, so no gap is reported', async (context) => {
  assert.deepEqual(await check(context, { index: 2, cluster: CLUSTER }), { gap: undefined, findings: [] });
});

test('an archive that continues or overlaps the earlier one has no gap', async (context) => {
  for (const index of [3, 4]) assert.deepEqual(await check(context, { index }), { gap: undefined, findings: [] });
});

test('a first chunk with another chain digest than the end of the earlier archive is damage', async (context) => {
  const findings = [`${chunkName(1)} does not continue the earlier archive s3://first`];
  assert.deepEqual(await check(context, { index: 3, firstSecond: 0 }), { gap: undefined, findings });
});

test('a snapshot in cold storage is reported, and the later ones are still checked', async (context) => {
  const saved = await regularArchive(context, { entries: 2, snapshots: [1, 2] });
  saved.cold.add(snapshotName(1));
  const { findings } = await checkPartition(saved.archive, 1, () => undefined);
  assert.deepEqual(findings, [{ object: `${saved.archive.url}/${snapshotName(1)}`, what: `head ${snapshotName(1)} is cold` }]);
  assert.ok(saved.requests.includes(`stream ${snapshotName(2)}`));
});

test('a snapshot that the caller has verified is counted, but not downloaded again', async (context) => {
  const saved = await regularArchive(context, { entries: 3, snapshots: [1, 2] });
  const whole = await checkPartition(saved.archive, 1, () => undefined);
  saved.requests.length = 0;
  assert.deepEqual(await checkPartition(saved.archive, 1, () => undefined, { verifiedSnapshotIndexes: [2] }), whole);
  assert.deepEqual(
    saved.requests.filter((request) => request.startsWith('stream')),
    [`stream ${snapshotName(1)}`],
  );
});
