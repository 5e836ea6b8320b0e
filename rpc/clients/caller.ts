// The identity of a caller at the client port: the name and role in its certificate, the party for which it
// acts, and its address.
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import type { OnBehalfOf } from '@ledgerline/client';
import type { CallerFields } from '../events.ts';
import { lowerRole } from '../roles.ts';
import type { Certified } from '../tls/access.ts';

export interface ClientIdentity extends CallerFields {
  readonly remote: string;
}

/** The auth context of a call. access.ts adds `certified`. proxied-calls.ts adds the rest from the metadata. */
export interface CallerContext {
  readonly certified?: Certified | undefined;
  readonly onBehalfOf?: OnBehalfOf;
  readonly reconcile?: true;
}

export type IdentifiedCall = Pick<ServerInterceptingCallInterface, 'getAuthContext' | 'getPeer'>;

export function contextOf(call: IdentifiedCall): CallerContext {
  return call.getAuthContext() as CallerContext;
}

export function callerOf(call: IdentifiedCall): ClientIdentity {
  const context = contextOf(call);
  return { ...callerFields(context), ...(context.reconcile && { reconcile: true }), remote: call.getPeer() };
}

/** Without TLS a client has no identity, and only the role that it declares restricts it. */
function callerFields({ certified, onBehalfOf: party }: CallerContext): CallerFields {
  if (certified === undefined) return party === undefined ? { role: 'unprotected' } : { onBehalfOf: party.name, role: party.role };
  const { name: who, role } = certified;
  return party === undefined ? { who, role } : { who, onBehalfOf: party.name, role: lowerRole(role, party.role) };
}
