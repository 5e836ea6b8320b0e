// The offset from which on the log has a time or a later one. Times in the log never fall, so it is found by reading a
// few transactions, and every node that ever was released can be asked.
import { invalid, LedgerlineError } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';
import { partitionHint } from './partition-hint.ts';

/** Milliseconds since 1970 of a moment as a program gives it. Throws INVALID. */
export function checkTime(time: Date | number, what: string): number {
  const ms = time instanceof Date ? time.getTime() : time;
  if (typeof ms !== 'number' || !Number.isFinite(ms))
    throw invalid(`${what}: expected a Date, or milliseconds since 1970; found ${shown(time)}`);
  return ms;
}

/**
 * The first offset whose time is `time` or later, or the one after `end` if there is none. `timeOf` reads the time of a
 * committed transaction. Rejects with COMPACTED if such a transaction may have been compacted.
 */
export async function offsetAt(
  time: number,
  { partition, end, timeOf }: { readonly partition: number; readonly end: number; readonly timeOf: (offset: number) => Promise<number> },
): Promise<number> {
  /** The first offset that can be read, once that is known not to be 1. */
  let begin: number | undefined;
  let [low, high] = [1, end + 1];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    try {
      if ((await timeOf(middle)) < time) low = middle + 1;
      else high = middle;
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'COMPACTED' || error.offset === undefined || error.offset <= middle) throw error;
      begin = Math.min(error.offset, end + 1);
      low = begin;
      high = Math.max(high, low);
    }
  }
  if (low !== begin) return low;
  throw new LedgerlineError('COMPACTED', `the log begins at offset ${begin}, and earlier ones may have that time, too`, {
    offset: begin,
    hint: partitionHint('COMPACTED', partition),
  });
}
