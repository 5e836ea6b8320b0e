// Finds the transaction that placed a hold which ended before cluster format 3, because no record has its offset.

import { bytesOf } from '#model/bytes.js';
import { LostHistoryError, lossIn } from '../../ports/archive.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { batchRows } from '../../vocabulary/batch.ts';
import { placementIn } from '../../vocabulary/effects.ts';
import { postedOf } from '../../vocabulary/posted.ts';
import { type AccountHistory, UNAVAILABLE } from './account-history.ts';
import { HistoryError } from './leg-chain.ts';
import { entriesFrom } from './log-scan.ts';
import type { AppliedLog } from './offset-at-time.ts';
import type { ReadPacer } from './read-pacer.ts';

/** The log is searched backward in ranges of this many transactions. */
const RANGE_TRANSACTIONS = 4_096;
/** The number of searches whose position is remembered. */
const POSITIONS_MAX = 1_024;

export interface PlacementSource {
  readonly history: AccountHistory;
  readonly pacer: ReadPacer;
  readonly log: AppliedLog;
  readonly isTimeUp: () => boolean;
}

export class HoldPlacements {
  /** By digest: an offset at or before which the hold was placed. The oldest first. */
  readonly #positions = new Map<ByteString, number>();

  /** Rejects with `HistoryError`, also when the time is up. The client's retry then continues the search. */
  async find(digest: ByteString, endedAt: number, source: PlacementSource): Promise<number> {
    const { history, isTimeUp } = source;
    // The id of a hold defaults to the key of its transaction, and both have the same digest.
    const records = await history.records([bytesOf(digest)]);
    if (records === UNAVAILABLE) throw new HistoryError(records);
    const keyed = records[0]?.offset ?? 0;
    if (keyed >= history.firstOffset && keyed <= endedAt && (await placementWithin(digest, { from: keyed, to: keyed }, source)))
      return keyed;
    for (let to = this.#positions.get(digest) ?? endedAt; to >= history.firstOffset; ) {
      const from = Math.max(history.firstOffset, to - RANGE_TRANSACTIONS + 1);
      const found = await placementWithin(digest, { from, to }, source);
      to = found ?? from - 1;
      this.#positions.set(digest, to);
      if (this.#positions.size > POSITIONS_MAX) this.#positions.delete(this.#positions.keys().next().value as ByteString);
      if (found !== undefined) return found;
      if (isTimeUp()) throw new HistoryError(UNAVAILABLE);
    }
    throw new HistoryError('compacted');
  }
}

/** Rejects with a loss in the range only if the rest of it does not have the placement. */
async function placementWithin(
  digest: ByteString,
  { from, to }: { readonly from: number; readonly to: number },
  { log, pacer }: PlacementSource,
): Promise<number | undefined> {
  let loss: LostHistoryError | undefined;
  for (let next = from; next <= to; ) {
    const entries = await entriesFrom(log, next).catch(lossIn).catch(retryIfCompacted);
    if (entries instanceof LostHistoryError) {
      loss = entries;
      next = Math.max(next + 1, loss.end.offset);
      continue;
    }
    for (const { payload, count, firstOffset } of entries) {
      if (count === 0 || next > to) continue;
      const found = await pacer.run(() =>
        batchRows(payload, count).findIndex((row, at) => firstOffset + at <= to && placementIn(postedOf(row).mutations(), digest)),
      );
      if (found >= 0 && firstOffset + found >= from) return firstOffset + found;
      next = firstOffset + count;
    }
  }
  if (loss !== undefined) throw loss;
  return undefined;
}

/** A compaction has overtaken the search, but perhaps not the placement. The retry searches only the retained log. */
function retryIfCompacted(error: unknown): never {
  throw error instanceof HistoryError ? new HistoryError(UNAVAILABLE) : error;
}
