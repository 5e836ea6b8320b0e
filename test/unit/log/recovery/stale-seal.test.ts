// Only its header ties a seal to one edition of a segment, and editions differ in the positions of their entries.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DamagedEntriesError } from '../../../../consensus/ports/errors.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import {
  assertSameEntries,
  damage,
  diskWith,
  entriesAfter,
  FIRST_SEGMENT,
  openLog,
  readAll,
  reopen,
} from '../../../support/log-fixture.ts';

const ENTRIES = entriesAfter(undefined, { term: 1, sizes: [200, 201, 202, 203, 204, 205, 206, 207] });
const entryAt = (index: number) => defined(ENTRIES[index - 1], 'an entry');
const read = (log: PartitionStorage, index: number) => log.read({ from: index, to: index, bytesMax: 4096 });

test('a segment with a corrupt header is not read at the positions in the seal of an earlier edition', async () => {
  const disk = await diskWith([ENTRIES.slice(0, -1), ENTRIES.slice(-1)]);
  const flip = (position: (bytes: Buffer) => number) =>
    damage(disk, FIRST_SEGMENT, (bytes) => {
      const at = position(Buffer.from(bytes));
      return bytes.with(at, (bytes[at] ?? 0) ^ 1);
    });
  const repair = async (log: PartitionStorage, index: number) => {
    await assert.rejects(read(log, index), DamagedEntriesError);
    await log.repair([entryAt(index)]);
  };
  // The first repair leaves no damage, so its edition is sealed. The second does, so that seal stays.
  for (const indexes of [[2], [2, 4, 6]]) {
    for (const index of indexes) flip((bytes) => bytes.indexOf(entryAt(index).payload));
    const log = await openLog(disk);
    await repair(log, 2);
    await log.close();
    disk.kill();
    disk.restart();
  }
  flip(() => 20);
  const log = await reopen(disk);
  for (const index of [8, 7, 5, 3, 2, 1]) assertSameEntries(await read(log, index), [entryAt(index)]);
  for (const index of [4, 6]) await repair(log, index);
  assertSameEntries(await readAll(log), ENTRIES);
});
