// Finds account transactions by their tags, and reads them from the log with their assets and their reversal. The cost
// of a search follows its rarest tag (docs/internals/accounts.md). A read rejects rather than omit a match.

import { splitTags } from '#model/annotations.js';
import type { Outcome } from '#model/outcome.js';
import type { AccountTable } from '../../accounts/account-table.ts';
import type { Grant } from '../../accounts/grant.ts';
import { offsetInId, orderedId, tagPrefix } from '../../accounts/ordered-records.ts';
import { lastStepsIn } from '../../accounts/reversal-state.ts';
import { visibleReference } from '../../accounts/visible-outcome.ts';
import type { AnswerOf, FoundTransaction, KeyedQuery, OffsetRange, SearchQuery } from '../../ports/account-reads.ts';
import { ArchiveUnavailableError, LostHistoryError } from '../../ports/archive.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { defined } from '../../vocabulary/assert.ts';
import { ACCOUNT_PAGE_BYTES_MAX, STATEMENT_PAGE_LINES_MAX } from '../../vocabulary/limits.ts';
import type { EntryRef } from '../../vocabulary/types.ts';
import type { ArchiveWait } from '../log/archive-fetches.ts';
import type { AccountHistory, LoggedTransaction } from './account-history.ts';
import { HistoryError } from './leg-chain.ts';
import { readSlice, recordsOf, type Slice } from './ordered-reads.ts';
import type { ReadPacer } from './read-pacer.ts';
import { readReversals, reversedAmong } from './reversal-records.ts';
import { type VisibleTransaction, visibleTransaction } from './scoped-reads.ts';

/** A search without tags takes this many consecutive offsets as its candidates. */
const CONSECUTIVE_CANDIDATES = 1_024;
/**
 * The tag search of a scoped caller that runs out of time resumes at a multiple of this offset. Resuming after the last
 * candidate would reveal which transaction has a hidden tag.
 */
const SCOPED_REST_STEP = 1_024;
/** The candidates whose reversals are looked up together. Each takes two ids of a lookup. */
const PROBED_CANDIDATES = 32;

type Reversals = Pick<FoundTransaction, 'reversedBy' | 'reversible' | 'reversalOffsets'>;
const NO_REVERSALS: Reversals = { reversedBy: undefined, reversible: [], reversalOffsets: [] };

export interface SearchParts {
  readonly history: AccountHistory;
  readonly table: AccountTable;
  readonly pacer: ReadPacer;
  readonly wait: ArchiveWait;
  readonly grant?: Grant | undefined;
  /** The last applied offset when the read started. */
  readonly lastOffset: number;
}

interface PageQuery extends SearchQuery {
  /** With `hold`: see `HoldReader.candidates`. */
  readonly candidates: ((range: OffsetRange) => Promise<Candidates>) | undefined;
}

/** The offsets in a part of a range that may match, in the direction of the search. */
export interface Candidates extends OffsetRange {
  readonly offsets: readonly number[];
}

/** Any method may reject with `HistoryError` or `ArchiveUnavailableError`. */
export class TransactionSearch {
  readonly #parts: SearchParts;

  constructor(parts: SearchParts) {
    this.#parts = parts;
  }

  /** `undefined` if the scoped caller may not read the key of the transaction or, with `ownOnly`, does not own it. */
  async transactionAt(offset: number, { ownOnly }: Pick<KeyedQuery, 'ownOnly'>): Promise<FoundTransaction | undefined> {
    const logged = await this.#read(offset);
    const visible = visibleTransaction(this.#parts.grant, logged.posted);
    if (visible === undefined || !(ownOnly ? visible.isOwn : visible.showsKey)) return undefined;
    return this.#found(logged, visible, await this.#reversalsOf(offset, visible));
  }

  /** `undefined` unless the offset is in the local log. A search must not fail or wait only for its position. */
  async positionOf(offset: number): Promise<AnswerOf<'transactions'>['end']> {
    const { history, wait } = this.#parts;
    if (history.isArchived(offset)) return undefined;
    const logged = await history.transactionAt(offset, wait).catch((error: unknown) => {
      if (!(error instanceof ArchiveUnavailableError)) throw error;
    });
    return typeof logged === 'object' ? { offset, entry: referenceTo(logged.entry) } : undefined;
  }

  /** Ends early if `isTimeUp`, even without a match. */
  async page(query: PageQuery, range: OffsetRange, isTimeUp: () => boolean): Promise<AnswerOf<'transactions'>> {
    const { grant, history } = this.#parts;
    const tags = splitTags(query.tags);
    const prefixes = tags.map(tagPrefix);
    const countMax = Math.min(query.limit ?? STATEMENT_PAGE_LINES_MAX, STATEMENT_PAGE_LINES_MAX);
    const transactions: FoundTransaction[] = [];
    let bytes = 0;
    let rest = range;
    /** The `rest` that the caller is told. It is at the last match, or else at a multiple of `step`. */
    let reported = range;
    const step = grant !== undefined && tags.length > 0 ? SCOPED_REST_STEP : 1;
    const skip = (done: OffsetRange): void => {
      rest = query.newestFirst ? { since: range.since, until: done.since } : { since: done.until, until: range.until };
      const since = Math.max(reported.since, Math.floor(rest.since / step) * step);
      const until = Math.min(reported.until, Math.ceil(rest.until / step) * step);
      if (since > reported.since || until < reported.until) reported = { since, until };
    };
    const mustPause = (): boolean => reported !== range && isTimeUp();
    const answer = (left: OffsetRange | undefined) => ({ kind: 'transactions', transactions, rest: left }) as const;
    while (rest.since < rest.until) {
      const candidates =
        tags.length === 0 || query.candidates ? await untaggedOffsets(rest, query) : await this.#taggedOffsets(prefixes, rest, query);
      let probed = { until: 0, reversed: new Set<number>() };
      for (const [at, offset] of candidates.offsets.entries()) {
        const logged = (await this.#mayMatch(prefixes, offset)) ? await this.#read(offset) : undefined;
        const visible = logged !== undefined && isSearched(logged, query) ? visibleTransaction(grant, logged.posted) : undefined;
        skip({ since: offset, until: offset + 1 });
        if (logged !== undefined && visible !== undefined && isMatch(visible.fields, tags, query)) {
          if (at >= probed.until) {
            const until = at + Math.min(PROBED_CANDIDATES, countMax - transactions.length);
            probed = { until, reversed: await reversedAmong(history, candidates.offsets.slice(at, until)) };
          }
          const found = this.#found(logged, visible, probed.reversed.has(offset) ? await this.#reversalsOf(offset, visible) : NO_REVERSALS);
          transactions.push(found);
          bytes += sizeOf(found);
          reported = rest;
        }
        if (rest.since >= rest.until) return answer(undefined);
        if (transactions.length === countMax || bytes >= ACCOUNT_PAGE_BYTES_MAX || mustPause()) return answer(reported);
      }
      skip(candidates);
      if (rest.since < rest.until && mustPause()) return answer(reported);
    }
    return answer(undefined);
  }

  /**
   * A search that reaches an earlier offset fails with COMPACTED without consulting the tag index, which outlives the
   * log and would confirm a guessed tag.
   */
  get #firstSearchedOffset(): number {
    const { grant, history } = this.#parts;
    return grant === undefined ? 0 : history.firstIntactOffset;
  }

  /** Reads a slice for each tag. The rarest tag has the slice that reaches farthest, or else the smallest one. */
  async #taggedOffsets(prefixes: readonly ByteString[], rest: OffsetRange, query: SearchQuery): Promise<Candidates> {
    const first = this.#firstSearchedOffset;
    if ((query.newestFirst ? rest.until - 1 : rest.since) < first)
      throw first > this.#parts.history.firstOffset
        ? new LostHistoryError({ offset: first, index: undefined })
        : new HistoryError('compacted');
    const range = { since: Math.max(rest.since, first), until: rest.until };
    const slices = await Promise.all(prefixes.map((prefix) => this.#slice(prefix, range, query.newestFirst)));
    const reach = ({ from, to }: Slice): number => offsetInId(to) - offsetInId(from);
    const rarest = slices.toSorted((left, right) => reach(right) - reach(left) || bytesIn(left) - bytesIn(right))[0] as Slice;
    const records = recordsOf(rarest, range.until).filter(({ isMarked }) => query.declined || !isMarked);
    return { since: offsetInId(rarest.from), until: offsetInId(rarest.to), offsets: records.map(({ offset }) => offset) };
  }

  /** Before the local log, the index rules out a candidate, which saves a request or a needless COMPACTED. */
  async #mayMatch(prefixes: readonly ByteString[], offset: number): Promise<boolean> {
    const { history } = this.#parts;
    if (prefixes.length < 2 || offset < this.#firstSearchedOffset || (offset >= history.firstOffset && !history.isArchived(offset)))
      return true;
    const slices = await Promise.all(prefixes.map((prefix) => this.#slice(prefix, { since: offset, until: offset + 1 }, false)));
    return slices.every((slice) => bytesIn(slice) > 0);
  }

  #slice(prefix: ByteString, { since, until }: OffsetRange, isDescending: boolean): Promise<Slice> {
    return readSlice(this.#parts.history, { from: orderedId(prefix, since), to: orderedId(prefix, until), isDescending });
  }

  async #read(offset: number): Promise<LoggedTransaction> {
    const { history, pacer, wait } = this.#parts;
    const logged = await pacer.run(() => history.transactionAt(offset, wait));
    if (typeof logged === 'string') throw new HistoryError(logged);
    return logged;
  }

  /** Copies the bytes, so that a page does not keep its log entries in memory. */
  #found(
    { offset, entry }: LoggedTransaction,
    { transaction, outcome, fields }: VisibleTransaction,
    { reversedBy, reversible, reversalOffsets }: Reversals,
  ): FoundTransaction {
    const { table } = this.#parts;
    const assetOf = (id: ByteString) => table.assetOf(defined(table.find(id), 'an account of an outcome'));
    return {
      offset,
      entry: referenceTo(entry),
      timestamp: entry.timestamp,
      transaction: new Uint8Array(transaction),
      outcome: new Uint8Array(outcome),
      assets: fields.accounts.map(({ id }) => ({ id, asset: assetOf(id) })),
      reversedBy,
      reversible,
      reversalOffsets,
    };
  }

  /** A caller that may not read the key learns only whether the transaction is fully reversed. */
  async #reversalsOf(original: number, { showsKey }: { readonly showsKey: boolean }): Promise<Reversals> {
    const { history, lastOffset, grant } = this.#parts;
    const last = await readReversals(history, { original, lastOffset });
    if (last === undefined || !(showsKey || last.isEmpty)) return NO_REVERSALS;
    const { posted, offset } = await this.#read(last.offset);
    const reversalOffsets = showsKey ? last.offsets : [];
    if (!last.isEmpty) {
      const { remaining } = defined(lastStepsIn(posted.mutations()).get(original), 'the mutation of a recorded step');
      return { reversedBy: undefined, reversible: remaining, reversalOffsets };
    }
    const reversal = { key: posted.label().key, offset };
    return { reversedBy: grant === undefined ? reversal : visibleReference(grant, reversal), reversible: [], reversalOffsets };
  }
}

/** An amount has at most 39 digits. */
function sizeOf({ transaction, outcome, reversible, reversalOffsets }: FoundTransaction): number {
  return transaction.length + outcome.length + 41 * reversible.length + 8 * reversalOffsets.length;
}

async function untaggedOffsets({ since, until }: OffsetRange, { newestFirst, candidates }: PageQuery): Promise<Candidates> {
  if (candidates !== undefined) {
    const part = await candidates({ since, until });
    const offsets = part.offsets.filter((offset) => offset >= part.since && offset < part.until);
    return { ...part, offsets: newestFirst ? offsets.reverse() : offsets };
  }
  const length = Math.min(until - since, CONSECUTIVE_CANDIDATES);
  const offsets = Array.from({ length }, (_, at) => (newestFirst ? until - 1 - at : since + at));
  return newestFirst ? { since: until - length, until, offsets } : { since, until: since + length, offsets };
}

function isSearched({ posted }: LoggedTransaction, { declined }: SearchQuery): boolean {
  return posted.hasEffects && (declined || !posted.isVoid);
}

/** Takes what the caller may see of an outcome, so that a hidden tag or hold never matches. */
function isMatch(visible: Outcome, tags: readonly ByteString[], { hold }: SearchQuery): boolean {
  if (hold !== undefined && !visible.holds.some(({ id }) => id === hold.id)) return false;
  const shown = tags.length === 0 ? [] : splitTags(visible.tags);
  return tags.every((tag) => shown.includes(tag));
}

/** Copies the digest, which may be a subarray of a large buffer. */
function referenceTo({ index, digest }: EntryRef): EntryRef {
  return { index, digest: new Uint8Array(digest) };
}

function bytesIn({ parts }: Slice): number {
  return parts.reduce((bytes, { length }) => bytes + length, 0);
}
