// The rights of one scoped caller. grant-checks.ts applies them to writes, and visible-outcome.ts to results.

import { byteString } from '#model/bytes.js';
import type { TransactionKey } from '#model/outcome.js';
import { type ByteString, type GrantFields, RIGHTS, type Right } from '../vocabulary/accounts.ts';

/** The maximum number of grants in a partition. */
export const GRANTS_MAX = 1_000;

/** Immutable. A pattern is an account id, or a prefix followed by `*`. */
export class Grant {
  readonly fields: GrantFields;
  /** The prefixes of the named keys and hold ids that the caller may read, including its own. */
  readonly readableKeyPrefixes: readonly ByteString[];
  /** Empty if the caller has no key prefix. */
  readonly #ownKeyPrefixes: readonly ByteString[];
  readonly #ids: readonly ReadonlySet<ByteString>[];
  readonly #prefixes: readonly (readonly ByteString[])[];
  #forKeyedReads: Grant | undefined;

  constructor({ name, keyPrefix, debit, credit, read, manage, force, readTags, readKeys, reverseKeys, holdsMax }: GrantFields) {
    this.fields = { name, keyPrefix, debit, credit, read, manage, force, readTags, readKeys, reverseKeys, holdsMax };
    this.#ownKeyPrefixes = keyPrefix === '' ? [] : [keyPrefix];
    this.readableKeyPrefixes = [...this.#ownKeyPrefixes, ...readKeys];
    const lists = RIGHTS.map((right) => this.fields[right]);
    this.#ids = lists.map((patterns) => new Set(patterns));
    this.#prefixes = lists.map((patterns) => patterns.filter((pattern) => pattern.endsWith('*')).map((pattern) => pattern.slice(0, -1)));
  }

  /** The rights for reading one transaction by its key, where `reverseKeys` count as `readKeys`. */
  get forKeyedReads(): Grant {
    const { readKeys, reverseKeys } = this.fields;
    this.#forKeyedReads ??= reverseKeys.length === 0 ? this : new Grant({ ...this.fields, readKeys: [...readKeys, ...reverseKeys] });
    return this.#forKeyedReads;
  }

  allows(right: Right, account: ByteString): boolean {
    const at = RIGHTS.indexOf(right);
    return this.#prefixes[at]?.some((prefix) => account.startsWith(prefix)) === true || this.#ids[at]?.has(account) === true;
  }

  /** Like `allows`, for the id in this range. It creates no string if a prefix matches. */
  allowsRange(right: Right, bytes: Uint8Array, start: number, end: number): boolean {
    if (rangeStartsWithAny(bytes, start, end, this.#prefixes[RIGHTS.indexOf(right)] ?? [])) return true;
    return this.allows(right, byteString(bytes, start, end));
  }

  /** Whether a named key or a hold id belongs to the caller. A caller without a key prefix owns none. */
  owns(id: ByteString | Uint8Array): boolean {
    return startsWithAny(id, this.#ownKeyPrefixes);
  }

  /** Like `owns`, for the key in this range. */
  ownsRange(bytes: Uint8Array, start: number, end: number): boolean {
    return rangeStartsWithAny(bytes, start, end, this.#ownKeyPrefixes);
  }

  /** Whether the caller may read the transaction with this named key, or the hold with this id, like its own. */
  readsKey(id: ByteString | Uint8Array): boolean {
    return startsWithAny(id, this.readableKeyPrefixes);
  }

  /** Whether `reverseKeys` cover the transaction with this key. */
  reverses({ kind, bytes }: TransactionKey): boolean {
    return kind === 'named' && startsWithAny(bytes, this.fields.reverseKeys);
  }

  /** Whether the caller may read this tag on a transaction of another caller that touches a readable account. */
  readsTag(name: ByteString): boolean {
    return this.fields.readTags.includes(name);
  }
}

function startsWithAny(id: ByteString | Uint8Array, prefixes: readonly ByteString[]): boolean {
  return typeof id === 'string' ? prefixes.some((prefix) => id.startsWith(prefix)) : rangeStartsWithAny(id, 0, id.length, prefixes);
}

function rangeStartsWithAny(bytes: Uint8Array, start: number, end: number, prefixes: readonly ByteString[]): boolean {
  for (const prefix of prefixes) if (hasPrefix(bytes, start, end, prefix)) return true;
  return false;
}

function hasPrefix(bytes: Uint8Array, start: number, end: number, prefix: ByteString): boolean {
  if (prefix.length > end - start) return false;
  for (let at = prefix.length - 1; at >= 0; at--) if (bytes[start + at] !== prefix.charCodeAt(at)) return false;
  return true;
}
