// Joins the chunks that the node's encoder produces, as the receiver of a peer frame does.
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import { encodeChunks } from '../../rpc/peers/peer-codec.ts';

/** Encodes the messages as one frame. */
export function encodeFrame(messages: readonly PeerMessage[]): Buffer {
  return Buffer.concat(encodeChunks(messages));
}
