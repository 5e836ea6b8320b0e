// Creates, starts and stops the gRPC servers of a node, with their limits, keepalive and HTTP/2 receive windows.

import { EventEmitter } from 'node:events';
import type { Http2Server, Http2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { logVerbosity, Server, ServerCredentials, type ServerInterceptor, type ServerOptions, setLogVerbosity } from '@grpc/grpc-js';
import { CONNECTION_STREAMS_MAX, HTTP2_WINDOW_BYTES, METADATA_BYTES_MAX } from '../consensus/vocabulary/limits.ts';
import { type PortLimit, watchCalls } from './connection-limit.ts';
import { safeStatuses } from './safe-status.ts';
import { keepAlive } from './server-keepalive.ts';

/** A port could not be opened. `message` names the port and explains what to do. */
export class ListenError extends Error {
  override readonly name = 'ListenError';
}

/** Credentials that also track the connections of each HTTP/2 server created with them. */
export abstract class PortCredentials extends ServerCredentials {
  abstract attachTo(http2Server: Http2Server, server: Server): void;
  /** Whether a new connection has a node certificate. Also registers it, to be closed if that becomes invalid. */
  abstract isNode(socket: Socket): boolean;
}

export interface ServerParts {
  /** HTTP/2 window of each stream and connection. */
  readonly windowBytes?: number;
  readonly interceptors?: readonly ServerInterceptor[];
  readonly portLimit?: PortLimit | undefined;
  /** Called for every HTTP/2 server that grpc-js creates for this server. */
  readonly watch?: (http2Server: Http2Server, credentials: ServerCredentials) => void;
}

/** A server that accepts messages of up to `messageBytesMax` bytes. */
export function createServer(messageBytesMax: number, parts: ServerParts = {}): Server {
  const { interceptors = [], windowBytes = HTTP2_WINDOW_BYTES, portLimit, watch } = parts;
  // Sessions have no memory limit: Node.js never refunds the unsent bytes of a cancelled call, so a long-lived
  // connection would reach any limit, and then refuse every call.
  const options: ServerOptions = {
    'grpc.max_receive_message_length': messageBytesMax,
    'grpc.max_send_message_length': messageBytesMax,
    'grpc.max_concurrent_streams': CONNECTION_STREAMS_MAX,
    'grpc.enable_channelz': 0,
    interceptors: [...interceptors, safeStatuses],
  };
  // For each malformed request, grpc-js writes a line of unbounded length to standard error, and blocks until it is
  // read. Its logging is therefore off by default.
  if (process.env.GRPC_VERBOSITY === undefined) setLogVerbosity(logVerbosity.NONE);
  const server = new Server(options);
  const sockets = new Set<Socket>();
  const remember = (socket: Socket): void => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  };
  const prepare = (http2Server: Http2Server, credentials: ServerCredentials): void => {
    if (credentials instanceof PortCredentials) credentials.attachTo(http2Server, server);
    http2Server.on('session', (session) => widenSession(session, windowBytes)).on('session', keepAlive);
    if (portLimit !== undefined) http2Server.on('session', (session) => watchCalls(session, portLimit.callsOf(session.socket)));
    watch?.(http2Server, credentials);
    // Added last, so that they also get the connections that are diverted to another protocol (first-bytes.ts).
    http2Server.on('connection', remember);
    portLimit?.watch(http2Server);
  };
  eachHttp2Server(server, prepare);
  const force = server.forceShutdown.bind(server);
  // With channelz disabled, `forceShutdown` of grpc-js 1.14 does not track connections, and leaves them open.
  server.forceShutdown = () => {
    force();
    for (const socket of sockets) socket.destroy();
  };
  return server;
}

/**
 * Hooks the method in which grpc-js creates its HTTP/2 servers. grpc-js has a window size option for clients, but none
 * for servers. Tests check the resulting window, and that a server shuts down in time.
 */
function eachHttp2Server(server: Server, onServer: (http2Server: Http2Server, credentials: ServerCredentials) => unknown): void {
  const create: unknown = Reflect.get(server, 'createHttp2Server');
  if (typeof create !== 'function') return;
  Reflect.set(server, 'createHttp2Server', (credentials: ServerCredentials): unknown => {
    const http2Server: unknown = create.call(server, credentials);
    if (http2Server instanceof EventEmitter) onServer(http2Server as Http2Server, credentials);
    return http2Server;
  });
}

/** Sets the receive window of the connection and of each of its streams. */
export function widenSession(session: Http2Session, windowBytes: number): void {
  session.settings({ initialWindowSize: windowBytes, maxHeaderListSize: METADATA_BYTES_MAX });
  session.setLocalWindowSize(windowBytes);
}

/**
 * Listens at `host:port` on all local addresses of the host name, and returns the port. Port 0 selects a free port.
 * Throws `ListenError` on failure, including if another program uses the port on any of these addresses, because a
 * client that dials the name could reach that program.
 */
export function listen(server: Server, address: string, credentials: ServerCredentials): Promise<number> {
  const http2Servers: Http2Server[] = [];
  const inUse: ListenFailure[] = [];
  // grpc-js succeeds if it can bind at least one address. This listener stays attached: any later error concerns only a
  // single connection.
  const noteError = (error: ListenFailure): void => {
    if (error.code === 'EADDRINUSE') inUse.push(error);
  };
  eachHttp2Server(server, (http2Server) => http2Servers.push(http2Server.on('error', noteError)));
  return new Promise((resolve, reject) => {
    server.bindAsync(address, credentials, (error, port) => {
      // A host name may resolve to the same address twice.
      const taken = inUse.find((failure) => !http2Servers.some((own) => isListeningAt(own, failure)));
      const cause = taken ?? error;
      if (cause === null) {
        resolve(port);
        return;
      }
      server.forceShutdown();
      reject(new ListenError(taken === undefined ? listenFailureMessage(address, cause) : addressInUseMessage(address, taken), { cause }));
    });
  });
}

/** The error that Node.js reports when it cannot bind an address. */
export interface ListenFailure extends Error {
  readonly code?: string;
  readonly address?: string;
  readonly port?: number;
}

function isListeningAt(http2Server: Http2Server, { address, port }: ListenFailure): boolean {
  const at = http2Server.address();
  return typeof at === 'object' && at !== null && at.address === address && at.port === port;
}

/** Explains why a non-gRPC server cannot listen on `host:port`. */
export function listenErrorOf(address: string, cause: ListenFailure): ListenError {
  return new ListenError(cause.code === 'EADDRINUSE' ? addressInUseMessage(address, cause) : listenFailureMessage(address, cause), {
    cause,
  });
}

function addressInUseMessage(address: string, taken: ListenFailure): string {
  const one = `${taken.address?.includes(':') ? `[${taken.address}]` : taken.address}:${taken.port}`;
  const which = one === address ? address : `${address} is also ${one}, which`;
  return `${which} is in use: stop the process that listens on it, or configure another port`;
}

function listenFailureMessage(address: string, error: Error): string {
  if (error.message.includes('EACCES')) return `this user is not permitted to listen on ${address}: configure a port above 1023`;
  if (/EADDRNOTAVAIL|ENOTFOUND|EAI_AGAIN|resolved/.test(error.message)) {
    return `${address} is not an address of this machine: listen on a local address or on 0.0.0.0, and advertise this one`;
  }
  return `cannot listen on ${address}: ${error.message}`;
}

/** Shuts down a server. Lets calls finish for up to `graceMs`, and then cancels them. */
export function shutDown(server: Server, graceMs: number): Promise<void> {
  return new Promise((resolve) => {
    let timer = setTimeout(() => {
      server.forceShutdown();
      // grpc-js 1.14 never sees a connection close if it was destroyed just as `tryShutdown` began to wait for it.
      timer = setTimeout(resolve, graceMs);
    }, graceMs);
    server.tryShutdown(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}
