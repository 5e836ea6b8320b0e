// The writer and the strict parser of a transaction's deltas (client.proto, `Delta`). The parser accepts exactly what
// the writer produces. rpc/protocol/envelope.ts checks that locks cover the keys.
import { bytesField, WireError, type WireReader, writeVarint } from './wire.ts';

/** A put or delete of a state key, or a record that changes no state. The server's `Delta` has the same shape. */
export type WireDelta =
  | { readonly kind: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly kind: 'delete'; readonly key: Uint8Array }
  | { readonly kind: 'record'; readonly data: Uint8Array };

/** The maximum number of deltas in one transaction. It bounds the parser's work, in addition to the size limit. */
export const DELTAS_MAX = 4_096;
/** The maximum size of a state key. Each key needs a lock, so this equals the maximum size of a lock name. */
export const STATE_KEY_BYTES_MAX = 256;
/** The maximum size of a value: half of the default transaction size limit. */
export const STATE_VALUE_BYTES_MAX = 512 * 1024;

/** Field 8 of a Transaction. */
export const DELTA_TAG = 0x42;
export const PUT_TAG = 0x0a;
export const DELETE_TAG = 0x12;
export const RECORD_TAG = 0x1a;
export const PUT_KEY_TAG = 0x0a;
export const PUT_VALUE_TAG = 0x12;

function putBytes(delta: WireDelta & { readonly kind: 'put' }): number {
  return bytesField(delta.key.length) + (delta.value.length === 0 ? 0 : bytesField(delta.value.length));
}

function changeBytes(delta: WireDelta): number {
  if (delta.kind === 'put') return bytesField(putBytes(delta));
  return bytesField(delta.kind === 'delete' ? delta.key.length : delta.data.length);
}

/** The encoded size of all deltas in a transaction, with their tags and lengths. */
export function deltasBytes(deltas: readonly WireDelta[]): number {
  let bytes = 0;
  for (const delta of deltas) bytes += bytesField(changeBytes(delta));
  return bytes;
}

function writeField(target: Uint8Array, at: number, field: { readonly tag: number; readonly bytes: Uint8Array }): number {
  target[at] = field.tag;
  const start = writeVarint(target, at + 1, field.bytes.length);
  target.set(field.bytes, start);
  return start + field.bytes.length;
}

/** Writes the deltas at `at`; returns the position after them. */
export function writeDeltas(target: Uint8Array, at: number, deltas: readonly WireDelta[]): number {
  let position = at;
  for (const delta of deltas) {
    target[position] = DELTA_TAG;
    position = writeVarint(target, position + 1, changeBytes(delta));
    if (delta.kind === 'put') {
      target[position] = PUT_TAG;
      position = writeVarint(target, position + 1, putBytes(delta));
      position = writeField(target, position, { tag: PUT_KEY_TAG, bytes: delta.key });
      if (delta.value.length > 0) position = writeField(target, position, { tag: PUT_VALUE_TAG, bytes: delta.value });
    } else if (delta.kind === 'delete') position = writeField(target, position, { tag: DELETE_TAG, bytes: delta.key });
    else position = writeField(target, position, { tag: RECORD_TAG, bytes: delta.data });
  }
  return position;
}

/** The byte ranges of a delta's parts in its source buffer. */
export interface ScannedDelta {
  readonly kind: WireDelta['kind'];
  readonly keyFrom: number;
  readonly keyTo: number;
  /** The value of a put, or the data of a record. */
  readonly valueFrom: number;
  readonly valueTo: number;
}

const NO_DELTAS: readonly WireDelta[] = [];

/** Materializes scanned deltas as subarrays of `bytes`. */
export function deltasAt(bytes: Uint8Array, scanned: readonly ScannedDelta[]): readonly WireDelta[] {
  return scanned.length === 0 ? NO_DELTAS : scanned.map((delta) => deltaAt(bytes, delta));
}

function deltaAt(bytes: Uint8Array, { kind, keyFrom, keyTo, valueFrom, valueTo }: ScannedDelta): WireDelta {
  if (kind === 'record') return { kind, data: bytes.subarray(valueFrom, valueTo) };
  const key = bytes.subarray(keyFrom, keyTo);
  return kind === 'delete' ? { kind, key } : { kind, key, value: bytes.subarray(valueFrom, valueTo) };
}

/** Scans one delta, with `outer` positioned at its length. Throws WireError unless the encoding is canonical. */
export function scanDelta(outer: WireReader): ScannedDelta {
  const reader = outer.minimalField();
  const tag = reader.isAtEnd ? 0 : reader.minimalVarint();
  if (tag !== PUT_TAG && tag !== DELETE_TAG && tag !== RECORD_TAG)
    throw new WireError('a delta is neither a put nor a delete nor a record');
  const field = reader.minimalField();
  if (!reader.isAtEnd) throw new WireError('a delta has more than one change, or an unknown field');
  const { at, end } = field;
  if (tag === PUT_TAG) return scanPut(field);
  if (tag === RECORD_TAG) return { kind: 'record', keyFrom: at, keyTo: at, valueFrom: at, valueTo: end };
  checkKeyBytes(end - at);
  return { kind: 'delete', keyFrom: at, keyTo: end, valueFrom: end, valueTo: end };
}

function scanPut(reader: WireReader): ScannedDelta {
  if (reader.isAtEnd || reader.minimalVarint() !== PUT_KEY_TAG) throw new WireError('the key of a put is missing');
  const key = reader.minimalField();
  checkKeyBytes(key.end - key.at);
  if (reader.isAtEnd) return { kind: 'put', keyFrom: key.at, keyTo: key.end, valueFrom: key.end, valueTo: key.end };
  if (reader.minimalVarint() !== PUT_VALUE_TAG) throw new WireError('a put has an unknown field');
  const value = reader.minimalField();
  const valueBytes = value.end - value.at;
  if (valueBytes === 0) throw new WireError('an empty value must be omitted');
  if (valueBytes > STATE_VALUE_BYTES_MAX) throw new WireError(`a value has at most ${STATE_VALUE_BYTES_MAX} bytes`);
  if (!reader.isAtEnd) throw new WireError('a put has an unknown field');
  return { kind: 'put', keyFrom: key.at, keyTo: key.end, valueFrom: value.at, valueTo: value.end };
}

function checkKeyBytes(bytes: number): void {
  if (bytes < 1 || bytes > STATE_KEY_BYTES_MAX) throw new WireError(`a state key has 1 to ${STATE_KEY_BYTES_MAX} bytes`);
}
