// Translates OpenSSL's verification errors into messages that name the cause.
import type { PeerCertificate, TLSSocket } from 'node:tls';

/** The codes for a chain that does not reach a trust anchor. A missing intermediate CA produces the same codes. */
const NO_ISSUER = ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY', 'UNABLE_TO_GET_ISSUER_CERT'];

/**
 * Returns the rest of an error message that starts with "the certificate", or `undefined` if the certificate is valid.
 * `side` is the role of its owner on this connection, and `verifier` names the process that checks it.
 */
export function certificateFault(
  { authorized, authorizationError }: Pick<TLSSocket, 'authorized' | 'authorizationError'>,
  { valid_to: end = '' }: Partial<Pick<PeerCertificate, 'valid_to'>>,
  side: 'client' | 'server',
  verifier = 'this node',
): string | undefined {
  if (authorized) return undefined;
  const code = String(authorizationError);
  // OpenSSL reports the same code whether the certificate or one of its CAs has expired.
  if (code === 'CERT_HAS_EXPIRED') return Date.parse(end) > Date.now() ? 'is from a CA that has expired' : `expired at ${end}`;
  if (code === 'CERT_NOT_YET_VALID') return 'is not valid yet: compare the clocks';
  if (code === 'INVALID_PURPOSE') return `is not for ${side}s: it lacks the extended key usage ${side}Auth`;
  if (code === 'CERT_REJECTED') return `is from a CA that is not for ${side}s: the CA lacks the extended key usage ${side}Auth`;
  // Node.js has no code for weak keys and hashes, or for violated name constraints.
  if (code === 'UNSPECIFIED')
    return 'is rejected by OpenSSL, for example for a weak key or hash: `openssl verify -auth_level 2` names the cause';
  const hint = NO_ISSUER.includes(code) ? ', or its file lacks an intermediate CA of the chain' : '';
  return `is from a CA that ${verifier} does not trust (${code})${hint}`;
}
