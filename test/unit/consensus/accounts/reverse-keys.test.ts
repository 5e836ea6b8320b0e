// What a scoped caller may refund, and what it learns about refunds.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { type AccountGrantInput, Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';
import { collect, openUnlimited } from '../../../support/account-journal.ts';

const FORBIDDEN = { code: 'FORBIDDEN', outcome: 'none' };
const PAYMENT = { from: 'ann', to: 'shop', amount: 1000n };
const FEE = { from: 'shop', to: 'fees', amount: 30n };
const [key, of] = ['support:1', 'shop:pay:1'];

/** The caller has only `reverseKeys`, until `grant` changes that. */
async function setUp(t: TestContext) {
  const testing = await memoryLedger();
  const ledger = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'support', role: 'scoped' } });
  t.after(async () => {
    await ledger.close();
    await testing.close();
  });
  const admin = testing.ledger.accounts();
  let grants = 0;
  const grant = (rights: Partial<AccountGrantInput>) =>
    admin.grant({ key: `grant-${grants++}`, keyPrefix: 'support:', reverseKeys: ['shop:pay:'], ...rights, name: 'support' });
  await openUnlimited(admin, ['ann', 'shop', 'fees']);
  await grant({});
  const payment = await admin.transfer({ key: of, legs: [PAYMENT, FEE], tags: { order: '17' } });
  return { testing, admin, ledger, support: ledger.accounts(), grant, payment };
}

test('`reverseKeys` allow a refund of an amount or the rest, and nothing that can take money', async (t) => {
  const { testing, admin, ledger, support, grant } = await setUp(t);
  await admin.transfer({ key: 'shop:payout', ...PAYMENT });
  await admin.reverse({ key: 'shop:pay:refund', of, amount: 100n });
  await testing.ledger.begin({ type: 'exchange.v1', key: 'shop:pay:mixed' }).reverse({ of: 'shop:payout' }).transfer(FEE).commit();
  const taking = [{ of, amounts: [0n, 1n] }, { of: 'shop:pay:refund', reinstate: true }, { of: 'shop:pay:mixed' }];
  for (const input of [...taking, { of, force: true }, { of: 'shop:payout' }, { of: 'unused' }, { of, key: 'shop:pay:2' }])
    await assert.rejects(support.reverse({ key, ...input }), FORBIDDEN, inspect(input));
  await assert.rejects(ledger.begin({ type: 'refund.v1', key }).reverse({ of }).transfer(FEE).commit(), FORBIDDEN);
  await assert.rejects(ledger.resolve('shop:pay:2'), FORBIDDEN);
  const { legs, balances } = await support.reverse({ key, of, amount: 500n });
  assert.deepEqual([legs?.map(({ amount }) => amount), balances], [[15n, 500n], {}]);
  await grant({ debit: ['*'], credit: ['*'] });
  for (const [at, input] of taking.entries())
    await support.reverse({ key: `support:taking-${at}`, ...input, ...(input.of === 'shop:pay:mixed' && { reinstate: true }) });
  await grant({ force: ['shop', 'fees'] });
  await support.reverse({ key: 'support:rest', of, force: true });
  assert.deepEqual((await support.transaction(of))?.reversible, [0n, 0n]);
});

test('the retry of a refund is authorized by its `of`', async (t) => {
  const { support, grant } = await setUp(t);
  const refund = () => support.reverse({ key, of, amount: 600n });
  const tooMuch = () => support.reverse({ key: 'support:2', of, amount: 401n });
  const first = await refund();
  assert.deepEqual(await refund(), { ...first, duplicate: true });
  for (const duplicate of [false, true]) await assert.rejects(tooMuch, { reason: 'EXCEEDS_ORIGINAL', duplicate });
  await assert.rejects(support.reverse({ key, of, amount: 1n }), { code: 'KEY_REUSED' });
  await grant({ reverseKeys: ['other:'], debit: ['*'], credit: ['*'] });
  for (const retry of [refund, tooMuch]) await assert.rejects(retry, FORBIDDEN);
});

// A retry is checked against the posted legs, so it would otherwise be refused after its first attempt had committed.
test('`amounts` need rights on a zero leg only in a whole reversal, which posts it', async (t) => {
  const { admin, support, grant } = await setUp(t);
  await admin.transfer({ key: 'support:pay', legs: [PAYMENT, { ...FEE, amount: 0n }] });
  await grant({ debit: ['shop'], credit: ['ann'] });
  await assert.rejects(support.reverse({ key, of: 'support:pay', amounts: [1000n, 0n] }), FORBIDDEN);
  const refund = () => support.reverse({ key, of: 'support:pay', amounts: [999n, 0n] });
  const first = await refund();
  assert.deepEqual(await refund(), { ...first, duplicate: true });
});

test('`reverseKeys` reveal a payment only by its key, without balances or the keys of foreign refunds', async (t) => {
  const { admin, ledger, support, payment } = await setUp(t);
  await admin.reverse({ key: 'secret-1', of, amount: 333n });
  const found = await support.transaction(of);
  assert.deepEqual([found?.key, found?.reversible, found?.tags, found?.balances], [of, [667n, 21n], { order: '17' }, {}]);
  assert.deepEqual(await ledger.lookup(of), { kind: 'committed', offset: payment.offset, isVoid: false });
  const { offset } = await admin.reverse({ key: 'secret-2', of });
  assert.deepEqual((await support.transaction(of))?.reversedBy, { offset });
  await assert.rejects(support.transaction('secret-1'), FORBIDDEN);
  await assert.rejects(support.get('ann'), FORBIDDEN);
  for (const query of [{}, { tags: { order: '17' } }]) assert.deepEqual(await collect(support.transactions(query)), []);
  assert.deepEqual(await collect(ledger.tail({ from: 1, to: offset })), []);
});

test('searches, statements and tails show only the offsets in the links of foreign refunds', async (t) => {
  const { admin, ledger, support, grant, payment } = await setUp(t);
  await grant({ read: ['fees'] });
  const refund = await admin.reverse({ key: 'secret-1', of, amount: 333n });
  const undone = await admin.reverse({ key: 'secret-2', of: 'secret-1', reinstate: true });
  await admin.reverse({ key: 'secret-3', of, amounts: [1000n, 0n] });
  const { offset: to } = await admin.reverse({ key: 'secret-4', of });
  const reads = [
    await collect(support.transactions({ since: payment.offset })),
    await collect(support.statement('fees')),
    await collect(ledger.tail({ from: payment.offset, to })),
  ];
  for (const found of reads) {
    assert.deepEqual(
      found.map(({ offset }) => offset),
      [payment.offset, refund.offset, undone.offset, to],
    );
    assert.deepEqual([found[1]?.partlyReverses, found[2]?.reinstates], [[{ offset: payment.offset }], [{ offset: refund.offset }]]);
    assert.doesNotMatch(inspect(found, { depth: null }), /secret|shop:pay|reversible|reversalOffsets|refundedLegs/);
  }
});
