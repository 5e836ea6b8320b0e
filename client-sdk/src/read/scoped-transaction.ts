// The log as a scoped caller reads it: transactions without their hidden fields, and offsets without a transaction. The
// node decides what is visible. This file keeps the SDK from taking what is hidden for empty or missing.

import { LINKS } from '../../model/outcome.ts';
import { maybeOnlyType } from '../../protocol/transaction.ts';
import { latin1, type WireReader } from '../../protocol/wire.ts';
import type { CommittedTransaction } from '../api/api.ts';
import type { TailPage } from '../api/api-tail.ts';
import { LedgerlineError } from '../api/errors.ts';
import { positionId, type TransactionPosition, transactionId, withOutcome, withoutData, withoutOutcome } from './committed-transaction.ts';

/** Marks a transaction whose key has the caller's key prefix. */
const INSIDE_PREFIX = Symbol('inside the key prefix');
/** Marks a transaction whose key is visible, but lacks the caller's key prefix. */
const OUTSIDE_PREFIX = Symbol('outside the key prefix');
/** Marks a scoped page. Its value is the timestamp of the page's last offset. */
const SCOPED_UNTIL = Symbol('scoped until');

/** Like `committedRange`, for a batch of a scoped tail. Throws WireError. */
export function scopedTransaction(
  reader: WireReader,
  where: TransactionPosition,
  outcome: Uint8Array | undefined,
  { keyPrefix, omitData }: { readonly keyPrefix: string; readonly omitData: boolean },
): CommittedTransaction {
  const complete = (fields: object): CommittedTransaction => {
    const transaction = fields as CommittedTransaction;
    return withOutcome(omitData ? withoutData(transaction) : transaction, where, outcome);
  };
  const type = maybeOnlyType(reader);
  if (type !== undefined) {
    const foreign = complete({ ...where, type, isVoid: false, legs: [] });
    if (Object.keys(foreign.tags ?? {}).length === 0) Reflect.deleteProperty(foreign, 'tags');
    return foreign;
  }
  const whole = withoutOutcome(reader, where);
  const { key } = whole;
  if ('named' in key && keyPrefix !== '' && latin1(Buffer.from(key.named)).startsWith(keyPrefix))
    return Object.defineProperty(complete(whole), INSIDE_PREFIX, { value: true });
  // `readKeys` does not reveal locks and deltas.
  const { locks: _locks, deltas: _deltas, ...readable } = whole;
  return Object.defineProperty(complete('named' in key ? readable : whole), OUTSIDE_PREFIX, { value: true });
}

/** A handler gets empty `tags` if none is visible, so that a payer cannot make it throw by omitting a tag. */
export function withTags(transaction: CommittedTransaction): CommittedTransaction {
  return transaction.key === undefined && transaction.tags === undefined ? Object.assign(transaction, { tags: {} }) : transaction;
}

/**
 * The `idempotencyKey` of a consumer. A hash of a key outside the caller's prefix would confirm a guess of that key.
 * The key of a decline can commit after a restore, and that payment must not pass for a redelivery.
 */
export function idempotencyKeyOf(transaction: CommittedTransaction): string {
  const { key, isVoid } = transaction;
  return key === undefined || isVoid || OUTSIDE_PREFIX in transaction ? positionId(transaction) : transactionId(key);
}

/**
 * The names of the parts of a transaction that another grant could hide. Dead letters store them. The legs and holds of
 * a foreign transaction follow from its readable accounts, which are those with a balance.
 */
export interface VisibleParts {
  readonly account: readonly string[];
  readonly tag: readonly string[];
  readonly key: readonly string[];
  readonly hold: readonly string[];
}

/** `undefined` unless a scoped caller has read the transaction. */
export function visiblePartsOf(transaction: CommittedTransaction): VisibleParts | undefined {
  const isScoped = OUTSIDE_PREFIX in transaction || INSIDE_PREFIX in transaction || transaction.key === undefined;
  return isScoped ? partsOf(transaction) : undefined;
}

function partsOf(transaction: CommittedTransaction): VisibleParts {
  const { key, balances = {}, tags = {}, holds = [] } = transaction;
  const linked = LINKS.flatMap((link) => transaction[link] ?? []);
  return {
    account: Object.keys(balances),
    tag: Object.keys(tags),
    key: [key, ...linked.map((original) => original.key)].flatMap((one) => (one === undefined ? [] : String(one))),
    hold: holds.flatMap(({ id }) => id ?? []),
  };
}

/** Throws if the transaction lacks a part that an earlier read of it had. */
export function checkStillVisible(earlier: VisibleParts, transaction: CommittedTransaction): void {
  const present = partsOf(transaction);
  for (const kind of ['key', 'account', 'tag', 'hold'] as const) {
    const names = new Set(present[kind]);
    const hidden = earlier[kind].find((name) => !names.has(name));
    if (hidden === undefined) continue;
    const right = kind === 'account' ? '`read`' : kind === 'tag' ? '`readTags`' : '`keyPrefix` or `readKeys`';
    throw new Error(`${right} no longer covers the ${kind} '${hidden}' of this transaction: restore the grant, then retry`);
  }
}

export function asScopedPage(page: TailPage, timestamp: number): TailPage {
  return Object.defineProperty(page, SCOPED_UNTIL, { value: timestamp });
}

/** Throws FORBIDDEN if a grant may hide transactions of the page. `task` needs all of them. */
export function checkUnscoped(page: TailPage, task: string): TailPage {
  if (!(SCOPED_UNTIL in page)) return page;
  throw new LedgerlineError('FORBIDDEN', `a scoped caller cannot ${task} in partition ${page.partition}`, { denial: 'scope' });
}

/** The cause of the FORBIDDEN for a hidden offset. It has what every scoped caller may know of that offset. */
class HiddenTransaction extends Error {
  readonly place: string | undefined;
  readonly timestamp: number;

  constructor(page: TailPage) {
    super('the transaction is hidden');
    this.place = page.place;
    this.timestamp = Reflect.get(page, SCOPED_UNTIL);
  }
}

/** The transaction of a page that covers one offset. Throws FORBIDDEN if it is hidden. */
export function onlyTransactionOf(page: TailPage): CommittedTransaction {
  const { transactions, offset, partition } = page;
  if (transactions[0] !== undefined) return transactions[0];
  const message = `the grant of this scoped caller hides the transaction at offset ${offset} of partition ${partition}`;
  throw new LedgerlineError('FORBIDDEN', message, { denial: 'scope', cause: new HiddenTransaction(page) });
}

/** A rejection handler of `get`, for callers that need only the cursor or the time of an offset. */
export function positionIfHidden(error: unknown): Pick<CommittedTransaction, 'place' | 'timestamp'> {
  if (LedgerlineError.is(error) && error.cause instanceof HiddenTransaction) return error.cause;
  throw error;
}
