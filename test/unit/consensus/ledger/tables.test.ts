// The encoding of the tables in a snapshot, and which records are rejected.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import { type RestoredTables, TablesReader } from '../../../../consensus/ledger/tables.ts';
import { batchOf, GENEROUS_LIMITS, generated, idOf, lock, named, submission, voidOf } from '../../../support/submissions.ts';
import { tableRecords } from '../../../support/table-records.ts';

function read(records: readonly Uint8Array[], limits = GENEROUS_LIMITS): RestoredTables {
  const reader = new TablesReader(limits);
  for (const record of records) reader.add(record);
  return reader.finish();
}

function ledgerOf(count: number, limits = GENEROUS_LIMITS): Ledger {
  const ledger = new Ledger({ limits, namedKeysIndexedThrough: 0 });
  for (let number = 1; number <= count; number++) {
    ledger.apply({ firstOffset: number, ...batchOf(submission({ key: generated(number, number - 1), locks: [lock('write', number)] })) });
  }
  return ledger;
}

const written = () => {
  const ledger = new Ledger({ limits: GENEROUS_LIMITS, namedKeysIndexedThrough: 0 });
  ledger.apply({
    firstOffset: 1,
    ...batchOf(submission({ key: generated(1), locks: [lock('write', 7)] }), voidOf(generated(2)), submission({ key: named(3) })),
  });
  return tableRecords(ledger.dumpTables());
};

test('tables are encoded as a header, then the lock rows and generated-key rows in log order', () => {
  const hex = written().map((record) => Buffer.from(record).toString('hex'));
  const u64 = (number: number) => number.toString(16).padStart(2, '0').padEnd(16, '0');
  const id = (number: number) => Buffer.from(idOf(number)).toString('hex');
  assert.deepEqual(hex, [
    `01${u64(3)}${u64(0)}${u64(1)}${u64(0)}${u64(2)}`,
    `01${id(7)}${u64(1)}`,
    `02${id(1)}${u64(1)}${id(2)}0200000000000080`,
  ]);
});

test('a copy is unaffected by later changes to the ledger', () => {
  const ledger = ledgerOf(5);
  const tables = ledger.dumpTables();
  const before = tableRecords(tables);
  for (let number = 6; number <= 100; number++) {
    ledger.apply({ firstOffset: number, ...batchOf(submission({ key: generated(number), locks: [lock('write', number)] })) });
  }
  assert.deepEqual(tableRecords(tables), before);
});

test('the buffer of a released copy is reused, even if the ledger has gained or lost rows', () => {
  const ledger = ledgerOf(5, { ...GENEROUS_LIMITS, lockRows: 20 });
  for (const upTo of [10, 11, 40, 41]) {
    for (let number = ledger.appliedOffset + 1; number <= upTo; number++) {
      ledger.apply({ firstOffset: number, ...batchOf(submission({ key: generated(number), locks: [lock('write', number)] })) });
    }
    const tables = ledger.dumpTables();
    const fresh = Ledger.restored({
      limits: { ...GENEROUS_LIMITS, lockRows: 20 },
      namedKeysIndexedThrough: upTo,
      tables: read(tableRecords(tables)),
    });
    tables.release();
    const again = ledger.dumpTables();
    assert.deepEqual(tableRecords(again), tableRecords(fresh.dumpTables()));
    assert.equal(again.writers.size, Math.min(upTo, 20));
    again.release();
  }
});

test('large tables are split into records below 64 KiB and restored in full', () => {
  const limits = { ...GENEROUS_LIMITS, lockRows: 8_000, recentKeys: 6_000 };
  const ledger = ledgerOf(9_000, limits);
  const records = tableRecords(ledger.dumpTables());
  assert.ok(records.every((record) => record.length < 64 * 1024));
  const restored = Ledger.restored({ limits, namedKeysIndexedThrough: 9_000, tables: read(records, limits) });
  assert.deepEqual(tableRecords(restored.dumpTables()), records);
  assert.deepEqual([restored.appliedOffset, restored.horizon, restored.evictedOffset], [9_000, 1_000, 3_000]);
});

test('empty tables are encoded as a header, and are restored', () => {
  const records = tableRecords(ledgerOf(0).dumpTables());
  assert.equal(records.length, 1);
  assert.equal(read(records).appliedOffset, 0);
});

test('restoring under smaller limits evicts the oldest rows, as replaying the log would', () => {
  const limits = { ...GENEROUS_LIMITS, lockRows: 3, recentKeys: 2 };
  const restored = read(tableRecords(ledgerOf(5).dumpTables()), limits);
  assert.deepEqual([restored.writers.evictedOffset, restored.generatedKeys.evictedOffset], [2, 3]);
});

test('records that are truncated, out of order or of another version are rejected', () => {
  const [header, locks, keys] = written();
  assert.ok(header !== undefined && locks !== undefined && keys !== undefined);
  const changed = (record: Uint8Array, at: number, value: number) => record.map((byte, position) => (position === at ? value : byte));
  for (const [records, message] of [
    [[], /begin with their header/],
    [[locks, keys], /begin with their header/],
    [[changed(header, 0, 2), locks, keys], /version 2, but this node supports version 1/],
    [[header, locks], /row counts of the tables match/],
    [[header, locks, keys, keys.subarray(0, 25)], /offsets are added in order/],
    [[header, locks.subarray(0, 24), keys], /whole rows/],
    [[header, locks.subarray(0, 1), keys], /whole rows/],
    [[header, changed(locks, 0, 255), keys], /holds locks or keys/],
    [[header, changed(locks, 17, 4), keys], /has an applied offset/],
    [[header, changed(locks, 17, 0), keys], /has an applied offset/],
    [[changed(header, 8, 0xff), locks, keys], /safe integer/],
  ] as const) {
    assert.throws(() => read(records), message);
  }
});

test('an index that is behind the snapshot is rejected until it is loaded', () => {
  const tables = read(written());
  assert.throws(() => Ledger.restored({ limits: GENEROUS_LIMITS, namedKeysIndexedThrough: 2, tables }), /complete up to the snapshot/);
});

// A lookup in the old index could report a key as absent that the installed snapshot contains.
test('index lookups that started before an installation are discarded', () => {
  const limits = GENEROUS_LIMITS;
  const ledger = new Ledger({ limits, namedKeysIndexedThrough: 0 });
  const asked = submission({ key: named(3) });
  const lookup = { record: undefined, appliedOffset: ledger.appliedOffset };
  assert.deepEqual(ledger.lookup(asked.key, lookup), { kind: 'not-yet' });
  ledger.install(read(written()));
  assert.deepEqual(ledger.lookup(asked.key, lookup), { kind: 'lookup-needed' });
  const again = { record: undefined, appliedOffset: ledger.appliedOffset };
  assert.deepEqual(ledger.lookup(asked.key, again), { kind: 'not-yet' });
});
