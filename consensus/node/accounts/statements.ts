// Statement pages and past balances, read from the chain of an account's legs. A read either returns a complete result
// or rejects: neither compaction nor an unavailable archive silently truncates a result.
import type { AccountTable } from '../../accounts/account-table.ts';
import { LEG_AFTER_ALL, type LoggedDecoder, type StatementLine, type StatementQuery } from '../../ports/account-reads.ts';
import { outcomeOf } from '../../vocabulary/batch.ts';
import { STATEMENT_PAGE_LINES_MAX } from '../../vocabulary/limits.ts';
import { HistoryError, type LegChain, type Link } from './leg-chain.ts';

export interface StatementSource {
  readonly chain: LegChain;
  readonly table: AccountTable;
  readonly decoder: LoggedDecoder;
  /** Whether the call has used up its time budget. A page then ends as soon as it has a line. */
  readonly isTimeUp: () => boolean;
}

/** A statement query whose bounds are offsets: `from` is at least 1 and inclusive, and `end` is exclusive. */
export interface PageQuery extends Pick<StatementQuery, 'after' | 'limit' | 'newestFirst'> {
  readonly from: number;
  readonly end: number;
}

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
  return (newestFirst ? newestFirstPage : oldestFirstPage)(source, { ...query, from, end });
}

/** The balance right after the transaction at `offset`. The log after it must be retained. */
export async function balanceAt(chain: LegChain, offset: number, decoder: LoggedDecoder): Promise<bigint> {
  const { id, credits, debits } = chain.account;
  const later = await chain.firstFrom(offset + 1);
  if (later === undefined) return credits - debits;
  return later.legs.reduce((balance, { amount }) => balance - amount, decoder.balanceOf(outcomeOf(later.effects), id));
}

async function newestFirstPage(source: StatementSource, query: PageQuery): Promise<Page> {
  const { chain, isTimeUp } = source;
  const { firstOffset } = chain.history;
  const { from, end, limit } = query;
  // Without a limit, the reader would eventually reach compacted lines, so fail before returning any line.
  if (limit === undefined && from < firstOffset && (await chain.lastBefore(Math.min(firstOffset, end))) >= from)
    throw new HistoryError('compacted');
  const linesMax = Math.min(limit ?? STATEMENT_PAGE_LINES_MAX, STATEMENT_PAGE_LINES_MAX);
  const lines: StatementLine[] = [];
  for (let offset = await chain.lastBefore(end); offset >= from; ) {
    const link = await chain.linkAt(offset);
    lines.push(...linesOf(source, link, query, linesMax - lines.length));
    if (lines.length === linesMax || (lines.length > 0 && isTimeUp())) return { lines, more: true };
    offset = link.previous;
  }
  return { lines, more: false };
}

/** Links point backward, so each range between two checkpoints is read from its end. */
async function oldestFirstPage(source: StatementSource, query: PageQuery): Promise<Page> {
  const { chain, isTimeUp } = source;
  const linesMax = Math.min(query.limit ?? STATEMENT_PAGE_LINES_MAX, STATEMENT_PAGE_LINES_MAX);
  const lines: StatementLine[] = [];
  let { from } = query;
  for await (const last of chain.entryPoints(from)) {
    if (chain.reachesArchive(from)) {
      // Reading a whole range may take seconds, so its offsets are found first, and a page can end at any of them.
      for (const offset of await chain.offsetsIn({ from, to: last })) {
        if (offset >= query.end) break;
        lines.push(...linesOf(source, await chain.linkAt(offset), query, linesMax - lines.length));
        if (lines.length === linesMax || (lines.length > 0 && isTimeUp())) return { lines, more: true };
      }
    } else {
      const remaining = linesMax - lines.length;
      let range: StatementLine[] = [];
      for (let offset = last; offset >= from; ) {
        const link = await chain.linkAt(offset);
        if (offset < query.end) range = [...linesOf(source, link, query, remaining), ...range].slice(0, remaining);
        offset = link.previous;
      }
      lines.push(...range);
    }
    from = last + 1;
    if (lines.length === linesMax) return { lines, more: true };
    if (from >= query.end) break;
    if (lines.length > 0 && isTimeUp()) return { lines, more: true };
  }
  return { lines, more: false };
}

/** The first `linesMax` lines of one transaction that follow the cursor, in the direction of the statement. */
export function linesOf(
  { chain, table, decoder }: StatementSource,
  link: Link,
  query: Pick<PageQuery, 'after' | 'newestFirst'>,
  linesMax: number,
): StatementLine[] {
  const { after, newestFirst } = query;
  const { offset, entry, bytes } = link.transaction;
  const common = { ...decoder.labelOf(bytes, outcomeOf(link.effects)), offset, timestamp: entry.timestamp };
  // A copy, because the digest may be a subarray of a large buffer.
  const entryPosition = { index: entry.index, digest: Uint8Array.from(entry.digest) };
  let running = decoder.balanceOf(outcomeOf(link.effects), chain.account.id);
  if (!newestFirst) for (const { amount } of link.legs) running -= amount;
  const lines: StatementLine[] = [];
  for (const { leg, counterparty, amount } of newestFirst ? [...link.legs].reverse() : link.legs) {
    const balance = newestFirst ? running : running + amount;
    running = newestFirst ? running - amount : balance;
    if (after?.offset === offset && (newestFirst ? leg >= after.leg : leg <= after.leg)) continue;
    const isLastOfTransaction = leg === link.legs.at(-1)?.leg;
    lines.push({ ...common, entry: entryPosition, leg, isLastOfTransaction, counterparty: table.idOf(counterparty), amount, balance });
    if (lines.length === linesMax) break;
  }
  return lines;
}
