// Refuses a field that limits money and is present but `undefined`, as from a missing property of a message, if its
// default would lift the limit. Every other empty value is invalid anyway, except `null` for no limit or budget.

import { BUDGET_PERIODS } from '../../model/budget.ts';
import { BOUND_NAMES, type Field, type FieldValues, limitsMoney, SOURCE_NAMES } from '../../protocol/account-fields.ts';
import { byOperation, OPERATION_FIELDS, type OperationKind } from '../../protocol/account-operations.ts';
import { liftsLimit } from '../../protocol/unset-values.ts';
import { refusedWrite } from './refused-write.ts';

const MEMBERS: Partial<Record<Field['type'], readonly string[]>> = { sources: SOURCE_NAMES, bounds: BOUND_NAMES, budget: BUDGET_PERIODS };
const LIMIT_FIELDS = byOperation((_, kind) => OPERATION_FIELDS[kind].filter(limitsMoney));

/** `operation` is the validated `input`, and `what` names it in the error. */
export function checkNoEmptyLimit(kind: OperationKind, input: object, operation: FieldValues, what: string): void {
  const empty = findEmptyLimit(kind, input, operation);
  if (empty === undefined) return;
  const advice = `pass a value for \`${empty}\`, or omit the property if you intend no limit`;
  throw refusedWrite(`${what}: \`${empty}\` is undefined, which would lift a limit`, advice);
}

function findEmptyLimit(kind: OperationKind, input: object, operation: FieldValues): string | undefined {
  for (const { name, type } of LIMIT_FIELDS[kind]) {
    if (!(name in input)) continue;
    const value = Reflect.get(input, name);
    if (value === undefined) {
      if (liftsLimit(kind, name, operation)) return name;
      continue;
    }
    const names = value === null ? undefined : MEMBERS[type];
    const member = names && emptyMember(type === 'sources' ? value : [value], names);
    if (member !== undefined) return `${name}.${member}`;
  }
  return undefined;
}

function emptyMember(records: readonly object[], names: readonly string[]): string | undefined {
  return names.find((name) => records.some((record) => name in record && Reflect.get(record, name) === undefined));
}
