// The walk over one segment with every kind of damage, the counts of `stats`, and finding the holder of a lock.
import assert from 'node:assert/strict';
import { closeSync, openSync, realpathSync } from 'node:fs';
import { devNull } from 'node:os';
import { describe, test } from 'node:test';
import { segmentSeed } from '../../../../log/format/segment-header.ts';
import { hasOpen, holdersOf } from '../../../../log/inspect/in-use.ts';
import { takeInventory } from '../../../../log/inspect/inventory.ts';
import { type SegmentRecord, walkSegment } from '../../../../log/inspect/segment-walk.ts';
import { PartitionStats } from '../../../../log/inspect/stats.ts';
import { walkDirectory } from '../../../../log/inspect/walk-directory.ts';
import { damage, entriesAfter, FIRST_SEGMENT, INCARNATION, layoutOf, ROOT } from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';
import { needs } from '../../../support/prerequisites.ts';
import { directoryOf, fullDirectory } from './directory.ts';

const SEED = segmentSeed({ incarnation: INCARNATION, partition: 1, sequence: 1 });
const groups = [[0, 61], [150, 40, 5], [30], [99, 700]];

async function threeWrites(): Promise<{ disk: MemoryDisk; writes: ReturnType<typeof layoutOf> }> {
  const appends: ReturnType<typeof entriesAfter>[] = [];
  for (const sizes of groups) appends.push(entriesAfter(appends.at(-1)?.at(-1), { term: 1, sizes }));
  const disk = await directoryOf(async (log) => {
    for (const entries of appends) await log.append(entries);
  });
  return { disk, writes: layoutOf(appends) };
}

async function walk(disk: MemoryDisk): Promise<SegmentRecord[]> {
  const file = await disk.open(FIRST_SEGMENT, { create: false });
  const records: SegmentRecord[] = [];
  for await (const record of walkSegment({ file, size: await file.size(), seed: SEED })) records.push(record);
  return records;
}

function kinds(records: readonly SegmentRecord[]): string[] {
  return records.map((record) =>
    record.kind === 'frame'
      ? `frame ${record.header.index}${record.payloadChecksumHolds ? '' : '!'}`
      : record.kind === 'damage'
        ? `damage ${record.part}`
        : record.kind,
  );
}

describe('the walk over a segment', () => {
  test('yields writes, frames and the end, in order', async () => {
    const { disk, writes } = await threeWrites();
    const records = await walk(disk);
    assert.deepEqual(kinds(records), [
      ...['write', 'frame 1', 'frame 2', 'write-end'],
      ...['write', 'frame 3', 'frame 4', 'frame 5', 'write-end'],
      ...['write', 'frame 6', 'write-end'],
      ...['write', 'frame 7', 'frame 8', 'write-end', 'end'],
    ]);
    assert.deepEqual(
      records.flatMap((record) => (record.kind === 'frame' ? [record.position] : [])),
      writes.flatMap(({ frames }) => frames),
    );
    assert.equal(records.at(-1)?.position, writes.at(-1)?.end);
  });

  test('continues after a damaged write header, frame header or payload', async () => {
    const { disk, writes } = await threeWrites();
    const [first, second, third, fourth] = writes;
    assert.ok(first !== undefined && second !== undefined && third !== undefined && fourth !== undefined);
    damage(disk, FIRST_SEGMENT, (bytes) => {
      for (const at of [(first.frames[1] ?? 0) + 96, second.position + 1, (second.frames[1] ?? 0) + 30, fourth.frames[0] ?? 0]) {
        bytes[at] = (bytes[at] ?? 0) ^ 1;
      }
      return bytes;
    });
    assert.deepEqual(kinds(await walk(disk)), [
      ...['write', 'frame 1', 'frame 2!', 'write-end'],
      // The write header is lost. The walk finds the first frame, and then the frame after the second.
      ...['damage write-header', 'frame 3', 'damage frame-header', 'frame 5', 'write-end'],
      ...['write', 'frame 6', 'write-end'],
      ...['write', 'damage frame-header', 'frame 8', 'write-end', 'end'],
    ]);
  });

  test('reports a damaged range of any length, and finds what follows it', async () => {
    const { disk, writes } = await threeWrites();
    const from = (writes[0]?.frames[1] ?? 0) + 8;
    const to = writes[3]?.position ?? 0;
    damage(disk, FIRST_SEGMENT, (bytes) => bytes.fill(0xff, from, to));
    const records = await walk(disk);
    assert.deepEqual(kinds(records), [
      ...['write', 'frame 1', 'damage frame-header', 'damage end-mark', 'write-end'],
      ...['damage write-header', 'write', 'frame 7', 'frame 8', 'write-end', 'end'],
    ]);
  });

  test('ends immediately in a segment without writes, even if the file has only its header', async () => {
    const disk = await directoryOf(async () => undefined);
    assert.deepEqual(kinds(await walk(disk)), ['end']);
    damage(disk, FIRST_SEGMENT, (bytes) => bytes.slice(0, 4096));
    assert.deepEqual(kinds(await walk(disk)), ['end']);
  });
});

test('stats count live data by term, segment and size', async () => {
  const disk = await fullDirectory();
  const inventory = await takeInventory(disk, ROOT);
  const stats = new PartitionStats();
  for await (const found of walkDirectory(disk, inventory, { withVoid: false, from: 1, to: Number.MAX_SAFE_INTEGER })) {
    if (found.kind === 'segment') stats.beginSegment(found.segment);
    if (found.kind === 'record') stats.add(found.segment, found.record);
  }
  assert.deepEqual(stats.entries, { 'no-op': 2, batch: 17, 'snapshot-point': 0, membership: 0 });
  assert.deepEqual(stats.terms, [
    { term: 1, firstIndex: 1, lastIndex: 12 },
    { term: 3, firstIndex: 13, lastIndex: 19 },
  ]);
  assert.equal(
    stats.segments.reduce((sum, { entries }) => sum + entries, 0),
    19,
  );
  assert.equal(stats.segments.at(-1)?.lastIndex, 19);
  assert.equal(stats.bytesPerBatch.count, 17);
  assert.equal(stats.bytesPerBatch.sum, stats.payloadBytes);
  assert.equal(
    stats.bytesPerBatch.buckets.reduce((sum, { count }) => sum + count, 0),
    17,
  );
  assert.deepEqual(
    stats.bytesPerBatch.buckets.map(({ upTo }) => upTo).filter((upTo) => !Number.isInteger(Math.log2(upTo))),
    [],
  );
});

describe('the holder of a lock', () => {
  const file = { dev: 65024n, ino: 2146588n };

  test('is found by device and inode', () => {
    const table = '1: POSIX  ADVISORY  WRITE 23836 fe:00:2146588 0 EOF\n2: FLOCK  ADVISORY  WRITE 7 fe:00:99 0 EOF\n';
    assert.deepEqual(holdersOf(table, file), [{ pid: 23836, isSameDevice: true }]);
  });

  test('is not confused with a waiter, or with the same inode number on another device', () => {
    const table = '1: POSIX  ADVISORY  WRITE 5 00:2a:2146588 0 EOF\n1: -> POSIX  ADVISORY  WRITE 6 fe:00:2146588 0 EOF\n';
    assert.deepEqual(holdersOf(table, file), [{ pid: 5, isSameDevice: false }]);
    assert.deepEqual(holdersOf('', file), []);
    assert.deepEqual(holdersOf('garbage\n', file), []);
  });

  test('is found among open files although another one is closed meanwhile', { skip: needs('Linux') }, async () => {
    const path = realpathSync(import.meta.filename);
    const [lower, held] = [openSync(devNull, 'r'), openSync(path, 'r')];
    // The listing of this process's descriptors uses the lower one, and closes it before it is examined.
    closeSync(lower);
    const whileOpen = await hasOpen(process.pid, path);
    closeSync(held);
    assert.deepEqual([whileOpen, await hasOpen(process.pid, path)], [true, false]);
  });
});
