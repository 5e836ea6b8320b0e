// Several operations in one request, changes of holds, and batches of transfers. The tests share one ledger, in order.
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, test } from 'node:test';
import { Ledgerline, LedgerlineError, type OpenTransaction } from '@ledgerline/client';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { commitOperations } from '../../../../rpc/http/operation-list.ts';
import { problemResponse } from '../../../../rpc/http/problem.ts';
import { allPages, assertProblem, type Received, serveApi } from './served-api.ts';

const INVALID = [400, 'INVALID'] as const;
const PAYMENT = { from: 'bank', to: 'shop', amount: '5' };
const OVERDRAFT = { from: 'empty', to: 'shop', amount: '5' };
const memory = await memoryLedger({ partitions: 2 });
const { ledger } = memory;
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
await ledger.accounts().open([{ id: 'bank', asset: 'X', min: null }, ...['shop', 'empty'].map((id) => ({ id, asset: 'X' }))]);

const submit = (key: string, operations: unknown, fields = {}) => api.post('/v1/transactions', key, { type: 't', operations, ...fields });
const batch = (transfers: unknown, served = api) => served.send('POST', '/v1/transfer-batches', { body: { transfers } });
const keyed = (...keys: string[]) => keys.map((key) => ({ key, ...PAYMENT }));
const outcomes = ({ json }: Received): string[] =>
  json.results.map(({ ok, receipt, error }: Received['json']) =>
    ok ? (receipt.duplicate ? 'duplicate' : 'committed') : `${error.code} ${error.outcome}`,
  );

test('operations commit with their deltas, and a retry through `begin` is a duplicate', async () => {
  await api.post('/v1/transfers', 'original', PAYMENT);
  const fee = { from: 'shop', to: 'fees', amount: '1' };
  const fields = { tags: { order: '17' }, seen: 2, locks: [{ mode: 'read', name: 'rate' }] } as const;
  const effectiveAt = new Date('2020-01-01T00:00:00Z');
  const operations = [
    { open: { id: 'fees', asset: 'X', max: 'none' } },
    { update: { id: 'fees', metadata: { kind: 'income' } } },
    { hold: { ...PAYMENT, id: 'h' } },
    { capture: { hold: 'h', amount: '3', keepRest: true } },
    { release: { hold: 'h' } },
    { transfer: { legs: [fee, fee] } },
    { reverse: { of: 'original' } },
  ];
  const { json, text } = await submit('all', operations, { ...fields, effectiveAt, deltas: [{ put: 'k', value: 'v' }] });
  assert.deepEqual(json.legs, [{ ...PAYMENT, amount: '3' }, fee, fee, { from: 'shop', to: 'bank', amount: '5' }], text);
  assert.deepEqual([json.balances, json.created, json.holds.at(-1).state], [{ bank: '-3', shop: '1', fees: '2' }, ['fees'], 'released']);
  assert.equal((await api.get('/v1/state/k')).json.value, 'v');
  const retry = await ledger
    .begin({ type: 't', key: 'all', ...fields, effectiveAt })
    .open({ id: 'fees', asset: 'X' })
    .update({ id: 'fees', metadata: { kind: 'income' } })
    .hold({ ...PAYMENT, id: 'h' })
    .capture({ hold: 'h', amount: 3n, keepRest: true })
    .release({ hold: 'h' })
    .transfer(fee)
    .transfer(fee)
    .reverse({ of: 'original' })
    .put('k', 'v')
    .commit();
  assert.deepEqual([retry.duplicate, retry.offset], [true, json.offset]);
});

test('a transaction of the SDK is retried over HTTP, and other operations under its key are refused', async () => {
  await ledger.begin({ type: 't', key: 'sdk' }).transfer(PAYMENT).log('note').commit();
  const { json } = await submit('sdk', [{ transfer: PAYMENT }], { deltas: [{ record: 'note' }] });
  assert.deepEqual([json.duplicate, json.legs], [true, [PAYMENT]]);
  assertProblem(await submit('sdk', [{ transfer: { ...PAYMENT, amount: '6' } }], { deltas: [{ record: 'note' }] }), [409, 'KEY_REUSED']);
});

test('a decline writes nothing, and has the index of its element, also in a retry', async () => {
  const operations = [{ transfer: { legs: [PAYMENT, PAYMENT] } }, { transfer: { legs: [PAYMENT, OVERDRAFT] } }, { transfer: PAYMENT }];
  for (const duplicate of [false, true]) {
    const { status, json } = await submit('declined', operations, { deltas: [{ put: 'never', value: '' }] });
    assert.deepEqual([status, json.reason, json.leg, json.operation, json.duplicate], [422, 'INSUFFICIENT_FUNDS', 3, 1, duplicate]);
  }
  assertProblem(await api.get('/v1/state/never'), [404, 'NOT_FOUND']);
  assert.equal((await api.post('/v1/transfers', 'single', OVERDRAFT)).json.operation, undefined);
});

test('a decline of cluster format 2 has an index only before the first reversal', async () => {
  const operations = [{ transfer: { legs: [PAYMENT, PAYMENT] } }, { transfer: PAYMENT }, { reverse: { of: 'x' } }, { transfer: PAYMENT }];
  const indexes = [];
  for (const leg of [0, 1, 2, 3, 4]) {
    const transaction: OpenTransaction = ledger.begin({ type: 't' });
    transaction.commit = () => Promise.reject(new LedgerlineError('DECLINED', '', { declined: { reason: 'OVERFLOW', leg, account: 'a' } }));
    const error = await commitOperations(transaction, operations, { deadlineMs: 1 }).catch((thrown: unknown) => thrown);
    indexes.push(problemResponse(error, { isWrite: true }).document.operation);
  }
  assert.deepEqual(indexes, [0, 0, 1, undefined, undefined]);
});

test('an invalid operation, a conflict and a passed time limit leave the key unused', async () => {
  const transfer = { transfer: PAYMENT };
  for (const [operation, pattern] of [
    [{}, /operations\[1\]` must have exactly one of open, /],
    [{ ...transfer, release: { hold: 'h' } }, /exactly one/],
    [{ closePeriod: { before: '2020-01-01T00:00:00Z' } }, /unknown field "closePeriod"/],
    [{ hold: PAYMENT }, /operations\[1\].hold.id` is missing/],
    [{ capture: { hold: 'h', amout: '1' } }, /unknown field "amout"/],
    [{ transfer: { from: 'bank', to: 'shop' } }, /operations\[1\]`: the field `amount` is missing/],
    [{ transfer: { ...PAYMENT, to: 'bank' } }, /operations\[1\]`: .*different accounts/],
  ] as const)
    assertProblem(await submit('unused', [transfer, operation]), INVALID, pattern);
  assertProblem(await submit('unused', [transfer], { seen: 1, locks: [{ mode: 'read', name: 'k' }] }), [409, 'CONFLICT']);
  assertProblem(await submit('unused', [transfer], { commitBefore: '2020-01-01T00:00:00Z' }), [409, 'TOO_LATE']);
  assert.equal((await submit('unused', [transfer])).json.duplicate, false);
});

test('a condition sees the earlier operations, and its failure is CONDITION_FAILED', async () => {
  const close = (eq: string) => [
    { open: { id: 'card', asset: 'X', min: '-9' } },
    { transfer: { ...PAYMENT, from: 'card' } },
    { require: { account: 'card', status: 'open', balance: { eq }, heldDebits: { lte: 0 } } },
  ];
  const { json } = await submit('unmet', close('0'));
  assert.deepEqual([json.reason, json.operation, json.account], ['CONDITION_FAILED', 2, 'card']);
  assert.deepEqual(json.declined, { reason: 'LIMIT_EXCEEDED', exactReason: 'CONDITION_FAILED', leg: 2, account: 'card' });
  assert.equal((await submit('met', close('-5'))).status, 200);
  assertProblem(await submit('unbounded', [{ require: { account: 'card', balance: {} } }]), INVALID, /operations\[0\]/);
});

test('a decline after a reversal of several legs has the index of its element', async () => {
  await api.post('/v1/transfers', 'two-legs', { legs: [PAYMENT, PAYMENT] });
  const { json } = await submit('after-reversal', [{ reverse: { of: 'two-legs' } }, { transfer: OVERDRAFT }]);
  assert.deepEqual([json.leg, json.operation], [2, 1]);
});

test('a hold is partly approved, adjusted and captured above its amount, and is then read with its history', async () => {
  const hold = { id: 'auth', from: 'card', to: 'shop' };
  const expiresAt = '2100-01-01T00:00:00Z';
  const placed = await api.post('/v1/holds', 'auth', { ...hold, amount: '10', upTo: true, atLeast: '2', expiresAt });
  const open = { ...hold, state: 'open', amount: '4', expiresAt: Date.parse(expiresAt) };
  assert.deepEqual(placed.json.holds, [open], placed.text);
  assert.deepEqual((await api.post('/v1/adjustments', 'less', { hold: 'auth', by: '-3' })).json.holds, [{ ...open, amount: '1' }]);
  assert.equal((await ledger.accounts().adjust({ key: 'less', hold: 'auth', by: -3n })).duplicate, true);
  assert.equal((await api.post('/v1/adjustments', 'too-much', { hold: 'auth', by: 4 })).json.reason, 'INSUFFICIENT_FUNDS');
  await submit('more', [{ adjust: { hold: 'auth', by: 1 } }]);
  await api.post('/v1/captures', 'tip', { hold: 'auth', amount: '3', excess: 'checked' });
  const ended = { ...open, state: 'captured', amount: '0', captured: '3', offset: placed.json.offset };
  assert.deepEqual((await api.get('/v1/holds/auth')).json, ended);
  const pages = await allPages(api, '/v1/account-transactions?hold=auth&limit=3');
  assert.deepEqual(
    pages.flat().map(({ key }) => key),
    ['auth', 'less', 'more', 'tip'],
  );
  for (const path of ['other', 'auth?partition=2']) assertProblem(await api.get(`/v1/holds/${path}`), [404, 'NOT_FOUND'], /has no hold/);
});

test('a hold with any id is read by its path or by the query', async () => {
  for (const id of ['a/b', '..', '-', '%2F ?#+', '\0é😀', 'é'.repeat(128)]) {
    await submit(`odd-${Buffer.byteLength(id)}-${id.length}`, [{ hold: { ...PAYMENT, id } }]);
    const encoded = encodeURIComponent(id);
    for (const path of [encoded, `-?id=${encoded}`]) assert.equal((await api.get(`/v1/holds/${path}`)).json.id, id);
    assert.equal((await api.get(`/v1/account-transactions?hold=${encoded}`)).json.items.length, 1);
  }
  for (const path of ['%ff', '-?id=', 'x'.repeat(257)]) assertProblem(await api.get(`/v1/holds/${path}`), INVALID);
});

test('every account write respects `commitBefore`', async () => {
  for (const [method, path, body] of [
    ['POST', 'accounts', { id: 'late', asset: 'X' }],
    ['POST', 'accounts', { accounts: [{ id: 'late', asset: 'X' }] }],
    ['PATCH', 'accounts/shop', { metadata: {} }],
    ['POST', 'transfers', PAYMENT],
    ['POST', 'holds', PAYMENT],
    ['POST', 'adjustments', { hold: 'h', by: '1' }],
    ['POST', 'captures', { hold: 'h' }],
    ['POST', 'releases', { hold: 'h' }],
    ['POST', 'reversals', { of: 'sdk' }],
    ['POST', 'period-closes', { before: '1970-01-01T00:00:00Z' }],
  ] as const) {
    const sent = { key: 'too-late', body: { ...body, commitBefore: '2020-01-01T00:00:00Z' }, headers: { authorization: 'Bearer finance' } };
    assertProblem(await api.send(method, `/v1/${path}`, sent), [409, 'TOO_LATE']);
  }
  for (const [commitBefore, outcome] of [
    [1, 'TOO_LATE none'],
    [Date.parse('2100-01-01'), 'committed'],
  ])
    assert.deepEqual(outcomes(await batch([{ key: 'too-late', ...PAYMENT, commitBefore }])), [outcome]);
});

test('a batch has one result for each transfer, and an invalid one does not affect the others', async () => {
  const transfers = [
    { key: 'fund', ...PAYMENT, to: 'empty', tags: { run: '1' } },
    null,
    { key: 'fraction', ...PAYMENT, amount: '1.5' },
    { key: 'spend', legs: [OVERDRAFT], dataBase64: '/w==' },
    PAYMENT,
    { key: '', ...PAYMENT },
    { key: 'overdraft', ...OVERDRAFT },
    { key: 'fund', ...PAYMENT },
    { key: 'elsewhere', ...PAYMENT, partition: 2 },
  ];
  const invalid = 'INVALID none';
  for (const paid of ['committed', 'duplicate']) {
    const response = await batch(transfers);
    assert.deepEqual(outcomes(response), [paid, invalid, invalid, paid, invalid, invalid, 'DECLINED none', 'KEY_REUSED none', invalid]);
    assert.equal(response.json.results[4].error.detail, 'the field `key` is missing');
  }
  assert.equal((await ledger.accounts().transfer({ key: 'spend', ...OVERDRAFT, data: Uint8Array.of(0xff) })).duplicate, true);
  const { json } = await api.send('POST', '/v1/transfer-batches?partition=2', { body: { transfers: keyed('second') } });
  assert.match(json.results[0].error.hint, /partition 2 has no such account/);
});

test('without receipts, each result has its key, and the offset or the error that it has with receipts', async () => {
  const transfers = [...keyed('bare', 'bare "é"', 'bare', ''), null, { key: 'bare-no', ...OVERDRAFT }, { key: 'bare', ...OVERDRAFT }];
  const send = (receipts: unknown) => api.send('POST', '/v1/transfer-batches', { body: { transfers, receipts } });
  const duplicates = (await send(false)).json.results.slice(0, 3).map(({ duplicate }: Received['json']) => duplicate);
  assert.deepEqual(duplicates, [false, false, true]);
  const results = (await send(true)).json.results.map(({ ok, receipt, error }: Received['json'], at: number) =>
    ok
      ? { ok, key: receipt.key, offset: receipt.offset, duplicate: true }
      : { ok, ...(transfers[at] && { key: transfers[at].key }), error },
  );
  assert.deepEqual((await send(false)).json, { partition: 1, results });
  for (const receipts of [null, 0, 'false']) assertProblem(await send(receipts), INVALID, /`receipts`/);
});

test('a plain item, which bypasses the schema, has the result of one that does not', async () => {
  const values = [undefined, null, 5, ['5'], '', '05', '-5', '5\n', '9'.repeat(40), '\ud800'];
  const changes = ['key', 'from', 'to', 'amount', 'other'].flatMap((name) => values.map((value) => ({ [name]: value })));
  const plain = changes.map((change, at) => ({ key: `plain-${at}`, ...PAYMENT, ...change }));
  await batch(plain);
  assert.deepEqual((await batch(plain)).json, (await batch(plain.map((item) => ({ ...item, upTo: false })))).json);
});

test('a batch has at most 1,000 transfers', async () => {
  const transfers = keyed(...Array.from({ length: 1_001 }, (_, at) => `many-${at}`));
  assertProblem(await batch(transfers), INVALID, /more than 1000/);
  assert.deepEqual(outcomes(await batch(transfers.slice(1))), Array(1_000).fill('committed'));
  assert.deepEqual((await batch([])).json, { results: [] });
});

test('the transfers of a batch are unknown after a deadline or a shutdown, and a retry pays once', async (t) => {
  const closing = await Ledgerline.connect(memory.url);
  const [hasty, stopping] = await Promise.all([serveApi(memory, { deadlineMs: 200 }), serveApi(memory, { ledgerFor: () => closing })]);
  t.after(() => Promise.all([hasty.close(), stopping.close()]));
  const before = (await ledger.accounts().get('shop'))?.balance ?? 0n;
  const late = await memory.dropResponses(() => batch([...keyed('late-1'), {}, ...keyed('late-2')], hasty));
  // The code depends on what the node reports about itself before the deadline.
  assert.match(outcomes(late).join(), /^(DEADLINE|NO_QUORUM|UNREACHABLE) unknown,INVALID none,(DEADLINE|NO_QUORUM|UNREACHABLE) unknown$/);
  assert.equal(late.headers['retry-after'], '1');
  assert.match(late.json.results[0].error.hint, /same `key`/);
  const closed = memory.beforeNextCommit(() => closing.close({ finish: false }));
  assert.deepEqual(outcomes(await batch(keyed('stop-1', 'stop-2'), stopping)), ['CLOSED unknown', 'CLOSED unknown']);
  await closed;
  await batch(keyed('late-1', 'late-2', 'stop-1', 'stop-2'));
  assert.equal((await ledger.accounts().get('shop'))?.balance, before + 20n);
});

test('a batch continues after its caller has disconnected', async () => {
  const body = JSON.stringify({ transfers: keyed('gone-1', 'gone-2') });
  const socket = connect(api.port, '127.0.0.1');
  const disconnected = memory.beforeNextCommit(async () => socket.destroy());
  socket.write(
    `POST /v1/transfer-batches HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  );
  await disconnected;
  assert.deepEqual(outcomes(await batch(keyed('gone-1', 'gone-2'))), ['duplicate', 'duplicate']);
});
