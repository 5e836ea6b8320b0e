// Closes the HTTP/2 connections of peers and clients that have disappeared. It replaces the keepalive of grpc-js, which
// also closes a slow connection whose ping queues behind data.
import type { Http2Session } from 'node:http2';
import {
  SERVER_PING_MS,
  SERVER_PING_TIMEOUT_MS,
  SERVER_PING_TIMEOUT_MS_MAX,
  SLOW_LINK_BYTES_PER_SECOND,
} from '../consensus/vocabulary/limits.ts';
import { socketOf } from './session-socket.ts';

/** Pings the session until it closes. Any received byte extends the deadline for the ping reply. */
export function keepAlive(session: Http2Session): void {
  let timer: NodeJS.Timeout | undefined;
  /** Bytes written before the last answered ping. Later ones may still be queued on the link. */
  let deliveredBytes = 0;
  const socket = socketOf(session).once('close', () => clearTimeout(timer));
  const after = (ms: number, run: () => void): void => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      // A destroyed session waits for its last write. After a reset, TLS before Node.js 26 may never complete that.
      if (session.destroyed) socket.destroy();
      else run();
    }, ms).unref();
  };
  const awaitReply = (timeoutMs: number): void => {
    const { bytesRead } = socket;
    after(timeoutMs, () => {
      if (socket.bytesRead === bytesRead) session.destroy();
      awaitReply(timeoutMs);
    });
  };
  const ping = (): void => {
    const { bytesWritten } = socket;
    const drainMs = (1000 * (bytesWritten - deliveredBytes)) / SLOW_LINK_BYTES_PER_SECOND;
    awaitReply(Math.min(SERVER_PING_TIMEOUT_MS + drainMs, SERVER_PING_TIMEOUT_MS_MAX));
    session.ping((error) => {
      if (error !== null) return;
      deliveredBytes = bytesWritten;
      after(SERVER_PING_MS, ping);
    });
  };
  after(SERVER_PING_MS, ping);
}
