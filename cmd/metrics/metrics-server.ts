// The HTTP port of a node: /metrics for Prometheus, /livez, /readyz and /caught-up for orchestrators. It only reads.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { endpointOf } from '../../consensus/vocabulary/endpoint.ts';
import { type ListenFailure, listenErrorOf } from '../../rpc/server-options.ts';
import type { NodeMetrics } from './node-metrics.ts';

/** Connections at the same time: a few Prometheus servers and probes. More are closed at once. */
const CONNECTIONS_MAX = 64;
/** Milliseconds in which a request must have arrived. */
const REQUEST_MS = 10_000;

const TEXT = 'text/plain; charset=utf-8';

interface Answer {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

export interface MetricsServer {
  readonly port: number;
  /** Idempotent. */
  close(): Promise<void>;
}

/** Listens at `host:port`; port 0: any. Throws `ListenError`. */
export async function listenForScrapes(address: string, metrics: NodeMetrics): Promise<MetricsServer> {
  const server = createServer({ requestTimeout: REQUEST_MS, headersTimeout: REQUEST_MS }, (request, response) => {
    void answer(metrics, request).then((found) => send(response, found, request.method === 'HEAD'));
  });
  server.maxConnections = CONNECTIONS_MAX;
  await listen(server, address);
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

function listen(server: Server, address: string): Promise<void> {
  return new Promise((resolve, reject) => {
    // It stays: later errors are about single connections.
    server.on('error', (cause: ListenFailure) => reject(listenErrorOf(address, cause)));
    server.listen(endpointOf(address), resolve);
  });
}

/** Never rejects. */
async function answer(metrics: NodeMetrics, { method, url = '/' }: IncomingMessage): Promise<Answer> {
  const [path] = url.split('?');
  // Probes take any method, because load balancers differ: HAProxy sends OPTIONS by default.
  if (path === '/livez') return said(200, 'ok');
  if (path === '/readyz') return okUnless(metrics.whyNotReady());
  if (path === '/caught-up') return okUnless(await metrics.whyNotCaughtUp());
  if (path !== '/metrics') return said(404, 'there are /metrics, /livez, /readyz and /caught-up');
  if (method !== 'GET' && method !== 'HEAD') return said(405, 'only GET and HEAD are answered here');
  try {
    return { status: 200, type: metrics.registry.contentType, text: await metrics.text() };
  } catch (error) {
    // A scrape must never end a node.
    return said(500, `the metrics cannot be read: ${String(error)}`);
  }
}

function okUnless(why: string | undefined): Answer {
  return why === undefined ? said(200, 'ok') : said(503, why);
}

function said(status: number, text: string): Answer {
  return { status, type: TEXT, text: `${text}\n` };
}

function send(response: ServerResponse, { status, type, text }: Answer, isHead: boolean): void {
  response.writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(text) });
  response.end(isHead ? undefined : text);
}
