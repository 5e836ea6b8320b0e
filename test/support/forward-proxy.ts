// An HTTP proxy on loopback for one destination. It ignores the host that a client asks for, so a test can name a
// destination that is not reachable directly.
import { once } from 'node:events';
import { createServer, request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import type { CleanupScope } from './processes.ts';

const HOST = '127.0.0.1';

export interface ForwardProxy {
  readonly url: string;
  /** The method and the target of each accepted request, such as `CONNECT 127.0.0.1:443`. */
  readonly requests: readonly string[];
}

interface Options {
  /** The URL of the server that receives all traffic. */
  readonly destination: string;
  /** The `user:password` that clients must send. */
  readonly login?: string;
  readonly tls?: { readonly cert: string; readonly key: string };
}

export async function startForwardProxy(scope: CleanupScope, { destination, login, tls }: Options): Promise<ForwardProxy> {
  const upstream = { host: HOST, port: Number(new URL(destination).port) };
  const requests: string[] = [];
  const maybeAccept = ({ method, url, headers }: IncomingMessage): boolean => {
    if (headers['proxy-authorization'] !== (login && `Basic ${btoa(login)}`)) return false;
    requests.push(`${method} ${url}`);
    return true;
  };
  const handle = (request: IncomingMessage, response: ServerResponse): void => {
    if (!maybeAccept(request)) return void response.writeHead(407).end();
    const path = request.url?.replace(/^http:\/\/[^/]+/, '');
    const outgoing = forward({ ...upstream, method: request.method, path, headers: request.headers });
    outgoing.on('response', (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)));
    request.pipe(outgoing.on('error', () => response.destroy()));
  };
  const server = tls === undefined ? createServer(handle) : createTlsServer(tls, handle);
  server.on('connect', (request: IncomingMessage, client: Socket) => {
    client.on('error', () => client.destroy());
    if (!maybeAccept(request)) return void client.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
    const tunnel = connect(upstream).on('error', () => client.destroy());
    client.on('close', () => tunnel.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(tunnel).pipe(client);
  });
  await once(server.listen(0, HOST), 'listening');
  scope.after(async () => {
    server.close();
    server.closeAllConnections();
  });
  return { url: `${tls === undefined ? 'http' : 'https'}://${HOST}:${(server.address() as AddressInfo).port}`, requests };
}
