// Frames to a peer through a pipe: see "Pipes" in peer.proto.
import type { Socket } from 'node:net';
import { STATUS_TEXT_CHARACTERS_MAX, STREAM_UNSENT_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { OutgoingStream, StreamEvents, StreamTarget } from './outgoing-stream.ts';
import { PeerSocket } from './peer-socket.ts';
import { ALIVE, openingOf, PipeReader, withFrameLength } from './pipe-format.ts';

/** Of what the node that was dialed says: why it ends the stream, in UTF-8. */
const ANSWER_BYTES_MAX = 4 * STATUS_TEXT_CHARACTERS_MAX;

export class PipeStream implements OutgoingStream {
  readonly #target: StreamTarget;
  readonly #events: StreamEvents;
  readonly #connection: PeerSocket;
  readonly #answers = new PipeReader({ frame: (frame) => this.#hear(frame) }, ANSWER_BYTES_MAX);
  #socket: Socket | undefined;
  #isOpen = false;
  #isOver = false;

  constructor(target: StreamTarget, events: StreamEvents) {
    this.#target = target;
    this.#events = events;
    this.#connection = new PeerSocket(target, { connected: (socket) => this.#open(socket), failed: () => this.#lose() });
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
    // Most frames are small, and leave in one piece with their length.
    let bytes = 0;
    for (const piece of frame) bytes += piece.length;
    const beginning = withFrameLength(bytes, first);
    if (others.length === 0) {
      socket.write(beginning);
      return;
    }
    socket.cork();
    socket.write(beginning);
    for (const piece of others) socket.write(piece);
    socket.uncork();
  }

  close(): void {
    this.#isOver = true;
    this.#connection.destroy();
  }

  #open(socket: Socket): void {
    this.#socket = socket;
    socket.on('data', (bytes: Buffer) => {
      if (this.#answers.read(bytes) !== undefined) this.#lose();
    });
    socket.on('drain', () => {
      if (!this.#isOver) this.#events.writable();
    });
    socket.on('close', () => this.#lose());
    socket.write(openingOf(this.#target.lane));
    this.write([this.#target.start()]);
  }

  #hear(frame: Buffer): void {
    if (this.#isOver) return;
    if (frame.length > 0) {
      this.close();
      this.#events.ended(frame);
    } else if (!this.#isOpen) {
      this.#isOpen = true;
      this.#events.opened();
    }
  }

  #lose(): void {
    if (this.#isOver) return;
    this.close();
    this.#events.lost(`the connection to ${this.#target.address} failed or was lost`);
  }
}
