// How much client input is decoded per event-loop iteration across all streams, and how clients share that budget.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ITERATION_BYTES_MAX, ITERATION_TRANSACTIONS_MAX } from '../../../../consensus/vocabulary/limits.ts';
import {
  isLight,
  LIGHT_STREAM_BYTES_MAX,
  LIGHT_STREAM_TRANSACTIONS_MAX,
  RESERVE_PARTS,
  SHORT_ITERATION_PARTS,
  SHORT_ITERATIONS_MS,
  SubmitScheduler,
} from '../../../../rpc/clients/submit-scheduler.ts';
import { ClientUsage, DEFAULT_CLIENT_LIMITS } from '../../../../rpc/limits/client-usage.ts';

const nextTurn = () => new Promise<void>((resolve) => setImmediate(resolve));
const one = new ClientUsage('one');
const other = new ClientUsage('other');

/** Takes as many small transactions as the budget allows. */
function takeAll(share: SubmitScheduler, client: ClientUsage): number {
  let taken = 0;
  while (share.take(client, 1)) taken++;
  return taken;
}

test('each event-loop iteration has the same budget of transactions', async () => {
  const share = new SubmitScheduler();
  assert.deepEqual([takeAll(share, one), takeAll(share, other)], [ITERATION_TRANSACTIONS_MAX, 0]);
  await nextTurn();
  assert.equal(takeAll(share, one), ITERATION_TRANSACTIONS_MAX);
});

test('an iteration has a byte budget, but admits one transaction of any size', async () => {
  const share = new SubmitScheduler();
  assert.deepEqual([share.take(one, ITERATION_BYTES_MAX + 1), share.take(one, 1)], [true, false]);
  await nextTurn();
  assert.deepEqual([share.take(one, ITERATION_BYTES_MAX - 1), share.take(one, 2), share.take(one, 1)], [true, false, true]);
});

test('waiting streams are called in a later iteration, in FIFO order and before new arrivals', async () => {
  const share = new SubmitScheduler();
  const order: string[] = [];
  share.wait(one, () => order.push('first'));
  share.wait(one, () => {
    order.push('second');
    share.wait(one, () => order.push('second again'));
  });
  assert.deepEqual(order, []);
  await nextTurn();
  assert.deepEqual(order, ['first', 'second']);
  await nextTurn();
  assert.deepEqual(order, ['first', 'second', 'second again']);
});

test('waiting clients share an iteration equally, however many streams they have', async () => {
  const share = new SubmitScheduler();
  const taken = new Map([one, other].map((client) => [client, 0]));
  const stream = (client: ClientUsage) => () => taken.set(client, (taken.get(client) ?? 0) + takeAll(share, client));
  for (let at = 0; at < 50; at++) share.wait(one, stream(one));
  share.wait(other, stream(other));
  await nextTurn();
  assert.deepEqual([...taken.values()], [ITERATION_TRANSACTIONS_MAX / 2, ITERATION_TRANSACTIONS_MAX / 2]);
});

test('a transaction that needs a whole iteration is not starved by other clients', async () => {
  const share = new SubmitScheduler();
  let isTaken = false;
  const small = () => {
    takeAll(share, one);
    if (!isTaken) share.wait(one, small);
  };
  const large = () => {
    isTaken = share.take(other, ITERATION_BYTES_MAX);
    if (!isTaken) share.wait(other, large);
  };
  share.wait(one, small);
  share.wait(other, large);
  for (let turn = 0; turn < 3; turn++) await nextTurn();
  assert.ok(isTaken);
});

test('a client that exceeds its rate limit waits, and the others do not', async () => {
  let now = 0;
  const slow = new ClientUsage('slow', { ...DEFAULT_CLIENT_LIMITS, requestsPerSecond: 100 }, { now: () => now });
  const share = new SubmitScheduler();
  assert.equal(takeAll(share, slow), 26, 'what was saved up, and the one that is not paid for yet');
  const order: string[] = [];
  const wait = () => {
    if (share.take(slow, 1)) order.push('slow');
    else share.wait(slow, wait);
  };
  share.wait(slow, wait);
  share.wait(other, () => order.push('other'));
  await nextTurn();
  await nextTurn();
  assert.deepEqual(order, ['other']);
  now = 10;
  while (order.length < 2) await new Promise((resolve) => setTimeout(resolve, 1));
  assert.deepEqual(order, ['other', 'slow']);
});

test('a client whose readers are throttled can still submit transactions', () => {
  const client = new ClientUsage('one', DEFAULT_CLIENT_LIMITS, { now: () => 1 });
  client.reads.suspend(1_000);
  assert.deepEqual([client.reads.waitMs(), new SubmitScheduler().take(client, 1)], [1_000, true]);
  client.submits.suspend(1_000);
  assert.equal(new SubmitScheduler().take(client, 1), false);
});

test('a stream is light only with few and small unanswered transactions', () => {
  const most = { transactions: LIGHT_STREAM_TRANSACTIONS_MAX, bytes: LIGHT_STREAM_BYTES_MAX };
  const loads = [most, { ...most, transactions: most.transactions + 1 }, { ...most, bytes: most.bytes + 1 }];
  assert.deepEqual(loads.map(isLight), [true, false, false]);
});

test('light streams have a bounded reserve in each iteration, and then use the common budget', async () => {
  const share = new SubmitScheduler();
  const takeAllLight = (): number => {
    let taken = 0;
    while (share.takeLight(one, 1)) taken++;
    return taken;
  };
  const reserve = ITERATION_TRANSACTIONS_MAX / RESERVE_PARTS;
  assert.deepEqual([takeAll(share, one), takeAllLight()], [ITERATION_TRANSACTIONS_MAX, reserve]);
  await nextTurn();
  assert.deepEqual([takeAllLight(), takeAll(share, one)], [reserve + ITERATION_TRANSACTIONS_MAX, 0]);
});

test('the reserve is subject to the rate limit of the client', () => {
  const slow = new ClientUsage('slow', { ...DEFAULT_CLIENT_LIMITS, requestsPerSecond: 100 }, { now: () => 0 });
  const share = new SubmitScheduler();
  assert.equal(Array.from({ length: 100 }, () => share.takeLight(slow, 1)).filter(Boolean).length, 26);
});

test('iterations are short for a limited time after a light stream has overtaken a waiting one, and only then', async () => {
  let now = 0;
  const share = new SubmitScheduler(() => now);
  const budgets: number[] = [];
  const measure = async (): Promise<void> => {
    await nextTurn();
    budgets.push(takeAll(share, one));
  };
  share.takeLight(one, 1);
  await measure();
  share.wait(one, () => undefined);
  share.takeLight(one, 1);
  now = SHORT_ITERATIONS_MS - 1;
  await measure();
  now++;
  await measure();
  assert.deepEqual(budgets, [ITERATION_TRANSACTIONS_MAX, ITERATION_TRANSACTIONS_MAX / SHORT_ITERATION_PARTS, ITERATION_TRANSACTIONS_MAX]);
});
