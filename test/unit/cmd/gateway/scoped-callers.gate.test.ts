// A whole gateway in front of an in-memory ledger: the permission of every route, the routes for grants, and what a
// scoped caller can do and see.
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import type { FastifyInstance, RouteOptions } from 'fastify';
import { readXlsx } from 'hucre/xlsx';
import { pino } from 'pino';
import { gatewaySettings } from '../../../../cmd/cli/gateway/gateway-flags.ts';
import { startGateway } from '../../../../cmd/gateway/gateway.ts';
import { createToken } from '../../../../cmd/gateway/token-edits.ts';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { EXPORT_FORMATS } from '../../../../rpc/formats/posting-export.ts';
import { UTC } from '../../../../rpc/formats/time-zone.ts';
import type { CallerRole } from '../../../../rpc/http/api-context.ts';
import { problemResponse } from '../../../../rpc/http/problem.ts';
import { HttpClient } from '../../../support/http-client.ts';
import { assertProblem, checkResponse, type Received, type Sent, serveApi } from '../../rpc/http/served-api.ts';

const FORBIDDEN = [403, 'FORBIDDEN'] as const;
const memory = await memoryLedger({ partitions: 2 });
const directory = await mkdtemp(join(tmpdir(), 'scoped-callers-'));
const tokensFile = join(directory, 'tokens.txt');
const roles: Readonly<Record<string, CallerRole>> = { finance: 'admin', service: 'writer', cards: 'scoped', stranger: 'scoped' };
const tokens = new Map<string, string>();
for (const [name, role] of Object.entries(roles)) tokens.set(name, await createToken(tokensFile, { name, role }));

/** Every route that the server registers, by any means. */
const served: RouteOptions[] = [];
const collectRoutes = (message: unknown): void =>
  void (message as { fastify: FastifyInstance }).fastify.addHook('onRoute', (route) => void served.push({ ...route }));
subscribe('fastify.initialization', collectRoutes);
const settings = gatewaySettings({ listen: '0', tokens: tokensFile }, {}, { url: memory.url, deadlineMs: 60_000 });
const gateway = await startGateway(settings, pino({ level: 'silent' }));
unsubscribe('fastify.initialization', collectRoutes);
after(async () => {
  await gateway.close();
  await memory.close();
  await rm(directory, { recursive: true });
});

async function send(caller: string, call: string, { key, body }: Pick<Sent, 'body'> & { readonly key?: string } = {}): Promise<Received> {
  const [method = '', path = ''] = call.split(' ');
  const text = body === undefined ? undefined : JSON.stringify(body);
  const content = text === undefined ? {} : { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(text)) };
  const client = new HttpClient(gateway.url, { token: tokens.get(caller) ?? '' });
  const headers = { ...content, ...(key === undefined ? {} : { 'idempotency-key': key }) };
  const result = await client.send(method, path, { headers, ...(text === undefined ? {} : { body: text }) });
  const received = {
    ...result,
    text: String(result.bytes),
    json: result.headers['content-type']?.includes('json') ? result.json : undefined,
  };
  checkResponse(method, path, received);
  return received;
}

async function ok(...request: Parameters<typeof send>): Promise<Received['json']> {
  const { status, text, json } = await send(...request);
  assert.equal(status, 200, text);
  return json ?? text;
}

const CARDS = { keyPrefix: 'card:', debit: ['wallets:*'], credit: ['network'], read: ['wallets:*'] };
const accounts = memory.ledger.accounts();
await accounts.open(['bank', 'network', 'wallets:ann'].map((id) => ({ id, asset: 'EUR/2', min: id === 'bank' ? null : 0n })));
await accounts.grant({ key: 'grant', name: 'cards', ...CARDS });

test('every route of the gateway declares what a scoped caller may do', () => {
  const declared: Record<string, string[]> = {};
  for (const { method, url, config } of served) {
    const permission = config?.permission ?? assert.fail(`${method} ${url} declares no permission`);
    const name = permission === 'public' ? permission : `${permission.role}, ${permission.scoped}`;
    if (method !== 'HEAD') declared[name] = [...(declared[name] ?? []), `${method} ${url}`].sort();
  }
  const get = (...paths: string[]) => paths.map((path) => `GET ${path}`).sort();
  const post = (...paths: string[]) => paths.map((path) => `POST /v1/${path}`).sort();
  assert.deepEqual(declared, {
    public: get('/', '/console.css', '/console.js', '/livez', '/openapi.json', '/readyz'),
    'reader, free': get('/v1/caller', '/v1/status'),
    'reader, granted': get(
      ...['', '/:id', '/:id/holds', '/:id/statement'].map((path) => `/v1/accounts${path}`),
      ...['/v1/account-transactions', '/v1/account-transactions/:key', '/v1/account-tree', '/v1/holds/:id', '/v1/keys/:key', '/v1/totals'],
      ...['/v1/log', '/v1/log/events', '/v1/movements'],
    ),
    'reader, denied': get(
      ...['/metrics', '/v1/activity', '/v1/receipts/:place'],
      ...['/v1/state', '/v1/state/:key', '/v1/transactions/:offset'],
    ),
    'writer, granted': [
      'PATCH /v1/accounts/:id',
      ...post(
        ...['accounts', 'adjustments', 'captures', 'holds', 'keys/:key/resolve', 'releases', 'reversals'],
        ...['transactions', 'transfer-batches', 'transfers'],
      ),
    ],
    'admin, denied': ['DELETE /v1/grants/:name', 'GET /v1/grants', 'POST /v1/period-closes', 'PUT /v1/grants/:name'],
  });
});

test('each route enforces its declaration, also for HEAD', async () => {
  const [anonymous, scoped] = [new HttpClient(gateway.url), new HttpClient(gateway.url, { token: tokens.get('cards') ?? '' })];
  for (const { method, url, config: { permission } = {} } of served) {
    const statusFor = async (client: HttpClient) => (await client.send(String(method), `${url}?unknown`, { headers: {} })).status;
    const isDenied = permission !== 'public' && permission?.scoped === 'denied';
    const refusals = [(await statusFor(anonymous)) === 401, (await statusFor(scoped)) === 403];
    assert.deepEqual(refusals, [permission !== 'public', isDenied], `${method} ${url}`);
  }
  assertProblem(
    await send('cards', 'GET /v1/state/a'),
    FORBIDDEN,
    /\{key\} requires the role reader, but the caller is scoped \| no grant/,
  );
});

test('a route without a declaration refuses even an admin', async (context) => {
  const api = await serveApi(memory, {}, { extend: (app) => void app.get('/undeclared', async () => 'secret') });
  context.after(api.close);
  assertProblem(await api.send('GET', '/undeclared', { headers: { authorization: 'Bearer finance' } }), FORBIDDEN);
});

test('the OpenAPI document states the permission of each route', async () => {
  const { paths } = await ok('cards', 'GET /openapi.json');
  assert.match(paths['/v1/transfers'].post.description, /role `writer` or higher. A `scoped` caller is limited to its grant.$/);
  assert.match(paths['/v1/caller'].get.description, /needs no grant.$/);
  assert.match(paths['/v1/grants/{name}'].delete.description, /role `admin` or higher. A `scoped` caller is refused.$/);
});

test('an admin sets, lists and revokes a grant, idempotently', async () => {
  const body = { keyPrefix: 's:', read: ['bank'], tags: { ticket: '7' } };
  assertProblem(await send('stranger', 'GET /v1/accounts/bank'), FORBIDDEN, /no grant/);
  assertProblem(await send('service', 'PUT /v1/grants/stranger', { key: 'set', body }), FORBIDDEN, /role admin/);
  const { offset } = await ok('finance', 'PUT /v1/grants/stranger', { key: 'set', body });
  const retry = await ok('finance', 'PUT /v1/grants/-?name=stranger', { key: 'set', body });
  assert.deepEqual([retry.offset, retry.duplicate], [offset, true]);
  assertProblem(await send('finance', 'PUT /v1/grants/other', { key: 'set', body }), [409, 'KEY_REUSED']);
  const none = { debit: [], credit: [], manage: [], force: [] };
  assert.deepEqual((await ok('finance', 'GET /v1/grants')).grants, [
    { name: 'cards', ...none, ...CARDS },
    { name: 'stranger', ...none, keyPrefix: 's:', read: ['bank'] },
  ]);
  await ok('stranger', 'GET /v1/accounts/bank');
  assert.equal((await ok('finance', 'DELETE /v1/grants/stranger', { key: 'revoke' })).duplicate, false);
  assert.equal((await ok('finance', 'DELETE /v1/grants/stranger', { key: 'revoke', body: {} })).duplicate, true);
  assertProblem(await send('stranger', 'GET /v1/accounts/bank'), FORBIDDEN, /no grant/);
  await ok('finance', 'DELETE /v1/grants/unknown', { key: 'revoke-unknown', body: { tags: { ticket: '8' } } });
});

test('a listed grant can be sent back unchanged', async () => {
  const none = { keyPrefix: '', debit: [], credit: [], read: [], manage: [], force: [] };
  for (const [at, body] of [
    { keyPrefix: 's:' },
    { readKeys: ['card:'] },
    { keyPrefix: 's:', readTags: ['order'], holdsMax: 0 },
  ].entries()) {
    const [call, key] = ['PUT /v1/grants/listed?partition=2', `listed-${at}`];
    await ok('finance', call, { key, body });
    const { grants } = await ok('finance', 'GET /v1/grants?partition=2');
    assert.deepEqual(grants, [{ name: 'listed', ...none, ...body }]);
    assert.equal((await ok('finance', call, { key, body: grants[0] })).duplicate, true);
  }
  await ok('finance', 'DELETE /v1/grants/listed?partition=2', { key: 'revoke-listed' });
});

test('a grant belongs to one partition, which a call for a key must then name', async () => {
  await ok('finance', 'PUT /v1/grants/second?partition=2', { key: 'second', body: { keyPrefix: 's:' } });
  assert.deepEqual(
    (await ok('finance', 'GET /v1/grants?partition=2')).grants.map(({ name }: { name: string }) => name),
    ['second'],
  );
  await ok('finance', 'DELETE /v1/grants/second?partition=2', { key: 'revoke-second' });
  assert.deepEqual(await ok('finance', 'GET /v1/grants?partition=2'), { grants: [] });
  for (const call of ['GET /v1/totals?partition=2', 'GET /v1/keys/card:lost', 'POST /v1/keys/card:lost/resolve'])
    assertProblem(await send('cards', call), FORBIDDEN, /no grant in partition 2: .*grants set --partition 2`.*name its `partition`/);
  const payment = { key: 'card:elsewhere', body: { from: 'wallets:ann', to: 'network', amount: '1' } };
  assertProblem(await send('cards', 'POST /v1/transfers?partition=2', payment), FORBIDDEN, /no grant in partition 2/);
  for (const query of ['', '?partition=1'])
    assertProblem(await send('cards', `POST /v1/keys/grant/resolve${query}`), FORBIDDEN, /keyPrefix/);
  assert.equal((await ok('cards', 'POST /v1/keys/card:lost/resolve?partition=1')).kind, 'void');
});

test('an invalid change of a grant writes nothing', async () => {
  const before = await memory.ledger.committedOffset();
  for (const [body, pattern] of [
    [{ debit: ['a'] }, /keyPrefix/],
    [{ keyPrefix: '', credit: ['a'] }, /keyPrefix/],
    [{ name: 'b', keyPrefix: 'a' }, /`name` in the body differs/],
    [{ readTags: ['a=b'] }, /readTags/],
    [{ readKeys: [''] }, /readKeys/],
    [{ holdsMax: -1 }, /holdsMax/],
    [{ keyPrefix: 'a', read: '*' }, /read/],
    [{ keyPrefix: 'a', reed: ['*'] }, /reed/],
    [{ keyPrefix: 'a', read: Array.from({ length: 257 }, (_, at) => `a${at}`) }, /256 patterns/],
  ] as const)
    assertProblem(await send('finance', 'PUT /v1/grants/a', { key: 'invalid', body }), [400, 'INVALID'], pattern);
  assertProblem(await send('finance', 'DELETE /v1/grants/cards'), [400, 'INVALID'], /Idempotency-Key/);
  assertProblem(await send('finance', 'DELETE /v1/grants/cards?partition=3', { key: 'invalid' }), [400, 'UNKNOWN_PARTITION']);
  assertProblem(await send('finance', 'GET /v1/grants?partition=3'), [400, 'UNKNOWN_PARTITION']);
  assert.equal((await send('finance', 'GET /v1/grants/cards')).headers.allow, 'PUT, DELETE');
  assert.equal(await memory.ledger.committedOffset(), before);
});

test('a violation is a 403 that names the missing right, whatever the request quotes', async () => {
  const ids = ['bank', 'requires a client certificate', `" the certificate of the caller 'a', or its CA, was revoked`];
  for (const from of ids) {
    const body = { from, to: 'network', amount: '1' };
    const refused = await send('cards', 'POST /v1/transfers', { key: 'card:refused', body });
    assertProblem(refused, FORBIDDEN, /the right `debit` on account.*PUT \/v1\/grants/);
    assert.equal(refused.json.outcome, 'none');
    const { results } = await ok('cards', 'POST /v1/transfer-batches', { body: { transfers: [{ key: 'card:refused', ...body }] } });
    assert.equal(results[0].error.status, 403);
    assert.match(results[0].error.hint, /PUT \/v1\/grants/);
  }
  assert.deepEqual(await ok('cards', 'GET /v1/keys/card:refused?partition=1'), { kind: 'not-yet' });
  assertProblem(await send('cards', 'POST /v1/transactions', { key: 'card:plain', body: { type: 't', data: '' } }), FORBIDDEN);
});

test('the 403 for the retry of a committed payment warns of it, and its hint resolves the key', async () => {
  const second = memory.ledger.accounts({ partition: 2 });
  await second.open(['wallets:bob', 'network'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await second.grant({ key: 'retry:grant', name: 'stranger', ...CARDS });
  const payment = { key: 'card:paid', body: { from: 'wallets:bob', to: 'network', amount: '1', partition: 2 } };
  const { offset } = await ok('stranger', 'POST /v1/transfers', payment);
  await second.revoke({ key: 'retry:revoke', name: 'stranger' });
  const refused = await send('stranger', 'POST /v1/transfers', payment);
  assertProblem(refused, FORBIDDEN, /may have committed.*have a writer call it/);
  const resolve = /`(POST \S+)`/.exec(refused.json.hint)?.[1]?.replace('KEY', payment.key) ?? assert.fail();
  assertProblem(await send('stranger', resolve), FORBIDDEN);
  assert.deepEqual(await ok('service', resolve), { kind: 'committed', offset, partition: 2 });
});

test('a quoted key is found and resolved, although only its unquoted form has the key prefix', async () => {
  const second = memory.ledger.accounts({ partition: 2 });
  await second.open(['wallets:eve', 'network'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await second.grant({ key: 'quoted:grant', name: 'stranger', ...CARDS });
  const body = { from: 'wallets:eve', to: 'network', amount: '1', partition: 2 };
  const { offset } = await ok('stranger', 'POST /v1/transfers', { key: '"card:quoted"', body });
  const query = (key: string) => `?partition=2&key=${encodeURIComponent(key)}`;
  for (const call of ['GET /v1/keys/-', 'GET /v1/account-transactions/-', 'POST /v1/keys/-/resolve']) {
    for (const key of ['"card:quoted"', ' card:quoted', 'card:quoted '])
      assert.equal((await ok('stranger', call + query(key))).offset, offset);
    assertProblem(await send('stranger', call + query('"other"')), FORBIDDEN, /keyPrefix/);
  }
  assert.equal((await ok('stranger', `POST /v1/keys/-/resolve${query('"card:unused"')}`)).kind, 'void');
  assertProblem(await send('stranger', 'POST /v1/transfers', { key: '"card:unused"', body }), [409, 'VOID']);
  const changed = { key: 'card:quoted', body: { ...body, amount: '2' } };
  for (const caller of ['stranger', 'service'])
    assertProblem(await send(caller, 'POST /v1/transfers', changed), [409, 'KEY_REUSED'], /order of a payload's fields/);
  await second.revoke({ key: 'quoted:revoke', name: 'stranger' });
});

test('a refusal for the role of the gateway itself is a 403', () => {
  const message = "a posting with `force` needs a certificate with O=ledgerline-admin; the certificate of 'gateway' has the role writer";
  const { status, outcome } = problemResponse(new LedgerlineError('FORBIDDEN', message), { isWrite: true }).document;
  assert.deepEqual([status, outcome], [403, 'none']);
});

test('a refusal does not show whether an unreadable account exists', async () => {
  for (const path of ['', '?asOf=1', '/holds', '/statement', '/statement?format=csv', '/statement?format=xlsx']) {
    const [existing, missing] = [await send('cards', `GET /v1/accounts/bank${path}`), await send('cards', `GET /v1/accounts/none${path}`)];
    assertProblem(existing, FORBIDDEN, /the right `read` on account "bank"/);
    assert.equal(existing.text, missing.text.replace('\\"none\\"', '\\"bank\\"'));
  }
  assertProblem(await send('cards', 'GET /v1/accounts/wallets:none'), [404, 'NOT_FOUND']);
});

test('responses and files omit the balances of unreadable accounts, and the keys of other callers', async () => {
  const foreign = { data: 'secret', tags: { secret: 'secret' } };
  const deposit = { from: 'bank', to: 'wallets:ann', amount: '500' };
  const legs = [deposit, { from: 'bank', to: 'network', amount: '7654321' }];
  const { offset } = await ok('service', 'POST /v1/transfers', { key: 'secret-1', body: { ...deposit, ...foreign } });
  await ok('service', 'POST /v1/reversals', { key: 'secret-2', body: { of: 'secret-1' } });
  await ok('service', 'POST /v1/transfers', { key: 'secret-3', body: { legs, ...foreign } });
  const operations = ['secret-4', 'secret-5'].map((id) => ({ hold: { id, ...deposit } }));
  await ok('service', 'POST /v1/transactions', { key: 'secret-6', body: { type: 'holds', operations } });
  const payment = { key: 'card:1', body: { from: 'wallets:ann', to: 'network', amount: '20' } };
  for (const duplicate of [false, true]) {
    const receipt = await ok('cards', 'POST /v1/transfers', payment);
    assert.deepEqual([receipt.duplicate, receipt.balances], [duplicate, { 'wallets:ann': '480' }]);
  }
  const reused = await send('cards', 'POST /v1/transfers', { ...payment, body: { ...payment.body, amount: '21' } });
  assertProblem(reused, [409, 'KEY_REUSED'], /GET \/v1\/account-transactions/);

  const hidden = /secret|service|76543|"bank":"-/;
  const itemsOf = async (path: string) => {
    const items = [];
    for (let query = 'limit=1'; query !== ''; ) {
      const page = await ok('cards', `GET /v1/${path}?${query}`);
      assert.doesNotMatch(JSON.stringify(page), hidden, path);
      items.push(...page.items);
      query = page.next === null ? '' : `cursor=${page.next}`;
    }
    return items;
  };
  const lines = await itemsOf('accounts/wallets:ann/statement');
  assert.deepEqual(
    lines.map(({ key, tags, reverses }) => [key, tags, reverses]),
    [
      [undefined, undefined, []],
      [undefined, undefined, [{ offset }]],
      [undefined, undefined, []],
      ['card:1', {}, []],
    ],
  );
  const transactions = await itemsOf('account-transactions');
  assert.deepEqual(
    transactions.flatMap(({ key }) => key ?? []),
    ['card:1'],
  );
  assert.deepEqual(transactions.find((found) => found.offset === offset).reversedBy, { offset: offset + 1 });
  assert.deepEqual(
    (await itemsOf('accounts/wallets:ann/holds')).map(({ id }) => id),
    [undefined, undefined],
  );
  assert.deepEqual(
    (await itemsOf('accounts')).map(({ id }) => id),
    ['wallets:ann'],
  );
  assert.deepEqual(
    (await itemsOf('account-tree')).map(({ name }) => name),
    ['wallets:'],
  );
  assert.equal((await ok('cards', 'GET /v1/totals')).assets['EUR/2'].balance, '480');
  assert.deepEqual((await ok('cards', 'GET /v1/account-transactions/card:1')).balances, { 'wallets:ann': '480' });
  assert.deepEqual((await ok('cards', 'GET /v1/account-transactions?tag=secret:secret')).items, []);

  const client = new HttpClient(gateway.url, { token: tokens.get('cards') ?? '' });
  const file = async (format: string) => (await client.get(`/v1/accounts/wallets:ann/statement?format=${format}`)).bytes;
  const report = await client.get('/v1/movements?since=2020-01-01T00:00:00Z&until=2999-01-01T00:00:00Z&depth=1&format=xlsx');
  const labels = (await readXlsx(report.bytes)).sheets[0]?.rows.map(([label]) => label) ?? [];
  assert.deepEqual([labels[2], ...labels.slice(6)], ["Only the accounts in the caller's grant, grouped at depth 1", 'wallets:']);
  const csv = String(await file('csv'))
    .trimEnd()
    .split('\r\n')
    .map((row) => row.split(','));
  for (const rows of [csv, (await readXlsx(await file('xlsx'))).sheets[0]?.rows ?? []]) {
    assert.doesNotMatch(JSON.stringify(rows), hidden);
    const cells = rows.slice(1).map((row) => [row[2] ?? '', row[11] ?? '']);
    assert.deepEqual(cells, [
      ['', ''],
      ['', `offset ${offset}`],
      ['', ''],
      ['card:1', ''],
    ]);
  }
});

test('an export of postings identifies a transaction of another caller by its offset', async (context) => {
  const { offset } = await accounts.transfer({ key: 'secret-7', tags: { secret: 'a' }, from: 'bank', to: 'wallets:ann', amount: 1n });
  const scoped = await Ledgerline.connect(memory.url, { onBehalfOf: { name: 'cards', role: 'scoped' } });
  context.after(() => scoped.close());
  const { value } = await scoped.accounts().transactions({ since: offset })[Symbol.asyncIterator]().next();
  for (const { text } of Object.values(EXPORT_FORMATS)) {
    assert.ok(text(value, { timeZone: UTC }).includes(`offset ${offset}`));
    assert.doesNotMatch(text(value, { timeZone: UTC }), /secret|undefined/);
  }
});

test('the status has no digest for a scoped caller, even after another caller has read it', async () => {
  const digestFor = async (caller: string) => (await ok(caller, 'GET /v1/status')).partitions[0].nodes[0].digest;
  assert.match(await digestFor('service'), /[1-9a-f]/);
  assert.equal(await digestFor('stranger'), '');
  assert.deepEqual(await ok('stranger', 'GET /v1/caller'), { name: 'stranger', role: 'scoped' });
});

test('`reverseKeys` allows the refund of an amount, and reveals neither balances nor other keys', async () => {
  await ok('finance', 'PUT /v1/grants/cards', { key: 'grant-refunds', body: { keyPrefix: 'card:', reverseKeys: ['sale:'] } });
  const { grants } = await ok('finance', 'GET /v1/grants');
  assert.deepEqual(grants.find(({ name }: Received['json']) => name === 'cards').reverseKeys, ['sale:']);
  for (const key of ['sale:1', 'payout:1']) await accounts.transfer({ key, from: 'bank', to: 'network', amount: 9n });
  const { legs, balances } = await ok('cards', 'POST /v1/reversals', { key: 'card:part', body: { of: 'sale:1', amount: '4' } });
  assert.deepEqual([legs, balances], [[{ from: 'network', to: 'bank', amount: '4' }], {}]);
  for (const body of [
    { of: 'payout:1' },
    { of: 'sale:1', amounts: ['1'] },
    { of: 'sale:1', force: true },
    { of: 'card:part', reinstate: true },
  ])
    assertProblem(await send('cards', 'POST /v1/reversals', { key: 'card:beyond', body }), FORBIDDEN);
  const { offset } = await accounts.reverse({ key: 'secret-rest', of: 'sale:1' });
  const { reversible, reversedBy } = await ok('cards', 'GET /v1/account-transactions/sale:1');
  assert.deepEqual([reversible, reversedBy], [['0'], { offset }]);
});
