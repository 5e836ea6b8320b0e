// The balance of one account at a position in the order of value dates. Undated transactions are in that order in the
// log, so it is a balance of the log, corrected by the account's date records (docs/internals/accounts.md).
import { amountOf, datePrefix, EARLIEST, orderedId } from '../../accounts/ordered-records.ts';
import { FUTURE_DATE_MS_MAX } from '../../accounts/rules.ts';
import { HistoryError, type LegChain } from './leg-chain.ts';
import { type AppliedLog, firstOffsetAt } from './offset-at-time.ts';
import { recordsIn } from './ordered-reads.ts';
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

/** Its cost is proportional to the account's dated transactions before the cut. Rejects as `LegChain` does. */
export async function balanceAtCut(chain: LegChain, cut: DateCut): Promise<{ balance: bigint; undatedEnd: number }> {
  const { history, account } = chain;
  const { undatedEnd = history.firstOffset } = cut;
  if (cut.undatedEnd === undefined && (await chain.lastBefore(undatedEnd)) > 0) throw new HistoryError('compacted');
  let balance = await balanceAt(chain, undatedEnd - 1);
  const position = orderedId(datePrefix(account.number, cut.effectiveAt), cut.offset);
  // A transaction before `undatedEnd` can be dated after the position, but only slightly.
  const to = orderedId(datePrefix(account.number, cut.effectiveAt + FUTURE_DATE_MS_MAX + 1), 0);
  const range = { from: orderedId(datePrefix(account.number, EARLIEST), 0), to, isDescending: false };
  for await (const records of recordsIn(history, range, cut.end)) {
    for (const record of records) {
      const isBefore = record.id < position;
      if (isBefore !== record.offset < undatedEnd) balance += isBefore ? amountOf(record) : -amountOf(record);
    }
  }
  return { balance, undatedEnd };
}
