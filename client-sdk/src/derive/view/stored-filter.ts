// The filter of a view, and its form in the view's records. With only `types`, that is the list of types, as
// in every release. Otherwise it is a list of one reserved type that encodes all conditions. An instance of an earlier
// release therefore sees types that differ from its own, and rebuilds the view instead of updating tables that lack
// transactions.

import { ANSWER_TYPE } from '../../../protocol/transaction.ts';
import type { CommittedTransaction } from '../../api/api.ts';
import type { Tags } from '../../api/api-account-annotations.ts';
import { type Conditions, conditionsOf } from '../follow-options.ts';
import type { Types } from './records.ts';

const PREFIX = 'ledgerline.filter ';
/** Version 0.2.0 would parse a filter with `PREFIX`, ignore its tags, and assume that the tables are complete. */
const TAGS_PREFIX = 'ledgerline.tagged ';
/** Version 0.3.0 would likewise ignore `callers` and `accountPrefixes` in a filter with one of the above. */
const CALLERS_PREFIX = 'ledgerline.selected ';

/** The lists are in ascending order. `undefined` means no condition; an empty list selects nothing. */
export type ViewFilter = Conditions;

export function storedFilter(filter: ViewFilter): Types {
  const { types, accounts, accountPrefixes, callers, tags } = filter;
  if (accountPrefixes !== undefined || callers !== undefined) return [CALLERS_PREFIX + JSON.stringify(conditionsOf(filter))];
  if (tags !== undefined) return [TAGS_PREFIX + JSON.stringify({ types, accounts, tags })];
  return accounts === undefined ? types : [PREFIX + JSON.stringify({ types, accounts })];
}

export function parseFilter(stored: Types): ViewFilter {
  const [first = ''] = stored ?? [];
  const prefix = [PREFIX, TAGS_PREFIX, CALLERS_PREFIX].find((one) => first.startsWith(`${one}{`));
  return prefix === undefined ? { types: stored } : (JSON.parse(first.slice(prefix.length)) as ViewFilter);
}

/** Without `types`, a view gets everything except the stored results of refused requests. */
export function includesType({ types }: ViewFilter, type: string): boolean {
  return types === undefined ? type !== ANSWER_TYPE : types.includes(type);
}

export function selects(filter: ViewFilter, transaction: CommittedTransaction): boolean {
  const { isVoid, type, tags, caller, balances = {}, legs = [], holds = [], created = [] } = transaction;
  // A scoped caller has no balance of a counterparty.
  const touched = [...Object.keys(balances), ...created, ...[...legs, ...holds].flatMap(({ from, to }) => [from, to])];
  return (
    !isVoid &&
    includesType(filter, type) &&
    hasTags(tags, filter.tags) &&
    (filter.callers?.some((name) => name === caller) ?? true) &&
    (filter.accounts?.some((id) => touched.includes(id)) ?? true) &&
    (filter.accountPrefixes === undefined || touched.some((id) => hasPrefix(id, filter.accountPrefixes)))
  );
}

function hasPrefix(id: string, prefixes: readonly string[] | undefined): boolean {
  return prefixes?.some((prefix) => id.startsWith(prefix)) ?? true;
}

function hasTags(tags: Tags | undefined, required: Tags | undefined): boolean {
  return Object.entries(required ?? {}).every(([name, value]) => tags?.[name] === value);
}

/** Whether `filter` selects every transaction that `needed` does, apart from their `types`. */
export function includesConditions({ accounts, accountPrefixes, callers, tags }: ViewFilter, needed: ViewFilter): boolean {
  const hasPrefixes = accountPrefixes === undefined || needed.accountPrefixes?.every((one) => hasPrefix(one, accountPrefixes)) === true;
  return hasTags(needed.tags, tags) && includesAll(accounts, needed.accounts) && includesAll(callers, needed.callers) && hasPrefixes;
}

function includesAll(list: readonly string[] | undefined, needed: readonly string[] | undefined): boolean {
  return list === undefined || needed?.every((one) => list.includes(one)) === true;
}

/** Whether `filter` selects every transaction that `needed` does. */
export function includesFilter(filter: ViewFilter, needed: ViewFilter): boolean {
  const hasTypes = needed.types?.every((type) => includesType(filter, type)) ?? filter.types === undefined;
  return hasTypes && includesConditions(filter, needed);
}

/** A filter that selects only transactions that match both `one` and `other`. */
export function commonFilter(one: ViewFilter, other: ViewFilter): ViewFilter {
  const tags = (one.tags ?? other.tags) && { ...one.tags, ...other.tags };
  // No transaction has two values of one tag.
  if (!hasTags(tags, one.tags)) return { types: [] };
  return {
    tags,
    types: (one.types ?? other.types)?.filter((type) => includesType(one, type) && includesType(other, type)),
    accounts: commonValues(one.accounts, other.accounts),
    accountPrefixes: commonPrefixes(one.accountPrefixes, other.accountPrefixes),
    callers: commonValues(one.callers, other.callers),
  };
}

function commonValues(one: readonly string[] | undefined, other: readonly string[] | undefined): readonly string[] | undefined {
  return one?.filter((value) => other?.includes(value) ?? true) ?? other;
}

/** Of two prefixes that an id can have at once, the longer one implies the other. */
function commonPrefixes(one: readonly string[] | undefined, other: readonly string[] | undefined): readonly string[] | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return [...new Set([...one, ...other])].filter((prefix) => hasPrefix(prefix, one) && hasPrefix(prefix, other)).sort();
}
