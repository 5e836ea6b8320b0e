// `ledger.accounts()` without a partition never passes off partition 1 as the whole ledger.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { listOf } from '../../../support/account-history.ts';

const BOOKS = ['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null }));
const PAY = { from: 'bank', to: 'shop', amount: 1n, tags: { order: '1' } };
const CLOSE = { key: 'close', before: new Date('2020-01-01') };
const GRANT = { key: 'grant', name: 'cards', keyPrefix: 'card:', debit: ['*'], credit: ['*'], read: ['*'] };
const REPORTS: Readonly<Record<string, (accounts: Accounts, prefix?: string) => Promise<unknown>>> = {
  list: (accounts, prefix) => listOf(accounts.list({ prefix })),
  totals: (accounts, prefix) => accounts.totals({ prefix }),
  tree: (accounts, prefix) => accounts.tree({ prefix }),
  movements: (accounts, prefix) => listOf(accounts.movements({ prefix, since: new Date(0), until: new Date(1) })),
  transactions: (accounts, order = '1') => listOf(accounts.transactions({ tags: { order } })),
};

async function threePartitions(t: TestContext) {
  const testing = await memoryLedger({ partitions: 3 });
  t.after(() => testing.close());
  const { ledger, url } = testing;
  const [first, last] = [ledger.accounts({ partition: 1 }), ledger.accounts({ partition: 3 })];
  await first.open(BOOKS);
  return { ledger, url, accounts: ledger.accounts(), first, last };
}

test('a report asks for a partition only if it would leave something out', async (t) => {
  const { accounts, first, last } = await threePartitions(t);
  for (const report of Object.values(REPORTS)) await report(accounts);
  assert.deepEqual(await accounts.grants(), []);
  await last.open(BOOKS);
  await last.transfer({ key: 'pay', ...PAY });
  await last.grant(GRANT);
  const refused = { code: 'INVALID', message: /leave out partition 3/, hint: /accounts\(\{ partition \}\)/ };
  for (const [name, report] of Object.entries(REPORTS)) {
    await assert.rejects(report(accounts), refused, name);
    await report(accounts, 'other');
    await report(first);
  }
  await assert.rejects(accounts.grants(), refused);
});

test('`closePeriod` asks for a partition if another has accounts, and its retry in partition 1 is a duplicate', async (t) => {
  const { accounts, first, last } = await threePartitions(t);
  await accounts.closePeriod(CLOSE);
  await last.open(BOOKS);
  await assert.rejects(accounts.closePeriod(CLOSE), { code: 'INVALID', outcome: 'unknown', hint: /keep the key/ });
  assert.equal((await first.closePeriod(CLOSE)).duplicate, true);
});

test('`transaction` finds a payment in any partition, as `lookup` does', async (t) => {
  const { ledger, accounts, first, last } = await threePartitions(t);
  await last.open(BOOKS);
  const { key } = await last.transfer({ key: 'pay', ...PAY });
  await ledger.resolve('pay', { partition: 1 });
  for (const given of ['pay', key]) assert.equal((await accounts.transaction(given))?.partition, 3);
  assert.equal((await first.transaction('pay'))?.status, 'void');
  await ledger.resolve('unsent', { partition: 3 });
  assert.equal(await accounts.transaction('unsent'), undefined);
});

test('`revoke` covers all partitions, and reports one that fails', async (t) => {
  const { accounts, first, last } = await threePartitions(t);
  for (const one of [first, last]) await one.grant(GRANT);
  await accounts.revoke({ key: 'revoke', name: 'cards' });
  assert.deepEqual([await first.grants(), await last.grants()], [[], []]);
  await last.grant({ ...GRANT, key: 'taken' });
  await assert.rejects(accounts.revoke({ key: 'taken', name: 'cards' }), { code: 'KEY_REUSED', outcome: 'unknown', hint: /new key/ });
  await accounts.revoke({ key: 'new', name: 'cards' });
  assert.deepEqual(await last.grants(), []);
});

test('a scoped caller with a grant only in partition 1 needs no choice', async (t) => {
  const { url, first, last } = await threePartitions(t);
  await last.open(BOOKS);
  await first.grant(GRANT);
  await using scoped = await Ledgerline.connect(url, { onBehalfOf: { name: 'cards', role: 'scoped' } });
  assert.equal((await listOf(scoped.accounts().list())).length, 2);
  assert.equal(await scoped.accounts().transaction('card:1'), undefined);
});
