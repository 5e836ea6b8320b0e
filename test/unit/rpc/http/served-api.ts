// Serves the HTTP API on loopback over an in-memory ledger. Every response that a test reads is checked against the
// schema that /openapi.json publishes for it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import type { MemoryLedger } from '@ledgerline/client/testing';
import type { z } from 'zod';
import { type ApiOptions, createApi, ROUTES } from '../../../../rpc/http/api.ts';
import type { ApiContext, CallerRole } from '../../../../rpc/http/api-context.ts';
import { Problem } from '../../../../rpc/http/problem.ts';
import { ProblemDocument } from '../../../../rpc/http/response-schemas.ts';

export interface Sent {
  readonly key?: string | string[];
  /** A string or a buffer is sent as it is. */
  readonly body?: unknown;
  readonly headers?: OutgoingHttpHeaders;
}

export interface Received {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  readonly json: ReturnType<typeof JSON.parse>;
}

export type ServedApi = Awaited<ReturnType<typeof serveApi>>;

/** The bearer token is the name of the caller. Without one, the caller is `service`. */
export async function serveApi(memory: MemoryLedger, overrides: Partial<ApiContext> = {}, options: ApiOptions = {}) {
  const closing = new AbortController();
  const roles = new Map<string, CallerRole>([
    ['service', 'writer'],
    ['support', 'reader'],
    ['finance', 'admin'],
  ]);
  const authenticate: ApiContext['authenticate'] = ({ headers }) => {
    const name = headers.authorization?.replace('Bearer ', '') ?? 'service';
    const role = roles.get(name);
    if (role === undefined) throw new Problem('UNAUTHENTICATED', 'the token is unknown');
    return { name, role };
  };
  const context = {
    authenticate,
    ledgerFor: () => memory.ledger,
    contactWith: () => 'leader' as const,
    deadlineMs: 60_000,
    requestsMax: 4_096,
    streamsMax: 8,
    closing: closing.signal,
    ...overrides,
  };
  const app = createApi(context, { forceCloseConnections: true, ...options });
  await app.listen({ host: '127.0.0.1', port: 0 });
  const { port } = app.server.address() as AddressInfo;

  async function open(method: string, path: string, { key, body, headers }: Sent = {}): Promise<IncomingMessage> {
    const bytes = body === undefined || Buffer.isBuffer(body) ? body : Buffer.from(typeof body === 'string' ? body : JSON.stringify(body));
    // Node.js does not frame the body of a DELETE by itself.
    const length = method === 'DELETE' && bytes && { 'content-length': bytes.length };
    const all = {
      ...(bytes && { 'content-type': 'application/json' }),
      ...length,
      ...(key !== undefined && { 'idempotency-key': key }),
      ...headers,
    };
    const [response] = await once(request({ host: '127.0.0.1', port, method, path, headers: all, agent: false }).end(bytes), 'response');
    return response;
  }

  async function send(method: string, path: string, sent: Sent = {}): Promise<Received> {
    const response = await open(method, path, sent);
    const { statusCode: status = 0, headers } = response;
    const text = await readText(response);
    const received = { status, headers, text, json: headers['content-type']?.includes('json') ? JSON.parse(text) : undefined };
    checkResponse(method, path, received);
    return received;
  }

  return {
    app,
    port,
    roles,
    closing,
    open,
    send,
    get: (path: string) => send('GET', path),
    post: (path: string, key: string, body: unknown) => send('POST', path, { key, body }),
    close: () => {
      closing.abort();
      return app.close();
    },
  };
}

export function checkResponse(method: string, url: string, { status, headers, json }: Omit<Received, 'text'>): void {
  const [path = ''] = url.split('?');
  if (status !== 200) {
    assert.equal(headers['content-type'], 'application/problem+json');
    checkSchema(ProblemDocument, json);
    assert.equal(json.status, status);
  } else if (path.startsWith('/v1/')) {
    const route = ROUTES.find((one) => one.method === method && new RegExp(`^${one.path.replace(/\{\w+\}/, '[^/]*')}$`).test(path));
    const schema = route?.responses[headers['content-type']?.split(';')[0] ?? ''];
    assert.ok(schema, `${method} ${path} does not document ${headers['content-type']}`);
    if (json !== undefined) checkSchema(schema, json);
  }
}

/** Parsing drops undocumented fields, so the comparison finds them. It also drops `__proto__` from records. */
export function checkSchema(schema: z.ZodType, value: unknown): void {
  const comparable = JSON.parse(JSON.stringify(value).replaceAll('"__proto__"', '"proto"'));
  assert.deepEqual(schema.parse(comparable), comparable);
}

export function assertProblem({ status, json, text }: Received, expected: readonly [number, string], pattern: RegExp = /./): void {
  assert.deepEqual([status, json.code], expected, text);
  assert.match(`${json.detail} | ${json.hint}`, pattern);
}

/** Follows `next` to the last page, without repeating the query. */
export async function allPages(api: ServedApi, path: string): Promise<Received['json'][][]> {
  const pages = [];
  for (let url = path; ; ) {
    const { json, status, text } = await api.get(url);
    assert.equal(status, 200, text);
    pages.push(json.items);
    if (json.next === null) return pages;
    url = `${path.split('?')[0]}?cursor=${json.next}`;
  }
}
