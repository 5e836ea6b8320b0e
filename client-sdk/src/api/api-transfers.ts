// The public types of `ledger.transfers()`: payments between partitions, implemented as sagas.
import type { CallOptions } from './api.ts';
import type { Decision } from './api-transact.ts';

/**
 * A payment from one account to another. Extra fields, such as a currency, are stored with the payment, passed to
 * `debit` and `credit`, and treated as part of the request: a retry must repeat them. They can hold JSON values and
 * bigints.
 *
 * @deprecated Use `accounts().transfer()`.
 */
export interface Payment {
  /** The idempotency key, 1 to 64 bytes. It is scoped to the sender's partition. A retry returns the first result. */
  readonly key: string;
  /** The account of the sender. */
  readonly from: string;
  /** The account of the receiver. */
  readonly to: string;
  /**
   * The amount, in a format that `debit` and `credit` define, such as cents in decimal digits. It is a string because a
   * `number` could be rounded.
   */
  readonly amount: string;
  /** The routing key of the sender: its account and `key` are in `partitionOf(fromRoute)`. Default: `from`. */
  readonly fromRoute?: string | undefined;
  /** The routing key of the receiver: its account is in `partitionOf(toRoute)`. Default: `to`. */
  readonly toRoute?: string | undefined;
}

/**
 * One side of a payment, as passed to `debit` or `credit`.
 *
 * @deprecated Use `accounts().transfer()`.
 */
export interface Posting extends Payment {
  /** The account whose balance changes: `from` or `to`. */
  readonly account: string;
  /** True for the refund to the sender after the credit was refused. A refund must not be refused. */
  readonly isReturn: boolean;
}

/**
 * A transaction function that changes the balance of `posting.account`. It returns true to accept the posting, or false
 * to refuse it and discard its writes. It may run several times, so it must have no side effects.
 *
 * @deprecated Use `accounts().transfer()`.
 */
export type Post<Extra = unknown> = (decision: Decision, posting: Posting & Extra) => boolean | Promise<boolean>;

/**
 * The options of `ledger.transfers()`. `Extra` is the type of the payments' extra fields.
 *
 * @deprecated Use `accounts().transfer()`.
 */
export interface TransfersOptions<Extra = unknown> {
  /**
   * The name of the saga: 1 to 40 characters of `[a-z0-9_]`. Instances with the same name complete each other's pending
   * payments with their own `debit` and `credit`, so services with different functions need different names. Default:
   * none; all unnamed instances form one group.
   */
  readonly name?: string | undefined;
  /** Subtracts the amount from the account. It must refuse insufficient funds, and amounts that are not positive. */
  readonly debit: Post<Extra>;
  /** Adds the amount to the account, or refuses, for example because the account does not exist. */
  readonly credit: Post<Extra>;
  /**
   * Called when a payment stays pending because `debit` or `credit` throws, which requires operator intervention. Each
   * instance calls it once per payment, and again if the callback itself fails. Default: emits a process warning.
   */
  readonly onStuck?: ((payment: Payment & Extra, error: unknown) => unknown) | undefined;
}

/**
 * The result of `pay`.
 *
 * @deprecated Use `accounts().transfer()`.
 */
export type PaymentResult =
  /** The receiver was credited. */
  | 'paid'
  /** The debit was refused, and no money moved. */
  | 'declined'
  /** The credit was refused, and the sender was refunded. */
  | 'returned'
  /**
   * The payment is pending: the sender was debited, and the call could not complete the credit, usually because its
   * deadline passed. The payment will be paid or refunded even if this process exits. Repeat the call to get the final
   * result.
   */
  | 'under way';

/**
 * Makes payments between partitions, and completes those that a crashed instance left pending. The service keeps the
 * balances in the key-value state.
 *
 * ```ts
 * const transfers = ledger.transfers({
 *   debit: async (decision, { account, amount }) => {
 *     const balance = BigInt((await decision.text(account)) ?? 0) - BigInt(amount);
 *     if (balance < 0n || BigInt(amount) <= 0n) return false; // a negative amount would take money from the receiver
 *     decision.put(account, `${balance}`);
 *     return true;
 *   },
 *   credit: async (decision, { account, amount }) => {
 *     const balance = await decision.text(account);
 *     if (balance === undefined) return false;
 *     decision.put(account, `${BigInt(balance) + BigInt(amount)}`);
 *     return true;
 *   },
 * });
 * console.log(await transfers.pay({ key: 'invoice-4712', from: 'alice', to: 'carol', amount: '100' }));
 * ```
 *
 * - Call `ledger.transfers()` at startup, and keep the result open, because each instance completes the payments that
 *   others left pending.
 * - Never change `name`: pending payments would be orphaned.
 * - Monitor `onStuck`, which reports payments that stay pending.
 * - Pass the routes that you use in `transact` as `fromRoute` and `toRoute`. With a different `from` or `fromRoute`,
 *   the same key may start a second payment.
 * - Keep secrets and the current time out of extra fields. They are logged, and compared between retries.
 * - If `pay` rejects, retry the same payment, even after `outcome: 'none'`. Only two codes are final. After `VOID`,
 *   nothing was or will be paid under the key. After `COMPACTED`, the payment was made or declined: determine which
 *   before you use another key.
 *
 * The saga keeps a record of each pending payment in the state, because a consumer of the debits would need a database,
 * and would lose payments to compaction.
 *
 * Its transactions have the types `transfer.debit`, `transfer.credit`, and `transfer.end` or, for a refund,
 * `transfer.return`. When you read balances, skip the records: state keys that start with `ledgerline/transfer/` or
 * `ledgerline/transfer-NAME/`, with `.routed` before the last slash for routed payments.
 *
 * A backup captures each partition at a different moment, so a restored payment may lack its debit or its credit. Call
 * `pay` again for the payments of that period that were `paid`: only the missing steps run. If one is now `declined`,
 * its sender has since spent the money while the receiver keeps it. Reconcile that manually.
 *
 * @deprecated Use `accounts().transfer()`.
 */
export interface Transfers<Extra = unknown> extends AsyncDisposable {
  /**
   * Makes a payment. Rejects as `transact` does. After a rejection, retry the same payment until the call resolves,
   * because an earlier call may have moved the money. Until then, never submit it under another key.
   */
  pay(payment: Payment & Extra, options?: CallOptions): Promise<PaymentResult>;
  /** Stops recovering pending payments, and leaves them to other instances or to the next start. Idempotent. */
  close(): Promise<void>;
}
