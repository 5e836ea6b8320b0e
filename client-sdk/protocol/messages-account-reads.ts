// ReadAccounts and ScanAccounts as domain types. Field meanings are in client.proto.

import type { ClientHello, ServerHello } from './hello.ts';
import type { WireEntryRef, WireKey, WireRefusal } from './messages.ts';
import type { ByteString } from './messages-accounts.ts';
import type { AccountStatus } from './types/account-effects.ts';

export interface WireAccountState {
  readonly id: ByteString;
  readonly asset: ByteString;
  readonly debits: bigint;
  readonly credits: bigint;
  readonly heldDebits: bigint;
  readonly heldCredits: bigint;
  readonly min: bigint | null;
  readonly max: bigint | null;
  readonly status: AccountStatus;
  /** The empty string stands for `{}`. */
  readonly metadata: ByteString;
}

export type WireLogBound = { readonly kind: 'offset'; readonly offset: number } | { readonly kind: 'time'; readonly time: number };

export interface WireLinePosition {
  readonly offset: number;
  readonly leg: number;
}

export interface WireStatementQuery {
  readonly kind: 'statement';
  readonly account: ByteString;
  readonly since: WireLogBound | undefined;
  readonly until: WireLogBound | undefined;
  readonly after: WireLinePosition | undefined;
  readonly limit: number | undefined;
  readonly newestFirst: boolean;
}

export type WireAccountQuery =
  | { readonly kind: 'get'; readonly ids: readonly ByteString[] }
  | { readonly kind: 'balances'; readonly ids: readonly ByteString[]; readonly asOf: WireLogBound }
  | WireStatementQuery;

export interface WireTreeQuery {
  readonly kind: 'tree';
  readonly prefix: ByteString;
  readonly delimiters: ByteString;
  readonly after: ByteString;
  readonly limit: number;
}

export type WireAccountScan =
  | { readonly kind: 'get'; readonly ids: readonly ByteString[] }
  | { readonly kind: 'list'; readonly prefix: ByteString; readonly after: ByteString; readonly limit?: number | undefined }
  | { readonly kind: 'holds'; readonly account: ByteString; readonly afterOffset: number }
  | { readonly kind: 'totals'; readonly prefix: ByteString }
  | WireTreeQuery;

export interface AccountsRequest<Query> {
  readonly hello: ClientHello | undefined;
  readonly partition: number;
  readonly timeoutMs: number;
  readonly query: Query;
}

export interface WireStatementLine extends WireLinePosition {
  readonly isLastOfTransaction: boolean;
  readonly entry: WireEntryRef;
  readonly timestamp: number;
  readonly key: WireKey;
  readonly type: string;
  readonly counterparty: ByteString;
  readonly amount: bigint;
  readonly balance: bigint;
}

export interface WireBalance {
  readonly asset: ByteString;
  readonly balance: bigint;
}

export type WireAccountAnswer =
  | { readonly kind: 'accounts'; readonly offset: number; readonly accounts: readonly (WireAccountState | undefined)[] }
  | { readonly kind: 'balances'; readonly offset: number; readonly balances: readonly (WireBalance | undefined)[] }
  | { readonly kind: 'statement'; readonly untilOffset: number; readonly lines: readonly WireStatementLine[]; readonly more: boolean };

export interface ReadAccountsResponse {
  readonly hello: ServerHello | undefined;
  readonly answer: WireAccountAnswer | WireRefusal;
}

export interface WireOpenHold {
  readonly id: ByteString;
  readonly from: ByteString;
  readonly to: ByteString;
  readonly amount: bigint;
  readonly expiresAt: number | undefined;
  readonly placedAt: number;
}

export interface WireAssetTotal {
  readonly asset: ByteString;
  readonly debits: bigint;
  readonly credits: bigint;
}

export interface WireTreeChild {
  readonly name: ByteString;
  readonly isGroup: boolean;
  readonly accounts: number;
  readonly totals: readonly WireAssetTotal[];
}

export interface WireScanPart {
  readonly kind: 'part';
  readonly offset: number;
  readonly accounts: readonly (WireAccountState | undefined)[];
  readonly holds: readonly WireOpenHold[];
  readonly totals: readonly WireAssetTotal[];
  readonly children: readonly WireTreeChild[];
  readonly isLast: boolean;
}

export interface ScanAccountsMessage {
  readonly hello: ServerHello | undefined;
  /** `undefined` in a heartbeat. */
  readonly content: WireScanPart | WireRefusal | undefined;
}
