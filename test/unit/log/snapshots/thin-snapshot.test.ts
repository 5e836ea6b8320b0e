// Thin snapshots on disk: their own names and version, beside the complete ones.
import assert from 'node:assert/strict';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { RECEIVING_SUFFIX, snapshotName } from '../../../../log/snapshots/snapshot-format.ts';
import { openSnapshotStore } from '../../../../log/snapshots/snapshot-store.ts';
import { PARTITION } from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';
import { fullDirectory, verify } from '../inspect/directory.ts';

const FIXTURE = fileURLToPath(new URL('../../../../../test/fixtures/thin-snapshot-2', import.meta.url));
const COMPLETE = `${PARTITION}/${snapshotName(5)}`;
const THIN = `${PARTITION}/${snapshotName(5, { isThin: true })}`;

const open = (disk: MemoryDisk) => openSnapshotStore({ disk, directory: PARTITION, partition: 1 });

/** A data directory with a complete and a thin snapshot of entry 5. */
async function withBoth(): Promise<MemoryDisk> {
  const disk = await fullDirectory();
  const store = await open(disk);
  const writer = await store.thin.create({ ...(await store.verify(5)), isThin: true });
  await writer.write('tables', Uint8Array.of(1, 2, 3));
  await writer.finish();
  return disk;
}

test('thin and complete snapshots of one entry are listed and removed separately', async () => {
  const disk = await withBoth();
  const store = await open(disk);
  assert.deepEqual([store.list()[0]?.isThin, (await store.thin.verify(5)).isThin], [undefined, true]);
  assert.deepEqual((await verify(disk)).findings, []);
  await store.thin.removeBelow(6);
  const reopened = await open(disk);
  assert.deepEqual([reopened.list().length, reopened.thin.list().length], [1, 0]);
});

test('a partial download is removed at the start if a thin snapshot is as new', async () => {
  const disk = await withBoth();
  await disk.rename(COMPLETE, COMPLETE + RECEIVING_SUFFIX);
  await open(disk);
  assert.ok(!(await disk.list(PARTITION)).some((name) => name.endsWith(RECEIVING_SUFFIX)));
});

test('a download of a thin snapshot resumes, and is stored beside the complete one', async () => {
  const disk = await withBoth();
  const store = await open(disk);
  const [info, bytes] = [await store.thin.verify(5), Uint8Array.from(disk.file(THIN).durable())];
  await store.thin.remove(5);
  assert.deepEqual([store.thin.list(), (await open(disk)).thin.list()], [[], []]);
  const first = await store.thin.receive(info);
  await first.write(0, bytes.subarray(0, -1));
  await first.close();
  const second = await store.thin.receive(info);
  assert.ok(second.received > 0);
  await second.write(second.received, bytes.subarray(second.received));
  await second.finish();
  const reopened = await open(disk);
  assert.deepEqual([reopened.list().length, await reopened.thin.verify(5)], [1, info]);
});

test('a download removes an older one of the other kind, unless that is in progress', async () => {
  const disk = await withBoth();
  const store = await open(disk);
  const thin = await store.thin.receive({ ...(await store.thin.verify(5)), index: 6 });
  const countAfterDownload = async () => {
    await (await store.receive({ ...(await store.verify(5)), index: 7 })).close();
    return (await disk.list(PARTITION)).filter((name) => name.endsWith(RECEIVING_SUFFIX)).length;
  };
  assert.equal(await countAfterDownload(), 2);
  await thin.close();
  assert.equal(await countAfterDownload(), 1);
});

test('a read resumes after a prefix of the records, and yields nothing if no chunk starts there', async () => {
  const { thin } = await open(await withBoth());
  const writer = await thin.create({ ...(await thin.verify(5)), index: 6 });
  for (const value of [1, 2, 3]) await writer.write('tables', Uint8Array.of(value));
  await writer.finish();
  for (const [records, bytes, expected] of [
    [1, 1, [2, 3]],
    [1, 2, []],
    [3, 3, []],
  ] as const) {
    const values: number[] = [];
    for await (const record of thin.read(6, { records, bytes })) values.push(...record.bytes);
    assert.deepEqual(values, expected);
  }
  assert.deepEqual(thin.damaged(), []);
});

test('an unfinished thin snapshot is removed at the start', async () => {
  const disk = await withBoth();
  await disk.rename(THIN, `${THIN}.tmp`);
  await open(disk);
  assert.deepEqual(
    (await disk.list(PARTITION)).filter((name) => name.includes('thin')),
    [],
  );
});

// Loaded as a complete snapshot, a thin one would leave the key index empty.
for (const [kind, from, to] of [
  ['thin', THIN, COMPLETE],
  ['complete', COMPLETE, THIN],
] as const) {
  test(`a ${kind} snapshot under the name of the other kind counts as damaged`, async () => {
    const disk = await withBoth();
    await disk.remove(to);
    await disk.rename(from, to);
    const store = await open(disk);
    assert.deepEqual([...store.list(), ...store.thin.list()], []);
    assert.match((kind === 'thin' ? store : store.thin).damaged()[0]?.why ?? '', /under the name of the other kind/);
    assert.deepEqual(
      (await verify(disk)).findings.map(({ code, file }) => [code, file]),
      [['SNAPSHOT', to]],
    );
  });
}

// The snapshot of the fixture node-format-1, without its named keys.
test('a thin snapshot of version 2 is read', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-fixture-'));
  try {
    await cp(FIXTURE, directory, { recursive: true });
    const { thin } = await openSnapshotStore({ disk: nodeDisk(), directory, partition: 1 });
    const { isThin, nextOffset, stateKeys, namedKeys } = await thin.verify(6);
    assert.deepEqual({ isThin, nextOffset, stateKeys, namedKeys }, { isThin: true, nextOffset: 5, stateKeys: 2, namedKeys: 0 });
  } finally {
    await rm(directory, { recursive: true });
  }
});
