// The order of the `--key-field` flags is part of a key, so another order would commit every row again.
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
