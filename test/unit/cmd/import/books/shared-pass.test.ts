// The checks of a file of transfers share one pass. Each file here has several chunks.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stubBooks } from './stub-books.ts';

const ROWS = 4_000;
const fileOf = (column: string, cell: string, last = '') =>
  `id,from,to,units,${column}\n${Array.from({ length: ROWS }, (_, at) => `${at},bank,shop,1,${cell}\n`).join('')}${last}`;

test('a valid file is checked in one pass', async () => {
  const { committed, checkPasses } = await stubBooks().imports('--transfers --column date=', fileOf('memo', 'tea'));
  assert.deepEqual({ committed, checkPasses }, { committed: ROWS, checkPasses: 1 });
});

test('a bad last line takes precedence over a check that has failed at the first', async () => {
  const content = fileOf('date', '2020-10-05', 'last,bank,shop,x,2020-10-05\n');
  await stubBooks().refuses('--transfers', content, new RegExp(`BAD_LINE: .*line ${ROWS + 2}: the units 'x'`));
});

test('a split amount is found in a later chunk, and all other rows are sent once', async () => {
  const { imports, refuses, balance } = stubBooks();
  const content = fileOf('memo', 'tea', 'split,bank,shop,12,500\nafter,bank,shop,1,tea\n');
  await refuses('--transfers', content, new RegExp(`line ${ROWS + 2}: an unquoted comma`));
  const { bad } = await imports('--transfers --skip-bad', content);
  assert.deepEqual([bad, balance('shop')], [1, BigInt(ROWS + 1)]);
});

test('a row is counted as skipped if a split amount in a later chunk has its id', async () => {
  const { imports, balance } = stubBooks();
  const { bad, committed, check } = await imports('--transfers --skip-bad', fileOf('memo', 'tea', '0,bank,shop,12,500\n'));
  assert.deepEqual([bad, check.rows, committed, balance('shop')], [2, ROWS - 1, ROWS - 1, BigInt(ROWS - 1)]);
});
