// Runs the manual's commands for the HTTP API, the month-end, conditions, imports and reconciliation, and those in the
// runbook's prose.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { liftDrill } from '../../support/drill.ts';
import { startFixtureNode } from '../../support/fixture-node.ts';
import { startGateway } from '../../support/gateway.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { blockIn, Page, readPage } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { ready, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { openBank } from '../../unit/cmd/cli/accounts/bank.ts';

const IMPORTING = 'docs/importing.md';

async function directoryWith(context: TestContext, files: Readonly<Record<string, string>>): Promise<string> {
  const directory = await temporaryDirectory(context);
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  return directory;
}

test('http-api.md: each write takes effect once, and payments are found by key and by tags', { skip: needs('curl') }, async (context) => {
  const { testing, accounts, balance } = await openBank(context);
  const deposit = { from: 'bank', to: 'alice', amount: 2500n };
  for (const customer of ['41', '42']) await accounts.transfer({ key: `deposit-${customer}`, ...deposit, tags: { order: '17', customer } });
  await accounts.hold({ key: 'auth-7', from: 'alice', to: 'shop', amount: 2000n });
  const { http } = await startGateway(context, testing.url, { args: ['--timeout', '60s'] });
  const shell = await OperatorShell.open(context, { url: testing.url });
  const curl = async (command: string) => JSON.parse((await shell.run(command, { values: { 'http://127.0.0.1:7400': http } })).out);

  const page = new Page('docs/http-api.md');
  const [, path, header, body] = /^POST (\S+)\n(.*?)\n\n(.*)/s.exec(blockIn('docs/http-api.md', 'http')) ?? assert.fail();
  const clearing = `curl http://127.0.0.1:7400${path} -H 'Content-Type: application/json' -H '${header}' -d '${body}'`;
  for (const write of [page.next('curl'), clearing]) {
    await curl(write);
    const retry = await curl(write);
    assert.equal(retry.duplicate, true, JSON.stringify(retry));
  }
  assert.deepEqual(await Promise.all(['alice', 'shop', 'fees'].map(balance)), [2300n, 2655n, 45n]);
  const { status, legs } = await curl(page.next('curl'));
  assert.deepEqual({ status, legs }, { status: 'committed', legs: [{ from: 'alice', to: 'shop', amount: '1200' }] });
  const { items } = await curl(page.next('curl'));
  assert.deepEqual([items.length, items[0].key], [1, 'deposit-42']);
  page.end();
});

test('commands.md: the month-end commands report February in Berlin, and close nothing', async (context) => {
  const { testing, accounts } = await openBank(context);
  for (const [key, amount] of Object.entries({ '2025-01-31T22:30Z': 100n, '2025-01-31T23:30Z': 200n, '2025-02-28T23:30Z': 400n }))
    await accounts.transfer({ key, from: 'bank', to: 'shop', amount, effectiveAt: new Date(key) });
  const shell = await OperatorShell.inProcess(context, { url: testing.url });
  const page = new Page('docs/commands.md#month-end');
  assert.match((await shell.run(page.next('ledgerline accounts movements'))).out, /^shop,EUR\/2,1\.00,0\.00,2\.00,3\.00$/m);
  await shell.run(page.next('ledgerline accounts close-period'));
  assert.equal((await accounts.totals()).closedBefore, undefined);
  assert.match((await shell.run(page.next('ledgerline accounts tree'))).out, /^shop,.*,3\.00\b/m);
  assert.deepEqual((await shell.run(page.next('ledgerline accounts statement'))).out.match(/\S+:30Z/g), ['2025-01-31T23:30Z']);
  page.end();
});

test('commands.md: the conditional commands pay a bonus and close an empty wallet', async (context) => {
  const { testing, accounts, balance } = await openBank(context);
  await (await OperatorShell.inProcess(context, { url: testing.url })).run(blockIn('docs/commands.md#conditions', 'sh'));
  assert.deepEqual([await balance('alice'), (await accounts.get('wallets:7'))?.status], [500n, 'closed']);
});

test('importing.md: the commands import records, transfers and books, and export two months', {
  skip: needs('hledger'),
}, async (context) => {
  const { testing, balance, out } = await openBank(context);
  const postings = blockIn(`${IMPORTING}#postings`, 'csv');
  const cwd = await directoryWith(context, {
    'journal.ndjson': '{"id":"entry-1","postings":[{"account":"a"},{"account":"b"}]}\n',
    'paypal.csv': 'Transaction ID,Gross\nTX1,1.00\n',
    'statement.csv': `Date,Amount,Text\n${'2026-01-30,-3.00,Coffee\n'.repeat(2)}`,
    'transfers.csv': blockIn(`${IMPORTING}#transfers`, 'csv'),
    'accounts.csv': blockIn(`${IMPORTING}#accounts`, 'csv'),
    'postings.csv': postings,
    'entries.csv': postings.replace('id,', 'transaction_id,order_id,').replaceAll('invoice-1,', 'invoice-2,17,'),
  });
  const shell = await OperatorShell.open(context, { url: testing.url, cwd });
  const page = new Page(IMPORTING);
  for (const count of [1, 1, 2]) assert.match((await shell.run(page.next('ledgerline import'))).out, new RegExp(`\\b${count} committed`));
  for (const command of ['import --accounts', 'import --postings', 'accounts export']) await shell.run(page.next(`ledgerline ${command}`));
  await shell.run(page.next('ledgerline accounts export'));
  for (const report of [/Balance Sheet/, /Income Statement/]) assert.match((await shell.run(page.next('hledger'))).out, report);
  page.end();
  assert.match(await readFile(join(cwd, 'february.journal'), 'utf8'), /shop +-11\.50 EUR/);
  assert.match(await readFile(join(cwd, 'january.csv'), 'utf8'), /^invoice-2,2026-01-30.*,shop,11\.50,.*order/m);
  await out('import --transfers', join(cwd, 'transfers.csv'));
  // Both sample files have the id `invoice-1`.
  await out('import --postings --key-prefix books:', join(cwd, 'postings.csv'));
  assert.deepEqual(await Promise.all(['alice', 'users:alice', 'shop', 'fees'].map(balance)), [3800n, -2400n, 3500n, 100n]);
});

test('file-formats.md: an hledger journal is imported without its virtual postings', { skip: needs('hledger') }, async (context) => {
  const { testing, balance } = await openBank(context);
  const cwd = await directoryWith(context, { 'books.journal': '2020-01-30 rent\n  rent  5.00 EUR\n  cash\n  (budget)  -5.00 EUR\n' });
  const shell = await OperatorShell.open(context, { url: testing.url, cwd, env: { LEDGER_FILE: join(cwd, 'books.journal') } });
  await shell.run(blockIn('docs/reference/file-formats.md#from-hledger', 'sh'));
  assert.deepEqual(await Promise.all(['rent', 'cash', 'budget'].map(balance)), [500n, -500n, undefined]);
});

test('runbook.md: the commands within the procedures show what the operator is told to look for', async (context) => {
  const online = {
    'snapshot now': /^ ?n\d +\d+ +\d+ /m,
    'snapshot now --partition N': /^ ?n\d +\d+ +\d+ /m,
    'snapshot verify --partition N': /n3 +\d+ +sound/,
    'snapshot list': /DIGEST/,
    'members list': /n3 +voter/,
    'can-stop NODE': /n1 can/,
  };
  const offline = { 'log verify DIR': /\bsound\n$/, 'log dump DIR --payload': /^(?=.*invoice-7)(?=.*alice)(?=.*shop).*\b1200\b/m };
  const named = [
    'docs/operating/runbook.md',
    'docs/operating/troubleshooting.md',
    'docs/operating/restore.md#a-log-that-stops-its-followers',
  ]
    .map(readPage)
    .join('')
    .replace(/\s+/g, ' ')
    .match(/(?<=\W`ledgerline )[\w-]+ [^`]+/g);
  assert.deepEqual(new Set(named), new Set(Object.keys({ ...online, ...offline })), 'this test runs every inline command');

  const cluster = await startCluster(context);
  const shell = await OperatorShell.inProcess(context, { url: cluster.url });
  const check = async (outputs: Readonly<Record<string, RegExp>>): Promise<void> => {
    for (const [command, output] of Object.entries(outputs)) {
      const words = command.replace('NODE', 'n1').replace(/ N$/, ' 1').replace('DIR', cluster.dataDirectory('n1'));
      assert.match((await shell.repeat(`ledgerline ${words}`)).out, output);
    }
  };
  await shell.repeat('ledgerline accounts open alice shop --asset EUR/2 --min none');
  await shell.repeat('ledgerline transfer --key invoice-7 --from alice --to shop --amount 12.00');
  await ready(cluster, { everyNode: true });
  await shell.repeat('ledgerline tail --node n1 | grep invoice-7');
  await check(online);
  await cluster.kill('n1', 'SIGTERM');
  await check(offline);
});

test('reconcile.md: the key of a lost decline pays in the restored cluster, unless it is voided first', async (context) => {
  const section = readPage('docs/operating/reconcile.md#without-a-pause');
  const commandOf = (name: string) => new RegExp(`\`(ledgerline ${name} [^\`]+)`).exec(section)?.[1] ?? assert.fail(name);
  const pay = (ledger: Ledgerline, key: string) => ledger.accounts().transfer({ key, from: 'alice', to: 'shop', amount: 1200n });
  const cluster = await startCluster(context, { nodes: 1 });
  const shell = await OperatorShell.inProcess(context, { url: cluster.url });
  const backup = join(await temporaryDirectory(context), 'backup');
  await using old = await Ledgerline.connect(cluster.url);
  await old.accounts().open({ id: 'bank', asset: 'EUR/2', min: null });
  await old.accounts().open(['alice', 'shop'].map((id) => ({ id, asset: 'EUR/2' })));
  await shell.repeat(`ledgerline backup save ${backup}`);
  for (const key of ['invoice-7', 'invoice-8']) await assert.rejects(pay(old, key), { code: 'DECLINED' });
  await cluster.kill('n1', 'SIGTERM');
  const dump = await shell.repeat(commandOf('log dump').replace('DIR', cluster.dataDirectory('n1')));
  assert.match(dump.out, /^(?=.*invoice-7).*declined/im);

  const restored = await startFixtureNode(context, async (node) => {
    await shell.repeat(`ledgerline restore ${backup} --drill --config ${node.configFile('n1')}`);
    await liftDrill(node.dataDirectory('n1'));
  });
  await restored.ledger.accounts().transfer({ key: 'deposit-1', from: 'bank', to: 'alice', amount: 5000n });
  await shell.repeat(`${commandOf('resolve').replace('KEY', 'invoice-7').replace(/N$/, '1')} --url ${restored.cluster.url}`);
  await assert.rejects(pay(restored.ledger, 'invoice-7'), { code: 'VOID' });
  assert.equal((await pay(restored.ledger, 'invoice-8')).duplicate, false);
});
