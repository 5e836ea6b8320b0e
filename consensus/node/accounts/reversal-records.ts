// Reads the key index records of the reversals of one transaction, as of an offset.
import { reversedId, stepId, stepIsEmpty } from '../../accounts/derived-records.ts';
import { lastStepNumber } from '../../accounts/reversal-state.ts';
import type { NamedKeyRecord } from '../../vocabulary/types.ts';
import { type AccountHistory, UNAVAILABLE } from './account-history.ts';
import { HistoryError } from './leg-chain.ts';

/** Covers the maximum of partial refunds, each with a reinstatement. Whole reversals can be repeated without limit. */
const LISTED_STEPS_MAX = 512;

export interface ReversalRecords {
  /** The offset of the latest transaction that changed what is reversible. */
  readonly offset: number;
  readonly isEmpty: boolean;
  /** The offsets of all such transactions, in order. Empty if there is only a whole reversal. */
  readonly offsets: readonly number[];
}

/** The offsets for which `readReversals` may find something, from one lookup. Rejects with `HistoryError`. */
export async function reversedAmong(history: AccountHistory, originals: readonly number[]): Promise<Set<number>> {
  const records = await history.records([...originals.map(reversedId), ...originals.map((original) => stepId(original, 1))]);
  if (records === UNAVAILABLE) throw new HistoryError(records);
  return new Set(originals.filter((_, at) => (records[at] ?? records[originals.length + at]) !== undefined));
}

/** `undefined` if nothing has been returned. Rejects with `HistoryError`. */
export async function readReversals(
  history: AccountHistory,
  { original, lastOffset }: { readonly original: number; readonly lastOffset: number },
): Promise<ReversalRecords | undefined> {
  /** By step. Step 0 is the record of a whole reversal that precedes all steps. */
  const known = new Map<number, NamedKeyRecord | undefined>();
  const load = async (steps: readonly number[]): Promise<void> => {
    const records = await history.records(steps.map((step) => (step === 0 ? reversedId(original) : stepId(original, step))));
    if (records === UNAVAILABLE) throw new HistoryError(records);
    for (const [at, record] of records.entries())
      known.set(steps[at] as number, record && record.offset <= lastOffset ? record : undefined);
  };
  let last = 0;
  for (const unknown = [0, 1]; unknown.length > 0; ) {
    await load(unknown.splice(0));
    last = lastStepNumber((step) => {
      if (!known.has(step)) unknown.push(step);
      return known.get(step) !== undefined;
    });
  }
  const record = known.get(last);
  if (record === undefined) return undefined;
  if (last === 0) return { offset: record.offset, isEmpty: true, offsets: [] };
  const listed = Array.from({ length: Math.min(last + 1, LISTED_STEPS_MAX) }, (_, at) => last - at).reverse();
  await load(listed.filter((step) => !known.has(step)));
  const offsets = new Set(listed.flatMap((step) => known.get(step)?.offset ?? []));
  return { offset: record.offset, isEmpty: stepIsEmpty(record.content), offsets: [...offsets] };
}
