// Reads that hit undetected damage, or a disk that returns wrong bytes once or repeatedly, and truncations at such
// positions.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { DamagedEntriesError } from '../../../../consensus/ports/errors.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import { SEQUENTIAL_READERS_MAX } from '../../../../consensus/vocabulary/limits.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { encodeFrameHeader, FRAME_HEADER_BYTES } from '../../../../log/format/frame.ts';
import { parseSegmentName, segmentSeed } from '../../../../log/format/segment-header.ts';
import { encodeWrite } from '../../../../log/format/write-unit.ts';
import { SegmentIndex } from '../../../../log/segments/segment-index.ts';
import { readBatchAt } from '../../../../log/segments/segment-reader.ts';
import {
  assertSameEntries,
  entriesAfter,
  INCARNATION,
  isSameEntry,
  layoutOf,
  NODE,
  openLog,
  PARTITION,
  ROOT,
  readAll,
  rejectsWith,
  reopen,
  SIZES,
} from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

interface Scene {
  readonly disk: MemoryDisk;
  readonly entries: readonly Entry[];
  /** Paths and first indexes of the segments, oldest first. */
  readonly segments: readonly { readonly path: string; readonly firstIndex: number; readonly sequence: number }[];
}

/** At least three segments. Each entry has transactions and is a separate append. */
async function segmentedLog(): Promise<Scene> {
  const disk = new MemoryDisk();
  const log = await openLog(disk);
  const entries = entriesAfter(undefined, { term: 1, sizes: Array.from({ length: 40 }, (_, at) => 800 + at) });
  for (const entry of entries) await log.append([entry]);
  await log.close();
  disk.kill();
  disk.restart();
  const names = (await disk.list(PARTITION)).filter((name) => name.endsWith('.segment')).sort();
  assert.ok(names.length >= 3);
  const segments = names.map((name) => ({ path: `${PARTITION}/${name}`, ...(parseSegmentName(name) ?? assert.fail(name)) }));
  return { disk, entries, segments };
}

/** The position of an entry's frame in its segment. */
function frameOf({ entries, segments }: Scene, index: number): { readonly path: string; readonly at: number } {
  const segment = segments.findLast(({ firstIndex }) => firstIndex <= index) ?? assert.fail();
  const layout = layoutOf(entries.slice(segment.firstIndex - 1, index).map((entry) => [entry]));
  return { path: segment.path, at: layout.at(-1)?.frames[0] ?? assert.fail() };
}

/** Flips a bit in the frame header or the payload of an entry. */
function rot(scene: Scene, index: number, part: 'header' | 'payload'): void {
  const { path, at } = frameOf(scene, index);
  const byte = at + (part === 'header' ? 30 : 150);
  // Modify the file in place, so that open handles see the change.
  const file = scene.disk.file(path);
  file.damage(byte, Uint8Array.of((file.cache[byte] ?? 0) ^ 1));
}

function rangesOf(log: PartitionStorage): unknown {
  return log.damage.map(({ from, to }) => [from, to]);
}

/** Opens the log on a disk that returns wrong bytes whenever `isWrong` returns true. */
async function openWith(disk: MemoryDisk, isWrong: () => boolean, sizes = SIZES): Promise<PartitionStorage> {
  const mounted = disk.mount();
  const wrong: Disk = {
    ...mounted,
    open: async (path, options) => {
      const file = await mounted.open(path, options);
      const read = async (position: number, length: number): Promise<Uint8Array> => {
        const bytes = await file.read(position, length);
        return isWrong() ? bytes.fill(0x5a) : bytes;
      };
      return { ...file, read };
    },
  };
  const data = await openDataDirectory({ disk: wrong, path: ROOT, nodeId: NODE, newIncarnation: () => INCARNATION, ...sizes });
  return data.openPartition(1);
}

describe('a read', () => {
  test('returns the valid entries before damage in the next segment, and fails at the damage', async () => {
    const scene = await segmentedLog();
    const second = scene.segments[1]?.firstIndex ?? assert.fail();
    const log = await openLog(scene.disk);
    rot(scene, second, 'header');
    const options = { to: log.lastIndex, bytesMax: 99_999 };
    assertSameEntries(await log.read({ from: 2, ...options }), scene.entries.slice(1, second - 1));
    await assert.rejects(log.read({ from: second, ...options }), DamagedEntriesError);
    assert.deepEqual(rangesOf(log), [[second, second]]);
  });

  test('never joins entries of two histories across a segment boundary', async () => {
    const { disk, entries, segments } = await segmentedLog();
    const log = await openLog(disk);
    const { path, firstIndex, sequence } = segments[1] ?? assert.fail();
    const entry = entries[firstIndex - 1] ?? assert.fail();
    const seed = segmentSeed({ incarnation: INCARNATION, partition: 1, sequence });
    const forged = encodeWrite([{ ...entry, previousDigest: entry.digest }], { seed, position: 4096 });
    disk.file(path).cache.set(Buffer.concat(forged.parts), 4096);
    for (const usesStoredDigests of [false, true]) {
      const error = await rejectsWith(log.read({ from: firstIndex - 1, to: firstIndex, bytesMax: 99_999, usesStoredDigests }), 'CORRUPT');
      assert.match(error.message, /does not continue the digest chain/);
      assert.deepEqual([error.file, error.index], [path, firstIndex]);
    }
  });

  test('verifies checksums and crosses segments when it uses the stored digests', async () => {
    const scene = await segmentedLog();
    const log = await openLog(scene.disk);
    const options = { to: log.lastIndex, bytesMax: 99_999, usesStoredDigests: true };
    assertSameEntries(await log.read({ from: 1, ...options }), scene.entries);
    rot(scene, 3, 'payload');
    await assert.rejects(log.read({ from: 3, ...options }), DamagedEntriesError);
  });

  test('computes the digest if the next header is damaged, or is known to be of another history', async () => {
    const scene = await segmentedLog();
    const { disk, entries, segments } = scene;
    const log = await openLog(disk);
    const readOne = (index: number) => log.read({ from: index, to: index, bytesMax: 1, usesStoredDigests: true });
    const { path, firstIndex, sequence } = segments[1] ?? assert.fail();
    const { at } = frameOf(scene, firstIndex + 1);
    const next = entries[firstIndex] ?? assert.fail();
    const seed = segmentSeed({ incarnation: INCARNATION, partition: 1, sequence });
    const target = disk.file(path).cache.subarray(at, at + FRAME_HEADER_BYTES);
    encodeFrameHeader({ ...next, previousDigest: next.digest }, { target, seed, position: at });
    rot(scene, firstIndex + 2, 'payload');
    await assert.rejects(readOne(firstIndex + 2), DamagedEntriesError);
    assertSameEntries(await readOne(firstIndex), entries.slice(firstIndex - 1, firstIndex));
    assert.equal(await log.batchAtOffset(next.firstOffset - 1), undefined);
    rot(scene, 2, 'header');
    assertSameEntries(await readOne(1), entries.slice(0, 1));
    assertSameEntries([(await log.batchAtOffset(1)) ?? assert.fail()], entries.slice(0, 1));
  });

  test('of the batch at an offset reads the disk once, whatever the sizes of the entries', async () => {
    let reads = 0;
    const log = await openWith(new MemoryDisk(), () => ++reads < 0, { firstSegmentBytes: 2 ** 20, segmentBytes: 2 ** 20 });
    const entries = entriesAfter(undefined, { term: 1, sizes: [16_000, 16_001, 100, 101, 250_000, 5_000, 5_001, 5_002, 5_003, 102] });
    for (let at = 0; at < entries.length; at += 3) await log.append(entries.slice(at, at + 3));
    let offset = 1;
    for (const entry of entries) {
      for (; offset < entry.firstOffset + entry.count; offset++) {
        reads = 0;
        assertSameEntries([(await log.batchAtOffset(offset)) ?? assert.fail()], [entry]);
        assert.equal(reads, 1);
      }
    }
    assert.deepEqual([await log.batchAtOffset(0), await log.batchAtOffset(offset)], [undefined, undefined]);
  });

  test('of the batch at an offset verifies its payload and no other', async () => {
    const scene = await segmentedLog();
    const log = await openLog(scene.disk);
    const [, second, third] = scene.entries as [Entry, Entry, Entry];
    rot(scene, 2, 'payload');
    assert.equal(await log.batchAtOffset(second.firstOffset), undefined);
    assertSameEntries([(await log.batchAtOffset(third.firstOffset)) ?? assert.fail()], [third]);
    rot(scene, 2, 'header');
    assert.equal(await log.batchAtOffset(third.firstOffset), undefined);
  });

  test('of the batch at an offset finds nothing in a segment without locations', async () => {
    const index = new SegmentIndex({ lastIndex: 0, lastTerm: 0, nextOffset: 1, lastDigest: new Uint8Array(32) });
    const file = await new MemoryDisk().open('/segment', { create: true });
    assert.equal(await readBatchAt({ index } as Parameters<typeof readBatchAt>[0], file, 1), undefined);
  });

  test('of a large entry by its offset reads the disk once', async () => {
    const disk = new MemoryDisk();
    let reads = 0;
    const log = await openWith(disk, () => ++reads < 0, { firstSegmentBytes: 2 ** 20, segmentBytes: 2 ** 20 });
    const entries = entriesAfter(undefined, { term: 1, sizes: [70_000, 70_001, 100, 70_002, 70_003] });
    for (const entry of entries) await log.append([entry]);
    const readsOfEach: number[] = [];
    for (const entry of entries.toReversed()) {
      reads = 0;
      const index = (await log.indexOfOffset(entry.firstOffset + entry.count - 1)) ?? assert.fail();
      assertSameEntries(await log.read({ from: index, to: index, bytesMax: 1, usesStoredDigests: true }), [entry]);
      readsOfEach.unshift(reads);
    }
    assert.deepEqual(readsOfEach.slice(0, 2), [1, 1]);
  });

  test('returns the right entries to each of many concurrent sequential readers', async () => {
    const { disk, entries } = await segmentedLog();
    const log = await openLog(disk);
    const readers = SEQUENTIAL_READERS_MAX + 3;
    for (let step = 0; step + readers <= entries.length; step++) {
      // Start with the reader that is furthest ahead, so that none takes over the position of another.
      for (let reader = readers; reader > 0; reader--) {
        const from = reader + step;
        const [read] = await log.read({ from, to: from, bytesMax: 1 });
        assert.ok(isSameEntry(read, entries[from - 1] ?? assert.fail()));
      }
    }
  });
});

describe('wrong bytes from the disk', () => {
  const lookups: readonly (readonly [string, (log: PartitionStorage, entry: Entry) => Promise<unknown>])[] = [
    ['a read', async (log, { index }) => (await log.read({ from: index, to: index, bytesMax: 1 }))[0]?.index],
    ['looking up an offset', (log, { firstOffset }) => log.indexOfOffset(firstOffset)],
  ];
  for (const [what, look] of lookups) {
    test(`do not fail ${what} if they occur once, and give CORRUPT without damage if they recur while the segment is valid`, async () => {
      const { disk, entries } = await segmentedLog();
      let pattern: readonly boolean[] = [];
      let reads = 0;
      const log = await openWith(disk, () => pattern[reads++] ?? false);
      const entry = entries[0] ?? assert.fail();
      reads = 0;
      pattern = [true];
      assert.equal(await look(log, entry), 1);
      assert.equal(reads, 3, 'wrong; all of the segment; right');
      reads = 0;
      pattern = [true, false, true, false];
      const error = await rejectsWith(look(log, entry), 'CORRUPT');
      assert.deepEqual([error.index, reads, log.damage], [1, 4, []]);
      assert.equal(await look(log, entry), 1);
    });
  }
});

describe('an offset lookup', () => {
  test('needs only valid frame headers, and fails and records the damage after a damaged header', async () => {
    const scene = await segmentedLog();
    const log = await openLog(scene.disk);
    const [first, second] = [scene.segments[1]?.firstIndex ?? assert.fail(), (scene.segments[1]?.firstIndex ?? 0) + 1];
    const offsetOf = (index: number): number => scene.entries[index - 1]?.firstOffset ?? assert.fail();
    rot(scene, second, 'payload');
    assert.equal(await log.indexOfOffset(offsetOf(second)), second);
    rot(scene, second, 'header');
    await assert.rejects(log.indexOfOffset(offsetOf(second)), DamagedEntriesError);
    assert.deepEqual(rangesOf(log), [[second, second]]);
    assert.equal(await log.indexOfOffset(offsetOf(first) - 1), first - 1);
  });

  test('in a missing segment, or in damage at the start of one, fails until the repair', async () => {
    for (const what of ['damage', 'a seal alone', 'no trace']) {
      const scene = await segmentedLog();
      const { disk, entries, segments } = scene;
      const [{ path, firstIndex }, next] = [segments[1] ?? assert.fail(), segments[2] ?? assert.fail()];
      if (what !== 'a seal alone') disk.plant(path.replace('.segment', '.seal'), undefined);
      if (what !== 'damage') disk.plant(path, undefined);
      else for (const index of [firstIndex, firstIndex + 1]) rot(scene, index, 'header');
      const log = await openLog(disk);
      const to = what === 'damage' ? firstIndex + 1 : next.firstIndex - 1;
      assert.deepEqual(rangesOf(log), [[firstIndex, to]]);
      const offset = entries[firstIndex - 1]?.firstOffset ?? assert.fail();
      await assert.rejects(log.indexOfOffset(offset), DamagedEntriesError);
      await log.repair(entries.slice(firstIndex - 1, to));
      assert.equal(await log.indexOfOffset(offset), firstIndex);
    }
  });

  test('or other read records no damage in entries that are truncated concurrently', async () => {
    for (let turns = 0; turns < 60; turns++) {
      const scene = await segmentedLog();
      const { disk, entries } = scene;
      const index = scene.segments[2]?.firstIndex ?? assert.fail();
      const log = await openLog(disk);
      rot(scene, index, 'header');
      const other = entriesAfter(entries[2], { term: 2, sizes: [10] });
      const cut = log.append(other);
      const look = log
        .read({ from: index, to: index, bytesMax: 1 })
        .catch((error: unknown) => assert.ok(error instanceof DamagedEntriesError));
      for (let turn = 0; turn < turns; turn++) await Promise.resolve();
      const offset = log.indexOfOffset(entries[index - 1]?.firstOffset ?? 0).catch(() => undefined);
      await Promise.all([cut, look, offset]);
      assert.deepEqual(log.damage, []);
      assertSameEntries(await readAll(log), [...entries.slice(0, 3), ...other]);
    }
  });

  test('reports a disk error as such', async () => {
    const { disk } = await segmentedLog();
    const log = await openLog(disk);
    disk.failNextRead = 'ENODEV';
    await rejectsWith(log.indexOfOffset(1), 'IO');
    assert.equal(await log.indexOfOffset(1), 1);
  });
});

describe('a truncation', () => {
  test('at an entry with an undetected damaged header relies on the fields of the new entry', async () => {
    const scene = await segmentedLog();
    const index = (scene.segments[1]?.firstIndex ?? 0) + 1;
    const log = await openLog(scene.disk);
    rot(scene, index, 'header');
    const other = entriesAfter(scene.entries[index - 2], { term: 2, sizes: [10] });
    await log.append(other);
    const expected = [...scene.entries.slice(0, index - 1), ...other];
    assertSameEntries(await readAll(log), expected);
    assertSameEntries(await readAll(await reopen(scene.disk)), expected);
  });

  test('at an unreadable position fails the log, and truncates nothing', async () => {
    const { disk, entries } = await segmentedLog();
    const log = await openLog(disk);
    disk.failNextRead = 'ENODEV';
    await rejectsWith(log.append(entriesAfter(entries[2], { term: 2, sizes: [10] })), 'IO');
    await rejectsWith(log.append(entriesAfter(entries.at(-1), { term: 2, sizes: [10] })), 'IO');
    assertSameEntries(await readAll(await reopen(disk)), entries);
  });

  test('after damage leaves the damage unchanged', async () => {
    const scene = await segmentedLog();
    const { disk, entries } = scene;
    rot(scene, 2, 'payload');
    const log = await openLog(disk);
    await assert.rejects(log.read({ from: 2, to: 2, bytesMax: 1 }), DamagedEntriesError);
    const before = log.damage;
    await log.append(entriesAfter(entries[2], { term: 2, sizes: [10] }));
    assert.deepEqual(log.damage, before);
    await log.repair(entries.slice(1, 2));
    assertSameEntries((await readAll(await reopen(disk))).slice(0, 3), entries.slice(0, 3));
  });

  test('inside damage keeps the earlier part, which can be repaired up to the truncation point', async () => {
    const { disk, entries, segments } = await segmentedLog();
    const from = segments[1]?.firstIndex ?? assert.fail();
    disk.plant(segments[1]?.path ?? '', undefined);
    const log = await openLog(disk);
    const other = entriesAfter(entries[from], { term: 2, sizes: [10] });
    await log.append(other);
    const range = { from, to: from + 1, digest: entries[from]?.digest };
    for (const found of [log, await reopen(disk)]) {
      assert.deepEqual(
        found.damage.map(({ from, to, digest }) => ({ from, to, digest })),
        [range],
      );
    }
    const again = await reopen(disk);
    await again.repair(entries.slice(from - 1, from + 1));
    assertSameEntries(await readAll(again), [...entries.slice(0, from + 1), ...other]);
  });
});
