// Reads ranges of the ordered records in the key index, a slice at a time. A read rejects with `HistoryError`.

import { byteString, bytesOf } from '#model/bytes.js';
import type { OrderedRecord } from '../../accounts/ordered-records.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { ID_BYTES } from '../../vocabulary/batch.ts';
import { KEY_CONTENT_AT, KEY_FLAG_VOID, KEY_FLAGS_AT, KEY_ROW_BYTES, type KeyRows, keyOffsetAt } from '../../vocabulary/key-rows.ts';
import { type AccountHistory, UNAVAILABLE } from './account-history.ts';
import { HistoryError } from './leg-chain.ts';

/** Slices of a long range grow from the first size to the last, in blocks of each run. */
const FIRST_SLICE_BLOCKS = 2;
const SLICE_BLOCKS_MAX = 16;

/** `from` is inclusive, and `to` exclusive. */
export interface IdRange {
  readonly from: ByteString;
  readonly to: ByteString;
  readonly isDescending: boolean;
}

/** All rows in a part of the requested range, which begins where the direction of the read does. */
export interface Slice extends IdRange {
  readonly parts: readonly KeyRows[];
}

export async function readSlice(history: AccountHistory, range: IdRange, blocks = FIRST_SLICE_BLOCKS): Promise<Slice> {
  const { isDescending } = range;
  const slice = await history.orderedRows({ from: bytesOf(range.from), to: bytesOf(range.to), isDescending, blocks });
  if (slice === UNAVAILABLE) throw new HistoryError(slice);
  return { from: byteString(slice.from), to: byteString(slice.to), isDescending, parts: slice.parts };
}

/** The records of the transactions before the offset `end`, in the direction of the slice. */
export function recordsOf({ parts, isDescending }: Slice, end: number): OrderedRecord[] {
  const records: OrderedRecord[] = [];
  for (const rows of parts) {
    for (let at = 0; at < rows.length; at += KEY_ROW_BYTES) {
      const offset = keyOffsetAt(rows, at);
      if (offset >= end) continue;
      const content = rows.subarray(at + KEY_CONTENT_AT, at + KEY_FLAGS_AT);
      const isMarked = ((rows[at + KEY_FLAGS_AT] as number) & KEY_FLAG_VOID) !== 0;
      records.push({ id: byteString(rows, at, at + ID_BYTES), offset, content, isMarked });
    }
  }
  return records.sort((left, right) => (left.id < right.id === isDescending ? 1 : -1));
}

/** Yields the records of the range that belong to transactions before the offset `end`, in order. */
export async function* recordsIn(history: AccountHistory, range: IdRange, end: number): AsyncGenerator<OrderedRecord[], void> {
  for (let rest = range, blocks = FIRST_SLICE_BLOCKS; rest.from < rest.to; blocks = Math.min(2 * blocks, SLICE_BLOCKS_MAX)) {
    const slice = await readSlice(history, rest, blocks);
    yield recordsOf(slice, end);
    rest = range.isDescending ? { ...rest, to: slice.from } : { ...rest, from: slice.to };
  }
}
