// Reads the `Idempotency-Key` header. The result must equal the key that an SDK caller would pass for the same text,
// or a payment that is retried by the other route would be made twice.
import type { IncomingMessage } from 'node:http';
import { maybeText } from '../formats/bytes-text.ts';
import { Problem } from './problem.ts';

const HEADER = 'idempotency-key';
export const KEY_BYTES_MAX = 64;
/** Bounds the backtracking of `isJoined`. A longer value is too long for a key anyway. */
const JOINED_BYTES_MAX = 4 * KEY_BYTES_MAX;
const HINT =
  'send one header such as `Idempotency-Key: invoice-4711`, with a value that identifies the payment and is the same in every retry';

/** Throws INVALID. */
export function idempotencyKey({ headers, rawHeaders }: Pick<IncomingMessage, 'headers' | 'rawHeaders'>): string {
  const value = headers[HEADER];
  if (typeof value !== 'string') throw invalid('is missing');
  // Node.js joins the values of a repeated header with commas.
  if (value.includes(',') && rawHeaders.filter((name, at) => at % 2 === 0 && name.toLowerCase() === HEADER).length > 1)
    throw invalid('is repeated');
  // Node.js decodes headers as Latin-1, so each character is one byte.
  const bytes = headerForm(value);
  if (bytes === '') throw invalid('is empty');
  if (bytes.length > KEY_BYTES_MAX)
    throw invalid(isJoined(value) ? 'is repeated' : `has ${bytes.length} bytes, but at most ${KEY_BYTES_MAX} are allowed`);
  const key = /[\x80-\xff]/.test(bytes) ? maybeText(Buffer.from(bytes, 'latin1')) : bytes;
  if (key === undefined) throw invalid('is not UTF-8', 'encode the value as UTF-8, or use an ASCII key: many HTTP clients send Latin-1');
  if (isJoined(value)) throw joined(key);
  return key;
}

/** `fetch` and proxies join a repeated header with commas. Inside one quoted string, a comma is deliberate. */
function isJoined(value: string): boolean {
  if (!value.includes(',') || value.length > JOINED_BYTES_MAX || /^"(?:[^"\\]|\\.)*"$/.test(value)) return false;
  return /^(.+?)(?:[ \t]*,[ \t]*\1)+$/.test(value.replaceAll('"', ''));
}

function joined(key: string): Problem {
  const detail = `the header Idempotency-Key was sent several times, and joined into the key ${JSON.stringify(key)}`;
  return new Problem('INVALID', detail, { refusal: { subject: 'key', advice: 'send the header once', key } });
}

/**
 * The key that results if `text` is sent in the header. HTTP clients and servers drop outer white space, and RFC 8941
 * defines the quotes and the escapes within them.
 */
export function headerForm(text: string): string {
  const value = /[^ \t\r\n](?:.*[^ \t\r\n])?/s.exec(text)?.[0] ?? '';
  const isQuoted = value.length >= 2 && value.startsWith('"') && value.endsWith('"');
  return isQuoted ? value.slice(1, -1).replace(/\\(["\\])/g, '$1') : value;
}

function invalid(why: string, hint = HINT): Problem {
  return new Problem('INVALID', `the header Idempotency-Key ${why}`, { hint });
}
