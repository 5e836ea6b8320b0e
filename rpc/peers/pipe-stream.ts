// Sends frames to a peer through a pipe (raw TCP). See "Pipes" in peer.proto.
import type { Socket } from 'node:net';
import { STATUS_TEXT_CHARACTERS_MAX, STREAM_UNSENT_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { LaneName } from '../events.ts';
import { PeerSocket, type PeerTarget } from './peer-socket.ts';
import { ALIVE, PipeReader, preambleOf, withFrameLength } from './pipe-format.ts';

/** Maximum size of a frame from the dialed node. The only non-empty one is a StreamEnd with a reason in UTF-8. */
const REPLY_BYTES_MAX = 4 * STATUS_TEXT_CHARACTERS_MAX;

export interface StreamTarget extends PeerTarget {
  readonly lane: LaneName;
  /** Creates the first frame, just before it is sent. */
  readonly start: () => Buffer;
}

/** No event fires after `ended`, `lost` or `close`, or from inside the stream's constructor. */
export interface StreamEvents {
  /** The peer accepted the stream. Frames may now be written. */
  readonly opened: () => void;
  /** The peer closed the stream. `end` is the encoded StreamEnd with the reason. */
  readonly ended: (end: Buffer) => void;
  /** The connection failed. `reason` is human-readable. */
  readonly lost: (reason: string) => void;
  /** The stream is no longer blocked. Never called from inside `write`. */
  readonly writable: () => void;
}

export class PipeStream {
  readonly #target: StreamTarget;
  readonly #events: StreamEvents;
  readonly #connection: PeerSocket;
  readonly #reader = new PipeReader({ frame: (frame) => this.#handleFrame(frame) }, REPLY_BYTES_MAX);
  #socket: Socket | undefined;
  #isOpen = false;
  #isClosed = false;

  constructor(target: StreamTarget, events: StreamEvents) {
    this.#target = target;
    this.#events = events;
    this.#connection = new PeerSocket(
      { ...target, isPipe: true },
      { connected: (socket) => this.#open(socket), failed: () => this.#handleLoss() },
    );
  }

  /** Backpressure: the peer reads frames more slowly than they are written. */
  get isBlocked(): boolean {
    return this.#socket === undefined || this.#socket.writableLength >= STREAM_UNSENT_BYTES_MAX;
  }

  /** Changes whenever bytes arrive from the peer. */
  get progress(): number {
    return this.#connection.progress;
  }

  /** Requests a reply from the peer. Its arrival changes `progress`. */
  ping(): void {
    this.#socket?.write(ALIVE);
  }

  /** Writes one frame, given as chunks that the caller must not modify afterwards. */
  write(frame: readonly Buffer[]): void {
    const socket = this.#socket;
    const [first, ...others] = frame;
    if (socket === undefined || first === undefined) return;
    // Most frames are small, and are written together with their length prefix as one buffer.
    let bytes = 0;
    for (const piece of frame) bytes += piece.length;
    const prefixed = withFrameLength(bytes, first);
    if (others.length === 0) {
      socket.write(prefixed);
      return;
    }
    socket.cork();
    socket.write(prefixed);
    for (const piece of others) socket.write(piece);
    socket.uncork();
  }

  close(): void {
    this.#isClosed = true;
    this.#connection.destroy();
  }

  #open(socket: Socket): void {
    this.#socket = socket;
    socket.on('data', (bytes: Buffer) => {
      if (this.#reader.read(bytes) !== undefined) this.#handleLoss();
    });
    socket.on('drain', () => {
      if (!this.#isClosed) this.#events.writable();
    });
    socket.on('close', () => this.#handleLoss());
    socket.write(preambleOf(this.#target.lane));
    this.write([this.#target.start()]);
  }

  #handleFrame(frame: Buffer): void {
    if (this.#isClosed) return;
    if (frame.length > 0) {
      this.close();
      this.#events.ended(frame);
    } else if (!this.#isOpen) {
      this.#isOpen = true;
      this.#events.opened();
    }
  }

  #handleLoss(): void {
    if (this.#isClosed) return;
    this.close();
    this.#events.lost(`the connection to ${this.#target.address} failed or was lost`);
  }
}
