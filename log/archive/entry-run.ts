// Finds entries in a chunk, or in a block of a pack.

import { countLeading } from '../../consensus/vocabulary/binary-search.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import type { EntryRun } from './archive-types.ts';

export function entryAtIndex({ base, entries }: EntryRun, index: number): Entry | undefined {
  return index > base.index ? entries.at(index - base.index - 1) : undefined;
}

/** The entry that has the transaction at `offset`, if the run has it. */
export function entryAtOffset(run: EntryRun, offset: number): Entry | undefined {
  const { base, last, entries } = run;
  if (offset < base.nextOffset || offset >= last.nextOffset) return undefined;
  // The entries of a quiet ledger are of similar size, so an interpolation often spares the search.
  const guess = entries.at(Math.floor(((offset - base.nextOffset) * entries.length) / (last.nextOffset - base.nextOffset)));
  const reaches = ({ firstOffset, count }: Entry): boolean => offset < firstOffset + count;
  return guess !== undefined && guess.firstOffset <= offset && reaches(guess) ? guess : firstEntryThat(run, reaches);
}

/** The first entry whose timestamp is `time` or later. Timestamps never decrease. */
export function entryAtTime(run: EntryRun, time: number): Entry | undefined {
  return firstEntryThat(run, ({ timestamp }) => timestamp >= time);
}

/** The condition must also hold for all later entries. */
function firstEntryThat({ entries }: EntryRun, holds: (entry: Entry) => boolean): Entry | undefined {
  return entries.at(countLeading(entries.length, (position) => !holds(entries.at(position) as Entry)));
}
