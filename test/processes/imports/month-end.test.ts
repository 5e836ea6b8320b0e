// A month that stands alone, from the bank's files to its export. hledger's reports are the independent oracle.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'csv-parse/sync';
import { balanceSheet, closeMonth, postLine } from '../../../client-sdk/examples/recipes/month-end-close.ts';
import { expectedAtBank, reconcile } from '../../../client-sdk/examples/recipes/reconciliation.ts';
import { assetCode, decimalText } from '../../../rpc/formats/amounts.ts';
import { needs } from '../../support/prerequisites.ts';
import { openBank } from '../../unit/cmd/cli/accounts/bank.ts';

const skip = needs('hledger');
const FEBRUARY = { since: new Date('2020-02-01'), until: new Date('2020-03-01') };
const EXPORT = 'accounts export --since 2020-02-01 --until 2020-03-01 --opening-balances';
const JOURNAL = `${EXPORT} -o hledger --signs debit-positive`;

type Bank = Awaited<ReturnType<typeof openBank>>;

async function hledger(journal: string, command: string): Promise<string> {
  const options = { env: { ...process.env, LC_ALL: 'C.UTF-8' } };
  return (await promisify(execFile)('hledger', ['-f', journal, ...command.split(' '), '-O', 'csv'], options)).stdout;
}

/** `ACCOUNT AMOUNT COMMODITY` for each account in a balance sheet or an income statement. */
async function report(journal: string, command: string): Promise<string[]> {
  const rows: string[][] = parse(await hledger(journal, `${command} --no-total`), { relax_column_count: true });
  return rows
    .filter(([, amount = '']) => /^-?[\d.]+ [A-Z]+$/.test(amount))
    .map((row) => row.join(' '))
    .sort();
}

/** The same reports from `movements`. hledger shows the normal balance of each type as positive. */
async function ourReports({ accounts }: Bank, selects: (id: string, asset: string) => boolean) {
  const [sheet, income]: [string[], string[]] = [[], []];
  for await (const { id, asset, opening, closing } of accounts.movements(FEBRUARY)) {
    const isIncome = /^(income|expenses):/.test(id);
    const amount = (isIncome ? closing - opening : closing) * (/^(assets|expenses):/.test(id) ? -1n : 1n);
    if (amount !== 0n && selects(id, asset)) (isIncome ? income : sheet).push(`${id} ${decimalText(amount, asset)} ${assetCode(asset)}`);
  }
  return { sheet: sheet.sort(), income: income.sort() };
}

/** Three months, posted out of order, with holds and with refunds of earlier months. */
async function openBooks(context: TestContext): Promise<Bank> {
  const bank = await openBank(context);
  const { accounts } = bank;
  for (const asset of ['EUR/2', 'JPY']) {
    const names = ['assets:bank', 'liabilities:ann', 'liabilities:bob', 'liabilities:idle', 'income:fees', 'expenses:rent'];
    const ids = names.map((name) => `${name}:${assetCode(asset)}`);
    const [cash = '', ann = '', bob = '', idle = '', fees = '', rent = ''] = ids;
    await accounts.open(ids.map((id) => ({ id, asset, min: null })));
    const at = (key: string, date: string) => ({ key: `${asset}:${key}`, effectiveAt: new Date(date) });
    const pay = (amount: bigint) => [
      { from: ann, to: bob, amount },
      { from: bob, to: fees, amount: amount / 10n },
    ];
    await accounts.transfer({ ...at('march', '2020-03-01'), legs: pay(7_000n) });
    await accounts.transfer({ ...at('first', '2020-02-01'), legs: pay(3_000n) });
    await accounts.transfer({ ...at('deposit', '2020-01-05'), from: cash, to: ann, amount: 100_000n });
    await accounts.transfer({ ...at('idle', '2019-06-05'), from: cash, to: idle, amount: 77n });
    await accounts.transfer({ ...at('whole', '2020-01-20'), legs: pay(1_000n) });
    await accounts.transfer({ ...at('part', '2020-01-31T23:59:59.999Z'), legs: pay(2_000n) });
    await accounts.reverse({ ...at('reversal', '2020-02-03'), of: `${asset}:whole` });
    await accounts.reverse({ ...at('refund', '2020-02-04'), of: `${asset}:part`, amounts: [500n, 50n] });
    await accounts.reverse({ ...at('later', '2020-03-04'), of: `${asset}:first` });
    for (const name of ['open', 'captured']) await accounts.hold({ key: `${asset}:${name}`, from: ann, to: bob, amount: 900n });
    await accounts.capture({ ...at('capture', '2020-02-10'), hold: `${asset}:captured`, amount: 400n });
    for (const date of ['2020-02-29T23:59:59.999Z', '2020-01-15'])
      await accounts.transfer({ ...at(`rent-${date}`, date), from: rent, to: cash, amount: 4_321n });
  }
  return bank;
}

test("hledger's balance sheet and income statement of a month's export equal ours", { skip }, async (context) => {
  const bank = await openBooks(context);
  const filters: readonly (readonly [flags: string, selects: (id: string, asset: string) => boolean, rows: number])[] = [
    ['', () => true, 12],
    [' --asset JPY', (_, asset) => asset === 'JPY', 6],
    [' --prefix liabilities:', (id) => id.startsWith('liabilities:'), 6],
    [' --prefix income: --asset EUR', (id) => id === 'income:fees:EUR', 1],
  ];
  for (const [flags, selects, rows] of filters) {
    const journal = await bank.file(await bank.out(JOURNAL + flags), 'february.journal');
    const ours = await ourReports(bank, selects);
    assert.equal(ours.sheet.length + ours.income.length, rows);
    assert.deepEqual({ sheet: await report(journal, 'balancesheet'), income: await report(journal, 'incomestatement') }, ours, flags);

    const sums = new Map<string, bigint>();
    for (const line of (await bank.out(`${EXPORT} -o ndjson${flags}`)).trimEnd().split('\n')) {
      const { account, units } = JSON.parse(line);
      sums.set(account, (sums.get(account) ?? 0n) + BigInt(units));
    }
    const closing = new Map<string, bigint>();
    for await (const { id, asset, balance } of bank.accounts.list({ effectiveBefore: FEBRUARY.until }))
      if (balance !== 0n && selects(id, asset)) closing.set(id, balance);
    assert.deepEqual(sums, closing, flags);
  }
  await bank.assertRefused('accounts export', [
    ['--opening-balances', /needs --since/],
    ['--opening-balances --since 2020-02-01 --tag a=b', /cannot be combined with --tag/],
    ['--asset eur', /no account matches/],
    ['--prefix liabilities:*', /no account matches/],
  ]);
});

test('an export with opening balances or a filter is never imported', { skip }, async (context) => {
  const bank = await openBooks(context);
  for (const command of [EXPORT, 'accounts export --asset JPY', 'accounts export --prefix assets:']) {
    const journal = await bank.file(await bank.out(`${command} -o hledger --signs credit-positive`), 'report.journal');
    const files = [
      await bank.file(await bank.out(command), 'report.csv'),
      await bank.file(await bank.out(`${command} -o ndjson`), 'report.ndjson'),
      await bank.file(await hledger(journal, 'print'), 'printed.csv'),
    ];
    await bank.assertRefused(
      'import --postings --skip-bad --force --open-accounts --key-prefix again: --column tags=',
      files.map((file) => [file, /could count money twice/]),
    );
  }
});

test('a month end in two currencies imports, reconciles, corrects, closes and exports', { skip }, async (context) => {
  const bank = await openBank(context);
  const { accounts, file, json, out } = bank;
  await accounts.open([
    ...['suspense', 'merchants:ann'].map((id) => ({ id, asset: 'EUR/2' })),
    ...['bank-jpy', 'merchants:ken', 'fees-jpy'].map((id) => ({ id, asset: 'JPY', min: null })),
  ]);
  const settle = (id: string, amount: bigint, date: string) =>
    postLine(accounts, 'settlements', { id, merchant: 'ann', amount, settledAt: new Date(date) });
  await settle('eur-0', 10_000n, '2020-01-30');
  await accounts.transfer({ key: 'fee-0', from: 'merchants:ann', to: 'fees', amount: 100n, effectiveAt: new Date('2020-01-31') });
  await settle('eur-1', 5_200n, '2020-02-10');
  await accounts.transfer({ key: 'fee-1', from: 'merchants:ann', to: 'fees', amount: 250n, effectiveAt: new Date('2020-02-11') });
  const yen = await file(
    '\ufeffStatement;February\r\n\r\nReference;Booked;Account;Party;Amount\r\n' +
      'jpy-0;31.01.2020;merchants:ken;bank-jpy;3000\r\njpy-1;03.02.2020;merchants:ken;bank-jpy;12500\r\n' +
      'jpy-2;20.02.2020;merchants:ken;bank-jpy;-2000\r\njpy-3;28.02.2020;fees-jpy;bank-jpy;40\r\n',
  );
  const columns = '--date-order dmy --column id=Reference --column date=Booked --column to=Account --column from=Party';
  const importYen = () => json(`import --transfers --signed ${columns}`, yen);
  assert.equal((await importYen()).committed, 4);

  const lines = (amounts: Record<string, bigint>) => Object.entries(amounts).map(([reference, amount]) => ({ reference, amount }));
  const euros = lines({ 'eur-1': 2_500n, 'eur-2': 700n });
  assert.deepEqual(await reconcile(accounts, FEBRUARY, lines({ 'jpy-1': 12_500n, 'jpy-2': -2_000n, 'jpy-3': 40n }), 'bank-jpy'), []);
  assert.deepEqual(await reconcile(accounts, FEBRUARY, euros), [
    { reference: 'eur-1', bank: 2_500n, ledger: 5_200n },
    { reference: 'eur-2', bank: 700n, ledger: undefined },
  ]);
  const draft = await balanceSheet(accounts, FEBRUARY.until);
  await settle('eur-2', 700n, '2020-02-27');
  const correction = { from: 'merchants:ann', to: 'bank', amount: 2_700n, tags: { reference: 'eur-1' } };
  await accounts.transfer({ key: 'correction', ...correction, effectiveAt: new Date('2020-02-10') });
  assert.deepEqual(await reconcile(accounts, FEBRUARY, euros), []);
  assert.equal(await expectedAtBank(accounts, FEBRUARY.until, 'bank-jpy'), 13_540n);

  await assert.rejects(closeMonth(accounts, FEBRUARY.until, draft), /changed after its review/);
  const { final, children } = await closeMonth(accounts, FEBRUARY.until, await balanceSheet(accounts, FEBRUARY.until));
  const exported = await out(JOURNAL);
  assert.equal((await settle('eur-3', 4_500n, '2020-02-28')).isLate, true);
  assert.deepEqual([final, (await importYen()).duplicates, await out(JOURNAL)], [true, 4, exported]);

  const types = { bank: 'Asset', 'bank-jpy': 'Asset', merchants: 'Liability', fees: 'Revenue', 'fees-jpy': 'Revenue' };
  const declarations = Object.entries(types).map(([name, type]) => `account ${name}  ; type:${type}\n`);
  await file(exported, 'february.journal');
  const journal = await file(`${declarations.join('')}include february.journal\n`, 'books.journal');
  const sheet = ['bank 132.00 EUR', 'bank-jpy 13540 JPY', 'merchants:ann 128.50 EUR', 'merchants:ken 13500 JPY'];
  assert.deepEqual(await report(journal, 'balancesheet'), sheet);
  assert.deepEqual(await report(journal, 'incomestatement --begin 2020-02-01'), ['fees 2.50 EUR', 'fees-jpy 40 JPY']);
  const merchants = children.find(({ name }) => name === 'merchants:')?.assets;
  assert.deepEqual([merchants?.['EUR/2']?.balance, merchants?.JPY?.balance], [12_850n, 13_500n]);
});
