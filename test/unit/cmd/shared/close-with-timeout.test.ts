// Regression test: a node on a full disk did not exit on shutdown, because its state store was waiting for space.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closeWithTimeout } from '../../../../cmd/shared/close-with-timeout.ts';

test('a close that hangs is abandoned after its timeout', async () => {
  await closeWithTimeout(() => new Promise(() => undefined), 1);
});

test('a close that finishes in time is awaited, and its failure is reported', async () => {
  let isClosed = false;
  const close = async (): Promise<void> => {
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    isClosed = true;
  };
  await closeWithTimeout(close, 2 ** 31 - 1);
  assert.ok(isClosed);
  await assert.rejects(
    closeWithTimeout(() => Promise.reject(new Error('no')), 2 ** 31 - 1),
    /no/,
  );
});
