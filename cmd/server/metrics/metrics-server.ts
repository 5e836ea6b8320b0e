// The read-only HTTP port of a node or a feed: /metrics for Prometheus, and the probes of orchestrators.

import { createServer, type IncomingMessage } from 'node:http';
import { endpointOf } from '../../../consensus/vocabulary/node-id.ts';
import { PortLimit } from '../../../rpc/connection-limit.ts';
import { type ListenFailure, listenErrorOf } from '../../../rpc/server-options.ts';
import { descriptorBudget } from '../../shared/descriptor-budget.ts';

/** The timeout for receiving a request. */
const REQUEST_MS = 10_000;

const TEXT = 'text/plain; charset=utf-8';

interface HttpResponse {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

export interface ScrapeTarget {
  readonly registry: { readonly contentType: string };
  text(): Promise<string>;
  whyNotReady(): string | undefined;
  /** Only a node has /caught-up. */
  whyNotCaughtUp?(): Promise<string | undefined>;
}

export interface MetricsServer {
  readonly port: number;
  /** Idempotent. */
  close(): Promise<void>;
}

/** Listens on `host:port`, where port 0 selects a free port. Throws `ListenError`. */
export async function listenForScrapes(address: string, metrics: ScrapeTarget): Promise<MetricsServer> {
  const server = createServer({ requestTimeout: REQUEST_MS, headersTimeout: REQUEST_MS }, (request, response) => {
    void respond(metrics, request).then(({ status, type, text }) => {
      // Node.js omits the body of a response to HEAD.
      response.writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(text) }).end(text);
    });
  });
  new PortLimit(descriptorBudget().metrics).watchHttp(server);
  await new Promise<void>((resolve, reject) => {
    // The listener stays attached, so that later errors, which concern single connections, are ignored.
    server.on('error', (cause: ListenFailure) => reject(listenErrorOf(address, cause)));
    server.listen(endpointOf(address), resolve);
  });
  const at = server.address();
  return {
    port: typeof at === 'object' && at !== null ? at.port : 0,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/** Never rejects. */
async function respond(metrics: ScrapeTarget, { method, url = '/' }: IncomingMessage): Promise<HttpResponse> {
  const [path] = url.split('?');
  // Probes accept any method, because load balancers differ: HAProxy sends OPTIONS by default.
  if (path === '/livez') return textResponse(200, 'ok');
  if (path === '/readyz') return okUnless(metrics.whyNotReady());
  if (path === '/caught-up' && metrics.whyNotCaughtUp !== undefined) return okUnless(await metrics.whyNotCaughtUp());
  if (path !== '/metrics')
    return textResponse(
      404,
      `not found: the paths are /metrics, /livez${metrics.whyNotCaughtUp ? ', /readyz and /caught-up' : ' and /readyz'}`,
    );
  if (method !== 'GET' && method !== 'HEAD') return textResponse(405, 'only GET and HEAD are allowed');
  try {
    return { status: 200, type: metrics.registry.contentType, text: await metrics.text() };
  } catch (error) {
    // A failed scrape must never crash the process.
    return textResponse(500, `the metrics cannot be read: ${String(error)}`);
  }
}

function okUnless(why: string | undefined): HttpResponse {
  return why === undefined ? textResponse(200, 'ok') : textResponse(503, why);
}

function textResponse(status: number, text: string): HttpResponse {
  return { status, type: TEXT, text: `${text}\n` };
}
