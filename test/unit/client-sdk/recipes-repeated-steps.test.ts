// A recipe with several steps finishes when it is retried under an id whose repetition the SDK reports as KEY_REUSED.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { authorise, cancel, chargeBack, clear, refund, setDailyLimit } from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { refundSale, sell } from '../../../client-sdk/examples/recipes/delayed-funds.ts';
import { winDispute } from '../../../client-sdk/examples/recipes/disputes.ts';
import { checkout } from '../../../client-sdk/examples/recipes/marketplace-checkout.ts';
import { postLine } from '../../../client-sdk/examples/recipes/month-end-close.ts';
import { pay, refund as refundPayment } from '../../../client-sdk/examples/recipes/partial-refund.ts';
import { topUp } from '../../../client-sdk/examples/recipes/wallet-top-up.ts';

const id = 'customer-null';
const DAY_MS = 24 * 3_600_000;
const ACCOUNTS = 'bank provider to-return wallets:a sellers:s merchants:m payouts fees suspense network:other shop tax'.split(' ');

async function openLedger(context: TestContext) {
  const testing = await memoryLedger({ startTime: Date.UTC(2026, 0, 15, 12) });
  context.after(() => testing.close());
  const { ledger, clock } = testing;
  const accounts = ledger.accounts();
  await accounts.open(ACCOUNTS.map((id) => ({ id, asset: 'EUR/2', min: null })));
  /** The second call must return the same, and write nothing. */
  const twice = async (call: () => Promise<unknown>, expected?: unknown) => {
    assert.deepEqual(await call(), expected, String(call));
    const offset = await ledger.committedOffset();
    assert.deepEqual([await call(), await ledger.committedOffset()], [expected, offset], String(call));
  };
  return { ledger, accounts, clock, twice, at: new Date(clock.now()) };
}

test('top-ups, settlement lines, refunds of sales and disputes', async (context) => {
  const { ledger, accounts, clock, twice, at } = await openLedger(context);
  await twice(() => topUp(accounts, { id, user: 'a', amount: 5n }), 'credited');
  await twice(() => topUp(accounts, { id: `${id}-2`, user: 'absent', amount: 5n }), 'to be returned');
  await twice(() => postLine(accounts, 'f', { id, merchant: 'absent', amount: 5n, settledAt: at }), { account: 'suspense', isLate: false });
  await pay(ledger, { id, from: 'wallets:a', to: 'merchants:m', amount: 100n });
  await twice(() => winDispute(ledger, { id, payment: id, merchant: 'merchants:m', amount: 100n, fee: 1n }));
  await accounts.transfer({ key: 'funds', from: 'bank', to: 'sellers:s', amount: 9n });
  for (const sale of ['held', 'expired'])
    await sell(ledger, { id: sale, buyer: 'a', seller: 's', amount: 5n, availableAt: new Date(+at + DAY_MS) });
  await twice(() => refundSale(ledger, { id, sale: 'held' }));
  await clock.advance(2 * DAY_MS);
  await twice(() => refundSale(ledger, { id: `${id}-2`, sale: 'expired' }));
});

test('the messages of a card network', async (context) => {
  const { ledger, accounts, twice, at } = await openLedger(context);
  const debit = { id, user: 'a', amount: 5n };
  await twice(() => setDailyLimit(accounts, debit));
  await twice(() => authorise(accounts, { ...debit, at, allowsPartial: false }), 5n);
  await twice(() => clear(accounts, { ...debit, amount: 2n, hold: id, isLast: false }), 'ok');
  await twice(() => cancel(ledger, id), 'ok');
  await twice(() => clear(accounts, { ...debit, id: `${id}-2`, hold: 'absent', isLast: true }), 'ok');
  await twice(() => refund(ledger, { ...debit, amount: 1n, clearing: id }), 'ok');
  await twice(() => chargeBack(accounts, { ...debit, user: 'absent' }), 'in suspense');
});

test('a checkout, and a payment with its refund', async (context) => {
  const { ledger, twice } = await openLedger(context);
  await twice(() => checkout(ledger, id, { id: 'o1', buyer: 'a', items: [{ seller: 's', price: 100n }] }), 'paid');
  await twice(() => pay(ledger, { id, from: 'bank', to: 'shop', amount: 100n }));
  await twice(() => refundPayment(ledger, { id, payment: id, amount: 40n }), 'refunded');
});

test('an id that is only an absent value is still reported, because it may be another charge', async (context) => {
  const { accounts } = await openLedger(context);
  const charge = { id: String(null), user: 'a', amount: 5n };
  await topUp(accounts, charge);
  await assert.rejects(topUp(accounts, charge), { code: 'KEY_REUSED', duplicate: true });
});
