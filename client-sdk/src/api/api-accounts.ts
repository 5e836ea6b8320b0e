// The public types of `ledger.accounts()` and of account writes. The types of their operations are generated.

import type { AccountEffects } from '../../protocol/types/account-effects.ts';
import type { CallOptions, SubmitReceipt, TransactionInput } from './api.ts';
import type { AnnotationOptions } from './api-account-annotations.ts';
import type {
  AccountAdjust,
  AccountCapture,
  AccountClosePeriod,
  AccountGrantInput,
  AccountHoldInput,
  AccountKey,
  AccountLegInput,
  AccountOpen,
  AccountRelease,
  AccountRequire,
  AccountReverse,
  AccountRevoke,
  AccountSource,
  AccountUpdate,
} from './api-account-inputs.gen.ts';
import type { AccountReads } from './api-account-reads.ts';
import type { NoTypes, PayloadInput } from './api-payload.ts';
import type { LedgerlineError } from './errors.ts';

/** The options of `ledger.accounts()`, which select a partition. */
export interface AccountsOptions {
  /**
   * The partition, numbered from 1. Without it or `route`, `transaction` and `revoke` cover all partitions, and the
   * other calls use partition 1. `list`, `totals`, `tree`, `movements`, `transactions`, `grants` and `closePeriod` are
   * then INVALID if that would leave out something in another partition.
   */
  readonly partition?: number | undefined;
  /** Instead of `partition`: a routing key, which selects the partition `partitionOf(route)`. */
  readonly route?: string | Uint8Array | undefined;
}

/** A transfer: one leg, or several that apply atomically and in order. `force` beside `legs` forces them all. */
export type AccountTransfer =
  | (AccountLegInput & { readonly legs?: undefined })
  | {
      readonly legs: readonly AccountLegInput[];
      readonly force?: boolean | undefined;
      readonly from?: undefined;
      readonly to?: undefined;
      readonly amount?: undefined;
    };

/** A leg that draws from several accounts in order. */
export interface AccountSourcedLeg extends Omit<AccountLegInput, 'from' | 'force'> {
  /** Up to 16 distinct accounts. Each gives what is still needed, and is posted as an ordinary leg unless that is 0. */
  readonly sources: readonly AccountSource[];
}

/** The input of `transfer`: an `AccountTransfer`, in whose legs `sources` may replace `from`. */
export type AccountTransferInput =
  | AccountTransfer
  | (AccountSourcedLeg & { readonly legs?: undefined; readonly force?: undefined })
  | {
      readonly legs: readonly (AccountLegInput | AccountSourcedLeg)[];
      readonly force?: undefined;
      readonly from?: undefined;
      readonly to?: undefined;
      readonly amount?: undefined;
    };

/**
 * The application's own content of a write: `tags`, and `data` or a `payload` if `connect` was given a schema for the
 * type.
 */
export type AccountContent<Types = NoTypes> = Pick<AnnotationOptions, 'tags'> &
  (
    | {
        /** The type of the transaction. Default: `ledgerline.account.<call>`, such as `ledgerline.account.hold`. */
        readonly type?: string | undefined;
        /** Opaque content for readers of the log. A string is encoded as UTF-8. Default: empty. */
        readonly data?: string | Uint8Array | undefined;
        readonly payload?: undefined;
      }
    | {
        readonly [Type in keyof Types & string]: {
          readonly type: Type;
          readonly payload: PayloadInput<Types[Type]>;
          readonly data?: undefined;
        };
      }[keyof Types & string]
  );

/** The time limit of a write in the cluster, and the options of its call. */
export type AccountWriteOptions = Pick<TransactionInput, 'commitBefore'> & CallOptions;

/** The input of a write: the operation, its idempotency key and its content. */
export type AccountWrite<Operation, Types = NoTypes> = Operation & { readonly key: AccountKey } & AccountContent<Types> &
  Pick<TransactionInput, 'replaces'> &
  AccountWriteOptions;

/**
 * The result of an account write. The receipt of a retry lacks the effects if the original entry was compacted and
 * cannot be read from an archive in time.
 */
export type AccountReceipt =
  | (SubmitReceipt & AccountEffects & { readonly duplicate: false })
  | (SubmitReceipt & { readonly duplicate: true });

/** The result of one item of `transferMany`. */
export type AccountTransferResult =
  | { readonly ok: true; readonly receipt: AccountReceipt }
  | { readonly ok: false; readonly error: LedgerlineError };

/** The result of one item of `transferMany` with `receipts: false`. With that option, `transfer` returns a success. */
export type AccountTransferStatus =
  | { readonly ok: true; readonly offset: number; readonly duplicate: boolean }
  | { readonly ok: false; readonly error: LedgerlineError };

/**
 * The write methods of `ledger.accounts()`. Each write is one atomic transaction. Concurrent calls may commit in any
 * order: await a deposit before spending it.
 *
 * A write rejects with LedgerlineError. DECLINED means that no money moved, and that every retry under the key is
 * declined again. `deadlineMs` and `signal` may be given in the input or in `options`, which takes precedence.
 */
export interface AccountWrites<Types = NoTypes> {
  /**
   * Opens accounts. Idempotent: an account that has, or was opened with, the same `asset`, `min` and `max` is left as
   * it is. Otherwise the call is declined with ACCOUNT_EXISTS. The receipt lists the ids that were `created`.
   */
  open(account: AccountOpen & AccountContent<Types> & AccountWriteOptions, options?: CallOptions): Promise<AccountReceipt>;
  /** Opens one or several accounts atomically. `options` also takes the type and content of the transaction. */
  open(accounts: AccountOpen | readonly AccountOpen[], options?: AccountContent<Types> & AccountWriteOptions): Promise<AccountReceipt>;
  /** Changes the limits, status or metadata of an account. It commits even if it changes nothing. */
  update(input: AccountWrite<AccountUpdate, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /** With `receipts: false`, the result has only `offset` and `duplicate`, which takes less CPU time and memory. */
  transfer(
    input: AccountWrite<AccountTransferInput & AnnotationOptions, Types>,
    options: CallOptions & { readonly receipts: false },
  ): Promise<Extract<AccountTransferStatus, { readonly ok: true }>>;
  /** Moves money atomically. The legs apply in order, and each is checked against the result of the earlier ones. */
  transfer(
    input: AccountWrite<AccountTransferInput & AnnotationOptions, Types>,
    options?: CallOptions & { readonly receipts?: true | undefined },
  ): Promise<AccountReceipt>;
  /** Reserves an amount on both accounts until it is captured, is released or expires. */
  hold(input: AccountWrite<AccountHoldInput, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /**
   * Changes the amount or the expiry time of an open hold. An increase is checked like a new hold of the difference. A
   * decrease is never declined for a limit or a status.
   */
  adjust(input: AccountWrite<AccountAdjust, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /** Posts a held amount, regardless of account limits and even if an account is frozen. More needs `excess`. */
  capture(input: AccountWrite<AccountCapture & AnnotationOptions, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /** Ends a hold and frees its remaining amount. */
  release(input: AccountWrite<AccountRelease, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /**
   * Returns all or part of an earlier transaction, last leg first, or undoes a refund. No leg ever returns more than it
   * moved. Rejects with COMPACTED if the original is neither retained nor archived.
   */
  reverse(input: AccountWrite<AccountReverse & AnnotationOptions, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /**
   * Closes the books: every later posting with a value date before `before` is declined with PERIOD_CLOSED. This cannot
   * be undone, and needs the role admin. A `before` after the cluster's time is INVALID.
   */
  closePeriod(input: AccountWrite<AccountClosePeriod, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /** Sets the rights of the scoped caller `name` in this partition, replacing its grant. It needs the role admin. */
  grant(input: AccountWrite<AccountGrantInput, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /**
   * Removes a grant. Once it resolves, no later write of that caller commits and no later read succeeds. It needs the
   * role admin, and commits even if there is no such grant.
   */
  revoke(input: AccountWrite<AccountRevoke, Types>, options?: CallOptions): Promise<AccountReceipt>;
  /** With `receipts: false`, a success has only `offset` and `duplicate`, which takes less CPU time and memory. */
  transferMany(
    list: readonly AccountWrite<AccountTransferInput & AnnotationOptions, Types>[],
    options: CallOptions & { readonly receipts: false },
  ): Promise<AccountTransferStatus[]>;
  /**
   * Commits transfers in list order, each under its own key, and resolves with one result for each. It is not atomic:
   * an item that is declined, invalid, beyond a grant or past its `commitBefore` does not affect the others. After any
   * other failure, such as a missed deadline, no further item is sent: retry the list with the same keys. `deadlineMs`
   * covers the whole list. By default, the client's deadline applies to each batch of up to 8,192 items. An item with
   * `replaces` is INVALID.
   */
  transferMany(
    list: readonly AccountWrite<AccountTransferInput & AnnotationOptions, Types>[],
    options?: CallOptions & { readonly receipts?: true | undefined },
  ): Promise<AccountTransferResult[]>;
}

/** The double-entry accounts of one partition, as returned by `ledger.accounts()`. */
export interface Accounts<Types = NoTypes> extends AccountWrites<Types>, AccountReads {
  /** The partition that this handle reads and writes. */
  readonly partition: number;
}

/**
 * Account writes within a larger transaction. They apply in call order, atomically with its other writes, and take no
 * locks. If one is declined, the whole transaction is declined. Each method copies its argument, and throws INVALID if
 * it is malformed.
 */
export interface AccountOperations {
  /** Opens one or several accounts. */
  open(accounts: AccountOpen | readonly AccountOpen[]): this;
  /** Changes the limits, status or metadata of an account. */
  update(input: AccountUpdate): this;
  /** Moves money between accounts. */
  transfer(input: AccountTransferInput): this;
  /** Reserves an amount on both accounts. The id of the hold is required. */
  hold(input: AccountHoldInput & { readonly id: string }): this;
  /** Changes the amount or the expiry time of an open hold. */
  adjust(input: AccountAdjust): this;
  /** Posts a held amount. */
  capture(input: AccountCapture): this;
  /** Ends a hold and frees its remaining amount. */
  release(input: AccountRelease): this;
  /** Returns all or part of an earlier transaction, or undoes a refund. */
  reverse(input: AccountReverse): this;
  /** Declines the transaction with CONDITION_FAILED unless the account meets the condition at this point. */
  require(input: AccountRequire): this;
}
