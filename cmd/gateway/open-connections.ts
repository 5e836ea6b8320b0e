// Limits the connections of the HTTP server, and tracks their responses, so that a shutdown waits for the requests in
// flight but not for idle connections, such as those that a browser opens in advance.

import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { PortLimit } from '../../rpc/connection-limit.ts';
import { descriptorBudget } from '../shared/descriptor-budget.ts';
import { RepeatSuppressor } from '../shared/repeat-suppressor.ts';

const POLL_MS = 20;

/** The limit is lower than `connectionsMax` if the process may not open enough files. */
export function limitConnections(server: Server, connectionsMax: number, log: Logger): void {
  const event = 'connection-limit';
  const limit = Math.min(connectionsMax, descriptorBudget().incoming);
  const setting = limit < connectionsMax ? 'the open-file limit' : '--max-connections';
  const repeats = new RepeatSuppressor({ [event]: [] }, () => performance.now());
  new PortLimit(limit, () => {
    const fields = repeats.take(event, { event, limit });
    if (fields !== undefined) log.warn(fields, `too many connections: closing idle ones first; see ${setting}`);
  }).watchHttp(server);
}

export class OpenConnections {
  /** The TCP sockets, including those in a TLS handshake. */
  readonly #sockets = new Set<Socket>();
  /** Responses are sent in order, so a connection is idle if its latest one has finished. */
  readonly #latestResponses = new Map<Socket, ServerResponse>();

  get count(): number {
    return this.#sockets.size;
  }

  attachTo(server: Server): void {
    server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
    });
    server.prependListener('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
      if (!this.#latestResponses.has(socket)) socket.once('close', () => this.#latestResponses.delete(socket));
      this.#latestResponses.set(socket, response);
    });
  }

  /** Waits for the requests in flight, then closes all connections. Returns how many requests it interrupted. */
  async drain(timeoutMs: number): Promise<number> {
    const deadline = performance.now() + timeoutMs;
    const busy = (): number => [...this.#latestResponses.values()].filter(({ writableFinished }) => !writableFinished).length;
    do await sleep(POLL_MS);
    while (busy() > 0 && performance.now() < deadline);
    const interrupted = busy();
    for (const socket of this.#sockets) socket.destroy();
    return interrupted;
  }
}
