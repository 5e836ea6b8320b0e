// Resets an HTTP/2 stream and frees its unsent data, even if the client has stopped reading its socket.
import { constants, type ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';

/** Deferred, because a reset inside a callback of the HTTP/2 parser can free a stream that the parser still uses. */
export function abortStream(stream: ServerHttp2Stream): void {
  setImmediate(reset, stream);
}

function reset(stream: ServerHttp2Stream): void {
  // `session.socket` is a proxy that forbids `destroy`, but `off` returns the socket itself.
  const socket = stream.session?.socket?.off('close', () => undefined);
  stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  // During a socket write, `close` defers the reset. The stream would keep its data, and if it ended before the reset
  // was submitted, Node.js would generate empty frames in an endless loop. `destroy` submits the reset now.
  stream.destroy();
  // Without TLS, the socket writes directly from the stream's buffers, which can now be freed.
  if (socket !== undefined && !('encrypted' in socket) && isWriting(socket)) socket.destroy();
}

/** HTTP/2 writes to the socket's private handle, so `writableLength` is always 0. */
function isWriting(socket: Socket): boolean {
  const handle: { readonly writeQueueSize?: number } | null | undefined = Reflect.get(socket, '_handle');
  return handle?.writeQueueSize !== 0;
}
