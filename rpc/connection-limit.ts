// Bounds the connections of a port or a client. At the limit, a new connection replaces an idle one, so that idle
// connections can neither use up the file descriptors nor lock out working clients.
import type { Server as HttpServer } from 'node:http';
import type { ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Server, Socket } from 'node:net';
import { ledgerService } from '#protocol';

/** The share of the limit in which new connections can complete their handshakes without replacing each other. */
const UNUSED_SHARE = 1 / 4;
/** How many unused connections are searched for one that has sent nothing. */
const SEARCHED_MAX = 32;
/** A client keeps its submit stream open, so the stream counts as a call only for this long after a request. */
const SUBMIT_IDLE_MS = 5_000;

export interface LimitedConnection {
  readonly bytesRead?: number;
  destroy(): void;
  once(event: 'close', listener: () => void): unknown;
}

/** Counts a call as open, until the returned function is called once. */
type BeginCall = () => () => void;

export class ConnectionLimit {
  readonly #max: number;
  readonly #onFull: () => void;
  readonly #openCalls = new Map<LimitedConnection, number>();
  /** The connections that have never had a call, oldest first. */
  readonly #unused = new Set<LimitedConnection>();
  /** The other connections without an open call, least recently used first. */
  readonly #idle = new Set<LimitedConnection>();

  /** `onFull` is called for each connection that arrives at the limit. */
  constructor(max: number, onFull: () => void = () => undefined) {
    this.#max = max;
    this.#onFull = onFull;
  }

  get isFull(): boolean {
    return this.#openCalls.size >= this.#max;
  }

  /** Returns false if there is no room. The caller must then close the connection. */
  maybeAdmit(connection: LimitedConnection): boolean {
    if (this.isFull) {
      this.#onFull();
      const replaced = this.#replaceable();
      if (replaced === undefined) return false;
      this.#forget(replaced);
      replaced.destroy();
    }
    this.#openCalls.set(connection, 0);
    this.#unused.add(connection);
    connection.once('close', () => this.#forget(connection));
    return true;
  }

  /** Protects a connection until the returned function is called once. */
  beginCall(connection: LimitedConnection): () => void {
    this.#count(connection, 1);
    return () => this.#count(connection, -1);
  }

  #count(connection: LimitedConnection, change: 1 | -1): void {
    const before = this.#openCalls.get(connection);
    if (before === undefined) return;
    this.#openCalls.set(connection, before + change);
    this.#unused.delete(connection);
    if (before + change === 0) this.#idle.add(connection);
    else this.#idle.delete(connection);
  }

  #replaceable(): LimitedConnection | undefined {
    // If they competed for a single slot, new connections would replace each other before any could make a call.
    if (this.#unused.size + this.#idle.size <= 1) return undefined;
    const [longestIdle] = this.#idle;
    if (longestIdle !== undefined && this.#unused.size <= this.#max * UNUSED_SHARE) return longestIdle;
    // Spare handshakes in progress. The newer half is not searched, because its first bytes may be on their way.
    let left = Math.min(SEARCHED_MAX, this.#unused.size / 2);
    for (const connection of this.#unused) {
      if (left-- <= 0) break;
      if (connection.bytesRead === 0) return connection;
    }
    const [oldest] = this.#unused;
    return oldest;
  }

  #forget(connection: LimitedConnection): void {
    this.#openCalls.delete(connection);
    this.#unused.delete(connection);
    this.#idle.delete(connection);
  }
}

/** Limits the TCP connections of a port, including those that have not completed a handshake. */
export class PortLimit {
  readonly #limit: ConnectionLimit;
  /** Only the addresses link a TLS socket to its TCP socket. */
  readonly #byEndpoints = new Map<string, Socket>();

  constructor(max: number, onFull?: () => void) {
    this.#limit = new ConnectionLimit(max, onFull);
  }

  get isFull(): boolean {
    return this.#limit.isFull;
  }

  /** The caller reports the calls of this server through `callsOf`. */
  watch(server: Server): void {
    server.on('connection', (socket: Socket) => {
      const key = endpointsKey(socket);
      // A TLS port that accepts plaintext passes the socket to a second server.
      if (socket.destroyed || this.#byEndpoints.get(key) === socket) return;
      if (!this.#limit.maybeAdmit(socket)) return void socket.destroy();
      this.#byEndpoints.set(key, socket);
      socket.once('close', () => {
        if (this.#byEndpoints.get(key) === socket) this.#byEndpoints.delete(key);
      });
    });
  }

  /** Watches an HTTP/1 server and its requests. */
  watchHttp(server: HttpServer): void {
    this.watch(server);
    const calls = new WeakMap<Socket, BeginCall>();
    server.prependListener('request', ({ socket }, response) => {
      const begin = calls.get(socket) ?? this.callsOf(socket);
      calls.set(socket, begin);
      response.on('close', begin());
    });
  }

  callsOf(socket: Socket): BeginCall {
    const key = endpointsKey(socket);
    return () => this.#limit.beginCall(this.#byEndpoints.get(key) ?? socket);
  }
}

/** Reports the gRPC calls of a session. */
export function watchCalls(session: ServerHttp2Session, begin: BeginCall): void {
  session.on('stream', (stream, headers) => {
    if (headers[':path'] === ledgerService.submit.path) watchSubmits(stream, begin);
    else stream.on('close', begin());
  });
}

function watchSubmits(stream: ServerHttp2Stream, begin: BeginCall): void {
  let end: (() => void) | undefined = begin();
  const becomeIdle = (): void => {
    end?.();
    end = undefined;
  };
  const timer = setTimeout(becomeIdle, SUBMIT_IDLE_MS).unref();
  // Unlike `on`, this does not resume the stream.
  stream.prependListener('data', () => {
    end ??= begin();
    timer.refresh();
  });
  stream.on('close', () => {
    clearTimeout(timer);
    becomeIdle();
  });
}

/** The two ends of a connection, which identify it while it is open. */
export type Endpoints = { readonly [End in 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort']?: Socket[End] | undefined };

export function endpointsKey({ localAddress, localPort, remoteAddress, remotePort }: Endpoints): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}
