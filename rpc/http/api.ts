// Assembles the HTTP API (docs/http-api.md) on Fastify. Each request is authenticated and authorized before its body is
// read, and validated before the cluster is contacted. The host owns listening, TLS, credentials and rate limits.
import type { Server } from 'node:http';
import type { ServerOptions as HttpsOptions } from 'node:https';
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { type FastifyHttpOptions, type FastifyInstance, type FastifyReply, type FastifyRequest, fastify } from 'fastify';
import { z } from 'zod';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { within } from '../../consensus/waits/within.ts';
import { isPermitted, NODES_ONLY } from '../roles.ts';
import { ACCOUNT_ROUTES } from './account-routes.ts';
import { ACCOUNT_TRANSACTION_ROUTES } from './account-transaction-routes.ts';
import { type AfterReads, afterReadsOf } from './after-reads.ts';
import { checkUnambiguous } from './ambiguous-values.ts';
import type { ApiContext, HttpCaller } from './api-context.ts';
import { BodyQueue } from './body-queue.ts';
import { CLUSTER_ROUTES } from './cluster-routes.ts';
import { badUrl, handleClientError, notFound, sendProblem } from './error-handlers.ts';
import { checked } from './fields.ts';
import { GRANT_ROUTES } from './grant-routes.ts';
import { idempotencyKey } from './idempotency-key.ts';
import { admissionOf, InFlight } from './in-flight.ts';
import { parseBody } from './json-body.ts';
import { LOG_ROUTES } from './log-routes.ts';
import { LOOKUP_ROUTES } from './lookup-routes.ts';
import { LOST_DEADLINE_MS, lacksContact, partitionLost, partitionOfRequest } from './lost-partition.ts';
import { openApiDocument } from './openapi.ts';
import { resumedQuery } from './page-cursor.ts';
import { Problem } from './problem.ts';
import { STREAM_TIMING, Streams, type StreamTiming } from './response-stream.ts';
import { addPlainRoute, type Call, type Route } from './route.ts';
import { EVENTS_TYPE, sendRetryableProblemAsEvent } from './server-events.ts';
import { WRITE_ROUTES } from './write-routes.ts';

export const ROUTES: readonly Route[] = [
  ...WRITE_ROUTES,
  ...ACCOUNT_ROUTES,
  ...ACCOUNT_TRANSACTION_ROUTES,
  ...GRANT_ROUTES,
  ...LOOKUP_ROUTES,
  ...LOG_ROUTES,
  ...CLUSTER_ROUTES,
];

const JSON_TYPE = 'application/json; charset=utf-8';
/** Above the 768 characters of a percent-encoded id, so that an id that is slightly too long gets a precise error. */
const SEGMENT_LENGTH_MAX = 2_048;

declare module 'fastify' {
  interface FastifyRequest {
    bodyBytes: Buffer | null;
  }
}

/** What the requests of all callers currently hold. */
export interface ApiUsage {
  readonly requests: number;
  readonly streams: number;
  readonly bodyBytes: number;
}

/** Fastify's server options, such as `bodyLimit`, `loggerInstance` and `trustProxy`, and the following. */
export interface ApiOptions extends FastifyHttpOptions<Server> {
  readonly https?: HttpsOptions | null | undefined;
  /** Adds the host's hooks, plugins and routes. They apply to the routes of the API, which are registered later. */
  readonly extend?: (app: FastifyInstance, usage: () => ApiUsage) => void;
  readonly streamTiming?: Partial<StreamTiming>;
}

/** Returns the server, which is not listening yet. A `Problem` that a hook or route of the host throws is sent too. */
export function createApi(context: ApiContext, { extend, streamTiming, ...serverOptions }: ApiOptions = {}): FastifyInstance {
  const app = fastify({
    ...serverOptions,
    routerOptions: { ...serverOptions.routerOptions, maxParamLength: SEGMENT_LENGTH_MAX },
    // Fastify's own 503 is not a problem document. A request during shutdown is served, or fails in the SDK.
    return503OnClosing: false,
    frameworkErrors: sendProblem,
    clientErrorHandler: handleClientError,
  });
  app.setErrorHandler(sendProblem);
  app.setNotFoundHandler((request, reply) => sendProblem(notFound(request), request, reply));
  // No route admits such a request, so its body must not be read. This hook follows those of the host.
  app.addHook('preParsing', (request, _, payload, done) => (request.is404 ? done(notFound(request)) : done(null, payload)));
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, (request, bytes: Buffer, done) => {
    request.admission?.body?.shrink(bytes.length);
    // The handler parses it, after the `BodyQueue`.
    request.bodyBytes = bytes;
    done(null, undefined);
  });
  for (const name of ['authenticated', 'caller', 'admission', 'bodyBytes']) app.decorateRequest(name, null);
  const timing = { ...STREAM_TIMING, ...streamTiming };
  const streams = new Streams(context, timing);
  const inFlight = new InFlight({ requestsMax: context.requestsMax, stallMs: timing.stallMs });
  app.addHook('onRequest', (_, reply, done) => {
    if (!inFlight.track(reply)) reply.hijack();
    done();
  });
  app.addHook('onClose', async () => inFlight.close());
  extend?.(app, () => ({ ...inFlight.usage, streams: streams.count }));
  app.addHook('onRequest', (request, _, done) => {
    authorize(request, context);
    done();
  });
  void app.register(async (scope) => {
    const afterReads = afterReadsOf(app.server);
    const shared = { context, streams, inFlight, queue: new BodyQueue(context.deadlineMs, afterReads), afterReads };
    for (const route of ROUTES) addRoute(scope, route, shared);
    let document: string | undefined;
    addPlainRoute(scope, {
      path: '/openapi.json',
      permission: 'public',
      handle: async (_, reply) => {
        document ??= JSON.stringify(openApiDocument(ROUTES));
        return reply.type(JSON_TYPE).send(document);
      },
    });
  });
  return app;
}

/** Precedes every route, including those of the host. No caller can use a route that declares no permission. */
function authorize(request: FastifyRequest, context: ApiContext): void {
  const { permission = NODES_ONLY, url } = request.routeOptions.config;
  if (request.is404 || permission === 'public') return;
  const caller = request.authenticated ?? context.authenticate(request);
  // Without authentication, the role is that of the gateway's certificate, which the nodes enforce.
  if (!isPermitted(caller.name === undefined ? 'admin' : caller.role, permission)) {
    const call = `${request.method} ${url.replace(/:(\w+)/, '{$1}')}`;
    const hint =
      caller.role === 'scoped' ? `no grant allows this route: use a token or a certificate with the role ${permission.role}` : undefined;
    throw new Problem(
      'FORBIDDEN',
      `${call} requires the role ${permission.role}, but the caller is ${caller.role === 'scoped' ? '' : 'a '}${caller.role}`,
      { hint },
    );
  }
  request.caller = caller;
}

function callerOf({ caller }: FastifyRequest): HttpCaller {
  return defined(caller ?? undefined, 'the caller of an authorized request');
}

interface Shared {
  readonly context: ApiContext;
  readonly streams: Streams;
  readonly inFlight: InFlight;
  readonly queue: BodyQueue;
  readonly afterReads: AfterReads;
}

function addRoute(app: FastifyInstance, route: Route, { context, streams, inFlight, queue, afterReads }: Shared): void {
  const isList = route.query instanceof z.ZodObject && 'cursor' in route.query.shape;
  const callOf = (request: FastifyRequest, reply: FastifyReply, deadlineMs: number): Call => {
    const caller = callerOf(request);
    checkEncoding(request.url);
    if (isList) request.query = resumedQuery(request);
    const parts = {
      params: route.params && checked(route.params, request.params, 'path'),
      query: checked(route.query, request.query, 'query'),
      body: route.body && checked(route.body, request.body, 'body'),
    };
    const partition = partitionOfRequest(request, parts);
    const isCutOff = lacksContact(route, parts.query, () => context.contactWith(partition));
    return {
      params: parts.params,
      query: parts.query,
      body: parts.body,
      partition,
      isCutOff,
      key: route.needsKey ? idempotencyKey(request.raw) : '',
      caller,
      request,
      reply,
      options: { deadlineMs: isCutOff ? Math.min(deadlineMs, LOST_DEADLINE_MS) : deadlineMs, signal: admissionOf(request).abandoned },
      stream: (send) => streams.run({ caller, reply, partition }, send),
    };
  };
  const serve = async (request: FastifyRequest, reply: FastifyReply, deadlineMs: number): Promise<string | undefined> => {
    if (request.bodyBytes !== null) request.body = parseBody(request.bodyBytes);
    const call = callOf(request, reply, deadlineMs);
    if (call.body !== undefined) checkUnambiguous(request.bodyBytes?.toString() ?? '');
    // A load balancer may route the caller's next connection to another gateway.
    if (call.isCutOff) reply.header('connection', 'close');
    let body: string | undefined;
    const release = admissionOf(request).hold();
    try {
      if ('handle' in route) {
        const ledger = context.ledgerFor(call.caller, request);
        body = await route.handle(ledger instanceof Promise ? await connected(ledger, call) : ledger, call);
      } else body = route.handleLocally(call, context);
    } finally {
      release();
    }
    if (body !== undefined && !reply.hasHeader('content-type')) reply.header('content-type', JSON_TYPE);
    return body;
  };
  app.route({
    method: route.method,
    url: route.path.replace(/\{(\w+)\}/, ':$1'),
    config: { hints: route.hints, needsKey: route.needsKey, permission: route.permission },
    // A HEAD request would hold a stream open without ever reading it.
    exposeHeadRoute: Object.keys(route.responses).every((type) => type === 'application/json'),
    onRequest: (request, reply, done) => {
      const admission = inFlight.admit(callerOf(request), reply);
      if (admission === undefined) reply.hijack();
      else request.admission = admission;
      const proceed = (): void => void afterReads().then(() => done());
      // A large or chunked body also waits, or it would overtake the earlier requests of its connection.
      if (admission?.body === undefined) proceed();
      else void admission.body.granted.then(proceed);
    },
    onSend: EVENTS_TYPE in route.responses ? [sendRetryableProblemAsEvent] : [],
    handler: (request, reply) => queue.run(request, (deadlineMs) => serve(request, reply, deadlineMs)),
  });
}

/** Fastify's query parser would keep a malformed escape as literal text, and so select another account or key. */
function checkEncoding(url: string): void {
  try {
    if (url.includes('%')) decodeURIComponent(url);
  } catch {
    throw badUrl();
  }
}

/** If the cluster rejects the gateway's own certificate or settings, the caller must not get a 4xx. */
async function connected(connecting: Promise<Ledgerline>, { isCutOff, partition }: Call): Promise<Ledgerline> {
  try {
    if (!isCutOff) return await connecting;
    const orElse = () => Promise.reject(partitionLost(partition));
    return await within(() => connecting, { timeoutMs: LOST_DEADLINE_MS, ref: false, orElse });
  } catch (error) {
    if (!LedgerlineError.is(error) || error.denial === 'caller-certificate' || (error.code !== 'FORBIDDEN' && error.code !== 'INVALID'))
      throw error;
    throw new Problem('UNAVAILABLE', `the gateway cannot connect to the cluster: ${error.message}`);
  }
}
