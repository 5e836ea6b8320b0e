// Mistakes in a file or a flag that an import could overlook, because every single row is valid.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from '../../cli/accounts/bank.ts';

test('a misspelled asset field of a JSON file does not turn off the check of its currency', async (context) => {
  const { run, out, file, balance } = await openBank(context);
  const row = { id: 'a', from: 'bank', to: 'shop', amount: '5.00' };
  const dollars = await file(JSON.stringify({ ...row, currency: 'USD' }), 'rows');
  for (const flags of ['', ' --skip-bad', ' --dry-run']) {
    const { code, err } = await run(`import --transfers --column asset=curency${flags}`, dollars);
    assert.match(err, /USAGE: .*no record has the field 'curency'.*'currency'.*--column asset=/s);
    assert.deepEqual([code, await balance('shop')], [2, 0n]);
  }
  await out('import --transfers --column asset=currency', await file(JSON.stringify(row), 'rows'));
  assert.equal(await balance('shop'), 500n);
});

test('a flag that names a field which no JSON record has gets a warning', async (context) => {
  const { run, file } = await openBank(context);
  const transfer = { from: 'bank', to: 'shop', units: 1 };
  const posting = { id: 'p', date: '2020-01-05' };
  const files = [
    ['--accounts', 'metadata', { id: 'a', asset: 'EUR/2' }, { id: 'b', asset: 'EUR/2' }],
    ['--transfers', 'description', { id: 'a', ...transfer }, { id: 'b', ...transfer }],
    ['--postings', 'description', { ...posting, account: 'bank', units: -1 }, { ...posting, account: 'shop', units: 1 }],
  ] as const;
  for (const [kind, column, first, second] of files) {
    const path = await file(`${JSON.stringify(first)}\n${JSON.stringify({ ...second, more: { memo: '{}' } })}\n`, 'rows');
    const warningsOf = async (field: string) => {
      const { code, err } = await run(`import ${kind} --dry-run --column ${column}=${field} --tag note=${field}`, path);
      return [code, ...(err.match(/no record has.*/g) ?? [])];
    };
    assert.deepEqual(await warningsOf('more.memo'), [0]);
    assert.deepEqual(await warningsOf('more.mem'), [
      0,
      `no record has the field 'more.mem' of --column ${column}`,
      "no record has the field 'more.mem' of --tag note",
    ]);
  }
});

test('--skip-bad does not skip the decimal commas that show a point to be a thousands separator', async (context) => {
  const { accounts, run, json, file, balance } = await openBank(context);
  await accounts.open(['payer', 'payee'].map((id) => ({ id, asset: 'KWD/3', min: null })));
  const fileOf = (prefix: string, ...amounts: string[]) =>
    file(`id;from;to;amount\n${amounts.map((amount, at) => `${prefix}${at};payer;payee;${amount}\n`).join('')}`);
  const german = await fileOf('a', '25.000', '0,5');
  const { code, err } = await run('import --transfers --skip-bad', german);
  assert.match(err, /BAD_LINE: .*line 3: .*line 2 .*--decimal-separator/s);
  assert.deepEqual([code, await balance('payee')], [1, 0n]);
  await json('import --transfers --skip-bad --decimal-separator comma', german);
  assert.equal(await balance('payee'), 25_000_500n);
  const { committed, bad } = await json('import --transfers --skip-bad', await fileOf('b', '25.000', '0.500', '0,5'));
  assert.deepEqual([committed, bad], [2, 1]);
});

test('the reversal of a payment that was declined refunds nothing', async (context) => {
  const [source, copy] = [await openBank(context), await openBank(context)];
  await source.accounts.transfer({ key: 'pay', from: 'alice', to: 'bank', amount: 100n, force: true });
  await source.accounts.reverse({ key: 'refund', of: 'pay' });
  const path = await copy.file(await source.out('accounts export'));
  for (const _ of ['first run', 'rerun']) {
    const { declined } = JSON.parse((await copy.run('import --postings -o json', path)).out);
    const reasons = declined.map(({ reason }: { reason: string }) => reason);
    assert.deepEqual([reasons, await copy.balance('alice')], [['INSUFFICIENT_FUNDS', 'UNKNOWN_TRANSFER'], 0n]);
  }
  assert.equal((await copy.json('import --postings --force --key-prefix retry:', path)).committed, 2);
  assert.equal(await copy.balance('alice'), 0n);
});

test('a dry run of accounts reports an account that exists with another asset', async (context) => {
  const { run, file } = await openBank(context);
  const path = await file('id,asset\nalice,EUR/2\nshop,USD/2\nnew,USD/2\n');
  const { code, out, err } = await run('import --accounts --dry-run -o json', path);
  assert.deepEqual([code, JSON.parse(out)], [1, { rows: 3, bad: 0, mismatched: 1 }]);
  assert.match(err, /line 3: the account 'shop' exists, and holds EUR\/2/);
});

test('--open-accounts asks for the asset of each row instead of for itself', async (context) => {
  const { run, file } = await openBank(context);
  const path = await file('id,date,account,amount\n1,2020-01-05,cash,-5.00\n1,2020-01-05,sales,5.00\n');
  const { code, err } = await run('import --postings --open-accounts', path);
  assert.equal(code, 1);
  assert.match(err, /needs the asset of each row, from --column asset=HEADER/);
  assert.doesNotMatch(err, /pass --open-accounts/);
});

test('the journal of an export has the description of each transaction', async (context) => {
  const { accounts, out } = await openBank(context);
  await accounts.transfer({ key: 'pay', type: 'rent.v1', from: 'bank', to: 'shop', amount: 100n, data: 'May; late' });
  assert.match(await out('accounts export -o hledger'), /^\S+ \(pay\) rent\.v1 \| May%3B late$/m);
});

test('a path that finds too many values makes a bad line', async (context) => {
  const { run, file } = await openBank(context);
  const posting = { date: '2020-01-05', units: 0, account: 'shop' };
  const kinds = { accounts: { asset: 'EUR/2' }, transfers: { from: 'bank', to: 'shop', units: 1 }, postings: posting };
  // The longer list also exceeds the number of arguments that a call can have.
  for (const length of [65_537, 200_000]) {
    for (const [kind, row] of Object.entries(kinds)) {
      const rows = [
        { id: 'a', ...row, notes: Array.from({ length }, () => 0) },
        { id: 'b', ...row, notes: ['one'] },
      ];
      const path = await file(rows.map((one) => `${JSON.stringify(one)}\n`).join(''), 'rows');
      const command = `import --${kind} --dry-run -o json --tag note=notes.*`;
      assert.match((await run(command, path)).err, /BAD_LINE.*line 1: path 'notes\.\*' finds more than 65536 values/);
      const { code, out } = await run(`${command} --skip-bad`, path);
      assert.deepEqual([code, JSON.parse(out)], [0, { rows: 1, bad: 1, mismatched: 0 }]);
    }
    const keys = await file(`${JSON.stringify({ ids: Array.from({ length }, () => 0) })}\n{"ids":["a"]}\n`, 'rows');
    const { code, err } = await run('import --skip-bad --key-field ids.*', keys);
    assert.equal(code, 0, err);
    assert.match(err, /line 1: path 'ids\.\*' finds more than 65536 values/);
  }
});
