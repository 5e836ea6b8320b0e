// The named keys of one applied batch, with the records that the key index has for them. A record never changes, so the
// log proves a key as well as the index does. It proves nothing about a key that the batch lacks.

import { KEY_AT, PostedColumns } from '#model/posted-columns.js';
import { RowCursor } from '../vocabulary/batch.ts';
import { hashIdIn } from '../vocabulary/key-rows.ts';
import type { Entry } from '../vocabulary/types.ts';
import { NamedKeys } from './named-keys.ts';

export type BatchKeys = Pick<NamedKeys, 'get'>;

export function batchKeysOf({ payload, firstOffset, count }: Pick<Entry, 'payload' | 'firstOffset' | 'count'>, seed: number): BatchKeys {
  const keys = new NamedKeys({ indexedThrough: 0, isNewIndex: false, seed });
  const cursor = new RowCursor(payload);
  for (let offset = firstOffset; offset < firstOffset + count; ) {
    const rows = cursor.takeGroup(firstOffset + count - offset);
    if (rows instanceof PostedColumns) {
      for (let row = 0; row < rows.count; row++)
        keys.addTransfer(rows, row, offset++, hashIdIn(rows.view, (rows.rowAt[row] as number) + KEY_AT, seed));
    } else {
      if (rows.keyKind === 'named') keys.addApplied(rows, offset);
      offset++;
    }
  }
  return keys;
}
