// Parses an import file into records: NDJSON lines verbatim, objects extracted from other JSON, and CSV rows as objects
// keyed by column. Malformed input is yielded as bad lines.
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { withoutWhiteSpace } from '../../../rpc/formats/transaction-json.ts';
import { BrokenRowError } from './broken-row.ts';
import { type Column, type CsvLayout, isBlank } from './csv-layout.ts';
import { type CsvRow, csvRows } from './csv-reader.ts';
import { positionsOf } from './field-path.ts';
import { EVERY_ELEMENT, JsonLists, type JsonPart, partsOf } from './json-lists.ts';
import { type JsonText, JsonTexts } from './json-texts.ts';
import { hasDate, summaryOf } from './summary-rows.ts';
import { decoded, type TextEncoding } from './text-encoding.ts';

/** Maximum line length. No cluster accepts a larger transaction. */
const LINE_BYTES_MAX = 4 * 1024 * 1024;

/** The two halves of an amount that an unquoted comma has split: `12,500.00`, `1 234,50` or `0,00012345`. */
const SPLIT_HALVES = [/\d{1,3},(?:\d{3}\.)?\d+/, /\d+(?:[.'’\s]\d{3})*,\d{1,3}/];
/** A sign and a currency, as in `EUR -`, but not the start of an id such as `users:7`. */
const BEFORE_AMOUNT = /[^\p{L}\d,:]{0,3}\p{L}{0,4}[^\p{L}\d,:]{0,3}/u;
const SPLIT_AMOUNT = new RegExp(
  `(?:^|,)${BEFORE_AMOUNT.source}(?:${SPLIT_HALVES.map(({ source }) => source).join('|')})[^\\d,]{0,8}(?=,)`,
  'u',
);

interface CsvFormat {
  readonly format: 'csv';
  readonly encoding: TextEncoding;
  readonly layout: CsvLayout;
  /** For the detection of summary rows. Without it, every row is a record. */
  readonly keyFields: readonly string[] | undefined;
  /** The number of empty cells that every row has after the last column. */
  readonly padding: number;
}

export type FileFormat =
  | CsvFormat
  /** `records`: the path of the list that holds the records, unless they are at the top level. */
  | { readonly format: 'ndjson' | 'json'; readonly encoding: TextEncoding; readonly records?: string | undefined };

export interface ImportRecord {
  readonly kind: 'record';
  /** Starts at 1. */
  readonly line: number;
  /** How many records start before this one in the same line, as in minified JSON. Default: 0. */
  readonly nth?: number;
  readonly value: unknown;
  /** The data to commit. For JSON it is the original text, so that no digit of an amount changes. */
  readonly data: string;
  /** A CSV row as it is written, which shows its quotes. */
  readonly raw?: string;
  /** The cells of a CSV row that has empty ones after the last column, and their number. */
  readonly padded?: { readonly cells: readonly string[]; readonly padding: number };
}

export interface BadLine {
  readonly kind: 'bad';
  readonly line: number;
  readonly reason: string;
  /** Parsing cannot continue after this line, so `--skip-bad` cannot skip it. */
  readonly isLast?: true;
  /** A total or a balance. It does not stop the import. */
  readonly isSummary?: true;
}

export type ImportLine = ImportRecord | BadLine;

/** An incremental parser, which yields each record as soon as it is complete. */
interface RecordReader<Part> {
  push(part: Part, options: { readonly isEnd: boolean }): Iterable<ImportLine>;
}

/** Yields the records of a file in order, one batch per input chunk. Stops after an unrecoverable parse error. */
export async function* importRecords(chunks: AsyncIterable<Uint8Array>, fileFormat: FileFormat): AsyncGenerator<readonly ImportLine[]> {
  const texts = decoded(chunks, fileFormat.encoding);
  if (fileFormat.format === 'csv') {
    const { separator, headerLine } = fileFormat.layout;
    yield* recordsOf(csvRows(fromLine(texts, headerLine), { separator, line: Math.max(headerLine, 1) }), new CsvRecords(fileFormat), []);
  } else if (fileFormat.format === 'json' || fileFormat.records !== undefined)
    yield* recordsOf(texts, new JsonRecords(fileFormat.records), '');
  else yield* recordsOf(texts, new NdjsonRecords(), '');
}

/**
 * Some programs end every row with a separator. An unquoted separator in a value also adds a cell, so only the padding
 * that all rows share is accepted, and only if some row cannot owe it to a split amount.
 */
export async function paddingOf(chunks: AsyncIterable<Uint8Array>, format: Omit<CsvFormat, 'padding'>): Promise<number> {
  let fewest = Number.POSITIVE_INFINITY;
  let isProven = false;
  for await (const items of importRecords(chunks, { ...format, padding: Number.POSITIVE_INFINITY }))
    for (const item of items) {
      if (item.kind === 'bad') continue;
      if (item.padded === undefined) return 0;
      fewest = Math.min(fewest, item.padded.padding);
      isProven ||= format.layout.separator !== ',' || !SPLIT_AMOUNT.test(item.padded.cells.map(withoutCommas).join());
    }
  return isProven ? fewest : 0;
}

/** A cell with a comma was quoted, so it is not half of an amount. */
function withoutCommas(cell: string): string {
  return cell.includes(',') ? 'quoted' : cell;
}

async function* recordsOf<Part>(parts: AsyncIterable<Part>, reader: RecordReader<Part>, none: Part): AsyncGenerator<readonly ImportLine[]> {
  const lines: ImportLine[] = [];
  try {
    for await (const part of parts) {
      for (const item of reader.push(part, { isEnd: false })) lines.push(item);
      yield lines.splice(0);
    }
    for (const item of reader.push(none, { isEnd: true })) lines.push(item);
  } catch (error) {
    if (!(error instanceof BrokenRowError)) throw error;
    lines.push({ kind: 'bad', line: error.line, reason: error.message, isLast: true });
  }
  yield lines;
}

/** Parses NDJSON, one object per line. Skips empty lines, and does not buffer a line that is too long. */
class NdjsonRecords implements RecordReader<string> {
  #text = '';
  #bytes = 0;
  #line = 1;

  *push(text: string, { isEnd }: { readonly isEnd: boolean }): Generator<ImportLine> {
    let start = 0;
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', start)) {
      this.#add(text.slice(start, end));
      yield* this.#finishLine();
      start = end + 1;
    }
    this.#add(text.slice(start));
    if (isEnd) yield* this.#finishLine();
  }

  #add(part: string): void {
    this.#bytes += Buffer.byteLength(part);
    this.#text = this.#bytes > LINE_BYTES_MAX ? '' : this.#text + part;
  }

  #finishLine(): ImportLine[] {
    const line = this.#line++;
    const data = this.#text.trim();
    const isTooLong = this.#bytes > LINE_BYTES_MAX;
    this.#text = '';
    this.#bytes = 0;
    if (isTooLong) return [{ kind: 'bad', line, reason: `longer than ${LINE_BYTES_MAX} bytes` }];
    return data === '' ? [] : [jsonRecord(data, line)];
  }
}

function jsonRecord(data: string, line: number): ImportLine {
  try {
    const value: unknown = JSON.parse(data);
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return { kind: 'bad', line, reason: 'not a JSON object' };
    return { kind: 'record', line, value, data };
  } catch (cause) {
    return { kind: 'bad', line, reason: `not JSON: ${messageOf(cause)}` };
  }
}

/** Parses an array of objects, multi-line objects, or the elements of a nested array. Each is stored as one line. */
class JsonRecords implements RecordReader<string> {
  readonly #path: string | undefined;
  readonly #objects = new JsonTexts();
  readonly #lists = new JsonLists();
  #last = { line: 0, nth: 0 };

  constructor(path: string | undefined) {
    this.#path = path;
  }

  *push(text: string, end: { readonly isEnd: boolean }): Generator<ImportLine> {
    const objects = this.#path === undefined ? this.#objects.push(text, end) : elementsAt(this.#lists.push(text, end), this.#path);
    for (const { text: object, line } of objects) {
      this.#last = { line, nth: line === this.#last.line ? this.#last.nth + 1 : 0 };
      const record = jsonRecord(object, line);
      yield record.kind === 'bad' ? record : { ...record, ...this.#last, data: /[\r\n]/.test(object) ? withoutWhiteSpace(object) : object };
    }
  }
}

/** The elements of the list at `path`. A `*` in it stands for every element of an outer list. */
function* elementsAt(parts: Iterable<JsonPart>, path: string): Generator<JsonText> {
  const [outer = '', ...inner] = path.split(EVERY_ELEMENT);
  for (const part of parts) {
    if (part.kind === 'element') {
      if (part.path === outer) yield* inner.length === 0 ? [part] : elementsAt(partsOf(part), inner.join(EVERY_ELEMENT));
      continue;
    }
    const envelope = jsonRecord(part.text, part.line);
    if (envelope.kind === 'bad') throw new BrokenRowError(part.line, envelope.reason);
    const others = part.lists.length === 0 ? 'none' : part.lists.map((list) => `'${list}'`).join(', ');
    if (!part.lists.includes(outer)) throw new BrokenRowError(part.line, `the object has no list '${outer}'; it has ${others}`);
  }
}

/** Converts each row to an object of strings, in column order. */
class CsvRecords implements RecordReader<readonly CsvRow[]> {
  readonly #layout: CsvLayout;
  readonly #padding: number;
  readonly #names: ReadonlySet<string>;
  /** The number of title lines above the header. */
  readonly #titleLines: number;
  /** `undefined`: summary rows are not detected. */
  readonly #keyColumns: readonly Column[] | undefined;
  #columns: readonly Column[];
  /** The most recent rows, buffered because they may turn out to be the title lines above a repeated header. */
  #pending: CsvRow[] = [];
  /** The cells of the last dated payment under the current header. */
  #previous: readonly string[] = [];

  constructor({ layout, keyFields, padding }: CsvFormat) {
    this.#layout = layout;
    this.#padding = padding;
    const names = layout.header.length === 0 ? layout.columns.map(({ name }) => name) : layout.header;
    this.#keyColumns = keyFields?.flatMap((field) => layout.columns[field === '*' ? 0 : (positionsOf(names, field)[0] ?? -1)] ?? []);
    this.#names = new Set(layout.header.map((name) => name.trim()).filter((name) => name !== ''));
    this.#titleLines = Math.max(0, ...layout.titles.keys());
    this.#columns = layout.columns;
  }

  *push(rows: readonly CsvRow[], { isEnd }: { readonly isEnd: boolean }): Generator<ImportLine> {
    for (const row of rows) {
      if (isBlank(row)) continue;
      if (this.#isHeader(row)) {
        for (const before of withoutTitles(this.#pending, row.line, this.#layout)) yield this.#record(before);
        this.#columns = reorderedColumns(row, this.#layout);
        this.#pending = [];
        this.#previous = [];
        continue;
      }
      if (this.#titleLines === 0) {
        yield this.#record(row);
        continue;
      }
      this.#pending.push(row);
      yield* this.#release(row.line - this.#titleLines);
    }
    if (isEnd) yield* this.#release(Number.POSITIVE_INFINITY);
  }

  /** A payment never consists of column names, so such a row is the header of a second, concatenated export. */
  #isHeader({ cells }: CsvRow): boolean {
    let known = 0;
    for (const cell of cells) if (this.#names.has(cell.trim())) known++;
    return known * 2 > this.#names.size && known > 0;
  }

  #record(row: CsvRow): ImportLine {
    const keyPositions = this.#keyColumns?.map((column) => this.#columns.indexOf(column));
    const summary = keyPositions && summaryOf(row.cells, { keyPositions, previous: this.#previous });
    if (summary !== undefined) return { kind: 'bad', line: row.line, reason: `a summary row (${summary}), not a payment`, isSummary: true };
    const record = csvRecord(row, this.#columns, this.#padding);
    // An undated payment is a poor sample of what the columns contain.
    if (keyPositions !== undefined && record.kind === 'record' && hasDate(row.cells)) this.#previous = row.cells;
    return record;
  }

  *#release(line: number): Generator<ImportLine> {
    const count = this.#pending.findIndex((row) => row.line > line);
    for (const row of this.#pending.splice(0, count === -1 ? this.#pending.length : count)) yield this.#record(row);
  }
}

/** Drops the title lines above a repeated header. They are matched by first cell to those above the first header. */
function withoutTitles(rows: readonly CsvRow[], headerLine: number, { titles }: CsvLayout): readonly CsvRow[] {
  const isTitle = ({ cells, line }: CsvRow): boolean => titles.get(headerLine - line) === cells[0];
  const first = rows.findIndex(isTitle);
  if (first === -1) return rows;
  const firstNonTitle = rows.slice(first).find((row) => !isTitle(row));
  if (firstNonTitle === undefined) return rows.slice(0, first);
  throw new BrokenRowError(
    firstNonTitle.line,
    'a payment or a title of the next header: two files were concatenated, and must be imported separately',
  );
}

function csvRecord({ cells, line, raw }: CsvRow, columns: readonly Column[], paddingMax: number): ImportLine {
  const padding = cells.length - columns.length;
  if (padding < 0 || padding > paddingMax || (padding > 0 && !isBlank({ cells: cells.slice(columns.length) }))) {
    const fix = padding < 0 ? '' : ' (quote a value that contains the separator, or add the missing column to the header)';
    return { kind: 'bad', line, reason: `${cells.length} fields where the header has ${columns.length}${fix}` };
  }
  const value: Record<string, string> = {};
  for (const [at, { name, isNamed }] of columns.entries()) {
    const cell = cells[at] ?? '';
    // An earlier conversion has lost a character, which could make two different keys equal.
    if (cell.includes('\ufffd'))
      return { kind: 'bad', line, reason: 'a cell has U+FFFD, the mark of a lost character (export the file again)' };
    if (!isNamed && cell.trim() === '') continue;
    // A plain assignment to `__proto__` would change the object's prototype.
    if (name === '__proto__') Object.defineProperty(value, name, { value: cell, enumerable: true });
    else value[name] = cell;
  }
  return { kind: 'record', line, value, data: JSON.stringify(value), raw, ...(padding > 0 && { padded: { cells, padding } }) };
}

/** Maps the columns to their order in a repeated header. */
function reorderedColumns({ cells, line }: CsvRow, { header, columns }: CsvLayout): readonly Column[] {
  const free = new Map(header.map((name, at) => [at, name.trim()]));
  const found = cells.map((cell, position): Column | undefined => {
    const [index] = [...free].find(([, name]) => name === cell.trim()) ?? [];
    if (index === undefined) return cell.trim() === '' ? { name: `column ${position + 1}`, isNamed: false } : undefined;
    free.delete(index);
    return columns[index];
  });
  const all = found.filter((column) => column !== undefined);
  if (all.length === cells.length && [...free.values()].every((name) => name === '')) return all;
  throw new BrokenRowError(line, 'another header, with other columns: two files were concatenated, and must be imported separately');
}

/** Skips the text before line `first`. */
async function* fromLine(texts: AsyncIterable<string>, first: number): AsyncGenerator<string> {
  let line = 1;
  for await (const text of texts) {
    let at = 0;
    for (const match of line < first ? text.matchAll(/\r\n|\n|\r/g) : []) {
      at = match.index + match[0].length;
      line++;
      if (line === first) break;
    }
    if (line >= first) yield text.slice(at);
  }
}
