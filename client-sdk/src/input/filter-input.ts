// Validates the filter of a tail. Failures throw INVALID.

import { NAME_BYTES_MAX } from '../../protocol/account-fields.ts';
import type { EncodedTags } from '../../protocol/account-tags.ts';
import { FILTER_VALUES_MAX } from '../../protocol/filter.ts';
import type { WireFilter } from '../../protocol/messages.ts';
import type { TailFilter } from '../api/api-tail.ts';
import { invalid } from '../api/errors.ts';
import { checkTags } from './annotations.ts';
import { checkList, checkOptionalText, shown } from './arguments.ts';
import { checkHeader, lockName } from './transaction-input.ts';

const ACCOUNT_ID_BYTES_MAX = 256;

/** `undefined` if there is no condition. */
export function checkFilter(filter: TailFilter): WireFilter | undefined {
  const { types, headers, lockPrefixes, accounts, accountPrefixes, callers } = filter;
  const tags = checkTagFilter(filter);
  const declined = checkSwitch(filter.declined, 'declined');
  const lists = [types, headers, lockPrefixes, accounts, accountPrefixes, callers];
  if (lists.every((list) => list === undefined) && tags === '' && !declined) return undefined;
  return {
    types: checkValues(types, 'types', (type) => checkOptionalText(type, 'types') ?? ''),
    headers: checkValues(headers, 'headers', checkHeader),
    lockPrefixes: checkValues(lockPrefixes, 'lockPrefixes', lockName),
    accounts: checkAccountFilter(accounts),
    tags,
    ...(accountPrefixes !== undefined && { accountPrefixes: checkPrefixFilter(accountPrefixes) }),
    ...(callers !== undefined && { callers: checkCallerFilter(callers) }),
    ...(declined && { declined }),
  };
}

/** An option that is off by default. */
export function checkSwitch(value: boolean | undefined, what: string): boolean {
  if (value !== undefined && typeof value !== 'boolean') throw invalid(`${what}: expected true or false, found ${shown(value)}`);
  return value === true;
}

/** Empty if there is no condition. */
export function checkTagFilter(options: Pick<TailFilter, 'tags'>): EncodedTags {
  return checkTags(options.tags, 'the filter');
}

/** Empty if there is no condition. */
export function checkAccountFilter(accounts: readonly string[] | undefined): readonly string[] {
  return checkTexts(accounts, { what: 'accounts', expected: 'account ids', bytesMax: ACCOUNT_ID_BYTES_MAX });
}

/** Rejects the pattern syntax of grants, with which the filter would silently select nothing. */
export function checkPrefixFilter(accountPrefixes: readonly string[]): readonly string[] {
  const prefixes = checkTexts(accountPrefixes, { what: 'accountPrefixes', expected: 'prefixes', bytesMax: ACCOUNT_ID_BYTES_MAX });
  const pattern = prefixes.find((prefix) => prefix.endsWith('*'));
  if (pattern !== undefined) throw invalid(`accountPrefixes: expected a prefix without the final \`*\`, found ${shown(pattern)}`);
  return prefixes;
}

export function checkCallerFilter(callers: readonly string[]): readonly string[] {
  return checkTexts(callers, { what: 'callers', expected: 'names', bytesMax: NAME_BYTES_MAX });
}

function checkTexts(
  texts: readonly string[] | undefined,
  { what, expected, bytesMax }: { readonly what: string; readonly expected: string; readonly bytesMax: number },
): readonly string[] {
  return checkValues(texts, what, (text) => {
    if (typeof text === 'string' && text !== '' && Buffer.byteLength(text) <= bytesMax && !/\p{Surrogate}/u.test(text)) return text;
    throw invalid(`${what}: expected ${expected} of 1 to ${bytesMax} bytes of UTF-8, found ${shown(text)}`);
  });
}

function checkValues<T, U>(values: readonly T[] | undefined, what: string, check: (value: T) => U): readonly U[] {
  if (values === undefined) return [];
  const { length } = checkList(values, what);
  if (length < 1 || length > FILTER_VALUES_MAX)
    throw invalid(`${what}: expected a list of 1 to ${FILTER_VALUES_MAX} values, found ${shown(values)}`);
  return values.map(check);
}
