// Names in certificates and handshakes: which node a certificate identifies, the subjectAltName that `ledgerline certs`
// issues, and the server name (SNI) that is sent.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type AddressInfo, connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { createServer, type TLSSocket } from 'node:tls';
import type { TlsOptions } from '@ledgerline/client';
import { dialCredentials, loadTls, TlsIdentity } from '@ledgerline/client/internal';
import { identifies, peerCredentials } from '../../../../rpc/tls/node-name.ts';
import { Authority } from '../../../support/certificates.ts';
import { isConnected, receiverAt, senderTo } from '../../../support/peer-world.ts';
import { Pki } from '../../../support/pki.ts';
import { needs } from '../../../support/prerequisites.ts';
import { commandInProcess, until } from '../../../support/processes.ts';
import { tlsNode } from '../../../support/tls-node.ts';

const dns = (value: string) => ({ type: 'dns', value }) as const;

/** Starts two nodes with these files, and checks that n1 connects to n2. */
async function checkConnection(t: TestContext, files: { readonly n1: TlsOptions; readonly n2: TlsOptions }): Promise<void> {
  const n1 = await tlsNode(t, files.n1);
  const n2 = await tlsNode(t, files.n2, { id: 'n2' });
  const receiver = await receiverAt(t, { credentials: n2.tls.peerPort });
  const sender = senderTo(t, receiver.server.port, { credentials: n1.tls.dial });
  await until('the lanes are open', () => isConnected(sender));
  assert.deepEqual(new Set(receiver.accepted), new Set(['n1']));
}

test('the CN or a DNS name identifies a node, alone or as the first label of a host name', async (t) => {
  const authority = await Authority.make(t);
  const cases = [
    ['n1.example.com', [{ type: 'ip', value: '10.0.0.1' }], true],
    ['db7.example.com', [dns('db7.example.com'), dns('n1')], true],
    ['db7', [dns('N1.Example.com')], true],
    ['n10.example.com', [dns('db.n1.example.com')], false],
    ['*.example.com', [dns('*.example.com')], false],
    [
      'db7',
      [
        { type: 'email', value: 'n1.ops@example.com' },
        { type: 'url', value: 'n1' },
      ],
      false,
    ],
  ] as const;
  for (const [cn, names, expected] of cases) {
    const { certificate } = await authority.issue(`/O=ledgerline-node/CN=${cn}`, 1, names);
    const parsed = new X509Certificate(await readFile(certificate)).toLegacyObject();
    assert.equal(identifies(parsed, 'n1'), expected, `${cn} ${parsed.subjectaltname}`);
  }
});

test('nodes whose certificates have host names start and connect', async (t) => {
  const authority = await Authority.make(t);
  await checkConnection(t, {
    n1: await authority.issue('/O=ledgerline-node/CN=n1.example.com'),
    n2: await authority.issue('/O=ledgerline-node/CN=db7.example.com', 1, [dns('n2')]),
  });
});

test('nodes connect with certificates that openssl signed without extensions', { skip: needs('OpenSSL') }, async (t) => {
  const pki = await Pki.make(t);
  pki.issue('root');
  for (const [serial, name] of ['n1', 'n2'].entries()) {
    pki.issue(name, { by: 'root', role: 'node' });
    pki.openssl(`x509 -req -in request -CA root.crt -CAkey root.key -set_serial ${serial + 1} -days 1 -out ${name}.crt`);
  }
  await checkConnection(t, { n1: pki.files('n1', { ca: ['root'] }), n2: pki.files('n2', { ca: ['root'] }) });
});

test('clients and nodes send the dialled host name as the server name, and no IP address', async (t) => {
  const files = await (await Authority.make(t)).issue('/O=ledgerline-node/CN=n1');
  const server = createServer(await loadTls(files)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const identity = await TlsIdentity.open(files);
  t.after(() => {
    server.close();
    identity.close();
  });
  for (const credentials of [dialCredentials(identity), peerCredentials(identity)]) {
    const sent: unknown[] = [];
    for (const path of ['ledger.example.com:7401', 'ledger.example.com.:7401', '127.0.0.1:7401', '[::1]:7401']) {
      const accepted = once(server, 'secureConnection') as Promise<[TLSSocket]>;
      const connector = credentials._createSecureConnector({ path }, { 'grpc.ssl_target_name_override': 'n1' });
      const { socket } = await connector.connect(connect((server.address() as AddressInfo).port, '127.0.0.1'));
      const [far] = await accepted;
      sent.push('servername' in far && far.servername);
      for (const end of [far, socket]) end.destroy();
    }
    assert.deepEqual(sent, ['ledger.example.com', 'ledger.example.com', false, false]);
  }
});

test('certs issues a subjectAltName that openssl verifies, and renew keeps it', { skip: needs('OpenSSL') }, async (t) => {
  const pki = await Pki.make(t);
  const certs = (line: string) => commandInProcess(['certs', ...line.split(' '), '--dir', pki.at('.')], {});
  const verifies = (name: string, ...options: string[]) =>
    pki.verifies({ ca: pki.at('ca.crt'), certificate: pki.at(`${name}.crt`), key: '' }, options);
  assert.equal((await certs('init n1 n2 --san ledger.example.com --san n1=10.0.0.1 --san n1=::1')).code, 0);
  assert.equal((await certs('renew n1')).code, 0);
  for (const host of ['n1', 'ledger.example.com']) assert.ok(verifies('n1', '-verify_hostname', host), host);
  for (const address of ['10.0.0.1', '::1'])
    assert.deepEqual(
      ['n1', 'n2'].map((name) => verifies(name, '-verify_ip', address)),
      [true, false],
    );
  for (const san of ['n1.example.com', 'n2=n1.example.com', 'n3=db3', 'db:7401'])
    assert.equal((await certs(`renew n1 n2 --san ${san}`)).code, 2, san);
});

test('the CRL of certs revoke has a key identifier and a rising number, and openssl applies it', { skip: needs('OpenSSL') }, async (t) => {
  const pki = await Pki.make(t);
  for (const line of ['init n1 n2 n3', 'revoke n1', 'revoke n2'])
    await commandInProcess(['certs', ...line.split(' '), '--dir', pki.at('.')], {});
  assert.match(pki.openssl('crl -in crl.pem -noout -text').toString(), /Authority Key Identifier.*CRL Number: *\s+3\n/s);
  const options = ['-CRLfile', pki.at('crl.pem'), '-crl_check'];
  const verdicts = ['n1', 'n2', 'n3'].map((name) =>
    pki.verifies({ ca: pki.at('ca.crt'), certificate: pki.at(`${name}.crt`), key: '' }, options),
  );
  assert.deepEqual(verdicts, [false, false, true]);
});
