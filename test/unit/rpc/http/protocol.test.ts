// What all routes share: roles, problem documents for malformed requests, and the OpenAPI document.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { DECLINE_REASONS } from '@ledgerline/client/internal';
import { createConfig, lintFromString } from '@redocly/openapi-core';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { ROUTES } from '../../../../rpc/http/api.ts';
import { GATEWAY_CODES } from '../../../../rpc/http/problem.ts';
import { seeded } from '../../../support/log-fixture.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { assertProblem, checkResponse, serveApi } from './served-api.ts';

const memory = await memoryLedger();
const api = await serveApi(memory, {}, { bodyLimit: 4_096 });
after(async () => {
  await api.close();
  await memory.close();
});
const INVALID = [400, 'INVALID'] as const;
const STRANGER = { authorization: 'Bearer stranger' };
const { json: document } = await api.send('GET', '/openapi.json', { headers: STRANGER });

test('every route checks the caller and the role before it reads the body', async () => {
  for (const { method, path } of ROUTES) {
    const url = path.replace(/\{\w+\}/, '1');
    const body = method === 'GET' ? undefined : 'not JSON';
    const unknown = await api.send(method, url, { body, headers: STRANGER });
    assertProblem(unknown, [401, 'UNAUTHENTICATED']);
    assert.equal(unknown.headers['www-authenticate'], 'Bearer');
    const reader = await api.send(method, `${url}?unknown`, { body, headers: { authorization: 'Bearer support' } });
    assertProblem(reader, method === 'GET' && path !== '/v1/grants' ? INVALID : [403, 'FORBIDDEN']);
  }
});

test('a request that no handler sees gets a problem document', async () => {
  const post = (body: unknown, headers = {}) => api.send('POST', '/v1/accounts', { body, headers });
  assertProblem(await api.get('/v1/accounts/a/b'), [404, 'NOT_FOUND'], /%2F/);
  assertProblem(await api.post('/v1/transfer', 'k', '{'), [404, 'NOT_FOUND']);
  const wrongMethod = await api.get('/v1/transfers?partition=1');
  assertProblem(wrongMethod, [405, 'METHOD_NOT_ALLOWED']);
  assert.equal(wrongMethod.headers.allow, 'POST');
  for (const url of ['/v1/accounts/%', '/v1/accounts/%ff', '/v1/accounts?prefix=%ff']) assertProblem(await api.get(url), INVALID, /%25/);
  assertProblem(await api.get(`/v1/accounts/${'x'.repeat(257)}`), INVALID, /256 bytes/);
  assertProblem(await api.get(`/v1/accounts/${'x'.repeat(3_000)}`), [414, 'URL_TOO_LONG']);
  assertProblem(await api.get(`/v1/accounts?prefix=${'x'.repeat(20_000)}`), [431, 'HEADERS_TOO_LARGE']);
  assertProblem(await post(' '.repeat(4_097)), [413, 'TOO_LARGE'], /4096 bytes/);
  for (const type of ['application/x-www-form-urlencoded', 'text/plain', ''])
    assertProblem(await post('{}', { 'content-type': type }), [415, 'UNSUPPORTED_MEDIA_TYPE'], /-H 'Content-Type: application\/json'/);
  assertProblem(await post('{"id":'), INVALID, /not JSON/);
  assertProblem(await post(''), INVALID, /body is missing/);
  assertProblem(await post(Buffer.from('{"id":"\xff","asset":"X"}', 'latin1')), INVALID, /not UTF-8/);
  assertProblem(await post('['.repeat(65) + ']'.repeat(65)), INVALID, /nested/);
  assertProblem(await post('{"id":"a","asset":"X","__proto__":{"min":null}}'), INVALID, /unknown field "__proto__"/);
  assert.equal((await post({ id: 'a', asset: 'X' }, { 'content-type': 'Application/JSON; charset=UTF-8' })).status, 200);
  const socket = connect(api.port, '127.0.0.1');
  socket.write('not HTTP\r\n\r\n');
  assert.match(await text(socket), /^HTTP\/1.1 400 .*application\/problem\+json.*"code":"INVALID"/s);
});

test('the OpenAPI document passes the recommended rules of Redocly, which detect a planted error', async () => {
  const config = await createConfig({ extends: ['recommended'] });
  const lint = async (source: string) =>
    (await lintFromString({ source, absoluteRef: '/openapi.json', config })).map(
      ({ message, location }) => `${location[0]?.pointer}: ${message}`,
    );
  const source = JSON.stringify(document);
  assert.deepEqual(await lint(source), []);
  assert.notDeepEqual(await lint(source.replace('schemas/Receipt"', 'schemas/Missing"')), []);
});

test('the OpenAPI document lists the decline reasons of version 0.2.0, because generated clients reject others', () => {
  assert.deepEqual(document.components.schemas.Decline.properties.reason.enum, DECLINE_REASONS.slice(1, 17));
});

test('the OpenAPI document keeps the parameters of the log in the order of version 0.3.0, and marks hidden fields as optional', () => {
  const namesOf = (path: string) => document.paths[path].get.parameters.map(({ name }: { name: string }) => name);
  const shared = ['from', 'after', 'since', 'type', 'header', 'lockPrefix', 'account', 'partition', 'tag'];
  const added = ['caller', 'accountPrefix', 'declined', 'assets'];
  assert.deepEqual(namesOf('/v1/log'), [...shared, 'to', 'limit', 'cursor', ...added]);
  assert.deepEqual(namesOf('/v1/log/events'), ['Last-Event-ID', ...shared, ...added]);
  assert.deepEqual(document.components.schemas.Transaction.required, [
    'partition',
    'offset',
    'index',
    'term',
    'timestamp',
    'type',
    'isVoid',
  ]);
});

test('the OpenAPI document describes a transfer with named components and typed parameters', () => {
  const { parameters, requestBody, responses } = document.paths['/v1/transfers'].post;
  const described = parameters.map(({ name, required, schema }: typeof document) => [name, required, schema.type]);
  assert.deepEqual(described, [
    ['Idempotency-Key', true, 'string'],
    ['partition', false, 'integer'],
  ]);
  assert.deepEqual(requestBody.content['application/json'].schema, { $ref: '#/components/schemas/TransferRequest' });
  assert.deepEqual(responses[200].content['application/json'].schema, { $ref: '#/components/schemas/Receipt' });
  assert.deepEqual(document.components.schemas.LegRequest.required, ['to', 'amount']);
  for (const { path, method } of ROUTES) {
    for (const { name, in: place, required, schema } of document.paths[path][method.toLowerCase()].parameters) {
      assert.ok(schema.type, `${name} of ${path} has no type`);
      const isPeriod = path === '/v1/movements' && ['since', 'until'].includes(name);
      assert.equal(required, place === 'path' || name === 'Idempotency-Key' || isPeriod, `${name} of ${path}`);
    }
  }
});

test('no request schema is nullable, because generated clients would send null for a field that is not set', () => {
  const inlined = (schema: unknown): string =>
    JSON.stringify(schema ?? {}).replace(/"#\/components\/schemas\/(\w+)"/g, (_, name) => inlined(document.components.schemas[name]));
  for (const { path, method } of ROUTES)
    assert.doesNotMatch(inlined(document.paths[path][method.toLowerCase()].requestBody), /"null"|nullable/, path);
  assert.match(inlined(document.paths['/v1/accounts'].get.responses[200]), /"null"/);
  assert.match('none', new RegExp(document.components.schemas.UpdateRequest.properties.min.pattern));
});

test('the check of responses detects a wrong type and an undocumented field', () => {
  const check = (json: object) => () =>
    checkResponse('GET', '/v1/caller', { status: 200, headers: { 'content-type': 'application/json' }, json });
  assert.doesNotThrow(check({ role: 'reader' }));
  assert.throws(check({ role: 1 }));
  assert.throws(check({ role: 'reader', token: 'x' }));
});

test('the manual lists every route and every code of the gateway', () => {
  const page = readFileSync(new URL('../../../../../docs/reference/http.md', import.meta.url), 'utf8');
  for (const { method, path } of ROUTES) assert.ok(page.includes(`\n\`${method} ${path}\`\n`), path);
  assert.equal(page.match(/^`[A-Z]+ \/\S*`$/gm)?.length, ROUTES.length, 'the manual lists no other route');
  for (const [code, [status]] of Object.entries(GATEWAY_CODES)) assert.ok(page.includes(`**\`${code}\`** (${status})`), code);
});

const VALID_BODIES: Readonly<Record<string, object>> = {
  openAccounts: { id: 'a', asset: 'X' },
  transfer: { from: 'a', to: 'b', amount: '0' },
  hold: { from: 'a', to: 'b', amount: '0' },
  adjust: { hold: 'a', by: '-1' },
  capture: { hold: 'a' },
  release: { hold: 'a' },
  reverse: { of: 'a' },
  closePeriod: { before: '1970-01-01T00:00:00Z' },
  transferMany: { transfers: [{ key: 'item', from: 'a', to: 'b', amount: '0' }, null] },
  grant: { keyPrefix: 'a' },
  submit: { type: 't', data: '' },
};
const TEXTS = [
  '',
  'a',
  'b',
  '-',
  '0',
  '1',
  '2',
  '-1',
  '1.5',
  '4294967296',
  '9'.repeat(15),
  '9'.repeat(39),
  'true',
  'csv',
  'frozen',
  'AA==',
  '\0',
  '😀',
];
const MORE_TEXTS = [
  '__proto__',
  'x'.repeat(300),
  '0'.repeat(32),
  '0000-01-01T00:00:00Z',
  '9999-12-31T23:59:59Z',
  'n1-_w',
  's1-1-99-0',
  'ledgerline.x',
  'a:b',
  'effectiveAt',
  'n1-.99.true',
];
const VALUES = [
  null,
  true,
  0,
  -1,
  1.5,
  2 ** 32,
  2 ** 53 - 1,
  1e300,
  '\ud800',
  [],
  [null],
  {},
  { base64: '' },
  { generated: '0'.repeat(32) },
  { $bigint: '1' },
];
const LISTS = [
  [{ put: '', value: '' }],
  [{ put: 'a' }],
  [{ transfer: {} }],
  [{ release: { hold: '' } }],
  [{ mode: 'read' }],
  [{ mode: 'write', name: '' }],
  [{ from: 'a', to: 'a', amount: 1 }],
];

test('no mutation of a request causes a 5xx', async () => {
  await memory.ledger.accounts().open(['a', 'b'].map((id) => ({ id, asset: 'X' })));
  const { place = '' } = await memory.ledger.submit({ type: 't', data: '' });
  const random = seeded(1);
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)] as T;
  const texts = [...TEXTS, ...MORE_TEXTS, place, place.replace(/-\d+(-\w+)$/, '-999$1')];
  const statuses = new Set<number>();
  for (let round = 0; round < runsOf(400, { quick: 100 }); round++) {
    const { method, path, operationId } = pick(ROUTES.filter((route) => route.operationId !== 'streamTransactions'));
    const { parameters, requestBody } = document.paths[path][method.toLowerCase()];
    const query = parameters.filter((parameter: typeof document) => parameter.in === 'query' && random() < 0.15);
    const url = `${path.replace(/\{\w+\}/, encodeURIComponent(pick(['a', pick(texts)])))}?${new URLSearchParams(query.map(({ name }: typeof document) => [name, pick(texts)]))}`;
    const name = requestBody?.content['application/json'].schema.$ref?.split('/').at(-1).replace('OpenRequest', 'OpenAccountRequest');
    const fields = Object.keys(document.components.schemas[name]?.properties ?? {}).filter(() => random() < 0.15);
    const changes = Object.fromEntries(fields.map((field) => [field, pick(pick<readonly unknown[]>([texts, VALUES, LISTS]))]));
    const body = requestBody && JSON.stringify(random() < 0.05 ? pick(VALUES) : { ...VALID_BODIES[operationId], ...changes });
    const { status, text } = await api.send(method, url, { key: `fuzz-${round}`, body, headers: { authorization: 'Bearer finance' } });
    assert.ok(status < 500, `${method} ${url} ${body}: ${text}`);
    statuses.add(status);
  }
  for (const status of [200, 400, 404, 422]) assert.ok(statuses.has(status), `no request got ${status}`);
});
