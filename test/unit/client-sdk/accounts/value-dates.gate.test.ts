// Value dates, past reports, closed periods and forced postings, against a real node in memory.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { AccountGetOptions, AccountStatementOptions } from '@ledgerline/client';
import { collect } from '../../../support/account-journal.ts';
import { bankOf, declineOf, PAY, TOO_MUCH } from './bank.ts';

const JANUARY = new Date('2030-01-15T00:00Z');
const FEBRUARY = new Date('2030-02-01T00:00Z');
const NOW = new Date('2030-03-01T00:00Z');
const BEFORE_1970 = new Date('1969-07-20T00:00Z');
/** The day before is refused as an unset time. */
const FIRST = new Date('0001-01-02T00:00Z');
const shifted = (date: Date, ms: number): Date => new Date(date.getTime() + ms);

/** `shop` receives 1, 2, 4 + 8 and 16 at the offsets 3 to 6. By value date, their order is 4 + 8, 16, 2, 1. */
async function booksOf(t: TestContext) {
  const bank = await bankOf(t, { startTime: NOW });
  const leg = (amount: bigint) => ({ from: 'bank', to: 'shop', amount });
  await bank.accounts.transferMany([
    { key: 'today', ...leg(1n) },
    { key: 'february', ...leg(2n), effectiveAt: FEBRUARY },
    { key: 'old', legs: [leg(4n), leg(8n)], effectiveAt: BEFORE_1970 },
    { key: 'january', ...leg(16n), effectiveAt: JANUARY },
  ]);
  return bank;
}

test('postings take a value date, and a reversal is dated now by default', async (t) => {
  const { accounts, ledger } = await bankOf(t, { startTime: NOW });
  const small = { ...PAY, amount: 1n };
  await accounts.hold({ key: 'hold', ...PAY });
  const writes: ((key: string, effectiveAt: Date) => Promise<unknown>)[] = [
    (key, effectiveAt) => accounts.transfer({ key, ...small, effectiveAt }),
    (key, effectiveAt) => accounts.transferMany([{ key, ...small, effectiveAt }]),
    (key, effectiveAt) => accounts.capture({ key, hold: 'hold', effectiveAt }),
    (key, effectiveAt) => accounts.reverse({ key, of: 'k0', effectiveAt }),
    (key, effectiveAt) => ledger.begin({ type: 't', key, effectiveAt }).transfer(small).commit(),
    (key, effectiveAt) => ledger.transact({ type: 't', key, effectiveAt }, (run) => run.transfer(small)),
  ];
  for (const [at, write] of writes.entries()) {
    const date = new Date(JANUARY);
    const written = write(`k${at}`, date);
    date.setTime(0);
    await written;
    const found = (await accounts.transaction(`k${at}`)) ?? assert.fail();
    assert.deepEqual([found.effectiveAt, (await ledger.get(found.offset))?.effectiveAt], [JANUARY.getTime(), JANUARY.getTime()]);
  }
  await accounts.reverse({ key: 'refund', of: 'k1' });
  const { effectiveAt, timestamp } = (await accounts.transaction('refund')) ?? assert.fail();
  assert.equal(effectiveAt, timestamp);
  const dated: object = { effectiveAt: JANUARY };
  await assert.rejects(accounts.hold({ key: 'dated', ...PAY, ...dated }), { code: 'INVALID', message: /unknown field `effectiveAt`/ });
});

test('a value date is a Date from the year 1 to a minute after the time of the cluster', async (t) => {
  const { accounts, memory } = await bankOf(t, { startTime: NOW });
  const pay = (effectiveAt: unknown) => accounts.transfer({ key: 'k', ...PAY, effectiveAt: effectiveAt as Date });
  for (const given of ['2030-01-15', JANUARY.getTime()])
    await assert.rejects(pay(given), { code: 'INVALID', message: /`new Date\(value\)`/ });
  for (const given of [null, new Date(Number.NaN)]) await assert.rejects(pay(given), { code: 'INVALID', message: /expected a valid Date/ });
  await assert.rejects(pay(shifted(FIRST, -1)), { code: 'INVALID', message: /unset time/ });
  await assert.rejects(pay(new Date('0000-12-31T00:00Z')), { code: 'INVALID', message: /years 1 to 9999/ });
  await assert.rejects(pay(new Date(memory.clock.now() + 90_000)), { code: 'INVALID', outcome: 'none', message: /more than a minute/ });
  await pay(new Date(memory.clock.now() + 59_000));
  await accounts.transfer({ key: 'first', ...PAY, effectiveAt: FIRST });
  assert.equal((await accounts.transaction('first'))?.effectiveAt, FIRST.getTime());
});

test('get, list, totals and tree agree on past balances and on whether they are final', async (t) => {
  const { accounts, memory } = await booksOf(t);
  let closed = {};
  const check = async (options: AccountGetOptions, balance: bigint, offset: number, final: boolean): Promise<void> => {
    const expected = { id: 'shop', asset: 'EUR/2', balance, offset, final };
    assert.deepEqual(await accounts.get('shop', options), expected);
    assert.deepEqual(await collect(accounts.list({ prefix: 's', ...options })), [expected]);
    const assets = { 'EUR/2': { debits: 0n, credits: balance, balance } };
    assert.deepEqual(await accounts.totals({ prefix: 's', ...options }), { offset, final, assets, ...closed });
    const children = [{ name: 'shop', isGroup: false, accounts: 1, assets }];
    assert.deepEqual(await accounts.tree({ prefix: 's', ...options }), { offset, final, children });
  };
  await check({ asOf: 4 }, 3n, 4, true);
  await check({ effectiveBefore: FEBRUARY }, 28n, 6, false);
  await check({ effectiveBefore: shifted(FEBRUARY, 1) }, 30n, 6, false);
  await check({ effectiveBefore: FEBRUARY, asOf: 5 }, 12n, 5, true);
  await check({ effectiveBefore: BEFORE_1970 }, 0n, 6, false);
  await check({ effectiveBefore: new Date(8.64e15) }, 31n, 6, false);
  await check({ effectiveBefore: new Date(-8.64e15), asOf: 6 }, 0n, 6, true);
  const soon = new Date(memory.clock.now() + 60_000);
  await check({ asOf: soon }, 31n, 6, false);
  await memory.clock.advance(61_000);
  await accounts.closePeriod({ key: 'close', before: FEBRUARY });
  closed = { closedBefore: FEBRUARY.getTime() };
  await check({ asOf: soon }, 31n, 6, true);
  await check({ effectiveBefore: FEBRUARY }, 28n, 7, true);
  await check({ effectiveBefore: shifted(FEBRUARY, 1) }, 30n, 7, false);
  assert.match(JSON.stringify(await collect(accounts.list({ asOf: 3, after: 'bank' }))), /^\[{"id":"shop","asset":"EUR\/2","balance":"1",/);
  assert.deepEqual(await collect(accounts.list({ asOf: BEFORE_1970 })), []);
  await assert.rejects(accounts.totals({ asOf: 8 }), { code: 'INVALID', message: /the log ends at offset 7/ });
  await assert.rejects(accounts.totals({ effectiveBefore: '2030-02-01' as never }), { code: 'INVALID', message: /expected a valid Date/ });
});

test('a statement by value date has its own running balance, bounds and cursors', async (t) => {
  const { accounts } = await booksOf(t);
  const read = (options: AccountStatementOptions) => collect(accounts.statement('shop', { by: 'effectiveAt', ...options }));
  const all = await read({});
  assert.deepEqual(
    all.map(({ amount, balance, effectiveAt }) => [amount, balance, effectiveAt]),
    [
      [4n, 4n, BEFORE_1970.getTime()],
      [8n, 12n, BEFORE_1970.getTime()],
      [16n, 28n, JANUARY.getTime()],
      [2n, 30n, FEBRUARY.getTime()],
      [1n, 31n, all[4]?.timestamp],
    ],
  );
  assert.deepEqual(await read({ since: JANUARY, until: FEBRUARY }), [all[2]]);
  assert.deepEqual(await read({ since: new Date(-8.64e15), until: new Date(8.64e15) }), all);
  for (const [at, { cursor }] of all.entries()) {
    assert.deepEqual(await read({ after: cursor }), all.slice(at + 1));
    assert.deepEqual(await read({ after: cursor, newestFirst: true }), all.slice(0, at).toReversed());
  }
  const [inLogOrder] = await read({ by: undefined });
  const invalid = [
    { since: 3 },
    { until: 3 },
    { after: inLogOrder?.cursor },
    { by: undefined, after: all[0]?.cursor },
    { by: 'date' as never },
  ];
  for (const options of invalid) await assert.rejects(async () => read(options), { code: 'INVALID' }, JSON.stringify(options));
});

test('later pages of a statement by value date ignore what was posted after the first', async (t) => {
  const { accounts } = await bankOf(t, { startTime: NOW });
  const legs = Array.from({ length: 1_001 }, () => ({ from: 'bank', to: 'shop', amount: 1n }));
  await accounts.transfer({ key: 'many', legs, effectiveAt: JANUARY });
  const balances: bigint[] = [];
  for await (const { balance } of accounts.statement('shop', { by: 'effectiveAt' })) {
    if (balances.push(balance) === 1) await accounts.transfer({ key: 'late', ...PAY, effectiveAt: BEFORE_1970 });
  }
  assert.deepEqual(
    balances,
    legs.map((_, at) => BigInt(at + 1)),
  );
});

test('a backdated debit is checked against the current balance', async (t) => {
  const { accounts } = await bankOf(t, { startTime: NOW });
  await accounts.transfer({ key: 'late', ...PAY, effectiveAt: JANUARY });
  assert.equal((await accounts.get('alice', { effectiveBefore: FEBRUARY }))?.balance, -30n);
});

test('a closed period declines earlier postings before any other reason, but not their retries', async (t) => {
  const { accounts, ledger, memory } = await bankOf(t, { startTime: NOW });
  const early = { key: 'early', ...PAY, effectiveAt: JANUARY };
  await accounts.transfer(early);
  const future = new Date(memory.clock.now() + 30_000);
  await assert.rejects(accounts.closePeriod({ key: 'close', before: future }), { code: 'INVALID', outcome: 'none' });
  for (const [key, before] of Object.entries({ close: FEBRUARY, again: JANUARY })) {
    const { offset } = await accounts.closePeriod({ key, before });
    for (const found of [await accounts.transaction(key), await ledger.get(offset)])
      assert.deepEqual([found?.type, found?.closedBefore], ['ledgerline.account.close-period', FEBRUARY.getTime()]);
  }
  assert.equal((await accounts.transfer(early)).duplicate, true);
  const late = { ...TOO_MUCH, to: 'nobody' };
  const { hint } = await declineOf(
    accounts.transfer({ key: 'late', ...late, force: true, effectiveAt: shifted(FEBRUARY, -1) }),
    'PERIOD_CLOSED',
  );
  assert.match(hint, /open period.*a new key/);
  assert.deepEqual((await accounts.transaction('late'))?.declined, { reason: 'PERIOD_CLOSED', leg: 0, account: undefined, ...late });
  await accounts.transfer({ key: 'in time', ...PAY, effectiveAt: FEBRUARY });
});

test('force skips limits and a frozen status, for a transfer, a leg and a reversal', async (t) => {
  const { accounts } = await bankOf(t);
  await accounts.update({ key: 'freeze', id: 'alice', status: 'frozen' });
  await accounts.transfer({ key: 'one', ...TOO_MUCH, force: true });
  const both = await accounts.transfer({ key: 'both', legs: [PAY, { ...PAY, force: false }], force: true });
  assert.deepEqual([both.legs, both.balances?.alice], [[PAY, PAY], -960n]);
  const forced = { ...PAY, force: true };
  assert.equal((await accounts.transfer({ key: 'both', legs: [forced, forced] })).duplicate, true);
  assert.equal(
    (await declineOf(accounts.transfer({ key: 'first', legs: [forced, PAY], force: false }), 'ACCOUNT_FROZEN')).declined?.leg,
    1,
  );
  await declineOf(accounts.reverse({ key: 'chargeback', of: 'deposit' }), 'ACCOUNT_FROZEN');
  await declineOf(accounts.reverse({ key: 'chargeback', of: 'deposit', force: false }), 'ACCOUNT_FROZEN');
  assert.equal((await accounts.reverse({ key: 'forced chargeback', of: 'deposit', force: true })).balances?.alice, -1_060n);
  const deposit = { key: 'deposit', from: 'bank', to: 'alice', amount: 100n };
  assert.equal((await accounts.transfer({ ...deposit, force: false })).duplicate, true);
  await assert.rejects(accounts.transfer({ ...deposit, force: true }), { code: 'KEY_REUSED' });
  for (const input of [
    { ...forced, upTo: true },
    { legs: [{ ...PAY, upTo: true }], force: true },
  ])
    await assert.rejects(accounts.transfer({ key: 'k', ...input }), { code: 'INVALID', message: /`force` cannot be combined with `upTo`/ });
  await accounts.update({ key: 'close', id: 'shop', status: 'closed' });
  await declineOf(accounts.transfer({ key: 'closed', ...forced }), 'ACCOUNT_CLOSED');
});
