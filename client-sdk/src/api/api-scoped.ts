// The public type of a result as a scoped caller reads it.
import type { CommittedTransaction } from './api.ts';

/** The fields that a grant can hide. */
type Hidden = 'key' | 'id' | 'header' | 'seen' | 'locks' | 'data' | 'deltas' | 'payload';

/**
 * A transaction, statement line or hold in which the fields that a grant can hide are optional. A scoped reader
 * annotates its results with it, as in `handle: ({ key }: Scoped) => ...` or `Scoped<AccountStatementLine>`.
 *
 * A transaction or hold is foreign if its key or id begins with neither `keyPrefix` nor one of `readKeys`. An expiry
 * counts as having the id of its hold. Any other generated key belongs to its sender, if the sender has a `keyPrefix`.
 *
 * - A foreign transaction has no `key`, `data`, `caller`, `via` or `reversible`, and a link to it has only its offset.
 *   Foreign declines are not shown.
 * - A foreign hold has no `id`, and a foreign statement line has no `key` or `data`.
 * - If no tag is visible, a tail omits `tags`, and a handler receives an empty object.
 * - If a foreign hold ends between two pages of `holds`, another hold may be listed twice.
 * - Chain digests are hidden, because they could confirm a guessed balance. If a caller with another role passes a
 *   scoped caller's cursor to a search, it therefore gets OTHER_HISTORY.
 * - A search matches only visible tags and holds. A search by tag fails with COMPACTED whenever it reaches compacted
 *   history or `history.lostThrough`. Pass `since` to avoid that.
 */
export type Scoped<Result = CommittedTransaction> = Result extends readonly (infer Item)[]
  ? readonly Scoped<Item>[]
  : Result extends object
    ? { readonly [Name in keyof Result as Exclude<Name, Hidden>]: Name extends 'holds' ? Scoped<Result[Name]> : Result[Name] } & {
        readonly [Name in keyof Result & Hidden]?: Result[Name] | undefined;
      }
    : Result;
