// A write without a result does not block its dependent runs indefinitely.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PendingWrite } from '#client-sdk/dist/src/transact/pending-write.js';

test('a stalled write and its successors count as failed after two seconds, and a committed one does not', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const [stalled, successor, committed] = [
    new PendingWrite('a', new Map()),
    new PendingWrite('b', new Map()),
    new PendingWrite('c', new Map()),
  ];
  const woken: string[] = [];
  stalled.addSuccessor(successor);
  committed.onSettled(() => woken.push('committed'));
  committed.settle('committed');
  context.mock.timers.tick(1_999);
  successor.onSettled(() => woken.push('successor'));
  assert.deepEqual(woken, ['committed']);
  context.mock.timers.tick(1);
  assert.deepEqual(woken, ['committed', 'successor']);
  assert.deepEqual([stalled.status, successor.status, committed.status], ['failed', 'failed', 'committed']);
});
