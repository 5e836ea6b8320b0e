// The certification path from a certificate to a trust anchor, and when it expires. OpenSSL decides whether a handshake
// is valid, but Node.js does not expose the path that it verified. Revocation and expiry checks need that path, also
// for connections that are already open, so it is rebuilt here from signatures.
import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, SecureContextOptions, TLSSocket } from 'node:tls';
import { certificatesIn, commonNameOf, isIssuedBy } from '@ledgerline/client/internal';

const DAY_MS = 86_400_000;

/** A certificate followed by its issuers. */
export type Chain = readonly [X509Certificate, ...X509Certificate[]];

/** `issuer` is `undefined` for the last certificate of a path. */
export type IsRevoked = (certificate: X509Certificate, issuer: X509Certificate | undefined) => boolean;

/** Maximum intermediates from a peer that are considered, because path building is quadratic in their number. */
const INTERMEDIATES_MAX = 16;
/**
 * A certificate expires soon when less than this fraction of its lifetime is left, and less than `RENEWAL_MS_MAX`.
 * Lifetimes range from a day to ten years, and automatic renewal happens earlier than this.
 */
const RENEWAL_FRACTION = 0.2;
const RENEWAL_MS_MAX = 30 * 86_400_000;
/** The same limits for an urgent renewal, which fails `status --check`. */
const URGENT_FRACTION = 0.1;
const URGENT_MS_MAX = 7 * DAY_MS;

/**
 * The path from the first of `presented` to the topmost of `authorities`; `undefined` if there is none. Like OpenSSL,
 * it prefers a trusted issuer to a presented one. Among several paths it prefers those that are valid now, and then
 * the one that expires last.
 */
export function pathOf([leaf, ...others]: Chain, authorities: readonly X509Certificate[]): Chain | undefined {
  const intermediates = others.slice(0, INTERMEDIATES_MAX).filter(({ ca }) => ca);
  const now = Date.now();
  const paths = new Map<X509Certificate, Chain | undefined>();
  const from = (certificate: X509Certificate): Chain | undefined => {
    if (paths.has(certificate)) return paths.get(certificate);
    // Cross-signed CAs form cycles.
    paths.set(certificate, undefined);
    const isTrusted = authorities.some(({ raw }) => raw.equals(certificate.raw));
    const issuersIn = (pool: readonly X509Certificate[]) => pool.filter((issuer) => isIssuedBy(certificate, issuer));
    const trusted = isTrusted && isIssuedBy(certificate, certificate) ? [] : issuersIn(authorities);
    const issuers = isTrusted || trusted.length > 0 ? trusted : issuersIn(intermediates);
    const [best] = issuers
      .map(from)
      .filter((path) => path !== undefined)
      .sort((one, other) => Number(isValidAt(other, now)) - Number(isValidAt(one, now)) || expiryOf(other) - expiryOf(one));
    const path: Chain | undefined = best !== undefined || isTrusted ? [certificate, ...(best ?? [])] : undefined;
    paths.set(certificate, path);
    return path;
  };
  return from(leaf);
}

/** The path of this node's own certificate. If none leads to `ca`, returns the certificates in its file. */
export function ownPath({ ca, cert }: Pick<SecureContextOptions, 'ca' | 'cert'>): Chain {
  const presented: Chain = [new X509Certificate(String(cert)), ...certificatesIn(String(cert)).slice(1)];
  return pathOf(presented, certificatesIn(String(ca))) ?? presented;
}

/** The certificates that the remote end presented, on a connection that OpenSSL has authorized. */
export function presentedBy(socket: TLSSocket, authorities: readonly X509Certificate[] | undefined): Chain {
  const linked = new Set<DetailedPeerCertificate>();
  const leaf = socket.getPeerCertificate(true);
  for (let next = leaf.issuerCertificate; next !== undefined && !linked.has(next); next = next.issuerCertificate) linked.add(next);
  const presented: [X509Certificate, ...X509Certificate[]] = [new X509Certificate(leaf.raw)];
  for (const { raw } of linked) presented.push(new X509Certificate(raw));
  if (authorities === undefined) return presented;
  const path = pathOf(presented, authorities);
  if (path !== undefined && isValidAt(path, Date.now())) return presented;
  // Node.js links only the first issuer with a matching name, but OpenSSL used a different one. This call returns all
  // presented certificates. It is a last resort, because it also removes them from the socket.
  for (let next = socket.getPeerX509Certificate()?.issuerCertificate; next !== undefined; next = next.issuerCertificate)
    presented.push(next);
  return presented;
}

function isValidAt(path: Chain, now: number): boolean {
  return expiryOf(path) > now && path.every(({ validFrom }) => Date.parse(validFrom) <= now);
}

/** The earliest expiry of these certificates, in milliseconds since 1970. */
export function expiryOf(certificates: readonly X509Certificate[]): number {
  return Math.min(...certificates.map(({ validTo }) => Date.parse(validTo)));
}

/** The time at which the first certificate of the path is due for renewal, in milliseconds since 1970. */
export function renewalTimeOf(path: Chain, { fraction = RENEWAL_FRACTION, msMax = RENEWAL_MS_MAX } = {}): number {
  const times = path.map(({ validFrom, validTo }) => {
    const end = Date.parse(validTo);
    return end - Math.min(fraction * (end - Date.parse(validFrom)), msMax);
  });
  return Math.min(...times);
}

export function isRenewalUrgent(path: Chain, now: number): boolean {
  return now > renewalTimeOf(path, { fraction: URGENT_FRACTION, msMax: URGENT_MS_MAX });
}

/** The certificate of the path that expires first. */
export function firstToExpire(path: Chain): X509Certificate {
  return path.reduce((first, next) => (expiryOf([next]) < expiryOf([first]) ? next : first));
}

export function nameOf(certificate: X509Certificate): string {
  return commonNameOf(certificate.toLegacyObject());
}

/** If a certificate of the path is revoked, returns the rest of a message that starts with "the certificate". */
export function revocationFault(path: Chain, isRevoked: IsRevoked): string | undefined {
  const revoked = path.find((certificate, at) => isRevoked(certificate, path[at + 1]));
  if (revoked === undefined) return undefined;
  return revoked === path[0] ? 'was revoked' : `is from the CA '${nameOf(revoked)}', which was revoked`;
}

/**
 * Like `revocationFault`, for a CA of the path that is expired or not yet valid. OpenSSL does not check this for a
 * trust anchor that is an intermediate CA.
 */
export function authorityFault([, ...authorities]: Chain, now: number): string | undefined {
  if (expiryOf(authorities) <= now) return 'is from a CA that has expired';
  const anchor = authorities.at(-1);
  const isEarly = anchor !== undefined && anchor.subject !== anchor.issuer && Date.parse(anchor.validFrom) > now;
  return isEarly ? 'is from a CA that is not valid yet: compare the clocks' : undefined;
}

/** A warning if a certificate of the path is due for renewal. It names the CA if that expires first. */
export function expiryWarning(path: Chain, now: number): string | undefined {
  if (now <= renewalTimeOf(path)) return undefined;
  const first = firstToExpire(path);
  const cause = first === path[0] ? '' : ` (the CA '${nameOf(first)}' expires first)`;
  return `the certificate of '${nameOf(path[0])}', or its CA, ${expiresIn(expiryOf(path), now)}${cause}`;
}

export function expiresIn(expiresAt: number, now: number): string {
  const days = daysUntil(expiresAt, now);
  return days < 0 ? 'has expired' : `expires in ${days} ${days === 1 ? 'day' : 'days'}`;
}

/** Whole days, rounded down. */
export function daysUntil(time: number, now: number): number {
  return Math.floor((time - now) / DAY_MS);
}
