// Partial refunds through the SDK, against a real node: their arguments, their results and the test helpers.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type AccountRefundedLeg, verifyReceipt } from '@ledgerline/client';
import { listOf } from '../../../support/account-history.ts';
import { bankOf, declineOf, PAY } from './bank.ts';

const FEE = { from: 'shop', to: 'bank', amount: 3n };
const REFUND = { key: 'refund', of: 'pay', amount: 10n };

async function paidOf(t: TestContext) {
  const bank = await bankOf(t);
  const { offset } = await bank.accounts.transfer({ key: 'pay', legs: [PAY, FEE] });
  return { ...bank, offset, reversible: async () => (await bank.accounts.transaction('pay'))?.reversible };
}

test('an empty, zero or malformed amount is INVALID, and never becomes a whole reversal', async (t) => {
  const { ledger, accounts, offset } = await paidOf(t);
  const cases = [
    ...[null, 0n, 0, '0', '', false, Number.NaN, -1n, 1.5, '1.00', [], 2n ** 128n].map((amount) => ({ amount })),
    ...[null, '', '11', 1n, [], [0n, 0n], [1n, null], [1n, undefined], Array(2), [2n, -1n], new Set([1n, 2n])].map((amounts) => ({
      amounts,
    })),
    ...[null, 0, 'true'].map((reinstate) => ({ reinstate })),
    { amount: undefined },
    { amounts: undefined },
    { amount: undefined, amounts: undefined, reinstate: false },
    { amount: 1n, amounts: [1n, 0n] },
    { amount: 1n, amounts: [] },
    { amount: 1n, reinstate: true },
    { amounts: [1n, 0n], reinstate: true },
  ];
  for (const [at, fields] of cases.entries()) {
    const outcome = Object.values(fields)[0] === undefined ? 'unknown' : 'none';
    const refusal = { code: 'INVALID', outcome, message: new RegExp(`\`${Object.keys(fields)[0]}\\b`) };
    const input = { of: 'pay', ...(fields as object) };
    await assert.rejects(accounts.reverse({ key: 'k', ...input }), refusal, `case ${at}`);
    assert.throws(() => ledger.begin({ type: 't', key: 'k' }).reverse(input), refusal);
    await assert.rejects(
      ledger.transact({ type: 't', key: 'k' }, ({ reverse }) => void reverse(input)),
      refusal,
    );
  }
  for (const amounts of [[1n], [1n, 0n, 0n]])
    await assert.rejects(accounts.reverse({ key: 'k', of: 'pay', amounts }), { code: 'INVALID', hint: /`amounts`/ });
  assert.equal((await accounts.reverse({ ...REFUND, key: 'k' })).offset, offset + 1);
});

test('a retry matches in every form of its amount, also from the getter of a class', async (t) => {
  const { accounts, reversible } = await paidOf(t);
  class Refund {
    readonly key = REFUND.key;
    readonly of = REFUND.of;
    get amount(): string {
      return '10';
    }
  }
  const first = await accounts.reverse(new Refund());
  assert.deepEqual(await accounts.reverse({ ...REFUND, amounts: undefined, reinstate: false }), { ...first, duplicate: true });
  for (const other of [{}, { amount: 11n }, { amounts: [10n, 1n] }, { reinstate: true }])
    await assert.rejects(accounts.reverse({ key: REFUND.key, of: 'pay', ...other }), { code: 'KEY_REUSED' });
  assert.deepEqual(await reversible(), [20n, 2n]);
});

test('`begin` and `transact` refund and reinstate, and copy the list of amounts', async (t) => {
  const { ledger, reversible } = await paidOf(t);
  const amounts = [5n, 0n];
  const open = ledger.begin({ type: 't', key: 'both' }).reverse({ of: 'pay', amount: 10n }).reverse({ of: 'pay', amounts });
  amounts[0] = 6n;
  await open.commit();
  assert.deepEqual(await reversible(), [15n, 2n]);
  await ledger.transact({ type: 't', key: 'undo' }, ({ reverse }) => void reverse({ of: 'both', reinstate: true }));
  assert.deepEqual(await reversible(), [30n, 3n]);
});

test('`reversible` becomes strings in JSON, also by itself and in a copy of its transaction', async (t) => {
  const { accounts } = await paidOf(t);
  await accounts.reverse(REFUND);
  const found = (await accounts.transaction('pay')) ?? assert.fail();
  for (const value of [found, { ...found }, { reversible: found.reversible }])
    assert.deepEqual(JSON.parse(JSON.stringify(value)).reversible, ['20', '2']);
  assert.deepEqual(structuredClone(found.reversible), [20n, 2n]);
});

test('a read, a tail, a statement and a receipt file show the same links', async (t) => {
  const { ledger, accounts, offset } = await paidOf(t);
  const refund = await accounts.reverse(REFUND);
  const undo = await accounts.reverse({ key: 'undo', of: REFUND.key, reinstate: true });
  const lines = await listOf(accounts.statement('alice'));
  const refundedLegs: AccountRefundedLeg[] = [0, 1].map((leg) => ({ leg, offset, originalLeg: 1 - leg }));
  for (const [receipt, links, legs] of [
    [refund, [[], ['pay'], undefined], refundedLegs],
    [undo, [[], undefined, [REFUND.key]], undefined],
  ] as const) {
    const { place = '' } = receipt;
    const reads = [
      await accounts.transaction(receipt.key),
      await ledger.get(receipt.offset),
      verifyReceipt(await ledger.receipt(place), place),
    ];
    for (const read of reads) assert.deepEqual([read?.legs, read?.refundedLegs], [receipt.legs, legs]);
    for (const read of [...reads, lines.find((line) => line.offset === receipt.offset)])
      assert.deepEqual(
        [read?.reverses, read?.partlyReverses, read?.reinstates].map((list) => list?.map(({ key }) => String(key))),
        links,
      );
  }
});

test('a refund whose response is lost counts once, and one that is overtaken is declined', async (t) => {
  const { memory, ledger, accounts, reversible } = await paidOf(t);
  memory.dropNextResponse();
  await accounts.reverse(REFUND);
  const concurrent = memory.beforeNextCommit(async () => void (await accounts.reverse({ ...REFUND, key: 'earlier' })));
  const { offset = 0, hint } = await declineOf(accounts.reverse({ key: 'later', of: 'pay', amount: 11n }), 'EXCEEDS_ORIGINAL');
  await concurrent;
  assert.deepEqual(await reversible(), [10n, 1n]);
  assert.match(hint ?? '', /`reversible`/);
  const { place = '' } = (await ledger.get(offset)) ?? assert.fail();
  assert.equal(verifyReceipt(await ledger.receipt(place), place).declined?.reason, 'EXCEEDS_ORIGINAL');
});

test('the hint for a captured hold advises only `reverse`, because a transfer back does not count as a refund', async (t) => {
  const { accounts } = await bankOf(t);
  await accounts.hold({ key: 'auth', ...PAY });
  await accounts.capture({ key: 'capture', hold: 'auth' });
  const hint = /^to return all or part of the money, `reverse` the capture\. /;
  await assert.rejects(accounts.release({ key: 'release', hold: 'auth' }), { reason: 'HOLD_CAPTURED', hint });
});
