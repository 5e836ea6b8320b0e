// Authorizes the calls that a proxy makes on behalf of another party, with or without TLS: see "Proxies" in
// client.proto. On a TLS port, access.ts has already checked the role of the proxy itself.
// Also authorizes the exemption from the pause, which depends only on the certificate.
import { type Metadata, ServerInterceptingCall, type ServerInterceptor } from '@grpc/grpc-js';
import { readOnBehalfOf, readReconcile } from '@ledgerline/client/internal';
import { ACCEPTS_METADATA, ledgerService } from '#protocol';
import type { LogRpc } from '../events.ts';
import { type Denied, roleRefusal } from '../role-refusal.ts';
import { ADMIN, NODES_ONLY } from '../roles.ts';
import { forbid } from '../tls/access.ts';
import { type CallerContext, callerOf, contextOf } from './caller.ts';
import { CLIENT_ROLES } from './client-roles.ts';

const OLD_CLIENT = `a scoped caller needs a client library of version 0.3.0 or later, or the metadata '${ACCEPTS_METADATA.key}: ${ACCEPTS_METADATA.value}'`;

/** Refuses invalid metadata and insufficient roles. Later interceptors and handlers get the party from `callerOf`. */
export function authorizeProxiedCalls(log: LogRpc): ServerInterceptor {
  return ({ path }, call) => {
    const { certified } = contextOf(call);
    let context: CallerContext = { certified };
    const name = path.slice(path.lastIndexOf('/') + 1);
    const refusalOf = (metadata: Metadata): Denied | undefined => {
      if (readReconcile(metadata)) {
        const denied = roleRefusal('reconciling or resuming', ADMIN, { certified });
        if (denied !== undefined) return denied;
        context = { certified, reconcile: true };
      }
      const party = readOnBehalfOf(metadata);
      if (party !== undefined) {
        if ('why' in party) return { denial: 'metadata', detail: party.why };
        if (certified?.role === 'scoped')
          return { denial: 'scope', detail: `the scoped caller '${certified.name}' cannot act on behalf of another` };
        context = { ...context, onBehalfOf: party };
        const denied = roleRefusal(name, CLIENT_ROLES.get(path) ?? NODES_ONLY, context);
        if (denied !== undefined) return denied;
      }
      const isScopedSubmit = (party ?? certified)?.role === 'scoped' && path === ledgerService.submit.path;
      return isScopedSubmit && !metadata.get(ACCEPTS_METADATA.key).includes(ACCEPTS_METADATA.value)
        ? { denial: 'metadata', detail: OLD_CLIENT }
        : undefined;
    };
    const onReceiveMetadata = (metadata: Metadata, proceed: (metadata: Metadata) => void): void => {
      const denied = refusalOf(metadata);
      if (denied === undefined) proceed(metadata);
      else forbid(call, { log, name, caller: callerOf(intercepted), ...denied });
    };
    const intercepted: ServerInterceptingCall = new ServerInterceptingCall(call, { start: (next) => next({ onReceiveMetadata }) });
    return Object.assign(intercepted, { getAuthContext: () => context });
  };
}
