// Files whose rows are valid, but would post other amounts than they mean.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { EXIT } from '../../../../../cmd/shared/exit.ts';
import { stubBooks } from './stub-books.ts';

const HEADER = 'id,from,to,amount,memo\n';
const POINT = '--transfers --decimal-separator point';

test('an unquoted separator in an amount makes a bad line, even if the last column is empty', async () => {
  const { refuses } = stubBooks();
  const plain = 'a,bank,shop,8.00,tea';
  for (const amount of [
    '12,500',
    '10,234.23',
    '12,50',
    '1.234,50',
    '$1,200.00',
    '1 234,50',
    "1'234,50",
    'EUR -12,50',
    '0,00012345',
    '12,500 euros',
  ])
    for (const end of ['\n', ',\n']) {
      const split = `b,bank,shop,${amount},`;
      await refuses(POINT, HEADER + [plain, split, ''].join(end), /line 3: \d fields where the header has 5/);
      await refuses(POINT, HEADER + [split, plain, ''].join(end), /line 2: \d fields where the header has 5/);
      await refuses(POINT, HEADER + split + end, /line 2: \d fields where the header has 5/);
    }
});

test('a file whose rows all end in a separator is read', async () => {
  const { imports, balance } = stubBooks();
  await imports(POINT, `${HEADER.replace('memo', 'fee')}a,bank,shop,12,500,\nb,bank,shop,3.00,,\n`);
  await imports(POINT, 'id;from;to;amount;memo\nc;bank;shop;20;500;;\n');
  await imports(POINT, 'from,to,id,amount\nbank,shop,7,4.00,\nbank,shop,1008,12.50,\n');
  await imports(POINT, 'from,to,id,amount\nbank,shop,order:7,2,\n');
  assert.equal(balance('shop'), 5_350n);
});

test('a copy of a transaction is posted only after a choice, wherever it is in the file', async () => {
  const [debit, credit] = ['a,2026-01-31,bank,-12.00\n', 'a,2026-01-31,shop,12.00\n'];
  for (const rows of [debit + credit + debit + credit, debit + debit + credit + credit])
    for (const [choice, paid] of Object.entries({ once: 1_200n, count: 2_400n })) {
      const { imports, refuses, balance } = stubBooks();
      const content = `id,date,account,amount\n${rows}`;
      await refuses('--postings', content, /line 2: the rows of 'a' occur 2 times.*--equal-rows once/);
      await imports(`--postings --equal-rows ${choice}`, content);
      assert.equal(balance('shop'), paid);
    }
});

test('an opened account may be overdrawn only if the file overdraws it', async () => {
  const { imports, accounts } = stubBooks();
  const moves = ['cash>ann 5', 'ann>bob 5', 'bob>cy 6', 'cash>bob 9'].map((move, at) => {
    const [from, to, amount] = move.split(/[> ]/);
    return `${at},2026-01-31,${from},-${amount}.00,EUR\n${at},2026-01-31,${to},${amount}.00,EUR\n`;
  });
  await imports('--postings --open-accounts', `id,date,account,amount,asset\n${moves.join('')}`);
  const limits = ['cash', 'ann', 'bob', 'cy'].map((id) => accounts.byId.get(id)?.min);
  assert.deepEqual(limits, [null, 0n, null, 0n]);
});

const CZECH = 'id;from;to;amount\nplain;bank;shop;1,00\nKučera;bank;shop;20,00\n';

test('a file that is not UTF-8 is refused with its line, also with --skip-bad', async () => {
  const { refuses } = stubBooks();
  for (const flags of ['--transfers', '--transfers --skip-bad']) {
    await refuses(flags, iconv.encode(CZECH, 'windows-1250'), /line 3 is not UTF-8.*--encoding windows-1252.*windows-1250/s, EXIT.usage);
    for (const addBOM of [true, false])
      await refuses(flags, iconv.encode(CZECH, 'utf-16le', { addBOM }), /line 1 is not UTF-8.*utf-16/s, EXIT.usage);
  }
});

test('a row that was imported as Windows-1252 is not sent again in its true encoding, or in UTF-8', async () => {
  const postings = (id: string, amount: string) => `${id};2026-01-31;bank;-${amount}\n${id};2026-01-31;shop;${amount}\n`;
  const cases = [
    ['--transfers', CZECH, 'Němec;bank;shop;300,00\n'],
    ['--transfers --key-prefix č:', CZECH, 'Němec;bank;shop;300,00\n'],
    ['--transfers --key-field id --key-field amount', CZECH, 'Němec;bank;shop;300,00\n'],
    ['--postings', `id;date;account;amount\n${postings('plain', '1,00')}${postings('Kučera', '20,00')}`, postings('Němec', '300,00')],
  ];
  for (const [flags, content = '', added] of cases) {
    const { imports, balance } = stubBooks();
    await imports(`${flags} --encoding windows-1252`, iconv.encode(content, 'windows-1250'));
    const { committed, notes } = await imports(`${flags} --encoding windows-1250`, iconv.encode(content + added, 'windows-1250'));
    assert.deepEqual([committed, balance('shop')], [1, 32_100n], flags);
    assert.match(notes, /line \d: it is not sent, because it was imported as Windows-1252/);
    assert.deepEqual([(await imports(`${flags}`, content + added)).committed, balance('shop')], [0, 32_100n], flags);
  }
});

test('a file in UTF-8 pays once, whether or not --encoding misnames it', async () => {
  const content = 'id;from;to;amount\nMüller;bank;shop;20,00\n';
  const misnamed = '--transfers --encoding windows-1252';
  for (const runs of [
    ['--transfers', misnamed],
    ['--transfers', '--transfers --encoding windows-1250'],
    [misnamed, '--transfers'],
  ]) {
    const { imports, balance } = stubBooks();
    for (const flags of runs) await imports(flags, content);
    assert.equal(balance('shop'), 2_000n, runs.join(', then '));
  }
});

test('a row whose Windows-1252 key paid nothing is a bad line, and not a duplicate', async () => {
  const { refuses, voids } = stubBooks();
  voids.add('Kuèera');
  await refuses('--transfers --encoding windows-1250', iconv.encode(CZECH, 'windows-1250'), /line 3: .*'Kuèera'.* declined or voided/);
});
