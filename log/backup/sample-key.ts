// The key index does not record its cluster, so one that was copied from another cluster, or from the time before a
// restore, passes every checksum. It is detected by looking up a recent named key of the log in it.

import { batchRows, isBatch } from '../../consensus/vocabulary/batch.ts';
import { compareIds, KEY_ROW_BYTES, type KeyRows, keyOffsetAt } from '../../consensus/vocabulary/key-rows.ts';
import type { LogBase } from '../../consensus/vocabulary/types.ts';
import { equalBytes } from '../format/bytes.ts';
import type { SalvagedLog } from './salvaged-log.ts';

/** Bounds the search in a log that has no named keys, because entries are read one at a time. */
const SEARCHED_ENTRIES_MAX = 1000;

export interface SampleKey {
  readonly id: Uint8Array;
  readonly offset: number;
}

/** The last named key that a snapshot covers, if the log matches the snapshot and has one shortly before it. */
export async function sampleKeyOf(log: SalvagedLog, snapshot: LogBase): Promise<SampleKey | undefined> {
  if (log.knownUpTo(snapshot.index) !== snapshot.index || !equalBytes(await log.digestAt(snapshot.index), snapshot.digest))
    return undefined;
  const indexMin = snapshot.index - SEARCHED_ENTRIES_MAX + 1;
  for (let index = log.readableUpTo(snapshot.index); index !== undefined && index >= indexMin; index = log.readableUpTo(index - 1)) {
    const { type, payload, count, firstOffset } = await log.entryAt(index);
    const rows = type === 'batch' && isBatch(payload, count) ? batchRows(payload, count) : [];
    const at = rows.findLastIndex(({ keyKind }) => keyKind === 'named');
    const row = rows[at];
    if (row !== undefined) return { id: row.keyId, offset: firstOffset + at };
  }
  return undefined;
}

export function containsKey(rows: KeyRows, { id, offset }: SampleKey): boolean {
  for (let at = 0; at < rows.length; at += KEY_ROW_BYTES) {
    if (keyOffsetAt(rows, at) === offset && compareIds(rows, at, id, 0) === 0) return true;
  }
  return false;
}
