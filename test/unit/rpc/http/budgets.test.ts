// Budgets over HTTP: both settings in requests and responses, "none", and the values that must not lift a budget.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { assertProblem, type Received, serveApi } from './served-api.ts';

const memory = await memoryLedger({ startTime: Date.parse('2026-02-02T12:00Z') });
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
const budget = { day: '100', month: '900', timeZone: 'Asia/Tokyo' };
const open = (body: unknown) => api.send('POST', '/v1/accounts', { body });
const update = (id: string, key: string, body: unknown) => api.send('PATCH', `/v1/accounts/${id}`, { key, body });
const settingsOf = ({ budget, budgetGroups, budgetUsed }: Received['json']) => [budget, budgetGroups, budgetUsed];
const read = async (id: string) => settingsOf((await api.get(`/v1/accounts/${id}`)).json);
await open([
  { id: 'shop', asset: 'X', budget: 'none', budgetGroups: 'none' },
  { id: 'family', asset: 'X', budget },
]);

test('a budget declines a payment, and reads, lists and the log show both settings', async () => {
  const opened = await open({ id: 'card', asset: 'X', min: 'none', budget: { week: 300 }, budgetGroups: ['family'] });
  const pay = (key: string, amount: string) => api.post('/v1/transfers', key, { from: 'card', to: 'shop', amount });
  assert.equal((await pay('lunch', '80')).status, 200);
  const declined = await pay('dinner', '21');
  assertProblem(declined, [422, 'DECLINED'], /`GET \/v1\/accounts\/\{id\}` shows `budgetUsed`/);
  assert.deepEqual([declined.json.reason, declined.json.account], ['BUDGET_EXCEEDED', 'family']);
  const { json: tombstone } = await api.get(`/v1/transactions/${declined.json.offset}`);
  assert.deepEqual([tombstone.declined.reason, tombstone.declined.exactReason], ['LIMIT_EXCEEDED', 'BUDGET_EXCEEDED']);

  const card = [{ week: '300', timeZone: 'UTC' }, ['family']];
  assert.deepEqual((await api.get('/v1/accounts')).json.items.map(settingsOf), [
    [...card, { week: '80' }],
    [budget, undefined, { day: '80', month: '80' }],
    [undefined, undefined, undefined],
  ]);
  assert.deepEqual((await api.get(`/v1/transactions/${opened.json.offset}`)).json.changed.map(settingsOf), [[...card, undefined]]);
});

test('an update keeps a setting that it omits, and "none" removes one, also among operations', async () => {
  await open({ id: 'kept', asset: 'X', budget, budgetGroups: ['family'] });
  await update('kept', 'freeze', { status: 'frozen' });
  assert.deepEqual(await read('kept'), [budget, ['family'], { day: '0', month: '0' }]);
  assert.deepEqual((await api.get('/v1/account-transactions/freeze')).json.changed.map(settingsOf), [[budget, ['family'], undefined]]);
  await update('kept', 'no-budget', { budget: 'none' });
  assert.deepEqual(await read('kept'), [undefined, ['family'], undefined]);
  const operations = [{ update: { id: 'kept', budget: { day: '0' }, budgetGroups: 'none' } }];
  await api.post('/v1/transactions', 'no-groups', { type: 't', operations });
  assert.deepEqual(await read('kept'), [{ day: '0', timeZone: 'UTC' }, undefined, { day: '0' }]);
});

test('an empty or ambiguous value is refused, and changes nothing', async () => {
  const before = await read('family');
  for (const [body, pattern] of [
    ['{"budget": null}', /`budget` is null.*"none"/],
    ['{"budgetGroups": null}', /`budgetGroups` is null.*"none"/],
    ['{"budgetGroups": []}', /`budgetGroups` is empty: send "none"/],
    ['{"budgetGroups": "shop"}', /`budgetGroups` is "shop"/],
    ['{"budgetGroups": ["a", "b", "c", "d", "e"]}', /more than 4 elements/],
    ['{"budget": {}}', /has no amount/],
    ['{"budget": {"day": null, "month": "1"}}', /`budget.day` is null/],
    ['{"budget": {"day": 50.00}}', /`day` is a number with a decimal point/],
    ['{"budget": {"day": "-1"}}', /`budget.day`/],
    ['{"budget": {"year": "1"}}', /unknown field "year"/],
    ['{"budget": {"day": "1", "timeZone": "Mars/Olympus"}}', /does not recognize the budget's time zone/],
  ] as const)
    assertProblem(await update('family', 'refused', body), [400, 'INVALID'], pattern);
  assert.deepEqual(await read('family'), before);
});
