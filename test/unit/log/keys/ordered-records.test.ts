// Ordered records in the sorted runs: ranges in slices, and ids that equal those of named keys.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import type { KeyIndex } from '../../../../consensus/ports/key-index.ts';
import { isAscending, KEY_FLAG_ORDERED, KEY_FLAGS_AT, KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { memoryKeyIndex } from '../../../../log/memory/memory-key-index.ts';
import { packKeys, unpackKeys } from '../../../support/key-rows.ts';
import { runOptions } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { sized } from '../../../support/property-runs.ts';

const COUNT = 6000;
const KEY_OFFSET = 1_000_000;

function idOf(number: number): Uint8Array {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setUint32(12, number);
  return id;
}

/** An ordered record has the number of its id as its offset. A key's offset is `KEY_OFFSET` higher. */
function rowOf(number: number, kind: 'ordered' | 'key'): Uint8Array {
  const offset = kind === 'key' ? KEY_OFFSET + number : number;
  const row = packKeys([{ id: idOf(number), record: { offset, content: idOf(0), isVoid: false } }]);
  if (kind === 'ordered') row[KEY_FLAGS_AT] = KEY_FLAG_ORDERED;
  return row;
}

/** Every number from 1 has an ordered record, and every other one also a key. They are spread over three puts. */
async function fill(index: KeyIndex): Promise<void> {
  const numbers = Array.from({ length: COUNT }, (_, at) => at + 1);
  const rows = numbers.flatMap((number) => [rowOf(number, 'ordered'), ...(number % 2 === 0 ? [rowOf(number, 'key')] : [])]);
  const shuffled = new Random(1).shuffle(rows);
  for (const [put, part] of [shuffled.slice(0, 7000), shuffled.slice(7000, 8990), shuffled.slice(8990)].entries())
    await index.put(1, Buffer.concat(part), put + 1);
}

async function slicesOf(index: KeyIndex, [first, end]: readonly [number, number], isDescending: boolean): Promise<number[][]> {
  const slices: number[][] = [];
  for (let [from, to] = [idOf(first), idOf(end)]; Buffer.compare(from, to) < 0; ) {
    const slice = await index.range(1, { from, to, isDescending, blocks: 1 });
    const offsets = slice.parts.flatMap((rows) => unpackKeys(rows).map(({ record }) => record.offset));
    slices.push(offsets.sort((left, right) => (isDescending ? right - left : left - right)));
    [from, to] = isDescending ? [from, slice.from] : [slice.to, to];
  }
  return slices;
}

const INDEXES = { runs: () => RunKeyIndex.open(runOptions(new MemoryDisk())), memory: async () => memoryKeyIndex() };

for (const [name, open] of Object.entries(INDEXES)) {
  test(`${name}: the slices of a range hold each of its ordered records once, and no key`, async (t) => {
    const index = await open();
    t.after(() => index.close());
    await fill(index);
    const random = new Random(2);
    // Short ranges start at every id, and so at the first id of every block.
    const short = Array.from({ length: sized({ quick: 100, full: 400 }) }, (_, at) => [at, at + random.integer(1, 3)] as const);
    const numbers = Array.from({ length: COUNT }, (_, at) => at + 1);
    for (const range of [[0, COUNT + 9], [COUNT + 1, COUNT + 9], [1234, 4321], ...short] as const) {
      const expected = numbers.filter((number) => number >= range[0] && number < range[1]);
      assert.deepEqual((await slicesOf(index, range, false)).flat(), expected);
      assert.deepEqual((await slicesOf(index, range, true)).flat(), expected.toReversed());
    }
  });

  test(`${name}: a lookup by id finds the key beside an ordered record, and never the record`, async (t) => {
    const index = await open();
    t.after(() => index.close());
    await fill(index);
    const view = await index.all(1);
    const chunks: Uint8Array[] = [];
    for await (const rows of view) chunks.push(rows);
    await view.close();
    const rows = Buffer.concat(chunks);
    assert.ok(rows.length === 1.5 * COUNT * KEY_ROW_BYTES && isAscending(rows, undefined));
    await index.load(
      2,
      (async function* () {
        yield rows;
      })(),
      1,
    );
    const numbers = Array.from({ length: 600 }, (_, at) => at + 1);
    for (const partition of [1, 2]) {
      const offsets = (await index.getMany(partition, numbers.map(idOf))).map((record) => record?.offset);
      assert.deepEqual(
        offsets,
        numbers.map((number) => (number % 2 === 0 ? KEY_OFFSET + number : undefined)),
      );
    }
  });
}

test('a slice has a few blocks of each run, however long the range is', async (t) => {
  const index = await INDEXES.runs();
  t.after(() => index.close());
  await fill(index);
  for (const isDescending of [false, true])
    assert.ok((await slicesOf(index, [0, COUNT + 1], isDescending)).every(({ length }) => length <= 3 * 2 * 99));
});
