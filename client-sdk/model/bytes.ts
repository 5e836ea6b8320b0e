// Writes and reads the little-endian fields of effects and snapshot records.
import { assert } from './assertion.ts';
import { putVarint, VARINT_BYTES_MAX } from './words.ts';

/** Bytes as a string with one character for each byte. Such strings compare like their bytes, and can key a `Map`. */
export type ByteString = string;

const TWO_32 = 2 ** 32;
const MINUS = 0x2d;
const ZERO = 0x30;
/** Up to this length, a loop copies faster than `subarray` and `set`. */
const LOOP_BYTES_MAX = 64;
/** Many more arguments in one call could overflow the stack. */
const ARGUMENTS_MAX = 4096;
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER);
/** Records share slabs of this size, because allocating a small buffer costs more than filling it. */
const SLAB_BYTES = 64 * 1024;

/** Writes one record after another. A record that `take` has returned is never modified. */
export class ByteWriter {
  #bytes = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);
  #start = 0;
  #at = 0;

  /** The length of the current record, in bytes. */
  get length(): number {
    return this.#at - this.#start;
  }

  /** The slab that holds the current record. */
  get buffer(): Uint8Array {
    return this.#bytes;
  }

  /** The position of the next byte in `buffer`. */
  get position(): number {
    return this.#at;
  }

  /** Makes room for `count` bytes, which the caller writes to the returned view from `position` on. */
  reserve(count: number): DataView {
    if (this.#at + count > this.#bytes.length) this.#grow(count);
    return this.#view;
  }

  /** Adds the reserved bytes before this position to the current record. */
  moveTo(position: number): void {
    this.#at = position;
  }

  /** Like `take`, but returns the position of the record in `buffer`, which allocates nothing. */
  end(): number {
    const start = this.#start;
    this.#start = this.#at;
    return start;
  }

  /** Ends the current record and returns it. */
  take(): Uint8Array {
    return this.#bytes.subarray(this.end(), this.#at);
  }

  u8(value: number): void {
    const at = this.#advance(1);
    this.#bytes[at] = value;
  }

  u16(value: number): void {
    const at = this.#advance(2);
    this.#view.setUint16(at, value, true);
  }

  u32(value: number): void {
    const at = this.#advance(4);
    this.#view.setUint32(at, value, true);
  }

  /** Overwrites the byte at this position of the current record. */
  patchU8(position: number, value: number): void {
    this.#bytes[this.#start + position] = value;
  }

  /** Overwrites two bytes at this position of the current record. */
  patchU16(position: number, value: number): void {
    this.#view.setUint16(this.#start + position, value, true);
  }

  /** Overwrites four bytes at this position of the current record. */
  patchU32(position: number, value: number): void {
    this.#view.setUint32(this.#start + position, value, true);
  }

  u48(value: number): void {
    this.u32(value | 0);
    this.u16(Math.floor(value / TWO_32));
  }

  u64(value: number): void {
    this.u32(value | 0);
    this.u32(Math.floor(value / TWO_32));
  }

  /** Two's complement. */
  i64(value: number): void {
    this.u64(value);
  }

  /** A `number` must be a safe integer. */
  u128(value: bigint | number): void {
    if (typeof value === 'number' || (value <= SAFE_MAX && value >= 0n)) {
      this.u64(Number(value));
      this.u64(0);
      return;
    }
    assert(BigInt.asUintN(128, value) === value, 'an amount has at most 128 bits');
    const at = this.#advance(16);
    this.#view.setBigUint64(at, value, true);
    this.#view.setBigUint64(at + 8, value >> 64n, true);
  }

  /** `value` is a non-negative safe integer. */
  varint(value: number): void {
    const at = this.#advance(VARINT_BYTES_MAX);
    this.#at = putVarint(this.#view, at, value);
  }

  /** A signed varint, like `sint64` in protobuf. The magnitude is below 2^52. */
  zigzag(value: number): void {
    this.varint(zigzag(value));
  }

  /** Writes a safe integer in decimal. `length` is its `decimalLength`. */
  decimal(value: number, length: number): void {
    const start = this.#advance(length);
    const bytes = this.#bytes;
    const firstDigit = value < 0 ? start + 1 : start;
    bytes[start] = MINUS;
    // Nine digits at a time, because V8 divides 32-bit integers much faster than larger ones.
    const high = Math.floor(Math.abs(value) / 1e9);
    let rest = (Math.abs(value) - high * 1e9) | 0;
    for (let at = start + length - 1; at >= firstDigit; at--) {
      if (at === start + length - 10) rest = high | 0;
      bytes[at] = ZERO + (rest % 10);
      rest = (rest / 10) | 0;
    }
  }

  raw(text: ByteString): void {
    const at = this.#advance(text.length);
    const bytes = this.#bytes;
    for (let position = 0; position < text.length; position++) bytes[at + position] = text.charCodeAt(position);
  }

  /** Copies the bytes from `start` up to, but not including, `end`. */
  copy(source: Uint8Array, start: number, end: number): void {
    const at = this.#advance(end - start);
    const bytes = this.#bytes;
    if (end - start > LOOP_BYTES_MAX) bytes.set(source.subarray(start, end), at);
    else for (let from = start, to = at; from < end; from++, to++) bytes[to] = source[from] as number;
  }

  /** Writes a string, preceded by its length as u16. */
  text(text: ByteString): void {
    this.u16(text.length);
    this.raw(text);
  }

  /** Reserves `count` bytes and returns their position. It may replace the buffer. */
  #advance(count: number): number {
    this.reserve(count);
    this.#at += count;
    return this.#at - count;
  }

  #grow(count: number): void {
    const { length } = this;
    const larger = new Uint8Array(Math.max(SLAB_BYTES, 2 * (length + count)));
    larger.set(this.#bytes.subarray(this.#start, this.#at));
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
    this.#start = 0;
    this.#at = length;
  }
}

/** The number of characters of a safe integer in decimal, including its sign. */
export function decimalLength(value: number): number {
  let length = value < 0 ? 2 : 1;
  for (let power = 10; power <= Math.abs(value); power *= 10) length++;
  return length;
}

/** Reads fields in sequence. Throws if a field extends beyond the end of the record. */
export class ByteReader {
  readonly bytes: Uint8Array;
  readonly #end: number;
  at: number;

  constructor(bytes: Uint8Array, at = 0, end = bytes.length) {
    assert(end <= bytes.length, 'an account record lies within its buffer');
    this.bytes = bytes;
    this.at = at;
    this.#end = end;
  }

  get isAtEnd(): boolean {
    return this.at >= this.#end;
  }

  u8(): number {
    return this.bytes[this.advance(1)] as number;
  }

  u16(): number {
    return uint16At(this.bytes, this.advance(2));
  }

  u32(): number {
    return uint32At(this.bytes, this.advance(4));
  }

  u48(): number {
    return this.u32() + this.u16() * TWO_32;
  }

  u64(): number {
    return this.u32() + this.u32() * TWO_32;
  }

  i64(): number {
    return this.u32() + (this.u32() | 0) * TWO_32;
  }

  u128(): bigint {
    return bigintOf(this.u32(), this.u32(), this.u32(), this.u32());
  }

  varint(): number {
    const { bytes } = this;
    let { at } = this;
    let byte = bytes[at++] as number;
    let value = byte & 0x7f;
    for (let scale = 0x80; byte >= 0x80; scale *= 0x80) {
      byte = bytes[at++] as number;
      value += (byte & 0x7f) * scale;
    }
    this.advance(at - this.at);
    return value;
  }

  zigzag(): number {
    return unzigzag(this.varint());
  }

  /** Reads the length of a protobuf field, and returns the position after the field. */
  fieldEnd(): number {
    const length = this.varint();
    assert(this.at + length <= this.#end, 'a field lies within its message');
    return this.at + length;
  }

  /** A reader of the next length-delimited protobuf field. Moves this one to the end of the field. */
  field(): ByteReader {
    const length = this.varint();
    return new ByteReader(this.bytes, this.advance(length), this.at);
  }

  /** Skips the value of the protobuf field whose tag was just read. Nodes write only varints and strings. */
  skip(tag: number): void {
    const value = this.varint();
    if ((tag & 7) !== 0) this.advance(value);
  }

  fail(problem: string): never {
    assert(false, `a stored message is well-formed, but ${problem}`);
  }

  raw(length: number): ByteString {
    const at = this.advance(length);
    return byteString(this.bytes, at, at + length);
  }

  /** Reads a string that is preceded by its length as u16. */
  text(): ByteString {
    return this.raw(this.u16());
  }

  /** Skips `count` bytes, and returns their position. */
  advance(count: number): number {
    assert(this.at + count <= this.#end, 'an account record is complete');
    this.at += count;
    return this.at - count;
  }
}

/** The varint that encodes a `sint64`. */
export function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

export function unzigzag(varint: number): number {
  return (varint & 1) === 0 ? varint / 2 : -(varint + 1) / 2;
}

export function uint16At(bytes: Uint8Array, at: number): number {
  return (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
}

/** Reads a little-endian u32 without the cost of creating a `DataView`. */
export function uint32At(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16)) + (bytes[at + 3] as number) * 2 ** 24
  );
}

/** Reads a signed 32-bit integer. It is signed because V8 allocates memory to pass a number of 2^31 or more. */
export function int32At(bytes: Uint8Array, at: number): number {
  return (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24);
}

/** Builds a bigint from four 32-bit words, the least significant first. */
export function bigintOf(first: number, second: number, third: number, fourth: number): bigint {
  if (third === 0 && fourth === 0 && second < 2 ** 21) return BigInt(second * TWO_32 + first);
  return (BigInt(fourth) << 96n) | (BigInt(third) << 64n) | (BigInt(second) << 32n) | BigInt(first);
}

/** V8 inlines 64-bit arithmetic and the conversion of 32-bit integers. Any other `BigInt(value)` is a runtime call. */
export function safeBigint(value: number): bigint {
  const high = Math.trunc(value / 1e9);
  return BigInt.asIntN(64, BigInt(high | 0) * 1_000_000_000n + BigInt((value - high * 1e9) | 0));
}

/** For digests and headers. `Buffer.compare` is faster for large amounts of data. */
export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  if (left === right) return true;
  const { length } = left;
  if (length !== right.length) return false;
  for (let at = 0; at < length; at++) if (left[at] !== right[at]) return false;
  return true;
}

/** Converts bytes to a `ByteString`. */
export function byteString(bytes: Uint8Array, from = 0, to = bytes.length): ByteString {
  if (to - from > ARGUMENTS_MAX) {
    const middle = (from + to) >>> 1;
    return byteString(bytes, from, middle) + byteString(bytes, middle, to);
  }
  const codes = new Array<number>(to - from);
  for (let at = from; at < to; at++) codes[at - from] = bytes[at] as number;
  return String.fromCharCode.apply(null, codes);
}

/** Decodes valid UTF-8. */
export function textOf(text: ByteString): string {
  if (!/[\x80-\xff]/.test(text)) return text;
  return decodeURIComponent(text.replace(/[%\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`));
}

export function bytesOf(text: ByteString): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}
