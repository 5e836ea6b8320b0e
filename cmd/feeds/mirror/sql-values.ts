// Converts the text and JSON of the log to values that PostgreSQL accepts, so that no transaction can stop a mirror.
// docs/reference/mirror.md specifies the results, which must never change. Text is a `ByteString`: UTF-8, with
// one character for each byte.
import { isUtf8 } from 'node:buffer';
import type { KeyInput } from '@ledgerline/client';
import { type ByteString, decodeTags, latin1 } from '@ledgerline/client/internal';
import { maybeText } from '../../../rpc/formats/bytes-text.ts';

/** `text` cannot have U+0000. Text that looks like an escaped value is escaped too, so that decoding is unambiguous. */
const NEEDS_ESCAPE = /^\[(?:base64|generated):|\0/;
/** PostgreSQL parses JSON recursively. With its default stack size, it fails at more than 10,000 levels. */
const JSON_DEPTH_MAX = 1_000;
/** These keep a number within the 16,383 decimals of `numeric`. PostgreSQL also prints all the zeros of an exponent. */
const EXPONENT_MAX = 1_000;
const NUMBER_LENGTH_MAX = 10_000;
/** The escape sequences of JSON, except for U+0000 and unpaired surrogates. */
const ACCEPTED_ESCAPE = /\\(?:ud[89ab]..\\ud[c-f]|u(?!0000|d[89a-f])|[^u])/gi;

export function sqlText(text: ByteString): ByteString {
  return NEEDS_ESCAPE.test(text) ? escaped(text) : text;
}

/** The SDK's own text of a generated or binary key already has the escaped form. */
export function sqlKey(key: KeyInput): ByteString {
  const bytes = 'named' in key && key.named instanceof Uint8Array ? key.named : undefined;
  return bytes !== undefined && isUtf8(bytes) ? sqlText(latin1(bytes)) : String(key);
}

/** Converts the encoded tags of an outcome. */
export function sqlTags(tags: ByteString): ByteString {
  if (tags === '') return '{}';
  const pairs = decodeTags(tags).map(({ name, value }) => `${JSON.stringify(sqlText(name))}:${JSON.stringify(sqlText(value))}`);
  return `{${pairs.join()}}`;
}

export function sqlMetadata(json: ByteString): ByteString {
  return fitsJsonb(json) ? json || '{}' : `"${escaped(json)}"`;
}

/** The data if `jsonb` accepts it, and otherwise null. */
export function sqlJson(data: Uint8Array): Uint8Array | null {
  const text = data.length === 0 ? undefined : maybeText(data);
  return text !== undefined && isJson(text) && fitsJsonb(text) ? data : null;
}

/** An SQL expression for the UTF-8 bytes of an id that `sqlText` has converted. */
export function originalBytes(column: string): string {
  return `CASE WHEN ${column} LIKE '[base64:%' AND ${column} ~ '^.base64:([A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}([A-Za-z0-9+/][A-Za-z0-9+/=]|==)]$'
    THEN decode(rtrim(substr(${column}, 9), ']'), 'base64') ELSE convert_to(${column}, 'UTF8') END`;
}

function escaped(text: ByteString): string {
  return `[base64:${Buffer.from(text, 'latin1').toString('base64')}]`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** `json` must be valid. */
function fitsJsonb(json: string): boolean {
  const unescaped = json.replace(ACCEPTED_ESCAPE, '');
  if (unescaped.includes('\\')) return false;
  let depth = 0;
  for (const [token, exponent = 0] of unescaped.replace(/"[^"]*"/g, '').matchAll(/[[\]{}]|[\d.]+(?:e([+-]?\d+))?/gi)) {
    if (token === '[' || token === '{') depth++;
    if (token === ']' || token === '}') depth--;
    if (depth > JSON_DEPTH_MAX || token.length > NUMBER_LENGTH_MAX || Math.abs(Number(exponent)) > EXPONENT_MAX) return false;
  }
  return true;
}
