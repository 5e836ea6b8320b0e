// Writes the trial balance or the balance sheet as a file, with a row for each account. All rows are read as of one
// offset. There are no rows of totals, so that the sum of a column counts each account once.
import { decimalsOf, decimalText } from '../../../rpc/formats/amounts.ts';
import { type Column, csvLines } from '../../../rpc/formats/statement-csv.ts';
import { type Cell, decimalFormat, EXACT_DIGITS, exactValue, TEXT_FORMAT, workbookBytes } from '../../../rpc/formats/workbook.ts';
import { withQuery } from '../api/http.ts';
import type { List, TreeItem } from '../api/ledger.ts';
import { readReport } from '../api/use-report.ts';

const BATCH_ROWS = 1_000;
/** Only the tree has the past debits and credits of accounts. With a delimiter that ids rarely have, it is flat. */
const RARE_DELIMITER = '\x7f';
const BOLD = { name: 'Calibri', size: 11, bold: true };

export interface BalanceReport {
  readonly title: 'Trial balance' | 'Balance sheet';
  /** The value date of a balance sheet, or when the trial balance was read, with the time zone. */
  readonly date: string;
  readonly isScoped: boolean;
  readonly selection: Readonly<{ partition: number; prefix: string; asOf: number; effectiveBefore: string | undefined }>;
}

type Row = { readonly id: string; readonly asset: string } & TreeItem['assets'][string];

const COLUMNS: readonly Column<Row>[] = [
  { name: 'id', cell: ({ id }) => id },
  { name: 'asset', cell: ({ asset }) => asset },
  ...(['debits', 'credits', 'balance'] as const).map(
    (name): Column<Row> => ({ name, isNumber: true, cell: (row) => decimalText(BigInt(row[name]), row.asset) }),
  ),
];

/** The length of an id bounds the recursion. */
async function* readRows(selection: BalanceReport['selection'], signal: AbortSignal): AsyncGenerator<Row> {
  let cursor: string | undefined;
  do {
    const path = withQuery('v1/account-tree', { ...selection, delimiters: RARE_DELIMITER, cursor, limit: BATCH_ROWS });
    const { items, next } = await readReport<List<TreeItem>>(path, signal);
    for (const { name, isGroup, assets } of items)
      if (isGroup) yield* readRows({ ...selection, prefix: name }, signal);
      else for (const [asset, sums] of Object.entries(assets)) yield { ...sums, id: name, asset };
    cursor = next ?? undefined;
  } while (cursor !== undefined);
}

/** A CSV file has no heading, so each row identifies the report. */
export function balanceCsv({ date, selection }: BalanceReport, signal: AbortSignal): AsyncIterable<string> {
  const report = Object.entries({ date, partition: selection.partition, offset: selection.asOf });
  return csvLines(readRows(selection, signal), [...COLUMNS, ...report.map(([name, value]) => ({ name, cell: () => String(value) }))]);
}

export function balanceXlsx({ title, date, isScoped, selection }: BalanceReport, signal: AbortSignal): AsyncIterable<Uint8Array> {
  const { partition, prefix, asOf, effectiveBefore } = selection;
  const heading: Cell[][] = [
    [{ value: `${title} of partition ${partition} at offset ${asOf}`, style: { font: BOLD } }],
    [{ value: `${effectiveBefore === undefined ? 'Read at' : 'Value dates up to the end of'} ${date}` }],
    [{ value: `${isScoped ? "Only the accounts in the caller's grant" : 'All accounts'}${prefix && ` with the prefix "${prefix}"`}` }],
    [{ value: `balance = credits - debits. Amounts with more than ${EXACT_DIGITS} digits are text, which SUM ignores.` }],
    [],
    COLUMNS.map(({ name, isNumber }) => ({ value: name, style: { font: BOLD, alignment: { horizontal: isNumber ? 'right' : 'left' } } })),
  ];
  return workbookBytes(readRows(selection, signal), {
    name: title,
    widths: [40, 12, 28, 28, 28],
    heading: () => heading,
    row: (row) =>
      COLUMNS.map(({ isNumber, cell }) =>
        isNumber
          ? { value: exactValue(cell(row)), style: { numFmt: `#,##${decimalFormat(decimalsOf(row.asset))}` } }
          : { value: cell(row), style: { numFmt: TEXT_FORMAT } },
      ),
  });
}
