// Verifies the form, the signature and the times of a JWT, following RFC 8725. issuer-rules.ts checks the claims whose
// validity depends on the issuers file.
import { decodeJwt, decodeProtectedHeader, errors, jwtVerify } from 'jose';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { Problem } from '../../rpc/http/problem.ts';
import { quoted, unauthenticated } from './authentication-errors.ts';
import type { IssuerKeys, PublicKey } from './issuer-keys.ts';
import type { Claims } from './issuer-rules.ts';

const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519'];
const SKEW_SECONDS = 60;
/** The types of ID tokens and access tokens. An issuer signs others, such as logout tokens, with the same key. */
const TYPE = /^(?:application\/)?(?:(?:at\+|id_token\+)?jwt|jose)$/i;
const SEND_ANOTHER = 'send an unchanged ID token or access token of the issuer';

/** Nothing in it is verified yet. */
interface DecodedJwt {
  readonly token: string;
  readonly kid: unknown;
  readonly claims: Claims;
}

/** Whether a bearer token starts with an encoded JSON object and a dot. */
export function isJwt(token: string): boolean {
  return /^e[wy][\w-]+\./.test(token);
}

/** Throws UNAUTHENTICATED. */
export function decode(token: string): DecodedJwt {
  let header: Claims;
  let claims: Claims;
  try {
    header = decodeProtectedHeader(token);
    claims = decodeJwt(token);
  } catch {
    throw unauthenticated('the token is not a signed JWT', `${SEND_ANOTHER}; other tokens need a gateway with --tokens`);
  }
  const { alg, kid, typ = 'JWT' } = header;
  if (!ALGORITHMS.some((one) => one === alg))
    throw unauthenticated(`the algorithm ${quoted(alg)} is not accepted`, `have the issuer sign with one of ${ALGORITHMS.join(', ')}`);
  if (typeof typ !== 'string' || !TYPE.test(typ)) throw unauthenticated(`the token has the type ${quoted(typ)}`, SEND_ANOTHER);
  checkExpiry(claims);
  return { token, kid, claims };
}

/** Throws UNAUTHENTICATED. */
export function checkExpiry({ exp }: Claims): void {
  if (typeof exp !== 'number' || !Number.isFinite(exp))
    throw unauthenticated('the token has no expiry', 'have the issuer add `exp`, as a number');
  if (Date.now() >= (exp + SKEW_SECONDS) * 1000)
    throw unauthenticated(`the token expired at ${new Date(exp * 1000).toJSON()}`, 'sign in again, or send a new token');
}

/** Returns the key that signed the token. Throws UNAUTHENTICATED or UNAVAILABLE. */
export async function verify({ token, kid }: DecodedJwt, keys: IssuerKeys): Promise<PublicKey> {
  const cached = keys.candidates(kid);
  let signer = await findSigner(token, cached);
  if (signer === undefined) {
    // An issuer can reuse a key id for a new key. During an outage, the cached key with that id decides.
    await keys.update().catch((error: unknown) => {
      if (kid === undefined || cached.length === 0) throw error;
    });
    signer = await findSigner(token, keys.candidates(kid));
  }
  if (signer !== undefined) return signer;
  throw keys.candidates(kid).length === 0 ? unknownKey(kid) : unauthenticated('the signature of the token is invalid', SEND_ANOTHER);
}

export function unknownKey(kid: unknown): Problem {
  return unauthenticated(`the issuer does not publish the token's key ${quoted(kid)}`, 'sign in again, or send a new token');
}

async function findSigner(token: string, candidates: readonly PublicKey[]): Promise<PublicKey | undefined> {
  let failure: unknown;
  for (const key of candidates) {
    try {
      await jwtVerify(token, key.resolve, { algorithms: ALGORITHMS, clockTolerance: SKEW_SECONDS });
      return key;
    } catch (error) {
      if (error instanceof errors.JWSSignatureVerificationFailed || error instanceof errors.JWKSNoMatchingKey) continue;
      if (error instanceof errors.JWTClaimValidationFailed && error.claim === 'nbf')
        throw unauthenticated('the token is not valid yet', 'check the clocks of the gateway and the issuer');
      // A malformed or weak key must not hide the keys after it.
      failure ??= error;
    }
  }
  if (failure !== undefined) throw unauthenticated(`the token cannot be verified: ${quoted(messageOf(failure))}`, SEND_ANOTHER);
  return undefined;
}
