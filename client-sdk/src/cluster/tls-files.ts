// Turns the `tls` settings into options for OpenSSL: reads the files, orders the chain, decrypts the key and selects
// the trust anchors. Errors name the setting and the cause, and never quote the content of a file.
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { TlsOptions } from '../api/api-connect.ts';
import { invalid } from '../api/errors.ts';
import { messageOf } from '../api/stopped-error.ts';
import { shown } from '../input/arguments.ts';
import { type CertificateBlock, certificateBlocks, encodePem, isDer, isInlinePem, type PemBlock, pemBlocks } from './pem.ts';

interface Source {
  /** The start of an error message: the setting and its path. */
  readonly where: string;
  readonly bytes: Buffer;
}

/** The extended key usages of TLS, with the DER encodings of their object identifiers. */
const TLS_PURPOSES = [
  { oid: '1.3.6.1.5.5.7.3.1', der: Buffer.from('06082b06010505070301', 'hex') },
  { oid: '1.3.6.1.5.5.7.3.2', der: Buffer.from('06082b06010505070302', 'hex') },
];

const FROM_PKCS7 = 'it is a PKCS #7 bundle: convert it with `openssl pkcs7 -print_certs`';
/** Files that are often mistaken for a certificate or a key, by PEM label. */
const OTHER_CONTENT: readonly (readonly [RegExp, string])[] = [
  [/PKCS7|CMS/, FROM_PKCS7],
  [/REQUEST/, 'it is a certificate signing request: use the certificate that the CA issued for it'],
  [/OPENSSH/, 'it is an OpenSSH key: convert it with `ssh-keygen -p -m PKCS8`'],
  [/PUBLIC KEY/, 'it is a public key'],
  [/PRIVATE KEY/, 'it is a private key'],
  [/CERTIFICATE/, 'it is a certificate'],
  [/CRL/, 'it is a certificate revocation list'],
];

type ReadFile = (path: string) => Promise<Buffer>;

/** An internal key of the `tls` option, with which a node or gateway reads the files outside the thread pool. */
export const READ_FILE = Symbol('read file');

export type TlsFiles = TlsOptions & { readonly [READ_FILE]?: ReadFile | undefined };

/** Reads and checks the files. Throws INVALID. */
export async function loadTls(options: TlsFiles): Promise<SecureContextOptions> {
  if (typeof options !== 'object' || options === null) throw invalid(`tls: expected { ca, certificate, key }, found ${shown(options)}`);
  if (options.plain !== undefined && options.plain !== 'accepted')
    throw invalid(`tls.plain: expected 'accepted', found ${shown(options.plain)}`);
  const { ca: caFile, certificate: chainFile, key: keyFile, passphraseFile, [READ_FILE]: read = readFile } = options;
  // One at a time, so that a hung volume occupies only one thread of the pool.
  const caSource = await readSource('ca', caFile, read);
  const chainSource = await readSource('certificate', chainFile, read);
  const keySource = await readSource('key', keyFile, read);
  const passphrase = await readPassphrase(passphraseFile, read);
  const authorities = certificatesOf(caSource);
  const ifEncrypted = 'needs a passphrase: put it in a file, and set tls.passphraseFile (--tls-passphrase-file)';
  const identity = parseIdentity({ chain: chainSource, key: keySource, passphrase, ifEncrypted });
  return { ...trustOptions(authorities), ...identity, minVersion: 'TLSv1.3' };
}

interface IdentitySources {
  readonly chain: Source;
  readonly key: Source;
  readonly passphrase: string | undefined;
  /** The end of the message for an encrypted key without a passphrase. */
  readonly ifEncrypted: string;
}

/** Returns the chain, with the certificate of the key first, and the key, both as PEM. Throws INVALID. */
export function parseIdentity(sources: IdentitySources): { readonly cert: string; readonly key: string } {
  const certificates = certificatesOf(sources.chain).map(({ certificate }) => certificate);
  const key = privateKeyOf(sources);
  const own = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (own === undefined)
    throw invalid(`tls: certificate and key cannot be used together: ${sources.key.where} is not the key of ${sources.chain.where}`);
  const identity = {
    cert: [own, ...certificates.filter((certificate) => certificate !== own)].join(''),
    key: String(key.export({ type: 'pkcs8', format: 'pem' })),
  };
  try {
    createSecureContext(identity);
  } catch (cause) {
    throw invalid(`${sources.chain.where} is rejected by OpenSSL: ${messageOf(cause)}`);
  }
  return identity;
}

/** Whether `issuer` signed `certificate`. A matching issuer name alone does not prove it. */
export function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

/**
 * An intermediate CA is a trust anchor unless `ca` also contains its issuer. A `tls.Server` ignores
 * `allowPartialTrustChain`, so the anchor also gets OpenSSL's trust settings, as from `openssl x509 -addtrust`.
 */
function trustOptions(blocks: readonly CertificateBlock[]): SecureContextOptions {
  const anchors = blocks.filter(
    ({ certificate, der }) =>
      certificate.ca &&
      // A longer block already has trust settings.
      der.length === certificate.raw.length &&
      !blocks.some((other) => isIssuedBy(certificate, other.certificate)),
  );
  const ca = blocks.map((block) => (anchors.includes(block) ? withTrustSettings(block.certificate) : encodePem(block))).join('');
  return anchors.length === 0 ? { ca } : { ca, allowPartialTrustChain: true };
}

/** Trust settings override the extended key usage of a CA, so they list only the purposes that it permits. */
function withTrustSettings(certificate: X509Certificate): string {
  const permitted: readonly string[] | undefined = certificate.keyUsage;
  const purposes = Buffer.concat(TLS_PURPOSES.filter(({ oid }) => permitted?.includes(oid) ?? true).map(({ der }) => der));
  const sequence = (content: Buffer): Buffer => Buffer.concat([Buffer.from([0x30, content.length]), content]);
  return encodePem({ label: 'TRUSTED CERTIFICATE', headers: [], der: Buffer.concat([certificate.raw, sequence(sequence(purposes))]) });
}

async function readSource(name: 'ca' | 'certificate' | 'key', value: unknown, read: ReadFile): Promise<Source> {
  if (typeof value !== 'string' || value === '') {
    const found = value instanceof Uint8Array ? ', found a Buffer: pass its path, or read the file as utf8' : '';
    throw invalid(`tls.${name}: expected the path of a PEM file, or its text${found}`);
  }
  if (isInlinePem(value)) return { where: `tls.${name}: the text`, bytes: Buffer.from(value) };
  // A key without its BEGIN line looks like a path, and must not appear in a message.
  const label = /[A-Za-z0-9+/]{64}/.test(value) ? 'the text' : value;
  try {
    return { where: `tls.${name}: ${label}`, bytes: await read(value) };
  } catch (cause) {
    throw invalid(`tls.${name}: ${label} cannot be read: ${messageOf(cause).replaceAll(value, label)}`);
  }
}

/** The first line of the file, as `openssl -passin file:` reads it. */
async function readPassphrase(file: unknown, read: ReadFile): Promise<string | undefined> {
  if (file === undefined) return undefined;
  if (typeof file !== 'string' || file === '') throw invalid('tls.passphraseFile: expected the path of a file');
  try {
    return (await read(file)).toString().split(/\r?\n/)[0];
  } catch (cause) {
    // The value may be the passphrase itself, so the message leaves it out.
    const code = cause instanceof Error && 'code' in cause ? cause.code : 'unknown error';
    throw invalid(`tls.passphraseFile: the file cannot be read (${code}): give the path of a file that contains the passphrase`);
  }
}

function certificatesOf({ where, bytes }: Source): CertificateBlock[] {
  let blocks: CertificateBlock[];
  try {
    blocks = certificateBlocks(bytes);
  } catch (cause) {
    if (cause instanceof RangeError) throw invalid(`${where}: ${cause.message}`);
    throw invalid(`${where} has a certificate that is corrupt or truncated: ${messageOf(cause)}`);
  }
  if (blocks.length > 0) return blocks;
  const certificate = attempt(() => new X509Certificate(bytes));
  if (certificate === undefined) throw invalid(`${where} has no line BEGIN CERTIFICATE${contentHint(bytes)}`);
  return [{ label: 'CERTIFICATE', headers: [], der: certificate.raw, certificate }];
}

function privateKeyOf({ key: { where, bytes }, passphrase, ifEncrypted }: IdentitySources): KeyObject {
  let block: PemBlock | undefined;
  try {
    block = pemBlocks(bytes).find(({ label }) => /(?<!OPENSSH )PRIVATE KEY$/.test(label));
  } catch (cause) {
    throw invalid(`${where}: ${messageOf(cause)}`);
  }
  if (block === undefined) {
    for (const type of ['pkcs8', 'pkcs1', 'sec1'] as const) {
      const key = attempt(() => createPrivateKey({ key: bytes, format: 'der', type, passphrase }));
      if (key !== undefined) return key;
    }
    throw invalid(`${where} has no line BEGIN PRIVATE KEY${contentHint(bytes)}`);
  }
  const isEncrypted = block.label.startsWith('ENCRYPTED') || block.headers.length > 0;
  if (isEncrypted && passphrase === undefined) throw invalid(`${where} ${ifEncrypted}`);
  try {
    return createPrivateKey({ key: encodePem(block), passphrase });
  } catch (cause) {
    const problem = isEncrypted && block.der.length > 0 ? 'cannot be decrypted with tls.passphraseFile' : 'is corrupt or truncated';
    // OpenSSL reads a byte-order mark as a part of the passphrase, so it cannot be dropped.
    const isMisread = isEncrypted && /[\0\ufeff\ufffd]/.test(passphrase ?? '');
    throw invalid(`${where} ${problem}: ${isMisread ? 'save the passphrase as UTF-8 without a byte-order mark' : messageOf(cause)}`);
  }
}

/** Describes what the file contains instead of the expected content, as a suffix for an error message. */
function contentHint(bytes: Buffer): string {
  if (bytes.length === 0) return '; it is empty';
  const labels = pemBlocks(bytes).map(({ label }) => label);
  const known = OTHER_CONTENT.find(([pattern]) => labels.some((label) => pattern.test(label)))?.[1];
  if (known !== undefined) return `; ${known}`;
  if (!isDer(bytes)) return '';
  // After the header of the SEQUENCE, PKCS #12 has the version 3 and PKCS #7 has an object identifier.
  const content = bytes.subarray(2 + ((bytes[1] ?? 0) & 0x7f)).toString('hex', 0, 3);
  if (content === '020103') return '; it is a PKCS #12 (.p12, .pfx) file: convert it with `openssl pkcs12 -nodes`';
  return content.startsWith('06') ? `; ${FROM_PKCS7}` : '; it is DER with other content, or an encrypted key without its passphrase';
}

function attempt<Result>(parse: () => Result): Result | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}
