// The movements of a period, the closed date, and the progress of past reports, against a real node in memory.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { collect } from '../../../support/account-journal.ts';
import { bankOf } from './bank.ts';

const since = new Date('2030-01-01T00:00Z');
const until = new Date('2030-02-01T00:00Z');
const justBefore = (date: Date): Date => new Date(date.getTime() - 1);

/** `shop` receives 1 before January, 2 and 4 in it, and 8 after it. It pays back 3 in January. The log ends at 7. */
async function booksOf(t: TestContext) {
  const bank = await bankOf(t, { startTime: new Date('2030-03-01T00:00Z') });
  const leg = (amount: bigint) => ({ from: 'bank', to: 'shop', amount });
  await bank.accounts.transferMany([
    { key: 'after', ...leg(8n), effectiveAt: until },
    { key: 'last', ...leg(4n), effectiveAt: justBefore(until) },
    { key: 'first', ...leg(2n), effectiveAt: since },
    { key: 'before', ...leg(1n), effectiveAt: justBefore(since) },
    { key: 'back', from: 'shop', to: 'bank', amount: 3n, effectiveAt: since },
  ]);
  return bank;
}

const READ = { asset: 'EUR/2', offset: 7, final: false };
const SHOP = { id: 'shop', opening: 1n, debits: 3n, credits: 6n, closing: 4n, ...READ };

test('movements count the postings from `since` to before `until`, for every account', async (t) => {
  const { accounts } = await booksOf(t);
  assert.deepEqual(await collect(accounts.movements({ since, until })), [
    { id: 'alice', opening: 0n, debits: 0n, credits: 0n, closing: 0n, ...READ },
    { id: 'bank', opening: -1n, debits: 6n, credits: 3n, closing: -4n, ...READ },
    SHOP,
  ]);
  assert.deepEqual(await collect(accounts.movements({ since, until, after: 'bank', limit: 1 })), [SHOP]);
  assert.deepEqual(await collect(accounts.movements({ since, until, prefix: 'nobody' })), []);
  assert.deepEqual(await collect(accounts.movements({ since, until, prefix: 'shop', asOf: 4 })), [
    { ...SHOP, opening: 0n, debits: 0n, credits: 4n, offset: 4, final: true },
  ]);
});

test('a close makes movements final, and totals report the current boundary even with `asOf`', async (t) => {
  const { accounts } = await booksOf(t);
  assert.equal('closedBefore' in (await accounts.totals()), false);
  await accounts.closePeriod({ key: 'close', before: until });
  assert.deepEqual(await collect(accounts.movements({ since, until, prefix: 'shop' })), [{ ...SHOP, offset: 8, final: true }]);
  for (const options of [{}, { prefix: 'nobody' }, { asOf: 2 }]) assert.equal((await accounts.totals(options)).closedBefore, +until);
});

test('a scoped caller gets the movements of its readable accounts', async (t) => {
  const { accounts, memory } = await booksOf(t);
  await accounts.grant({ key: 'grant', name: 'shop', read: ['shop'] });
  await using scoped = await Ledgerline.connect(memory.url, { onBehalfOf: { name: 'shop', role: 'scoped' } });
  assert.deepEqual(await collect(scoped.accounts().movements({ since, until })), [{ ...SHOP, offset: 8 }]);
});

test('movements reject a missing or reversed period', async (t) => {
  const { accounts } = await bankOf(t);
  const cases = [
    [{ since }, /until is missing/],
    [{ since: '2030-01-01', until }, /new Date/],
    [{ since: until, until: since }, /swap/],
    [{ since, until, effectiveBefore: until }, /effectiveBefore/],
    [{ since, until, onProgress: true }, /expected a function/],
  ] as const;
  t.mock.method(process, 'emitWarning', () => undefined);
  for (const [options, message] of cases) assert.throws(() => accounts.movements(options as never), { code: 'INVALID', message });
});

test('a past report calls `onProgress`, and an abort or an error in it ends the report', async (t) => {
  const { accounts } = await booksOf(t);
  const seen: { done: number; total: number }[] = [];
  await collect(accounts.movements({ since, until, onProgress: (progress) => seen.push(progress) }));
  assert.ok(seen.length > 0 && seen.every(({ done, total }) => done <= total));
  const abort = new AbortController();
  const aborted = accounts.totals({ effectiveBefore: justBefore(until), signal: abort.signal, onProgress: () => abort.abort() });
  await assert.rejects(aborted, { code: 'ABORTED' });
  await assert.rejects(accounts.tree({ effectiveBefore: justBefore(since), onProgress: () => assert.fail('mine') }), /mine/);
});
