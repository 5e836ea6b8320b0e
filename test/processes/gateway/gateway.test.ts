// The gateway with TLS, in front of three nodes with TLS: credentials and their revocation, roles, the audit log, and a
// failover under load. gateway-guards.test.ts covers the checks and limits that need no TLS.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { appendFile, copyFile, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { createToken, revokeToken } from '../../../cmd/gateway/token-edits.ts';
import { issue, revoke } from '../../../cmd/shared/authority.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import type { CallerRole } from '../../../rpc/http/api-context.ts';
import type { Role } from '../../../rpc/roles.ts';
import { Authority, DAY_MS } from '../../support/certificates.ts';
import { startGateway, type TestGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, leaderOf, ready, SETTLE_MS, temporaryDirectory, until } from '../../support/processes.ts';

const cleanups = new Cleanups();
const page = new Page('docs/operating/gateway.md');
let directory: string;
let cluster: DevCluster;
let shell: OperatorShell;
let gateway: TestGateway;
let shopToken: string;
let admin: HttpClient;

const at = (file: string): string => join(directory, file);
const withToken = (token: string): HttpClient => new HttpClient(gateway.http, { ca: at('certs/ca.crt'), token });
const hasStatus = (client: HttpClient, status: number) => async () => (await client.get('/v1/caller')).status === status;

async function newToken(name: string, role: CallerRole): Promise<HttpClient> {
  const client = withToken(await createToken(at('tokens.txt'), { name, role }));
  await until(`the token of ${name} is accepted`, hasStatus(client, 200));
  return client;
}

async function newCertificate(name: string, role: Role, days = 1): Promise<HttpClient> {
  await issue(at('certs'), { name, role, days }, { isNew: true });
  return new HttpClient(gateway.http, tlsFilesOf(name, directory));
}

after(() => cleanups.run());
before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await DevCluster.prepare({ directory, nodes: 3, partitions: 1, basePort: 0, isTls: true });
  cleanups.after(() => cluster.stop('SIGKILL'));
  for (const id of cluster.ids()) {
    await appendFile(cluster.configFile(id), `audit: { file: ${at(`${id}.audit`)} }\n`);
    cluster.startNode(id);
  }
  shell = await OperatorShell.open(cleanups, { url: cluster.url, cwd: directory });
  await shell.run(page.next('ledgerline certs issue gateway'));
  shopToken = (await shell.run(`${page.next('TOKEN=')}; printf %s "$TOKEN"`)).out;
  const [, , , , ...flags] = page.next('ledgerline gateway --listen').split(/[\s\\]+/);
  const args = flags.map((word) => (word.startsWith('--') ? word : at(word)));
  await ready(cluster, { everyNode: true });
  gateway = await startGateway(cleanups, cluster.url, { args: [...args, '--timeout', '60s', '--max-failed-auth', '1000000'] });
  admin = new HttpClient(gateway.http, tlsFilesOf('operator', directory));
  const accounts = [
    { id: 'bank', asset: 'EUR/2', min: 'none' },
    { id: 'alice', asset: 'EUR/2' },
    { id: 'bob', asset: 'EUR/2' },
  ];
  assert.equal((await admin.post('/v1/accounts', accounts)).status, 200);
});

test('the commands of the page call the gateway with a token, and revoke it', { skip: needs('curl') }, async () => {
  const curl = page.next('curl');
  const values = { $TOKEN: shopToken, 7400: new URL(gateway.http).port };
  assert.deepEqual(JSON.parse((await shell.run(curl, { values })).out), { name: 'shop', role: 'scoped' });
  assert.match((await shell.run(page.next('ledgerline gateway token list'))).out, /shop +scoped/);
  await shell.run(page.next('ledgerline gateway token revoke'));
  await until('the token is rejected', async () => (await shell.run(curl, { values })).out.includes('UNAUTHENTICATED'));
  page.end();
});

test('the API needs credentials, and the probes and the console do not', async () => {
  const stranger = new HttpClient(gateway.http, { ca: at('certs/ca.crt') });
  for (const path of ['/v1/status', '/%761/status', '/v1/log/events', '/v1/accounts/alice']) {
    const { status, json, headers } = await stranger.get(path);
    assert.deepEqual([status, json.code, headers['www-authenticate']], [401, 'UNAUTHENTICATED', 'Bearer'], path);
  }
  await until('the gateway is ready', async () => (await stranger.get('/readyz')).status === 200);
  for (const path of ['/livez', '/', '/console.js']) assert.equal((await stranger.get(path)).status, 200, path);
  // An invalid token does not fall back to the certificate.
  for (const authorization of ['Bearer wrong', 'Bearer', 'Basic c2hvcDp4'])
    assert.equal((await admin.get('/v1/caller', { authorization })).status, 401);
});

test('without authentication, a caller has the role of the gateway, and every refusal is a 403', async (t) => {
  await issue(at('certs'), { name: 'sidecar', role: 'scoped', days: 1 }, { isNew: true });
  const args = Object.entries(tlsFilesOf('sidecar', directory)).flatMap(([flag, file]) => [`--tls-${flag}`, String(file)]);
  const client = new HttpClient((await startGateway(t, cluster.url, { args })).http);
  assert.equal((await client.get('/v1/caller')).json.role, 'scoped');
  assert.equal((await client.get('/metrics')).status, 200);
  for (const path of ['activity', 'grants', 'keys/k', 'log?from=1', 'log/events', 'state', 'state/k', 'totals', 'transactions/1'])
    assert.equal((await client.get(`/v1/${path}`)).status, 403, path);
  assert.equal((await client.send('POST', '/v1/keys/k/resolve', { headers: {} })).status, 403);
});

test('a caller has the role of its credentials, and both logs name it', async () => {
  const [reader, writer] = [await newToken('support', 'reader'), await newCertificate('billing', 'writer')];
  const pay = (client: HttpClient) =>
    client.post('/v1/transfers', { from: 'bank', to: 'alice', amount: '5' }, { 'idempotency-key': 'roles' });
  assert.equal((await reader.get('/v1/accounts/alice')).status, 200);
  assert.equal((await pay(reader)).status, 403);
  assert.equal((await reader.get('/v1/keys/roles')).json.kind, 'not-yet');
  assert.equal((await pay(writer)).status, 200);
  const { caller, via } = (await reader.get('/v1/account-transactions/roles')).json;
  assert.deepEqual({ caller, via }, { caller: 'billing', via: 'gateway' });
  const force = (client: HttpClient) =>
    client.post('/v1/transfers', { from: 'bank', to: 'alice', amount: '0', force: true }, { 'idempotency-key': 'forced' });
  assert.deepEqual([(await force(writer)).status, (await force(admin)).status], [403, 200]);
  const forced = { from: 'bank', to: 'alice', amount: '0', force: true };
  const cards = await newToken('cards', 'admin');
  for (const operation of [
    { transfer: forced },
    { capture: { hold: 'h', amount: '1', excess: 'forced' } },
    { update: { id: 'bob', min: '-1' } },
  ]) {
    const body = { type: 't', operations: [{ hold: { id: 'h', from: 'bank', to: 'bob', amount: '0' } }, operation] };
    assert.equal((await writer.post('/v1/transactions', body, { 'idempotency-key': 'operations' })).status, 403);
  }
  const transfers = [
    { ...forced, key: 'plain-item', force: false },
    { ...forced, key: 'forced-item' },
  ];
  const [plain, refused] = Object((await writer.post('/v1/transfer-batches', { transfers })).json.results);
  assert.deepEqual([plain.ok, refused.error.status, refused.error.outcome], [true, 403, 'none']);
  await cards.post('/v1/transactions', { type: 't', operations: [{ transfer: forced }] }, { 'idempotency-key': 'operations' });
  // Only the nodes check this rule, although the gateway's own certificate is an admin's.
  const mint = { id: 'mint', asset: 'EUR/2', min: 'none' };
  assert.equal((await writer.post('/v1/accounts', mint)).status, 403);
  assert.equal((await (await newToken('treasury', 'admin')).post('/v1/accounts', mint)).status, 200);

  const audited = async (name: string, role: string): Promise<boolean> => {
    const texts = await Promise.all(cluster.ids().map((id) => readFile(at(`${id}.audit`), 'utf8')));
    const fields = ['"who":"gateway"', `"onBehalfOf":"${name}"`, `"role":"${role}"`];
    return texts.some((text) => text.split('\n').some((line) => fields.every((field) => line.includes(field))));
  };
  await until('the audit log names both callers', async () => (await audited('treasury', 'admin')) && audited('billing', 'writer'));
  await until('the audit log names the caller of a forced operation', () => audited('cards', 'admin'));
  const refusal = '"who":"support","role":"reader","remote":"127.0.0.1","call":"POST /v1/transfers","status":403';
  await until('the gateway logs the refusal', () => gateway.log().includes(refusal));
  assert.doesNotMatch(gateway.log(), /llt_|PRIVATE KEY|\/v1\/accounts\/alice|"status":200/);
  assert.deepEqual((await (await newCertificate('n9', 'node')).get('/v1/caller')).json, { name: 'n9', role: 'admin' });
});

test('a revoked token, a revoked certificate and an expired one lose their open streams and connections', {
  timeout: SETTLE_MS,
}, async () => {
  const [token, revoked] = [await newToken('leaked', 'reader'), await newCertificate('stolen', 'reader')];
  const streams = [await token.open('/v1/log/events'), await revoked.open('/v1/log/events')];
  for (const { response } of streams) assert.equal(response.statusCode, 200);
  const expiring = await newCertificate('brief', 'reader', 3_000 / DAY_MS);
  // On a slow machine it expires before the stream opens.
  streams.push(
    ...(await expiring.open('/v1/log/events').then(
      (stream) => [stream],
      () => [],
    )),
  );
  await revokeToken(at('tokens.txt'), 'leaked');
  await revoke(at('certs'), ['stolen']);
  const [ofToken] = await Promise.all(streams.map(({ ended }) => ended));
  assert.match(String(ofToken), /event: problem\n.*UNAUTHENTICATED/);
  for (const [client, detail] of [
    [token, /unknown or was revoked/],
    [revoked, /'stolen' was revoked/],
    [expiring, /'brief' expired/],
  ] as const) {
    const { status, json } = await client.get('/v1/caller');
    assert.equal(status, 401);
    assert.match(String(json.detail), detail);
  }
  assert.equal((await admin.get('/v1/caller')).status, 200);
});

test('the nodes refuse a revoked caller whose gateway has an outdated CRL', { timeout: SETTLE_MS }, async (t) => {
  await copyFile(at('certs/crl.pem'), at('outdated.pem'));
  const { ca, certificate, key } = tlsFilesOf('gateway', directory);
  const https = ['--https-certificate', certificate, '--https-key', key, '--https-client-ca', ca, '--https-revoked', at('outdated.pem')];
  const { http } = await startGateway(t, cluster, { args: [...https, '--timeout', '3s'] });
  const callerNamed = async (name: string, isNew = true): Promise<HttpClient> => {
    await issue(at('certs'), { name, role: 'writer', days: 1 }, { isNew });
    return new HttpClient(http, tlsFilesOf(name, directory));
  };
  const submit = (client: HttpClient, key: string) => client.post('/v1/transactions', { type: 't', data: 'x' }, { 'idempotency-key': key });
  const [active, idle] = [await callerNamed('active'), await callerNamed('idle')];
  await until('the caller writes', async () => (await submit(active, 'before')).status === 200);
  await revoke(at('certs'), ['active', 'idle']);
  const audits = async () => Promise.all(cluster.ids().map((id) => readFile(at(`${id}.audit`), 'utf8')));
  await until('the open submit stream is refused', async () => (await submit(active, 'before')).status !== 200);
  const refusal = await submit(active, 'after');
  assert.match(
    `${refusal.status} ${refusal.json.outcome} ${refusal.json.detail}`,
    /^(401 none|503 unknown) .*'active', or its CA, was revoked/,
  );
  assert.equal((await admin.get('/v1/keys/after')).json.kind, 'not-yet');
  await until('a read is refused', async () => (await active.get('/v1/accounts/alice')).status === 401);
  await until('a new client is refused', async () => (await submit(idle, 'idle')).status === 401);
  assert.match((await audits()).join(), /"event":"refused".*"onBehalfOf":"active"/);
  const renewed = await callerNamed('active', false);
  await until('a new certificate of that name writes', async () => (await submit(renewed, 'renewed')).status === 200);
});

test('a certificate from another CA is refused with the reason', async (t) => {
  const files = await (await Authority.make(t)).issue('/O=ledgerline-admin/CN=operator');
  const foreign = new HttpClient(gateway.http, { ...files, ca: at('certs/ca.crt') });
  const { status, json } = await foreign.get('/v1/caller');
  assert.equal(status, 401);
  assert.match(String(json.detail), /from a CA that the gateway does not trust/);
});

test('while the tokens file is corrupt or missing, a token gets 503 and the gateway is not ready', async () => {
  const client = await newToken('steady', 'reader');
  const file = at('tokens.txt');
  await copyFile(file, at('good.txt'));
  for (const damage of [() => appendFile(file, 'truncated writer sha256:12'), () => rename(file, at('gone.txt'))]) {
    await damage();
    await until('the token cannot be checked', hasStatus(client, 503));
    // More often than --max-failed-auth allows failures.
    for (let retry = 0; retry < 101; retry++) {
      const { status, json } = await client.post('/v1/transfers', {}, { 'idempotency-key': 'paid' });
      assert.deepEqual([status, json.code, json.outcome], [503, 'UNAVAILABLE', 'unknown']);
    }
    const ready = await admin.get('/readyz');
    assert.deepEqual([ready.status, String(ready.bytes)], [503, 'not ready: TOKENS\n']);
    assert.equal((await admin.get('/v1/caller')).status, 200);
    await writeFile(file, await readFile(at('good.txt')));
    await until('the token is accepted again', hasStatus(client, 200));
    await until('the gateway is ready again', async () => (await admin.get('/readyz')).status === 200);
  }
  assert.match(gateway.log(), /"tokens-unusable".*line \d+: the hash must be/);
});

test('a renewed server certificate is used without a restart, and its names become valid hosts', async () => {
  assert.equal((await admin.get('/v1/caller', { host: 'pay.example' })).status, 421);
  await issue(at('certs'), { name: 'gateway', role: 'admin', days: 1, hosts: ['localhost', 'pay.example'] }, { isNew: false });
  await until('the new name is accepted', async () => (await admin.get('/v1/caller', { host: 'pay.example' })).status === 200);
  const { response } = await new HttpClient(gateway.http, tlsFilesOf('operator', directory)).open('/v1/log/events');
  const renewed = new X509Certificate(await readFile(at('certs/gateway.crt')));
  assert.equal((response.socket as TLSSocket).getPeerCertificate().fingerprint256, renewed.fingerprint256);
  response.destroy();
});

test('unusable TLS files stop the gateway at startup, with the name of the flag', async () => {
  const [certificate, key] = [at('certs/gateway.crt'), at('certs/gateway.key')];
  const cases: readonly (readonly [readonly [string, string, ...string[]], RegExp])[] = [
    [[at('missing.crt'), key], /--https-certificate: \S+missing.crt cannot be read/],
    [[certificate, at('certs/operator.key')], /--https-key: \S+ is not the key of --https-certificate/],
    [[at('certs/operator.crt'), at('certs/operator.key')], /lacks the extended key usage serverAuth/],
    [[certificate, key, '--https-client-ca', key], /--https-client-ca: .* it is a private key/],
    [[certificate, key, '--https-client-ca', at('certs/ca.crt'), '--https-revoked', certificate], /no line BEGIN X509 CRL/],
  ];
  for (const [[first, second, ...rest], message] of cases) {
    const args = ['gateway', '--listen', '0', '--https-certificate', first, '--https-key', second, ...rest];
    const { code, err } = await commandInProcess(args, { url: cluster.url });
    assert.equal(code, 2, err);
    assert.match(err, message);
  }
});

test('while the leader is killed, every payment succeeds and is made once', { timeout: SETTLE_MS }, async () => {
  const client = await newToken('load', 'writer');
  const leader = await leaderOf(cluster);
  const statuses = new Set<number>();
  let sent = 0;
  let last = Number.POSITIVE_INFINITY;
  const payAll = async (): Promise<void> => {
    while (sent < last) {
      const headers = { 'idempotency-key': `load-${++sent}` };
      statuses.add((await client.post('/v1/transfers', { from: 'bank', to: 'bob', amount: '1' }, headers)).status);
    }
  };
  const paying = Promise.all(Array.from({ length: 16 }, payAll));
  await until('payments flow', () => sent > 100);
  await cluster.kill(leader);
  last = sent + 100;
  await paying;
  assert.deepEqual([...statuses], [200]);
  assert.equal((await client.get('/v1/accounts/bob')).json.balance, String(sent));
});

test('a gateway whose own certificate is scoped is ready only if it does not authenticate callers', async (t) => {
  await issue(at('certs'), { name: 'restricted', role: 'scoped', days: 1 }, { isNew: true });
  const tokens = at('restricted-tokens.txt');
  await createToken(tokens, { name: 'service', role: 'writer' });
  const args = ['--tls-ca', at('certs/ca.crt'), '--tls-certificate', at('certs/restricted.crt'), '--tls-key', at('certs/restricted.key')];
  const readinessOf = async ({ http }: { readonly http: string }): Promise<string> => {
    const probe = async () => (await fetch(`${http}/readyz`)).text();
    await until('the first check', async () => !(await probe()).includes('CONNECTING'));
    return probe();
  };
  const proxy = await startGateway(t, cluster.url, { args: [...args, '--tokens', tokens] });
  assert.equal(await readinessOf(proxy), 'not ready: FORBIDDEN\n');
  await until('the cause is logged', () => proxy.log().includes("'restricted' cannot act on behalf of another"));
  assert.equal(await readinessOf(await startGateway(t, cluster.url, { args })), 'ok\n');
});

test("after the gateway's own certificate is revoked, its callers get 503", async (t) => {
  await issue(at('certs'), { name: 'retired', role: 'admin', days: 1 }, { isNew: true });
  const args = ['--tls-ca', at('certs/ca.crt'), '--tls-certificate', at('certs/retired.crt'), '--tls-key', at('certs/retired.key')];
  const { http } = await startGateway(t, cluster.url, { args });
  const headers = { 'content-type': 'application/json', 'idempotency-key': 'retired' };
  const submit = async () => {
    const response = await fetch(`${http}/v1/transactions`, { method: 'POST', headers, body: '{"type":"t","data":"x"}' });
    return `${response.status} ${await response.text()}`;
  };
  await until('the gateway writes', async () => (await submit()).startsWith('200'));
  await revoke(at('certs'), ['retired']);
  await until('the refusal is reported', async () => {
    const answer = await submit();
    assert.doesNotMatch(answer, /^4/);
    return /^503 .*'retired' was revoked/.test(answer);
  });
});
