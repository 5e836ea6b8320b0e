// The public types of views and consumers: what a service derives from the log.
import type { CallOptions, CommittedTransaction } from './api.ts';
import type { Store } from './api-store.ts';

/** Options common to views and consumers. */
export interface FollowOptions<Db> {
  /**
   * 1 to 40 characters of `[a-z0-9_]`. Instances with the same name and store share one lease: the holder does the
   * work, and another instance takes over when it closes or crashes.
   */
  readonly name: string;
  readonly store: Store<Db>;
  /** Default: all. */
  readonly partitions?: readonly number[] | undefined;
  /** Only transactions of these types. Default: all. */
  readonly types?: readonly string[] | undefined;
  /** Another instance takes over a lease that was not renewed for this long. Default 5,000. */
  readonly takeoverMs?: number | undefined;
  /**
   * A call of `handle`, `apply`, `applyState` or `clear` that runs longer is reported with a process warning and as
   * `stall` in the state. The call is not interrupted. Default 10,000.
   */
  readonly slowMs?: number | undefined;
  /** Called on each change of state. If it throws or rejects, the error becomes a process warning. */
  readonly onState?: ((state: FollowState) => void) | undefined;
}

export type FollowState =
  /** Another instance holds the lease. */
  | { readonly kind: 'waiting' }
  /** This instance holds the lease and is behind the log. `stall` is set while a call exceeds `slowMs`. */
  | { readonly kind: 'catching-up'; readonly stall?: Stall | undefined }
  /** Everything that was committed when this state was entered has been processed. */
  | { readonly kind: 'live' }
  /** The cluster, the store or the handler failed, and the operation is being retried. */
  | { readonly kind: 'retrying'; readonly cause: unknown }
  /** Processing has stopped and needs an operator. `error` names the transaction and the cause. */
  | { readonly kind: 'stopped'; readonly error: Error };

/** A call of one of the service's functions that has exceeded `slowMs` and has not returned. */
export interface Stall {
  readonly callback: 'handle' | 'apply' | 'applyState' | 'clear';
  /** The transaction that was passed to `handle` or `apply`. */
  readonly partition?: number | undefined;
  readonly offset?: number | undefined;
  readonly type?: string | undefined;
  /** When the call started, in milliseconds since 1970. */
  readonly since: number;
}

/** How far a view or consumer is behind one partition. */
export interface PartitionLag {
  readonly partition: number;
  /** The stored checkpoint: every transaction up to this offset has been processed. */
  readonly checkpoint: number;
  readonly committed: number;
  /** `committed - checkpoint`. It includes transactions that `types` filters out. */
  readonly lag: number;
  /** Age of the first transaction after the checkpoint; 0 without lag, `undefined` if it cannot be read. */
  readonly lagMs: number | undefined;
}

/** The lag comes from the store and the cluster, so every instance reports it, with or without the lease. */
export interface FollowStatus {
  /** The state of this instance; `undefined` until it has first checked the lease. */
  readonly state: FollowState | undefined;
  /** The sum over `partitions`. */
  readonly lag: number;
  readonly partitions: readonly PartitionLag[];
}

/** A dead letter: a transaction that could not be applied or handled, and was skipped. */
export interface SetAside {
  readonly partition: number;
  readonly offset: number;
  readonly type: string;
  /** Consumers only: the key that the handler received. */
  readonly idempotencyKey?: string | undefined;
  /** The message of what the service's function threw. */
  readonly error: string;
}

/** A change of the cluster's state. `value` is `undefined` if the key was deleted. */
export interface StateChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

export interface ViewOptions<Db, Transaction = CommittedTransaction> extends FollowOptions<Db> {
  /** Initializes an empty view: creates the tables, or deletes their rows. */
  readonly clear: (db: Db) => void | Promise<void>;
  /**
   * Applies one transaction to the tables. It runs in the same database transaction that advances the checkpoint, so
   * each transaction takes effect exactly once. It must change nothing but `db`: it runs again if the commit fails.
   */
  readonly apply: (transaction: Transaction, db: Db) => void | Promise<void>;
  /**
   * Upserts keys of the cluster's state into the tables. If the start of the log was compacted, the view begins with
   * the state instead. Without this function it stops with COMPACTED.
   */
  readonly applyState?: ((changes: readonly StateChange[], db: Db) => void | Promise<void>) | undefined;
  /**
   * What happens when `apply` throws. `stop`, the default: the view stops there, and readers get the error.
   * `set aside`: the transaction becomes a dead letter in `view.setAside()`, and the view continues.
   */
  readonly onFailure?: 'stop' | 'set aside' | undefined;
}

export interface ViewReadOptions extends CallOptions {
  /**
   * What the tables must include. `everything`, the default: all transactions acknowledged anywhere before the call. A
   * `place`, such as that of a receipt: that transaction. In both cases the read also waits while the tables lack a
   * transaction of this instance's `types`. `anything`: no requirement; this works without the cluster.
   */
  readonly after?: 'everything' | 'anything' | (string & {}) | undefined;
}

/** The progress of a build that does not serve reads yet. Offsets are summed over the view's partitions. */
export interface BuildProgress {
  /** The number of the build, as in the name of its space. */
  readonly build: number;
  readonly applied: number;
  /** The committed offsets. They grow while the build runs. */
  readonly total: number;
}

export interface RebuildOptions extends CallOptions {
  /** Discards a running build instead of joining it. Use it if that build was started with a faulty `apply`. */
  readonly restart?: boolean | undefined;
  /**
   * Called at the start, up to four times a second while the build advances, and at the end. If it throws or rejects,
   * the error becomes a process warning.
   */
  readonly onProgress?: ((progress: BuildProgress) => void) | undefined;
}

export interface ViewStatus extends FollowStatus {
  /** The first build or rebuild that is running, if any. */
  readonly building: BuildProgress | undefined;
  /** The serving tables may lack transactions of this instance's `types`, so its reads wait for a new build. */
  readonly lacksTypes: boolean;
}

/** A projection of the log: tables in the service's own database. */
export interface View<Db> extends AsyncDisposable {
  /** Waits until the tables satisfy `after`, then runs `query` on one snapshot. `query` may be retried. */
  read<T>(query: (db: Db) => T | Promise<T>, options?: ViewReadOptions): Promise<T>;
  /**
   * Builds the view again next to the serving tables, and resolves when the new tables have replaced them. It joins a
   * build that is already running. The build continues after a deadline or a crash of this instance. Default deadline:
   * none.
   */
  rebuild(options?: RebuildOptions): Promise<void>;
  /** The lag of the serving tables, and the progress of a running build. */
  status(options?: CallOptions): Promise<ViewStatus>;
  /** The dead letters of the serving tables. */
  setAside(): Promise<readonly SetAside[]>;
  /** Stops applying and releases the lease. The tables remain. Idempotent. */
  close(): Promise<void>;
}

/** The second argument of a handler. */
export interface Handling {
  /** How many times this instance has already called the handler with this transaction. */
  readonly attempt: number;
  /**
   * 32 characters of `[0-9a-f]` that identify the transaction. Pass it to the receiver so that it can detect a
   * redelivery. Every consumer gets the same key: add a suffix if one receiver performs two actions for a transaction.
   */
  readonly idempotencyKey: string;
  /**
   * Aborted after `timeoutMs`, when the lease may be lost, and when the consumer stops or closes. Then finish soon or
   * throw. Never return early: returning acknowledges the transaction.
   */
  readonly signal: AbortSignal;
}

/** Transactions with equal keys are handled in log order. Keys are compared as strings, or as bytes. */
export type OrderKey = string | number | bigint | Uint8Array | null | undefined;

export interface ConsumeOptions<Transaction = CommittedTransaction> extends FollowOptions<unknown> {
  /**
   * Performs a side effect outside the log: a webhook, a message, a bank payment. It is called at least once for each
   * transaction, so it must be idempotent: pass on the `idempotencyKey`. Returning acknowledges the transaction.
   */
  readonly handle: (transaction: Transaction, handling: Handling) => unknown;
  /**
   * Where a new consumer starts. It is stored once, before anything is handled. Default `beginning`. With `now`, every
   * transaction committed after the first state `live` is handled.
   */
  readonly from?: 'beginning' | 'now' | undefined;
  /**
   * The maximum number of concurrent handler calls in each partition, up to 10,000. Default 1. Above 1, only `orderBy`
   * orders the calls.
   */
  readonly concurrency?: number | undefined;
  /**
   * Returns the ordering key of a transaction, synchronously. In each partition, transactions with the same key are
   * handled one at a time in log order, and a slow or failing key does not block other keys. `null` and `undefined`
   * count as one key. If it throws, `onFailure` applies without retries.
   */
  readonly orderBy?: ((transaction: Transaction) => OrderKey) | undefined;
  /** After this long, `signal` is aborted and the attempt fails, even if the handler never returns. Default: none. */
  readonly timeoutMs?: number | undefined;
  /** Attempts per transaction, with exponential backoff. A restart resets the count. Default 10. */
  readonly attempts?: number | undefined;
  /**
   * What happens after the last attempt. `stop`, the default: the consumer ends with a StoppedError, and the next start
   * retries the transaction. `set aside`: it becomes a dead letter in `consumer.setAside()` and is skipped.
   */
  readonly onFailure?: 'stop' | 'set aside' | undefined;
}

/** A reader of the log with a stored checkpoint. */
export interface Consumer extends AsyncDisposable {
  /** Resolves when the consumer or its client is closed. Rejects with the cause if the consumer stops. */
  readonly ended: Promise<void>;
  /** The lag of the stored checkpoints. */
  status(options?: CallOptions): Promise<FollowStatus>;
  /** The dead letters of all instances, by partition and offset. */
  setAside(): Promise<readonly SetAside[]>;
  /** Calls the handler once for each dead letter, and removes those that succeed. Returns the rest. */
  retrySetAside(): Promise<readonly SetAside[]>;
  /**
   * Moves the checkpoint, so that the partition continues at `offset`. Works while instances run, and after they have
   * stopped.
   */
  moveTo(place: { readonly partition: number; readonly offset: number }): Promise<void>;
  /** Waits for running handlers, stores the checkpoint and releases the lease. Idempotent. */
  close(): Promise<void>;
}
