// Combines and divides streams of sorted rows. A chunk is valid only until the next one is requested.
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import { compareIds, KEY_ROW_BYTES, type KeyRows, lastRowOf } from '../../consensus/vocabulary/key-rows.ts';
import { mergeRows } from './row-order.ts';

/** A merge compares all of its inputs for each row, so many streams are merged as a tree. */
const MERGE_WIDTH = 8;

export type Chunks = AsyncIterable<KeyRows> | Iterable<KeyRows>;

export function mergeAsTree(sources: readonly AsyncIterable<KeyRows>[]): AsyncIterable<KeyRows> {
  let level = sources;
  while (level.length > MERGE_WIDTH) {
    const inputs = level;
    const length = Math.ceil(inputs.length / MERGE_WIDTH);
    level = Array.from({ length }, (_, group) => mergeRows(inputs.slice(group * MERGE_WIDTH, (group + 1) * MERGE_WIDTH)));
  }
  return mergeRows(level);
}

export async function* concatRows(sources: readonly Chunks[]): AsyncGenerator<KeyRows, void, undefined> {
  for (const source of sources) yield* source;
}

/**
 * Divides a stream into pieces of `rowsMax` rows, each of which must be read to its end. A key and an ordered record
 * with the same id stay together, so a piece may have one more. Only the first piece can be empty.
 */
export async function* cutRows(chunks: Chunks, rowsMax: number): AsyncGenerator<Chunks, void, undefined> {
  const source = concatRows([chunks]);
  let rows: KeyRows = new Uint8Array(0);
  const refill = async (): Promise<boolean> => {
    while (rows.length === 0) {
      const next = await source.next();
      if (next.done === true) return false;
      rows = next.value;
    }
    return true;
  };
  async function* piece(): AsyncGenerator<KeyRows, void, undefined> {
    let last: KeyRows | undefined;
    for (let room = rowsMax * KEY_ROW_BYTES; await refill(); ) {
      // A row that is out of order stays too, so that the writer detects it.
      if (room <= 0 && compareIds(last as KeyRows, 0, rows, 0) < 0) return;
      const part = rows.subarray(0, Math.max(room, KEY_ROW_BYTES));
      rows = rows.subarray(part.length);
      room -= part.length;
      last = lastRowOf(part);
      yield part;
    }
  }
  try {
    do yield piece();
    while (rows.length > 0);
  } finally {
    await source.return();
  }
}

/** A copy of the rows that pass the test, which gets the position of each. */
export function filterRows(rows: KeyRows, isWanted: (at: number) => boolean): KeyRows {
  const kept = new Uint8Array(rows);
  let length = 0;
  for (let at = 0; at < rows.length; at += KEY_ROW_BYTES) {
    if (!isWanted(at)) continue;
    if (length < at) kept.copyWithin(length, at, at + KEY_ROW_BYTES);
    length += KEY_ROW_BYTES;
  }
  return kept.subarray(0, length);
}

/** A copy of the id of the row at this position. */
export function idAt(rows: KeyRows, at: number): Uint8Array {
  return new Uint8Array(rows.subarray(at, at + ID_BYTES));
}
