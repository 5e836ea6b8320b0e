// A backup that is cut at an offset or a time holds exactly the transactions committed before that point, as a separate
// history.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { batchTransactions } from '../../../../consensus/vocabulary/batch.ts';
import type { Entry, NodeId } from '../../../../consensus/vocabulary/types.ts';
import { type CutPoint, cutPartition } from '../../../../log/backup/cutting.ts';
import { type BackupManifest, historyDigest } from '../../../../log/backup/manifest.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { INCARNATION, readAll, SIZES } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { commit, entriesIn, FakeCluster, NODE_DATA, restore, save, sourceOf, TIME } from './fake-cluster.ts';

/** 35 transactions in several segments. */
async function backedUp(): Promise<{ disk: MemoryDisk; cluster: FakeCluster; manifest: BackupManifest }> {
  const disk = new MemoryDisk();
  const cluster = new FakeCluster();
  const entries = [
    [0, 0],
    [3, 1],
    [1, 2],
    [5, 2],
    [0, 3],
    [8, 4],
    [9, 5],
    [0, 6],
    [7, 7],
    [2, 8],
    [0, 9],
  ] as const;
  for (const [count, second] of entries) {
    commit(cluster, { count, second });
    // Each save adds one write, and a write never spans segments.
    await save(disk, cluster);
  }
  return { disk, cluster, manifest: await save(disk, cluster) };
}

async function cut(disk: MemoryDisk, manifest: BackupManifest, point: CutPoint) {
  const source = sourceOf(disk, manifest);
  const result = await cutPartition(source, defined(manifest.partitions[0], 'partition 1'), point);
  assert.ok(result.kind === 'cut', result.kind);
  return { leftOut: result.leftOut, manifest: { ...manifest, partitions: [result.partition] } };
}

function offsetsOf(entries: readonly Entry[]): number[] {
  return entries.flatMap(({ count, payload }) =>
    count === 0 ? [] : Buffer.from(batchTransactions(payload)).toString().split(';').slice(0, -1).map(Number),
  );
}

test('a cut at any offset restores everything up to it and nothing after it', async () => {
  const { disk, cluster, manifest } = await backedUp();
  assert.ok((manifest.partitions[0]?.files.length ?? 0) > 2, 'several segments');
  const lastOffset = offsetsOf(cluster.log()).length;
  const digests = new Set<string>();
  for (let last = 0; last <= lastOffset; last++) {
    const { manifest: earlier, leftOut } = await cut(disk, manifest, { kind: 'offset', last });
    const target = disk.clone();
    await restore(target, earlier);
    const options = { disk: target, path: NODE_DATA, nodeId: 'n1' as NodeId, newIncarnation: () => INCARNATION, ...SIZES };
    const directory = await openDataDirectory(options);
    assert.equal(directory.restoredFrom, historyDigest(earlier));
    const entries = await readAll(await directory.openPartition(1));
    await directory.close();
    assert.deepEqual(
      offsetsOf(entries),
      Array.from({ length: last }, (_, at) => at + 1),
    );
    const whole = cluster.log().filter(({ firstOffset, count }) => firstOffset + count <= last + 1);
    assert.deepEqual(
      entries.slice(0, whole.length).map(({ digest }) => digest),
      whole.map(({ digest }) => digest),
      'what is whole is the same history',
    );
    assert.equal(leftOut?.offset, last === lastOffset ? undefined : last + 1);
    digests.add(historyDigest(earlier));
  }
  assert.equal(digests.size, lastOffset + 1, 'no two ends make one cluster');
  assert.ok(digests.has(historyDigest(manifest)), 'up to the last offset it is all of the backup');
});

test('a cut at a time omits transactions at or after that time, and equals the cut at the matching offset', async () => {
  const { disk, manifest } = await backedUp();
  for (const [second, last] of [
    [0, 0],
    [1, 0],
    [1.001, 3],
    [2, 3],
    [2.5, 9],
    [4, 9],
    [5, 17],
    [8, 33],
    [9, 35],
    [1000, 35],
  ] as const) {
    const byTime = await cut(disk, manifest, { kind: 'time', before: TIME + second * 1000 });
    const byOffset = await cut(disk, manifest, { kind: 'offset', last });
    assert.deepEqual(byTime, byOffset, `second ${second}`);
    assert.equal(offsetsOf(await entriesIn(disk, byTime.manifest)).length, last);
  }
});

describe('a backup that begins with a snapshot', () => {
  async function compacted(): Promise<{ disk: MemoryDisk; manifest: BackupManifest }> {
    const disk = new MemoryDisk();
    const cluster = new FakeCluster();
    commit(cluster, { count: 3, second: 1 });
    await cluster.snapshot({ compact: true });
    commit(cluster, { count: 3, second: 2 });
    return { disk, manifest: await save(disk, cluster) };
  }

  test('can end with the snapshot, or after it', async () => {
    const { disk, manifest } = await compacted();
    for (const last of [3, 4, 6]) {
      const { manifest: earlier } = await cut(disk, manifest, { kind: 'offset', last });
      assert.equal(offsetsOf(await entriesIn(disk, earlier)).length, last - 3);
      await restore(disk.clone(), earlier);
    }
    const { leftOut } = await cut(disk, manifest, { kind: 'time', before: TIME + 1001 });
    assert.deepEqual(leftOut, { offset: 4, time: TIME + 2000 });
  });

  test('cannot end before it', async () => {
    const { disk, manifest } = await compacted();
    const partition = defined(manifest.partitions[0], 'partition 1');
    for (const point of [
      { kind: 'offset', last: 2 },
      { kind: 'time', before: TIME + 1000 },
    ] as const) {
      assert.deepEqual(await cutPartition(sourceOf(disk, manifest), partition, point), {
        kind: 'begins-later',
        begin: { offset: 3, time: TIME + 1000 },
      });
    }
  });
});

test('a backup cannot be cut at an offset beyond its end', async () => {
  const { disk, manifest } = await backedUp();
  const partition = defined(manifest.partitions[0], 'partition 1');
  assert.deepEqual(await cutPartition(sourceOf(disk, manifest), partition, { kind: 'offset', last: 36 }), {
    kind: 'ends-before',
    lastOffset: 35,
  });
});

test('a cut at or before the proven end drops the warning about missing transactions', async () => {
  const { disk, manifest } = await backedUp();
  const partition = defined(manifest.partitions[0], 'partition 1');
  const unsure = { ...partition, fromData: { provenOffset: 20, missing: 'perhaps' as const } };
  const ends = [];
  for (const last of [20, 21]) {
    const result = await cutPartition(sourceOf(disk, manifest), unsure, { kind: 'offset', last });
    ends.push(result.kind === 'cut' ? result.partition.fromData : undefined);
  }
  assert.deepEqual(ends, [
    { provenOffset: 20, missing: 'nothing' },
    { provenOffset: 20, missing: 'perhaps' },
  ]);
});
