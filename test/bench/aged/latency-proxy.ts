// A loopback proxy that delays each request to the store, and counts requests and bytes. Unlike the proxy of the tests,
// it streams the bodies and keeps no requests, because a run has hundreds of thousands.
import { once } from 'node:events';
import { Agent, createServer, request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CleanupScope } from '../../support/processes.ts';

export const LATENCY_MS = 30;

export class LatencyProxy {
  endpoint = '';
  requests = 0;
  /** The size of the response bodies. */
  bytes = 0;
  /** Sees the path of each GET request, and delays the request further if it returns a promise. */
  onGet: ((path: string) => Promise<void> | undefined) | undefined;
  readonly #agent = new Agent({ keepAlive: true });

  static async start(scope: CleanupScope, target: string): Promise<LatencyProxy> {
    const proxy = new LatencyProxy();
    const url = new URL(target);
    const server = createServer((request, response) => void proxy.#handle(url, request, response));
    server.keepAliveTimeout = 120_000;
    await once(server.listen(0, '127.0.0.1'), 'listening');
    proxy.endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    scope.after(async () => {
      server.close();
      server.closeAllConnections();
      proxy.#agent.destroy();
    });
    return proxy;
  }

  async #handle({ hostname, port }: URL, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url: path = '', headers } = request;
    this.requests++;
    if (method === 'GET') await this.onGet?.(path.split('?')[0] ?? '');
    await sleep(LATENCY_MS);
    if (response.destroyed) return;
    const outgoing = forward({ hostname, port, method, path, headers, agent: this.#agent }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.on('error', () => response.destroy()).pipe(response);
      answer.on('data', (piece: Buffer) => {
        this.bytes += piece.length;
      });
    });
    response.once('close', () => response.writableFinished || outgoing.destroy());
    request.pipe(outgoing.on('error', () => response.destroy()));
  }
}
