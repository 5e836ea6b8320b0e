// The filter of a tail: its codec, and its predicate. The predicate reads only the leading fields of a transaction and
// the account ids of its outcome, so a node can scan a long log cheaply.
import { isUtf8 } from 'node:buffer';
import { ledgerline } from '#gen/client.js';
import type { WireFilter } from './messages.ts';
import { type ByteString, byteStringOf } from './messages-accounts.ts';
import { TRANSACTION_TAG } from './stream-codec.ts';
import { HEADER_TAG, LOCK_TAG, TYPE_TAG } from './transaction.ts';
import { asBuffer, latin1, tag, WIRE_BYTES, WIRE_VARINT, WireError, WireReader } from './wire.ts';

const v1 = ledgerline.client.v1;

/** The maximum number of values in each list of a filter. */
export const FILTER_VALUES_MAX = 256;

/** An encoded lock starts with two bytes for the mode, followed by the tag of the name. */
const LOCK_MODE_BYTES = 2;
const READ_MODE = 2;

const TYPES_TAG = tag(1, WIRE_BYTES);
const HEADERS_TAG = tag(2, WIRE_VARINT);
const PACKED_HEADERS_TAG = tag(2, WIRE_BYTES);
const LOCK_PREFIXES_TAG = tag(3, WIRE_BYTES);
const ACCOUNTS_TAG = tag(4, WIRE_BYTES);
/** The tags of `AccountOutcome.accounts`, and of the `id` field in each of its elements. */
const OUTCOME_ACCOUNT_TAG = tag(1, WIRE_BYTES);
const ACCOUNT_ID_TAG = tag(1, WIRE_BYTES);

/** Takes a transaction with its tag and length, and its encoded `AccountOutcome`. Throws WireError. */
export type FilterPredicate = (transaction: Uint8Array, outcome?: Uint8Array) => boolean;

export function encodeFilter({ types, headers, lockPrefixes, accounts = [] }: WireFilter): Buffer {
  return asBuffer(
    v1.TailFilter.encode({ types: [...types], headers: [...headers], lockPrefixes: [...lockPrefixes], accounts: [...accounts] }).finish(),
  );
}

/** Merges the occurrences of a TailFilter. Fails at the first value above the limit, before it decodes the rest. */
export class FilterReader {
  #filter: { readonly types: string[]; readonly headers: number[]; readonly lockPrefixes: Uint8Array[] } | undefined;
  readonly #accounts: string[] = [];

  /** The merged filter, or `undefined` if the message had none. */
  get merged(): WireFilter | undefined {
    return this.#filter === undefined || this.#accounts.length === 0 ? this.#filter : { ...this.#filter, accounts: this.#accounts };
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

/** The predicate that accepts the transactions which meet all conditions of the filter. */
export function filterPredicate(filter: WireFilter): FilterPredicate {
  const hasFields = fieldsPredicate(filter);
  const accounts = new Set(filter.accounts?.map(byteStringOf));
  if (accounts.size === 0) return hasFields;
  return (transaction, outcome) => outcome !== undefined && touchesAny(outcome, accounts) && hasFields(transaction);
}

function touchesAny(outcome: Uint8Array, accounts: ReadonlySet<ByteString>): boolean {
  for (const reader = new WireReader(outcome); !reader.isAtEnd; ) {
    const fieldTag = reader.varint();
    if (fieldTag !== OUTCOME_ACCOUNT_TAG) reader.skip(fieldTag);
    else if (accounts.has(accountIdIn(reader.field()))) return true;
  }
  return false;
}

function accountIdIn(account: WireReader): ByteString {
  while (!account.isAtEnd) {
    const fieldTag = account.varint();
    if (fieldTag === ACCOUNT_ID_TAG) return latin1(account.view());
    account.skip(fieldTag);
  }
  return '';
}

function fieldsPredicate(filter: WireFilter): (transaction: Uint8Array) => boolean {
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
