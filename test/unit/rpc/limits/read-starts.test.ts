// A burst of reads with calls of their own is spread over event-loop iterations, so that heartbeats run in between.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { encodeLookupRequest } from '@ledgerline/client/internal';
import { ITERATION_READS_MAX, ReadStarts } from '../../../../rpc/limits/read-starts.ts';
import { callUnary, HELLO, worldOf } from '../../../support/client-world.ts';

test('reads start at once within the budget, and then in order; an ended call uses none of it', async () => {
  const reads = new ReadStarts();
  const started: number[] = [];
  const ids = Array.from({ length: 2 * ITERATION_READS_MAX + 1 }, (_, id) => id);
  for (const id of ids) {
    reads.add(() => false);
    reads.add(() => started.push(id) > 0);
  }
  assert.equal(started.length, ITERATION_READS_MAX);
  await nextIteration();
  assert.equal(started.length, 2 * ITERATION_READS_MAX);
  await nextIteration();
  assert.deepEqual(started, ids);
});

test('a node serves every call of a burst, and a bounded number in each iteration', async (t) => {
  const world = await worldOf(t);
  const request = encodeLookupRequest({ hello: HELLO, partition: 1, key: { kind: 'named', bytes: Buffer.from('k') } });
  const expected = await callUnary(world, 'lookup', request);
  const { mock } = t.mock.method(world.partition, 'lookup');
  const count = 2 * ITERATION_READS_MAX - 1;
  const burst = Promise.all(Array.from({ length: count }, () => callUnary(world, 'lookup', request)));
  let servedMax = 0;
  for (let served = 0; served < count; served = mock.callCount()) {
    await Promise.race([nextIteration(), burst]);
    servedMax = Math.max(servedMax, mock.callCount() - served);
  }
  assert.deepEqual(await burst, Array(count).fill(expected));
  assert.ok(servedMax <= ITERATION_READS_MAX, `${servedMax} reads in one iteration`);
});
