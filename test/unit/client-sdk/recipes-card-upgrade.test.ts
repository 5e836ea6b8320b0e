// The card recipe takes over, in the middle of a day, from the versions that had an account for each day.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Accounts } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import * as cards from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { legacyExample } from '../../support/legacy-recipes.ts';
import { funded, RUN_AT } from '../../support/recipe-scenarios.ts';

const DAY_MS = 24 * 3_600_000;
const user = 'alice';
const message = { user, amount: 20_00n, at: new Date(RUN_AT), dailyLimit: 80_00n, allowsPartial: false };

const owed = async (accounts: Accounts) => (await accounts.totals({ prefix: 'network:' })).assets['EUR/2']?.balance;

for (const version of ['0.5.0', '0.8.0'] as const) {
  test(`a card keeps the day's limit, its holds and the results of the messages that ${version} handled`, async () => {
    await using testing = await memoryLedger({ startTime: RUN_AT });
    const { ledger } = testing;
    const accounts = ledger.accounts();
    await funded({ 'wallets:alice': 500_00n, 'network:other': 0n })(accounts);
    const old = await legacyExample<typeof cards>('recipes/card-authorisation', version);
    const handle = async ({ authorise, clear, chargeBack }: typeof cards) => [
      ...(await Promise.all(['a1', 'a2', 'a3'].map((id) => authorise(accounts, { ...message, id })))),
      await authorise(accounts, { ...message, id: 'declined', amount: 30_00n }),
      await clear(accounts, { ...message, id: 'c1', hold: 'a1', isLast: true }),
      await chargeBack(accounts, { id: 'b1', user, amount: 1_00n }),
    ];
    const results = await handle(old);
    assert.deepEqual(results, [20_00n, 20_00n, 20_00n, 'LIMIT_EXCEEDED', 'ok', 'ok']);
    await cards.setDailyLimit(accounts, { id: 'today', user, amount: 80_00n - 60_00n });
    const offset = await ledger.committedOffset();
    assert.deepEqual(await handle(cards), results);
    await assert.rejects(cards.authorise(accounts, { ...message, id: 'a1', amount: 1n }), { code: 'KEY_REUSED' });
    assert.equal(await ledger.committedOffset(), offset);

    const most = (id: string) => cards.authorise(accounts, { ...message, id, amount: 100_00n, allowsPartial: true });
    assert.equal(await cards.adjust(accounts, { id: 'i1', hold: 'a2', by: 5_00n }), 'ok');
    assert.deepEqual([await most('a4'), await cards.cancel(ledger, 'a3'), await most('a5')], [15_00n, 'ok', 'BUDGET_EXCEEDED']);
    // An instance that is not upgraded yet cannot reserve again either.
    await assert.rejects(old.authorise(accounts, { ...message, id: 'a4', amount: 100_00n, allowsPartial: true }), { code: 'KEY_REUSED' });

    await testing.clock.advance(DAY_MS);
    await cards.setDailyLimit(accounts, { id: 'tomorrow', user, amount: 80_00n });
    assert.equal(await cards.clear(accounts, { ...message, id: 'c2', hold: 'a2', isLast: true }), 'ok');
    assert.equal(await most('a6'), 80_00n);
    assert.equal(await cards.refund(ledger, { id: 'r1', user, clearing: 'c1', amount: 20_00n }), 'ok');
    const wallet = await accounts.get('wallets:alice');
    assert.deepEqual([wallet?.balance, wallet?.heldDebits, await owed(accounts)], [479_00n, 95_00n, 21_00n]);
  });
}

test('a refund that 0.8.0 paid is not paid again, and the rest is paid after the account of its day was swept', async () => {
  await using testing = await memoryLedger({ startTime: RUN_AT });
  const { ledger } = testing;
  const accounts = ledger.accounts();
  await funded({ 'wallets:alice': 500_00n, 'network:other': 0n })(accounts);
  const old = await legacyExample<typeof cards>('recipes/card-authorisation', '0.8.0');
  await old.authorise(accounts, { ...message, id: 'a1' });
  await old.clear(accounts, { ...message, id: 'c1', hold: 'a1', isLast: true });
  const part = { user, clearing: 'c1', amount: 10_00n };
  await old.refund(ledger, { ...part, id: 'r1' });
  await testing.clock.advance(8 * DAY_MS);
  await old.authorise(accounts, { ...message, id: 'a2', at: new Date(testing.clock.now()) });
  for (const id of ['r1', 'r2']) assert.equal(await cards.refund(ledger, { ...part, id }), 'ok');
  const balances = (await accounts.get(['wallets:alice', 'network:alice:6', 'network:other'])).map((account) => account?.balance);
  assert.deepEqual(balances, [500_00n, 0n, 0n]);
});

test('a wallet without a daily limit fails new authorisations until it has one, and earlier ones keep their results', async () => {
  await using testing = await memoryLedger({ startTime: RUN_AT });
  const { ledger } = testing;
  const accounts = ledger.accounts();
  await funded({ 'wallets:alice': 500_00n, 'wallets:closed': 0n, 'network:other': 0n })(accounts);
  const old = await legacyExample<typeof cards>('recipes/card-authorisation', '0.8.0');
  const authorised = (id: string, amount: bigint, changes = {}, { authorise } = cards) =>
    authorise(accounts, { ...message, id, amount, ...changes });
  const handle = async (recipe: typeof cards) => [
    await authorised('approved', 20_00n, {}, recipe),
    await authorised('declined', 90_00n, {}, recipe),
    await recipe.cancel(ledger, 'late'),
    await authorised('late', 1_00n, {}, recipe),
  ];
  for (const recipe of [old, cards]) assert.deepEqual(await handle(recipe), [20_00n, 'LIMIT_EXCEEDED', 'ok', 'CANCELLED']);
  await assert.rejects(authorised('new', 90_00n), /wallets:alice has no daily limit: call setDailyLimit/);
  await accounts.update({ key: 'monthly', id: 'wallets:alice', budget: { month: 900_00n } });
  await assert.rejects(authorised('new', 90_00n), /has no daily limit/);
  await cards.setDailyLimit(accounts, { id: 'l1', user, amount: 90_00n });
  assert.equal(await authorised('new', 90_00n), 90_00n);

  await cards.close(ledger, { id: 'x1', user: 'closed' });
  const others = await Promise.all(['closed', 'unknown'].map((other) => authorised(other, 1n, { user: other })));
  assert.deepEqual(others, ['ACCOUNT_CLOSED', 'UNKNOWN_ACCOUNT']);
});

test("a daily limit keeps the other periods and the zone of the wallet's budget", async () => {
  await using testing = await memoryLedger({ startTime: RUN_AT });
  const accounts = testing.ledger.accounts();
  const budget = { month: 900_00n, timeZone: 'Asia/Tokyo' };
  await accounts.open({ id: 'wallets:alice', asset: 'EUR/2', budget });
  for (const id of ['l1', 'l1']) await cards.setDailyLimit(accounts, { id, user, amount: 80_00n });
  assert.deepEqual((await accounts.get('wallets:alice'))?.budget, { ...budget, day: 80_00n });
});
