// What is particular to the key index of sorted runs: cost of opening and of lookups, merges, views and a full disk.
// The contract of the port is in the conformance suite.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { KEY_FLAG_ORDERED, KEY_FLAGS_AT, KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { maybeFingerprints } from '../../../../log/keys/run-summary.ts';
import { chunksOf, keysOf, type NamedKey, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RUNS_PATH, RunTimers, runOptions, sortedById, yieldUntil } from '../../../support/key-runs.ts';
import { rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const KEYS = hashedKeys(1, 40_000);

/** One put for each `size` keys. */
async function putAll(index: RunKeyIndex, keys: readonly NamedKey[], size: number): Promise<void> {
  for (let from = 0; from < keys.length; from += size) {
    const batch = keys.slice(from, from + size);
    await index.put(1, packKeys(batch), batch.at(-1)?.record.offset ?? 0);
  }
}

async function assertHolds(index: RunKeyIndex, keys: readonly NamedKey[]): Promise<void> {
  const view = await index.all(1);
  assert.deepEqual(packKeys(await keysOf(view)), packKeys(sortedById(keys)));
  await view.close();
  const sample = keys.filter((_, at) => at % 37 === 0);
  assert.deepEqual(
    await index.getMany(
      1,
      sample.map(({ id }) => id),
    ),
    sample.map(({ record }) => record),
  );
}

const runSizes = (index: RunKeyIndex): number[] => index.partition(1).runs.map(({ info }) => info.keys);
const runFiles = async (disk: Disk): Promise<string[]> => (await disk.list(RUNS_PATH)).filter((name) => name.endsWith('.run'));

/** Records the length of each read of a run. */
function countingReads(disk: MemoryDisk, reads: number[]): Disk {
  const mounted = disk.mount();
  return {
    ...mounted,
    async open(path, options) {
      const file = await mounted.open(path, options);
      return {
        size: () => file.size(),
        write: (position, parts) => file.write(position, parts),
        sync: () => file.sync(),
        close: () => file.close(),
        read(position, length) {
          if (path.endsWith('.run')) reads.push(length);
          return file.read(position, length);
        },
      };
    },
  };
}

test('opening reads under 2 bytes a key, a known key costs one block, and a new key almost never reads', async () => {
  const disk = new MemoryDisk();
  const first = await RunKeyIndex.open(runOptions(disk));
  await first.load(1, chunksOf(sortedById(KEYS)), KEYS.length);
  await first.close();
  const reads: number[] = [];
  const index = await RunKeyIndex.open(runOptions(countingReads(disk, reads)));
  await index.getMany(1, []);
  assert.ok(reads.splice(0).reduce((sum, bytes) => sum + bytes) < 2 * KEYS.length);
  await index.getMany(
    1,
    KEYS.slice(0, 3).map(({ id }) => id),
  );
  assert.deepEqual(reads.splice(0), [4096, 4096, 4096]);
  const fresh = hashedKeys(100_001, 120_000).map(({ id }) => id);
  assert.ok((await index.getMany(1, fresh)).every((record) => record === undefined));
  assert.equal(fresh.filter((id) => index.mayContain(1, id)).length, reads.length);
  assert.ok(reads.length < 0.004 * fresh.length, `${reads.length} false positives`);
  await index.close();
});

test('a lookup of many known keys has few reads in progress, so that writes of the log do not queue behind it', async () => {
  const index = await RunKeyIndex.open(runOptions(new MemoryDisk()));
  const keys = KEYS.slice(0, 2000);
  await putAll(index, keys, keys.length);
  const { handle } = defined(index.partition(1).runs[0], 'the run').file;
  const read = handle.read.bind(handle);
  let [reading, readingMax] = [0, 0];
  handle.read = (position, length) => {
    readingMax = Math.max(readingMax, ++reading);
    return read(position, length).finally(() => reading--);
  };
  const ids = keys.map(({ id }) => id);
  assert.deepEqual(
    await index.getMany(1, ids),
    keys.map(({ record }) => record),
  );
  assert.equal(readingMax, 16);
  await index.close();
});

test('sequential ids cause no more false positives than random ones, and an id before the first is not found', async () => {
  const idOf = (number: number) => new Uint8Array(new Uint32Array([0, 0, 0, number]).buffer);
  const keys = KEYS.slice(0, 10_000).map(({ record }) => ({ id: idOf(record.offset).with(0, 1), record }));
  const disk = new MemoryDisk();
  const first = await RunKeyIndex.open(runOptions(disk));
  await putAll(first, keys, keys.length);
  await first.close();
  // After a restart, a run has only its filter.
  const index = await RunKeyIndex.open(runOptions(disk));
  await index.getMany(1, []);
  const passed = Array.from({ length: 20_000 }, (_, at) => idOf(at)).filter((id) => index.mayContain(1, id));
  assert.ok(passed.length > 0 && passed.length < 80, `${passed.length} false positives`);
  assert.deepEqual(
    await index.getMany(1, passed),
    passed.map(() => undefined),
  );
  await index.close();
});

test('a reopened partition is loading until it can answer lookups, and an empty one never is', async () => {
  const disk = new MemoryDisk();
  const keys = KEYS.slice(0, 100);
  const first = await RunKeyIndex.open(runOptions(disk));
  await putAll(first, keys, keys.length);
  await first.close();
  const index = await RunKeyIndex.open(runOptions(disk));
  assert.deepEqual([index.isLoading(1), index.isLoading(2)], [true, false]);
  await assertHolds(index, keys);
  assert.equal(index.isLoading(1), false);
  await index.close();
});

test('the fingerprints of a new run rule out the false positives of its filter, and none of its keys', async () => {
  const index = await RunKeyIndex.open(runOptions(new MemoryDisk()));
  const keys = KEYS.slice(0, 20_000);
  await putAll(index, keys, keys.length);
  assert.ok(keys.every(({ id }) => index.mayContain(1, id)));
  assert.equal(KEYS.slice(keys.length).filter(({ id }) => index.mayContain(1, id)).length, 0);
  await index.close();
});

test('a new run with one tag for each key takes less than 2 bytes of memory for each record', async () => {
  const index = await RunKeyIndex.open(runOptions(new MemoryDisk()));
  const rows = packKeys(KEYS);
  for (let at = 0; at < rows.length; at += 2 * KEY_ROW_BYTES) rows[at + KEY_FLAGS_AT] = KEY_FLAG_ORDERED;
  await index.put(1, rows, KEYS.length);
  assert.ok(defined(index.partitions.get(1)?.runs[0], 'a run').memoryBytes < 2 * KEYS.length);
  assert.ok(KEYS.every(({ id }, at) => at % 2 === 0 || index.mayContain(1, id)));
  await index.close();
});

test('a run of more than 2^22 keys gets no fingerprints', () => {
  assert.deepEqual([maybeFingerprints(2 ** 22)?.length, maybeFingerprints(2 ** 22 + 1)], [2 ** 22, undefined]);
});

test('four runs of a tier are merged into one, tier by tier, and their files are deleted', async () => {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk));
  await putAll(index, KEYS, 2500);
  await yieldUntil(async () => (await runFiles(disk)).length === 1);
  assert.deepEqual(runSizes(index), [40_000]);
  await assertHolds(index, KEYS);
  await index.close();
});

test('a large run is synced while it is written', async () => {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk));
  let durableBytes = 0;
  async function* chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    const rows = packKeys(sortedById(KEYS).map(({ id, record }) => ({ id: Uint8Array.of(0, ...id.subarray(0, 15)), record })));
    for (let part = 0; part < 6; part++) {
      for (let at = 0; at < rows.length; at += 41) rows[at] = part;
      yield* [rows, packKeys([])];
    }
    durableBytes = disk.file(`${RUNS_PATH}/${(await runFiles(disk))[0]}`).durable().length;
  }
  await index.load(1, chunks(), KEYS.length);
  assert.equal(durableBytes, 8 * 1024 * 1024);
  await index.close();
});

test('a view keeps its runs through a merge and a load, and releases them when it is closed', async () => {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk));
  await putAll(index, KEYS.slice(0, 300), 100);
  const view = await index.all(1);
  await putAll(index, KEYS.slice(300, 400), 100);
  await yieldUntil(() => runSizes(index).length === 1);
  await index.load(1, chunksOf([]), 500);
  assert.equal((await runFiles(disk)).length, 3);
  assert.deepEqual(await keysOf(view), sortedById(KEYS.slice(0, 300)));
  await view.close();
  assert.deepEqual(await runFiles(disk), []);
  await index.close();
});

test('a merge that a load overtakes does not bring the old keys back', async () => {
  // The load begins after a different number of turns each time, so that it meets every step of the merge.
  for (let turns = 0; turns < 8; turns++) {
    const disk = new MemoryDisk();
    const index = await RunKeyIndex.open(runOptions(disk));
    await putAll(index, KEYS.slice(0, 400), 100);
    for (let turn = 0; turn < turns; turn++) await new Promise(setImmediate);
    await index.load(1, chunksOf(sortedById(KEYS.slice(1000, 1010))), 1010);
    for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
    await assertHolds(index, KEYS.slice(1000, 1010));
    assert.equal((await runFiles(disk)).length, 1);
    await index.close();
  }
});

for (const file of ['.run', '.tmp']) {
  test(`a put waits while there is no space for a ${file} file, and lookups continue`, async () => {
    const [disk, timers] = [new MemoryDisk(), new RunTimers()];
    const index = await RunKeyIndex.open(runOptions(disk, { timers }));
    await putAll(index, KEYS.slice(0, 100), 100);
    disk.noSpaceFor = file;
    const putting = putAll(index, KEYS.slice(100, 200), 100);
    await yieldUntil(() => timers.waiting.size === 1);
    await assertHolds(index, KEYS.slice(0, 100));
    disk.noSpaceFor = undefined;
    timers.fire();
    await putting;
    await assertHolds(index, KEYS.slice(0, 200));
    await index.close();
  });

  test(`a merge without space for a ${file} file frees what it wrote, and is repeated later`, async () => {
    const [disk, timers] = [new MemoryDisk(), new RunTimers()];
    const index = await RunKeyIndex.open(runOptions(disk, { timers }));
    await putAll(index, KEYS.slice(0, 400), 100);
    disk.noSpaceFor = file;
    await yieldUntil(() => timers.waiting.size === 1);
    assert.equal((await runFiles(disk)).length, 4);
    disk.noSpaceFor = undefined;
    timers.fire();
    await yieldUntil(() => runSizes(index).length === 1);
    await assertHolds(index, KEYS.slice(0, 400));
    await index.close();
  });
}

test('a merge does not start unless it fits with headroom, and does nothing if a load came first', async () => {
  const [disk, timers] = [new MemoryDisk(), new RunTimers()];
  const index = await RunKeyIndex.open(runOptions(disk, { timers, freeBytes: async () => 40_000 }));
  await putAll(index, KEYS.slice(0, 400), 100);
  await yieldUntil(() => timers.waiting.size === 1);
  assert.deepEqual(runSizes(index), [100, 100, 100, 100]);
  await index.load(1, chunksOf([]), 400);
  timers.fire();
  await new Promise(setImmediate);
  assert.deepEqual([timers.waiting.size, await runFiles(disk)], [0, []]);
  await index.close();
});

test('closing ends a put that waits for space, is idempotent, and refuses later calls', async () => {
  const [disk, timers] = [new MemoryDisk(), new RunTimers()];
  const index = await RunKeyIndex.open(runOptions(disk, { timers }));
  disk.noSpaceFor = '.tmp';
  const refused = rejectsWith(putAll(index, KEYS.slice(0, 100), 100), 'IO');
  await yieldUntil(() => timers.waiting.size === 1);
  await Promise.all([index.close(), index.close(), refused]);
  assert.deepEqual([timers.waiting.size, await disk.list(RUNS_PATH)], [0, []]);
  assert.match((await rejectsWith(index.getMany(1, []), 'IO')).message, /the key index is closed/);
});

test('a key that is put twice is a programming error, and the applied offset never decreases', async () => {
  const index = await RunKeyIndex.open(runOptions(new MemoryDisk()));
  await assert.rejects(index.put(1, packKeys([...KEYS.slice(0, 2), ...KEYS.slice(0, 1)]), 2), /ascend/);
  await index.put(1, packKeys([]), 5);
  await assert.rejects(index.put(1, packKeys([]), 4), /never decreases/);
  await index.close();
});

test('an import from LevelDB completes the partition, unless a load has replaced its keys', async () => {
  const levelView = async () => ({
    appliedOffset: 100,
    close: async () => undefined,
    [Symbol.asyncIterator]: () => chunksOf(sortedById(KEYS.slice(0, 100))),
  });
  for (const load of ['never', 'before', 'during'] as const) {
    const index = await RunKeyIndex.open(runOptions(new MemoryDisk()));
    const partition = index.partition(1);
    await partition.continueFromLevel(100);
    await putAll(index, KEYS.slice(100, 150), 50);
    assert.deepEqual([partition.hasManifest, partition.levelOffset], [true, 100]);
    if (load === 'before') await index.load(1, chunksOf([]), 150);
    await Promise.all([partition.importFromLevel(100, levelView), load === 'during' && index.load(1, chunksOf([]), 150)]);
    assert.deepEqual([partition.appliedOffset, partition.levelOffset], [150, 0]);
    await assertHolds(index, load === 'never' ? KEYS.slice(0, 150) : []);
    await assert.rejects(
      index
        .partition(2)
        .continueFromLevel(1)
        .then(() => index.partition(2).importFromLevel(1, () => assert.fail('Level failed'))),
      /Level failed/,
    );
    assert.deepEqual([...index.partitions.keys()], [1, 2]);
    await index.close();
  }
});
