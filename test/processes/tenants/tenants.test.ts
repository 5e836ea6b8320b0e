// Two tenants share one partition of a cluster with TLS. For every gRPC method, SDK method and HTTP route, each can do
// its own work, and can neither move, read nor block the other's money. An entry point without a case fails the test.
import assert from 'node:assert/strict';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { Ledgerline, type OnBehalfOf } from '@ledgerline/client';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { issue } from '../../../cmd/shared/authority.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { ensureGatewayCertificate, tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { listOf } from '../../support/account-history.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { Cleanups, leaderOf, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';
import { ASSET, BLUE, type Case, createTenants, grantOf, OPERATION_CASES, RED, type Tenant } from './cases.ts';
import { alternativesOf, GrpcCaller, METHOD_CASES, METHOD_PATHS, READ_CASES, SCAN_CASES } from './grpc-cases.ts';
import { OTHER_ROUTE_CASES, ROUTE_CASES, send } from './http-cases.ts';
import { ACCOUNT_METHOD_CASES, CLIENT_CASES } from './sdk-cases.ts';

const FORBIDDEN = { code: 'FORBIDDEN', outcome: 'none' };
const SALE = { from: 'red:bank', to: 'red:shop', amount: 1n };

const cleanups = new Cleanups();
let directory: string;
let cluster: DevCluster;
let admin: Ledgerline;
let red: Ledgerline;
let blue: Ledgerline;
let http: Readonly<Record<'redToken' | 'blueToken' | 'redCertificate', HttpClient>>;

const at = (file: string): string => join(directory, file);

async function connect(certificate: string, onBehalfOf?: OnBehalfOf): Promise<Ledgerline> {
  const options = { tls: tlsFilesOf(certificate, directory), deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };
  const ledger = await Ledgerline.connect(cluster.url, { ...options, onBehalfOf });
  cleanups.after(() => ledger.close());
  return ledger;
}

function grpcCaller(certificate: string, onBehalfOf?: string): GrpcCaller {
  const caller = new GrpcCaller(cluster, tlsFilesOf(certificate, directory), onBehalfOf);
  cleanups.after(async () => caller.close());
  return caller;
}

before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await DevCluster.prepare({ directory, nodes: 3, partitions: 1, basePort: 0, isTls: true });
  cleanups.after(() => cluster.stop('SIGKILL'));
  for (const id of cluster.ids()) {
    await appendFile(cluster.configFile(id), `audit: { file: ${at(`${id}.audit`)} }\n`);
    cluster.startNode(id);
  }
  const roles = { red: 'scoped', blue: 'scoped', reader: 'reader', writer: 'writer' } as const;
  for (const [name, role] of Object.entries(roles)) await issue(at('certs'), { name, role, days: 1 }, { isNew: true });
  const { ca, certificate, key } = await ensureGatewayCertificate(directory);
  const redToken = await createToken(at('tokens.txt'), { name: 'red', role: 'scoped' });
  const blueToken = await createToken(at('tokens.txt'), { name: 'blue', role: 'scoped' });
  await ready(cluster, { everyNode: true });
  const flags = { tokens: at('tokens.txt'), 'audit-file': at('gateway.audit'), timeout: '60s' };
  const tls = { 'tls-ca': ca, 'tls-certificate': certificate, 'tls-key': key };
  const https = { 'https-client-ca': ca, 'https-certificate': certificate, 'https-key': key };
  const args = Object.entries({ ...flags, ...tls, ...https }).flatMap(([name, value]) => [`--${name}`, value]);
  const { http: url } = await startGateway(cleanups, cluster.url, { args });
  http = {
    redToken: new HttpClient(url, { ca, token: redToken }),
    blueToken: new HttpClient(url, { ca, token: blueToken }),
    redCertificate: new HttpClient(url, tlsFilesOf('red', directory)),
  };
  [admin, red, blue] = await Promise.all([connect('operator'), connect('red'), connect('blue')]);
  await createTenants(admin);
  await until('the gateway is ready', async () => (await http.redToken.get('/readyz')).status === 200);
});
after(() => cleanups.run());

const states = new Map<string, unknown>();

/** Everything that belongs to a tenant, as an admin sees it. It is read once for each offset. */
async function stateOf(tenant: Tenant): Promise<unknown> {
  const id = `${tenant.name} ${await admin.committedOffset()}`;
  if (!states.has(id)) states.set(id, await readState(tenant));
  return states.get(id);
}

async function readState({ name }: Tenant) {
  const accounts = admin.accounts();
  const withoutOffset = ({ offset: _, ...rest }: { readonly offset: number }) => rest;
  const [list, holds, grants, unused] = await Promise.all([
    listOf(accounts.list({ prefix: `${name}:` })),
    listOf(accounts.holds(`${name}:alice`)),
    accounts.grants(),
    accounts.transaction(`${name}/unused`),
  ]);
  return { accounts: list.map(withoutOffset), holds: holds.map(withoutOffset), grants, unused };
}

/** Runs each case as a subtest, for each client in turn. */
async function runCases<Client>(
  context: TestContext,
  cases: Readonly<Record<string, Case<Client>>>,
  clients: readonly (readonly [Tenant, Client])[],
): Promise<void> {
  for (const [name, run] of Object.entries(cases)) {
    await context.test(name, async () => {
      for (const [self, client] of clients) {
        const other = self === RED ? BLUE : RED;
        const earlier = await stateOf(other);
        await run({ client, self, other, admin });
        assert.deepEqual(await stateOf(other), earlier);
      }
    });
  }
}

function assertCovers(cases: object, names: readonly string[]): void {
  assert.deepEqual(Object.keys(cases).sort(), names.toSorted());
}

/** The records of all nodes and the gateway, each as the values of its main fields. */
async function auditRecords(): Promise<string[]> {
  const texts = await Promise.all([...cluster.ids(), 'gateway'].map((id) => readFile(at(`${id}.audit`), 'utf8')));
  const lines = texts.flatMap((text) => text.split('\n').slice(0, -1));
  const fields = ['event', 'who', 'onBehalfOf', 'role', 'grant', 'call', 'outcome'];
  return lines.map((line) => JSON.parse(line)).map((record) => fields.flatMap((field) => record[field] ?? []).join(' '));
}

test('every gRPC method, account operation, query, SDK method and HTTP route has a case', async () => {
  assertCovers(METHOD_CASES, METHOD_PATHS);
  assertCovers(OPERATION_CASES, alternativesOf('AccountOperation', 'operation'));
  assertCovers(READ_CASES, alternativesOf('ReadAccountsRequest', 'query'));
  assertCovers(SCAN_CASES, alternativesOf('ScanAccountsRequest', 'query'));
  const accounts = red.accounts();
  const members = [...Object.keys(accounts), ...Object.getOwnPropertyNames(Object.getPrototypeOf(accounts))];
  const methods = members.filter((name) => name !== 'constructor' && typeof Reflect.get(accounts, name) === 'function');
  assertCovers(ACCOUNT_METHOD_CASES, methods);
  const paths = (await http.redToken.get('/openapi.json')).json.paths as Record<string, object>;
  const routes = Object.entries(paths).flatMap(([path, item]) => Object.keys(item).map((method) => `${method.toUpperCase()} ${path}`));
  assertCovers(ROUTE_CASES, routes);
});

// This precedes the other refusals, because an audit log lists only 20 kinds of refusal in an hour.
test('the audit logs have the changes of grants, and the refusals of the nodes and the gateway', async () => {
  await assert.rejects(red.accounts().transfer({ key: 'red/unused', ...SALE, from: 'blue:bank' }), FORBIDDEN);
  await assert.rejects(red.accounts().revoke({ key: 'red/unused', name: 'blue' }), FORBIDDEN);
  await assert.rejects(
    red
      .tail({ accounts: ['blue:alice'] })
      .pages()
      .next(),
    { code: 'FORBIDDEN' },
  );
  for (const path of ['/v1/accounts/red:alice', '/v1/state']) assert.equal((await http.blueToken.get(path)).status, 403);
  assert.equal((await http.blueToken.get('/v1/totals', { authorization: 'Bearer unknown' })).status, 401);
  const expected = [
    'set-grant operator admin red done',
    'set-grant operator admin blue done',
    'refused red scoped Submit',
    'revoke-grant red scoped blue forbidden',
    'refused red scoped Tail',
    'refused gateway blue scoped ReadAccounts',
    'refused blue scoped GET /v1/state',
    'refused GET /v1/totals',
  ];
  for (const record of expected) await until(`an audit log has '${record}'`, async () => (await auditRecords()).includes(record));
});

test('the SDK isolates tenants with scoped certificates', (context) =>
  runCases(context, { ...ACCOUNT_METHOD_CASES, ...CLIENT_CASES }, [
    [RED, red],
    [BLUE, blue],
  ]));

test('the nodes isolate a scoped certificate, and a scoped caller behind a proxy with the role admin', (context) =>
  runCases(context, METHOD_CASES, [
    [RED, grpcCaller('red')],
    [BLUE, grpcCaller('gateway', 'blue')],
  ]));

test('the gateway isolates tenants with a scoped certificate and a scoped token', (context) =>
  runCases(context, { ...ROUTE_CASES, ...OTHER_ROUTE_CASES }, [
    [RED, http.redCertificate],
    [BLUE, http.blueToken],
  ]));

test('afterwards, each tenant can still use the key, hold, account id and value date that the other tried to block', async () => {
  for (const [{ name, amount }, ledger] of [[RED, red] as const, [BLUE, blue] as const]) {
    const accounts = ledger.accounts();
    const [alice, opened] = [`${name}:alice`, `${name}:unused`];
    await accounts.open({ id: opened, asset: ASSET, max: amount });
    await accounts.hold({ key: `${name}/unused`, from: alice, to: opened, amount });
    await accounts.capture({ key: `${name}/capture`, hold: `${name}/hold`, effectiveAt: new Date('2019-01-01T00:00Z') });
    await accounts.reverse({ key: `${name}/refund`, of: `${name}/paid` });
    const { balance, heldDebits } = (await accounts.get(alice)) ?? assert.fail();
    assert.deepEqual({ balance, heldDebits }, { balance: amount, heldDebits: amount });
  }
});

test('a scoped certificate cannot act on behalf of another caller', async () => {
  for (const role of ['scoped', 'reader', 'admin'] as const)
    await assert.rejects(connect('red', { name: 'blue', role }), { code: 'FORBIDDEN', message: /cannot act on behalf of another/ });
});

test('a scoped caller gets only what the role of its proxy also allows', async () => {
  const behind = async (proxy: string) => (await connect(proxy, { name: 'red', role: 'scoped' })).accounts();
  const [viaReader, viaWriter] = [await behind('reader'), await behind('writer')];
  for (const accounts of [viaReader, viaWriter]) {
    assert.equal((await accounts.get('red:alice'))?.balance, RED.amount);
    await assert.rejects(accounts.get('blue:alice'), { code: 'FORBIDDEN' });
    await assert.rejects(accounts.transfer({ key: 'red/proxied', ...SALE, from: 'blue:bank' }), FORBIDDEN);
    await assert.rejects(accounts.transfer({ key: 'red/proxied', ...SALE, force: true }), FORBIDDEN);
    await assert.rejects(accounts.update({ key: 'red/proxied', id: 'red:shop', min: -1n }), FORBIDDEN);
  }
  await assert.rejects(viaReader.transfer({ key: 'red/proxied', ...SALE }), FORBIDDEN);
  await viaWriter.transfer({ key: 'red/proxied', ...SALE });
  const { caller, via } = (await viaReader.transaction('red/proxied')) ?? assert.fail();
  assert.deepEqual({ caller, via }, { caller: 'red', via: 'writer' });
});

test('a revocation applies on every node at once, and survives the loss of the leader', async () => {
  const caller = grpcCaller('red');
  const readOnEachNode = async (): Promise<string[]> => {
    const running = cluster.nodes().filter(({ id }) => cluster.isRunning(id));
    const read = (address: string) => caller.callAt(address, '/ledgerline.client.v1.Ledger/ReadAccounts', { get: { ids: ['red:alice'] } });
    return (await Promise.all(running.map(({ client }) => read(client)))).map(({ code }) => code);
  };
  const assertRevoked = async (nodes: number): Promise<void> => {
    assert.deepEqual(await readOnEachNode(), new Array(nodes).fill('FORBIDDEN'));
    for (const key of ['red/revoked', 'red/granted']) {
      await assert.rejects(red.accounts().transfer({ key, ...SALE }), { code: 'FORBIDDEN', message: /has no grant/ });
      assert.equal((await send(http.redToken, 'POST /v1/transfers', { key, body: SALE })).code, 'FORBIDDEN');
    }
    assert.equal((await send(http.redCertificate, 'GET /v1/accounts')).code, 'FORBIDDEN');
    await blue.accounts().transfer({ key: `blue/with-${nodes}-nodes`, from: 'blue:bank', to: 'blue:shop', amount: 1n });
  };
  await red.accounts().transfer({ key: 'red/granted', ...SALE });
  assert.deepEqual(await readOnEachNode(), ['OK', 'OK', 'OK']);
  await admin.accounts().revoke({ key: 'revoke-red', name: 'red' });
  await assertRevoked(3);
  await until('the revocation is audited', async () => (await auditRecords()).includes('revoke-grant operator admin red done'));
  await cluster.kill(await leaderOf(cluster));
  await ready(cluster);
  await assertRevoked(2);
  await admin.accounts().grant({ key: 'grant-red-again', ...grantOf(RED) });
  assert.equal((await red.accounts().transfer({ key: 'red/revoked', ...SALE })).duplicate, false);
});
