// The scripted proxy of one scenario. It has a port for each gateway, records every attempt, and applies its fault.
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CleanupScope } from '../../support/processes.ts';
import type { Failure, Fault, Step } from './scenarios/scenario.ts';
import type { Site } from './site.ts';

/** Marks the cursor of an inserted page. */
const INSERTED = '_inserted';
const JSON_TYPE = { 'content-type': 'application/json' };
/** Lets the client read the preceding bytes separately. No assertion depends on it. */
const PAUSE_MS = 100;

export interface Attempt {
  readonly gateway: number;
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly isReusedConnection: boolean;
  readonly timeMs: number;
  readonly fault: Fault;
}

export interface ScriptedProxy {
  readonly urls: readonly string[];
  /** Applies the faults of the step from now on, and returns the list in which its attempts are recorded. */
  begin(step: Step): readonly Attempt[];
  /** The number of requests that have neither a complete response nor a closed connection. */
  pendingCount(): number;
}

/** Serves HTTP on a free port, and returns the URL. */
export async function serve(scope: CleanupScope, listener: RequestListener): Promise<string> {
  const server = createServer({ keepAliveTimeout: 0 }, listener).listen(0, '127.0.0.1');
  scope.after(async () => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export async function startProxy(scope: CleanupScope, site: Site, tokenFile: string): Promise<ScriptedProxy> {
  let step: Step | undefined;
  let attempts: Attempt[] = [];
  let pendingCount = 0;
  const sockets = new WeakSet<object>();
  const handle = async (gateway: number, request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = '', url = '', headers, socket } = request;
    pendingCount++;
    response.once('close', () => pendingCount--);
    const body = await text(request);
    const fault: Fault = step?.faults?.[attempts.length] ?? step?.otherwise ?? { kind: 'pass' };
    const attempt = { gateway, method, url, headers, body, isReusedConnection: sockets.has(socket), timeMs: performance.now(), fault };
    attempts.push(attempt);
    sockets.add(socket);
    if (fault.kind === 'rotate-token') await writeFile(tokenFile, `${site.adminToken}\n`);
    await applyFault(site, attempt, response);
  };
  const listen = (gateway: number) =>
    serve(scope, (request, response) => void handle(gateway, request, response).catch(() => response.destroy()));
  return {
    urls: await Promise.all([0, 1].map(listen)),
    pendingCount: () => pendingCount,
    begin: (next) => {
      [step, attempts] = [next, []];
      return attempts;
    },
  };
}

function forward({ gateways, agent }: Site, { gateway, method, url, headers, body, fault }: Attempt): Promise<IncomingMessage> {
  const target = new URL(url.replaceAll(INSERTED, ''), gateways[gateway]);
  if (fault.kind === 'pass' && fault.limit !== undefined) target.searchParams.set('limit', `${fault.limit}`);
  const { connection: _connection, upgrade: _upgrade, 'accept-encoding': _encoding, ...forwarded } = headers;
  return new Promise((resolve, reject) => {
    httpsRequest(target, { method, agent, headers: forwarded }, resolve).on('error', reject).end(body);
  });
}

function relay(upstream: IncomingMessage, response: ServerResponse): Promise<void> {
  return pipeline(upstream, response.writeHead(upstream.statusCode ?? 502, upstream.headers));
}

async function applyFault(site: Site, attempt: Attempt, response: ServerResponse): Promise<unknown> {
  const { fault } = attempt;
  switch (fault.kind) {
    case 'rotate-token':
      return applyFault(site, { ...attempt, fault: fault.failure ?? { kind: 'pass' } }, response);
    case 'pass':
      return relay(await forward(site, attempt), response);
    case 'hidden-retry': {
      await text(await forward(site, attempt));
      const headers = { ...attempt.headers, authorization: `Bearer ${fault.token}` };
      return relay(await forward(site, { ...attempt, gateway: 1 - attempt.gateway, headers }), response);
    }
    case 'patch': {
      const upstream = await forward(site, attempt);
      const body = JSON.parse(await text(upstream));
      for (const item of [fault.item].flat()) Object.assign(item === undefined ? body : body.results[item], fault.fields);
      return response.writeHead(upstream.statusCode ?? 502, { 'content-type': upstream.headers['content-type'] }).end(JSON.stringify(body));
    }
    case 'empty-page': {
      const cursor = new URLSearchParams(attempt.url.split('?')[1]).get('cursor');
      return response.writeHead(200, JSON_TYPE).end(JSON.stringify({ items: [], next: `${cursor}${INSERTED}` }));
    }
    case 'events':
      return relayEvents(await forward(site, attempt), response, fault);
    default:
      if (fault.isAfterCommit) await text(await forward(site, attempt));
      return fail(fault, attempt, response);
  }
}

async function fail(fault: Failure, { headers }: Attempt, response: ServerResponse): Promise<unknown> {
  if (fault.kind === 'respond') return response.writeHead(fault.status, fault.headers).end(fault.body);
  if (fault.kind === 'reset') return response.destroy();
  if (fault.kind === 'silence') return undefined;
  // Only the declared length shows that this is not the whole body.
  const part = JSON.stringify({ partition: 1, offset: 1, duplicate: false, durable: true, key: headers['idempotency-key'] });
  response.writeHead(200, { ...JSON_TYPE, 'content-length': 100_000 }).write(part);
  await sleep(PAUSE_MS);
  while (fault.kind === 'endless-body' && !response.destroyed) {
    response.write(' ');
    await sleep(PAUSE_MS);
  }
  return fault.kind === 'cut-body' && response.destroy();
}

/** Also removes the optional escapes of the JSON, and splits the first multibyte character of each event. */
async function relayEvents(upstream: IncomingMessage, response: ServerResponse, fault: Extract<Fault, { kind: 'events' }>): Promise<void> {
  response.writeHead(upstream.statusCode ?? 502, upstream.headers).once('close', () => upstream.destroy());
  let rest = '';
  let count = 0;
  for await (const chunk of upstream.setEncoding('utf8')) {
    const blocks = `${rest}${chunk}`.split('\n\n');
    rest = blocks.pop() ?? '';
    for (const block of blocks) {
      const bytes = Buffer.from(`${block.replace(/(?<=\ndata: ).*/s, (json) => JSON.stringify(JSON.parse(json)))}\n\n`);
      if (block.includes('\ndata: ') && count++ === fault.count) {
        response.write(bytes.subarray(0, -fault.missingBytes));
        await sleep(PAUSE_MS);
        if (fault.ending === 'reset') response.destroy();
        if (fault.ending === 'end') response.end();
        return;
      }
      const split = bytes.findIndex((byte) => byte > 0x7f) + 1;
      response.write(bytes.subarray(0, split));
      if (split > 0) await sleep(PAUSE_MS);
      response.write(bytes.subarray(split));
    }
  }
  response.end();
}
