// Authorizes each call on a TLS port by the role in the caller's certificate. Every connection is accepted, so that an
// unauthorized call can be refused with a reason. Its request is not read. After a refusal the connection accepts no
// more calls. The client reconnects, and is verified against the current certificate files and time.
// If the caller is a proxy, the certificate of the party for which it acts must not be revoked either.
import {
  Metadata,
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status as Status,
} from '@grpc/grpc-js';
import { readCertificateIds, readOnBehalfOf } from '@ledgerline/client/internal';
import { CODE_TRAILER, DENIAL_TRAILER, DENIALS, type Denial } from '#protocol';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { CallerFields, LogRpc } from '../events.ts';
import { type Denied, roleRefusal } from '../role-refusal.ts';
import { isPermitted, lowerRole, NODES_ONLY, type Permission, type Role } from '../roles.ts';
import { safeText, setTrailer } from '../safe-status.ts';
import { type Caller, Connections, type Party } from './connections.ts';
import { decodeIds } from './crl.ts';

export interface Access {
  readonly connections: Connections;
  readonly interceptor: ServerInterceptor;
}

/** The name and role in a valid certificate. */
export interface Certified {
  readonly name: string;
  readonly role: Role;
}

/** `permissions` is keyed by the method path. `connections` tracks the connections of the port. */
export function accessBy(permissions: ReadonlyMap<string, Permission>, log: LogRpc, connections = new Connections()): Access {
  const interceptor: ServerInterceptor = ({ path }, call) => {
    // grpc-js exposes only valid certificates, and the refusal has to describe an invalid one.
    const { session, caller, parties } = connections.at(call.getConnectionInfo()) ?? { caller: { why: 'the connection is closed' } };
    const name = path.slice(path.lastIndexOf('/') + 1);
    const permission = permissions.get(path) ?? NODES_ONLY;
    if (parties !== undefined && 'role' in caller && isPermitted(caller.role, permission))
      return checkingParty(call, { connections, parties, caller, log, name });
    const refuse = (metadata: Metadata): void => {
      forbid(call, { log, name, ...refusalOf(caller, { name, permission, metadata }) });
      // Calls in flight continue.
      session?.close();
    };
    return new ServerInterceptingCall(call, { start: (next) => next({ onReceiveMetadata: refuse }) });
  };
  return { connections, interceptor };
}

interface AuthorizedCall {
  readonly connections: Connections;
  readonly parties: Set<Party>;
  readonly caller: Certified;
  readonly log: LogRpc;
  readonly name: string;
}

/** Refuses a call for a party whose certificate is revoked. Otherwise the party is in `parties` until the call ends. */
function checkingParty(call: ServerInterceptingCallInterface, authorized: AuthorizedCall): ServerInterceptingCall {
  const { connections, parties, caller, log, name } = authorized;
  let party: Party | undefined;
  const onReceiveMetadata = (metadata: Metadata, proceed: (metadata: Metadata) => void) => {
    const encoded = readCertificateIds(metadata);
    const named = encoded.length === 0 ? undefined : readOnBehalfOf(metadata);
    // proxied-calls.ts refuses an invalid name or role.
    if (named === undefined || 'why' in named) return proceed(metadata);
    const fields = { who: caller.name, onBehalfOf: named.name, role: lowerRole(caller.role, named.role) };
    const refuse = (denial: Denial, detail: string): void => forbid(call, { log, name, caller: fields, denial, detail });
    try {
      party = { name: named.name, path: decodeIds(encoded) };
    } catch {
      return refuse('metadata', "the metadata with the caller's certificates is malformed: see client.proto");
    }
    if (connections.isPartyRevoked(party))
      return refuse('caller-certificate', `the certificate of the caller '${party.name}', or its CA, was revoked`);
    parties.add(party);
    return proceed(metadata);
  };
  // grpc-js calls `onCancel` whenever a call ends, even after a reply.
  const onCancel = (): void => void (party !== undefined && parties.delete(party));
  const intercepted = new ServerInterceptingCall(call, { start: (next) => next({ onReceiveMetadata, onCancel }) });
  // A rate limit can delay a handler until the connection has closed. grpc-js then reports no certificate, as it does
  // without TLS, and the call would bypass the handler's checks. `certified` stays.
  const context = {
    certified: caller,
    get sslPeerCertificate() {
      return call.getAuthContext().sslPeerCertificate;
    },
  };
  return Object.assign(intercepted, { getAuthContext: () => context });
}

interface Refusal extends Denied {
  readonly caller: CallerFields;
}

/** Logs the refusal of the call `name`, and fails the call with FORBIDDEN. */
export function forbid(call: ServerInterceptingCallInterface, refusal: Refusal & { readonly log: LogRpc; readonly name: string }): void {
  const { log, name, caller, denial, detail } = refusal;
  const details = safeText(detail);
  log({ kind: 'client-refused', ...caller, remote: call.getPeer(), call: name, code: 'FORBIDDEN', detail: details });
  const metadata = new Metadata();
  setTrailer(metadata, CODE_TRAILER, 'FORBIDDEN');
  setTrailer(metadata, DENIAL_TRAILER, String(DENIALS.indexOf(denial)));
  call.sendStatus({ code: Status.PERMISSION_DENIED, details, metadata });
}

/** The party that an unauthenticated client claims to act for is not recorded. */
function refusalOf(caller: Caller, call: { readonly name: string; readonly permission: Permission; readonly metadata: Metadata }): Refusal {
  if ('why' in caller) return { caller: {}, denial: 'certificate', detail: caller.why };
  const named = readOnBehalfOf(call.metadata);
  const party = named === undefined || 'why' in named ? undefined : named;
  const denied = defined(roleRefusal(call.name, call.permission, { certified: caller, onBehalfOf: party }), 'the cause of a refusal');
  if (party === undefined) return { caller: { who: caller.name, role: caller.role }, ...denied };
  return { caller: { who: caller.name, onBehalfOf: party.name, role: lowerRole(caller.role, party.role) }, ...denied };
}
