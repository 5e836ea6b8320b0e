// A directory-based CA for one cluster: `ca.crt` and `ca.key`, the issued certificates, their serial numbers, and the
// CRL. Organizations with their own CA do not need it.

import { createPrivateKey, X509Certificate as NodeCertificate, randomBytes, webcrypto } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, rename, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { pemBlocks } from '@ledgerline/client/internal';
import type { X509Certificate as Certificate, Extension } from '@peculiar/x509';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { readTextFile } from '../../log/disk/text-file.ts';
import { hasCode } from '../../log/format/errors.ts';
import { organizationOf, type Role } from '../../rpc/roles.ts';
import { Crl } from '../../rpc/tls/crl.ts';
import { TAG } from '../../rpc/tls/der.ts';
import { AUTHORITY_NAME, REVOKED_FILE } from './certs-directory.ts';
import { CommandError } from './exit.ts';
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
} from './x509.ts';

const KEYS = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const SIGNING = { name: 'ECDSA', hash: 'SHA-256' } as const;
const CA_DAYS = 3_650;
const DAY_MS = 86_400_000;
/** Certificates are backdated by this much to tolerate clock skew. */
const BACKDATE_MS = 3_600_000;
const SERIAL_BYTES = 16;
/** Lists the serial number and name of every issued certificate, including those whose files a renewal replaced. */
export const ISSUED_FILE = 'issued.txt';
const CRL_NUMBER = '2.5.29.20';

export interface CertificateRequest {
  /** The node id or client name, which is also the base name of the files. */
  readonly name: string;
  readonly role: Role;
  readonly days: number;
  /** Host names and IP addresses for the subjectAltName. A node's subjectAltName also contains its id. */
  readonly hosts?: readonly string[];
}

/** The name of the admin certificate. */
const OPERATOR = 'operator';
/** The name of the HTTP gateway's certificate. */
export const GATEWAY = 'gateway';

interface WantedCertificates {
  readonly nodes: readonly string[];
  readonly days: number;
  readonly hostsOf?: (node: string) => readonly string[];
  /** If there are any, the gateway gets an admin certificate for these hosts. */
  readonly gatewayHosts?: readonly string[];
}

/**
 * Creates whichever of these are missing: the CA and, if `nodes` is not empty, a certificate for each node and one for
 * the operator. Never overwrites a file. Returns the paths of all these certificates.
 */
export async function ensureCertificates(
  directory: string,
  { nodes, days, hostsOf = () => [], gatewayHosts = [] }: WantedCertificates,
): Promise<string[]> {
  const fileOf = (name: string): string => join(directory, `${name}.crt`);
  if (!existsSync(fileOf('ca'))) await createAuthority(directory);
  const wanted: CertificateRequest[] = nodes.map((name) => ({ name, role: 'node', days, hosts: hostsOf(name) }));
  if (nodes.length > 0) wanted.push({ name: OPERATOR, role: 'admin', days });
  if (gatewayHosts.length > 0) wanted.push({ name: GATEWAY, role: 'admin', days, hosts: gatewayHosts });
  for (const one of wanted) if (!existsSync(fileOf(one.name))) await issue(directory, one, { isNew: true });
  return ['ca', ...wanted.map(({ name }) => name)].map(fileOf);
}

async function createAuthority(directory: string): Promise<void> {
  const keys = await newKeys();
  const serialNumber = newSerial();
  const now = Date.now();
  const certificate = await X509CertificateGenerator.createSelfSigned(
    {
      serialNumber,
      // The name is unique, because OpenSSL tries only the first of two CAs with the same name.
      name: [{ CN: [`${AUTHORITY_NAME} ${serialNumber.slice(-8)}`] }],
      notBefore: new Date(now - BACKDATE_MS),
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
 * Issues a certificate with a new key. With `isNew`, its files must not exist yet. Otherwise each file is replaced
 * atomically.
 */
export async function issue(directory: string, wanted: CertificateRequest, { isNew }: { readonly isNew: boolean }): Promise<void> {
  const authority = await openAuthority(directory);
  const keys = await newKeys();
  const now = Date.now();
  const certificate = await X509CertificateGenerator.create(
    {
      serialNumber: newSerial(),
      subject: [{ O: [organizationOf(wanted.role)] }, { CN: [wanted.name] }],
      issuer: authority.certificate.subjectName,
      notBefore: new Date(now - BACKDATE_MS),
      // A certificate cannot outlive its CA.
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

/**
 * Revokes all certificates that were issued for these names, and returns the path of the CRL. If that file has several
 * lists, those of this CA are merged, and the others are kept.
 */
export async function revoke(directory: string, names: readonly string[]): Promise<string> {
  const authority = await openAuthority(directory);
  const file = join(directory, REVOKED_FILE);
  const lists = await crlsIn(await textIn(file), file);
  const ca = new NodeCertificate(pemOf(authority.certificate));
  const own = lists.map(({ crl }) => crl).filter((crl) => crl.names(ca));
  if (lists.some(({ crl }) => !crl.isComplete) && !own.some(({ isComplete }) => isComplete))
    throw certsError(`${file} is not a full CRL, so a new one would omit revocations`, 'restore the full CRL from the copy on a node');
  const entries = new Map(own.flatMap((crl) => [...crl.entries()]));
  const issued = (await textIn(join(directory, ISSUED_FILE))).split('\n').map((line) => line.split(' '));
  for (const name of names) {
    const serials = issued.filter(([, known]) => known === name).map(([serial = '']) => serial);
    if (serials.length === 0)
      throw certsError(`${directory} has issued no certificate for '${name}'`, 'use the name that `ledgerline certs show` prints');
    for (const serial of serials) if (!entries.has(serial)) entries.set(serial, new Date());
  }
  const [lastNumber = 0n] = own.map(({ number }) => number).sort((one, other) => Number(other - one));
  const list = await X509CrlGenerator.create(
    {
      issuer: authority.certificate.subjectName,
      // The CRL is valid as long as the CA. Nodes still enforce an expired CRL, but other programs reject it.
      nextUpdate: authority.certificate.notAfter,
      signingAlgorithm: SIGNING,
      signingKey: authority.key,
      // RFC 5280 §5.2 requires both.
      extensions: [
        await AuthorityKeyIdentifierExtension.create(authority.certificate.publicKey, false, webcrypto),
        new RawExtension(CRL_NUMBER, false, derInteger(lastNumber + 1n)),
      ],
      entries: [...entries].map(([serialNumber, revocationDate]) => ({ serialNumber, revocationDate })),
    },
    webcrypto,
  );
  const others = lists.filter(({ crl }) => !own.includes(crl)).map(({ der }) => der);
  await replace(file, [new Uint8Array(list.rawData), ...others].map(pemOfCrl).join(''), 0o644);
  return file;
}

/** The library's own PEM label is not the standard one. */
export function pemOfCrl(der: Uint8Array): string {
  return `${PemConverter.encode(new Uint8Array(der), 'X509 CRL')}\n`;
}

/** The first list of the file. Returns `undefined` if the file is missing or empty. */
export async function crlIn(file: string): Promise<Crl | undefined> {
  return (await crlsIn(await textIn(file), file))[0]?.crl;
}

/** Parses the text of a file with any number of lists. */
export async function crlsIn(text: string, file: string): Promise<{ readonly crl: Crl; readonly der: Uint8Array }[]> {
  try {
    const blocks = pemBlocks(text).filter(({ label }) => label.endsWith('CRL'));
    if (blocks.length === 0 && text !== '') throw new Error('it has no complete X509 CRL block');
    return await Promise.all(blocks.map(async ({ der }) => ({ crl: await Crl.parse(der), der })));
  } catch (cause) {
    throw certsError(`${file} is damaged: ${messageOf(cause)}`, 'restore it from the copy on a node', cause);
  }
}

function derInteger(value: bigint): Uint8Array<ArrayBuffer> {
  // The highest bit is the sign, and must be 0.
  const length = Math.floor(value.toString(2).length / 8) + 1;
  return Uint8Array.of(TAG.integer, length, ...Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex'));
}

/** Returns `''` if the file does not exist. */
export async function textIn(file: string): Promise<string> {
  try {
    return await readTextFile(file);
  } catch (cause) {
    if (hasCode(cause, 'ENOENT')) return '';
    throw certsError(`${file} cannot be read: ${messageOf(cause)}`, 'give a readable directory', cause);
  }
}

export function certsError(message: string, hint: string, cause?: unknown): CommandError {
  return new CommandError(message, { code: 'CERTS', hint, cause });
}

function extensionsFor({ name, role, hosts = [] }: CertificateRequest): Extension[] {
  // A client with host names, such as the gateway, can also serve them. Its role keeps it from posing as a node.
  const isServer = role === 'node' || hosts.length > 0;
  const purposes = isServer ? [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth] : [ExtendedKeyUsage.clientAuth];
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

/** Throws unless the directory has a CA with its key. */
export async function openAuthority(directory: string): Promise<{ readonly certificate: Certificate; readonly key: webcrypto.CryptoKey }> {
  try {
    const text = await readTextFile(join(directory, 'ca.crt'));
    const certificate = new X509Certificate(text);
    const key = createPrivateKey(await readTextFile(join(directory, 'ca.key')));
    if (!new NodeCertificate(text).checkPrivateKey(key)) throw new Error('ca.key does not match ca.crt');
    const der = key.export({ type: 'pkcs8', format: 'der' });
    return { certificate, key: await webcrypto.subtle.importKey('pkcs8', der, KEYS, false, ['sign']) };
  } catch (cause) {
    throw certsError(
      `${directory} has no CA created by \`ledgerline certs init\`: ${messageOf(cause)}`,
      'name its directory with --dir, or create one with `ledgerline certs init`',
      cause,
    );
  }
}

async function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(KEYS, true, ['sign', 'verify']);
}

/** Serial numbers must be positive. */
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
    const exists = hasCode(cause, 'EEXIST');
    throw certsError(
      exists ? `${path} already exists` : messageOf(cause),
      exists ? 'nothing was replaced: `ledgerline certs renew` issues a certificate again' : 'give a writable directory',
      cause,
    );
  }
}

/** Replaces the file atomically, because a node may be reading it. */
async function replace(path: string, text: string, mode: number): Promise<void> {
  await writeFile(`${path}.new`, text, { mode });
  await rename(`${path}.new`, path);
}
