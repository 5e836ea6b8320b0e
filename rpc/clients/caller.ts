// The identity of a caller at the client port: the name and role in its certificate, the party for which it
// acts, and its address.
import type { PeerCertificate } from 'node:tls';
import { ServerInterceptingCall, type ServerInterceptingCallInterface, type ServerInterceptor } from '@grpc/grpc-js';
import type { OnBehalfOf } from '@ledgerline/client';
import { commonNameOf, organizationsOf } from '@ledgerline/client/internal';
import type { CallerFields } from '../events.ts';
import { isSubmit } from '../limits/client-usage.ts';
import { lowerRole, roleAmong } from '../roles.ts';

export interface ClientIdentity extends CallerFields {
  readonly remote: string;
}

/** The auth context of a call. proxied-calls.ts adds `onBehalfOf` when the metadata arrives. */
export interface CallerContext {
  readonly sslPeerCertificate?: PeerCertificate;
  readonly onBehalfOf?: OnBehalfOf;
}

/** Call this when the metadata arrives: a closed connection has no certificate. For submits, see `pinCertificate`. */
export function callerOf(call: Pick<ServerInterceptingCallInterface, 'getAuthContext' | 'getPeer'>): ClientIdentity {
  return { ...callerFields(call.getAuthContext()), remote: call.getPeer() };
}

/** Without TLS a client has no identity, and only the role that it declares restricts it. */
function callerFields({ sslPeerCertificate: certificate, onBehalfOf: party }: CallerContext): CallerFields {
  if (certificate === undefined) return party === undefined ? { role: 'unprotected' } : { onBehalfOf: party.name, role: party.role };
  const who = commonNameOf(certificate);
  const role = roleAmong(organizationsOf(certificate));
  return party === undefined ? { who, role } : { who, onBehalfOf: party.name, role: role && lowerRole(role, party.role) };
}

/**
 * Makes a submit call keep the certificate that it started with. A rate limit can delay its handler until the
 * connection has closed, and the call would then be treated as a plaintext call, which bypasses the role checks.
 */
export const pinCertificate: ServerInterceptor = ({ path }, call) => {
  if (!isSubmit(path)) return call as ServerInterceptingCall;
  const context = call.getAuthContext();
  return Object.assign(new ServerInterceptingCall(call), { getAuthContext: () => context });
};
