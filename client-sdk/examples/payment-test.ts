// How a team tests its payments without a cluster: against a ledger in memory, with rivals and lost answers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';

/** A part of the service. It pays an invoice once, if there is enough money. */
async function pay(ledger: Ledgerline, invoice: string, cents: bigint): Promise<string> {
  const { value } = await ledger.transact({ type: 'pay.v1', key: invoice }, async (decision) => {
    const balance = BigInt((await decision.text('alice')) ?? 0);
    if (balance < cents) decision.refuse('declined');
    decision.put('alice', `${balance - cents}`);
    return 'paid';
  });
  return value;
}

test('two payments at once do not spend the same money', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await ledger.submit({ type: 'open.v1', deltas: [{ put: 'alice', value: '100' }] });
  const rival = testing.beforeNextCommit(async () => assert.equal(await pay(ledger, 'invoice-2', 80n), 'paid'));
  assert.equal(await pay(ledger, 'invoice-1', 80n), 'declined');
  await rival;
});

test('a payment whose answer was lost is paid once', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await ledger.submit({ type: 'open.v1', deltas: [{ put: 'alice', value: '100' }] });
  testing.loseNextAnswer();
  assert.equal(await pay(ledger, 'invoice-1', 80n), 'paid');
  assert.equal(await pay(ledger, 'invoice-1', 80n), 'paid');
  const { value: balance } = await ledger.state().get('alice');
  assert.equal(Buffer.from(balance ?? '').toString(), '20');
});
