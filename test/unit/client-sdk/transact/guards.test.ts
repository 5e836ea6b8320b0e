// Reads outside `decision` that follow the read of a guard key. A function that sees the pending put of a guard must
// also see the rest of that transaction. histories-guarded.test.ts has the random cases.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Decision, Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { PendingReads } from '#client-sdk/dist/src/transact/pending-reads.js';

const PATIENT = { type: 'count', deadlineMs: 60_000 };

async function ledgerOf(t: TestContext): Promise<Ledgerline> {
  const memory = await memoryLedger();
  t.after(() => memory.close());
  return memory.ledger;
}

async function increment(decision: Decision): Promise<number> {
  const value = Number((await decision.text('guard')) ?? 0) + 1;
  decision.put('guard', `${value}`);
  return value;
}

/** Both calls share their first read. The second then runs again, while the write of the first is pending. */
async function behindPendingWrite<T>(ledger: Ledgerline, decide: (decision: Decision) => Promise<T>): Promise<T> {
  const [, { value }] = await Promise.all([ledger.transact(PATIENT, increment), ledger.transact(PATIENT, decide)]);
  return value;
}

const iteration = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('a function that waits for I/O after a pending write is restarted once that write has committed', async (t) => {
  const ledger = await ledgerOf(t);
  const attempts: number[] = [];
  const offset = await behindPendingWrite(ledger, async (decision) => {
    if ((await increment(decision)) === 1) return undefined;
    attempts.push(decision.attempt);
    return ledger.committedOffset();
  });
  assert.deepEqual({ offset, attempts }, { offset: 1, attempts: [1, 1] });
});

test('a concurrent read of `decision` does not hide other I/O', async (t) => {
  const ledger = await ledgerOf(t);
  let calls = 0;
  const call = await behindPendingWrite(ledger, async (decision) => {
    if ((await increment(decision)) === 1) return undefined;
    const number = ++calls;
    await Promise.all([decision.get('other'), iteration()]);
    return number;
  });
  assert.ok(call !== undefined && call > 1, 'the result of the first function that read the pending write is discarded');
});

test('a branch that was not awaited cannot commit what it read after a pending write', async (t) => {
  const ledger = await ledgerOf(t);
  let calls = 0;
  await behindPendingWrite(ledger, async (decision) => {
    if ((await increment(decision)) === 1) return;
    const number = ++calls;
    setImmediate(() => decision.put('call', `${number}`));
  });
  assert.equal(String((await ledger.state().get('call')).value), '2');
});

test('a function that awaits only promise callbacks is pipelined, and is not restarted', async (t) => {
  const ledger = await ledgerOf(t);
  const values: number[] = [];
  await behindPendingWrite(ledger, async (decision) => {
    values.push(await increment(decision));
    for (let count = 0; count < 100; count++) await Promise.resolve();
  });
  assert.deepEqual([values, (await ledger.get(2))?.seen], [[1, 2], 0]);
});

test('a function that reads a new key each time commits after a bounded number of restarts', async (t) => {
  const ledger = await ledgerOf(t);
  let calls = 0;
  const value = await behindPendingWrite(ledger, async (decision) => {
    const count = await increment(decision);
    if (count > 1) await decision.get(`other-${calls++}`);
    return count;
  });
  assert.ok(value === 2 && calls <= 5, `${calls} calls returned ${value}`);
});

test('a guard that gets the same value again between two reads causes a conflict', async (t) => {
  const ledger = await ledgerOf(t);
  const putGuard = () => ledger.submit({ type: 'touch', deltas: [{ put: 'guard', value: '' }] });
  await putGuard();
  let calls = 0;
  const { value, receipt } = await ledger.transact(PATIENT, async (decision) => {
    await decision.get('guard');
    const offset = await ledger.committedOffset();
    // The second call follows a conflict, so its next read asks for the last write of the guard.
    if (++calls <= 2) await putGuard();
    await decision.get(`other-${calls}`);
    decision.put('guard', '');
    return offset;
  });
  assert.deepEqual([value, receipt?.offset], [3, 4]);
});

test('a key that another client writes before every read of it costs one rerun', async (t) => {
  const ledger = await ledgerOf(t);
  let calls = 0;
  const { value } = await ledger.transact({ ...PATIENT, deadlineMs: 10_000 }, async (decision) => {
    calls++;
    await decision.get('first');
    for (const key of ['second', 'third']) {
      await ledger.submit({ type: 'touch', deltas: [{ put: key, value: `${calls}` }] });
      decision.put(`copy of ${key}`, (await decision.text(key)) ?? '');
    }
    return calls;
  });
  assert.deepEqual([value, String((await ledger.state().get('copy of third')).value)], [2, '2']);
});

test('a key that another client writes between the two fetches of every run does not starve a function', async (t) => {
  const ledger = await ledgerOf(t);
  const written = new Set<number>();
  const { value } = await ledger.transact(PATIENT, async (decision) => {
    await decision.get('first');
    if (!written.has(decision.attempt)) await ledger.submit({ type: 'touch', deltas: [{ put: 'second', value: `${decision.attempt}` }] });
    written.add(decision.attempt);
    decision.put('copy', (await decision.text('second')) ?? '');
    return decision.attempt;
  });
  assert.equal(value, 1);
});

for (const ending of ['returns', 'refuses']) {
  test(`a function that has a key and ${ending} a total behind a constant guard never counts an amount twice`, async (t) => {
    const ledger = await ledgerOf(t);
    const moveTo = (key: string) =>
      ledger.submit({ type: 'move', deltas: ['guard', 'a', 'b'].map((put) => ({ put, value: put === key ? '10' : '0' })) });
    const amountIn = async (key: string) => Number(String((await ledger.state().get(key)).value));
    await moveTo('a');
    const { value } = await ledger.transact({ ...PATIENT, key: 'total' }, async (decision): Promise<number> => {
      await decision.get('guard');
      const first = await amountIn('a');
      if (decision.attempt === 0) await moveTo('b');
      const total = first + (await amountIn('b'));
      return ending === 'refuses' ? decision.refuse(total) : total;
    });
    assert.equal(value, 10);
  });
}

test('a wait is detected before any callback of the event loop runs', async () => {
  const reads = new PendingReads(() => false);
  const earlier = iteration();
  reads.noteRead();
  reads.noteStep();
  assert.equal(reads.resumedAfter, undefined);
  await earlier;
  reads.noteStep();
  assert.equal(reads.resumedAfter, 'other');
});
