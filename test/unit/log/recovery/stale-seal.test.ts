// Only its header ties a seal to one edition of a segment, and editions differ in the positions of their entries.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DamagedEntriesError } from '../../../../consensus/ports/errors.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { assertSameEntries, damage, diskWith, entriesAfter, FIRST_SEGMENT, readAll, reopen } from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';

const ENTRIES = entriesAfter(undefined, { term: 1, sizes: [200, 201, 202, 203, 204, 205, 206, 207] });
const entryAt = (index: number) => defined(ENTRIES[index - 1], 'an entry');
const read = (log: PartitionStorage, index: number) => log.read({ from: index, to: index, bytesMax: 4096 });

const payloadOf = (disk: MemoryDisk, index: number) => Buffer.from(disk.file(FIRST_SEGMENT).cache).indexOf(entryAt(index).payload);
const IN_HEADER = 20;

function flip(disk: MemoryDisk, at: number): void {
  const file = disk.file(FIRST_SEGMENT);
  file.damage(at, Uint8Array.of((file.cache[at] ?? 0) ^ 1));
}

async function repair(log: PartitionStorage, index: number): Promise<void> {
  await assert.rejects(read(log, index), DamagedEntriesError);
  await log.repair([entryAt(index)]);
}

/** Corrupts these entries, and repairs the first. The new edition is sealed only if no damage remains. */
async function writeEdition(disk: MemoryDisk, indexes: readonly [number, ...number[]]): Promise<void> {
  for (const index of indexes) flip(disk, payloadOf(disk, index));
  const log = await reopen(disk);
  await repair(log, indexes[0]);
  await log.close();
}

async function sealedDisk(): Promise<MemoryDisk> {
  const disk = await diskWith([ENTRIES.slice(0, -1), ENTRIES.slice(-1)]);
  await writeEdition(disk, [2]);
  return disk;
}

test('a segment with a corrupt header is not read at the positions in the seal of an earlier edition', async () => {
  const disk = await sealedDisk();
  await writeEdition(disk, [2, 4, 6]);
  flip(disk, IN_HEADER);
  const log = await reopen(disk);
  for (const index of [8, 7, 5, 3, 2, 1]) assertSameEntries(await read(log, index), [entryAt(index)]);
  for (const index of [4, 6]) await repair(log, index);
  assertSameEntries(await readAll(log), ENTRIES);
});

test('entries beyond the end in such a seal can be read after a transient corruption', async () => {
  const disk = await sealedDisk();
  const longer = await diskWith([ENTRIES.slice(0, 2), ENTRIES.slice(2, 4), ENTRIES.slice(4, 7), ENTRIES.slice(7)]);
  damage(disk, FIRST_SEGMENT, () => longer.file(FIRST_SEGMENT).cache.slice());
  flip(disk, IN_HEADER);
  const inLast = payloadOf(disk, 8);
  flip(disk, inLast);
  // The header cannot be rewritten.
  disk.noSpaceFor = '.segment.tmp';
  const log = await reopen(disk);
  await assert.rejects(read(log, 8), DamagedEntriesError);
  flip(disk, inLast);
  // A failed read makes the log scan the segment again.
  disk.corruptNextRead = true;
  await read(log, 1);
  assertSameEntries(await readAll(log), ENTRIES);
});
