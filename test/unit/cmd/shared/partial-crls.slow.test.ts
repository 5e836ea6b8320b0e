// CRLs that do not list every revocation of their CA, or that cannot be interpreted. `openssl verify` is the oracle.
import assert from 'node:assert/strict';
import { createPrivateKey, webcrypto, X509Certificate } from 'node:crypto';
import { after, before, test } from 'node:test';
import { revoke } from '../../../../cmd/shared/authority.ts';
import { RevokedList } from '../../../../cmd/shared/revoked-list.ts';
import { Pki } from '../../../support/pki.ts';
import { needs } from '../../../support/prerequisites.ts';
import { Cleanups, commandInProcess } from '../../../support/processes.ts';

const skip = needs('OpenSSL');
const cleanups = new Cleanups();
const POINT = 'issuingDistributionPoint=critical,';
const EXTENSIONS = {
  delta: '2.5.29.27=critical,ASN1:INTEGER:1',
  laterDelta: '2.5.29.27=critical,ASN1:INTEGER:99',
  critical: '1.2.3.4=critical,ASN1:NULL',
  optional: '1.2.3.4=ASN1:NULL',
  reasons: `${POINT}onlysomereasons:superseded`,
  indirect: `${POINT}indirectCRL:TRUE`,
  attributes: `${POINT}onlyAA:TRUE`,
  authorities: `${POINT}onlyCA:TRUE`,
  users: `${POINT}onlyuser:TRUE`,
  ownPoint: `${POINT}fullname:URI:urn:own`,
  otherPoint: `${POINT}fullname:URI:urn:other`,
};
type Kind = keyof typeof EXTENSIONS;

let pki: Pki;
/** The CRL number 1, which lists `stolen`. */
let base: string;

before(async () => {
  if (skip) return;
  pki = await Pki.make(cleanups);
  for (const name of ['root', 'other']) pki.issue(name);
  pki.issue('stolen', { by: 'root', role: 'writer', extensions: 'crlDistributionPoints=URI:urn:own' });
  const sections = Object.entries(EXTENSIONS).map(([name, line]) => `[${name}]\n${line}\n`);
  pki.numberCrls('root', sections.join(''));
  pki.revoke('stolen', { by: 'root' });
  base = pki.crl('root');
});
after(() => cleanups.run());

const crlOf = (kind: Kind): string => pki.crl('root', { options: `-crlexts ${kind}` });
const stolen = () => new X509Certificate(pki.read('stolen.crt'));
const authorities = (): string => pki.read('root.crt') + pki.read('other.crt');

function emptyCrlOf(kind: Kind): string {
  const index = pki.read('root.index');
  pki.write('root.index', '');
  const crl = crlOf(kind);
  pki.write('root.index', index);
  return crl;
}

function open(crls: string, failures: string[] = []): Promise<RevokedList> {
  const events = { changed: () => undefined, failed: (reason: string) => void failures.push(reason) };
  return RevokedList.open(pki.write('node.crl', crls), { ca: authorities(), ...events });
}

/** Replaces the base with a CRL that does not list `stolen`, and compares the result with that of OpenSSL. */
async function replaceBase(crl: string): Promise<{ isRevoked: boolean; failure: string }> {
  const failures: string[] = [];
  const list = await open(base, failures);
  pki.write('node.crl', crl);
  await list.reload(authorities());
  const isRevoked = list.has(stolen());
  // OpenSSL 3.0 recognizes a delta CRL only with -extended_crl, and refuses an indirect one only without it.
  const verifies = (mode: string[]) => pki.verifies(pki.files('stolen', { ca: ['root'] }), ['-crl_check', '-CRLfile', list.file, ...mode]);
  assert.equal(isRevoked, ![[], ['-extended_crl']].every(verifies));
  return { isRevoked, failure: failures.join() };
}

const REFUSED: readonly (readonly [Kind, RegExp])[] = [
  ['delta', /is a delta CRL without its base/],
  ['critical', /has an unknown critical extension/],
  ['reasons', /covers only some revocation reasons/],
  ['indirect', /is indirect/],
  ['attributes', /covers only attribute certificates/],
];

for (const [kind, reason] of REFUSED) {
  test(`a CRL that ${reason.source} lifts no revocation, and prevents startup`, { skip }, async () => {
    const crl = emptyCrlOf(kind);
    const { isRevoked, failure } = await replaceBase(crl);
    assert.ok(isRevoked);
    assert.match(failure, reason);
    for (const others of ['', pki.crl('other')]) await assert.rejects(open(crl + others), reason);
  });
}

test('a CRL whose entry has an unknown critical extension lifts no revocation', { skip }, async () => {
  const x509 = await import('@peculiar/x509');
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const key = createPrivateKey(pki.read('root.key')).export({ type: 'pkcs8', format: 'der' });
  const signingKey = await webcrypto.subtle.importKey('pkcs8', key, algorithm, false, ['sign']);
  const issuer = new x509.X509Certificate(pki.read('root.crt')).subjectName;
  for (const isCritical of [true, false]) {
    const entries = [{ serialNumber: '01', extensions: [new x509.Extension('1.2.3.4', isCritical, Uint8Array.of(5, 0))] }];
    const { rawData } = await x509.X509CrlGenerator.create({ issuer, signingAlgorithm: algorithm, signingKey, entries }, webcrypto);
    const { isRevoked } = await replaceBase(`${x509.PemConverter.encode(rawData, 'X509 CRL')}\n`);
    assert.equal(isRevoked, isCritical);
  }
});

test('a CRL for other certificates of the CA lifts no revocation', { skip }, async () => {
  for (const kind of ['authorities', 'otherPoint'] as const) {
    const { isRevoked, failure } = await replaceBase(emptyCrlOf(kind));
    assert.ok(isRevoked);
    assert.match(failure, /has a limited scope/);
  }
});

test('a full CRL with an unknown extension that is not critical replaces its predecessor', { skip }, async () => {
  assert.deepEqual(await replaceBase(emptyCrlOf('optional')), { isRevoked: false, failure: '' });
});

test('a CRL with a distribution point, and a delta CRL with its base, are accepted', { skip }, async () => {
  for (const crls of [crlOf('ownPoint'), crlOf('users') + emptyCrlOf('authorities'), emptyCrlOf('delta') + base])
    assert.deepEqual(await replaceBase(crls), { isRevoked: true, failure: '' });
});

test('a delta CRL with an outdated base is reported', { skip }, async () => {
  assert.match((await replaceBase(base + emptyCrlOf('laterDelta'))).failure, /is a delta CRL without its base/);
});

test('certs revoke does not turn a delta CRL into a full one', { skip }, async () => {
  await commandInProcess(['certs', 'init', '--dir', pki.at('certs')], {});
  pki.write('certs/crl.pem', emptyCrlOf('delta'));
  await assert.rejects(revoke(pki.at('certs'), ['operator']), /is not a full CRL/);
});
