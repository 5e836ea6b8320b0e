// The bytes of a pipe between two nodes: see "Pipes" in peer.proto.
import type { LaneName } from '../events.ts';

const OPENINGS: Readonly<Record<LaneName, string>> = { control: 'LLPEER1C', bulk: 'LLPEER1B' };
const OPENING_BYTES = 8;
/** HTTP/2 begins with a P. */
export const FIRST_BYTE = 0x4c;
const LENGTH_BYTES = 4;
const EMPTY = Buffer.alloc(0);

export function openingOf(lane: LaneName): Buffer {
  return Buffer.from(OPENINGS[lane]);
}

/** What stands before a frame of so many bytes. */
export function frameLength(bytes: number): Buffer {
  const length = Buffer.allocUnsafe(LENGTH_BYTES);
  length.writeUInt32LE(bytes);
  return length;
}

/** The same and the first piece of the frame, in one. */
export function withFrameLength(bytes: number, piece: Buffer): Buffer {
  const beginning = Buffer.allocUnsafe(LENGTH_BYTES + piece.length);
  beginning.writeUInt32LE(bytes);
  beginning.set(piece, LENGTH_BYTES);
  return beginning;
}

/** An empty frame: a ping from the dialing node, or an acknowledgement. The first of those accepts the hello. */
export const ALIVE = frameLength(0);

export interface PipeReaderEvents {
  /** Left out by the node that dials: the frames that it reads come without an opening. */
  readonly opened?: (lane: LaneName) => void;
  /** The frame may be a view into what was read. */
  readonly frame: (frame: Buffer) => void;
}

/** Puts the frames of a pipe together from the pieces in which they arrive. */
export class PipeReader {
  /** Of the next frames. Lower for the first one, since nobody is known yet who sends it. */
  bytesMax: number;
  readonly #events: PipeReaderEvents;
  #isOpen: boolean;
  /** The opening or a length, of which the rest is still to come. */
  #head = EMPTY;
  #frame: Buffer | undefined;
  #filled = 0;
  #fault: string | undefined;

  constructor(events: PipeReaderEvents, bytesMax: number) {
    this.#events = events;
    this.#isOpen = events.opened === undefined;
    this.bytesMax = bytesMax;
  }

  /**
   * Returns why nothing more can be read, if that is so: this is no pipe, or a frame is too large. Throws only what its
   * events throw.
   */
  read(piece: Buffer): string | undefined {
    let at = 0;
    while (at < piece.length && this.#fault === undefined) {
      at = this.#frame === undefined ? this.#readHead(piece, at) : this.#readFrame(this.#frame, piece, at);
    }
    return this.#fault;
  }

  /** Reads from `from` on, as the next two do. Returns the position after what it took. */
  #readHead(piece: Buffer, from: number): number {
    const wanted = this.#isOpen ? LENGTH_BYTES : OPENING_BYTES;
    const to = from + wanted - this.#head.length;
    // As a rule all of it came at once.
    const head = this.#head.length === 0 ? piece : Buffer.concat([this.#head, piece.subarray(from, to)]);
    const headAt = this.#head.length === 0 ? from : 0;
    if (to > piece.length) {
      this.#head = Buffer.from(head.subarray(headAt));
      return piece.length;
    }
    this.#head = EMPTY;
    if (this.#isOpen) return this.#beginFrame(head.readUInt32LE(headAt), piece, to);
    this.#open(head.toString('latin1', headAt, headAt + wanted));
    return to;
  }

  #beginFrame(bytes: number, piece: Buffer, from: number): number {
    const to = from + bytes;
    if (bytes > this.bytesMax) {
      this.#fault = `a frame of ${bytes} bytes, more than ${this.bytesMax}`;
    } else if (to <= piece.length) {
      this.#events.frame(piece.subarray(from, to));
      return to;
    } else {
      this.#frame = Buffer.allocUnsafeSlow(bytes);
      this.#filled = 0;
    }
    return from;
  }

  #open(opening: string): void {
    const lane = (['control', 'bulk'] as const).find((name) => OPENINGS[name] === opening);
    if (lane === undefined) {
      this.#fault = 'not a pipe that this version knows';
      return;
    }
    this.#isOpen = true;
    this.#events.opened?.(lane);
  }

  #readFrame(frame: Buffer, piece: Buffer, from: number): number {
    const taken = piece.copy(frame, this.#filled, from);
    this.#filled += taken;
    if (this.#filled === frame.length) {
      this.#frame = undefined;
      this.#events.frame(frame);
    }
    return from + taken;
  }
}
