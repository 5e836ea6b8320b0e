// Named keys in the memtable and the key index: which lookups are needed, how long a negative result stays valid, and
// when keys are flushed and dropped.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import { NamedKeys } from '../../../../consensus/ledger/named-keys.ts';
import type { Submission } from '../../../../consensus/vocabulary/types.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys } from '../../../support/key-runs.ts';
import { batchOf, GENEROUS_LIMITS, generated, idOf, named, submission, voidOf } from '../../../support/submissions.ts';

function ledgerIndexedThrough(offset: number): Ledger {
  return new Ledger({ limits: GENEROUS_LIMITS, namedKeysIndexedThrough: offset });
}

function commit(ledger: Ledger, ...submissions: readonly Submission[]): void {
  ledger.apply({ firstOffset: ledger.appliedOffset + 1, ...batchOf(...submissions) });
}

const payment = (number: number): Submission => submission({ key: named(number), content: idOf(number) });
const record = (number: number, offset: number) => ({ offset, content: idOf(number), isVoid: false });
const LOOKUP_NEEDED = { kind: 'lookup-needed' };

test('a new named key needs a lookup, unlike a generated key or one that is pending or in memory', () => {
  const ledger = ledgerIndexedThrough(0);
  commit(ledger, payment(1));
  ledger.admit(payment(2), { record: undefined, appliedOffset: 1 });
  const asked = [payment(1), payment(2), payment(3), submission({ key: generated(4) })];
  assert.deepEqual(
    asked.map((one) => ledger.needsLookup(one)),
    [false, false, true, false],
  );
});

test('a named key that is not in memory is not admitted without an index lookup', () => {
  const ledger = ledgerIndexedThrough(0);
  assert.deepEqual(ledger.admit(payment(1), undefined), LOOKUP_NEEDED);
  assert.deepEqual(ledger.lookup(named(1), undefined), LOOKUP_NEEDED);
  assert.equal(ledger.pendingCount, 0);
  assert.deepEqual(ledger.admit(payment(1), { record: undefined, appliedOffset: 0 }), { kind: 'admitted', offset: 1 });
});

test('a key found in the index is always reported as duplicate, reused or void', () => {
  const ledger = ledgerIndexedThrough(3);
  commit(ledger, payment(1), voidOf(named(2)), payment(3));
  const found = { record: record(1, 1), appliedOffset: 3 };
  const foundVoid = { record: { offset: 2, content: idOf(0), isVoid: true }, appliedOffset: 3 };
  assert.deepEqual(ledger.admit(payment(1), found), {
    kind: 'answered',
    result: { kind: 'committed', offset: 1, duplicate: true },
    isVoid: false,
  });
  assert.deepEqual(ledger.admit({ ...payment(1), content: idOf(9) }, found), {
    kind: 'answered',
    result: { kind: 'refused', code: 'KEY_REUSED', outcome: 'none', offset: 1 },
    isVoid: false,
  });
  assert.deepEqual(ledger.admit(payment(2), foundVoid), {
    kind: 'answered',
    result: { kind: 'refused', code: 'VOID', outcome: 'none', offset: 2 },
    isVoid: false,
  });
  assert.deepEqual(ledger.lookup(named(2), foundVoid), { kind: 'committed', offset: 2, isVoid: true });
});

test('a negative lookup is valid exactly until a key applied after its start is dropped from memory', () => {
  for (const [through, isValid] of [
    [2, true],
    [3, false],
  ] as const) {
    const ledger = ledgerIndexedThrough(0);
    commit(ledger, payment(1), payment(2));
    const begun = { record: undefined, appliedOffset: 2 };
    // Key 3 commits during the lookup, and may be flushed to the index before the lookup ends.
    commit(ledger, payment(3), payment(4));
    ledger.namedKeysIndexed(through);
    assert.deepEqual(ledger.admit(payment(9), begun).kind, isValid ? 'admitted' : 'lookup-needed');
    assert.deepEqual(ledger.admit(payment(3), begun).kind, isValid ? 'answered' : 'lookup-needed');
    assert.deepEqual(ledger.lookup(named(8), begun).kind, isValid ? 'not-yet' : 'lookup-needed');
  }
});

test('a positive lookup is valid however late it arrives', () => {
  const ledger = ledgerIndexedThrough(0);
  commit(ledger, payment(1), payment(2), payment(3));
  ledger.namedKeysIndexed(3);
  const result = ledger.admit(payment(1), { record: record(1, 1), appliedOffset: 1 });
  assert.deepEqual(result, { kind: 'answered', result: { kind: 'committed', offset: 1, duplicate: true }, isVoid: false });
});

test('during replay the index answers for entries that are not applied yet, without repeated lookups', () => {
  const ledger = ledgerIndexedThrough(5);
  assert.deepEqual(ledger.lookup(named(1), { record: record(1, 4), appliedOffset: 0 }), { kind: 'committed', offset: 4, isVoid: false });
  assert.deepEqual(ledger.lookup(named(2), { record: undefined, appliedOffset: 0 }), { kind: 'not-yet' });
});

test('an index that is ahead of a leader’s applied offset is a programming error', () => {
  const ledger = ledgerIndexedThrough(5);
  assert.throws(() => ledger.admit(payment(1), { record: record(1, 4), appliedOffset: 0 }), { name: 'AssertionError' });
});

test('named keys are flushed oldest first, up to the requested count, with the offset up to which the index is complete', () => {
  const ledger = ledgerIndexedThrough(0);
  commit(
    ledger,
    submission({ key: generated(1) }),
    payment(2),
    submission({ key: generated(3) }),
    payment(4),
    submission({ key: generated(5) }),
  );
  const first = { id: idOf(2), record: record(2, 2) };
  const second = { id: idOf(4), record: record(4, 4) };
  assert.deepEqual(ledger.namedKeysToIndex(1), { rows: packKeys([first]), appliedOffset: 2 });
  assert.deepEqual(ledger.namedKeysToIndex(2), { rows: packKeys([first, second]), appliedOffset: 5 });
  ledger.namedKeysIndexed(2);
  assert.deepEqual(ledger.namedKeysToIndex(1), { rows: packKeys([second]), appliedOffset: 5 });
  ledger.namedKeysIndexed(5);
  assert.deepEqual(ledger.namedKeysToIndex(1), { rows: packKeys([]), appliedOffset: 5 });
});

test('keys applied while the index is written stay in memory', () => {
  const ledger = ledgerIndexedThrough(0);
  commit(ledger, payment(1));
  const { appliedOffset } = ledger.namedKeysToIndex(10);
  commit(ledger, payment(2));
  ledger.namedKeysIndexed(appliedOffset);
  assert.deepEqual([ledger.needsLookup(payment(1)), ledger.needsLookup(payment(2))], [true, false]);
});

test('replay keeps only the keys that the index lacks, and never lowers the offset of the index', () => {
  const ledger = ledgerIndexedThrough(2);
  commit(ledger, payment(1));
  assert.deepEqual(ledger.namedKeysToIndex(10), { rows: packKeys([]), appliedOffset: 2 });
  commit(ledger, payment(2), payment(3));
  assert.deepEqual(ledger.namedKeysToIndex(10), { rows: packKeys([{ id: idOf(3), record: record(3, 3) }]), appliedOffset: 3 });
});

test('the index cannot be ahead of the applied offset', () => {
  const ledger = ledgerIndexedThrough(0);
  commit(ledger, payment(1));
  assert.throws(() => ledger.namedKeysIndexed(2), { name: 'AssertionError' });
  ledger.namedKeysIndexed(1);
});

test('the memtable copies its keys, so an applied batch may be overwritten', () => {
  const ledger = ledgerIndexedThrough(0);
  const batch = batchOf(payment(1));
  ledger.apply({ firstOffset: 1, ...batch });
  batch.payload.fill(0xff);
  assert.deepEqual(ledger.namedKeysToIndex(1), { rows: packKeys([{ id: idOf(1), record: record(1, 1) }]), appliedOffset: 1 });
});

test('the memtable finds every key while it grows and shrinks, and rows that are being written stay unchanged', () => {
  const keys = hashedKeys(1, 3000);
  const memtable = new NamedKeys({ indexedThrough: 0, isNewIndex: false, seed: 7 });
  let indexed = 0;
  let applied = 0;
  for (const more of [50, 2000, 940, 5, 3, 2]) {
    const write = memtable.toIndex({ max: 3000, appliedOffset: applied });
    for (const { id, record } of keys.slice(applied, applied + more)) memtable.add(id, record);
    assert.deepEqual(write, { rows: packKeys(keys.slice(indexed, applied)), appliedOffset: applied });
    [indexed, applied] = [applied, applied + more];
    memtable.dropIndexed({ through: indexed, appliedOffset: applied });
    const expected = keys.map(({ record }) => (record.offset > indexed && record.offset <= applied ? record : undefined));
    assert.deepEqual(
      keys.map(({ id }) => memtable.get(id)),
      expected,
    );
    assert.equal(keys.filter(({ id }) => memtable.get(id) !== undefined).length, more);
  }
});
