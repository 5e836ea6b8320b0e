// The levels of the key index: when they are used, their format, their limits, and their share of the memory.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { KEY_FLAG_ORDERED, KEY_FLAGS_AT, KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { concatRows } from '../../../../log/keys/row-streams.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { readManifest, writeManifest } from '../../../../log/keys/run-manifest.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RUNS_PATH, runOptions, sortedById } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { checkLookups, hexRows, levelsOf, loadKeys, NO_MEMORY, openLeveled, settle, watchRuns } from './leveled-index.ts';
import { bindingAt, checkComplete, checkUnavailable, donorOf, fetchAll, rowsIn, span, transferOf } from './transfers.ts';

const KEYS = hashedKeys(1, 300);
const versionOf = (disk: MemoryDisk) => disk.file(`${RUNS_PATH}/0001.manifest`).durable()[4];

test('the manifest keeps version 1 until the levels are enabled, and all final runs then move into them', async () => {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk, { finalRunKeys: 16 }));
  await loadKeys(index, KEYS.slice(0, 80));
  await index.put(1, packKeys(KEYS.slice(80, 100)), 100);
  await settle(index);
  assert.deepEqual([versionOf(disk), levelsOf(index), index.partition(1).runs.length], [1, [0], 6]);
  index.enableLevels();
  await settle(index);
  assert.deepEqual([versionOf(disk), levelsOf(index), await checkLookups(index, KEYS)], [2, [1, 2], 100]);
  await index.close();
});

test('a manifest with levels has version 2 even without the state of transfers', async () => {
  const index = await openLeveled(new MemoryDisk());
  await loadKeys(index, KEYS.slice(0, 16));
  await index.close();
  const manifest = await readManifest(index.directory, 1);
  await writeManifest(index.directory, 1, { seed: manifest.seed, appliedOffset: 16, levelOffset: 0, runs: manifest.runs });
  assert.deepEqual(await readManifest(index.directory, 1), manifest);
});

test('a run of over sixteen times the final size stays outside the levels', async () => {
  const index = await openLeveled(new MemoryDisk());
  await index.put(1, packKeys(KEYS.slice(0, 257)), 257);
  await settle(index);
  assert.deepEqual(levelsOf(index), [0]);
  await index.close();
});

test('the fixture of manifest version 2 resumes its gap, with and without its summaries', async (t) => {
  const [disk, fixture] = [new MemoryDisk(), `${process.cwd()}/test/fixtures/key-runs-2`];
  await disk.makeDirectory(RUNS_PATH);
  for (const name of readdirSync(fixture)) disk.plant(`${RUNS_PATH}/${name}`, new Uint8Array(readFileSync(`${fixture}/${name}`)));
  for (const options of [{}, { memory: NO_MEMORY }]) {
    const index = await RunKeyIndex.open(runOptions(disk.clone(), { ...options, observe: () => assert.fail('a summary was repaired') }));
    const transfer = transferOf(index);
    assert.deepEqual([versionOf(disk), levelsOf(index), transfer.flushedOffset, transfer.replicatedOffset], [2, [0, 2], 170, 260]);
    assert.ok(transfer.isExpected(bindingAt(250).digest));
    await checkUnavailable(index);
    await fetchAll(index, await donorOf(t, { through: 200, pageRows: 300 }));
    await checkComplete(index, 200);
    assert.deepEqual(hexRows((await transfer.read(span(100, 190))).rows), hexRows(rowsIn(span(100, 190))));
    await index.close();
  }
});

test('the screen rules out new ids, and no key of any level', async () => {
  const index = await openLeveled(new MemoryDisk());
  await loadKeys(index, KEYS.slice(0, 40));
  await index.put(1, packKeys(KEYS.slice(40, 60)), 60);
  await settle(index);
  const isAbsent = new Uint8Array(100);
  index.screen(1, Buffer.concat(KEYS.slice(0, 100).map(({ id }) => id)), isAbsent);
  assert.deepEqual([levelsOf(index), isAbsent], [[1, 2], new Uint8Array(100).fill(1, 60)]);
  await index.close();
});

test('a key stays in one run with the ordered record of the same id, which takes no room in the filter', async () => {
  const index = await openLeveled(new MemoryDisk(), { finalRunKeys: 15 });
  const rows = packKeys(sortedById(KEYS.slice(0, 30)).flatMap((key) => [key, key]));
  for (let at = 0; at < rows.length; at += 2 * KEY_ROW_BYTES) rows[at + KEY_FLAGS_AT] = KEY_FLAG_ORDERED;
  await index.load(1, concatRows([[rows]]), 30, 60);
  assert.equal(await checkLookups(index, KEYS), 30);
  assert.deepEqual(
    index.partition(1).runs.map(({ info }) => `${info.keys} ${info.placement?.filterKeys}`),
    ['16 9', '16 9', '16 9', '12 7'],
  );
  await index.close();
});

test('the levels wait while a view is open', async () => {
  const index = await openLeveled(new MemoryDisk());
  const view = await index.all(1);
  await index.put(1, packKeys(KEYS.slice(0, 16)), 16);
  for (let turn = 0; turn < 100; turn++) await setImmediate();
  assert.deepEqual(levelsOf(index), [0]);
  await Promise.all([view.close(), view.close()]);
  await settle(index);
  assert.deepEqual(levelsOf(index), [1]);
  await index.close();
});

test('beyond the budget, a start reads no run of a level, and a lookup only one', async () => {
  const paths = new Set<string>();
  const disk = watchRuns(new MemoryDisk().mount(), ({ path }) => paths.add(path));
  const first = await openLeveled(disk);
  await loadKeys(first, KEYS);
  await first.close();
  paths.clear();
  const index = await openLeveled(disk, { memory: NO_MEMORY });
  await checkLookups(index, KEYS.slice(0, 1));
  assert.deepEqual([paths.size, disk.openRuns], [1, 1]);
  await index.close();
});

test('the tiers take memory from the levels, and final runs outside the levels have their own limit', async () => {
  const index = await openLeveled(new MemoryDisk(), { memory: { bytes: 330, backlogBytes: 2000 } });
  const inMemory = () => index.partition(1).runs.map(({ filter }) => filter !== undefined);
  await loadKeys(index, KEYS.slice(0, 48));
  assert.deepEqual(inMemory(), [true, true, true]);
  await index.put(1, packKeys(KEYS.slice(48, 50)), 50);
  assert.deepEqual(inMemory(), [true, true, false, true]);
  await index.put(1, packKeys(hashedKeys(51, 350)), 350);
  assert.deepEqual(inMemory(), [false, false, false, true, true]);
  await index.close();
});

test('the index warns once when its rows reach half of the largest upload', async () => {
  const [disk, max, events] = [new MemoryDisk(), 5 * 1024 ** 4, [] as unknown[]];
  const half = Math.ceil(max / 2 / KEY_ROW_BYTES);
  const first = await openLeveled(disk);
  await loadKeys(first, KEYS.slice(0, 16));
  await first.close();
  // The run is never read, so only the manifest needs this size.
  const manifest = await readManifest(first.directory, 1);
  await writeManifest(first.directory, 1, { ...manifest, runs: [{ ...defined(manifest.runs[0], 'a run'), keys: half - 1 }] });
  const index = await RunKeyIndex.open(runOptions(disk, { memory: NO_MEMORY, observe: (event) => events.push(event) }));
  assert.equal(events.length, 0);
  for (const offset of [17, 18]) await index.put(1, packKeys(hashedKeys(offset, offset)), offset);
  assert.deepEqual(events, [
    { kind: 'key-index-near-limit', partition: 1, limit: 'bytes of an archived snapshot', used: half * KEY_ROW_BYTES, max },
  ]);
  await index.close();
});
