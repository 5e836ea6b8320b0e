// Refunds that would move the wrong money: by `amount` after a top-up, and the plain reversal of a dispute.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { hasToppedUpPayer } from '../../../../consensus/accounts/refund-shares.ts';
import { disputedSale, toppedUp, WALLETS } from '../../../support/refused-refunds.ts';

const REFUSED = { code: 'INVALID', outcome: 'none', message: /paid out more than it received/, hint: /`amounts`.*Keep the key/ };

test('the credits and debits of an account count together', () => {
  const legs = (last: bigint) => [...toppedUp('').legs, ...toppedUp('', last).legs];
  assert.deepEqual([1799n, 1800n].map(legs).map(hasToppedUpPayer), [true, false]);
});

test('every call refuses a refund by amount after a top-up, and leaves its key unused', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const accounts = ledger.accounts();
  await accounts.open(WALLETS);
  await accounts.grant({ key: 'grant', name: 'support', keyPrefix: 'support:', reverseKeys: ['pay:'] });
  await using support = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'support', role: 'scoped' } });
  await accounts.transferMany([0n, 200n, 999n, 1000n].map((topUp) => toppedUp(`pay:${topUp}`, topUp)));

  const before = await ledger.committedOffset();
  const refund = { of: 'pay:200', amount: 100n };
  const options = { type: 'refund', key: 'refund' };
  const refused = [
    () => accounts.reverse({ key: 'refund', ...refund }),
    () => accounts.reverse({ key: 'refund', of: 'pay:999', amount: 1000n, force: true }),
    () => support.accounts().reverse({ key: 'support:1', ...refund }),
    () => ledger.begin(options).reverse({ of: 'pay:0', amount: 1n }).reverse(refund).commit(),
    () => ledger.transact(options, (decision) => void decision.put('a', 'b').reverse(refund)),
  ];
  for (const call of refused) await assert.rejects(call, REFUSED, String(call));
  await assert.rejects(support.accounts().reverse({ key: 'support:1', of: 'other', amount: 1n }), { code: 'FORBIDDEN' });
  assert.equal(await ledger.committedOffset(), before);

  // The originals are still pending, and share a message with their refunds.
  await Promise.all([
    accounts.transfer(toppedUp('pending')),
    accounts.transfer(toppedUp('plain', 0n)),
    assert.rejects(accounts.reverse({ key: 'early', of: 'pending', amount: 1n }), REFUSED),
    ...Array.from({ length: 20 }, (_, at) => accounts.reverse({ key: `part-${at}`, of: 'plain', amount: 1n })),
  ]);
  assert.deepEqual((await accounts.transaction('plain'))?.reversible, [0n, 980n]);
  await support.accounts().reverse({ key: 'support:1', of: 'pay:1000', amount: 1n });
  await accounts.reverse({ key: 'refund', of: 'pay:999', amounts: [0n, 200n] });
  await accounts.reverse({ key: 'rest', of: 'pay:999' });
});

test('the plain reversal of a dispute names `reinstate`, which makes the payment refundable again', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(WALLETS);
  await disputedSale(testing.ledger);
  const won = { key: 'won', of: 'dispute' };
  await assert.rejects(accounts.reverse(won), { code: 'INVALID', outcome: 'none', message: /`reinstate`/, hint: /Keep the key/ });
  await accounts.reverse({ ...won, reinstate: true });
  assert.deepEqual((await accounts.transaction('sale'))?.reversible, [1000n]);
});
