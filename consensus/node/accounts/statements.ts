// Statement pages and past balances, read from the chain of an account's legs. A read either returns a complete result
// or rejects: neither compaction nor an unavailable archive silently truncates a result.

import { textOf } from '#model/bytes.js';
import type { AccountTable } from '../../accounts/account-table.ts';
import type { Grant } from '../../accounts/grant.ts';
import { visibleTo } from '../../accounts/visible-outcome.ts';
import { LEG_AFTER_ALL, type StatementLine, type StatementQuery } from '../../ports/account-reads.ts';
import { defined } from '../../vocabulary/assert.ts';
import { STATEMENT_PAGE_DATA_BYTES, STATEMENT_PAGE_LINES_MAX } from '../../vocabulary/limits.ts';
import { balanceIn, dataOf } from '../../vocabulary/posted.ts';
import { type Bounds, HistoryError, type LegChain, type Link, type LinkRange } from './leg-chain.ts';

export interface StatementSource {
  readonly chain: LegChain;
  readonly table: AccountTable;
  readonly grant: Grant | undefined;
  readonly withData: boolean;
  /** Whether the call has used up its time budget. A page then ends as soon as it has a line. */
  readonly isTimeUp: () => boolean;
}

/** A statement query whose bounds are offsets. */
export type PageQuery = Bounds & Pick<StatementQuery, 'after' | 'limit' | 'newestFirst'>;

export interface Page {
  readonly lines: readonly StatementLine[];
  readonly more: boolean;
}

export const EMPTY_PAGE: Page = { lines: [], more: false };

export async function statementPage(source: StatementSource, query: PageQuery): Promise<Page> {
  const { after, newestFirst } = query;
  let { from, end } = query;
  if (after !== undefined && newestFirst) end = Math.min(end, after.offset + 1);
  if (after !== undefined && !newestFirst) from = Math.max(from, after.leg === LEG_AFTER_ALL ? after.offset + 1 : after.offset);
  from = Math.max(from, source.chain.account.openedAt);
  if (from >= end) return EMPTY_PAGE;
  const { firstOffset } = source.chain.history;
  // Without a limit, the reader would eventually reach compacted lines, so fail before returning any line.
  const mayReachCompacted = newestFirst && query.limit === undefined && from < firstOffset;
  if (mayReachCompacted && (await source.chain.lastBefore(Math.min(firstOffset, end))) >= from) throw new HistoryError('compacted');
  return readPage(source, { ...query, from, end });
}

/** The balance right after the transaction at `offset`. The log after it must be retained. */
export async function balanceAt(chain: LegChain, offset: number): Promise<bigint> {
  const { id, credits, debits } = chain.account;
  const later = await chain.firstFrom(offset + 1);
  if (later === undefined) return credits - debits;
  return later.legs.reduce((balance, { amount }) => balance - amount, balanceIn(later.transaction.posted.decodeOutcome(id), id));
}

/** Each link leads only to the previous one, so a page reads several ranges between checkpoints concurrently. */
async function readPage(source: StatementSource, query: PageQuery): Promise<Page> {
  const { chain, isTimeUp } = source;
  const linesMax = Math.min(query.limit ?? STATEMENT_PAGE_LINES_MAX, STATEMENT_PAGE_LINES_MAX);
  const lines: StatementLine[] = [];
  let isDone = false;
  // This only decreases, so a range that is read ahead has enough lines, and its read stops when the page is done.
  const wanted = (): number => (isDone ? 0 : linesMax - lines.length);
  const read = (range: LinkRange) => (query.newestFirst ? newestLinesIn : oldestLinesIn)(source, query, range, wanted);
  try {
    for await (const ranges of query.newestFirst ? chain.rangesDown(query, wanted) : chain.rangesUp(query, wanted)) {
      const reads = ranges.map((range) => (chain.canReadConcurrently(range) ? read(range) : undefined));
      // A failure matters only if the page reaches that range.
      for (const started of reads) started?.catch(() => undefined);
      for (const [at, range] of ranges.entries()) {
        lines.push(...(await (reads[at] ?? read(range))).slice(0, wanted()));
        if (maybeEndAtDataLimit(source, lines) || wanted() === 0 || (lines.length > 0 && isTimeUp())) return { lines, more: true };
      }
    }
    return { lines, more: false };
  } finally {
    isDone = true;
  }
}

/** If the data of the lines fills a page, drops the lines after the one that fills it. */
function maybeEndAtDataLimit({ withData }: StatementSource, lines: StatementLine[]): boolean {
  if (!withData) return false;
  let bytes = 0;
  const last = lines.findIndex(({ data }) => {
    bytes += data?.length ?? 0;
    return bytes >= STATEMENT_PAGE_DATA_BYTES;
  });
  if (last >= 0) lines.length = last + 1;
  return last >= 0;
}

/** At least the `wanted` number of lines, unless the range has fewer, their data fills a page, or the time is up. */
async function newestLinesIn(source: StatementSource, query: PageQuery, range: LinkRange, wanted: () => number): Promise<StatementLine[]> {
  const { chain, isTimeUp } = source;
  const lines: StatementLine[] = [];
  let offset = range.to;
  while (offset >= query.end) offset = await chain.previousOf(offset);
  while (offset >= range.from && lines.length < wanted() && (lines.length === 0 || !isTimeUp())) {
    const link = await chain.linkAt(offset);
    lines.push(...linesOf(source, link, query, wanted() - lines.length));
    if (maybeEndAtDataLimit(source, lines)) break;
    offset = link.previous;
  }
  return lines;
}

/** Like `newestLinesIn`. Links point backward, so the range is read from its end. */
async function oldestLinesIn(source: StatementSource, query: PageQuery, range: LinkRange, wanted: () => number): Promise<StatementLine[]> {
  const { chain, isTimeUp } = source;
  const lines: StatementLine[] = [];
  if (chain.reachesArchive(range.from)) {
    // Reading a whole range may take seconds, so its offsets are found first, and a page can end at any of them.
    for (const offset of await chain.offsetsIn(range)) {
      if (offset >= query.end || lines.length >= wanted() || (lines.length > 0 && isTimeUp())) break;
      lines.push(...linesOf(source, await chain.linkAt(offset), query, wanted() - lines.length));
      if (maybeEndAtDataLimit(source, lines)) break;
    }
    return lines;
  }
  for (let offset = range.to; offset >= range.from && wanted() > 0; ) {
    const link = await chain.linkAt(offset);
    if (offset < query.end) lines.unshift(...linesOf(source, link, query, wanted()));
    lines.length = Math.min(lines.length, wanted());
    maybeEndAtDataLimit(source, lines);
    offset = link.previous;
  }
  return lines;
}

/** The first `linesMax` lines of one transaction that follow the cursor, in the direction of the statement. */
export function linesOf(
  { chain, table, grant, withData }: StatementSource,
  link: Link,
  query: Pick<PageQuery, 'after' | 'newestFirst'>,
  linesMax: number,
): StatementLine[] {
  const { after, newestFirst } = query;
  const { offset, entry, posted } = link.transaction;
  const label = posted.label();
  const outcome = posted.decodeOutcome(chain.account.id);
  const visible = grant && defined(visibleTo(grant, label, outcome), 'a transaction of a readable account');
  const key = visible?.showsKey === false ? undefined : label.key;
  const data = withData && key !== undefined ? dataOf(posted) : undefined;
  const { effectiveAt, tags, reverses, partlyReverses, reinstates } = visible?.outcome ?? outcome;
  // A copy, because the digest may be a subarray of a large buffer.
  const entryPosition = { index: entry.index, digest: new Uint8Array(entry.digest) };
  let running = balanceIn(outcome, chain.account.id);
  if (!newestFirst) for (const { amount } of link.legs) running -= amount;
  const lines: StatementLine[] = [];
  for (const { leg, counterparty, amount } of newestFirst ? [...link.legs].reverse() : link.legs) {
    const balance = newestFirst ? running : running + amount;
    running = newestFirst ? running - amount : balance;
    if (after?.offset === offset && (newestFirst ? leg >= after.leg : leg <= after.leg)) continue;
    const isLastOfTransaction = leg === link.legs.at(-1)?.leg;
    lines.push({
      key,
      type: textOf(label.type),
      effectiveAt,
      tags,
      reverses,
      partlyReverses,
      reinstates,
      offset,
      timestamp: entry.timestamp,
      entry: entryPosition,
      leg,
      isLastOfTransaction,
      counterparty: table.idOf(counterparty),
      amount,
      balance,
      data,
    });
    if (lines.length >= linesMax) break;
  }
  return lines;
}
