// A load balancer on loopback: layer 4 (one backend for each connection) or layer 7 (one for each gRPC call).
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2, createServer as createHttp2Server, type OutgoingHttpHeaders } from 'node:http2';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { CleanupScope } from './processes.ts';

export interface LoadBalancer {
  readonly address: string;
  readonly url: string;
  /** Connections accepted so far. */
  readonly accepted: () => number;
  /** The bytes sent so far on the open connections. */
  readonly bytesToClients: () => number;
  /** Resets all open connections, as a restart of the balancer does. */
  readonly reset: () => void;
}

/** Returns a function that cycles through the addresses. */
export function roundRobin(addresses: readonly string[]): () => string {
  let turn = 0;
  return () => addresses[turn++ % addresses.length] ?? '';
}

/** `pick` returns the backend, host:port. If that is down, the client's connection or call fails. */
export async function startLoadBalancer(
  scope: CleanupScope,
  pick: () => string,
  layer: 4 | 7 = 4,
  { host = '127.0.0.1', port = 0 } = {},
): Promise<LoadBalancer> {
  const sockets = new Set<Socket>();
  let accepted = 0;
  const server = layer === 4 ? connectionProxy(pick) : callProxy(pick, scope);
  server.on('connection', (socket: Socket) => {
    accepted++;
    sockets.add(socket.on('close', () => sockets.delete(socket)));
  });
  const reset = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  await once(server.listen(port, host), 'listening');
  scope.after(async () => {
    server.close();
    reset();
  });
  const address = `${host}:${(server.address() as AddressInfo).port}`;
  const bytesToClients = () => [...sockets].reduce((sum, { bytesWritten }) => sum + bytesWritten, 0);
  return { address, url: `ledgerline://${address}`, accepted: () => accepted, bytesToClients, reset };
}

function connectionProxy(pick: () => string): Server {
  return createServer({ noDelay: true }, (client) => {
    const [host, port] = pick().split(':');
    const backend = connect({ host, port: Number(port), noDelay: true });
    client.pipe(backend).pipe(client);
    client.on('error', () => undefined).on('close', () => backend.destroy());
    backend.on('error', () => undefined).on('close', () => client.destroy());
  });
}

function callProxy(pick: () => string, scope: CleanupScope): Server {
  const sessions = new Map<string, ClientHttp2Session>();
  scope.after(async () => {
    for (const session of sessions.values()) session.destroy();
  });
  const sessionTo = (address: string): ClientHttp2Session => {
    const known = sessions.get(address);
    const session = known?.closed === false && !known.destroyed ? known : connectHttp2(`http://${address}`).on('error', () => undefined);
    sessions.set(address, session);
    return session;
  };
  return createHttp2Server().on('stream', (client, headers) => {
    const backend = sessionTo(pick()).request(headers);
    let trailers: OutgoingHttpHeaders = { 'grpc-status': '14' };
    const respond = (response: OutgoingHttpHeaders): void => {
      if (!client.destroyed && !client.headersSent) client.respond(response, { waitForTrailers: true });
    };
    client.pipe(backend).pipe(client, { end: false });
    client.on('wantTrailers', () => client.sendTrailers(trailers));
    client.on('error', () => undefined).on('close', () => backend.destroy());
    backend.on('response', (response) => {
      if ('grpc-status' in response && !client.destroyed) client.respond(response, { endStream: true });
      else respond(response);
    });
    backend.on('trailers', (received) => (trailers = received));
    const end = (): void => {
      respond({ ':status': 200, 'content-type': 'application/grpc' });
      client.end();
    };
    backend.on('error', end).on('end', end);
  });
}
