// Copies transaction input that the SDK uses after the call has returned, when the caller may have reused its objects
// and buffers. Invalid values pass through unchanged: transaction-input.ts rejects them.
import { types } from 'node:util';
import type { RepeatInput, TransactionInput } from '../api/api.ts';

type Input = TransactionInput | RepeatInput;

/** A copy of a buffer, of the same class. Any other value is returned as it is. */
export function copyBytes<T>(value: T): T {
  if (!(value instanceof Uint8Array)) return value;
  return (Buffer.isBuffer(value) ? Buffer.from(value) : new Uint8Array(value)) as T;
}

/** The fields of a transaction as a plain object. Unlike a spread, this also reads the getters of a class. */
export function fieldsOf<T extends Partial<Input>>({ type, header, partition, key, seen, commitBefore, locks, data, deltas }: T): T {
  return { type, header, partition, key, seen, commitBefore, locks, data, deltas } as T;
}

/** A transaction that shares no object or buffer with `input`. */
export function copyInput<T extends Partial<Input>>(input: T): T {
  const { key, commitBefore, locks, data, deltas, ...others } = fieldsOf(input);
  return {
    ...others,
    key: copyPart(key, ['named', 'generated', 'partition']),
    commitBefore: types.isDate(commitBefore) ? commitBefore.getTime() : commitBefore,
    locks: Array.isArray(locks) ? locks.map((lock) => copyPart(lock, ['mode', 'name'])) : locks,
    data: copyBytes(data),
    deltas: Array.isArray(deltas) ? deltas.map((delta) => copyPart(delta, ['put', 'value', 'delete', 'record'])) : deltas,
  } as T;
}

function copyPart(part: unknown, names: readonly string[]): unknown {
  if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return copyBytes(part);
  return Object.fromEntries(names.filter((name) => name in part).map((name) => [name, copyBytes(Reflect.get(part, name))]));
}
