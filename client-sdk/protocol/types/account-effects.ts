// The public types that describe the effects of account operations, in receipts and in committed transactions.

/** A posted leg: `from` was debited and `to` was credited. */
export interface AccountLeg {
  /** The id of the debited account. */
  readonly from: string;
  /** The id of the credited account. */
  readonly to: string;
  /** The amount that was moved, in the smallest unit of the asset. */
  readonly amount: bigint;
}

/** The state of a hold right after a transaction changed it. */
export interface AccountHoldChange {
  /** The id of the hold. For a scoped caller it is absent unless it begins with the caller's `keyPrefix`. */
  readonly id: string;
  /** The id of the account that a capture debits. */
  readonly from: string;
  /** The id of the account that a capture credits. */
  readonly to: string;
  /** The state of the hold. Every state except `open` is final. */
  readonly state: 'open' | 'captured' | 'released' | 'expired';
  /** While the hold is open, the amount that it reserves. Otherwise the amount that was freed without being posted. */
  readonly amount: bigint;
  /** The expiry time, in milliseconds since 1970. `undefined` if the hold never expires. */
  readonly expiresAt: number | undefined;
}

/** The effects of a transaction's account operations. Absent if it has none, or if they were declined. */
export interface AccountEffects {
  /** The posted legs, in order. Placing or releasing a hold posts none. */
  readonly legs: readonly AccountLeg[];
  /** The resulting balance of each account that the transaction touched, and that the caller may read. */
  readonly balances: Readonly<Record<string, bigint>>;
  /** The holds that the transaction changed, in order. */
  readonly holds: readonly AccountHoldChange[];
  /** The ids of the accounts that the transaction created. */
  readonly created: readonly string[];
}

/** The rule that a declined account operation would have broken. The rules are checked in this order. */
export type AccountDeclineReason =
  /** The value date of a posting is in a period that `closePeriod` has closed. */
  | 'PERIOD_CLOSED'
  /** The account exists with another asset, or with other limits, budget or groups both now and when it was opened. */
  | 'ACCOUNT_EXISTS'
  /** The id of the hold is already used. */
  | 'HOLD_EXISTS'
  /** The partition has no such hold. */
  | 'UNKNOWN_HOLD'
  /** The hold is already captured. */
  | 'HOLD_CAPTURED'
  /** The hold is already released. */
  | 'HOLD_RELEASED'
  /** The hold has expired. */
  | 'HOLD_EXPIRED'
  /** The amount to capture, or the reduction of an adjustment, exceeds the remaining amount of the hold. */
  | 'EXCEEDS_HOLD'
  /** `of` is not the idempotency key of a transfer, capture or `transact`, or with `reinstate`, of a refund. */
  | 'UNKNOWN_TRANSFER'
  /** Nothing of the transaction is left to reverse, or the refund is already reinstated. */
  | 'ALREADY_REVERSED'
  /** The refund exceeds what is left of the transaction. */
  | 'EXCEEDS_ORIGINAL'
  /** The partition has no such account. */
  | 'UNKNOWN_ACCOUNT'
  /** The two accounts of a leg, or an account and its budget group, have different assets. */
  | 'ASSET_MISMATCH'
  /** `from` or `to` is closed. */
  | 'ACCOUNT_CLOSED'
  /** `from` is frozen. */
  | 'ACCOUNT_FROZEN'
  /** A debit or credit total of an account would exceed 2^128 - 1. */
  | 'OVERFLOW'
  /** The available balance of `from` would fall below its `min`. */
  | 'INSUFFICIENT_FUNDS'
  /** The amount exceeds what is left of the budget of `from`, or of one of its groups. */
  | 'BUDGET_EXCEEDED'
  /** The balance of `to`, including held credits, would exceed its `max`. */
  | 'LIMIT_EXCEEDED'
  /** The account does not meet the condition of a `require`. */
  | 'CONDITION_FAILED';

/** Why an account operation was declined. The decline is committed under the idempotency key. */
export interface AccountDecline {
  /** The rule that the operation would have broken. */
  readonly reason: AccountDeclineReason;
  /**
   * The position of the failure, from 0. Each leg counts once, and so does each other operation, such as a condition.
   */
  readonly leg: number;
  /**
   * The id of the account that caused the decline. `undefined` if the cause is a hold, the transaction to be
   * reversed or a closed period.
   */
  readonly account: string | undefined;
}
