// Orders packed key rows by id: sorts a memtable, and merges sorted streams. Both produce one chunk at a time, so that
// no step blocks for long. A chunk is valid only until the next one is requested.
import { assert } from '../../consensus/vocabulary/assert.ts';
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import { compareRows, KEY_ROW_BYTES, type KeyRows, keyCountOf } from '../../consensus/vocabulary/key-rows.ts';
import { viewOf } from '../format/bytes.ts';

const CHUNK_ROWS = 4096;
/** Up to this many rows, insertion sort is faster than another radix pass. */
const INSERTION_ROWS_MAX = 24;

/** A range of the sort order, with `to` exclusive. The ids in it share the first `depth` bytes. */
interface Bucket {
  readonly from: number;
  readonly to: number;
  readonly depth: number;
}

/** Most-significant-digit radix sort, which takes linear time whatever ids clients choose. The rows must differ. */
export function* sortRows(rows: KeyRows): Generator<KeyRows, void, undefined> {
  const count = keyCountOf(rows);
  const sorter = new RadixSorter(rows, count);
  const source = viewOf(rows);
  const chunk = new Uint8Array(Math.min(count, CHUNK_ROWS) * KEY_ROW_BYTES);
  const target = viewOf(chunk);
  for (let from = 0; from < count; from += CHUNK_ROWS) {
    const to = Math.min(count, from + CHUNK_ROWS);
    sorter.sortUpTo(to);
    gather(source, sorter.order.subarray(from, to), target);
    yield chunk.subarray(0, (to - from) * KEY_ROW_BYTES);
  }
}

function gather(source: DataView, order: Uint32Array, target: DataView): void {
  for (let row = 0; row < order.length; row++) copyRow(source, order[row] as number, target, row * KEY_ROW_BYTES);
}

class RadixSorter {
  /** The byte position of each row. */
  readonly order: Uint32Array;
  readonly #rows: KeyRows;
  readonly #scratch: Uint32Array;
  readonly #starts = new Uint32Array(257);
  /** Unsorted buckets, the leftmost on top. */
  readonly #stack: Bucket[];

  constructor(rows: KeyRows, count: number) {
    this.#rows = rows;
    this.order = new Uint32Array(count);
    for (let row = 0; row < count; row++) this.order[row] = row * KEY_ROW_BYTES;
    this.#scratch = new Uint32Array(count);
    this.#stack = [{ from: 0, to: count, depth: 0 }];
  }

  /** Sorts until the first `count` elements of `order` are in their final positions. */
  sortUpTo(count: number): void {
    for (let top = this.#stack.at(-1); top !== undefined && top.from < count; top = this.#stack.at(-1)) {
      this.#stack.pop();
      this.#split(top);
    }
  }

  #split({ from, to, depth }: Bucket): void {
    assert(depth < ID_BYTES, 'each key is put once');
    const { order } = this;
    const rows = this.#rows;
    const scratch = this.#scratch;
    const starts = this.#starts.fill(0);
    for (let at = from; at < to; at++) {
      const digit = rows[(order[at] as number) + depth] as number;
      starts[digit] = (starts[digit] as number) + 1;
      scratch[at] = order[at] as number;
    }
    // Each counter starts at the end of its bucket, and counts down to the start as the bucket is filled.
    for (let digit = 0, end = from; digit <= 256; digit++) {
      end += starts[digit] as number;
      starts[digit] = end;
    }
    for (let at = from; at < to; at++) {
      const digit = rows[(scratch[at] as number) + depth] as number;
      const slot = (starts[digit] as number) - 1;
      starts[digit] = slot;
      order[slot] = scratch[at] as number;
    }
    for (let digit = 255; digit >= 0; digit--) {
      const start = starts[digit] as number;
      const end = starts[digit + 1] as number;
      if (end - start > INSERTION_ROWS_MAX) this.#stack.push({ from: start, to: end, depth: depth + 1 });
      else this.#insertionSort(start, end);
    }
  }

  #insertionSort(from: number, to: number): void {
    const { order } = this;
    for (let next = from + 1; next < to; next++) {
      const row = order[next] as number;
      let at = next;
      for (; at > from && compareRows(this.#rows, order[at - 1] as number, this.#rows, row) > 0; at--) order[at] = order[at - 1] as number;
      order[at] = row;
    }
  }
}

/** The read position in one sorted stream. */
class Cursor {
  readonly chunks: AsyncIterator<KeyRows>;
  rows: KeyRows = new Uint8Array(0);
  view = viewOf(this.rows);
  at = 0;
  /** The first 30 bits of the current id. They decide most comparisons, and V8 stores them without allocating. */
  prefix = 0;

  constructor(source: AsyncIterable<KeyRows>) {
    this.chunks = source[Symbol.asyncIterator]();
  }

  /** Fetches the next chunk if the current one is exhausted. Returns whether there is a current row. */
  async refill(): Promise<boolean> {
    while (this.at === this.rows.length) {
      const { done, value } = await this.chunks.next();
      if (done === true) return false;
      this.rows = value;
      this.view = viewOf(value);
      this.at = 0;
    }
    this.prefix = this.view.getUint32(this.at) >>> 2;
    return true;
  }
}

/** Merges streams that are each sorted by id. */
export async function* mergeRows(sources: readonly AsyncIterable<KeyRows>[]): AsyncGenerator<KeyRows, void, undefined> {
  const all = sources.map((source) => new Cursor(source));
  const chunk = new Uint8Array(CHUNK_ROWS * KEY_ROW_BYTES);
  const target = viewOf(chunk);
  try {
    for (let cursors = await refilled(all); cursors.length > 0; cursors = await refilled(cursors)) {
      yield chunk.subarray(0, mergeStep(cursors, target));
    }
  } finally {
    for (const { chunks } of all) await chunks.return?.();
  }
}

async function refilled(cursors: readonly Cursor[]): Promise<Cursor[]> {
  const remaining: Cursor[] = [];
  for (const cursor of cursors) if (await cursor.refill()) remaining.push(cursor);
  return remaining;
}

/** Copies rows until the target is full or a cursor has used up its chunk. Returns the bytes copied. */
function mergeStep(cursors: readonly Cursor[], target: DataView): number {
  const { byteLength } = target;
  for (let length = 0; ; ) {
    let least = cursors[0] as Cursor;
    for (let next = 1; next < cursors.length; next++) {
      const cursor = cursors[next] as Cursor;
      if ((cursor.prefix - least.prefix || compareRows(cursor.rows, cursor.at, least.rows, least.at)) < 0) least = cursor;
    }
    copyRow(least.view, least.at, target, length);
    length += KEY_ROW_BYTES;
    least.at += KEY_ROW_BYTES;
    if (least.at === least.rows.length || length === byteLength) return length;
    least.prefix = least.view.getUint32(least.at) >>> 2;
  }
  /* c8 ignore next: the loop never falls through */
}

/** Copies a row as ten 32-bit words and one byte, because `subarray` would allocate an object for each row. */
function copyRow(source: DataView, sourceAt: number, target: DataView, targetAt: number): void {
  const last = KEY_ROW_BYTES - 1;
  for (let word = 0; word < last; word += 4) target.setInt32(targetAt + word, source.getInt32(sourceAt + word, true), true);
  target.setUint8(targetAt + last, source.getUint8(sourceAt + last));
}
