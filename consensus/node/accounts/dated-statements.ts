// Statement pages in the order of value dates. A page merges two streams: the dated transactions of the account, from
// their date records, and the undated ones, from its chain (docs/internals/accounts.md).
import type { AccountBook } from '../../accounts/account-book.ts';
import { chainHeadOf, datePrefix, EARLIEST, LATEST, linkPrefix, orderedId } from '../../accounts/ordered-records.ts';
import type { DatedStatementQuery, StatementLine } from '../../ports/account-reads.ts';
import { STATEMENT_PAGE_DATA_BYTES, STATEMENT_PAGE_LINES_MAX } from '../../vocabulary/limits.ts';
import { cutAt, type DatedBalances, type DatePosition } from './dated-balance.ts';
import { isGoneHistory, type LegChain } from './leg-chain.ts';
import { type AppliedLog, firstOffsetAt } from './offset-at-time.ts';
import { recordsIn } from './ordered-reads.ts';
import { balanceAt, linesOf, type Page, type PageQuery, type StatementSource, statementPage } from './statements.ts';

/** The number of statements whose next page can start without summing date records. */
const RESUME_POINTS_MAX = 1_024;

/** The state of a statement just before it returns the lines of one transaction. */
interface ResumePoint {
  /** The statement ignores the transactions from this offset on. */
  readonly end: number;
  readonly balance: bigint;
  /** The remaining undated transactions are those from this offset on or, newest first, those below it. */
  readonly undatedEdge: number;
  /** The timestamp of the first of them, if it is known. */
  readonly undatedTime: number | undefined;
  /** `end` was the end of the log, so the book has seen every later transaction, even if it is from a snapshot. */
  readonly wasCurrent?: boolean;
}

/** Offsets from `from` to `end`, exclusive, in which the chain has only undated transactions. */
interface UndatedRange {
  readonly chain: LegChain;
  readonly from: number;
  readonly end: number;
}

export interface DatedSource extends StatementSource {
  readonly log: AppliedLog;
  /** The statement ignores the transactions from this offset on. */
  readonly end: number;
}

export class DatedStatements {
  /** Keyed by account, direction and position. The oldest first. */
  readonly #resumePoints = new WeakMap<AccountBook, Map<string, ResumePoint>>();
  readonly #balances: DatedBalances;

  constructor(balances: DatedBalances) {
    this.#balances = balances;
  }

  /** `source` must have been read from `book`, in the synchronous step of this call. */
  async page(book: AccountBook, source: DatedSource, query: DatedStatementQuery): Promise<Page> {
    const { since = EARLIEST, until = LATEST, newestFirst } = query;
    const { number } = source.chain.account;
    const points = this.#resumePoints.get(book) ?? new Map<string, ResumePoint>();
    this.#resumePoints.set(book, points);
    const keyOf = ({ effectiveAt, offset }: DatePosition): string => `${number} ${newestFirst} ${effectiveAt} ${offset}`;
    const isInRange = query.after !== undefined && (newestFirst ? query.after.effectiveAt < until : query.after.effectiveAt >= since);
    const after = isInRange ? query.after : undefined;
    const position =
      after === undefined
        ? { effectiveAt: newestFirst ? until : since, offset: 0 }
        : { effectiveAt: after.effectiveAt, offset: after.offset + Number(newestFirst) };
    const known = after && points.get(keyOf(after));
    // A later dated transaction may precede the position. A later undated one cannot, as only past positions are kept.
    const isValid =
      known !== undefined &&
      (known.end === source.end || (known.wasCurrent === true && known.end < source.end && book.lastDatedOffset(number) < known.end));
    const start = isValid ? known : await this.#startAt(book, source, position);
    const { page, last } = await mergePage(source, { ...query, after, since, until }, { position, start });
    const line = page.lines.at(-1);
    if (page.more && line !== undefined && dateOf(line) <= line.timestamp) {
      points.set(keyOf({ effectiveAt: dateOf(line), offset: line.offset }), { ...last, wasCurrent: last.end > source.log.lastOffset });
      if (points.size > RESUME_POINTS_MAX) points.delete(points.keys().next().value as string);
    }
    return page;
  }

  async #startAt(book: AccountBook, { chain, log, end }: DatedSource, position: DatePosition): Promise<ResumePoint> {
    const view = { book, log, closedBefore: book.closedBefore };
    if (position.effectiveAt === EARLIEST) return { end, balance: 0n, undatedEdge: 1, undatedTime: undefined };
    if (position.effectiveAt >= LATEST) return { end, balance: await balanceAt(chain, end - 1), undatedEdge: end, undatedTime: undefined };
    const { balance, undatedEnd } = await this.#balances.at(view, chain, await cutAt(log, position, end));
    return { end, balance, undatedEdge: undatedEnd, undatedTime: undefined };
  }
}

/** `last` is the state before the transaction of the page's last line. */
async function mergePage(
  source: DatedSource,
  query: DatedStatementQuery & { readonly since: number; readonly until: number },
  { position, start }: { readonly position: DatePosition; readonly start: ResumePoint },
): Promise<{ page: Page; last: ResumePoint }> {
  const { since, until, after, newestFirst } = query;
  const linesMax = Math.min(query.limit ?? STATEMENT_PAGE_LINES_MAX, STATEMENT_PAGE_LINES_MAX);
  const lines: StatementLine[] = [];
  const sign = newestFirst ? -1 : 1;
  let dataBytes = 0;
  const wanted = (): number => (dataBytes >= STATEMENT_PAGE_DATA_BYTES ? 0 : linesMax - lines.length);
  const datedLines = new Peekable(datedLinesFrom(source, position, query, wanted));
  const undatedLines = new Peekable(undatedLinesFrom(source, start.undatedEdge, query, wanted));
  let { balance, undatedEdge, undatedTime } = start;
  let last = start;
  for (let offset = 0; wanted() > 0 && (lines.length === 0 || !source.isTimeUp()); ) {
    const dated = await datedLines.peek();
    // The log is not searched for the next undated line while it is known to come later.
    const isDatedFirst = dated !== undefined && undatedTime !== undefined && sign * (dateOf(dated) - undatedTime) < 0;
    const undated = isDatedFirst ? undefined : await undatedLines.peek();
    if (undated !== undefined) [undatedEdge, undatedTime] = [undated.offset + Number(newestFirst), undated.timestamp];
    else if (!isDatedFirst) [undatedEdge, undatedTime] = [undatedLines.result ?? undatedEdge, undefined];
    const isDated =
      dated !== undefined && (undated === undefined || sign * (dateOf(dated) - undated.timestamp || dated.offset - undated.offset) < 0);
    const line = isDated ? dated : undated;
    if (line === undefined || dateOf(line) < since || dateOf(line) >= until) return { page: { lines, more: false }, last };
    (isDated ? datedLines : undatedLines).drop();
    if (line.offset !== offset) last = { end: source.end, balance, undatedEdge, undatedTime };
    offset = line.offset;
    const balanceAfter = newestFirst ? balance : balance + line.amount;
    balance = newestFirst ? balance - line.amount : balanceAfter;
    if (offset !== after?.offset || sign * (line.leg - after.leg) > 0) {
      lines.push({ ...line, balance: balanceAfter });
      dataBytes += line.data?.length ?? 0;
    }
  }
  return { page: { lines, more: true }, last };
}

async function* datedLinesFrom(
  source: DatedSource,
  position: DatePosition,
  query: DatedStatementQuery,
  wanted: () => number,
): AsyncGenerator<StatementLine, undefined> {
  const { chain, end } = source;
  const { since = EARLIEST, until = LATEST, newestFirst } = query;
  const idAt = (effectiveAt: number, offset: number) => orderedId(datePrefix(chain.account.number, effectiveAt), offset);
  const start = idAt(position.effectiveAt, position.offset);
  const range = newestFirst ? { from: idAt(since, 0), to: start } : { from: start, to: idAt(until, 0) };
  for await (const records of recordsIn(chain.history, { ...range, isDescending: newestFirst }, end)) {
    const offsets = records.map(({ offset }) => offset);
    for await (const link of chain.linksAt(offsets, wanted))
      yield* linesOf(source, link, { after: undefined, newestFirst }, Number.POSITIVE_INFINITY);
  }
}

/** Returns the edge after the last line. `wanted` is the number of lines that the page still needs. */
async function* undatedLinesFrom(
  source: DatedSource,
  edge: number,
  { since, newestFirst }: DatedStatementQuery,
  wanted: () => number,
): AsyncGenerator<StatementLine, number> {
  const { chain, log } = source;
  const first = newestFirst && since !== undefined && since !== EARLIEST ? ((await firstOffsetAt(log, since)) ?? 1) : 1;
  const ranges = newestFirst
    ? undatedRangesDown({ chain, from: first, end: edge })
    : undatedRangesUp({ chain, from: edge, end: source.end });
  let readsAhead = true;
  for await (const range of ranges) {
    let after: PageQuery['after'];
    const read = (limit: number) => statementPage({ ...source, chain: range.chain }, { ...range, after, limit, newestFirst });
    for (let more = true; more; ) {
      const page = await read(readsAhead ? wanted() : 1).catch((error: unknown) => {
        // Dated lines may fill the page before it needs the undated ones that are gone.
        if (!readsAhead || !isGoneHistory(error)) throw error;
        readsAhead = false;
        return read(1);
      });
      yield* page.lines;
      more = page.more;
      after = page.lines.at(-1);
    }
  }
  return newestFirst ? Math.min(first, edge) : source.end;
}

async function* undatedRangesUp(whole: UndatedRange): AsyncGenerator<UndatedRange, void> {
  const { chain, end } = whole;
  let { from } = whole;
  for await (const records of linkRecordsIn(whole, { isDescending: false })) {
    for (const record of records) {
      const head = chainHeadOf(record);
      if (head.lastOffset >= from) yield { chain: chain.asOf(head), from, end: record.offset };
      from = record.offset + 1;
    }
  }
  yield { chain, from, end };
}

async function* undatedRangesDown(whole: UndatedRange): AsyncGenerator<UndatedRange, void> {
  let { chain, end } = whole;
  for await (const records of linkRecordsIn(whole, { isDescending: true })) {
    for (const record of records) {
      if (chain.account.lastOffset > record.offset) yield { chain, from: record.offset + 1, end };
      [chain, end] = [chain.asOf(chainHeadOf(record)), record.offset];
    }
  }
  yield { chain, from: whole.from, end };
}

/** An account with only dated transactions can have millions of them in a row, so an abandoned read ends here. */
async function* linkRecordsIn({ chain, from, end }: UndatedRange, { isDescending }: { readonly isDescending: boolean }) {
  const prefix = linkPrefix(chain.account.number);
  for await (const records of recordsIn(chain.history, { from: orderedId(prefix, from), to: orderedId(prefix, end), isDescending }, end)) {
    chain.checkWanted();
    yield records;
  }
}

function dateOf({ effectiveAt, timestamp }: StatementLine): number {
  return effectiveAt ?? timestamp;
}

/** Reads a generator one item ahead, and only on demand. */
class Peekable<Item, Result> {
  readonly #items: AsyncGenerator<Item, Result>;
  #next: IteratorResult<Item, Result> | undefined;

  constructor(items: AsyncGenerator<Item, Result>) {
    this.#items = items;
  }

  /** The return value of the generator, once `peek` has reached its end. */
  get result(): Result | undefined {
    return this.#next?.done ? this.#next.value : undefined;
  }

  async peek(): Promise<Item | undefined> {
    this.#next ??= await this.#items.next();
    return this.#next.done ? undefined : this.#next.value;
  }

  drop(): void {
    this.#next = undefined;
  }
}
