// `import --transfers` against an in-memory node: formats, validation, order, declines and reruns.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { commandInProcess } from '../../../../support/processes.ts';
import { useSteadyTime } from '../../../../support/steady-time.ts';
import { openBank } from '../accounts/bank.ts';

const HEADER = 'id,from,to,amount\n';

test('every format gives the same transfers', async (context) => {
  const { file, json, balance } = await openBank(context);
  const csv = `${HEADER}é1,bank,alice,1234.50\n2,alice,shop,0.10\n`;
  const rows = ['{"id":"é1","from":"bank","to":"alice","amount":1234.50}', '{"id":2,"from":"alice","to":"shop","amount":null,"units":10}'];
  const files = [
    csv,
    gzipSync(csv),
    Buffer.from('Payouts\r\n\r\nID;From;To;Amount;Memo\r\né1; bank ;alice;1.234,50;x\r\n2;alice;shop;0,1;y\r\n', 'latin1'),
    Buffer.from('\ufeffunits\tto\tfrom\tid\n123450\talice\tbank\té1\n10\tshop\talice\t2\n', 'utf16le'),
    rows.join('\n'),
    `{"data":[${rows.join(',')}]}`,
  ];
  for (const [at, content] of files.entries()) {
    const encoding = { 2: ' --encoding windows-1252', 3: ' --encoding utf-16' }[at] ?? '';
    const { committed, duplicates } = await json(`import --transfers${encoding}`, await file(content, 'export'));
    assert.deepEqual([committed, duplicates], at === 0 ? [2, 0] : [0, 2], `file ${at}`);
  }
  assert.deepEqual([await balance('alice'), await balance('shop')], [123440n, 10n]);
  assert.equal((await json('transfer --key 2 --from alice --to shop --amount 0.10')).duplicate, true);
});

test('a JSON number beyond 2^53 keeps every digit', async (context) => {
  const { file, out, balance } = await openBank(context);
  await out('import --transfers', await file(`{"id":"a","from":"bank","to":"alice","units":${2n ** 128n - 1n}}`, 'a.ndjson'));
  assert.equal(await balance('alice'), 2n ** 128n - 1n);
});

test('a bad last line stops the import before anything is sent', async (context) => {
  const { file, run, offset } = await openBank(context);
  const before = await offset();
  const { code, err } = await run('import --transfers', await file(`${HEADER}a,bank,alice,1.00\nb,bank,alice,12\n`));
  assert.equal(code, 1, err);
  assert.match(err, /line 3: .*needs a decimal point/);
  for (const flags of ['--transfers --lock-field from', '--dry-run', '--decimal-separator point', '--transfers --decimal-separator x'])
    assert.equal((await run(`import ${flags}`, await file(`${HEADER}a,bank,alice,1.00\n`))).code, 2, flags);
  assert.equal(await offset(), before);
});

test('--decimal-separator settles an amount with two possible readings', async (context) => {
  const { file, out, balance } = await openBank(context);
  await out('import --transfers --decimal-separator comma', await file('id;from;to;amount\na;bank;alice;1.000\nb;bank;alice;12\n'));
  assert.equal(await balance('alice'), 101200n);
});

test('declined rows are listed with their lines, and every run exits with 8', async (context) => {
  const { file, run, balance } = await openBank(context);
  const path = await file(`${HEADER}early,alice,shop,1.00\n\nfund,bank,alice,5.00\ntypo,alice,shpo,1.00\nspend,alice,shop,5.00\n`);
  const first = await run('import --transfers', path);
  assert.equal(first.code, 8);
  assert.match(
    first.out,
    /\n +2 +early +INSUFFICIENT_FUNDS +alice\n +5 +typo +UNKNOWN_ACCOUNT +shpo\nsubmitted 4: 2 committed, 0 duplicates, 2 d/,
  );
  const second = await run('import --transfers -o json', path);
  const { committed, duplicates, declined } = JSON.parse(second.out);
  assert.deepEqual([second.code, committed, duplicates], [8, 0, 2]);
  assert.deepEqual(declined, [
    { line: 2, id: 'early', reason: 'INSUFFICIENT_FUNDS', account: 'alice' },
    { line: 5, id: 'typo', reason: 'UNKNOWN_ACCOUNT', account: 'shpo' },
  ]);
  assert.equal(await balance('shop'), 500n);
});

test('--dry-run reports unknown accounts and sends nothing', async (context) => {
  const { file, run, offset } = await openBank(context);
  const before = await offset();
  assert.equal((await run('import --transfers --dry-run', await file(`${HEADER}a,bank,alice,1.00\n`))).code, 0);
  const { code, err } = await run('import --transfers --dry-run', await file(`${HEADER}a,bank,alcie,1.00\n`));
  assert.equal(code, 1, err);
  assert.match(err, /line 2: the account 'alcie' does not exist/);
  assert.equal(await offset(), before);
});

test('the warning for an unknown account points out decomposed accents, which look like composed ones', async (context) => {
  const { file, run } = await openBank(context);
  const { err } = await run('import --transfers --dry-run', await file(`${HEADER}a,bank,mu\u0308ller,1.00\nb,bank,m\u00fcller,1.00\n`));
  assert.match(err, /line 2: .* not in Unicode NFC.*\n.*line 3: .*; open it/);
});

test('an identical row commits once, and --skip-bad skips a row of totals', async (context) => {
  const { file, json, balance } = await openBank(context);
  const path = await file(`${HEADER}a,bank,alice,1.00\nb,bank,alice,2.00\nb,bank,alice,2.00\nTotal,,,3.00\n`);
  const { committed, duplicates, bad } = await json('import --transfers --skip-bad', path);
  assert.deepEqual([committed, duplicates, bad, await balance('alice')], [2, 1, 1, 300n]);
});

test('a file that reuses the ids of another file exits with 5 at its first row', async (context) => {
  const { file, out, run, balance } = await openBank(context);
  await out('import --transfers', await file(`${HEADER}1,bank,alice,1.00\n`));
  const { code, err } = await run('import --transfers', await file(`${HEADER}1,bank,shop,7.00\n2,bank,shop,7.00\n`));
  assert.equal(code, 5, err);
  assert.match(err, /KEY_REUSED: .*line 2/);
  assert.equal(await balance('shop'), 0n, err);
});

test('after an unknown outcome nothing more is sent, and a rerun continues in order', async (context) => {
  useSteadyTime(context);
  const { testing, file, run, json, balance } = await openBank(context);
  const path = await file(`${HEADER}a,bank,alice,1.00\nb,alice,shop,1.00\nc,shop,fees,1.00\n`);
  const { code, err } = await testing.dropResponses(() => run('import --transfers --timeout 1s', path));
  assert.equal(code, 7, err);
  assert.match(err, /line 2: .*run the same command again/s);
  assert.equal(await balance('alice'), 100n, err);
  const { committed, duplicates } = await json('import --transfers --window 1', path);
  assert.deepEqual([committed, duplicates, await balance('fees')], [2, 1, 100n]);
});

test('a row with an unopened account is not sent, so it commits under its id once the account exists', async (context) => {
  const { file, run, json, accounts, balance } = await openBank(context);
  const path = await file(`${HEADER}a,bank,carol,25.00\nb,bank,alice,1.00\nc,carol,shop,5.00\n`);
  const { code, err } = await run('import --transfers', path);
  assert.equal(code, 8, err);
  assert.match(err, /line 2: .*'carol'.* not sent/);
  assert.equal(await balance('alice'), 100n, err);
  await accounts.open({ id: 'carol', asset: 'EUR/2' });
  const { committed, duplicates } = await json('import --transfers', path);
  assert.deepEqual([committed, duplicates, await balance('carol')], [2, 1, 2000n]);
});

test('a file of transfers without --transfers needs a confirmation on a terminal, and otherwise gets a warning', async (context) => {
  const { testing, file, run, offset } = await openBank(context);
  const answering = async (answer: string, content: string, ...flags: string[]) => {
    let questions = 0;
    const ask = async () => (++questions === 1 ? answer : '');
    const before = await offset();
    const { code } = await commandInProcess(['import', await file(content, 'export'), ...flags], { url: testing.url, ask });
    return { code, questions, sent: (await offset()) - before };
  };
  for (const content of [`${HEADER}a,bank,alice,1.00\n`, '{"id":"a","From":"bank","To":"carol","units":1}'])
    assert.deepEqual(await answering('', content), { code: 2, questions: 1, sent: 0 });
  assert.deepEqual(await answering('y', `${HEADER}a,bank,alice,1.00\n`), { code: 0, questions: 1, sent: 1 });
  assert.deepEqual(await answering('', `${HEADER}b,bank,alice,1.00\n`, '--no-transfers'), { code: 0, questions: 0, sent: 1 });
  assert.deepEqual(await answering('', `${HEADER}c,Paris,Rome,1.00\n`), { code: 0, questions: 0, sent: 1 });
  const { code, err } = await run('import', await file(`${HEADER}d,bank,alice,1.00\n`));
  assert.equal(code, 0, err);
  assert.match(err, /warning: .*without --transfers, no money moves/);
  assert.doesNotMatch((await run('import', await file('id,from,to\ne,bank,alice\n'))).err, /warning/);
});

test('dates and tags are read only if a flag names their columns, so earlier imports remain duplicates', async (context) => {
  const { file, json, accounts, balance } = await openBank(context);
  await accounts.transfer({ key: 'a', from: 'bank', to: 'alice', amount: 100n });
  const header = 'id,from,to,amount,date,tags,commodity\n';
  assert.equal((await json('import --transfers', await file(`${header}a,bank,alice,1.00,01/02/2020,x,oil\n`))).duplicates, 1);
  const flags = '--column date=Booked --date-order dmy --time-zone Asia/Tokyo --column to=payee --tag order=id --key-prefix b: --force';
  await json(`import --transfers ${flags}`, await file('id,from,payee,amount,Booked\na,alice,shop,3.00,01/02/2020\n'));
  const found = await accounts.transaction('b:a');
  assert.deepEqual([found?.effectiveAt, found?.tags, await balance('alice')], [Date.parse('2020-01-31T15:00Z'), { order: 'a' }, -200n]);
});
