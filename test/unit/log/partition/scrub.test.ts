// The scrub of the active segment and of the small files. seal.slow.test.ts covers the sealed segments.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { FRAME_HEADER_BYTES } from '../../../../log/format/frame.ts';
import {
  assertSameEntries,
  baseAt,
  entriesAfter,
  FIRST_SEGMENT,
  layoutOf,
  NODE,
  openData,
  openLog,
  PARTITION,
  ROOT,
  readAll,
  rejectsWith,
  reopen,
} from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const ENTRIES = entriesAfter(undefined, { term: 1, sizes: [40, 40, 40] });
const WRITES = layoutOf(ENTRIES.map((entry) => [entry]));

async function filled({ isReopened = false } = {}) {
  const disk = new MemoryDisk();
  const log = await openLog(disk);
  await log.saveHardState({ term: 2, votedFor: NODE });
  for (const entry of ENTRIES) await log.append([entry]);
  return { disk, log: isReopened ? await reopen(disk) : log };
}

/** Changes the file in place, so that open handles see it. */
function rot(disk: MemoryDisk, path: string, position: number): void {
  const { cache } = disk.file(path);
  cache[position] = defined(cache[position], 'a byte') ^ 1;
}

async function scrub(log: PartitionStorage): Promise<void> {
  for (let from: number | undefined = 1; from !== undefined; ) from = (await log.verify({ from, bytesMax: 1 })).next;
}

async function assertRepairs(disk: MemoryDisk, log: PartitionStorage, entries = ENTRIES): Promise<void> {
  for (const { from, to } of log.damage) await log.repair(ENTRIES.slice(from - 1, to));
  const again = await reopen(disk);
  await scrub(again);
  assert.deepEqual([again.damage, again.claim], [[], undefined]);
  assertSameEntries(await readAll(again), entries);
}

test('bit rot in any entry of the active segment is found', async () => {
  for (const [
    at,
    {
      frames: [frame = 0],
    },
  ] of WRITES.entries()) {
    for (const isReopened of [false, true]) {
      const { disk, log } = await filled({ isReopened });
      await scrub(log);
      assert.deepEqual(log.sealedSegments(), []);
      rot(disk, FIRST_SEGMENT, frame + FRAME_HEADER_BYTES);
      await scrub(log);
      assert.deepEqual(
        log.damage.map(({ from, to }) => [from, to]),
        [[at + 1, at + 1]],
      );
      await assertRepairs(disk, log);
    }
  }
});

test('an active segment with bit rot outside its entries is rewritten', async () => {
  for (const position of [20, ...WRITES.flatMap((write) => [write.position, write.end - 1])]) {
    for (const isReopened of [false, true]) {
      const { disk, log } = await filled({ isReopened });
      rot(disk, FIRST_SEGMENT, position);
      const rotten = disk.file(FIRST_SEGMENT).cache.slice();
      await scrub(log);
      assert.deepEqual(log.damage, []);
      assert.notDeepEqual(disk.file(FIRST_SEGMENT).cache, rotten);
      await assertRepairs(disk, log);
    }
  }
});

test('an empty active segment with a corrupt header is replaced', async () => {
  const { disk, log } = await filled();
  await log.reset(baseAt(defined(ENTRIES[2], 'an entry')));
  rot(disk, `${PARTITION}/0000000000000004-00000002.segment`, 20);
  await scrub(log);
  await assertRepairs(disk, log, []);
});

test('an append, a seal or a truncation at any moment of a scrub neither causes nor hides damage', async () => {
  for (const [kept, size] of [
    [3, 40],
    [3, 6_000],
    [2, 40],
    [0, 40],
  ] as const) {
    const added = entriesAfter(ENTRIES[kept - 1], { term: 2, sizes: [size] });
    for (let turns = 0; turns < 200; turns += 9) {
      const { disk, log } = await filled();
      const isRotten = turns % 2 === 1;
      if (isRotten) rot(disk, FIRST_SEGMENT, defined(WRITES[1]?.frames[0], 'a frame') + FRAME_HEADER_BYTES);
      const scrubbing = scrub(log);
      for (let turn = 0; turn < turns; turn++) await undefined;
      await Promise.all([log.append(added), scrubbing]);
      await scrub(log);
      assert.equal(log.damage.length, Number(isRotten && kept > 0));
      await assertRepairs(disk, log, [...ENTRIES.slice(0, kept), ...added]);
    }
  }
});

test('appends do not prolong a pass', async () => {
  const { log } = await filled();
  const steps = [];
  for (const entry of entriesAfter(ENTRIES[2], { term: 1, sizes: [1, 1, 1] })) {
    steps.push((await log.verify({ from: 1, bytesMax: 1 })).next);
    await log.append([entry]);
  }
  assert.deepEqual(steps, [1, 1, undefined]);
});

test('a corrupt copy of the hard state is rewritten before the other one fails', async () => {
  for (const [first, second] of [
    [48, 4096 + 48],
    [4096 + 48, 48],
  ] as const) {
    const { disk, log } = await filled();
    rot(disk, `${PARTITION}/hard-state`, first);
    await scrub(log);
    rot(disk, `${PARTITION}/hard-state`, second);
    assert.deepEqual((await reopen(disk)).hardState, { term: 2, votedFor: NODE });
  }
});

test('a corrupt seal or file of the data directory gets its latest content back', async () => {
  const disk = new MemoryDisk();
  const data = await openData(disk);
  await data.saveGenesis('{}');
  await data.raiseFormat(2);
  await data.saveOwnArchives([{ settings: { url: 'file:///archive' }, starts: [0] }]);
  const log = await data.openPartition(1);
  for (const entry of entriesAfter(undefined, { term: 1, sizes: [3_000, 3_000] })) await log.append([entry]);
  await scrub(log);
  const paths = ['identity', 'genesis', 'manifest.json', 'archive-source'].map((name) => `${ROOT}/${name}`);
  for (const path of [...paths, FIRST_SEGMENT.replace('.segment', '.seal')]) {
    const before = disk.file(path).cache.slice();
    rot(disk, path, 40);
    await scrub(log);
    assert.deepEqual(disk.file(path).cache, before, path);
  }
});

test('the small files are scrubbed although writes keep a pass from ending', async () => {
  const disk = new MemoryDisk();
  const log = await openLog(disk);
  const before = disk.file(`${ROOT}/identity`).cache.slice();
  const entries = entriesAfter(undefined, { term: 1, sizes: Array(8).fill(3_000) });
  for (const entry of entries) await log.append([entry]);
  await scrub(log);
  rot(disk, `${ROOT}/identity`, 40);
  assert.notEqual((await log.verify({ from: 2, bytesMax: 1 })).next, undefined);
  assert.deepEqual(disk.file(`${ROOT}/identity`).cache, before);
});

test('a seal or a directory that cannot be opened for a moment does not stop the log', async (context) => {
  const { disk, log } = await filled();
  await log.append(entriesAfter(ENTRIES[2], { term: 1, sizes: [6_000] }));
  await scrub(log);
  const open = disk.open.bind(disk);
  const fail = () => Promise.reject(Object.assign(new Error('too many open files'), { code: 'EMFILE' }));
  disk.open = (path, options) => (path.endsWith('.seal') ? fail() : open(path, options));
  context.mock.method(disk, 'list', fail);
  await scrub(log);
  await log.saveHardState({ term: 3, votedFor: NODE });
});

test('each local repair is reported once', async () => {
  const disk = new MemoryDisk();
  const repaired: string[] = [];
  const onRepaired = (file: string) => void repaired.push(file);
  const data = await openDataDirectory({ disk, path: ROOT, nodeId: NODE, newIncarnation: () => '1'.repeat(32), onRepaired });
  const log = await data.openPartition(1);
  await log.append(ENTRIES);
  const empty = `${PARTITION}/0000000000000004-00000002.segment`;
  for (const path of [FIRST_SEGMENT, FIRST_SEGMENT.replace('.segment', '.seal'), empty, `${PARTITION}/hard-state`, `${ROOT}/identity`]) {
    rot(disk, path, 20);
    await scrub(log);
    await scrub(log);
    assert.deepEqual(repaired.splice(0), [path]);
  }
  await assertRepairs(disk, log);
});

test('a full disk postpones the repair of a small file to the next pass', async () => {
  const { disk, log } = await filled();
  const path = `${ROOT}/identity`;
  const before = disk.file(path).cache.slice();
  rot(disk, path, 40);
  const rotten = disk.file(path).cache.slice();
  disk.failNextWrite = 'ENOSPC';
  await log.verify({ from: 1, bytesMax: 2 ** 20 });
  assert.deepEqual([disk.failNextWrite, disk.file(path).cache], [false, rotten]);
  await scrub(log);
  assert.deepEqual(disk.file(path).cache, before);
});

test('any other write error in the repair of a small file fails the scrub', async () => {
  const { disk, log } = await filled();
  rot(disk, `${ROOT}/identity`, 40);
  disk.failNextWrite = 'EIO';
  const error = await rejectsWith(scrub(log), 'IO');
  assert.match(error.message, /cannot scrub the data directory.*EIO/);
});

test('a read error of the active segment that is no bad sector fails the scrub, and is not taken for damage', async () => {
  const { disk, log } = await filled();
  // After the first step, the pass reads only the active segment.
  assert.equal((await log.verify({ from: 1, bytesMax: 1 })).next, 1);
  disk.failNextRead = 'EACCES';
  const error = await rejectsWith(scrub(log), 'IO');
  assert.match(error.message, /cannot read the log.*EACCES/);
  assert.deepEqual([error.file, log.damage], [FIRST_SEGMENT, []]);
});

test('an active segment with valid writes of another history fails the scrub', async () => {
  const { disk, log } = await filled();
  const otherDisk = new MemoryDisk();
  const other = await openLog(otherDisk);
  await other.saveHardState({ term: 2, votedFor: NODE });
  for (const entry of [...ENTRIES.slice(0, 2), ...entriesAfter(ENTRIES[1], { term: 2, sizes: [40] })]) await other.append([entry]);
  disk.file(FIRST_SEGMENT).cache.set(otherDisk.file(FIRST_SEGMENT).cache);
  const error = await rejectsWith(scrub(log), 'CORRUPT');
  assert.match(error.message, /belong to another history/);
  assert.equal(error.file, FIRST_SEGMENT);
});
