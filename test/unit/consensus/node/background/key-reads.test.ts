// A long lookup is measured in slices, so that it does not count as a hung disk while it advances.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { PartitionContext } from '../../../../../consensus/node/background/context.ts';
import { readKeys } from '../../../../../consensus/node/background/key-reads.ts';
import { WorkMeter } from '../../../../../consensus/node/fitness/work-meter.ts';
import { RunKeyIndex } from '../../../../../log/keys/run-key-index.ts';
import { packKeys } from '../../../../support/key-rows.ts';
import { hashedKeys, runOptions } from '../../../../support/key-runs.ts';
import { rejectsWith } from '../../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../../support/memory-disk.ts';
import { watchRuns } from '../../../log/keys/leveled-index.ts';

const KEYS = hashedKeys(1, 640);
const IDS = KEYS.map(({ id }) => id);

/** Each read takes one iteration of the event loop. The first key is not in the index. */
async function opened() {
  const [disk, meter] = [new MemoryDisk(), new WorkMeter(() => 0)];
  const keyIndex = await RunKeyIndex.open(runOptions(watchRuns(disk.mount(), () => setImmediate())));
  await keyIndex.put(1, packKeys(KEYS.slice(1)), KEYS.length);
  const fitness = { trackKeyRead: <T>(read: Promise<T>) => meter.track(read) };
  return { disk, meter, context: { keyIndex, partition: 1, fitness } as unknown as PartitionContext };
}

test('the records keep the order of the ids, and one failed slice fails the lookup', async () => {
  const { disk, context } = await opened();
  const records = KEYS.map(({ record }, at) => (at === 0 ? undefined : record));
  for (const count of [0, 1, 64, 65, 128, 129]) assert.deepEqual(await readKeys(context, IDS.slice(0, count)), records.slice(0, count));
  disk.failNextRead = true;
  await rejectsWith(readKeys(context, IDS.slice(0, 129)), 'CORRUPT');
  await context.keyIndex.close();
});

test('a long lookup shows progress, and a single id does not wait for it', async () => {
  const { meter, context } = await opened();
  const [finished, waits] = [[] as number[], [] as number[]];
  const reads = [IDS, IDS.slice(-1)].map((ids) => readKeys(context, ids).finally(() => finished.push(ids.length)));
  while (finished.length < 2) {
    await setImmediate();
    meter.check({ elapsedMs: 1, lateMs: 0 });
    waits.push(meter.waitMs);
  }
  await Promise.all(reads);
  assert.deepEqual(finished, [1, IDS.length]);
  assert.ok(waits.length >= 40 && Math.max(...waits) <= 4, String(waits));
  await context.keyIndex.close();
});
