// The columns of an account statement, and its CSV form for spreadsheets: RFC 4180 with a byte-order mark, and text
// that cannot be evaluated as a formula.
import type { AccountStatementLine } from '@ledgerline/client';
import { decimalText } from './amounts.ts';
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

export interface StatementColumn {
  readonly name: string;
  readonly isNumber?: true;
  readonly cell: (line: AccountStatementLine) => string;
}

export function statementColumns(asset: string): readonly StatementColumn[] {
  return [
    { name: 'offset', isNumber: true, cell: ({ offset }) => String(offset) },
    { name: 'timestamp', cell: ({ timestamp }) => new Date(timestamp).toISOString() },
    { name: 'key', cell: ({ key }) => keyText(key) },
    { name: 'type', cell: ({ type }) => type },
    { name: 'counterparty', cell: ({ counterparty }) => counterparty },
    { name: 'amount', isNumber: true, cell: ({ amount }) => decimalText(amount, asset) },
    { name: 'balance', isNumber: true, cell: ({ balance }) => decimalText(balance, asset) },
    { name: 'asset', cell: () => asset },
    { name: 'cursor', cell: ({ cursor }) => cursor },
    { name: 'effectiveAt', cell: ({ effectiveAt }) => new Date(effectiveAt).toISOString() },
    { name: 'tags', cell: ({ tags = {} }) => (Object.keys(tags).length === 0 ? '' : JSON.stringify(tags)) },
    { name: 'reverses', cell: ({ reverses }) => reverses.map(({ key, offset }) => keyText(key ?? `offset ${offset}`)).join(', ') },
  ];
}

function csvHeader(columns: readonly StatementColumn[]): string {
  return `${BYTE_ORDER_MARK}${columns.map(({ name }) => name).join(',')}\r\n`;
}

function csvRow(line: AccountStatementLine, columns: readonly StatementColumn[], quote: typeof textCell): string {
  return `${columns.map(({ cell, isNumber }) => (isNumber ? cell(line) : quote(cell(line)))).join(',')}\r\n`;
}

/** Yields nothing until the first line has been read, so that a failure does not look like an empty statement. */
export async function* statementCsv(lines: AsyncIterable<AccountStatementLine>, asset: string, quote = textCell): AsyncGenerator<string> {
  const columns = statementColumns(asset);
  let header = csvHeader(columns);
  for await (const line of lines) {
    yield header + csvRow(line, columns, quote);
    header = '';
  }
  if (header !== '') yield header;
}

/** Escapes untrusted text as a CSV cell. Inserts an apostrophe before anything that could start a formula. */
export function textCell(text: string): string {
  const escaped = text.replace(FORMULA_START, "'");
  return /[",;\t\r\n]|^\s|\s$/.test(escaped) ? `"${escaped.replaceAll('"', '""')}"` : escaped;
}

/** Like `textCell`, but adds to an apostrophe that looks like an inserted one, so that `originalText` can undo it. */
export function reversibleCell(text: string): string {
  return textCell(text.replace(FORMULA_GUARD, "''"));
}

/** The text from which `reversibleCell` made a cell with this content. */
export function originalText(cell: string): string {
  return cell.replace(FORMULA_GUARD, '');
}
