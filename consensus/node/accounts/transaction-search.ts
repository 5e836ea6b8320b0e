// Finds account transactions by their tags, and reads them from the log with their assets and their reversal. The cost
// of a search follows its rarest tag (docs/internals/accounts.md). A read rejects rather than omit a match.

import { splitTags } from '#model/annotations.js';
import { byteString } from '#model/bytes.js';
import type { AccountTable } from '../../accounts/account-table.ts';
import { reversedId } from '../../accounts/derived-records.ts';
import { holdDigestOf, tagsIn } from '../../accounts/effects.ts';
import type { Grant } from '../../accounts/grant.ts';
import { offsetInId, orderedId, tagPrefix } from '../../accounts/ordered-records.ts';
import { visibleReference } from '../../accounts/visible-outcome.ts';
import type { AnswerOf, FoundTransaction, OffsetRange, SearchQuery } from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { defined } from '../../vocabulary/assert.ts';
import { ACCOUNT_PAGE_BYTES_MAX, STATEMENT_PAGE_LINES_MAX } from '../../vocabulary/limits.ts';
import type { ArchiveWait } from '../log/archive-fetches.ts';
import { type AccountHistory, type LoggedTransaction, UNAVAILABLE } from './account-history.ts';
import { HistoryError } from './leg-chain.ts';
import { readSlice, recordsOf, type Slice } from './ordered-reads.ts';
import type { ReadPacer } from './read-pacer.ts';
import { type VisibleTransaction, visibleTransaction } from './scoped-reads.ts';

/** A search without tags takes this many consecutive offsets as its candidates. */
const CONSECUTIVE_CANDIDATES = 1_024;

export interface SearchParts {
  readonly history: AccountHistory;
  readonly table: AccountTable;
  readonly pacer: ReadPacer;
  readonly wait: ArchiveWait;
  readonly grant: Grant | undefined;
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

  /** `undefined` if the transaction does not belong to the scoped caller. */
  async transactionAt(offset: number): Promise<FoundTransaction | undefined> {
    const logged = await this.#read(offset);
    const visible = visibleTransaction(this.#parts.grant, logged.posted);
    return visible?.isOwn ? this.#found(logged, visible) : undefined;
  }

  /** Ends early if `isTimeUp`, even without a match. */
  async page(query: PageQuery, range: OffsetRange, isTimeUp: () => boolean): Promise<AnswerOf<'transactions'>> {
    const tags = splitTags(query.tags);
    const prefixes = tags.map(tagPrefix);
    const countMax = Math.min(query.limit ?? STATEMENT_PAGE_LINES_MAX, STATEMENT_PAGE_LINES_MAX);
    const transactions: FoundTransaction[] = [];
    let bytes = 0;
    let rest = range;
    const skip = (done: OffsetRange): void => {
      rest = query.newestFirst ? { since: range.since, until: done.since } : { since: done.until, until: range.until };
    };
    const answer = () => ({ kind: 'transactions', transactions, rest: rest.since < rest.until ? rest : undefined }) as const;
    while (rest.since < rest.until) {
      const candidates =
        tags.length === 0 || query.candidates ? await untaggedOffsets(rest, query) : await this.#taggedOffsets(prefixes, rest, query);
      for (const offset of candidates.offsets) {
        const logged = (await this.#mayMatch(prefixes, offset)) ? await this.#read(offset) : undefined;
        const visible =
          logged !== undefined && isMatch(logged, tags, query) ? visibleTransaction(this.#parts.grant, logged.posted) : undefined;
        if (logged !== undefined && visible !== undefined && (visible.isOwn || tags.length === 0)) {
          transactions.push(await this.#found(logged, visible));
          bytes += visible.transaction.length + visible.outcome.length;
        }
        skip({ since: offset, until: offset + 1 });
        if (transactions.length === countMax || bytes >= ACCOUNT_PAGE_BYTES_MAX || isTimeUp()) return answer();
      }
      skip(candidates);
      if (isTimeUp()) break;
    }
    return answer();
  }

  /** Reads a slice for each tag. The rarest tag has the slice that reaches farthest, or else the smallest one. */
  async #taggedOffsets(prefixes: readonly ByteString[], range: OffsetRange, query: SearchQuery): Promise<Candidates> {
    const slices = await Promise.all(prefixes.map((prefix) => this.#slice(prefix, range, query.newestFirst)));
    const reach = ({ from, to }: Slice): number => offsetInId(to) - offsetInId(from);
    const rarest = slices.toSorted((left, right) => reach(right) - reach(left) || bytesIn(left) - bytesIn(right))[0] as Slice;
    const records = recordsOf(rarest, range.until).filter(({ isMarked }) => query.declined || !isMarked);
    return { since: offsetInId(rarest.from), until: offsetInId(rarest.to), offsets: records.map(({ offset }) => offset) };
  }

  /** Before the local log, the index rules out a candidate, which saves a request or a needless COMPACTED. */
  async #mayMatch(prefixes: readonly ByteString[], offset: number): Promise<boolean> {
    const { history } = this.#parts;
    if (prefixes.length < 2 || (offset >= history.firstOffset && !history.isArchived(offset))) return true;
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
  async #found({ offset, entry }: LoggedTransaction, { transaction, outcome, accounts }: VisibleTransaction): Promise<FoundTransaction> {
    const { table } = this.#parts;
    const assetOf = (id: ByteString) => table.read(defined(table.find(id), 'an account of an outcome'), id).settings.asset;
    return {
      offset,
      entry: { index: entry.index, digest: Uint8Array.from(entry.digest) },
      timestamp: entry.timestamp,
      transaction: new Uint8Array(transaction),
      outcome: new Uint8Array(outcome),
      assets: accounts.map(({ id }) => ({ id, asset: assetOf(id) })),
      reversedBy: await this.#reversalOf(offset),
    };
  }

  async #reversalOf(original: number): Promise<FoundTransaction['reversedBy']> {
    const { history, lastOffset, grant } = this.#parts;
    const records = await history.records([reversedId(original)]);
    if (records === UNAVAILABLE) throw new HistoryError(records);
    const offset = records[0]?.offset;
    if (offset === undefined || offset > lastOffset) return undefined;
    const reversal = { key: (await this.#read(offset)).posted.label().key, offset };
    return grant === undefined ? reversal : visibleReference(grant, reversal);
  }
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

function isMatch({ posted }: LoggedTransaction, tags: readonly ByteString[], { declined, hold }: SearchQuery): boolean {
  if (!posted.row.hasEffects || (posted.row.isVoid && !declined)) return false;
  if (hold !== undefined && !posted.postings().map(holdDigestOf).includes(byteString(hold.digest))) return false;
  const own = tags.length === 0 ? [] : splitTags(tagsIn(posted.postings()));
  return tags.every((tag) => own.includes(tag));
}

function bytesIn({ parts }: Slice): number {
  return parts.reduce((bytes, { length }) => bytes + length, 0);
}
