// The JSON forms of the ledger's resources, and their paths.
import type * as sdk from '@ledgerline/client';
import { type Parameters, withQuery } from './http.ts';

/** The JSON form of an SDK type, in which amounts are strings. */
type Json<T> = T extends bigint ? string : T extends object ? { readonly [Name in keyof T]: Json<T[Name]> } : T;

export type Key = string | { readonly base64: string } | { readonly generated: string };
export type Account = Json<sdk.Account>;
export type Hold = Json<sdk.AccountHold>;
export type Totals = Json<sdk.AccountTotals>;
export type StatementLine = Json<Omit<sdk.AccountStatementLine, 'key'>> & { readonly key: Key };

/** A field of bytes. It has the suffix `Base64` if they are not UTF-8. */
export type Bytes<Name extends string> = { readonly [Field in Name | `${Name}Base64`]?: string };

export type Delta = Bytes<'put' | 'value' | 'delete' | 'record'>;

export type Transaction = Json<Omit<sdk.CommittedTransaction, 'key' | 'data' | 'locks' | 'deltas'>> &
  Bytes<'data'> & {
    readonly key: Key;
    readonly locks: readonly (Bytes<'name'> & { readonly mode: string })[];
    readonly deltas?: readonly Delta[];
  };

export interface TreeItem {
  readonly name: string;
  readonly isGroup: boolean;
  readonly accounts: number;
  readonly assets: Totals['assets'];
}

export interface List<Item> {
  readonly items: readonly Item[];
  readonly next: string | null;
}

/** The id goes in the query, because the browser would remove `.` and `..` from a path. */
export function accountPath(id: string, resource: '' | '/holds' | '/statement', parameters: Parameters): string {
  return withQuery(`v1/accounts/-${resource}`, { id, ...parameters });
}

export function keyText(key: Key): string {
  if (typeof key === 'string') return key;
  return 'generated' in key ? key.generated : key.base64;
}
