// Sends frames to a peer through a pipe (raw TCP). See "Pipes" in peer.proto.
import type { Socket } from 'node:net';
import { STATUS_TEXT_CHARACTERS_MAX, STREAM_UNSENT_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { OutgoingStream, StreamEvents, StreamTarget } from './outgoing-stream.ts';
import { PeerSocket } from './peer-socket.ts';
import { ALIVE, PipeReader, preambleOf, withFrameLength } from './pipe-format.ts';

/** Maximum size of a frame from the dialed node. The only non-empty one is a StreamEnd with a reason in UTF-8. */
const REPLY_BYTES_MAX = 4 * STATUS_TEXT_CHARACTERS_MAX;

export class PipeStream implements OutgoingStream {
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

  get isBlocked(): boolean {
    return this.#socket === undefined || this.#socket.writableLength >= STREAM_UNSENT_BYTES_MAX;
  }

  get progress(): number {
    return this.#connection.progress;
  }

  ping(): void {
    this.#socket?.write(ALIVE);
  }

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
