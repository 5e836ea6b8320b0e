// The columns of an account statement, and the CSV form of reports: RFC 4180 with a byte-order mark, and text
// that cannot be evaluated as a formula.

import type { AccountStatementLine, TransactionRef } from '@ledgerline/client';
import { decimalText } from './amounts.ts';
import { maybeText } from './bytes-text.ts';
import { type TimeZone, timeText } from './time-zone.ts';
import { keyText } from './transaction-json.ts';

/** Without it, Excel decodes the file with the system code page instead of UTF-8. */
export const BYTE_ORDER_MARK = '\ufeff';

/**
 * A position at which a spreadsheet could start a formula. That includes the positions after a semicolon, a tab or a
 * line break: where the list separator is not a comma, the spreadsheet splits cells there, even inside quotes.
 */
const FORMULA_START = /(?<=^|[;\t\r\n])(?=[\s"\p{C}]*[=+\-@＝＋－＠])|^(?=[\t\r])/gu;
/** An apostrophe at such a position. Further apostrophes may follow it. */
const FORMULA_GUARD = /(?<=^|[;\t\r\n])'(?=['\s"\p{C}]*[=+\-@＝＋－＠])|^'(?='*[\t\r])/gu;
/** Most cells: empty, or starting with a letter or digit, and without a separator, a quote or trailing white space. */
const PLAIN_CELL = /^(?:\w(?:[^",;\t\r\n]*[^\s",;])?)?$/;

export interface Column<Row> {
  readonly name: string;
  readonly isNumber?: true;
  readonly cell: (row: Row) => string;
}

export type StatementColumn = Column<AccountStatementLine>;

export interface StatementLayout {
  readonly asset: string;
  readonly timeZone?: TimeZone | undefined;
  readonly withData?: boolean | undefined;
}

const DATA_COLUMN: StatementColumn = {
  name: 'data',
  cell: ({ data }) => (data === undefined ? '' : (maybeText(data) ?? `base64 ${Buffer.from(data).toString('base64')}`)),
};

export function statementColumns({ asset, timeZone, withData }: StatementLayout): readonly StatementColumn[] {
  return [
    { name: 'offset', isNumber: true, cell: ({ offset }) => String(offset) },
    { name: 'timestamp', cell: ({ timestamp }) => timeText(timestamp, timeZone) },
    { name: 'key', cell: ({ key }) => keyText(key) },
    { name: 'type', cell: ({ type }) => type },
    { name: 'counterparty', cell: ({ counterparty }) => counterparty },
    { name: 'amount', isNumber: true, cell: ({ amount }) => decimalText(amount, asset) },
    { name: 'balance', isNumber: true, cell: ({ balance }) => decimalText(balance, asset) },
    { name: 'asset', cell: () => asset },
    { name: 'cursor', cell: ({ cursor }) => cursor },
    { name: 'effectiveAt', cell: ({ effectiveAt }) => timeText(effectiveAt, timeZone) },
    { name: 'tags', cell: ({ tags = {} }) => (Object.keys(tags).length === 0 ? '' : JSON.stringify(tags)) },
    ...(['reverses', 'partlyReverses', 'reinstates'] as const).map(
      (name): StatementColumn => ({ name, cell: (line) => (line[name] ?? []).map(referenceText).join(', ') }),
    ),
    ...(withData ? [DATA_COLUMN] : []),
  ];
}

/** The key, or a substitute if it is hidden from a scoped caller. */
export function referenceText({ key, offset }: TransactionRef): string {
  return keyText(key ?? `offset ${offset}`);
}

/** Yields nothing until the first row has been read, so that a failure does not look like an empty file. */
export async function* csvLines<Row>(
  rows: AsyncIterable<Row> | Iterable<Row>,
  columns: readonly Column<Row>[],
  quote = textCell,
): AsyncGenerator<string> {
  let header = `${BYTE_ORDER_MARK}${columns.map(({ name }) => name).join(',')}\r\n`;
  for await (const row of rows) {
    yield `${header}${columns.map(({ cell, isNumber }) => (isNumber ? cell(row) : quote(cell(row)))).join(',')}\r\n`;
    header = '';
  }
  if (header !== '') yield header;
}

export function statementCsv(lines: AsyncIterable<AccountStatementLine>, layout: StatementLayout): AsyncGenerator<string> {
  return csvLines(lines, statementColumns(layout));
}

/** Escapes untrusted text as a CSV cell. Inserts an apostrophe before anything that could start a formula. */
export function textCell(text: string): string {
  if (PLAIN_CELL.test(text)) return text;
  const escaped = text.replace(FORMULA_START, "'");
  return /[",;\t\r\n]|^\s|\s$/.test(escaped) ? `"${escaped.replaceAll('"', '""')}"` : escaped;
}

/** Like `textCell`, but adds to an apostrophe that looks like an inserted one, so that `originalText` can undo it. */
export function reversibleCell(text: string): string {
  return PLAIN_CELL.test(text) ? text : textCell(text.replace(FORMULA_GUARD, "''"));
}

/** The text from which `reversibleCell` made a cell with this content. */
export function originalText(cell: string): string {
  return cell.replace(FORMULA_GUARD, '');
}
