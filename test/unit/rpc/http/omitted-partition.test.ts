// A request without a partition finds a key in any, and is refused if its answer would leave one out.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { assertProblem, serveApi } from './served-api.ts';

const memory = await memoryLedger({ partitions: 2 });
const api = await serveApi(memory, { authenticate: () => ({ name: 'finance', role: 'admin' }) });
after(() => api.close().then(memory.close));
const second = memory.ledger.accounts({ partition: 2 });
await memory.ledger.accounts().open({ id: 'first', asset: 'EUR/2' });
await second.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
await second.transfer({ key: 'a+b', from: 'bank', to: 'shop', amount: 1n, tags: { order: '1' } });
await second.grant({ key: 'grant', name: 'cards', keyPrefix: 'c:' });
const OMITS = /leave .*partition 2.*the parameter `partition`/s;

test('the outcome of a key is found in any partition, unless one is chosen', async () => {
  for (const path of ['a%2Bb', '-?key=a+b']) {
    const { json } = await api.get(`/v1/account-transactions/${path}`);
    assert.deepEqual([json.status, json.partition], ['committed', 2]);
  }
  assertProblem(await api.get('/v1/account-transactions/a%2Bb?partition=1'), [404, 'NOT_FOUND'], /partition 1 has no/);
  assertProblem(await api.get('/v1/account-transactions/unused'), [404, 'NOT_FOUND'], /the ledger has no/);
});

test('a list or a report asks for a partition only if it would leave one out', async () => {
  const period = 'movements?since=2020-01-01T00:00:00Z&until=2020-02-01T00:00:00Z&';
  const reports = ['totals?', 'accounts?', 'account-tree?', period, `${period}format=csv&`, `${period}format=xlsx&`];
  for (const path of [...reports, 'account-transactions?tag=order:1&', 'grants?']) {
    assertProblem(await api.get(`/v1/${path}`), [400, 'INVALID'], OMITS);
    for (const partition of [1, 2]) assert.equal((await api.get(`/v1/${path}partition=${partition}`)).status, 200, path);
  }
  for (const path of reports) assert.equal((await api.get(`/v1/${path}prefix=first`)).status, 200, path);
});

test('the close of a period asks for a partition, and keeps its key', async () => {
  const body = { before: '2020-01-01T00:00:00Z' };
  const refused = await api.post('/v1/period-closes', 'close', body);
  assert.deepEqual([refused.status, refused.json.outcome], [400, 'unknown']);
  assert.match(`${refused.json.detail} ${refused.json.hint}`, OMITS);
  assert.equal((await api.post('/v1/period-closes?partition=1', 'close', body)).json.duplicate, false);
  assert.equal((await api.post('/v1/period-closes', 'close', { ...body, partition: 2 })).json.partition, 2);
});
