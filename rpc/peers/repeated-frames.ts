// Caches repeated frames. Idle nodes keep sending identical heartbeats, which are encoded and decoded only once.
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import { decodeFrame, encodeChunks } from './peer-codec.ts';

/**
 * Cached frames per stream. Several are needed, because partitions request replies at different times, and the stream
 * also carries replies to the peer's heartbeats.
 */
const FRAMES_MAX = 16;
/** Larger frames are not cached. The heartbeats of 64 partitions fit. */
const FRAME_BYTES_MAX = 4096;

interface CachedFrame {
  readonly frame: Buffer;
  readonly messages: PeerMessage[];
}

/**
 * Adds a frame of repeatable messages to the front of the cache. It replaces the newest frame if that has an earlier
 * ReadIndex round, which never recurs. Frequent reads would otherwise fill the cache, and make every miss slow.
 */
function addToCache(known: CachedFrame[], frame: Buffer, messages: PeerMessage[]): void {
  if (frame.length > FRAME_BYTES_MAX) return;
  if (isLaterRound(messages[0], known[0]?.messages[0])) known[0] = { frame, messages };
  else known.unshift({ frame, messages });
  if (known.length > FRAMES_MAX) known.pop();
}

function isLaterRound(one: PeerMessage | undefined, other: PeerMessage | undefined): boolean {
  if (one === undefined || other === undefined || one.partition !== other.partition) return false;
  return 'round' in one.message && 'round' in other.message && one.message.round > other.message.round;
}

/** The caching encoder of one outgoing stream. */
export class FrameEncoder {
  readonly #cache: CachedFrame[] = [];

  /** See `encodeChunks`. */
  encode(messages: PeerMessage[]): Buffer[] {
    if (!messages.every(isRepeatable)) return encodeChunks(messages);
    for (const known of this.#cache) if (areEqual(known.messages, messages)) return [known.frame];
    const frame = encodeChunks(messages);
    const [whole] = frame;
    if (frame.length === 1 && whole !== undefined) addToCache(this.#cache, whole, messages);
    return frame;
  }
}

/** The caching decoder of one incoming stream. */
export class FrameDecoder {
  readonly #cache: CachedFrame[] = [];

  /** See `decodeFrame`. */
  decode(frame: Buffer): readonly PeerMessage[] {
    for (const known of this.#cache) if (areEqualFrames(known.frame, frame)) return known.messages;
    const messages = decodeFrame(frame);
    if (messages.every(isRepeatable)) addToCache(this.#cache, frame, messages);
    return messages;
  }
}

/** Whether the message is a heartbeat or heartbeat reply with no piggybacked data except a fitness report. */
function isRepeatable(message: PeerMessage): boolean {
  const { kind } = message.message;
  return (kind === 'heartbeat' || kind === 'heartbeat-reply') && Object.keys(message).length === ('fitness' in message ? 3 : 2);
}

/** Checks the length and the last byte first, which is cheaper and rules out most unequal frames. */
function areEqualFrames(known: Buffer, other: Buffer): boolean {
  const { length } = known;
  return length === other.length && known[length - 1] === other[length - 1] && known.equals(other);
}

/** All messages must be repeatable. */
function areEqual(known: readonly PeerMessage[], others: readonly PeerMessage[]): boolean {
  return known.length === others.length && known.every((message, at) => isEqual(message, others[at]));
}

function isEqual(known: PeerMessage, other: PeerMessage | undefined): boolean {
  if (other === undefined || known.partition !== other.partition) return false;
  // A replica reuses its report until the content changes.
  if (Reflect.get(known, 'fitness') !== Reflect.get(other, 'fitness')) return false;
  const [one, another]: [object, object] = [known.message, other.message];
  for (const name in one) if (Reflect.get(one, name) !== Reflect.get(another, name)) return false;
  for (const name in another) if (!(name in one)) return false;
  return true;
}
