// The reads of the HTTP API: single values, lists with cursors, pages of the log, and the CSV export.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { verifyReceipt } from '@ledgerline/client';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { allPages, assertProblem, serveApi } from './served-api.ts';

const START = '2025-01-01T00:00:00.000Z';
const memory = await memoryLedger({ partitions: 2, startTime: new Date(START) });
const { ledger } = memory;
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
const INVALID = [400, 'INVALID'] as const;
const USERS = ['user:a', 'user:b', 'user:c'];
const accounts = ledger.accounts();
await accounts.open([{ id: '=bank', asset: 'EUR/2', min: null }, ...USERS.map((id) => ({ id, asset: 'EUR/2' }))]);
for (const amount of [1, 2, 3]) {
  await accounts.transfer({ key: `t${amount}`, from: '=bank', to: 'user:a', amount });
  await memory.clock.advance(1_000);
}
for (const key of ['h1', 'h2', 'h3']) await accounts.hold({ key, from: '=bank', to: 'user:b', amount: 1 });
const BINARY = Buffer.of(0x6b, 0xff);
await ledger.submit({ type: 'put', deltas: ['j', 'k1', 'k2', BINARY, 'l'].map((put) => ({ put, value: BINARY })) });
const last = await ledger.submit({ type: 'note', header: 7, key: 'note', data: '{ "n": 12345678901234567890 }' });

async function column(path: string, field: string): Promise<unknown[][]> {
  return (await allPages(api, path)).map((items) => items.map((item) => item[field]));
}

test('an account is read now, at an offset and at a time', async () => {
  for (const [query, balance] of Object.entries({ '': '6', '?asOf=3': '3', '?asOf=2025-01-01T01:00:00.5%2B01:00': '1' }))
    assert.equal((await api.get(`/v1/accounts/user:a${query}`)).json.balance, balance);
  assertProblem(await api.get('/v1/accounts/user:a?asOf=2025-02-30T00:00:00Z'), INVALID, /expected an offset, or a time/);
  for (const rest of ['', '/holds', '/statement', '/statement?format=csv'])
    assertProblem(await api.get(`/v1/accounts/x${rest}`), [404, 'NOT_FOUND']);
  assertProblem(await api.get('/v1/accounts/user:a?partition=2'), [404, 'NOT_FOUND']);
});

test('`asOf` is INVALID on a route that cannot return the past, and when it is misspelled', async () => {
  const account = 'accounts/user:a';
  for (const path of ['account-transactions', `${account}/statement`, `${account}/holds`, 'state', 'state/j', 'log'])
    assertProblem(await api.get(`/v1/${path}?asOf=3`), INVALID, /asOf/);
  for (const name of ['asof', 'as_of', 'as-of']) assertProblem(await api.get(`/v1/${account}?${name}=3`), INVALID, new RegExp(name));
});

test('each list continues from its cursor, and a full last page has no `next`', async () => {
  assert.deepEqual(await column('/v1/accounts?prefix=user:&limit=2', 'id'), [['user:a', 'user:b'], ['user:c']]);
  assert.deepEqual(await column('/v1/accounts?prefix=user:&limit=3', 'id'), [USERS]);
  assert.deepEqual(await column('/v1/accounts/user:b/holds?limit=2', 'id'), [['h1', 'h2'], ['h3']]);
  assert.deepEqual(await column('/v1/accounts/user:a/statement?limit=2&newestFirst=true', 'key'), [['t3', 't2'], ['t1']]);
  assert.deepEqual(await column('/v1/accounts/user:a/statement?since=3&until=2025-01-01T00:00:02Z', 'key'), [['t2']]);
  assert.deepEqual(await column('/v1/account-tree?limit=1', 'accounts'), [[1], [3]]);
  assert.deepEqual(await column('/v1/state?prefix=k&limit=2', 'key'), [['k1', 'k2'], [undefined]]);
  assert.deepEqual(await column('/v1/state?from=k2&limit=1', 'key'), [['k2'], [undefined], ['l']]);
  assert.deepEqual(await column('/v1/log?from=2&to=6&limit=2', 'offset'), [[2, 3], [4, 5], [6]]);
  for (const path of [
    'accounts',
    'state',
    'account-tree',
    'account-transactions',
    'log',
    'accounts/user:a/statement',
    'accounts/user:b/holds',
  ]) {
    for (const query of ['cursor=x', 'limit=0', 'limit=1001', 'limit=1&limit=2', 'limt=1'])
      assertProblem(await api.get(`/v1/${path}?${query}`), INVALID);
    assert.equal((await api.get(`/v1/${path}?limit=1000`)).status, 200);
  }
});

test('explicit parameters take precedence over those of a cursor, and a position alone is still a cursor', async () => {
  const second = async (first: string, then: string, field: string) =>
    (await column(`/v1/${then}&cursor=${(await api.get(`/v1/${first}`)).json.next}`, field)).flat();
  assert.deepEqual(await second('accounts?prefix=user:&limit=1', 'accounts?prefix=user:&limit=1', 'id'), ['user:b', 'user:c']);
  assert.deepEqual(await second('accounts?prefix=user:&limit=1', 'accounts?prefix=user:c', 'id'), ['user:c']);
  assert.deepEqual(await second('state?prefix=k&limit=1', 'state?to=m', 'key'), ['k2', undefined, 'l']);
  assert.deepEqual(await second('log?from=2&limit=1&account=user:a', 'log?since=0', 'offset'), [3, 4]);
  for (const id of ['-', 'user:a'])
    assert.deepEqual(await second('accounts/-/statement?id=user:a&limit=1', `accounts/${id}/statement?limit=9`, 'key'), ['t2', 't3']);
  assert.deepEqual(await column(`/v1/accounts?cursor=n1-${btoa('user:b')}`, 'id'), [['user:c']]);
  assert.deepEqual(await column('/v1/accounts/user:a/statement?newestFirst=true&cursor=s1-1-3-0-e', 'key'), [['t1']]);
  for (const stored of ['', 'null', '{}', '{"cursor":"n1-","limit":1}'])
    assertProblem(await api.get(`/v1/accounts?cursor=q1-${Buffer.from(stored).toString('base64url')}`), INVALID, /not the `next`/);
});

test('a filter that is too long for a cursor must be repeated', async () => {
  const query = `limit=1&account=user:a${`&account=${'x'.repeat(200)}`.repeat(40)}`;
  const { next } = (await api.get(`/v1/log?${query}`)).json;
  assertProblem(await api.get(`/v1/log?cursor=${next}`), INVALID, /`account` was too long.*repeat it/);
  assert.equal((await api.get(`/v1/log?${query}&cursor=${next}`)).json.items.length, 1);
});

test('the log is filtered, and polled from the place of the last page', async () => {
  const offsets = async (query: string) => (await column(`/v1/log?${query}`, 'offset')).flat();
  assert.deepEqual(await offsets('type=put&type=note'), [8, 9]);
  assert.deepEqual(await offsets('header=7'), [9]);
  assert.deepEqual(await offsets('lockPrefix=k'), [8]);
  assert.deepEqual(await offsets('account=user:a&since=2025-01-01T00:00:01Z'), [3, 4]);
  const end = { items: [], next: null, offset: 9, place: last.place };
  for (const query of ['type=none', `after=${last.place}`, 'from=10']) assert.deepEqual((await api.get(`/v1/log?${query}`)).json, end);
  assert.deepEqual((await api.get('/v1/log?from=11')).json, { items: [], next: null, offset: 9 });
  assert.deepEqual((await api.get('/v1/log?partition=2')).json, { items: [], next: null, offset: 0 });
  assertProblem(await api.get(`/v1/log?from=1&after=${last.place}`), INVALID, /mutually exclusive/);
  assertProblem(await api.get(`/v1/log?partition=2&after=${last.place}`), INVALID, /partition 1/);
});

test('a place of another history is refused before, at and beyond the end of the log', async () => {
  const places: string[] = (await api.get('/v1/log?from=8')).json.items.map(({ place }: { place: string }) => place);
  const forged = [...places.map((place) => place.slice(0, -32) + '1'.repeat(32)), String(last.place).replace('-1-9-', '-1-99-')];
  for (const place of forged) {
    for (const path of ['log', 'log/events']) assertProblem(await api.get(`/v1/${path}?after=${place}`), [409, 'OTHER_HISTORY']);
  }
});

test('a page ends at about 1 MiB', async () => {
  for (const put of ['a', 'b', 'c', 'd']) await ledger.submit({ partition: 2, type: 'big', deltas: [{ put, value: 'x'.repeat(400_000) }] });
  for (const path of ['log', 'state']) {
    const sizes = (await allPages(api, `/v1/${path}?partition=2`)).map((items) => items.length);
    assert.ok(Math.max(...sizes) <= 3);
    assert.equal(
      sizes.reduce((sum, size) => sum + size),
      4,
    );
  }
});

test('transactions and values keep their exact bytes, and are found by key', async () => {
  assert.equal((await api.get('/v1/transactions/9')).json.data, '{ "n": 12345678901234567890 }');
  assertProblem(await api.get('/v1/transactions/10'), [404, 'NOT_FOUND']);
  assert.deepEqual((await api.get('/v1/state/-?keyBase64=a%2F8%3D')).json, { keyBase64: 'a/8=', valueBase64: 'a/8=', offset: 9 });
  const { generated } = (await api.get('/v1/transactions/8')).json.key;
  assert.deepEqual((await api.get(`/v1/keys/-?generated=${generated}`)).json, {
    kind: 'committed',
    partition: 1,
    offset: 8,
    isVoid: false,
  });
  assert.deepEqual((await api.get('/v1/keys/note?partition=2')).json, { kind: 'not-yet' });
});

test('a downloaded receipt verifies', async () => {
  const { text } = await api.get(`/v1/receipts/${last.place}`);
  assert.equal(verifyReceipt(text, String(last.place)).offset, 9);
});

test('totals, status and activity are those of the SDK', async () => {
  assert.deepEqual((await api.get('/v1/totals?prefix=user:')).json.assets, { 'EUR/2': { debits: '0', credits: '6', balance: '6' } });
  assert.equal((await api.get('/v1/status')).json.cluster, ledger.cluster);
  assert.equal((await api.get('/v1/activity?since=0')).json.nodes.length, 1);
});

test('the CSV export has every line, with text that a spreadsheet does not evaluate', async () => {
  const { text, headers } = await api.get('/v1/accounts/user:a/statement?format=csv&limit=1');
  assert.equal(headers['content-disposition'], 'attachment; filename="statement-user_a.csv"');
  const rows = text.split('\r\n');
  assert.equal(rows.length, 5);
  const [{ cursor }] = (await api.get('/v1/accounts/user:a/statement')).json.items;
  assert.match(cursor, /^s1-1-2-0-e~[0-9a-f]{16}-\d+-[0-9a-f]{32}$/);
  assert.equal(rows[1], `2,${START},t1,ledgerline.account.transfer,'=bank,0.01,0.01,EUR/2,${cursor},${START},,,,`);
  assert.equal((await api.get('/v1/accounts/user:c/statement?format=csv')).text, `${rows[0]}\r\n`);
});

test('the tree continues after a page of the maximum size', async () => {
  await ledger.accounts({ partition: 2 }).open(Array.from({ length: 1_001 }, (_, at) => ({ id: `n${at}`, asset: 'X' })));
  assert.equal((await column('/v1/account-tree?partition=2&limit=1000', 'name')).flat().length, 1_001);
});

test('the file of a statement keeps the letters of its account', async () => {
  await ledger.accounts().open({ id: '顧客"', asset: 'EUR/2' });
  const { headers } = await api.get(`/v1/accounts/${encodeURIComponent('顧客"')}/statement?format=csv`);
  assert.equal(
    headers['content-disposition'],
    `attachment; filename="statement-__.csv"; filename*=UTF-8''statement-%E9%A1%A7%E5%AE%A2_.csv`,
  );
});
