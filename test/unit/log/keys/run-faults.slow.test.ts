// The key index of sorted runs under power cuts, kills and damage. Whatever happens, it never denies a key at or below
// its applied offset, because that key could then commit twice.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { Random } from '../../../../cmd/shared/random.ts';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { LogError } from '../../../../log/format/errors.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { chunksOf, keysOf, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RUNS_PATH, RunTimers, runOptions, sortedById, yieldUntil } from '../../../support/key-runs.ts';
import { rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';

const KEYS = hashedKeys(1, 240);
const IDS = KEYS.map(({ id }) => id);
const MANIFEST = `${RUNS_PATH}/0001.manifest`;
const RUN = `${RUNS_PATH}/0001-0000000001.run`;
const SCRUB = { bytesPerSecond: 1e9, roundMs: 1000 };

/** Opens the index and checks that it holds exactly the keys up to its applied offset, which it returns. */
async function checkedOffset(disk: MemoryDisk): Promise<number> {
  const index = await RunKeyIndex.open(runOptions(disk, { freeBytes: async () => 0 }));
  const offset = await index.appliedOffset(1);
  assert.deepEqual(
    await index.getMany(1, IDS),
    KEYS.map(({ record }) => (record.offset <= offset ? record : undefined)),
  );
  const files = (await disk.list(RUNS_PATH)).filter((name) => !name.endsWith('.manifest'));
  assert.equal(files.length, index.partition(1).runs.length, 'no unfinished file is left');
  await index.close();
  return offset;
}

/** Four puts, their merge, and a load. `acknowledged` is the lowest offset that a restart may find. */
async function putMergeAndLoad(disk: MemoryDisk, progress: { acknowledged: number }): Promise<void> {
  const failures: Error[] = [];
  const index = await RunKeyIndex.open(runOptions(disk.mount(), { onFailure: (error) => failures.push(error) }));
  for (let offset = 40; offset <= 160; offset += 40) {
    await index.put(1, packKeys(KEYS.slice(offset - 40, offset)), offset);
    progress.acknowledged = offset;
  }
  await yieldUntil(() => failures.length > 0 || index.partition(1).runs.length === 1);
  await new Promise(setImmediate);
  if (failures.length > 0) throw failures[0];
  progress.acknowledged = 0;
  await index.load(1, chunksOf(sortedById(KEYS)), 240);
  progress.acknowledged = 240;
}

test('a power cut in any call of a put, a merge or a load loses no acknowledged key', async () => {
  const progress = { acknowledged: 0 };
  const begin = async () => {
    const disk = new MemoryDisk();
    progress.acknowledged = 0;
    return { disk, work: () => putMergeAndLoad(disk, progress) };
  };
  const lucks = (call: number) => {
    const random = new Random(call);
    return [() => 0.1, () => 0.9, () => random.next(), () => random.next(), () => random.next()];
  };
  const offsets = new Set<number>();
  for await (const { disk, call } of powerCuts(begin, lucks)) {
    const offset = await checkedOffset(disk);
    assert.ok(offset >= progress.acknowledged, `call ${call}: offset ${offset}`);
    offsets.add(offset);
  }
  assert.deepEqual(
    [...offsets].sort((left, right) => left - right),
    [0, 40, 80, 120, 160, 240],
  );
});

test('what a start found after a kill survives a later power cut', async () => {
  for (let call = 1, isDone = false; !isDone; call++) {
    for (let seed = 1; seed <= 3; seed++) {
      const disk = new MemoryDisk();
      const random = new Random(100 * call + seed);
      disk.crashAt(call, () => random.next());
      const [outcome] = await Promise.allSettled([putMergeAndLoad(disk, { acknowledged: 0 })]);
      isDone = outcome.status === 'fulfilled';
      disk.kill();
      disk.restart();
      const offset = await checkedOffset(disk);
      disk.cutPower(() => random.next());
      disk.restart();
      assert.equal(await checkedOffset(disk), offset, `call ${call}, seed ${seed}`);
    }
  }
});

/** One run of two blocks. */
async function diskWithRun(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk));
  await index.put(1, packKeys(KEYS.slice(0, 120)), 120);
  await index.close();
  return disk;
}

const contentsOf = (disk: MemoryDisk, path: string): Uint8Array => Uint8Array.from(disk.file(path).durable());

/** Opens the index and looks up a key of each block. */
async function lookUp(disk: MemoryDisk): Promise<void> {
  const index = await RunKeyIndex.open(runOptions(disk, { onFailure: () => undefined }));
  try {
    await index.getMany(
      1,
      sortedById(KEYS.slice(0, 120))
        .slice(98, 100)
        .map(({ id }) => id),
    );
  } finally {
    await index.close();
  }
}

test('a run stays on disk if the directory sync after the rename of its manifest finds no space', async () => {
  const [disk, timers, failures] = [new MemoryDisk(), new RunTimers(), [] as Error[]];
  const mounted = disk.mount();
  let renames = 0;
  const failing: Disk = {
    ...mounted,
    rename: (from, to) => mounted.rename(from, to).then(() => void renames++),
    // The fifth manifest is that of the merge.
    syncDirectory: (path) =>
      renames === 5 ? Promise.reject(Object.assign(new Error('no space'), { code: 'ENOSPC' })) : mounted.syncDirectory(path),
  };
  const index = await RunKeyIndex.open(runOptions(failing, { timers, onFailure: (error) => failures.push(error) }));
  for (let offset = 40; offset <= 160; offset += 40) await index.put(1, packKeys(KEYS.slice(offset - 40, offset)), offset);
  await yieldUntil(() => failures.length + timers.waiting.size > 0);
  await index.close();
  assert.equal(await checkedOffset(disk), 160);
  assert.match(String(failures), /IO: cannot sync the directory of the key index/);
});

test('a flipped bit in a manifest, a block, a fence or a filter is detected', async () => {
  const disk = await diskWithRun();
  for (const path of [MANIFEST, RUN]) {
    const sound = contentsOf(disk, path);
    for (const [at, byte] of sound.entries()) {
      // One checksum covers a whole block, so a sample of its rows and padding is enough.
      if (path === RUN && at < 8192 && at % 4096 < 4088 && at % 13 !== 0) continue;
      disk.plant(path, sound.with(at, byte ^ (1 << (at % 8))));
      if (at < 8192) assert.equal((await rejectsWith(lookUp(disk), 'CORRUPT')).file, path);
      else assert.deepEqual(await lookUp(disk).then(() => contentsOf(disk, path)), sound, 'a summary is repaired');
    }
    disk.plant(path, sound);
  }
  await lookUp(disk);
});

const DAMAGES: Record<string, [(disk: MemoryDisk) => void, RegExp]> = {
  'a missing run': [(disk) => disk.plant(RUN, undefined), /a run is missing.*Remove the directory/],
  'a truncated run': [(disk) => disk.plant(RUN, contentsOf(disk, RUN).slice(0, 8191)), /truncated/],
  'an empty manifest': [(disk) => disk.plant(MANIFEST, new Uint8Array(0)), /manifest does not match/],
  'an unreadable block': [(disk) => disk.unreadable.push({ file: disk.file(RUN), from: 0, to: 1 }), /cannot read a run/],
  'a block in the place of another': [(disk) => disk.plant(RUN, contentsOf(disk, RUN).copyWithin(0, 4096, 8192)), /block does not match/],
  "another partition's manifest": [
    (disk) => disk.plant(`${RUNS_PATH}/0002.manifest`, contentsOf(disk, MANIFEST)),
    /not the manifest of partition 2/,
  ],
};

for (const [what, [damage, message]] of Object.entries(DAMAGES)) {
  test(`${what} is detected`, async () => {
    const disk = await diskWithRun();
    damage(disk);
    assert.match((await rejectsWith(lookUp(disk), 'CORRUPT')).message, message);
  });
}

test('a damaged filter is repaired and reported without a lookup, and denies no key', async () => {
  const disk = await diskWithRun();
  disk.plant(RUN, contentsOf(disk, RUN).fill(0, 8192));
  const events: unknown[] = [];
  const index = await RunKeyIndex.open(runOptions(disk, { observe: (event) => events.push(event) }));
  await yieldUntil(() => !index.isLoading(1));
  assert.deepEqual(events, [{ kind: 'key-filter-repaired', partition: 1, file: RUN }]);
  assert.ok(IDS.slice(0, 120).every((id) => index.mayContain(1, id)));
  await index.close();
});

test('an intact run with other keys is not taken for the listed one', async () => {
  const [disk, other] = [await diskWithRun(), new MemoryDisk()];
  const index = await RunKeyIndex.open(runOptions(other));
  await index.put(1, packKeys(KEYS.slice(120)), 240);
  await index.close();
  disk.plant(RUN, contentsOf(other, RUN));
  assert.match((await rejectsWith(lookUp(disk), 'CORRUPT')).message, /a filter does not match/);
});

test('the scrubber repairs a filter that is damaged while the node runs', async () => {
  const [disk, timers] = [await diskWithRun(), new RunTimers()];
  const sound = contentsOf(disk, RUN);
  const index = await RunKeyIndex.open(runOptions(disk, { timers, scrub: SCRUB }));
  await index.getMany(1, []);
  const file = await disk.open(RUN, { create: false });
  await file.write(8300, [Uint8Array.of(~(sound[8300] as number))]);
  await file.sync();
  timers.fire();
  await yieldUntil(() => timers.waiting.size === 1);
  assert.deepEqual(contentsOf(disk, RUN), sound);
  await index.close();
});

test('a merge or a view that meets a damaged block fails instead of dropping its keys', async () => {
  const disk = await diskWithRun();
  disk.plant(RUN, contentsOf(disk, RUN).fill(0, 4096, 8192));
  const failures: Error[] = [];
  const index = await RunKeyIndex.open(runOptions(disk, { onFailure: (error) => failures.push(error) }));
  for (const offset of [130, 140, 150]) await index.put(1, packKeys(KEYS.slice(offset - 10, offset)), offset);
  await yieldUntil(() => failures.length > 0);
  assert.match(String(failures), /CORRUPT.*a block does not match/);
  const view = await index.all(1);
  await rejectsWith(keysOf(view), 'CORRUPT');
  await view.close();
  await index.close();
});

test('a manifest of a later version is refused', async () => {
  const disk = await diskWithRun();
  const bytes = Buffer.from(contentsOf(disk, MANIFEST).with(4, 3));
  bytes.writeUInt32LE(crc32(bytes.subarray(0, -4)), bytes.length - 4);
  disk.plant(MANIFEST, bytes);
  await rejectsWith(lookUp(disk), 'VERSION');
});

test('without its manifest a partition is empty, so the node rebuilds it', async () => {
  const disk = await diskWithRun();
  disk.plant(MANIFEST, undefined);
  assert.equal(await checkedOffset(disk), 0);
});

test('a refusal of the file system is an IO error, not damage', async () => {
  await rejectsWith(RunKeyIndex.open(runOptions(new MemoryDisk(), { path: '/absent/runs' })), 'IO');
  const disk = await diskWithRun();
  const refusing = (path: string, options: { create: boolean }) =>
    path === RUN ? Promise.reject(new Error('EMFILE')) : disk.open(path, options);
  await rejectsWith(RunKeyIndex.open(runOptions({ ...disk.mount(), open: refusing })), 'IO');
  const index = await RunKeyIndex.open(runOptions(disk));
  await index.getMany(1, []);
  disk.failNextRead = 'ENOMEM';
  await rejectsWith(index.getMany(1, IDS.slice(0, 1)), 'IO');
  await index.close();
});

for (const [what, path, at] of [
  ['a block', RUN, 5000],
  ['a manifest', MANIFEST, 20],
] as const) {
  test(`the scrubber finds ${what} that is damaged while the node runs`, async () => {
    const [disk, timers] = [await diskWithRun(), new RunTimers()];
    const failures: Error[] = [];
    const index = await RunKeyIndex.open(runOptions(disk, { timers, scrub: SCRUB, onFailure: (error) => failures.push(error) }));
    index.partition(2);
    timers.fire();
    await yieldUntil(() => timers.waiting.size === 1);
    assert.equal(failures.length, 0);
    const file = await disk.open(path, { create: false });
    await file.write(at, [Uint8Array.of(~(contentsOf(disk, path)[at] as number))]);
    timers.fire();
    await yieldUntil(() => failures.length > 0);
    assert.deepEqual(
      failures.map((error) => error instanceof LogError && [error.code, error.file]),
      [['CORRUPT', path]],
    );
    await index.close();
  });
}
