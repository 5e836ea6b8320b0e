// The examples of docs/budgets.md through the SDK and the in-memory ledger, and the arguments that it refuses.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { type AccountOpen, Ledgerline } from '@ledgerline/client';
import { collect } from '../../../support/account-journal.ts';
import { blockIn } from '../../../support/page.ts';
import { submitPlain } from '../../../support/plain-grpc.ts';
import { bankOf, declineOf } from './bank.ts';

const asset = 'EUR/2';
const HOUR_MS = 3_600_000;
const MONDAY_NOON = Date.parse('2030-01-07T12:00Z');
const FAMILY = { id: 'family', asset, budget: { month: 900n, timeZone: 'Asia/Tokyo' } };
const CARD = { id: 'card', asset, min: null, budget: { day: 100n, week: 300n }, budgetGroups: ['family'] };

async function budgetsOf(t: TestContext, opened: readonly AccountOpen[] = [FAMILY, CARD], startTime = MONDAY_NOON) {
  const bank = await bankOf(t, { startTime });
  const { accounts, memory } = bank;
  await accounts.open(opened);
  let keys = 0;
  const key = () => `key-${keys++}`;
  return {
    ...bank,
    key,
    pay: (amount: bigint, from = 'card') => accounts.transfer({ key: key(), from, to: 'shop', amount }),
    hold: (id: string, amount: bigint) => accounts.hold({ key: id, from: 'card', to: 'shop', amount }),
    used: async (...ids: string[]) => (await accounts.get(ids)).map((account) => account?.budgetUsed),
    passHours: (hours: number) => memory.clock.advance(hours * HOUR_MS),
  };
}

test('a payment counts against its own budget and its groups, and a decline names the owner', async (t) => {
  const { accounts, pay, used, key } = await budgetsOf(t);
  assert.deepEqual(Object.keys((await pay(80n)).balances ?? {}), ['card', 'shop']);
  const dinner = { key: 'dinner', from: 'card', to: 'shop', amount: 21n };
  assert.equal((await declineOf(accounts.transfer(dinner), 'BUDGET_EXCEEDED')).account, 'card');
  await accounts.update({ key: key(), id: 'family', budget: { ...FAMILY.budget, month: 99n } });
  assert.equal((await declineOf(pay(20n), 'BUDGET_EXCEEDED')).account, 'family');
  await pay(19n);
  await pay(0n);
  assert.equal((await declineOf(accounts.transfer(dinner), 'BUDGET_EXCEEDED')).duplicate, true);
  assert.deepEqual(await used('card', 'family', 'shop'), [{ day: 99n, week: 99n }, { month: 99n }, undefined]);
});

test('`get`, `list` and `changed` have both settings, also as JSON', async (t) => {
  const { accounts, pay } = await budgetsOf(t, [FAMILY]);
  await accounts.open(CARD);
  await pay(5n);
  await accounts.update({ key: 'note', id: 'card', metadata: { tier: 1 } });
  const [listed] = await collect(accounts.list({ prefix: 'card' }));
  const [changed] = (await accounts.transaction('note'))?.changed ?? [];
  const settings = { budget: { day: '100', week: '300', timeZone: 'UTC' }, budgetGroups: ['family'], metadata: { tier: 1 } };
  for (const found of [await accounts.get('card'), listed, changed]) {
    const { budget, budgetGroups, metadata, budgetUsed } = JSON.parse(JSON.stringify(found));
    assert.deepEqual({ budget, budgetGroups, metadata }, settings);
    assert.deepEqual(budgetUsed, found === changed ? undefined : { day: '5', week: '5' });
  }
  await accounts.update({ key: 'free', id: 'card', budget: null, budgetGroups: [] });
  assert.deepEqual(Object.keys((await accounts.get('card')) ?? {}), Object.keys((await accounts.get('shop')) ?? {}));
  await pay(1_000n);
});

test('funds are checked before the budget, and the budget before the payee', async (t) => {
  const { accounts, key } = await budgetsOf(t, [{ id: 'kiosk', asset, max: 1n }]);
  await accounts.update({ key: key(), id: 'alice', budget: { day: 10n } });
  for (const [amount, reason] of [
    [101n, 'INSUFFICIENT_FUNDS'],
    [11n, 'BUDGET_EXCEEDED'],
    [10n, 'LIMIT_EXCEEDED'],
  ] as const)
    await declineOf(accounts.transfer({ key: key(), from: 'alice', to: 'kiosk', amount }), reason);
});

test('a hold counts when it is placed, and returns only to the periods that counted it', async (t) => {
  const { accounts, hold, pay, used, key, passHours } = await budgetsOf(t);
  await hold('captured', 40n);
  await hold('released', 60n);
  await passHours(24);
  await pay(100n);
  await accounts.capture({ key: key(), hold: 'captured' });
  await accounts.release({ key: key(), hold: 'released' });
  assert.deepEqual(await used('card', 'family'), [{ day: 100n, week: 140n }, { month: 140n }]);
});

test('an expiry returns the hold, unless the payer has left the group in between', async (t) => {
  const { accounts, used, key, passHours } = await budgetsOf(t);
  await accounts.hold({ key: key(), from: 'card', to: 'shop', amount: 70n, expiresInMs: HOUR_MS });
  for (const budgetGroups of [[], ['family']]) await accounts.update({ key: key(), id: 'card', budgetGroups });
  await passHours(1);
  assert.deepEqual(await used('card', 'family'), [{ day: 0n, week: 0n }, { month: 70n }]);
});

test('forced captures count, but forced transfers and refunds do not', async (t) => {
  const { accounts, hold, used, key } = await budgetsOf(t);
  await accounts.transfer({ key: 'paid', from: 'card', to: 'shop', amount: 90n });
  await accounts.reverse({ key: 'refund', of: 'paid' });
  await accounts.reverse({ key: key(), of: 'refund', reinstate: true });
  await accounts.transfer({ key: key(), from: 'card', to: 'shop', amount: 500n, force: true });
  await hold('late', 10n);
  await accounts.release({ key: key(), hold: 'late' });
  await hold('tip', 10n);
  await declineOf(accounts.capture({ key: key(), hold: 'tip', amount: 11n, excess: 'checked' }), 'BUDGET_EXCEEDED');
  await accounts.capture({ key: key(), hold: 'tip', amount: 15n, excess: 'forced' });
  await accounts.capture({ key: key(), hold: 'late', amount: 7n, excess: 'forced' });
  assert.deepEqual(await used('card'), [{ day: 112n, week: 112n }]);
});

test('sources share what their group has left', async (t) => {
  const members = ['a', 'b', 'c'].map((id) => ({ id, asset, min: null, budgetGroups: ['team'] }));
  const { accounts, key } = await budgetsOf(t, [{ id: 'team', asset, budget: { day: 100n } }, ...members]);
  const sources = [{ account: 'a', atMost: 30n }, { account: 'b' }, { account: 'c' }];
  assert.equal((await declineOf(accounts.transfer({ key: key(), sources, to: 'shop', amount: 101n }), 'BUDGET_EXCEEDED')).account, 'team');
  const { legs } = await accounts.transfer({ key: key(), sources, to: 'shop', amount: 500n, upTo: true });
  assert.deepEqual(
    legs?.map(({ from, amount }) => `${from} ${amount}`),
    ['a 30', 'b 70'],
  );
});

test('a date has 23 or 25 hours when the clocks change, and a value date has no effect', async (t) => {
  for (const [midnight, hours] of [
    ['2030-03-31T00:00+01:00', 23],
    ['2030-10-27T00:00+02:00', 25],
  ] as const) {
    const card = { id: 'card', asset, min: null, budget: { day: 100n, timeZone: 'Europe/Berlin' } };
    const { accounts, memory, pay, used, key } = await budgetsOf(t, [card], Date.parse(midnight));
    await accounts.transfer({ key: key(), from: 'card', to: 'shop', amount: 100n, effectiveAt: new Date('2029-01-01') });
    await memory.clock.advance(hours * HOUR_MS - 1);
    await declineOf(pay(1n), 'BUDGET_EXCEEDED');
    await memory.clock.advance(1);
    assert.deepEqual(await used('card'), [{ day: 0n }]);
    await pay(100n);
  }
});

test('a new amount or zone keeps the count, and a new kind of period starts at zero', async (t) => {
  const { accounts, pay, used, key, passHours } = await budgetsOf(t);
  await pay(100n);
  await accounts.update({ key: key(), id: 'card', budget: { day: 150n, month: 500n, timeZone: 'Asia/Tokyo' } });
  assert.deepEqual(await used('card'), [{ day: 100n, month: 0n }]);
  // It is already Tuesday at UTC+14, and still Monday in Honolulu until 10:00 UTC on Tuesday.
  await accounts.update({ key: key(), id: 'card', budget: { day: 150n, timeZone: 'Pacific/Kiritimati' } });
  await pay(100n);
  await accounts.update({ key: key(), id: 'card', budget: { day: 150n, timeZone: 'Pacific/Honolulu' } });
  await passHours(23);
  assert.deepEqual(await used('card'), [{ day: 100n }], 'Tuesday is not spent twice');
  for (const budget of [null, { day: 150n }]) await accounts.update({ key: key(), id: 'card', budget });
  assert.deepEqual(await used('card'), [{ day: 0n }]);
});

test('a zone that is already in the next month resets the count, and an earlier hold returns nothing to it', async (t) => {
  const card = { id: 'card', asset, min: null, budget: { month: 900n, timeZone: 'America/New_York' } };
  const { ledger, pay, used, key } = await budgetsOf(t, [card], Date.parse('2030-01-31T20:00-05:00'));
  await pay(800n);
  const leg = { from: 'card', to: 'shop', amount: 100n };
  await ledger
    .begin({ type: 'move', key: key() })
    .hold({ id: 'earlier', ...leg })
    .update({ id: 'card', budget: { month: 1_000n } })
    .transfer({ ...leg, amount: 7n })
    .release({ hold: 'earlier' })
    .commit();
  assert.deepEqual(await used('card'), [{ month: 7n }]);
});

test('no response about a declined key names a group that the caller may not read', async (t) => {
  const { accounts, memory, key } = await budgetsOf(t, [{ ...FAMILY, budget: { month: 5n } }, CARD]);
  const grant = (read: string[], debit = ['card']) =>
    accounts.grant({ key: key(), name: 'app', keyPrefix: 'app:', debit, credit: ['shop'], read });
  await grant(['family']);
  await using app = await Ledgerline.connect(memory.url, { onBehalfOf: { name: 'app', role: 'scoped' } });
  const pay = (key: string, amount = 6n) => app.accounts().transfer({ key, from: 'card', to: 'shop', amount });
  /** Whether the result of a payment, of a reused key, of `lookup` and of `resolve` names the account. */
  const naming = async (id: string, key: string) => {
    const results = [await pay(key).catch((error) => error), await pay(key, 7n).catch((error) => error)];
    results.push(await app.lookup(key), await app.resolve(key));
    return results.map((result) => inspect(result, { depth: 5 }).includes(`'${id}'`));
  };
  assert.deepEqual(await naming('family', 'app:first'), [true, true, true, true]);
  await grant([]);
  assert.deepEqual(await naming('family', 'app:first'), [false, false, false, false]);
  await assert.rejects(pay('app:first'), { reason: 'BUDGET_EXCEEDED', message: /of a budget \(/ });
  // Only a retry shows that the stored account is the payer.
  assert.deepEqual([await naming('card', 'app:second'), await naming('card', 'app:second')], Array(2).fill([true, false, false, false]));
  await grant(['card'], ['card', 'family']);
  assert.deepEqual(await naming('family', 'app:first'), [false, false, false, false]);
  assert.deepEqual(await naming('card', 'app:second'), [true, true, true, true]);
  const guess = await app
    .accounts()
    .transfer({ key: 'app:first', from: 'family', to: 'shop', amount: 6n })
    .catch((error) => error);
  assert.deepEqual([guess.code, guess.declined.account], ['KEY_REUSED', undefined]);
});

test('the card on a shared wallet counts each payment once, can be refunded, and cannot pay without the wallet', async (t) => {
  const { ledger, accounts } = await bankOf(t, { startTime: MONDAY_NOON });
  await accounts.open([{ id: 'mint', asset: 'JPY', min: null }, ...['wallet', 'cafe'].map((id) => ({ id, asset: 'JPY' }))]);
  await accounts.transfer({ key: 'top-up', from: 'mint', to: 'wallet', amount: 1_000n });
  const code = [0, 1, 2].map((index) => blockIn('docs/budgets.md#cards-on-a-shared-wallet', 'ts', index)).join('');
  const example = new Function('ledger', 'accounts', `return (async () => {\n${code}})();`);
  const state = async () => (await accounts.get(['wallet', 'card', 'cafe', 'family'])).map((one) => [one?.balance, one?.budgetUsed]);
  const expected = [
    [940n, undefined],
    [0n, { day: 80n }],
    [60n, undefined],
    [0n, { month: 80n }],
  ];
  for (const run of ['first', 'retry']) {
    await example(ledger, accounts);
    assert.deepEqual(await state(), expected, run);
  }
  const [fund, pay] = [
    { from: 'wallet', to: 'card' },
    { from: 'card', to: 'cafe' },
  ];
  await declineOf(accounts.transfer({ key: 'one-leg', ...pay, amount: 1n }), 'INSUFFICIENT_FUNDS');
  const authorise = (key: string, amount: bigint) =>
    ledger
      .begin({ key, type: 'card.v1' })
      .transfer({ ...fund, amount })
      .hold({ id: key, ...pay, amount })
      .commit();
  await declineOf(authorise('large', 21n), 'BUDGET_EXCEEDED');
  await authorise('cancelled', 20n);
  await ledger.begin({ key: 'cancel', type: 'card.v1' }).release({ hold: 'cancelled' }).reverse({ of: 'cancelled' }).commit();
  assert.deepEqual(await state(), expected);
});

test('a repeated `open` may name the current or the original value of each setting', async (t) => {
  const { accounts, key } = await budgetsOf(t);
  await accounts.update({ key: key(), id: 'card', budget: { day: 5n }, budgetGroups: ['alice', 'bank'] });
  const plain = { id: 'card', asset, min: null };
  for (const named of [{}, CARD, { budget: { day: '5', timeZone: 'UTC' } }, { budgetGroups: ['bank', 'alice'] }])
    await accounts.open({ ...plain, ...named });
  for (const named of [{ budget: null }, { budget: { day: 6n } }, { budgetGroups: [] }, { budgetGroups: ['alice'] }])
    await declineOf(accounts.open({ ...plain, ...named }), 'ACCOUNT_EXISTS');
  await declineOf(accounts.open({ id: 'shop', asset, budget: { day: 1n } }), 'ACCOUNT_EXISTS');
  await accounts.open({ id: 'shop', asset, budget: null, budgetGroups: [] });
});

test('a group must exist and have the asset, and a zone must be known', async (t) => {
  const { accounts } = await budgetsOf(t, [{ id: 'yen', asset: 'JPY' }]);
  const open = (budgetGroups: string[]) => accounts.open({ id: 'new', asset, budgetGroups });
  assert.equal((await declineOf(open(['bank', 'none']), 'UNKNOWN_ACCOUNT')).account, 'none');
  assert.equal((await declineOf(open(['yen']), 'ASSET_MISMATCH')).account, 'yen');
  const update = (timeZone: string) => accounts.update({ key: 'zone', id: 'alice', budget: { day: 1n, timeZone } });
  for (const zone of ['Europe/Atlantis', 'BST']) await assert.rejects(update(zone), { code: 'INVALID', message: /does not recognize/ });
  assert.equal((await update('Europe/London')).duplicate, false);
});

test('malformed settings, and empty values that would lift a limit, are INVALID', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const before = await ledger.committedOffset();
  for (const [settings, message] of [
    [{ budget: {} }, /has no amount/],
    [{ budget: { year: 1n } }, /unknown field `year`/],
    [{ budget: { day: -1n } }, /`budget.day` is -1/],
    [{ budget: { day: 1n, timeZone: '+09:00' } }, /expected an IANA name/],
    [{ budget: { day: undefined, month: 1n } }, /`budget.day` is undefined, which would lift a limit/],
    [{ budget: undefined }, /`budget` is undefined, which would lift a limit/],
    [{ budgetGroups: undefined }, /`budgetGroups` is undefined, which would lift a limit/],
    [{ budgetGroups: null }, /expected a list/],
    [{ budgetGroups: ['new'] }, /occurs twice/],
    [{ budgetGroups: ['a', 'a'] }, /occurs twice/],
    [{ budgetGroups: ['a', 'b', 'c', 'd', 'e'] }, /at most 4/],
  ] as const)
    await assert.rejects(accounts.open({ id: 'new', asset, ...(settings as object) }), { code: 'INVALID', message });
  assert.equal(await ledger.committedOffset(), before);
});

test('the leader refuses the same from a generated client, for which only `none` removes a setting', async (t) => {
  const { accounts, memory } = await budgetsOf(t);
  const update = (settings: object) => submitPlain(memory.url, 'plain', { update: { id: 'card', ...settings } });
  for (const [settings, detail] of [
    [{ budget: {} }, /needs either `none` or its other fields/],
    [{ budget: { none: true, day: '1' } }, /needs either/],
    [{ budget: { timeZone: 'UTC' } }, /has no amount/],
    [{ budget: { day: '01' } }, /`budget.day` is "01"/],
    [{ budget: { day: '1', timeZone: 'a,b' } }, /expected an IANA name/],
    [{ budget: { day: '', week: '1' } }, /`budget.day` is empty, which would lift a limit/],
    [{ budgetGroups: {} }, /needs either/],
    [{ budgetGroups: { accounts: [''] } }, /has 0 bytes/],
    [{ budgetGroups: { accounts: ['card'] } }, /occurs twice/],
    [{ budgetGroups: { accounts: ['a', 'b', 'c', 'd', 'e'] } }, /more than 4/],
  ] as const)
    assert.match(await update(settings), new RegExp(`INVALID: .*${detail.source}`));
  assert.equal(await update({ budget: { none: true }, budgetGroups: { none: true } }), 'committed');
  const { budget, budgetGroups } = (await accounts.get('card')) ?? assert.fail();
  assert.deepEqual([budget, budgetGroups], [undefined, undefined]);
});
