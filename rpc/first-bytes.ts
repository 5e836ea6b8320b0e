// Detects the protocol of a connection from its first bytes, on a port that serves several protocols: TLS or plaintext,
// and HTTP/2, a pipe (raw TCP) or an address probe.
import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { FIRST_BYTE_TIMEOUT_MS } from '../consensus/vocabulary/limits.ts';

export interface Diversion {
  /** The server event to intercept: `connection` fires before the TLS handshake, and `secureConnection` after it. */
  readonly event: 'connection' | 'secureConnection';
  readonly matches: (firstByte: number) => boolean;
  /** Takes over a matching connection. `bytes` have already been read from it. */
  readonly accept: (socket: Socket, bytes: Buffer) => void;
}

/**
 * Diverts the connections that match, and passes the others to the server's current listeners. Listeners that are added
 * later get every connection immediately.
 */
export function divertConnections(server: EventEmitter, { event, matches, accept }: Diversion): void {
  const listeners = server.listeners(event);
  server.removeAllListeners(event);
  server.on(event, (socket: Socket) => {
    onFirstBytes(socket, (bytes) => {
      if (matches(bytes.readUInt8(0))) {
        accept(socket, bytes);
        return;
      }
      socket.unshift(bytes);
      for (const listener of listeners) listener.call(server, socket);
    });
  });
}

/**
 * Passes the first bytes received on an unread socket to `onBytes`, or destroys the socket if none arrive in time. The
 * new owner of the socket must add its own error and end listeners.
 */
function onFirstBytes(socket: Socket, onBytes: (bytes: Buffer) => void): void {
  const timer = setTimeout(() => socket.destroy(), FIRST_BYTE_TIMEOUT_MS);
  const stopTimer = (): void => {
    clearTimeout(timer);
    socket.off('close', stopTimer);
  };
  socket.on('close', stopTimer);
  socket.on('error', () => socket.destroy()).once('end', () => socket.destroy());
  const read = (): void => {
    stopTimer();
    // Read everything as one chunk: the HTTP/2 module of Node.js throws if the first of several chunks ends the
    // session.
    const bytes: Buffer | null = socket.read();
    if (bytes === null) socket.destroy();
    else onBytes(bytes);
  };
  if (socket.readableLength > 0) read();
  else socket.once('readable', read);
}
