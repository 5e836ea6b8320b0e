// Which consumers and feeds may rewind after a restore. test/processes/restore/readers.test.ts has real restores.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { checkKeepsIds } from '@ledgerline/client/internal';
import type { CallerRecord } from '#client-sdk/dist/src/derive/caller-records.js';

const LOST = new LedgerlineError('OTHER_HISTORY', 'lost', { offset: 9, restoredOffset: 7 });
const UNSCOPED: CallerRecord = { name: 'shop', filter: {} };

function scoped(grant: object, filter = {}): CallerRecord {
  return { name: 'shop', filter, grant: { keyPrefix: 'shop:', read: [], readTags: [], readKeys: [], ...grant } };
}

function check(stored: CallerRecord | undefined, isScoped: boolean): void {
  checkKeepsIds(LOST, { label: 'the consumer', partition: 1, stored, isScoped, move: 'move it' });
}

test('a reader may rewind if it is unscoped, or receives only keys with its own prefix', () => {
  for (const stored of [undefined, UNSCOPED]) assert.doesNotThrow(() => check(stored, false));
  for (const stored of [scoped({}), scoped({ readKeys: ['shop:x'] }), scoped({ read: ['shop'] }, { callers: ['shop'] })])
    assert.doesNotThrow(() => check(stored, true));
});

test('a reader stops if it may have received, or would receive, a payment under the id of its position', () => {
  const refusal = { code: 'OTHER_HISTORY', restoredOffset: 7, hint: /gets a new id.*move it/ };
  for (const stored of [undefined, UNSCOPED, scoped({ read: ['shop'] }), scoped({ readKeys: ['card:'] }), { ...scoped({}), changedAt: 3 }])
    assert.throws(() => check(stored, true), refusal);
  assert.throws(() => check(scoped({ read: ['shop'] }), false), refusal);
});
