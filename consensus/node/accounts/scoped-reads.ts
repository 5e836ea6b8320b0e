// What a scoped caller may read (client.proto, "Scoped callers"): the check of each query, and what is removed from its
// result. Reports scan only the ranges of ids that the caller may read.

import { ByteWriter } from '#model/bytes.js';
import type { Grant } from '../../accounts/grant.ts';
import { checkHoldId, checkKey, checkMovement, checkRight, type Violation } from '../../accounts/grant-checks.ts';
import { type IdRange, prefixRange, successorOf } from '../../accounts/ordered-ids.ts';
import { writeBareTransaction } from '../../accounts/outcome.ts';
import { isOwnTransaction, visibleForeignOutcome, visibleOwnOutcome } from '../../accounts/visible-outcome.ts';
import type {
  AccountQuery,
  AccountScanQuery,
  FoundHold,
  LoggedDecoder,
  TransactionLabel,
  TransactionRef,
} from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { defined } from '../../vocabulary/assert.ts';

type Query = AccountQuery | AccountScanQuery;
type QueryOf<One, Kind> = One extends { readonly kind: infer Kinds } ? (Kind extends Kinds ? One : never) : never;

export interface VisibleTransaction {
  readonly transaction: Uint8Array;
  readonly outcome: Uint8Array;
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

/** `undefined` if the caller may not see the transaction at all. */
export function visibleTransaction(
  grant: Grant,
  decoder: LoggedDecoder,
  transaction: Uint8Array,
  outcome: Uint8Array,
): VisibleTransaction | undefined {
  const label = decoder.labelOf(transaction, outcome);
  if (isOwn(grant, label, outcome)) return { transaction, outcome: visibleOwnOutcome(grant, outcome), isOwn: true };
  const visible = visibleForeignOutcome(grant, outcome);
  if (visible === undefined) return undefined;
  writeBareTransaction(writer, label.type, 'named', new Uint8Array(0));
  return { transaction: writer.take(), outcome: visible, isOwn: false };
}

/** A decoder for the statements of a scoped caller. */
export function scopedDecoder(grant: Grant, decoder: LoggedDecoder): LoggedDecoder {
  const labelOf = (transaction: Uint8Array, outcome: Uint8Array): TransactionLabel => {
    const label = decoder.labelOf(transaction, outcome);
    const reverses = label.reverses.map((original) => visibleReference(grant, original));
    return isOwn(grant, label, outcome)
      ? { ...label, reverses }
      : { key: undefined, type: label.type, effectiveAt: label.effectiveAt, tags: '', reverses };
  };
  return { ...decoder, labelOf };
}

export function visibleReference(grant: Grant, { key, offset }: TransactionRef): TransactionRef {
  return { key: key?.kind === 'named' && grant.owns(key.bytes) ? key : undefined, offset };
}

function isOwn(grant: Grant, { key, type }: TransactionLabel, outcome: Uint8Array): boolean {
  return isOwnTransaction(grant, { key: defined(key, 'the key of a logged transaction'), type }, outcome);
}
