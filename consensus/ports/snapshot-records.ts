// Encodes the records of the snapshot sections `named-keys` and `state` ("Snapshot" in log/FORMAT.md). A record holds
// many keys or pairs, which are in ascending order across all records of the section. Record boundaries depend only on
// the content, so they are the same on all nodes. The ledger encodes the records of `tables` itself.

import { assert } from '../vocabulary/assert.ts';
import {
  isAscending,
  KEY_FLAG_ORDERED,
  KEY_FLAG_VOID,
  KEY_FLAGS_AT,
  KEY_ROW_BYTES,
  type KeyRows,
  keyOffsetAt,
  lastRowOf,
} from '../vocabulary/key-rows.ts';
import {
  SNAPSHOT_RECORD_BYTES,
  STATE_KEY_BYTES_MAX,
  STATE_READ_BYTES_MAX,
  STATE_VALUE_BYTES_MAX,
  STORE_READ_PAIRS,
} from '../vocabulary/limits.ts';
import type { StatePair, StateView } from './state-store.ts';

const LENGTH_BYTES = 4;
const KEYS_RECORD_BYTES = SNAPSHOT_RECORD_BYTES - (SNAPSHOT_RECORD_BYTES % KEY_ROW_BYTES);

/** A snapshot record is malformed. The message gives the reason. */
export class SnapshotRecordError extends Error {
  override readonly name = 'SnapshotRecordError';
}

/** Compares unsigned bytes lexicographically. Negative if `left` comes before `right`. */
export function compareKeys(left: Uint8Array, right: Uint8Array): number {
  const length = Math.min(left.length, right.length);
  for (let at = 0; at < length; at++) {
    const difference = (left[at] ?? 0) - (right[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

/** Yields every pair of the view in key order, reading in small batches. The caller must pace the iteration. */
export async function* statePairsOf(view: StateView): AsyncGenerator<StatePair, void, undefined> {
  let from: Uint8Array = new Uint8Array(0);
  for (;;) {
    const pairs = await view.range({ from, to: undefined, limit: STORE_READ_PAIRS, bytesMax: STATE_READ_BYTES_MAX });
    yield* pairs;
    const last = pairs.at(-1);
    if (last === undefined) return;
    // The immediate successor of a key is that key followed by a zero byte.
    from = new Uint8Array(last.key.length + 1);
    from.set(last.key);
  }
}

/** Packs pairs into records. Throws `SnapshotRecordError` unless the keys are in strictly ascending order. */
export async function* stateRecords(pairs: AsyncIterable<StatePair>): AsyncGenerator<Uint8Array, void, undefined> {
  const packer = new Packer();
  let previous: Uint8Array | undefined;
  for await (const pair of pairs) {
    checkAscending(previous, pair.key);
    assert(pair.key.length <= STATE_KEY_BYTES_MAX, 'a state key is within its limit');
    assert(pair.value.length <= STATE_VALUE_BYTES_MAX, 'a state value is within its limit');
    previous = pair.key;
    const record = packer.reserve(2 * LENGTH_BYTES + pair.key.length + pair.value.length);
    packer.addLengthPrefixed(pair.key);
    packer.addLengthPrefixed(pair.value);
    if (record !== undefined) yield record;
  }
  const last = packer.take();
  if (last !== undefined) yield last;
}

/**
 * Packs the keys whose offset is at most `throughOffset` into records. `NamedKeysView` explains why these are the keys
 * of a snapshot at that offset. Throws `SnapshotRecordError` unless the ids are in strictly ascending order.
 */
export async function* namedKeyRecords(
  chunks: AsyncIterable<KeyRows>,
  options: { readonly throughOffset: number },
): AsyncGenerator<Uint8Array, void, undefined> {
  let record = new Uint8Array(KEYS_RECORD_BYTES);
  let length = 0;
  let previous: Uint8Array | undefined;
  for await (const rows of chunks) {
    if (!isAscending(rows, previous)) throw new SnapshotRecordError('the keys do not ascend');
    previous = lastRowOf(rows) ?? previous;
    for (let from = 0; from < rows.length; ) {
      // Consecutive rows that belong to the snapshot are copied at once.
      const end = Math.min(rows.length, from + record.length - length);
      let to = from;
      while (to < end && keyOffsetAt(rows, to) <= options.throughOffset) to += KEY_ROW_BYTES;
      record.set(rows.subarray(from, to), length);
      length += to - from;
      from = to < end ? to + KEY_ROW_BYTES : to;
      if (length < record.length) continue;
      yield record;
      record = new Uint8Array(KEYS_RECORD_BYTES);
      length = 0;
    }
  }
  if (length > 0) yield record.subarray(0, length);
}

/** Decodes the records of section `state`. Keys and values are subarrays of them. Throws `SnapshotRecordError`. */
export async function* statePairs(records: AsyncIterable<Uint8Array>): AsyncGenerator<StatePair, void, undefined> {
  let previous: Uint8Array | undefined;
  for await (const record of records) {
    const pairs = decodeStateRecord(record, previous);
    previous = pairs.at(-1)?.key ?? previous;
    yield* pairs;
  }
}

/** The records of section `named-keys`, validated, as chunks of rows. Throws `SnapshotRecordError`. */
export async function* namedKeys(records: AsyncIterable<Uint8Array>): AsyncGenerator<KeyRows, void, undefined> {
  let previous: Uint8Array | undefined;
  for await (const record of records) {
    checkNamedKeysRecord(record, previous);
    previous = lastRowOf(record) ?? previous;
    yield record;
  }
}

/**
 * Decodes one record into pairs of subarrays. The keys must be strictly ascending and greater than `after`. Throws
 * `SnapshotRecordError`.
 */
export function decodeStateRecord(record: Uint8Array, after?: Uint8Array): StatePair[] {
  const view = new DataView(record.buffer, record.byteOffset, record.length);
  const pairs: StatePair[] = [];
  let previous = after;
  let at = 0;
  const readLengthPrefixed = (what: string): Uint8Array => {
    const bytes = at + LENGTH_BYTES <= record.length ? view.getUint32(at, true) : Number.POSITIVE_INFINITY;
    if (bytes > record.length - at - LENGTH_BYTES) throw new SnapshotRecordError(`a ${what} is truncated`);
    at += LENGTH_BYTES + bytes;
    return record.subarray(at - bytes, at);
  };
  while (at < record.length) {
    const key = readLengthPrefixed('key');
    const value = readLengthPrefixed('value');
    checkAscending(previous, key);
    previous = key;
    pairs.push({ key, value });
  }
  return pairs;
}

/**
 * Throws `SnapshotRecordError` unless the record consists of valid rows whose ids are strictly ascending and greater
 * than `after`. Returns their highest offset.
 */
export function checkNamedKeysRecord(record: Uint8Array, after?: Uint8Array): number {
  if (record.length % KEY_ROW_BYTES !== 0) throw new SnapshotRecordError('a named key is truncated');
  if (!isAscending(record, after)) throw new SnapshotRecordError('the keys do not ascend');
  let highest = 0;
  for (let at = 0; at < record.length; at += KEY_ROW_BYTES) {
    const offset = keyOffsetAt(record, at);
    const flags = record[at + KEY_FLAGS_AT] as number;
    if (offset < 1 || !Number.isSafeInteger(offset)) throw new SnapshotRecordError('the offset of a named key is invalid');
    if ((flags & ~(KEY_FLAG_VOID | KEY_FLAG_ORDERED)) !== 0) throw new SnapshotRecordError(`a named key has unknown flags ${flags}`);
    highest = Math.max(highest, offset);
  }
  return highest;
}

function checkAscending(previous: Uint8Array | undefined, key: Uint8Array): void {
  if (previous !== undefined && compareKeys(previous, key) >= 0) throw new SnapshotRecordError('the keys do not ascend');
}

/** Fills records up to `SNAPSHOT_RECORD_BYTES`. A larger item gets its own record. */
class Packer {
  #buffer = new Uint8Array(SNAPSHOT_RECORD_BYTES);
  #view = new DataView(this.#buffer.buffer);
  #length = 0;

  /** Reserves `bytes` more. If they do not fit, starts a new record and returns the previous one. */
  reserve(bytes: number): Uint8Array | undefined {
    const full = this.#length + bytes > SNAPSHOT_RECORD_BYTES ? this.take() : undefined;
    if (bytes > this.#buffer.length) this.#begin(bytes);
    return full;
  }

  addUint32(value: number): void {
    this.#view.setUint32(this.#length, value, true);
    this.#length += LENGTH_BYTES;
  }

  addLengthPrefixed(bytes: Uint8Array): void {
    this.addUint32(bytes.length);
    this.addBytes(bytes);
  }

  addBytes(bytes: Uint8Array): void {
    this.#buffer.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Returns the current record, or `undefined` if it is empty, and starts a new one. */
  take(): Uint8Array | undefined {
    if (this.#length === 0) return undefined;
    const record = this.#buffer.subarray(0, this.#length);
    this.#begin(SNAPSHOT_RECORD_BYTES);
    this.#length = 0;
    return record;
  }

  #begin(bytes: number): void {
    this.#buffer = new Uint8Array(bytes);
    this.#view = new DataView(this.#buffer.buffer);
  }
}
