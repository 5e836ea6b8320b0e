// Runs the mirror's documented queries in psql, and compares the balances of imported journals with those of hledger.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { parse } from 'csv-parse/sync';
import { Random } from '../../../cmd/shared/random.ts';
import { MirrorDatabase, openAccounts } from '../../support/mirror.ts';
import { readPage } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { JOURNAL, JOURNAL_BALANCES, needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, temporaryDirectory } from '../../support/processes.ts';

const DAY_MS = 86_400_000;
const cleanups = new Cleanups();
let postgres: TestPostgres;

/** Sorted lines of `ACCOUNT COMMODITY BALANCE`, without trailing zeros. */
function balanceLines(rows: readonly (readonly string[])[]): string[] {
  const trimmed = (balance: string): string => (balance.includes('.') ? balance.replace(/\.?0*$/, '') : balance);
  return rows.map(([account, commodity, balance = '']) => `${account} ${commodity} ${trimmed(balance)}`).sort();
}

/** Imports postings in CSV, mirrors them, and returns the balances that psql prints, except for those of zero. */
async function importedBalances(context: TestContext, csv: string): Promise<string[]> {
  await using testing = await memoryLedger();
  const file = join(await temporaryDirectory(context), 'books.csv');
  await writeFile(file, csv);
  const imported = await commandInProcess(['import', '--postings', file, '--open-accounts', '--key-prefix', 'books:'], {
    url: testing.url,
  });
  assert.equal(imported.code, 0, imported.out + imported.err);
  const db = await MirrorDatabase.create(postgres);
  await db.succeeds(testing, 'run --once');
  const query = `SELECT account, commodity, sum(amount)
    FROM ledger.postings, split_part(asset, '/', 1) AS commodity GROUP BY account, commodity HAVING sum(amount) <> 0`;
  return balanceLines(parse(await db.psql(['--csv', '--command', query])));
}

describe('reports from a mirror', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  test('the status of a row is that of `accounts.transaction`, also for a refused `transact`', async () => {
    await using testing = await memoryLedger();
    const { ledger } = testing;
    const leg = { from: 'a', to: 'b', amount: 1n };
    await openAccounts(ledger);
    await ledger.transact({ type: 'order', key: 'refused' }, (decision) => decision.refuse('no'));
    await ledger.transact({ type: 'order', key: 'empty' }, () => 'nothing');
    await ledger.transact({ type: 'order', key: 'paid' }, (decision) => void decision.transfer(leg));
    await ledger.accounts().transfer({ type: 'transact.answer', key: 'disguised', ...leg });
    const db = await MirrorDatabase.create(postgres);
    await db.succeeds(testing, 'run --once');
    const expected = { refused: 'void', empty: 'void', paid: 'committed', disguised: 'committed' };
    const rows = await db.rows('SELECT key, status FROM ledger.transactions WHERE log_offset > 1');
    assert.deepEqual(Object.fromEntries(rows), expected);
    for (const [key, status] of Object.entries(expected)) assert.equal((await ledger.accounts().transaction(key))?.status, status);
    await db.succeeds(testing, 'verify --full');
  });

  test('the queries of the page give the expected results', async (context) => {
    const start = Date.UTC(2026, 1, 2);
    await using testing = await memoryLedger({ startTime: start });
    const accounts = testing.ledger.accounts();
    await accounts.open(['bank', 'alice', 'income:fees', 'expenses:rent'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    // Berlin is an hour ahead of UTC.
    for (const [key, from, to, amount, time] of [
      ['deposit-1', 'bank', 'alice', 5000n, '2025-12-31T22:59:59.999Z'],
      ['december', 'alice', 'income:fees', 7n, '2025-12-31T22:59:59.999Z'],
      ['first', 'alice', 'income:fees', 100n, '2025-12-31T23:00Z'],
      ['rent', 'expenses:rent', 'bank', 2000n, '2026-01-01T12:00Z'],
      ['last', 'alice', 'income:fees', 25n, '2026-01-31T22:59:59.999Z'],
      ['february', 'alice', 'income:fees', 9n, '2026-01-31T23:00Z'],
      ['deposit-2', 'bank', 'alice', 300n, '2026-02-01T12:00Z'],
    ] as const)
      await accounts.transfer({ key, from, to, amount, effectiveAt: new Date(time) });
    const hold = { from: 'alice', to: 'income:fees', amount: 40n };
    for (const id of ['old', 'released']) await accounts.hold({ key: `place-${id}`, id, ...hold });
    await testing.clock.advance(Date.now() - 6 * DAY_MS - start);
    await accounts.adjust({ key: 'adjust', hold: 'old', by: 2n });
    await accounts.release({ key: 'release', hold: 'released' });
    await accounts.hold({ key: 'recent', ...hold });
    const db = await MirrorDatabase.create(postgres);
    await db.succeeds(testing, 'run --once');

    const directory = await temporaryDirectory(context);
    await writeFile(join(directory, 'bank.csv'), 'reference,amount\ndeposit-1,50.00\nrent,-20.50\ninterest,0.10\n');
    const outputs: string[][] = [];
    const sections = readPage('docs/mirror.md#queries') + readPage('docs/reference/mirror.md#queries');
    for (const [, query = ''] of sections.matchAll(/^```sql\n([\s\S]*?)^```$/gm)) {
      await writeFile(join(directory, 'query.sql'), query);
      outputs.push((await db.psql(['--file', 'query.sql'], directory)).trimEnd().split('\n'));
    }
    assert.deepEqual(outputs, [
      ['expenses:rent|EUR/2|-20.00', 'income:fees|EUR/2|1.25'],
      ['2025-12-31|EUR/2|2|50.07', '2026-01-01|EUR/2|2|21.00', '2026-01-31|EUR/2|1|0.25', '2026-02-01|EUR/2|2|3.09'],
      ['old|alice|income:fees|42|2026-02-02 00:00:00+00'],
      ['0|100'],
      ['deposit-2||3.00', 'interest|0.10|', 'rent|-20.50|-20.00'],
    ]);
  });

  test('a generated journal has the balances that hledger computes', { skip: needs('hledger') }, async (context) => {
    const random = new Random(1);
    const names = ['assets:bank', 'assets:cash', 'income:sales', 'expenses:café', 'expenses:rent', 'liabilities:card'];
    const entries = Array.from({ length: 300 }, (_, at) => {
      const [commodity, decimals] = random.pick([['EUR', 2] as const, ['JPY', 0] as const, ['BTC', 8] as const]);
      const [last, ...others] = random.shuffle(names).slice(0, random.integer(2, 5));
      const amount = () => (random.integer(-1e9, 1e9) / 10 ** decimals).toFixed(decimals);
      const date = new Date(Date.UTC(2024, 0, 1) + at * DAY_MS).toISOString().slice(0, 10);
      return `${date} entry ${at}\n${others.map((name) => `  ${name}  ${amount()} ${commodity}\n`).join('')}  ${last}\n`;
    });
    const hledger = (...args: string[]): string =>
      execFileSync('hledger', ['-f', '-', ...args, '-O', 'csv'], {
        input: entries.join('\n'),
        encoding: 'utf8',
        env: { ...process.env, LC_ALL: 'C.UTF-8' },
      });
    const balances = parse(hledger('balance', '--flat', '--no-total', '--layout=bare'), { from: 2 });
    // Every account has several commodities, so the import opens a subaccount for each.
    const expected = balanceLines(
      balances.map(([account, commodity = '', balance = '']) => [`${account}:${commodity}`, commodity, balance]),
    );
    assert.equal(expected.length, 18);
    assert.deepEqual(await importedBalances(context, hledger('print')), expected);
  });

  test('a real journal has the balances that hledger computed', { skip: needs('the sample journal') }, async (context) => {
    type Entry = { id: string; date: string; postings: { account: string; commodity: string; quantity: string }[] };
    const entries = (await readFile(JOURNAL, 'utf8')).trim().split('\n');
    // An entry that trades commodities balances only at its prices, so each posting gets a conversion of its own.
    const rows = entries.flatMap((line) => {
      const { id, date, postings } = JSON.parse(line) as Entry;
      return postings.flatMap(({ account, commodity, quantity }) => [
        [id, date, account, quantity, commodity],
        [id, date, 'conversion', `-${quantity}`.replace('--', ''), commodity],
      ]);
    });
    const balances = await importedBalances(context, ['id,date,account,amount,commodity', ...rows].join('\n'));
    const expected = balanceLines(parse(await readFile(JOURNAL_BALANCES), { from: 2 }));
    assert.ok(expected.length > 0);
    assert.deepEqual(
      balances.filter((line) => !line.startsWith('conversion')),
      expected,
    );
  });
});
