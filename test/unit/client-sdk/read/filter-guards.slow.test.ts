// Filters and grants that can never match cause one warning, and are refused at strict level 2.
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
import { collectWarnings } from '../../../support/warnings.ts';

const WILDCARD = { code: 'INVALID', message: /is not a wildcard/ };
const HIDDEN = { code: 'INVALID', message: /can never match, because the grant of 'shop' in partition 1/ };
const SHOP = { name: 'shop', role: 'scoped' } as const;

test('a literal `*` in a filter or a grant is reported', async (t) => {
  const warnings = collectWarnings(t);
  await using testing = await memoryLedger({ strict: true });
  await using strict = await Ledgerline.connect(testing.url, { strict: 2 });
  const filters = [
    { accounts: ['a', 'shops:*'] },
    { accountPrefixes: ['a:*:b'] },
    { types: ['*.v1'] },
    { callers: ['*'] },
    { tags: { a: '*' } },
  ];
  for (const filter of filters) {
    const common = { name: 'a', store: memoryStore(), ...filter };
    assert.throws(() => strict.tail(filter), WILDCARD);
    assert.throws(() => strict.consume({ ...common, handle() {} }), WILDCARD);
    assert.throws(() => strict.view({ ...common, clear() {}, apply() {} }), WILDCARD);
    for (const _ of [1, 2]) testing.ledger.tail(filter).close();
  }
  assert.throws(() => strict.tail({ partitions: 'all', lockPrefixes: ['a*'] }), WILDCARD);
  const grants = [{ readKeys: ['pay:*'] }, { readTags: ['*'] }, { keyPrefix: 'a*' }, { read: ['users:*:cash'] }, { read: ['users:**'] }];
  for (const [at, fields] of grants.entries()) {
    const grant = { key: `grant-${at}`, name: 'shop', ...fields };
    await assert.rejects(strict.accounts().grant(grant), WILDCARD);
    for (const duplicate of [false, true]) assert.equal((await testing.ledger.accounts().grant(grant)).duplicate, duplicate);
  }
  strict.tail({ accounts: ['card:****4242'], tags: { shop: 'SQ *CAFE' } }).close();
  await strict.accounts().grant({ key: 'valid', name: 'shop', read: ['*', 'users:*', 'card:****4242'], readKeys: ['pay:'] });
  assert.equal(warnings.length, filters.length + grants.length);
});

test('a gateway refuses a literal `*` only at level 2', async (t) => {
  await using testing = await memoryLedger();
  for (const [level, status] of [[2, 400]] as const) {
    const settings = gatewaySettings({ listen: '0' }, {}, { url: testing.url, deadlineMs: 60_000 });
    const gateway = await startGateway(settings, pino({ level: 'silent' }));
    t.after(() => gateway.close());
    const headers = { 'content-type': 'application/json', 'idempotency-key': String(level) };
    for (const response of [
      await fetch(`${gateway.url}/v1/grants/shop`, { method: 'PUT', headers, body: '{"readKeys":["pay:*"]}' }),
      await fetch(`${gateway.url}/v1/log?account=shops:*`),
    ]) {
      assert.equal(response.status, status);
      assert.match(await response.text(), status === 400 ? WILDCARD.message : /^\{/);
    }
  }
});

test('a condition on a hidden field is reported, unless a visible key can meet it', async (t) => {
  const warnings = collectWarnings(t);
  await using testing = await memoryLedger();
  const cases: readonly (readonly [object, TailFilter, 'refused' | 'warned' | 'valid'])[] = [
    [{}, { callers: ['cards'] }, 'refused'],
    [{}, { headers: [0] }, 'refused'],
    [{ read: [] }, { types: ['a'] }, 'refused'],
    [{ readTags: ['order'] }, { tags: { order: '1', card: '2' } }, 'refused'],
    [{ readKeys: ['pay:'] }, { lockPrefixes: ['a'] }, 'refused'],
    [{ keyPrefix: 'shop:' }, { callers: ['cards'] }, 'warned'],
    [{ keyPrefix: 'shop:' }, { callers: ['shop'], tags: { card: '2' } }, 'valid'],
    [{ readKeys: ['pay:'] }, { callers: ['cards'], tags: { card: '2' } }, 'valid'],
    [{ readTags: ['order'] }, { tags: { order: '1' }, accountPrefixes: ['counterparty'] }, 'valid'],
  ];
  for (const strict of [1, 2] as const) {
    await using scoped = await Ledgerline.connect(testing.url, { strict, onBehalfOf: SHOP });
    for (const [at, [fields, filter, verdict]] of cases.entries()) {
      const { offset: to } = await testing.ledger.accounts().grant({ key: `${strict}-${at}`, name: 'shop', read: ['shop'], ...fields });
      const { length } = warnings;
      const read = listOf(scoped.tail({ to, ...filter }));
      const isRefused = strict === 2 && verdict === 'refused';
      await (isRefused ? assert.rejects(read, HIDDEN) : read);
      assert.equal(warnings.length - length, isRefused || verdict === 'valid' ? 0 : 1, JSON.stringify(filter));
    }
  }
});

test('a view and a consumer with a hidden condition stop before the payment, and get it after the advised grant', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR', min: null })));
  await accounts.grant({ key: 'narrow', name: 'shop', read: ['shop'] });
  await accounts.transfer({ key: 'pay', from: 'bank', to: 'shop', amount: 1n, tags: { order: '1' } });
  await using scoped = await Ledgerline.connect(testing.url, { strict: 2, onBehalfOf: SHOP });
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
