// Copies transaction input that the SDK uses after the call has returned, when the caller may have reused its objects
// and buffers. Invalid values pass through unchanged: transaction-input.ts rejects them.
import { types } from 'node:util';
import type { WireAnnotations } from '../../protocol/account-tags.ts';
import type { WireDelta } from '../../protocol/deltas.ts';
import type { WireAccountOperation } from '../../protocol/messages-accounts.ts';
import type { WirePipelining } from '../../protocol/pipelining.ts';
import type { WireLock } from '../../protocol/transaction.ts';
import type { RetryInput, TransactionInput } from '../api/api.ts';

/** The field for validated account operations. It is a symbol so that only the SDK can set it. */
export const ACCOUNT_OPERATIONS = Symbol('accountOperations');

/** The field for validated tags and a value date. */
export const ANNOTATIONS = Symbol('annotations');

/** The field for `Transaction.pipelining`, which only `transact` sets. */
export const PIPELINING = Symbol('pipelining');

/** Replaces `deltas` and `locks` with those of a transaction function, which were validated as it ran. */
export const CHECKED_CHANGES = Symbol('checkedChanges');

export interface WithCheckedChanges {
  /** Every changed key has a write or an append lock. */
  readonly [CHECKED_CHANGES]?: { readonly deltas: readonly WireDelta[]; readonly locks: readonly WireLock[] };
}

export interface WithPipelining {
  readonly [PIPELINING]?: WirePipelining | undefined;
}

export interface WithAccountOperations {
  readonly [ACCOUNT_OPERATIONS]?: readonly WireAccountOperation[] | undefined;
  readonly [ANNOTATIONS]?: WireAnnotations | undefined;
}

type Input = (TransactionInput | RetryInput) & WithAccountOperations;

const KEY_FIELDS = ['named', 'generated', 'partition'];

/** A copy of a buffer, of the same class. Any other value is returned as it is. */
export function copyBytes<T>(value: T): T {
  if (!(value instanceof Uint8Array)) return value;
  return (Buffer.isBuffer(value) ? Buffer.from(value) : new Uint8Array(value)) as T;
}

/** The fields of a transaction as a plain object. Unlike a spread, this also reads the getters of a class. */
export function fieldsOf<T extends Partial<Input>>(input: T): T {
  const { type, header, partition, key, seen, commitBefore, locks, data, deltas, [ACCOUNT_OPERATIONS]: operations } = input;
  return {
    type,
    header,
    partition,
    key,
    replaces: input.replaces,
    seen,
    commitBefore,
    locks,
    data,
    deltas,
    [ACCOUNT_OPERATIONS]: operations,
    [ANNOTATIONS]: input[ANNOTATIONS],
  } as T;
}

/** A transaction that shares no object or buffer with `input`. */
export function copyInput<T extends Partial<Input>>(input: T): T {
  const { type, header, partition, key, seen, commitBefore, locks, data, deltas, [ACCOUNT_OPERATIONS]: operations } = input;
  return {
    type,
    header,
    partition,
    seen,
    key: copyPart(key, KEY_FIELDS),
    replaces: Array.isArray(input.replaces) ? input.replaces.map((listed) => copyPart(listed, KEY_FIELDS)) : input.replaces,
    commitBefore: types.isDate(commitBefore) ? commitBefore.getTime() : commitBefore,
    locks: Array.isArray(locks) ? locks.map((lock) => copyPart(lock, ['mode', 'name'])) : locks,
    data: copyBytes(data),
    deltas: Array.isArray(deltas) ? deltas.map((delta) => copyPart(delta, ['put', 'value', 'delete', 'record'])) : deltas,
    [ACCOUNT_OPERATIONS]: operations,
    [ANNOTATIONS]: input[ANNOTATIONS],
  } as T;
}

function copyPart(part: unknown, names: readonly string[]): unknown {
  if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return copyBytes(part);
  return Object.fromEntries(names.filter((name) => name in part).map((name) => [name, copyBytes(Reflect.get(part, name))]));
}
