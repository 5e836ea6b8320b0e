// What a scoped caller may read (client.proto, "Scoped callers"): the check of each query, and what is removed from its
// result. Reports scan only the ranges of ids that the caller may read.

import { ByteWriter } from '#model/bytes.js';
import type { Outcome } from '#model/outcome.js';
import type { Grant } from '../../accounts/grant.ts';
import { checkHoldId, checkKey, checkMovement, checkRight, type Violation } from '../../accounts/grant-checks.ts';
import { type IdRange, prefixRange, successorOf } from '../../accounts/ordered-ids.ts';
import { writeBareTransaction } from '../../accounts/outcome.ts';
import type { Posted } from '../../accounts/posted.ts';
import { encodeVisible, visibleTo } from '../../accounts/visible-outcome.ts';
import type { AccountQuery, AccountScanQuery, FoundHold } from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';

type Query = AccountQuery | AccountScanQuery;
type QueryOf<One, Kind> = One extends { readonly kind: infer Kinds } ? (Kind extends Kinds ? One : never) : never;

export interface VisibleTransaction {
  readonly transaction: Uint8Array;
  readonly outcome: Uint8Array;
  readonly accounts: Outcome['accounts'];
  readonly isOwn: boolean;
}

const writer = new ByteWriter();

const readsAccounts = ({ ids }: { readonly ids: readonly ByteString[] }, grant: Grant): Violation => {
  const unreadable = ids.find((id) => !grant.allows('read', id));
  return unreadable === undefined ? undefined : checkRight(grant, 'read', unreadable);
};
const readsAccount = ({ account }: { readonly account: ByteString }, grant: Grant): Violation => checkRight(grant, 'read', account);
const isFiltered = (): Violation => undefined;

/** What a scoped caller needs for each query. A new query does not compile without an entry. */
export const SCOPED_QUERIES: { readonly [Kind in Query['kind']]: (query: QueryOf<Query, Kind>, grant: Grant) => Violation } = {
  get: readsAccounts,
  balances: readsAccounts,
  datedBalances: readsAccounts,
  statement: readsAccount,
  datedStatement: readsAccount,
  holds: readsAccount,
  hold: ({ hold }, grant) => checkHoldId(grant, hold.id),
  // The owner of a generated key is known only once its transaction has been read.
  transaction: ({ key }, grant) => (key.kind === 'generated' ? undefined : checkKey(grant, key)),
  keyAccess: ({ key }, grant) => checkKey(grant, key),
  transactions: ({ hold }, grant) => hold && checkHoldId(grant, hold.id),
  list: isFiltered,
  totals: isFiltered,
  tree: isFiltered,
  past: isFiltered,
  grants: () => 'listing the grants needs the role admin',
};

export function checkQuery(grant: Grant, query: Query): Violation {
  const check = SCOPED_QUERIES[query.kind] as (query: Query, grant: Grant) => Violation;
  return check(query, grant);
}

/** The parts of `range` that the grant may read. They are disjoint, and in ascending order. */
export function readableRanges(grant: Grant, range: IdRange): IdRange[] {
  const granted = grant.fields.read
    .map((pattern) => (pattern.endsWith('*') ? prefixRange(pattern.slice(0, -1)) : { from: pattern, before: successorOf(pattern) }))
    .sort((left, right) => (left.from < right.from ? -1 : 1));
  const ranges: IdRange[] = [];
  for (let { from, before } of granted) {
    const lowest = ranges.at(-1)?.before ?? range.from;
    if (from < lowest) from = lowest;
    if (before > range.before) before = range.before;
    if (from < before) ranges.push({ from, before });
  }
  return ranges;
}

/** A hold can be read by a caller that may read one of its accounts, or that may change it. */
export function checkFoundHold(grant: Grant, hold: FoundHold): Violation {
  return grant.allows('read', hold.from) || grant.allows('read', hold.to) ? undefined : checkMovement(grant, hold, 'the hold');
}

/** The encoded transaction and outcome for a caller. `undefined` if it may not see the transaction at all. */
export function visibleTransaction(grant: Grant | undefined, posted: Posted): VisibleTransaction | undefined {
  const { row } = posted;
  if (grant === undefined)
    return { transaction: row.transaction, outcome: row.outcome, accounts: posted.row.decodeOutcome().accounts, isOwn: true };
  const label = posted.label();
  const visible = visibleTo(grant, label, posted.row.decodeOutcome());
  if (visible === undefined) return undefined;
  const { isOwn, outcome } = visible;
  const transaction = isOwn ? row.transaction : onlyType(label.type);
  return { transaction, outcome: encodeVisible(visible), accounts: outcome.accounts, isOwn };
}

function onlyType(type: string): Uint8Array {
  writeBareTransaction(writer, type, 'named', new Uint8Array(0));
  return writer.take();
}
