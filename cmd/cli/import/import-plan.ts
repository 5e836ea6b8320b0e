// The settings of `ledgerline import`, and how a record becomes a transaction: its key, its locks and its data.

import type { TransactionInput } from '@ledgerline/client';
import { KEY_BYTES_MAX, TYPE_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { parseDeltas } from '../../../rpc/formats/delta-json.ts';
import { usageError } from '../../shared/exit.ts';
import type { ImportFlags } from '../client/client-commands.ts';
import { parseInteger } from '../common/client-settings.ts';
import { parsePartition } from '../common/flags.ts';
import { type Field, fieldValues, parseField, positionsOf } from './field-path.ts';
import { type FileFormat, type FormatOptions, IMPORT_FORMATS, parseDelimiter, parseEncoding } from './import-format.ts';
import { fieldText, keyOf, keyParts } from './import-key.ts';
import type { ImportRecord } from './import-records.ts';
import { EQUAL_ROWS, type EqualRows } from './import-survey.ts';
import { TOP_LEVEL } from './records-path.ts';

/** Maximum number of transactions in flight. It bounds memory use here and queue lengths on the nodes. */
const WINDOW_MAX = 16_384;
/** What to do with totals and balances: omit them, or commit them like payments. */
const SUMMARY_ROWS = ['skip', 'keep'] as const;

/** With the default of `--type` applied. `--no-transfers` confirms that rows that look like transfers are records. */
export type ImportArguments = ImportFlags & { readonly type: string };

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

export function parseImport(args: ImportArguments): ImportPlan {
  const typeBytes = Buffer.byteLength(args.type);
  if (typeBytes < 1 || typeBytes > TYPE_BYTES_MAX || args.type.startsWith('ledgerline.')) {
    throw usageError(
      `--type '${args.type}' is not a valid type`,
      `a type must have 1 to ${TYPE_BYTES_MAX} bytes, and those that begin with ledgerline. are reserved`,
    );
  }
  return {
    keyFields: args.keyField.map((name) => parseName(name, '--key-field')),
    equalRows: args.equalRows === undefined ? undefined : oneOf(args.equalRows, EQUAL_ROWS, '--equal-rows'),
    lockFields: args.lockField.map((name) => parseName(name, '--lock-field')),
    deltasField: args.deltasField === undefined ? undefined : parseName(args.deltasField, '--deltas-field'),
    type: args.type,
    header: args.header === undefined ? 0 : parseInteger(args.header, { name: '--header', min: 0, max: 0xffff_ffff }),
    skipBad: args.skipBad,
    skipSummaries: args.skipBad || args.summaryRows === 'skip',
    window: parseInteger(args.window, { name: '--window', min: 1, max: WINDOW_MAX }),
    partition: parsePartition(args.partition),
  };
}

/** Parses the flags that describe the file's format. */
export function parseFormatOptions(args: ImportArguments): FormatOptions {
  const { format, encoding, delimiter, headerLine, skipBad, lockField, deltasField } = args;
  return {
    format: format === undefined ? undefined : oneOf(format, IMPORT_FORMATS, '--format'),
    encoding: encoding === undefined ? undefined : parseEncoding(encoding),
    delimiter: delimiter === undefined ? undefined : parseDelimiter(delimiter),
    headerLine: headerLine === undefined ? undefined : parseInteger(headerLine, { name: '--header-line', min: 0, max: 1_000_000 }),
    records: args.records === undefined || args.records === TOP_LEVEL ? args.records : parseName(args.records, '--records').name,
    keepSummaries: args.summaryRows !== undefined && oneOf(args.summaryRows, SUMMARY_ROWS, '--summary-rows') === 'keep',
    keyFields: args.keyField,
    otherFields: deltasField === undefined ? lockField : [...lockField, deltasField],
    skipBad,
  };
}

export function oneOf<T extends string>(text: string, known: readonly T[], flag: string): T {
  const found = known.find((name) => name === text);
  if (found === undefined) throw usageError(`${flag} '${text}' is not recognized`, `use ${known.join(' or ')}`);
  return found;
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
