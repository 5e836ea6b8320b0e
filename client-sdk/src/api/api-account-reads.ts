// The public types of account reads: balances, listings, holds, statements, transactions and reports.

import type { AccountStatus } from '../../model/account-operations.gen.ts';
import type { AccountDecline, AccountEffects, AccountHoldChange } from '../../protocol/types/account-effects.ts';
import type { CallOptions, KeyInput } from './api.ts';
import type { AccountAnnotations, AccountBudget, AccountBudgetAmounts, Tags, TransactionRef } from './api-account-annotations.ts';
import type { AccountKey } from './api-account-inputs.gen.ts';

/** An account as of `offset`. Amounts are in the smallest unit of the asset. */
export interface Account {
  /** The id of the account, unique within its partition. */
  readonly id: string;
  /** The unit of the account, such as `EUR/2`. */
  readonly asset: string;
  /** The posted balance: `credits - debits`. */
  readonly balance: bigint;
  /** The balance that is not reserved by holds: `balance - heldDebits`. */
  readonly available: bigint;
  /** The sum of all posted debits. */
  readonly debits: bigint;
  /** The sum of all posted credits. */
  readonly credits: bigint;
  /** The amount reserved by open holds from this account. */
  readonly heldDebits: bigint;
  /** The amount reserved by open holds to this account. */
  readonly heldCredits: bigint;
  /** The lowest allowed available balance. `null` if there is no limit. */
  readonly min: bigint | null;
  /** The highest allowed balance, including held credits. `null` if there is no limit. */
  readonly max: bigint | null;
  /** Whether the account is open, frozen or closed. */
  readonly status: AccountStatus;
  /** The JSON object that was last set by `open` or `update`. Empty if there is none. */
  readonly metadata: Readonly<Record<string, unknown>>;
  /** The budget of the account. Absent if it has none. */
  readonly budget?: AccountBudget;
  /** What is used of each amount of `budget` in the current period. It can exceed that amount. Absent without one. */
  readonly budgetUsed?: AccountBudgetAmounts;
  /** The accounts against whose budgets its spending also counts. Absent if there are none. */
  readonly budgetGroups?: readonly string[];
  /** The log offset at which the account was read. */
  readonly offset: number;
}

/** A past balance of an account, as it was known right after the transaction at `offset`. */
export interface AccountBalance {
  /** The id of the account. */
  readonly id: string;
  /** The unit of the account, such as `EUR/2`. */
  readonly asset: string;
  /** Credits minus debits, in the smallest unit of the asset. */
  readonly balance: bigint;
  /** The offset in the partition that corresponds to `asOf`. */
  readonly offset: number;
  /**
   * Whether the same read will always return this balance: the cluster has committed past `asOf`, or the period is
   * closed up to `effectiveBefore`. It is always set. It is optional so that an `Account` also has this type.
   */
  readonly final?: boolean;
}

/** The postings of an account in a period, by value date. Amounts are in the smallest unit of the asset. */
export interface AccountMovement {
  /** The id of the account. */
  readonly id: string;
  /** The unit of the account, such as `EUR/2`. */
  readonly asset: string;
  /** The balance of the postings before `since`. */
  readonly opening: bigint;
  /** The sum of the debits in the period. */
  readonly debits: bigint;
  /** The sum of the credits in the period. */
  readonly credits: bigint;
  /** The balance of the postings before `until`: `opening + credits - debits`. */
  readonly closing: bigint;
  /** The log offset at which all accounts of the report were read. */
  readonly offset: number;
  /** Whether the figures can never change: the cluster has committed past `asOf`, or the period is closed. */
  readonly final: boolean;
}

/** A hold that is open as of `offset`. */
export interface AccountHold {
  /** The id of the hold. For a scoped caller it is absent unless its `keyPrefix` or `readKeys` cover it. */
  readonly id: string;
  /** The id of the account that a capture debits. */
  readonly from: string;
  /** The id of the account that a capture credits. */
  readonly to: string;
  /** The amount that is still reserved. */
  readonly amount: bigint;
  /** The expiry time, in milliseconds since 1970. `undefined` if the hold never expires. */
  readonly expiresAt: number | undefined;
  /** Identifies the hold. Pass it as `after` to continue with the next hold, even if this one has ended. */
  readonly cursor: string;
  /** The log offset at which the hold was read. */
  readonly offset: number;
}

/** The result of `accounts.getHold()`: a hold in any state. One that is due is `open` until its expiry commits. */
export interface AccountHoldDetails extends Omit<AccountHoldChange, 'amount'> {
  /** The amount that is still reserved. It is zero once the hold has ended. */
  readonly amount: bigint;
  /**
   * The sum of all captures, including any excess and a late clearing. `undefined` only for an open hold from before
   * cluster format 3 whose captures may be compacted.
   */
  readonly captured: bigint | undefined;
  /** The offset of the transaction that placed the hold. */
  readonly offset: number;
}

/** One posted leg, from the point of view of one of its two accounts. */
export interface AccountStatementLine extends Pick<AccountAnnotations, 'effectiveAt' | 'reverses' | 'partlyReverses' | 'reinstates'> {
  /** The offset of the transaction. Several lines can have the same offset. */
  readonly offset: number;
  /** The cursor of the transaction in the log, as in `CommittedTransaction.place`. */
  readonly place: string;
  /** Identifies the line. Pass it as `after` to continue with the next line, in either direction. */
  readonly cursor: string;
  /** The timestamp of the transaction, in milliseconds since 1970. */
  readonly timestamp: number;
  /**
   * The idempotency key of the transaction. A named key that is valid UTF-8 is a string. For a scoped caller it is
   * absent unless the transaction is its own, or its `readKeys` cover it.
   */
  readonly key: string | KeyInput;
  /** The tags of the transaction, including inherited ones. Without `key`, only those in `readTags`, if any. */
  readonly tags?: Tags;
  /** The type of the transaction. */
  readonly type: string;
  /** The id of the other account of the leg. */
  readonly counterparty: string;
  /** The amount of the leg, in the smallest unit of the asset. Negative for a debit. */
  readonly amount: bigint;
  /** The balance of the account right after the leg, in the order of the statement. */
  readonly balance: bigint;
  /**
   * With `withData`: the data of the transaction, or the bytes of the payload of an account write. Empty if there is
   * none, and absent if `key` is. A capture does not inherit the data of its hold. `begin` and `transact` store a
   * payload as a record, which only the log has.
   */
  readonly data?: Uint8Array;
}

/** A transaction, a decline or a void, with everything that the log records about its effect on accounts. */
export interface AccountTransaction extends Omit<AccountAnnotations, 'tags'>, Omit<AccountEffects, 'created'> {
  /**
   * Only a `committed` transaction has taken effect. A `transact` that refused or wrote nothing is `void`, and has the
   * type `transact.answer`.
   */
  readonly status: 'committed' | 'declined' | 'void';
  /** Set if the accounts have no chosen partition, and `transaction` found the key in a partition other than 1. */
  readonly partition?: number;
  /** The offset of the transaction. */
  readonly offset: number;
  /** The cursor of the transaction in the log. Pass it as `after` to continue a search or a tail. */
  readonly cursor: string;
  /**
   * The idempotency key of the transaction. A named key that is valid UTF-8 is a string. For a scoped caller it is
   * absent unless the transaction is its own, or its `readKeys` cover it.
   */
  readonly key?: string | KeyInput;
  /** The tags of the request, and those that it inherited. Without `key`, only those in `readTags`, if any. */
  readonly tags?: Tags;
  /** The type of the transaction. That of a decline or a void is `ledgerline.void`. */
  readonly type: string;
  /** The timestamp of the transaction, in milliseconds since 1970. */
  readonly timestamp: number;
  /** The opaque content. Empty if there is none, and absent if `key` is. */
  readonly data?: Uint8Array;
  /** The asset of each account in `legs` and `holds`. */
  readonly assets: Readonly<Record<string, string>>;
  /** Set if nothing is left to reverse at the time of the read. For a refund, it refers to its reinstatement. */
  readonly reversedBy?: TransactionRef;
  /** What each of `legs` can still return, at the time of the read. Absent if `key` is hidden. */
  readonly reversible?: readonly bigint[];
  /**
   * The offsets of its last 512 refunds and their reinstatements, in order. Absent if there are none, if there is only
   * one whole reversal, or if `key` is hidden.
   */
  readonly reversalOffsets?: readonly number[];
  /**
   * Set for a decline. `from`, `to` and `amount` describe the failing leg or hold, or for PERIOD_CLOSED the first leg.
   * They are `undefined` if they are unknown or do not apply.
   */
  readonly declined?: AccountDecline & {
    readonly from: string | undefined;
    readonly to: string | undefined;
    readonly amount: bigint | undefined;
  };
}

/** The totals of the selected accounts of one asset, in its smallest unit. */
export interface AccountAssetTotals {
  /** The sum of the posted debits. */
  readonly debits: bigint;
  /** The sum of the posted credits. */
  readonly credits: bigint;
  /** The sum of the balances: `credits - debits`. */
  readonly balance: bigint;
}

/** The result of `accounts.totals()`. */
export interface AccountTotals {
  /** The log offset at which all accounts were read. */
  readonly offset: number;
  /** Set with `asOf` or `effectiveBefore`: whether the result can never change. See `AccountBalance.final`. */
  readonly final?: boolean;
  /**
   * The time before which the books are closed now, even with `asOf`, in milliseconds since 1970. Absent if no period
   * is closed, or if the node is too old to report it.
   */
  readonly closedBefore?: number;
  /** The totals by asset. Assets without a matching account are absent. */
  readonly assets: Readonly<Record<string, AccountAssetTotals>>;
}

/** An account, or a group of accounts whose ids have a common prefix. */
export interface AccountTreeChild {
  /** The id of the account, or the prefix of the group, which ends with a delimiter. */
  readonly name: string;
  /** Whether the child is a group. Pass its name as `prefix` to read the next level. */
  readonly isGroup: boolean;
  /** The number of accounts in the group, at any depth. 1 for an account. */
  readonly accounts: number;
  /** The totals of those accounts, by asset. */
  readonly assets: Readonly<Record<string, AccountAssetTotals>>;
}

/** The result of `accounts.tree()`. */
export interface AccountTree {
  /** The log offset at which all accounts were read. */
  readonly offset: number;
  /** Set with `asOf` or `effectiveBefore`: whether the result can never change. See `AccountBalance.final`. */
  readonly final?: boolean;
  /** Ordered by the UTF-8 bytes of their names. A page with fewer than `limit` children is the last. */
  readonly children: readonly AccountTreeChild[];
}

/** The rights of a caller with the role scoped. A pattern is an account id, or a prefix followed by `*`. */
export interface AccountGrant {
  /** The name of the caller's certificate or token, or `LABEL:NAME` for a JWT. */
  readonly name: string;
  /** The beginning of every idempotency key and hold id of the caller. If it is empty, the caller cannot write. */
  readonly keyPrefix: string;
  /** The accounts that its legs and holds may debit. */
  readonly debit: readonly string[];
  /** The accounts that its legs and holds may credit. */
  readonly credit: readonly string[];
  /** The accounts whose balances, settings and history it may read. */
  readonly read: readonly string[];
  /** The accounts that it may open and update. */
  readonly manage: readonly string[];
  /** The accounts whose limits and status it may override or, with `manage`, change. */
  readonly force: readonly string[];
  /** The tags that it may read on all transactions of a readable account. Absent if there are none. */
  readonly readTags?: readonly string[];
  /** The key prefixes whose transactions and holds it may read like its own. Absent if there are none. */
  readonly readKeys?: readonly string[];
  /** The key prefixes whose transactions it may refund without `debit` or `credit`. Absent if there are none. */
  readonly reverseKeys?: readonly string[];
  /** A new hold is refused while this many open holds have its key prefix. Absent if there is no limit. */
  readonly holdsMax?: number;
}

/** The options of `accounts.get()` for a past balance. */
export interface AccountAsOfOptions extends AccountGetOptions {
  /** The offset or time of the balance, inclusive. An offset beyond the end of the log fails with INVALID. */
  readonly asOf: number | Date;
}

/** The options of a read by value date. */
export interface AccountDatedOptions extends AccountGetOptions {
  /** Counts only the postings with an earlier value date. */
  readonly effectiveBefore: Date;
}

/** The options of `accounts.get()`, which `list()`, `totals()` and `tree()` also take. */
export interface AccountGetOptions extends CallOptions {
  /** Reads the balance at this offset or time, inclusive. Default: the current state of the account. */
  readonly asOf?: number | Date | undefined;
  /** Counts only the postings with an earlier value date, as they were known at `asOf`. Default: all postings. */
  readonly effectiveBefore?: Date | undefined;
}

/** The options of `accounts.totals()`, which `list()` and `tree()` share. */
export interface AccountPrefixOptions extends CallOptions {
  /** Selects the accounts whose id starts with this string. Default: all accounts. */
  readonly prefix?: string | undefined;
  /**
   * Called repeatedly while a past report reads the log, with the number of transactions that it has read and an
   * estimate of their total. Both can decrease after a retry. If it throws, the report fails with that error.
   */
  readonly onProgress?: ((progress: { readonly done: number; readonly total: number }) => void) | undefined;
}

/** The options of `accounts.list()`. */
export interface AccountListOptions extends AccountPrefixOptions {
  /** Selects the ids above this one, which need not exist. Pass the last id of the previous page. */
  readonly after?: string | undefined;
  /** The maximum number of accounts. Default: no limit. */
  readonly limit?: number | undefined;
}

/** The options of `accounts.movements()`. */
export interface AccountMovementsOptions extends AccountListOptions {
  /** The first value date of the period, inclusive. */
  readonly since: Date;
  /** The end of the period, exclusive. */
  readonly until: Date;
  /** Ignores the transactions after this offset or time. Default: the end of the log when the report starts. */
  readonly asOf?: number | Date | undefined;
}

/** The options of `accounts.holds()`. */
export interface AccountHoldsOptions extends CallOptions {
  /** The `cursor` of a hold. The listing continues with the next hold. */
  readonly after?: string | undefined;
  /** The maximum number of holds. Default: no limit. */
  readonly limit?: number | undefined;
}

/** The options of `accounts.tree()`. */
export interface AccountTreeOptions extends AccountPrefixOptions, AccountGetOptions {
  /** 1 to 8 ASCII characters, each of which separates the levels of an id. Default: `:/`. */
  readonly delimiters?: string | undefined;
  /** Selects the names above this one. Pass the last name of the previous page. */
  readonly after?: string | undefined;
  /** The maximum number of children, from 1 to 1,000. Default: 100. */
  readonly limit?: number | undefined;
}

/** The options of `accounts.statement()`. */
export interface AccountStatementOptions extends CallOptions {
  /**
   * Orders the lines by value date and then by offset, with the running balance in that order. `since` and `until` are
   * then value dates, and `after` needs a cursor from this order. Default: log order.
   */
  readonly by?: 'effectiveAt' | undefined;
  /** The start of the statement: a time or an offset, inclusive. Default: the opening of the account. */
  readonly since?: Date | number | undefined;
  /**
   * The end of the statement: a time or an offset, exclusive. Default: the end of the log when the first line is read.
   */
  readonly until?: Date | number | undefined;
  /** The `cursor` of a line. The statement continues with the next line, which is older if `newestFirst` is set. */
  readonly after?: string | undefined;
  /** The maximum number of lines. Default: no limit. */
  readonly limit?: number | undefined;
  /** Yields the lines in reverse order. Default: false. */
  readonly newestFirst?: boolean | undefined;
  /** Adds `data` to each line. Rejects with VERSION_SKEW if no node supports it. Default: false. */
  readonly withData?: boolean | undefined;
}

/** The options of `accounts.transactions()`. */
export interface AccountTransactionsOptions extends CallOptions {
  /** Selects the transactions that have all of these tags, at most 8. Default: every account transaction. */
  readonly tags?: Tags | undefined;
  /** The id of a hold. Selects the committed transactions that placed or changed it, and never declines. */
  readonly hold?: string | undefined;
  /** The start of the search: a commit time or an offset, inclusive. Default: the start of the log. */
  readonly since?: Date | number | undefined;
  /** The end of the search: a commit time or an offset, exclusive. Default: the end of the log when it starts. */
  readonly until?: Date | number | undefined;
  /**
   * The `cursor` of a transaction. The search continues with the next match, which is older if `newestFirst` is set. It
   * fails with OTHER_HISTORY if the log does not contain that transaction.
   */
  readonly after?: string | undefined;
  /** The maximum number of transactions. Default: no limit. */
  readonly limit?: number | undefined;
  /** Yields the transactions in reverse log order. Default: false. */
  readonly newestFirst?: boolean | undefined;
  /** Includes declines, and the requests that a `transact` function refused. Default: false. */
  readonly declined?: boolean | undefined;
}

/**
 * The read methods of `ledger.accounts()`. Reads are linearizable, and any node serves them. Each response is a
 * snapshot at one offset. For the iterables, `totals` and `tree`, `deadlineMs` limits the time without progress, not
 * the whole call.
 */
export interface AccountReads {
  /** Returns the account, or `undefined` if it does not exist. */
  get(
    id: string,
    options?: CallOptions & { readonly asOf?: undefined; readonly effectiveBefore?: undefined },
  ): Promise<Account | undefined>;
  /** Returns several accounts at one offset, in the order of `ids`, with `undefined` for each that does not exist. */
  get(
    ids: readonly string[],
    options?: CallOptions & { readonly asOf?: undefined; readonly effectiveBefore?: undefined },
  ): Promise<(Account | undefined)[]>;
  /**
   * Returns the balance at a past offset or time, or by value date. It is `undefined` if the account had not been
   * opened at `asOf`. Rejects with COMPACTED if the log after the bound is neither retained nor archived.
   */
  get(id: string, options: AccountAsOfOptions | AccountDatedOptions): Promise<AccountBalance | undefined>;
  /** Returns the past balances of several accounts at one offset, in the order of `ids`. */
  get(ids: readonly string[], options: AccountAsOfOptions | AccountDatedOptions): Promise<(AccountBalance | undefined)[]>;
  /** Returns the account, or its past balance if `asOf` or `effectiveBefore` is set. */
  get(id: string, options?: AccountGetOptions): Promise<Account | AccountBalance | undefined>;
  /** Returns several accounts, or their past balances if `asOf` or `effectiveBefore` is set. */
  get(ids: readonly string[], options?: AccountGetOptions): Promise<(Account | AccountBalance | undefined)[]>;
  /** Lists the accounts, ordered by the UTF-8 bytes of their ids. */
  list(options?: AccountListOptions & { readonly asOf?: undefined; readonly effectiveBefore?: undefined }): AsyncIterable<Account>;
  /**
   * Lists past balances. Like `totals` and `tree` with these options, it reads the whole log since the earlier bound,
   * and rejects with COMPACTED if that is neither retained nor archived.
   */
  list(options: AccountListOptions & (AccountAsOfOptions | AccountDatedOptions)): AsyncIterable<AccountBalance>;
  /** Lists the accounts, or their past balances if `asOf` or `effectiveBefore` is set. */
  list(options?: AccountListOptions & AccountGetOptions): AsyncIterable<Account | AccountBalance>;
  /**
   * Lists the open holds from or to the account, oldest first. The holds of one transaction are ordered by id. An
   * account that does not exist has none.
   */
  holds(id: string, options?: AccountHoldsOptions): AsyncIterable<AccountHold>;
  /**
   * Returns a hold, even one that has ended, or `undefined` if it does not exist. Rejects with COMPACTED if it has
   * ended and its history is neither retained nor archived.
   */
  getHold(id: string, options?: CallOptions): Promise<AccountHoldDetails | undefined>;
  /**
   * Yields one line for each posted leg of the account, oldest first by default. An account that does not exist has no
   * lines. Rejects with COMPACTED if a requested line may be neither retained nor archived; a statement is never
   * silently shortened.
   */
  statement(id: string, options?: AccountStatementOptions): AsyncIterable<AccountStatementLine>;
  /**
   * Returns the transaction, decline or void under an idempotency key. `undefined` means that the key is unused, which
   * is not final: a request may be in flight. Rejects with COMPACTED if the transaction is neither retained nor
   * archived.
   */
  transaction(key: AccountKey, options?: CallOptions): Promise<AccountTransaction | undefined>;
  /**
   * Yields the account transactions and tagged transactions that match, in log order. Rejects with COMPACTED if a match
   * may be neither retained nor archived.
   */
  transactions(options?: AccountTransactionsOptions): AsyncIterable<AccountTransaction>;
  /** Sums the debits and credits by asset. Without a prefix this is the trial balance: every `balance` is zero. */
  totals(options?: AccountPrefixOptions & AccountGetOptions): Promise<AccountTotals>;
  /**
   * Returns one level of the hierarchy below `prefix`, with the totals of each child. An account whose id has a
   * delimiter after the prefix belongs to the group whose name is the id up to and including the first such delimiter.
   */
  tree(options?: AccountTreeOptions): Promise<AccountTree>;
  /**
   * Yields the opening balance, debits, credits and closing balance of each account for a period, ordered like `list`.
   * It includes accounts without postings. It costs two past listings, and rejects with COMPACTED as they do.
   */
  movements(options: AccountMovementsOptions): AsyncIterable<AccountMovement>;
  /** Returns the grants of this partition, sorted by name. It needs the role admin. */
  grants(options?: CallOptions): Promise<AccountGrant[]>;
}
