// `replaces` over HTTP: each route that writes either passes the list on, or refuses it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { assertProblem, serveApi } from './served-api.ts';

const memory = await memoryLedger();
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
const PAY = { from: 'bank', to: 'shop', amount: '5' };
const replaces = ['paid'];
await memory.ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
const { offset } = await memory.ledger.accounts().transfer({ key: 'paid', ...PAY });

test('every write with a key reports the attempt that has paid', async () => {
  api.roles.set('service', 'admin');
  const requests = [
    ['POST', 'transfers', PAY],
    ['POST', 'holds', PAY],
    ['POST', 'adjustments', { hold: 'h', by: '1' }],
    ['POST', 'captures', { hold: 'h' }],
    ['POST', 'releases', { hold: 'h' }],
    ['POST', 'reversals', { of: 'paid' }],
    ['POST', 'period-closes', { before: '2020-01-01T00:00:00Z' }],
    ['POST', 'transactions', { type: 'note', data: 'x' }],
    ['POST', 'transactions', { type: 'pay', operations: [{ transfer: PAY }] }],
    ['PATCH', 'accounts/shop', { status: 'frozen' }],
    ['PUT', 'grants/shop', { read: ['shop'] }],
    ['DELETE', 'grants/shop', {}],
  ] as const;
  for (const [method, path, body] of requests) {
    const response = await api.send(method, `/v1/${path}`, { key: 'next', body: { ...body, replaces } });
    assertProblem(response, [409, 'ALREADY_PAID'], /Make no further attempt$/);
    assert.deepEqual([response.json.paidKey, response.json.offset], ['paid', offset]);
  }
});

test('a misplaced or ambiguous list is refused', async () => {
  const item = { key: 'next', ...PAY };
  const requests = [
    ['transfers?replaces=paid', PAY],
    ...[null, 'paid', ['"paid"'], ['paid '], ['next']].map((list) => ['transfers', { ...PAY, replaces: list }] as const),
    ['transactions', { type: 'pay', operations: [{ transfer: { ...PAY, replaces } }] }],
    ['accounts', { id: 'new', asset: 'X', replaces }],
    ['transfer-batches', { transfers: [item], replaces }],
  ] as const;
  for (const [path, body] of requests) assertProblem(await api.post(`/v1/${path}`, 'next', body), [400, 'INVALID'], /replaces/);
  const { json } = await api.send('POST', '/v1/transfer-batches', { body: { transfers: [{ ...item, replaces }] } });
  assert.equal(json.results[0].error.code, 'INVALID');
  assert.equal(await memory.ledger.committedOffset(), offset);
});
