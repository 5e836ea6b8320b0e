// Detects the layout of a CSV file: its header line, separator and column names. Exports often start with titles,
// balances and blank rows. The header is the first line that contains the key columns as whole cells, and that line
// also determines the separator.

import { type CommandError, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { BrokenRowError } from './broken-row.ts';
import { type CsvRow, type CsvStart, firstRow } from './csv-reader.ts';
import { NAME_FORMS, positionsOf } from './field-path.ts';

export interface Column {
  readonly name: string;
  /** An unnamed column is included only in rows where it has a value. */
  readonly isNamed: boolean;
}

export interface CsvLayout {
  readonly separator: string;
  /** The line number of the header, or 0 if there is none. */
  readonly headerLine: number;
  /** The raw header cells, used to recognize a repeated header in concatenated files. */
  readonly header: readonly string[];
  readonly columns: readonly Column[];
  /** The first cell of each title line above the header, keyed by its distance from the header. */
  readonly titles: ReadonlyMap<number, string>;
}

export interface LayoutOptions {
  /** For messages. */
  readonly file: string;
  readonly keyFields: readonly string[];
  /** Other required columns. */
  readonly otherFields: readonly string[];
  /** The next step if one of `otherFields` is missing or ambiguous. */
  readonly columnHint?: string | undefined;
  /** The separator and header line that the user specified, if any. */
  readonly separator: string | undefined;
  readonly headerLine: number | undefined;
}

/**
 * The candidate separators. If two match the same header line, the one that yields more cells wins, or else the first.
 */
const SEPARATORS = [',', ';', '\t', '|'] as const;
/** Known exports have at most 30 lines before the header. */
const LINES_BEFORE_HEADER_MAX = 200;
/** Maximum number of columns to list in a message. */
const LISTED_COLUMNS_MAX = 12;
/** A suggested key includes the amount, which is found by its name, or else by its first value. */
const AMOUNT_NAME = /\b(?:amount|units|debit|credit|betrag|montant|importe?|bedrag)\b/i;
const AMOUNT = /^\D{0,4}\d+(?:[.,' ]\d{3})*[.,]\d\d\D{0,4}$/;

interface Candidate extends CsvRow {
  readonly separator: string;
}

/** A line that cannot be parsed with one of the separators. */
interface BrokenLine extends CsvStart {
  readonly text: string;
  readonly reason: string;
}

/**
 * Detects the layout from the start of a file. On failure, throws a usage error that lists the columns and suggests a
 * flag.
 */
export function findLayout(text: string, options: LayoutOptions): CsvLayout {
  // A `sep=;` line declares the separator for spreadsheets.
  const declared = /^\ufeff?"?sep=([^\r\n"])"?(?:[\r\n]|$)/i.exec(text);
  const separators = options.separator !== undefined ? [options.separator] : declared?.[1] !== undefined ? [declared[1]] : SEPARATORS;
  const lines = declared === null ? linesOf(text) : linesOf(text).slice(1);
  const requested = options.headerLine === 0 ? lines : lines.filter(({ line }) => (options.headerLine ?? line) === line);
  const bytes = Buffer.from(text);
  const attempts = requested
    .slice(0, LINES_BEFORE_HEADER_MAX)
    .flatMap(({ line, at }) => separators.flatMap((separator) => rowAt(bytes.subarray(at), { line, separator })));
  const candidates = attempts.filter((attempt) => 'cells' in attempt);
  const checkStart = (first: Candidate | undefined): void => checkNoneSkipped(attempts, first, options);
  if (options.headerLine === 0) {
    const first = widest(candidates.filter(({ line }) => line === candidates[0]?.line));
    checkStart(first);
    return withoutHeader(first, options);
  }
  for (const form of NAME_FORMS) {
    const matching = candidates.filter(({ cells }) =>
      options.keyFields.every((name) => name === '*' || positionsOf(cells, name, [form]).length > 0),
    );
    const best = widest(matching.filter(({ line }) => line === matching[0]?.line));
    if (best === undefined) continue;
    checkStart(best);
    return layoutOf(best, candidates, options);
  }
  checkStart(undefined);
  throw noHeader(candidates, options);
}

/** The start of each non-blank line, in bytes of UTF-8. */
function linesOf(text: string): { readonly line: number; readonly at: number }[] {
  const found: { line: number; at: number }[] = [];
  let line = 1;
  let at = 0;
  for (const match of text.matchAll(/([^\r\n]*)(?:\r\n|\n|\r|$)/g)) {
    if (match[1]?.trim() !== '') found.push({ line, at });
    if (found.length > LINES_BEFORE_HEADER_MAX) break;
    line++;
    at += Buffer.byteLength(match[0]);
  }
  return found;
}

function rowAt(bytes: Buffer, start: CsvStart): (Candidate | BrokenLine)[] {
  try {
    const row = firstRow(bytes, start);
    return row === undefined || isBlank(row) ? [] : [{ ...row, separator: start.separator }];
  } catch (error) {
    if (!(error instanceof BrokenRowError)) throw error;
    const end = bytes.findIndex((byte) => byte === 0x0a || byte === 0x0d);
    return [{ ...start, text: bytes.toString('utf8', 0, end === -1 ? undefined : end), reason: error.message }];
  }
}

/** Throws if a line that cannot be parsed may be the header. A later header or another separator would change keys. */
function checkNoneSkipped(attempts: readonly (Candidate | BrokenLine)[], first: Candidate | undefined, options: LayoutOptions): void {
  const names = options.headerLine === 0 ? [] : options.keyFields.filter((name) => name !== '*').map((name) => name.trim().toLowerCase());
  const isSplit = (line: number): boolean => attempts.some((row) => row.line === line && 'cells' in row && row.cells.length > 1);
  const hasName = (text: string): boolean => names.length === 0 || names.some((name) => text.toLowerCase().includes(name));
  for (const { line, text, reason, separator } of attempts.filter((attempt) => 'reason' in attempt)) {
    const cells = text.replaceAll('"', '').split(separator);
    // Another separator may split a header too, at a character inside one of its cells.
    const isHeader = line !== first?.line && names.length > 0 && names.every((name) => positionsOf(cells, name).length > 0);
    if (line > (first?.line ?? line) || (!isHeader && (isSplit(line) || !hasName(text)))) continue;
    throw usageError(`${options.file}: line ${line}: ${reason}`, 'correct the line, or name the header with --header-line and --delimiter');
  }
}

export function isBlank({ cells }: Pick<CsvRow, 'cells'>): boolean {
  return cells.every((cell) => cell.trim() === '');
}

function widest(candidates: readonly Candidate[]): Candidate | undefined {
  let best: Candidate | undefined;
  const width = ({ cells }: Candidate): number => cells.filter((cell) => cell.trim() !== '').length;
  for (const candidate of candidates) if (best === undefined || width(candidate) > width(best)) best = candidate;
  return best;
}

function layoutOf({ cells, line, separator }: Candidate, candidates: readonly Candidate[], options: LayoutOptions): CsvLayout {
  const fields = [...options.keyFields, ...options.otherFields];
  for (const name of fields) checkField(cells, name, { ...options, line });
  // In a plain comma-separated file, column names are not trimmed. Versions before 0.1.0 did not trim them, and
  // re-importing a file must produce the same data.
  const isPlain =
    line === candidates[0]?.line &&
    separator === ',' &&
    !cells.includes('') &&
    new Set(cells).size === cells.length &&
    fields.every((name) => name === '*' || cells.includes(name));
  const columns = isPlain ? cells.map((name) => ({ name, isNamed: true })) : columnsOf(cells);
  const above = candidates.filter((row) => row.separator === separator && row.line < line);
  const titles = new Map(above.map((row) => [line - row.line, row.cells[0] ?? '']));
  return { separator, headerLine: line, header: cells, columns, titles };
}

function checkField(cells: readonly string[], name: string, options: LayoutOptions & { readonly line: number }): void {
  const { file, line } = options;
  const hint = options.otherFields.includes(name) ? options.columnHint : undefined;
  const found = name === '*' ? [0] : positionsOf(cells, name);
  if (found.length === 1) return;
  const names = found.map((at) => `'${cells[at]}'`).join(' and ');
  if (found.length > 1)
    throw usageError(`${file}: '${name}' may mean ${names} in line ${line}`, hint ?? 'spell the name exactly as in the header');
  throw usageError(`${file}: line ${line} has no column '${name}'; it has ${listed(cells)}`, hint ?? 'name one of these columns');
}

/** Trims the names, numbers duplicates, and names an unnamed column by its position. */
function columnsOf(cells: readonly string[]): Column[] {
  const taken = new Set<string>();
  return cells.map((cell, at) => {
    const isNamed = cell.trim() !== '';
    const first = isNamed ? cell.trim() : `column ${at + 1}`;
    let name = first;
    for (let count = 2; taken.has(name); count++) name = `${first} ${count}`;
    taken.add(name);
    return { name, isNamed };
  });
}

function withoutHeader(first: Candidate | undefined, options: LayoutOptions): CsvLayout {
  const cells = (first?.cells ?? []).map((_, at) => `column ${at + 1}`);
  for (const name of [...options.keyFields, ...options.otherFields]) checkField(cells, name, { ...options, line: first?.line ?? 1 });
  return {
    separator: first?.separator ?? ',',
    headerLine: 0,
    header: [],
    columns: cells.map((name) => ({ name, isNamed: true })),
    titles: new Map(),
  };
}

function noHeader(candidates: readonly Candidate[], { file, keyFields }: LayoutOptions): CommandError {
  if (candidates.some(({ cells }) => /^ID +ASSET +BALANCE /.test(cells[0] ?? '')))
    return usageError(`${file}: this is a table for reading, not CSV`, 'write the file with `ledgerline accounts list -o csv`');
  const guess = widest(candidates);
  const missing = keyFields.filter((name) => positionsOf(guess?.cells ?? [], name).length === 0);
  const names = (missing.length > 0 ? missing : keyFields).map((name) => `'${name}'`).join(', ');
  if (guess === undefined) return usageError(`${file}: no line has the column ${names}`, 'name the line of the header with --header-line');
  const sample = candidates.find(({ line, separator }) => line > guess.line && separator === guess.separator)?.cells ?? [];
  const amounts = guess.cells.filter((cell) => AMOUNT_NAME.test(cell));
  if (amounts.length === 0) amounts.push(...guess.cells.filter((_, at) => AMOUNT.test(sample[at] ?? '')).slice(0, 1));
  const some = guess.cells.filter((cell) => cell.trim() !== '').filter((cell, at) => at < 3 || amounts.includes(cell));
  const flags = shellLine(some.flatMap((cell) => ['--key-field', cell.trim()]));
  return usageError(
    `${file}: no line has the column ${names}; line ${guess.line} has ${listed(guess.cells)}`,
    `name the columns that together identify each payment, e.g. ${flags}`,
  );
}

function listed(cells: readonly string[]): string {
  const names = cells.map((cell) => cell.trim()).filter((cell) => cell !== '');
  return `${names.slice(0, LISTED_COLUMNS_MAX).join(', ')}${names.length > LISTED_COLUMNS_MAX ? ' …' : ''}`;
}
