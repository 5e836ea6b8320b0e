// What the tail of a scoped caller delivers, by the model of grants, and random filters for such tails. It is written
// from the public API, without the filter code of the nodes and the SDK.
import type { Random } from '../../cmd/shared/random.ts';
import type { Tags, Version } from './account-books.ts';
import type { AccountModel } from './account-model.ts';
import { someTags } from './account-reports.ts';
import type { Scope } from './grant-model.ts';
import { SCOPED_CALLERS } from './grant-requests.ts';

/** As in the options of `ledger.tail`. */
export interface TailConditions {
  readonly accounts?: readonly string[];
  readonly accountPrefixes?: readonly string[];
  readonly callers?: readonly string[];
  readonly tags?: Tags;
  readonly declined?: boolean;
  readonly assets?: boolean;
}

const ACCOUNTS = ['bank', 'users:alice', 'users:bob', 'mint', 'vault'];
const ACCOUNT_PREFIXES = ['users:', 'users:a', 'b', 'shop', 'zoë:', 'vault'];

/** Most have one condition or none. The values are chosen without regard to the grant, so many are hidden. */
export function someConditions(model: AccountModel, random: Random): TailConditions {
  const some = (values: readonly string[]): string[] => random.shuffle(values).slice(0, random.integer(1, 2));
  const tags = Object.fromEntries(Object.entries(someTags(model, random)).slice(0, 1));
  return {
    ...(random.chance(0.25) && { accounts: some(ACCOUNTS) }),
    ...(random.chance(0.2) && { accountPrefixes: some(ACCOUNT_PREFIXES) }),
    ...(random.chance(0.15) && { callers: some(SCOPED_CALLERS) }),
    ...(random.chance(0.3) && Object.keys(tags).length > 0 && { tags }),
    ...(random.chance(0.5) && { declined: true }),
    ...(random.chance(0.5) && { assets: true }),
  };
}

export function mayTail(scope: Scope, { accounts = [] }: TailConditions): boolean {
  return scope.grant !== undefined && accounts.every((id) => scope.has('read', id));
}

/** Whether a grant without any key shows nothing to a filter, or hides a field that the filter tests. */
export function hidesConditions({ grant }: Scope, { accounts, accountPrefixes, callers, tags, declined }: TailConditions): boolean {
  if (!(accounts ?? accountPrefixes ?? callers ?? tags ?? declined)) return false;
  if (grant === undefined || grant.keyPrefix !== '' || (grant.readKeys ?? []).length > 0) return false;
  return grant.read.length === 0 || callers !== undefined || Object.keys(tags ?? {}).some((name) => !grant.readTags?.includes(name));
}

/** Whether the transaction is visible, and its visible fields meet every condition. */
export function isDelivered(scope: Scope, version: Version, conditions: TailConditions): boolean {
  const visible = scope.visibleVersion(version);
  if (visible === undefined) return false;
  const { accounts, accountPrefixes, callers, tags, declined = false } = conditions;
  const { outcome, attempt } = version;
  if ('declined' in outcome && !declined && (accounts ?? accountPrefixes ?? tags) !== undefined) return false;
  const moved = [...visible.legs, ...visible.holds, ...('declined' in outcome ? [attempt] : [])].flatMap(({ from, to }) => [from, to]);
  const ids = [...moved, ...Object.keys(visible.isFull && 'balances' in outcome ? outcome.balances : visible.balances)];
  return (
    (accounts?.some((id) => ids.includes(id)) ?? true) &&
    (accountPrefixes?.some((prefix) => ids.some((id) => id?.startsWith(prefix))) ?? true) &&
    (callers?.some((caller) => visible.isFull && caller === version.scope) ?? true) &&
    Object.entries(tags ?? {}).every(([name, value]) => visible.tags?.[name] === value)
  );
}
