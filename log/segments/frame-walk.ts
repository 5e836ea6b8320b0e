// Iterates over the frames of a segment, across write boundaries. Verifies the checksums of each frame, and can
// resynchronize at the next valid frame after corruption. The caller checks that the frames form a chain.

import type { FileWindow } from '../disk/file-window.ts';
import { alignUp, checksum, getUint32 } from '../format/bytes.ts';
import { unknownVersion } from '../format/errors.ts';
import { decodeFrameHeader, FRAME_HEADER_BYTES, type FrameHeader, frameBytes, MARK } from '../format/frame.ts';
import { END_MARK_BYTES, WRITE_ALIGNMENT, WRITE_HEADER_BYTES } from '../format/write-unit.ts';

const FRAME_ALIGNMENT = 8;
const NOTHING = new Uint8Array(0);

/** `frame`: a valid frame. `bad-payload`: only the header is valid. `no-frame`: no valid header starts here. */
export type Step =
  | { readonly kind: 'frame'; readonly position: number; readonly header: FrameHeader; readonly payload: Uint8Array }
  | { readonly kind: 'bad-payload'; readonly position: number; readonly header: FrameHeader; readonly why: string }
  | { readonly kind: 'no-frame'; readonly position: number; readonly why: string };

/** A byte range that must be loaded before the walk can continue. */
interface Needed {
  readonly kind: 'needed';
  readonly position: number;
  readonly length: number;
}

export class FrameWalk {
  readonly #window: FileWindow;
  readonly #path: string;
  readonly #seed: number;
  /** The position after the last frame. The next frame starts here, or after an end mark and the next write header. */
  #at: number;
  /**
   * The position after the last payload. Reads start here, so the bytes between two payloads are buffered together with
   * the second payload.
   */
  #afterPayload: number;
  #needed: Needed | undefined;
  /** The start of the walk, which may be a write header. */
  readonly #start: number;

  /** `position` is the start of a frame or a write header, or the end of a frame. */
  constructor(source: { readonly window: FileWindow; readonly path: string; readonly seed: number; readonly position: number }) {
    this.#window = source.window;
    this.#path = source.path;
    this.#seed = source.seed;
    this.#at = source.position;
    this.#afterPayload = source.position;
    this.#start = source.position;
  }

  /** The position after the last frame. */
  get position(): number {
    return this.#at;
  }

  /** Returns the next frame and advances past it, except for `no-frame`. The payload is empty unless requested. */
  async next(options: { readonly payload: boolean }): Promise<Step> {
    for (;;) {
      const step = this.tryNext(options);
      if (step !== undefined) return step;
      await this.load();
    }
  }

  /** Like `next`, but without I/O. If it returns `undefined`, call `load` and retry. */
  tryNext(options: { readonly payload: boolean }): Step | undefined {
    return this.#advancePast(this.#step(options.payload));
  }

  /** Like `tryNext` with the payload, but returns `longer` without advancing if the payload exceeds `bytesMax`. */
  tryNextWithin(bytesMax: number): Step | { readonly kind: 'longer' } | undefined {
    const step = this.#step(false);
    if (step.kind !== 'frame') return this.#advancePast(step);
    return step.header.payloadBytes > bytesMax ? { kind: 'longer' } : this.#advancePast(this.#withPayload(step.header, step.position));
  }

  /** Like `tryNext`, with the payload unless the frame precedes the transaction at `offset`. */
  tryNextFor(offset: number): Step | undefined {
    const step = this.#step(false);
    const isWanted = step.kind === 'frame' && offset < step.header.firstOffset + step.header.count;
    return this.#advancePast(isWanted ? this.#withPayload(step.header, step.position) : step);
  }

  /** The header of the next frame, if it is valid and already loaded. Does not advance past the frame. */
  peekHeader(): FrameHeader | undefined {
    const step = this.#step(false);
    return step.kind === 'frame' ? step.header : undefined;
  }

  /** Loads the bytes that the previous step needed. */
  async load(): Promise<void> {
    if (this.#needed !== undefined) await this.#window.bytes(this.#needed.position, this.#needed.length);
    this.#needed = undefined;
  }

  /** Advances to the next valid frame header after `position` and below `to`. Returns false if there is none. */
  async resync(position: number, to: number): Promise<boolean> {
    const end = Math.min(to, this.#window.size);
    for (let at = position + FRAME_ALIGNMENT; at + FRAME_HEADER_BYTES <= end; at += FRAME_ALIGNMENT) {
      const bytes = this.#window.peek(at, FRAME_HEADER_BYTES) ?? (await this.#window.bytes(at, FRAME_HEADER_BYTES));
      if (this.#decode(bytes, at) === undefined) continue;
      this.#at = at;
      this.#afterPayload = at;
      return true;
    }
    return false;
  }

  /** Advances past `step` if it is a frame. */
  #advancePast(step: Step | Needed): Step | undefined {
    if (step.kind === 'needed') {
      this.#needed = step;
      return undefined;
    }
    if (step.kind === 'no-frame') return step;
    const { payloadBytes } = step.header;
    this.#at = step.position + frameBytes(payloadBytes);
    this.#afterPayload = step.position + FRAME_HEADER_BYTES + payloadBytes;
    return step;
  }

  #step(wantsPayload: boolean): Step | Needed {
    const afterWrite = alignUp(this.#at + END_MARK_BYTES, WRITE_ALIGNMENT) + WRITE_HEADER_BYTES;
    const afterHeader = this.#at === this.#start ? this.#at + WRITE_HEADER_BYTES : this.#at;
    for (const position of [this.#at, afterHeader, afterWrite]) {
      if (position + FRAME_HEADER_BYTES > this.#window.size) break;
      const bytes = this.#window.peek(position, FRAME_HEADER_BYTES);
      if (bytes === undefined) return this.#neededUpTo(position + FRAME_HEADER_BYTES);
      const header = this.#decode(bytes, position);
      if (header === undefined) continue;
      this.#at = position;
      return wantsPayload ? this.#withPayload(header, position) : { kind: 'frame', position, header, payload: NOTHING };
    }
    return { kind: 'no-frame', position: this.#at, why: 'the header of a frame does not match its checksum' };
  }

  #withPayload(header: FrameHeader, position: number): Step | Needed {
    const { payloadBytes, payloadChecksum } = header;
    const at = position + FRAME_HEADER_BYTES;
    if (at + payloadBytes > this.#window.size)
      return { kind: 'bad-payload', position, header, why: 'a segment ends before its last entry' };
    const payload = this.#window.peek(at, payloadBytes);
    if (payload === undefined) return this.#neededUpTo(at + payloadBytes);
    if (checksum(payload) === payloadChecksum) return { kind: 'frame', position, header, payload };
    return { kind: 'bad-payload', position, header, why: 'the payload of an entry does not match its checksum' };
  }

  /** The range to load, up to `end`. It starts after the last payload, so large frames are read only once. */
  #neededUpTo(end: number): Needed {
    return { kind: 'needed', position: this.#afterPayload, length: end - this.#afterPayload };
  }

  /** Decodes the header at `position`, if there is a valid one. Throws `VERSION` for an unknown entry type. */
  #decode(bytes: Uint8Array, position: number): FrameHeader | undefined {
    // A cheap test that rejects almost every position at which no frame starts.
    if (bytes[FRAME_HEADER_BYTES - 1] !== MARK || getUint32(bytes, 8) !== position) return undefined;
    const decoded = decodeFrameHeader(bytes, { seed: this.#seed, position });
    if (decoded.kind === 'unknown-type') {
      throw unknownVersion(`an entry has the unknown type ${decoded.code}`, { file: this.#path, position });
    }
    return decoded.kind === 'frame' ? decoded.header : undefined;
  }
}
