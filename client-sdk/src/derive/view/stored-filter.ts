// The filter of a view, and its form in the view's records. Without `accounts` and `tags` that is the list of types, as
// in every release. Otherwise it is a list of one reserved type that encodes all conditions. An instance of an earlier
// release therefore sees types that differ from its own, and rebuilds the view instead of updating tables that lack
// transactions.

import { ANSWER_TYPE } from '../../../protocol/transaction.ts';
import type { CommittedTransaction } from '../../api/api.ts';
import type { Tags } from '../../api/api-account-annotations.ts';
import type { Types } from './records.ts';

const PREFIX = 'ledgerline.filter ';
/** Version 0.2.0 would parse a filter with `PREFIX`, ignore its tags, and assume that the tables are complete. */
const TAGS_PREFIX = 'ledgerline.tagged ';

/** Both lists are in ascending order. `undefined` means no condition; an empty list selects nothing. */
export interface ViewFilter {
  readonly types?: readonly string[] | undefined;
  readonly accounts?: readonly string[] | undefined;
  readonly tags?: Tags | undefined;
}

export function storedFilter({ types, accounts, tags }: ViewFilter): Types {
  if (tags !== undefined) return [TAGS_PREFIX + JSON.stringify({ types, accounts, tags })];
  return accounts === undefined ? types : [PREFIX + JSON.stringify({ types, accounts })];
}

export function parseFilter(stored: Types): ViewFilter {
  const [first = ''] = stored ?? [];
  const prefix = [PREFIX, TAGS_PREFIX].find((one) => first.startsWith(`${one}{`));
  return prefix === undefined ? { types: stored } : (JSON.parse(first.slice(prefix.length)) as ViewFilter);
}

/** Without `types`, a view gets everything except the stored results of refused requests. */
export function includesType({ types }: ViewFilter, type: string): boolean {
  return types === undefined ? type !== ANSWER_TYPE : types.includes(type);
}

export function selects(filter: ViewFilter, { isVoid, type, tags, balances = {} }: CommittedTransaction): boolean {
  return (
    !isVoid &&
    includesType(filter, type) &&
    hasTags(tags, filter.tags) &&
    (filter.accounts?.some((id) => Object.hasOwn(balances, id)) ?? true)
  );
}

function hasTags(tags: Tags | undefined, required: Tags | undefined): boolean {
  return Object.entries(required ?? {}).every(([name, value]) => tags?.[name] === value);
}

/** Whether `filter` selects the accounts and the tags of `needed`. */
export function includesAccountsAndTags({ accounts, tags }: ViewFilter, needed: ViewFilter): boolean {
  return hasTags(needed.tags, tags) && (accounts === undefined || (needed.accounts?.every((id) => accounts.includes(id)) ?? false));
}

/** Whether `filter` selects every transaction that `needed` does. */
export function includesFilter(filter: ViewFilter, needed: ViewFilter): boolean {
  const hasTypes = needed.types?.every((type) => includesType(filter, type)) ?? filter.types === undefined;
  return hasTypes && includesAccountsAndTags(filter, needed);
}

/** A filter that selects only transactions that match both `one` and `other`. */
export function commonFilter(one: ViewFilter, other: ViewFilter): ViewFilter {
  const tags = (one.tags ?? other.tags) && { ...one.tags, ...other.tags };
  // No transaction has two values of one tag.
  if (!hasTags(tags, one.tags)) return { types: [] };
  return {
    tags,
    types: (one.types ?? other.types)?.filter((type) => includesType(one, type) && includesType(other, type)),
    accounts: one.accounts?.filter((id) => other.accounts?.includes(id) ?? true) ?? other.accounts,
  };
}
