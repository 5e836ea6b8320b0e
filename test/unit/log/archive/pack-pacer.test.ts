// The share of time that packing gets, on a node with and without load.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PackPacer } from '../../../../log/archive/pack/pack-pacer.ts';

/** The chunks that are packed in a minute, if packing itself takes no time. */
function chunksPerMinute(ratesByPartition: readonly number[]): number {
  let now = 0;
  const pacer = new PackPacer({ monotonic: () => now });
  for (const rate of ratesByPartition) pacer.watch(() => Math.floor((rate * now) / 1000));
  let chunks = 0;
  for (; now < 60_000; chunks++) now += pacer.charge({ chunks: 1 });
  return chunks;
}

test('a quiet node packs 3,000 chunks within seconds, and a busy one still more than the archiver writes', () => {
  assert.ok(Math.abs(chunksPerMinute([10, 10]) - 30_000) < 100);
  // The load of all partitions counts.
  const busy = chunksPerMinute([150, 150]);
  assert.ok(busy > 1_000 && busy < 2_000, `${busy}`);
});
