// Authorizes each call on a TLS port by the role in the caller's certificate. Every connection is accepted, so that an
// unauthorized call can be refused with a reason. Its request is not read. After a refusal the connection accepts no
// more calls. The client reconnects, and is verified against the current certificate files and time.
import {
  Metadata,
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status as Status,
} from '@grpc/grpc-js';
import { readOnBehalfOf } from '@ledgerline/client/internal';
import { CODE_TRAILER } from '#protocol';
import type { CallerFields, LogRpc } from '../events.ts';
import { hasRole, lowerRole, organizationOf, type Role } from '../roles.ts';
import { safeText, setTrailer } from '../safe-status.ts';
import { type Caller, Connections } from './connections.ts';

export interface Access {
  readonly connections: Connections;
  readonly interceptor: ServerInterceptor;
}

/**
 * `roles` has the minimum role for each method path; an unlisted method requires the role `node`. `connections` tracks
 * the connections of the port.
 */
export function accessBy(roles: ReadonlyMap<string, Role>, log: LogRpc, connections = new Connections()): Access {
  const interceptor: ServerInterceptor = ({ path }, call) => {
    // grpc-js exposes only valid certificates, and the refusal has to describe an invalid one.
    const { session, caller } = connections.at(call.getConnectionInfo()) ?? { caller: { why: 'the connection is closed' } };
    const name = path.slice(path.lastIndexOf('/') + 1);
    const minimumRole = roles.get(path) ?? 'node';
    if ('role' in caller && hasRole(caller.role, minimumRole)) return new ServerInterceptingCall(call);
    const refuse = (metadata: Metadata): void => {
      forbid(call, { log, name, ...refusalOf(caller, { name, minimumRole, metadata }) });
      // Calls in flight continue.
      session?.close();
    };
    return new ServerInterceptingCall(call, { start: (next) => next({ onReceiveMetadata: refuse }) });
  };
  return { connections, interceptor };
}

interface Refusal {
  readonly caller: CallerFields;
  readonly why: string;
}

/** Logs the refusal of the call `name`, and fails the call with FORBIDDEN. */
export function forbid(call: ServerInterceptingCallInterface, refusal: Refusal & { readonly log: LogRpc; readonly name: string }): void {
  const { log, name, caller, why } = refusal;
  const details = safeText(why);
  log({ kind: 'client-refused', ...caller, remote: call.getPeer(), call: name, code: 'FORBIDDEN', detail: details });
  const metadata = new Metadata();
  setTrailer(metadata, CODE_TRAILER, 'FORBIDDEN');
  call.sendStatus({ code: Status.PERMISSION_DENIED, details, metadata });
}

/** The party that an unauthenticated client claims to act for is not recorded. */
function refusalOf(caller: Caller, call: { readonly name: string; readonly minimumRole: Role; readonly metadata: Metadata }): Refusal {
  if ('why' in caller) return { caller: {}, why: caller.why };
  const { name, minimumRole, metadata } = call;
  const certificate = `the certificate of '${caller.name}' has O=${organizationOf(caller.role)}`;
  const party = readOnBehalfOf(metadata);
  if (party === undefined || 'why' in party) {
    const why = `${name} needs a certificate with O=${organizationOf(minimumRole)}; ${certificate}`;
    return { caller: { who: caller.name, role: caller.role }, why };
  }
  const role = lowerRole(caller.role, party.role);
  const cause = role === party.role ? '' : ` through this proxy, because ${certificate}`;
  const why = `${name} needs the role ${minimumRole}; '${party.name}' has the role ${role}${cause}`;
  return { caller: { who: caller.name, onBehalfOf: party.name, role }, why };
}
