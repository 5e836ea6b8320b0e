// hledger is an independent oracle for `import --postings`, balances by value date and `accounts export`.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'csv-parse/sync';
import fc from 'fast-check';
import { assetCode, decimalText } from '../../../rpc/formats/amounts.ts';
import { needs } from '../../support/prerequisites.ts';
import { openBank } from '../../unit/cmd/cli/accounts/bank.ts';

const skip = needs('hledger');
const ACCOUNTS = ['assets:bank', 'assets:broker', 'expenses:café au lait', 'income:salary', 'liabilities:card'];
const CUTOFFS = ['1950-01-01', '1969-12-31', '1970-01-01', '1970-01-02', '1999-06-15', '2025-01-01'];

type Row = Record<string, string>;

async function hledgerCsv(journal: string, command: string): Promise<string> {
  const options = { env: { ...process.env, LC_ALL: 'C.UTF-8' } };
  return (await promisify(execFile)('hledger', ['-f', journal, ...command.split(' '), '-O', 'csv'], options)).stdout;
}

async function hledger(journal: string, command: string): Promise<Row[]> {
  return parse(await hledgerCsv(journal, command), { columns: true });
}

/** Entries in random order, with several commodities and number formats, prices, and an amount to infer. */
function generatedJournal(): string {
  const quantity = fc.integer({ min: -999_999, max: 999_999 }).map(BigInt);
  const amount = fc.oneof(
    quantity.map((units) => `$${decimalText(units, '/2')}`),
    quantity.map((units) => `${decimalText(units, '/2').replace('.', ',')} EUR`),
    quantity.map((units) => `${units} JPY`),
    fc.tuple(quantity, fc.integer({ min: 1, max: 99 })).map(([units, price]) => `${decimalText(units, '/3')} "FUND 500" @ $${price}.25000`),
  );
  const account = fc.constantFrom(...ACCOUNTS);
  const day = fc.oneof(fc.integer({ min: -20_000, max: 20_000 }), fc.integer({ min: -2, max: 2 }));
  const entry = fc
    .tuple(day, fc.array(fc.tuple(account, amount), { minLength: 1, maxLength: 5 }), account)
    .map(([days, postings, last]) => {
      const lines = [...postings.map((posting) => posting.join('  ')), last];
      return `${new Date(days * 86_400_000).toISOString().slice(0, 10)} entry\n${lines.map((line) => `    ${line}\n`).join('')}`;
    });
  // hledger infers the price of these, and prints three shares of the quantity with 255 decimals.
  const trades = ['7', '-11'].map(
    (quantity) =>
      `2001-02-03 trade\n    assets:broker  ${quantity} GOLD\n    expenses:fees  1,00 EUR\n    expenses:tax  2,00 EUR\n` +
      `    assets:bank  ${quantity === '7' ? '-' : ''}100,00 EUR\n`,
  );
  return `commodity $1,000.00000\n${trades.join('')}${fc.sample(entry, { seed: 1, numRuns: 200 }).join('\n')}`;
}

/** An account that holds several commodities in hledger is one account for each in Ledgerline. */
function balanceName(account: string, commodity: string): string {
  return `${account.endsWith(`:${commodity}`) ? account : `${account}:${commodity}`} ${commodity}`;
}

function plainNumber(text: string): string {
  return text.replace(',', '.').replace(/\.0*$|(\.\d*[1-9])0+$/, '$1');
}

async function hledgerBalances(journal: string, command: string): Promise<Row> {
  const rows = (await hledger(journal, `balance --no-total --layout=bare ${command}`)).filter(({ balance }) => balance !== '0');
  return Object.fromEntries(
    rows.map(({ account = '', commodity = '', balance = '' }) => [balanceName(account, commodity), plainNumber(balance)]),
  );
}

test('a journal keeps its dates and balances on the way into Ledgerline and back', { skip }, async (context) => {
  const { accounts, file, out, json } = await openBank(context);
  const original = await file(generatedJournal(), 'original.journal');
  const printed = await hledgerCsv(original, 'print --infer-equity');
  const postings = await file(printed, 'postings.csv');
  const { committed } = await json('import --postings --open-accounts', postings);
  assert.equal((await json('import --postings', postings)).duplicates, committed);
  const exported = await file(await out('accounts export -o hledger --signs credit-positive'), 'exported.journal');

  for (const day of CUTOFFS) {
    const expected = await hledgerBalances(original, `--infer-equity --end ${day}`);
    const ours: Row = {};
    for await (const { id, asset, balance } of accounts.list({ effectiveBefore: new Date(day) }))
      if (balance !== 0n) ours[balanceName(id, assetCode(asset))] = plainNumber(decimalText(balance, asset));
    assert.ok(Object.keys(expected).length > 10);
    assert.deepEqual(ours, expected, `ours before ${day}`);
    assert.deepEqual(await hledgerBalances(exported, `--end ${day}`), expected, `exported before ${day}`);
  }
  const dates = new Map(parse<Row>(printed, { columns: true }).map(({ txnidx, date }) => [txnidx, date]));
  const exportedDates = new Map((await hledger(exported, 'print')).map(({ code, date }) => [code, date]));
  assert.deepEqual([exportedDates.size, [...exportedDates].filter(([id, date]) => dates.get(id) !== date)], [committed, []]);
});

test('hledger reads ids, assets and tags that contain its own syntax', { skip }, async (context) => {
  const { accounts, file, out } = await openBank(context);
  const ids = ['(a)', '[a]', '* a', '; a', 'a  1 X', ' a ', 'a\n2020-01-01', 'a\u00a0\tb', '%28a)', 'a;b'];
  const asset = 'A "1"; @/1';
  await accounts.open([...ids, 'source'].map((id) => ({ id, asset, min: null })));
  const legs = ids.map((to) => ({ from: 'source', to, amount: 15n }));
  await accounts.transfer({ key: 'a) ; b', type: 'x;y', legs, tags: { 'my tag': 'a, b:c', date: '1999-01-01' }, effectiveAt: new Date(0) });
  const rows = await hledger(
    await file(await out('accounts export -o hledger --signs credit-positive'), 'a.journal'),
    'print tag:my%20tag',
  );
  const decoded = rows.map((row) =>
    [row.date, row.code, row.account, row.amount, row.commodity].map((cell = '') => decodeURIComponent(cell)),
  );
  assert.deepEqual(
    decoded.filter(([, , account]) => account !== 'source'),
    ids.map((id) => ['1970-01-01', 'a) ; b', id, '1.5', assetCode(asset)]),
  );
});
