// The files that mark a directory as a backup or as restored from one. They are read back exactly or rejected.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEMPORARY_SUFFIX } from '../../../../log/disk/small-file.ts';
import { checksum } from '../../../../log/format/bytes.ts';
import {
  BACKUP_OF_FILE,
  isCompleteAs,
  type Origin,
  RESTORED_FROM_FILE,
  readOrigin,
  writeBackupOf,
  writeRestoredFrom,
} from '../../../../log/identity/backup-markers-file.ts';
import { damage, ROOT, rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const CLUSTER = 'c'.repeat(64);
const DIGEST = 'd'.repeat(64);

async function originOf(disk: MemoryDisk): Promise<Origin> {
  return readOrigin(disk, ROOT, new Set(await disk.list(ROOT)));
}

async function emptyDirectory(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  await disk.makeDirectory(ROOT);
  return disk;
}

test('a directory is a backup, or restored from one, only once its marker is written, and the last write wins', async () => {
  const disk = await emptyDirectory();
  assert.deepEqual(await originOf(disk), { backupOf: undefined, restoredFrom: undefined });
  await writeBackupOf(disk, ROOT, CLUSTER);
  await writeRestoredFrom(disk, ROOT, { digest: DIGEST, isComplete: false });
  assert.deepEqual(await originOf(disk), { backupOf: CLUSTER, restoredFrom: { digest: DIGEST, isComplete: false } });
  await writeRestoredFrom(disk, ROOT, { digest: DIGEST, isComplete: true });
  assert.deepEqual((await originOf(disk)).restoredFrom, { digest: DIGEST, isComplete: true });
});

test('the marker of a paused restore has version 2 and that of a drill 3, which earlier releases refuse', async () => {
  const disk = await emptyDirectory();
  for (const [restoredFrom, version] of [
    [{ digest: DIGEST, isComplete: true, isPaused: true, isDrill: true }, 3],
    [{ digest: DIGEST, isComplete: true, isPaused: true }, 2],
    [{ digest: DIGEST, isComplete: true }, 1],
  ] as const) {
    await writeRestoredFrom(disk, ROOT, restoredFrom);
    const [firstLine] = Buffer.from(disk.file(`${ROOT}/${RESTORED_FROM_FILE}`).durable())
      .toString()
      .split('\n');
    assert.deepEqual([firstLine, (await originOf(disk)).restoredFrom], [`ledgerline restored-from ${version}`, restoredFrom]);
  }
});

test('a restore counts as complete only if it is paused, and only as a drill or only as a recovery', () => {
  const paused = { digest: DIGEST, isComplete: true, isPaused: true };
  for (const [restoredFrom, expected] of [
    [undefined, [false, false]],
    [{ ...paused, isComplete: false }, [false, false]],
    [{ ...paused, isPaused: undefined }, [false, false]],
    [paused, [true, false]],
    [{ ...paused, isDrill: true }, [false, true]],
  ] as const)
    assert.deepEqual(
      [false, true].map((isDrill) => isCompleteAs(restoredFrom, { isDrill })),
      expected,
    );
});

test('a marker is written although a crash left its temporary file behind', async () => {
  const disk = await emptyDirectory();
  disk.plant(`${ROOT}/${BACKUP_OF_FILE}${TEMPORARY_SUFFIX}`, Uint8Array.of(1));
  await writeBackupOf(disk, ROOT, CLUSTER);
  assert.deepEqual([await disk.list(ROOT), (await originOf(disk)).backupOf], [[BACKUP_OF_FILE], CLUSTER]);
});

test('a marker is rejected if any bit is flipped or it is truncated', async () => {
  const disk = await emptyDirectory();
  await writeBackupOf(disk, ROOT, CLUSTER);
  const file = `${ROOT}/${BACKUP_OF_FILE}`;
  const { length } = disk.file(file).cache;
  for (let at = 0; at < length; at++) {
    for (const change of [
      (bytes: Uint8Array) => bytes.map((value, place) => (place === at ? value ^ 1 : value)),
      (bytes: Uint8Array) => bytes.slice(0, at),
    ]) {
      const copy = disk.clone();
      damage(copy, file, change);
      await rejectsWith(originOf(copy), 'CORRUPT');
    }
  }
});

test('a marker of a later version or with invalid values is rejected despite a valid checksum', async () => {
  for (const [body, code] of [
    [`ledgerline restored-from 4\nbackup ${DIGEST}\nstate complete\n`, 'VERSION'],
    [`ledgerline restored-from 1\nbackup ${DIGEST}\nstate half\n`, 'CORRUPT'],
    ['something else\n', 'CORRUPT'],
  ] as const) {
    const disk = await emptyDirectory();
    await writeRestoredFrom(disk, ROOT, { digest: DIGEST, isComplete: true });
    const sum = checksum(Buffer.from(body, 'latin1')).toString(16).padStart(8, '0');
    damage(disk, `${ROOT}/${RESTORED_FROM_FILE}`, () => Buffer.from(`${body}checksum ${sum}\n`, 'latin1'));
    await rejectsWith(originOf(disk), code);
  }
});

test('a disk error is reported, and nothing is written', async () => {
  const disk = await emptyDirectory();
  disk.remove = async () => {
    throw Object.assign(new Error('EIO: a removal'), { code: 'EIO' });
  };
  await assert.rejects(writeBackupOf(disk, ROOT, CLUSTER), /EIO/);
  assert.deepEqual(await originOf(disk), { backupOf: undefined, restoredFrom: undefined });
});
