// Decides when a certificate in a CA's directory must be issued or renewed.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { commonNameOf, organizationsOf } from '@ledgerline/client/internal';
import { roleAmong } from '../../rpc/roles.ts';
import { altNamesOf } from '../../rpc/tls/node-name.ts';
import { type CertificateRequest, crlIn, issue, textIn } from './authority.ts';
import { REVOKED_FILE } from './certs-directory.ts';

/** Renewing this early leaves weeks to notice that renewals fail, before the expiry warnings begin. */
const RENEWAL_FRACTION = 1 / 3;

export type DueReason = 'missing' | 'unusable' | 'revoked' | 'from another CA' | 'changed' | 'due for renewal';

/** Issues the certificate if `dueReason` has a reason, and returns that reason. */
export async function issueIfDue(directory: string, wanted: CertificateRequest): Promise<DueReason | undefined> {
  const reason = await dueReason(directory, wanted);
  if (reason !== undefined) await issue(directory, wanted, { isNew: false });
  return reason;
}

/** Returns why the certificate must be issued, or `undefined` if the existing one can stay. */
export async function dueReason(directory: string, wanted: CertificateRequest): Promise<DueReason | undefined> {
  const read = (file: string) => textIn(join(directory, file));
  const [text, key, ca] = await Promise.all([read(`${wanted.name}.crt`), read(`${wanted.name}.key`), read('ca.crt')]);
  if (text === '') return 'missing';
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(text);
    if (!certificate.checkPrivateKey(createPrivateKey(key))) return 'unusable';
    if (!certificate.verify(new X509Certificate(ca).publicKey)) return 'from another CA';
  } catch {
    return 'unusable';
  }
  if ((await crlIn(join(directory, REVOKED_FILE)))?.entries().has(certificate.serialNumber.toLowerCase())) return 'revoked';
  if (!matches(certificate, wanted)) return 'changed';
  const [from, to] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
  return Date.now() >= from + (to - from) * RENEWAL_FRACTION ? 'due for renewal' : undefined;
}

function matches(certificate: X509Certificate, { name, role, hosts = [] }: CertificateRequest): boolean {
  const subject = certificate.toLegacyObject();
  const wanted = [...new Set(role === 'node' ? [name, ...hosts] : hosts)];
  const names = altNamesOf(certificate.subjectAltName, 'DNS').map((host) => host.toLowerCase());
  return (
    commonNameOf(subject) === name &&
    roleAmong(organizationsOf(subject)) === role &&
    names.length + altNamesOf(certificate.subjectAltName, 'IP Address').length === wanted.length &&
    wanted.every((host) => (isIP(host) === 0 ? names.includes(host.toLowerCase()) : certificate.checkIP(host) !== undefined))
  );
}
