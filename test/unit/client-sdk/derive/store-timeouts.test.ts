// When timeouts of the database make a lease holder yield.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreTimeouts } from '@ledgerline/client/internal';

function yieldsAt(message: string, minutes: readonly number[]): number[] {
  const timeouts = new StoreTimeouts();
  const yielded: number[] = [];
  for (const minute of minutes) {
    timeouts.onExceeded = () => yielded.push(minute);
    timeouts.note(new Error(message), minute * 60_000);
  }
  return yielded;
}

test('a holder yields after repeated timeouts, less often while they last', () => {
  assert.deepEqual(yieldsAt('Query read timeout', [1, 2, 3, 4, 5, 6, 7, 8, 9, 20, 21]), [2, 4, 8, 21]);
});

test('a holder keeps its lease after rare timeouts, and after errors of the server', () => {
  assert.deepEqual(yieldsAt('Query read timeout', [1, 7, 13]), []);
  assert.deepEqual(yieldsAt('canceling statement due to lock timeout', [1, 2, 3, 4]), []);
});
