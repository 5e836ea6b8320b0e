// Which failures shrink the batch of a mirror, and how it grows again.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchLimit } from '../../../../../cmd/feeds/mirror/batch-limit.ts';

function limitAfter(code: string, count: number): BatchLimit {
  const limit = new BatchLimit();
  limit.noteFailure(Object.assign(new Error(code), { code }), count);
  return limit;
}

// On a slow link, the same batch of a rewind would exceed the idle timeout (25P03) every time.
test('every timeout of the server halves the batch, and no other failure does', () => {
  const limits = ['57014', '25P03', '25P04', '55P03'].map((code) => limitAfter(code, 1_000).transactionsMax);
  assert.deepEqual(limits, [500, 500, 500, Number.POSITIVE_INFINITY]);
});

test('a batch of one transaction grows again', () => {
  const limit = limitAfter('57014', 2);
  for (let writes = 0; writes < 36; writes++) limit.noteSuccess();
  assert.equal(limit.transactionsMax, 2);
});
