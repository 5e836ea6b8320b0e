// Reads the rows of a CSV file with csv-parse, given the separator. Cells become keys, so a cell with loose quotes
// always has the same text, or its file is refused.
import { type Options, Parser } from 'csv-parse';
import { parse } from 'csv-parse/sync';
import { BrokenRowError } from './broken-row.ts';
import { lineEnds } from './text-encoding.ts';

/** Maximum row length. No cluster accepts a larger transaction. */
const ROW_BYTES_MAX = 4 * 1024 * 1024;
/** The start of a cell whose quotes the library may have kept as text. */
const KEPT_QUOTE = /^\ufeff?(?:=|[ \t]*)"/;
/** A cell in quotes, with blanks around it, and with doubled or stray quotes inside. */
const QUOTED = /^[ \t]*"((?:[^"]|""|"(?!"))*)"[ \t]*$/;
/** Exports write `="0012"` so that a spreadsheet keeps the zeros. */
const FORMULA = /^="([^"]*)"$/;
const UNBALANCED = 'a cell has unbalanced quotes (enclose it in quotes without blanks around them, and double each quote inside it)';
/** If blanks separate the cells, further blanks beside a quote may be padding or empty cells. */
const PADDED_QUOTE = /(?:^\ufeff?|[ \t])[ \t]"|"[ \t](?:[ \t\r\n]|$)/;

export interface CsvRow {
  readonly cells: readonly string[];
  /** The line on which the row starts. A quoted cell may span several lines. */
  readonly line: number;
  /** The row as it is written. */
  readonly raw: string;
}

export interface CsvStart {
  readonly separator: string;
  /** The number of the first line. */
  readonly line: number;
}

/** A record of the option `raw`. */
interface RawRow {
  readonly record: string[];
  readonly raw: string;
}

function optionsFor(separator: string): Options {
  const relaxed = { relax_quotes: true, relax_column_count: true };
  return { ...relaxed, delimiter: separator, record_delimiter: ['\r\n', '\n', '\r'], max_record_size: ROW_BYTES_MAX };
}

/** Yields the rows that each text completes. Throws a `BrokenRowError` after yielding the rows before the error. */
export async function* csvRows(texts: AsyncIterable<string>, { separator, line: first }: CsvStart): AsyncGenerator<readonly CsvRow[]> {
  const records: RawRow[] = [];
  let line = first;
  const parser = new Parser({ ...optionsFor(separator), raw: true }).on('error', () => {});
  // A stream would discard its buffered records at an error, and `on_record` builds statistics for each record.
  parser.push = (record: RawRow | null) => record === null || records.push(record) > 0;
  async function* parsed(feed: (done: (error?: Error | null) => void) => void): AsyncGenerator<readonly CsvRow[]> {
    let error: unknown = await new Promise(feed);
    const rows: CsvRow[] = [];
    try {
      for (const record of records.splice(0)) {
        rows.push(rowOf(record, { separator, line }));
        line += lineEnds(record.raw);
      }
    } catch (cause) {
      error = cause;
    }
    yield rows;
    if (error) throw brokenRow(error, line);
  }
  for await (const text of texts) yield* parsed((done) => parser.write(text, done));
  yield* parsed((done) => parser.end(done));
}

/** Returns the first row of the UTF-8 bytes. Throws a `BrokenRowError`. */
export function firstRow(bytes: Buffer, start: CsvStart): CsvRow | undefined {
  try {
    const [first] = parse(bytes, { ...optionsFor(start.separator), raw: true, to: 1 }) as unknown as RawRow[];
    return first && rowOf(first, start);
  } catch (error) {
    throw brokenRow(error, start.line);
  }
}

function brokenRow(error: unknown, line: number): unknown {
  if (!(error instanceof Error) || !('code' in error)) return error;
  if (error.code === 'CSV_QUOTE_NOT_CLOSED') return new BrokenRowError(line, 'a quoted cell has no closing quote');
  return error.code === 'CSV_MAX_RECORD_SIZE' ? new BrokenRowError(line, `a row of more than ${ROW_BYTES_MAX} bytes`) : error;
}

function rowOf({ record, raw }: RawRow, { separator, line }: CsvStart): CsvRow {
  // In concatenated files, the second file's byte-order mark appears at the start of a row.
  const isLoose = raw.startsWith('\ufeff') || (raw.includes('"') && record.some((cell) => KEPT_QUOTE.test(cell)));
  // `raw` has only the first byte of each separator.
  if (separator === ' ' ? PADDED_QUOTE.test(raw) : isLoose && Buffer.byteLength(separator) > 1) throw new BrokenRowError(line, UNBALANCED);
  return { cells: isLoose ? looseCells(raw.replace(/^\ufeff/, ''), { separator, line }) : record, line, raw };
}

/**
 * The library accepts blanks before a quote only if it trims every cell, and keeps the outer quotes of a cell that has
 * a stray one. So it only locates the cells of such a row, and their text comes from the source.
 */
function looseCells(row: string, { separator, line }: CsvStart): string[] {
  const bytes = Buffer.from(row.replace(/[\r\n]$/, ''));
  let start = 0;
  const cast: Options['cast'] = (_, { bytes: end, quoting }) => {
    const source = bytes.toString('utf8', start, end);
    start = end + 1;
    if (!quoting) return FORMULA.exec(source)?.[1] ?? source;
    const inner = QUOTED.exec(source)?.[1];
    // A stray quote may have closed a cell that has swallowed further rows.
    if (inner === undefined || (lineEnds(inner) > 0 && inner.replaceAll('""', '').includes('"')))
      throw new BrokenRowError(line, UNBALANCED);
    return inner.replaceAll('""', '"');
  };
  try {
    const [cells = [bytes.toString()], next] = parse(bytes, { ...optionsFor(separator), ltrim: true, cast });
    if (next === undefined) return cells;
  } catch (error) {
    if (!(brokenRow(error, line) instanceof BrokenRowError)) throw error;
  }
  throw new BrokenRowError(line, UNBALANCED);
}
