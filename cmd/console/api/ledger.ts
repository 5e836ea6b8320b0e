// The JSON forms of the ledger's resources, and their paths.
import type * as sdk from '@ledgerline/client';
import { type Parameters, withQuery } from './http.ts';

/** The JSON form of an SDK type, in which amounts are strings. */
type Json<T> = T extends bigint ? string : T extends object ? { readonly [Name in keyof T]: Json<T[Name]> } : T;

export type Key = string | { readonly base64: string } | { readonly generated: string };
export type Account = Json<sdk.Account>;
export type Hold = Json<sdk.AccountHold>;
export type HoldDetails = Json<sdk.AccountHoldDetails>;
export type Totals = Json<sdk.AccountTotals>;
export type Movement = Json<sdk.AccountMovement>;
export type TreeItem = Json<sdk.AccountTree['children'][number]>;
export type StatementLine = Json<Omit<sdk.AccountStatementLine, keyof Keys | 'data'>> & Bytes<'data'> & Keys;
export type AccountTransaction = Json<Omit<sdk.AccountTransaction, keyof Keys | 'data' | 'reversedBy'>> &
  Bytes<'data'> &
  Keys & { readonly reversedBy?: TransactionRef };
export type AccountChange = AccountTransaction['changed'][number];

export interface TransactionRef {
  readonly key?: Key;
  readonly offset: number;
}

interface Keys {
  /** Absent if it belongs to another caller than the scoped user. */
  readonly key?: Key;
  readonly reverses?: readonly TransactionRef[];
  readonly partlyReverses?: readonly TransactionRef[];
  readonly reinstates?: readonly TransactionRef[];
}

/** The earlier transactions that a refund or a reinstatement refers to. */
export function linksOf({ reverses = [], partlyReverses = [], reinstates = [] }: Keys): { label: string; to: TransactionRef }[] {
  const byLabel = { Reverses: reverses, 'Partly reverses': partlyReverses, Reinstates: reinstates };
  return Object.entries(byLabel).flatMap(([label, targets]) => targets.map((to) => ({ label, to })));
}

/** A field of bytes. It has the suffix `Base64` if they are not UTF-8. */
export type Bytes<Name extends string> = { readonly [Field in Name | `${Name}Base64`]?: string };

export type Delta = Bytes<'put' | 'value' | 'delete' | 'record'>;

export type Transaction = Json<Omit<sdk.CommittedTransaction, keyof Keys | 'data' | 'header' | 'locks' | 'deltas' | 'index' | 'term'>> &
  Bytes<'data'> &
  Keys & {
    readonly declined?: { readonly exactReason?: sdk.AccountDeclineReason } & Partial<Record<'from' | 'to' | 'amount', string | undefined>>;
    /** Absent, like `locks`, if it is hidden from a scoped user. */
    readonly header?: number;
    readonly locks?: readonly (Bytes<'name'> & { readonly mode: string })[];
    readonly deltas?: readonly Delta[];
    /** Present if the transaction comes from a search, or from the log of a scoped user. */
    readonly assets?: AccountTransaction['assets'];
  };

export interface List<Item> {
  readonly items: readonly Item[];
  readonly next: string | null;
}

/** The id goes in the query, because the browser would remove `.` and `..` from a path. */
export function accountPath(id: string, resource: '' | '/holds' | '/statement', parameters: Parameters): string {
  return withQuery(`v1/accounts/-${resource}`, { id, ...parameters });
}

export function holdPath(id: string, partition: number): string {
  return withQuery('v1/holds/-', { id, partition });
}

/** The query parameter that names a key. */
export function keyParameter(key: Key): Parameters {
  if (typeof key === 'string') return { key };
  return 'generated' in key ? key : { keyBase64: key.base64 };
}

export function keyText(key: Key): string {
  if (typeof key === 'string') return key;
  return 'generated' in key ? key.generated : key.base64;
}
