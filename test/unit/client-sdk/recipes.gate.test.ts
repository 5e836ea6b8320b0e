// Runs the code of docs/recipes on a ledger in memory: the worked example of each page, then retries and races.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { type AccountOpen, Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import {
  adjust,
  authorise,
  cancel,
  chargeBack,
  clear,
  close,
  setDailyLimit,
} from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { chargeInterest, draw, openCreditLine, repay, returnExcess, setLimit } from '../../../client-sdk/examples/recipes/credit-line.ts';
import { convert, exchange, type Quote } from '../../../client-sdk/examples/recipes/currency-exchange.ts';
import { payOut, refundSale, sell } from '../../../client-sdk/examples/recipes/delayed-funds.ts';
import { openDispute, winDispute } from '../../../client-sdk/examples/recipes/disputes.ts';
import { checkout } from '../../../client-sdk/examples/recipes/marketplace-checkout.ts';
import { balanceSheet, closeMonth, postLine } from '../../../client-sdk/examples/recipes/month-end-close.ts';
import { pay, refund } from '../../../client-sdk/examples/recipes/partial-refund.ts';
import { expectedAtBank, owedToCustomers, reconcile } from '../../../client-sdk/examples/recipes/reconciliation.ts';
import { purchase, refundPurchase } from '../../../client-sdk/examples/recipes/several-wallets.ts';
import { openWallet, setUp, topUp } from '../../../client-sdk/examples/recipes/wallet-top-up.ts';

const ROOT = join(import.meta.dirname, '../../../..');
const DAY_MS = 24 * 3_600_000;

/** A ledger with these accounts and balances. Ids that end in JPY hold yen, and all others euros. */
async function ledgerWith(context: TestContext, funds: Record<string, bigint>, options: { startTime?: number } = {}) {
  const testing = await memoryLedger(options);
  context.after(() => testing.close());
  const { ledger } = testing;
  const accounts = ledger.accounts();
  for (const [id, amount] of Object.entries(funds)) {
    const source: AccountOpen = id.endsWith('JPY')
      ? { id: 'bank:JPY', asset: 'JPY/0', min: null }
      : { id: 'bank', asset: 'EUR/2', min: null };
    await accounts.open([source, { id, asset: source.asset }]);
    if (amount > 0n) await accounts.transfer({ key: `fund ${id}`, from: source.id, to: id, amount });
  }
  const balances = async (...ids: string[]) => (await accounts.get(ids)).map((account) => account?.balance);
  /** Advances the clock, and returns a time after every earlier transaction and before every later one. */
  const nextDay = async (): Promise<Date> => {
    await testing.clock.advance(DAY_MS);
    return new Date(testing.clock.now() - DAY_MS / 2);
  };
  return { testing, ledger, accounts, balances, nextDay };
}

const concurrently = <T>(count: number, call: (at: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, at) => call(at)));

test('each recipe page shows verbatim parts of its example, links to it, and is in the index', () => {
  const unindented = (code: string) => code.replace(/^ +/gm, '');
  const index = readFileSync(join(ROOT, 'docs/recipes/README.md'), 'utf8');
  const pages = readdirSync(join(ROOT, 'docs/recipes')).filter((page) => page !== 'README.md');
  for (const page of pages) {
    assert.ok(index.includes(`](${page})`), page);
    const markdown = readFileSync(join(ROOT, 'docs/recipes', page), 'utf8');
    const path = `client-sdk/examples/recipes/${page.replace(/md$/, 'ts')}`;
    assert.ok(markdown.includes(`](../../${path})`), `${page} links to ${path}`);
    assert.ok(markdown.includes(`](../../${path.replace(/ts$/, 'http')})`), `${page} links to its HTTP requests`);
    const example = readFileSync(join(ROOT, path), 'utf8');
    const blocks = [...markdown.matchAll(/^```ts(\n.+?)^```$/gms)];
    assert.notEqual(blocks.length, 0, `${page} shows code`);
    for (const [, code = ''] of blocks) assert.ok(unindented(example).includes(unindented(code)), `${path} contains:${code}`);
  }
});

describe('recipe: wallet top-up', () => {
  test('a charge is credited or returned once, however often it is delivered', async (context) => {
    const { testing, accounts, balances } = await ledgerWith(context, {});
    await setUp(accounts);
    await openWallet(accounts, 'alice');
    const [first, second] = [
      { id: 'ch_1', user: 'alice', amount: 100_00n },
      { id: 'ch_2', user: 'alice', amount: 80_00n },
    ];
    testing.dropNextResponse();
    assert.deepEqual(await concurrently(5, () => topUp(accounts, first)), Array(5).fill('credited'));
    assert.deepEqual(await concurrently(5, () => topUp(accounts, second)), Array(5).fill('to be returned'));
    assert.deepEqual(await balances('provider', 'wallets:alice', 'to-return'), [-180_00n, 100_00n, 80_00n]);

    await accounts.transfer({ key: 'make room', from: 'wallets:alice', to: 'provider', amount: 100_00n });
    assert.equal(await topUp(accounts, second), 'to be returned');
    assert.equal(await topUp(accounts, { id: 'ch_3', user: 'unknown', amount: 1_00n }), 'to be returned');
    await assert.rejects(topUp(accounts, { ...first, amount: 1n }), { code: 'KEY_REUSED' });
    assert.deepEqual(await balances('wallets:alice', 'to-return'), [0n, 81_00n]);
  });
});

describe('recipe: card authorisation', () => {
  /** Alice has 100.00, and a daily limit of 80.00. */
  async function card(context: TestContext) {
    const world = await ledgerWith(
      context,
      { 'wallets:alice': 100_00n, 'network:other': 0n, suspense: 0n },
      { startTime: Date.UTC(2026, 1, 2, 12) },
    );
    const { testing, accounts } = world;
    const at = new Date(testing.clock.now());
    await setDailyLimit(accounts, { id: 'l1', user: 'alice', amount: 80_00n });
    const message = { user: 'alice', at, allowsPartial: false };
    /** The last three columns of the page's table. */
    const row = async () => {
      const wallet = await accounts.get('wallets:alice');
      return [wallet?.balance, wallet?.available, wallet?.budgetUsed?.day];
    };
    return {
      ...world,
      message,
      row,
      authorised: (id: string, amount: bigint, changes = {}) => authorise(accounts, { id, amount, ...message, ...changes }),
      cleared: (id: string, hold: string, amount: bigint, changes = {}) =>
        clear(accounts, { id, user: 'alice', hold, amount, isLast: true, ...changes }),
    };
  }

  test('the events of the page have the results of its table, and no retry changes them', async (context) => {
    const { testing, ledger, accounts, authorised, cleared, row } = await card(context);
    const retries: (() => Promise<void>)[] = [];
    const step = async (call: () => Promise<unknown>) => {
      const [result, concurrent] = await concurrently(2, call);
      assert.equal(concurrent, result);
      retries.push(async () => assert.equal(await call(), result));
      return [result, ...(await row())];
    };
    assert.deepEqual(await step(() => authorised('a1', 40_00n)), [40_00n, 100_00n, 60_00n, 40_00n]);
    assert.deepEqual(await step(() => adjust(accounts, { id: 'i1', hold: 'a1', by: 10_00n })), ['ok', 100_00n, 50_00n, 50_00n]);
    assert.deepEqual(await step(() => cleared('c1', 'a1', 55_00n)), ['ok', 45_00n, 45_00n, 55_00n]);
    assert.deepEqual(await step(() => authorised('a2', 30_00n)), ['BUDGET_EXCEEDED', 45_00n, 45_00n, 55_00n]);
    assert.deepEqual(await step(() => authorised('a3', 30_00n, { allowsPartial: true })), [25_00n, 45_00n, 20_00n, 80_00n]);
    await testing.clock.advance(7 * DAY_MS);
    assert.deepEqual(await row(), [45_00n, 45_00n, 0n]);
    for (const hold of ['a2', 'a3']) assert.deepEqual(await step(() => cancel(ledger, hold)), ['ok', 45_00n, 45_00n, 0n]);
    assert.deepEqual(await step(() => cleared('c2', 'a3', 25_00n)), ['ok', 20_00n, 20_00n, 25_00n]);
    await accounts.update({ key: 'freeze', id: 'wallets:alice', status: 'frozen' });
    assert.deepEqual(await step(() => chargeBack(accounts, { id: 'b1', user: 'alice', amount: 30_00n })), ['ok', -10_00n, -10_00n, 25_00n]);
    assert.deepEqual(await step(() => close(ledger, { id: 'x1', user: 'alice' })), ['CONDITION_FAILED', -10_00n, -10_00n, 25_00n]);
    assert.equal((await accounts.get('wallets:alice'))?.status, 'frozen');
    await accounts.transfer({ key: 'deposit', from: 'bank', to: 'wallets:alice', amount: 10_00n });
    assert.deepEqual(await step(() => close(ledger, { id: 'x2', user: 'alice' })), ['ok', 0n, 0n, 25_00n]);
    for (const retry of retries) await retry();
    assert.deepEqual([await row(), (await accounts.get('wallets:alice'))?.status], [[0n, 0n, 25_00n], 'closed']);
  });

  test('the daily limit counts what is held or cleared on its day', async (context) => {
    const { testing, ledger, accounts, authorised, cleared, row } = await card(context);
    const approvals = await concurrently(4, (at) => authorised(`a${at}`, 30_00n, { allowsPartial: true }));
    assert.deepEqual(approvals.map(String).sort(), ['2000', '3000', '3000', 'BUDGET_EXCEEDED']);
    await concurrently(4, (at) => cancel(ledger, `a${at}`));
    assert.equal(await authorised('full', 80_00n), 80_00n);
    assert.equal(await adjust(accounts, { id: 'up', hold: 'full', by: 1n }), 'BUDGET_EXCEEDED');
    await setDailyLimit(accounts, { id: 'l2', user: 'alice', amount: 82_00n });
    assert.equal(await authorised('raised', 5_00n, { allowsPartial: true }), 2_00n);
    assert.equal(await adjust(accounts, { id: 'down', hold: 'full', by: -5_00n }), 'ok');
    assert.deepEqual(await row(), [100_00n, 23_00n, 77_00n]);
    assert.equal(await cleared('c1', 'full', 85_00n), 'ok');
    assert.deepEqual(await row(), [15_00n, 13_00n, 87_00n]);
    await testing.clock.advance(DAY_MS);
    assert.equal(await authorised('tomorrow', 30_00n, { allowsPartial: true }), 13_00n);
    assert.deepEqual([await authorised('full', 80_00n), await row()], [80_00n, [15_00n, 0n, 13_00n]]);
    await assert.rejects(authorised('full', 1n), { code: 'KEY_REUSED' });
  });

  test('a cancellation leaves nothing reserved, even if it overtakes its authorisation', async (context) => {
    const { ledger, authorised, row } = await card(context);
    assert.equal(await cancel(ledger, 'late'), 'ok');
    assert.equal(await authorised('late', 10_00n), 'CANCELLED');
    await concurrently(5, (at) => Promise.all([authorised(`${at}`, 10_00n), cancel(ledger, `${at}`)]));
    assert.deepEqual(await row(), [100_00n, 100_00n, 0n]);
  });

  test('every clearing is posted once, whatever became of its hold', async (context) => {
    const { testing, ledger, authorised, cleared, balances, row } = await card(context);
    for (const id of ['a1', 'a2']) await authorised(id, 10_00n);
    const rival = testing.beforeNextCommit(async () => assert.equal(await cancel(ledger, 'a1'), 'ok'));
    assert.equal(await cleared('cancelled', 'a1', 10_00n), 'ok');
    await rival;
    assert.equal(await cleared('part', 'a2', 4_00n, { isLast: false }), 'ok');
    assert.deepEqual(await row(), [86_00n, 80_00n, 20_00n]);
    assert.deepEqual([await cleared('rest', 'a2', 5_00n), await cancel(ledger, 'a2')], ['ok', 'HOLD_CAPTURED']);
    const results = await concurrently(2, async () => [
      await cleared('second', 'a1', 1_00n),
      await cleared('overtaken', 'a2', 2_00n, { isLast: false }),
      await cleared('offline', 'none', 4_00n),
    ]);
    assert.deepEqual(results.flat(), Array(6).fill('ok'));
    assert.deepEqual([await row(), await balances('network:other')], [[74_00n, 74_00n, 19_00n], [26_00n]]);
  });

  test('a wallet with an open hold is not closed, and a clearing after the close goes to suspense once', async (context) => {
    const { ledger, accounts, authorised, cleared, balances } = await card(context);
    await authorised('a1', 10_00n);
    await chargeBack(accounts, { id: 'b1', user: 'alice', amount: 100_00n });
    assert.equal(await close(ledger, { id: 'x1', user: 'alice' }), 'CONDITION_FAILED');
    await cancel(ledger, 'a1');
    assert.equal(await close(ledger, { id: 'x2', user: 'alice' }), 'ok');
    await accounts.update({ key: 'close', id: 'suspense', status: 'closed' });
    await assert.rejects(cleared('c1', 'a1', 10_00n), { reason: 'ACCOUNT_CLOSED' });
    for (const id of ['suspense', 'wallets:alice']) await accounts.update({ key: `reopen ${id}`, id, status: 'open' });
    assert.deepEqual(await concurrently(2, () => cleared('c1', 'a1', 10_00n)), ['in suspense', 'in suspense']);
    assert.deepEqual(await balances('wallets:alice', 'suspense'), [0n, -10_00n]);
  });

  test('a writer can authorise, adjust and cancel, but not clear, charge back, close or change the limit', async (context) => {
    const { testing, message } = await card(context);
    await using ledger = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'cards', role: 'writer' } });
    const accounts = ledger.accounts();
    const debit = { id: 'a1', user: 'alice', amount: 10_00n };
    assert.equal(await authorise(accounts, { ...message, ...debit }), 10_00n);
    assert.deepEqual([await adjust(accounts, { id: 'i1', hold: 'a1', by: 1n }), await cancel(ledger, 'a1')], ['ok', 'ok']);
    await assert.rejects(clear(accounts, { ...debit, hold: 'a1', isLast: true }), { code: 'FORBIDDEN' });
    await assert.rejects(chargeBack(accounts, debit), { code: 'FORBIDDEN' });
    await assert.rejects(close(ledger, debit), { code: 'FORBIDDEN' });
    await assert.rejects(setDailyLimit(accounts, debit), { code: 'FORBIDDEN' });
  });
});

describe('recipe: marketplace checkout', () => {
  const others = { 'sellers:ann': 0n, 'sellers:ben': 0n, tax: 0n, fees: 0n };
  const items = [
    { seller: 'ann', price: 20_00n },
    { seller: 'ben', price: 9_99n },
  ];
  const order = { id: 'o1', buyer: 'alice', items };

  test('an order is paid once, under retries and concurrent attempts', async (context) => {
    const { testing, ledger, balances } = await ledgerWith(context, { 'wallets:alice': 100_00n, ...others });
    const rival = testing.beforeNextCommit(async () => assert.equal(await checkout(ledger, 'second', order), 'paid'));
    assert.equal(await checkout(ledger, 'first', order), 'already paid');
    await rival;
    assert.deepEqual(await concurrently(3, () => checkout(ledger, 'second', order)), ['paid', 'paid', 'paid']);
    assert.deepEqual(await balances('wallets:alice', ...Object.keys(others)), [100_00n - 35_69n, 18_00n, 8_99n, 5_70n, 3_00n]);
  });

  test('an overdrawn and frozen seller does not block an order', async (context) => {
    const { ledger, accounts, balances } = await ledgerWith(context, { 'wallets:alice': 100_00n, ...others });
    await accounts.transfer({ key: 'chargeback', from: 'sellers:ann', to: 'bank', amount: 50_00n, force: true });
    await accounts.update({ key: 'freeze', id: 'sellers:ann', status: 'frozen' });
    assert.deepEqual([await checkout(ledger, 't1', order), await balances('sellers:ann')], ['paid', [-32_00n]]);
    for (const other of [{ id: 'o2' }, { items: items.slice(1) }])
      await assert.rejects(checkout(ledger, 't1', { ...order, ...other }), { code: 'KEY_REUSED' });
  });

  test('a decline leaves no leg and no record, and a new attempt can pay', async (context) => {
    const { ledger, accounts, balances } = await ledgerWith(context, { 'wallets:alice': 35_68n, ...others });
    const declined = { code: 'DECLINED', reason: 'INSUFFICIENT_FUNDS', account: 'wallets:alice' };
    await assert.rejects(checkout(ledger, 'first', order), declined);
    assert.deepEqual(await balances('wallets:alice', ...Object.keys(others)), [35_68n, 0n, 0n, 0n, 0n]);
    assert.equal(await accounts.getHold('checkout:order:o1'), undefined);
    await accounts.transfer({ key: 'top-up', from: 'bank', to: 'wallets:alice', amount: 1n });
    await assert.rejects(checkout(ledger, 'first', order), declined);
    assert.equal(await checkout(ledger, 'second', order), 'paid');
    assert.deepEqual(await balances('wallets:alice'), [0n]);
  });
});

describe('recipe: partial refund', () => {
  async function paid(context: TestContext) {
    const world = await ledgerWith(context, { alice: 10_00n, shop: 0n, fees: 0n });
    await concurrently(2, () => pay(world.ledger, { id: 'p1', from: 'alice', to: 'shop', amount: 10_00n }));
    return { ...world, all: () => world.balances('alice', 'shop', 'fees') };
  }

  test('the parts return exactly the payment and its fee', async (context) => {
    const { testing, ledger, all } = await paid(context);
    assert.deepEqual(await all(), [0n, 9_70n, 30n]);
    testing.dropNextResponse();
    assert.deepEqual(await concurrently(2, () => refund(ledger, { id: 'r1', payment: 'p1', amount: 3_33n })), ['refunded', 'refunded']);
    assert.equal(await refund(ledger, { id: 'r2', payment: 'p1', amount: 7_00n }), 'not refundable');
    assert.equal(await refund(ledger, { id: 'r3', payment: 'p2' }), 'unknown payment');
    assert.deepEqual(await all(), [3_33n, 6_47n, 20n]);
    assert.equal(await refund(ledger, { id: 'r4', payment: 'p1' }), 'refunded');
    assert.equal(await refund(ledger, { id: 'r5', payment: 'p1' }), 'not refundable');
    assert.deepEqual(await all(), [10_00n, 0n, 0n]);
  });

  test('concurrent refunds never exceed the payment, even if the payee could afford it', async (context) => {
    const { ledger, accounts, all } = await paid(context);
    for (const to of ['shop', 'fees']) await accounts.transfer({ key: `more for ${to}`, from: 'bank', to, amount: 100_00n });
    const results = await concurrently(8, (at) => refund(ledger, { id: `r${at}`, payment: 'p1', amount: 2_50n }));
    assert.deepEqual(results.sort(), [...Array(4).fill('not refundable'), ...Array(4).fill('refunded')]);
    assert.deepEqual(await all(), [10_00n, 100_00n, 100_00n]);
  });

  test('a declined refund does not count', async (context) => {
    const { ledger, accounts, all } = await paid(context);
    await accounts.transfer({ key: 'payout', from: 'shop', to: 'bank', amount: 1n });
    await assert.rejects(refund(ledger, { id: 'r1', payment: 'p1' }), { reason: 'INSUFFICIENT_FUNDS', account: 'shop' });
    await accounts.reverse({ key: 'payout returned', of: 'payout' });
    assert.equal(await refund(ledger, { id: 'r2', payment: 'p1' }), 'refunded');
    assert.deepEqual(await all(), [10_00n, 0n, 0n]);
  });
});

test('recipe: a dispute overdraws the merchant, and a won dispute leaves the payment refundable', async (context) => {
  const { ledger, balances } = await ledgerWith(context, { alice: 11_00n, shop: 0n, fees: 0n });
  const all = () => balances('alice', 'shop', 'fees');
  const dispute = { id: 'd1', payment: 'p1', merchant: 'shop', amount: 10_00n, fee: 15_00n };
  await pay(ledger, { id: 'p1', from: 'alice', to: 'shop', amount: 10_00n });
  await concurrently(2, () => openDispute(ledger, dispute));
  assert.deepEqual([await refund(ledger, { id: 'r1', payment: 'p1' }), await all()], ['not refundable', [11_00n, -15_00n, 15_00n]]);
  await pay(ledger, { id: 'while overdrawn', from: 'alice', to: 'shop', amount: 1_00n });
  await concurrently(2, () => winDispute(ledger, dispute));
  for (const handle of [winDispute, openDispute]) await handle(ledger, { ...dispute, id: 'out of order', amount: 3_33n });
  assert.deepEqual(await all(), [0n, 10_67n, 33n]);
  assert.equal(await refund(ledger, { id: 'r2', payment: 'p1', amount: 1_00n }), 'refunded');
});

for (const [earlier, concurrent] of [
  [3_00n, 0n],
  [10_00n, 0n],
  [3_00n, 2_00n],
  [3_00n, 7_00n],
] as const) {
  test(`recipe: a dispute after refunds of ${earlier} and ${concurrent} posts once, and a win undoes all of it`, async (context) => {
    const { testing, ledger, balances } = await ledgerWith(context, { alice: 10_00n, shop: 0n, fees: 0n });
    const all = () => balances('alice', 'shop', 'fees');
    const dispute = { id: 'd1', payment: 'p1', merchant: 'shop', amount: 10_00n, fee: 15_00n };
    const refunded = earlier + concurrent;
    await pay(ledger, { id: 'p1', from: 'alice', to: 'shop', amount: 10_00n });
    await refund(ledger, { id: 'r1', payment: 'p1', amount: earlier });
    // The second refund commits after the dispute has read what is left.
    await using racing = await Ledgerline.connect(testing.url);
    const begin = racing.begin.bind(racing);
    context.mock.method(racing, 'begin', (options: Parameters<typeof begin>[0]) => {
      if (options.key === 'dispute1:d1')
        void testing.beforeNextCommit(() => refund(ledger, { id: 'r2', payment: 'p1', amount: concurrent }));
      return begin(options);
    });
    const first = await openDispute(racing, dispute);
    assert.equal(first.key, concurrent === 0n ? 'dispute1:d1' : 'dispute2:d1');
    assert.deepEqual(await concurrently(2, () => openDispute(ledger, dispute)), [first, first]);
    await assert.rejects(openDispute(ledger, { ...dispute, amount: 9_00n }), { code: 'KEY_REUSED' });
    assert.equal(await refund(ledger, { id: 'r3', payment: 'p1' }), 'not refundable');
    assert.deepEqual(await all(), [10_00n + refunded, -15_00n - refunded, 15_00n]);
    await concurrently(2, () => winDispute(ledger, dispute));
    await openDispute(ledger, dispute);
    assert.deepEqual(await balances('alice'), [refunded]);
    await refund(ledger, { id: 'r4', payment: 'p1' });
    await winDispute(ledger, dispute);
    assert.deepEqual(await all(), [10_00n, 0n, 0n]);
  });
}

test('recipe: several wallets pay in order, and are refunded in proportion', async (context) => {
  const funds = { 'wallets:ann:promo': 10_00n, 'wallets:ann:gift': 4_00n, 'wallets:ann:cash': 3_00n, shop: 0n };
  const { accounts, balances } = await ledgerWith(context, funds);
  await concurrently(2, () => purchase(accounts, { id: 'p1', user: 'ann', amount: 12_00n }));
  await assert.rejects(purchase(accounts, { id: 'p2', user: 'ann', amount: 2_01n }), { reason: 'INSUFFICIENT_FUNDS' });
  assert.deepEqual(await balances(...Object.keys(funds)), [4_00n, 0n, 1_00n, 12_00n]);
  await refundPurchase(accounts, { id: 'r1', purchase: 'p1', amount: 3_00n });
  assert.deepEqual(await balances(...Object.keys(funds)), [5_50n, 1_00n, 1_50n, 9_00n]);
  await refundPurchase(accounts, { id: 'r2', purchase: 'p1' });
  assert.deepEqual(await balances(...Object.keys(funds)), Object.values(funds));
});

test('recipe: delayed funds repay a debt, can be refunded, and are paid out only when due', async (context) => {
  const { testing, ledger, accounts, balances } = await ledgerWith(context, { 'wallets:alice': 100_00n, 'sellers:ann': 0n, payouts: 0n });
  await accounts.transfer({ key: 'chargeback', from: 'sellers:ann', to: 'bank', amount: 25_00n, force: true });
  const sale = { buyer: 'alice', seller: 'ann', amount: 20_00n, availableAt: new Date(testing.clock.now() + DAY_MS) };
  for (const id of ['s1', 's2', 's3', 's4']) await sell(ledger, { id, ...sale });
  await concurrently(2, () => refundSale(ledger, { id: 'r1', sale: 's3' }));
  await assert.rejects(refundSale(ledger, { id: 'r2', sale: 's3' }), { reason: 'ALREADY_REVERSED' });
  await accounts.update({ key: 'overdraft', id: 'sellers:ann', min: -200_00n });
  await assert.rejects(payOut(accounts, { id: 'early', seller: 'ann' }), { reason: 'INSUFFICIENT_FUNDS' });
  await testing.clock.advance(DAY_MS);
  await concurrently(2, () => refundSale(ledger, { id: 'r3', sale: 's4' }));
  await payOut(accounts, { id: 'due', seller: 'ann' });
  assert.deepEqual(await balances('wallets:alice', 'sellers:ann', 'payouts'), [60_00n, 0n, 15_00n]);
});

describe('recipe: currency exchange', () => {
  test('a quote is executed once, with both legs or neither, and only before it expires', async (context) => {
    const funds = { 'wallets:alice:EUR': 50_00n, 'wallets:alice:JPY': 0n, 'liquidity:EUR': 0n, 'liquidity:JPY': 3_000n };
    const { testing, accounts, balances } = await ledgerWith(context, funds);
    const expiresAt = new Date(testing.clock.now() + DAY_MS);
    const quote = (id: string, amount: bigint): Quote => {
      const buy = { currency: 'JPY', amount: convert(amount, { sell: 10_000n, buy: 16_137n }) };
      return { id, user: 'alice', sell: { currency: 'EUR', amount }, buy, expiresAt };
    };
    await concurrently(3, () => exchange(accounts, quote('q1', 12_34n)));
    await assert.rejects(exchange(accounts, quote('q2', 40_00n)), { reason: 'INSUFFICIENT_FUNDS', leg: 0 });
    await assert.rejects(exchange(accounts, quote('q3', 10_00n)), { reason: 'INSUFFICIENT_FUNDS', leg: 1 });
    await testing.clock.advance(DAY_MS);
    await assert.rejects(exchange(accounts, quote('q4', 1_00n)), { code: 'TOO_LATE' });
    await exchange(accounts, quote('q1', 12_34n));
    assert.deepEqual(await balances(...Object.keys(funds)), [37_66n, 1_991n, 12_34n, 1_009n]);
    const { assets } = await accounts.totals();
    assert.deepEqual([assets['EUR/2']?.balance, assets['JPY/0']?.balance], [0n, 0n]);
  });
});

describe('recipe: credit line', () => {
  const of = (id: string, amount: bigint) => ({ id, user: 'alice', amount });
  async function withLine(context: TestContext) {
    const world = await ledgerWith(context, { 'wallets:alice': 100_00n });
    await openCreditLine(world.accounts, 'alice');
    await setLimit(world.accounts, of('l1', 500_00n));
    return { ...world, all: () => world.balances('wallets:alice', 'loans:alice', 'interest:alice', 'repayments:alice') };
  }

  test('a repayment covers interest, then the loan, and returns the excess', async (context) => {
    const { accounts, all, nextDay } = await withLine(context);
    await draw(accounts, of('d1', 400_00n));
    await assert.rejects(draw(accounts, of('d2', 200_00n)), { reason: 'INSUFFICIENT_FUNDS' });
    const periodEnd = await nextDay();
    await concurrently(2, () => chargeInterest(accounts, 'alice', periodEnd));
    assert.deepEqual(await all(), [500_00n, -400_00n, -4_00n, 0n]);
    await concurrently(2, () => repay(accounts, of('r1', 104_00n)));
    await chargeInterest(accounts, 'alice', periodEnd);
    assert.deepEqual(await all(), [396_00n, -300_00n, 0n, 0n]);
    await repay(accounts, of('r2', 350_00n));
    assert.deepEqual(await all(), [96_00n, 0n, 0n, 0n]);
  });

  test('concurrent draws stay within the limit, and concurrent repayments do not overpay', async (context) => {
    const { accounts, all } = await withLine(context);
    const draws = await concurrently(8, (at) => draw(accounts, of(`d${at}`, 100_00n)).catch((error) => error.reason));
    assert.deepEqual(draws.filter(Boolean), Array(3).fill('INSUFFICIENT_FUNDS'));
    await concurrently(8, (at) => repay(accounts, of(`r${at}`, 90_00n)));
    assert.deepEqual(await all(), [100_00n, 0n, 0n, 0n]);
  });

  test('an excess for which the wallet has no room stays with its customer, and is returned later', async (context) => {
    const { accounts, all, balances } = await withLine(context);
    await accounts.open({ id: 'wallets:bob', asset: 'EUR/2' });
    await accounts.transfer({ key: 'fund bob', from: 'bank', to: 'wallets:bob', amount: 50_00n });
    await openCreditLine(accounts, 'bob');
    await draw(accounts, of('d1', 20_00n));
    await accounts.update({ key: 'lower tier', id: 'wallets:alice', max: 70_00n });
    await repay(accounts, of('r1', 100_00n));
    await repay(accounts, { id: 'r2', user: 'bob', amount: 50_00n });
    assert.deepEqual([await all(), await balances('wallets:bob')], [[70_00n, 0n, 0n, 30_00n], [50_00n]]);
    await accounts.transfer({ key: 'spend', from: 'wallets:alice', to: 'bank', amount: 70_00n });
    await concurrently(3, (at) => returnExcess(accounts, of(`e${at}`, 30_00n)));
    assert.deepEqual(await all(), [30_00n, 0n, 0n, 0n]);
  });

  test('a lowered limit stops draws, and late retries do not restore it', async (context) => {
    const { accounts, all, nextDay } = await withLine(context);
    await draw(accounts, of('d1', 500_00n));
    await setLimit(accounts, of('l2', 100_00n));
    await setLimit(accounts, of('l1', 500_00n));
    await openCreditLine(accounts, 'alice');
    await chargeInterest(accounts, 'alice', await nextDay());
    await repay(accounts, of('r1', 205_00n));
    await assert.rejects(draw(accounts, of('d2', 1n)), { reason: 'INSUFFICIENT_FUNDS' });
    assert.deepEqual(await all(), [395_00n, -300_00n, 0n, 0n]);
  });
});

describe('recipe: reconciliation', () => {
  test('reports wrong, missing and duplicate lines of its period only', async (context) => {
    const { accounts, nextDay } = await ledgerWith(context, { 'wallets:alice': 10_00n, 'wallets:bob': 0n });
    const since = await nextDay();
    await accounts.transfer({ key: 'ref-1', from: 'bank', to: 'wallets:alice', amount: 100_00n });
    await accounts.transfer({ key: 'ref-2', from: 'bank', to: 'wallets:bob', amount: 52_00n });
    await accounts.transfer({ key: 'ref-3', from: 'wallets:alice', to: 'bank', amount: 30_00n });
    await assert.rejects(accounts.transfer({ key: 'declined', from: 'wallets:bob', to: 'bank', amount: 99_00n }), { code: 'DECLINED' });
    const until = await nextDay();
    await accounts.transfer({ key: 'ref-5', from: 'bank', to: 'wallets:bob', amount: 7_00n });

    const first = { reference: 'ref-1', amount: 100_00n };
    const lines = [first, { reference: 'ref-2', amount: 25_00n }, { reference: 'ref-4', amount: -1_50n }];
    assert.deepEqual(await reconcile(accounts, { since, until }, lines), [
      { reference: 'ref-2', bank: 25_00n, ledger: 52_00n },
      { reference: 'ref-4', bank: -1_50n, ledger: undefined },
      { reference: 'ref-3', bank: undefined, ledger: -30_00n },
    ]);
    const [duplicate] = await reconcile(accounts, { since, until }, [first, ...lines]);
    assert.deepEqual(duplicate, { reference: 'ref-1', bank: 200_00n, ledger: 100_00n });
    assert.deepEqual([await expectedAtBank(accounts, since), await expectedAtBank(accounts, until)], [10_00n, 132_00n]);
    assert.equal(await owedToCustomers(accounts), 139_00n);

    await accounts.transfer({ key: 'ref-4', from: 'wallets:alice', to: 'bank', amount: 1_50n, effectiveAt: since });
    const left = (await reconcile(accounts, { since, until }, lines)).map(({ reference }) => reference);
    assert.deepEqual([left, await expectedAtBank(accounts, until)], [['ref-2', 'ref-3'], 130_50n]);
  });
});

describe('recipe: month-end close', () => {
  const end = new Date('2026-02-01');
  const line = (id: string, amount: bigint, merchant = 'ann') => ({ id, merchant, amount, settledAt: new Date('2026-01-31') });
  const onTime = { account: 'merchants:ann', isLate: false };

  async function february(context: TestContext) {
    const testing = await memoryLedger({ startTime: new Date('2026-02-02') });
    context.after(() => testing.close());
    const accounts = testing.ledger.accounts();
    await accounts.open(['bank', 'suspense', 'merchants:ann'].map((id) => ({ id, asset: 'EUR/2', min: id === 'bank' ? null : 0n })));
    /** The last three columns of the page's table. */
    const row = async () => {
      const { children, final } = await balanceSheet(accounts, end);
      const january = children.find(({ name }) => name === 'merchants:')?.assets['EUR/2']?.balance;
      return [january, final, (await accounts.get('merchants:ann'))?.balance];
    };
    return { testing, accounts, row };
  }

  test('lines count in January until it is closed, and once in February after that', async (context) => {
    const { testing, accounts, row } = await february(context);
    const first = { ...line('1', 100_00n), settledAt: new Date('2026-01-30') };
    assert.deepEqual(await postLine(accounts, 'a', first), onTime);
    const outdated = await balanceSheet(accounts, end);
    await accounts.transfer({ key: 'payout', from: 'merchants:ann', to: 'bank', amount: 100_00n });
    assert.deepEqual(await row(), [100_00n, false, 0n]);
    await postLine(accounts, 'b', line('2', -30_00n));
    await assert.rejects(closeMonth(accounts, end, outdated), /changed after its review/);
    assert.deepEqual(await row(), [70_00n, false, -30_00n]);

    const draft = await balanceSheet(accounts, end);
    await accounts.open({ id: 'merchants:new', asset: 'EUR/2' });
    await accounts.transfer({ key: 'february', from: 'bank', to: 'merchants:new', amount: 1n });
    testing.dropNextResponse();
    assert.equal((await closeMonth(accounts, end, draft)).final, true);
    assert.deepEqual(await postLine(accounts, 'a', first), onTime);
    assert.deepEqual(await row(), [70_00n, true, -30_00n]);

    testing.dropNextResponse();
    assert.deepEqual(await concurrently(3, () => postLine(accounts, 'c', line('3', 45_00n))), Array(3).fill({ ...onTime, isLate: true }));
    await testing.clock.advance(DAY_MS);
    await postLine(accounts, 'c', line('3', 45_00n));
    await assert.rejects(postLine(accounts, 'd', line('3', 45_00n)), { code: 'KEY_REUSED' });
    await assert.rejects(postLine(accounts, 'd', first), { code: 'KEY_REUSED' });
    assert.deepEqual(await row(), [70_00n, true, 15_00n]);
    const late = [];
    for await (const { effectiveAt, tags } of accounts.transactions({ tags: { file: 'c' } })) late.push([effectiveAt, tags?.settled]);
    assert.deepEqual(late, [[Date.parse('2026-02-02'), '2026-01-31']]);
  });

  test('a draft does not approve another line that a restored ledger has at its offset', async (context) => {
    const [lost, restored] = [await february(context), await february(context)];
    await postLine(lost.accounts, 'a', line('1', 5n));
    await postLine(restored.accounts, 'a', line('2', 7n));
    await assert.rejects(closeMonth(restored.accounts, end, await balanceSheet(lost.accounts, end)), /changed after its review/);
  });

  test('a line that overtakes the close is in the final sheet, and one that it overtakes is late', async (context) => {
    const early = await february(context);
    const draft = await balanceSheet(early.accounts, end);
    const overtaking = early.testing.beforeNextCommit(() => postLine(early.accounts, 'a', line('1', 5n)));
    const sheet = await closeMonth(early.accounts, end, draft);
    await overtaking;
    assert.equal(sheet.children.find(({ name }) => name === 'bank')?.assets['EUR/2']?.balance, -5n);
    assert.deepEqual(await closeMonth(early.accounts, end, draft), sheet);

    const late = await february(context);
    const closing = late.testing.beforeNextCommit(() => closeMonth(late.accounts, end, draft));
    assert.equal((await postLine(late.accounts, 'a', line('1', 5n))).isLate, true);
    await closing;
    assert.deepEqual(await late.row(), [0n, true, 5n]);
  });

  test('a line for an unknown merchant goes to suspense once, even if that was closed at first', async (context) => {
    const { accounts } = await february(context);
    await accounts.update({ key: 'close', id: 'suspense', status: 'closed' });
    await assert.rejects(postLine(accounts, 'a', line('1', 5n, 'ben')), { reason: 'ACCOUNT_CLOSED' });
    await accounts.update({ key: 'reopen', id: 'suspense', status: 'open' });
    await accounts.open({ id: 'merchants:ben', asset: 'EUR/2' });
    await accounts.closePeriod({ key: 'january', before: end });
    const results = await concurrently(3, () => postLine(accounts, 'a', line('1', 5n, 'ben')));
    assert.deepEqual(results, Array(3).fill({ account: 'suspense', isLate: true }));
    assert.equal((await accounts.get('suspense'))?.balance, 5n);
  });
});
