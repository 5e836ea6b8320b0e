// The public types of `transact`: a decision that rests on the cluster's state, and commits only while that is true.
import type { CallOptions, KeyInput, SubmitReceipt, TransactionInput } from './api.ts';
import type { View } from './api-derive.ts';

export interface TransactOptions extends CallOptions, Pick<TransactionInput, 'type' | 'header' | 'partition'> {
  /**
   * In place of `partition`: what belongs together, such as the name of an account. The same text always leads to the
   * same partition, that of `partitionOf`.
   */
  readonly route?: string | Uint8Array | undefined;
  /**
   * The name of the request, 1 to 64 bytes, such as the idempotency key of an HTTP call. Its first answer is committed
   * with the transaction, and every repeat gets it, also a refusal. The `key` of an error or a receipt is taken, too.
   */
  readonly key?: string | Uint8Array | KeyInput | undefined;
  /**
   * What a repeat must ask for, too: any JSON value. The same key with another request, or another `type`, is refused
   * with KEY_REUSED.
   */
  readonly request?: unknown;
}

/** In place of the cluster's state, the decision reads rows of a view. */
export interface RowsTransactOptions<Db> extends TransactOptions {
  /** One that follows the partition of the transaction. */
  readonly view: View<Db>;
}

/** What every decision can do. */
export interface DecisionWrites<Payload = unknown> {
  /** How often it was begun before: because a rival came first. */
  readonly attempt: number;
  /**
   * The cluster's time at the start of this run, in milliseconds since 1970. The commit happens later: use
   * `commitBefore` to limit it. The first use for a type restarts the function, so that the client can fetch the time.
   */
  readonly now: number;
  /**
   * Commits this run only if its `timestamp` in the log is earlier than `time`. Otherwise the function runs once more
   * with a new `now`; if that run is late too, `transact` rejects with TOO_LATE. The earliest limit applies.
   */
  commitBefore(time: number | Date): this;
  put(key: string | Uint8Array, value: string | Uint8Array): this;
  delete(key: string | Uint8Array): this;
  /** Adds a record for the readers of the log. */
  log(record: string | Uint8Array): this;
  /** Sets the payload, which must match the schema given to `connect` for this type. It counts as a write. */
  payload(value: Payload): this;
  /**
   * Discards every write, record, payload and time limit of this run, and ends the function by throwing. `transact`
   * resolves with `value`; with a `key`, that is the stored answer. The first refusal is final, even if the function
   * catches the exception. TypeScript does not infer the result type from `value`: declare the function's return type
   * to cover it.
   */
  refuse(value?: unknown): never;
}

/** What a decision reads and writes. All that it reads was true at one moment. */
export interface Decision<Payload = unknown> extends DecisionWrites<Payload> {
  /** The value of a key of the state, or what this decision has put there; `undefined`: there is none. */
  get(key: string | Uint8Array): Promise<Uint8Array | undefined>;
  /** The same as text. */
  text(key: string | Uint8Array): Promise<string | undefined>;
}

/** What a decision on the rows of a view writes, and what it rests on. */
export interface RowsDecision<Payload = unknown> extends DecisionWrites<Payload> {
  /**
   * Names what the rows that were read follow from, such as the name of an account: 1 to 256 bytes. Whatever changes
   * those rows must take a lock of this name, too. A put or delete of the key does, and so does `lock`. If such a
   * transaction comes first, the decision is made again.
   */
  lock(name: string | Uint8Array): this;
}

export interface Transacted<T> {
  /** What `decide` returned; with a key, what it returned the first time. */
  readonly value: T;
  /** Of its transaction; `undefined` if nothing was written. */
  readonly receipt: SubmitReceipt | undefined;
}
