// The name and read rights under which a node selects a tail, and the effect of their change on a filter. It follows
// the visibility rules in client.proto ("Scoped callers"). Views and consumers decide what to do about a change.

import type { WireReadRights } from '../../protocol/codec-rights.ts';
import { textOfBytes } from '../../protocol/messages-accounts.ts';
import type { TailFilter, TailPage } from '../api/api-tail.ts';

const RIGHTS = Symbol('read rights');

/** An internal option of a tail: a function that receives the rights when a stream opens, and when they change. */
export const ON_RIGHTS = Symbol('on rights');

/** Plain JSON, which checkpoints store. The rights apply to one partition. */
export interface ReadRights {
  /** Empty if the caller has no name. */
  readonly name: string;
  /** Absent for the unscoped roles, which all read everything. */
  readonly grant?: ReadGrant;
}

/** The lists are sorted, without duplicates. */
export interface ReadGrant {
  readonly keyPrefix: string;
  readonly read: readonly string[];
  readonly readTags: readonly string[];
  readonly readKeys: readonly string[];
}

interface Difference {
  readonly narrowed: boolean;
  readonly widened: boolean;
}

/** It covers every possible transaction, not only those in the log. */
export interface RightsChange {
  readonly isRenamed: boolean;
  /** Which transactions the filter selects. */
  readonly selection: Difference;
  /** The legs, balances, tags, keys and data of the selected transactions. */
  readonly content: Difference;
  /** The lost and gained rights, for a message. Empty if there are none. */
  readonly summary: string;
}

export function readRightsOf({ name, grant }: WireReadRights): ReadRights {
  if (grant === undefined) return { name: textOfBytes(name) };
  const sorted = (list: readonly string[]): string[] => [...new Set(list)].map(textOfBytes).sort();
  const { keyPrefix, read, readTags, readKeys } = grant;
  return {
    name: textOfBytes(name),
    grant: { keyPrefix: textOfBytes(keyPrefix), read: sorted(read), readTags: sorted(readTags), readKeys: sorted(readKeys) },
  };
}

export function withRights(page: TailPage, rights: ReadRights | undefined): TailPage {
  return Object.defineProperty(page, RIGHTS, { value: rights });
}

/** The rights that selected the whole range of the page. `undefined` if the node does not report them. */
export function rightsOf(page: TailPage<unknown>): ReadRights | undefined {
  return Reflect.get(page, RIGHTS);
}

export function isSameRights(one: ReadRights, other: ReadRights): boolean {
  const text = ({ name, grant }: ReadRights): string =>
    JSON.stringify([name, grant?.keyPrefix, grant?.read, grant?.readTags, grant?.readKeys]);
  return text(one) === text(other);
}

/** A name alone changes nothing, although it decides who owns the generated key of an `open`. */
export function compareRights(before: ReadRights, after: ReadRights, filter: TailFilter): RightsChange {
  const backward = { from: after.grant, to: before.grant };
  const forward = { from: before.grant, to: after.grant };
  const [lost, gained] = [lostRights(forward, filter), lostRights(backward, filter)];
  return {
    isRenamed: before.name !== after.name,
    selection: { narrowed: losesTransactions(forward, filter), widened: losesTransactions(backward, filter) },
    content: { narrowed: lost.length > 0, widened: gained.length > 0 },
    summary: [...lost.map((right) => `lost ${right}`), ...gained.map((right) => `gained ${right}`)].join(', '),
  };
}

/** The first condition that no foreign transaction can meet, because the grant hides its field. */
export function hiddenCondition({ readTags }: ReadGrant, filter: TailFilter): string | undefined {
  const tag = Object.entries(filter.tags ?? {}).find(([name, value]) => value !== undefined && !readTags.includes(name));
  return keyedCondition(filter) ?? (tag && `the tag '${tag[0]}'`);
}

/** The first condition on a field that is visible only together with the key. */
function keyedCondition(filter: TailFilter): string | undefined {
  const name = (['lockPrefixes', 'callers', 'headers'] as const).find((one) => filter[one] !== undefined);
  return name && `\`${name}\``;
}

/** `undefined` is an unscoped role. */
interface Transition {
  readonly from: ReadGrant | undefined;
  readonly to: ReadGrant | undefined;
}

function losesTransactions({ from, to }: Transition, filter: TailFilter): boolean {
  if (to === undefined) return false;
  const readsAll = selectsForeign(to, filter) && readsFilteredAccounts(to, filter);
  // A decline is visible only by its key.
  if (readsAll && filter.declined !== true) return false;
  if (from === undefined) return true;
  const prefixesOf = filter.lockPrefixes === undefined ? readablePrefixes : ownPrefixes;
  if (uncovered(prefixesOf(from), prefixesOf(to)).length > 0) return true;
  if (readsAll || !selectsForeign(from, filter)) return false;
  // Even an account outside `accountPrefixes` selects transactions, by their counterparties.
  return !selectsForeign(to, filter) || from.read.some((pattern) => !readsPattern(to, pattern));
}

function lostRights({ from, to }: Transition, filter: TailFilter): readonly string[] {
  if (to === undefined) return [];
  if (from === undefined) return ['the right to read everything'];
  const lost = {
    '`read` on': from.read.filter((pattern) => !readsPattern(to, pattern)),
    '`readTags`': selectsForeign(from, filter) ? from.readTags.filter((name) => !to.readTags.includes(name)) : [],
    '`readKeys`': uncovered(from.readKeys, readablePrefixes(to)),
    '`keyPrefix`': uncovered(ownPrefixes(from), ownPrefixes(to)),
  };
  return Object.entries(lost).flatMap(([right, values]) => values.map((value) => `${right} '${value}'`));
}

/** Whether the filter can select a transaction whose key lacks the grant's key prefix. */
export function selectsOtherKeys(grant: ReadGrant, filter: TailFilter): boolean {
  return selectsForeign(grant, filter) || uncovered(grant.readKeys, ownPrefixes(grant)).length > 0;
}

function selectsForeign(grant: ReadGrant, filter: TailFilter): boolean {
  return grant.read.length > 0 && hiddenCondition(grant, filter) === undefined;
}

/** Whether the filter has a condition on accounts, and every account that can meet one is readable. */
function readsFilteredAccounts(grant: ReadGrant, { accounts = [], accountPrefixes = [] }: TailFilter): boolean {
  return (
    accounts.length + accountPrefixes.length > 0 &&
    accounts.every((id) => grant.read.includes(id) || readsPrefix(grant, id)) &&
    accountPrefixes.every((prefix) => readsPrefix(grant, prefix))
  );
}

/** Whether `read` covers at least one possible account id with this prefix. */
export function readsAnyWithPrefix(grant: ReadGrant, prefix: string): boolean {
  return readsPrefix(grant, prefix) || grant.read.some((pattern) => pattern.startsWith(prefix));
}

function readsPattern(grant: ReadGrant, pattern: string): boolean {
  return grant.read.includes(pattern) || readsPrefix(grant, pattern.endsWith('*') ? pattern.slice(0, -1) : pattern);
}

function readsPrefix({ read }: ReadGrant, prefix: string): boolean {
  return read.some((pattern) => pattern.endsWith('*') && prefix.startsWith(pattern.slice(0, -1)));
}

function ownPrefixes({ keyPrefix }: ReadGrant): readonly string[] {
  return keyPrefix === '' ? [] : [keyPrefix];
}

function readablePrefixes(grant: ReadGrant): readonly string[] {
  return [...ownPrefixes(grant), ...grant.readKeys];
}

function uncovered(prefixes: readonly string[], covering: readonly string[]): readonly string[] {
  return prefixes.filter((prefix) => !covering.some((other) => prefix.startsWith(other)));
}
