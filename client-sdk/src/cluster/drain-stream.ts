// Ends a finite response stream without cancelling it. A cancellation is an HTTP/2 reset, and servers and proxies close
// a connection that sends many of them (see channels.ts).
import type { ClientReadableStream } from '@grpc/grpc-js';

/** How long a call whose result is no longer needed may continue before it is cancelled. */
export const DRAIN_MS = 1_000;
/** Reading more unwanted bytes than this costs more than a cancellation. */
const DRAIN_BYTES_MAX = 1024 * 1024;

/** Discards messages until the node ends the stream. Cancels the stream if the rest is large or slow. */
export function drainStream(stream: ClientReadableStream<Buffer>): void {
  const timer = setTimeout(() => stream.cancel(), DRAIN_MS).unref();
  let bytes = 0;
  const discard = (): void => {
    for (let message: Buffer | null = stream.read(); message !== null; message = stream.read()) bytes += message.length;
    if (bytes > DRAIN_BYTES_MAX) stream.cancel();
  };
  stream.once('close', () => clearTimeout(timer)).on('readable', discard);
  discard();
}
