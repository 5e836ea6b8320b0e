// Certificates and keys in common encodings: each is accepted, or the error names the cause.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { TlsOptions } from '@ledgerline/client';
import { loadTls } from '@ledgerline/client/internal';
import { clientSettings } from '../../../../cmd/cli/common/client-settings.ts';
import { ownFault } from '../../../../rpc/tls/own-handshake.ts';
import { Pki } from '../../../support/pki.ts';
import { needs } from '../../../support/prerequisites.ts';
import { Cleanups, commandInProcess } from '../../../support/processes.ts';

const skip = needs('OpenSSL');
const cleanups = new Cleanups();
let pki: Pki;
let good: TlsOptions;
let passphraseFile: string;

before(async () => {
  if (skip) return;
  pki = await Pki.make(cleanups);
  for (const name of ['root', 'other']) pki.issue(name);
  pki.issue('issuing', { by: 'root' });
  pki.issue('n1', { by: 'issuing', role: 'node' });
  good = pki.files('n1', { ca: ['root'], chain: ['issuing'] });
  passphraseFile = pki.write('passphrase', 'correct horse\n');
});
after(() => cleanups.run());

const made = (file: string, command: string): string => pki.write(file, pki.openssl(command));
const encrypted = (): string => made('encrypted.key', 'pkey -in n1.key -aes256 -passout file:passphrase');

test('common encodings of certificates and keys are accepted', { skip }, async () => {
  const [leaf = '', issuing = '', key = ''] = ['n1.crt', 'issuing.crt', 'n1.key'].map((file) => pki.read(file));
  const combined = pki.write('combined.pem', `Bag Attributes\n    friendlyName: ENCRYPTED\n${key}${leaf}${issuing}`);
  const forms: Readonly<Record<string, Partial<TlsOptions>>> = {
    'escaped line breaks': { key: key.replaceAll('\n', '\\n') },
    'spaces for line breaks': { certificate: (leaf + issuing).replaceAll('\n', ' ') },
    'indented as in YAML': { key: key.replaceAll('\n', '\n    ') },
    'base64 of the file': { key: Buffer.from(key).toString('base64') },
    'the CA first': { certificate: issuing + leaf },
    'no line break between two': { certificate: leaf.trim() + issuing },
    'one file for both': { certificate: combined, key: combined },
    DER: { ca: made('root.der', 'x509 -in root.crt -outform DER'), key: made('key.der', 'pkey -in n1.key -outform DER') },
    'TRUSTED CERTIFICATE': { ca: made('trusted.pem', 'x509 -in issuing.crt -trustout') },
    'encrypted PKCS #8': { key: encrypted(), passphraseFile },
    'encrypted traditional': { key: made('old.key', 'ec -in n1.key -aes256 -passout file:passphrase'), passphraseFile },
  };
  for (const [name, form] of Object.entries(forms)) assert.equal(await ownFault(await loadTls({ ...good, ...form })), undefined, name);
});

test('the trust settings of a TRUSTED CERTIFICATE are kept', { skip }, async () => {
  const ca = made('rejected.pem', 'x509 -in issuing.crt -addtrust serverAuth -addreject clientAuth');
  assert.match((await ownFault(await loadTls({ ...good, ca }))) ?? '', /is not for clients/);
});

test('files that cannot be used are refused with their cause', { skip }, async () => {
  pki.issue('edwards', { key: 'ed25519' });
  const forms: readonly (readonly [Partial<TlsOptions>, RegExp])[] = [
    [{ key: pki.at('edwards.key') }, /cannot be used together: tls\.key: .*edwards\.key is not the key of tls\.certificate/],
    [{ key: encrypted() }, /needs a passphrase: .*tls\.passphraseFile/],
    [{ key: encrypted(), passphraseFile: pki.write('wrong', 'wrong') }, /cannot be decrypted with tls\.passphraseFile/],
    [{ passphraseFile: 'correct horse' }, /^tls\.passphraseFile: the file cannot be read \(ENOENT\)(?!.*horse)/],
    [{ key: pki.read('n1.key').slice(0, 100) }, /tls\.key: the text is corrupt or truncated/],
    [{ key: made('public.pem', 'pkey -in n1.key -pubout') }, /it is a public key/],
    [{ certificate: pki.at('request') }, /certificate signing request/],
    [{ certificate: made('n1.p12', 'pkcs12 -export -in n1.crt -inkey n1.key -passout pass:') }, /PKCS #12/],
    [{ ca: made('ca.p7b', 'crl2pkcs7 -nocrl -certfile root.crt') }, /PKCS #7/],
    [{ ca: made('ca.p7c', 'crl2pkcs7 -nocrl -certfile root.crt -outform DER') }, /PKCS #7/],
    [{ ca: pki.write('empty', '') }, /it is empty/],
    [{ ca: Buffer.from(pki.read('root.crt')) as unknown as string }, /found a Buffer/],
  ];
  for (const [form, message] of forms) await assert.rejects(loadTls({ ...good, ...form }), { code: 'INVALID', message });
});

test('commands take a passphrase file, and PEM text in a variable', { skip }, async () => {
  const key = pki.read('n1.key').replace('\n', '\n//');
  const env = { LEDGERLINE_TLS_CA: good.ca, LEDGERLINE_TLS_KEY: key, LEDGERLINE_TLS_PASSPHRASE_FILE: passphraseFile };
  assert.deepEqual((await clientSettings({ tlsCertificate: good.certificate }, env)).tls, { ...good, key, passphraseFile });
});

test('--check-config fails on files that other nodes would refuse, and warns before they expire', { skip }, async () => {
  const check = async (tls: object): Promise<string> => {
    const cluster = { initialMembers: [{ id: 'n1', client: '127.0.0.1:1', peer: '127.0.0.1:2' }] };
    const config = pki.write('node.json', JSON.stringify({ node: { id: 'n1', data: 'data' }, cluster, tls: { ...good, ...tls } }));
    const { code, err } = await commandInProcess(['serve', '--check-config', '--config', config], {});
    return `${code} ${err}`;
  };
  const reissued = (name: string, profile: object): TlsOptions => {
    pki.issue(name, { by: 'issuing', role: 'node', cn: 'n1', ...profile });
    return pki.files(name, { ca: ['root'], chain: ['issuing'] });
  };
  assert.equal(await check({}), '0 ');
  assert.equal(await check({ key: encrypted(), passphraseFile: 'passphrase' }), '0 ');
  assert.match(await check(reissued('soon', { days: 3 })), /^0 .*expires in 2 days/);
  assert.match(await check(reissued('old', { days: -1 })), /^2 .*expired at/);
  assert.match(await check(reissued('web', { extensions: 'extendedKeyUsage=serverAuth' })), /^2 .*clientAuth/);
  assert.match(await check({ certificate: pki.at('n1.crt') }), /^2 .*lacks an intermediate CA/);
  assert.match(await check({ ca: pki.at('other.crt') }), /^2 .*does not trust/);
  assert.match(await check({ key: pki.read('n1.key') }), /^2 .*needs the path of a file/);
  assert.match(await check({ revoked: pki.write('cut.crl', pki.crl('root') + pki.crl('issuing').slice(0, 99)) }), /^2 .*CRL 2 is damaged/);
  const stolen = reissued('stolen', {});
  pki.revoke('stolen', { by: 'issuing' });
  assert.match(await check({ ...stolen, revoked: pki.write('own.crl', pki.crl('issuing')) }), /^2 .*was revoked/);
  await commandInProcess(['certs', 'init', 'n1', '--dir', pki.at('certs')], {});
  const ours = { ca: pki.write('copied.crt', pki.read('certs/ca.crt')), certificate: 'certs/n1.crt', key: 'certs/n1.key' };
  assert.match(await check(ours), /^0 .*has no CRL, so `ledgerline certs revoke` has no effect/);
  assert.equal(await check({ ...ours, ca: 'certs/ca.crt' }), '0 ');
  pki.write('certs/crl.pem', pki.crl('other'));
  assert.match(await check({ ...ours, ca: 'certs/ca.crt' }), /^0 .*not a CA in tls\.ca/, 'the file is not in the configuration');
});
