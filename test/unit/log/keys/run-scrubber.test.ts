// A scrub of the key index resumes after a restart.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { chunksOf, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RUNS_PATH, RunTimers, runOptions } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { watchRuns } from './leveled-index.ts';

const POSITION = `${RUNS_PATH}/scrub-position`;
const LARGE = packKeys(hashedKeys(1, 6400));
/** The reads of a round, as the partition, the run and the block. The last read of each run is its summary. */
const ROUND = ['1 1 0', '1 1 64', '1 1 65', '1 2 0', '1 2 1', '2 1 0', '2 1 1'];

async function filledDisk(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk));
  await index.put(2, packKeys(hashedKeys(1, 5)), 5);
  await index.put(1, LARGE, 6400);
  await index.put(1, packKeys(hashedKeys(6401, 6405)), 6405);
  await index.close();
  return disk;
}

/** The rate is so low that the position is stored after the pause that follows each read. */
async function open(disk: MemoryDisk) {
  const [timers, reads] = [new RunTimers(), [] as string[]];
  const watched = watchRuns(disk.mount(), ({ path, position }) =>
    reads.push(`${path.match(/\d+/g)?.map(Number).join(' ')} ${position / 4096}`),
  );
  const index = await RunKeyIndex.open(runOptions(watched, { timers, scrub: { bytesPerSecond: 1, roundMs: 1000 } }));
  await setImmediate();
  const scrub = async (pauses: number): Promise<string[]> => {
    reads.length = 0;
    for (let pause = 0; pause < pauses; pause++) {
      timers.fire();
      await setImmediate();
    }
    return [...reads];
  };
  return { index, scrub };
}

async function interruptedDisk(reads: number): Promise<MemoryDisk> {
  const disk = await filledDisk();
  const { index, scrub } = await open(disk);
  assert.deepEqual(await scrub(reads), ROUND.slice(0, reads));
  await index.close();
  return disk;
}

test('a scrub resumes at its stored position, and the next round reads everything', async () => {
  for (const reads of [2, 3, 5, 7]) {
    const disk = await interruptedDisk(reads);
    const { index, scrub } = await open(disk);
    const rest = ROUND.slice(reads - 1);
    assert.deepEqual(await scrub(rest.length + 1), rest);
    assert.ok(!(await disk.list(RUNS_PATH)).includes('scrub-position'));
    assert.deepEqual(await scrub(ROUND.length), ROUND);
    await index.close();
  }
});

test('a run that is written after a restart does not postpone the next partition', async () => {
  const { index, scrub } = await open(await interruptedDisk(5));
  await index.put(1, packKeys(hashedKeys(6406, 6410)), 6410);
  assert.deepEqual(await scrub(3), ROUND.slice(4));
  await index.close();
});

const LOSSES: Record<string, (disk: MemoryDisk) => unknown> = {
  'is corrupt': (disk) => disk.plant(POSITION, Buffer.from('1 2 x')),
  'is unreadable': (disk) => disk.unreadable.push({ file: disk.file(POSITION), from: 0, to: 1 }),
  'is deleted after the start': (disk) => disk.plant(POSITION, undefined),
};

for (const [what, lose] of Object.entries(LOSSES)) {
  test(`a scrub starts over if its position ${what}`, async () => {
    const disk = await interruptedDisk(5);
    const { index, scrub } = await open(disk);
    lose(disk);
    assert.deepEqual(await scrub(ROUND.length), ROUND);
    await index.close();
  });
}

test('a scrub continues on a full disk', async () => {
  const disk = await filledDisk();
  disk.noSpaceFor = '.tmp';
  const { index, scrub } = await open(disk);
  assert.deepEqual(await scrub(2 * ROUND.length + 1), [...ROUND, ...ROUND]);
  await index.close();
});

test('the scrubber leaves runs that are replaced while it reads', async () => {
  const disk = await filledDisk();
  const { index, scrub } = await open(disk);
  await scrub(1);
  await index.load(1, chunksOf([]), 6405);
  assert.deepEqual(await scrub(3), ROUND.slice(-2));
  assert.deepEqual((await disk.list(RUNS_PATH)).sort(), ['0001.manifest', '0002-0000000001.run', '0002.manifest']);
  await index.close();
});
