// Follows docs/upgrades/recipes.md on ledgers that the recipes of version 0.5.0 have written. Nothing that they paid
// or refunded may be paid or refunded again.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import * as service from '../../../client-sdk/examples/payment-service/payments.ts';
import * as cards from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { openDispute } from '../../../client-sdk/examples/recipes/disputes.ts';
import * as marketplace from '../../../client-sdk/examples/recipes/marketplace-checkout.ts';
import * as refunds from '../../../client-sdk/examples/recipes/partial-refund.ts';
import { markOrder, markPayment, migrate } from '../../../client-sdk/examples/recipes/upgrading.ts';
import { legacyExample, scopedAdvice } from '../../support/legacy-recipes.ts';
import { commandInProcess, commandsOf, SETTLE_MS, startCluster, until } from '../../support/processes.ts';
import { documentedRights, funded, PREFIX, RUN_AT } from '../../support/recipe-scenarios.ts';
import { runImporter } from '../../unit/cmd/import/books/run-importer.ts';

const FUNDS = { 'wallets:alice': 1000_00n, 'sellers:ann': 0n, tax: 0n, fees: 100_00n, alice: 100_00n, shop: 100_00n };
const MIGRATED = { paidOrders: 1, partlyRefunded: [{ payment: 'part', left: 4_00n }], skipped: [], unverified: 0 };
const order = (id: string, price = 9_99n) => ({ id, buyer: 'alice', items: [{ seller: 'ann', price }] });
const payment = (id: string, amount = 10_00n) => ({ id, from: 'alice', to: 'shop', amount });
const resultOf = (call: Promise<unknown>) => call.catch((error) => error.reason ?? error.code ?? Promise.reject(error));

interface Recipes {
  checkout(...call: Parameters<typeof marketplace.checkout>): Promise<unknown>;
  pay(...call: Parameters<typeof refunds.pay>): Promise<unknown>;
  refund(...call: Parameters<typeof refunds.refund>): Promise<unknown>;
}

/** The requests from before the upgrade. */
async function business({ checkout, pay, refund }: Recipes, orders: Ledgerline, payments: Ledgerline, prefix: string) {
  for (const id of ['part', 'all', 'whole', 'kept']) await pay(payments, payment(id), prefix);
  return [
    await resultOf(checkout(orders, 't1', order('o1'), prefix)),
    await resultOf(checkout(orders, 't2', order('o1'), prefix)),
    await resultOf(checkout(orders, 't3', order('unpaid', 5000_00n), prefix)),
    await resultOf(pay(payments, payment('declined', 5000_00n), prefix)),
    await resultOf(refund(payments, { id: 'r1', payment: 'part', amount: 6_00n }, prefix)),
    await resultOf(refund(payments, { id: 'r2', payment: 'all', amount: 10_00n }, prefix)),
    await resultOf(refund(payments, { id: 'r3', payment: 'whole' }, prefix)),
    await resultOf(refund(payments, { id: 'r4', payment: 'kept', amount: 10_01n }, prefix)),
  ];
}

/** `orders` and `payments` are the new instances, which have only the documented rights. */
async function legacyLedger(context: TestContext, role: 'writer' | 'scoped') {
  const testing = await memoryLedger();
  const clients: Ledgerline[] = [];
  context.after(() => Promise.all(clients.map((client) => client.close())).then(() => testing.close()));
  const admin = testing.ledger.accounts();
  const connect = async (name: string, as = role, rights = documentedRights().get(name)) => {
    if (as === 'scoped') await admin.grant({ key: name, name, keyPrefix: PREFIX, ...rights });
    // Hundreds of concurrent calls share one thread with the ledger.
    const client = await Ledgerline.connect(testing.url, { onBehalfOf: { name, role: as }, defaultDeadlineMs: SETTLE_MS });
    clients.push(client);
    return client;
  };
  await funded(FUNDS)(admin);
  await admin.open({ id: 'counter', asset: 'COUNT/0', min: null });
  const released = {
    ...(await legacyExample<typeof marketplace>('recipes/marketplace-checkout')),
    ...(await legacyExample<typeof refunds>('recipes/partial-refund')),
  };
  const legacy: Recipes = role === 'writer' ? released : scopedAdvice;
  const prefix = role === 'writer' ? '' : PREFIX;
  const old = await connect('old', role, { debit: ['*'], credit: ['*'], manage: ['*'] });
  await business(legacy, old, old, prefix);
  const [orders, payments] = [await connect('marketplace-checkout.md'), await connect('partial-refund.md')];
  const writer = await connect('migration', 'writer');
  return { testing, admin, legacy, old, prefix, orders, payments, writer };
}

for (const role of ['writer', 'scoped'] as const) {
  describe(`after the legacy recipes of a ${role} service`, () => {
    test('a retry returns its first result, a reused id fails, and neither writes', async (context) => {
      const { admin, prefix, orders, payments, writer } = await legacyLedger(context, role);
      const retry = () => business({ ...marketplace, ...refunds }, orders, payments, prefix);
      const before = await admin.totals();
      await retry();
      assert.deepEqual(await admin.totals(), before, 'even before the migration');
      assert.deepEqual(await migrate(writer, prefix), MIGRATED);
      const after = await admin.totals();
      assert.deepEqual(after.assets, before.assets);
      const declined = 'INSUFFICIENT_FUNDS';
      const excess = role === 'writer' ? 'not refundable' : declined;
      assert.deepEqual(await retry(), ['paid', 'already paid', declined, declined, 'refunded', 'refunded', 'refunded', excess]);
      const reused = [
        marketplace.checkout(orders, 't1', order('o2'), prefix),
        marketplace.checkout(orders, 't1', order('o1', 1n), prefix),
        refunds.pay(payments, payment('kept', 1n), prefix),
        refunds.refund(payments, { id: 'r1', payment: 'part', amount: 1n }, prefix),
        refunds.refund(payments, { id: 'r1', payment: 'kept', amount: 6_00n }, prefix),
      ];
      assert.deepEqual(await Promise.all(reused.map(resultOf)), Array(5).fill('KEY_REUSED'));
      assert.deepEqual([await migrate(writer, prefix), await admin.totals()], [MIGRATED, after]);
    });

    test('new requests pay only unpaid orders, and return each payment exactly once', async (context) => {
      const { testing, admin, legacy, old, prefix, orders, payments, writer } = await legacyLedger(context, role);
      await migrate(writer, prefix);
      assert.equal(await marketplace.checkout(orders, 't4', order('o1'), prefix), 'already paid');
      assert.equal(await marketplace.checkout(orders, 't5', order('unpaid'), prefix), 'paid');
      const refund = (id: string) => refunds.refund(payments, { id, payment: id, amount: 4_00n }, prefix);
      const whole = role === 'writer' ? 'legacy payment' : 'not refundable';
      assert.deepEqual(await Promise.all(['part', 'all', 'whole', 'kept'].map(refund)), [
        'legacy payment',
        'legacy payment',
        whole,
        'refunded',
      ]);
      const dispute = { id: 'd1', payment: 'part', merchant: 'shop', amount: 10_00n, fee: 0n };
      await assert.rejects(openDispute(testing.ledger, dispute, prefix), /legacy payment/);
      await legacy.refund(old, { id: 'part', payment: 'part', amount: 4_00n });
      assert.deepEqual((await migrate(writer, prefix)).partlyRefunded, []);
      assert.equal(await refunds.refund(payments, { id: 'rest', payment: 'kept' }, prefix), 'refunded');
      assert.deepEqual(
        (await admin.get(['alice', 'shop'])).map((account) => account?.balance),
        [FUNDS.alice, FUNDS.shop],
      );
    });

    test('a wrong prefix is refused, and so are new requests until the migration has run', async (context) => {
      const { testing, admin, prefix, orders, writer } = await legacyLedger(context, role);
      const name = 'marketplace-checkout.md';
      await admin.grant({ key: 'read', name, keyPrefix: PREFIX, ...documentedRights().get(name), read: ['paid:*'] });
      const before = await admin.totals();
      await assert.rejects(migrate(writer, 'wrong:'), /pass the service's key prefix/);
      const checkout = () => marketplace.checkout(orders, 't4', order('o1'), prefix);
      const refund = () => refunds.refund(writer, { id: 'r5', payment: 'part' }, prefix);
      const dispute = () => openDispute(testing.ledger, { id: 'd1', payment: 'all', merchant: 'shop', amount: 1n, fee: 0n }, prefix);
      for (const call of [checkout, refund, dispute]) await assert.rejects(call, /run the migration/);
      assert.deepEqual(await admin.totals(), before);
      for (const id of ['o', 'unpaid']) assert.equal(await marketplace.checkout(orders, id, order(id), prefix), 'paid');
      for (const id of ['r6', 'r7']) assert.equal(await refunds.refund(writer, { id, payment: 'kept', amount: 1_00n }, prefix), 'refunded');
      await migrate(writer, prefix);
      assert.deepEqual([await checkout(), await refund()], ['already paid', 'legacy payment']);
    });

    test('the migration skips and reports the records of another service', async (context) => {
      const { admin, prefix, orders, writer } = await legacyLedger(context, role);
      await admin.open(['paid:z', 'refundable:z'].map((id) => ({ id, asset: 'COUNT/0' })));
      await admin.transfer({ key: 'b:checkout:t1', from: 'counter', to: 'paid:z', amount: 1n });
      await admin.transfer({ key: 'b:payment:z', from: 'counter', to: 'refundable:z', amount: 5n });
      await admin.transfer({ key: 'b:refund:z', from: 'refundable:z', to: 'counter', amount: 2n });
      assert.deepEqual(await migrate(writer, prefix), { ...MIGRATED, skipped: ['order z', 'payment z'] });
      const skipped = ['order o1', 'payment all', 'payment kept', 'payment part', 'payment whole'];
      assert.deepEqual(await migrate(writer, 'b:'), { ...MIGRATED, partlyRefunded: [{ payment: 'z', left: 3n }], skipped });
      assert.equal(await marketplace.checkout(writer, 't4', order('z'), 'b:'), 'already paid');
      assert.equal(await marketplace.checkout(orders, 't4', order('z'), prefix), 'paid');
    });

    test('an interrupted migration of several batches resumes, although the buyer is closed', async (context) => {
      const { testing, admin, legacy, old, prefix, orders, writer } = await legacyLedger(context, role);
      const more = Array.from({ length: 210 }, (_, at) => order(`more${at}`, 10n));
      await Promise.all(more.map((each) => legacy.checkout(old, each.id, each)));
      await admin.update({ key: 'close', id: 'wallets:alice', status: 'closed' });
      const interrupted = await Ledgerline.connect(testing.url, { defaultDeadlineMs: SETTLE_MS });
      const crash = testing.beforeNextCommit(async () => void interrupted.close());
      await assert.rejects(migrate(interrupted, prefix));
      await crash;
      const expected = { ...MIGRATED, paidOrders: 211 };
      assert.deepEqual(await Promise.all([migrate(writer, prefix), migrate(writer, prefix)]), [expected, expected]);
      const results = await Promise.all(more.map((each) => marketplace.checkout(orders, `again ${each.id}`, each, prefix)));
      assert.deepEqual(new Set(results), new Set(['already paid']));
    });
  });
}

test("the page's command prints what it shows, and the migration refuses a missing prefix", async (context) => {
  const { testing, writer } = await legacyLedger(context, 'scoped');
  await assert.rejects(migrate(writer), /pass the service's key prefix/);
  const [, command = '', output] = /^\$ node (.*?)\n(.*?)```/ms.exec(readFileSync('docs/upgrades/recipes.md', 'utf8')) ?? assert.fail();
  assert.equal((await promisify(execFile)(process.execPath, command.split(' '), { env: { LEDGERLINE_URL: testing.url } })).stdout, output);
});

test('the migration reports a payment that a reversal has already overpaid', async (context) => {
  const { admin, writer } = await legacyLedger(context, 'writer');
  await admin.reverse({ key: 'support', of: 'payment:part' });
  assert.deepEqual((await migrate(writer)).partlyRefunded, [{ payment: 'part', left: -6_00n }]);
});

test("a card keeps the day's limit, its holds and the results of its messages", async () => {
  await using testing = await memoryLedger({ startTime: RUN_AT });
  const accounts = testing.ledger.accounts();
  await funded({ 'wallets:alice': 500_00n, 'network:other': 0n })(accounts);
  const message = { user: 'alice', amount: 20_00n, at: new Date(RUN_AT), dailyLimit: 80_00n, allowsPartial: true };
  for (const { authorise, clear } of [await legacyExample<typeof cards>('recipes/card-authorisation'), cards]) {
    for (const id of ['a1', 'a2', 'a3']) assert.equal(await authorise(accounts, { id, ...message }), 20_00n);
    assert.equal(await clear(accounts, { id: 'c1', hold: 'a1', ...message, isLast: true }), 'ok');
  }
  const most = (id: string, at = message.at) => cards.authorise(accounts, { id, ...message, at, amount: 100_00n });
  assert.equal(await cards.adjust(accounts, { id: 'i1', hold: 'a2', by: 5_00n }), 'ok');
  assert.deepEqual([await most('a4'), await cards.cancel(testing.ledger, 'a3'), await most('a5')], [15_00n, 'ok', 20_00n]);
  await testing.clock.advance(86_400_000);
  assert.equal(await cards.clear(accounts, { id: 'c2', hold: 'a2', ...message, isLast: true }), 'ok');
  assert.equal(await most('a6', new Date(testing.clock.now())), 80_00n);
  const wallet = await accounts.get('wallets:alice');
  assert.deepEqual([wallet?.balance, wallet?.heldDebits], [460_00n, 115_00n]);
  assert.equal(await cards.refund(testing.ledger, { id: 'r1', user: 'alice', clearing: 'c1', amount: 20_00n }), 'ok');
  assert.deepEqual([(await accounts.get('wallets:alice'))?.balance, await most('a7')], [480_00n, 5_00n]);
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
  assert.deepEqual(await migrate(testing.ledger), { ...MIGRATED, paidOrders: 0, partlyRefunded: [] });
});

test('an import warns that the markers are lost, and they can be recreated', async (context) => {
  const { testing, writer } = await legacyLedger(context, 'writer');
  await migrate(writer);
  await using copy = await memoryLedger();
  const { out } = await commandInProcess(['accounts', 'export'], { url: testing.url });
  assert.match((await runImporter(copy.ledger, '--postings --open-accounts', out)).notes, /can pay or refund again: recreate them/);
  await markOrder(copy.ledger, 'o1');
  await markPayment(copy.ledger, 'part');
  assert.equal(await marketplace.checkout(copy.ledger, 't4', order('o1')), 'already paid');
  assert.equal(await refunds.refund(copy.ledger, { id: 'r5', payment: 'part' }), 'legacy payment');
});

test("a writer can authorise a card, but only an admin can change the card's limit", async () => {
  await using testing = await memoryLedger({ startTime: RUN_AT });
  await using writer = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'cards', role: 'writer' } });
  await funded({ 'wallets:alice': 500_00n, 'network:other': 0n })(testing.ledger.accounts());
  const message = { id: 'a1', user: 'alice', amount: 100_00n, at: new Date(RUN_AT), dailyLimit: 80_00n, allowsPartial: true };
  assert.equal(await cards.authorise(writer.accounts(), message), 80_00n);
  const raised = { ...message, id: 'a2', at: new Date(RUN_AT + 86_400_000), dailyLimit: 90_00n };
  await assert.rejects(cards.authorise(writer.accounts(), raised), { code: 'FORBIDDEN' });
  assert.equal(await cards.authorise(testing.ledger.accounts(), raised), 90_00n);
});

test('after compaction, the migration still checks keys, and an import does not guess a duplicate', async (context) => {
  const cluster = await startCluster(context, { storage: { retention: 'snapshot' } });
  await using ledger = await Ledgerline.connect(cluster.url);
  const accounts = ledger.accounts();
  await funded(FUNDS)(accounts);
  await accounts.open({ id: 'counter', asset: 'COUNT/0', min: null });
  await (await legacyExample<typeof marketplace>('recipes/marketplace-checkout')).checkout(ledger, 't1', order('o1'));
  await scopedAdvice.checkout(ledger, 't2', order('o2'));
  await accounts.transfer({ key: 'refund:r1', from: 'alice', to: 'shop', amount: 1n });
  await until('the transactions are compacted', async () => {
    for (let at = 0; at < 20; at++) await ledger.submit({ type: 'filler', data: 'v'.repeat(50_000) });
    await commandsOf(cluster).json('snapshot', 'now');
    const { partitions } = await ledger.status();
    return partitions[0]?.nodes.every(({ storage }) => (storage?.firstIndex ?? 1) > 1) === true;
  });
  await assert.rejects(accounts.transaction('refund:r1'), { code: 'COMPACTED' });
  await assert.rejects(migrate(ledger, 'wrong:'), /pass the service's key prefix/);
  assert.deepEqual(await migrate(ledger), { paidOrders: 2, partlyRefunded: [], skipped: [], unverified: 1 });

  await using source = await memoryLedger();
  await source.ledger.accounts().open(['alice', 'shop', 'fees'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await refunds.pay(source.ledger, payment('p1'));
  await refunds.refund(source.ledger, { id: 'r1', payment: 'p1', amount: 3_00n });
  const { out } = await commandInProcess(['accounts', 'export'], { url: source.url });
  await assert.rejects(runImporter(ledger, '--postings', out), { code: 'KEY_REUSED' });
});
