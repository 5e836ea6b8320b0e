// Fills a ledger with a small marketplace, for the tests and screenshots of the console.
import assert from 'node:assert/strict';
import type { Accounts } from '@ledgerline/client';

export type Post = (
  path: string,
  body: unknown,
  options?: { readonly key?: string; readonly status?: number; readonly method?: 'PATCH' },
) => Promise<{ offset: number; place: string }>;

/** Posts to the gateway, and asserts the status of the response. */
export function poster(http: string): Post {
  return async (path, body, { key, status = 200, method = 'POST' } = {}) => {
    const headers = { 'Content-Type': 'application/json', ...(key === undefined ? {} : { 'Idempotency-Key': key }) };
    for (let attempt = 1; ; attempt++) {
      const response = await fetch(`${http}/v1/${path}`, { method, headers, body: JSON.stringify(body) });
      const text = await response.text();
      // A loaded machine can miss the gateway's deadline. Every write is idempotent.
      if (response.status >= 500 && attempt < 6) continue;
      assert.equal(response.status, status, text);
      return JSON.parse(text);
    }
  };
}

/** Resolves with the receipt of the payment `invoice-4711`. */
export async function fillSampleLedger(post: Post): ReturnType<Post> {
  const transfer = (key: string, from: string, to: string, amount: string) => post('transfers', { from, to, amount }, { key });
  await post('accounts', [
    { id: 'bank:eur', asset: 'EUR/2', min: 'none' },
    { id: 'bank:jpy', asset: 'JPY', min: 'none' },
    { id: 'customers:alice', asset: 'EUR/2', metadata: { name: 'Alice Meyer', tier: 'business' } },
    { id: 'customers:bob', asset: 'EUR/2', max: '500000' },
    { id: 'customers:chiyo', asset: 'JPY' },
    { id: 'merchants:bookshop', asset: 'EUR/2' },
    { id: 'merchants:hotel', asset: 'EUR/2' },
    { id: 'fees', asset: 'EUR/2' },
  ]);
  await transfer('top-up-1', 'bank:eur', 'customers:alice', '250000');
  await transfer('top-up-2', 'bank:eur', 'customers:bob', '4000');
  await transfer('top-up-3', 'bank:jpy', 'customers:chiyo', '1250000');
  for (const [at, amount] of ['1899', '24950', '7420', '31000'].entries())
    await transfer(`invoice-${4707 + at}`, 'customers:alice', 'merchants:bookshop', amount);
  await post('holds', { from: 'customers:alice', to: 'merchants:hotel', amount: '36000', expiresInMs: 604_800_000 }, { key: 'booking-88' });
  const legs = [
    { from: 'customers:alice', to: 'merchants:bookshop', amount: '116400' },
    { from: 'customers:alice', to: 'fees', amount: '3600' },
  ];
  const receipt = await post(
    'transfers',
    { legs, tags: { order: 'A-20931', customer: '42' }, data: '{"order":"A-20931","channel":"web"}' },
    { key: 'invoice-4711' },
  );
  await post('transfers', { from: 'customers:bob', to: 'merchants:hotel', amount: '9900' }, { key: 'invoice-4712', status: 422 });
  await post('keys/invoice-4713/resolve?partition=1', {});
  await transfer('refund-4709', 'merchants:bookshop', 'customers:alice', '7420');
  return receipt;
}

/** Adds the books of January 2020, which are closed, and an order with a decline, a payment and a refund. */
export async function fillSampleBooks(post: Post, partition: number): Promise<void> {
  const write = (path: string, key: string, body: object, status = 200) => post(path, { ...body, partition }, { key, status });
  const tags = { order: 'B-17' };
  const [bank, carol, shop] = ['books:bank', 'books:carol', 'books:shop'];
  await write('accounts', 'unused', {
    accounts: [bank, carol, shop].map((id) => ({ id, asset: 'GBP/2', min: id === bank ? 'none' : '0' })),
  });
  await write('transfers', 'try-17', { from: carol, to: shop, amount: '4999', tags }, 422);
  await write('transfers', 'salary-february', { from: bank, to: carol, amount: '310000', effectiveAt: '2020-02-01T00:00:00Z' });
  await write('transfers', 'salary-january', { from: bank, to: carol, amount: '300000', effectiveAt: '2020-01-31T23:59:59.999Z' });
  await write('transfers', 'pay-17', { from: carol, to: shop, amount: '4999', tags });
  await write('reversals', 'refund-17', { of: 'pay-17' });
  await write('period-closes', 'close-january', { before: '2020-02-01T00:00:00Z' });
  await write('transfers', 'late-fee', { from: carol, to: 'books:nobody', amount: '150', effectiveAt: '2020-01-15T00:00:00Z' }, 422);
  await post(`accounts/${carol}`, { min: '-50000', status: 'frozen', partition }, { key: 'freeze-carol', method: 'PATCH' });
}

/** Adds a hold that is increased and then captured with a fee, and one that is released and then cleared late. */
export async function fillSampleCards(post: Post, partition: number): Promise<void> {
  const write = (path: string, key: string, body: object) => post(path, { ...body, partition }, { key });
  const [from, to] = ['cards:dana', 'cards:network'];
  await write('accounts', 'unused', { accounts: [from, to, 'cards:fees'].map((id) => ({ id, asset: 'CHF/2', min: '-50000' })) });
  await write('holds', 'request-1', { id: 'hotel/1', from, to, amount: '20000' });
  await write('adjustments', 'minibar', { hold: 'hotel/1', by: '3500', type: 'increment.v1' });
  await write('captures', 'first-night', { hold: 'hotel/1', amount: '10000', keepRest: true });
  const operations = [{ capture: { hold: 'hotel/1', amount: '13000' } }, { transfer: { from: to, to: 'cards:fees', amount: '45' } }];
  await write('transactions', 'check-out', { type: 'clearing.v1', operations });
  await write('holds', 'fuel', { from, to, amount: '9000' });
  await write('releases', 'fuel-timeout', { hold: 'fuel' });
  await write('captures', 'fuel-late', { hold: 'fuel', amount: '6120', excess: 'forced' });
}

/** Adds 600 customers, of whom 31 are active, with postings on both sides of each end of December 2025 in Berlin. */
export async function fillSamplePeriod(accounts: Accounts): Promise<void> {
  const customers = Array.from({ length: 598 }, (_, at) => `customers:${String(at).padStart(3, '0')}`);
  const ids = {
    'EUR/2': ['bank:eur', 'income', 'income:', 'income:fees:card', 'suspense', ...customers],
    JPY: ['bank:jpy', 'customers:598'],
    'BTC/8': ['bank:btc', 'customers:599'],
  };
  await accounts.open(Object.entries(ids).flatMap(([asset, some]) => some.map((id) => ({ id, asset, min: null }))));
  const active = customers.slice(0, 29);
  const postings = {
    '2025-11-30T22:59:59.999Z': active.map((to) => ({ from: 'bank:eur', to, amount: 250_000n })),
    '2025-11-30T23:00:00.000Z': [
      { from: 'bank:jpy', to: 'customers:598', amount: 1_250_000n },
      { from: 'bank:btc', to: 'customers:599', amount: 2n ** 53n + 1n },
      { from: 'bank:eur', to: 'income', amount: 50_000n },
      { from: 'income', to: 'income:', amount: 50_000n },
    ],
    '2025-12-31T22:59:59.999Z': active.map((from) => ({ from, to: 'income:fees:card', amount: 150n })),
    '2025-12-31T23:00:00.000Z': [{ from: 'bank:eur', to: 'suspense', amount: 1n }],
  };
  for (const [key, legs] of Object.entries(postings)) await accounts.transfer({ key, legs, effectiveAt: new Date(key) });
}
