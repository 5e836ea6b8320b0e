// Refunds of the card recipe: each is paid once, at any age, and restores no daily limit.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { authorise, clear, refund } from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { funded, RUN_AT } from '../../support/recipe-scenarios.ts';

const DAY_MS = 24 * 3_600_000;
const [user, WALLET] = ['alice', 'wallets:alice'];

/** Alice had 1000.00, and has bought shoes for 30.00. Her daily limit is 80.00. */
async function afterPurchase(context: TestContext) {
  const testing = await memoryLedger({ startTime: RUN_AT });
  context.after(() => testing.close());
  const { ledger, clock } = testing;
  const accounts = ledger.accounts();
  await funded(
    { [WALLET]: 1000_00n, 'wallets:bob': 0n, 'network:other': 0n, suspense: 0n },
    { [WALLET]: { budget: { day: 80_00n } } },
  )(accounts);
  const authorised = (id: string, amount: bigint) =>
    authorise(accounts, { id, user, amount, at: new Date(clock.now()), allowsPartial: true });
  const cleared = (id: string, amount: bigint) => clear(accounts, { id, user, amount, hold: id, isLast: true });
  const buy = async (id: string, amount: bigint) =>
    assert.deepEqual([await authorised(id, amount), await cleared(id, amount)], [amount, 'ok']);
  await buy('shoes', 30_00n);
  const refunded = (id: string, amount: bigint, changes = {}) => refund(ledger, { id, user, amount, clearing: 'shoes', ...changes });
  /** The wallet, `suspense`, and what is owed to the network. */
  const books = async () => [
    ...(await accounts.get([WALLET, 'suspense'])).map((account) => account?.balance),
    (await accounts.totals({ prefix: 'network:' })).assets['EUR/2']?.balance,
  ];
  return { testing, accounts, authorised, cleared, buy, refunded, books };
}

for (const days of [0, 1, 400]) {
  for (const spent of [3_00n, 50_00n]) {
    test(`a refund after ${days} days is paid once, and leaves the limit of a day that has spent ${spent}`, async (context) => {
      const { testing, authorised, buy, refunded, books } = await afterPurchase(context);
      await testing.clock.advance(days * DAY_MS);
      await buy('coffee', spent);
      assert.deepEqual(await Promise.all([refunded('r1', 10_00n), refunded('r1', 10_00n)]), ['ok', 'ok']);
      assert.equal(await refunded('r2', 20_00n), 'ok');
      const left = 80_00n - spent - (days === 0 ? 30_00n : 0n);
      assert.equal(await authorised('most', 80_00n), left || 'BUDGET_EXCEEDED');
      await testing.clock.advance(8 * DAY_MS);
      assert.equal(await authorised('next', 90_00n), 80_00n);
      assert.deepEqual([await refunded('r1', 10_00n), await refunded('r2', 20_00n)], ['ok', 'ok']);
      assert.deepEqual(await books(), [1000_00n - spent, 0n, spent]);
    });
  }
}

test('concurrent refunds return at most the clearing to the wallet, and the others go to suspense', async (context) => {
  const { refunded, books } = await afterPurchase(context);
  const all = () => Promise.all(['r1', 'r2', 'r3', 'r4'].map((id) => refunded(id, 12_00n)));
  const [results, duplicates] = await Promise.all([all(), all()]);
  assert.deepEqual([results.toSorted(), duplicates], [['in suspense', 'in suspense', 'ok', 'ok'], results]);
  assert.deepEqual(
    [await refunded('r5', 6_01n), await refunded('r6', 6_00n), await refunded('r7', 1n)],
    ['in suspense', 'ok', 'in suspense'],
  );
  assert.deepEqual([await all(), await books()], [results, [1000_00n, 30_02n, -30_02n]]);
  await assert.rejects(refunded('r6', 5_00n), { code: 'KEY_REUSED' });
});

test('an earlier reversal of the clearing counts as a refund, unless it was declined', async (context) => {
  const { accounts, refunded, books } = await afterPurchase(context);
  await accounts.reverse({ key: 'refund:r1', of: 'clearing:shoes', amount: 10_00n });
  await accounts.transfer({ key: 'settlement', from: 'network:other', to: 'bank', amount: 17_00n });
  await assert.rejects(accounts.reverse({ key: 'refund:r2', of: 'clearing:shoes' }), { reason: 'INSUFFICIENT_FUNDS' });
  assert.deepEqual([await refunded('r2', 20_00n), await refunded('r3', 1n)], ['ok', 'in suspense']);
  assert.deepEqual(await books(), [1000_00n, 1n, -17_01n]);
});

test('a refund that overtakes its clearing succeeds when it is retried, also without an authorisation', async (context) => {
  const { cleared, refunded, books } = await afterPurchase(context);
  await assert.rejects(refunded('r1', 5_00n, { clearing: 'offline' }), /not posted yet/);
  await cleared('offline', 5_00n);
  assert.deepEqual([await refunded('r1', 5_00n, { clearing: 'offline' }), await books()], ['ok', [970_00n, 0n, 30_00n]]);
});

test('a wallet gets no refund of a clearing that it did not pay', async (context) => {
  const { accounts, cleared, refunded, books } = await afterPurchase(context);
  await accounts.update({ key: 'close', id: WALLET, status: 'closed' });
  assert.equal(await cleared('late', 5_00n), 'in suspense');
  await accounts.update({ key: 'reopen', id: WALLET, status: 'open' });
  assert.deepEqual([await refunded('r1', 5_00n, { clearing: 'late' }), await books()], ['in suspense', [970_00n, 0n, 30_00n]]);
  assert.equal(await refunded('r2', 1n, { user: 'bob' }), 'in suspense');
});

test('a refund beyond the limit of 255 partial refunds goes to suspense', async (context) => {
  const { refunded, books } = await afterPurchase(context);
  await Promise.all(Array.from({ length: 255 }, (_, at) => refunded(`r${at}`, 1n)));
  assert.deepEqual(
    [await refunded('over', 1n), await refunded('rest', 27_45n), await refunded('over', 1n)],
    ['in suspense', 'ok', 'in suspense'],
  );
  assert.deepEqual(await books(), [1000_00n, 1n, -1n]);
});
