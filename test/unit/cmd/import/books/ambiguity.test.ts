// An import uses what the user named, and refuses an ambiguous column, currency, scale or time zone before it writes.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { openBank } from '../../cli/accounts/bank.ts';

async function openBooks(context: TestContext) {
  const bank = await openBank(context);
  return {
    ...bank,
    /** Opens `NAME:from` and `NAME:to`. */
    open: (name: string, asset: string) => bank.accounts.open(['from', 'to'].map((side) => ({ id: `${name}:${side}`, asset, min: null }))),
    imports: async (flags: string, content: string) => await bank.json(`import ${flags}`, await bank.file(content, 'export')),
    async holding(id: string) {
      const account = await bank.accounts.get(id);
      return `${account?.balance} ${account?.asset}`;
    },
    async refuses(flags: string, content: string, message: RegExp) {
      const before = await bank.offset();
      const { code, err } = await bank.run(`import ${flags}`, await bank.file(content, 'export'));
      assert.match(err, message, `${content}\n${err}`);
      assert.notEqual(code, 0);
      assert.equal(await bank.offset(), before);
    },
  };
}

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

test('a column that --column names wins over every alternative to it', async (context) => {
  const { imports, refuses, balance } = await openBooks(context);
  const table = deposit('Amount;units;debit;credit;net;cents;out;in', ['-1.10;-7;3.00;;-1.00;-100;1.00;', '1.10;7;;3.00;1.00;100;;1.00']);
  await refuses('--postings', table, /'-1.10' differs from the debit or credit '3.00'.*--column/);
  await refuses('--postings --column amount=in', table, /amount is missing.*--column/);
  for (const flags of ['debit=out --column credit=in', 'amount=net', 'units=cents']) await imports(`--postings --column ${flags}`, table);
  await imports('--postings --column debit=out', deposit('amount;out;credit', ['-1.10;1.00;', '1.10;;1.00']));
  const foreign = deposit('amount;currency;commodity;base', ['-1.00;USD;USD;EUR', '1.00;USD;USD;EUR']);
  for (const name of ['asset', 'commodity']) await imports(`--postings --open-accounts --column ${name}=base`, foreign);
  await refuses('--postings --column asset=base --column commodity=currency', foreign, /give one of them/);
  const transfer = '{"id":"t","from":"bank","to":"shop","amount":1.10,"units":7,"net":1.00,"cents":100}';
  for (const flag of ['amount=net', 'units=cents']) await imports(`--transfers --column ${flag}`, transfer);
  assert.deepEqual([await balance('alice'), await balance('shop')], [100n, 100n]);
});

test('--column direction gives an unsigned amount its sign', async (context) => {
  const { imports, refuses, balance } = await openBooks(context);
  const flags = '--postings --column direction=side';
  for (const [debit, credit] of ['debit credit', 'DR Cr', 'D C', 'DBIT CRDT', '- +'].map((pair) => pair.split(' ')))
    await imports(flags, deposit('amount;side', [`5.00;${debit}`, `5.00;${credit}`]));
  const units = deposit('units;side', ['500;d', '500;c']);
  await imports(flags, units);
  assert.equal(await balance('alice'), 500n);
  await refuses('--postings', units, /not to zero.*--column direction=HEADER/);
  await refuses(`${flags} --column debit=units`, units, /does not apply/);
  await refuses(flags, deposit('amount;side', ['-5.00;d', '-5.00;c']), /both a sign and a direction/);
  for (const side of ['', 'deposit']) await refuses(flags, deposit('amount;side', [`5.00;${side}`, '5.00;c']), /neither debit nor credit/);
});

test('an amount may have a currency, but no other word', async (context) => {
  const { imports, refuses, holding } = await openBooks(context);
  for (const debit of ['-5.0 €', '€-5.00', '-€5', '(€5.00)', '€ (5.00)', '5,00-\u00a0€', 'EUR -5.00', '(5.00 eur)'])
    await imports('--postings', deposit('amount', [debit, '5 €']));
  await imports('--accounts', 'id;asset;min\ncard;USD/2;$-1200.50\n');
  assert.equal(await holding('alice'), '500 EUR/2');
  for (const debit of ['5.00 DR', '-1.5K', '-5.00 k€', '-€-5.00', '€-5.00 €', '€', 'Rs.500'])
    await refuses('--postings --open-accounts', deposit('amount', [debit, '5.00']), /line 2: .* is not a/);
  await refuses('--postings', deposit('units', ['-5 €', '5 €']), /not a whole number/);
  await refuses('--postings', deposit('amount', ['-500 EUR', '500 EUR']), /needs a decimal point/);
  await refuses('--accounts', 'id;asset;min\nloan;EUR/2;$-1200.50\n', /is not in EUR\/2/);
});

test('--open-accounts gives a currency at least the decimals of ISO 4217', async (context) => {
  const { imports, holding } = await openBooks(context);
  const assets = ['HUF/2', 'usd/2', 'IQD/3', 'MGA/2', 'CLF/4', 'HRK/2', 'JPY', 'GBp', 'points'];
  const payments = assets.map((asset): Payment => [asset, '1250', asset.replace(/\/.*/, '')]);
  await imports('--postings --open-accounts --column units=amount', postings(...payments));
  for (const asset of assets) assert.equal(await holding(`${asset}:to`), `1250 ${asset}`);
  await imports('--postings --open-accounts', postings(['symbol', '110.7 €', '']));
  assert.equal(await holding('symbol:to'), '11070 €/2');
});

test('--open-accounts keeps the assets of an export, whichever column has the amount', async (context) => {
  const { open, imports, out } = await openBooks(context);
  for (const asset of ['HUF', 'huf']) await open(asset, asset);
  await imports('--transfers', transfers(['HUF', '7', ''], ['huf', '7', '']));
  for (const [format, column] of Object.entries({ csv: 'units', ndjson: 'amount' })) {
    const copy = await openBooks(context);
    await copy.imports(`--postings --open-accounts --column ${column}=${column}`, await out(`accounts export -o ${format}`));
    assert.deepEqual([await copy.holding('HUF:to'), await copy.holding('huf:to')], ['7 HUF', '7 huf']);
  }
});

test('--open-accounts refuses a scale that the file leaves in doubt', async (context) => {
  const { imports, refuses, holding } = await openBooks(context);
  const flags = '--postings --open-accounts';
  for (const name of ['EUR', 'CLP', '€', 'GOLD'])
    await refuses(`${flags} --skip-bad`, postings(['a', '25.000', name], ['b', '1.50', 'USD']), /thousands.*--decimal-separator/);
  for (const name of ['€', '$', 'SLL']) await refuses(`${flags} --column units=amount`, postings(['a', '5', name]), /smallest unit of/);
  await refuses(flags, deposit('amount;units;asset', ['-0.125;;USD', ';125;USD']), /smallest unit of/);
  await refuses(flags, postings(['a', '5.00', '']), /needs the asset/);

  await imports(`${flags} --decimal-separator comma`, postings(['a', '25.000', 'EUR']));
  await imports(`${flags} --decimal-separator point`, postings(['b', '25.000', 'EUR']));
  await imports(flags, postings(['c', '25.000', 'EUR/3'], ['d', '25.000', 'KWD'], ['e', '25.000', 'GOLD'], ['e', '0.5', 'GOLD']));
  const opened = await Promise.all([...'abcde'].map((name) => holding(`${name}:to`)));
  assert.deepEqual(opened, ['2500000 EUR/2', '25000 EUR/3', '25000 EUR/3', '25000 KWD/3', '25500 GOLD/3']);
});

test('--open-accounts merges eur with EUR, and keeps other commodities apart', async (context) => {
  const { imports, holding } = await openBooks(context);
  const names = ['eur', 'EUR', 'GBP', 'GBp', '$', 'CAD'];
  const content = postings(['a', '1.00', 'eur'], ['a', '1.00', 'EUR'], ...names.map((name): Payment => ['b', '1.00', name]));
  await imports('--postings --open-accounts', content);
  for (const flags of ['--postings', '--postings --open-accounts']) assert.equal((await imports(flags, content)).duplicates, 8);
  const opened = await Promise.all(['a:to', ...names.slice(1).map((name) => `b:to:${name}`)].map(holding));
  assert.deepEqual(opened, ['200 EUR/2', '200 EUR/2', '100 GBP/2', '100 GBp/2', '100 $/2', '100 CAD/2']);
});

test('no kind of file posts one commodity as another', async (context) => {
  const { open, imports, refuses, holding } = await openBooks(context);
  for (const code of ['CAD', 'USD', 'GBP', 'GBp']) await open(code, `${code}/2`);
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
  assert.deepEqual([await holding('CAD:to'), await holding('USD:to')], ['400 CAD/2', '400 USD/2']);
});

test('commodities that differ in capitalization are not merged in an existing account', async (context) => {
  const { open, imports, refuses, holding } = await openBooks(context);
  const flags = '--postings --open-accounts';
  await open('old', 'GBP/2');
  await refuses(flags, postings(['old', '5.00', 'GBP'], ['old', '1.00', 'Gbp']), /'Gbp' is ambiguous/);
  for (let run = 0; run < 2; run++) await imports(flags, postings(['new', '5.00', 'GBP'], ['new', '1.00', 'Gbp']));
  assert.equal(await holding('new:to:Gbp'), '100 Gbp/2');
});

test('existing accounts accept the usual spellings of their currency in one table', async (context) => {
  const { open, imports, refuses, holding } = await openBooks(context);
  for (const [code, names] of Object.entries({ USD: ['$', 'USD'], GBP: ['GBP', '£'], EUR: ['Eur', '€'], POINTS: ['Points', 'points'] })) {
    await open(code, `${code}/2`);
    const payments = names.map((name): Payment => [code, '1.00', name]);
    await imports('--postings', postings(...payments));
    await imports('--transfers', transfers(...payments));
    assert.equal(await holding(`${code}:to`), `400 ${code}/2`);
  }
  const dollars = postings(['USD', '1.00', '$'], ['USD', '1.00', 'USD'], ['new', '1.00', '$']);
  await refuses('--postings --open-accounts', dollars, /'\$' is ambiguous/);
  await refuses('--postings --column id=txnidx', dollars.replace('id', 'txnidx'), /'\$' is ambiguous/);
});

test('--open-accounts opens nothing for a transaction that was posted to other accounts', async (context) => {
  const { imports, refuses } = await openBooks(context);
  await imports('--postings --open-accounts', postings(['a', '1.00', 'GBP']));
  await refuses('--postings --open-accounts', postings(['a', '1.00', 'GBp']), /'a0' is already committed with other accounts/);
});

test('every command with --time-zone refuses an ambiguous abbreviation', async (context) => {
  const { refuses, run, out } = await openBooks(context);
  for (const [kind, zone] of Object.entries({ postings: 'BST', transfers: 'ist', accounts: 'CST' }))
    await refuses(`--${kind} --time-zone ${zone}`, '', /can mean several zones/);
  assert.match((await run('accounts export --time-zone AST')).err, /can mean several zones/);
  for (const zone of ['utc', 'CET', 'JST', 'Singapore']) await out(`accounts export --time-zone ${zone}`);
});
