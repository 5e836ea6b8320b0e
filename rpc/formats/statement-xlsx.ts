// The cells of an account statement in an Excel workbook.

import type { AccountStatementLine } from '@ledgerline/client';
import { decimalsOf } from './amounts.ts';
import { type StatementColumn, type StatementLayout, statementColumns } from './statement-csv.ts';
import { type Cell, decimalFormat, exactValue, TEXT_FORMAT, workbookBytes } from './workbook.ts';

/** In characters. It fits a timestamp, and an exact number with its sign and point. */
const COLUMN_WIDTH = 24;
const TIME_COLUMNS = ['timestamp', 'effectiveAt'];
/** Spreadsheets disagree about earlier dates, or cannot show them, so these are written as text. */
const FIRST_DATE = '1900-03-01';
/** Excel reports a workbook with a longer cell as damaged. */
const CELL_CHARACTERS_MAX = 32_767;
const CUT_MARK = ' [truncated]';

export function statementXlsx(lines: AsyncIterable<AccountStatementLine>, layout: StatementLayout): AsyncGenerator<Uint8Array> {
  const columns = statementColumns(layout).map((column) => ({ ...column, style: { numFmt: formatOf(column, layout.asset) } }));
  return workbookBytes(lines, {
    name: 'Statement',
    widths: columns.map(() => COLUMN_WIDTH),
    heading: () => [columns.map(({ name, style }) => ({ value: name, style }))],
    row: (line) => columns.map((column) => ({ value: cellValue(line, column), style: column.style })),
  });
}

function cellValue(line: AccountStatementLine, { name, isNumber, cell }: StatementColumn): Cell['value'] {
  const text = cell(line);
  // A spreadsheet has no time zones, so the cell holds the wall-clock time.
  if (TIME_COLUMNS.includes(name)) return text < FIRST_DATE ? text : new Date(text.replace(/[+-]\d\d:\d\d$/, 'Z'));
  return isNumber ? exactValue(text) : fittingText(text);
}

function fittingText(text: string): string {
  if (text.length <= CELL_CHARACTERS_MAX) return text;
  return text.slice(0, CELL_CHARACTERS_MAX - CUT_MARK.length).replace(/\p{Surrogate}$/u, '') + CUT_MARK;
}

function formatOf({ name, isNumber }: StatementColumn, asset: string): string {
  if (TIME_COLUMNS.includes(name)) return 'yyyy-mm-dd hh:mm:ss.000';
  return isNumber ? decimalFormat(name === 'offset' ? 0 : decimalsOf(asset)) : TEXT_FORMAT;
}
