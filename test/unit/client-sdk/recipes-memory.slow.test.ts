// Runs each recipe and the example service for many days. No account, open hold or state key may accumulate.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { openPayments } from '../../../client-sdk/examples/payment-service/payments.ts';
import * as remittances from '../../../client-sdk/examples/recipes/between-partitions.ts';
import * as cards from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import * as credit from '../../../client-sdk/examples/recipes/credit-line.ts';
import * as currencies from '../../../client-sdk/examples/recipes/currency-exchange.ts';
import * as delayed from '../../../client-sdk/examples/recipes/delayed-funds.ts';
import * as disputes from '../../../client-sdk/examples/recipes/disputes.ts';
import * as erasure from '../../../client-sdk/examples/recipes/erasure.ts';
import * as escrow from '../../../client-sdk/examples/recipes/escrow.ts';
import * as marketplace from '../../../client-sdk/examples/recipes/marketplace-checkout.ts';
import { bodiesOf } from '../../../client-sdk/examples/recipes/merchant-webhooks.ts';
import * as books from '../../../client-sdk/examples/recipes/month-end-close.ts';
import * as refunds from '../../../client-sdk/examples/recipes/partial-refund.ts';
import * as migration from '../../../client-sdk/examples/recipes/postgres-migration.ts';
import * as prepaid from '../../../client-sdk/examples/recipes/prepaid-credit.ts';
import * as bank from '../../../client-sdk/examples/recipes/reconciliation.ts';
import * as wallets from '../../../client-sdk/examples/recipes/several-wallets.ts';
import * as topUps from '../../../client-sdk/examples/recipes/wallet-top-up.ts';
import { until } from '../../support/processes.ts';
import { funded, SCENARIOS, SET_UP_AT } from '../../support/recipe-scenarios.ts';

const DAY_MS = 24 * 3_600_000;
/** Longer than a hold of the card recipe lasts. */
const DAYS = 10;
const [user, amount] = ['alice', 50n];

type Day = (day: { ledger: Ledgerline; accounts: Accounts; id: string; at: Date }) => Promise<unknown>;

const RECIPES: Readonly<Record<string, Day>> = {
  'between-partitions': async ({ ledger: untyped, id }) => {
    const ledger = untyped as unknown as Ledgerline<typeof remittances.types>;
    const payment = { id, from: user, to: 'carol', fromPartition: 1, toPartition: 2, amount };
    await remittances.send(ledger, payment);
    const consumer = remittances.settle(ledger, memoryStore());
    await until('the payee is paid', async () => (await remittances.statusOf(ledger, payment)) === 'paid');
    await consumer.close();
  },
  'wallet-top-up': async ({ accounts, id }) => {
    await topUps.openWallet(accounts, user);
    assert.equal(await topUps.topUp(accounts, { id, user, amount }), 'credited');
  },
  'card-authorisation': async ({ ledger, accounts, id, at }) => {
    await cards.setDailyLimit(accounts, { id, user, amount });
    assert.equal(await cards.authorise(accounts, { id, user, amount, at, allowsPartial: false }), amount);
    await cards.clear(accounts, { id, user, hold: id, amount, isLast: true });
    assert.equal(await cards.refund(ledger, { id, user, clearing: id, amount: 7n }), 'ok');
  },
  'marketplace-checkout': ({ ledger, id }) =>
    marketplace.checkout(ledger, id, { id, buyer: user, items: [{ seller: 'ann', price: amount }] }),
  'partial-refund': async ({ ledger, id }) => {
    await refunds.pay(ledger, { id, from: user, to: 'shop', amount });
    assert.equal(await refunds.refund(ledger, { id, payment: id, amount: 7n }), 'refunded');
  },
  disputes: async ({ ledger, id }) => {
    await refunds.pay(ledger, { id, from: user, to: 'shop', amount });
    await disputes.winDispute(ledger, { id, payment: id, merchant: 'shop', amount, fee: 1n });
  },
  'several-wallets': async ({ accounts, id }) => {
    await wallets.purchase(accounts, { id, user: 'ann', amount });
    await wallets.refundPurchase(accounts, { id, purchase: id, amount: 7n });
  },
  'delayed-funds': async ({ ledger, accounts, id, at }) => {
    await delayed.sell(ledger, { id, buyer: user, seller: 'ann', amount, availableAt: new Date(at.getTime() + DAY_MS) });
    await delayed.payOut(accounts, { id, seller: 'ann' });
  },
  'prepaid-credit': async ({ ledger, id, at }) => {
    const credit = { id, user: 'ann', amount, expiresAt: new Date(at.getTime() + DAYS * DAY_MS) };
    await prepaid.promote(ledger, { ...credit, amount: 7n });
    await prepaid.reserve(ledger, credit);
    assert.equal(await prepaid.settle(ledger, { id, reservation: id, amount: 9n }), 'ok');
  },
  escrow: async ({ ledger, accounts, id }) => {
    await escrow.fundOrder(ledger, { id, order: id, buyer: user, amount });
    await escrow.payFromOrder(ledger, { id, order: id, seller: 'ann', amount: 7n });
    await escrow.refundOrder(accounts, { id, order: id });
  },
  'currency-exchange': ({ accounts, id, at }) => {
    const amounts = { sell: { currency: 'EUR', amount }, buy: { currency: 'JPY', amount } };
    return currencies.exchange(accounts, { id, user, ...amounts, expiresAt: new Date(at.getTime() + DAY_MS) });
  },
  'credit-line': async ({ accounts, id, at }) => {
    await credit.openCreditLine(accounts, user);
    await credit.setLimit(accounts, { id, user, amount: 500_00n });
    await credit.draw(accounts, { id, user, amount });
    await credit.chargeInterest(accounts, user, new Date(at.getTime() - 1));
    await credit.repay(accounts, { id, user, amount });
  },
  reconciliation: ({ accounts, id, at }) =>
    bank.reconcile(accounts, { since: new Date(SET_UP_AT), until: at }, [{ reference: id, amount }]),
  'merchant-webhooks': async ({ ledger }) => bodiesOf((await ledger.get(2)) ?? assert.fail()),
  'month-end-close': async ({ accounts, id, at }) => {
    await books.postLine(accounts, id, { id, merchant: 'ann', amount, settledAt: at });
    await books.closeMonth(accounts, at, await books.balanceSheet(accounts, at));
  },
  erasure: async ({ ledger, id }) => {
    const keys = { get: async () => new Uint8Array(32), insert: assert.fail, erase: assert.fail };
    assert.equal(await erasure.pay(ledger, keys, { id, person: 'u7', amount, details: id }), 'paid');
  },
  'postgres-migration': async ({ accounts, id }) => {
    await funded({ alice: 10_00n })(accounts);
    await migration.pay(accounts, { key: id, from: user, to: 'bank', amount });
  },
};

/** The number of accounts, open holds and state keys that the days after the first have added. */
async function growthOf(name: string, run: Day): Promise<number> {
  const isSaga = name === 'between-partitions';
  await using testing = await memoryLedger({ partitions: isSaga ? 2 : 1, startTime: SET_UP_AT });
  await using typed = await Ledgerline.connect(testing.url, isSaga ? { types: remittances.types } : {});
  const ledger = typed as unknown as Ledgerline;
  await SCENARIOS[name]?.setUp(testing.ledger.accounts());
  if (isSaga) await funded({ carol: 0n, 'clearing:1': 100_00n })(testing.ledger.accounts({ partition: 2 }));
  let first = 0;
  for (let day = 0; day < DAYS; day++) {
    await testing.clock.advance(DAY_MS);
    await run({ ledger, accounts: ledger.accounts(), id: `day${day}`, at: new Date(testing.clock.now()) });
    if (day === 0) first = await itemCount(ledger);
  }
  return (await itemCount(ledger)) - first;
}

async function itemCount(ledger: Ledgerline): Promise<number> {
  let count = 0;
  for (let partition = 1; partition <= ledger.partitions; partition++) {
    const accounts = ledger.accounts({ partition });
    for await (const _ of ledger.state({ partition }).range({})) count++;
    for await (const { id } of accounts.list()) {
      count++;
      for await (const { from } of accounts.holds(id)) if (from === id) count++;
    }
  }
  return count;
}

for (const name of Object.keys(SCENARIOS)) {
  test(`${name} keeps nothing for a payment or a day`, async () =>
    assert.equal(await growthOf(name, RECIPES[name] ?? assert.fail(name)), 0));
}

test('the example service keeps nothing for a hold, a payment or a refund', async () => {
  const growth = await growthOf('service', async ({ ledger, id }) => {
    const payments = await openPayments(ledger);
    for (const to of ['ann', 'ben']) await payments.deposit(id + to, { to, cents: amount });
    await payments.hold(`hold ${id}`, { from: 'ann', to: 'ben', cents: amount });
    await payments.capture(id, { hold: `hold ${id}` });
    assert.equal(await payments.refund(`refund ${id}`, { payment: id, cents: 7n }), 'refunded');
  });
  assert.equal(growth, 0);
});

test('the check finds a planted account, empty hold and state key for each day', async () => {
  const planted: Day = ({ ledger, id }) =>
    ledger.transact({ type: 'leak.v1', key: id }, (decision) => {
      decision.open({ id, asset: 'EUR/2' }).hold({ id, from: id, to: 'shop', amount: 0n }).put(id, 'paid');
    });
  assert.equal(await growthOf('partial-refund', planted), 3 * (DAYS - 1));
});
