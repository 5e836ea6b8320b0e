// One query that reads the history of the accounts: past balances, a page of a statement, transactions, or a hold. It
// converts the bounds of the query to offsets, and sees the log as it was when the query started.
import type { AccountBook } from '../../accounts/account-book.ts';
import type { Grant } from '../../accounts/grant.ts';
import { checkKey, forbidden } from '../../accounts/grant-checks.ts';
import type { Account } from '../../accounts/table-view.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type {
  AccountAnswer,
  BalancesQuery,
  DatedStatementQuery,
  HistoryQuery,
  KeyedQuery,
  LogBound,
  OffsetRange,
  PastBalance,
  SearchQuery,
  StatementLine,
  StatementQuery,
} from '../../ports/account-reads.ts';
import type { HoldId } from '../../vocabulary/accounts.ts';
import { defined } from '../../vocabulary/assert.ts';
import { ACCOUNT_PAGE_BYTES_MAX } from '../../vocabulary/limits.ts';
import type { Refusal } from '../../vocabulary/types.ts';
import { type AccountHistory, UNAVAILABLE } from './account-history.ts';
import { cutAt, type DatedBalances } from './dated-balance.ts';
import type { DatedStatements } from './dated-statements.ts';
import type { HoldPlacements } from './hold-placements.ts';
import { HoldReader } from './hold-reader.ts';
import { HistoryError, LegChain } from './leg-chain.ts';
import { type AppliedLog, firstOffsetAt, hasPassed } from './offset-at-time.ts';
import type { ReadPacer } from './read-pacer.ts';
import { checkFoundHold } from './scoped-reads.ts';
import { balanceAt, EMPTY_PAGE, type Page, type StatementSource, statementPage } from './statements.ts';
import { TransactionSearch } from './transaction-search.ts';

/** The size of an element of `reverses` in a statement line, at most. */
const REVERSED_BYTES = 80;

export const NO_TRANSACTIONS = { kind: 'transactions', transactions: [], rest: undefined } as const;

export interface QueryParts {
  readonly ledger: Ledger;
  readonly history: AccountHistory;
  readonly pacer: ReadPacer;
  readonly datedBalances: DatedBalances;
  readonly datedStatements: DatedStatements;
  readonly placements: HoldPlacements;
  /** The rights of the caller, if it is scoped. The query has been checked against them. */
  readonly grant?: Grant | undefined;
  /** Read in the synchronous step that creates the query. */
  readonly log: AppliedLog;
  /** Whether the call has used up its time budget. */
  readonly isTimeUp: () => boolean;
}

/** The last offset that a read includes, and whether a later read of the same bound includes no more. */
export async function resolveAsOf(asOf: LogBound | undefined, log: AppliedLog): Promise<{ offset: number; isFinal: boolean } | Refusal> {
  if (asOf === undefined) return { offset: log.lastOffset, isFinal: false };
  if (asOf.kind === 'offset' && asOf.offset > log.lastOffset) return beyondLog('asOf', asOf.offset, log);
  const end = asOf.kind === 'offset' ? asOf.offset + 1 : await firstOffsetAt(log, asOf.time + 1);
  if (end === undefined || end < log.reader.start.nextOffset) throw new HistoryError('compacted');
  return { offset: end - 1, isFinal: asOf.kind === 'offset' || end <= log.lastOffset || (await hasPassed(log, asOf.time)) };
}

export class HistoryQueries {
  readonly #parts: QueryParts;
  readonly #book: AccountBook;

  constructor(parts: QueryParts) {
    this.#parts = parts;
    this.#book = parts.ledger.accounts;
  }

  /** Rejects with `HistoryError` or `ArchiveUnavailableError`. */
  run(query: HistoryQuery): Promise<AccountAnswer | Refusal> {
    if (query.kind === 'statement') return this.#statement(query);
    if (query.kind === 'datedStatement') return this.#datedStatement(query);
    if (query.kind === 'hold') return this.#hold(query.hold);
    if (query.kind === 'transaction') return this.#transaction(query);
    return query.kind === 'transactions' ? this.#transactions(query) : this.#balances(query);
  }

  async #balances({ ids, asOf, effectiveBefore }: BalancesQuery): Promise<AccountAnswer | Refusal> {
    const { log, pacer, isTimeUp, datedBalances } = this.#parts;
    const view = { book: this.#book, log, closedBefore: this.#book.closedBefore };
    const isClosed = effectiveBefore !== undefined && effectiveBefore <= this.#book.closedBefore;
    const resolved = await resolveAsOf(asOf, log);
    if ('kind' in resolved) return resolved;
    const { offset, isFinal } = resolved;
    const cut = effectiveBefore === undefined ? undefined : await cutAt(log, { effectiveAt: effectiveBefore, offset: 0 }, offset + 1);
    const balanceOf = async (chain: LegChain): Promise<bigint> =>
      cut === undefined ? balanceAt(chain, offset) : (await datedBalances.at(view, chain, cut)).balance;
    const balances: (PastBalance | undefined)[] = [];
    for (const id of ids) {
      const account = await pacer.run(() => this.#book.find(id));
      if (account === undefined || account.openedAt > offset) balances.push(undefined);
      else balances.push({ asset: account.settings.asset, balance: await balanceOf(this.#chainOf(account)) });
      if (isTimeUp()) break;
    }
    return { kind: 'balances', offset, balances, final: isFinal || isClosed };
  }

  async #statement(query: StatementQuery): Promise<AccountAnswer | Refusal> {
    const { after, limit, newestFirst } = query;
    const source = this.#sourceOf(query);
    const range = await this.#rangeOf(query, after?.offset);
    if ('kind' in range) return range;
    const page = source && (await statementPage(source, { from: range.since, end: range.until, after, limit, newestFirst }));
    return statementOf(page ?? EMPTY_PAGE, range.until);
  }

  async #datedStatement(query: DatedStatementQuery): Promise<AccountAnswer | Refusal> {
    const { log, datedStatements } = this.#parts;
    const { untilOffset: end = log.lastOffset + 1, after } = query;
    if (end > log.lastOffset + 1) return beyondLog('until', end, log);
    if (after !== undefined && after.offset > log.lastOffset) return foreignCursor(after.offset, log);
    const source = this.#sourceOf(query);
    return statementOf(source === undefined ? EMPTY_PAGE : await datedStatements.page(this.#book, { ...source, log, end }, query), end);
  }

  async #hold(hold: HoldId): Promise<AccountAnswer | Refusal> {
    const { grant } = this.#parts;
    const found = await this.#readerOf(hold).read();
    const violation = grant && found && checkFoundHold(grant, found);
    return grant !== undefined && violation !== undefined ? forbidden(grant.fields.name, violation) : { kind: 'hold', hold: found };
  }

  async #transaction({ key, ownOnly }: KeyedQuery): Promise<AccountAnswer | Refusal> {
    const { ledger, history, log, grant } = this.#parts;
    const records = key.kind === 'named' ? await history.records([key.id]) : [];
    if (records === UNAVAILABLE) throw new HistoryError(records);
    const generated = key.kind === 'generated' ? ledger.lookup(key, undefined) : undefined;
    if (generated?.kind === 'refused') return generated;
    const offset = generated?.kind === 'committed' ? generated.offset : records[0]?.offset;
    if (offset === undefined || offset > log.lastOffset) return NO_TRANSACTIONS;
    const found = await this.#search(grant?.forKeyedReads).transactionAt(offset, { ownOnly });
    if (found !== undefined) return { ...NO_TRANSACTIONS, transactions: [found] };
    const scoped = defined(grant, 'the grant that hides a transaction');
    return forbidden(scoped.fields.name, checkKey(scoped, key));
  }

  async #transactions(query: SearchQuery): Promise<AccountAnswer | Refusal> {
    const { afterOffset, newestFirst } = query;
    const hold = query.hold && this.#readerOf(query.hold);
    const range = await this.#rangeOf(query, afterOffset);
    if ('kind' in range) return range;
    const since = newestFirst ? range.since : Math.max(range.since, (afterOffset ?? 0) + 1);
    const until = newestFirst ? Math.min(range.until, afterOffset ?? range.until) : range.until;
    const search = this.#search();
    const candidates = hold && ((rest: OffsetRange) => hold.candidates(rest, query));
    const page = await search.page({ ...query, candidates }, { since, until }, this.#parts.isTimeUp);
    if (!query.reportEnd || newestFirst || page.rest !== undefined) return page;
    // An `until` before the start must not move a poll backward.
    return { ...page, end: await search.positionOf(Math.max(since, until) - 1) };
  }

  /** A time in the compacted prefix has no known offset. The range is then wider, so that a read yields COMPACTED. */
  async #rangeOf({ since, until }: Pick<StatementQuery, 'since' | 'until'>, afterOffset = 0): Promise<OffsetRange | Refusal> {
    const { log } = this.#parts;
    const next = log.lastOffset + 1;
    if (since?.kind === 'offset' && since.offset > next) return beyondLog('since', since.offset, log);
    if (until?.kind === 'offset' && until.offset > next) return beyondLog('until', until.offset, log);
    if (afterOffset >= next) return foreignCursor(afterOffset, log);
    return {
      since: Math.max(1, since === undefined ? 1 : ((await offsetOf(since, log)) ?? 1)),
      until: until === undefined ? next : ((await offsetOf(until, log)) ?? log.reader.start.nextOffset),
    };
  }

  #sourceOf({ account: id, withData = false }: Pick<StatementQuery, 'account' | 'withData'>): StatementSource | undefined {
    const { grant, isTimeUp } = this.#parts;
    const account = this.#book.find(id);
    return account && { chain: this.#chainOf(account), table: this.#book.table, grant, withData, isTimeUp };
  }

  #chainOf(account: Account): LegChain {
    const { history, pacer, log } = this.#parts;
    return new LegChain(account, history, pacer, log.wait);
  }

  #readerOf(hold: HoldId): HoldReader {
    return new HoldReader(hold, { ...this.#parts, book: this.#book });
  }

  #search(grant = this.#parts.grant): TransactionSearch {
    const { log } = this.#parts;
    return new TransactionSearch({ ...this.#parts, grant, table: this.#book.table, wait: log.wait, lastOffset: log.lastOffset });
  }
}

/** Shortens a page whose tags and reversals would make its message too large. */
function statementOf({ lines, more }: Page, untilOffset: number): AccountAnswer {
  const kept: StatementLine[] = [];
  let bytes = 0;
  for (const line of lines) {
    if (bytes >= ACCOUNT_PAGE_BYTES_MAX) break;
    bytes += line.tags.length + (line.reverses.length + line.partlyReverses.length + line.reinstates.length) * REVERSED_BYTES;
    kept.push(line);
  }
  return { kind: 'statement', untilOffset, lines: kept, more: more || kept.length < lines.length };
}

async function offsetOf(bound: LogBound, log: AppliedLog): Promise<number | undefined> {
  return bound.kind === 'offset' ? bound.offset : firstOffsetAt(log, bound.time);
}

function beyondLog(name: string, offset: number, { lastOffset }: AppliedLog): Refusal {
  const detail = `\`${name}\` is offset ${offset}, but the log ends at offset ${lastOffset}; a number is an offset, and a time is a Date`;
  return { kind: 'refused', code: 'INVALID', outcome: 'none', offset: lastOffset, detail };
}

function foreignCursor(offset: number, { lastOffset }: AppliedLog): Refusal {
  const detail = `the cursor is at offset ${offset}, but the log ends at offset ${lastOffset}: it is from another cluster or history`;
  return { kind: 'refused', code: 'INVALID', outcome: 'none', offset: lastOffset, detail };
}
