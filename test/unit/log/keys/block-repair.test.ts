// Corrupt blocks are rewritten with their original bytes, from the records of a donor.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import type { KeySource } from '../../../../consensus/ports/key-transfer.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { KEY_ROW_BYTES, keyCountOf } from '../../../../consensus/vocabulary/key-rows.ts';
import { concatRows } from '../../../../log/keys/row-streams.ts';
import { Run } from '../../../../log/keys/run.ts';
import { BLOCK_BYTES, BLOCK_ROWS, pathOf } from '../../../../log/keys/run-file.ts';
import type { RunKeyIndex, RunKeyIndexOptions } from '../../../../log/keys/run-key-index.ts';
import { readManifest, writeManifest } from '../../../../log/keys/run-manifest.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RUNS_PATH, RunTimers, yieldUntil } from '../../../support/key-runs.ts';
import { rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';
import { levelsOf, loadKeys, NO_MEMORY, openLeveled, settle } from './leveled-index.ts';
import {
  bindingAt,
  checkComplete,
  checkUnavailable,
  donorOf,
  fetchAll,
  flush,
  opened,
  readRows,
  rowsIn,
  sourceOf,
  span,
  transferOf,
  UNAVAILABLE,
} from './transfers.ts';

const RUN = `${RUNS_PATH}/0001-0000000001.run`;
const TIERS = { finalRunKeys: 1000 };

const bytesOf = (disk: MemoryDisk, path = RUN) => Buffer.from(disk.file(path).durable());
const firstRun = (index: RunKeyIndex) => defined(index.partition(1).runs[0], 'a run');
const detect = (run: Run) => assert.rejects(readRows(run.file.chunks()), UNAVAILABLE);

function corrupt(disk: MemoryDisk, blocks: readonly number[], path = RUN): void {
  const bytes = new Uint8Array(bytesOf(disk, path));
  for (const block of blocks) bytes.fill(0x5a, block * BLOCK_BYTES, block * BLOCK_BYTES + 8);
  disk.file(path).replace(bytes);
}

/** An index with one run of seven blocks, of which these are corrupt. It has not read them yet. */
async function corrupted(t: TestContext, blocks: readonly number[], options: Partial<RunKeyIndexOptions> = {}) {
  const disk = new MemoryDisk();
  const index = await opened(t, disk, { ...TIERS, ...options });
  await flush(index, 400);
  const original = bytesOf(disk);
  corrupt(disk, blocks);
  return { disk, index, original, source: await donorOf(t, { through: 400, pageRows: 50 }) };
}

for (const [name, blocks, holes] of [
  ['the first block', [0], [1]],
  ['the last block', [6], [1]],
  ['adjacent blocks', [2, 3, 4], [3]],
  ['separate blocks', [1, 3, 5], [1, 1, 1]],
  ['all blocks', [0, 1, 2, 3, 4, 5, 6], [7]],
] as const) {
  test(`a repair of ${name} restores the file, and fetches little more than the lost records`, async (t) => {
    const events: unknown[] = [];
    const { disk, index, original, source } = await corrupted(t, blocks, { observe: (event) => events.push(event) });
    await detect(firstRun(index));
    assert.equal(await transferOf(index).fetchMissing(async () => undefined), false);
    await checkUnavailable(index);
    assert.match(String(transferOf(index).corruption), /a block does not match/);
    let rows = 0;
    await fetchAll(index, async (range) => {
      const page = defined(await source(range), 'a page');
      rows += keyCountOf(page.rows);
      return page;
    });
    assert.deepEqual([bytesOf(disk), transferOf(index).corruption], [original, undefined]);
    assert.deepEqual(
      events,
      holes.map((count) => ({ kind: 'key-blocks-repaired', partition: 1, file: RUN, blocks: count })),
    );
    assert.ok(rows <= blocks.length * BLOCK_ROWS + 4 * holes.length, `${rows} rows`);
  });
}

test('a repair includes the corrupt blocks on both sides of the one that was read', async (t) => {
  const { disk, index, original, source } = await corrupted(t, [1, 2, 3]);
  await assert.rejects(firstRun(index).file.readBlocks(2, 1), UNAVAILABLE);
  await fetchAll(index, source);
  assert.deepEqual(bytesOf(disk), original);
});

test('startup waits for the repair of a truncated run, within the budget and beyond it', async (t) => {
  for (const options of [{}, { memory: NO_MEMORY }]) {
    const { disk, index: first, original, source } = await corrupted(t, []);
    await first.close();
    disk.plant(RUN, new Uint8Array(original.subarray(0, 4 * BLOCK_BYTES + 100)));
    const timers = new RunTimers();
    const index = await openLeveled(disk, { ...TIERS, ...options, timers });
    await yieldUntil(() => timers.waiting.size > 0);
    await checkUnavailable(index);
    await fetchAll(index, source);
    timers.fire();
    await checkComplete(index, 400);
    await index.close();
  }
});

test('a repair of any run omits the records of the other tiers and levels', async (t) => {
  const [disk, source] = [new MemoryDisk(), await donorOf(t, { through: 100, pageRows: 10 })];
  const index = await opened(t, disk, { memory: NO_MEMORY });
  await flush(index, 2, 30, 32, 60, 62, 90, 92);
  await settle(index);
  assert.deepEqual(levelsOf(index), [0, 1, 2]);
  for (const run of index.partition(1).runs) {
    const path = pathOf(run.file.location);
    const original = bytesOf(disk, path);
    corrupt(disk, [0], path);
    await detect(run);
    await fetchAll(index, source);
    assert.deepEqual(bytesOf(disk, path), original);
  }
});

test('a repair restores the fetched part of a gap, and omits the rest of it', async (t) => {
  const [disk, source] = [new MemoryDisk(), await donorOf(t, { through: 60, pageRows: 10 })];
  const index = await opened(t, disk, TIERS);
  await flush(index, 5);
  await transferOf(index).skipTo(bindingAt(50));
  await transferOf(index).fetchMissing(source);
  await flush(index, 55, 60);
  await settle(index);
  assert.equal(index.partition(1).runs.length, 1);
  corrupt(disk, [0], pathOf(firstRun(index).file.location));
  await detect(firstRun(index));
  await fetchAll(index, source);
  await checkComplete(index, 60);
});

test('a donor with one record too few or too many is fatal, and the files stay as they are', async (t) => {
  const rows = rowsIn(span(0, 400));
  const extra = packKeys(hashedKeys(1, 1).map(({ id, record }) => ({ id: id.fill(0, 0, 4), record })));
  for (const chunks of [[rows.subarray(KEY_ROW_BYTES)], [extra, rows]]) {
    const [{ disk, index }, donor] = [await corrupted(t, [0]), await opened(t, new MemoryDisk(), TIERS)];
    await donor.load(1, concatRows([chunks]), 400);
    await detect(firstRun(index));
    const files = async () => (await disk.list(RUNS_PATH)).map((name) => [name, bytesOf(disk, `${RUNS_PATH}/${name}`)]);
    const before = await files();
    await rejectsWith(fetchAll(index, sourceOf(donor)), 'CORRUPT');
    assert.deepEqual(await files(), before);
  }
});

test('a run with a sector that stays unreadable is replaced, but any other error of the disk is fatal', async (t) => {
  const { disk, index, source } = await corrupted(t, []);
  disk.unreadable.push({ file: disk.file(RUN), from: 0, to: 1 });
  await detect(firstRun(index));
  disk.failNextRead = 'EACCES';
  await rejectsWith(fetchAll(index, source), 'IO');
  disk.failNextRead = 'EACCES';
  await rejectsWith(transferOf(index).read(span(0, 400)), 'IO');
  await fetchAll(index, source);
  await checkComplete(index, 400);
});

test('more than 16 MiB of corrupt blocks in a row are fetched as a whole run', async (t) => {
  const disk = new MemoryDisk();
  const first = await opened(t, disk);
  await loadKeys(first, hashedKeys(1, 16));
  await first.close();
  // A manifest that overstates the size makes the run look truncated.
  const manifest = await readManifest(first.directory, 1);
  await writeManifest(first.directory, 1, { ...manifest, runs: [{ ...firstRun(first).info, keys: 4098 * BLOCK_ROWS }] });
  const index = await opened(t, disk, { memory: NO_MEMORY, finalRunKeys: 2 ** 24 });
  await detect(firstRun(index));
  const source = t.mock.fn<KeySource>(async () => undefined);
  assert.equal(await transferOf(index).fetchMissing(source), false);
  const { span: offsets, placement } = firstRun(index).info;
  assert.deepEqual(
    source.mock.calls.map((call) => call.arguments[0]),
    [{ ...offsets, first: placement?.first, last: placement?.last }],
  );
});

test('a deleted run is replaced without an attempt in place, so its records are fetched once', async (t) => {
  const { disk, index, source } = await corrupted(t, [3]);
  await detect(firstRun(index));
  disk.plant(RUN, undefined);
  firstRun(index).handleDeleted();
  let rows = 0;
  await fetchAll(index, async (range) => {
    const page = defined(await source(range), 'a page');
    rows += keyCountOf(page.rows);
    return page;
  });
  assert.equal(rows, keyCountOf(rowsIn(span(0, 400))));
  await index.close();
  await checkComplete(await opened(t, disk, TIERS), 400);
});

test('a corrupt block is fatal for a reader without the index, such as an offline tool', async (t) => {
  const { file, info } = firstRun((await corrupted(t, [0])).index);
  const run = await Run.open(file.location, info);
  await rejectsWith(readRows(run.file.chunks()), 'CORRUPT');
  await run.release();
});

test('a transient read error needs no donor', async (t) => {
  const { disk, index } = await corrupted(t, []);
  disk.corruptNextRead = true;
  await assert.rejects(transferOf(index).read(span(0, 400)), UNAVAILABLE);
  assert.ok(await transferOf(index).fetchMissing(() => assert.fail('a page was requested')));
  await checkComplete(index, 400);
});

test('a repair can be repeated after a full disk, or a power cut in any call', async (t) => {
  const { disk: start, original, source } = await corrupted(t, [2, 3]);
  const repair = async (disk: MemoryDisk) => {
    const index = await opened(t, disk.mount(), TIERS);
    if (!bytesOf(disk).equals(original)) await detect(firstRun(index));
    return { disk, work: () => fetchAll(index, source) };
  };
  const random = new Random(1);
  for await (const { disk, isDone } of powerCuts(
    () => repair(start.clone()),
    () => [() => 0.9, () => random.fraction()],
  )) {
    if (!isDone) await (await repair(disk)).work();
    assert.deepEqual(bytesOf(disk), original);
  }
  const { disk, work } = await repair(start.clone());
  disk.noSpaceFor = '.run';
  await assert.rejects(work(), { ...UNAVAILABLE, message: /free disk space/ });
  disk.noSpaceFor = undefined;
  await work();
  assert.deepEqual(bytesOf(disk), original);
});

test('a merge that meets a corrupt block continues after the repair', async (t) => {
  const disk = new MemoryDisk();
  const index = await opened(t, disk, TIERS);
  await flush(index, 10, 20, 30);
  corrupt(disk, [0]);
  await flush(index, 40);
  await yieldUntil(() => transferOf(index).isMissing);
  await fetchAll(index, await donorOf(t, { through: 40, pageRows: 50 }));
  await yieldUntil(() => index.partition(1).runs.length === 1);
  await checkComplete(index, 40);
});

test('a merge of the other runs during a repair does not change its result', async (t) => {
  const [disk, donor] = [new MemoryDisk(), await donorOf(t, { through: 60, pageRows: 200 })];
  const index = await opened(t, disk);
  await transferOf(index).skipTo(bindingAt(12));
  await fetchAll(index, await donorOf(t, { through: 12, pageRows: 9 }));
  await flush(index, 13, 14, 15);
  corrupt(disk, [0]);
  await detect(firstRun(index));
  await fetchAll(index, async (range) => {
    await flush(index, 16);
    await settle(index);
    return donor(range);
  });
  await checkComplete(index, 16);
});

for (const ending of ['repair', 'load']) {
  test(`a scrub that finds a corrupt block continues after a ${ending}`, async (t) => {
    const timers = new RunTimers();
    const { disk, index, source } = await corrupted(t, [3], { timers, scrub: { bytesPerSecond: 2 ** 30, roundMs: 1000 } });
    const isFound = () => {
      timers.fire();
      return transferOf(index).isMissing;
    };
    const loading: KeySource = (range) => index.load(1, concatRows([[rowsIn(span(0, 400))]]), 400).then(() => source(range));
    await yieldUntil(isFound);
    await fetchAll(index, ending === 'load' ? loading : source);
    await checkComplete(index, 400);
    corrupt(disk, [5], pathOf(firstRun(index).file.location));
    await yieldUntil(isFound);
  });
}

/** Two runs with corrupt blocks whose records cannot be told apart. The rest of their gap is not fetched yet. */
async function withTwoCorruptRuns(t: TestContext) {
  const [disk, source] = [new MemoryDisk(), await donorOf(t, { through: 30, pageRows: 15 })];
  const index = await opened(t, disk.mount(), TIERS);
  await transferOf(index).skipTo(bindingAt(30));
  for (let part = 0; part < 2; part++) await transferOf(index).fetchMissing(source);
  for (const { file } of index.partition(1).runs) corrupt(disk, [0], pathOf(file.location));
  await detect(firstRun(index));
  return { disk, index };
}

test('two runs whose repairs need each other are replaced, despite a power cut in any call', async (t) => {
  const source = await donorOf(t, { through: 30, pageRows: 15 });
  const prepare = async () => {
    const { disk, index } = await withTwoCorruptRuns(t);
    return { disk, work: () => fetchAll(index, source) };
  };
  for await (const { disk } of powerCuts(prepare, () => [() => 0.9])) {
    const index = await opened(t, disk.mount(), TIERS);
    await Promise.allSettled(index.partition(1).runs.map(({ file }) => readRows(file.chunks())));
    await fetchAll(index, source);
    await checkComplete(index, 30);
  }
});

test('a replacement is cancelled if a merge has already taken its run', async (t) => {
  const index = await opened(t, new MemoryDisk(), TIERS);
  await flush(index, 10, 20, 30);
  const run = firstRun(index);
  await flush(index, 40);
  await settle(index);
  await assert.rejects(index.partition(1).replace([run], [rowsIn(span(0, 10))]), { name: 'CancelledError' });
  await checkComplete(index, 40);
});
