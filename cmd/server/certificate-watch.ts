// Logs when a certificate of this node or of a client is about to expire, or when peers would reject this node. If all
// node certificates expire together, the cluster stops, and these lines explain the outage.
import type { SecureContextOptions } from 'node:tls';
import type { TlsIdentity } from '@ledgerline/client/internal';
import { expiryOf, firstToExpire, type IsRevoked, nameOf, ownPath, renewalTimeOf, revocationFault } from '../../rpc/tls/chain.ts';
import type { ClientCertificate } from '../../rpc/tls/client-certificates.ts';
import { ownFault } from '../../rpc/tls/own-handshake.ts';
import type { Log, LogFields } from './log-lines.ts';

/** How often the certificate is verified. A persistent failure is logged each time. */
const VERIFY_INTERVAL_MS = 600_000;
/** Warnings are repeated once a day. */
const WARN_AGAIN_MS = 86_400_000;

type CertificateOptions = Pick<SecureContextOptions, 'ca' | 'cert'>;

export type CertificateProblem = readonly ['certificate-invalid' | 'certificate-ends', LogFields];

/** Returns `undefined` if the chain is valid and does not expire soon. `now` is Unix time in milliseconds. */
export async function certificateProblem(
  options: SecureContextOptions,
  now: number,
  isRevoked?: IsRevoked,
): Promise<CertificateProblem | undefined> {
  const reason = await ownFault(options, isRevoked);
  if (reason !== undefined) return ['certificate-invalid', { reason }];
  const path = ownPath(options);
  if (now <= renewalTimeOf(path)) return undefined;
  return ['certificate-ends', { ends: new Date(expiryOf(path)).toISOString(), name: nameOf(firstToExpire(path)) }];
}

/** Whether a certificate of the chain is due for renewal. `now` is Unix time in milliseconds. */
export function isDueForRenewal(options: CertificateOptions, now: number): boolean {
  return now > renewalTimeOf(ownPath(options));
}

/** The earliest expiry in the chain, as Unix time in milliseconds. */
export function certificateExpiry(options: CertificateOptions): number {
  return expiryOf(ownPath(options));
}

/**
 * Returns a function to call periodically. It verifies the chain every `VERIFY_INTERVAL_MS`, and immediately if the
 * chain has just become invalid or valid again.
 */
export function certificateChecker(
  identity: Pick<TlsIdentity, 'options'>,
  log: Log,
  isRevoked: IsRevoked = () => false,
): () => Promise<void> {
  let verifiedAt = Number.NEGATIVE_INFINITY;
  let warnedAt = Number.NEGATIVE_INFINITY;
  let wasInvalid = false;
  return async () => {
    const now = performance.now();
    const path = ownPath(identity.options);
    const isInvalid = expiryOf(path) <= Date.now() || revocationFault(path, isRevoked) !== undefined;
    if (isInvalid === wasInvalid && now - verifiedAt < VERIFY_INTERVAL_MS) return;
    wasInvalid = isInvalid;
    verifiedAt = now;
    const problem = await certificateProblem(identity.options, Date.now(), isRevoked);
    if (problem === undefined) return;
    const [event, fields] = problem;
    if (event === 'certificate-ends' && now - warnedAt < WARN_AGAIN_MS) return;
    if (event === 'certificate-ends') warnedAt = now;
    log(event, fields);
  };
}

/** Returns a function that takes the current warnings, and logs each when it appears and then once a day. */
export function dailyWarnings(
  log: Log,
): (current: { readonly clients: readonly ClientCertificate[]; readonly crls: readonly string[] }) => void {
  let loggedAt = new Map<string, number>();
  return ({ clients, crls }) => {
    const now = performance.now();
    const before = loggedAt;
    loggedAt = new Map();
    const warn = (event: 'client-certificate-ends' | 'crl-warning', fields: LogFields): void => {
      const key = JSON.stringify(fields);
      const last = before.get(key) ?? Number.NEGATIVE_INFINITY;
      const isDue = now - last >= WARN_AGAIN_MS;
      loggedAt.set(key, isDue ? now : last);
      if (isDue) log(event, fields);
    };
    for (const { name, expiresAt, expiresSoon } of clients)
      if (expiresSoon) warn('client-certificate-ends', { name, ends: new Date(expiresAt).toISOString() });
    for (const reason of crls) warn('crl-warning', { reason });
  };
}
