// The order in which the reservations of a caller are granted.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { MemoryBudget } from '../../../../rpc/http/memory-budget.ts';

test('reservations are granted in order while they fit, and callers do not wait for each other', async () => {
  const budget = new MemoryBudget(10);
  const granted: string[] = [];
  const reserve = (name: string, bytes: number, caller = 'shop') => {
    const reservation = budget.reserve(caller, bytes);
    void reservation.granted.then(() => granted.push(name));
    return reservation;
  };
  const all = [reserve('first', 6), reserve('second', 5), reserve('third', 1), reserve('oversized', 11, 'other')] as const;
  await turn();
  assert.deepEqual([granted.splice(0), budget.usedBytes], [['first', 'oversized'], 17]);
  all[0].shrink(5);
  await turn();
  assert.deepEqual([granted.splice(0), budget.usedBytes], [['second'], 21]);
  for (const { release } of [...all.toReversed(), ...all]) release();
  await turn();
  assert.deepEqual([granted, budget.usedBytes], [['third'], 0]);
});

test('beyond the total, each caller has one reservation at a time', () => {
  const budget = new MemoryBudget(10, { totalBytesMax: 12 });
  const all = ['a', 'a', 'b', 'b', 'c', 'c'].map((caller) => budget.reserve(caller, 4));
  const waiting = () => all.flatMap((one, at) => (one.isWaiting() ? [at] : []));
  assert.deepEqual(waiting(), [3, 5]);
  all[4]?.release();
  assert.deepEqual([waiting(), budget.usedBytes], [[3], 16]);
});
