// The transfer of missing records between the key indexes of two nodes (docs/internals/key-index.md).
import { ID_BYTES } from '../vocabulary/batch.ts';
import { compareIds, isAscending, KEY_ROW_BYTES, type KeyRows, keyOffsetAt } from '../vocabulary/key-rows.ts';
import type { Binding } from './binding.ts';

export const LOWEST_ID = new Uint8Array(ID_BYTES);
export const HIGHEST_ID = new Uint8Array(ID_BYTES).fill(0xff);

/** The offsets above `after`, up to and including `through`. */
export interface OffsetSpan {
  readonly after: number;
  readonly through: number;
}

/** The records of a span whose ids are within these inclusive bounds. */
export interface KeyRange extends OffsetSpan {
  readonly first: Uint8Array;
  readonly last: Uint8Array;
}

/** All records of a range whose ids are below `next`, in order. */
export interface KeyPage {
  readonly rows: KeyRows;
  /** `undefined` at the end of the range. */
  readonly next: Uint8Array | undefined;
  /** The approximate number of records in the span, with any id. */
  readonly spanRows: number;
}

/** Fetches the first page of a range, which has passed `whyInvalidPage`. Returns `undefined` if it cannot do so now. */
export type KeySource = (range: KeyRange) => Promise<KeyPage | undefined>;

/** The transfers of one partition's index. */
export interface KeyTransfer {
  /** Whether there is a gap or a known corrupt block. Reads of the index then reject with `KeysUnavailableError`. */
  readonly isMissing: boolean;
  /** The error of a block that is not repaired yet. */
  readonly corruption: Error | undefined;
  /** See `KeyStore.appliedOffset`. */
  readonly appliedOffset: number;
  /** The offset up to which the runs have no gap. */
  readonly flushedOffset: number;
  /** See `KeyReport`. It is stored with the next write, and a load resets it. */
  replicatedOffset: number;
  /** Durably records that the runs belong to the history of this chain digest, until the next `skipTo` or load. */
  expect(digest: Uint8Array): Promise<void>;
  isExpected(digest: Uint8Array): boolean;
  /** Like `KeyIndex.putBound`, with a gap instead of the rows. */
  skipTo(binding: Binding): Promise<void>;
  /** Rejects with `KeysUnavailableError` unless the runs have the whole range. */
  read(range: KeyRange): Promise<KeyPage>;
  /**
   * Repairs corrupt blocks, and commits a part of a gap. Returns whether it made progress. Rejects with
   * `KeysUnavailableError` if this node is the obstacle, and a later call may succeed.
   */
  fetchMissing(source: KeySource): Promise<boolean>;
}

export function spansOverlap(left: OffsetSpan, right: OffsetSpan): boolean {
  return left.after < right.through && right.after < left.through;
}

export function isRowInSpan({ after, through }: OffsetSpan, rows: KeyRows, at: number): boolean {
  const offset = keyOffsetAt(rows, at);
  return after < offset && offset <= through;
}

export function isIdInRange({ first, last }: KeyRange, ids: Uint8Array, at: number): boolean {
  return compareIds(first, 0, ids, at) <= 0 && compareIds(ids, at, last, 0) <= 0;
}

export function whyInvalidPage(range: KeyRange, { rows, next }: KeyPage): string | undefined {
  if (next !== undefined && (!isIdInRange(range, next, 0) || compareIds(next, 0, range.first, 0) === 0))
    return 'its next id is out of range';
  if (rows.length === 0) return undefined;
  if (!isAscending(rows, undefined)) return 'its records are out of order';
  const lastAt = rows.length - KEY_ROW_BYTES;
  if (!isIdInRange(range, rows, 0) || !isIdInRange(range, rows, lastAt)) return 'an id is out of range';
  if (next !== undefined && compareIds(rows, lastAt, next, 0) >= 0) return 'it overlaps the next page';
  for (let at = 0; at <= lastAt; at += KEY_ROW_BYTES) if (!isRowInSpan(range, rows, at)) return 'an offset is out of range';
  return undefined;
}
