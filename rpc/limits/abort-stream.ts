// Resets an HTTP/2 stream and frees its unsent data, even if the client has stopped reading its socket.
import { constants, type ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { CLIENT_SUSPEND_MS } from '../../consensus/vocabulary/limits.ts';
import { isWriting, socketOf } from '../session-socket.ts';

/** Deferred, because a reset inside a callback of the HTTP/2 parser can free a stream that the parser still uses. */
export function abortStream(stream: ServerHttp2Stream): void {
  setImmediate(reset, stream);
}

function reset(stream: ServerHttp2Stream): void {
  const socket = stream.session?.socket && socketOf(stream.session);
  stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  // During a socket write, `close` defers the reset. The stream would keep its data, and if it ended before the reset
  // was submitted, Node.js would generate empty frames in an endless loop. `destroy` submits the reset now.
  stream.destroy();
  if (socket === undefined || !isWriting(socket)) return;
  // Without TLS, the socket writes directly from the stream's buffers, which can now be freed. With TLS, it writes from
  // a copy, which no limit counts. That write gets some time, because TLS never completes one immediately.
  if ('encrypted' in socket) closeIfWriteLasts(socket);
  else socket.destroy();
}

/** A later write may last, because it has only the data of open calls, which are counted. */
function closeIfWriteLasts(socket: Socket): void {
  // This grows when a write starts, and HTTP/2 has only one write in progress.
  const { bytesWritten } = socket;
  const check = (): void => {
    if (isWriting(socket) && socket.bytesWritten === bytesWritten) socket.destroy();
  };
  // After a pause of the process, timers run before finished writes are reported.
  setTimeout(() => setImmediate(check), CLIENT_SUSPEND_MS).unref();
}
