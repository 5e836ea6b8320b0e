// Requests that could move other money than their sender meant: decimal numbers, null, joined keys and plus signs.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { assertProblem, serveApi } from './served-api.ts';

const memory = await memoryLedger({ partitions: 2 });
const api = await serveApi(memory);
after(() => api.close().then(memory.close));
for (const partition of [1, 2])
  await memory.ledger.accounts({ partition }).open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
const payment = (amount: string) => `{"from": "bank", "to": "shop", "amount": ${amount}}`;

test('the gateway refuses a point, an exponent or a null limit in any field, and writes nothing', async () => {
  const before = await memory.ledger.committedOffset();
  const requests = [
    ...['50.00', '5e1', '5E+1', '\n500e-1'].map((amount) => ['transfers', payment(amount), /`amount`.*"5000"/] as const),
    ['transfers', `{"legs": [${payment('1')}, ${payment('1.0')}]}`, /`amount`/],
    ...['50.00', '"1", 2,\n5e1'].map((list) => ['reversals', `{"of": "p", "amounts": [${list}]}`, /`amounts\[\]`/] as const),
    ['transactions', '{"type": "t", "operations": [{"reverse": {"of": "p", "amounts": [0, 1.0]}}]}', /`amounts\[\]`/],
    ['transfers', '{"to": "shop", "amount": 1, "sources": [{"account": "bank", "keep": 1.00}]}', /`keep`/],
    ['holds', payment('1, "upTo": true, "atLeast" : 1e0'), /`atLeast`/],
    ['transfer-batches', `{"transfers": [${payment('1, "key": "a"')}, ${payment('2.0, "key": "b"')}]}`, /`amount`/],
    ['captures', '{"hold": "h", "amount": null}', /`amount` is null/],
    ['transactions', '{"type": "t", "operations": [{"update": {"id": "shop", "min": null}}]}', /min` is null/],
    ['accounts', '{"id": "a", "asset": "X", "min": -5.0}', /`min` is a number/],
    ['accounts', '{"id": "a", "asset": "X", "m\\u0061x": null}', /`max` is null.*"none"/],
    ['accounts', '[{"id": "a", "asset": "X", "metadata": {"a": [{"b": {}}], "c": "{"}, "min": null}]', /min` is null/],
  ] as const;
  for (const [path, body, pattern] of requests) {
    const response = await api.post(`/v1/${path}`, 'k', body);
    assertProblem(response, [400, 'INVALID'], pattern);
    const hasKey = path !== 'accounts';
    assert.equal(response.json.outcome, hasKey ? 'unknown' : 'none', body);
    assert.match(response.json.hint, hasKey ? /keep the key/ : /^(?!.*keep the key)/, body);
  }
  assertProblem(await api.send('PATCH', '/v1/accounts/shop', { key: 'k', body: { min: null } }), [400, 'INVALID'], /`min` is null/);
  assert.equal(await memory.ledger.committedOffset(), before);
});

test('the gateway accepts integers, "none", any metadata, and text that resembles JSON', async () => {
  const metadata = { a: { b: '}' }, list: [{}], rate: 0.5, amounts: [0.5], min: null };
  assert.equal((await api.post('/v1/accounts', 'k', { id: 'b', asset: 'X', min: 'none', metadata })).status, 200);
  assert.equal((await api.post('/v1/transfers', 'text', payment(`50, "data": ${JSON.stringify(payment('1.0'))}`))).status, 200);
  assert.equal((await api.post('/v1/holds', 'float', payment('1, "expiresInMs": 60000.0, "partition": 1.0'))).status, 200);
  assert.equal((await api.post('/v1/reversals', 'part', { of: 'text', amounts: [5], data: '[1.0]' })).status, 200);
});

test('an invalid item of a batch is not mistaken for a null limit, and a long name in it is not quoted', async () => {
  const valid = payment('1, "key": "beside"');
  for (const member of ['"data": null', `"${'x'.repeat(1_000)}": 1.0`]) {
    const body = `{"transfers": [${payment(`1, "key": "invalid", ${member}`)}, ${valid}]}`;
    const { json, text } = await api.send('POST', '/v1/transfer-batches', { body });
    assert.deepEqual([json.results?.[0].error.code, json.results?.[1].ok], ['INVALID', true], text);
  }
});

test('a joined Idempotency-Key is refused with the key to resolve, and other keys with commas pay', async () => {
  for (const key of ['k, k', 'k,k', 'k , k,\tk', '"k", "k"', '"k", k', 'Smith, J, Smith, J']) {
    const response = await api.post('/v1/transfers', key, payment('1'));
    assertProblem(response, [400, 'INVALID'], /joined.*first call `POST \/v1\/keys\/-\/resolve\?key=\S+%2C.*send the header once/);
    assert.equal(response.json.outcome, 'unknown');
  }
  assertProblem(await api.post('/v1/transfers', `${'k'.repeat(36)}, ${'k'.repeat(36)}`, payment('1')), [400, 'INVALID'], /is repeated/);
  for (const key of ['Smith, J', 'k, k2', 'k,k,j', 'k,', ',', '"k, k"'])
    assert.equal((await api.post('/v1/transfers', key, payment('1'))).status, 200, key);
});

test('the hint of a joined key sends a scoped caller to the partition of its write', async (t) => {
  await memory.ledger.accounts({ partition: 2 }).transfer({ key: 's:1, s:1', from: 'bank', to: 'shop', amount: 1n });
  const scoped = await serveApi(memory, { authenticate: () => ({ name: 'cards', role: 'scoped' }) });
  t.after(scoped.close);
  for (const [query, body] of [
    ['?partition=2', payment('1')],
    ['', payment('1, "partition": 2')],
  ]) {
    const { hint } = (await scoped.post(`/v1/transfers${query}`, 's:1, s:1', body)).json;
    const [, route = ''] = /`POST (\S+)`/.exec(hint) ?? [];
    assert.equal((await scoped.send('POST', route)).json.kind, 'committed', hint);
  }
});

test('an unencoded + in a key covers both readings, and an encoded character only its own', async () => {
  const resolve = async (key: string) => (await api.send('POST', `/v1/keys/-/resolve?key=${key}`)).json.kind;
  for (const [key, query] of [
    ['a+b', 'a+b'],
    ['c d', 'c+d'],
    ['+e f+', '+e%20f+'],
    ['g+h', '%22g+h%22'],
  ] as const) {
    await api.post('/v1/transfers?partition=2', key, payment('1'));
    assert.equal((await api.get(`/v1/keys/-?key=${query}`)).json.kind, 'committed', key);
    assert.equal((await api.get(`/v1/account-transactions/-?partition=2&key=${query}`)).json.status, 'committed', key);
    assert.equal(await resolve(query), 'committed', key);
  }
  assert.deepEqual([await resolve('a%20b'), await resolve('c%2Bd'), await resolve('i+j'), await resolve('l%2Bm+n')], Array(4).fill('void'));
  for (const key of ['i+j', 'i j', 'l+m n']) assertProblem(await api.post('/v1/transfers', key, payment('1')), [409, 'VOID']);
  assert.equal((await api.post('/v1/transfers', 'l+m+n', payment('1'))).status, 200);
});

test('a revocation covers all partitions unless it names one, and refuses a + in the name', async () => {
  const handles = [1, 2].map((partition) => memory.ledger.accounts({ partition }));
  const granted = () => Promise.all(handles.map(async (accounts) => (await accounts.grants()).map(({ name }) => name).join()));
  for (const accounts of handles) for (const name of ['a+b', 'c']) await accounts.grant({ key: `grant:${name}`, name, read: ['shop'] });
  const revoke = (path: string, key: string) =>
    api.send('DELETE', `/v1/grants/${path}`, { key, headers: { authorization: 'Bearer finance' } });
  assertProblem(await revoke('-?name=a+b', 'all'), [400, 'INVALID'], /%2B/);
  await revoke('c?partition=1', 'one');
  assert.deepEqual(await granted(), ['a+b', 'a+b,c']);
  for (const duplicate of [false, true]) {
    const { json } = await revoke('-?name=a%2Bb', 'all');
    assert.deepEqual([json.partition, json.duplicate, await granted()], [1, duplicate, ['', 'c']]);
  }
  await handles[1]?.transfer({ key: 'used', from: 'bank', to: 'shop', amount: 1n });
  assertProblem(await revoke('c', 'used'), [409, 'KEY_REUSED'], /partition=2/);
});

test('the hint of TOO_LATE does not advise a later limit', async () => {
  const response = await api.post('/v1/transfers', 'late', payment('1, "commitBefore": "2020-01-01T00:00:00Z"'));
  assertProblem(response, [409, 'TOO_LATE'], /decide again from current data/);
  assert.doesNotMatch(response.json.hint, /later/);
});

test('an error quotes only the start of a long amount', async () => {
  for (const amount of [`"${'9'.repeat(1_000_000)}"`, '9'.repeat(1_000_000), `"1.${'9'.repeat(1_000_000)}"`]) {
    const { status, text } = await api.post('/v1/transfers', 'long', payment(amount));
    assert.deepEqual([status, text.length < 1_000], [400, true]);
  }
});
