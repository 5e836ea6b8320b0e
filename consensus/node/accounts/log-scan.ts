// Reads the applied log sequentially, for reads that no index serves.
import { DamagedEntriesError } from '../../ports/errors.ts';
import { READ_BYTES_MAX } from '../../vocabulary/limits.ts';
import type { Entry } from '../../vocabulary/types.ts';
import { holds, UNAVAILABLE } from './account-history.ts';
import { HistoryError } from './leg-chain.ts';
import type { AppliedLog } from './offset-at-time.ts';

/** At least one entry, from the one that holds `offset` on. Rejects with `HistoryError`. */
export async function entriesFrom({ reader, wait, lastIndex }: AppliedLog, offset: number): Promise<Entry[]> {
  try {
    const from = offset < reader.start.nextOffset ? undefined : await reader.indexOfOffset(offset, wait);
    const entries =
      from === undefined ? [] : await reader.read({ from, to: lastIndex, bytesMax: READ_BYTES_MAX, usesStoredDigests: true }, wait);
    if (entries[0] !== undefined && holds(entries[0], offset)) return entries;
  } catch (error) {
    if (!(error instanceof DamagedEntriesError)) throw error;
  }
  throw new HistoryError(offset < reader.start.nextOffset ? 'compacted' : UNAVAILABLE);
}
