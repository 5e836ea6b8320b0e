// The account reads that a partition offers to the client port. client.proto documents each request and response.

import type { Budget, PeriodAmounts } from '#model/budget.js';
import type { Link, TransactionRef } from '#model/outcome.js';
import type { AccountStatus, ByteString, EncodedTags, GrantFields, HoldId, HoldState, OtherKey } from '../vocabulary/accounts.ts';
import type { EntryRef, Refusal } from '../vocabulary/types.ts';

export interface AccountState {
  readonly id: ByteString;
  readonly asset: ByteString;
  readonly debits: bigint;
  readonly credits: bigint;
  readonly heldDebits: bigint;
  readonly heldCredits: bigint;
  readonly min: bigint | null;
  readonly max: bigint | null;
  readonly status: AccountStatus;
  readonly metadata: ByteString;
  readonly budget?: Budget | undefined;
  readonly budgetGroups?: readonly ByteString[] | undefined;
  readonly budgetUsed?: PeriodAmounts | undefined;
}

export type LogBound = { readonly kind: 'offset'; readonly offset: number } | { readonly kind: 'time'; readonly time: number };

export interface LinePosition {
  readonly offset: number;
  /** The position among the posted legs of the transaction. */
  readonly leg: number;
}

/** The `leg` of a cursor positioned after all legs of its transaction. */
export const LEG_AFTER_ALL = 2 ** 32 - 1;

export interface BalancesQuery {
  readonly kind: 'balances' | 'datedBalances';
  readonly ids: readonly ByteString[];
  readonly asOf: LogBound | undefined;
  readonly effectiveBefore?: number;
}

export interface StatementQuery {
  readonly kind: 'statement';
  readonly account: ByteString;
  readonly since: LogBound | undefined;
  readonly until: LogBound | undefined;
  readonly after: LinePosition | undefined;
  /** The maximum number of lines in this page and all later ones together. */
  readonly limit: number | undefined;
  readonly newestFirst: boolean;
  readonly withData?: boolean | undefined;
}

export interface DatedStatementQuery extends Pick<StatementQuery, 'account' | 'limit' | 'newestFirst' | 'withData'> {
  readonly kind: 'datedStatement';
  readonly since: number | undefined;
  readonly until: number | undefined;
  readonly untilOffset: number | undefined;
  readonly after: (LinePosition & { readonly effectiveAt: number }) | undefined;
}

export interface SearchQuery extends Pick<StatementQuery, 'since' | 'until' | 'limit' | 'newestFirst'> {
  readonly kind: 'transactions';
  readonly tags: EncodedTags;
  /** Selects the transactions that placed or changed this hold. */
  readonly hold?: HoldId | undefined;
  readonly afterOffset: number | undefined;
  readonly declined: boolean;
  readonly reportEnd?: boolean | undefined;
}

export interface KeyedQuery {
  readonly kind: 'transaction';
  readonly key: OtherKey;
  /** Ignores the `readKeys` of a scoped caller. */
  readonly ownOnly?: boolean | undefined;
}

export type HistoryQuery =
  | BalancesQuery
  | StatementQuery
  | DatedStatementQuery
  | SearchQuery
  | { readonly kind: 'hold'; readonly hold: HoldId }
  | KeyedQuery;
export type AccountQuery =
  | { readonly kind: 'get'; readonly ids: readonly ByteString[] }
  | { readonly kind: 'grants' }
  /** Only checks that a scoped caller may read this named key. Returns no `transactions`. */
  | { readonly kind: 'keyAccess'; readonly key: OtherKey }
  | HistoryQuery;

/** Whether the query reads one transaction or hold. A payment may wait for it, so long reads must not delay it. */
export function isPointQuery({ kind }: Pick<AccountQuery, 'kind'>): boolean {
  return kind === 'transaction' || kind === 'hold';
}

/** The fields of a statement line that come from the encoded transaction and its outcome. */
export interface TransactionLabel extends Pick<TransactionRef, 'key'>, Readonly<Record<Link, readonly TransactionRef[]>> {
  readonly type: string;
  readonly effectiveAt: number | undefined;
  readonly tags: EncodedTags;
}

export interface FoundTransaction {
  readonly offset: number;
  readonly entry: EntryRef;
  readonly timestamp: number;
  readonly transaction: Uint8Array;
  readonly outcome: Uint8Array;
  readonly assets: readonly { readonly id: ByteString; readonly asset: ByteString }[];
  readonly reversedBy: TransactionRef | undefined;
  readonly reversible: readonly bigint[];
  readonly reversalOffsets: readonly number[];
}

/** `since` is inclusive, and `until` exclusive. */
export interface OffsetRange {
  readonly since: number;
  readonly until: number;
}

export interface StatementLine extends LinePosition, TransactionLabel {
  readonly isLastOfTransaction: boolean;
  readonly entry: EntryRef;
  readonly timestamp: number;
  readonly counterparty: ByteString;
  readonly amount: bigint;
  readonly balance: bigint;
  /** Set if the query has `withData`, and `key` is not hidden. */
  readonly data?: Uint8Array | undefined;
}

export interface PastBalance {
  readonly asset: ByteString;
  readonly balance: bigint;
}

export type AccountAnswer =
  | { readonly kind: 'accounts'; readonly offset: number; readonly accounts: readonly (AccountState | undefined)[] }
  | { readonly kind: 'balances'; readonly offset: number; readonly balances: readonly (PastBalance | undefined)[]; readonly final: boolean }
  | { readonly kind: 'hold'; readonly hold: FoundHold | undefined }
  | { readonly kind: 'grants'; readonly grants: readonly GrantFields[] }
  | {
      readonly kind: 'transactions';
      readonly transactions: readonly FoundTransaction[];
      readonly rest: OffsetRange | undefined;
      readonly end?: Pick<FoundTransaction, 'offset' | 'entry'> | undefined;
    }
  | { readonly kind: 'statement'; readonly untilOffset: number; readonly lines: readonly StatementLine[]; readonly more: boolean };

export type AnswerOf<Kind> = Extract<AccountAnswer, { readonly kind: Kind }>;

export interface TreeQuery {
  readonly kind: 'tree';
  readonly prefix: ByteString;
  readonly delimiters: ByteString;
  readonly after: ByteString;
  readonly limit: number;
}

export type ReportQuery =
  | { readonly kind: 'list'; readonly prefix: ByteString; readonly after: ByteString; readonly limit?: number | undefined }
  | { readonly kind: 'totals'; readonly prefix: ByteString }
  | TreeQuery;

export type CurrentScanQuery =
  | { readonly kind: 'get'; readonly ids: readonly ByteString[] }
  | { readonly kind: 'holds'; readonly account: ByteString; readonly afterOffset: number }
  | ReportQuery;

export interface PastQuery {
  readonly kind: 'past';
  readonly asOf: LogBound | undefined;
  readonly effectiveBefore: number | undefined;
  readonly report: ReportQuery;
}

export type AccountScanQuery = CurrentScanQuery | PastQuery;

export interface ListedHold {
  readonly id: ByteString;
  readonly from: ByteString;
  readonly to: ByteString;
  readonly amount: bigint;
  readonly expiresAt: number | undefined;
  readonly placedAt: number;
}

export interface FoundHold extends ListedHold {
  readonly state: HoldState;
  /** `undefined` for an open hold from before cluster format 3 whose placement is compacted. */
  readonly captured: bigint | undefined;
}

export interface AssetTotal {
  readonly asset: ByteString;
  readonly debits: bigint;
  readonly credits: bigint;
}

/** If its totals do not fit in one part, the next part repeats the child with the remaining totals. */
export interface TreeChild {
  readonly name: ByteString;
  readonly isGroup: boolean;
  readonly accounts: number;
  readonly totals: readonly AssetTotal[];
}

/** A part without items reports progress. */
export interface ScanPart {
  readonly kind: 'part';
  readonly offset: number;
  readonly accounts: readonly (AccountState | undefined)[];
  readonly holds: readonly ListedHold[];
  readonly totals: readonly AssetTotal[];
  readonly children: readonly TreeChild[];
  readonly isLast: boolean;
  /** With totals: the end of the closed period at the time of the read, even in a report over past counters. */
  readonly closedBefore?: number;
  readonly final: boolean;
  /** The transactions that a report over past counters has read, and its present estimate of all that it needs. */
  readonly progress?: { readonly done: number; readonly total: number };
}

/** A read at one offset that spans several event-loop iterations. It holds memory until it ends or is closed. */
export interface AccountScan {
  readonly kind: 'scan';
  /** Calls must not overlap. The scan ends after the last part or a refusal. `release` is a `ReleaseBudget`. */
  next(release?: () => void): Promise<ScanPart | Refusal>;
  /** Idempotent. */
  close(): void;
}
