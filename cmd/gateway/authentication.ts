// Identifies the caller of a request by its bearer token or its client certificate. The API and the nodes check roles.
import { X509Certificate } from 'node:crypto';
import { organizationsOf, type TlsIdentity } from '@ledgerline/client/internal';
import type { FastifyRequest } from 'fastify';
import { NAME_BYTES_MAX } from '#protocol';
import type { HttpCaller } from '../../rpc/http/api-context.ts';
import { Problem } from '../../rpc/http/problem.ts';
import { roleAmong } from '../../rpc/roles.ts';
import { encodeIds } from '../../rpc/tls/crl.ts';
import { unauthenticated, unusableFile } from './authentication-errors.ts';
import { bearerOf } from './bearer-token.ts';
import type { HttpsPort } from './https-port.ts';
import type { IssuerStore, VerifiedJwt } from './issuer-store.ts';
import { isJwt } from './jwt.ts';
import type { TokenStore } from './token-store.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** Set by `prepareCredentials` if the bearer token is for the issuers to verify. */
    jwt: VerifiedJwt | Error | null;
  }
}

/** A source is `undefined` if the gateway does not accept that kind of credential. */
export interface Credentials {
  readonly tokens: TokenStore | undefined;
  readonly issuers: IssuerStore | undefined;
  readonly certificates: Pick<HttpsPort, 'callerOf'> | undefined;
  /** The caller of every request if the gateway accepts none of them. */
  readonly anonymous: HttpCaller;
  readonly isInMemory?: boolean | undefined;
}

/** Without authentication, a caller has the role of the gateway's own certificate. */
export function anonymousCaller(identity: TlsIdentity | undefined): HttpCaller {
  const pem = identity?.options.cert;
  const role = typeof pem === 'string' ? roleAmong(organizationsOf(new X509Certificate(pem).toLegacyObject())) : undefined;
  return { name: undefined, role: role === undefined || role === 'node' ? 'admin' : role };
}

/**
 * Does the asynchronous work that must precede `authenticate`, which reports any failure. Returns `undefined` if there
 * is none, as for a token that has been used before.
 */
export function prepareCredentials(request: FastifyRequest, { tokens, issuers }: Credentials): Promise<void> | undefined {
  const bearer = bearerOf(request);
  if (bearer === undefined) return undefined;
  const { token, hash } = bearer;
  if (issuers === undefined || (tokens !== undefined && !isJwt(token))) {
    // The token may have been created since the last poll.
    return tokens?.callerOf(hash) === undefined ? tokens?.file.refresh() : undefined;
  }
  const keep = (result: VerifiedJwt | Error): undefined => {
    request.jwt = result;
  };
  const verified = issuers.verify(token, hash);
  return verified instanceof Promise ? verified.then(keep, keep) : keep(verified);
}

/**
 * Throws UNAUTHENTICATED, FORBIDDEN if no rule admits a JWT or a token would be ignored, or UNAVAILABLE if a token
 * cannot be checked. A token takes precedence, even if it is invalid, so that a revoked token cannot fall back to the
 * certificate of a proxy.
 */
export function authenticate(request: FastifyRequest, { tokens, issuers, certificates, anonymous, isInMemory }: Credentials): HttpCaller {
  const bearers = tokens ?? issuers;
  // The gateway's rights, or those of a proxy's certificate, may be wider than those of the token.
  if (bearers === undefined && bearerOf(request)?.token.startsWith('llt_')) throw ignoredToken();
  if (bearers === undefined && certificates === undefined) {
    if (!isInMemory) checkAnonymous(request);
    return anonymous;
  }
  if (request.jwt instanceof Error) throw request.jwt;
  if (issuers !== undefined && request.jwt !== null) return issuers.callerOf(request.jwt);
  const { authorization } = request.headers;
  if (bearers !== undefined && authorization !== undefined) return byToken(request, tokens);
  const owner = certificates?.callerOf(request.raw.socket);
  if (owner === undefined) {
    const accepted = [bearers && 'the header `Authorization: Bearer TOKEN`', certificates && 'a client certificate'];
    throw unauthenticated('the request has no credentials that this gateway accepts', `send ${accepted.filter(Boolean).join(', or ')}`);
  }
  const hint = 'use a valid client certificate, such as one from `ledgerline certs issue`';
  if ('why' in owner) throw unauthenticated(owner.why, hint);
  if (owner.name === '' || Buffer.byteLength(owner.name) > NAME_BYTES_MAX)
    throw unauthenticated(`the common name (CN) of the certificate must have 1 to ${NAME_BYTES_MAX} bytes`, hint);
  if (issuers?.isReserved(owner.name))
    throw unauthenticated(`the common name (CN) '${owner.name}' starts with the label of an issuer`, 'use another CN, or change the label');
  return { name: owner.name, role: owner.role === 'node' ? 'admin' : owner.role, certificateIds: encodeIds(owner.path) };
}

const FORWARDING_HEADER = /^(?:forwarded|via|x-forwarded-.*|x-real-ip)$/;

/** Such a caller expects to be identified, and would get the gateway's rights, which may be wider than its own. */
function checkAnonymous({ headers }: FastifyRequest): void {
  if (headers.authorization) throw ignoredToken();
  const forwarding = Object.keys(headers).find((name) => FORWARDING_HEADER.test(name));
  if (forwarding === undefined) return;
  throw new Problem('FORBIDDEN', `a proxy added the header ${forwarding.slice(0, 64)}, but this gateway authenticates nobody`, {
    refusal: { subject: 'request', advice: 'start the gateway with --behind-tls-proxy and --tokens or --issuers, or call it directly' },
  });
}

function ignoredToken(): Problem {
  return new Problem('FORBIDDEN', 'the request has a token, but this gateway checks none', {
    refusal: { subject: 'request', advice: 'start the gateway with --tokens or --issuers, or send no Authorization header' },
  });
}

function byToken(request: FastifyRequest, tokens: TokenStore | undefined): HttpCaller {
  const bearer = bearerOf(request);
  if (bearer === undefined) {
    const hint = 'write `Authorization: Bearer TOKEN`; oauth2-proxy needs --pass-authorization-header';
    throw unauthenticated('the Authorization header has no bearer token', hint);
  }
  const caller = tokens?.callerOf(bearer.hash);
  if (caller !== undefined) return caller;
  if (tokens?.file.hasFault) throw unusableFile('tokens');
  if (isJwt(bearer.token))
    throw unauthenticated('the token is a JWT, but the gateway trusts no issuer', 'start the gateway with --issuers');
  throw unauthenticated('the token is unknown or was revoked', 'create one with `ledgerline gateway token create`');
}
