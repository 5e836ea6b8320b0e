// Queues, pipelining and shared reads. `memoryLedger` is the real node, which supports pipelining; the fake cluster
// does not, like a released node.
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { describe, type TestContext, test } from 'node:test';
import { type Decision, Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../../cmd/shared/random.ts';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';

const PATIENT = { type: 'count', deadlineMs: 60_000 };

async function ledgersOf(t: TestContext): Promise<[Ledgerline, Ledgerline]> {
  const memory = await memoryLedger();
  const other = await Ledgerline.connect(memory.url);
  t.after(async () => {
    await other.close();
    await memory.close();
  });
  return [memory.ledger, other];
}

async function increment(decision: Decision, key = 'hot'): Promise<number> {
  const value = Number((await decision.text(key)) ?? 0) + 1;
  decision.put(key, `${value}`);
  return value;
}

/** Checks that `count` concurrent increments return each number once, with a bounded number of runs. */
async function checkQueued(ledger: Ledgerline, count: number): Promise<void> {
  let runs = 0;
  const counted = (decision: Decision): Promise<number> => {
    runs++;
    return increment(decision);
  };
  const results = await Promise.all(Array.from({ length: count }, () => ledger.transact(PATIENT, counted)));
  assert.equal(new Set(results.map(({ value }) => value)).size, count);
  for (const { value, receipt } of results) assert.equal(value, receipt?.offset);
  assert.ok(runs <= 2 * count, `${runs} runs`);
}

test('calls on one key are queued, and commit in the order in which they read it', async (t) => {
  const [ledger] = await ledgersOf(t);
  await checkQueued(ledger, 200);
  const transactions = [];
  for await (const transaction of ledger.tail({ to: 200 })) transactions.push(transaction);
  assert.ok(
    transactions.some(({ seen = 0, offset }) => seen < offset - 1),
    'some were submitted before their predecessor committed',
  );
});

test('pipelined histories of two clients are serial, also with declines, retries and blind writes', async (t) => {
  const ledgers = await ledgersOf(t);
  const random = new Random(1);
  const keys = ['a', 'b', 'c'];
  const call = async (ledger: Ledgerline, name: string): Promise<void> => {
    const [first, second, target] = [random.pick(keys), random.pick(keys), random.pick(keys)];
    const isDeclined = random.chance(0.1);
    const key = random.chance(0.2) ? `request-${random.integer(1, 5)}` : isDeclined ? name : undefined;
    if (random.chance(0.05)) await ledger.submit({ type: 'blïnd', deltas: [{ put: target, value: `blind ${name}` }] });
    const done = ledger.transact({ ...PATIENT, key }, async (decision) => {
      const reads = [
        [first, await decision.text(first)],
        [second, await decision.text(second)],
      ];
      decision.log(JSON.stringify(reads)).put(target, `${name} ${decision.attempt}`);
      if (isDeclined) decision.transfer({ from: 'unknown', to: 'absent', amount: 1n });
    });
    await done.catch((error) => assert.equal(error.code, 'DECLINED'));
  };
  await Promise.all(ledgers.flatMap((ledger, client) => Array.from({ length: 50 }, (_, at) => call(ledger, `${client}.${at}`))));
  const state = new Map<string, string>();
  let checked = 0;
  for await (const { deltas, offset } of ledgers[0].tail({ to: await ledgers[0].committedOffset() })) {
    const [record] = deltas;
    const reads: [string, string | null][] = record?.kind === 'record' ? JSON.parse(Buffer.from(record.data).toString()) : [];
    for (const [key, value] of reads) assert.equal(value, state.get(key) ?? null, `offset ${offset} read ${key}`);
    checked += reads.length;
    for (const delta of deltas) if (delta.kind === 'put') state.set(Buffer.from(delta.key).toString(), Buffer.from(delta.value).toString());
  }
  assert.ok(checked > 100);
});

test('a result that depends on a pending write is discarded if that write is declined', async (t) => {
  const [ledger] = await ledgersOf(t);
  const declined = async (decision: Decision): Promise<void> => {
    await increment(decision);
    decision.transfer({ from: 'unknown', to: 'absent', amount: 1n });
  };
  const failure = failureOf(ledger.transact({ ...PATIENT, key: 'declined' }, declined));
  const seen: (string | undefined)[] = [];
  const { value } = await ledger.transact({ type: 'read' }, async (decision) => {
    // This read shares a request with that of the writer, which submits one event-loop iteration later.
    await decision.get('other');
    await new Promise((resolve) => setImmediate(resolve));
    await new Promise((resolve) => setImmediate(resolve));
    seen.push(await decision.text('hot'));
    return seen.at(-1);
  });
  assert.deepEqual([(await failure).code, value, seen], ['DECLINED', undefined, ['1', undefined]]);
});

test('a client commits while another keeps the key busy', async (t) => {
  const [busy, other] = await ledgersOf(t);
  let isDone = false;
  const workers = Array.from({ length: 32 }, async () => {
    while (!isDone) await busy.transact(PATIENT, increment);
  });
  for (let count = 0; count < 3; count++) await other.transact(PATIENT, increment);
  isDone = true;
  await Promise.all(workers);
  assert.equal((await other.transact(PATIENT, increment)).value, await other.committedOffset());
});

test('calls that read two keys in opposite orders do not deadlock', async (t) => {
  const [ledger] = await ledgersOf(t);
  const both = (keys: readonly string[]) =>
    ledger.transact(PATIENT, async (decision) => {
      for (const key of keys) await increment(decision, key);
    });
  await Promise.all(Array.from({ length: 40 }, (_, at) => both(at % 2 === 0 ? ['a', 'b'] : ['b', 'a'])));
  assert.deepEqual((await ledger.state().multiGet(['a', 'b'])).values.map(String), ['40', '40']);
});

test("a function at the head of a key's queue can await other calls for the key, which still honour their signals", async (t) => {
  const [ledger] = await ledgersOf(t);
  const outer = ledger.transact(PATIENT, async (decision) => {
    const value = await increment(decision);
    // The first run conflicts, so the second one is at the head of the queue.
    if (decision.attempt === 0) await ledger.transact(PATIENT, increment);
    if (decision.attempt !== 1) return value;
    const controller = new AbortController();
    const aborted = failureOf(ledger.transact({ ...PATIENT, signal: controller.signal }, increment));
    setImmediate(() => controller.abort());
    assert.deepEqual([(await aborted).code, (await aborted).outcome], ['ABORTED', 'none']);
    const late = await failureOf(
      ledger.transact({ ...PATIENT, deadlineMs: 20 }, (inner) => inner.get('hot').then(() => new Promise(() => {}))),
    );
    assert.equal(late.outcome, 'none');
    return (await ledger.transact(PATIENT, increment)).value;
  });
  assert.equal((await outer).value, 3);
});

test('slow functions that only read a key run concurrently soon after it was written', async (t) => {
  useSteadyTime(t);
  const [ledger] = await ledgersOf(t);
  const count = 30;
  let readers = 0;
  let readersWhenFirstEnded = 0;
  const read = async (decision: Decision): Promise<void> => {
    // The first run loses to the write, and the second one is queued.
    if ((await decision.get('rate')) !== undefined) {
      readers++;
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      readersWhenFirstEnded ||= readers;
    }
    decision.log('converted');
  };
  const write = ledger.transact(PATIENT, (decision) => increment(decision, 'rate'));
  await Promise.all([write, ...Array.from({ length: count }, () => ledger.transact(PATIENT, read))]);
  assert.equal(readersWhenFirstEnded, count);
});

test('a queued call submits in the async context of its caller, which tracers and loggers read', async (t) => {
  const [ledger] = await ledgersOf(t);
  const request = new AsyncLocalStorage<string>();
  const submits: [string, string | undefined][] = [];
  const listener = (event: unknown): void => void submits.push([(event as { type: string }).type, request.getStore()]);
  subscribe('ledgerline:submit', listener);
  t.after(() => unsubscribe('ledgerline:submit', listener));
  const types = ['a', 'b', 'c', 'd', 'e'];
  await Promise.all(types.map((type) => request.run(type, () => ledger.transact({ ...PATIENT, type }, increment))));
  assert.deepEqual(
    submits.sort(),
    types.map((type) => [type, type]),
  );
});

describe('without pipelining', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });

  test('calls on one key are queued', () => checkQueued(ledger, 30));

  test('concurrent functions that write share one read without ReadIndex', async () => {
    await Promise.all(Array.from({ length: 50 }, (_, at) => ledger.transact(PATIENT, (decision) => increment(decision, `k${at}`))));
    assert.deepEqual(
      cluster.node('n1').stored.reads.map(({ at }) => at.kind),
      ['at-least'],
    );
  });

  test('a shared read that is too large fails only the call whose values are', async () => {
    cluster.node('n1').stored.stateScript = ({ query }) =>
      query.kind === 'get-many' && query.keys.some((key) => Buffer.from(key).toString() === 'large')
        ? { kind: 'refused', code: 'TOO_LARGE', outcome: 'none' }
        : undefined;
    const large = failureOf(ledger.transact(PATIENT, (decision) => increment(decision, 'large')));
    assert.equal((await ledger.transact(PATIENT, increment)).value, 1);
    assert.equal((await large).code, 'TOO_LARGE');
  });

  for (const ending of ['returns', 'throws', 'refuses'] as const) {
    test(`a function that ${ending} because of a stale read runs again`, async () => {
      await ledger.submit({ type: 'deposit', deltas: [{ put: 'funds', value: '100' }] });
      cluster.node('n1').stored.stateScript = ({ at }) =>
        at.kind === 'linearizable' ? undefined : { kind: 'values', offset: 0, values: [undefined] };
      const { value } = await ledger.transact({ type: 'check' }, async (decision) => {
        if ((await decision.text('funds')) !== undefined) return 'enough';
        if (ending === 'throws') throw new Error('insufficient funds');
        return ending === 'refuses' ? decision.refuse('insufficient funds') : 'insufficient funds';
      });
      assert.equal(value, 'enough');
    });
  }
});
