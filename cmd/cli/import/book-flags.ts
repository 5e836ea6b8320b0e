// Parses the flags of `ledgerline import --accounts`, `--transfers` and `--postings` into the importer's settings.
import { type TimeZone, UTC } from '../../../rpc/formats/time-zone.ts';
import { columnNames, type RowKind, type RowSettings } from '../../import/books/row-file.ts';
import { usageError } from '../../shared/exit.ts';
import { DATE_ORDERS } from '../../shared/written-dates.ts';
import type { ImportFlags } from '../client/client-commands.ts';
import { parsePairs } from '../common/flags.ts';
import { oneOf, parseFormatOptions, parseImport } from './import-flags.ts';

export type RowArguments = ImportFlags & { readonly kind: RowKind };

/** Throws a usage error. */
export function parseRowSettings(args: RowArguments, timeZone: TimeZone | undefined): RowSettings {
  const headers = parseColumns(args);
  const id = headers.get('id');
  const common = { ...args, type: args.type ?? 'import', keyField: id === undefined ? args.keyField : [id] };
  return {
    kind: args.kind,
    headers,
    tagHeaders: parsePairs(args.tag, '--tag'),
    values: parseValueFlags(args, timeZone),
    format: parseFormatOptions(common),
    plan: parseImport(common),
    type: args.type,
    force: args.force,
    opensAccounts: args.openAccounts === true,
    isDryRun: args.dryRun === true,
  };
}

/** Parses `--column` into the headers by column name. */
function parseColumns({ kind, column, keyField }: RowArguments): ReadonlyMap<string, string> {
  const headers = parsePairs(column, '--column');
  for (const name of headers.keys()) oneOf(name, columnNames(kind), '--column');
  if (headers.has('id') && keyField.join() !== 'id') throw usageError('both --column id and --key-field were given', 'give one of them');
  if (headers.get('direction') && (headers.get('debit') || headers.get('credit')))
    throw usageError('--column direction does not apply to debit and credit', 'name the unsigned amount with --column amount=HEADER');
  // `commodity` is another name for `asset`.
  const commodity = headers.get('commodity');
  if (commodity && headers.get('asset') && headers.get('asset') !== commodity)
    throw usageError('both --column asset and --column commodity were given', 'give one of them');
  return commodity ? new Map([...headers, ['asset', commodity]]) : headers;
}

function parseValueFlags(args: RowArguments, timeZone = UTC): RowSettings['values'] {
  const separator = args.decimalSeparator === '.' ? 'point' : args.decimalSeparator === ',' ? 'comma' : args.decimalSeparator;
  const order = args.dateOrder === undefined ? undefined : oneOf(args.dateOrder, DATE_ORDERS, '--date-order');
  return {
    decimalSeparator: separator === undefined ? undefined : oneOf(separator, ['point', 'comma'] as const, '--decimal-separator'),
    dates: { timeZone, order },
    keyPrefix: args.keyPrefix ?? '',
    isSigned: args.kind !== 'transfers' || args.signed === true,
    omitsVirtual: args.real === true,
  };
}
