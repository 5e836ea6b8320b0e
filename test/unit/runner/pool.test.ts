// The pool of the test runner exceeds its usual concurrency only while there is spare CPU time.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { runPool } from '../../runner/pool.ts';

test('a further task starts only after a sample with spare CPU time, and never beyond the maximum', async () => {
  const ends: (() => void)[] = [];
  let report = (_isSpare: boolean): void => undefined;
  const task = () => new Promise<void>((resolve) => ends.push(resolve));
  const sample = () => new Promise<boolean>((resolve) => (report = resolve));
  const startedAfter = async (event: () => void): Promise<number> => {
    event();
    await settle();
    return ends.length;
  };
  let isDone = false;
  void runPool([task, task, task, task], { min: 2, max: 3 }, sample).then(() => (isDone = true));

  assert.equal(await startedAfter(() => report(false)), 2);
  assert.equal(await startedAfter(() => report(true)), 3);
  assert.equal(await startedAfter(() => report(true)), 3);
  assert.equal(await startedAfter(() => ends[0]?.()), 3);
  assert.equal(await startedAfter(() => ends[1]?.()), 4);
  await startedAfter(() => ends[2]?.());
  assert.equal(isDone, false);
  await startedAfter(() => ends[3]?.());
  assert.equal(isDone, true);
});
