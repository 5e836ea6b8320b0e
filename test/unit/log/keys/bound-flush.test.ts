// A flush and its binding survive together, so that no start has to compare all keys with the log.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RunTimers, runOptions, yieldUntil } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';

const flush = (index: RunKeyIndex, offset: number) =>
  index.putBound(1, packKeys(hashedKeys(offset - 9, offset)), {
    cluster: 'ab'.repeat(16),
    index: offset,
    digest: new Uint8Array(32),
    offset,
  });

test('after a power cut in any call of a flush, the binding has the offset of the manifest', async () => {
  const begin = async () => {
    const disk = new MemoryDisk();
    const work = async () => {
      const index = await RunKeyIndex.open(runOptions(disk.mount()));
      for (const offset of [10, 20]) await flush(index, offset);
    };
    return { disk, work };
  };
  const offsets = new Set<number>();
  for await (const { disk, call } of powerCuts(begin, () => [() => 0.1, () => 0.9])) {
    const index = await RunKeyIndex.open(runOptions(disk));
    const offset = await index.appliedOffset(1);
    assert.equal((await index.binding(1))?.offset ?? 0, offset, `call ${call}`);
    offsets.add(offset);
    await flush(index, 30);
    await index.close();
  }
  assert.deepEqual(offsets, new Set([0, 10, 20]));
});

test('a flush that had to wait for disk space is bound too', async () => {
  const [disk, timers] = [new MemoryDisk(), new RunTimers()];
  const index = await RunKeyIndex.open(runOptions(disk, { timers }));
  disk.noSpaceFor = '.tmp';
  const flushing = flush(index, 10);
  await yieldUntil(() => timers.waiting.size === 1);
  disk.noSpaceFor = undefined;
  timers.fire();
  await flushing;
  assert.equal((await index.binding(1))?.offset, 10);
  await index.close();
});
