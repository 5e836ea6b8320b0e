// The bytes of the rows of a COPY statement.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CopyRows } from '../../../../../cmd/feeds/mirror/rows.ts';

test('a row has the value of each column, in the order of the columns', () => {
  const rows = new CopyRows(['leg integer', 'account text', 'counterparty text']);
  rows.add((row) => row.integer('leg', 7).text('account', 'a').text('counterparty', null));
  assert.deepEqual([rows.count, rows.columns], [1, ['leg', 'account', 'counterparty']]);
  assert.equal(Buffer.from(rows.chunks[1] ?? []).toString('hex'), ['0003', '0000000400000007', '0000000161', 'ffffffff'].join(''));
});
