// An account statement as an Excel workbook. Its cells have types, so a spreadsheet converts neither ids nor keys.

import type { AccountStatementLine } from '@ledgerline/client';
import { decimalsOf } from './amounts.ts';
import { type StatementColumn, statementColumns } from './statement-csv.ts';
import type { TimeZone } from './time-zone.ts';

export const XLSX_TYPE = 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet';

/** The significant digits that a spreadsheet keeps of a number. A longer amount is written as text. */
const EXACT_DIGITS = 15;
/** The most decimals that a spreadsheet displays. */
const DECIMALS_MAX = 30;
/** In characters. It fits a timestamp, and an exact number with its sign and point. */
const COLUMN_WIDTH = 24;
const TIME_COLUMNS = ['timestamp', 'effectiveAt'];
/** Spreadsheets disagree about earlier dates, or cannot show them, so these are written as text. */
const FIRST_DATE = '1900-03-01';
/** What the library leaves unescaped: characters that XML forbids, and text that resembles an escape (`_x0041_`). */
const UNESCAPED = /_(?=x[\da-f]{4})|[\ufffe\uffff]/gi;

type Cell = string | number | Date;

/**
 * Yields the bytes of the file, in constant memory, and nothing until the first line has been read. A sheet has at most
 * 1,048,576 rows, so a longer statement continues on further sheets.
 */
export async function* statementXlsx(
  lines: AsyncIterable<AccountStatementLine>,
  asset: string,
  timeZone?: TimeZone,
): AsyncGenerator<Uint8Array> {
  const { writeXlsxStream } = await import('hucre/xlsx');
  const columns = statementColumns(asset, timeZone);
  const source = lines[Symbol.asyncIterator]();
  const first = await source.next();
  // Node's `CompressionStream` queues thousands of chunks, so the rows themselves wait for the consumer.
  let consumed = Promise.resolve();
  let resume = (): void => {};
  async function* rows(): AsyncGenerator<Cell[]> {
    for (let line = first; !line.done; line = await source.next()) {
      await consumed;
      const { value } = line;
      yield columns.map((column) => cellOf(value, column));
    }
  }
  const layout = columns.map((column) => ({ header: column.name, width: COLUMN_WIDTH, numFmt: formatOf(column, asset) }));
  try {
    for await (const bytes of writeXlsxStream(rows(), { name: 'Statement', columns: layout, freezePane: { rows: 1 } })) {
      consumed = new Promise((resolve) => {
        resume = resolve;
      });
      try {
        yield bytes;
      } finally {
        resume();
      }
    }
  } finally {
    await source.return?.();
  }
}

function cellOf(line: AccountStatementLine, { name, isNumber, cell }: StatementColumn): Cell {
  const text = cell(line);
  // A spreadsheet has no time zones, so the cell holds the wall-clock time.
  if (TIME_COLUMNS.includes(name)) return text < FIRST_DATE ? text : new Date(text.replace(/[+-]\d\d:\d\d$/, 'Z'));
  if (!isNumber) return text.replace(UNESCAPED, (found) => `_x${found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}_`);
  const [whole = '', fraction = ''] = text.split('.');
  const significant = (whole + fraction).replace(/^-?0*|0*$/g, '');
  return significant.length <= EXACT_DIGITS && fraction.length <= DECIMALS_MAX ? Number(text) : text;
}

function formatOf({ name, isNumber }: StatementColumn, asset: string): string {
  if (TIME_COLUMNS.includes(name)) return 'yyyy-mm-dd hh:mm:ss.000';
  if (!isNumber) return '@';
  const decimals = name === 'offset' ? 0 : Math.min(decimalsOf(asset), DECIMALS_MAX);
  return decimals === 0 ? '0' : `0.${'0'.repeat(decimals)}`;
}
