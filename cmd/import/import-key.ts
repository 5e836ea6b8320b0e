// The key of an imported record. A single key field is the key itself. Several fields, or a repeated row, give a
// digest. So the same row gets the same key in every file.
import { hash } from 'node:crypto';
import { type Field, fieldValues } from './field-path.ts';
import type { ImportRecord } from './import-records.ts';

/** White space, and the invisible characters that come with text copied from web pages. */
const PADDING = /[\s\u200b\u200e\u200f\u2060]/;
/** `1.23457E+19`: a spreadsheet saves a long id like this. */
const SHORTENED = /^[+-]?\d(?:[.,]\d+)?E\+\d{2,}$/i;

/** A spreadsheet has cut the end of this id, so it may belong to another payment. */
export class ShortenedIdError extends RangeError {
  override readonly name = 'ShortenedIdError';
  readonly id: string;

  constructor(id: string) {
    super(`the spreadsheet shortened the ids: ${id}`);
    this.id = id;
  }
}

/** The strings that the key is made of, without padding. Throws a `RangeError` that explains why the line is bad. */
export function keyParts(record: ImportRecord, fields: readonly Field[]): string[] {
  const parts = untrimmedKeyParts(record, fields).map(trimmed);
  const shortened = parts.find((part) => SHORTENED.test(part));
  if (shortened !== undefined) throw new ShortenedIdError(shortened);
  return parts;
}

/** The key fields as written. Throws a `RangeError`. */
export function untrimmedKeyParts(record: ImportRecord, fields: readonly Field[]): string[] {
  return fields.map((field) => {
    const { name } = field;
    const values = fieldValues(record.value, field);
    if (values.length !== 1) throw new RangeError(`${values.length === 0 ? 'no' : 'more than one'} field '${name}' to take the key from`);
    return fieldText(values[0], { record, field, position: 0, what: `the key in '${name}'` });
  });
}

/** Valid JSON with every string trimmed. Two records that are equal in this form are the same payment. */
export function withoutPadding(json: string): string {
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, (token) => JSON.stringify(trimmed(JSON.parse(token) as string)));
}

function trimmed(text: string): string {
  let [start, end] = [0, text.length];
  while (start < end && PADDING.test(text.charAt(start))) start++;
  while (end > start && PADDING.test(text.charAt(end - 1))) end--;
  return text.slice(start, end);
}

/**
 * The key. One part alone is used as it is. Otherwise it is the SHA-256 of all parts as a JSON list, in hexadecimal
 * digits. `count` distinguishes equal rows, from 1.
 */
export function keyOf(parts: readonly string[], count: number): string {
  const [only, ...others] = parts;
  if (only !== undefined && others.length === 0 && count === 1) return only;
  return hash('sha256', JSON.stringify(count === 1 ? parts : [...parts, count]));
}

interface Place {
  readonly record: ImportRecord;
  readonly field: Field;
  /** Position of the value among those of the field. */
  readonly position: number;
  /** For messages. */
  readonly what: string;
}

/** A text, or a whole number with all digits that are written. */
export function fieldText(value: unknown, { record, field, position, what }: Place): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' && Number.isSafeInteger(value)) return String(value);
  // A double has lost digits here: two different numbers could become one key.
  const exact = typeof value === 'number' ? fieldValues(withExactIntegers(record.data), field)[position] : undefined;
  if (typeof exact === 'string') return exact;
  throw new RangeError(`${what} is ${JSON.stringify(value) ?? 'nothing'}, neither a text nor a whole number`);
}

/** Parses valid JSON, but keeps large whole numbers as texts. */
function withExactIntegers(json: string): unknown {
  return JSON.parse(
    json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, (token) =>
      /^-?\d{16,}$/.test(token) ? `"${token}"` : token,
    ),
  );
}
