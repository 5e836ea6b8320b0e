// The public types of transfers between accounts, which may be in different partitions. Shapes only.
import type { CallOptions } from './api.ts';
import type { Decision } from './api-transact.ts';

/**
 * Extra fields, such as a currency, are stored with the payment, passed to `debit` and `credit`, and are part of the
 * request: a retry must repeat them. They hold JSON values and bigints.
 */
export interface Payment {
  /** The name of the request, 1 to 64 bytes: repeated, it gets the first answer. `from` and the key belong together. */
  readonly key: string;
  readonly from: string;
  readonly to: string;
  /** As the functions of the service read it, such as cents in decimal digits. Not a `number`: it would be rounded. */
  readonly amount: string;
  /** The sender's account is in `partitionOf(fromRoute)`, and so is the key. Default: `from`. */
  readonly fromRoute?: string | undefined;
  /** The receiver's account is in `partitionOf(toRoute)`. Default: `to`. */
  readonly toRoute?: string | undefined;
}

/** One side of a payment. */
export interface Posting extends Payment {
  /** Whose balance changes: that of `from` or `to`. */
  readonly account: string;
  /** The receiver did not take the money, and the sender gets it back. That must not be refused. */
  readonly isReturn: boolean;
}

/**
 * Changes the balance of `account`. Answers whether the account takes part; if not, nothing that was written counts. As
 * in every decision, it must do nothing but read, compute and write.
 */
export type Post<Extra = unknown> = (decision: Decision, posting: Posting & Extra) => boolean | Promise<boolean>;

/** `Extra`: the extra fields of the payments. */
export interface TransfersOptions<Extra = unknown> {
  /**
   * 1 to 40 characters of `[a-z0-9_]`. Instances with the same name carry out each other's payments, by their own
   * `debit` and `credit`. So services of one cluster whose functions differ need different names. Default: none, which
   * is a name, too.
   */
  readonly name?: string | undefined;
  /** Takes the amount off the account, unless it has too little. An amount that is not positive must be refused. */
  readonly debit: Post<Extra>;
  /** Adds the amount to the account, unless there is none. */
  readonly credit: Post<Extra>;
  /**
   * A payment stays under way, because `debit` or `credit` throws: somebody must look. Told once by each instance, and
   * again if this function fails. Default: a warning of the process.
   */
  readonly onStuck?: ((payment: Payment & Extra, error: unknown) => unknown) | undefined;
}

export type PaymentResult =
  /** The receiver has the money. */
  | 'paid'
  /** The sender had too little, and nothing happened. */
  | 'declined'
  /** The receiver did not take the money, and the sender has it again. */
  | 'returned'
  /**
   * The money has left the sender, and the time ran out before it arrived. It will be paid or returned, also if this
   * process ends. The same call tells which.
   */
  | 'under way';

export interface Transfers<Extra = unknown> extends AsyncDisposable {
  /**
   * Rejects as `transact` does. Then call it again with the same payment, until it answers: an earlier call may have
   * moved the money. Never make the payment under another key before.
   */
  pay(payment: Payment & Extra, options?: CallOptions): Promise<PaymentResult>;
  /** Payments under way are then left to other instances, or to the next start. Idempotent. */
  close(): Promise<void>;
}
