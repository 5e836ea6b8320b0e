// Identifies the caller of a request by its bearer token or its client certificate. The API and the nodes check roles.
import { X509Certificate } from 'node:crypto';
import { organizationsOf, type TlsIdentity } from '@ledgerline/client/internal';
import type { FastifyRequest } from 'fastify';
import type { Ambiguity } from '../../rpc/http/ambiguous-values.ts';
import type { HttpCaller } from '../../rpc/http/api-context.ts';
import { Problem } from '../../rpc/http/problem.ts';
import { roleAmong } from '../../rpc/roles.ts';
import { encodeIds } from '../../rpc/tls/crl.ts';
import type { HttpsPort } from './https-port.ts';
import type { TokenStore } from './token-store.ts';

/** The limit of the client protocol for the name of a caller. */
const NAME_BYTES_MAX = 64;

/** A source is `undefined` if the gateway does not accept that kind of credential. */
export interface Credentials {
  readonly tokens: Pick<TokenStore, 'callerOf' | 'hasFault'> | undefined;
  readonly certificates: Pick<HttpsPort, 'callerOf'> | undefined;
  /** The caller of every request if the gateway accepts neither. */
  readonly anonymous: HttpCaller;
}

/** Without authentication, a caller has the role of the gateway's own certificate. */
export function anonymousCaller(identity: TlsIdentity | undefined): HttpCaller {
  const pem = identity?.options.cert;
  const role = typeof pem === 'string' ? roleAmong(organizationsOf(new X509Certificate(pem).toLegacyObject())) : undefined;
  return { name: undefined, role: role === undefined || role === 'node' ? 'admin' : role };
}

/**
 * Throws UNAUTHENTICATED, or UNAVAILABLE if a token cannot be checked. A token takes precedence, even if it is invalid,
 * so that a revoked token cannot fall back to the certificate of a proxy.
 */
export function authenticate(request: FastifyRequest, { tokens, certificates, anonymous }: Credentials): HttpCaller {
  if (tokens === undefined && certificates === undefined) return anonymous;
  const { authorization } = request.headers;
  if (tokens !== undefined && authorization !== undefined) return byToken(authorization, tokens);
  const owner = certificates?.callerOf(request.raw.socket);
  if (owner === undefined) {
    const accepted = [tokens && 'the header `Authorization: Bearer TOKEN`', certificates && 'a client certificate'];
    throw unauthenticated('the request has no credentials that this gateway accepts', `send ${accepted.filter(Boolean).join(', or ')}`);
  }
  const hint = 'use a valid client certificate, such as one from `ledgerline certs issue`';
  if ('why' in owner) throw unauthenticated(owner.why.replace('this node', 'the gateway'), hint);
  if (owner.name === '' || Buffer.byteLength(owner.name) > NAME_BYTES_MAX)
    throw unauthenticated(`the common name (CN) of the certificate must have 1 to ${NAME_BYTES_MAX} bytes`, hint);
  return { name: owner.name, role: owner.role === 'node' ? 'admin' : owner.role, certificateIds: encodeIds(owner.path) };
}

export function bearerToken(authorization = ''): string | undefined {
  return /^Bearer +(\S+)$/i.exec(authorization)?.[1];
}

/** A gateway without a tokens file would serve the owner of a token with other rights, which may be wider. */
export function findIgnoredToken({ headers }: FastifyRequest, { tokens }: Credentials): Ambiguity | undefined {
  if (tokens !== undefined || !bearerToken(headers.authorization)?.startsWith('llt_')) return undefined;
  return {
    detail: 'the request has a token, but this gateway checks none',
    hint: 'start the gateway with --tokens, or send no token',
    level: 2,
  };
}

function byToken(authorization: string, tokens: NonNullable<Credentials['tokens']>): HttpCaller {
  const token = bearerToken(authorization);
  if (token === undefined) throw unauthenticated('the Authorization header has no bearer token', 'write `Authorization: Bearer TOKEN`');
  const caller = tokens.callerOf(token);
  if (caller !== undefined) return caller;
  if (tokens.hasFault) {
    const hint = "repeat the request when the operator has corrected the file: the gateway's log has the cause";
    throw new Problem('UNAVAILABLE', 'the gateway cannot use its tokens file', { hint });
  }
  throw unauthenticated('the token is unknown or was revoked', 'create one with `ledgerline gateway token create`');
}

function unauthenticated(detail: string, hint: string): Problem {
  return new Problem('UNAUTHENTICATED', detail, { hint });
}
