// Filters and grants that can never match are refused. A name that exists is valid, even with a `*`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, type TailFilter } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { pino } from 'pino';
import { gatewaySettings } from '../../../../cmd/cli/gateway/gateway-flags.ts';
import { startGateway } from '../../../../cmd/gateway/gateway.ts';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';
import { listOf } from '../../../support/account-history.ts';
import { until } from '../../../support/until.ts';

const WILDCARD = { code: 'INVALID', message: /is not a wildcard/ };
const HIDDEN = { code: 'INVALID', message: /can never match, because the grant of 'shop' in partition 1/ };
const SHOP = { name: 'shop', role: 'scoped' } as const;

const FILTERS: readonly Omit<TailFilter, 'headers' | 'lockPrefixes' | 'declined'>[] = [
  { accounts: ['bank', 'shops:*'] },
  { accountPrefixes: ['a*:b'] },
  { types: ['*.v1'] },
  { callers: ['*.example.com'] },
  { tags: { shop: 'SQ *' } },
];

test('a `*` that names nothing is refused before a reader passes any transaction', async () => {
  await using testing = await memoryLedger({ partitions: 2 });
  const { ledger } = testing;
  await ledger.accounts().open({ id: 'bank', asset: 'EUR' });
  for (const filter of FILTERS) {
    const common = { name: 'a', store: memoryStore(), onState() {}, ...filter };
    await assert.rejects(listOf(ledger.tail(filter)), WILDCARD);
    await assert.rejects(ledger.consume({ ...common, handle() {} }).ended, { ...WILDCARD, hint: /moveTo\(\{ partition: 1, offset: 1 / });
    const fromNow = ledger.consume({ ...common, from: 'now', handle() {} });
    await assert.rejects(fromNow.ended, { ...WILDCARD, hint: /moveTo\(\{ partition: 1, offset \}/ });
    assert.deepEqual(await common.store.spaces(''), []);
    await using view = ledger.view({ ...common, clear() {}, apply() {} });
    await assert.rejects(view.read(String), WILDCARD);
  }
  await assert.rejects(listOf(ledger.tail({ partitions: 'all', lockPrefixes: ['a*'] })), WILDCARD);
  await assert.rejects(listOf(ledger.tail({ since: 0, accounts: ['*'] })), WILDCARD);
  assert.deepEqual(await listOf(ledger.tail({ to: 1, accounts: ['card:****4242', '4242****'], tags: { shop: 'SQ *CAFE' } })), []);
});

test('a `*` is valid in every partition once an account or a transaction has that name', async () => {
  await using testing = await memoryLedger({ partitions: 2 });
  await using sender = await Ledgerline.connect(testing.url, { onBehalfOf: { name: '*.example.com', role: 'admin' } });
  const accounts = sender.accounts({ partition: 2 });
  await accounts.open(['shops:*', 'a*:b1'].map((id) => ({ id, asset: 'EUR', min: null })));
  const payment = { key: 'pay', type: '*.v1', from: 'shops:*', to: 'a*:b1', amount: 1n, tags: { shop: 'SQ *' } };
  const { offset: to } = await accounts.transfer(payment);
  for (const filter of FILTERS) {
    assert.deepEqual(await listOf(testing.ledger.tail({ ...filter, partition: 1, to: 0 })), []);
    assert.equal((await listOf(testing.ledger.tail({ ...filter, partition: 2, from: to, to }))).length, 1);
  }
  await testing.ledger.accounts().grant({ key: 'grant', name: 'shop', read: ['shops:**', 'a*:b1', 'a*:*'] });
});

test('a grant with a `*` that names nothing is refused, and can be corrected under its key', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  const grants = [{ readKeys: ['pay:*'] }, { readTags: ['*'] }, { keyPrefix: 'a*' }, { read: ['users:*:cash'] }, { read: ['users:**'] }];
  for (const fields of grants)
    await assert.rejects(accounts.grant({ key: 'grant', name: 'shop', ...fields }), {
      ...WILDCARD,
      outcome: 'unknown',
      hint: /keep the key/,
    });
  const valid = { read: ['*', 'users:*', 'card:****4242', 'card:****'], readKeys: ['pay:'] };
  assert.equal((await accounts.grant({ key: 'grant', name: 'shop', ...valid })).duplicate, false);
});

test('a gateway refuses a `*` that names nothing', async (t) => {
  await using testing = await memoryLedger();
  const settings = gatewaySettings({ listen: '0' }, {}, { url: testing.url, deadlineMs: 60_000 });
  const gateway = await startGateway(settings, pino({ level: 'silent' }));
  t.after(() => gateway.close());
  const headers = { 'content-type': 'application/json', 'idempotency-key': 'grant' };
  for (const isEmpty of [true, false]) {
    if (!isEmpty) await testing.ledger.accounts().open({ id: 'bank', asset: 'EUR' });
    for (const request of [
      () => fetch(`${gateway.url}/v1/grants/shop`, { method: 'PUT', headers, body: '{"readKeys":["pay:*"]}' }),
      () => fetch(`${gateway.url}/v1/log?account=shops:*`),
      () => fetch(`${gateway.url}/v1/log/events?account=shops:*`),
    ]) {
      const response = await request();
      assert.equal(response.status, 400, response.url);
      assert.match(await response.text(), WILDCARD.message);
    }
  }
});

test('a condition on a hidden field is refused, unless a visible key can meet it', async () => {
  await using testing = await memoryLedger();
  const cases: readonly (readonly [object, TailFilter, object | undefined])[] = [
    [{}, { callers: ['cards'] }, HIDDEN],
    [{}, { headers: [0] }, HIDDEN],
    [{ read: [] }, { types: ['a'] }, HIDDEN],
    [{ readTags: ['order'] }, { tags: { order: '1', card: '2' } }, HIDDEN],
    [{ readKeys: ['pay:'] }, { lockPrefixes: ['a'] }, HIDDEN],
    [{ keyPrefix: 'shop:' }, { callers: ['cards'] }, { code: 'INVALID', message: /`callers` cannot match.*`readKeys`/ }],
    [{ keyPrefix: 'shop:' }, { callers: ['shop'], tags: { card: '2' } }, undefined],
    [{ keyPrefix: 'shared:' }, { callers: ['cards'] }, undefined],
    [{ readKeys: ['pay:'] }, { callers: ['cards'], tags: { card: '2' } }, undefined],
    [{ readTags: ['order'] }, { tags: { order: '1' }, accountPrefixes: ['counterparty'] }, undefined],
  ];
  await using cards = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'cards', role: 'writer' } });
  await cards.accounts().open({ id: 'shop', asset: 'EUR' });
  await cards.accounts().update({ key: 'shared:1', id: 'shop', metadata: {} });
  await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: SHOP });
  for (const [at, [fields, filter, refusal]] of cases.entries()) {
    const { offset: to } = await testing.ledger.accounts().grant({ key: `grant-${at}`, name: 'shop', read: ['shop'], ...fields });
    const read = listOf(scoped.tail({ to, ...filter }));
    await (refusal === undefined ? read : assert.rejects(read, refusal));
  }
});

test('a tail stops when a new grant hides one of its conditions', async () => {
  await using testing = await memoryLedger();
  const grant = (key: string, readTags: string[]) => testing.ledger.accounts().grant({ key, name: 'shop', read: ['shop'], readTags });
  await grant('wide', ['order']);
  await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: SHOP });
  let state = '';
  const read = listOf(scoped.tail({ tags: { order: '1' }, onState: ({ kind }) => (state = kind) }));
  await until(() => state === 'live');
  await Promise.all([assert.rejects(read, { ...HIDDEN, code: 'FORBIDDEN' }), grant('narrow', [])]);
});

test('a view and a consumer with a hidden condition stop before the payment, and get it after the advised grant', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR', min: null })));
  await accounts.grant({ key: 'narrow', name: 'shop', read: ['shop'] });
  await accounts.transfer({ key: 'pay', from: 'bank', to: 'shop', amount: 1n, tags: { order: '1' } });
  await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: SHOP });
  const common = { name: 'shop', store: memoryStore<number>(), tags: { order: '1' }, onState() {} };
  for (const isHidden of [true, false]) {
    let calls = 0;
    await using consumer = scoped.consume({ ...common, handle: () => calls++ });
    await using view = scoped.view({ ...common, clear() {}, apply: ({ offset }, db) => void db.set('last', offset) });
    const read = view.read((db) => db.get('last'));
    if (isHidden) {
      await Promise.all([assert.rejects(consumer.ended, HIDDEN), assert.rejects(read, HIDDEN)]);
      await accounts.grant({ key: 'wide', name: 'shop', read: ['shop'], readTags: ['order'] });
    } else {
      assert.equal(await read, 3);
      await until(() => calls === 1);
    }
  }
});
