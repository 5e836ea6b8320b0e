// The conformance suite for any ledger that a service can connect to: a real cluster, or the in-memory ledger for its
// tests. Each test uses its own accounts and keys, so that all can share one ledger.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { type CommittedTransaction, Ledgerline, LedgerlineError, type SubmitReceipt } from '@ledgerline/client';
import { cardTests } from './card-suite.ts';
import { followTests } from './follow-suite.ts';
import { grantTests } from './grant-suite.ts';

/** A ledger with at least two partitions. */
export interface LedgerUnderTest {
  readonly url: string;
  /** Runs `submit` in such a way that the response to its transaction may be lost. */
  readonly losingAnswer: (submit: () => Promise<SubmitReceipt>) => Promise<SubmitReceipt>;
  readonly close: () => Promise<void>;
}

type On = (behaviour: string, run: (ledger: Ledgerline, underTest: LedgerUnderTest) => Promise<void>) => void;

/** Registers the tests for one ledger. */
export function ledgerSuite(name: string, open: () => Promise<LedgerUnderTest>): void {
  describe(`ledger: ${name}`, () => {
    let opened: { readonly underTest: LedgerUnderTest; readonly ledger: Ledgerline } | undefined;
    before(async () => {
      const underTest = await open();
      opened = { underTest, ledger: await Ledgerline.connect(underTest.url) };
    });
    after(async () => {
      await opened?.ledger.close();
      await opened?.underTest.close();
    });
    const on: On = (behaviour, run) => {
      test(behaviour, async () => {
        assert.ok(opened !== undefined);
        await run(opened.ledger, opened.underTest);
      });
    };
    submitTests(on);
    readTests(on);
    transactTests(on);
    cardTests(on);
    grantTests(on);
    followTests(on);
  });
}

function submitTests(on: On): void {
  on('sequential submits get consecutive offsets', async (ledger) => {
    const first = await ledger.submit({ type: 'order.v1', data: 'first' });
    const second = await ledger.submit({ type: 'order.v1', data: 'second' });
    assert.equal(second.offset, first.offset + 1);
    assert.deepEqual([first.duplicate, first.durable], [false, true]);
  });

  on('a retry gets the original offset, and different content under the same key is rejected', async (ledger) => {
    const payment = { type: 'pay.v1', key: 'repeat-1', data: '100' };
    const first = await ledger.submit(payment);
    const again = await ledger.submit(payment);
    assert.deepEqual([again.offset, again.duplicate], [first.offset, true]);
    const failure = await failureOf(ledger.submit({ ...payment, data: '200' }));
    assert.deepEqual([failure.code, failure.outcome, failure.offset], ['KEY_REUSED', 'none', first.offset]);
  });

  on('a transaction that has not seen the last write of its lock is rejected', async (ledger) => {
    const write = { type: 'lock.v1', data: '', locks: [{ name: 'conflict/a', mode: 'write' }] } as const;
    const first = await ledger.submit(write);
    const second = await ledger.submit({ ...write, seen: first.offset });
    const failure = await failureOf(ledger.submit({ ...write, seen: first.offset }));
    assert.deepEqual([failure.code, failure.outcome, failure.offset], ['CONFLICT', 'none', second.offset]);
    const other = await ledger.submit({ ...write, seen: first.offset, locks: [{ name: 'conflict/b', mode: 'write' }] });
    assert.equal(other.duplicate, false);
  });

  on('resolve is final: it reports a committed key, and voids an unused one', async (ledger) => {
    const options = { partition: 1 };
    const { offset } = await ledger.submit({ type: 'pay.v1', key: 'settled-1', data: '' });
    assert.deepEqual(await ledger.resolve('settled-1', options), { kind: 'committed', offset });
    assert.deepEqual(await ledger.resolve('settled-2', options), { kind: 'void' });
    const failure = await failureOf(ledger.submit({ type: 'pay.v1', key: 'settled-2', data: '' }));
    assert.deepEqual([failure.code, failure.outcome], ['VOID', 'none']);
  });

  on('a transaction whose response is lost commits once, and its call gets the offset', async (ledger, { losingAnswer }) => {
    const start = await ledger.submit({ type: 'before.v1', data: '' });
    const receipt = await losingAnswer(() => ledger.submit({ type: 'pay.v1', key: 'lost-1', data: '' }));
    const named = (await tailOf(ledger, start)).filter(({ key }) => 'named' in key && text(key.named) === 'lost-1');
    assert.deepEqual(
      named.map(({ offset }) => offset),
      [receipt.offset],
    );
  });
}

function readTests(on: On): void {
  on('a tail resumes after a cursor without gaps or duplicates', async (ledger) => {
    const start = await ledger.submit({ type: 'tail.v1', data: '0' });
    for (const data of ['1', '2', '3']) await ledger.submit({ type: 'tail.v1', data });
    const read = await tailOf(ledger, start);
    assert.deepEqual(
      read.map(({ data }) => text(data)),
      ['1', '2', '3'],
    );
    const rest = await tailOf(ledger, read[0] ?? start);
    assert.deepEqual(
      rest.map(({ data }) => text(data)),
      ['2', '3'],
    );
  });

  on('a cursor from a different history is rejected', async (ledger) => {
    const { place = '' } = await ledger.submit({ type: 'tail.v1', data: '' });
    const digit = place.endsWith('0') ? '1' : '0';
    const failure = await failureOf(firstOf(ledger.tail({ after: place.slice(0, -1) + digit })));
    assert.equal(failure.code, 'OTHER_HISTORY');
  });

  on('the state reflects the puts and deletes of its own partition', async (ledger) => {
    await ledger.submit({
      type: 'put.v1',
      deltas: [
        { put: 'state/a', value: '1' },
        { put: 'state/b', value: '2' },
      ],
    });
    const { offset } = await ledger.submit({ type: 'put.v1', deltas: [{ put: 'state/b', value: '3' }, { delete: 'state/a' }] });
    const found = new Map<string, string>();
    for await (const { key, value } of ledger.state().range({ prefix: 'state/' })) found.set(text(key), text(value));
    assert.deepEqual([...found], [['state/b', '3']]);
    const read = await ledger.state().get('state/b', { at: offset });
    assert.ok(read.offset >= offset);
    assert.equal((await ledger.state({ partition: 2 }).get('state/b')).value, undefined);
  });
}

function transactTests(on: On): void {
  on('a transaction function runs again after a concurrent write', async (ledger, { url }) => {
    await ledger.submit({ type: 'open.v1', deltas: [{ put: 'race/alice', value: '100' }] });
    const rival = await Ledgerline.connect(url);
    const withdraw = async (client: Ledgerline, first: () => Promise<unknown>) =>
      client.transact({ type: 'withdraw.v1' }, async (decision) => {
        const balance = BigInt((await decision.text('race/alice')) ?? 0);
        if (decision.attempt === 0) await first();
        if (balance < 60n) return 'declined';
        decision.put('race/alice', `${balance - 60n}`);
        return 'paid';
      });
    const { value } = await withdraw(ledger, async () => {
      assert.equal((await withdraw(rival, async () => undefined)).value, 'paid');
    });
    await rival.close();
    assert.equal(value, 'declined');
    assert.equal(text((await ledger.state().get('race/alice')).value), '40');
  });

  on('a request has the same result, however often it is retried', async (ledger) => {
    let decisions = 0;
    const decide = () => ledger.transact({ type: 'answer.v1', key: 'answer-1' }, () => ++decisions);
    assert.equal((await decide()).value, 1);
    assert.equal((await decide()).value, 1);
  });
}

/** All transactions that have committed after this one. */
async function tailOf(ledger: Ledgerline, { place }: { readonly place?: string | undefined }): Promise<CommittedTransaction[]> {
  assert.ok(place !== undefined);
  const read: CommittedTransaction[] = [];
  for await (const transaction of ledger.tail({ after: place, to: await ledger.committedOffset() })) read.push(transaction);
  return read;
}

async function firstOf<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  for await (const item of items) return item;
  return undefined;
}

async function failureOf(promise: Promise<unknown>): Promise<LedgerlineError> {
  const error: unknown = await promise.then(
    () => undefined,
    (cause: unknown) => cause,
  );
  assert.ok(LedgerlineError.is(error), `rejected with a LedgerlineError, not ${error}`);
  return error;
}

function text(bytes: string | Uint8Array | undefined): string {
  return Buffer.from(bytes ?? '').toString();
}
