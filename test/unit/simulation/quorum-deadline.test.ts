// The liveness check allows a quorum the time to fill a long gap, but still reports one that is stuck.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { extendedDeadline } from '../../simulation/quorum-deadline.ts';

test('a quorum gets more time while one of its nodes receives pages of keys', () => {
  assert.equal(extendedDeadline(30_000, [0, 29_000]), 34_000);
});

test('a quorum without a recent page keeps its deadline', () => {
  assert.deepEqual([extendedDeadline(30_000, []), extendedDeadline(30_000, [25_000])], [30_000, 30_000]);
});

test('an endless fetch extends the deadline by at most ten seconds', () => {
  assert.equal(extendedDeadline(30_000, [39_000]), 40_000);
});
