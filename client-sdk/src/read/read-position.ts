// Reads the cursor and the time of an offset, which a scoped caller may know even if its grant hides the transaction.
import type { CommittedTransaction, ReadOptions } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { LedgerReader } from './ledger-reader.ts';
import { positionIfHidden } from './scoped-transaction.ts';

/** `place` and `timestamp` are absent if the offset is compacted, or not committed yet. */
interface Position extends Partial<Pick<CommittedTransaction, 'place' | 'timestamp'>> {
  readonly isCompacted?: true;
}

export async function readPosition(ledger: Pick<LedgerReader, 'get'>, offset: number, options: ReadOptions): Promise<Position> {
  try {
    return (await ledger.get(offset, options)) ?? {};
  } catch (error) {
    return LedgerlineError.is(error) && error.code === 'COMPACTED' ? { isCompacted: true } : positionIfHidden(error);
  }
}
