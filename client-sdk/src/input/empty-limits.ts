// Finds a field that limits money and is present but `undefined`, as from a missing property of a message. It counts as
// absent, which lifts the limit. Every other empty value is invalid anyway, except `null` for `min` and `max`.

import { BOUND_NAMES, limitsMoney, SOURCE_NAMES } from '../../protocol/account-fields.ts';
import { byOperation, OPERATION_FIELDS, type OperationKind } from '../../protocol/account-operations.ts';

/** Marks an operation with the name of its empty field, for the guards of the client that submits it. */
export const EMPTY_LIMIT = Symbol('emptyLimit');

const LIMIT_FIELDS = byOperation((_, kind) => OPERATION_FIELDS[kind].filter(limitsMoney));

/** `input` is valid. The name has no index, so that all items of a list share one warning. */
export function findEmptyLimit(kind: OperationKind, input: object): string | undefined {
  for (const { name, type } of LIMIT_FIELDS[kind]) {
    if (!(name in input)) continue;
    const value = Reflect.get(input, name);
    if (value === undefined) return name;
    const member =
      type === 'sources' ? emptyMember(value, SOURCE_NAMES) : type === 'bounds' ? emptyMember([value], BOUND_NAMES) : undefined;
    if (member !== undefined) return `${name}.${member}`;
  }
  return undefined;
}

function emptyMember(records: readonly object[], names: readonly string[]): string | undefined {
  return names.find((name) => records.some((record) => name in record && Reflect.get(record, name) === undefined));
}
