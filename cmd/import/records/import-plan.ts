// The settings of `ledgerline import`, and how a record becomes a transaction: its key, its locks and its data.

import type { TransactionInput } from '@ledgerline/client';
import { KEY_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { parseDeltas } from '../../../rpc/formats/delta-json.ts';
import { usageError } from '../../shared/exit.ts';
import { type Field, fieldValues, parseField, positionsOf } from '../formats/field-path.ts';
import type { FileFormat, ImportRecord } from '../formats/import-records.ts';
import { fieldText, keyOf, keyParts } from './import-key.ts';
import type { EqualRows } from './import-survey.ts';

/** How a record becomes a transaction. */
export interface ImportPlan {
  readonly keyFields: readonly Field[];
  readonly equalRows: EqualRows | undefined;
  /** See `SurveyOptions`. */
  readonly comparesIdPadding?: boolean;
  readonly lockFields: readonly Field[];
  /** The field that holds a record's deltas, which are submitted instead of the record. */
  readonly deltasField: Field | undefined;
  readonly type: string;
  readonly header: number;
  readonly skipBad: boolean;
  /** If false, a summary row makes the import fail at the end. Such a row is never committed either way. */
  readonly skipSummaries: boolean;
  readonly window: number;
  readonly partition: number;
}

export function parseName(text: string, flag: string): Field {
  try {
    return parseField(text);
  } catch (cause) {
    throw usageError(`${flag}: ${messageOf(cause)}`, 'give the name of a column, or a path: names separated by dots, * for every element');
  }
}

/** Returns the plan with its field names spelled as in the file. */
export function planFor(fileFormat: FileFormat, plan: ImportPlan): ImportPlan {
  const column = (field: Field): Field => columnField(fileFormat, field);
  return {
    ...plan,
    keyFields: plan.keyFields.map(column),
    lockFields: plan.lockFields.map(column),
    deltasField: plan.deltasField && column(plan.deltasField),
  };
}

/** For a CSV file, resolves the field to the exact name of its column. */
export function columnField(fileFormat: FileFormat, field: Field): Field {
  if (fileFormat.format !== 'csv') return field;
  const { header, columns } = fileFormat.layout;
  const names = header.length === 0 ? columns.map(({ name }) => name) : header;
  const name = columns[positionsOf(names, field.name)[0] ?? -1]?.name;
  return name === undefined ? field : { name, path: [name] };
}

/**
 * Builds the transaction of a record. `count` is its sequence number among equal records. Throws a `RangeError` that
 * explains why the line is bad.
 */
export function transactionOf(record: ImportRecord, plan: ImportPlan, count = 1): TransactionInput {
  const key = keyOf(keyParts(record, plan.keyFields), count);
  const keyBytes = Buffer.byteLength(key);
  if (keyBytes < 1 || keyBytes > KEY_BYTES_MAX) {
    throw new RangeError(`the key in '${plan.keyFields[0]?.name}' has ${keyBytes} bytes, and a key has 1 to ${KEY_BYTES_MAX}`);
  }
  const names = new Set<string>();
  for (const field of plan.lockFields) {
    const values = fieldValues(record.value, field);
    if (values.length === 0) throw new RangeError(`no field '${field.name}' to take a lock from`);
    for (const [position, value] of values.entries()) {
      const what = `the lock in '${field.name}'`;
      names.add(checkedLock(fieldText(value, { record, field, position, what }), what));
    }
  }
  const locks = [...names].map((name) => ({ mode: 'write' as const, name }));
  const common = { type: plan.type, header: plan.header, locks, key, partition: plan.partition };
  if (plan.deltasField === undefined) return { ...common, data: record.data };
  const deltas = fieldValues(record.value, plan.deltasField);
  if (deltas.length !== 1) throw new RangeError(`no field '${plan.deltasField.name}' to take the deltas from`);
  return { ...common, deltas: parseDeltas(deltas[0]) };
}

function checkedLock(name: string, what: string): string {
  const bytes = Buffer.byteLength(name);
  if (bytes < 1 || bytes > 256) throw new RangeError(`${what} has ${bytes} bytes, and a lock's name has 1 to 256`);
  return name;
}
