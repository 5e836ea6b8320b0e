// The load driver: its open and closed loops, and how they pause and stop.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { Random } from '../../../../../cmd/shared/random.ts';
import { PausableDriver } from '../../../../support/pausable-driver.ts';
import { until } from '../../../../support/until.ts';

test('an open loop does not wait for earlier operations, stays within its bound, and finishes them when it stops', async () => {
  const driver = new PausableDriver(assert.ifError);
  const waiting: (() => void)[] = [];
  const operation = () => new Promise<void>((finish) => waiting.push(finish));
  driver.startOpenLoop({ rate: 2_000, inFlightMax: 5, random: new Random(1), operation });
  let others = 0;
  driver.startOpenLoop({ rate: 2_000, inFlightMax: 1, random: new Random(2), operation: async () => others++ });
  await until(() => waiting.length >= 5 && others > 50);
  assert.equal(waiting.length, 5);
  waiting.shift()?.();
  await until(() => waiting.length === 5);

  let hasStopped = false;
  const stopping = driver.stop().then(() => (hasStopped = true));
  await nextIteration();
  assert.deepEqual([hasStopped, driver.inFlight], [false, 5]);
  for (const finish of waiting) finish();
  await stopping;
  assert.deepEqual([driver.inFlight, waiting.length], [0, 5]);
});

test('a closed loop starts nothing during a pause, and continues after an exception', async () => {
  const errors: unknown[] = [];
  const sequences: number[] = [];
  const driver = new PausableDriver((error) => errors.push(error));
  driver.startClosedLoop({
    async operation(sequence) {
      sequences.push(sequence);
      if (sequence === 3) driver.pause();
      await nextIteration();
      if (sequence === 1) throw new Error('planted');
    },
  });
  driver.pause();
  await until(() => driver.inFlight === 0);
  await nextIteration();
  assert.deepEqual(sequences, [0]);
  driver.resume();
  await until(() => sequences.length > 3 && driver.inFlight === 0);
  await driver.stop();
  assert.deepEqual([sequences, errors], [[0, 1, 2, 3], [new Error('planted')]]);
});
