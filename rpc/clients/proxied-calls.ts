// Authorizes the calls that a proxy makes on behalf of another party, with or without TLS: see "Proxies" in
// client.proto. On a TLS port, access.ts has already checked the role of the proxy itself.
import { ServerInterceptingCall, type ServerInterceptor } from '@grpc/grpc-js';
import { readOnBehalfOf } from '@ledgerline/client/internal';
import type { LogRpc } from '../events.ts';
import { hasRole } from '../roles.ts';
import { forbid } from '../tls/access.ts';
import { type CallerContext, callerOf } from './caller.ts';
import { CLIENT_ROLES } from './client-roles.ts';

/** Refuses invalid metadata and insufficient roles. Later interceptors and handlers get the party from `callerOf`. */
export function authorizeProxiedCalls(log: LogRpc): ServerInterceptor {
  return ({ path }, call) => {
    let context: CallerContext | undefined;
    const name = path.slice(path.lastIndexOf('/') + 1);
    const refuse = (why: string): void => forbid(call, { log, name, caller: callerOf(intercepted), why });
    const intercepted: ServerInterceptingCall = new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, proceed) => {
            const party = readOnBehalfOf(metadata);
            if (party === undefined) return proceed(metadata);
            if ('why' in party) return refuse(party.why);
            context = { ...call.getAuthContext(), onBehalfOf: party };
            const minimumRole = CLIENT_ROLES.get(path) ?? 'node';
            if (hasRole(party.role, minimumRole)) return proceed(metadata);
            return refuse(`${name} needs the role ${minimumRole}; '${party.name}' has the role ${party.role}`);
          },
        }),
    });
    intercepted.getAuthContext = () => context ?? call.getAuthContext();
    return intercepted;
  };
}
