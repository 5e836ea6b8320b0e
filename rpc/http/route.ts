// The description of a route, from which api.ts serves it and openapi.ts documents it.
import type { Ledgerline } from '@ledgerline/client';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import type { Permission } from '../roles.ts';
import type { ApiContext, HttpCaller } from './api-context.ts';
import type { RouteHints } from './hints.ts';
import { admissionOf } from './in-flight.ts';
import type { ResponseStream } from './response-stream.ts';

/** A request that is authenticated, authorized and valid. */
export interface Call<Params = unknown, Query = unknown, Body = unknown> {
  readonly params: Params;
  readonly query: Query;
  readonly body: Body;
  /** The idempotency key. Empty if the route needs none. */
  readonly key: string;
  /** The partition that the request names, or 1. */
  readonly partition: number;
  /** The request needs a leader that the gateway has been unable to reach. */
  readonly isCutOff: boolean;
  readonly caller: HttpCaller;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
  /** The options of each SDK call. The signal lives as long as the connection: see `Admission.abandoned`. */
  readonly options: { readonly deadlineMs: number; readonly signal: AbortSignal };
  /** Takes one of the caller's streams, and releases it when `send` settles. */
  stream(send: (stream: ResponseStream) => Promise<void>): Promise<undefined>;
}

interface RouteFields<Params, Query, Body> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** In OpenAPI's notation: `/v1/accounts/{id}`. */
  readonly path: string;
  readonly permission: Permission;
  readonly operationId: string;
  readonly tag: 'Accounts' | 'Payments' | 'Grants' | 'Keys' | 'Log' | 'State' | 'Cluster';
  readonly summary: string;
  readonly description: string;
  readonly needsKey?: true;
  readonly params?: z.ZodType<Params>;
  readonly query: z.ZodType<Query>;
  /** Request headers to document, by name. */
  readonly headers?: Readonly<Record<string, z.ZodType>>;
  readonly body?: z.ZodType<Body>;
  /** Replaces `body` in /openapi.json, if the handler validates parts of the body itself. */
  readonly publishedBody?: z.ZodType;
  /** The schema of the 200 response for each media type. */
  readonly responses: Readonly<Record<string, z.ZodType>>;
  readonly hints?: RouteHints;
}

/** The body of a 200 response, which is JSON unless the handler set another type. `undefined` if it was streamed. */
type Result = string | undefined;

export type Route<Params = unknown, Query = unknown, Body = unknown> = RouteFields<Params, Query, Body> &
  (
    | { handle(ledger: Ledgerline, call: Call<Params, Query, Body>): Promise<Result> }
    /** For a route that works while the cluster is down. */
    | { handleLocally(call: Call<Params, Query, Body>, context: ApiContext): Result }
  );

/** A GET route outside /v1, which /openapi.json does not describe. */
export interface PlainRoute {
  readonly path: string;
  /** A `public` route needs no credentials. */
  readonly permission: Permission | 'public';
  handle(request: FastifyRequest, reply: FastifyReply): Promise<unknown>;
}

declare module 'fastify' {
  interface FastifyContextConfig {
    readonly permission?: PlainRoute['permission'];
  }
}

export function addPlainRoute(app: FastifyInstance, { path, permission, handle }: PlainRoute): void {
  app.get(path, { config: { permission } }, handle);
}

/** Infers the types of a handler's arguments from the schemas. */
export function route<Params, Query, Body>(definition: Route<Params, Query, Body>): Route {
  return definition;
}

export function json(schema: z.ZodType): Route['responses'] {
  return { 'application/json': schema };
}

/** The options of a read that can take long. The nodes stop working on it when the caller disconnects. */
export function untilDisconnected({ options, request }: Call): Call['options'] {
  const abort = new AbortController();
  admissionOf(request).onEnd(() => abort.abort());
  return { ...options, signal: abort.signal };
}
