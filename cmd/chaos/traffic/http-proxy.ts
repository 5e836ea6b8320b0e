// The proxy between one instance of the user's service and the gateways. It reports writes, their responses and reads
// of the log, and carries out the action that it gets for each.
import * as http from 'node:http';
import * as https from 'node:https';
import * as querystring from 'node:querystring';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { LedgerlineError } from '@ledgerline/client';
import { FORCED_TIMEOUT } from '#protocol';
import { headerForm } from '../../../rpc/http/idempotency-key.ts';
import { PROBLEM_TYPE, problemResponse } from '../../../rpc/http/problem.ts';
import { type Action, listenOnLoopback, type ProxyOptions, type Write } from './traffic.ts';

/** A caller without a shorter timeout of its own gets a 504 after this time. */
const TIMEOUT_MS = 30_000;
const ITEM_KEY = /"key"\s*:\s*"((?:[^"\\]|\\.)*)"/g;
const KEY_ROUTE = /^\/v1\/(?:keys|account-transactions)\/([^/?]+)[^?]*(.*)/;

/** Returns the URL that replaces `gatewayUrl` for the instance. */
export async function startHttpProxy(gatewayUrl: string, options: ProxyOptions): Promise<string> {
  const { tls, signal } = options;
  const server = tls === undefined ? http.createServer() : https.createServer(tls.server);
  const agent = tls === undefined ? new http.Agent({ keepAlive: true }) : new https.Agent({ keepAlive: true, ca: tls.server.ca });
  const { protocol, hostname, port } = new URL(gatewayUrl);
  server.keepAliveTimeout = 0;
  server.on('request', (request: http.IncomingMessage, response: http.ServerResponse) => {
    const { method, url: path, headers } = request;
    const send: Send = (body, sendSignal) =>
      new Promise((resolve, reject) => {
        http.request({ protocol, hostname, port, agent, method, path, headers, signal: sendSignal }, resolve).on('error', reject).end(body);
      });
    new Exchange(response, send, options).run().catch(() => response.destroy());
  });
  signal.addEventListener('abort', () => agent.destroy());
  return `${protocol}//${await listenOnLoopback(server, signal)}`;
}

type Send = (body: Buffer, signal: AbortSignal) => Promise<http.IncomingMessage>;

/** One request and its response. */
class Exchange {
  readonly #response: http.ServerResponse;
  readonly #send: Send;
  readonly #options: ProxyOptions;
  readonly #closed = new AbortController();

  constructor(response: http.ServerResponse, send: Send, options: ProxyOptions) {
    this.#response = response;
    this.#send = send;
    this.#options = options;
    response.on('close', () => this.#closed.abort());
  }

  async run(): Promise<void> {
    const { traffic, instance } = this.#options;
    const { method, url = '' } = this.#response.req;
    const body = await buffer(this.#response.req);
    // A later segment of the path is an id.
    const kind = url.split(/[/?]/, 3).join('/');
    const [, segment, query] = KEY_ROUTE.exec(url) ?? [];
    if (segment !== undefined) return this.#relayLookup(new URLSearchParams(query).get('key') ?? querystring.unescape(segment), body);
    // The first key identifies a batch, to which a retry may add items.
    const [key] = this.#keysOf(kind, body);
    if (method === 'GET' || kind === '/v1/accounts' || key === undefined) return this.#relay(body, kind === '/v1/log');
    const hasOperations = kind !== '/v1/transactions' || body.includes('"operations"');
    const write = { key, kind, hasOperations, isAwaited: () => !this.#closed.signal.aborted, deliver: () => this.#deliver(body) };
    const action = traffic.decide({ type: 'write', instance, write });
    if (action !== 'pass') return this.#withhold(action);
    try {
      await this.#relayWrite(write, body);
    } catch (error) {
      traffic.counts[this.#closed.signal.aborted ? 'interrupted' : 'unknownOther']++;
      throw error;
    }
  }

  #keysOf(kind: string, body: Buffer): string[] {
    if (kind === '/v1/transfer-batches') return [...body.toString().matchAll(ITEM_KEY)].map(([, key = '']) => key);
    const header = this.#response.req.headers['idempotency-key'];
    return typeof header === 'string' ? [Buffer.from(headerForm(header), 'latin1').toString()] : [];
  }

  async #relayLookup(key: string, body: Buffer): Promise<void> {
    const reply = await this.#send(body, this.#closed.signal);
    const content = await buffer(reply);
    if (reply.statusCode === 200 && !content.includes('"kind":"not-yet"')) this.#options.traffic.unresolved.delete(headerForm(key));
    this.#response.writeHead(reply.statusCode ?? 0, reply.headers).end(content);
  }

  async #relay(body: Buffer, isLog: boolean): Promise<void> {
    const { traffic, instance } = this.#options;
    const reply = await this.#send(body, this.#closed.signal);
    this.#response.writeHead(reply.statusCode ?? 0, reply.headers).flushHeaders();
    const relayed = pipeline(reply, this.#response);
    reply.on('data', (chunk: Buffer) => {
      if (isLog && chunk.includes('"timestamp":')) traffic.decide({ type: 'event', instance });
    });
    await relayed;
  }

  async #relayWrite(write: Write, body: Buffer): Promise<void> {
    const { traffic, instance } = this.#options;
    const reply = await this.#send(body, this.#closed.signal);
    const { statusCode: status = 0 } = reply;
    const content = await buffer(reply);
    const isFirstReceipt = status === 200 && content.includes('"duplicate":false');
    const action = isFirstReceipt ? traffic.decide({ type: 'response', instance, write }) : 'pass';
    if (action !== 'pass') return this.#withhold(action);
    if (isUnknown(status, content)) traffic.counts.unknownOther++;
    else traffic.counts[status === 200 ? 'acknowledged' : 'rejected']++;
    if (isFinal(status, content)) for (const key of this.#keysOf(write.kind, body)) traffic.unresolved.delete(key);
    this.#response.writeHead(status, reply.headers).end(content);
  }

  #withhold(action: Action): void {
    if (action === 'disconnect') this.#response.destroy();
    else if (action === 'fail') this.#fail();
    else if (action === 'timeout') setTimeout(() => this.#fail(), TIMEOUT_MS).unref();
  }

  /** The gateway's own response to a deadline, except that the caller may use up its retries without waiting. */
  #fail(): void {
    const { document } = problemResponse(new LedgerlineError('DEADLINE', FORCED_TIMEOUT), { isWrite: true });
    this.#response.writeHead(document.status, { 'content-type': PROBLEM_TYPE, 'retry-after': '0' }).end(JSON.stringify(document));
  }

  async #deliver(body: Buffer): Promise<boolean> {
    try {
      const reply = await this.#send(body, AbortSignal.timeout(TIMEOUT_MS));
      const { statusCode: status = 0 } = reply;
      return isFinal(status, await buffer(reply));
    } catch {
      return false;
    }
  }
}

function isFinal(status: number, content: Buffer): boolean {
  return !isUnknown(status, content) && status !== 429;
}

/** A batch has the status 200 even if the outcome of its items is unknown. */
function isUnknown(status: number, content: Buffer): boolean {
  return status >= 500 || content.includes('"outcome":"unknown"');
}
