// Sends every failure as a problem document: those of routes, of Fastify's router and body parser, and of Node's HTTP
// parser.
import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { shown } from './fields.ts';
import type { FailedRequest, RouteHints } from './hints.ts';
import { partitionOfPlace } from './log-range.ts';
import { PROBLEM_TYPE, Problem, problemResponse } from './problem.ts';

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'] as const;

declare module 'fastify' {
  interface FastifyContextConfig {
    readonly hints?: RouteHints | undefined;
    readonly needsKey?: boolean | undefined;
  }
}

/** The request may be invalid, and may have matched no route. */
function failedRequest({ method, headers, params, query, body, routeOptions, caller }: FastifyRequest): FailedRequest {
  const inBody: unknown = Object(body).partition;
  const { cursor, after, partition = Number.isInteger(inBody) ? inBody : undefined } = Object(query);
  const places: unknown[] = [headers['last-event-id'], cursor, after, Object(params).place];
  const isWrite = method !== 'GET' && method !== 'HEAD';
  return {
    isWrite,
    hasKey: isWrite && (routeOptions.config?.needsKey === true || routeOptions.url === '/v1/transfer-batches'),
    partition: places.map(partitionOfPlace).find((found) => found !== undefined) ?? (Number(partition) || 1),
    hints: routeOptions.config?.hints,
    caller,
  };
}

export function sendProblem(error: unknown, request: FastifyRequest, reply: FastifyReply): void {
  const { headers, document } = problemResponse(maybeFrameworkProblem(error, request) ?? error, failedRequest(request));
  if (document.code === 'INTERNAL') request.log.error({ err: error }, 'a request failed unexpectedly');
  // Fastify would append a charset to the type of a string, and this media type has no such parameter.
  void reply
    .code(document.status)
    .headers(headers)
    .type(PROBLEM_TYPE)
    .send(Buffer.from(JSON.stringify(document)));
}

export function badUrl(): Problem {
  return new Problem('INVALID', 'the URL is not percent-encoded UTF-8', { hint: 'percent-encode each id and parameter: write % as %25' });
}

/** All of these occur before a handler runs. */
function maybeFrameworkProblem(error: unknown, request: FastifyRequest): Problem | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  switch (error.code) {
    case 'FST_ERR_BAD_URL':
      return badUrl();
    case 'FST_ERR_MAX_PARAM_LENGTH':
      return new Problem('URL_TOO_LONG', 'a segment of the path is too long');
    case 'FST_ERR_CTP_BODY_TOO_LARGE':
      return new Problem('TOO_LARGE', `the body has more than ${request.routeOptions.bodyLimit} bytes`);
    case 'FST_ERR_CTP_INVALID_MEDIA_TYPE':
      return new Problem(
        'UNSUPPORTED_MEDIA_TYPE',
        `the body must be JSON, but its Content-Type is ${shown(request.headers['content-type'])}`,
      );
    case 'FST_ERR_CTP_INVALID_CONTENT_LENGTH':
      return new Problem('INVALID', 'the size of the body differs from its Content-Length');
    default:
      return error === request.raw.errored ? new Problem('INVALID', 'the connection ended before the body was complete') : undefined;
  }
}

export function notFound({ server, method, url }: FastifyRequest): Problem {
  const [path = ''] = url.split('?');
  const allow = METHODS.filter((other) => server.findRoute({ method: other, url: path }) !== null).join(', ');
  if (allow !== '') return new Problem('METHOD_NOT_ALLOWED', `${shown(path)} allows ${allow}, but not ${method}`, { headers: { allow } });
  return new Problem('NOT_FOUND', `there is no route ${method} ${shown(path)}`, {
    hint: '/openapi.json lists the routes. In an id, write / as %2F',
  });
}

/** Handles bytes that are not a valid HTTP request, and requests that arrive too slowly. */
export function handleClientError(error: Error & { readonly code?: string }, socket: Socket): void {
  // If an earlier request on this connection awaits its response, its sender would take a 4xx for the result.
  const pending: ServerResponse | null | undefined = Reflect.get(socket, '_httpMessage');
  if (socket.writable && !pending?.req.complete && !pending?.headersSent) {
    const { document } = problemResponse(clientProblem(error.code), { isWrite: false });
    const body = JSON.stringify(document);
    const head = `HTTP/1.1 ${document.status} ${STATUS_CODES[document.status]}\r\nConnection: close\r\nContent-Type: ${PROBLEM_TYPE}`;
    socket.write(`${head}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  }
  socket.destroy();
}

function clientProblem(code: string | undefined): Problem {
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') return new Problem('REQUEST_TIMEOUT', 'the request did not arrive in time');
  if (code === 'HPE_HEADER_OVERFLOW') return new Problem('HEADERS_TOO_LARGE', 'the URL and the headers are too large');
  return new Problem('INVALID', 'the request is not valid HTTP/1.1', { hint: 'check the scheme of the URL, and percent-encode its ids' });
}
