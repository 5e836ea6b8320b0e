// Writes, checks and compares short fields four bytes at a time. V8 checks the bounds of every access, so a loop over
// bytes costs several times as much.

const TWO_28 = 2 ** 28;
const TWO_32 = 2 ** 32;
const CONTINUATION_BITS = 0x80808080 | 0;

/** `putVarint` may overwrite this many bytes, however short the varint is. */
export const VARINT_BYTES_MAX = 8;

/** Writes a non-negative safe integer as a varint, and returns the position after it. */
export function putVarint(view: DataView, at: number, value: number): number {
  if (value < TWO_28) return putShortVarint(view, at, value | 0);
  const high = (value / TWO_28) | 0;
  view.setInt32(at, spread((value - high * TWO_28) | 0) | CONTINUATION_BITS, true);
  return putShortVarint(view, at + 4, high);
}

/** Like `putVarint`, for a value below 2^28. */
export function putShortVarint(view: DataView, at: number, value: number): number {
  // The multiplication and the shift divide the number of bits by seven, rounding up.
  const length = ((38 - Math.clz32(value | 1)) * 37) >> 8;
  view.setInt32(at, spread(value) | (0x808080 >> (32 - 8 * length)), true);
  return at + length;
}

/** Moves each group of seven bits into a byte of its own. */
function spread(value: number): number {
  const halves = (value & 0x3fff) | ((value & 0xfffc000) << 2);
  return (halves & 0x7f007f) | ((halves & 0x3f803f80) << 1);
}

/** Writes a non-negative safe integer as a little-endian u64. */
export function setUint64(view: DataView, at: number, value: number): void {
  view.setUint32(at, value % TWO_32, true);
  view.setUint32(at + 4, Math.floor(value / TWO_32), true);
}

/** Copies the 16 bytes of a key id or a content digest, and returns the position after the copy. */
export function putDigest(view: DataView, at: number, source: DataView, sourceAt: number): number {
  view.setInt32(at, source.getInt32(sourceAt, true), true);
  view.setInt32(at + 4, source.getInt32(sourceAt + 4, true), true);
  view.setInt32(at + 8, source.getInt32(sourceAt + 8, true), true);
  view.setInt32(at + 12, source.getInt32(sourceAt + 12, true), true);
  return at + 16;
}

/** Copies the bytes from `start` up to `end`, and returns the position after the copy. */
export function putRange(view: DataView, at: number, source: DataView, start: number, end: number): number {
  const length = end - start;
  if (length < 4) for (let done = 0; done < length; done++) view.setUint8(at + done, source.getUint8(start + done));
  else {
    for (let done = 0; done < length - 4; done += 4) view.setInt32(at + done, source.getInt32(start + done, true), true);
    // The last word may overlap the previous one.
    view.setInt32(at + length - 4, source.getInt32(end - 4, true), true);
  }
  return at + length;
}

/** Compares backwards, because ids tend to share a prefix. */
export function areEqualRanges(left: DataView, leftAt: number, right: DataView, rightAt: number, length: number): boolean {
  if (length >= 4) {
    for (let at = length - 4; at > 0; at -= 4) if (left.getInt32(leftAt + at, true) !== right.getInt32(rightAt + at, true)) return false;
    return left.getInt32(leftAt, true) === right.getInt32(rightAt, true);
  }
  for (let at = 0; at < length; at++) if (left.getUint8(leftAt + at) !== right.getUint8(rightAt + at)) return false;
  return true;
}

export function isAsciiRange(view: DataView, start: number, end: number): boolean {
  let bits = 0;
  if (end - start < 4) for (let at = start; at < end; at++) bits |= view.getUint8(at);
  else {
    for (let at = start; at < end - 4; at += 4) bits |= view.getInt32(at, true);
    bits |= view.getInt32(end - 4, true);
  }
  return (bits & CONTINUATION_BITS) === 0;
}
