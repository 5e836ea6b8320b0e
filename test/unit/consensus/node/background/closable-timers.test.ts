// A bounded wait of a background task ends with its work, its timer or its partition, and leaves no timer behind.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClosableTimers } from '../../../../../consensus/node/background/closable-timers.ts';
import type { Timers } from '../../../../../consensus/ports/timers.ts';

const HANGING = new Promise<string>(() => undefined);

function scene() {
  const pending = new Set<() => void>();
  const after: Timers['after'] = (_ms, run) => {
    pending.add(run);
    return () => void pending.delete(run);
  };
  return { pending, timers: new ClosableTimers({ after } as Partial<Timers> as Timers) };
}

test('work that settles in time decides the outcome, and its timer is cancelled', async () => {
  const { pending, timers } = scene();
  assert.equal(await timers.within(Promise.resolve('done'), 100), 'done');
  await assert.rejects(timers.within(Promise.reject(new Error('failed')), 100), /failed/);
  assert.equal(pending.size, 0);
});

test('the wait for work that hangs ends at its timeout, or when the partition closes', async () => {
  const { pending, timers } = scene();
  const expiring = timers.within(HANGING, 100);
  for (const run of pending) run();
  assert.equal(await expiring, undefined);
  const closing = timers.within(HANGING, 100);
  timers.close();
  assert.deepEqual([await closing, await timers.within(HANGING, 100), pending.size], [undefined, undefined, 0]);
});
