// Encodes values in the binary format of PostgreSQL, each preceded by its length. COPY and arrays share this layout.
// It needs no quoting, is fast to parse, and keeps the rows of a batch out of the JavaScript heap.
import type { ByteString } from '@ledgerline/client/internal';

export const TYPE_OIDS = {
  boolean: 16,
  bytea: 17,
  integer: 23,
  bigint: 20,
  numeric: 1700,
  text: 25,
  timestamptz: 1184,
  jsonb: 3802,
} as const;

/** A `timestamptz` counts microseconds from this time. */
const POSTGRES_EPOCH_MS = Date.UTC(2000, 0, 1);
const JSONB_VERSION = 1;
/** A digit of a `numeric` has base 10,000. */
const NUMERIC_DIGIT = 4;
const NUMERIC_NEGATIVE = 0x4000;
const ZERO = 0x30;

/** The methods that are named after a type add one value. */
export class BinaryValues {
  length = 0;
  #bytes = new Uint8Array(256);
  #view = new DataView(this.#bytes.buffer);

  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.length);
  }

  /** Adds a field of a header, without a length. */
  int16(value: number): this {
    const at = this.#advance(2);
    this.#view.setInt16(at, value);
    return this;
  }

  /** Like `int16`. */
  int32(value: number): this {
    const at = this.#advance(4);
    this.#view.setInt32(at, value);
    return this;
  }

  null(): this {
    return this.int32(-1);
  }

  boolean(value: boolean): this {
    const at = this.#begin(1);
    this.#bytes[at] = Number(value);
    return this;
  }

  integer(value: number): this {
    return this.int32(4).int32(value);
  }

  bigint(value: number): this {
    return this.#int64(Math.floor(value / 2 ** 32), value >>> 0);
  }

  /** Takes milliseconds since 1970. In microseconds, they can exceed a safe integer. */
  timestamptz(ms: number): this {
    const sinceEpoch = ms - POSTGRES_EPOCH_MS;
    const low = (sinceEpoch >>> 0) * 1000;
    return this.#int64(Math.floor(sinceEpoch / 2 ** 32) * 1000 + Math.floor(low / 2 ** 32), low >>> 0);
  }

  /** Takes an integer in decimal, of which the last `decimals` digits are the fraction. */
  numeric(integer: string, decimals = 0): this {
    const first = integer.startsWith('-') ? 1 : 0;
    // Zeros on both sides align the digits with the decimal point.
    const end = integer.length + (-decimals & (NUMERIC_DIGIT - 1));
    const count = Math.ceil((end - first) / NUMERIC_DIGIT);
    const weight = count - Math.ceil(decimals / NUMERIC_DIGIT) - 1;
    this.int32(8 + 2 * count).int16(count);
    this.int16(weight).int16(first * NUMERIC_NEGATIVE);
    this.int16(decimals);
    for (let start = end - count * NUMERIC_DIGIT; start < end; start += NUMERIC_DIGIT) {
      let digit = 0;
      for (let at = start; at < start + NUMERIC_DIGIT; at++)
        digit = 10 * digit + (at >= first && at < integer.length ? integer.charCodeAt(at) - ZERO : 0);
      this.int16(digit);
    }
    return this;
  }

  text(value: ByteString | null): this {
    return value === null ? this.null() : this.#copyText(value, this.#begin(value.length));
  }

  bytea(value: Uint8Array): this {
    const at = this.#begin(value.length);
    this.#bytes.set(value, at);
    return this;
  }

  jsonb(json: ByteString | Uint8Array | null): this {
    if (json === null) return this.null();
    const at = this.#begin(1 + json.length);
    this.#bytes[at] = JSONB_VERSION;
    if (typeof json === 'string') return this.#copyText(json, at + 1);
    this.#bytes.set(json, at + 1);
    return this;
  }

  bigints(values: readonly number[] | null): this {
    if (values === null) return this.null();
    const array = new BinaryValues().arrayHeader('bigint', values.length);
    for (const value of values) array.bigint(value);
    return this.bytea(array.bytes);
  }

  /** Begins an array: its dimensions, a flag for nulls that the server ignores, its type, length and lower bound. */
  arrayHeader(type: keyof typeof TYPE_OIDS, count: number): this {
    return this.int32(1).int32(1).int32(TYPE_OIDS[type]).int32(count).int32(1);
  }

  #int64(high: number, low: number): this {
    return this.int32(8).int32(high).int32(low);
  }

  /** For short text, a loop is much faster than a call of `Buffer.write`. */
  #copyText(text: ByteString, start: number): this {
    const bytes = this.#bytes;
    for (let at = 0; at < text.length; at++) bytes[start + at] = text.charCodeAt(at);
    return this;
  }

  /** Adds the length of a value, and returns the position of its content. */
  #begin(size: number): number {
    return this.int32(size).#advance(size);
  }

  /** Reserves bytes and returns their position. It may replace the buffer. */
  #advance(size: number): number {
    const at = this.length;
    this.length += size;
    if (this.length <= this.#bytes.length) return at;
    const larger = new Uint8Array(Math.max(this.length, 2 * this.#bytes.length));
    larger.set(this.#bytes);
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
    return at;
  }
}
