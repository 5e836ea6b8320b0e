// An unquoted `12,500` in a row that omits its last cell has as many cells as the header.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stubBooks } from './stub-books.ts';

const POINT = '--transfers --decimal-separator point';
const fileOf = (next: string, ...ends: string[]) =>
  `id,from,to,amount,${next}\n${ends.map((end, at) => `${at},bank,shop,${end}\n`).join('')}`;

test('an amount that may continue in the next cell is a bad line', async () => {
  const { refuses, accounts } = stubBooks();
  accounts.open(['assets:bank:jpy', 'liabilities:yuki'].map((id) => ({ id, asset: 'JPY' })));
  await refuses(
    '--transfers --column date=date --column description=description',
    'id,date,from,to,amount,description\ny1,2026-11-05,assets:bank:jpy,liabilities:yuki,12,500\n',
    /line 2: .*comma may have split .*"12,500".*"500"/,
  );
  const cases = [
    [POINT, fileOf('memo', '12,500', '3,200', '4.00,')],
    [POINT, fileOf('ref', '1,234.50', '3.00,tea')],
    [POINT, fileOf('note', '€12,500', '3.00,tea', '4.00,17', '5.00,18')],
    [`${POINT} --signed --column description=Zweck`, fileOf('Zweck', '-12,500')],
    ['--transfers --decimal-separator comma', fileOf('memo', '12,50')],
    ['--postings', 'id,date,account,units,memo\na,2020-01-05,bank,-12,500\na,2020-01-05,shop,12,500\n'],
  ] as const;
  for (const [flags, content] of cases) await refuses(flags, content, /line 2: .*comma may have split/);
});

test('quotes settle it, and --skip-bad skips only that row', async () => {
  const { imports, balance } = stubBooks();
  const { bad } = await imports(`${POINT} --skip-bad`, fileOf('memo', '"12,500",', '12,"500"', '"1",500', '7,500'));
  assert.deepEqual([bad, balance('shop')], [1, 1_251_300n]);
});

test('a column of numbers after the amount is read', async () => {
  const files = [
    fileOf('fee', '12,500'),
    fileOf('fee', '12,500', '13,', '14,250', '15,n/a'),
    fileOf('balance', '12,500.00', '13,1513.00'),
    fileOf('description', '12,500', '13,1042'),
    fileOf('description', '12,500', '13.00,501'),
    fileOf('memo', '1200,500', '12,5000', '12.00,500', '13,tea'),
    fileOf('memo', '12,500', '13,tea').replaceAll(',', ';'),
    'from,to,amount,id\nbank,shop,12,500\nbank,shop,13,tea\n',
  ];
  for (const content of files) await stubBooks().imports(POINT, content);
});

test('such a row that has been imported stays a duplicate, with a warning', async () => {
  const { imports } = stubBooks();
  await imports(POINT, fileOf('memo', '12,"500"'));
  const { duplicates, notes } = await imports(POINT, fileOf('memo', '12,500'));
  assert.equal(duplicates, 1);
  assert.match(notes, /line 2: .*comma may have split.*already/);
});
