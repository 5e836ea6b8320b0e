// The public type of a result as a scoped caller reads it.
import type { CommittedTransaction } from './api.ts';

/** The fields that a grant can hide. */
type Hidden = 'key' | 'id' | 'header' | 'seen' | 'locks' | 'data' | 'deltas' | 'payload';

/**
 * A transaction, statement line or hold in which the fields that a grant can hide are optional. A scoped reader
 * annotates its results with it, as in `handle: ({ key }: Scoped) => ...` or `Scoped<AccountStatementLine>`.
 */
export type Scoped<Result = CommittedTransaction> = Result extends readonly (infer Item)[]
  ? readonly Scoped<Item>[]
  : Result extends object
    ? { readonly [Name in keyof Result as Exclude<Name, Hidden>]: Name extends 'holds' ? Scoped<Result[Name]> : Result[Name] } & {
        readonly [Name in keyof Result & Hidden]?: Result[Name] | undefined;
      }
    : Result;
