// The public types of the embedded journal.

/** Identifies an open transaction in this process. A `Journal` never reuses an id. */
export type TransactionId = number & { readonly transactionId: unique symbol };

/** One object of a transaction, as it was logged. */
export interface JournalObject {
  /** Identifies the data that the object modifies. An object without a key is assumed to modify anything. */
  readonly key: string | undefined;
  readonly bytes: Uint8Array;
}

/** A committed transaction. */
export interface JournalTransaction {
  /** Its position in the journal: 1, 2, 3 and so on, without gaps. */
  readonly offset: number;
  readonly objects: readonly JournalObject[];
}

/**
 * Applies committed transactions to the application's store. Delivery is at least once: after a crash,
 * transactions beyond the last saved offset are delivered again. Make `apply` idempotent, for example by writing the
 * same bytes to the same position. Alternatively, store the offset atomically with the data and pass it as
 * `appliedOffset` when opening, which gives exactly-once delivery.
 */
export interface Applier {
  /**
   * Called in order for transactions with overlapping keys; one with a keyless object overlaps all others. The rest are
   * applied concurrently, unless `appliedOffset` or `applyConcurrency` prevents it. A rejection stops the journal with
   * `APPLIER_FAILED`.
   */
  apply(transaction: JournalTransaction): Promise<void>;
  /**
   * Makes every completed `apply` durable. It is called before the journal discards those transactions. Omit it if
   * `apply` is itself durable.
   */
  sync?(): Promise<void>;
}

/**
 * When committed transactions are passed to the applier. They are applied earlier once half of `unappliedBytesMax` is
 * used, and always by `applyAll` and when the journal is opened.
 */
export type ApplyPolicy = 'every-transaction' | { readonly everyTransactions: number } | 'segment-switch';

interface CommonOptions {
  /**
   * One or more absolute paths, which must always be given in the same order. Segments are distributed across them
   * round-robin. Missing directories are created.
   */
  readonly directories: readonly string[];
  /**
   * The offset up to which the application's store has been updated. A number overrides the journal's saved offset. If
   * the option is present, even as `undefined`, `applyConcurrency` is 1.
   */
  readonly appliedOffset?: number;
  /** How to handle a corrupt last write that a crash does not explain: `refuse` (the default) or `cut`. */
  readonly onUnclear?: 'refuse' | 'cut';
  /** Limits. Their defaults are in limits.ts. */
  readonly segmentBytes?: number;
  readonly transactionBytesMax?: number;
  readonly memoryBytesMax?: number;
  readonly unappliedBytesMax?: number;
  /** With 1, transactions are delivered one at a time in offset order, and `sync` runs only between them. */
  readonly applyConcurrency?: number;
}

export interface AppliedByJournal extends CommonOptions {
  readonly applyPolicy: ApplyPolicy;
  readonly applier: Applier;
}

export interface AppliedByApplication extends CommonOptions {
  /**
   * The application applies transactions itself. After opening, it reads the backlog with `unapplied()`, and it reports
   * progress with `applied()`.
   */
  readonly applyPolicy: 'none';
}

export type JournalOptions = AppliedByJournal | AppliedByApplication;

/** The result of recovery when the journal was opened. */
export interface JournalRecovery {
  readonly segments: number;
  /** Offset of the last committed transaction. */
  readonly committedOffset: number;
  /** The applied offset before anything was delivered. */
  readonly appliedOffset: number;
  /** Transactions delivered to the applier while opening. */
  readonly delivered: number;
  /** The size of an incomplete last write that was discarded. Normally 0. */
  readonly cutBytes: number;
  readonly cutAt: { readonly file: string; readonly position: number; readonly why: 'torn' | 'unclear' } | undefined;
}

export interface JournalStatus {
  readonly committedOffset: number;
  /** All transactions up to this offset are applied. */
  readonly appliedOffset: number;
  /** All transactions up to this offset are applied and will not be redelivered. */
  readonly savedAppliedOffset: number;
  readonly segments: number;
  /** The size of the segments that are still needed. */
  readonly liveBytes: number;
  /** The size of the transactions in memory that are open or waiting for fsync. */
  readonly memoryBytes: number;
  /** The number of group commits since opening, each with one fsync. */
  readonly writes: number;
  readonly failure: Error | undefined;
}

/** The redo log of one process. Failures are reported as `JournalError`. Misuse of the API fails an assertion. */
export interface Journal {
  readonly recovery: JournalRecovery;
  /** Begins a transaction. Throws `OVERLOADED` if too many are open. */
  begin(): TransactionId;
  /**
   * Adds an object to an open transaction, copying the bytes. `key`, at most 256 bytes of UTF-8, identifies what the
   * object modifies. Transactions without a common key may be applied concurrently. Throws `TOO_LARGE` or `OVERLOADED`,
   * and then leaves the transaction unchanged.
   */
  log(id: TransactionId, bytes: Uint8Array, options?: { readonly key?: string }): void;
  /**
   * Commits atomically, and resolves with the transaction's offset once it is durable. Offsets follow call order, and
   * concurrent commits share one write and one fsync. After `OVERLOADED` or `NO_SPACE`, the transaction is still open.
   */
  commit(id: TransactionId): Promise<number>;
  /** Discards the transaction without writing anything. */
  rollback(id: TransactionId): void;
  /** For policy `none`: reports that everything up to this offset is durably applied, so its segments can be freed. */
  applied(throughOffset: number): void;
  /** For policy `none`: yields, in order, the verified, unapplied transactions committed before iteration starts. */
  unapplied(): AsyncIterable<JournalTransaction>;
  /** With an applier: applies everything committed so far, and saves the applied offset. */
  applyAll(): Promise<void>;
  /**
   * Backpressure: resolves when a commit would not fail with `OVERLOADED`. With the policy `none`, that depends on
   * `applied`. It also waits for memory, but at most a second for that of open transactions, so retry `log` in a loop.
   * Rejects with `OVERLOADED` if open transactions are deadlocked, because each needs memory that the others hold.
   */
  room(): Promise<void>;
  status(): JournalStatus;
  /**
   * Waits for commits and applies in flight, saves the applied offset, and closes the journal. Open transactions are
   * rolled back. Idempotent.
   */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
