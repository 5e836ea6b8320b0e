// A transfer without a value date is booked today, and its id cannot be imported again with one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXIT } from '../../../../../cmd/shared/exit.ts';
import { stubBooks } from './stub-books.ts';

const fileOf = (name: string, ...cells: string[]) =>
  `id,from,to,units,${name}\n${cells.map((cell, at) => `${at},bank,shop,1,${cell}\n`).join('')}`;

test('a column of dates must be mapped or ignored before anything is written', async () => {
  const { refuses, imports, accounts } = stubBooks();
  const content = fileOf('date', '2020-10-05');
  for (const flags of ['', ' --skip-bad', ' --dry-run'])
    await refuses(`--transfers${flags}`, content, /'date' has dates.*--column date=date.*--column date= /s, EXIT.usage);
  await refuses('--transfers', fileOf('Booking Date', '', '01/02/20'), /--column 'date=Booking Date'/, EXIT.usage);
  await refuses('--transfers', '{"id":"a","from":"bank","to":"shop","units":1,"createdAt":1601856000}\n', /date=createdAt/, EXIT.usage);
  await imports('--transfers --column date=date', content);
  assert.deepEqual(accounts.byKey.get('0')?.request.effectiveAt, new Date('2020-10-05'));
});

test('a column that is ignored, is used, or has no value dates is accepted', async () => {
  const cases = [
    [' --column date=', fileOf('date', '2020-10-05')],
    [' --tag day=date', fileOf('date', '2020-10-05')],
    [' --key-field id --key-field date', fileOf('date', '2020-10-05')],
    ['', fileOf('date', '', 'soon')],
    ['', fileOf('due_date', '2020-10-05')],
    ['', fileOf('mandate', '20201005')],
  ] as const;
  for (const [flags, content] of cases) assert.ok((await stubBooks().imports(`--transfers${flags}`, content)).committed > 0);
});

test('a rerun of rows that were imported without their dates gets duplicates, until the file has a new row', async () => {
  const { refuses, imports } = stubBooks();
  const content = `${fileOf('date', '2020-10-05')}bad,bank,shop,x,2020-10-05\n`;
  await imports('--transfers --skip-bad --column date=', content);
  assert.equal((await imports('--transfers --skip-bad', content)).duplicates, 1);
  await refuses('--transfers', fileOf('date', '2020-10-05', '2020-10-06'), /line 3 /, EXIT.usage);
});
