// Certificates and CAs are replaced while nodes and clients run: in the wrong order, with truncated files, or too late.
import assert from 'node:assert/strict';
import { appendFile, copyFile, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { Ledgerline, LedgerlineError, type TlsOptions } from '@ledgerline/client';
import { loadTls, TlsIdentity } from '@ledgerline/client/internal';
import { certificateChecker, certificateProblem } from '../../../../cmd/server/certificate-watch.ts';
import type { LogEvent } from '../../../../cmd/server/log-lines.ts';
import { openTls } from '../../../../cmd/server/serve-tls.ts';
import type { ServerConfig } from '../../../../cmd/server/server-config.ts';
import { ensureCertificates } from '../../../../cmd/shared/authority.ts';
import { freePorts } from '../../../../cmd/testkit/dev-cluster.ts';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../../rpc/clients/client-server.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { certificateFault } from '../../../../rpc/tls/certificate-fault.ts';
import { ownFault } from '../../../../rpc/tls/own-handshake.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../../support/certificates.ts';
import { FakeNode } from '../../../support/fake-node.ts';
import { Cleanups, temporaryDirectory } from '../../../support/processes.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

const cleanups = new Cleanups();
let authority: Authority;
let other: Authority;

before(async () => {
  [authority, other] = await Promise.all([Authority.make(cleanups), Authority.make(cleanups)]);
});
after(() => cleanups.run());

/** The files of a node, with its own replaceable `ca`. */
async function filesOf(subject: string, options: { from?: Authority; days?: number; trusts?: Authority } = {}): Promise<TlsOptions> {
  const { certificate, key } = await (options.from ?? authority).issue(subject, options.days);
  const ca = `${certificate}.ca`;
  await copyFile((options.trusts ?? authority).ca, ca);
  return { ca, certificate, key };
}

/** Replaces a file atomically, as `ledgerline certs` does. */
async function replace(file: string, by: string): Promise<void> {
  await copyFile(by, `${file}.new`);
  await rename(`${file}.new`, file);
}

async function nodeAt(t: TestContext, port: number, files: TlsOptions): Promise<ClientServer> {
  const identity = await TlsIdentity.open(files, { reloadIntervalMs: 5 });
  const access = accessBy(CLIENT_ROLES, () => undefined);
  const credentials = tlsServerCredentials(identity, access);
  const server = await ClientServer.listen({ address: `127.0.0.1:${port}`, log: () => undefined, waitingFor: () => '', credentials });
  server.serve(new FakeNode());
  t.after(async () => {
    identity.close();
    await server.close();
  });
  return server;
}

// A certificate is checked when its connection opens, so a rejected client must not keep that connection.
test('a running client that is rejected learns the reason, and is accepted once its files are corrected', async (t) => {
  useSteadyTime(t);
  const [port = 0] = await freePorts(1);
  const first = await nodeAt(t, port, await filesOf('/O=ledgerline-node/CN=n1'));
  const tls = await authority.issue('/O=ledgerline-writer/CN=payments');
  await using ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${first.port}`, { tls, deadlineMs: 60_000 });
  const read = ledger.tail()[Symbol.asyncIterator]().next();
  await first.close();
  await assert.rejects(ledger.submit({ type: 'a', data: 'x' }, { deadlineMs: 100 }), { code: 'UNREACHABLE' });
  const files = await filesOf('/O=ledgerline-node/CN=n1', { trusts: other });
  await nodeAt(t, first.port, files);
  // The node is unreachable until the client has reconnected.
  let refusal = new LedgerlineError('UNREACHABLE', '');
  for (let tries = 0; refusal.code === 'UNREACHABLE' && tries < 60; tries++) {
    refusal = await ledger.submit({ type: 'a', data: 'x' }, { deadlineMs: 1_000 }).then(
      () => assert.fail('let in'),
      (error: LedgerlineError) => error,
    );
  }
  assert.deepEqual([refusal.code, refusal.outcome], ['FORBIDDEN', 'none']);
  assert.match(refusal.message, /'payments' is from a CA that this node does not trust/);
  await replace(files.ca, authority.ca);
  assert.equal((await ledger.submit({ type: 'a', data: 'x' }, { deadlineMs: 60_000 })).offset, 1);
  // A view whose tail failed permanently would record that in its database, and stop updating.
  assert.equal((await read).value?.offset, 1);
});

test('a running client reloads its certificate, key and CA', async (t) => {
  const { open } = TlsIdentity;
  t.mock.method(TlsIdentity, 'open', (files: TlsOptions) => open(files, { reloadIntervalMs: 50 }));
  const [port = 0] = await freePorts(1);
  const first = await nodeAt(t, port, await filesOf('/O=ledgerline-node/CN=n1'));
  const tls = await filesOf('/O=ledgerline-writer/CN=payments');
  await using ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${port}`, { tls, deadlineMs: 60_000 });
  const read = ledger.tail()[Symbol.asyncIterator]().next();
  await first.close();
  await nodeAt(t, port, await filesOf('/O=ledgerline-node/CN=n1', { from: other, trusts: other }));
  await assert.rejects(ledger.committedOffset({ deadlineMs: 300 }), { retryable: true });
  const renewed = await other.issue('/O=ledgerline-writer/CN=payments');
  for (const name of ['key', 'certificate', 'ca'] as const) await replace(tls[name], renewed[name]);
  assert.equal((await ledger.submit({ type: 'a', data: 'x' }, { deadlineMs: 60_000 })).offset, 1);
  assert.equal((await read).value?.offset, 1);
});

test('`connect` with a wrong CA is not retryable, unless a node that is down may be trusted', async (t) => {
  useSteadyTime(t);
  const { port } = await nodeAt(t, 0, await filesOf('/O=ledgerline-node/CN=n1'));
  const [down] = await freePorts(1);
  const options = { tls: await filesOf('/O=ledgerline-writer/CN=payments', { trusts: other }), deadlineMs: 1_000 };
  const url = `ledgerline://127.0.0.1:${port}`;
  await Promise.all([
    assert.rejects(Ledgerline.connect(url, options), { code: 'UNREACHABLE', retryable: false, hint: /tls\.ca/ }),
    assert.rejects(Ledgerline.connect(`${url},127.0.0.1:${down}`, options), { code: 'UNREACHABLE', retryable: true }),
  ]);
});

test('a submit continues when another call of the same client is rejected', async (t) => {
  const server = await nodeAt(t, 0, await filesOf('/O=ledgerline-node/CN=n1'));
  const tls = await authority.issue('/O=ledgerline-writer/CN=payments');
  await using ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${server.port}`, { tls, deadlineMs: 60_000 });
  await ledger.submit({ type: 'a', data: 'x' });
  const calls = [
    ledger.submit({ type: 'a', data: 'x' }).then(({ offset }) => offset),
    ledger.changeMembers({ kind: 'remove', id: 'n1' }).catch(({ code }) => code),
    ledger.committedOffset().then(() => 'read'),
  ];
  assert.deepEqual(await Promise.all(calls), [2, 'FORBIDDEN', 'read']);
  assert.equal((await ledger.submit({ type: 'a', data: 'x' })).offset, 3);
});

test('a file with a truncated certificate is rejected, because OpenSSL would trust only the certificates before it', async () => {
  const { ca, certificate, key } = await filesOf('/O=ledgerline-node/CN=n1');
  const second = await readFile(other.ca, 'utf8');
  await appendFile(ca, second.slice(0, second.length / 2));
  await assert.rejects(loadTls({ ca, certificate, key }), {
    code: 'INVALID',
    message: /\.ca has a certificate that is corrupt or truncated/,
  });
  const encrypted = '-----BEGIN ENCRYPTED PRIVATE KEY-----';
  await assert.rejects(loadTls({ ca: authority.ca, certificate, key: encrypted }), { code: 'INVALID', message: /needs a passphrase/ });
  await replace(ca, authority.ca);
  await appendFile(ca, second);
  await loadTls({ ca, certificate, key });
});

test('a node detects problems in its own files for which peers would reject it', async () => {
  const faultOf = async (...options: Parameters<typeof filesOf>) => ownFault(await loadTls(await filesOf(...options)));
  const subject = '/O=ledgerline-node/CN=n1';
  assert.equal(await faultOf(subject), undefined);
  assert.match((await faultOf(subject, { days: -1 })) ?? '', /^the certificate expired at /);
  assert.match((await faultOf(subject, { trusts: other })) ?? '', /^the certificate is from a CA that this node does not trust/);
});

/** Opens the TLS files of a node, and records its log events. */
async function opened(t: TestContext, tls: TlsOptions): Promise<{ readonly logged: string[]; readonly files: TlsOptions }> {
  const logged: string[] = [];
  const log = (event: LogEvent, fields = {}) => void logged.push([event, ...Object.values(fields)].join(' '));
  const config = { tls, node: { id: 'n1' }, listen: { client: '127.0.0.1:1', peer: '127.0.0.1:2' } } as unknown as ServerConfig;
  const node = await openTls(config, log, () => undefined, { reloadIntervalMs: 5 });
  t.after(() => node.close());
  return { logged, files: tls };
}

test('a certificate whose CA has expired is not itself reported as expired', () => {
  const socket = { authorized: false, authorizationError: 'CERT_HAS_EXPIRED' as unknown as Error };
  const faultAt = (end: number) => certificateFault(socket, { valid_to: new Date(end).toUTCString() }, 'client');
  assert.equal(faultAt(Date.now() + 60_000), 'is from a CA that has expired');
  assert.match(faultAt(Date.now() - 60_000) ?? '', /^expired at /);
});

test('a node does not load files that peers would reject, unless they already reject its current ones', async (t) => {
  const { logged, files } = await opened(t, await filesOf('/O=ledgerline-node/CN=n1'));
  const untilLogged = (lines: readonly string[], pattern: RegExp) => until(() => lines.some((line) => pattern.test(line)), String(pattern));
  const take = async ({ key, certificate }: TlsOptions, by: TlsOptions) => {
    await replace(key, by.key);
    await replace(certificate, by.certificate);
  };
  await take(files, await filesOf('/O=ledgerline-node/CN=n2'));
  await untilLogged(logged, /^certificates-refused the certificate belongs to 'n2', and this is n1$/);
  const untrusted = await filesOf('/O=ledgerline-node/CN=n1', { from: other });
  await take(files, untrusted);
  await untilLogged(logged, /^certificates-refused the certificate is from a CA that this node does not trust/);
  assert.ok(!logged.join().includes('certificates-renewed'));
  await appendFile(files.ca, await readFile(other.ca));
  await untilLogged(logged, /^certificates-renewed/);

  const late = await opened(t, await filesOf('/O=ledgerline-node/CN=n1', { days: -1 }));
  await untilLogged(late.logged, /^certificate-invalid the certificate expired at/);
  await take(late.files, untrusted);
  await untilLogged(late.logged, /^certificates-renewed/);
});

test('a node that starts while its files are being replaced waits for the second one', async (t) => {
  const files = await filesOf('/O=ledgerline-node/CN=n1');
  const next = await filesOf('/O=ledgerline-node/CN=n1');
  await replace(files.key, next.key);
  const opening = opened(t, files);
  await replace(files.certificate, next.certificate);
  assert.deepEqual((await opening).logged, []);
});

test('an expiry warning is logged when a fifth of the validity period and less than 30 days remain', async () => {
  const eventsIn = async (days: number, left: readonly number[]) => {
    const directory = await temporaryDirectory(cleanups);
    await ensureCertificates(directory, { nodes: ['n1'], days });
    const [ca = '', certificate = '', key = ''] = ['ca.crt', 'n1.crt', 'n1.key'].map((name) => join(directory, name));
    const options = await loadTls({ ca, certificate, key });
    return Promise.all(left.map(async (one) => (await certificateProblem(options, Date.now() + (days - one) * 86_400_000))?.[0]));
  };
  assert.deepEqual(await eventsIn(10, [3, 1]), [undefined, 'certificate-ends']);
  assert.deepEqual(await eventsIn(3_000, [40, 20]), [undefined, 'certificate-ends']);
});

test('an expired certificate is logged immediately, and not on every check', async () => {
  const [good, ended] = await Promise.all([1, -1].map(async (days) => loadTls(await filesOf('/O=ledgerline-node/CN=n1', { days }))));
  assert.ok(good !== undefined && ended !== undefined);
  const identity = { options: good };
  const logged: string[] = [];
  const look = certificateChecker(identity, (event) => void logged.push(event));
  for (const options of [good, good, ended, ended]) {
    identity.options = options;
    await look();
    logged.push('-');
  }
  assert.deepEqual(logged, ['-', '-', 'certificate-invalid', '-', '-']);
});
