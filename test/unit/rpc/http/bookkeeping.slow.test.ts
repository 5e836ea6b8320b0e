// Tags, value dates, forced postings, past reports and closed periods over HTTP. The tests share one ledger, in order.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { parse } from 'csv-parse/sync';
import type { FastifyRequest } from 'fastify';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { Page } from '../../../../rpc/http/response-json.ts';
import { allPages, assertProblem, serveApi } from './served-api.ts';

const NOW = new Date('2026-03-01T00:00:00Z');
const [JANUARY, FEBRUARY] = ['2026-01-15T00:00:00.000Z', '2026-02-01T00:00:00.000Z'];
const INVALID = [400, 'INVALID'] as const;
const PAYMENT = { from: 'bank', to: 'a', amount: '5' };
const memory = await memoryLedger({ startTime: NOW });
const { ledger } = memory;
const accounts = ledger.accounts();
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
await accounts.open([{ id: 'bank', asset: 'X', min: null }, ...['a', 'b'].map((id) => ({ id, asset: 'X' }))]);

const read = async (path: string) => (await api.get(`/v1/${path}`)).json;
const keysOf = async (path: string) => (await allPages(api, `/v1/${path}`)).map((items) => items.map(({ key }) => key));

test('a payment is read by its key with its tags, value date and reversal, and a retry through the SDK is a duplicate', async () => {
  const tags = JSON.parse('{"order": "urn:17", "__proto__": "x"}');
  const { json: receipt } = await api.post('/v1/transfers', 'pay', { ...PAYMENT, tags, effectiveAt: '2026-01-15T01:00:00+01:00' });
  assert.equal((await accounts.transfer({ key: 'pay', ...PAYMENT, tags, effectiveAt: new Date(JANUARY) })).duplicate, true);
  assertProblem(await api.post('/v1/transfers', 'pay', { ...PAYMENT, tags }), [409, 'KEY_REUSED']);
  const { offset } = (await api.post('/v1/reversals', 'refund', { of: 'pay', force: true, effectiveAt: FEBRUARY })).json;
  const { timestamp, ...found } = await read('account-transactions/pay');
  assert.ok(timestamp >= NOW.getTime());
  assert.deepEqual(found, {
    ...{ status: 'committed', offset: receipt.offset, cursor: receipt.place, key: 'pay', type: 'ledgerline.account.transfer', data: '' },
    ...{ effectiveAt: Date.parse(JANUARY), tags, changed: [], reverses: [], reversedBy: { key: 'refund', offset } },
    ...{ legs: [PAYMENT], reversible: ['0'], holds: [], balances: receipt.balances, assets: { bank: 'X', a: 'X' } },
  });
  for (const path of ['account-transactions/refund', `transactions/${offset}`]) {
    const refund = await read(path);
    assert.deepEqual(
      [refund.reverses, refund.tags, refund.effectiveAt],
      [[{ key: 'pay', offset: receipt.offset }], tags, Date.parse(FEBRUARY)],
    );
  }
});

test('a decline and a void are not `committed`, and an unused key is a 404 that is not final', async () => {
  const overdraft = { from: 'b', to: 'a', amount: '9' };
  await api.post('/v1/transfers', 'declined', { ...overdraft, tags: { order: 'urn:17' } });
  const { status, declined } = await read('account-transactions/declined');
  assert.deepEqual([status, declined], ['declined', { reason: 'INSUFFICIENT_FUNDS', leg: 0, account: 'b', ...overdraft }]);
  assertProblem(await api.get('/v1/account-transactions/unused'), [404, 'NOT_FOUND'], /not final.*same Idempotency-Key/);
  await ledger.resolve('unused');
  assert.equal((await read('account-transactions/unused')).status, 'void');
});

test('a key is found in the form that the header gave it, and as bytes or a generated key', async () => {
  await ledger.resolve('"quoted"');
  await api.post('/v1/transfers', '"quoted"', { ...PAYMENT, amount: '0' });
  assert.equal((await read('account-transactions/-?key=%22quoted%22')).status, 'committed');
  await accounts.transfer({ key: Uint8Array.of(0xff), ...PAYMENT, amount: 0 });
  await api.post('/v1/reversals', 'binary', { of: { base64: '/w==' } });
  assert.deepEqual((await read('account-transactions/-?keyBase64=%2Fw%3D%3D')).key, { base64: '/w==' });
  assert.deepEqual((await read('account-transactions/binary')).reverses[0].key, { base64: '/w==' });
  const { generated } = (await read('transactions/1')).key;
  const [bank] = (await read(`account-transactions/-?generated=${generated}`)).changed;
  assert.deepEqual(bank, { id: 'bank', asset: 'X', min: null, max: null, status: 'open', metadata: {} });
});

test('a search and the log are filtered by tags, whose values can contain a colon', async () => {
  assert.deepEqual(await keysOf('account-transactions?tag=order:urn:17&limit=1'), [['pay'], ['refund']]);
  assert.deepEqual(await keysOf('account-transactions?tag=order:urn:17&declined=true&newestFirst=true&limit=2'), [
    ['declined', 'refund'],
    ['pay'],
  ]);
  assert.deepEqual(await keysOf('account-transactions?tag=order:urn:17&tag=__proto__:x&since=3&declined=true'), [['refund']]);
  assert.deepEqual(await keysOf('account-transactions?tag=order:urn'), [[]]);
  assert.deepEqual((await keysOf('log?tag=order:urn:17&limit=1')).flat(), ['pay', 'refund']);
  const events = await api.open('GET', '/v1/log/events?from=3&tag=order:urn:17');
  for await (const chunk of events) if (String(chunk).includes('"key":"refund"')) break;
  for (const path of ['account-transactions', 'log', 'log/events']) {
    assertProblem(await api.get(`/v1/${path}?tag=order=17`), INVALID, /NAME:VALUE/);
    assertProblem(await api.get(`/v1/${path}?tag=order:1&tag=order:2`), INVALID, /two values/);
    for (const tag of [':1', 'order:']) assertProblem(await api.get(`/v1/${path}?tag=${tag}`), INVALID);
  }
});

test('every write takes tags, and a plain transaction is retried through `begin`', async () => {
  const tags = { batch: '1' };
  for (const [method, path, body] of [
    ['POST', 'accounts', { id: 'c', asset: 'X' }],
    ['POST', 'accounts', { accounts: [{ id: 'd', asset: 'X' }] }],
    ['PATCH', 'accounts/c', { max: '9' }],
    ['POST', 'holds', { ...PAYMENT, id: 'h' }],
    ['POST', 'captures', { hold: 'h', amount: '0', keepRest: true, effectiveAt: FEBRUARY }],
    ['POST', 'releases', { hold: 'h' }],
    ['POST', 'transactions', { type: 'note', data: 'text' }],
  ] as const) {
    const { json, text } = await api.send(method, `/v1/${path}`, { key: path, body: { ...body, tags } });
    assert.deepEqual((await read(`transactions/${json.offset}`)).tags, tags, text);
  }
  assert.equal((await read('account-transactions/transactions')).data, 'text');
  const body = { type: 't', deltas: [{ put: 'k', value: 'v' }, { delete: 'j' }, { record: 'r' }] };
  await api.post('/v1/transactions', 'deltas', { ...body, tags, effectiveAt: JANUARY });
  const retry = ledger.begin({ type: 't', key: 'deltas', tags, effectiveAt: new Date(JANUARY) });
  assert.equal((await retry.put('k', 'v').delete('j').log('r').commit()).duplicate, true);
  for (const [key, plain] of Object.entries({ p1: body, p2: { type: 't', data: 'x' } })) {
    await api.post('/v1/transactions', key, plain);
    assert.equal((await api.post('/v1/transactions', key, { ...plain, tags: {} })).json.duplicate, true);
  }
  assertProblem(await api.post('/v1/transactions', 'both', { ...body, data: 'x', tags }), INVALID);
});

test('an invalid tag or value date is refused, and leaves the key unused', async () => {
  for (const [fields, pattern] of [
    [{ tags: { order: 17 } }, /object of strings/],
    [{ tags: { order: null } }, /object of strings/],
    [{ tags: ['order:17'] }, /object of strings/],
    [{ tags: { 'a:b': 'c' } }, /tag/],
    [{ effectiveAt: '2026-01-15' }, /`effectiveAt` is "2026-01-15": expected a time such as/],
    [{ effectiveAt: NOW.getTime() }, /expected a time such as/],
    [{ effectiveAt: '2026-03-02T00:00:00Z' }, /minute/],
    [{ force: true, upTo: true }, /upTo/],
  ] as const)
    assertProblem(await api.post('/v1/transfers', 'invalid', { ...PAYMENT, ...fields }), INVALID, pattern);
  assertProblem(await api.post('/v1/holds', 'invalid', { ...PAYMENT, effectiveAt: JANUARY }), INVALID, /unknown field "effectiveAt"/);
  assertProblem(await api.get('/v1/account-transactions/invalid'), [404, 'NOT_FOUND']);
});

test('`force` skips a limit for one leg or for all, and false equals omission', async () => {
  const leg = { from: 'c', to: 'd', amount: '1' };
  assert.equal((await api.post('/v1/transfers', 'forced', { ...leg, force: true })).json.balances.c, '-1');
  for (const body of [{ legs: [{ ...leg, force: true }] }, { legs: [leg], force: true }])
    assert.equal((await api.post('/v1/transfers', 'forced', body)).json.duplicate, true);
  await api.post('/v1/transfers', 'unforced', { ...PAYMENT, amount: '0' });
  assert.equal((await api.post('/v1/transfers', 'unforced', { ...PAYMENT, amount: '0', force: false, tags: {} })).json.duplicate, true);
});

test('all pages of a past list are read at one offset, and keep `final`', async () => {
  for (const path of ['accounts', 'account-tree']) {
    const query = `${path}?limit=1&effectiveBefore=${FEBRUARY}`;
    const first = await read(query);
    const before = await read(`accounts/b?effectiveBefore=${FEBRUARY}`);
    await accounts.transfer({ key: `late-${path}`, from: 'bank', to: 'b', amount: 1, effectiveAt: new Date(JANUARY) });
    for (const second of [await read(`${path}?cursor=${first.next}`), await read(`${query}&cursor=${first.next}`)]) {
      const [item] = second.items;
      assert.deepEqual([second.offset, second.final, item.balance ?? item.assets.X.balance], [first.offset, false, before.balance]);
      if (path === 'accounts') assert.deepEqual(item, before);
    }
  }
  assert.deepEqual(
    (await allPages(api, '/v1/accounts?asOf=2&limit=2')).flat().map(({ id, balance, final }) => [id, balance, final]),
    [
      ['a', '5', true],
      ['b', '0', true],
      ['bank', '-5', true],
    ],
  );
  assert.deepEqual(await read('totals?prefix=a&asOf=2'), {
    offset: 2,
    final: true,
    assets: { X: { debits: '0', credits: '5', balance: '5' } },
  });
});

test('a page is not cut short because its first item took long', async (t) => {
  const page = new Page({ query: {} } as FastifyRequest, 10);
  const late = performance.now() + 30_000;
  t.mock.method(performance, 'now', () => late);
  assert.equal(await page.fill([1, 2, 3], String), undefined);
});

test('a report is cancelled when its caller disconnects', async (t) => {
  const socket = connect(api.port, '127.0.0.1');
  const signal = await new Promise<AbortSignal>((resolve) => {
    const totals = (options: { signal: AbortSignal }) => {
      resolve(options.signal);
      return once(options.signal, 'abort');
    };
    t.mock.method(ledger, 'accounts', () => ({ totals }));
    socket.write('GET /v1/totals?asOf=1 HTTP/1.1\r\nHost: localhost\r\n\r\n');
  });
  assert.equal(signal.aborted, false);
  socket.destroy();
  await once(signal, 'abort');
});

test('a statement by value date has its own order, also as CSV over HTTP/1.0', async () => {
  await accounts.transfer({ key: 'oldest', ...PAYMENT, effectiveAt: new Date('2026-01-01T00:00:00Z') });
  const query = 'accounts/a/statement?by=effectiveAt&until=2026-02-01T00:00:00.001Z';
  assert.deepEqual(await keysOf(`${query}&limit=2`), [
    ['oldest', 'pay'],
    ['refund', 'captures'],
  ]);
  assertProblem(await api.get('/v1/accounts/a/statement?by=effectiveAt&since=3'), INVALID, /since/);
  const rows: Record<string, string>[] = parse((await api.get(`/v1/${query}&format=csv`)).text, { columns: true, bom: true });
  const { balance, effectiveAt, tags, reverses } = rows[2] ?? {};
  assert.deepEqual([balance, effectiveAt, tags, reverses], ['5', FEBRUARY, '{"__proto__":"x","order":"urn:17"}', 'pay']);
  const socket = connect(api.port, '127.0.0.1');
  await once(socket, 'connect');
  socket.write(`GET /v1/${query}&format=csv HTTP/1.0\r\n\r\n`);
  assert.match(await text(socket), /^HTTP\/1.1 200 .*transfer-encoding: chunked.*oldest.*\r\n0\r\n\r\n$/is);
});

test('an admin closes a period, which makes its reports final', async () => {
  const close = (before: string, name = 'finance') =>
    api.send('POST', '/v1/period-closes', { key: 'close', body: { before }, headers: { authorization: `Bearer ${name}` } });
  const finals = () =>
    Promise.all(
      ['accounts/a', 'accounts', 'totals', 'account-tree'].map(async (path) => (await read(`${path}?effectiveBefore=${FEBRUARY}`)).final),
    );
  assertProblem(await close(FEBRUARY, 'service'), [403, 'FORBIDDEN'], /requires the role admin/);
  assertProblem(await close('2026-04-01T00:00:00Z'), INVALID);
  assert.deepEqual(await finals(), [false, false, false, false]);
  const { offset } = (await close(FEBRUARY)).json;
  assert.deepEqual(await finals(), [true, true, true, true]);
  assert.equal((await read(`transactions/${offset}`)).closedBefore, Date.parse(FEBRUARY));
  assert.equal((await accounts.closePeriod({ key: 'close', before: new Date(FEBRUARY) })).duplicate, true);
});

test('PERIOD_CLOSED is `exactReason` wherever version 0.2.0 published a closed list of reasons', async () => {
  const refused = await api.post('/v1/transfers', 'too-late', { ...PAYMENT, effectiveAt: JANUARY });
  assertProblem(refused, [422, 'DECLINED'], /later `effectiveAt`/);
  assert.deepEqual(
    [refused.json.reason, (await read('account-transactions/too-late')).declined.reason],
    ['PERIOD_CLOSED', 'PERIOD_CLOSED'],
  );
  for (const { declined } of [
    await read('keys/too-late'),
    await read(`transactions/${refused.json.offset}`),
    (await api.post('/v1/keys/too-late/resolve', 'unused', {})).json,
    (await api.post('/v1/transfers', 'too-late', PAYMENT)).json,
  ])
    assert.deepEqual(declined, { reason: 'LIMIT_EXCEEDED', exactReason: 'PERIOD_CLOSED', leg: 0 });
});
