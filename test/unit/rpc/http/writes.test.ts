// The writes of the HTTP API: their results, their idempotency keys, and what a caller learns when one fails.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { type ErrorCode, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { DECLINE_REASONS } from '@ledgerline/client/internal';
import { declinedError } from '#client-sdk/dist/src/submit/account-errors.js';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { problemResponse } from '../../../../rpc/http/problem.ts';
import { assertProblem, type Received, serveApi } from './served-api.ts';

const memory = await memoryLedger({ partitions: 3 });
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
const INVALID = [400, 'INVALID'] as const;
const PAYMENT = { from: 'bank', to: 'shop', amount: '5' };
for (const partition of [1, 2]) {
  await memory.ledger.accounts({ partition }).open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'shop', asset: 'EUR/2' },
  ]);
}

const open = (body: unknown) => api.send('POST', '/v1/accounts', { body });

function assertUnknown({ status, headers, json, text }: Received): void {
  assert.ok(status >= 500, text);
  assert.equal(json.outcome, 'unknown');
  assert.equal(headers['retry-after'], '1');
  assert.match(json.hint, /same Idempotency-Key/);
}

test('accounts are opened singly, as a list or under `accounts`, and opening them again changes nothing', async () => {
  assert.deepEqual((await open({ id: 'o1', asset: 'X', min: '-5', max: 7, metadata: { a: 0.1 } })).json.created, ['o1']);
  assert.deepEqual((await open([{ id: 'o2', asset: 'X', min: 'none', max: 'none' }])).json.created, ['o2']);
  assert.deepEqual((await open({ accounts: [{ id: 'o3', asset: 'X' }], partition: 2, type: 'signup' })).json.partition, 2);
  assert.deepEqual((await open({ id: 'o1', asset: 'X', min: -5, max: '7' })).json.created, []);
  const { min, max, metadata } = (await api.get('/v1/accounts/o1')).json;
  assert.deepEqual({ min, max, metadata }, { min: '-5', max: '7', metadata: { a: 0.1 } });
  assertProblem(await open([{ id: 'o4', asset: 5 }]), INVALID, /`\[0\]\.asset` is 5: expected string/);
  assertProblem(await open({ id: 'o4' }), INVALID, /`asset` is missing/);
  assertProblem(await open({ accounts: [{ id: 'o4', asset: 'X', limit: 1 }] }), INVALID, /`accounts\[0\]` has the unknown field "limit"/);
});

test('a transfer returns its receipt, a retry is a duplicate, and another payment under the key is refused', async () => {
  await open({ id: 'alice', asset: 'EUR/2' });
  const body = { from: 'bank', to: 'alice', amount: String(2n ** 70n) };
  const { json: first } = await api.post('/v1/transfers', 'large', body);
  const { offset, place } = first;
  const effects = { legs: [body], balances: { bank: `-${body.amount}`, alice: body.amount }, holds: [], created: [] };
  assert.deepEqual(first, { partition: 1, offset, duplicate: false, durable: true, key: 'large', place, ...effects });
  assert.deepEqual((await api.post('/v1/transfers', 'large', { legs: [body] })).json, { ...first, duplicate: true });
  assertProblem(await api.post('/v1/transfers', 'large', PAYMENT), [409, 'KEY_REUSED']);
});

test('the hint of KEY_REUSED names the route that returns the committed transaction', async () => {
  for (const query of ['', '?partition=2']) {
    const { offset } = (await api.post(`/v1/transfers${query}`, 'reused', PAYMENT)).json;
    const { hint } = (await api.post(`/v1/transfers${query}`, 'reused', { ...PAYMENT, amount: '6' })).json;
    const [, path = ''] = /`GET (.*?)`/.exec(hint) ?? [];
    assert.equal(path, `/v1/transactions/${offset}${query}`, hint);
    assert.deepEqual((await api.get(path)).json.legs, [PAYMENT]);
  }
});

test('the hints of a refused refund and of an invalid digest name routes', async () => {
  await api.post('/v1/holds', 'taken', PAYMENT);
  const { place } = (await api.post('/v1/captures', 'take', { hold: 'taken' })).json;
  assertProblem(await api.post('/v1/releases', 'give-back', { hold: 'taken' }), [422, 'DECLINED'], /POST \/v1\/reversals/);
  assertProblem(await api.get(`/v1/receipts/${place}?upTo=abc`), INVALID, /GET \/v1\/status/);
});

test('the hint of COMPACTED names the state of the partition that was read', async (t) => {
  const { place } = (await api.post('/v1/transfers?partition=2', 'compacted', PAYMENT)).json;
  t.mock.method(Ledgerline.prototype, 'committedOffset', () => Promise.reject(new LedgerlineError('COMPACTED', 'compacted')));
  for (const query of ['partition=2', `after=${place}`, `cursor=${place}`])
    assertProblem(await api.get(`/v1/log?${query}`), [410, 'COMPACTED'], /start from the state, `GET \/v1\/state\?partition=2`/);
  assertProblem(await api.get('/v1/log'), [410, 'COMPACTED'], /start from the state, `GET \/v1\/state`/);
});

test('a key that is committed in several partitions has another hint than a malformed key', async () => {
  for (const partition of [2, 3]) await api.post('/v1/transactions', 'twice', { type: 't', data: 'x', partition });
  assertProblem(await api.get('/v1/keys/twice'), INVALID, /specify the partition\. Do not submit/);
  assertProblem(await api.post('/v1/keys/twice/resolve', 'unused', {}), INVALID, /specify the partition\. Do not submit/);
  assertProblem(await api.get(`/v1/keys/${'k'.repeat(65)}`), INVALID, /openapi\.json/);
});

test('no hint of a decline names a call of the SDK', () => {
  for (const reason of DECLINE_REASONS.filter((name) => name !== undefined)) {
    const error = declinedError({ reason, leg: 0, account: 'a' }, { partition: 1, duplicate: false });
    const { hint } = problemResponse(error, { isWrite: true }).document;
    assert.doesNotMatch(hint, /`(open|update|transfer|hold|capture|release|reverse|transact)`|\w\(/);
    assert.match(hint, /No money moved/);
  }
});

test('a hold is captured, reversed and released', async () => {
  const held = await api.post('/v1/holds', 'h1', { ...PAYMENT, amount: 100, expiresInMs: 3_600_000 });
  assert.deepEqual([held.json.holds[0].id, held.json.holds[0].amount], ['h1', '100']);
  const captured = await api.post('/v1/captures', 'c1', { hold: 'h1', amount: '30', keepRest: true });
  assert.deepEqual(captured.json.legs, [{ ...PAYMENT, amount: '30' }]);
  const reversed = await api.post('/v1/reversals', 'r1', { of: { base64: btoa('c1') } });
  assert.deepEqual(reversed.json.legs, [{ from: 'shop', to: 'bank', amount: '30' }]);
  const [{ state, amount }] = (await api.post('/v1/releases', 'l1', { hold: 'h1' })).json.holds;
  assert.deepEqual([state, amount], ['released', '70']);
});

test('a hold with a lifetime of 0 is invalid, and the error explains how to get no expiry', async () => {
  const hold = { ...PAYMENT, id: 'zero', expiresInMs: 0 };
  const responses = [
    await api.post('/v1/holds', 'zero', hold),
    await api.post('/v1/transactions', 'zero', { type: 'order', operations: [{ hold }] }),
  ];
  for (const { status, json } of responses) {
    assert.equal(status, 400);
    assert.match(json.detail, /expiresInMs` is 0: .*omit the field for a hold that never expires/);
  }
  assert.equal((await api.post('/v1/holds', 'zero', { ...hold, expiresInMs: 1 })).status, 200);
});

test('a decline is a 422 with its reason, and a hint that names routes instead of SDK calls', async () => {
  await open({ id: 'cold', asset: 'EUR/2' });
  assert.equal((await api.send('PATCH', '/v1/accounts/cold', { key: 'freeze', body: { status: 'frozen' } })).status, 200);
  const declined = await api.post('/v1/transfers', 'd1', { ...PAYMENT, from: 'cold' });
  assertProblem(declined, [422, 'DECLINED'], /PATCH \/v1\/accounts/);
  const { outcome, reason, account, leg, duplicate } = declined.json;
  assert.deepEqual([outcome, reason, account, leg, duplicate], ['none', 'ACCOUNT_FROZEN', 'cold', 0, false]);
  assert.doesNotMatch((await api.post('/v1/transfers', 'd2', { ...PAYMENT, to: 'nobody' })).json.hint, /\(\{/);
  const { json } = await api.get('/v1/keys/d1');
  assert.deepEqual([json.kind, json.isVoid, json.declined.reason], ['void', true, 'ACCOUNT_FROZEN']);
});

test('a submit conflicts with a write after `seen`, and respects `commitBefore`', async () => {
  const missing = await api.get('/v1/state/stock');
  assertProblem(missing, [404, 'NOT_FOUND']);
  const body = { type: 'restock', seen: missing.json.offset, deltas: [{ put: 'stock', value: '3' }] };
  assert.equal((await api.post('/v1/transactions', 's1', body)).status, 200);
  const conflict = await api.post('/v1/transactions', 's2', body);
  assertProblem(conflict, [409, 'CONFLICT']);
  assert.equal(conflict.json.lock, 'stock');
  assertProblem(await api.post('/v1/transactions', 's3', { type: 't', data: '', commitBefore: '2001-01-01T00:00:00Z' }), [409, 'TOO_LATE']);
});

test('resolving an unused key makes it void, and resolving a committed key finds its partition', async () => {
  assert.deepEqual((await api.send('POST', '/v1/keys/unused/resolve')).json, { kind: 'void' });
  assertProblem(await api.post('/v1/transfers', 'unused', PAYMENT), [409, 'VOID']);
  const { offset } = (await api.post('/v1/transfers?partition=2', 'a/b', PAYMENT)).json;
  assert.deepEqual((await api.send('POST', '/v1/keys/a%2Fb/resolve')).json, { kind: 'committed', offset, partition: 2 });
});

const lookup = async (key: string) => (await api.get(`/v1/keys/-?key=${encodeURIComponent(key)}`)).json;
const resolve = async (key: string) => (await api.send('POST', `/v1/keys/${encodeURIComponent(key)}/resolve`)).json;

test('a key that the header alters is found by the text that was sent, and resolving it writes nothing', async () => {
  for (const key of ['"quoted"', ' padded\t ', ' " both \\" " ', `"${'q'.repeat(64)}"`, 'column'.padEnd(100), '"größe"']) {
    const { offset } = (await api.post('/v1/transfers?partition=2', Buffer.from(key).toString('latin1'), PAYMENT)).json;
    const commit = { kind: 'committed', partition: 2, offset };
    assert.deepEqual([await lookup(key), await resolve(key)], [{ ...commit, isVoid: false }, commit], key);
    const keyBase64 = encodeURIComponent(Buffer.from(key).toString('base64'));
    assert.deepEqual((await api.send('POST', `/v1/keys/-/resolve?partition=2&keyBase64=${keyBase64}`)).json, commit);
    assert.equal(await memory.ledger.committedOffset({ partition: 2 }), offset);
  }
});

test('a key that the header alters is also found as the SDK sent it, and is void only in both forms', async () => {
  const accounts = memory.ledger.accounts();
  const { offset } = await accounts.transfer({ ...PAYMENT, key: '"literal"' });
  assert.deepEqual(await resolve('"literal"'), { kind: 'committed', partition: 1, offset });
  assert.deepEqual([await lookup('literal'), await lookup('"late"')], [{ kind: 'not-yet' }, { kind: 'not-yet' }]);
  assert.deepEqual([await resolve('"late"'), (await lookup('"late"')).isVoid], [{ kind: 'void' }, true]);
  assertProblem(await api.post('/v1/transfers', '"late"', PAYMENT), [409, 'VOID']);
  await assert.rejects(accounts.transfer({ ...PAYMENT, key: '"late"' }), { code: 'VOID' });
  await api.post('/v1/transfers', '"declined"', { ...PAYMENT, to: 'nobody' });
  for (const call of [lookup, resolve]) assert.equal((await call('"declined"')).declined.reason, 'UNKNOWN_ACCOUNT');
});

test('a key that no header can carry is not confused with the key without its outer bytes', async () => {
  for (const paid of [Buffer.of(1), Buffer.of(0x7f), Buffer.of(0xff)]) {
    await memory.ledger.accounts().transfer({ ...PAYMENT, key: paid });
    const query = `keyBase64=${encodeURIComponent(Buffer.of(...paid, 0x20).toString('base64'))}`;
    assert.deepEqual((await api.get(`/v1/keys/-?${query}`)).json, { kind: 'not-yet' });
    assert.deepEqual((await api.send('POST', `/v1/keys/-/resolve?${query}`)).json, { kind: 'void' });
  }
});

test('a generated key from beyond the end of the log is refused at once, and is not reported as void', async () => {
  const next = (await memory.ledger.committedOffset({ partition: 2 })) + 1;
  const resolveAt = (offset: number) =>
    api.send('POST', `/v1/keys/-/resolve?partition=2&generated=${offset.toString(16).padStart(14, '0').padEnd(32, 'a')}`);
  for (const offset of [next, 2 ** 40]) assertProblem(await resolveAt(offset), INVALID, /log of partition 2 ends at.*Do not submit/);
  assert.deepEqual((await resolveAt(next - 1)).json, { kind: 'void' });
});

test('"none" removes a limit, and an absent field keeps it', async () => {
  await open({ id: 'limits', asset: 'X', min: 'none', max: '7' });
  const update = async (key: string, body: object) => {
    assert.equal((await api.send('PATCH', '/v1/accounts/limits', { key, body })).status, 200);
    const { min, max } = (await api.get('/v1/accounts/limits')).json;
    return [min, max];
  };
  assert.deepEqual(await update('limits-1', { metadata: {} }), [null, '7']);
  assert.deepEqual(await update('limits-2', { min: '-1', max: 'none' }), ['-1', null]);
  assert.deepEqual(await update('limits-3', { min: 'none' }), [null, null]);
  assertProblem(await open({ id: 'limits', asset: 'X', min: 'None' }), INVALID, /send "none"/);
  assertProblem(await api.post('/v1/transfers', 'k', { ...PAYMENT, amount: 'none' }), INVALID, /digits/);
});

test('the bytes of the header are the key of the SDK', async () => {
  const cases = [
    ['größe-€', Buffer.from('größe-€').toString('latin1')],
    ['say "a", b', '"say \\"a\\", b"'],
    ['k'.repeat(64), 'k'.repeat(64)],
  ] as const;
  for (const [key, header] of cases) {
    await memory.ledger.accounts().transfer({ ...PAYMENT, key });
    const { json } = await api.post('/v1/transfers', header, PAYMENT);
    assert.deepEqual([json.key, json.duplicate], [key, true]);
  }
});

test('a payment with an unusable key, amount or partition is refused, and nothing is written', async () => {
  const before = await memory.ledger.committedOffset();
  const keys = [
    [{}, /is missing/],
    [{ key: '' }, /is empty/],
    [{ key: '""' }, /is empty/],
    [{ key: ['a', 'a'] as string[] }, /is repeated/],
    [{ key: 'k'.repeat(65) }, /65 bytes/],
    [{ key: 'caf\xe9' }, /not UTF-8/],
  ] as const;
  for (const [sent, pattern] of keys) assertProblem(await api.send('POST', '/v1/transfers', { ...sent, body: PAYMENT }), INVALID, pattern);
  const amounts = [
    ['"12.50"', /smallest unit.*"1250"/],
    ['12.5', /smallest unit/],
    ['"-1"', /negative/],
    ['9007199254740992', /not a safe integer/],
    ['9007199254740993', /rounded/],
    ['1.0000000000000001', /rounded/],
    ['1e999', /rounded/],
    ['"0x10"', /digits/],
    ['null', /is null/],
    ['"1","amount":"2"', /same name/],
    ['"1","key":"k"', /header `Idempotency-Key`/],
    ['"1","legs":[]', /both `legs`/],
    ['"1","deadlineMs":1', /unknown field "deadlineMs"/],
    ['"1","partition":2', /1 in the query, but 2 in the body/],
  ] as const;
  for (const [rest, pattern] of amounts)
    assertProblem(await api.post('/v1/transfers?partition=1', 'k', `{"from":"bank","to":"shop","amount":${rest}}`), INVALID, pattern);
  assertProblem(await api.post('/v1/transfers?partition=4', 'k', PAYMENT), [400, 'UNKNOWN_PARTITION']);
  assertProblem(await open('{"id":"m","asset":"X","metadata":{"n":[12345678901234567890]}}'), INVALID, /rounded.*string/);
  assert.equal(await memory.ledger.committedOffset(), before);
});

test('metadata is stored unaltered', async () => {
  await open('{"id":"meta","asset":"X","metadata":{"__proto__":{"a":1.50e3},"b":"1e999: {","c":0.30000000000000004}}');
  assert.match(
    (await api.get('/v1/accounts/meta')).text,
    /"metadata":\{"__proto__":\{"a":1500\},"b":"1e999: \{","c":0.30000000000000004\}/,
  );
});

test('any account id works in bodies, balances and paths', async () => {
  for (const [at, id] of ['__proto__', 'toJSON', 'a/b', '%', '%2F', 'a b+c?d#e;f', '-', 'é'.repeat(128), '..'].entries()) {
    await open({ id, asset: 'EUR/2' });
    const { json } = await api.post('/v1/transfers', `id-${at}`, { ...PAYMENT, to: id });
    assert.equal(new Map(Object.entries(json.balances)).get(id), '5');
    for (const path of [encodeURIComponent(id), `-?id=${encodeURIComponent(id)}`]) {
      const { json: account } = await api.get(`/v1/accounts/${path}`);
      assert.deepEqual([account.id, account.balance], [id, '5']);
    }
  }
  assertProblem(await api.get('/v1/accounts/shop?id=bank'), INVALID, /given twice/);
});

test('a lost response is retried by the gateway', async () => {
  memory.dropNextResponse();
  assert.equal((await api.post('/v1/transfers', 'lost-once', PAYMENT)).status, 200);
});

test('a write that is in doubt is a 5xx, even if a later request is invalid, and a retry pays once', async (t) => {
  const hasty = await serveApi(memory, { deadlineMs: 200 });
  t.after(hasty.close);
  await open({ id: 'doubt', asset: 'EUR/2' });
  const body = { ...PAYMENT, to: 'doubt' };
  await memory.dropResponses(async () => {
    // Under load, the deadline can pass before anything is sent.
    do assertUnknown(await hasty.post('/v1/transfers', 'doubt', body));
    while ((await memory.ledger.accounts().get('doubt'))?.balance === 0n);
    assertUnknown(await hasty.post('/v1/transfers', 'doubt', { ...body, to: '' }));
  });
  const { json } = await api.post('/v1/transfers', 'doubt', body);
  assert.deepEqual([json.duplicate, json.balances.doubt], [true, '5']);
});

test('a closed client, a rejected gateway and an exception are unknown outcomes, but only for writes', async (t) => {
  const closed = await Ledgerline.connect(memory.url);
  await closed.close();
  const failures = [
    ['CLOSED', () => closed],
    ['UNAVAILABLE', () => Promise.reject(new LedgerlineError('FORBIDDEN', 'the certificate has expired'))],
    ['INTERNAL', () => Promise.reject(Object.assign(new TypeError('secret'), { statusCode: 400 }))],
  ] as const;
  for (const [code, ledgerFor] of failures) {
    const broken = await serveApi(memory, { ledgerFor });
    t.after(broken.close);
    const write = await broken.post('/v1/transfers', 'k', PAYMENT);
    assertUnknown(write);
    assert.doesNotMatch(write.text, /secret/);
    const { json } = await broken.get('/v1/totals');
    assert.deepEqual([write.json.code, json.code, json.outcome], [code, code, 'none']);
    assert.deepEqual((await broken.get('/v1/caller')).json, { name: 'service', role: 'writer' });
  }
});

test('no SDK error with an unknown outcome becomes a 4xx', () => {
  for (const code of ['INVALID', 'FORBIDDEN', 'TOO_LATE', 'KEY_EXPIRED', 'NOT_FINALIZED', 'COMPACTED', 'TOO_LARGE'] satisfies ErrorCode[]) {
    const statusOf = (outcome: 'none' | 'unknown') =>
      problemResponse(new LedgerlineError(code, '', { outcome }), { isWrite: true }).document.status;
    assert.deepEqual([statusOf('none') < 500, statusOf('unknown')], [true, 503], code);
  }
});

test('a connection that breaks during a payment gets no result, and the payment commits once', async () => {
  const body = JSON.stringify(PAYMENT);
  for (const key of ['disconnect', 'garbage']) {
    const socket = connect(api.port, '127.0.0.1');
    const received = text(socket).catch(() => '');
    const served = once(api.app.server, 'connection').then(([peer]) => new Promise((resolve) => peer.once('close', resolve)));
    const head = `POST /v1/transfers HTTP/1.1\r\nHost: x\r\nIdempotency-Key: ${key}\r\nContent-Type: application/json`;
    const interrupted = memory.beforeNextCommit(async () => {
      if (key === 'disconnect') socket.destroy();
      else socket.write('not HTTP\r\n\r\n');
      await served;
    });
    socket.write(`${head}\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
    await interrupted;
    assert.equal(await received, '');
    const { offset } = (await api.post('/v1/transfers', key, PAYMENT)).json;
    assert.equal((await api.get(`/v1/keys/${key}`)).json.offset, offset);
    assert.equal(await memory.ledger.committedOffset(), offset);
  }
});

test('every route reports the key of a refused `transact` as void', async () => {
  const options = { type: 'order', key: 'sold-out', partition: 2 };
  const { receipt } = await memory.ledger.transact(options, (decision) => decision.refuse('no'));
  const refused = { kind: 'void', isRefused: true };
  assert.deepEqual(await lookup('sold-out'), { ...refused, offset: receipt?.offset, partition: 2, isVoid: true });
  assert.deepEqual(await resolve('sold-out'), refused);
  assert.equal((await api.get('/v1/account-transactions/sold-out?partition=2')).json.status, 'void');
});
