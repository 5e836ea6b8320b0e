// The public types of tails: their options, pages and states.
import type { CommittedTransaction } from './api.ts';
import type { Tags } from './api-account-annotations.ts';

/**
 * Selects the transactions of a tail. A transaction must meet every condition that is given, and each list has 1 to
 * 256 alternatives. The node applies the filter, so other transactions are not sent. For a scoped caller, it applies
 * to what the grant shows: a hidden field never matches.
 */
export interface TailFilter {
  /** Selects the transactions with one of these types. Default: any type. */
  readonly types?: readonly string[] | undefined;
  /** Selects the transactions with one of these headers. Default: any header. */
  readonly headers?: readonly number[] | undefined;
  /**
   * Selects the transactions with a write or append lock whose name starts with one of these prefixes. For example,
   * `stock/` selects every transaction that puts or deletes a key with that prefix. Default: no condition on locks.
   */
  readonly lockPrefixes?: readonly (string | Uint8Array)[] | undefined;
  /**
   * Selects the transactions that touched one of these accounts: they posted a leg, changed a hold, or opened or
   * updated the account. Ids are compared exactly. A scoped caller needs `read` on each. Default: no condition on
   * accounts.
   */
  readonly accounts?: readonly string[] | undefined;
  /** Like `accounts`, for the accounts whose id starts with one of these prefixes. Default: no condition. */
  readonly accountPrefixes?: readonly string[] | undefined;
  /** Selects the transactions whose `caller` is one of these names. Default: any caller, or none. */
  readonly callers?: readonly string[] | undefined;
  /**
   * Selects the transactions that have all of these tags, at most 8. A request that `transact` refused matches only if
   * `types` lists `transact.answer`. Default: no condition on tags.
   */
  readonly tags?: Tags | undefined;
  /**
   * With `true`, a decline matches `accounts` and `accountPrefixes` by its attempted leg, and `tags` by those of its
   * request, and its `declined` describes that leg. Its type is `ledgerline.void`. Default: a decline matches none of
   * these three conditions.
   */
  readonly declined?: boolean | undefined;
}

/** The options of `ledger.tail()`. */
export interface TailOptions extends TailFilter {
  /** The partition to read, numbered from 1. Default: the partition of `after`, or 1. */
  readonly partition?: number | undefined;
  /**
   * Instead of `partition`: merges several partitions into one tail. Each partition keeps its order, and there is no
   * order between them: transactions are delivered as they arrive. Cannot be combined with `from`, `to` or `node`.
   */
  readonly partitions?: 'all' | readonly number[] | undefined;
  /** The first offset to deliver. Default: 1. */
  readonly from?: number | undefined;
  /**
   * Instead of `from`: resumes after this cursor, the `place` of the last transaction that you applied. The tail fails
   * with OTHER_HISTORY if the log does not contain that transaction, because the cluster was restored to an older state
   * or is a different cluster. A cursor at or below `restoredOffset` stays valid after a restore. With
   * `partitions`, pass a list with at most one cursor per partition. A partition without a cursor is read from the
   * beginning.
   */
  readonly after?: string | readonly string[] | undefined;
  /**
   * Instead of `from`: starts with the first transaction committed at or after this time, by the cluster's clock. A
   * number is milliseconds since 1970. If no such transaction exists yet, the tail starts with the next one. It fails
   * with COMPACTED if transactions from that time may be neither retained nor archived.
   */
  readonly since?: Date | number | undefined;
  /** The last offset to deliver, after which the tail ends. Default: the tail never ends. */
  readonly to?: number | undefined;
  /**
   * With `false`, the node omits the content of each transaction, and reading its `data`, `deltas` or `payload` throws
   * INVALID. `ledger.get()` fetches the whole transaction. Default: `true`.
   */
  readonly data?: boolean | undefined;
  /** With `true`, each transaction has `assets`. Default: `false`. */
  readonly assets?: boolean | undefined;
  /** The id of the only node to read from. Default: any node, with automatic failover. */
  readonly node?: string | undefined;
  /** Cancels the tail, which then rejects with ABORTED. */
  readonly signal?: AbortSignal | undefined;
  /** Called on each change of state. */
  readonly onState?: ((state: TailState) => void) | undefined;
}

/** The matching transactions in a range of the log, and the position at which that range ends. */
export interface TailPage<Transaction = CommittedTransaction> {
  /** The partition that the page belongs to. */
  readonly partition: number;
  /** The transactions, in log order. Empty if none in this range matches the filter. */
  readonly transactions: readonly Transaction[];
  /** The last offset that the page covers, whether or not that transaction is visible and matches the filter. */
  readonly offset: number;
  /**
   * The cursor from which to resume, for `TailOptions.after`. Store it atomically with the data that you derive from
   * the transactions, even if there are none.
   */
  readonly place?: string | undefined;
}

/**
 * The state of a tail, as passed to `onState`.
 * - `connecting`: no node has responded yet.
 * - `catching-up`: the tail lags by `behind` committed transactions, or is blocked by `waitsFor`.
 * - `live`: every committed transaction up to `offset` is known to have been delivered.
 * - `reconnecting`: the node failed with `cause`, and the tail is retrying.
 * - `closed`: the tail has ended.
 */
export type TailState = TailStates & {
  /** The partition that the state applies to. Set if the tail reads several. */
  readonly partition?: number | undefined;
};

/** The variants of `TailState`. */
type TailStates =
  | { readonly kind: 'connecting'; readonly attempt: number }
  | { readonly kind: 'catching-up'; readonly behind: number; readonly waitsFor?: TailWait | undefined }
  | { readonly kind: 'live'; readonly offset: number }
  | { readonly kind: 'reconnecting'; readonly attempt: number; readonly cause: unknown }
  | { readonly kind: 'closed' };

/** Why a tail that is not live cannot make progress. */
export type TailWait =
  /**
   * The log ends at offset `committed`, which is before `from`. The tail becomes live once the log reaches that offset.
   * Check that this is the right cluster.
   */
  | { readonly what: 'log'; readonly committed: number; readonly from: number }
  /** For two seconds, the node has had no leader or could not follow it, so it may lack committed transactions. */
  | { readonly what: 'leader' };
