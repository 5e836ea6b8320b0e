// Which requests wait, are refused and are dropped while the cluster makes no progress.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { afterReadsOf } from '../../../../rpc/http/after-reads.ts';
import type { ApiOptions, ApiUsage } from '../../../../rpc/http/api.ts';
import type { ApiContext } from '../../../../rpc/http/api-context.ts';
import { PARSED_BYTES_MAX } from '../../../../rpc/http/body-queue.ts';
import { until } from '../../../support/processes.ts';
import { assertProblem, serveApi } from './served-api.ts';

const PATH = '/v1/transactions';
const SMALL = '{"type":"t","data":"x"}';
const MEDIUM = SMALL.padEnd(10_000);
const NEVER_MS = 3_600_000;

function requestText({ path, key, body }: Record<'path' | 'key' | 'body', string>): string {
  const headers = `Host: x\r\nIdempotency-Key: ${key}\r\nContent-Type: application/json\r\nContent-Length: ${body.length}`;
  return `POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${body}`;
}

async function serve(t: TestContext, deadlineMs: number) {
  const memory = await memoryLedger({ partitions: 2 });
  const events = new EventEmitter();
  let usage = (): ApiUsage => assert.fail('the API was not extended');
  const extend: ApiOptions['extend'] = (app, read) => {
    usage = read;
    app.addHook('preHandler', async () => void events.emit('read'));
    app.addHook('onError', async (_request, _reply, { code }) => void events.emit('failed', code));
  };
  const ledgerFor: ApiContext['ledgerFor'] = (_, { headers }) =>
    headers['idempotency-key'] === 'stalled' ? once(events, 'resume').then(() => memory.ledger) : memory.ledger;
  const api = await serveApi(memory, { ledgerFor, deadlineMs }, { extend, bodyLimit: PARSED_BYTES_MAX });
  t.after(() => api.close().then(() => memory.close()));

  /** Fills the caller's share until the returned function is called. */
  async function stall() {
    const response = api.post(PATH, 'stalled', SMALL.padEnd(PARSED_BYTES_MAX));
    await once(events, 'read');
    return () => Promise.all([events.emit('resume'), response]);
  }

  /** Disconnects after the gateway has read the request, and waits until it is cancelled. */
  async function abandon(path: string, body: string): Promise<void> {
    const socket = connect(api.port, '127.0.0.1');
    socket.write(requestText({ path, key: 'gone', body }));
    await once(events, 'read');
    const { requests } = usage();
    socket.destroy();
    await until('the slot is free', () => usage().requests < requests);
  }
  return { memory, api, events, stall, abandon };
}

test('a body waits for room, but delays no small request, other caller or other partition', async (t) => {
  const { api, events, stall } = await serve(t, NEVER_MS);
  const resume = await stall();
  const waiting = api.post(PATH, 'waiting', MEDIUM);
  await once(events, 'read');
  assert.equal((await api.post(PATH, 'small', SMALL)).json.offset, 1);
  assert.equal((await api.send('POST', PATH, { key: 'other', body: MEDIUM, headers: { authorization: 'Bearer finance' } })).json.offset, 2);
  assert.equal((await api.post(`${PATH}?partition=2`, 'second', MEDIUM)).json.offset, 1);
  await resume();
  assert.equal((await waiting).json.offset, 4);
});

// A payment that overtakes the batch that funds it is declined, and a decline is final.
test('a pipelined write does not overtake a waiting body of its connection', async (t) => {
  const { api, events, stall } = await serve(t, NEVER_MS);
  const resume = await stall();
  const socket = connect(api.port, '127.0.0.1');
  const bodies = [MEDIUM, SMALL, MEDIUM, SMALL];
  for (const [at, body] of bodies.entries()) {
    socket.write(requestText({ path: PATH, key: `write-${at}`, body }));
    await once(events, 'read');
  }
  await resume();
  let received = '';
  const offsets = () => [...received.matchAll(/"offset":(\d+)/g)].map(([, offset]) => Number(offset));
  for await (const chunk of socket) {
    received += chunk;
    if (offsets().length === bodies.length) break;
  }
  assert.deepEqual(offsets(), [2, 3, 4, 5]);
});

test('a body that waits too long is refused before it is parsed', async (t) => {
  const { api, stall } = await serve(t, 200);
  const resume = await stall();
  const refused = await api.post(PATH, 'late', `${MEDIUM}}`);
  assertProblem(refused, [503, 'OVERLOADED'], /fewer batches/);
  assert.equal(refused.headers['retry-after'], '1');
  await resume();
  assertProblem(await api.post(PATH, 'late', `${MEDIUM}}`), [400, 'INVALID'], /not JSON/);
});

test('a waiting body is dropped when its caller disconnects', async (t) => {
  const { api, events, stall, abandon } = await serve(t, NEVER_MS);
  const resume = await stall();
  const [codes] = await Promise.all([once(events, 'failed'), abandon(PATH, MEDIUM)]);
  assert.deepEqual(codes, ['ABORTED']);
  await resume();
  assert.equal((await api.post(PATH, 'gone', MEDIUM)).json.duplicate, false);
});

test('the gateway stops retrying a write whose caller has disconnected, and a retry pays once', async (t) => {
  const { memory, api, abandon } = await serve(t, NEVER_MS);
  const accounts = memory.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'X', min: null })));
  const leg = { from: 'bank', to: 'shop', amount: '1' };
  const transfers = Array.from({ length: 600 }, (_, at) => ({ key: `item-${at}`, ...leg }));
  for (const [path, body] of Object.entries({ '/v1/transfers': leg, '/v1/transfer-batches': { transfers, receipts: false } })) {
    await memory.dropResponses(() => abandon(path, JSON.stringify(body)));
    assert.equal((await api.post(path, 'gone', body)).status, 200);
  }
  assert.equal((await accounts.get('shop'))?.balance, 601n);
});

test('requests wait while each turn accepts a connection, up to a limit', async () => {
  const turnsWith = async (connections: number): Promise<number> => {
    const server = new EventEmitter();
    let [turns, hasResumed] = [0, false];
    void afterReadsOf(server)().then(() => {
      hasResumed = true;
    });
    for (; !hasResumed; await turn()) if (turns++ < connections) server.emit('connection');
    return turns;
  };
  assert.deepEqual([await turnsWith(0), await turnsWith(5), await turnsWith(1_000)], [1, 6, 65]);
});
