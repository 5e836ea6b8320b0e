// The balance of one account at a position in the order of value dates. Undated transactions are in that order in the
// log, so it is a balance of the log, corrected by the account's date records (docs/internals/accounts.md).
import type { AccountBook } from '../../accounts/account-book.ts';
import { amountOf, datePrefix, EARLIEST, type OrderedRecord, orderedId } from '../../accounts/ordered-records.ts';
import { FUTURE_DATE_MS_MAX } from '../../accounts/rules.ts';
import { HistoryError, type LegChain } from './leg-chain.ts';
import { type AppliedLog, firstOffsetAt } from './offset-at-time.ts';
import { recordsIn } from './ordered-reads.ts';
import { RecordSums } from './record-sums.ts';
import { balanceAt } from './statements.ts';

/** The point just before the transaction with this value date and offset. Offset 0 is before all of that date. */
export interface DatePosition {
  readonly effectiveAt: number;
  readonly offset: number;
}

/** A position, and the transactions that are known: those before the offset `end`. */
export interface DateCut extends DatePosition {
  readonly end: number;
  /** The undated transactions before the position are those below this offset. `undefined` if it is compacted. */
  readonly undatedEnd: number | undefined;
}

export async function cutAt(log: AppliedLog, { effectiveAt, offset }: DatePosition, end: number): Promise<DateCut> {
  let undatedEnd = await firstOffsetAt(log, effectiveAt);
  if (offset > (undatedEnd ?? 0)) {
    const next = await firstOffsetAt(log, effectiveAt + 1);
    undatedEnd = next === undefined || offset < log.reader.start.nextOffset ? undatedEnd : Math.min(offset, next);
  }
  return { effectiveAt, offset, end, undatedEnd: undatedEnd && Math.min(undatedEnd, end) };
}

/** The state that a query read in one synchronous step when it started. */
export interface DatedView {
  readonly book: AccountBook;
  readonly log: AppliedLog;
  readonly closedBefore: number;
}

export class DatedBalances {
  readonly #sums = new WeakMap<AccountBook, RecordSums>();

  /** Its cost is proportional to the account's dated transactions before the cut. Rejects as `LegChain` does. */
  async at(view: DatedView, chain: LegChain, cut: DateCut): Promise<{ balance: bigint; undatedEnd: number }> {
    const { history, account } = chain;
    const { undatedEnd = history.firstOffset } = cut;
    if (cut.undatedEnd === undefined && (await chain.lastBefore(undatedEnd)) > 0) throw new HistoryError('compacted');
    const balance = await balanceAt(chain, undatedEnd - 1);
    const position = orderedId(datePrefix(account.number, cut.effectiveAt), cut.offset);
    // A transaction before `undatedEnd` can be dated after the position, but only slightly.
    const to = orderedId(datePrefix(account.number, cut.effectiveAt + FUTURE_DATE_MS_MAX + 1), 0);
    const range = { from: orderedId(datePrefix(account.number, EARLIEST), 0), to, isDescending: false };
    const correctionOf = (record: OrderedRecord): bigint => {
      const isBefore = record.id < position;
      if (isBefore === record.offset < undatedEnd) return 0n;
      return isBefore ? amountOf(record) : -amountOf(record);
    };
    const key = `${account.number} ${cut.effectiveAt} ${cut.offset} ${undatedEnd} ${versionOf(view, chain, { ...cut, undatedEnd })}`;
    const sums = this.#sums.get(view.book) ?? new RecordSums();
    this.#sums.set(view.book, sums);
    const correction = await sums.sum({ key, slices: recordsIn(history, range, cut.end), amountOf: correctionOf }, view.log.wait);
    return { balance: balance + correction, undatedEnd };
  }
}

/**
 * Cuts at one position have the same version only if no transaction between their ends affects the sum. A query
 * therefore never joins a sum that lacks a transaction which was acknowledged before the query.
 */
function versionOf({ book, log, closedBefore }: DatedView, { account }: LegChain, cut: DateCut & { readonly undatedEnd: number }): string {
  const { effectiveAt, offset, end, undatedEnd } = cut;
  if (end <= log.lastOffset || undatedEnd > end) return `until ${end}`;
  if (effectiveAt < closedBefore || (effectiveAt === closedBefore && offset === 0)) return 'closed';
  const lastDated = book.lastDatedOffset(account.number);
  return lastDated < end ? `after ${lastDated}` : `until ${end}`;
}
