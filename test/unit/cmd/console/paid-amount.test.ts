// A list of transactions shows what was paid, not one of the legs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { paidAmount } from '../../../../cmd/console/transactions/paid-amount.ts';

const ASSETS: Readonly<Record<string, string>> = { ann: 'EUR/2', bob: 'EUR/2', issuer: 'MILES' };

for (const [name, legs, expected, isPartial = false] of [
  ['two wallets', 'gift shop 300, ann shop 700', '1000'],
  ['two payees', 'ann shop 970, ann fees 30', '1000'],
  ['a fee that the payee passes on', 'shop fees 30, ann shop 1000', '1000'],
  ['a top-up', 'bank ann 200, ann shop 1000', '1000'],
  ['a refund to two wallets', 'fees shop 30, shop ann 700, shop gift 300', '1000'],
  ['cashback', 'ann shop 1000, shop ann 50', '1000'],
  ['legs that only a later one connects', 'gift shop 300, card deli 600, card shop 100', '1000'],
  ['separate payments in one asset', 'ann shop 300, bob deli 700', '1000'],
  ['a reward in another asset', 'ann shop 1000, issuer member 9000', '1000'],
  ['a leg of an unknown asset', 'ann shop 300, card deli 700', '300', true],
  ['large amounts', 'ann shop 9007199254740992, gift shop 1', '9007199254740993'],
] as const)
  test(`the amount of a transaction with ${name}`, () => {
    const movements = legs.split(', ').map((leg) => {
      const [from = '', to = '', amount = ''] = leg.split(' ');
      return { from, to, amount };
    });
    const paid = paidAmount(movements, (id) => ASSETS[id]);
    assert.deepEqual([paid?.amount, paid?.isPartial], [expected, isPartial]);
  });
