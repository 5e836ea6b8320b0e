// Validates the filter of a tail. Failures throw INVALID.

import type { EncodedTags } from '../../protocol/account-tags.ts';
import { FILTER_VALUES_MAX } from '../../protocol/filter.ts';
import type { WireFilter } from '../../protocol/messages.ts';
import type { TailFilter } from '../api/api-tail.ts';
import { invalid } from '../api/errors.ts';
import { checkAnnotationNames, checkTags } from './annotations.ts';
import { checkList, checkOptionalText, shown } from './arguments.ts';
import { checkHeader, lockName } from './transaction-input.ts';

const ACCOUNT_ID_BYTES_MAX = 256;

/** `undefined` if there is no condition. */
export function checkFilter(filter: TailFilter): WireFilter | undefined {
  const { types, headers, lockPrefixes, accounts } = filter;
  const tags = checkTagFilter(filter);
  if (types === undefined && headers === undefined && lockPrefixes === undefined && accounts === undefined && tags === '') return undefined;
  return {
    types: checkValues(types, 'types', (type) => checkOptionalText(type, 'types') ?? ''),
    headers: checkValues(headers, 'headers', checkHeader),
    lockPrefixes: checkValues(lockPrefixes, 'lockPrefixes', lockName),
    accounts: checkAccountFilter(accounts),
    tags,
  };
}

/** Empty if there is no condition. */
export function checkTagFilter(options: Pick<TailFilter, 'tags'>): EncodedTags {
  checkAnnotationNames(options, ['tags']);
  return checkTags(options.tags, 'the filter');
}

/** Empty if there is no condition. */
export function checkAccountFilter(accounts: readonly string[] | undefined): readonly string[] {
  return checkValues(accounts, 'accounts', (id) => {
    if (typeof id === 'string' && id !== '' && Buffer.byteLength(id) <= ACCOUNT_ID_BYTES_MAX && !/\p{Surrogate}/u.test(id)) return id;
    throw invalid(`accounts: expected account ids of 1 to ${ACCOUNT_ID_BYTES_MAX} bytes of UTF-8, found ${shown(id)}`);
  });
}

function checkValues<T, U>(values: readonly T[] | undefined, what: string, check: (value: T) => U): readonly U[] {
  if (values === undefined) return [];
  const { length } = checkList(values, what);
  if (length < 1 || length > FILTER_VALUES_MAX)
    throw invalid(`${what}: expected a list of 1 to ${FILTER_VALUES_MAX} values, found ${shown(values)}`);
  return values.map(check);
}
