// What one caller can cost the gateway: long lists, uploads, pipelined requests and unread responses. Also the refusals
// that a caller must not misread.
import assert from 'node:assert/strict';
import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { after, type TestContext, test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { type ApiOptions, type ApiUsage, ROUTES } from '../../../../rpc/http/api.ts';
import type { ApiContext } from '../../../../rpc/http/api-context.ts';
import { BODIES_BYTES_MAX, PIPELINE_MAX } from '../../../../rpc/http/in-flight.ts';
import { problemResponse } from '../../../../rpc/http/problem.ts';
import { until } from '../../../support/processes.ts';
import { assertProblem, serveApi } from './served-api.ts';

const WAIT_MS = 60_000;
const BODY_BYTES = 4 * 1024 * 1024;
const memory = await memoryLedger();
after(() => memory.close());

/** Sends `count` pipelined requests on a connection that never reads, and waits until one reaches its handler. */
async function pipeline(t: TestContext, path: string, count: number, context: Partial<ApiContext> = {}, stallMs = WAIT_MS * 2) {
  const served: Socket[] = [];
  const ledgerFor: ApiContext['ledgerFor'] = (_, request) => {
    served.push(request.raw.socket);
    return memory.ledger;
  };
  const extend = (app: Awaited<ReturnType<typeof serveApi>>['app']): void => {
    app.get('/large', { config: { permission: 'public' } }, async ({ raw }) => {
      served.push(raw.socket);
      return Buffer.alloc(64 * 1024 * 1024);
    });
  };
  const api = await serveApi(memory, { ledgerFor, ...context }, { extend, streamTiming: { stallMs } });
  const socket = connect(api.port, '127.0.0.1').on('error', () => socket.destroy());
  t.after(() => socket.destroy());
  t.after(api.close);
  socket.pause().write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`.repeat(count));
  await until('a request is served', () => served.length > 0, WAIT_MS);
  return { api, socket, served };
}

test('validation stops at the first invalid element of a list, and lists have a maximum length', async (t) => {
  const api = await serveApi(memory);
  t.after(api.close);
  const lists = [
    ['/v1/transfers', (legs: unknown) => ({ legs })],
    ['/v1/accounts', (accounts: unknown) => ({ accounts })],
    ['/v1/accounts', (accounts: unknown) => accounts],
    ['/v1/transactions', (locks: unknown) => ({ type: 't', locks })],
    ['/v1/transactions', (deltas: unknown) => ({ type: 't', deltas })],
  ] as const;
  for (const [path, bodyOf] of lists) {
    const schema = ROUTES.find((route) => route.method === 'POST' && route.path === path)?.body;
    const issues = JSON.stringify(schema?.safeParse(bodyOf(Array(1_000).fill(1))).error?.issues);
    assert.ok(issues.length < 5_000, path);
    assertProblem(await api.post(path, 'k', bodyOf(Array(65_536).fill(1))), [400, 'INVALID'], /has more than \d+ elements/);
  }
  const legs = [...Array(50).fill({ from: 'a', to: 'b', amount: '1' }), { from: 'a', to: 'b' }, {}];
  assertProblem(await api.post('/v1/transfers', 'k', { legs }), [400, 'INVALID'], /`legs\[50\].amount` is missing/);
  assert.equal((await api.get('/openapi.json')).json.components.schemas.TransferRequest.properties.legs.maxItems, 65_535);
});

test('a connection with too many unfinished responses is closed', async (t) => {
  const { served } = await pipeline(t, '/v1/log/events', 400, { streamsMax: 400 });
  await until('the connection is closed', () => served[0]?.destroyed === true, WAIT_MS);
  assert.ok(served.length <= PIPELINE_MAX);
});

test('a connection that does not read a complete response is closed', async (t) => {
  const { served } = await pipeline(t, '/large', 1, {}, 20);
  await until('the connection is closed', () => served[0]?.destroyed === true, WAIT_MS);
  assert.equal(served.length, 1);
});

test('requests in flight are limited for each caller, and pipelined streams free their slots', async (t) => {
  const { api, socket, served } = await pipeline(t, '/v1/log/events', 3, { requestsMax: 3, streamsMax: 3 });
  await until('all streams are open', () => served.length === 3, WAIT_MS);
  assertProblem(await api.get('/v1/caller'), [429, 'RATE_LIMITED'], /3 requests in flight/);
  for (let i = 0; i < 5; i++)
    assert.equal((await api.send('GET', '/v1/caller', { headers: { authorization: 'Bearer support' } })).status, 200);
  socket.destroy();
  let opened = 0;
  const reopen = async (): Promise<boolean> => {
    const response = await api.open('GET', '/v1/log/events');
    t.after(() => response.destroy());
    response.on('error', () => response.destroy()).resume();
    return response.statusCode === 200 && ++opened === 3;
  };
  await until('all slots are free again', reopen, WAIT_MS);
});

test('a refused write never claims that its key is unused', () => {
  for (const code of ['TOO_LATE', 'ACCOUNTS_FULL', 'CONFLICT', 'STALE', 'FORBIDDEN', 'COMPACTED', 'TOO_LARGE'] as const) {
    const { hint } = problemResponse(new LedgerlineError(code, 'refused'), { isWrite: true }).document;
    assert.doesNotMatch(hint, /unused|decline the/);
    assert.match(hint, /earlier attempt .* may still commit/);
  }
});

test("a refusal of the gateway's own certificate is a 503, and a refusal of a role is a 403", () => {
  const statusOf = (denial: 'certificate' | 'role') =>
    problemResponse(new LedgerlineError('FORBIDDEN', 'refused', { denial }), { isWrite: true }).document.status;
  assert.deepEqual([statusOf('certificate'), statusOf('role')], [503, 403]);
});

/** Serves the API, and starts uploads that lack their last byte. */
async function uploads(t: TestContext, context: Partial<ApiContext> = {}) {
  let usage = (): ApiUsage => assert.fail('the API was not extended');
  const extend: ApiOptions['extend'] = (_, read) => {
    usage = read;
  };
  const api = await serveApi(memory, context, { bodyLimit: BODY_BYTES, extend });
  t.after(api.close);
  const served: Socket[] = [];
  api.app.server.on('connection', (socket) => served.push(socket));
  const start = (bytes: number, { isChunked = false, path = '/v1/transactions' } = {}) => {
    const length = isChunked ? {} : { 'content-length': bytes };
    const headers = { 'content-type': 'application/json', 'idempotency-key': `upload-${bytes}`, ...length };
    const upload = request({ host: '127.0.0.1', port: api.port, method: 'POST', path, headers, agent: false });
    const status = new Promise((resolve) =>
      upload.on('error', resolve).on('response', (response) => resolve(response.resume().statusCode)),
    );
    t.after(() => upload.destroy());
    upload.write('{"type":"t","data":"x"}'.padEnd(bytes - 1));
    return { upload, status };
  };
  return { api, usage, served, start };
}

test('an unfinished upload is in flight from its headers until its connection closes', async (t) => {
  const { api, usage, start } = await uploads(t, { requestsMax: 2 });
  const started = [start(100), start(100, { isChunked: true })];
  await until('both are counted', () => usage().requests === 2, WAIT_MS);
  assert.equal(await start(100).status, 429);
  assert.equal(await start(100, { path: '/v1/missing' }).status, 404);
  for (const { upload } of started) upload.destroy();
  await until('nothing is counted', () => usage().requests + usage().bodyBytes === 0, WAIT_MS);
  assert.equal((await api.get('/v1/caller')).status, 200);
});

test('large bodies beyond the budget of their caller are not read until there is room', async (t) => {
  const { api, usage, served, start } = await uploads(t);
  const fitting = BODIES_BYTES_MAX / BODY_BYTES;
  const started = Array.from({ length: fitting + 4 }, (_, at) => start(BODY_BYTES, { isChunked: at % 2 === 0 }));
  const read = () => served.filter(({ bytesRead }) => bytesRead >= BODY_BYTES).length;
  await until('the budget is used', () => usage().requests === started.length && read() >= fitting, WAIT_MS);
  assert.equal((await api.post('/v1/transactions', 'small', { type: 't', data: 'x' })).status, 200);
  assert.deepEqual([read(), usage().bodyBytes], [fitting, BODIES_BYTES_MAX]);
  for (const { upload } of started) upload.end(' ');
  for (const { status } of started) assert.equal(await status, 200);
  await until('the budget is free', () => usage().bodyBytes === 0, WAIT_MS);
});

test('an object with too many fields is refused before its fields are validated', async (t) => {
  const api = await serveApi(memory);
  t.after(api.close);
  const fields = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, at) => [`f${at}`, { at }]));
  assertProblem(await api.post('/v1/transfers', 'k', fields(1_024)), [400, 'INVALID'], /unknown field/);
  for (const body of [fields(1_025), { legs: [fields(1_025)] }])
    assertProblem(await api.post('/v1/transfers', 'k', body), [400, 'INVALID'], /more than 1024 fields/);
  assert.equal((await api.post('/v1/transactions', 'quoted', { type: 't', data: JSON.stringify(fields(1_025)) })).status, 200);
});
