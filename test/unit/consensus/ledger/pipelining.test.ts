// A pipelined transaction is admitted only directly after the predecessor that it names.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import type { Submission } from '../../../../consensus/vocabulary/types.ts';
import { batchOf, GENEROUS_LIMITS, generated, lock, submission } from '../../../support/submissions.ts';

function write(number: number, predecessor?: number): Submission {
  const predecessors = predecessor === undefined ? [] : [{ id: `${predecessor}`, lock: 1 }];
  const locks = [lock('read', 9), lock('write', 1)];
  return submission({ key: generated(number), seen: 0, locks, pipelining: { id: `${number}`, predecessors } });
}

function blind(number: number, name: number): Submission {
  return submission({ key: generated(number), locks: [lock('append', name)] });
}

const newLedger = (): Ledger => new Ledger({ limits: GENEROUS_LIMITS, namedKeysIndexedThrough: 0 });

function admit(ledger: Ledger, ...submissions: readonly Submission[]): string[] {
  return submissions.map((one) => {
    const decision = ledger.admit(one, undefined);
    return 'result' in decision && decision.result.kind === 'refused' ? decision.result.code : decision.kind;
  });
}

test('a successor is admitted after its predecessor, pending or applied', () => {
  const ledger = newLedger();
  assert.deepEqual(admit(ledger, write(1), write(2, 1)), ['admitted', 'admitted']);
  ledger.apply({ firstOffset: 1, ...batchOf(write(1), write(2, 1)) });
  assert.deepEqual(admit(ledger, write(3, 2)), ['admitted']);
});

test('a successor conflicts if its predecessor was not admitted', () => {
  assert.deepEqual(admit(newLedger(), write(2, 1), write(3, 2)), ['CONFLICT', 'CONFLICT']);
});

test('the conflict of a successor is not final: another attempt is admitted after the predecessor', () => {
  assert.deepEqual(admit(newLedger(), write(2, 1), write(1), write(2, 1)), ['CONFLICT', 'admitted', 'admitted']);
});

test('a successor conflicts if another writer follows its predecessor', () => {
  assert.deepEqual(admit(newLedger(), write(1), blind(7, 1), write(2, 1)), ['admitted', 'admitted', 'CONFLICT']);
});

test('the other locks of a successor are checked against seen', () => {
  assert.deepEqual(admit(newLedger(), write(1), blind(7, 9), write(2, 1)), ['admitted', 'admitted', 'CONFLICT']);
});

test('a successor conflicts if another leader has replaced its predecessor', () => {
  const ledger = newLedger();
  admit(ledger, write(1));
  ledger.dropPending();
  ledger.apply({ firstOffset: 1, ...batchOf(blind(7, 1)) });
  assert.deepEqual(admit(ledger, write(2, 1)), ['CONFLICT']);
});
