// The movements of a period, the progress of reports, and the time zone of a statement over HTTP.
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { assertProblem, serveApi } from './served-api.ts';

const JANUARY = '/v1/movements?since=2026-01-01T00:00:00Z&until=2026-02-01T00:00:00Z';
const memory = await memoryLedger({ startTime: new Date('2026-03-01T00:00:00Z') });
const accounts = memory.ledger.accounts();
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
await accounts.open(['a', 'b'].map((id) => ({ id, asset: 'EUR/2', min: null })));
const pay = (key: string) => accounts.transfer({ key, from: 'a', to: 'b', amount: 5n, effectiveAt: new Date('2026-01-31T23:00Z') });
await pay('first');

test('all pages of movements are from one offset, and the CSV has decimals', async () => {
  const { json: first } = await api.get(`${JANUARY}&limit=1`);
  await pay('backdated');
  const { json: second } = await api.get(`/v1/movements?cursor=${first.next}`);
  const shared = { asset: 'EUR/2', opening: '0', offset: 2, final: false };
  assert.deepEqual(first.items, [{ id: 'a', debits: '5', credits: '0', closing: '-5', ...shared }]);
  assert.deepEqual([second.items, second.next], [[{ id: 'b', debits: '0', credits: '5', closing: '5', ...shared }], null]);
  assert.match((await api.get(`${JANUARY}&format=csv&asOf=2&prefix=a`)).text, /closing\r\na,EUR\/2,0.00,0.05,0.00,-0.05\r\n$/);
  assertProblem(await api.get('/v1/movements?since=2026-01-01T00:00:00Z'), [400, 'INVALID']);
});

test('a report sends its progress and then its result to a caller that accepts only events', async () => {
  const path = '/v1/totals?effectiveBefore=2026-01-20T00:00:00Z';
  const read = async (accept: string) => text(await api.open('GET', path, { headers: { accept } }));
  const events = (await read('text/event-stream')).split('\n\n');
  assert.match(events[0] ?? '', /^event: progress\ndata: \{"done":\d+,"total":\d+\}$/);
  assert.equal(events.at(-2), `event: result\ndata: ${await read('application/json, text/event-stream')}`);
});

test('a statement file takes a time zone', async () => {
  const path = '/v1/accounts/a/statement?format=csv&timeZone=';
  assert.match((await api.get(`${path}Europe/Berlin`)).text, /2026-02-01T00:00:00.000\+01:00/);
  assertProblem(await api.get(`${path}Berlin`), [400, 'INVALID']);
});
