// `import --postings` against an in-memory node: grouping, accounts and reruns.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { openBank } from '../accounts/bank.ts';

const HEADER = 'id,date,account,amount\n';
const DEPOSIT = 'a,2020-01-30,bank,-5.00\na,2020-01-30,alice,5.00\n';

async function openBooks(context: TestContext) {
  const bank = await openBank(context);
  const legs = async (key: string) => (await bank.accounts.transaction(key))?.legs.map(({ from, to, amount }) => `${from}>${to} ${amount}`);
  return { ...bank, legs };
}

test('rows of one id that are far apart commit together, in the order of their first rows', async (context) => {
  const { file, json, balance } = await openBooks(context);
  const ids = Array.from({ length: 200 }, (_, at) => at);
  // The padding spreads the rows over several chunks of the file.
  const end = `${' '.repeat(500)}\n`;
  // Each odd transaction spends what the one before it deposited.
  const debits = ids.map((at) => `${at},2020-01-30,${at % 2 === 0 ? 'bank' : 'alice'},-1.00${end}`);
  const credits = ids.map((at) => `${at},2020-01-30,${at % 2 === 0 ? 'alice' : 'shop'},1.00${end}`);
  const { committed } = await json('import --postings', await file(HEADER + [...debits, ...credits.reverse()].join('')));
  assert.deepEqual([committed, await balance('shop')], [200, 10_000n]);
});

test('a transaction that the file has twice is refused until --equal-rows settles it', async (context) => {
  const { file, run, out, balance } = await openBooks(context);
  const path = await file(`${HEADER}${DEPOSIT}b,2020-01-30,bank,0\n${DEPOSIT}`);
  const { code, err } = await run('import --postings', path);
  assert.equal(code, 1, err);
  assert.match(err, /line 5: it repeats earlier rows of 'a'.*--equal-rows/);
  assert.match(await out('import --postings --equal-rows once', path), /1 committed.*1 empty transactions skipped/);
  assert.equal(await balance('alice'), 500n);
  await out('import --postings --equal-rows count --key-prefix again:', path);
  assert.equal(await balance('alice'), 1500n);
});

test('a bad last transaction stops the import before anything is sent', async (context) => {
  const { file, run, offset } = await openBooks(context);
  const before = await offset();
  const { code, err } = await run('import --postings', await file(`${HEADER}${DEPOSIT}b,2020-01-30,bank,-1.00\nb,2020-01-30,shop,0.99\n`));
  assert.equal(code, 1, err);
  assert.match(err, /line 4: .*not to zero/);
  const flags = ['--transfers', '--column from=account', '--column id', '--column id=x', '--tag order=x', '--date-order ydm', '--header 1'];
  for (const flag of flags) assert.equal((await run(`import --postings ${flag}`, await file(HEADER + DEPOSIT))).code, 2, flag);
  for (const flag of ['--force', '--key-prefix a', '--tag a=id', '--transfers --open-accounts'])
    assert.match((await run(`import ${flag}`, await file(HEADER + DEPOSIT))).err, /requires|does not apply/, flag);
  assert.equal(await offset(), before);
});

test('--skip-bad never commits a part of a transaction', async (context) => {
  const { file, run, json, legs } = await openBooks(context);
  const broken = await run('import --postings --skip-bad', await file(`${HEADER}${DEPOSIT}a,bank,-1.00\na,shop,1.00\n`));
  assert.equal(broken.code, 1, broken.err);
  assert.match(broken.err, /cannot be skipped/);
  const rows = `${DEPOSIT}a,2020-01-30,bank,-x\na,2020-01-30,shop,x\n${DEPOSIT.replace(/^a/gm, 'b')},,Total,0.00\n`;
  const { committed, bad } = await json('import --postings --skip-bad', await file(HEADER + rows));
  assert.deepEqual([committed, bad, await legs('a')], [1, 2, undefined]);
});

test('a transaction with an unopened account is not sent, and commits under its id once the account exists', async (context) => {
  const { file, run, json, accounts } = await openBooks(context);
  const path = await file(`${HEADER}b,2020-01-30,bank,-1.00\nb,2020-01-30,carol,1.00\n${DEPOSIT}`);
  const { code, out } = await run('import --postings -o json', path);
  assert.deepEqual([code, JSON.parse(out).declined], [8, [{ line: 2, id: 'b', reason: 'UNKNOWN_ACCOUNT', account: 'carol' }]]);
  await accounts.open({ id: 'carol', asset: 'EUR/2' });
  const { committed, duplicates } = await json('import --postings', path);
  assert.deepEqual([committed, duplicates], [1, 1]);
});

test('--open-accounts opens one account for each commodity, but only if the file is valid', async (context) => {
  const { file, run, json, accounts, offset } = await openBooks(context);
  const rows = ['alice,-1.5,USD', 'broker,1.5,USD', 'mine,-0.1234,GOLD', 'broker,0.1234,GOLD', 'bank,-1.00,€', 'cash,1.00,€'];
  const content = `id,date,account,amount,asset\n${rows.map((row) => `a,2020-01-30,${row}\n`).join('')}`;
  const before = await offset();
  assert.match((await run('import --postings', await file(content))).err, /'alice' holds EUR\/2.*open 'alice:USD'/);
  assert.equal((await run('import --postings --open-accounts', await file(`${content}b,2020-01-30,mine,1.0,GOLD\n`))).code, 1);
  const merging = await file(`${content}b,2020-01-30,mine,-1.0,GOLD\nb,2020-01-30,broker:GOLD,1.0,GOLD\n`);
  assert.match((await run('import --postings --open-accounts', merging)).err, /needs the account 'broker:GOLD'/);
  const path = await file(content);
  assert.match((await run('import --postings --open-accounts --dry-run', path)).err, /would open 5 accounts in USD\/2, GOLD\/4, EUR\/2/);
  assert.equal(await offset(), before);

  assert.equal((await json('import --postings --open-accounts', path)).committed, 1);
  const opened = await accounts.get(['alice:USD', 'broker:USD', 'broker:GOLD', 'mine', 'cash']);
  assert.deepEqual(
    opened.map((account) => `${account?.balance} ${account?.asset}`),
    ['-150 USD/2', '150 USD/2', '1234 GOLD/4', '-1234 GOLD/4', '100 EUR/2'],
  );
  for (const flags of ['--postings', '--postings --open-accounts']) assert.equal((await json(`import ${flags}`, path)).duplicates, 1);
});

test('an empty file, as a failed export leaves it, gets a warning', async (context) => {
  const { file, run } = await openBooks(context);
  assert.match((await run('import --postings', await file(''))).err, /warning: .* has no rows/);
});

test('--force posts beyond the limits, and --tag reads tags from any row of a transaction', async (context) => {
  const { file, run, out, accounts, balance } = await openBooks(context);
  const content = 'id,date,account,amount,ref\n1,2020-01-30,alice,-1.00,\n1,2020-01-30,shop,1.00,17\n';
  assert.equal((await run('import --postings', await file(content))).code, 8);
  await out('import --postings --force --key-prefix old: --tag order=ref', await file(content));
  assert.deepEqual([await balance('alice'), (await accounts.transaction('old:1'))?.tags], [-100n, { order: '17' }]);
  const contradicting = await run('import --postings --tag order=ref', await file(content.replace('-1.00,', '-1.00,16')));
  assert.match(contradicting.err, /'order' is both '16' and '17'/);
});

test('an entry inserted into an imported hledger journal stops the import before the last entry posts again', async (context) => {
  const { file, run, json, offset } = await openBooks(context);
  const journal = (amounts: readonly number[]) => {
    const entries = amounts.map((amount, at) => `${at + 1},2020-01-30,bank,-${amount},EUR\n${at + 1},2020-01-30,alice,${amount},EUR\n`);
    return file(`txnidx,date,account,amount,commodity\n${entries.join('')}`);
  };
  await json('import --postings', await journal([1, 2, 3]));
  const before = await offset();
  for (const inserted of [9, 0]) {
    for (const flag of ['--window 1024', '--skip-bad', '--dry-run']) {
      const { code, err } = await run(`import --postings ${flag}`, await journal([1, 2, inserted, 3]));
      assert.equal(await offset(), before, flag);
      assert.equal(code, 5, err);
      assert.match(err, /line 6: .*'3'/);
    }
  }
  const { committed, duplicates } = await json('import --postings', await journal([1, 2, 3, 9]));
  assert.deepEqual([committed, duplicates], [1, 3]);
});

test('a journal that the ledger has exported is refused, although its positions are unused keys', async (context) => {
  const { file, run, json, offset, accounts } = await openBooks(context);
  const effectiveAt = new Date('2020-01-30T23:30:00Z');
  for (const key of ['pay)1', Uint8Array.of(0xff)])
    await accounts.transfer({ key, type: 'top;up', from: 'bank', to: 'alice', amount: 500n, effectiveAt });
  // The columns of `hledger print -O csv`.
  const printed = (code: string, description: string, amount = 5, day = '2020-01-30') => {
    const head = `1,${day},${code},${description}`;
    return `txnidx,date,code,description,account,amount,commodity\n${head},bank,${-amount},EUR\n${head},alice,${amount},EUR\n`;
  };
  const before = await offset();
  const exports = [
    printed('pay%291', 'top%3Bup'),
    printed('base64 /w==', 'top%3Bup'),
    // With `--signs debit-positive`, in another time zone.
    printed('pay%291', 'top%3Bup | note', -5, '2020-01-31'),
  ];
  for (const content of exports) {
    for (const flag of ['--skip-bad', '--key-prefix books:', '--dry-run']) {
      const { code, err } = await run(`import --postings ${flag}`, await file(content));
      assert.deepEqual([code, await offset()], [5, before], err);
      assert.match(err, /line 2: the ledger already has this entry, as '(pay|base64)/);
    }
  }
  const others = [
    printed('pay%292', 'top%3Bup'),
    printed('pay%291', 'rent'),
    printed('pay%291', 'top%3Bup', 6),
    printed('pay%291', 'top%3Bup', 5, '2020-02-28'),
  ];
  for (const [at, content] of others.entries())
    assert.equal((await json(`import --postings --key-prefix ${at}:`, await file(content))).committed, 1);
  // An entry whose position is used has been imported before, and is a duplicate.
  assert.equal((await json('import --postings --key-prefix 0:', await file(printed('pay%291', 'top%3Bup')))).duplicates, 1);
});

test('a rerun with other flags is told to restore them, and that a new prefix would post every row again', async (context) => {
  const { file, run, out } = await openBooks(context);
  const path = await file(HEADER + DEPOSIT);
  await out('import --postings', path);
  const { code, err } = await run('import --postings --force', path);
  assert.equal(code, 5, err);
  assert.match(err, /same --force/);
  assert.match(err, /--key-prefix posts every row again/);
});
