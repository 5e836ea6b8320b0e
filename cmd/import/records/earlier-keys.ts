// Finds the records that version 0.1 committed under a different idempotency key than the current one, so that
// re-importing such a file commits no duplicates.

import type { Ledgerline } from '@ledgerline/client';
import { KEY_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import type { ImportLine, ImportRecord } from '../formats/import-records.ts';
import { keyOf, keyParts, untrimmedKeyParts } from './import-key.ts';
import type { ImportPlan } from './import-plan.ts';
import type { RowCounts } from './import-survey.ts';
import { LOOKUPS_IN_FLIGHT_MAX } from './lookup-pages.ts';

export interface EarlierKeyOptions {
  readonly ledger: Pick<Ledgerline, 'lookup'>;
  readonly signal: AbortSignal;
  readonly plan: ImportPlan;
  readonly counts: RowCounts;
  /** The committed offset of the partition when the import began. */
  readonly committedBefore: number;
}

/** Maps each record that is already committed under its version 0.1 key (its earlier key) to that key. */
export async function earlierKeys(items: readonly ImportLine[], options: EarlierKeyOptions): Promise<ReadonlyMap<ImportRecord, string>> {
  const { ledger, signal, plan, committedBefore } = options;
  const found = new Map<ImportRecord, string>();
  if (committedBefore === 0) return found;
  const records = items.values();
  const work = async (): Promise<void> => {
    for (const record of records) {
      if (record.kind !== 'record') continue;
      const key = maybeEarlierKey(record, options);
      if (key === undefined) continue;
      // A stale `not-yet` would commit the payment a second time.
      const answer = await ledger.lookup(key, { partition: plan.partition, signal, linearizable: true });
      if (answer.kind !== 'not-yet' && answer.offset <= committedBefore) found.set(record, key);
    }
  };
  await Promise.all(Array.from({ length: LOOKUPS_IN_FLIGHT_MAX }, work));
  return found;
}

/** Version 0.1 kept white space around ids, and gave all records of one line the same sequence number. */
function maybeEarlierKey(record: ImportRecord, { plan, counts }: EarlierKeyOptions): string | undefined {
  try {
    const earlier = keyOf(untrimmedKeyParts(record, plan.keyFields), counts.ofLine(record.line));
    const isUsable = earlier !== '' && Buffer.byteLength(earlier) <= KEY_BYTES_MAX;
    return isUsable && earlier !== keyOf(keyParts(record, plan.keyFields), counts.of(record)) ? earlier : undefined;
  } catch (error) {
    // The record has no valid key. The sender reports it later.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/**
 * Assigns distinct keys to equal records. One record's earlier key can be another record's current key, and sharing a
 * key would lose a payment.
 */
export class KeyClaims {
  readonly #plan: ImportPlan;
  readonly #counts: RowCounts;
  /**
   * The groups of equal records that have an earlier key, indexed by the key of their first record. Every sequence
   * number below `free` is taken.
   */
  readonly #groups = new Map<string, { readonly taken: Set<string>; free: number }>();

  constructor(plan: ImportPlan, counts: RowCounts) {
    this.#plan = plan;
    this.#counts = counts;
  }

  /** Returns the key to submit the record under. Call it in file order. `earlier` comes from `earlierKeys`. */
  claim(record: ImportRecord, { own, earlier }: { readonly own: string; readonly earlier: string | undefined }): string {
    if (!this.#counts.isRepeated(record)) return earlier ?? own;
    const parts = keyParts(record, this.#plan.keyFields);
    let group = this.#groups.get(keyOf(parts, 1));
    if (group === undefined) {
      if (earlier === undefined) return own;
      const free = this.#counts.of(record);
      group = { taken: new Set(Array.from({ length: free - 1 }, (_, index) => keyOf(parts, index + 1))), free };
      this.#groups.set(keyOf(parts, 1), group);
    }
    let key = earlier === undefined || group.taken.has(earlier) ? own : earlier;
    while (group.taken.has(key)) key = keyOf(parts, group.free++);
    group.taken.add(key);
    return key;
  }
}
