// Slices of ordered records that are still in the memtable, which is not sorted.

import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { byteString } from '#model/bytes.js';
import { datePrefix, dateRecord, EARLIEST, LATEST, orderedId } from '../../../../../consensus/accounts/ordered-records.ts';
import { NamedKeys } from '../../../../../consensus/ledger/named-keys.ts';
import { AccountHistory, type AccountHistoryParts } from '../../../../../consensus/node/accounts/account-history.ts';
import { recordsIn } from '../../../../../consensus/node/accounts/ordered-reads.ts';
import type { PartitionContext } from '../../../../../consensus/node/background/context.ts';
import type { RangeRead } from '../../../../../consensus/ports/key-index.ts';
import { keyCountOf } from '../../../../../consensus/vocabulary/key-rows.ts';
import { memoryKeyIndex } from '../../../../../log/memory/memory-key-index.ts';
import { fitnessOf } from '../../../../support/partition-context.ts';

test('a large memtable is read in bounded slices, which return each record once and in order', async () => {
  const count = 20_000;
  const memtable = new NamedKeys({ indexedThrough: 0, isNewIndex: false });
  const records = Array.from({ length: count }, (_, at) => dateRecord({ account: 1, offset: at + 1, effectiveAt: (at * 7919) % 5003 }, 1n));
  for (const record of records) memtable.addOrdered(record);
  // A read must not copy all rows of its range, because it holds them while it waits for the index.
  const recentOrderedRows = (read: RangeRead) => {
    const recent = memtable.orderedRows(read);
    assert.ok(keyCountOf(recent.rows) < count / 3, `a read copies ${keyCountOf(recent.rows)} rows`);
    return recent;
  };
  const yieldToEventLoop = mock.fn(() => setImmediate());
  const history = new AccountHistory(
    { keyIndex: memoryKeyIndex(), partition: 1, fitness: fitnessOf(), closableTimers: { yieldToEventLoop } } as unknown as PartitionContext,
    { core: { isHalted: false }, ledger: { recentOrderedRows }, isRestoring: () => false } as AccountHistoryParts,
  );
  const sorted = records.map(({ id }) => byteString(id)).sort();
  for (const isDescending of [false, true]) {
    const range = { from: orderedId(datePrefix(1, EARLIEST), 0), to: orderedId(datePrefix(1, LATEST), 0), isDescending };
    const ids: string[] = [];
    yieldToEventLoop.mock.resetCalls();
    for await (const slice of recordsIn(history, range, count + 1)) {
      assert.ok(slice.length < count / 3, `a slice has ${slice.length} records`);
      ids.push(...slice.map(({ id }) => id));
    }
    assert.ok(yieldToEventLoop.mock.callCount() >= 3, 'other work runs between the slices');
    assert.deepEqual(ids, isDescending ? sorted.toReversed() : sorted);
  }
});

test('a record that is flushed during a read is returned once', async () => {
  const memtable = new NamedKeys({ indexedThrough: 0, isNewIndex: false });
  const record = dateRecord({ account: 1, offset: 1, effectiveAt: 0 }, 1n);
  memtable.addOrdered(record);
  const keyIndex = memoryKeyIndex();
  const recentOrderedRows = (read: RangeRead) => {
    const recent = memtable.orderedRows(read);
    void keyIndex.put(1, recent.rows, 1);
    return recent;
  };
  const history = new AccountHistory(
    { keyIndex, partition: 1, fitness: fitnessOf() } as PartitionContext,
    { core: { isHalted: false }, ledger: { recentOrderedRows }, isRestoring: () => false } as AccountHistoryParts,
  );
  const range = { from: orderedId(datePrefix(1, EARLIEST), 0), to: orderedId(datePrefix(1, LATEST), 0), isDescending: false };
  const ids: string[] = [];
  for await (const slice of recordsIn(history, range, 2)) ids.push(...slice.map(({ id }) => id));
  assert.deepEqual(ids, [byteString(record.id)]);
});
