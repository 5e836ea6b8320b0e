// The search of a run whose summary is not in memory. Its stored fences affect only the cost.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import { KEY_FLAG_ORDERED, KEY_FLAGS_AT, KEY_OFFSET_AT, KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { concatRows } from '../../../../log/keys/row-streams.ts';
import { BLOCK_BYTES, BLOCK_ROWS } from '../../../../log/keys/run-file.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { RUNS_PATH, runOptions } from '../../../support/key-runs.ts';
import { rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { hexRows, readSlices, watchRuns } from './leveled-index.ts';

/** Three pages of fences. */
const BLOCKS = 520;
const COUNT = BLOCKS * BLOCK_ROWS - 50;
const FENCES_AT = BLOCKS * BLOCK_BYTES;
const RUN = `${RUNS_PATH}/0001-0000000001.run`;

/** Each even number from 2 has an ordered record and a key. Every other boundary of blocks divides such a pair. */
const ROWS = Buffer.alloc(COUNT * KEY_ROW_BYTES);
for (let row = 0; row < COUNT; row++) {
  const [at, number] = [row * KEY_ROW_BYTES, 2 + row - (row % 2)];
  ROWS.writeUInt32BE(number, at + 12);
  ROWS.writeUInt32LE(number, at + KEY_OFFSET_AT);
  ROWS[at + KEY_FLAGS_AT] = row % 2 === 0 ? KEY_FLAG_ORDERED : 0;
}

/** The numbers at both ends of the run, and around the boundaries of blocks and of pages. */
const NUMBERS = [...[0, 1, 2, 255, 256, 257, 512, 519].map((block) => block * BLOCK_ROWS), COUNT - 1].flatMap((row) =>
  [0, 1, 2, 3].map((distance) => row + distance),
);

const idOf = (number: number): Uint8Array => Buffer.from(number.toString(16).padStart(32, '0'), 'hex');
const isStored = (number: number): boolean => number % 2 === 0 && number >= 2 && number <= COUNT;

/** The default budget has room only for the samples. */
async function openRun(bytes = 200) {
  const [disk, reads] = [new MemoryDisk(), [] as number[]];
  const watched = watchRuns(disk.mount(), ({ length }) => reads.push(length));
  const index = await RunKeyIndex.open(runOptions(watched, { memory: { bytes, backlogBytes: bytes } }));
  await index.load(1, concatRows([[ROWS]]), COUNT);
  return { disk, reads, index };
}

async function overwrite(disk: MemoryDisk, position: number, bytes: Uint8Array): Promise<void> {
  await (await disk.open(RUN, { create: false })).write(position, [bytes]);
}

const fencesOf = (disk: MemoryDisk): Uint8Array => Uint8Array.from(disk.file(RUN).read(FENCES_AT, 16 * BLOCKS));

const FENCES: Record<string, (disk: MemoryDisk) => unknown> = {
  intact: () => undefined,
  random: (disk) => overwrite(disk, FENCES_AT, new Random(1).bytes(16 * BLOCKS)),
  'one block early': (disk) => overwrite(disk, FENCES_AT, fencesOf(disk).subarray(16)),
  'one block late': (disk) => overwrite(disk, FENCES_AT + 16, fencesOf(disk)),
  unreadable: (disk) => disk.unreadable.push({ file: disk.file(RUN), from: FENCES_AT, to: Number.POSITIVE_INFINITY }),
};

for (const [what, damage] of Object.entries(FENCES)) {
  test(`a disk search finds every key and range if the fences are ${what}`, async () => {
    const { disk, index } = await openRun();
    await damage(disk);
    assert.deepEqual(
      (await index.getMany(1, NUMBERS.map(idOf))).map((record) => record?.offset),
      NUMBERS.map((number) => (isStored(number) ? number : undefined)),
    );
    for (const [at, first] of NUMBERS.entries()) {
      const length = at % 7 === 0 ? 900 : at % 7;
      const numbers = Array.from({ length }, (_, next) => first + next).filter(isStored);
      const expected = numbers.flatMap((number) => hexRows(ROWS.subarray((number - 2) * KEY_ROW_BYTES, (number - 1) * KEY_ROW_BYTES)));
      for (const isDescending of [false, true]) {
        const slices = await readSlices(index, 1, { from: idOf(first), to: idOf(first + length), isDescending, blocks: 1 });
        assert.deepEqual(slices.flat(), expected);
        assert.ok(slices.every((slice) => slice.length <= 2 * BLOCK_ROWS));
      }
    }
    await index.close();
  });
}

test('a lookup reads a page of fences and a block, and the samples again only if the budget has no room for them', async () => {
  for (const [bytes, expected] of [
    [200, [4096, 4096]],
    [0, [16, 16, 4096, 4096]],
  ] as const) {
    const { reads, index } = await openRun(bytes);
    await index.getMany(1, [idOf(30_020)]);
    reads.length = 0;
    await index.getMany(1, [idOf(40_020)]);
    assert.deepEqual(reads, expected);
    await index.close();
  }
});

test('a disk search fails instead of denying a key if its block is corrupt, or a read is refused', async () => {
  const { disk, index } = await openRun();
  disk.failNextRead = 'ENOMEM';
  await rejectsWith(index.getMany(1, [idOf(150)]), 'IO');
  await overwrite(disk, BLOCK_BYTES, Uint8Array.of(1));
  await rejectsWith(index.getMany(1, [idOf(150)]), 'CORRUPT');
  await index.close();
});
