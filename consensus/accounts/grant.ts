// The rights of one scoped caller. grant-checks.ts applies them to writes, and visible-outcome.ts to results.

import { byteString } from '#model/bytes.js';
import { type ByteString, type GrantFields, RIGHTS, type Right } from '../vocabulary/accounts.ts';

/** The maximum number of grants in a partition. */
export const GRANTS_MAX = 1_000;

/** Immutable. A pattern is an account id, or a prefix followed by `*`. */
export class Grant {
  readonly fields: GrantFields;
  readonly #ids: readonly ReadonlySet<ByteString>[];
  readonly #prefixes: readonly (readonly ByteString[])[];

  constructor({ name, keyPrefix, debit, credit, read, manage, force, readTags, readKeys, holdsMax }: GrantFields) {
    this.fields = { name, keyPrefix, debit, credit, read, manage, force, readTags, readKeys, holdsMax };
    const lists = RIGHTS.map((right) => this.fields[right]);
    this.#ids = lists.map((patterns) => new Set(patterns));
    this.#prefixes = lists.map((patterns) => patterns.filter((pattern) => pattern.endsWith('*')).map((pattern) => pattern.slice(0, -1)));
  }

  allows(right: Right, account: ByteString): boolean {
    const at = RIGHTS.indexOf(right);
    return this.#prefixes[at]?.some((prefix) => account.startsWith(prefix)) === true || this.#ids[at]?.has(account) === true;
  }

  /** Like `allows`, for the id in this range. It creates no string if a prefix matches. */
  allowsRange(right: Right, bytes: Uint8Array, start: number, end: number): boolean {
    for (const prefix of this.#prefixes[RIGHTS.indexOf(right)] ?? []) if (hasPrefix(bytes, start, end, prefix)) return true;
    return this.allows(right, byteString(bytes, start, end));
  }

  /** Whether a named key or a hold id belongs to the caller. A caller without a key prefix owns none. */
  owns(id: ByteString | Uint8Array): boolean {
    if (typeof id !== 'string') return this.ownsRange(id, 0, id.length);
    return this.fields.keyPrefix !== '' && id.startsWith(this.fields.keyPrefix);
  }

  /** Like `owns`, for the key in this range. */
  ownsRange(bytes: Uint8Array, start: number, end: number): boolean {
    return this.fields.keyPrefix !== '' && hasPrefix(bytes, start, end, this.fields.keyPrefix);
  }

  /** Whether the caller may read the transaction with this named key, or the hold with this id, like its own. */
  readsKey(id: ByteString | Uint8Array): boolean {
    if (typeof id !== 'string') return this.readsKeyRange(id, 0, id.length);
    return this.owns(id) || this.fields.readKeys.some((prefix) => id.startsWith(prefix));
  }

  /** Like `readsKey`, for the key in this range. */
  readsKeyRange(bytes: Uint8Array, start: number, end: number): boolean {
    for (const prefix of this.fields.readKeys) if (hasPrefix(bytes, start, end, prefix)) return true;
    return this.ownsRange(bytes, start, end);
  }

  /** Whether the caller may read this tag on a transaction of another caller that touches a readable account. */
  readsTag(name: ByteString): boolean {
    return this.fields.readTags.includes(name);
  }
}

function hasPrefix(bytes: Uint8Array, start: number, end: number, prefix: ByteString): boolean {
  if (prefix.length > end - start) return false;
  for (let at = prefix.length - 1; at >= 0; at--) if (bytes[start + at] !== prefix.charCodeAt(at)) return false;
  return true;
}
