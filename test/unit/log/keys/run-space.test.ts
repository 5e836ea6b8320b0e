// Merges within the disk space that they share with each other and with flushes.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { SpacePriority } from '../../../../consensus/ports/disk-space.ts';
import { NoSpaceError } from '../../../../consensus/ports/errors.ts';
import type { KeyIndexEvent } from '../../../../log/keys/run-directory.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import type { WritePolicy } from '../../../../log/keys/run-writer.ts';
import { keysOf, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RUNS_PATH, RunTimers, runOptions, sortedById, spaceOf, yieldUntil } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const RESERVE_BYTES = 100_000;
/** Enough for one merge of four small runs, but not for two. */
const ROOM_BYTES = 25_000;

/** Each partition has four runs, whose merge is waiting because only the reserve is free. */
async function withWaitingMerges(t: TestContext, partitions: readonly number[]) {
  const [disk, timers] = [new MemoryDisk(), new RunTimers()];
  const events: KeyIndexEvent[] = [];
  const room = { bytes: 0 };
  const space = spaceOf(async () => RESERVE_BYTES + room.bytes, RESERVE_BYTES);
  const index = await RunKeyIndex.open(runOptions(disk, { timers, space, observe: (event) => events.push(event) }));
  t.after(() => index.close());
  for (const partition of partitions) for (const key of [1, 2, 3, 4]) await index.put(partition, packKeys(hashedKeys(key, key)), key);
  const waiting = () => partitions.filter((partition) => index.partition(partition).space.waitingMerges > 0).length;
  await yieldUntil(() => waiting() === partitions.length);
  const files = async () => (await disk.list(RUNS_PATH)).filter((name) => name.endsWith('.run')).length;
  const leave = (bytes: number): Promise<void> => {
    room.bytes = bytes;
    return space.measure();
  };
  return { disk, timers, events, index, waiting, files, leave };
}

test('the merges of all partitions leave the reserve, take turns, and report their wait once', async (t) => {
  const { timers, events, waiting, files, leave } = await withWaitingMerges(t, [1, 2, 3]);
  await leave(ROOM_BYTES);
  for (const left of [2, 1, 0]) {
    timers.fire();
    await yieldUntil(async () => (await files()) <= 3 + 3 * left);
    assert.equal(waiting(), left);
  }
  assert.deepEqual(
    events.map(({ kind, partition }) => [kind, partition]),
    [1, 2, 3].map((partition) => ['key-merge-waiting', partition]),
  );
});

test('a merge deletes its file if the disk shrinks, and later finishes with all keys', async (t) => {
  const { timers, index, waiting, files, leave } = await withWaitingMerges(t, [1]);
  await leave(ROOM_BYTES);
  timers.fire();
  await yieldUntil(async () => (await files()) === 5);
  await leave(1000);
  await yieldUntil(async () => (await files()) < 5);
  assert.deepEqual([waiting(), await files()], [1, 4]);
  await leave(ROOM_BYTES);
  timers.fire();
  await yieldUntil(async () => (await files()) === 1);
  const view = await index.all(1);
  assert.deepEqual(packKeys(await keysOf(view)), packKeys(sortedById(hashedKeys(1, 4))));
  await view.close();
});

test('a finished merge gives its space to a flush that cannot write the manifest', async (t) => {
  const { disk, timers, index, files, leave } = await withWaitingMerges(t, [1]);
  disk.noSpaceFor = '.tmp';
  const flushed = index.put(1, packKeys([]), 5);
  await leave(ROOM_BYTES);
  timers.fire();
  for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate);
  assert.equal(await files(), 5);
  await leave(-RESERVE_BYTES);
  await yieldUntil(async () => (await files()) === 4);
  disk.noSpaceFor = undefined;
  timers.fire();
  await flushed;
});

/** Its merge is admitted and then loses its space, as it does to each periodic snapshot if only one of them fits. */
async function withAbortingMerge(t: TestContext) {
  const { timers, index, leave } = await withWaitingMerges(t, []);
  await leave(ROOM_BYTES);
  const merge = { attempts: 0, priority: 'merge' as SpacePriority };
  const run = async (): Promise<void> => {
    merge.attempts++;
    throw new NoSpaceError('not enough free disk space');
  };
  const policy: WritePolicy = { attempt: (call) => call(), pace: async () => undefined };
  const { space } = index.partition(1);
  index.directory.background(() => space.merge(() => ({ bytes: 1, priority: merge.priority, policy, run })));
  const pass = async (delays: number): Promise<void> => {
    for (let done = 0; done < delays; done++) {
      timers.fire();
      await yieldUntil(() => timers.waiting.size > 0);
    }
  };
  await pass(1);
  return { merge, pass };
}

test('a merge that keeps losing its space doubles its delay, up to a limit', async (t) => {
  const { merge, pass } = await withAbortingMerge(t);
  for (const [at, delays] of [1, 2, 4, 8, 16, 32, 64, 64].entries()) {
    await pass(delays);
    assert.equal(merge.attempts, at + 2);
  }
});

test('the copy of a deleted file does not wait for that delay', async (t) => {
  const { merge, pass } = await withAbortingMerge(t);
  await pass(1 + 2 + 4);
  merge.priority = 'essential';
  await pass(1);
  assert.equal(merge.attempts, 5);
});

test('a migration stops waiting for space once a load has replaced its keys', async (t) => {
  const { timers, index } = await withWaitingMerges(t, []);
  const runs = index.partition(1);
  await runs.continueFromLevel(4);
  index.directory.background(() => runs.importFromLevel(4, () => assert.fail('the migration does not fit')));
  await yieldUntil(() => runs.space.waitingMerges === 1);
  await runs.load([packKeys(hashedKeys(1, 1))], 5, 1);
  timers.fire();
  await new Promise(setImmediate);
  assert.equal(runs.space.waitingMerges, 0);
});
