// Forwards a Unix socket to PostgreSQL, as a load balancer would, and injects the faults of one instance's network.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { Transform } from 'node:stream';
import type { TestPostgres } from './postgres.ts';
import { type CleanupScope, temporaryDirectory } from './processes.ts';

const SOCKET = '.s.PGSQL.5432';
const ignore = (): void => undefined;

export class Relay {
  readonly host: string;
  target: TestPostgres;
  /** New connections are accepted and then ignored. */
  isSilent = false;
  ignored = 0;
  /** A connection goes silent in both directions when its client sends such bytes. */
  hangsOn = (_: Buffer): boolean => false;
  /** The delay of each request. */
  delayMs = 0;
  readonly #sockets = new Set<Socket>();

  private constructor(host: string, target: TestPostgres) {
    this.host = host;
    this.target = target;
  }

  static async start(scope: CleanupScope, target: TestPostgres): Promise<Relay> {
    const relay = new Relay(await temporaryDirectory(scope), target);
    const server = createServer((near) => {
      relay.#sockets.add(near.on('error', ignore));
      if (relay.isSilent) return void relay.ignored++;
      const far = connect(join(relay.target.address.host, SOCKET)).on('error', () => near.destroy());
      relay.#sockets.add(far);
      const requests = new Transform({
        transform(bytes: Buffer, _, forward) {
          if (relay.hangsOn(bytes)) far.unpipe();
          else if (relay.delayMs > 0) setTimeout(forward, relay.delayMs, null, bytes);
          else forward(null, bytes);
        },
      });
      near.pipe(requests).pipe(far).pipe(near);
    });
    await once(server.listen(join(relay.host, SOCKET)), 'listening');
    scope.after(async () => {
      server.close();
      for (const socket of relay.#sockets) socket.destroy();
    });
    return relay;
  }

  /** Stops forwarding on the open connections without closing them. */
  silence(): void {
    for (const socket of this.#sockets) socket.unpipe().pause();
  }
}
