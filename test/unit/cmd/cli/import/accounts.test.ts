// `import --accounts` against an in-memory node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from '../accounts/bank.ts';

const HEADER = 'id,asset,min,max,metadata\n';

test('each row opens an account, and a rerun writes nothing', async (context) => {
  const { file, json, accounts, offset } = await openBank(context);
  const path = await file(`${HEADER}a,EUR/2,,,\nb,EUR/2,none,50.00,"{""owner"":""B""}"\nc,JPY,-100,0,\nc,JPY,-100,0,\n`);
  const first = await json('import --accounts', path);
  assert.deepEqual([first.committed, first.duplicates], [3, 1]);
  const found = await accounts.get(['a', 'b', 'c']);
  assert.deepEqual(
    found.map((account) => [account?.asset, account?.min, account?.max]),
    [
      ['EUR/2', 0n, null],
      ['EUR/2', null, 5000n],
      ['JPY', -100n, 0n],
    ],
  );
  assert.deepEqual(found[1]?.metadata, { owner: 'B' });
  const before = await offset();
  assert.equal((await json('import --accounts', path)).duplicates, 4);
  const sameInJson = await file('{"name":"b","asset":"EUR/2","min":null,"max":50.00,"metadata":{}}', 'a.ndjson');
  assert.deepEqual([(await json('import --accounts --column id=name', sameInJson)).duplicates, await offset()], [1, before]);
});

test('an account that exists with other settings is declined, and the others are opened', async (context) => {
  const { file, run, accounts } = await openBank(context);
  await accounts.update({ key: 'limit', id: 'shop', max: 100n });
  const many = Array.from({ length: 300 }, (_, at) => `new:${at},EUR/2,,,\n`).join('');
  const { code, out } = await run('import --accounts -o json', await file(`${HEADER}alice,USD/2,,,\nshop,EUR/2,,,\n${many}`));
  const { committed, duplicates, declined } = JSON.parse(out);
  assert.deepEqual([code, committed, duplicates], [8, 300, 1]);
  assert.deepEqual(declined, [{ line: 2, id: 'alice', reason: 'ACCOUNT_EXISTS', account: 'alice' }]);
  assert.equal((await accounts.get('shop'))?.max, 100n);
});

test('a bad last line stops the import before any account is opened', async (context) => {
  const { file, run, offset } = await openBank(context);
  const before = await offset();
  const { code, err } = await run('import --accounts', await file(`${HEADER}a,EUR/2,,,\nb,,,,\n`));
  assert.equal(code, 1, err);
  assert.match(err, /line 3: 'asset' is missing/);
  assert.equal((await run('import --accounts --dry-run', await file(`${HEADER}a,EUR/2,,,\n`))).code, 0);
  assert.equal(await offset(), before);
});

test('--tag tags the transaction that opens an account', async (context) => {
  const { file, out, accounts } = await openBank(context);
  await out('import --accounts --tag customer=owner', await file('id,asset,owner\na,EUR/2,7\nb,EUR/2,8\nc,EUR/2,7\n'));
  const opened: string[] = [];
  for await (const { changed } of accounts.transactions({ tags: { customer: '7' } })) opened.push(...changed.map(({ id }) => id));
  assert.deepEqual(opened, ['a', 'c']);
});

test('a dry run of accounts reports an account that exists with another asset', async (context) => {
  const { run, file } = await openBank(context);
  const path = await file('id,asset\nalice,EUR/2\nshop,USD/2\nnew,USD/2\n');
  const { code, out, err } = await run('import --accounts --dry-run -o json', path);
  assert.deepEqual([code, JSON.parse(out)], [1, { rows: 3, bad: 0, mismatched: 1 }]);
  assert.match(err, /line 3: the account 'shop' exists, and holds EUR\/2/);
});
