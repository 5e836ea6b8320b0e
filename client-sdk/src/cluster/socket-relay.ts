// Works around a defect of HTTP/2 over TLS before Node.js 26. HTTP/2 ignores a write that fails with ECONNRESET, TLS
// never completes the next write, and HTTP/2 stops reading until it does, so nothing reports the reset. When the
// encrypted bytes pass through a JavaScript stream, a failed write destroys the connection.
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';

const FIRST_UNAFFECTED_VERSION = 26;

/** Like `tls.connect` on a connected socket, for a connection that will carry HTTP/2. */
export function connectTlsForHttp2(options: ConnectionOptions & { readonly socket: Socket }, onSecure: () => void): TLSSocket {
  if (Number.parseInt(process.versions.node, 10) >= FIRST_UNAFFECTED_VERSION) return connect(options, onSecure);
  const { socket } = options;
  const secured = connect({ ...options, socket: relayOf(socket) }, onSecure);
  // grpc-js calls these so that a connection keeps the process alive only while it has calls.
  for (const method of ['ref', 'unref'] as const) {
    secured[method] = () => {
      socket[method]();
      return secured;
    };
  }
  return Object.defineProperties(secured, { remoteAddress: { value: socket.remoteAddress }, remotePort: { value: socket.remotePort } });
}

function relayOf(socket: Socket): Duplex {
  const relay = new Duplex({
    allowHalfOpen: false,
    read: () => socket.resume(),
    writev(chunks, done) {
      socket.cork();
      for (const [at, { chunk }] of chunks.entries()) socket.write(chunk, at === chunks.length - 1 ? done : undefined);
      socket.uncork();
    },
    final: (done) => socket.end(() => done()),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  socket.on('data', (chunk: Buffer) => {
    if (!relay.push(chunk)) socket.pause();
  });
  socket.on('end', () => relay.push(null));
  socket.on('error', (error) => relay.destroy(error));
  socket.on('close', () => {
    // After an orderly shutdown, the relay first delivers the bytes that it has buffered.
    if (!socket.readableEnded) relay.destroy();
  });
  return relay;
}
