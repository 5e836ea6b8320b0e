// The rules for the rows of a file of postings: columns, pairing, amounts, dates and repetitions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXIT } from '../../../../../cmd/shared/exit.ts';
import { stubBooks } from './stub-books.ts';

const HEADER = 'id,date,account,amount\n';
const DEPOSIT = 'a,2020-01-30,bank,-5.00\na,2020-01-30,alice,5.00\n';
const BAD_TRANSACTIONS = [
  ['2020-01-30,bank,-1.00', '2020-01-30,shop,0.99', /sum to -0.01 EUR\/2, not to zero/],
  ['2020-01-30,bank,-1.00', '2020-01-31,shop,1.00', /different dates/],
  [',bank,-1.00', ',shop,1.00', /'date' is missing/],
  ['2999-01-30,bank,-1.00', ',shop,1.00', /in the future/],
  ['01/02/2020,bank,-1.00', ',shop,1.00', /--date-order/],
  ['2020-01-30,bank,-1', ',shop,1', /needs a decimal point/],
  ['2020-01-30,bank,-1.000', ',shop,1.000', /more decimals/],
  ['2020-01-30,bank,-1.0001', ',shop,1.0001', /more decimals/],
  ['2020-01-30,bank,--1.00', ',shop,1.00', /not a number/],
  ['2020-01-30,bank,', ',shop,1.00', /amount is missing/],
  ['2020-01-30,x,-1.00', ',y,1.00', /no account of 'b'.*--open-accounts/],
] as const;

for (const [debit, credit, message] of BAD_TRANSACTIONS)
  test(`a bad last transaction stops the import before anything is sent: ${debit} and ${credit}`, async () => {
    assert.match(await stubBooks().refuses('--postings', `${HEADER}${DEPOSIT}b,${debit}\nb,${credit}\n`, message), /line 4/);
  });

test('a header with a missing or repeated column is a usage error', async () => {
  for (const header of ['id,account,amount', 'date,account,amount', 'id,date,account,value', 'id,date,account,debit,debit'])
    await stubBooks().refuses('--postings', `${header}\n`, /USAGE/, EXIT.usage);
});

test('debits are paired with credits in file order, within each asset', async () => {
  const { imports, accounts, legs } = stubBooks();
  accounts.open(['yen:in', 'yen:out'].map((id) => ({ id, asset: 'JPY' })));
  const rows = ['alice,3.00', 'yen:in,-7', 'bank,-4.00', 'nobody,0', 'bank,-6.00', 'shop,6.50', 'bank,0.50', 'yen:out,7'];
  await imports('--postings', HEADER + rows.map((row) => `a,1969-07-20,${row}\n`).join(''));
  assert.deepEqual(legs('a'), ['bank>alice 300', 'bank>shop 100', 'bank>shop 550', 'yen:in>yen:out 7']);
  assert.equal((await accounts.transaction('a'))?.effectiveAt, Date.parse('1969-07-20'));
});

test('every way to write the postings gives the same transaction', async () => {
  const { imports, balance } = stubBooks();
  const files = [
    [HEADER + DEPOSIT],
    [`${HEADER}a,30.01.2020,bank,(5.0000)\na,,alice,+5.0\n`],
    ['id;date;account;debit;credit;currency\na;2020-01-30;bank;5,00;0;EUR\na;2020-01-30;alice;;5,00;€\n'],
    ['id,date,account,amount,debit,credit\na,2020-01-30,bank,-5.00,,5.00\na,2020-01-30,alice,5.00,5.00,\n'],
    ['txn,at,account,amount\na,2020-01-30,bank,-500\na,2020-01-30,alice,500\n', '--column id=txn --column date=at --column units=amount'],
    [`${HEADER}a,2020-01-30 01:00,bank,-5\na,2020-01-30 01:00,alice,5\n`, '--time-zone Europe/Berlin --decimal-separator point'],
    ['txnidx,date,account,amount,commodity\na,2020-01-30,[bank],-5,€\na,2020-01-30,alice,"5,000",EUR\n'],
    ['{"id":"a","date":"2020-01-30","account":"bank","units":-500}\n{"id":"a","date":"2020-01-30","account":"alice","amount":5.00}'],
  ];
  for (const [at, [content = '', flags = '--window 1']] of files.entries()) {
    const { committed, duplicates } = await imports(`--postings ${flags}`, content);
    assert.deepEqual([committed, duplicates], at === 0 ? [1, 0] : [0, 1], content);
  }
  assert.equal(balance('alice'), 500n);
});

test('--open-accounts does not open an account that only looks like another', async () => {
  const { refuses } = stubBooks();
  const content = 'id,date,account,amount,asset\na,2020-01-30,m\u00fcller,-1,JPY\na,2020-01-30,mu\u0308ller,1,JPY\n';
  await refuses('--postings --open-accounts', content, /line 3: .* not in Unicode NFC/);
});

test('a transaction that repeats without a gap is refused, and posts once with --equal-rows once', async () => {
  const { imports, refuses, balance } = stubBooks();
  const [debit, credit] = DEPOSIT.split(/(?<=\n)/);
  const copies = [DEPOSIT + DEPOSIT, `${debit}${debit}b,2020-01-30,bank,0\n${credit}${credit}`];
  for (const rows of copies) await refuses('--postings --dry-run', HEADER + rows, /line 2: .* 2 times.*--equal-rows/);
  for (const rows of [...copies, `${DEPOSIT}${DEPOSIT}b,2020-01-30,bank,0\n${DEPOSIT}`]) {
    await imports('--postings --equal-rows once', HEADER + rows);
    assert.equal(balance('alice'), 500n);
  }
  const split = `${HEADER}c,2020-01-30,bank,-2.00\nc,2020-01-30,alice,1.00\nc,2020-01-30,alice,1.00\n`;
  await imports('--postings --equal-rows once', split);
  assert.equal(balance('alice'), 700n);
});
