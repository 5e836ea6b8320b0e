// A flush and its binding survive together, so that no start has to compare all keys with the log.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, RunTimers, runOptions, yieldUntil } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';
import { openLeveled } from './leveled-index.ts';
import { bindingAt, transferOf } from './transfers.ts';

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

// A gap writes no run, so the directory needs its own sync before the manifest is renamed. Otherwise a power cut could
// keep the manifest and lose the temporary binding, without which the empty log after a thin snapshot cannot confirm
// the index.
test('after a power cut in any call of skipTo, a recorded gap has its binding', async () => {
  const begin = async () => {
    const disk = new MemoryDisk();
    const work = async () => transferOf(await openLeveled(disk.mount())).skipTo(bindingAt(60));
    return { disk, work };
  };
  // Unsynced names must survive independently, which a constant does not achieve.
  const outcomes = () => Array.from({ length: 16 }, (_, seed) => new Random(seed)).map((random) => () => random.fraction());
  const offsets = new Set<number>();
  for await (const { disk, call } of powerCuts(begin, outcomes)) {
    const index = await openLeveled(disk);
    const offset = await index.appliedOffset(1);
    assert.deepEqual(await index.binding(1), offset === 0 ? undefined : bindingAt(60), `call ${call}`);
    offsets.add(offset);
    await index.close();
  }
  assert.deepEqual(offsets, new Set([0, 60]));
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
