// The file that records the cluster format of a data directory: read as it was written, or refused.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { writeSmallFile } from '../../../../log/disk/small-file.ts';
import { DATA_DIRECTORY_FORMAT, FORMAT_FILE, readFormat, writeFormatFile } from '../../../../log/identity/format-file.ts';
import { damage, openData, ROOT, rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const FILE = `${ROOT}/${FORMAT_FILE}`;
const WITH_FILE = new Set([FORMAT_FILE]);

async function emptyDirectory(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  await openData(disk);
  return disk;
}

async function directoryWith(body: object): Promise<MemoryDisk> {
  const disk = await emptyDirectory();
  const checksum = createHash('sha256').update(JSON.stringify(body)).digest('hex');
  await writeSmallFile(disk, { directory: ROOT, name: FORMAT_FILE }, Buffer.from(JSON.stringify({ ...body, checksum })));
  return disk;
}

test('a directory has format 1 without the file, and the format in it otherwise, also after a power cut', async () => {
  const disk = await emptyDirectory();
  assert.equal(await readFormat(disk, ROOT, new Set()), 1);
  for (const format of [2, 3, 4, 5, 6] as const) {
    await writeFormatFile(disk, ROOT, format);
    disk.cutPower(() => 0.9999);
    disk.restart();
    assert.equal(await readFormat(disk, ROOT, WITH_FILE), format);
  }
});

test('a flipped bit in any byte is reported as corruption', async () => {
  const disk = await emptyDirectory();
  await writeFormatFile(disk, ROOT, 3);
  for (let byte = 0; byte < disk.file(FILE).cache.length; byte++) {
    const copy = disk.clone();
    damage(copy, FILE, (bytes) => bytes.map((value, at) => (at === byte ? value ^ 1 : value)));
    await rejectsWith(readFormat(copy, ROOT, WITH_FILE), 'CORRUPT');
  }
});

test('a later version is refused by its version, and the manifest of a backup as corrupt', async () => {
  await rejectsWith(readFormat(await directoryWith({ format: DATA_DIRECTORY_FORMAT, version: 7 }), ROOT, WITH_FILE), 'VERSION');
  await rejectsWith(readFormat(await directoryWith({ format: 'ledgerline backup', version: 2 }), ROOT, WITH_FILE), 'CORRUPT');
});
