// Prepares the file of `import --accounts`, `--transfers` or `--postings`: detects the format, and finds the columns.

import type { Accounts } from '@ledgerline/client';
import { BASE_POSTING_COLUMNS, REPORT_MARKER } from '../../../rpc/formats/posting-export.ts';
import { originalText } from '../../../rpc/formats/statement-csv.ts';
import { Assets } from '../../shared/assets.ts';
import { usageError } from '../../shared/exit.ts';
import type { DateOptions } from '../../shared/written-dates.ts';
import { type Field, positionsOf } from '../formats/field-path.ts';
import type { FormatOptions } from '../formats/import-format.ts';
import { type FileFormat, type ImportLine, importRecords } from '../formats/import-records.ts';
import type { ImportInput } from '../formats/import-source.ts';
import { checkImport, withProgress } from '../records/import.ts';
import type { ImportClient, ImportReporter } from '../records/import-client.ts';
import { columnField, type ImportPlan, parseName } from '../records/import-plan.ts';
import type { RowCounts } from '../records/import-survey.ts';
import { MisreadRecords } from '../records/misread-records.ts';
import { Currencies } from './currencies.ts';
import type { DecimalSeparator } from './written-amounts.ts';

/**
 * The columns of each kind of file besides `id`. Those in `mapped` are read only if `--column` names them: a file of
 * transfers that an earlier release imported must give the same requests.
 */
const COLUMNS = {
  accounts: { required: ['asset'], amounts: [], optional: ['min', 'max', 'budget', 'budgetGroups', 'metadata'], mapped: ['tags'] },
  transfers: {
    required: ['from', 'to'],
    amounts: ['amount', 'units'],
    optional: ['reverses'],
    mapped: ['date', 'tags', 'asset', 'description'],
  },
  postings: {
    required: ['account', 'date'],
    amounts: ['amount', 'units', 'debit', 'credit'],
    optional: ['tags', 'commodity', 'reverses', 'partlyReverses', 'reinstates', 'refundedLeg'],
    mapped: ['direction', 'asset', 'description'],
  },
} as const;
export type RowKind = keyof typeof COLUMNS;

/** The columns that are not read under their own names once `--column` names an alternative to them. */
const REPLACED_COLUMNS: Readonly<Record<string, readonly string[]>> = {
  amount: ['units', 'debit', 'credit'],
  units: ['amount', 'debit', 'credit'],
  debit: ['amount', 'units'],
  credit: ['amount', 'units'],
  direction: ['debit', 'credit'],
  asset: ['commodity'],
};

export interface RowSettings {
  readonly kind: RowKind;
  readonly plan: ImportPlan;
  readonly format: FormatOptions;
  /** The headers that the user has chosen, by column name. An empty one turns the column off. */
  readonly headers: ReadonlyMap<string, string>;
  /** The headers by tag name. */
  readonly tagHeaders: ReadonlyMap<string, string>;
  readonly values: Pick<RowFile, 'decimalSeparator' | 'dates' | 'keyPrefix' | 'omitsVirtual' | 'isSigned'>;
  /** The type of every transaction. Default: that of its operation. */
  readonly type: string | undefined;
  readonly force: boolean | undefined;
  readonly opensAccounts: boolean;
  /** True if the caller will only check the file. */
  readonly isDryRun: boolean;
}

export interface RowFile extends Pick<ImportPlan, 'keyFields' | 'equalRows' | 'skipBad' | 'window'> {
  /** For messages. */
  readonly name: string;
  readonly isCsv: boolean;
  /** The names of all columns in order, if commas separate them. */
  readonly commaColumns: readonly string[];
  /** The program that wrote the file, if its header shows it. `export` is `accounts export`. */
  readonly origin: 'hledger' | 'export' | undefined;
  readonly isSigned: boolean;
  readonly omitsVirtual: boolean;
  readonly definesCommodities: boolean;
  readonly counts: RowCounts;
  /** The fields by column name. `undefined`: the user has turned the column off. */
  readonly columns: ReadonlyMap<string, Field | undefined>;
  readonly tagColumns: ReadonlyMap<string, Field>;
  /** The fields that the user has named, by flag, such as `--column date`. */
  readonly fieldsByFlag: ReadonlyMap<string, Field>;
  readonly keyPrefix: string;
  readonly decimalSeparator: DecimalSeparator | undefined;
  readonly dates: DateOptions;
  readonly accounts: Accounts;
  readonly assets: Assets;
  readonly currencies: Currencies;
  /** Starts a new pass. */
  readonly records: () => AsyncIterable<readonly ImportLine[]>;
  /** Whether a pass has omitted a record, because it was imported in another encoding. */
  readonly hasOmitted: () => boolean;
  /** Runs `pass` with a view of the file whose reads move a progress bar. */
  readonly withProgress: (pass: (file: RowFile) => Promise<void>) => Promise<void>;
}

/** The names that `RowSettings.headers` may have. */
export function columnNames(kind: RowKind): string[] {
  return ['id', ...Object.values(COLUMNS[kind]).flat()];
}

/**
 * Makes the checks that need no cluster, and returns a function that binds the file to a client. Throws a
 * `CommandError` if the header does not fit the settings.
 */
export async function prepareRowFile(
  source: ImportInput,
  settings: RowSettings,
  reporter: ImportReporter,
): Promise<(client: ImportClient) => RowFile> {
  const { kind, headers, tagHeaders, values } = settings;
  const required = COLUMNS[kind].required.map((name) => headers.get(name) || name);
  const options = {
    ...settings.format,
    // Summary row detection is off: a total has no accounts, so it is reported as a bad line.
    keepSummaries: true,
    // hledger has another name for the id, so the header of postings is found by its account column.
    ...(kind === 'postings' ? { keyFields: required.slice(0, 1) } : {}),
    otherFields: [...required, ...headers.values(), ...tagHeaders.values()].filter((header) => header !== ''),
    columnHint: `name the columns '${COLUMNS[kind].required.join("' and '")}' in the header of the file, or pass --column NAME=HEADER`,
  };
  const requested = {
    plan: { ...settings.plan, comparesIdPadding: kind === 'transfers' },
    options,
    hasUniqueKeys: kind !== 'postings',
  };
  const { plan, fileFormat, counts } = await checkImport(source, requested, reporter);
  const header = fileFormat.format === 'csv' ? fileFormat.layout.header : [];
  const origin = kind === 'postings' ? originOf(header) : undefined;
  const field = (name: string): Field => columnField(fileFormat, parseName(name, '--column'));
  const keyFields =
    origin === 'hledger' && settings.format.keyFields.join() === 'id' && !header.includes('id') ? [field('txnidx')] : plan.keyFields;
  const columns = columnsOf(kind, headers, field);
  checkHeader(fileFormat, { kind, columns, keyFields, file: source.name });
  const tagColumns = new Map([...tagHeaders].map(([name, text]) => [name, field(text)]));
  const fieldsByFlag = new Map([
    ...[...headers].flatMap(([name, text]) => (text === '' ? [] : [[`--column ${name}`, field(text)] as const])),
    ...[...tagColumns].map(([name, tag]) => [`--tag ${name}`, tag] as const),
  ]);
  return (client) => {
    const misread = new MisreadRecords({ ...plan, ...values, name: source.name, encoding: fileFormat.encoding, counts, keyFields, client });
    const recordsIn = (input: Pick<ImportInput, 'read'>) => () => {
      const read = refusingReports(importRecords(input.read(), fileFormat), source.name);
      const records = origin === 'export' ? unescaped(read) : read;
      // The id of an account is not an idempotency key.
      return kind === 'accounts' ? records : misread.without(records);
    };
    const accounts = client.ledger.accounts({ partition: plan.partition });
    const file: RowFile = {
      ...{ ...plan, ...values, name: source.name, origin, counts, keyFields, columns, tagColumns, fieldsByFlag, accounts },
      isCsv: fileFormat.format === 'csv',
      commaColumns:
        fileFormat.format === 'csv' && fileFormat.layout.separator === ',' ? fileFormat.layout.columns.map(({ name }) => name) : [],
      definesCommodities: origin === 'hledger' || settings.opensAccounts,
      assets: new Assets(accounts, client.signal),
      currencies: new Currencies(),
      records: recordsIn(source),
      hasOmitted: () => misread.hasOmitted,
      async withProgress(pass) {
        const progress = await client.startProgress({ label: 'import', total: source.bytes, unit: 'bytes' });
        await pass({ ...file, records: recordsIn(withProgress(source, progress)) }).finally(() => progress.stop());
      },
    };
    return file;
  };
}

function originOf(header: readonly string[]): RowFile['origin'] {
  if (header.includes('txnidx')) return 'hledger';
  return BASE_POSTING_COLUMNS.every((name) => header.includes(name)) ? 'export' : undefined;
}

/** A mapped field loses the meaning of its own name, so that `--column units=amount` reads it only once. */
function columnsOf(kind: RowKind, headers: ReadonlyMap<string, string>, field: (name: string) => Field): RowFile['columns'] {
  const { required, amounts, optional } = COLUMNS[kind];
  const mapped = [...headers].map(([name, header]) => [name, header === '' ? undefined : field(header)] as const);
  const replaced = [...headers].flatMap(([name, header]) => (header === '' ? [] : (REPLACED_COLUMNS[name] ?? [])));
  const named = [...required, ...amounts, ...optional]
    .filter((name) => !replaced.includes(name))
    .map((name) => [name, field(name)] as const);
  const isTaken = ({ name }: Field): boolean => mapped.some(([column, other]) => column !== 'id' && other?.name === name);
  return new Map([...named.filter(([, own]) => !isTaken(own)), ...mapped]);
}

/** Throws if a CSV file lacks the id or an amount, or has a column twice. */
function checkHeader(
  fileFormat: FileFormat,
  { kind, columns, keyFields, file }: Pick<RowFile, 'columns' | 'keyFields'> & { readonly kind: RowKind; readonly file: string },
): void {
  if (fileFormat.format !== 'csv') return;
  const { header, headerLine, columns: all } = fileFormat.layout;
  const names = header.length === 0 ? all.map(({ name }) => name) : header;
  const count = (field: Field | undefined): number => (field === undefined ? 0 : positionsOf(names, field.name).length);
  const refuse = (wanted: string, hint: string): never => {
    throw usageError(`${file}: line ${headerLine} needs one column '${wanted}'; it has ${names.join(', ')}`, hint);
  };
  for (const field of keyFields) if (field.name !== '*' && count(field) !== 1) refuse(field.name, 'name it with --column id=HEADER');
  for (const [name, field] of columns) if (count(field) > 1) refuse(name, 'rename one of them');
  const { amounts } = COLUMNS[kind];
  if (amounts.length === 0 || amounts.some((name) => count(columns.get(name)) > 0)) return;
  refuse(amounts.join("' or '"), 'pass --column amount=HEADER for decimals such as 12.00, or --column units=HEADER for the smallest unit');
}

/** Throws at a row of an export that is only a report. No flag skips it. hledger prints the mark as a comment. */
async function* refusingReports(records: AsyncIterable<readonly ImportLine[]>, file: string): AsyncGenerator<readonly ImportLine[]> {
  const isMarked = ({ tags, comment }: Readonly<Record<string, unknown>>): boolean =>
    (typeof tags === 'string' ? tags.includes(`"${REPORT_MARKER}":`) : REPORT_MARKER in Object(tags)) ||
    String(comment).split('\n').includes(REPORT_MARKER);
  for await (const items of records) {
    const marked = items.find((item) => item.kind === 'record' && item.data.includes(REPORT_MARKER) && isMarked(Object(item.value)));
    if (marked !== undefined)
      throw usageError(
        `${file}: line ${marked.line}: this export has opening balances or only some accounts, so importing it could count money twice`,
        'export again without --opening-balances, --asset and --prefix, and import the oldest file first',
      );
    yield items;
  }
}

/** Removes the apostrophes with which an export prevents formulas. */
async function* unescaped(records: AsyncIterable<readonly ImportLine[]>): AsyncGenerator<readonly ImportLine[]> {
  const original = (_name: string, cell: unknown): unknown => (typeof cell === 'string' ? originalText(cell) : cell);
  for await (const items of records)
    yield items.map((item) =>
      item.kind === 'record' && item.data.includes("'") ? { ...item, value: JSON.parse(item.data, original) } : item,
    );
}
