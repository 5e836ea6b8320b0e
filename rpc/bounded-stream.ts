// Backpressure in bytes for a gRPC stream; grpc-js itself only counts messages (sixteen, of any size). Also throttles a
// stream whose client has exceeded its rate limit.
import type { Writable } from 'node:stream';
import { CLIENT_STREAM_UNSENT_BYTES } from '../consensus/vocabulary/limits.ts';

/** Returns the milliseconds until more may be sent, or 0 if sending may continue. */
export type Throttle = () => number;

/** Receives the bytes that were written to a stream and are not yet sent, whenever they change. */
export type ReportUnsent = (bytes: number) => void;

interface WriterOptions {
  /** Called when `isBlocked` becomes false, and never from inside `write`. */
  readonly onWritable?: () => void;
  readonly reportUnsent: ReportUnsent;
  readonly throttle?: Throttle;
}

/** Accepts messages until `CLIENT_STREAM_UNSENT_BYTES` bytes are buffered. A single message of any size is accepted. */
export class BoundedWriter {
  readonly #stream: Writable;
  readonly #onWritable: () => void;
  readonly #reportUnsent: ReportUnsent;
  readonly #throttle: Throttle;
  #unsentBytes = 0;
  #isFull = false;
  #isThrottled = false;

  constructor(stream: Writable, { onWritable = () => undefined, reportUnsent, throttle = () => 0 }: WriterOptions) {
    this.#stream = stream;
    this.#onWritable = onWritable;
    this.#reportUnsent = reportUnsent;
    this.#throttle = throttle;
  }

  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  /** The receiver is too slow. Nothing may be written, not even a heartbeat. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /**
   * The stream is full or throttled. Until `onWritable`, only heartbeats may be written, and only if it is not full.
   */
  get isBlocked(): boolean {
    return this.#isFull || this.#isThrottled;
  }

  write(message: Buffer, onSent?: () => void): void {
    const { length } = message;
    this.#unsentBytes += length;
    this.#reportUnsent(this.#unsentBytes);
    const canWrite = this.#stream.write(message, () => {
      this.#handleSent(length);
      onSent?.();
    });
    this.#isFull = !canWrite || this.#unsentBytes >= CLIENT_STREAM_UNSENT_BYTES;
    const delayMs = this.#isThrottled ? 0 : this.#throttle();
    if (delayMs === 0) return;
    this.#isThrottled = true;
    setTimeout(() => {
      this.#isThrottled = false;
      if (!this.#isFull) this.#onWritable();
    }, delayMs).unref();
  }

  #handleSent(bytes: number): void {
    this.#unsentBytes -= bytes;
    this.#reportUnsent(this.#unsentBytes);
    if (!this.#isFull || this.#unsentBytes >= CLIENT_STREAM_UNSENT_BYTES || this.#stream.writableNeedDrain) return;
    this.#isFull = false;
    if (!this.#isThrottled) this.#onWritable();
  }
}
