// Certificate chains and CRLs made by openssl. `openssl verify` is the oracle for what the client port, the peer port,
// the peer dialler and the SDK accept.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { after, before, type TestContext, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { Ledgerline, type TlsOptions } from '@ledgerline/client';
import { CERTIFICATE_IDS, dialCredentials, loadTls, TlsIdentity } from '@ledgerline/client/internal';
import { frameLength, preambleOf } from '../../../../rpc/peers/pipe-format.ts';
import { encodeIds } from '../../../../rpc/tls/crl.ts';
import { receiverAt, startFrame } from '../../../support/peer-world.ts';
import { type KEY_TYPES, Pki, stamp } from '../../../support/pki.ts';
import { needs } from '../../../support/prerequisites.ts';
import { Cleanups, until } from '../../../support/processes.ts';
import { pay, type TlsNode, tlsNode } from '../../../support/tls-node.ts';

const skip = needs('OpenSSL');
const cleanups = new Cleanups();
let pki: Pki;
let revoked: string;
/** A node for each certificate file, to be dialled. */
const servers = new Map<string, TlsNode>();

// root ─┬─ policy ── issuing ── good, stolen, old, n2
//       └─ sibling, lost (revoked), lapsed (expired), web (serverAuth only), each with one certificate
before(async () => {
  if (skip) return;
  pki = await Pki.make(cleanups);
  pki.issue('root');
  for (const name of ['policy', 'sibling', 'lost']) pki.issue(name, { by: 'root' });
  pki.issue('lapsed', { by: 'root', days: -1 });
  pki.issue('web', { by: 'root', extensions: 'extendedKeyUsage=serverAuth' });
  pki.issue('issuing', { by: 'policy' });
  const node = { role: 'node', cn: 'n1' };
  for (const name of ['good', 'stolen']) pki.issue(name, { by: 'issuing', ...node });
  pki.issue('old', { by: 'issuing', days: -1, ...node });
  for (const by of ['sibling', 'lost', 'lapsed', 'web']) pki.issue(`of-${by}`, { by, ...node });
  pki.issue('n2', { by: 'issuing', role: 'node' });
  pki.revoke('stolen', { by: 'issuing' });
  pki.revoke('lost', { by: 'root' });
  revoked = pki.write('all.crl', ['root', 'policy', 'issuing', 'sibling', 'lost', 'lapsed', 'web'].map((name) => pki.crl(name)).join(''));
});
after(() => cleanups.run());

const FULL = ['issuing', 'policy'];

/** The contents of `ca`. `isPartial`: it has no root. */
const LAYOUTS = [
  { ca: ['root'], isPartial: false },
  { ca: ['root', 'policy', 'issuing'], isPartial: false },
  { ca: ['policy', 'root'], isPartial: false },
  { ca: ['policy'], isPartial: true },
  { ca: ['issuing', 'lapsed', 'web'], isPartial: true },
];

/** The contents of the certificate file. */
const PRESENTED: readonly (readonly [name: string, ...chain: string[]])[] = [
  ['good'],
  ['good', 'issuing'],
  ['good', ...FULL],
  ['good', 'root', 'sibling', 'policy', 'issuing'],
  ['stolen'],
  ['stolen', ...FULL],
  ['old', ...FULL],
  ['of-sibling', 'sibling'],
  ['of-lost', 'lost'],
  ['of-lapsed', 'lapsed'],
  ['of-web', 'web'],
];

/** Whether the peer port answers the hello of node n1 with these files. */
async function opensPipe(port: number, files: TlsOptions): Promise<boolean> {
  const socket = connectTls({ ...(await loadTls(files)), host: '127.0.0.1', port, rejectUnauthorized: false });
  const hello = startFrame();
  socket.write(Buffer.concat([preambleOf('control'), frameLength(hello.length), hello]));
  for await (const _ of socket) return true;
  return false;
}

/** Whether these credentials complete a handshake with the node n1 at this port. */
async function dials(credentials: ChannelCredentials, port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  const connector = credentials._createSecureConnector({ path: `127.0.0.1:${port}` }, { 'grpc.ssl_target_name_override': 'n1' });
  try {
    (await connector.connect(socket)).socket.destroy();
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

for (const { ca, isPartial } of LAYOUTS) {
  test(`with ${ca.join(', ')} in ca, both ports, the peer dialler and the SDK agree with openssl verify`, { skip }, async (t) => {
    const node = await tlsNode(t, { ...pki.files('n2', { ca, chain: FULL }), revoked }, { id: 'n2' });
    const peerPort = (await receiverAt(t, { credentials: node.tls.peerPort })).server.port;
    const client = await TlsIdentity.open(pki.files('good', { ca }));
    t.after(() => client.close());
    const partial = isPartial ? ['-partial_chain'] : [];
    // OpenSSL cannot verify the CRL that covers an intermediate trust anchor.
    const crls = ['-CRLfile', revoked, isPartial ? '-crl_check' : '-crl_check_all'];
    const verdicts = new Set<boolean>();
    for (const [name, ...chain] of PRESENTED) {
      const files = pki.files(name, { ca: ['root'], chain });
      const oracle = (...options: string[]) => pki.verifies({ ...files, ca: pki.bundle(ca) }, [...partial, ...options]);
      const [asClient, asServer] = ['sslclient', 'sslserver'].map((purpose) => oracle('-purpose', purpose, ...crls));
      const other = servers.get(files.certificate) ?? (await tlsNode(cleanups, files));
      servers.set(files.certificate, other);
      const seen = {
        clientPort: (await pay(node.url, files)).split(':')[0],
        peerPort: await opensPipe(peerPort, files),
        dialler: await dials(node.tls.dial, other.port),
        sdk: await dials(dialCredentials(client), other.port),
      };
      const expected = {
        clientPort: asClient ? 'paid' : 'FORBIDDEN',
        peerPort: asClient,
        dialler: asServer,
        sdk: oracle('-purpose', 'sslserver'),
      };
      assert.deepEqual(seen, expected, [name, ...chain].join(', '));
      verdicts.add(seen.peerPort);
    }
    assert.equal(verdicts.size, 2, 'the oracle accepts some chains and refuses others');
  });
}

const ALGORITHMS: readonly (readonly [key: keyof typeof KEY_TYPES, signing: string])[] = [
  ['p384', '-md sha384'],
  ['p521', '-md sha512'],
  ['rsa', '-md sha512'],
  ['rsa', '-md sha384 -sigopt rsa_padding_mode:pss'],
  ['rsa-pss', '-md sha256'],
  ['ed25519', ''],
  ['ed448', ''],
];

for (const [key, signing] of ALGORITHMS) {
  test(`an intermediate with a key of type ${key} ${signing} revokes what openssl verify finds revoked`, { skip }, async (t) => {
    pki.issue('typed', { by: 'root', key, signing });
    // Node.js 20 cannot sign a handshake with Ed448.
    pki.issue('kept', { by: 'typed', role: 'node', cn: 'n1', ...(key === 'ed448' ? {} : { keyOf: 'typed' }) });
    pki.issue('taken', { by: 'typed', role: 'writer' });
    pki.revoke('taken', { by: 'typed' });
    const file = pki.write('typed.crls', pki.crl('root') + pki.crl('typed'));
    const [kept, taken] = ['kept', 'taken'].map((name) => pki.files(name, { ca: ['root'], chain: ['typed'] }));
    assert.ok(kept !== undefined && taken !== undefined);
    assert.deepEqual(
      [kept, taken].map((files) => pki.verifies(files, ['-CRLfile', file, '-crl_check_all'])),
      [true, false],
    );
    const { url, lines } = await tlsNode(t, { ...kept, revoked: file });
    assert.equal(await pay(url, kept), 'paid');
    assert.deepEqual(lines, []);
    assert.match(await pay(url, taken), /^FORBIDDEN.*'taken' was revoked/);
  });
}

const rootedFiles = (name: string, chain = FULL) => pki.files(name, { ca: ['root'], chain });

function nodeWith(t: TestContext, crls: string | Buffer, { reloadIntervalMs = 600_000 } = {}) {
  return tlsNode(t, { ...rootedFiles('good'), revoked: pki.write('node.crl', crls) }, { reloadIntervalMs });
}

test('a CRL applies with any hash, as DER, and after its next update', { skip }, async (t) => {
  const outdated = `-crl_lastupdate ${stamp(-9)} -crl_nextupdate ${stamp(-2)}`;
  const forms = ['-md sha1', '-md sha224', outdated].map((options): string | Buffer => pki.crl('issuing', { options }));
  for (const crl of [...forms, pki.openssl('crl -in issuing.crl -outform DER')]) {
    const { url } = await nodeWith(t, crl);
    assert.equal(await pay(url, rootedFiles('good')), 'paid');
    assert.match(await pay(url, rootedFiles('stolen')), /'n1' was revoked/);
  }
  const { lines } = await nodeWith(t, pki.crl('issuing', { options: outdated }));
  assert.match(lines.join(), /^crl-warning .*CN=issuing was due for an update/);
});

test('a CRL of 100,000 entries revokes an open connection, and the node starts with it', { skip }, async (t) => {
  pki.issue('busy', { by: 'root' });
  for (const name of ['shop', 'bank']) pki.issue(name, { by: 'busy', role: 'writer' });
  const [shop, bank] = [rootedFiles('shop', ['busy']), rootedFiles('bank', ['busy'])];
  const { url, lines } = await nodeWith(t, pki.crl('root'), { reloadIntervalMs: 100 });
  await using ledger = await Ledgerline.connect(url, { tls: shop });
  await ledger.committedOffset();
  pki.revoke('shop', { by: 'busy' });
  const crls = pki.crl('root') + pki.crl('busy', { others: 100_000 });
  pki.write('node.crl', crls);
  await until('the connection is closed', () => lines.some((line) => /^certificate-ended shop .* revoked$/.test(line)));
  const restarted = await nodeWith(t, crls);
  assert.match(await pay(restarted.url, shop), /'shop' was revoked/);
  assert.equal(await pay(restarted.url, bank), 'paid');
});

test('a damaged or wrongly signed CRL is an error, and lifts no revocation', { skip }, async (t) => {
  pki.issue('namesake', { by: 'root', cn: 'issuing' });
  const [root, issuing] = [pki.crl('root'), pki.crl('issuing')];
  const { url, lines, tls } = await nodeWith(t, root + issuing, { reloadIntervalMs: 50 });
  const faults = [
    [issuing.slice(0, 200), /CRL 2 is damaged/],
    [pki.crl('namesake'), /CN=issuing is not signed by the CA of that name/],
  ] as const;
  for (const [crl, reason] of faults) {
    pki.write('node.crl', root + crl);
    await until('the error is logged', () => lines.some((line) => line.startsWith('certificates-refused') && reason.test(line)));
    assert.ok(tls.hasCrlFault());
    assert.match(await pay(url, rootedFiles('stolen')), /was revoked/);
  }
  pki.write('node.crl', root + issuing);
  await until('the error clears', () => !tls.hasCrlFault());
});

test('a revoked intermediate is found although an expired certificate with its key precedes it', { skip }, async (t) => {
  pki.issue('lost-before', { by: 'root', cn: 'lost', keyOf: 'lost', days: -1 });
  pki.issue('sibling-before', { by: 'root', cn: 'sibling', keyOf: 'sibling', days: -1 });
  const { url } = await nodeWith(t, pki.crl('root'));
  assert.match(await pay(url, rootedFiles('of-lost', ['lost-before', 'lost'])), /is from the CA 'lost', which was revoked/);
  assert.equal(await pay(url, rootedFiles('of-sibling', ['sibling-before', 'sibling'])), 'paid');
});

test('a renewed CA certificate that is not valid yet does not displace the current one', { skip }, async (t) => {
  pki.issue('issuing-next', { by: 'policy', cn: 'issuing', keyOf: 'issuing', from: 1, days: 900 });
  pki.issue('issuing-ending', { by: 'policy', cn: 'issuing', keyOf: 'issuing', days: 2 });
  const files = pki.files('good', { ca: ['issuing-next', 'issuing-ending'] });
  assert.ok(pki.verifies(files, ['-partial_chain']));
  const { url } = await tlsNode(t, files);
  assert.equal(await pay(url, files), 'paid');
});

test('a revoked intermediate is found although a certificate with its key that is not valid yet precedes it', { skip }, async (t) => {
  pki.issue('lost-next', { by: 'root', cn: 'lost', keyOf: 'lost', from: 1, days: 900 });
  const { url } = await nodeWith(t, pki.crl('root'));
  assert.match(await pay(url, rootedFiles('of-lost', ['lost-next', 'lost'])), /is from the CA 'lost', which was revoked/);
});

test('a damaged CRL lifts no revocation although the file has another CRL with the same issuer name', { skip }, async (t) => {
  pki.issue('rekeyed', { by: 'root', cn: 'issuing' });
  pki.issue('split', { by: 'root' });
  pki.issue('of-split', { by: 'split', role: 'writer' });
  const scopes = '[delta]\n2.5.29.27=critical,DER:020101\n[part]\nissuingDistributionPoint=critical,fullname:URI:urn:part\n';
  pki.numberCrls('split', scopes);
  const base = pki.crl('split');
  pki.revoke('of-split', { by: 'split' });
  const cases = [
    { intact: pki.crl('rekeyed'), damaged: pki.crl('issuing'), name: 'stolen' },
    ...['delta', 'part'].map((scope) => ({ intact: base, damaged: pki.crl('split', { options: `-crlexts ${scope}` }), name: 'of-split' })),
  ];
  for (const [at, { intact, damaged, name }] of cases.entries()) {
    const files = { ...pki.files('good', { ca: ['issuing', 'rekeyed', 'split'] }), revoked: pki.write(`${at}.crls`, intact + damaged) };
    const { url, tls } = await tlsNode(t, files, { reloadIntervalMs: 50 });
    pki.write(`${at}.crls`, intact + damaged.slice(0, 200));
    await until('the error is found', () => tls.hasCrlFault());
    assert.match(await pay(url, pki.files(name, { ca: ['issuing'] })), /was revoked/, `case ${at}`);
  }
});

test('a session is never resumed, so each connection presents its chain', { skip }, async (t) => {
  const { port } = await nodeWith(t, pki.crl('root'));
  const options = { ...(await loadTls(rootedFiles('good'))), host: '127.0.0.1', port, ALPNProtocols: ['h2'], rejectUnauthorized: false };
  const first = connectTls(options).resume();
  const [session] = await once(first, 'session');
  const second = connectTls({ ...options, session });
  await once(second, 'secureConnect');
  const isResumed = second.isSessionReused();
  for (const socket of [first, second]) socket.destroy();
  assert.equal(isResumed, false);
});

test('the CRL of a root that is not in ca revokes an intermediate trust anchor', { skip }, async (t) => {
  const { url } = await tlsNode(t, { ...pki.files('good', { ca: ['issuing', 'lost'] }), revoked });
  assert.match(await pay(url, pki.files('of-lost', { ca: ['issuing'] })), /is from the CA 'lost', which was revoked/);
});

test('without tls.revoked a node applies crl.pem beside its ca, also if the file appears later', { skip }, async (t) => {
  const own = await Pki.make(t);
  const ca = own.write('ca.crt', pki.read('root.crt'));
  const { url, lines } = await tlsNode(t, { ...rootedFiles('good'), ca }, { reloadIntervalMs: 50 });
  assert.equal(await pay(url, rootedFiles('stolen')), 'paid');
  own.write('crl.pem', pki.crl('issuing'));
  await until('the CRL is loaded', () => lines.some((line) => line.startsWith('certificates-renewed')));
  assert.match(await pay(url, rootedFiles('stolen')), /was revoked/);
  own.write('crl.pem', 'something else');
  assert.match((await tlsNode(t, { ...rootedFiles('good'), ca })).lines.join(), /^certificates-refused/, 'it starts anyway');
});

function connectFor(url: string, ids: Buffer): Promise<Ledgerline> {
  const onBehalfOf = { name: 'shop', role: 'writer', [CERTIFICATE_IDS]: ids } as const;
  return Ledgerline.connect(url, { tls: rootedFiles('good'), onBehalfOf });
}

const idsOf = (...names: string[]): Buffer => encodeIds(names.map((name) => new X509Certificate(pki.read(`${name}.crt`))));

test("a node checks every certificate in the path of a proxy's caller", { skip }, async (t) => {
  const { url } = await nodeWith(t, pki.read('all.crl'));
  await (await connectFor(url, idsOf('of-sibling', 'sibling', 'root'))).close();
  for (const ids of [idsOf('stolen', ...FULL), idsOf('of-lost', 'lost', 'root')])
    await assert.rejects(connectFor(url, ids), { code: 'FORBIDDEN', message: /the caller 'shop', or its CA, was revoked/ });
  await assert.rejects(connectFor(url, idsOf('good').subarray(0, -1)), { code: 'FORBIDDEN', message: /is malformed/ });
});

test("the revocation of a proxy's caller ends its open submit stream", { skip }, async (t) => {
  const { url, lines } = await nodeWith(t, pki.crl('root'), { reloadIntervalMs: 50 });
  await using ledger = await connectFor(url, idsOf('stolen', ...FULL));
  await ledger.submit({ type: 'pay.v1', data: 'x' });
  pki.write('node.crl', pki.read('all.crl'));
  await until('the connection is closed', () => lines.some((line) => /^certificate-ended shop .* revoked$/.test(line)));
  await assert.rejects(ledger.submit({ type: 'pay.v1', data: 'x' }), { code: 'FORBIDDEN' });
});
