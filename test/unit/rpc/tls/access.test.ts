// Every call of both ports with every kind of certificate, over real TLS: which callers are authorized, and which
// errors the others get.
import assert from 'node:assert/strict';
import { readFile, rename } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { createSecureContext } from 'node:tls';
import { ChannelCredentials, Client, type ServiceError, status as Status } from '@grpc/grpc-js';
import { Ledgerline, LedgerlineError, type TlsOptions } from '@ledgerline/client';
import { ANY_NODE, CODE_TRAILER, dialCredentials, ledgerService, TlsIdentity } from '@ledgerline/client/internal';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../../rpc/clients/client-server.ts';
import { reflectionService } from '../../../../rpc/clients/reflection.ts';
import type { RpcEvent } from '../../../../rpc/events.ts';
import { healthService } from '../../../../rpc/health/health.ts';
import { queryHealth } from '../../../../rpc/health/health-client.ts';
import { PeerServer } from '../../../../rpc/peers/peer-server.ts';
import { peerService } from '../../../../rpc/peers/peer-service.ts';
import { ROLES, type Role } from '../../../../rpc/roles.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../../support/certificates.ts';
import { FakeNode } from '../../../support/fake-node.ts';
import { Cleanups } from '../../../support/processes.ts';
import { sized } from '../../../support/property-runs.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

/** The minimum role for each call. A call that is missing here fails the test. */
const LEAST: Readonly<Record<string, Role>> = {
  '/ledgerline.client.v1.Ledger/Submit': 'writer',
  '/ledgerline.client.v1.Ledger/SubmitOne': 'writer',
  '/ledgerline.client.v1.Ledger/Tail': 'reader',
  '/ledgerline.client.v1.Ledger/Lookup': 'reader',
  '/ledgerline.client.v1.Ledger/Resolve': 'writer',
  '/ledgerline.client.v1.Ledger/CommittedOffset': 'reader',
  '/ledgerline.client.v1.Ledger/Describe': 'reader',
  '/ledgerline.client.v1.Ledger/Activity': 'reader',
  '/ledgerline.client.v1.Ledger/DigestAt': 'reader',
  '/ledgerline.client.v1.Ledger/ReadState': 'reader',
  '/ledgerline.client.v1.Ledger/ReadAccounts': 'reader',
  '/ledgerline.client.v1.Ledger/Reads': 'reader',
  '/ledgerline.client.v1.Ledger/ScanAccounts': 'reader',
  '/ledgerline.client.v1.Ledger/TakeSnapshot': 'admin',
  '/ledgerline.client.v1.Ledger/TransferLeadership': 'admin',
  '/ledgerline.client.v1.Ledger/ChangeMembers': 'admin',
  '/ledgerline.client.v1.Ledger/FinalizeUpgrade': 'admin',
  '/ledgerline.client.v1.Ledger/Replay': 'admin',
  '/ledgerline.client.v1.Ledger/ListSnapshots': 'reader',
  '/ledgerline.client.v1.Ledger/VerifySnapshots': 'reader',
  '/ledgerline.client.v1.Ledger/FetchSnapshot': 'reader',
  '/ledgerline.client.v1.Ledger/ReadEntries': 'reader',
  '/grpc.health.v1.Health/Check': 'reader',
  '/grpc.health.v1.Health/Watch': 'reader',
  '/grpc.health.v1.Health/List': 'reader',
  '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo': 'reader',
  '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo': 'reader',
  '/ledgerline.peer.v1.Peer/Introduce': 'node',
  '/ledgerline.peer.v1.Peer/Ask': 'node',
};

const cleanups = new Cleanups();
const events: RpcEvent[] = [];
let authority: Authority;
let own: TlsIdentity;
let clients: ClientServer;
let peers: PeerServer;

before(async () => {
  authority = await Authority.make(cleanups);
  own = await TlsIdentity.open(await authority.issue('/O=ledgerline-node/CN=n1'));
  const log = (event: RpcEvent): void => void events.push(event);
  const common = { address: '127.0.0.1:0', log, waitingFor: () => 'n2' };
  const loadReflector = () => import('../../../../rpc/reflection/reflector.ts');
  clients = await ClientServer.listen({ ...common, loadReflector, credentials: tlsServerCredentials(own, accessBy(CLIENT_ROLES, log)) });
  cleanups.after(() => clients.close());
  clients.serve(new FakeNode());
  peers = await PeerServer.listen({
    ...common,
    credentials: tlsServerCredentials(own, accessBy(new Map(), log)),
    introduce: () => ({ kind: 'refused', refusal: { code: 'FORMING', detail: 'not in this test' } }),
  });
  cleanups.after(() => peers.close());
});
after(() => cleanups.run());

/** Every call needs a TLS handshake, so the quick size has only one call for each role that is required. */
const CALLS = Object.entries(LEAST).filter(([, least], at) => sized({ quick: Object.values(LEAST).lastIndexOf(least) === at, full: true }));

/** The first response to a call with an empty message: a refusal, or anything else. */
async function refusalOf(path: string, credentials: ChannelCredentials): Promise<string | undefined> {
  const port = path.includes('.peer.') ? peers.port : clients.port;
  const client = new Client(`127.0.0.1:${port}`, credentials, { 'grpc.ssl_target_name_override': ANY_NODE });
  const raw = (bytes: Buffer): Buffer => bytes;
  try {
    return await new Promise((resolve, reject) => {
      const call = client.makeBidiStreamRequest(path, raw, raw);
      call.on('data', () => resolve(undefined));
      call.on('end', () => resolve(undefined));
      call.on('error', ({ code, details, metadata }: ServiceError) => {
        if (code === Status.UNAVAILABLE) reject(new Error(`${path}: ${details}`));
        if (code !== Status.PERMISSION_DENIED) resolve(undefined);
        else resolve(`${metadata.get(CODE_TRAILER)[0]}: ${details}`);
      });
      call.write(Buffer.alloc(0));
      call.end();
    });
  } finally {
    client.close();
  }
}

async function withCertificate(subject: string, options: { from?: Authority; days?: number } = {}): Promise<ChannelCredentials> {
  const { certificate, key } = await (options.from ?? authority).issue(subject, options.days);
  return dialCredentials(await TlsIdentity.open({ ca: authority.ca, certificate, key }));
}

test('the table has every call of both protocols', () => {
  const paths = [ledgerService, healthService, reflectionService, peerService].flatMap((service) =>
    Object.values(service).map(({ path }) => path),
  );
  assert.deepEqual(Object.keys(LEAST).sort(), paths.sort());
});

test('each call is allowed for its role and higher roles', async () => {
  for (const role of ROLES.filter((one) => one !== 'scoped')) {
    const credentials = await withCertificate(`/O=Bank/O=ledgerline-${role}/CN=bob`);
    for (const [path, least] of CALLS) {
      const refusal = await refusalOf(path, credentials);
      if (ROLES.indexOf(role) >= ROLES.indexOf(least)) assert.equal(refusal, undefined, `${role} ${path}`);
      else {
        const name = path.split('/').at(-1);
        const expected = `FORBIDDEN: ${name} needs a certificate with O=ledgerline-${least}; the certificate of 'bob' has O=ledgerline-${role}`;
        assert.equal(refusal, expected);
      }
    }
  }
});

test('a caller without a valid certificate is rejected on every call, with the reason', async () => {
  const other = await Authority.make(cleanups);
  const ca = await readFile(authority.ca);
  const none = ChannelCredentials.createFromSecureContext(createSecureContext({ ca }), { checkServerIdentity: () => undefined });
  const strangers: readonly (readonly [ChannelCredentials, RegExp])[] = [
    [none, /^FORBIDDEN: this node requires a client certificate, and none was presented$/],
    [await withCertificate('/O=ledgerline-node/CN=eve', { from: other }), /'eve' is from a CA that this node does not trust/],
    [await withCertificate('/O=ledgerline-node/CN=old', { days: -1 }), /'old' expired at /],
    [await withCertificate('/O=Bank/CN=bob'), /'bob' has no role: its subject lacks O=ledgerline-reader/],
  ];
  for (const [credentials, expected] of strangers) {
    events.length = 0;
    for (const [path] of CALLS) assert.match((await refusalOf(path, credentials)) ?? 'let in', expected, path);
    assert.equal(events.filter((event) => event.kind === 'client-refused' && event.code === 'FORBIDDEN').length, CALLS.length);
  }
});

test('the client fails immediately with FORBIDDEN for a call that its role does not allow, and nothing is written', async () => {
  const url = `ledgerline://127.0.0.1:${clients.port}`;
  const codeOf = (call: Promise<unknown>): Promise<unknown> =>
    call.then(
      () => 'done',
      (error: unknown) => (LedgerlineError.is(error) ? [error.code, error.outcome, error.retryable] : error),
    );
  const connect = (tls: TlsOptions | undefined, deadlineMs = 60_000) => Ledgerline.connect(url, { tls, deadlineMs });
  await using reader = await connect(await authority.issue('/O=ledgerline-reader/CN=bob'));
  assert.equal(await codeOf(reader.committedOffset()), 'done');
  const forbidden = ['FORBIDDEN', 'none', true];
  assert.deepEqual(await codeOf(reader.submit({ type: 'a', data: 'x' })), forbidden);
  assert.deepEqual(await codeOf(reader.resolve({ named: 'k', partition: 1 })), forbidden);
  assert.deepEqual(await codeOf(reader.changeMembers({ kind: 'remove', id: 'n1' })), forbidden);
  assert.deepEqual(await codeOf(connect(await authority.issue('/CN=bob'))), forbidden);
  await using admin = await connect(await authority.issue('/O=ledgerline-admin/CN=operator'));
  events.length = 0;
  await admin.snapshots().take();
  await assert.rejects(reader.snapshots().take(), { code: 'FORBIDDEN' });
  const named = events.map((event) => ('who' in event ? [event.kind, event.who, event.role] : event));
  assert.deepEqual(named, [
    ['client-acted', 'operator', 'admin'],
    ['client-refused', 'bob', 'reader'],
  ]);
  await using writer = await connect(await authority.issue('/O=ledgerline-writer/CN=payments'));
  assert.equal(await codeOf(writer.submit({ type: 'a', data: 'x' })), 'done');
});

test('replaced files apply to the next connection on both sides, and a partial replacement is ignored', async (t) => {
  const [old, next] = [await authority.issue('/O=ledgerline-node/CN=n1'), await authority.issue('/O=ledgerline-node/CN=n1-next')];
  const failures: string[] = [];
  const renewed: string[] = [];
  const events = { renewed: () => renewed.push('renewed'), failed: (message: string) => failures.push(message), reloadIntervalMs: 5 };
  const identity = await TlsIdentity.open(old, events);
  const server = await ClientServer.listen({
    address: '127.0.0.1:0',
    log: () => undefined,
    waitingFor: () => '',
    credentials: tlsServerCredentials(
      identity,
      accessBy(CLIENT_ROLES, () => undefined),
    ),
  });
  server.serve(new FakeNode());
  t.after(async () => {
    identity.close();
    await server.close();
  });
  const names: string[] = [];
  const ask = (): Promise<unknown> => {
    const credentials = dialCredentials(identity, (certificate) => void names.push(String(certificate.subject.CN)));
    return queryHealth({ address: `127.0.0.1:${server.port}`, check: 'liveness', timeoutMs: 60_000, credentials });
  };
  assert.deepEqual(await ask(), { kind: 'serving' });
  await rename(next.certificate, old.certificate);
  await until(() => failures.length > 0);
  assert.deepEqual(await ask(), { kind: 'serving' });
  await rename(next.key, old.key);
  await until(() => renewed.length > 0);
  assert.deepEqual(await ask(), { kind: 'serving' });
  assert.deepEqual([names, failures.length, renewed.length], [['n1', 'n1', 'n1-next'], 1, 1]);
});

test('a client trusts only a node certificate from its own CA', async (t) => {
  useSteadyTime(t);
  const url = `ledgerline://127.0.0.1:${clients.port}`;
  const tls = await authority.issue('/O=ledgerline-reader/CN=bob');
  const { ca } = await Authority.make(cleanups);
  const refused = { code: 'UNREACHABLE', message: /no node responded within 500 ms: .*certificate/ };
  await assert.rejects(Ledgerline.connect(url, { tls: { ...tls, ca }, deadlineMs: 500 }), refused);
  await assert.rejects(Ledgerline.connect(url, { deadlineMs: 500 }), { code: 'UNREACHABLE' });
  const { certificate } = await authority.issue('/CN=other');
  await assert.rejects(Ledgerline.connect(url, { tls: { ...tls, certificate } }), { code: 'INVALID', message: /cannot be used together/ });
  await assert.rejects(Ledgerline.connect(url, { tls: { ...tls, ca: tls.key } }), {
    code: 'INVALID',
    message: /no line BEGIN CERTIFICATE/,
  });
});
