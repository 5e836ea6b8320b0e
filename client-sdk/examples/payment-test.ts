// Tests a service without a cluster: on an in-memory ledger, with concurrent commits and lost responses.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Accounts, LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';

const ACCOUNTS = [
  { id: 'alice', asset: 'EUR/2', min: -100n }, // may spend 100 cents
  { id: 'shop', asset: 'EUR/2' },
];

/** The code under test. It pays an invoice once, if there are enough funds. */
async function pay(accounts: Accounts, invoice: string, cents: bigint): Promise<string> {
  try {
    await accounts.transfer({ key: invoice, from: 'alice', to: 'shop', amount: cents });
    return 'paid';
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'DECLINED') return 'declined';
    throw error;
  }
}

test('two concurrent payments do not spend the same money', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(ACCOUNTS);
  const concurrent = testing.beforeNextCommit(async () => assert.equal(await pay(accounts, 'invoice-2', 80n), 'paid'));
  assert.equal(await pay(accounts, 'invoice-1', 80n), 'declined');
  await concurrent;
});

test('a payment whose response was lost is paid once', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(ACCOUNTS);
  testing.dropNextResponse();
  assert.equal(await pay(accounts, 'invoice-1', 40n), 'paid');
  assert.equal(await pay(accounts, 'invoice-1', 40n), 'paid');
  assert.equal((await accounts.get('shop'))?.balance, 40n);
});
