// The public types of views and consumers: what a service derives from the log.
import type { CallOptions, CommittedTransaction } from './api.ts';
import type { Tags } from './api-account-annotations.ts';
import type { Store } from './api-store.ts';

/** Options common to views and consumers. */
export interface FollowOptions<Db> {
  /**
   * The name of the view or consumer: 1 to 40 characters of `[a-z0-9_]`. Instances with the same name and store share
   * one lease: the holder does the work, and another instance takes over when it closes or crashes.
   */
  readonly name: string;
  /** The service's database. It holds the checkpoints, the lease, the dead letters and the tables of a view. */
  readonly store: Store<Db>;
  /** The partitions to read. Default: all. */
  readonly partitions?: readonly number[] | undefined;
  /** Selects the transactions of these types. Default: all types. */
  readonly types?: readonly string[] | undefined;
  /** Selects the transactions that touched one of up to 256 accounts; see `TailFilter.accounts`. Default: no filter. */
  readonly accounts?: readonly string[] | undefined;
  /** Selects the transactions that touched an account with one of up to 256 prefixes. Default: no filter. */
  readonly accountPrefixes?: readonly string[] | undefined;
  /** Selects the transactions whose `caller` is one of up to 256 names. Default: no filter. */
  readonly callers?: readonly string[] | undefined;
  /** Selects the transactions that have all of these tags; see `TailFilter.tags`. Default: no filter. */
  readonly tags?: Tags | undefined;
  /**
   * The lease timeout in milliseconds, at least 100. Another instance takes over a lease that was not renewed for this
   * long. A holder whose store is too slow for it extends the timeout, up to 16 times. Default: 5,000.
   */
  readonly takeoverMs?: number | undefined;
  /**
   * A call of `handle`, `apply`, `applyState` or `clear` that runs for more than this many milliseconds is reported
   * with a process warning and as `stall` in the state. The call is not interrupted. Default: 10,000.
   */
  readonly slowMs?: number | undefined;
  /** Called on each change of state. If it throws or rejects, the error becomes a process warning. */
  readonly onState?: ((state: FollowState) => void) | undefined;
}

/** The state of one instance of a view or consumer. */
export type FollowState =
  /** Another instance holds the lease. */
  | { readonly kind: 'waiting' }
  /** This instance holds the lease and is behind the log. `stall` is set while a call exceeds `slowMs`. */
  | { readonly kind: 'catching-up'; readonly stall?: Stall | undefined }
  /** Everything that was committed when this state was entered has been processed. */
  | { readonly kind: 'live' }
  /** The cluster, the store or the handler failed, and the operation is being retried. */
  | { readonly kind: 'retrying'; readonly cause: unknown }
  /** Processing has stopped until an operator intervenes. `error` names the transaction and the cause. */
  | { readonly kind: 'stopped'; readonly error: Error };

/** A call of one of the service's functions that has exceeded `slowMs` and has not returned. */
export interface Stall {
  /** The function that has not returned. */
  readonly callback: 'handle' | 'apply' | 'applyState' | 'clear';
  /** The partition of the transaction that was passed to `handle` or `apply`. */
  readonly partition?: number | undefined;
  /** The offset of that transaction. */
  readonly offset?: number | undefined;
  /** The type of that transaction. */
  readonly type?: string | undefined;
  /** When the call started, in milliseconds since 1970. */
  readonly since: number;
}

/** How far a view or consumer is behind one partition. */
export interface PartitionLag {
  /** The number of the partition. */
  readonly partition: number;
  /** The stored checkpoint: every transaction up to this offset has been processed. */
  readonly checkpoint: number;
  /** The latest committed offset. */
  readonly committed: number;
  /** The lag in transactions: `committed - checkpoint`. It includes those that are filtered out or hidden. */
  readonly lag: number;
  /**
   * The age of the first transaction after the checkpoint, in milliseconds. 0 if there is no lag, and `undefined` if
   * that transaction cannot be read.
   */
  readonly lagMs: number | undefined;
  /**
   * Set if a change of the caller's grant or role has affected what the filter delivers: the first offset that was read
   * with the new rights. `rebuild()` or `moveTo()` clears it.
   */
  readonly rightsChangedAt?: number | undefined;
}

/**
 * The status of a view or consumer. The lag comes from the store and the cluster, so every instance reports it, with or
 * without the lease.
 */
export interface FollowStatus {
  /** The state of this instance; `undefined` until it has first checked the lease. */
  readonly state: FollowState | undefined;
  /** The lag in transactions, summed over all partitions. */
  readonly lag: number;
  /** The lag of each partition. */
  readonly partitions: readonly PartitionLag[];
}

/** A dead letter: a transaction that could not be applied or handled, and was skipped. */
export interface DeadLetter {
  /** The partition of the transaction. */
  readonly partition: number;
  /** The offset of the transaction. */
  readonly offset: number;
  /** The type of the transaction. */
  readonly type: string;
  /** The idempotency key that the handler received. Set for consumers only. */
  readonly idempotencyKey?: string | undefined;
  /** The message of the error that the service's function threw, truncated to 1,000 characters. */
  readonly error: string;
}

/** A change to one key of the cluster's state, as passed to `applyState`. */
export interface StateChange {
  /** The state key. */
  readonly key: Uint8Array;
  /** The new value. `undefined` if the key was deleted. */
  readonly value: Uint8Array | undefined;
}

/** The options of `ledger.view()`. */
export interface ViewOptions<Db, Transaction = CommittedTransaction> extends FollowOptions<Db> {
  /** Initializes an empty view: creates the tables, or deletes their rows. */
  readonly clear: (db: Db) => void | Promise<void>;
  /**
   * Applies one transaction to the tables. It runs in the same database transaction that advances the checkpoint, so
   * each transaction takes effect exactly once. It must change nothing but `db`: it runs again if the commit fails.
   */
  readonly apply: (transaction: Transaction, db: Db) => void | Promise<void>;
  /**
   * Upserts keys of the cluster's state into the tables. If the start of the log is neither retained nor archived, the
   * view is initialized from the state instead. Without this function, the view stops with COMPACTED in that case.
   * The state has no accounts, so the view stops with INVALID if the partition has any, unless it ignores them.
   */
  readonly applyState?: ((changes: readonly StateChange[], db: Db) => void | Promise<void>) | undefined;
  /**
   * Declares that the tables depend only on deltas, and not on legs, holds or accounts. The view can then start from
   * `applyState` in a partition that has accounts. Default: false.
   */
  readonly ignoresAccounts?: boolean | undefined;
  /**
   * What happens when `apply` throws. `stop`, the default: the view stops at that transaction, and reads reject with
   * the error. `dead-letter`: the transaction is recorded in `view.deadLetters()`, and the view continues.
   */
  readonly onFailure?: 'stop' | 'dead-letter' | undefined;
}

/** The options of `view.read()`. */
export interface ViewReadOptions extends CallOptions {
  /**
   * The freshness that the read waits for.
   * - `everything`, the default: the tables include all transactions acknowledged anywhere before the call.
   * - A cursor, such as the `place` of a receipt: the tables include that transaction.
   * - `anything`: no requirement. This works while the cluster is unavailable.
   *
   * Except with `anything`, the read also waits if the tables were built without a transaction that this instance's
   * `types` select.
   */
  readonly after?: 'everything' | 'anything' | (string & {}) | undefined;
}

/**
 * The progress of a view's initial build or rebuild, whose tables do not serve reads yet. Offsets are summed over the
 * view's partitions.
 */
export interface BuildProgress {
  /** The number of the build, as it appears in the name of its namespace in the store. */
  readonly build: number;
  /** The sum of the offsets that the build has applied. */
  readonly applied: number;
  /** The sum of the committed offsets. It grows while the build runs. */
  readonly total: number;
}

/** The options of `view.rebuild()`. */
export interface RebuildOptions extends CallOptions {
  /**
   * Discards a running build instead of joining it. Use it if that build was started with a faulty `apply`. Default:
   * false.
   */
  readonly restart?: boolean | undefined;
  /**
   * Called at the start, up to four times a second while the build advances, and at the end. If it throws or rejects,
   * the error becomes a process warning.
   */
  readonly onProgress?: ((progress: BuildProgress) => void) | undefined;
}

/** The result of `view.status()`. */
export interface ViewStatus extends FollowStatus {
  /** The progress of the initial build or of a rebuild. `undefined` if neither is running. */
  readonly building: BuildProgress | undefined;
  /**
   * True if the serving tables may lack transactions that this instance's filter selects. Reads then wait for a new
   * build.
   */
  readonly lacksTypes: boolean;
}

/** A projection of the log: tables in the service's own database. */
export interface View<Db> extends AsyncDisposable {
  /** Waits until the tables satisfy `after`, then runs `query` on one snapshot. `query` may be retried. */
  read<T>(query: (db: Db) => T | Promise<T>, options?: ViewReadOptions): Promise<T>;
  /**
   * Rebuilds the view in new tables while the current ones keep serving reads, and resolves when the new tables have
   * replaced them. It joins a build that is already running. The build continues after a deadline or a crash of this
   * instance. It also transfers a view of another caller to this one. Default deadline: none.
   */
  rebuild(options?: RebuildOptions): Promise<void>;
  /** Returns the lag of the serving tables, and the progress of a running build. */
  status(options?: CallOptions): Promise<ViewStatus>;
  /** Returns the dead letters of the serving tables. */
  deadLetters(): Promise<readonly DeadLetter[]>;
  /** Stops applying and releases the lease. The tables remain. Idempotent. */
  close(): Promise<void>;
}

/** The context of one handler call, passed as its second argument. */
export interface HandlerContext {
  /** How many times this instance has already called the handler with this transaction. */
  readonly attempt: number;
  /**
   * An idempotency key of 32 characters of `[0-9a-f]` that identifies the transaction. Pass it to the receiver so that
   * it can detect a redelivery. Every consumer gets the same key: add a suffix if one receiver performs two actions for
   * the same transaction. It is a hash of the transaction's key. For a decline, and outside the `keyPrefix` of a
   * scoped caller, it is a hash of the partition, offset and timestamp. It can then change with the role or prefix.
   */
  readonly idempotencyKey: string;
  /**
   * Aborted after `timeoutMs`, when the lease may be lost, and when the consumer stops or closes. The handler must then
   * finish promptly or throw. It must not return with its work incomplete, because returning acknowledges the
   * transaction.
   */
  readonly signal: AbortSignal;
}

/** Transactions with equal keys are handled in log order. Keys are compared as strings, or as bytes. */
export type OrderKey = string | number | bigint | Uint8Array | null | undefined;

/** The options of `ledger.consume()`. */
export interface ConsumeOptions<Transaction = CommittedTransaction> extends FollowOptions<unknown> {
  /**
   * Performs a side effect outside the log: a webhook, a message, a bank payment. It is called at least once for each
   * transaction, so it must be idempotent: pass on the `idempotencyKey`. Returning acknowledges the transaction.
   */
  readonly handle: (transaction: Transaction, context: HandlerContext) => unknown;
  /**
   * With `true`, the handler also receives the declines that match the filter; see `TailFilter.declined`. They have
   * `declined` and no legs. If `types` is set, it must list `ledgerline.void`. Default: `false`.
   */
  readonly declined?: boolean | undefined;
  /** With `true`, each transaction has `assets`. Default: `false`. */
  readonly assets?: boolean | undefined;
  /**
   * Where a new consumer starts. The position is stored once, before anything is handled. `now` is the committed
   * offset, which `consume` requests at once. Default: `beginning`.
   */
  readonly from?: 'beginning' | 'now' | undefined;
  /**
   * If a restore has lost transactions that were already handled, continue after `restoredOffset` instead of stopping
   * with OTHER_HISTORY. Those that are resubmitted are handled again. A checkpoint of an unknown cluster is never
   * rewound, nor is that of a scoped caller that receives transactions outside its `keyPrefix`. Default: false.
   */
  readonly rewind?: boolean | undefined;
  /**
   * The maximum number of concurrent handler calls in each partition, up to 10,000. Above 1, calls are unordered unless
   * `orderBy` is set. Default: 1.
   */
  readonly concurrency?: number | undefined;
  /**
   * Returns the ordering key of a transaction, synchronously. In each partition, transactions with the same key are
   * handled one at a time in log order, and a slow or failing key does not block other keys. `null` and `undefined`
   * count as one key. If it throws, `onFailure` applies without retries.
   */
  readonly orderBy?: ((transaction: Transaction) => OrderKey) | undefined;
  /**
   * The timeout of one handler call, in milliseconds. When it expires, `signal` is aborted and the attempt fails, even
   * if the handler never returns. Default: none.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * The maximum number of attempts per transaction, with exponential backoff. A restart resets the count. Default: 10.
   */
  readonly attempts?: number | undefined;
  /**
   * What happens after the last attempt. `stop`, the default: the consumer ends with a StoppedError, and the next start
   * retries the transaction. `dead-letter`: the transaction is recorded in `consumer.deadLetters()` and skipped.
   */
  readonly onFailure?: 'stop' | 'dead-letter' | undefined;
}

/** A running consumer: it calls a handler for each transaction, and stores a checkpoint. */
export interface Consumer extends AsyncDisposable {
  /** Resolves when the consumer or its client is closed. Rejects with the cause if the consumer stops. */
  readonly ended: Promise<void>;
  /** Returns the state of this instance and the lag of the stored checkpoints. */
  status(options?: CallOptions): Promise<FollowStatus>;
  /** Returns the dead letters of all instances, ordered by partition and offset. */
  deadLetters(): Promise<readonly DeadLetter[]>;
  /** Calls the handler once for each dead letter, and removes those that succeed. Returns the rest. */
  retryDeadLetters(): Promise<readonly DeadLetter[]>;
  /**
   * Moves the checkpoint, so that the partition continues at `offset`. Works while instances run, and after they have
   * stopped. A forward move does not repeat later transactions that were handled concurrently. A move accepts changed
   * rights in that partition, and a move by another caller releases the checkpoint to the next lease holder.
   */
  moveTo(position: { readonly partition: number; readonly offset: number }): Promise<void>;
  /**
   * Waits for running handlers, stores the checkpoint and releases the lease. Idempotent. If a handler awaits this
   * call, it resolves early, and `ended` resolves when the checkpoint is stored.
   */
  close(): Promise<void>;
}
