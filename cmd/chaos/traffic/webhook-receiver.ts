// The receiver behind `CHAOS_WEBHOOK_URL`. It records each delivery in a file, and returns all of them for a GET.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { jsonLine } from '../../../rpc/formats/printable.ts';
import { now } from '../record/calls.ts';
import { listenOnLoopback, type ProxyOptions } from './traffic.ts';

/** The delay of a slow response. */
export const SLOW_WEBHOOK_MS = 3_000;

/** Returns the receiver's URL. Several receivers can share the file. */
export async function startWebhookReceiver(file: string, { traffic, instance, signal }: ProxyOptions): Promise<string> {
  async function receive(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url: path, headers } = request;
    const body = await text(request);
    if (method === 'GET') {
      const deliveries = readFileSync(file, 'utf8').trimEnd().split('\n');
      response.writeHead(200, { 'content-type': 'application/json' }).end(`[${deliveries.join(',')}]`);
      return;
    }
    const action = traffic.decide({ type: 'webhook', instance });
    traffic.counts[action === 'pass' ? 'webhooks' : 'disruptedWebhooks']++;
    if (action !== 'fail' && action !== 'drop')
      appendFileSync(file, `${jsonLine(JSON.stringify({ time: now(), method, path, headers, body }))}\n`);
    if (action === 'pass') response.end();
    else if (action === 'fail') response.writeHead(503).end();
    else if (action === 'timeout') setTimeout(() => response.end(), SLOW_WEBHOOK_MS).unref();
    else if (action === 'disconnect') response.destroy();
  }

  appendFileSync(file, '');
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => receive(request, response).catch(() => response.destroy()));
  return `http://${await listenOnLoopback(server, signal)}`;
}
