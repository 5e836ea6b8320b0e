// The servers that a ledger uses outside Kubernetes. They listen on the address at which pods reach the scenario.
import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { PublishedStream } from '../../../support/brokers/published-stream.ts';
import { TestPostgres } from '../../../support/postgres.ts';
import type { CleanupScope } from '../../../support/processes.ts';
import { TestS3 } from '../../../support/s3.ts';

/** `HOST` of test/rigs/kubernetes.sh. */
const HOST = '10.97.0.1';

/** An S3 server that checks credentials. `env` is the content of the Secret that gives access to it. */
export async function startS3(scope: CleanupScope) {
  const server = await TestS3.start(scope);
  const { hostname, port } = new URL(server.endpoint);
  const endpoint = `http://${await forward(scope, { host: hostname, port: Number(port) })}`;
  const { AWS_SESSION_TOKEN: _, ...variables } = server.env;
  const env: Readonly<Record<string, string>> = { ...variables, AWS_ENDPOINT_URL_S3: endpoint };
  return { server, endpoint, env, newUrl: () => server.newUrl() };
}

export async function startPostgres(scope: CleanupScope): Promise<{ server: TestPostgres; url: string }> {
  const server = await TestPostgres.start(scope);
  return {
    server,
    url: `postgres://postgres@${await forward(scope, { path: join(server.address.host, '.s.PGSQL.5432') })}/postgres?sslmode=disable`,
  };
}

export function startStream(scope: CleanupScope): Promise<PublishedStream> {
  return PublishedStream.start(scope, HOST);
}

/** A webhook receiver that records and accepts every complete request. */
export async function startReceiver(scope: CleanupScope) {
  const requests: { headers: IncomingHttpHeaders; body: string }[] = [];
  const server = createHttpServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      requests.push({ headers: request.headers, body: Buffer.concat(chunks).toString() });
      response.writeHead(204).end();
    });
  });
  return { url: `http://${await listen(scope, server)}/`, requests };
}

function forward(scope: CleanupScope, target: NetConnectOpts): Promise<string> {
  const server = createServer({ noDelay: true }, (socket) => pipeline(socket, connect(target).setNoDelay(), socket, () => undefined));
  return listen(scope, server);
}

/** Returns the host and port. */
async function listen(scope: CleanupScope, server: Server): Promise<string> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => sockets.add(socket.on('close', () => sockets.delete(socket))));
  await once(server.listen(0, HOST), 'listening');
  scope.after(async () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return `${HOST}:${(server.address() as AddressInfo).port}`;
}
