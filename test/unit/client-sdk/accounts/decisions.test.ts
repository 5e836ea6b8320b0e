// Account writes within `transact` and `begin()`, against a real node.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Decision } from '@ledgerline/client';
import { generatedKey } from '../../../support/generated-key.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { bankOf, declineOf, PAY, TOO_MUCH } from './bank.ts';

const ORDER = { type: 'order.v1', key: 'k' };

function failing(): never {
  throw new Error('the function fails this time');
}

test('account writes commit with the puts, and every retry has their effects', async (t) => {
  const { ledger } = await bankOf(t);
  const first = await ledger.transact(ORDER, ({ put, transfer }) => {
    put('order', 'paid');
    transfer(PAY);
    return 'paid';
  });
  assert.deepEqual([first.receipt?.legs, first.receipt?.balances], [[PAY], { alice: 70n, shop: 30n }]);
  for (const decide of [(decision: Decision) => decision.transfer(TOO_MUCH), failing])
    assert.deepEqual(await ledger.transact<unknown>(ORDER, decide), { value: 'paid', receipt: { ...first.receipt, duplicate: true } });
});

test('a decision with only account writes commits under its own type, and takes no locks', async (t) => {
  const { ledger } = await bankOf(t);
  const { receipt } = await ledger.transact(ORDER, (decision) => decision.transfer(PAY));
  const transaction = await ledger.get(receipt?.offset ?? 0);
  assert.deepEqual([transaction?.type, transaction?.locks, transaction?.legs], ['order.v1', [], [PAY]]);
});

test('a declined decision writes nothing, and every retry is declined whatever it decides', async (t) => {
  const { ledger } = await bankOf(t);
  const declined = (decision: Decision) =>
    decision
      .put('order', 'paid')
      .transfer({ legs: [PAY, PAY] })
      .hold({ id: 'h', ...TOO_MUCH });
  const first = await declineOf(ledger.transact(ORDER, declined), 'INSUFFICIENT_FUNDS');
  assert.deepEqual([first.leg, first.duplicate], [2, false]);
  for (const decide of [declined, (decision: Decision) => decision.transfer(PAY), (decision: Decision) => decision.refuse(1), failing]) {
    const { leg, offset, duplicate } = await declineOf(ledger.transact<unknown>(ORDER, decide), 'INSUFFICIENT_FUNDS');
    assert.deepEqual([leg, offset, duplicate], [2, first.offset, true]);
  }
  assert.equal((await ledger.transact({ type: 'read' }, (decision) => decision.text('order'))).value, undefined);
  assert.equal(await ledger.committedOffset(), first.offset);
});

test('refuse discards account writes', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  assert.equal((await ledger.transact<string>(ORDER, (decision) => decision.transfer(PAY).refuse('no'))).value, 'no');
  assert.equal((await accounts.get('alice'))?.balance, 100n);
});

test('a decision may not use upTo, a key, or a hold without an id', async (t) => {
  const { ledger } = await bankOf(t);
  for (const decide of [
    (decision: Decision) => decision.transfer({ legs: [{ ...PAY, upTo: true }] }),
    (decision: Decision) => decision.transfer({ ...PAY, key: 'k' } as never),
    (decision: Decision) => decision.hold(PAY as never),
  ])
    assert.equal((await failureOf(ledger.transact(ORDER, decide))).code, 'INVALID');
});

test('begin applies all kinds of account writes in call order, or none', async (t) => {
  const { ledger } = await bankOf(t);
  const receipt = await ledger
    .begin({ type: 'setup', key: await generatedKey(ledger) })
    .open({ id: 'bob', asset: 'EUR/2' })
    .update({ id: 'bob', max: 40 })
    .transfer({ from: 'alice', to: 'bob', amount: 99, upTo: true })
    .hold({ id: 'h', from: 'bob', to: 'shop', amount: 40 })
    .capture({ hold: 'h', amount: 10, keepRest: true })
    .release({ hold: 'h' })
    .commit();
  assert.deepEqual([receipt.created, receipt.balances], [['bob'], { alice: 60n, bob: 30n, shop: 10n }]);
  const undo = (key: string) => ledger.begin({ type: 'undo', key }).put('a', '1').reverse({ of: receipt.key });
  assert.equal((await declineOf(undo('a').transfer(TOO_MUCH).commit(), 'INSUFFICIENT_FUNDS')).leg, 2);
  assert.deepEqual((await undo('b').commit()).balances, { alice: 100n, bob: 0n, shop: 0n });
});
