// The current recipes and example service on ledgers that those of version 0.5.0 have written. No retry pays again.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import * as service from '../../../client-sdk/examples/payment-service/payments.ts';
import * as marketplace from '../../../client-sdk/examples/recipes/marketplace-checkout.ts';
import * as refunds from '../../../client-sdk/examples/recipes/partial-refund.ts';
import { legacyExample } from '../../support/legacy-recipes.ts';
import { commandInProcess, commandsOf, startCluster, until } from '../../support/processes.ts';
import { funded } from '../../support/recipe-scenarios.ts';
import { runImporter } from '../../unit/cmd/import/books/run-importer.ts';

const FUNDS = { 'wallets:alice': 1000_00n, 'sellers:ann': 0n, tax: 0n, fees: 100_00n, alice: 100_00n, shop: 100_00n };
const order = (id: string, price = 9_99n) => ({ id, buyer: 'alice', items: [{ seller: 'ann', price }] });
const payment = (id: string, amount = 10_00n) => ({ id, from: 'alice', to: 'shop', amount });

test('a retry of a checkout, payment or refund is refused, and moves no money', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await funded(FUNDS)(ledger.accounts());
  const callsOf = ({ checkout }: typeof marketplace, { pay, refund }: typeof refunds) => [
    () => checkout(ledger, 't1', order('o1')),
    () => pay(ledger, payment('p1')),
    () => refund(ledger, { id: 'r1', payment: 'p1', amount: 6_00n }),
  ];
  for (const call of callsOf(await legacyExample('recipes/marketplace-checkout'), await legacyExample('recipes/partial-refund')))
    await call();
  const offset = await ledger.committedOffset();
  for (const call of callsOf(marketplace, refunds)) await assert.rejects(call, { code: 'KEY_REUSED' });
  assert.equal(await ledger.committedOffset(), offset);
});

test('the example service repeats its results, captures an earlier hold, and refuses a refunded payment', async () => {
  await using testing = await memoryLedger();
  const terms = { from: 'ann', to: 'ben', cents: 10_00n };
  for (const { openPayments } of [await legacyExample<typeof service>('payment-service/payments'), service]) {
    const payments = await openPayments(testing.ledger);
    for (const to of ['ann', 'ben']) await payments.deposit(to, { to, cents: 100_00n });
    for (const key of ['h1', 'h2']) assert.equal(await payments.hold(key, terms), 'held');
    assert.deepEqual([await payments.pay('p1', terms), await payments.capture('c1', { hold: 'h1' })], ['paid', 'paid']);
    assert.equal(await payments.refund('r1', { payment: 'p1', cents: 6_00n }), 'refunded');
    await assert.rejects(payments.refund('r2', { payment: 'p1', cents: 6_00n }), { reason: 'LIMIT_EXCEEDED' });
  }
  const payments = await service.openPayments(testing.ledger);
  assert.equal(await payments.refund('r3', { payment: 'p1' }), 'LEGACY_PAYMENT');
  assert.deepEqual([await payments.refund('r4', { payment: 'c1' }), await payments.capture('c2', { hold: 'h2' })], ['refunded', 'paid']);
  assert.equal((await testing.ledger.accounts().get('users:ann'))?.balance, 86_00n);
});

test('a legacy instance of the example service cannot repeat the refund of a new one', async () => {
  await using testing = await memoryLedger();
  const old = await (await legacyExample<typeof service>('payment-service/payments')).openPayments(testing.ledger);
  for (const to of ['ann', 'ben']) await old.deposit(to, { to, cents: 100_00n });
  for (const key of ['p1', 'p2']) await old.pay(key, { from: 'ann', to: 'ben', cents: 10_00n });
  const current = await service.openPayments(testing.ledger);
  assert.equal(await current.refund('r1', { payment: 'p1', cents: 6_00n }), 'refunded');
  assert.equal(await old.refund('r2', { payment: 'p1' }), 'UNKNOWN_PAYMENT');
  assert.equal(await current.refund('r3', { payment: 'p1' }), 'refunded');
  assert.equal((await testing.ledger.accounts().get('users:ann'))?.balance, 90_00n);
});

test('an import warns that the markers are lost, and they can be recreated', async () => {
  await using testing = await memoryLedger();
  await funded(FUNDS)(testing.ledger.accounts());
  await marketplace.checkout(testing.ledger, 't1', order('o1'));
  await using copy = await memoryLedger();
  const { out } = await commandInProcess(['accounts', 'export'], { url: testing.url });
  assert.match((await runImporter(copy.ledger, '--postings --open-accounts', out)).notes, /can pay or refund again: recreate them/);
  const id = marketplace.orderMarker('o1');
  await copy.ledger
    .begin({ type: 'marker.v1', key: id })
    .hold({ id, from: 'wallets:alice', to: 'fees', amount: 0n })
    .release({ hold: id })
    .commit();
  assert.equal(await marketplace.checkout(copy.ledger, 't4', order('o1')), 'already paid');
});

test('after compaction, an import does not guess a duplicate', async (context) => {
  const cluster = await startCluster(context, { storage: { retention: 'snapshot' } });
  await using ledger = await Ledgerline.connect(cluster.url);
  const accounts = ledger.accounts();
  await funded(FUNDS)(accounts);
  await accounts.transfer({ key: 'refund:r1', from: 'alice', to: 'shop', amount: 1n });
  await until('the transactions are compacted', async () => {
    for (let at = 0; at < 20; at++) await ledger.submit({ type: 'filler', data: 'v'.repeat(50_000) });
    await commandsOf(cluster).json('snapshot', 'now');
    const { partitions } = await ledger.status();
    return partitions[0]?.nodes.every(({ storage }) => (storage?.firstIndex ?? 1) > 1) === true;
  });
  await assert.rejects(accounts.transaction('refund:r1'), { code: 'COMPACTED' });

  await using source = await memoryLedger();
  await source.ledger.accounts().open(['alice', 'shop', 'fees'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await refunds.pay(source.ledger, payment('p1'));
  await refunds.refund(source.ledger, { id: 'r1', payment: 'p1', amount: 3_00n });
  const { out } = await commandInProcess(['accounts', 'export'], { url: source.url });
  await assert.rejects(runImporter(ledger, '--postings', out), { code: 'KEY_REUSED' });
});
