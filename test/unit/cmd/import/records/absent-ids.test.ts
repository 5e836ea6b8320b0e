// Ids that are the text of an absent value, in the importer and in the commands that write.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { commandInProcess, temporaryDirectory } from '../../../../support/processes.ts';

async function setUp(t: TestContext) {
  const testing = await memoryLedger();
  t.after(() => testing.close());
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'JPY', min: null })));
  const file = join(await temporaryDirectory(t), 'rows.csv');
  const run = (...args: string[]) => commandInProcess(args, { url: testing.url });
  const importIds = async (ids: readonly string[], ...flags: string[]) => {
    await writeFile(file, ['id,from,to,amount', ...ids.map((id) => `${id},bank,shop,1`), ''].join('\n'));
    return run('import', file, ...flags);
  };
  return { testing, run, importIds, paid: async () => (await accounts.get('shop'))?.balance };
}

test('a rerun of an import with doubtful ids gets duplicates', async (t) => {
  const { testing, importIds, paid } = await setUp(t);
  for (const _ of [1, 2]) {
    assert.equal((await importIds(['customer-null', 'NaN'], '--transfers')).code, 0);
    assert.equal((await importIds(['record-null'], '--type', 'row', '--key-field', 'id')).code, 0);
    assert.deepEqual([await paid(), await testing.ledger.committedOffset()], [2n, 4]);
  }
});

test('a new row with the id `undefined`, or with a repeated doubtful id, is a bad line', async (t) => {
  const { importIds, paid } = await setUp(t);
  const cases = [
    [['a', 'undefined'], ['--transfers'], /line 3: the idempotency key 'undefined' was built from an absent value/],
    [['null', 'null'], ['--transfers'], /line 3: an earlier row also has the id 'null'/],
    [['undefined'], ['--type', 'row', '--key-field', 'id'], /line 2: the idempotency key 'undefined' was built/],
  ] as const;
  for (const [ids, flags, message] of cases) {
    const { code, err } = await importIds(ids, ...flags);
    assert.match(err, message);
    assert.notEqual(code, 0);
  }
  assert.equal(await paid(), 0n);
  assert.equal((await importIds(['a', 'undefined'], '--transfers', '--skip-bad')).code, 0);
  assert.equal(await paid(), 1n);
});

test('a row with the id `undefined` that has paid is a duplicate', async (t) => {
  const { testing, importIds, paid } = await setUp(t);
  await using earlier = await Ledgerline.connect(testing.url, { reconcile: true });
  await earlier.accounts().transfer({ key: 'undefined', from: 'bank', to: 'shop', amount: 1n });
  assert.equal((await importIds(['undefined', 'b'], '--transfers')).code, 0);
  assert.equal(await paid(), 2n);
});

test('a command reports a refused key with an unknown outcome, and a repeated doubtful key as paid', async (t) => {
  const { run, paid } = await setUp(t);
  const pay = (key: string) => run('transfer', '--key', key, '--from', 'bank', '--to', 'shop', '--amount', '1');
  const refused = await pay('fee:undefined');
  assert.match(refused.err, /may already have paid, so first run `ledgerline resolve KEY`/);
  assert.deepEqual([refused.code, (await pay('fee:null')).code], [7, 0]);
  assert.match((await pay('fee:null')).err, /KEY_REUSED.*this key has paid/s);
  assert.equal(await paid(), 1n);
});
