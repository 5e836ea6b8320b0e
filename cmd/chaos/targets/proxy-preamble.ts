// Identifies the node or gateway that opened a connection, from the preamble that its agent sends.
import { PREAMBLE_PREFIX, preambleOf } from '../../testkit/agent-protocol.ts';
import type { IdentifySource } from './proxy.ts';

/** The prefix, a node id of at most 64 characters, and a newline. */
const PREAMBLE_BYTES_MAX = PREAMBLE_PREFIX.length + 65;
/** A node sends the preamble at once, unless it is paused. */
const PREAMBLE_TIMEOUT_MS = 30_000;

/** Consumes the preamble. A connection without a known one belongs to `fallback`, or else is refused. */
export function identifyByPreamble(nodes: () => readonly string[], fallback?: string): IdentifySource {
  return (socket, accept) => {
    let received: Buffer = Buffer.alloc(0);
    const finish = (source: string | undefined): void => {
      socket.pause().setTimeout(0).off('data', onData).off('end', refuse).off('timeout', refuse);
      if (source !== undefined) socket.unshift(received.subarray(preambleOf(source).length));
      else if (fallback !== undefined && !socket.readableEnded) socket.unshift(received);
      accept(source ?? (socket.readableEnded ? undefined : fallback));
    };
    const refuse = (): void => finish(undefined);
    const onData = (bytes: Buffer): void => {
      received = Buffer.concat([received, bytes]);
      const text = received.toString('latin1', 0, PREAMBLE_BYTES_MAX);
      const source = nodes().find((node) => text.startsWith(preambleOf(node)));
      const isIncomplete = nodes().some((node) => preambleOf(node).startsWith(text));
      if (source !== undefined || !isIncomplete) finish(source);
    };
    socket.setTimeout(PREAMBLE_TIMEOUT_MS).on('data', onData).on('end', refuse).on('timeout', refuse);
  };
}
