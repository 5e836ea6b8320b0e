// Random operations on an index with tiny limits, compared with a list of rows. Reads of the disk take a random time,
// so merges commit and summaries are evicted in the middle of lookups.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Random } from '../../../../cmd/shared/random.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { compareRows, isOrderedRow, KEY_FLAG_ORDERED, KEY_FLAGS_AT, keyRecordAt } from '../../../../consensus/vocabulary/key-rows.ts';
import { fromHex, toHex } from '../../../../log/format/bytes.ts';
import type { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { RUNS_PATH } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { levelsOf, openLeveled, readSlices, settle, watchRuns } from './leveled-index.ts';

const STEPS = 40;
const POOLED_FILES = 3;

class PartitionModel {
  readonly number: number;
  readonly #random: Random;
  /** The rows by their hexadecimal id. */
  readonly #keys = new Map<string, Uint8Array>();
  readonly #ordered = new Map<string, Uint8Array>();
  /** Includes the ids that a load has replaced. */
  readonly #usedIds: string[] = ['00'.repeat(16), 'ff'.repeat(16)];
  #offset = 0;

  constructor(number: number, random: Random) {
    this.number = number;
    this.#random = random;
  }

  async put(index: RunKeyIndex, count: number): Promise<void> {
    await index.put(this.number, Buffer.concat(this.#add(count)), this.#offset);
  }

  async load(index: RunKeyIndex, count: number): Promise<void> {
    this.#keys.clear();
    this.#ordered.clear();
    this.#add(count);
    const [rows, size] = [this.#sorted(), this.#random.integer(1, 200)];
    async function* chunks(): AsyncGenerator<Uint8Array, void, undefined> {
      for (let at = 0; at < rows.length; at += size) yield Buffer.concat(rows.slice(at, at + size));
    }
    await index.load(this.number, chunks(), this.#offset, count);
  }

  async checkKeys(index: RunKeyIndex, texts = Array.from({ length: this.#random.pick([1, 8, 60]) }, () => this.#id())): Promise<void> {
    const ids = texts.map(fromHex);
    const rows = texts.map((text) => this.#keys.get(text));
    const isAbsent = new Uint8Array(ids.length);
    index.screen(this.number, Buffer.concat(ids), isAbsent);
    for (const [at, id] of ids.entries()) {
      const mayContain = index.mayContain(this.number, id);
      assert.ok(mayContain || rows[at] === undefined, 'mayContain denies a key');
      assert.ok(!mayContain || isAbsent[at] === 0, 'screen denies an id that mayContain does not');
    }
    const expected = rows.map((row) => row && keyRecordAt(row, 0));
    assert.deepEqual(await index.getMany(this.number, ids), expected);
  }

  async checkAllKeys(index: RunKeyIndex): Promise<void> {
    assert.equal(await index.appliedOffset(this.number), this.#offset);
    for (const texts = [...this.#keys.keys()]; texts.length > 0; ) await this.checkKeys(index, texts.splice(0, 100));
  }

  async checkRange(index: RunKeyIndex): Promise<void> {
    const [from, to] = [this.#id(), this.#id()].sort() as [string, string];
    const read = { from: fromHex(from), to: fromHex(to), isDescending: this.#random.chance(0.5), blocks: this.#random.integer(1, 2) };
    const expected = [...this.#ordered].filter(([id]) => id >= from && id < to).map(([, row]) => toHex(row));
    assert.deepEqual((await readSlices(index, this.number, read)).flat(), expected.sort());
  }

  /** The view must not show the change. */
  async checkView(index: RunKeyIndex, change: () => Promise<void>): Promise<void> {
    const [rows, view] = [this.#sorted(), await index.all(this.number)];
    await change();
    const chunks: Uint8Array[] = [];
    for await (const chunk of view) chunks.push(chunk);
    await view.close();
    assert.equal(view.count, rows.length);
    assert.ok(Buffer.concat(chunks).equals(Buffer.concat(rows)), 'a view has the rows of its moment');
  }

  /** A used id, a random one, or one of three dense clumps, like the records of a tag. */
  #id(): string {
    const random = this.#random;
    if (random.chance(0.5)) return random.pick(this.#usedIds);
    if (random.chance(0.5)) return toHex(random.bytes(16));
    return random.pick(['00', '7f', 'ff']).repeat(14) + random.integer(0, 2000).toString(16).padStart(4, '0');
  }

  #add(count: number): Uint8Array[] {
    const rows: Uint8Array[] = [];
    while (rows.length < count) {
      const text = this.#id();
      const id = fromHex(text);
      const row = packKeys([{ id, record: { offset: ++this.#offset, content: id, isVoid: this.#random.chance(0.1) } }]);
      if (this.#random.chance(0.5)) row[KEY_FLAGS_AT] = KEY_FLAG_ORDERED;
      const table = isOrderedRow(row, 0) ? this.#ordered : this.#keys;
      if (table.has(text)) continue;
      table.set(text, row);
      this.#usedIds.push(text);
      rows.push(row);
    }
    return rows;
  }

  #sorted(): Uint8Array[] {
    return [...this.#keys.values(), ...this.#ordered.values()].sort((left, right) => compareRows(left, 0, right, 0));
  }
}

const runsIn = (index: RunKeyIndex) => [...index.partitions.values()].flatMap(({ runs }) => runs);

function checkMemory(index: RunKeyIndex): void {
  const runs = runsIn(index);
  assert.ok(runs.reduce((sum, run) => sum + run.memoryBytes, 0) <= index.memory.bytes, 'the memory is within the budget');
  assert.ok(
    runs.every((run) => run.filter === undefined || run.memoryBytes >= run.file.summaryBytes),
    'every summary is counted',
  );
}

/** Returns the levels and the residences that occurred. */
async function runHistory(seed: number): Promise<Set<number | string>> {
  const random = new Random(seed);
  const delays = random.fork('disk');
  // Small runs reach level 3, and large ones have several blocks.
  const [finalRunKeys, loadedRuns] = defined(
    (
      [
        [8, 31],
        [40, 6],
        [450, 3],
      ] as const
    )[seed % 3],
    'a size',
  );
  const disk = watchRuns(new MemoryDisk().mount(), () => delays.chance(0.3) && setImmediate());
  const open = (bytes: number) =>
    openLeveled(disk, { finalRunKeys, pooledFilesMax: POOLED_FILES, memory: { bytes, backlogBytes: bytes }, seed: random.next() });
  const [first, second] = [new PartitionModel(1, random), new PartitionModel(2, random)];
  const reached = new Set<number | string>();
  let index = await open(1000);
  await first.load(index, loadedRuns * finalRunKeys);
  for (let step = 0; step < STEPS; step++) {
    const model = random.chance(0.7) ? first : second;
    const change = () =>
      random.chance(model === first ? 0.02 : 0.2)
        ? model.load(index, random.integer(0, 4 * finalRunKeys))
        : model.put(index, random.integer(0, random.pick([0.5, 1.5]) * finalRunKeys));
    await (random.chance(0.15) ? model.checkView(index, change) : change());
    if (random.chance(0.12)) {
      await index.close();
      assert.equal(disk.openRuns, 0);
      index = await open(random.pick([0, 300, 3000, 1e9]));
    }
    await Promise.all([first.checkKeys(index), second.checkKeys(index), model.checkRange(index)]);
    checkMemory(index);
    if (step % 20 === 19) await settle(index);
    for (const what of [...levelsOf(index), ...runsIn(index).map(({ residence }) => residence)]) reached.add(what);
  }
  for (const model of [first, second]) await model.checkAllKeys(index);
  const runs = runsIn(index);
  assert.ok(disk.openRuns <= POOLED_FILES + runs.filter(({ info }) => info.placement === undefined).length, 'the open files are bounded');
  await index.close();
  assert.equal((await disk.list(RUNS_PATH)).filter((name) => name.endsWith('.run')).length, runs.length, 'no other run is left');
  return reached;
}

test('lookups, ranges and views agree with a model during merges, loads and restarts', async () => {
  const reached = new Set<number | string>();
  for (let seed = 1; seed <= runsOf(6, { quick: 3 }); seed++) {
    const history = await runHistory(seed).catch((cause: unknown) => Promise.reject(new Error(`seed ${seed}: ${cause}`, { cause })));
    for (const what of history) reached.add(what);
  }
  assert.deepEqual(reached, new Set([0, 1, 2, 3, 'summary', 'samples', 'none']));
});
