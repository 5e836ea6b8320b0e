// Validates and encodes tags and value dates, in writes, searches and filters. Failures throw INVALID.

import { types } from 'node:util';
import { checkedTags, type EncodedTags, TIME_MAX, TIME_MIN, type WireAnnotations } from '../../protocol/account-tags.ts';
import { latin1, WireError } from '../../protocol/wire.ts';
import { invalid } from '../api/errors.ts';
import { shown } from './arguments.ts';
import { bytesOf, isAscii } from './transaction-input.ts';
import { checkTimeIsSet } from './unset-time.ts';

/** Returns `undefined` if there are neither tags nor a value date. */
export function checkAnnotations(
  input: { readonly tags?: unknown; readonly effectiveAt?: unknown },
  what: string,
): WireAnnotations | undefined {
  const tags = checkTags(input.tags, what);
  const { effectiveAt } = input;
  if (effectiveAt !== undefined) return { effectiveAt: checkTime(effectiveAt, what, 'effectiveAt'), tags };
  return tags === '' ? undefined : { effectiveAt, tags };
}

/** Rejects a value of `undefined`, because a search without that tag would match other transactions. */
export function checkTags(tags: unknown, what: string): EncodedTags {
  if (tags === undefined) return '';
  if (Object.prototype.toString.call(tags) !== '[object Object]')
    throw invalid(`${what}: \`tags\` is ${shown(tags)}: expected an object of strings, such as { order: '17' }`);
  const bytes = (text: string): string => (isAscii(text) ? text : latin1(bytesOf(text, `${what}: the tag text ${shown(text)}`)));
  const list = Object.keys(tags as object).map((name) => {
    const value = (tags as Record<string, unknown>)[name];
    if (typeof value === 'string') return { name: bytes(name), value: bytes(value) };
    const advice = typeof value === 'number' || typeof value === 'bigint' ? 'convert it with `String(value)`' : 'or omit the tag';
    throw invalid(`${what}: the tag ${JSON.stringify(name)} is ${shown(value)}: expected a string; ${advice}`);
  });
  try {
    return checkedTags(list);
  } catch (error) {
    throw error instanceof WireError ? invalid(`${what}: ${error.message}`) : error;
  }
}

/** Converts a value date to milliseconds since 1970. */
export function checkTime(date: unknown, what: string, name: string): number {
  const time = checkDate(date, `${what}: \`${name}\``);
  checkTimeIsSet(time, `${what}: \`${name}\``);
  if (time >= TIME_MIN && time <= TIME_MAX) return time;
  throw invalid(`${what}: \`${name}\` is ${shown(date)}: expected a Date in the years 1 to 9999`);
}

/** Converts a bound on value dates, and clamps it to their range. */
export function checkDateBound(date: unknown, what: string): number | undefined {
  return date === undefined ? undefined : Math.min(Math.max(checkDate(date, what), TIME_MIN), TIME_MAX);
}

export function checkDate(date: unknown, what: string): number {
  if (types.isDate(date) && !Number.isNaN(date.getTime())) return date.getTime();
  const advice = typeof date === 'string' || typeof date === 'number' ? '; convert a time with `new Date(value)`' : '';
  throw invalid(`${what} is ${date === undefined ? 'missing' : shown(date)}: expected a valid Date${advice}`);
}
