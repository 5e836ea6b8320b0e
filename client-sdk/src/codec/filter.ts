// The filter of a tail: its codec, and the test of a transaction. The test reads only the beginning of the encoded
// bytes, where the fields stand in ascending order. So a node can look through a long log for little.
import { isUtf8 } from 'node:buffer';
import { ledgerline } from '../../gen/client.js';
import { finished } from './codec-parts.ts';
import type { WireFilter } from './messages.ts';
import { TRANSACTION_TAG } from './stream-codec.ts';
import { HEADER_TAG, LOCK_TAG, TYPE_TAG } from './transaction.ts';
import { latin1, tag, WIRE_BYTES, WIRE_VARINT, WireError, WireReader } from './wire.ts';

const v1 = ledgerline.client.v1;

/** Values of each list of a filter. */
export const FILTER_VALUES_MAX = 256;

/** What `WireLock` is on the wire: two bytes of mode, then the tag of the name. */
const LOCK_MODE_BYTES = 2;
const READ_MODE = 2;

const TYPES_TAG = tag(1, WIRE_BYTES);
const HEADERS_TAG = tag(2, WIRE_VARINT);
const PACKED_HEADERS_TAG = tag(2, WIRE_BYTES);
const LOCK_PREFIXES_TAG = tag(3, WIRE_BYTES);

export function encodeFilter({ types, headers, lockPrefixes }: WireFilter): Buffer {
  return finished(v1.TailFilter.encode({ types: [...types], headers: [...headers], lockPrefixes: [...lockPrefixes] }));
}

/** Merges the occurrences of a TailFilter. Fails at the first value above the limit, before it decodes the rest. */
export class FilterReader {
  #filter: { readonly types: string[]; readonly headers: number[]; readonly lockPrefixes: Uint8Array[] } | undefined;

  /** `undefined` if there was no occurrence. */
  get merged(): WireFilter | undefined {
    return this.#filter;
  }

  /** Reads one occurrence. Throws WireError. */
  read(reader: WireReader): void {
    this.#filter ??= { types: [], headers: [], lockPrefixes: [] };
    const { types, headers, lockPrefixes } = this.#filter;
    while (!reader.isAtEnd) {
      const fieldTag = reader.varint();
      if (fieldTag === TYPES_TAG) append(types, typeOf(reader.view()));
      else if (fieldTag === HEADERS_TAG) append(headers, reader.uint32());
      else if (fieldTag === PACKED_HEADERS_TAG) for (const packed = reader.field(); !packed.isAtEnd; ) append(headers, packed.uint32());
      else if (fieldTag === LOCK_PREFIXES_TAG) append(lockPrefixes, reader.view());
      else reader.skip(fieldTag);
    }
  }
}

function append<T>(values: T[], value: T): void {
  if (values.length >= FILTER_VALUES_MAX) throw new WireError(`a filter has more than ${FILTER_VALUES_MAX} values of one kind`);
  values.push(value);
}

function typeOf(bytes: Uint8Array): string {
  if (!isUtf8(bytes)) throw new WireError('a type of the filter is not UTF-8');
  return Buffer.from(bytes).toString();
}

/**
 * Whether a filter wants a transaction, which is given with its tag and length, as it stands in the log. Throws
 * WireError if it is none.
 */
export function wantedBy(filter: WireFilter): (transaction: Uint8Array) => boolean {
  const types = new Set(filter.types.map((type) => latin1(Buffer.from(type))));
  const headers = new Set(filter.headers);
  const prefixes = filter.lockPrefixes.map(latin1);
  return (transaction) => {
    const reader = new WireReader(transaction);
    if (reader.varint() !== TRANSACTION_TAG || reader.fieldEnd() !== reader.end || reader.varint() !== TYPE_TAG)
      throw new WireError('not a transaction');
    const type = reader.view();
    if (types.size > 0 && !types.has(latin1(type))) return false;
    let next = reader.varint();
    const header = next === HEADER_TAG ? reader.uint32() : 0;
    if (headers.size > 0 && !headers.has(header)) return false;
    if (prefixes.length === 0) return true;
    if (next === HEADER_TAG) next = reader.varint();
    for (; next === LOCK_TAG; next = reader.varint()) {
      const lock = reader.view();
      if (lock[1] === READ_MODE) continue;
      const name = latin1(new WireReader(lock, LOCK_MODE_BYTES + 1).view());
      if (prefixes.some((prefix) => name.startsWith(prefix))) return true;
    }
    return false;
  };
}
