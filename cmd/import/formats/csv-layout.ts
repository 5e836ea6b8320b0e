// Detects the layout of a CSV file: its header line, separator and column names. Exports often start with titles,
// balances and blank rows. The header is the first line that contains the key columns as whole cells, and that line
// also determines the separator.

import { type CommandError, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { BrokenRowError, type CsvRow, CsvRows } from './csv-rows.ts';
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
  /** True if the text is the whole file. */
  readonly isWhole: boolean;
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

interface Candidate extends CsvRow {
  readonly separator: string;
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
  const candidates = requested
    .slice(0, LINES_BEFORE_HEADER_MAX)
    .flatMap(({ line, at }) => separators.flatMap((separator) => rowAt(text, { line, at, separator, isWhole: options.isWhole })));
  if (options.headerLine === 0) return withoutHeader(candidates, options);
  for (const form of NAME_FORMS) {
    const matching = candidates.filter(({ cells }) =>
      options.keyFields.every((name) => name === '*' || positionsOf(cells, name, [form]).length > 0),
    );
    const best = widest(matching.filter(({ line }) => line === matching[0]?.line));
    if (best !== undefined) return layoutOf(best, candidates, options);
  }
  throw noHeader(widest(candidates), options);
}

/** The start position of each non-blank line. */
function linesOf(text: string): { readonly line: number; readonly at: number }[] {
  const found: { line: number; at: number }[] = [];
  let line = 1;
  for (const match of text.matchAll(/([^\r\n]*)(?:\r\n|\n|\r|$)/g)) {
    if (match[1]?.trim() !== '') found.push({ line, at: match.index });
    if (found.length > LINES_BEFORE_HEADER_MAX) break;
    line++;
  }
  return found;
}

function rowAt(
  text: string,
  { line, at, separator, isWhole }: { readonly line: number; readonly at: number; readonly separator: string; readonly isWhole: boolean },
): Candidate[] {
  try {
    for (const row of new CsvRows(separator, line).push(text.slice(at), { isEnd: isWhole }))
      return isBlank(row) ? [] : [{ ...row, separator }];
  } catch (error) {
    if (!(error instanceof BrokenRowError)) throw error;
  }
  return [];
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
  if (cells.some((cell) => cell.includes('\ufffd')))
    throw usageError(`${options.file}: line ${line}, the header, is in another encoding`, 'name the encoding with --encoding');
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

function withoutHeader(candidates: readonly Candidate[], options: LayoutOptions): CsvLayout {
  const first = widest(candidates.filter(({ line }) => line === candidates[0]?.line));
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

function noHeader(guess: Candidate | undefined, { file, keyFields }: LayoutOptions): CommandError {
  const missing = keyFields.filter((name) => positionsOf(guess?.cells ?? [], name).length === 0);
  const names = (missing.length > 0 ? missing : keyFields).map((name) => `'${name}'`).join(', ');
  if (guess === undefined) return usageError(`${file}: no line has the column ${names}`, 'name the line of the header with --header-line');
  const some = guess.cells.filter((cell) => cell.trim() !== '').slice(0, 3);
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
