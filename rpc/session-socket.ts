// Reaches the socket of an HTTP/2 session. test/unit/rpc/private-apis.test.ts checks the private members in use.
import type { Http2Session } from 'node:http2';
import type { Socket } from 'node:net';

/** The `socket` of an open session is a proxy that forbids `destroy`, but its `off` returns the socket itself. */
export function socketOf(session: Http2Session): Socket {
  return session.socket.off('close', () => undefined);
}

/** HTTP/2 writes to the socket's private handle, so `writableLength` is always 0. */
export function isWriting(socket: Socket): boolean {
  const handle: { readonly writeQueueSize?: number } | null | undefined = Reflect.get(socket, '_handle');
  return handle?.writeQueueSize !== 0;
}
