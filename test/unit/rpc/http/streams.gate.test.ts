// The event stream and the CSV export over time: resumption, slow readers, limits, revocation and shutdown.
import assert from 'node:assert/strict';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import type { ApiContext } from '../../../../rpc/http/api-context.ts';
import { Problem } from '../../../../rpc/http/problem.ts';
import { Transaction } from '../../../../rpc/http/response-schemas.ts';
import type { StreamTiming } from '../../../../rpc/http/response-stream.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { FaultyLink } from '../../../support/faulty-link.ts';
import { until } from '../../../support/processes.ts';
import { assertProblem, checkSchema, type ServedApi, serveApi } from './served-api.ts';

const WAIT_MS = 60_000;
const memory = await memoryLedger({ partitions: 2 });
const { ledger } = memory;
after(() => memory.close());
const submit = (type: string) => ledger.submit({ type, data: 'line\n\nid: forged' });

async function serve(t: TestContext, context: Partial<ApiContext> = {}, timing: Partial<StreamTiming> = {}): Promise<ServedApi> {
  const api = await serveApi(memory, context, { streamTiming: { authenticateMs: 10, ...timing } });
  t.after(api.close);
  return api;
}

/** Reads a stream up to the first block that contains `wanted`, closes it, and returns the blocks. */
async function blocksUntil(response: IncomingMessage, wanted: string): Promise<string[]> {
  let received = '';
  for await (const chunk of response.setEncoding('utf8')) {
    received += chunk;
    const end = received.includes(wanted) ? received.indexOf('\n\n', received.indexOf(wanted)) : -1;
    if (end >= 0) return received.slice(0, end).split('\n\n');
  }
  assert.fail(`the stream ended without ${wanted}: ${received.slice(-500)}`);
}

function offsetsOf(blocks: readonly string[]): number[] {
  return blocks.flatMap((block) => {
    const [, id, data] = /^id: (.*)\ndata: (.*)$/.exec(block) ?? [];
    if (data === undefined) return [];
    const transaction = JSON.parse(data);
    checkSchema(Transaction, transaction);
    assert.equal(id, transaction.place);
    return [transaction.offset];
  });
}

/** Opens a stream without reading it, and waits until the server is blocked by backpressure. */
async function stalled(api: ServedApi, path: string): Promise<{ response: IncomingMessage; served: ServerResponse }> {
  const request = new Promise<ServerResponse>((resolve) => {
    api.app.server.prependOnceListener('request', (_, served: ServerResponse) => {
      // A corked socket accepts nothing, whatever the size of the kernel's buffers.
      const write = served.write.bind(served);
      served.write = (chunk: string) => {
        served.socket?.cork();
        return write(chunk);
      };
      resolve(served);
    });
  });
  const response = await api.open('GET', path);
  const served = await request;
  await until('backpressure', () => served.writableNeedDrain || served.destroyed, WAIT_MS);
  return { response, served };
}

const LINES = 3_000;
await ledger.accounts({ partition: 2 }).open([
  { id: 'a', asset: 'X', min: null },
  { id: 'b', asset: 'X' },
]);
await ledger
  .accounts({ partition: 2 })
  .transferMany(Array.from({ length: LINES }, (_, at) => ({ key: `k${at}`, from: 'a', to: 'b', amount: 1 })));
const EVENTS = '/v1/log/events?partition=2';
const CSV = '/v1/accounts/b/statement?partition=2&format=csv';

test('a stream delivers old and new transactions, and `Last-Event-ID` overrides its start', async (t) => {
  const api = await serve(t);
  const first = await submit('a');
  const response = await api.open('GET', '/v1/log/events');
  assert.equal(response.headers['content-type'], 'text/event-stream; charset=utf-8');
  const second = await submit('a');
  assert.deepEqual(offsetsOf(await blocksUntil(response, `id: ${second.place}`)), [1, 2]);
  const resumed = await api.open('GET', '/v1/log/events?from=1', { headers: { 'last-event-id': first.place } });
  assert.deepEqual(offsetsOf(await blocksUntil(resumed, `id: ${second.place}`)), [2]);
  assertProblem(await api.send('GET', '/v1/log/events', { headers: { 'last-event-id': '7' } }), [400, 'INVALID'], /not a place/);
});

test('a stream that starts at the end of the log sends its position, and a filtered stream its progress', async (t) => {
  const api = await serve(t);
  const before = await submit('a');
  const response = await api.open('GET', '/v1/log/events?type=b&since=2999-01-01T00:00:00Z');
  const skipped = await submit('a');
  assert.deepEqual(await blocksUntil(response, `id: ${skipped.place}`), ['retry: 1000', `id: ${before.place}`, `id: ${skipped.place}`]);
});

test('an idle stream sends heartbeats', async (t) => {
  const api = await serve(t, {}, { heartbeatMs: 5 });
  assert.deepEqual(await blocksUntil(await api.open('GET', '/v1/log/events?from=999'), ': heartbeat'), ['retry: 1000', ': heartbeat']);
});

test('each caller has a limited number of streams, and a disconnect frees one', async (t) => {
  const api = await serve(t, { streamsMax: 1 });
  const response = await api.open('GET', '/v1/log/events');
  const refused = await api.get(CSV);
  assertProblem(refused, [429, 'TOO_MANY_STREAMS']);
  assert.equal(refused.headers['retry-after'], '1');
  assert.equal((await api.send('GET', CSV, { headers: { authorization: 'Bearer support' } })).text.split('\r\n').length, LINES + 2);
  response.destroy();
  await until('a free stream', async () => (await api.get(CSV)).status === 200, WAIT_MS);
});

test('revocation, shutdown and a closed client end a stream with a problem event', async (t) => {
  const own = await Ledgerline.connect(memory.url);
  const causes = {
    UNAUTHENTICATED: (api: ServedApi) => api.roles.clear(),
    SHUTTING_DOWN: (api: ServedApi) => api.closing.abort(),
    CLOSED: () => own.close(),
  };
  for (const [code, cause] of Object.entries(causes)) {
    const api = await serve(t, { ledgerFor: () => own });
    const response = await api.open('GET', '/v1/log/events?from=999');
    await cause(api);
    assert.match(await text(response), new RegExp(`event: problem\ndata: \\{.*"code":"${code}".*\\}\n\n$`));
    assert.equal((await api.get('/v1/log/events')).json.code, code);
  }
});

test('a stream ends when its token becomes scoped', async (t) => {
  const api = await serve(t);
  const response = await api.open('GET', '/v1/log/events?from=999');
  api.roles.set('service', 'scoped');
  assert.match(await text(response), /event: problem\ndata: \{.*"code":"FORBIDDEN"/);
});

test('a slow reader gets every transaction, with little buffered for it', async (t) => {
  const api = await serve(t);
  const { response, served } = await stalled(api, EVENTS);
  await ledger.committedOffset({ partition: 2 });
  assert.ok(served.writableLength < 128 * 1024, `${served.writableLength} bytes are buffered`);
  Reflect.deleteProperty(served, 'write');
  while (served.socket?.writableCorked) served.socket.uncork();
  const offsets = offsetsOf(await blocksUntil(response, `"offset":${LINES + 1},`));
  assert.deepEqual(
    offsets,
    Array.from({ length: LINES + 1 }, (_, at) => at + 1),
  );
});

test('a reader that accepts no data is disconnected', async (t) => {
  const { response } = await stalled(await serve(t, {}, { stallMs: 20 }), EVENTS);
  await assert.rejects(text(response), { code: 'ECONNRESET' });
});

test('an export that is interrupted aborts its connection, so that it cannot pass for a whole file', async (t) => {
  for (const interrupt of [(api: ServedApi) => api.closing.abort(), (api: ServedApi) => api.roles.clear()]) {
    const api = await serve(t);
    const { response } = await stalled(api, CSV);
    interrupt(api);
    await assert.rejects(text(response), { code: 'ECONNRESET' });
  }
});

test('a stream holds no tail while its reader is paused, and then resumes without a gap or a repeat', async (t) => {
  const tails = t.mock.method(ledger, 'tail');
  const closes = t.mock.method(Object.getPrototypeOf(ledger.tail()), 'close');
  const { response, served } = await stalled(await serve(t, {}, { pauseMs: 5 }), `${EVENTS}&type=ledgerline.account.transfer`);
  const tail = tails.mock.calls.at(-1)?.result;
  await until('the tail is closed', () => closes.mock.calls.some((call: { this: unknown }) => call.this === tail), WAIT_MS);
  Reflect.deleteProperty(served, 'write');
  while (served.socket?.writableCorked) served.socket.uncork();
  assert.deepEqual(
    offsetsOf(await blocksUntil(response, `"offset":${LINES + 1},`)),
    Array.from({ length: LINES }, (_, at) => at + 2),
  );
});

test('a stream that has begun ends with a problem event if the nodes keep rejecting its reads', async (t) => {
  const cluster = await FakeCluster.start(1);
  const client = await Ledgerline.connect(cluster.url);
  t.after(() => client.close().finally(() => cluster.stop()));
  await client.submit({ type: 't', data: 'x' });
  const response = await (await serve(t, { ledgerFor: () => client, deadlineMs: 1_000 })).open('GET', '/v1/log/events');
  assert.equal(response.statusCode, 200);
  cluster.node('n1').tailStatus = { code: 'OVERLOADED' };
  cluster.node('n1').breakStreams();
  assert.match(await text(response), /^retry: 1000\n\n.*"offset":1,.*\n\nevent: problem\ndata: [^\n]*"code":"OVERLOADED"[^\n]*\n\n$/s);
});

test('an EventSource gets a retryable problem as a stream that ends, so that it reconnects', async (t) => {
  const headers = { accept: 'text/event-stream' };
  const unreachable = () => Promise.reject(new LedgerlineError('UNREACHABLE', 'no node responds'));
  const unavailable = (): never => {
    throw new Problem('UNAVAILABLE', 'the tokens cannot be read');
  };
  for (const [context, status, code] of [
    [{ ledgerFor: unreachable }, 503, 'UNREACHABLE'],
    [{ authenticate: unavailable }, 503, 'UNAVAILABLE'],
    [{ closing: AbortSignal.abort() }, 503, 'SHUTTING_DOWN'],
    [{ streamsMax: 0 }, 429, 'TOO_MANY_STREAMS'],
    [{ requestsMax: 0 }, 429, 'RATE_LIMITED'],
  ] as const) {
    const api = await serve(t, context);
    const ended = await api.send('GET', EVENTS, { headers });
    const refused = await api.get(EVENTS);
    assertProblem(refused, [status, code]);
    assert.deepEqual([ended.status, ended.text], [200, `retry: 1000\n\nevent: problem\ndata: ${refused.text}\n\n`]);
  }
  const api = await serve(t);
  assertProblem(await api.send('GET', `${EVENTS}&from=0`, { headers }), [400, 'INVALID']);
  assertProblem(await api.send('GET', EVENTS, { headers: { ...headers, authorization: 'Bearer wrong' } }), [401, 'UNAUTHENTICATED']);
});

test('the loss of a partition ends only its streams, whether a parameter or a place selects it', async (t) => {
  let lost = 0;
  const api = await serve(t, { contactWith: (partition) => (partition === lost ? 'none' : 'leader') });
  const { place = '' } = await ledger.submit({ type: 'second', data: '', partition: 2 });
  const kept = await api.open('GET', '/v1/log/events?type=kept');
  const ended = await Promise.all([
    api.open('GET', '/v1/log/events?partition=2'),
    api.open('GET', `/v1/log/events?after=${place}`),
    api.open('GET', '/v1/log/events', { headers: { 'last-event-id': place } }),
  ]);
  lost = 2;
  for (const response of ended) assert.match(await text(response), /event: problem\ndata: .*partition 2.*"UNAVAILABLE"/);
  await submit('kept');
  await blocksUntil(kept, '"type":"kept"');
});

test('a gateway that has lost the partition does not make a new caller wait for its connection', async (t) => {
  const api = await serve(t, { contactWith: () => 'none', ledgerFor: () => new Promise(() => undefined) });
  assertProblem(await api.get('/v1/accounts/shop'), [503, 'UNAVAILABLE'], /another gateway/);
});

test('a stream ends if its tail keeps reconnecting, although the gateway reaches the leader', async (t) => {
  const link = await FaultyLink.to(t, Number(new URL(memory.url).port));
  await using linked = await Ledgerline.connect(`ledgerline://127.0.0.1:${link.port}`, { onlyGivenAddresses: true, deadlineMs: WAIT_MS });
  const api = await serve(t, { ledgerFor: () => linked, deadlineMs: 2_000 }, { reconnectMs: 0 });
  const response = await api.open('GET', `/v1/log/events?from=${(await ledger.committedOffset()) + 2}`);
  link.cut('refused');
  assert.match(await text(response), /event: problem\ndata: .*no node sent the log/);
});

test('a gateway that reaches only a follower shortens only the requests that need the leader', async (t) => {
  const api = await serve(t, { contactWith: () => 'follower', ledgerFor: () => sleep(1_500, ledger) });
  const [accounts, log] = await Promise.all([api.get('/v1/accounts?partition=1'), api.get('/v1/log')]);
  assert.deepEqual([accounts.status, log.status], [200, 503]);
});

for (const [where, from] of [
  ['beyond the end of the log', 3],
  ['without access to the leader', 1],
] as const)
  test(`an idle stream survives a redirect ${where}`, async (t) => {
    const cluster = await FakeCluster.start(1);
    const [node, client] = [cluster.node('n1'), await Ledgerline.connect(cluster.url)];
    t.after(() => client.close().finally(() => cluster.stop()));
    await client.submit({ type: 't', data: 'x' });
    const api = await serve(t, { ledgerFor: () => client, deadlineMs: 3_000 }, { reconnectMs: 0 });
    const response = await api.open('GET', `/v1/log/events?from=${from}`);
    if (from === 1) node.committedScript = () => ({ kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
    const { tails } = node;
    node.tailStatus = { code: 'OVERLOADED' };
    node.breakStreams();
    await until('the tail is redirected', () => node.tails > tails);
    node.tailStatus = undefined;
    await sleep(3_500);
    for (const type of ['second', 'third']) await client.submit({ type, data: 'x' });
    await blocksUntil(response, '"type":"third"');
  });
