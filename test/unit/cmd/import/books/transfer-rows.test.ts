// The rules for the rows of a file of transfers: columns, amounts and currencies.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WrittenAmounts } from '../../../../../cmd/import/books/written-amounts.ts';
import { EXIT } from '../../../../../cmd/shared/exit.ts';
import { literally } from '../../../../support/literally.ts';
import { stubBooks } from './stub-books.ts';

const HEADER = 'id,from,to,amount\n';
const BAD_ROWS = [
  ['b,bank,alice,12', /needs a decimal point/],
  ['b,bank,alice,1.001', /more decimals than EUR\/2/],
  ['b,bank,alice,-1.00', /negative/],
  ['b,bank,alice,"1,00"', /decimal comma, but line 2 has a decimal point/],
  ['b,bank,alice,1.2E+3', /not a decimal number/],
  ['b,bank,alice,', /neither 'amount' nor 'units'/],
  ['b,bank,bank,1.00', /same account/],
  ['b,x,y,1.00', /neither account 'x' nor 'y'/],
  ['b,bank,alice', /3 fields/],
  [',bank,alice,1.00', /id is missing/],
  [`${'b'.repeat(65)},bank,alice,1.00`, /longer than 64 bytes/],
  ['Total,,,1.00', /'from' is missing/],
  ['a,bank,alice,2.00', /same key 'a', and differ/],
] as const;

for (const [row, message] of BAD_ROWS)
  test(`a bad last line stops an import of transfers before anything is sent: ${message.source}`, async () => {
    assert.match(await stubBooks().refuses('--transfers', `${HEADER}a,bank,alice,1.00\n${row}\n`, message), /line 3|lines 2 and 3/);
  });

test('a header with a missing or repeated column is a usage error', async () => {
  for (const header of ['id,from,to,value', 'id,from,amount', 'id,from,to,amount,amount'])
    await stubBooks().refuses('--transfers', `${header}\n`, /USAGE/, EXIT.usage);
});

test('the hint for a missing account column is to rename it', async () => {
  await stubBooks().refuses('--transfers', 'id,payer,payee,amount\n', /'from' and 'to' in the header/, EXIT.usage);
});

test('an amount with two possible readings needs --decimal-separator', () => {
  const read = (text: string, declared?: 'point' | 'comma') => Object.values(new WrittenAmounts(declared).parse(text, 1)).join('|');
  for (const text of ['1,234.5', '1.234,5', '1 234,5', "1'234.5", '1234,5']) assert.equal(read(text), '1234|5', text);
  assert.deepEqual([read('1,234', 'point'), read('1,234', 'comma'), read('1.234'), read('0,234')], ['1234|', '1|234', '1|234', '0|234']);
  for (const text of ['1,234', '1,23.45', '1.2.3', '€1.00', '(1.00)']) assert.throws(() => read(text), { name: 'AmountError' }, text);
});

test('a currency or asset that contradicts the accounts makes the line bad', async () => {
  const { imports, refuses } = stubBooks();
  const csv = (name: string, value: string) => `id,from,to,amount,${name}\na,bank,alice,1.00,${value}\n`;
  const json = (name: string, value: string) => JSON.stringify({ id: 'a', from: 'bank', to: 'alice', units: 1, [name]: value });
  for (const format of [csv, json]) {
    for (const [name, value] of Object.entries({ currency: 'JPY', Currency: '¥', asset: 'EUR/3', CCY: 'usd', currency_code: '392' })) {
      const message = literally(`'${name}' is '${value}', but the account 'bank' holds EUR/2`);
      await refuses('--transfers', format(name, value), message);
    }
    for (const value of ['EUR', ' eur ', 'EUR/2', '€', ''])
      assert.doesNotMatch((await imports('--transfers --dry-run', format('currency', value))).notes, /ignored/);
  }
});

test('ignored fields are listed for every format', async () => {
  const { imports } = stubBooks();
  const rows = ['{"id":"a","from":"bank","to":"alice","units":1,"memo":"x"}', '{"id":"b","from":"bank","to":"alice","units":1,"fee":1}'];
  for (const content of ['ID,From,To,Units,memo,fee\na,bank,alice,1,x,\n', rows.join('\n'), `[${rows}]`, `{"data":[${rows}]}`])
    assert.match((await imports('--transfers --dry-run', content)).notes, /^ignored (?:columns|fields): memo, fee$/m);
});

test('a JSON number with an exponent is read exactly, and is never rounded', async () => {
  const row = (field: string) => `{"id":"a","from":"bank","to":"alice",${field}}`;
  const exact = { '1.20055E+03': 120_055n, '5.00000e0': 500n, '1.0E7': 10n ** 9n, '1e-2': 1n, '9.007199254740993E13': 2n ** 53n + 1n };
  for (const [number, units] of Object.entries(exact)) {
    const { imports, balance } = stubBooks();
    await imports('--transfers', row(`"amount":${number}`));
    assert.equal(balance('alice'), units, number);
  }
  const { imports, refuses, balance } = stubBooks();
  await refuses('--transfers', row('"amount":1.200551E+03'), /more decimals/);
  await refuses('--transfers', row('"amount":1e3'), /needs a decimal point/);
  await refuses('--transfers', row('"amount":1e-999999999'), /not a decimal number/);
  await refuses('--transfers', row('"units":1.25e1'), /not a whole number/);
  await imports('--transfers --signed', row('"units":-1.20e1'));
  assert.equal(balance('alice'), -12n);
});

test('with --signed, a negative amount swaps the two accounts', async () => {
  const { imports, refuses, legs } = stubBooks();
  const flags = '--transfers --column to=account --column from=counterparty';
  const file = 'id,account,counterparty,amount\na,alice,bank,9.00\nb,alice,shop,-2.50\nc,alice,fees,(0.10)\n';
  await refuses(flags, file, /is negative.*--signed/);
  await imports(`${flags} --signed`, file);
  assert.deepEqual(['a', 'b', 'c'].flatMap(legs), ['bank>alice 900', 'alice>shop 250', 'alice>fees 10']);
});
