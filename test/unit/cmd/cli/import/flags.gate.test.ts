// Each flag of `ledgerline import` reaches the importer. The importer's own tests cover its rules.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IMPORT } from '../../../../../cmd/cli/client/client-commands.ts';
import { SHARED } from '../../../../../cmd/cli/common/flags.ts';
import { transactionJson } from '../../../../../rpc/formats/transaction-json.ts';
import { openBank } from '../accounts/bank.ts';

const transfer = (id: string, note = ''): string => `id,from,to,units,note\n${id},bank,shop,1,${note}\n`;
const entry = (id: number, ...rows: string[]): string =>
  `txnidx,date,account,amount,commodity\n${rows.map((row) => `${id},2020-01-05,${row},EUR\n`).join('')}`;

/** The first flag is the one under test. `expected` matches the output, or the last transaction of partition 1. */
const CASES: readonly (readonly [flags: string, content: string, expected: RegExp, exit?: number])[] = [
  ['--transfers', transfer('a'), /"from":"bank","to":"shop","amount":"1"/],
  ['--postings', entry(1, 'bank,-2', 'shop,2'), /"from":"bank","to":"shop","amount":"200"/],
  ['--accounts', 'id,asset\nyen,JPY\n', /"type":"ledgerline.account.open"/],
  ['--column to=note --transfers', transfer('b', 'fees'), /"to":"fees"/],
  ['--tag order=note --transfers', transfer('c', '17'), /"order":"17"/],
  ['--force --transfers', 'id,from,to,units\nd,alice,shop,1\n', /1 committed/],
  ['--signed --transfers', 'id,from,to,units\ny,shop,bank,-3\n', /"from":"bank","to":"shop","amount":"3"/],
  ['--open-accounts --postings', entry(2, 'bank,-1', 'new,1'), /opening 1 accounts in EUR\/2/],
  ['--real --postings', entry(3, 'bank,-1', 'shop,1', '(fees),1'), /1 committed/],
  ['--key-prefix old: --transfers', transfer('e'), /"old:e"/],
  ['--time-zone +01:00 --transfers --column date=note', transfer('f', '2020-01-05'), effective('2020-01-04T23:00Z')],
  ['--date-order dmy --transfers --column date=note', transfer('g', '01/02/2020'), effective('2020-02-01')],
  ['--decimal-separator comma --transfers', 'id;from;to;amount\nh;bank;shop;1.000\n', /"amount":"100000"/],
  ['--dry-run --transfers', transfer('i'), /checked 1 rows, sent nothing/],
  ['--equal-rows count', 'id\nj\nj\n', /2 committed/],
  ['--format ndjson', 'id\nk\n', /read as NDJSON/, 1],
  ['--encoding macintosh', 'id\nl\n', /read as .*macintosh/],
  ['--delimiter semicolon', 'id\nm,1\n', /"m,1"/],
  ['--header-line 2', 'id\nid\nn\n', /header in line 2/],
  ['--records second', '{"first":[{"id":"o1"}],"second":[{"id":"o2"}]}', /"o2"/],
  ['--summary-rows skip', 'id,amount\np,1.00\nTotal,1.00\n', /1 summary rows skipped/],
  ['--deltas-field changes', '{"id":"q"}', /no field 'changes' to take the deltas from/, 1],
  ['--type rent.v1 --transfers', transfer('r'), /"type":"rent.v1"/],
  ['--header 7', 'id\ns\n', /"header":7/],
  ['--window 0', 'id\nt\n', /--window '0' is not a whole number from 1/, 2],
  ['--skip-bad', '{"id":"u"}\n{}\n', /1 bad lines skipped/],
  ['--key-field name', 'name\nv\n', /1 committed/],
  ['--lock-field owner', '{"id":"w"}', /no field 'owner' to take a lock from/, 1],
  ['--partition 2 --transfers', transfer('x'), /partition 2 has neither account/, 1],
];

function effective(time: string): RegExp {
  return new RegExp(`"effectiveAt":${Date.parse(time)}`);
}

test('each flag changes what the import does', async (context) => {
  const own = Object.keys(IMPORT.flags).filter((name) => name !== 'file' && !(name in SHARED));
  assert.deepEqual(CASES.map(([flags]) => flags.slice(2).replace(/ .*/, '')).sort(), own.sort());
  const { testing, run, file, offset } = await openBank(context);
  for (const [flags, content, expected, exit = 0] of CASES) {
    const { code, out, err } = await run(`import ${flags}`, await file(content, 'export'));
    const last = (await testing.ledger.get(await offset(), { partition: 1 })) ?? assert.fail('the log is empty');
    const text = `${err}${out}${transactionJson(last)}`;
    assert.equal(code, exit, `${flags}: ${text}`);
    assert.match(text, expected, `${flags}: ${text}`);
  }
});

test('every command with --time-zone refuses an ambiguous abbreviation', async (context) => {
  const { run, out, file, offset } = await openBank(context);
  const before = await offset();
  for (const [kind, zone] of Object.entries({ postings: 'BST', transfers: 'ist', accounts: 'CST' })) {
    const { code, err } = await run(`import --${kind} --time-zone ${zone}`, await file(''));
    assert.match(err, /can mean several zones/);
    assert.deepEqual([code, await offset()], [2, before]);
  }
  assert.match((await run('accounts export --time-zone AST')).err, /can mean several zones/);
  for (const zone of ['utc', 'CET', 'JST', 'Singapore']) await out(`accounts export --time-zone ${zone}`);
});
