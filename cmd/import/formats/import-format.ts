// Determines a file's format, separator and header before anything is sent. Explicit flags take precedence,
// and the rest is detected. If something is ambiguous, the import fails with a message that names the flag to use.

import { isJson } from '../../../rpc/formats/transaction-json.ts';
import { usageError } from '../../shared/exit.ts';
import { findLayout } from './csv-layout.ts';
import { type FileFormat, paddingOf } from './import-records.ts';
import { findRecordsPath, TOP_LEVEL } from './records-path.ts';
import { type Bytes, checkEncoding, decoded, encodingNamed, type TextEncoding, UTF_8 } from './text-encoding.ts';

export const IMPORT_FORMATS = ['ndjson', 'json', 'csv'] as const;
export type ImportFormat = (typeof IMPORT_FORMATS)[number];

/** The format options that the user specified. */
export interface FormatOptions {
  readonly format: ImportFormat | undefined;
  readonly encoding: TextEncoding | undefined;
  readonly delimiter: string | undefined;
  readonly headerLine: number | undefined;
  readonly records: string | undefined;
  readonly keepSummaries: boolean;
  readonly keyFields: readonly string[];
  readonly otherFields: readonly string[];
  /** The next step if a CSV file lacks one of `otherFields`. Default: to correct the flag that names it. */
  readonly columnHint?: string | undefined;
}

/** The number of leading characters from which the separator and header are detected. */
const HEAD_CHARACTERS = 1024 * 1024;

const DELIMITERS: Readonly<Record<string, string>> = {
  comma: ',',
  semicolon: ';',
  tab: '\t',
  '\\t': '\t',
  pipe: '|',
  bar: '|',
  space: ' ',
};

/** Parses `--delimiter`: a character, or its name. */
export function parseDelimiter(text: string): string {
  const delimiter = DELIMITERS[text.toLowerCase().replace(/(?<=.{3})s$/, '')] ?? text;
  if ([...delimiter].length === 1 && delimiter.length === 1 && !/["\r\n]/.test(delimiter)) return delimiter;
  throw usageError(
    `--delimiter '${text}' is not a separator`,
    "give one character, or comma, semicolon, tab or pipe, e.g. --delimiter ';'",
  );
}

/** Parses `--encoding`. */
export function parseEncoding(text: string): TextEncoding {
  const encoding = encodingNamed(text);
  if (encoding !== undefined) return encoding;
  throw usageError(
    `--encoding '${text}' is not recognized`,
    'use e.g. utf-8, utf-16le, windows-1252, windows-1250, iso-8859-15, macintosh or cp850',
  );
}

/** Determines how to read the file. Makes several passes over it. */
export async function detectFormat(file: Bytes, options: FormatOptions): Promise<FileFormat> {
  const encoding = options.encoding ?? UTF_8;
  await checkEncoding(file, encoding);
  const text = await headOf(decoded(file.read(), encoding));
  const format = options.format ?? formatOf(text, file.name);
  const { keyFields, otherFields, columnHint, delimiter: separator, headerLine } = options;
  if (format !== 'csv') {
    const isDeclaredNdjson = options.format === 'ndjson' || /\.(?:ndjson|jsonl)(?:\.gz)?$/i.test(file.name);
    const records =
      options.records ??
      (await findRecordsPath(decoded(file.read(), encoding), { file: file.name, keyFields, otherFields, isDeclaredNdjson }));
    return { encoding, format, records: records === TOP_LEVEL ? undefined : records };
  }
  if (options.records !== undefined) throw usageError(`${file.name}: --records selects a list in JSON, and this is CSV`, 'omit the flag');
  const layout = findLayout(text, { file: file.name, keyFields, otherFields, columnHint, separator, headerLine });
  const csv = { encoding, format, layout, keyFields };
  return { ...csv, keyFields: options.keepSummaries ? undefined : keyFields, padding: await paddingOf(file.read(), csv) };
}

async function headOf(texts: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const part of texts) {
    text += part;
    if (text.length >= HEAD_CHARACTERS) break;
  }
  return text;
}

/** Detects the format from the start of the file. If that is ambiguous, the file extension decides. */
export function formatOf(head: string, name: string): ImportFormat {
  const beginsAsJson = /^[\s\ufeff]*(?:\{\s*(?:"[^"]|\})|\[\s*[{\]])/.test(head);
  const isNamedCsv = /\.(?:csv|tsv|tab)(?:\.gz)?$/i.test(name);
  const isNamedJson = /\.(?:ndjson|jsonl|json)(?:\.gz)?$/i.test(name);
  const isJson = beginsAsJson || isNamedJson || head.trim() === '' || (!isNamedCsv && /^\s*\{\s*"[^"]/m.test(head));
  if (!isJson) return 'csv';
  return isNdjson(head) ? 'ndjson' : 'json';
}

/** True for NDJSON: the first line is a complete object, or it is malformed and a later line starts another object. */
function isNdjson(head: string): boolean {
  const lines = head.matchAll(/[^\n]*\S[^\n]*/g);
  const first = lines.next().value?.[0].trim() ?? '';
  const isFollowed = lines.next().value?.[0].trimStart().startsWith('{');
  if (first.startsWith('[')) return isJson(first) && /^[^\S\n]*\{/m.test(head);
  return isJson(first) || !first.startsWith('{') || (isFollowed ?? !first.includes('\r'));
}

/** Describes the detected format, for example `CSV, semicolons, Windows-1252, header in line 4`. */
export function formatDescription(fileFormat: FileFormat): string {
  const encoding = fileFormat.encoding.label;
  if (fileFormat.format !== 'csv' && fileFormat.records !== undefined) return `JSON, ${encoding}, records in '${fileFormat.records}'`;
  if (fileFormat.format !== 'csv') return `${fileFormat.format.toUpperCase()}, ${encoding}`;
  const { separator, headerLine } = fileFormat.layout;
  const name = { ',': 'commas', ';': 'semicolons', '\t': 'tabs', '|': 'pipes', ' ': 'blanks' }[separator] ?? `'${separator}' between cells`;
  return `CSV, ${name}, ${encoding}, ${headerLine === 0 ? 'no header' : `header in line ${headerLine}`}`;
}
