// The condition variable that wakes the waiters of a view.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConditionVariable } from '#client-sdk/dist/src/derive/view/condition-variable.js';

test('a timed wait leaks nothing', async () => {
  const bell = new ConditionVariable();
  const silent = bell.wait();
  await bell.waitAtMost(1);
  // A promise that stays pending retains memory for every past waiter. In a read-only instance, that leaked 300 bytes
  // 40 times a second.
  await silent;
  assert.notEqual(bell.wait(), silent);
});

test('a notification ends a timed wait early', async () => {
  const bell = new ConditionVariable();
  const waiting = bell.waitAtMost(2 ** 31 - 1);
  bell.notifyAll();
  await waiting;
});
