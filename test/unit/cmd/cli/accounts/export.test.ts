// `accounts export` against an in-memory node, and its way back through `import --postings`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Accounts } from '@ledgerline/client';
import { parse } from 'csv-parse/sync';
import fc from 'fast-check';
import { originalText, reversibleCell, textCell } from '../../../../../rpc/formats/statement-csv.ts';
import { runsOf } from '../../../../support/property-runs.ts';
import { openBank } from './bank.ts';

async function history(accounts: Accounts) {
  const found = [];
  for await (const { key, legs, effectiveAt, tags, assets } of accounts.transactions())
    if (legs.length > 0) found.push({ key, legs, effectiveAt, tags, assets });
  return found;
}

test('a cell that starts like a word is still quoted and guarded where it needs it', () => {
  const cells = ['a b', 'a ', 'a\u00a0', 'a,b', 'a,', 'a"', 'a;=1', 'a\t', 'a\n@b', 'a=b', ''].map(textCell);
  assert.deepEqual(cells, ['a b', '"a "', '"a\u00a0"', '"a,b"', '"a,"', '"a"""', `"a;'=1"`, '"a\t"', `"a\n'@b"`, 'a=b', '']);
});

test('a search reports the reversals of each transaction of a long page', async (context) => {
  const { accounts } = await openBank(context);
  const keys = Array.from({ length: 100 }, (_, at) => `p${at}`);
  await accounts.transferMany(keys.map((key) => ({ key, from: 'bank', to: 'shop', amount: 5n })));
  const reversed = keys.filter((_, at) => at % 3 === 0);
  for (const of of reversed) await accounts.reverse({ key: `back-${of}`, of });
  const found = [];
  for await (const { key, reversedBy } of accounts.transactions()) if (reversedBy !== undefined) found.push(key);
  assert.deepEqual(found, reversed);
});

test('--since and --until select by value date, and --tag by tag', async (context) => {
  const { accounts, out, run } = await openBank(context);
  const dates = { feb: '2020-02-01T00:00Z', late: '2020-01-31T23:59:59.999Z', first: '2020-01-01T00:00Z', dec: '2019-12-31T23:00Z' };
  for (const [key, date] of Object.entries(dates))
    await accounts.transfer({ key, from: 'bank', to: 'alice', amount: 5n, effectiveAt: new Date(date), tags: { order: key } });
  await accounts.hold({ key: 'held', from: 'alice', to: 'shop', amount: 1n });
  await assert.rejects(accounts.transfer({ key: 'declined', from: 'shop', to: 'alice', amount: 1n }));
  const ids = async (flags: string) => {
    const rows: Record<string, string>[] = parse(await out(`accounts export ${flags}`), { bom: true, columns: true });
    return rows.filter(({ account }) => account === 'alice').map(({ id }) => id);
  };
  assert.deepEqual(await ids('-o csv'), Object.keys(dates));
  assert.deepEqual(await ids('--since 2020-01-01 --until 2020-02-01'), ['late', 'first']);
  assert.deepEqual(await ids('--since 2020-01-01 --until 2020-02-01 --time-zone Europe/Berlin'), ['first', 'dec']);
  assert.deepEqual(await ids('--tag order=none'), []);
  assert.equal(
    await out('accounts export --tag order=dec --time-zone Europe/Berlin -o hledger --signs credit-positive'),
    'decimal-mark .\n\n2020-01-01 (dec) ledgerline.account.transfer\n    ; order:dec\n    bank  -0.05 EUR\n    alice  0.05 EUR\n',
  );
  for (const flags of ['-o xlsx', '--since 01/02/2020', '--since 2020-02-01 --until 2020-01-01', '--tag order'])
    assert.equal((await run(`accounts export ${flags}`)).code, 2, flags);
});

test('a journal needs its signs, and the error shows both for an account', async (context) => {
  const { accounts, out, run } = await openBank(context);
  await accounts.transfer({ key: 'deposit', from: 'bank', to: 'shop', amount: 5n });
  const { code, out: printed, err } = await run('accounts export -o hledger');
  assert.deepEqual([code, printed], [2, '']);
  assert.match(err, /--signs debit-positive .*'bank' as 0\.05\. .*--signs credit-positive .* -0\.05/);
  assert.match(await out('accounts export -o hledger --signs debit-positive'), /bank {2}0\.05 EUR\n {4}shop {2}-0\.05 EUR\n$/);
  assert.equal((await run('accounts export --signs debit-positive')).code, 2);
});

test('CSV and NDJSON are read back with the same keys, legs, dates and tags, and no cell is a formula', async (context) => {
  const { accounts, out } = await openBank(context);
  const ids = ['=1+1', "'=1+1", ' a;@b ', 'two\nlines, "quoted"'];
  await accounts.open([
    ...ids.map((id) => ({ id, asset: '-X/3', min: null })),
    ...['p', 'q'].map((id) => ({ id, asset: 'EUR/100', min: null })),
  ]);
  const legs = [...ids.slice(1).map((to, at) => ({ from: ids[at] ?? '', to, amount: 1000n })), { from: 'p', to: 'q', amount: 2n ** 100n }];
  await accounts.transfer({ key: '-1', legs, effectiveAt: new Date(-1), tags: { '@a': ';=2', b: ' "x", ' } });
  await accounts.transfer({ key: 'now', from: 'bank', to: 'alice', amount: 1n });
  for (const format of ['csv', 'ndjson']) {
    const copy = await openBank(context);
    const exported = await out(`accounts export -o ${format}`);
    await copy.out('import --postings --open-accounts', await copy.file(exported, `export.${format}`));
    assert.deepEqual(await history(copy.accounts), await history(accounts), format);
  }
  const cells: string[] = parse(await out('accounts export'), { bom: true }).flat();
  assert.deepEqual(
    cells.filter((cell) => /(?:^|;)\s*[=+@-]/.test(cell) && !/^-[\d.]+$/.test(cell)),
    [],
  );
});

test('a cell that is escaped against formulas can be restored, and needs no further escape', () => {
  const texts = fc.string({ unit: fc.constantFrom(...`'=-;\t\r\n "aé€`) });
  const content = (cell: string): string => (cell.startsWith('"') ? cell.slice(1, -1).replaceAll('""', '"') : cell);
  const isRestored = (text: string): boolean => {
    const cell = reversibleCell(text);
    return originalText(content(cell)) === text && textCell(content(cell)) === cell;
  };
  fc.assert(fc.property(texts, isRestored), { seed: 1, numRuns: runsOf(5000) });
});
