// Parses a request body. It refuses what `JSON.parse` would silently alter: invalid UTF-8, numbers that a double cannot
// hold, and repeated members.
import { isUtf8 } from 'node:buffer';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { Problem } from './problem.ts';

/** Bounds the recursion of everything that walks a body. */
const DEPTH_MAX = 64;
/** Far more than any valid object has, including `metadata`. */
const MEMBERS_MAX = 1_024;
const [QUOTE, BACKSLASH, COLON, OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY, ZERO = 0] = Buffer.from('"\\:{}[]0');
/** A double holds every integer with this many digits. */
const EXACT_DIGITS = 15;
export const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/;
const TOKENS = new RegExp(String.raw`${JSON_STRING.source}|-?\d[\d.eE+-]*`, 'g');

/** Returns `undefined` for an empty body. Throws INVALID. */
export function parseBody(bytes: Buffer): unknown {
  if (bytes.length === 0) return undefined;
  if (!isUtf8(bytes)) throw new Problem('INVALID', 'the body is not UTF-8', { hint: 'encode the JSON as UTF-8' });
  const shape = checkShape(bytes);
  const text = bytes.toString();
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new Problem('INVALID', `the body is not JSON: ${messageOf(cause)}`);
  }
  if (shape.hasNumbers) for (const token of text.match(TOKENS) ?? []) if (!token.startsWith('"')) checkExact(token);
  if (shape.members !== memberCount(value))
    throw new Problem('INVALID', 'an object in the body has two members with the same name', { hint: 'send each field once' });
  return value;
}

interface Shape {
  /** The members of all objects, including repeated ones. */
  members: number;
  hasNumbers: boolean;
}

/** Precedes parsing, because a huge object takes long to parse and to validate, and blocks all other requests. */
function checkShape(bytes: Buffer): Shape {
  const shape = { members: 0, hasNumbers: false };
  const enclosing: number[] = [];
  let members = 0;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    if (byte === QUOTE) {
      at = closingQuote(bytes, at);
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      if (enclosing.push(members) > DEPTH_MAX) throw new Problem('INVALID', `the body is nested more than ${DEPTH_MAX} levels deep`);
      members = 0;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) members = enclosing.pop() ?? 0;
    else if (byte === COLON) {
      if (++members > MEMBERS_MAX) throw new Problem('INVALID', `an object in the body has more than ${MEMBERS_MAX} fields`);
      shape.members++;
    } else if (byte >= ZERO && byte <= ZERO + 9) shape.hasNumbers = true;
  }
  return shape;
}

function closingQuote(bytes: Buffer, opening: number): number {
  let at = opening + 1;
  while (at < bytes.length && bytes[at] !== QUOTE) at += bytes[at] === BACKSLASH ? 2 : 1;
  return at;
}

function checkExact(token: string): void {
  if (token.length <= EXACT_DIGITS && !/[eE]/.test(token)) return;
  const value = Number(token);
  if (Number.isFinite(value) && normalized(token) === normalized(String(value))) return;
  throw new Problem('INVALID', `the number ${token.slice(0, 60)} would be rounded to ${value}`, { hint: 'send it as a string' });
}

/** The significant digits and the exponent of a number, which are equal for all spellings of one magnitude. */
function normalized(number: string): string {
  const [mantissa = '', exponent = '0'] = number.replace(/^-/, '').split(/e/i);
  const [whole = '', fraction = ''] = mantissa.split('.');
  const digits = whole + fraction;
  const first = digits.search(/[1-9]/);
  if (first < 0) return '0';
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  return `${digits.slice(first, end)}e${Number(exponent) + whole.length - first}`;
}

function memberCount(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  let count = 0;
  if (Array.isArray(value)) for (const element of value) count += memberCount(element);
  else for (const name in value) count += 1 + memberCount(value[name as keyof object]);
  return count;
}
