// An import uses what the user named, and refuses an ambiguous column, currency or scale before it writes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXIT } from '../../../../../cmd/shared/exit.ts';
import { stubBooks } from './stub-books.ts';

/** A payment from `NAME:from` to `NAME:to`. */
type Payment = readonly [name: string, amount: string, currency: string];

function postings(...payments: readonly Payment[]): string {
  const rows = payments.flatMap(([name, amount, currency], at) =>
    [`from;-${amount}`, `to;${amount}`].map((side) => `${name}${at};2020-01-30;${name}:${side};${currency}\n`),
  );
  return `id;date;account;amount;currency\n${rows.join('')}`;
}

function transfers(...payments: readonly Payment[]): string {
  const rows = payments.map(([name, amount, currency], at) => `t-${name}${at};${name}:from;${name}:to;${amount};${currency}\n`);
  return `id;from;to;amount;currency\n${rows.join('')}`;
}

/** One transaction, with the cells of `bank` and of `alice`. */
function deposit(header: string, [bank, alice]: readonly string[]): string {
  return `id;date;account;${header}\na;2020-01-30;bank;${bank}\na;2020-01-30;alice;${alice}\n`;
}

test('a column that --column names wins over every alternative to it', async () => {
  const { imports, refuses, balance } = stubBooks();
  const table = deposit('Amount;units;debit;credit;net;cents;out;in', ['-1.10;-7;3.00;;-1.00;-100;1.00;', '1.10;7;;3.00;1.00;100;;1.00']);
  await refuses('--postings', table, /'-1.10' differs from the debit or credit '3.00'.*--column/);
  await refuses('--postings --column amount=in', table, /amount is missing.*--column/);
  for (const flags of ['debit=out --column credit=in', 'amount=net', 'units=cents']) await imports(`--postings --column ${flags}`, table);
  await imports('--postings --column debit=out', deposit('amount;out;credit', ['-1.10;1.00;', '1.10;;1.00']));
  const foreign = deposit('amount;currency;commodity;base', ['-1.00;USD;USD;EUR', '1.00;USD;USD;EUR']);
  for (const name of ['asset', 'commodity']) await imports(`--postings --open-accounts --column ${name}=base`, foreign);
  await refuses('--postings --column asset=base --column commodity=currency', foreign, /give one of them/, EXIT.usage);
  const transfer = '{"id":"t","from":"bank","to":"shop","amount":1.10,"units":7,"net":1.00,"cents":100}';
  for (const flag of ['amount=net', 'units=cents']) await imports(`--transfers --column ${flag}`, transfer);
  assert.deepEqual([balance('alice'), balance('shop')], [100n, 100n]);
});

test('--column direction gives an unsigned amount its sign', async () => {
  const { imports, refuses, balance } = stubBooks();
  const flags = '--postings --column direction=side';
  for (const [debit, credit] of ['debit credit', 'DR Cr', 'D C', 'DBIT CRDT', '- +'].map((pair) => pair.split(' ')))
    await imports(flags, deposit('amount;side', [`5.00;${debit}`, `5.00;${credit}`]));
  const units = deposit('units;side', ['500;d', '500;c']);
  await imports(flags, units);
  assert.equal(balance('alice'), 500n);
  await refuses('--postings', units, /not to zero.*--column direction=HEADER/);
  await refuses(`${flags} --column debit=units`, units, /does not apply/, EXIT.usage);
  await refuses(flags, deposit('amount;side', ['-5.00;d', '-5.00;c']), /both a sign and a direction/);
  for (const side of ['', 'deposit']) await refuses(flags, deposit('amount;side', [`5.00;${side}`, '5.00;c']), /neither debit nor credit/);
});

test('an amount may have a currency, but no other word', async () => {
  const { imports, refuses, holding } = stubBooks();
  for (const debit of ['-5.0 €', '€-5.00', '-€5', '(€5.00)', '€ (5.00)', '5,00-\u00a0€', 'EUR -5.00', '(5.00 eur)'])
    await imports('--postings', deposit('amount', [debit, '5 €']));
  await imports('--accounts', 'id;asset;min\ncard;USD/2;$-1200.50\n');
  assert.equal(holding('alice'), '500 EUR/2');
  for (const debit of ['5.00 DR', '-1.5K', '-5.00 k€', '-€-5.00', '€-5.00 €', '€', 'Rs.500'])
    await refuses('--postings --open-accounts', deposit('amount', [debit, '5.00']), /line 2: .* is not a/);
  await refuses('--postings', deposit('units', ['-5 €', '5 €']), /not a whole number/);
  await refuses('--postings', deposit('amount', ['-500 EUR', '500 EUR']), /needs a decimal point/);
  await refuses('--accounts', 'id;asset;min\nloan;EUR/2;$-1200.50\n', /is not in EUR\/2/);
});

test('--open-accounts gives a currency at least the decimals of ISO 4217', async () => {
  const { imports, holding } = stubBooks();
  const assets = ['HUF/2', 'usd/2', 'IQD/3', 'MGA/2', 'CLF/4', 'HRK/2', 'JPY', 'GBp', 'points'];
  const payments = assets.map((asset): Payment => [asset, '1250', asset.replace(/\/.*/, '')]);
  await imports('--postings --open-accounts --column units=amount', postings(...payments));
  for (const asset of assets) assert.equal(holding(`${asset}:to`), `1250 ${asset}`);
  await imports('--postings --open-accounts', postings(['symbol', '110.7 €', '']));
  assert.equal(holding('symbol:to'), '11070 €/2');
});

test('--open-accounts refuses a scale that the file leaves in doubt', async () => {
  const { imports, refuses, holding } = stubBooks();
  const flags = '--postings --open-accounts';
  for (const name of ['EUR', 'CLP', '€', 'GOLD'])
    await refuses(`${flags} --skip-bad`, postings(['a', '25.000', name], ['b', '1.50', 'USD']), /thousands.*--decimal-separator/);
  for (const name of ['€', '$', 'SLL']) await refuses(`${flags} --column units=amount`, postings(['a', '5', name]), /smallest unit of/);
  await refuses(flags, deposit('amount;units;asset', ['-0.125;;USD', ';125;USD']), /smallest unit of/);
  await refuses(flags, postings(['a', '5.00', '']), /needs the asset/);

  await imports(`${flags} --decimal-separator comma`, postings(['a', '25.000', 'EUR']));
  await imports(`${flags} --decimal-separator point`, postings(['b', '25.000', 'EUR']));
  await imports(flags, postings(['c', '25.000', 'EUR/3'], ['d', '25.000', 'KWD'], ['e', '25.000', 'GOLD'], ['e', '0.5', 'GOLD']));
  const opened = [...'abcde'].map((name) => holding(`${name}:to`));
  assert.deepEqual(opened, ['2500000 EUR/2', '25000 EUR/3', '25000 EUR/3', '25000 KWD/3', '25500 GOLD/3']);
});

test('--open-accounts merges eur with EUR, and keeps other commodities apart', async () => {
  const { imports, holding } = stubBooks();
  const names = ['eur', 'EUR', 'GBP', 'GBp', '$', 'CAD'];
  const content = postings(['a', '1.00', 'eur'], ['a', '1.00', 'EUR'], ...names.map((name): Payment => ['b', '1.00', name]));
  await imports('--postings --open-accounts', content);
  for (const flags of ['--postings', '--postings --open-accounts']) assert.equal((await imports(flags, content)).duplicates, 8);
  const opened = ['a:to', ...names.slice(1).map((name) => `b:to:${name}`)].map(holding);
  assert.deepEqual(opened, ['200 EUR/2', '200 EUR/2', '100 GBP/2', '100 GBp/2', '100 $/2', '100 CAD/2']);
});

test('no kind of file posts one commodity as another', async () => {
  const { open, imports, refuses, holding } = stubBooks();
  for (const code of ['CAD', 'USD', 'GBP', 'GBp']) open(code, `${code}/2`);
  const dollars: Payment = ['CAD', '1.00', '$'];
  const named: Payment = ['CAD', '1.00', 'CAD'];
  for (const [flag, table] of Object.entries({ '--postings': postings, '--transfers': transfers })) {
    await refuses(flag, table(['GBP', '1.00', 'GBp']), /holds GBP/);
    await refuses(flag, table(['GBP', '$1.00', 'GBP']), /holds GBP/);
    for (const name of ['GBP', 'gbp', '£']) await refuses(flag, table(['GBp', '1.00', name]), /holds GBp/);
    for (const content of [table(dollars, named), table(named, ['CAD', '$1.00', '']), table(dollars, ['USD', '1.00', '$'])])
      await refuses(`${flag} --skip-bad`, content, /'\$' is ambiguous/);
    await imports(`${flag} --column asset=`, table(dollars, named));
    await imports(flag, table(dollars, dollars, ['USD', '$1.00', 'USD'], ['USD', 'US$1.00', '']));
  }
  await refuses('--postings --open-accounts', postings(named, dollars, ['new', '1.00', '$']), /'\$' is ambiguous/);
  assert.deepEqual([holding('CAD:to'), holding('USD:to')], ['400 CAD/2', '400 USD/2']);
});

test('commodities that differ in capitalization are not merged in an existing account', async () => {
  const { open, imports, refuses, holding } = stubBooks();
  const flags = '--postings --open-accounts';
  open('old', 'GBP/2');
  await refuses(flags, postings(['old', '5.00', 'GBP'], ['old', '1.00', 'Gbp']), /'Gbp' is ambiguous/);
  for (let run = 0; run < 2; run++) await imports(flags, postings(['new', '5.00', 'GBP'], ['new', '1.00', 'Gbp']));
  assert.equal(holding('new:to:Gbp'), '100 Gbp/2');
});

test('existing accounts accept the usual spellings of their currency in one table', async () => {
  const { open, imports, refuses, holding } = stubBooks();
  for (const [code, names] of Object.entries({ USD: ['$', 'USD'], GBP: ['GBP', '£'], EUR: ['Eur', '€'], POINTS: ['Points', 'points'] })) {
    open(code, `${code}/2`);
    const payments = names.map((name): Payment => [code, '1.00', name]);
    await imports('--postings', postings(...payments));
    await imports('--transfers', transfers(...payments));
    assert.equal(holding(`${code}:to`), `400 ${code}/2`);
  }
  const dollars = postings(['USD', '1.00', '$'], ['USD', '1.00', 'USD'], ['new', '1.00', '$']);
  await refuses('--postings --open-accounts', dollars, /'\$' is ambiguous/);
  await refuses('--postings --column id=txnidx', dollars.replace('id', 'txnidx'), /'\$' is ambiguous/);
});

test('--open-accounts opens nothing for a transaction that was posted to other accounts', async () => {
  const { imports, refuses } = stubBooks();
  await imports('--postings --open-accounts', postings(['a', '1.00', 'GBP']));
  await refuses(
    '--postings --open-accounts',
    postings(['a', '1.00', 'GBp']),
    /'a0' is already committed with other accounts/,
    EXIT.conflict,
  );
});
