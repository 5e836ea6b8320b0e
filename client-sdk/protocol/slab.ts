// Small byte arrays that share an allocation. A subarray needs less than half the memory and allocation time of a
// separate array.

const SLAB_BYTES = 64 * 1024;
const SHARED_BYTES_MAX = 1024;
/** Up to this length, a loop copies faster than `subarray` and `set`. */
const LOOP_BYTES_MAX = 96;

let slab = new ArrayBuffer(0);
let used = SLAB_BYTES;

/** Returns zeroed bytes. They keep their slab alive, so do not store them for long. */
export function allocate(length: number): Uint8Array {
  if (length === 0 || length > SHARED_BYTES_MAX) return new Uint8Array(length);
  if (used + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    used = 0;
  }
  used += length;
  return new Uint8Array(slab, used - length, length);
}

/** Copies `source[from]` up to, but not including, `source[to]`. Returns the position in `target` after them. */
export function copyRange(source: Uint8Array, from: number, to: number, target: Uint8Array, targetAt: number): number {
  if (to - from > LOOP_BYTES_MAX) target.set(source.subarray(from, to), targetAt);
  else for (let at = from; at < to; at++) target[targetAt + at - from] = source[at] as number;
  return targetAt + to - from;
}
