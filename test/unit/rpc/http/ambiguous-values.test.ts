// Numbers with a decimal point and null limits are refused.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { assertProblem, serveApi } from './served-api.ts';

const memory = await memoryLedger();
const api = await serveApi(memory);
after(() => api.close().then(memory.close));
await memory.ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
const payment = (amount: string) => `{"from": "bank", "to": "shop", "amount": ${amount}}`;

test('the gateway refuses a point, an exponent or a null limit in any field, and writes nothing', async () => {
  const before = await memory.ledger.committedOffset();
  const requests = [
    ...['50.00', '5e1', '5E+1', '\n500e-1'].map((amount) => ['transfers', payment(amount), /`amount`.*"5000"/] as const),
    ['transfers', `{"legs": [${payment('1')}, ${payment('1.0')}]}`, /`amount`/],
    ...['50.00', '"1", 2,\n5e1'].map((list) => ['reversals', `{"of": "p", "amounts": [${list}]}`, /`amounts\[\]`/] as const),
    ['transactions', '{"type": "t", "operations": [{"reverse": {"of": "p", "amounts": [0, 1.0]}}]}', /`amounts\[\]`/],
    ['transfers', '{"to": "shop", "amount": 1, "sources": [{"account": "bank", "keep": 1.00}]}', /`keep`/],
    ['holds', payment('1, "expiresInMs" : 6e4'), /`expiresInMs`/],
    ['accounts', '{"id": "a", "asset": "X", "min": -5.0}', /`min` is a number/],
    ['accounts', '{"id": "a", "asset": "X", "m\\u0061x": null}', /`max` is null.*"none"/],
    ['accounts', '[{"id": "a", "asset": "X", "metadata": {"a": [{"b": {}}], "c": "{"}, "min": null}]', /`min` is null/],
  ] as const;
  for (const [path, body, pattern] of requests) assertProblem(await api.post(`/v1/${path}`, 'k', body), [400, 'INVALID'], pattern);
  assertProblem(await api.send('PATCH', '/v1/accounts/shop', { key: 'k', body: { min: null } }), [400, 'INVALID'], /`min` is null/);
  assert.equal(await memory.ledger.committedOffset(), before);
});

test('the gateway accepts integers, "none", any metadata, and text that resembles JSON', async () => {
  const metadata = { a: { b: '}' }, list: [{}], rate: 0.5, amounts: [0.5], min: null };
  assert.equal((await api.post('/v1/accounts', 'k', { id: 'b', asset: 'X', min: 'none', metadata })).status, 200);
  assert.equal((await api.post('/v1/transfers', 'text', payment(`50, "data": ${JSON.stringify(payment('1.0'))}`))).status, 200);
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
