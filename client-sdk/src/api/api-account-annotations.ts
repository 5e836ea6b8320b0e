// The public types of tags and value dates, and of what the log records about an account transaction.
import type { AccountStatus } from '../../model/account-operations.gen.ts';
import type { KeyInput } from '../../protocol/types/common.ts';

/**
 * References by which a transaction can be found, such as `{ order: '17' }`. A name has 1 to 32 bytes, without `:` or
 * `=`, and a value 1 to 128 bytes. Tags can never be changed or erased, so use ids and not personal data.
 */
export type Tags = Readonly<Record<string, string>>;

/** The tags and the value date of a write. Both are part of the request: changing them under one key is KEY_REUSED. */
export interface AnnotationOptions {
  /** At most 8 tags. A capture, release or reversal also inherits those of its hold or original. Default: none. */
  readonly tags?: Tags | undefined;
  /** The value date, at most a minute after the cluster's time. Default: the timestamp of the transaction. */
  readonly effectiveAt?: Date | undefined;
}

/** A reference to another transaction of the same partition. */
export interface TransactionRef {
  /** Its idempotency key, as a string if it is named and UTF-8. Absent if it is hidden from a scoped caller. */
  readonly key?: string | KeyInput;
  /** Its offset. */
  readonly offset: number;
}

/** A leg of a refund, and the leg of the original whose money it returned. */
export interface AccountRefundedLeg {
  /** The position in the `legs` of the refund, from 0. */
  readonly leg: number;
  /** The offset of the original. */
  readonly offset: number;
  /** The position in the `legs` of the original, from 0. */
  readonly originalLeg: number;
}

/** An amount for each kind of period that a budget limits. The other kinds are absent. */
export interface AccountBudgetAmounts {
  /** The amount for a date. */
  readonly day?: bigint;
  /** The amount for a week from Monday. */
  readonly week?: bigint;
  /** The amount for a month. */
  readonly month?: bigint;
}

/** The most that may be spent in each kind of calendar period. */
export interface AccountBudget extends AccountBudgetAmounts {
  /** The IANA name of the zone in which periods begin. */
  readonly timeZone: string;
}

/** The settings of an account right after an `open` or an `update`. */
export interface AccountChange {
  /** The id of the account. */
  readonly id: string;
  /** The unit of the account. */
  readonly asset: string;
  /** The lowest allowed available balance. `null` if there is no limit. */
  readonly min: bigint | null;
  /** The highest allowed balance. `null` if there is no limit. */
  readonly max: bigint | null;
  /** Whether the account is open, frozen or closed. */
  readonly status: AccountStatus;
  /** The metadata of the account. Empty if there is none. */
  readonly metadata: Readonly<Record<string, unknown>>;
  /** The budget of the account. Absent if it has none. */
  readonly budget?: AccountBudget;
  /** The accounts against whose budgets its spending also counts. Absent if there are none. */
  readonly budgetGroups?: readonly string[];
}

/**
 * What the log records about a transaction with account operations, tags or a value date. A transaction from before
 * cluster format 3 has no `caller`, and its `tags`, `changed` and `reverses` are empty.
 */
export interface AccountAnnotations {
  /** The value date, in milliseconds since 1970. It equals `timestamp` unless the request set it. */
  readonly effectiveAt: number;
  /** The tags of the request, and those that it inherited. */
  readonly tags: Tags;
  /** The name in the client's certificate, or the name that a proxy declared. Absent without authentication. */
  readonly caller?: string;
  /** The name in the certificate of that proxy. */
  readonly via?: string;
  /** One item for each `open` that created its account and for each `update`, in order. */
  readonly changed: readonly AccountChange[];
  /** The originals of which the transaction left nothing to reverse, in order. */
  readonly reverses: readonly TransactionRef[];
  /** The originals that it refunded in part, so that something is left. Absent if there are none. */
  readonly partlyReverses?: readonly TransactionRef[];
  /** The refunds that it undid with `reinstate`. Absent if there are none. */
  readonly reinstates?: readonly TransactionRef[];
  /** The legs of its refunds, except those of a whole reversal. Absent if there are none, or the key is hidden. */
  readonly refundedLegs?: readonly AccountRefundedLeg[];
  /** The positions in `legs`, from 0, of the forced postings. Absent if there are none. */
  readonly forcedLegs?: readonly number[];
  /** Set by `closePeriod`: the time before which the books are now closed, in milliseconds since 1970. */
  readonly closedBefore?: number;
}
