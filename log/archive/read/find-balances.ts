// Selects and verifies the stored balances from which a report over a past time starts.

import type { Entry } from '../../../consensus/vocabulary/types.ts';
import { baseOf, logEndAfter } from '../../format/log-end.ts';
import { objectDamaged } from '../archive-errors.ts';
import type { ArchiveError, DerivedObjects } from '../archive-types.ts';
import { type BalancesObject, readBalances } from '../balances-object.ts';
import { isSamePosition } from '../chunk-format.ts';
import { isUnreadable, SKIPPED_MAX } from '../derived-objects.ts';

/** Fewer transactions are read from the log as fast as stored balances are found and loaded. */
export const BALANCES_TRANSACTIONS_MIN = 10_000;

export interface BalancesSearch {
  /** The inclusive range of offsets. */
  readonly from: number;
  readonly to: number;
  /** Reads an entry of the history. */
  readonly entryAt: (index: number) => Promise<Entry | undefined>;
  readonly onSkipped: (error: ArchiveError) => void;
}

/** The earliest balances in the range that are intact, and belong to this history. Rejects with `ArchiveError`. */
export async function findBalances(objects: DerivedObjects, search: BalancesSearch): Promise<BalancesObject | undefined> {
  const { from, to, entryAt, onSkipped } = search;
  const offsets: number[] = [];
  for await (const offset of objects.numbers(to)) if (offset >= from) offsets.push(offset);
  for (const offset of offsets.reverse().slice(0, SKIPPED_MAX + 1)) {
    try {
      const balances = await readBalances(objects, offset);
      const entry = await entryAt(balances.position.index);
      if (entry !== undefined && isSamePosition(baseOf(logEndAfter(entry)), balances.position)) return balances;
      throw objectDamaged(balances.url, 'it does not match the chain digest of the log');
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      onSkipped(error);
    }
  }
  return undefined;
}
