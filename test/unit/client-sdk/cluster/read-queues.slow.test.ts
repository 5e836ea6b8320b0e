// A burst of reads waits in the client. Sent at once, they would exceed the timeouts of their attempts and be repeated.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import type { CallOptions, Ledgerline } from '@ledgerline/client';
import { NodeConnection } from '@ledgerline/client/internal';
import { memoryLedger } from '@ledgerline/client/testing';

const RUNNING_MAX = 500;
const BURST = 1_200;
const PATIENT = { deadlineMs: 600_000 };

/** Records the reads that the client sends, and holds them until `release` unless `passes` accepts them. */
async function setUp(t: TestContext, partitions = 1) {
  const memory = await memoryLedger({ partitions });
  const { ledger } = memory;
  const { unary } = NodeConnection.prototype;
  const wire = { sent: [] as string[], open: 0, openMax: 0, passes: false, release: (): void => undefined };
  const released = new Promise<void>((resolve) => {
    wire.release = resolve;
  });
  t.after(() => {
    wire.release();
    return memory.close();
  });
  t.mock.method(NodeConnection.prototype, 'unary', async function (this: NodeConnection, ...call: Parameters<typeof unary>) {
    const [method, request, options] = call;
    if (method === 'describe') return unary.apply(this, call);
    wire.sent.push(method);
    wire.openMax = Math.max(wire.openMax, ++wire.open);
    try {
      if (!wire.passes) await released;
      return await unary.call(this, method, request, { ...options, timeoutMs: PATIENT.deadlineMs });
    } finally {
      wire.open--;
    }
  });
  return { ledger, wire };
}

const burstOf = <T>(count: number, read: (at: number) => Promise<T>) => Promise.all(Array.from({ length: count }, (_, at) => read(at)));

const READS: Record<string, (ledger: Ledgerline, options: CallOptions) => Promise<unknown>> = {
  'account transactions': (ledger, options) => ledger.accounts().transaction('k', options),
  lookups: (ledger, options) => ledger.lookup('k', options),
  'linearizable lookups': (ledger, options) => ledger.lookup('k', { ...options, linearizable: true }),
  'state reads': (ledger, options) => ledger.state().get('k', options),
  'committed offsets': (ledger, options) => ledger.committedOffset(options),
};

for (const [name, read] of Object.entries(READS)) {
  test(`a burst of ${name} completes with a bounded number in flight`, async (t) => {
    const { ledger, wire } = await setUp(t);
    const burst = burstOf(BURST, () => read(ledger, PATIENT));
    await nextIteration();
    wire.release();
    const results = await burst;
    assert.equal(wire.openMax, RUNNING_MAX);
    assert.deepEqual(results, Array(BURST).fill(await read(ledger, PATIENT)));
  });
}

test('a waiting read ends with its deadline or signal, is never sent, and takes no place from the others', async (t) => {
  const { ledger, wire } = await setUp(t);
  const running = burstOf(RUNNING_MAX, () => ledger.lookup('k', PATIENT));
  const controller = new AbortController();
  const aborted = burstOf(BURST, () => assert.rejects(ledger.lookup('k', { signal: controller.signal }), { code: 'ABORTED', attempts: 0 }));
  const last = ledger.lookup('k', PATIENT);
  controller.abort();
  await aborted;
  await assert.rejects(ledger.lookup('k', { deadlineMs: 1 }), { code: 'DEADLINE', outcome: 'none', attempts: 0 });
  wire.release();
  await Promise.all([running, last]);
  assert.equal(wire.sent.length, RUNNING_MAX + 1);
});

test('closing the client ends the waiting reads', async (t) => {
  const { ledger, wire } = await setUp(t);
  const burst = burstOf(BURST, () => assert.rejects(ledger.lookup('k', PATIENT), { code: 'CLOSED' }));
  await nextIteration();
  const closing = ledger.close();
  wire.release();
  await Promise.all([burst, closing]);
});

test('reads that hang delay neither another kind of read nor another partition', async (t) => {
  const { ledger, wire } = await setUp(t, 2);
  const burst = burstOf(BURST, () => ledger.lookup('k', { ...PATIENT, partition: 1 }));
  await nextIteration();
  wire.passes = true;
  assert.equal((await ledger.lookup('k', { partition: 2 })).kind, 'not-yet');
  assert.equal((await ledger.state({ partition: 1 }).get('k')).value, undefined);
  wire.release();
  await burst;
});

test('a local state read does not wait behind linearizable ones, which hang without a quorum', async (t) => {
  const { ledger, wire } = await setUp(t);
  const burst = burstOf(BURST, () => ledger.state().get('k', PATIENT));
  await nextIteration();
  wire.passes = true;
  assert.equal((await ledger.state().get('k', { at: 'local', deadlineMs: 5_000 })).value, undefined);
  wire.release();
  await burst;
});

// During a wait between its two calls, the leader could restart unnoticed, and report a committed key as unused.
test('a linearizable lookup does not wait again after the leader has confirmed its offset', async (t) => {
  const { ledger, wire } = await setUp(t);
  const burst = burstOf(BURST, () => ledger.lookup('k', { ...PATIENT, linearizable: true }));
  wire.release();
  await burst;
  let unfinished = 0;
  for (const method of wire.sent) {
    unfinished += method === 'committedOffset' ? 1 : -1;
    assert.ok(unfinished <= RUNNING_MAX);
  }
  assert.equal(unfinished, 0);
});
