// Finds the first offset at or after a time. Timestamps in the log never decrease, so a binary search over a few
// transactions finds it. This works with nodes of every release.
import { invalid, LedgerlineError } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';
import { partitionHint } from './partition-hint.ts';

/** Converts a Date or a number to milliseconds since 1970. Throws INVALID. */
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
  /** The first readable transaction from an offset on. */
  const firstFrom = async (from: number): Promise<{ readonly offset: number; readonly isEarlier: boolean }> => {
    for (let offset = from; offset <= end; ) {
      try {
        return { offset, isEarlier: (await timeOf(offset)) < time };
      } catch (error) {
        if (!LedgerlineError.is(error) || error.code !== 'COMPACTED' || error.offset === undefined || error.offset <= offset) throw error;
        offset = error.offset;
      }
    }
    return { offset: end + 1, isEarlier: false };
  };
  // `begin` is the first readable offset from `high` on.
  let [low, high, begin] = [1, end + 1, end + 1];
  while (low < high) {
    // Usually everything before a compacted offset is compacted too, but an archive can have a hole.
    const middle = begin > high && low === 1 ? low : Math.floor((low + high) / 2);
    const { offset, isEarlier } = await firstFrom(middle);
    if (isEarlier) low = offset + 1;
    else [high, begin] = [middle, offset];
  }
  if (begin <= low) return low;
  throw new LedgerlineError(
    'COMPACTED',
    `the log begins at offset ${begin}, and earlier transactions may also be in the requested time range`,
    {
      offset: begin,
      hint: partitionHint('COMPACTED', partition),
    },
  );
}
