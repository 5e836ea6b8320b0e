// Merging many streams of rows, and cutting one into runs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KEY_FLAG_ORDERED, KEY_FLAGS_AT, KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { cutRows, mergeAsTree } from '../../../../log/keys/row-streams.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { chunksOf, keysOf, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RUNS_PATH, runOptions, sortedById } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const KEYS = sortedById(hashedKeys(1, 700));

async function sizesOf(chunks: readonly Uint8Array[], rowsMax: number): Promise<number[]> {
  const sizes: number[] = [];
  for await (const piece of cutRows(chunks, rowsMax)) {
    let bytes = 0;
    for await (const rows of piece) bytes += rows.length;
    sizes.push(bytes / KEY_ROW_BYTES);
  }
  return sizes;
}

test('a tree of merges yields every row once and in order', async () => {
  for (const count of [1, 8, 9, 65]) {
    const streams = Array.from({ length: count }, (_, stream) => chunksOf(KEYS.filter((_, at) => at % count === stream)));
    assert.deepEqual(await keysOf(mergeAsTree(streams)), KEYS);
  }
});

test('rows are cut whatever their chunks, but never between two with the same id', async () => {
  const chunks = [packKeys(KEYS.slice(0, 3)), packKeys([]), packKeys(KEYS.slice(3, 6))];
  assert.deepEqual([await sizesOf(chunks, 3), await sizesOf(chunks, 4), await sizesOf([], 3)], [[3, 3], [4, 2], [0]]);
  const ordered = packKeys(KEYS.slice(0, 1)).with(KEY_FLAGS_AT, KEY_FLAG_ORDERED);
  assert.deepEqual(await sizesOf([ordered, packKeys(KEYS.slice(0, 2))], 1), [2, 1]);
});

test('a load writes runs of the final size, and leaves none if its source fails or is out of order', async () => {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk, { finalRunKeys: 300 }));
  await index.load(1, chunksOf(KEYS), 700);
  assert.deepEqual(
    index.partition(1).runs.map(({ info }) => info.keys),
    [300, 300, 100],
  );
  assert.deepEqual(
    await index.getMany(
      1,
      KEYS.map(({ id }) => id),
    ),
    KEYS.map(({ record }) => record),
  );
  async function* failing(): AsyncGenerator<Uint8Array> {
    yield packKeys(KEYS);
    throw new Error('the snapshot ends');
  }
  await assert.rejects(index.load(1, failing(), 700), /the snapshot ends/);
  await assert.rejects(index.load(1, chunksOf([...KEYS.slice(400), ...KEYS.slice(0, 400)]), 700), /ascend/);
  assert.deepEqual([await index.appliedOffset(1), await disk.list(RUNS_PATH)], [0, ['0001.manifest']]);
  await index.close();
});
