// The gateway's `Host` and `Origin` checks, its limits, its behaviour without a cluster, and its shutdown.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { startDevGateway } from '../../../cmd/cli/dev/dev-gateway.ts';
import { ClientPool } from '../../../cmd/gateway/client-pool.ts';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { type DevCluster, freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { startGateway, type TestGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { roundRobin, startLoadBalancer } from '../../support/load-balancer.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, SETTLE_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

const cleanups = new Cleanups();
let cluster: DevCluster;
let gateway: TestGateway;
let local: HttpClient;
let tokensFile: string;
let tokens: readonly [string, string, string];

after(() => cleanups.run());
before(async () => {
  cluster = await startCluster(cleanups, { nodes: 1 });
  gateway = await startGateway(cleanups, cluster, { args: ['--allow-host', 'Pay.example', '--timeout', '60s', '--max-body', '1KiB'] });
  local = new HttpClient(gateway.http);
  tokensFile = join(await temporaryDirectory(cleanups), 'tokens.txt');
  const create = (name: string) => createToken(tokensFile, { name, role: 'writer' });
  tokens = [await create('a'), await create('b'), await create('c')];
});

const submit = (client: HttpClient, key: string, headers: Readonly<Record<string, string>> = {}) =>
  client.post('/v1/transactions', { type: 'pay.v1', data: 'x' }, { 'idempotency-key': key, ...headers });

async function openSocket({ http }: TestGateway): Promise<{ readonly socket: Socket; readonly closed: Promise<string> }> {
  const socket = connect(Number(new URL(http).port), '127.0.0.1');
  let text = '';
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk;
  });
  const closed = new Promise<string>((resolve) => socket.on('error', () => undefined).once('close', () => resolve(text)));
  await once(socket, 'connect');
  return { socket, closed };
}

test('every route except the probes refuses an unknown Host', async () => {
  for (const path of ['/v1/status', '/', '/console.js', '/openapi.json', '/missing']) {
    const { status, json } = await local.get(path, { host: 'rebound.example:7400' });
    assert.deepEqual([status, json.code], [421, 'WRONG_HOST'], path);
  }
  assert.equal((await local.get('/livez', { host: 'rebound.example' })).status, 200);
  assert.equal((await local.get('/v1/caller', { host: 'rebound.example', 'x-forwarded-host': 'localhost' })).status, 421);
  for (const host of ['localhost:9000', '[::1]:7400', 'pay.example'])
    assert.deepEqual((await local.get('/v1/caller', { host })).json, { role: 'admin' });
});

test('a page of another origin cannot write, and gets no CORS headers', async () => {
  for (const origin of ['https://shop.example', 'null', 'http://127.0.0.1:1', gateway.http.replace('http', 'https')]) {
    const preflight = await local.send('OPTIONS', '/v1/transfers', { headers: { origin, 'access-control-request-method': 'POST' } });
    for (const { status, json, headers } of [await submit(local, 'origin', { origin }), preflight]) {
      assert.deepEqual([status, json.code], [403, 'WRONG_ORIGIN'], origin);
      assert.doesNotMatch(Object.keys(headers).join(), /access-control/);
    }
  }
  assert.equal((await local.get('/v1/keys/origin')).json.kind, 'not-yet');
  assert.equal((await submit(local, 'origin', { origin: gateway.http })).status, 200);
});

test('responses have security headers, and the console is compressed and revalidated', async () => {
  const stream = await local.open('/v1/log/events');
  stream.response.destroy();
  for (const { headers } of [await local.get('/v1/caller'), await local.get('/missing'), stream.response]) {
    assert.equal(headers['x-content-type-options'], 'nosniff');
    assert.equal(headers['cross-origin-resource-policy'], 'same-origin');
  }
  assert.match(
    String((await local.get('/')).headers['content-security-policy']),
    /^default-src 'none'; script-src 'self';.*frame-ancestors 'none'/,
  );
  const plain = await local.get('/console.js', { 'accept-encoding': 'gzip;q=0' });
  assert.deepEqual(gunzipSync((await local.get('/console.js', { 'accept-encoding': 'br, gzip' })).bytes), plain.bytes);
  assert.equal((await local.get('/console.js', { 'if-none-match': String(plain.headers.etag) })).status, 304);
});

test('without authentication, the log records no caller', async () => {
  const { offset } = (await local.post('/v1/accounts', { id: 'anonymous', asset: 'X' })).json;
  const { created, caller, via } = (await local.get(`/v1/transactions/${offset}`)).json;
  assert.deepEqual([created, caller, via], [['anonymous'], undefined, undefined]);
});

test('a body of the maximum size is accepted, and one more byte is not', async () => {
  const headers = { 'content-type': 'application/json', 'idempotency-key': 'size' };
  const send = (bytes: number) => local.send('POST', '/v1/transactions', { body: '{"type":"pay.v1","data":"x"}'.padEnd(bytes), headers });
  assert.deepEqual([(await send(1_025)).status, (await send(1_024)).status], [413, 200]);
});

test('behind a proxy, rates are limited per caller and failures per forwarded address', async (t) => {
  const args = ['--tokens', tokensFile, '--behind-tls-proxy', '--max-rate', '2', '--max-failed-auth', '2'];
  const limited = await startGateway(t, cluster, { args });
  const [one, other, third] = tokens.map((token) => new HttpClient(limited.http, { token })) as [HttpClient, HttpClient, HttpClient];
  const burst = (client: HttpClient, headers = {}) => Promise.all(Array.from({ length: 8 }, () => client.get('/v1/caller', headers)));
  await until('a burst is throttled', async () =>
    (await burst(one)).some(
      ({ status, json, headers }) => status === 429 && json.code === 'RATE_LIMITED' && headers['retry-after'] === '1',
    ),
  );
  assert.equal((await other.get('/v1/caller', { origin: limited.http.replace('http', 'https') })).status, 200);
  await until('the caller is served again', async () => (await one.get('/v1/caller')).status === 200);

  const guesser = new HttpClient(limited.http, { token: 'guess' });
  const from = (addresses: string) => ({ 'x-forwarded-for': addresses });
  const statuses = (await burst(guesser, from('192.0.2.1'))).map(({ status }) => status);
  assert.deepEqual(statuses.sort(), [401, 401, 429, 429, 429, 429, 429, 429]);
  assert.equal((await guesser.get('/v1/caller', from('192.0.2.9, 192.0.2.1'))).status, 429);
  assert.equal((await guesser.get('/v1/caller', from('192.0.2.2'))).status, 401);
  assert.equal((await third.get('/v1/caller', from('192.0.2.1'))).status, 200);
  await limited.stop();
  assert.equal(limited.log().match(/"remote":"192\.0\.2\.1"/g)?.length, 2, 'one line for each status');
});

test('streams are limited per caller, and a caller keeps its client while it has one', async (t) => {
  const limited = await startGateway(t, cluster, {
    args: ['--tokens', tokensFile, '--max-streams', '1', '--max-callers', '2', '--timeout', '60s'],
  });
  const [one, other, third] = tokens.map((token) => new HttpClient(limited.http, { token })) as [HttpClient, HttpClient, HttpClient];
  const [first, second] = [await one.open('/v1/log/events'), await other.open('/v1/log/events')];
  assert.deepEqual([first.response.statusCode, second.response.statusCode], [200, 200]);
  assert.equal((await one.get('/v1/log/events')).status, 429);
  const refused = await submit(third, 'third');
  assert.deepEqual([refused.status, refused.json.code], [503, 'OVERLOADED']);
  first.response.destroy();
  await until('the idle client is replaced', async () => (await submit(third, 'third')).status === 200);
  assert.equal(second.response.closed, false);
});

test('an idle client is closed, and one in use is not', async (t) => {
  const pool = new ClientPool({ url: cluster.url, deadlineMs: READY_MS }, { callersMax: 2, idleMs: 20 });
  t.after(() => pool.close());
  let end = (): void => undefined;
  const busy = await pool.clientFor({ name: 'busy', role: 'reader' }, { onEnd: () => undefined });
  const idle = await pool.clientFor(
    { name: 'idle', role: 'reader' },
    {
      onEnd: (listener) => {
        end = listener;
      },
    },
  );
  end();
  await until('the idle client is closed', async () => (await idle.committedOffset().catch((error) => error.code)) === 'CLOSED');
  assert.equal(typeof (await busy.committedOffset()), 'number');
});

test('a slow request times out', { timeout: SETTLE_MS }, async (t) => {
  const limited = await startGateway(t, cluster, { args: ['--header-timeout', '200ms', '--request-timeout', '400ms'] });
  const [silent, headers, body] = [await openSocket(limited), await openSocket(limited), await openSocket(limited)];
  const start = 'POST /v1/transfers HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nIdempotency-Key: slow\r\n';
  headers.socket.write(start);
  body.socket.write(`${start}Content-Length: 9\r\n\r\n{`);
  for (const { closed } of [silent, headers, body]) assert.match(await closed, /^HTTP\/1.1 408/);
});

test('a connection beyond the limit is closed', { timeout: SETTLE_MS }, async (t) => {
  const limited = await startGateway(t, cluster, { env: { LEDGERLINE_GATEWAY_MAX_CONNECTIONS: '1' } });
  const first = new HttpClient(limited.http);
  assert.equal((await first.get('/livez')).status, 200);
  assert.equal(await (await openSocket(limited)).closed, '');
  assert.equal((await first.get('/livez')).isReused, true);
});

test('a gateway waits for its cluster, and refuses another one until it is restarted', async (t) => {
  const other = await startCluster(t, { nodes: 1 });
  const [closedPort] = await freePorts(1);
  let pick = roundRobin([`127.0.0.1:${closedPort}`]);
  const balancer = await startLoadBalancer(t, () => pick());
  const moveTo = (target: DevCluster): void => {
    pick = roundRobin(target.nodes().map(({ client }) => client));
    balancer.reset();
  };
  const args = ['--only-given-addresses', '--timeout', '2s', '--tokens', tokensFile];
  const waiting = await startGateway(t, balancer.url, { args });
  const [one, newcomer] = tokens.map((token) => new HttpClient(waiting.http, { token })) as [HttpClient, HttpClient];
  const down = await submit(one, 'waiting');
  assert.deepEqual([down.status, down.json.outcome, down.headers['retry-after'] !== undefined], [503, 'unknown', true]);
  assert.deepEqual([(await one.get('/livez')).status, (await one.get('/readyz')).status], [200, 503]);
  moveTo(cluster);
  await until('the write succeeds', async () => (await submit(one, 'waiting')).status === 200);
  await until('the gateway is ready', async () => (await one.get('/readyz')).status === 200);

  moveTo(other);
  await until('the gateway notices', async () => String((await one.get('/readyz')).bytes).includes('WRONG_CLUSTER'));
  for (const client of [one, newcomer])
    await until('the retry is refused', async () => {
      const { status, json } = await submit(client, 'waiting');
      assert.ok(status >= 500, `status ${status}`);
      return json.code === 'WRONG_CLUSTER';
    });
  assert.equal((await commandInProcess(['tail'], { url: other.url })).out, '');
});

test('a port in use is an error for the gateway, and makes dev choose another', async (t) => {
  const [basePort = 0] = await freePorts(1);
  const options = { directory: await temporaryDirectory(t), nodes: 1, partitions: 1, basePort };
  const urlOfDev = async (): Promise<string> => {
    const started = await startDevGateway(cluster.url, options, {});
    await started.close();
    return started.described.http;
  };
  assert.equal(await urlOfDev(), `http://127.0.0.1:${basePort}`);
  const occupant = createServer().listen(basePort, '127.0.0.1');
  t.after(() => occupant.close());
  await once(occupant, 'listening');
  assert.notEqual(await urlOfDev(), `http://127.0.0.1:${basePort}`);
  const { code, err } = await commandInProcess(['gateway', '--listen', String(basePort)], { url: cluster.url });
  assert.equal(code, 1);
  assert.match(err, /LISTEN: cannot listen on 127.0.0.1:\d+.*\n.*--listen/);
});

test('SIGTERM finishes a request in flight, ends the streams, and ignores idle connections', { timeout: 120_000 }, async () => {
  const [stream, idle] = [await local.open('/v1/log/events'), await openSocket(gateway)];
  const headers = { 'content-type': 'application/json', 'idempotency-key': 'last', expect: '100-continue' };
  const inFlight = request(`${gateway.http}/v1/transactions`, { method: 'POST', headers });
  await once(inFlight, 'continue');
  const stopped = gateway.stop();
  await stream.ended;
  const [response] = await once(inFlight.end('{"type":"pay.v1","data":"x"}'), 'response');
  assert.equal(response.resume().statusCode, 200);
  assert.equal(await stopped, 0);
  await idle.closed;
  assert.match(gateway.log(), /"event":"stopped","interrupted":0/);
});

test('the metrics count responses by route and open streams, and need the credentials of any caller', async (t) => {
  const { http } = await startGateway(t, cluster, { args: ['--tokens', tokensFile] });
  const client = new HttpClient(http, { token: tokens[0] });
  assert.equal((await new HttpClient(http).get('/metrics')).status, 401);
  await until('the account is looked up', async () => (await client.get('/v1/accounts/secret-id')).status === 404);
  await client.get('/secret-path');
  await client.open('/v1/log/events');
  const text = String((await client.get('/metrics')).bytes);
  for (const line of [
    'responses_total{method="GET",route="/v1/accounts/:id",status="404"} 1',
    'responses_total{method="GET",route="/metrics",status="401"} 1',
    'request_duration_seconds_count{method="GET",route="unknown"} 1',
    ...['ready 1', 'requests_in_flight 1', 'streams 1', 'body_bytes 0'],
  ])
    assert.ok(text.includes(`\nledgerline_gateway_${line}\n`), line);
  assert.doesNotMatch(text, /secret/);
  await t.test('promtool accepts them', { skip: needs('promtool') }, () => {
    execFileSync('promtool', ['check', 'metrics'], { input: text });
  });
});

test('the audit log has the refusals of the gateway itself, aggregated, without tokens, and across a rotation', async (t) => {
  const directory = await temporaryDirectory(t);
  const [file, rotated, ownTokens, logFile] = ['audit.log', 'audit.log.1', 'tokens.txt', 'gateway.log'].map((name) =>
    join(directory, name),
  ) as [string, string, string, string];
  const token = await createToken(ownTokens, { name: 'cards', role: 'scoped' });
  const audited = await startGateway(t, cluster, { args: ['--tokens', ownTokens, '--audit-file', file, '--max-failed-auth', '2'] });
  const [cards, stranger] = [new HttpClient(audited.http, { token }), new HttpClient(audited.http, { token: `${token}0` })];
  for (const status of [401, 401, 429, 429]) assert.equal((await stranger.get('/v1/keys/secret-key')).status, status);
  await until('the refusal is written', async () => existsSync(file) && (await readFile(file, 'utf8')).includes('refused'));
  await rename(file, rotated);
  audited.process.kill('SIGHUP');
  await until('the file is reopened', () => existsSync(file));
  assert.equal((await cards.get('/v1/state')).status, 403);
  // The message quotes only a part of this token.
  assert.equal((await cards.get('/v1/caller', { origin: token.padStart(201, 'x') })).status, 403);
  await until('a node refuses a read', async () => (await cards.get('/v1/totals')).status === 403);
  assert.equal(await audited.stop(), 0);

  const text = (await readFile(rotated, 'utf8')) + (await readFile(file, 'utf8'));
  const records = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const summaries = records.map(({ event, who, role, remote, call, repeated }) =>
    [event, who, role, remote, call, repeated].filter(Boolean),
  );
  assert.deepEqual(summaries, [
    ['start'],
    ['refused', '127.0.0.1', 'GET /v1/keys/:key'],
    ['continued'],
    ['refused', 'cards', 'scoped', '127.0.0.1', 'GET /v1/state'],
    ['refused', '127.0.0.1', 'GET /v1/caller'],
    ['refused', '127.0.0.1', 'GET /v1/keys/:key', 3],
    ['stop'],
  ]);
  assert.match(records[3].reason, /requires the role reader/);
  assert.doesNotMatch(text + audited.log(), /llt_|secret-key/);
  await writeFile(logFile, audited.log());
  const verify = async () => (await commandInProcess(['audit', 'verify', rotated, file, '--log', logFile])).code;
  assert.equal(await verify(), 0);
  await writeFile(file, (await readFile(file, 'utf8')).replace(/.*"event":"stop".*\n/, ''));
  assert.equal(await verify(), 6);
});
