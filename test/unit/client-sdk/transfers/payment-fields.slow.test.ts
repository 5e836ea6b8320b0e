// Extra fields and routes of payments, against a real node, and on the payments of a client that ignored them.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import type { Ledgerline, Post, RetryInput, TransfersOptions } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { transactionId } from '#client-sdk/dist/src/read/committed-transaction.js';
import { LedgerTransfers } from '#client-sdk/dist/src/transfers/transfers.js';
import { until } from '../../../support/processes.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { readFixtureJson } from '../../../support/stored-requests.ts';

interface Extra {
  readonly currency?: string;
  readonly [field: string]: unknown;
}

const PAYOUT = { key: 'payout-1', from: 'alice', to: 'carol', amount: '100' };

const post =
  (sign: bigint): Post<Extra> =>
  async (decision, { account, amount, currency = 'EUR' }) => {
    const key = `${account}/${currency}`;
    decision.put(key, `${BigInt((await decision.text(key)) ?? 0) + sign * BigInt(amount)}`);
    return account !== 'closed';
  };
const POSTS = { debit: post(-1n), credit: post(1n) };
const FAILING = { ...POSTS, credit: () => Promise.reject(new Error('the instance stops before the credit')), onStuck: () => undefined };

async function open(context: TestContext) {
  const testing = await memoryLedger({ partitions: 3 });
  context.after(() => testing.close());
  return testing;
}

/** Every state key as `partition:key`. */
async function stateOf(ledger: Ledgerline): Promise<Record<string, string>> {
  const state: Record<string, string> = {};
  for (const partition of [1, 2, 3])
    for await (const { key, value } of ledger.state({ partition }).range())
      state[`${partition}:${Buffer.from(key)}`] = `${Buffer.from(value)}`;
  return state;
}

function paid(ledger: Ledgerline, currency: string, routes = { from: 'alice', to: 'carol' }): Record<string, string> {
  return {
    [`${ledger.partitionOf(routes.from)}:alice/${currency}`]: '-100',
    [`${ledger.partitionOf(routes.to)}:carol/${currency}`]: '100',
  };
}

/** Starts an instance that scans often, and waits until no payment is pending. */
async function recover(ledger: Ledgerline, options: TransfersOptions<Extra>): Promise<void> {
  await using _ = new LedgerTransfers(ledger, options as TransfersOptions, { deadlineMs: 10_000, scanMs: 5 });
  await until('no payment is pending', async () => !Object.keys(await stateOf(ledger)).some((key) => key.includes('ledgerline/')));
}

test('extra fields reach debit and credit, and are part of the request', async (context) => {
  const { ledger } = await open(context);
  await using transfers = ledger.transfers<Extra>({ ...POSTS, name: 'payouts' });
  const payout = { ...PAYOUT, currency: 'USD', name: 'March' };
  assert.equal(await transfers.pay(payout), 'paid');
  assert.equal(await transfers.pay({ ...payout, unset: undefined }), 'paid');
  for (const other of [{ ...payout, currency: 'GBP' }, { ...payout, name: 'April' }, PAYOUT])
    assert.equal((await failureOf(transfers.pay(other))).code, 'KEY_REUSED');
  assert.deepEqual(await stateOf(ledger), paid(ledger, 'USD'));
});

test('a retry that adds a field to a payment without any is another request', async (context) => {
  const { ledger } = await open(context);
  await using transfers = ledger.transfers<Extra>(POSTS);
  assert.equal(await transfers.pay(PAYOUT), 'paid');
  assert.equal((await failureOf(transfers.pay({ ...PAYOUT, currency: 'USD' }))).code, 'KEY_REUSED');
});

test('a refund has the extra fields and the route of its debit', async (context) => {
  const { ledger } = await open(context);
  await using transfers = ledger.transfers<Extra>(POSTS);
  assert.equal(await transfers.pay({ ...PAYOUT, to: 'closed', fromRoute: 'eu', currency: 'USD' }), 'returned');
  assert.deepEqual(await stateOf(ledger), { [`${ledger.partitionOf('eu')}:alice/USD`]: '0' });
});

test('another instance completes a pending payment with its fields and routes', async (context) => {
  const { ledger } = await open(context);
  const elsewhere = (account: string): string =>
    ['eu', 'us', 'asia', 'africa'].find((route) => ledger.partitionOf(route) !== ledger.partitionOf(account)) ?? assert.fail();
  const routes = { from: elsewhere('alice'), to: elsewhere('carol') };
  const payout = { ...PAYOUT, currency: 'USD', fee: 2n ** 70n, fromRoute: routes.from, toRoute: routes.to };
  const first = ledger.transfers<Extra>(FAILING);
  assert.equal(await first.pay(payout), 'under way');
  await first.close();
  assert.ok(!Object.keys(await stateOf(ledger)).some((key) => key.includes('ledgerline/transfer/')), 'a 0.1 instance cannot see it');

  const credited: unknown[] = [];
  await recover(ledger, { ...POSTS, credit: (decision, posting) => credited.push(posting) > 0 && POSTS.credit(decision, posting) });
  assert.deepEqual(credited.at(-1), { ...payout, account: 'carol', isReturn: false });
  assert.deepEqual(await stateOf(ledger), paid(ledger, 'USD', routes));
});

test('a field that cannot be stored is omitted with a warning', async (context) => {
  const { ledger } = await open(context);
  await using transfers = ledger.transfers<Extra>(POSTS);
  const warning = once(process, 'warning');
  assert.equal(await transfers.pay({ ...PAYOUT, createdAt: new Date(0) }), 'paid');
  assert.match(String(await warning), /the field `createdAt` is not stored/);
  assert.equal(await transfers.pay({ ...PAYOUT, createdAt: new Date(1) }), 'paid');
  assert.match((await failureOf(transfers.pay({ ...PAYOUT, toRoute: '' }))).message, /^toRoute: expected/);
});

test('payments of 0.1.0 match their retries, and complete without the fields that it dropped', async (context) => {
  const { ledger } = await open(context);
  const payout = { ...PAYOUT, currency: 'USD' };
  const declined = { ...payout, key: 'payout-2', from: 'closed' };
  // That version has debited the first payment, and declined the second.
  for (const logged of await readFixtureJson<RetryInput[]>('test/fixtures/release-3da0ee5/sagas.json')) await ledger.submit(logged);

  await using transfers = ledger.transfers<Extra>(POSTS);
  assert.deepEqual([await transfers.pay(payout), await transfers.pay(payout), await transfers.pay(declined)], ['paid', 'paid', 'declined']);
  assert.equal((await failureOf(transfers.pay({ ...payout, amount: '101' }))).code, 'KEY_REUSED');
  assert.deepEqual(await stateOf(ledger), paid(ledger, 'EUR'));
});

test('after a restore that lost the debit, a credit that was made without the extra fields completes the payment', async (context) => {
  const { ledger } = await open(context);
  const id = transactionId({ named: PAYOUT.key, partition: ledger.partitionOf('alice') });
  const credit = { type: 'transfer.credit', route: 'carol', key: `credit-${id}`, request: PAYOUT };
  await ledger.transact(credit, (decision) => void decision.put('carol/EUR', '100'));
  await using transfers = ledger.transfers<Extra>(POSTS);
  assert.equal(await transfers.pay({ ...PAYOUT, reference: 'March' }), 'paid');
  assert.deepEqual(await stateOf(ledger), paid(ledger, 'EUR'));
});

test('decision.refuse in debit or credit has the effect of returning false, even if it is caught', async (context) => {
  const { ledger } = await open(context);
  const refusing: Post<Extra> = (decision, posting) =>
    posting.isReturn ? POSTS.credit(decision, posting) : decision.put(posting.account, '1').refuse('no');
  const catching: Post<Extra> = async (decision, posting) => (async () => refusing(decision, posting))().catch(() => true);
  for (const [name, post] of Object.entries({ refusing, catching })) {
    await using declining = ledger.transfers<Extra>({ ...POSTS, debit: post });
    assert.equal(await declining.pay({ ...PAYOUT, key: `debit ${name}` }), 'declined');
    await using returning = ledger.transfers<Extra>({ ...POSTS, name, credit: post });
    assert.equal(await returning.pay({ ...PAYOUT, key: `credit ${name}` }), 'returned');
  }
  assert.deepEqual(Object.values(await stateOf(ledger)), ['0']);
});
