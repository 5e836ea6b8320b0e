// Byte helpers that are independent of any format: 64-bit integers, comparison, hexadecimal, zero checks and CRC-32.
import { crc32 } from 'node:zlib';

export { equalBytes } from '#model/bytes.js';
export { setUint64 } from '#model/words.js';

const TWO_32 = 2 ** 32;

/** Reads a little-endian `u64`; beyond 2^53 the result is not a safe integer, which callers check. */
export function getUint64(view: DataView, at: number): number {
  return view.getUint32(at, true) + view.getUint32(at + 4, true) * TWO_32;
}

/** Reads a little-endian `u32` without the cost of creating a `DataView`. */
export function getUint32(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let byte = at + 3; byte >= at; byte--) value = value * 256 + Number(bytes[byte]);
  return value;
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Whether all of `bytes` from `from` up to, not including, `to` are zero. */
export function isZero(bytes: Uint8Array, from = 0, to = bytes.length): boolean {
  for (let at = from; at < to; at++) if (bytes[at] !== 0) return false;
  return true;
}

/** The position after the last nonzero byte, or 0 if there is none. */
export function endOfNonZero(bytes: Uint8Array): number {
  let at = bytes.length;
  while (at > 0 && bytes[at - 1] === 0) at--;
  return at;
}

export function toHex(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
}

export function fromHex(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, 'hex'));
}

/** The smallest multiple of `unit` that is at least `value`. */
export function alignUp(value: number, unit: number): number {
  return Math.ceil(value / unit) * unit;
}

/**
 * CRC-32 of `bytes` with zlib's polynomial, continuing from `seed`. The seed binds a checksum to the file that contains
 * it: two different seeds never give the same result for the same bytes.
 */
export function checksum(bytes: Uint8Array, seed = 0): number {
  return crc32(bytes, seed);
}
