// Mistakes in a file or a flag that an import could overlook, because every single row is valid.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXIT } from '../../../../../cmd/shared/exit.ts';
import { sized } from '../../../../support/property-runs.ts';
import { stubBooks } from './stub-books.ts';

test('a misspelled asset field of a JSON file does not turn off the check of its currency', async () => {
  const { imports, refuses, balance } = stubBooks();
  const row = { id: 'a', from: 'bank', to: 'shop', amount: '5.00' };
  const dollars = JSON.stringify({ ...row, currency: 'USD' });
  const message = /USAGE: .*no record has the field 'curency'.*'currency'.*--column asset=/s;
  for (const flags of ['', ' --skip-bad', ' --dry-run'])
    await refuses(`--transfers --column asset=curency${flags}`, dollars, message, EXIT.usage);
  await imports('--transfers --column asset=currency', JSON.stringify({ ...row, currency: null }));
  assert.equal(balance('shop'), 500n);
});

const ACCOUNT = { id: 'a', asset: 'EUR/2' };
const TRANSFER = { id: 'a', from: 'bank', to: 'shop', units: 1 };
const POSTINGS = [
  { id: 'p', date: '2020-01-05', account: 'bank', units: -1 },
  { id: 'p', date: '2020-01-05', account: 'shop', units: 1 },
];
const DECISIVE_FLAGS = [
  ...['min', 'max', 'budget', 'budgetGroups', 'tags'].map((name) => ['--accounts', `--column ${name}`, [ACCOUNT]] as const),
  ...['reverses', 'tags', 'asset'].map((name) => ['--transfers', `--column ${name}`, [TRANSFER]] as const),
  ...['reverses', 'tags', 'commodity'].map((name) => ['--postings', `--column ${name}`, POSTINGS] as const),
  ['--transfers', '--tag order', [TRANSFER]],
] as const;

for (const [kind, flag, records] of DECISIVE_FLAGS)
  test(`${kind} is refused if no JSON record has the field of ${flag}, and its next step sends the same requests`, async () => {
    const { imports, refuses } = stubBooks();
    const fileOf = (fields: object) => records.map((record) => JSON.stringify({ ...record, ...fields })).join('\n');
    const nextStep = flag.startsWith('--tag') ? `omit ${flag}` : `pass ${flag}=`;
    const message = new RegExp(`USAGE: .*no record has the field 'extra' of ${flag}\\n.*${nextStep}$`);
    for (const more of ['', ' --skip-bad', ' --dry-run']) await refuses(`${kind} ${flag}=extra${more}`, fileOf({}), message, EXIT.usage);
    assert.equal((await imports(`${kind} ${flag}=extra`, fileOf({ extra: '' }))).committed, 1);
    assert.equal((await imports(flag.startsWith('--tag') ? kind : `${kind} ${flag}=`, fileOf({}))).duplicates, 1);
  });

test('a date or an id that no JSON record has makes every line bad', async () => {
  for (const name of ['date', 'id']) await stubBooks().refuses(`--transfers --column ${name}=extra`, JSON.stringify(TRANSFER), /BAD_LINE/);
});

test('a description or metadata that no JSON record has gets a warning', async () => {
  const { imports } = stubBooks();
  const transfer = { from: 'bank', to: 'shop', units: 1 };
  const posting = { id: 'p', date: '2020-01-05' };
  const files = [
    ['--accounts', 'metadata', { id: 'a', asset: 'EUR/2' }, { id: 'b', asset: 'EUR/2' }],
    ['--transfers', 'description', { id: 'a', ...transfer }, { id: 'b', ...transfer }],
    ['--postings', 'description', { ...posting, account: 'bank', units: -1 }, { ...posting, account: 'shop', units: 1 }],
  ] as const;
  for (const [kind, column, first, second] of files) {
    const content = `${JSON.stringify(first)}\n${JSON.stringify({ ...second, more: { memo: '{}' } })}\n`;
    const warningsOf = async (field: string) => {
      const { notes } = await imports(`${kind} --dry-run --column ${column}=${field}`, content);
      return notes.match(/no record has.*/g) ?? [];
    };
    assert.deepEqual(await warningsOf('more.memo'), []);
    assert.deepEqual(await warningsOf('more.mem'), [`no record has the field 'more.mem' of --column ${column}`]);
  }
});

test('--skip-bad does not skip the decimal commas that show a point to be a thousands separator', async () => {
  const { accounts, imports, refuses, balance } = stubBooks();
  accounts.open(['payer', 'payee'].map((id) => ({ id, asset: 'KWD/3' })));
  const fileOf = (prefix: string, ...amounts: string[]) =>
    `id;from;to;amount\n${amounts.map((amount, at) => `${prefix}${at};payer;payee;${amount}\n`).join('')}`;
  const german = fileOf('a', '25.000', '0,5');
  await refuses('--transfers --skip-bad', german, /BAD_LINE: .*line 3: .*line 2 .*--decimal-separator/s);
  await imports('--transfers --skip-bad --decimal-separator comma', german);
  assert.equal(balance('payee'), 25_000_500n);
  const { committed, bad } = await imports('--transfers --skip-bad', fileOf('b', '25.000', '0.500', '0,5'));
  assert.deepEqual([committed, bad], [2, 1]);
});

test('--open-accounts asks for the asset of each row instead of for itself', async () => {
  const content = 'id,date,account,amount\n1,2020-01-05,cash,-5.00\n1,2020-01-05,sales,5.00\n';
  const err = await stubBooks().refuses('--postings --open-accounts', content, /needs the asset of each row, from --column asset=HEADER/);
  assert.doesNotMatch(err, /pass --open-accounts/);
});

test('a path that finds too many values makes a bad line', async () => {
  const { imports, refuses } = stubBooks();
  const posting = { date: '2020-01-05', units: 0, account: 'shop' };
  const kinds = { accounts: { asset: 'EUR/2' }, transfers: { from: 'bank', to: 'shop', units: 1 }, postings: posting };
  // The longer list also exceeds the number of arguments that a call can have.
  for (const length of sized({ quick: [65_537], full: [65_537, 200_000] })) {
    for (const [kind, row] of Object.entries(sized<Record<string, object>>({ quick: { transfers: kinds.transfers }, full: kinds }))) {
      const rows = [
        { id: 'a', ...row, notes: Array.from({ length }, () => 0) },
        { id: 'b', ...row, notes: ['one'] },
      ];
      const content = rows.map((one) => `${JSON.stringify(one)}\n`).join('');
      const flags = `--${kind} --dry-run --tag note=notes.*`;
      await refuses(flags, content, /BAD_LINE.*line 1: path 'notes\.\*' finds more than 65536 values/);
      assert.deepEqual((await imports(`${flags} --skip-bad`, content)).check, { rows: 1, bad: 1, mismatched: 0 });
    }
  }
});
