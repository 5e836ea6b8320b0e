// A webhook receiver on loopback. It verifies every request with the reference library of Standard Webhooks, and
// records it before it responds.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';
import type { CleanupScope } from '../../support/processes.ts';
import { until } from '../../support/until.ts';

export const KEY = Buffer.alloc(32, 'key');
export const SECRET = `whsec_${KEY.toString('base64')}`;

export interface Delivery {
  readonly id: string;
  readonly headers: IncomingHttpHeaders;
  readonly path: string | undefined;
  readonly body: string;
  readonly event: ReturnType<typeof JSON.parse>;
  /** By `performance.now()`. */
  readonly at: number;
}

export class Receiver {
  url = '';
  secret = SECRET;
  /** The verified requests, whatever their response. */
  readonly deliveries: Delivery[] = [];
  /** The number of requests that failed verification. They get a 401. */
  unverified = 0;
  respond: (response: ServerResponse, delivery: Delivery) => unknown = (response) => response.end();

  static async start(scope: CleanupScope, tls?: { readonly cert: string; readonly key: string }): Promise<Receiver> {
    const receiver = new Receiver();
    // A request fails if its sender is killed.
    const listener = (request: IncomingMessage, response: ServerResponse) =>
      void buffer(request).then((body) => receiver.#receive(request, body, response), response.destroy.bind(response));
    const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    scope.after(async () => server.close().closeAllConnections());
    receiver.url = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}/planted?token=planted`;
    return receiver;
  }

  /** Of the transactions. `log.rewound` has none. */
  get offsets(): number[] {
    return this.deliveries.flatMap(({ event }) => event.data.offset ?? []);
  }

  async receives(offset: number, times = 1): Promise<void> {
    await until(() => this.offsets.filter((one) => one === offset).length >= times, `delivery ${times} of offset ${offset}`);
  }

  /** Asserts that each transaction of one cluster has always had one id, which no other has. */
  checkIds(): void {
    const distinct = (of: (delivery: Delivery) => string): number => new Set(this.deliveries.map(of)).size;
    const transactions = distinct(({ event }) => event.data.place);
    assert.deepEqual([distinct(({ id }) => id), distinct(({ id, event }) => `${id} ${event.data.place}`)], [transactions, transactions]);
  }

  #receive({ headers, url: path }: IncomingMessage, body: Buffer, response: ServerResponse): void {
    let event: unknown;
    try {
      event = new Webhook(this.secret).verify(body, headers as Record<string, string>);
    } catch {
      this.unverified++;
      response.writeHead(401).end();
      return;
    }
    const delivery = { id: String(headers['webhook-id']), headers, path, body: body.toString(), event, at: performance.now() };
    this.deliveries.push(delivery);
    this.respond(response, delivery);
  }
}
