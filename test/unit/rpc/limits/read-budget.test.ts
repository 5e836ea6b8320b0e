// The order in which reads start when they compete for memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLIENT_READS_BYTES_MAX, CLIENT_UNSENT_BYTES_MAX, CLIENT_UNSENT_MS } from '../../../../consensus/vocabulary/limits.ts';
import { ClientUsage, DEFAULT_CLIENT_LIMITS, type Rates } from '../../../../rpc/limits/client-usage.ts';
import { ReadBudget } from '../../../../rpc/limits/read-budget.ts';

/** Runs all microtasks, but no timer: those of other files in this process would use the mocked functions. */
async function settled(): Promise<void> {
  await Promise.resolve();
  await new Promise((resolve) => process.nextTick(resolve));
}

/** Reads that run until the test finishes them. `share` is a fraction of the budget. */
function manualReads() {
  const budget = new ReadBudget();
  const finishers = new Map<string, () => void>();
  return {
    budget,
    started: () => [...finishers.keys()].join(' '),
    request(name: string, client: Rates, share: number): void {
      void budget.run(client, share * CLIENT_READS_BYTES_MAX, () => new Promise<void>((finish) => finishers.set(name, finish)));
    },
    async finish(name: string): Promise<void> {
      (finishers.get(name) ?? assert.fail(`${name} has not started`))();
      await settled();
    },
  };
}

test('clients that wait for memory are served round-robin', async () => {
  const reads = manualReads();
  const [a, b] = [new ClientUsage('a').calls, new ClientUsage('b').calls];
  for (const name of ['a1', 'a2', 'a3', 'a4', 'a5']) reads.request(name, a, 0.5);
  reads.request('b1', b, 0.5);
  assert.equal(reads.started(), 'a1 a2');
  for (const name of ['a1', 'a2', 'a3']) await reads.finish(name);
  assert.equal(reads.started(), 'a1 a2 a3 b1 a4');
});

test('a read larger than the budget runs alone, and smaller ones do not overtake it', async () => {
  const reads = manualReads();
  reads.request('first', new ClientUsage('a').calls, 0.1);
  reads.request('large', new ClientUsage('b').calls, 2);
  reads.request('small', new ClientUsage('c').calls, 0.1);
  await reads.finish('first');
  assert.equal(reads.started(), 'first large');
  await reads.finish('large');
  assert.equal(reads.started(), 'first large small');
});

test('a failed read releases its memory', async () => {
  const budget = new ReadBudget();
  const { calls } = new ClientUsage('a');
  const failed = budget.run(calls, CLIENT_READS_BYTES_MAX, () => Promise.reject(new Error('disk')));
  const next = budget.run(calls, CLIENT_READS_BYTES_MAX, async () => 'read');
  await assert.rejects(failed, /disk/);
  assert.equal(await next, 'read');
});

test('the reads of a suspended client start when its suspension ends, and do not delay others', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let now = 0;
  const reads = manualReads();
  const suspended = new ClientUsage('a', DEFAULT_CLIENT_LIMITS, { now: () => now }).reads;
  suspended.suspend(1_000);
  reads.request('suspended', suspended, 0.1);
  reads.request('other', new ClientUsage('b').reads, 0.1);
  await settled();
  assert.equal(reads.started(), 'other');
  now = 1_000;
  t.mock.timers.tick(1_000);
  await settled();
  assert.equal(reads.started(), 'other suspended');
});

test('unsent replies delay only the reads of their client, until they are sent or their time is over', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const reads = manualReads();
  const [slow, stalled] = [new ClientUsage('a').calls, new ClientUsage('b').calls];
  const sent = reads.budget.holdReply(slow, CLIENT_UNSENT_BYTES_MAX);
  reads.budget.holdReply(stalled, CLIENT_UNSENT_BYTES_MAX);
  reads.request('stalled', stalled, 0.1);
  reads.request('slow', slow, 0.1);
  reads.request('other', new ClientUsage('c').calls, 0.1);
  await settled();
  assert.equal(reads.started(), 'other');
  sent();
  await settled();
  assert.equal(reads.started(), 'other slow');
  t.mock.timers.tick(CLIENT_UNSENT_MS);
  await settled();
  assert.equal(reads.started(), 'other slow stalled');
});
