// The interface between the HTTP API in this folder and the gateway process that hosts it (cmd/gateway).
import type { Ledgerline } from '@ledgerline/client';
import type { FastifyRequest } from 'fastify';
import type { Role } from '../roles.ts';

/** The roles that an HTTP caller can have. */
export type CallerRole = Exclude<Role, 'node'>;

/** The authenticated sender of a request. */
export interface HttpCaller {
  /** The name of its token, or the CN of its certificate. `undefined` if the gateway runs without authentication. */
  readonly name: string | undefined;
  readonly role: CallerRole;
  /** If a certificate authenticated it: the encoded ids of the path, which the nodes check against their CRLs. */
  readonly certificateIds?: Buffer;
  /** If a JWT authenticated it: the `sub` claim. */
  readonly subject?: string;
  readonly displayName?: string | undefined;
  /** `name` comes from a rule, so other subjects may have it too. */
  readonly hasSharedName?: boolean;
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Set by a host that authenticates the request in a hook of its own, so that the API need not repeat that. */
    authenticated: HttpCaller | null;
    /** Set once the caller is authorized for the route. */
    caller: HttpCaller | null;
  }
}

/** What the gateway reaches of a partition: its leader, only a follower with current data, or neither. */
export type Contact = 'leader' | 'follower' | 'none';

export interface ApiContext {
  /**
   * Authenticates the request with the current credentials, or throws a `Problem`. An open stream calls it
   * periodically, so that revocation or expiry ends the stream.
   */
  authenticate(request: FastifyRequest): HttpCaller;
  /**
   * Returns the client that acts on behalf of the caller, and connects it if necessary. The client stays open at least
   * until the response to `request` has ended. Rejects with LedgerlineError.
   */
  ledgerFor(caller: HttpCaller, request: FastifyRequest): Ledgerline | Promise<Ledgerline>;
  /** Called for each request, and periodically for each open stream. An election does not change the result. */
  contactWith(partition: number): Contact;
  /** The deadline of each call to the cluster. */
  readonly deadlineMs: number;
  /** The maximum number of open event streams and exports, for each caller. */
  readonly streamsMax: number;
  /** The maximum number of requests in flight, including streams, for each caller. */
  readonly requestsMax: number;
  /** The name of the console's time zone, if the operator has chosen one. */
  readonly timeZone?: string | undefined;
  /** Aborted when the gateway starts to shut down, which ends the open streams. */
  readonly closing: AbortSignal;
}
