// A segment is removed while a read or the scrubber examines corruption in it. The removal runs to completion during
// each disk read in turn. Reopening the deleted file would fail with an I/O error, which stops the node.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { SEGMENT_HEADER_BYTES } from '../../../../log/format/segment-header.ts';
import { WRITE_HEADER_BYTES } from '../../../../log/format/write-unit.ts';
import { baseAt, entriesAfter, INCARNATION, NODE, openLog, PARTITION, ROOT, SIZES } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const ENTRIES = entriesAfter(undefined, { term: 1, sizes: new Array(10).fill(5000) });
const FIRST = ENTRIES[0] as Entry;
/** A byte of the first frame header. */
const HEADER_BYTE = SEGMENT_HEADER_BYTES + WRITE_HEADER_BYTES + 30;

type Operation = (log: PartitionStorage) => Promise<unknown>;

const READERS: Readonly<Record<string, Operation>> = {
  'a read': (log) => log.read({ from: 1, to: 1, bytesMax: 1 }),
  'an offset lookup': (log) => log.indexOfOffset(FIRST.firstOffset),
  'the scrubber': (log) => log.verify({ from: 1, bytesMax: 1 << 20 }),
};
const REMOVALS: Readonly<Record<string, Operation>> = {
  compaction: (log) => log.compact(7),
  'a snapshot installation': (log) => log.reset(baseAt(entriesAfter(ENTRIES.at(-1), { term: 1, sizes: [10] })[0] as Entry)),
};

/** Runs the removal during the reader's nth disk read. Returns false if the reader needed fewer reads. */
async function removeDuringRead(nth: number, options: { reader: Operation; removal: Operation; isTransient: boolean }): Promise<boolean> {
  const disk = new MemoryDisk();
  const writer = await openLog(disk);
  for (const entry of ENTRIES) await writer.append([entry]);
  await writer.close();
  let readsLeft = Number.POSITIVE_INFINITY;
  let removed: Promise<unknown> | undefined;
  const mounted = disk.mount();
  const open: Disk['open'] = async (path, openOptions) => {
    const file = await mounted.open(path, openOptions);
    const read = async (position: number, length: number): Promise<Uint8Array> => {
      const bytes = await file.read(position, length);
      if (--readsLeft !== 0) return bytes;
      removed = options.removal(log);
      // The removal cannot finish first if this read is part of a rewrite, because changes are serialized.
      await Promise.race([removed, setImmediate()]);
      return bytes;
    };
    return { ...file, read };
  };
  const data = await openDataDirectory({
    disk: { ...mounted, open },
    path: ROOT,
    nodeId: NODE,
    newIncarnation: () => INCARNATION,
    ...SIZES,
  });
  const log = await data.openPartition(1);
  const [name] = (await disk.list(PARTITION)).filter((one) => one.endsWith('.segment')).sort();
  const file = disk.file(`${PARTITION}/${name}`);
  if (options.isTransient) disk.corruptNextRead = true;
  else file.damage(HEADER_BYTE, Uint8Array.of((file.cache[HEADER_BYTE] ?? 0) ^ 1));
  readsLeft = nth;
  // Before the removal, the reader reports the corruption.
  const error = await options.reader(log).catch((failure: unknown) => failure);
  const isRemoved = removed !== undefined;
  await removed;
  if (isRemoved) assert.ok(!(error instanceof Error), `read ${nth}: ${error}`);
  if (isRemoved) assert.deepEqual(log.damage, []);
  readsLeft = Number.POSITIVE_INFINITY;
  await log.close();
  return isRemoved;
}

describe('a segment that is removed while its corruption is examined', () => {
  for (const [readerName, reader] of Object.entries(READERS)) {
    for (const [removalName, removal] of Object.entries(REMOVALS)) {
      test(`${removalName} does not fail ${readerName}`, async () => {
        for (const isTransient of [false, true]) {
          let nth = 1;
          while (await removeDuringRead(nth, { reader, removal, isTransient })) nth++;
          assert.ok(nth > 2, 'the removal ran during the first read and during the scan');
        }
      });
    }
  }
});
