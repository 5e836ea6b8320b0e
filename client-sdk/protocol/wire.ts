// Hand-written protobuf primitives for the messages on the hot path: varints that are safe integers, and
// length-delimited fields. The codecs and transaction.ts define the fields. Generated code encodes all other messages.

export { bytesField, numberField, varintBytes } from '../model/protobuf-fields.ts';

/** Received bytes that violate the protocol. */
export class WireError extends Error {
  override readonly name = 'WireError';
}

/** The log cannot store an unknown field, and dropping it would commit something other than what the client sent. */
export function unknownField(where: string, tag: number): WireError {
  return new WireError(
    `${where} has the unknown field ${Math.floor(tag / 8)} (wire type ${tag % 8}): remove it, or upgrade the nodes to the client's version`,
  );
}

export const WIRE_VARINT = 0;
export const WIRE_FIXED64 = 1;
export const WIRE_BYTES = 2;
const WIRE_GROUP_START = 3;
const WIRE_GROUP_END = 4;
export const WIRE_FIXED32 = 5;

const UINT32_MAX = 0xffff_ffff;
/** Up to this length, a loop copies a string faster than `Buffer.write`. */
const LOOP_BYTES_MAX = 40;
/** Nesting depth of unknown groups: the recursion limit of the reference implementation. */
const GROUP_DEPTH_MAX = 100;

/** Writes `value` at `at` in the shortest form; returns the position after it. */
export function writeVarint(target: Uint8Array, at: number, value: number): number {
  let rest = value;
  while (rest > UINT32_MAX) {
    target[at++] = (rest % 0x80) | 0x80;
    rest = Math.floor(rest / 0x80);
  }
  while (rest >= 0x80) {
    target[at++] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  target[at++] = rest;
  return at;
}

/** The tag of a field. It fits in one byte for field numbers below 16. */
export function tag(field: number, wireType: number): number {
  return field * 8 + wireType;
}

/** A string with its UTF-8 size. It is encoded directly into the target, without an intermediate Buffer. */
export interface MeasuredText {
  readonly text: string;
  /** The size in bytes. */
  readonly length: number;
}

/** Writes bytes or a string at `at`, and returns the position after it. */
export function writeContent(target: Buffer, at: number, content: Uint8Array | MeasuredText): number {
  if (content instanceof Uint8Array) target.set(content, at);
  else if (content.length === content.text.length) writeLatin1(target, at, content.text);
  else target.write(content.text, at);
  return at + content.length;
}

/** Writes one byte for each character at `at`, and returns the position after them. */
export function writeLatin1(target: Buffer, at: number, text: string): number {
  const { length } = text;
  if (length > LOOP_BYTES_MAX) target.write(text, at, 'latin1');
  else for (let position = 0; position < length; position++) target[at + position] = text.charCodeAt(position);
  return at + length;
}

/** Fills a Buffer of a precomputed size. */
export class WireWriter {
  readonly buffer: Buffer;
  at = 0;

  constructor(bytes: number) {
    this.buffer = Buffer.allocUnsafe(bytes);
  }

  number(fieldTag: number, value: number): void {
    if (value === 0) return;
    this.buffer[this.at] = fieldTag;
    this.at = writeVarint(this.buffer, this.at + 1, value);
  }

  head(fieldTag: number, length: number): void {
    this.buffer[this.at] = fieldTag;
    this.at = writeVarint(this.buffer, this.at + 1, length);
  }

  raw(bytes: Uint8Array): void {
    this.buffer.set(bytes, this.at);
    this.at += bytes.length;
  }

  bytes(fieldTag: number, bytes: Uint8Array): void {
    this.head(fieldTag, bytes.length);
    this.raw(bytes);
  }

  done(): Buffer {
    if (this.at !== this.buffer.length) throw new RangeError(`the encoded message has ${this.at} bytes, expected ${this.buffer.length}`);
    return this.buffer;
  }
}

/** Converts bytes to a string with one character per byte, for comparisons and map keys. */
export function latin1(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('latin1');
}

/** Wraps the bytes in a Buffer, without copying them. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Returns `value`, which must be a non-negative safe integer. Throws RangeError otherwise. */
export function checkUint(value: number, what: string): number {
  if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${what} is ${value}, not an integer from 0 to 2^53 - 1`);
  return value;
}

/** Returns `value`, which must be an unsigned 32-bit integer. Throws RangeError otherwise. */
export function checkUint32(value: number, what: string): number {
  if (!Number.isInteger(value) || value < 0 || value > UINT32_MAX)
    throw new RangeError(`${what} is ${value}, not an integer from 0 to 2^32 - 1`);
  return value;
}

/** Reads fields from a range of bytes; every read is checked against its end, and every number against 2^53 - 1. */
export class WireReader {
  readonly bytes: Uint8Array;
  at: number;
  readonly end: number;

  constructor(bytes: Uint8Array, at = 0, end: number = bytes.length) {
    this.bytes = bytes;
    this.at = at;
    this.end = end;
  }

  get isAtEnd(): boolean {
    return this.at === this.end;
  }

  varint(): number {
    const first = this.at < this.end ? (this.bytes[this.at] ?? 0) : 0x80;
    if (first >= 0x80) return this.#longVarint();
    this.at++;
    return first;
  }

  #longVarint(): number {
    const { bytes, end } = this;
    let { at } = this;
    let value = 0;
    let scale = 1;
    for (let count = 0; count < 10; count++) {
      if (at >= end) throw new WireError('the message ends inside a number');
      const byte = bytes[at++] as number;
      if (byte < 0x80) {
        this.at = at;
        value += byte * scale;
        if (value > Number.MAX_SAFE_INTEGER) throw new WireError('a number is larger than 2^53 - 1');
        return value;
      }
      value += (byte & 0x7f) * scale;
      scale *= 0x80;
    }
    throw new WireError('a number is longer than 10 bytes');
  }

  /** A varint in its shortest form. */
  minimalVarint(): number {
    const start = this.at;
    // Most numbers have one byte.
    const first = this.bytes[start] as number;
    if (start < this.end && first < 0x80) {
      this.at = start + 1;
      return first;
    }
    const value = this.varint();
    if (this.at - start > 1 && this.bytes[this.at - 1] === 0) throw new WireError('a number is not in its shortest form');
    return value;
  }

  uint32(): number {
    const value = this.varint();
    if (value > UINT32_MAX) throw new WireError('a number is larger than 2^32 - 1');
    return value;
  }

  boolean(): boolean {
    const start = this.at;
    this.#skipVarint();
    for (let at = start; at < this.at; at++) if (((this.bytes[at] ?? 0) & 0x7f) !== 0) return true;
    return false;
  }

  /** Reads the length of a field, checks it against the end of the range, and returns the position after the field. */
  fieldEnd(): number {
    return this.#endAfter(this.varint());
  }

  /** Like `fieldEnd`, for a length that must be in its shortest form. */
  minimalFieldEnd(): number {
    return this.#endAfter(this.minimalVarint());
  }

  /** A reader of the next length-delimited field. Moves this one to the end of the field. */
  field(): WireReader {
    const end = this.fieldEnd();
    const field = new WireReader(this.bytes, this.at, end);
    this.at = end;
    return field;
  }

  /** A reader of the next field, whose length must be in its shortest form. Moves this one to the end of the field. */
  minimalField(): WireReader {
    const end = this.minimalFieldEnd();
    const field = new WireReader(this.bytes, this.at, end);
    this.at = end;
    return field;
  }

  #endAfter(length: number): number {
    if (length > this.end - this.at) throw new WireError('a field is longer than its message');
    return this.at + length;
  }

  /** The field's bytes, as a subarray. */
  view(): Uint8Array {
    const end = this.fieldEnd();
    const view = this.bytes.subarray(this.at, end);
    this.at = end;
    return view;
  }

  string(): string {
    const end = this.fieldEnd();
    const text = Buffer.from(this.bytes.buffer, this.bytes.byteOffset + this.at, end - this.at).toString('utf8');
    this.at = end;
    return text;
  }

  /** Skips the value of the field whose tag was just read. */
  skip(fieldTag: number, depth = 0): void {
    if (fieldTag < 8 || fieldTag > UINT32_MAX) throw new WireError(`field ${Math.floor(fieldTag / 8)} cannot exist`);
    const wireType = fieldTag % 8;
    if (wireType === WIRE_VARINT) this.#skipVarint();
    else if (wireType === WIRE_BYTES) this.at = this.fieldEnd();
    else if (wireType === WIRE_FIXED64) this.at = this.#endAfter(8);
    else if (wireType === WIRE_FIXED32) this.at = this.#endAfter(4);
    else if (wireType === WIRE_GROUP_START) this.#skipGroup(fieldTag - WIRE_GROUP_START + WIRE_GROUP_END, depth + 1);
    else
      throw new WireError(wireType === WIRE_GROUP_END ? 'an end-group tag has no matching start' : `wire type ${wireType} does not exist`);
  }

  fail(problem: string): never {
    throw new WireError(problem);
  }

  #skipVarint(): void {
    for (let count = 0; count < 10; count++) {
      if (this.at >= this.end) throw new WireError('the message ends inside a number');
      if ((this.bytes[this.at++] ?? 0) < 0x80) return;
    }
    throw new WireError('a number is longer than 10 bytes');
  }

  #skipGroup(endTag: number, depth: number): void {
    if (depth > GROUP_DEPTH_MAX) throw new WireError(`groups are nested more than ${GROUP_DEPTH_MAX} deep`);
    for (let fieldTag = this.varint(); fieldTag !== endTag; fieldTag = this.varint()) this.skip(fieldTag, depth);
  }
}

/**
 * Collects the occurrences of a singular message field. Protobuf merges them, which is the same as parsing their
 * concatenation.
 */
export class MessageParts {
  readonly #what: string;
  readonly #bytesMax: number;
  #parts: Uint8Array[] | undefined;
  #bytes = 0;

  /** `what` names the field in errors. `bytesMax` limits all occurrences together. */
  constructor(what: string, bytesMax: number = Number.POSITIVE_INFINITY) {
    this.#what = what;
    this.#bytesMax = bytesMax;
  }

  /** Reads one occurrence, whose tag was just read. Throws WireError. */
  read(reader: WireReader): void {
    const end = reader.fieldEnd();
    this.#parts ??= [];
    if (end === reader.at) return;
    this.#bytes += end - reader.at;
    if (this.#bytes > this.#bytesMax) throw new WireError(`${this.#what} has more than ${this.#bytesMax} bytes`);
    // Each occurrence must parse on its own: a nested field must not span two of them.
    for (const part = new WireReader(reader.bytes, reader.at, end); !part.isAtEnd; ) part.skip(part.varint());
    this.#parts.push(reader.bytes.subarray(reader.at, end));
    reader.at = end;
  }

  /** The merged message as `decode` returns it, or `undefined` if the field did not occur. */
  decode<T>(decode: (bytes: Uint8Array) => T): T | undefined {
    if (this.#parts === undefined) return undefined;
    const [first] = this.#parts;
    return decode(first !== undefined && this.#parts.length === 1 ? first : Buffer.concat(this.#parts));
  }
}
