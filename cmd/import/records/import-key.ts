// Derives the idempotency key of an imported record. A single key field is used as it is. Several fields, or a repeated
// row, are hashed. The same row therefore gets the same key in every file.
import { hash } from 'node:crypto';
import { type Field, fieldValues } from '../formats/field-path.ts';
import type { ImportRecord } from '../formats/import-records.ts';

/** White space, and the invisible characters that come with text copied from web pages. */
const PADDING = /[\s\u200b\u200e\u200f\u2060]/;
/** JSON without a match has no string that `withoutPadding` would trim, or write with other escapes. */
const MAYBE_PADDED = new RegExp(String.raw`\\|"${PADDING.source}|${PADDING.source}"|\p{Surrogate}`, 'u');
/** Matches `1.23457E+19`, which is how a spreadsheet saves a long numeric id. */
const TRUNCATED_ID = /^[+-]?\d(?:[.,]\d+)?E\+\d{2,}$/i;

/** A spreadsheet has truncated this id, so it may collide with another payment's. */
export class TruncatedIdError extends RangeError {
  override readonly name = 'TruncatedIdError';
  readonly id: string;

  constructor(id: string) {
    super(`the spreadsheet truncated the ids: ${id}`);
    this.id = id;
  }
}

/** The trimmed values of the key fields. Throws a `RangeError` that explains why the line is bad. */
export function keyParts(record: ImportRecord, fields: readonly Field[]): string[] {
  const parts = untrimmedKeyParts(record, fields).map(trimmed);
  const truncated = parts.find((part) => TRUNCATED_ID.test(part));
  if (truncated !== undefined) throw new TruncatedIdError(truncated);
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

/** Trims every string in valid JSON. Two records that are equal in this form are the same payment. */
export function withoutPadding(json: string): string {
  if (!MAYBE_PADDED.test(json)) return json;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, (token) => JSON.stringify(trimmed(JSON.parse(token) as string)));
}

/** The text without white space and invisible characters around it. */
export function trimmed(text: string): string {
  let [start, end] = [0, text.length];
  while (start < end && PADDING.test(text.charAt(start))) start++;
  while (end > start && PADDING.test(text.charAt(end - 1))) end--;
  return text.slice(start, end);
}

/**
 * Returns a single part unchanged, and otherwise the hex SHA-256 of the parts as a JSON array. `count` is the row's
 * sequence number among equal rows, starting at 1. A number above 1 is appended to the parts.
 */
export function keyOf(parts: readonly string[], count: number): string {
  const [only] = parts;
  if (only !== undefined && parts.length === 1 && count === 1) return only;
  return hash('sha256', JSON.stringify(count === 1 ? parts : [...parts, count]));
}

interface FieldLocation {
  readonly record: ImportRecord;
  readonly field: Field;
  /** Position of the value among those of the field. */
  readonly position: number;
  /** For messages. */
  readonly what: string;
}

/** Converts a string or an integer to a string, keeping every digit. */
export function fieldText(value: unknown, { record, field, position, what }: FieldLocation): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' && Number.isSafeInteger(value)) return String(value);
  // The double has lost precision, so two different numbers could map to one key. Re-read the digits.
  const exact = typeof value === 'number' ? fieldValues(withExactIntegers(record.data), field)[position] : undefined;
  if (typeof exact === 'string') return exact;
  throw new RangeError(`${what} is ${JSON.stringify(value) ?? 'nothing'}, neither a string nor a whole number`);
}

/** Parses valid JSON, but returns large integers as strings. */
function withExactIntegers(json: string): unknown {
  return JSON.parse(
    json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, (token) =>
      /^-?\d{16,}$/.test(token) ? `"${token}"` : token,
    ),
  );
}
