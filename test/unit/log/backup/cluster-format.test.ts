// Which version a backup gets, and which cluster format a restore gives.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterFormat } from '../../../../consensus/ports/cluster-format.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { findBackup } from '../../../../log/backup/generations.ts';
import { type BackupManifest, historyDigest, readManifest } from '../../../../log/backup/manifest.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { readSmallFile, writeSmallFile } from '../../../../log/disk/small-file.ts';
import { chainDigest } from '../../../../log/format/chain-digest.ts';
import { entryAfter, INCARNATION } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { BACKUP, FakeCluster, NODE_DATA, restore, save } from './fake-cluster.ts';

/** Reports format 3 once `finalizeAfterReads` reads of its log have begun. */
class FinalizedCluster extends FakeCluster {
  finalizeAfterReads = Number.POSITIVE_INFINITY;

  async format(): Promise<ClusterFormat> {
    return this.readFrom.length >= this.finalizeAfterReads ? 3 : 1;
  }
}

async function versionIn(disk: MemoryDisk): Promise<number> {
  return JSON.parse(Buffer.from(await readSmallFile(disk, `${BACKUP}/manifest.json`, 1 << 20)).toString()).version;
}

async function restoredFormat(disk: MemoryDisk, manifest: BackupManifest): Promise<ClusterFormat> {
  await restore(disk, manifest);
  return (await openDataDirectory({ disk, path: NODE_DATA, nodeId: 'n1' as NodeId, newIncarnation: () => INCARNATION })).format;
}

function commitBatch(cluster: FakeCluster): void {
  const id = new Uint8Array(16);
  const key = { kind: 'generated', id, creationOffset: 0 } as const;
  const row = { key, content: id, seen: undefined, locks: [], isVoid: false, hasDeltas: false, bytes: Uint8Array.of(0x7a, 0) };
  const payload = encodeBatch([row]);
  const entry = { ...entryAfter(cluster.log().at(-1), { term: 1, payload }), count: 1 };
  cluster.log().push({ ...entry, digest: chainDigest(entry.previousDigest, entry.index, entry) });
}

test('a backup of format 1 has version 1, and is restored with format 1', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FinalizedCluster()];
  commitBatch(cluster);
  await cluster.snapshot({ compact: true, value: '\x01' });
  commitBatch(cluster);
  const manifest = await save(disk, cluster);
  assert.deepEqual([await versionIn(disk), await restoredFormat(disk, manifest)], [1, 1]);
});

test('a backup of format 2 has version 2, and is restored with format 2', async () => {
  const [disk, cluster] = [new MemoryDisk(), Object.assign(new FakeCluster(), { format: async () => 2 as const })];
  commitBatch(cluster);
  const manifest = await save(disk, cluster);
  assert.deepEqual([await versionIn(disk), await restoredFormat(disk, manifest)], [2, 2]);
});

test('a backup gets version 3 if the upgrade is finalized during the save, and keeps it and its digest', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FinalizedCluster()];
  cluster.commit([10, 20]);
  const first = await save(disk, cluster);
  cluster.finalizeAfterReads = cluster.readFrom.length + 1;
  const second = await save(disk, cluster);
  assert.deepEqual([await versionIn(disk), await readManifest(disk, BACKUP), historyDigest(second)], [3, second, historyDigest(first)]);
  cluster.finalizeAfterReads = Number.POSITIVE_INFINITY;
  const third = await save(disk, cluster);
  assert.deepEqual([await versionIn(disk), await restoredFormat(disk, third)], [3, 3]);
});

test('a generation records format 3 before its entries, and is found even if that record is damaged', async (context) => {
  const [disk, cluster] = [new MemoryDisk(), Object.assign(new FinalizedCluster(), { finalizeAfterReads: 0 })];
  const directory = `${BACKUP}/data-0001`;
  commitBatch(cluster);
  context.mock.method(cluster, 'entries', () => assert.fail('interrupted'), { times: 1 });
  await assert.rejects(save(disk, cluster), /interrupted/);
  assert.ok((await disk.list(directory)).includes('manifest.json'));
  const manifest = await save(disk, cluster);
  await writeSmallFile(disk, { directory, name: 'manifest.json' }, Buffer.from('{'));
  assert.deepEqual((await findBackup(disk, directory))?.manifest, manifest);
});
