// Parses the flags of `ledgerline import` that apply to every kind of file, and those of plain records.
import { TYPE_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { type FormatOptions, IMPORT_FORMATS, parseDelimiter, parseEncoding } from '../../import/formats/import-format.ts';
import { TOP_LEVEL } from '../../import/formats/records-path.ts';
import { type ImportPlan, parseName } from '../../import/records/import-plan.ts';
import { EQUAL_ROWS } from '../../import/records/import-survey.ts';
import { usageError } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import type { ImportFlags } from '../client/client-commands.ts';
import { parsePartition } from '../common/flags.ts';

/** Maximum number of transactions in flight. It bounds memory use here and queue lengths on the nodes. */
const WINDOW_MAX = 16_384;
/** What to do with totals and balances: omit them, or commit them like payments. */
const SUMMARY_ROWS = ['skip', 'keep'] as const;

/** With the default of `--type` applied. `--no-transfers` confirms that rows that look like transfers are records. */
export type ImportArguments = ImportFlags & { readonly type: string };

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
  const { format, encoding, delimiter, headerLine, lockField, deltasField } = args;
  return {
    format: format === undefined ? undefined : oneOf(format, IMPORT_FORMATS, '--format'),
    encoding: encoding === undefined ? undefined : parseEncoding(encoding),
    delimiter: delimiter === undefined ? undefined : parseDelimiter(delimiter),
    headerLine: headerLine === undefined ? undefined : parseInteger(headerLine, { name: '--header-line', min: 0, max: 1_000_000 }),
    records: args.records === undefined || args.records === TOP_LEVEL ? args.records : parseName(args.records, '--records').name,
    keepSummaries: args.summaryRows !== undefined && oneOf(args.summaryRows, SUMMARY_ROWS, '--summary-rows') === 'keep',
    keyFields: args.keyField,
    otherFields: deltasField === undefined ? lockField : [...lockField, deltasField],
  };
}

export function oneOf<T extends string>(text: string, known: readonly T[], flag: string): T {
  const found = known.find((name) => name === text);
  if (found === undefined) throw usageError(`${flag} '${text}' is not recognized`, `use ${known.join(' or ')}`);
  return found;
}
