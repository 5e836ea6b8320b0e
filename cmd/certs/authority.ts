// A CA for one cluster, in a directory: `ca.crt` and `ca.key`, the certificates that it issued, their serial numbers,
// and its CRL. Companies that have their own CA do not need it.
import { createPrivateKey, X509Certificate as NodeCertificate, randomBytes, webcrypto } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { pemBlocks } from '@ledgerline/client/internal';
import type { X509Certificate as Certificate, Extension } from '@peculiar/x509';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { hasCode } from '../../log/format/errors.ts';
import { Crl } from '../../rpc/tls/crl.ts';
import { TAG } from '../../rpc/tls/der.ts';
import { organizationOf, type Role } from '../../rpc/tls/roles.ts';
import { AUTHORITY_NAME, REVOKED_FILE } from '../shared/certs-directory.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  RawExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
  X509CrlGenerator,
} from '../shared/x509.ts';

const KEYS = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const SIGNING = { name: 'ECDSA', hash: 'SHA-256' } as const;
const CA_DAYS = 3_650;
const DAY_MS = 86_400_000;
/** A certificate begins so many milliseconds ago: clocks differ. */
const EARLIER_MS = 3_600_000;
const SERIAL_BYTES = 16;
/** A line for each certificate: its serial number and its name. Renewed ones have no file any more. */
const ISSUED_FILE = 'issued.txt';
const CRL_NUMBER = '2.5.29.20';

export interface Wanted {
  /** Id of the node, or name of the client. Also that of its files. */
  readonly name: string;
  readonly role: Role;
  readonly days: number;
  /** Host names and IP addresses for the subjectAltName. A node's also contains its id. */
  readonly hosts?: readonly string[];
}

/** Name of the certificate for the people who run the cluster. */
const OPERATOR = 'operator';

/**
 * Makes what the directory lacks: the authority, and with `nodes` a certificate for each of them and one for their
 * operator. Replaces nothing. Answers the files of all these certificates.
 */
export async function certify(
  directory: string,
  {
    nodes,
    days,
    hostsOf = () => [],
  }: { readonly nodes: readonly string[]; readonly days: number; readonly hostsOf?: (node: string) => readonly string[] },
): Promise<string[]> {
  const fileOf = (name: string): string => join(directory, `${name}.crt`);
  if (!existsSync(fileOf('ca'))) await makeAuthority(directory);
  const wanted: Wanted[] = nodes.map((name) => ({ name, role: 'node', days, hosts: hostsOf(name) }));
  if (nodes.length > 0) wanted.push({ name: OPERATOR, role: 'admin', days });
  for (const one of wanted) if (!existsSync(fileOf(one.name))) await issue(directory, one, { isNew: true });
  return ['ca', ...wanted.map(({ name }) => name)].map(fileOf);
}

async function makeAuthority(directory: string): Promise<void> {
  const keys = await newKeys();
  const serialNumber = newSerial();
  const now = Date.now();
  const certificate = await X509CertificateGenerator.createSelfSigned(
    {
      serialNumber,
      // The name is unique, because OpenSSL tries only the first of two CAs with one name.
      name: [{ CN: [`${AUTHORITY_NAME} ${serialNumber.slice(-8)}`] }],
      notBefore: new Date(now - EARLIER_MS),
      notAfter: new Date(now + CA_DAYS * DAY_MS),
      signingAlgorithm: SIGNING,
      keys,
      extensions: [
        new BasicConstraintsExtension(true, 0, true),
        new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
        await SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  await mkdir(directory, { recursive: true });
  await writeNew(join(directory, 'ca.key'), await pemOfKey(keys.privateKey), 0o600);
  await writeNew(join(directory, 'ca.crt'), pemOf(certificate), 0o644);
  // An empty CRL, so that nodes can be configured with it from the start.
  await revoke(directory, []);
}

/**
 * Issues a certificate with a key of its own. `isNew`: there must be no files of this name. Otherwise they are
 * replaced, each at once.
 */
export async function issue(directory: string, wanted: Wanted, { isNew }: { readonly isNew: boolean }): Promise<void> {
  const authority = await openAuthority(directory);
  const keys = await newKeys();
  const now = Date.now();
  const certificate = await X509CertificateGenerator.create(
    {
      serialNumber: newSerial(),
      subject: [{ O: [organizationOf(wanted.role)] }, { CN: [wanted.name] }],
      issuer: authority.certificate.subjectName,
      notBefore: new Date(now - EARLIER_MS),
      // It is not valid after its CA has expired.
      notAfter: new Date(Math.min(now + wanted.days * DAY_MS, authority.certificate.notAfter.getTime())),
      signingAlgorithm: SIGNING,
      publicKey: keys.publicKey,
      signingKey: authority.key,
      extensions: [
        ...extensionsFor(wanted),
        await AuthorityKeyIdentifierExtension.create(authority.certificate.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  const write = isNew ? writeNew : replace;
  await appendFile(join(directory, ISSUED_FILE), `${certificate.serialNumber} ${wanted.name}\n`);
  await write(join(directory, `${wanted.name}.key`), await pemOfKey(keys.privateKey), 0o600);
  await write(join(directory, `${wanted.name}.crt`), pemOf(certificate), 0o644);
}

/** Revokes all certificates that were issued for these names. Returns the path of the CRL. */
export async function revoke(directory: string, names: readonly string[]): Promise<string> {
  const authority = await openAuthority(directory);
  const file = join(directory, REVOKED_FILE);
  const before = await crlIn(file);
  const entries = before?.entries() ?? new Map<string, Date>();
  const issued = (await textIn(join(directory, ISSUED_FILE))).split('\n').map((line) => line.split(' '));
  for (const name of names) {
    const serials = issued.filter(([, known]) => known === name).map(([serial = '']) => serial);
    if (serials.length === 0)
      throw certsError(`${directory} has issued no certificate for '${name}'`, 'name it as `ledgerline certs show` does');
    for (const serial of serials) if (!entries.has(serial)) entries.set(serial, new Date());
  }
  const list = await X509CrlGenerator.create(
    {
      issuer: authority.certificate.subjectName,
      // Nodes apply an outdated CRL, but other programs refuse it.
      nextUpdate: authority.certificate.notAfter,
      signingAlgorithm: SIGNING,
      signingKey: authority.key,
      // RFC 5280 §5.2 requires both.
      extensions: [
        await AuthorityKeyIdentifierExtension.create(authority.certificate.publicKey, false, webcrypto),
        new RawExtension(CRL_NUMBER, false, derInteger((before?.number ?? 0n) + 1n)),
      ],
      entries: [...entries].map(([serialNumber, revocationDate]) => ({ serialNumber, revocationDate })),
    },
    webcrypto,
  );
  // The library's own PEM label is not the standard one.
  await replace(file, `${PemConverter.encode(list.rawData, 'X509 CRL')}\n`, 0o644);
  return file;
}

async function crlIn(file: string): Promise<Crl | undefined> {
  const text = await textIn(file);
  try {
    return text === '' ? undefined : await Crl.parse(pemBlocks(text)[0]?.der ?? Buffer.alloc(0));
  } catch (cause) {
    throw certsError(`${file} is damaged: ${messageOf(cause)}`, 'restore it from the copy on a node', cause);
  }
}

function derInteger(value: bigint): Uint8Array<ArrayBuffer> {
  // The highest bit is the sign, and must be 0.
  const length = Math.floor(value.toString(2).length / 8) + 1;
  return Uint8Array.of(TAG.integer, length, ...Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex'));
}

/** `''` if there is no such file. */
async function textIn(file: string): Promise<string> {
  try {
    return await readFile(file, 'utf8');
  } catch (cause) {
    if (hasCode(cause, 'ENOENT')) return '';
    throw certsError(`${file} cannot be read: ${messageOf(cause)}`, 'give a directory that you may read', cause);
  }
}

function certsError(message: string, hint: string, cause?: unknown): CommandError {
  return new CommandError(message, { exit: EXIT.failed, code: 'CERTS', hint, cause });
}

function extensionsFor({ name, role, hosts = [] }: Wanted): Extension[] {
  const purposes = role === 'node' ? [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth] : [ExtendedKeyUsage.clientAuth];
  const names = [...new Set(role === 'node' ? [name, ...hosts] : hosts)].map((value) => ({
    type: isIP(value) === 0 ? ('dns' as const) : ('ip' as const),
    value,
  }));
  return [
    ...(names.length === 0 ? [] : [new SubjectAlternativeNameExtension(names)]),
    new BasicConstraintsExtension(false, undefined, true),
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
    new ExtendedKeyUsageExtension(purposes),
  ];
}

async function openAuthority(directory: string): Promise<{ readonly certificate: Certificate; readonly key: webcrypto.CryptoKey }> {
  try {
    const text = await readFile(join(directory, 'ca.crt'), 'utf8');
    const certificate = new X509Certificate(text);
    const key = createPrivateKey(await readFile(join(directory, 'ca.key')));
    if (!new NodeCertificate(text).checkPrivateKey(key)) throw new Error('ca.key is the key of another one');
    const der = key.export({ type: 'pkcs8', format: 'der' });
    return { certificate, key: await webcrypto.subtle.importKey('pkcs8', der, KEYS, false, ['sign']) };
  } catch (cause) {
    throw certsError(
      `${directory} has no authority that \`ledgerline certs init\` made: ${messageOf(cause)}`,
      'name its directory with --dir, or make one with `ledgerline certs init`',
      cause,
    );
  }
}

async function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(KEYS, true, ['sign', 'verify']);
}

/** Positive, as a serial number must be. */
function newSerial(): string {
  const bytes = randomBytes(SERIAL_BYTES);
  bytes[0] = 1;
  return bytes.toString('hex');
}

function pemOf(certificate: Certificate): string {
  return `${certificate.toString('pem')}\n`;
}

async function pemOfKey(key: webcrypto.CryptoKey): Promise<string> {
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', key));
  return createPrivateKey({ key: der, type: 'pkcs8', format: 'der' }).export({ type: 'pkcs8', format: 'pem' }).toString();
}

async function writeNew(path: string, text: string, mode: number): Promise<void> {
  try {
    await writeFile(path, text, { mode, flag: 'wx' });
  } catch (cause) {
    const isThere = hasCode(cause, 'EEXIST');
    throw certsError(
      isThere ? `${path} is there already` : messageOf(cause),
      isThere ? 'nothing was replaced: `ledgerline certs renew` issues a certificate again' : 'give a directory that you may write',
      cause,
    );
  }
}

/** A node that reads the file meanwhile sees the old or the new one. */
async function replace(path: string, text: string, mode: number): Promise<void> {
  await writeFile(`${path}.new`, text, { mode });
  await rename(`${path}.new`, path);
}
