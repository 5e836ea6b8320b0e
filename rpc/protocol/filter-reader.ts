// Decodes the filter of a tail request, and enforces its limits.
import { isUtf8 } from 'node:buffer';
import {
  checkedTags,
  FILTER_VALUES_MAX,
  readTag,
  tag,
  WIRE_BYTES,
  WIRE_VARINT,
  WireError,
  type WireFilter,
  type WireReader,
  type WireTag,
} from '#protocol';

const TYPES_TAG = tag(1, WIRE_BYTES);
const HEADERS_TAG = tag(2, WIRE_VARINT);
const PACKED_HEADERS_TAG = tag(2, WIRE_BYTES);
const LOCK_PREFIXES_TAG = tag(3, WIRE_BYTES);
const ACCOUNTS_TAG = tag(4, WIRE_BYTES);
const TAGS_TAG = tag(5, WIRE_BYTES);
const CALLERS_TAG = tag(6, WIRE_BYTES);
const ACCOUNT_PREFIXES_TAG = tag(7, WIRE_BYTES);
const DECLINED_TAG = tag(8, WIRE_VARINT);

/** Merges the occurrences of a TailFilter. Fails at the first value above the limit, before it decodes the rest. */
export class FilterReader {
  #filter: { readonly types: string[]; readonly headers: number[]; readonly lockPrefixes: Uint8Array[] } | undefined;
  readonly #accounts: string[] = [];
  readonly #tags: WireTag[] = [];
  readonly #callers: string[] = [];
  readonly #accountPrefixes: string[] = [];
  #declined = false;

  /** The merged filter, or `undefined` if the message had none. Throws WireError. */
  get merged(): WireFilter | undefined {
    if (this.#filter === undefined) return undefined;
    return {
      ...this.#filter,
      ...(this.#accounts.length > 0 && { accounts: this.#accounts }),
      ...(this.#tags.length > 0 && { tags: checkedTags(this.#tags) }),
      ...(this.#callers.length > 0 && { callers: this.#callers }),
      ...(this.#accountPrefixes.length > 0 && { accountPrefixes: this.#accountPrefixes }),
      ...(this.#declined && { declined: true }),
    };
  }

  /** Reads one occurrence. Throws WireError. */
  read(reader: WireReader): void {
    this.#filter ??= { types: [], headers: [], lockPrefixes: [] };
    const { types, headers, lockPrefixes } = this.#filter;
    while (!reader.isAtEnd) {
      const fieldTag = reader.varint();
      if (fieldTag === TYPES_TAG) append(types, textOf(reader.view(), 'a type'));
      else if (fieldTag === HEADERS_TAG) append(headers, reader.uint32());
      else if (fieldTag === PACKED_HEADERS_TAG) for (const packed = reader.field(); !packed.isAtEnd; ) append(headers, packed.uint32());
      else if (fieldTag === LOCK_PREFIXES_TAG) append(lockPrefixes, reader.view());
      else if (fieldTag === ACCOUNTS_TAG) append(this.#accounts, textOf(reader.view(), 'an account'));
      else if (fieldTag === TAGS_TAG) append(this.#tags, readTag(reader.field()));
      else if (fieldTag === CALLERS_TAG) append(this.#callers, textOf(reader.view(), 'a caller'));
      else if (fieldTag === ACCOUNT_PREFIXES_TAG) append(this.#accountPrefixes, textOf(reader.view(), 'an account prefix'));
      else if (fieldTag === DECLINED_TAG) this.#declined = reader.boolean();
      else reader.skip(fieldTag);
    }
  }
}

function append<T>(values: T[], value: T): void {
  if (values.length >= FILTER_VALUES_MAX) throw new WireError(`a filter has more than ${FILTER_VALUES_MAX} values of one kind`);
  values.push(value);
}

function textOf(bytes: Uint8Array, what: string): string {
  if (!isUtf8(bytes)) throw new WireError(`${what} of the filter is not UTF-8`);
  return Buffer.from(bytes).toString();
}
