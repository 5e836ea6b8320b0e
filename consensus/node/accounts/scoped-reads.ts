// What a scoped caller may read (client.proto, "Scoped callers"): the check of each query, and what is removed from its
// result. Reports scan only the ranges of ids that the caller may read.

import { ByteWriter } from '#model/bytes.js';
import type { Outcome, TransactionKey } from '#model/outcome.js';
import { bytesTag, varintTag, writeHeader } from '#model/protobuf-fields.js';
import type { Grant } from '../../accounts/grant.ts';
import { checkHoldId, checkKey, checkMovement, checkRight, type Violation } from '../../accounts/grant-checks.ts';
import { type IdRange, prefixRange, successorOf } from '../../accounts/ordered-ids.ts';
import { writeBareTransaction } from '../../accounts/outcome.ts';
import { encodeVisible, type Visible, visibleTo } from '../../accounts/visible-outcome.ts';
import type { AccountQuery, AccountScanQuery, FoundHold } from '../../ports/account-reads.ts';
import type { ByteString, HoldId } from '../../vocabulary/accounts.ts';
import { fieldReaderOf, type Posted } from '../../vocabulary/posted.ts';

type Query = AccountQuery | AccountScanQuery;
type QueryOf<One, Kind> = One extends { readonly kind: infer Kinds } ? (Kind extends Kinds ? One : never) : never;

export interface VisibleTransaction extends Pick<Visible, 'isOwn' | 'showsKey'> {
  readonly transaction: Uint8Array;
  readonly outcome: Uint8Array;
  /** The decoded `outcome`. Searches and filters must test nothing else. */
  readonly fields: Outcome;
}

/** The protobuf tags of the type, header, key, read offset and data of a `Transaction`. */
const READABLE_BY_KEY = [bytesTag(1), varintTag(2), bytesTag(4), bytesTag(5), varintTag(6), bytesTag(7)];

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
  hold: ({ hold }, grant) => checkReadableHold(grant, hold),
  // The owner of a generated key is known only once its transaction has been read.
  transaction: ({ key, ownOnly }, grant) => (key.kind === 'generated' ? undefined : (ownOnly ? checkKey : checkReadableKey)(grant, key)),
  keyAccess: ({ key }, grant) => checkReadableKey(grant, key),
  transactions: ({ hold }, grant) => hold && checkReadableHold(grant, hold),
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

/** A hold can be read by a caller that may read one of its accounts, may change it, or has its prefix in `readKeys`. */
export function checkFoundHold(grant: Grant, hold: FoundHold): Violation {
  if (grant.fields.readKeys.some((prefix) => hold.id.startsWith(prefix))) return undefined;
  return grant.allows('read', hold.from) || grant.allows('read', hold.to) ? undefined : checkMovement(grant, hold, 'the hold');
}

export function checkReadableKey(grant: Grant, key: TransactionKey): Violation {
  if (key.kind === 'named' && grant.forKeyedReads.readsKey(key.bytes)) return undefined;
  if (grant.fields.reverseKeys.length > 0)
    return 'the key to read must begin with its `keyPrefix`, or with one of its `readKeys` or `reverseKeys`';
  return withoutPrefix(grant, 'the idempotency key', checkKey(grant, key));
}

function checkReadableHold(grant: Grant, { id }: HoldId): Violation {
  return grant.readsKey(id) ? undefined : withoutPrefix(grant, 'the id of the hold', checkHoldId(grant, id));
}

/** `notOwned` is the violation of a caller that has no `readKeys`. */
function withoutPrefix({ fields }: Grant, name: string, notOwned: Violation): Violation {
  if (fields.readKeys.length === 0) return notOwned;
  return `${name} must begin with ${fields.keyPrefix === '' ? '' : 'its `keyPrefix` or '}one of its \`readKeys\``;
}

/** The encoded transaction and outcome for a caller. `undefined` if it may not see the transaction at all. */
export function visibleTransaction(grant: Grant | undefined, posted: Posted): VisibleTransaction | undefined {
  if (grant === undefined)
    return { transaction: posted.transaction, outcome: posted.outcome, fields: posted.decodeOutcome(), isOwn: true, showsKey: true };
  const label = posted.label();
  const visible = visibleTo(grant, label, posted.decodeOutcome());
  if (visible === undefined) return undefined;
  const { isOwn, showsKey, outcome } = visible;
  const transaction = isOwn ? posted.transaction : showsKey ? withoutLocksAndDeltas(posted.transaction) : onlyType(label.type);
  return { transaction, outcome: encodeVisible(outcome), fields: outcome, isOwn, showsKey };
}

/** Locks and deltas belong to the key-value state, which no grant covers. */
function withoutLocksAndDeltas(transaction: Uint8Array): Uint8Array {
  const kept: Uint8Array[] = [];
  for (const fields = fieldReaderOf(transaction); !fields.isAtEnd; ) {
    const { at } = fields;
    const tag = fields.varint();
    fields.skip(tag);
    if (READABLE_BY_KEY.includes(tag)) kept.push(transaction.subarray(at, fields.at));
  }
  const bytes = kept.reduce((sum, { length }) => sum + length, 0);
  writeHeader(writer, 15, bytes);
  for (const field of kept) writer.copy(field, 0, field.length);
  return writer.take();
}

function onlyType(type: ByteString): Uint8Array {
  writeBareTransaction(writer, type, 'named', new Uint8Array(0));
  return writer.take();
}
