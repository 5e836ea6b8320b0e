// The `--key-field` flags and their order determine a key, so other flags would commit every row again.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from '../accounts/bank.ts';

const by = (names: string): string => names.replace(/\w+/g, '--key-field $&');
const HEADER = 'date,from,to,amount,description\n';
const TEA = '2020-01-05,bank,shop,3.00,tea\n';
const RENT = '2020-01-06,bank,shop,9.00,rent\n';
const POSTINGS = 'date,account,amount,description\n2020-01-05,bank,-3.00,tea\n2020-01-05,shop,3.00,tea\n';

for (const kind of ['--transfers --column date=date', '--no-transfers'])
  test(`import ${kind} refuses key fields in another order, and names the earlier one`, async (context) => {
    const { run, json, file, testing } = await openBank(context);
    const [command, first] = [`import ${kind} --equal-rows count`, by('date amount description')];
    await json(`${command} ${first}`, await file(HEADER + TEA + TEA));
    const before = await testing.ledger.committedOffset();
    const overlapping = await file(HEADER + RENT + TEA + TEA);
    for (const flags of [by('amount date description'), `${by('description amount date')} --skip-bad`]) {
      const { code, err } = await run(`${command} ${flags}`, overlapping);
      assert.deepEqual([code, await testing.ledger.committedOffset()], [5, before], err);
      assert.match(err, new RegExp(`line 3: .*another order.*${first}`, 's'));
    }
    const { committed, duplicates } = await json(`${command} ${first}`, overlapping);
    assert.deepEqual([committed, duplicates], [1, 2]);
  });

test('postings are refused in another order too, also in a dry run', async (context) => {
  const { run, json, file, balance } = await openBank(context);
  const path = await file(POSTINGS);
  await json(`import --postings ${by('date description')}`, path);
  for (const flag of ['', ' --dry-run']) assert.equal((await run(`import --postings ${by('description date')}${flag}`, path)).code, 5);
  assert.equal(await balance('shop'), 300n);
});

test('a file with more rows and orders than the lookups cover is checked at its last row', async (context) => {
  const { run, json, file } = await openBank(context);
  const rows = Array.from({ length: 100 }, (_, at) => `a${at},t,u,v,w,x,y\n`);
  await json(`import ${by('a b c d e f g')}`, await file(`a,b,c,d,e,f,g\n${rows.at(-1)}`));
  const { code, err } = await run(`import ${by('g a b c d e f')}`, await file(`a,b,c,d,e,f,g\n${rows.join('')}`));
  assert.equal(code, 5, err);
  assert.match(err, /line 101: /);
});

test('a row whose values are those of another row in another order is imported', async (context) => {
  for (const kind of ['--transfers --column date=date', '--no-transfers']) {
    const { json, file } = await openBank(context);
    for (const row of [TEA, TEA.replace('bank,shop', 'shop,bank')])
      assert.equal((await json(`import ${kind} ${by('date from to amount')}`, await file(HEADER + row))).committed, 1);
  }
});

test('equal payments that are numbered by batch and line are refused only if the whole file was imported', async (context) => {
  const { run, json, file, balance } = await openBank(context);
  const batch = (number: number) =>
    file(`batch,line,from,to,units\n${[1, 2, 3].map((line) => `${number},${line},bank,shop,1\n`).join('')}`);
  await json(`import --transfers ${by('batch line')}`, await batch(1));
  assert.equal((await run(`import --transfers ${by('line batch')}`, await batch(1))).code, 5);
  await json(`import --transfers ${by('batch line')}`, await batch(2));
  assert.equal(await balance('shop'), 6n);
});

test('different payments that are numbered by batch and line are refused in a file that also has new ones', async (context) => {
  for (const kind of ['--transfers', '--no-transfers']) {
    const { run, json, file } = await openBank(context);
    const rows = (batch: number) => [1, 2, 3].map((line) => `${batch},${line},bank,shop,${batch}${line}\n`).join('');
    const batches = (...numbers: number[]) => file(`batch,line,from,to,units\n${numbers.map(rows).join('')}`);
    await json(`import ${kind} ${by('batch line')}`, await batches(7));
    const { code, err } = await run(`import ${kind} ${by('line batch')}`, await batches(7, 8));
    assert.equal(code, 5, err);
    // Line 1 of the batches 2 and 3 has the values of a line of batch 1.
    for (const added of [[1], [2, 3]])
      assert.equal((await json(`import ${kind} ${by('batch line')}`, await batches(7, ...added))).committed, 3 * added.length);
  }
});

const KINDS = ['--transfers --column date=date', '--no-transfers'];
const WITH_IDS = `id,${HEADER}t-1,${TEA}`;

for (const kind of KINDS)
  for (const [first, others] of [
    ['date amount description', ['date amount', 'date to amount description', 'date amount to', 'description', 'id']],
    ['description date', ['description', 'amount description date']],
    ['description', ['description date']],
    ['id', ['date amount description', 'id date', 'description']],
  ] as const)
    test(`import ${kind} by ${first} is not repeated with other key fields`, async (context) => {
      const { run, json, file, offset } = await openBank(context);
      await json(`import ${kind} ${by(first)}`, await file(WITH_IDS));
      const [before, overlapping] = [await offset(), await file(`${WITH_IDS}t-2,${RENT}`)];
      for (const other of others) {
        const { code, err } = await run(`import ${kind} ${by(other)}`, overlapping);
        assert.deepEqual([code, await offset()], [5, before], `${other}: ${err}`);
        assert.match(err, new RegExp(`line 2: .*other key fields.*pass ${by(first)}(?! --)`, 's'));
      }
      assert.equal((await json(`import ${kind} ${by(first)}`, overlapping)).committed, 1);
    });

test('a bank statement with equal rows is not repeated without one of its key fields', async (context) => {
  const { run, json, file, balance } = await openBank(context);
  const path = await file('Date,Account,Payee,Amount,Text\n2020-01-04,bank,shop,-3.50,Café\n2020-01-04,bank,shop,-3.50,Café\n');
  const command = 'import --transfers --signed --column to=Account --column from=Payee --column date=Date --equal-rows count';
  await json(`${command} ${by('Date Amount Text')}`, path);
  assert.deepEqual([(await run(`${command} ${by('Date Amount')}`, path)).code, await balance('shop')], [5, 700n]);
});

test('another payment is imported although some of its columns are the key of an earlier one', async (context) => {
  for (const kind of ['--transfers --column date=date --column description=description', '--no-transfers']) {
    const { json, file } = await openBank(context);
    const load = async (fields: string, row: string) =>
      (await json(`import ${kind} ${by(fields)}`, await file(`id,${HEADER}${row}`))).committed;
    assert.deepEqual([await load('id', `1,${TEA}`), await load('date amount', `2,${RENT}`)], [1, 1]);
    assert.equal(await load('id date', `1,${TEA.replace('01-05', '02-05')}`), 1, 'another date');
    assert.equal(await load('id to', `1,${TEA.replace('shop', 'alice')}`), 1, 'another payee');
    assert.equal(await load('date amount description', `3,${RENT.replace('rent', 'garage')}`), 1, 'another description');
  }
});

test('an equal payment is imported if it only refers to an earlier one, or has a new key prefix', async (context) => {
  const { json, file, balance } = await openBank(context);
  const header = 'id,previous,from,to,units\n';
  for (const row of ['may,,bank,shop,1\n', 'june,may,bank,shop,1\n']) await json('import --transfers', await file(header + row));
  await json(`import --transfers ${by('from to units')}`, await file('from,to,units\nbank,shop,10\n'));
  await json('import --transfers --key-prefix b:', await file(`${header}july,,bank,shop,10\n`));
  assert.equal(await balance('shop'), 22n);
});

test('rows that were committed as plain records by mistake can be paid under other key fields', async (context) => {
  const { json, file, balance } = await openBank(context);
  await json('import --no-transfers', await file(WITH_IDS));
  await json(`import --no-transfers ${by('date amount')}`, await file(`id,${HEADER}t-2,${RENT}`));
  await json(`import --transfers --column date=date ${by('date amount description')}`, await file(`${WITH_IDS}t-2,${RENT}`));
  assert.equal(await balance('shop'), 1200n);
});

test('a wide file is checked at its last row, for one field more first', async (context) => {
  const { run, json, file } = await openBank(context);
  const names = Array.from({ length: 40 }, (_, at) => `c${at}`);
  const rows = Array.from({ length: 200 }, (_, at) => `${names.map((name) => `${name}-${at}`)}\n`);
  await json(`import ${by('c1 c39 c0')}`, await file(`${names}\n${rows.at(-1)}`));
  const { code, err } = await run(`import ${by('c1 c0')}`, await file(`${names}\n${rows.join('')}`));
  assert.equal(code, 5, err);
  assert.match(err, /line 201: /);
});

test('an equal payment is imported although its value date is the booking date of an earlier one', async (context) => {
  const { json, file, balance } = await openBank(context);
  for (const dates of ['2020-01-05,2020-01-04', '2020-01-06,2020-01-05'])
    await json(`import --transfers --column date= ${by('booked units')}`, await file(`booked,value,from,to,units\n${dates},bank,shop,1\n`));
  assert.equal(await balance('shop'), 2n);
});
