// A double-entry journal, posted as transfers through one clearing account per commodity, gives the balances that are
// computed from its postings elsewhere, to the last digit.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import type { AccountOpen } from '@ledgerline/client';
import { parse } from 'csv-parse/sync';
import { JOURNAL, JOURNAL_BALANCES, needs } from '../../../../support/prerequisites.ts';
import { openBank } from './bank.ts';

const CLEARING = 'clearing';

interface Posting {
  readonly account: string;
  readonly commodity: string;
  /** A signed decimal. */
  readonly quantity: string;
}

interface Entry {
  readonly id: string;
  readonly postings: readonly Posting[];
}

/**
 * Posts each entry as one transfer with a leg for each posting. An entry that trades commodities leaves its difference
 * in their clearing accounts. Returns the other balances that are not zero, as `accounts list` prints them.
 */
async function post(context: TestContext, journal: readonly Entry[]): Promise<Map<string, string>> {
  const { testing, out } = await openBank(context);
  const accounts = testing.ledger.accounts({ partition: 2 });
  const postings = journal.flatMap((entry) => entry.postings);
  const decimals = new Map<string, number>();
  for (const { commodity, quantity } of postings)
    decimals.set(commodity, Math.max(decimals.get(commodity) ?? 0, quantity.split('.')[1]?.length ?? 0));
  const opened = new Map<string, AccountOpen>();
  for (const { account, commodity } of postings) {
    const asset = `${commodity}/${decimals.get(commodity)}`;
    for (const id of [`${account}/${commodity}`, `${CLEARING}/${commodity}`]) opened.set(id, { id, asset, min: null });
  }
  await accounts.open([...opened.values()]);

  const legOf = ({ account, commodity, quantity }: Posting) => {
    const [whole, fraction = ''] = quantity.replace('-', '').split('.');
    const amount = BigInt(`${whole}${fraction.padEnd(decimals.get(commodity) ?? 0, '0')}`);
    const [own, clearing] = [`${account}/${commodity}`, `${CLEARING}/${commodity}`];
    return quantity.startsWith('-') ? { from: own, to: clearing, amount } : { from: clearing, to: own, amount };
  };
  const transfers = journal.map((entry) => ({ key: entry.id, legs: entry.postings.map(legOf) }));
  for (const isRepeat of [false, true]) {
    const results = await accounts.transferMany(transfers);
    assert.deepEqual(new Set(results.map((result) => (result.ok ? result.receipt.duplicate : result.error.message))), new Set([isRepeat]));
  }
  const { assets } = await accounts.totals();
  assert.deepEqual(
    Object.values(assets).map(({ balance }) => balance),
    Array(decimals.size).fill(0n),
  );

  const rows = (await out('accounts list --partition 2'))
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => line.split(/ {2,}/));
  const balances = rows.map(([id = '', , balance = '']) => [id, withoutTrailingZeros(balance)] as const);
  return new Map(balances.filter(([id, balance]) => balance !== '0' && !id.startsWith(`${CLEARING}/`)));
}

function withoutTrailingZeros(decimal: string): string {
  return decimal.includes('.') ? decimal.replace(/\.?0*$/, '') : decimal;
}

test('a generated journal gives the balances of its closed formulas', async (context) => {
  const entry = (id: string, ...lines: string[]): Entry => ({
    id,
    postings: lines
      .map((line) => line.split(' '))
      .map(([account = '', quantity = '', commodity = '']) => ({ account, commodity, quantity })),
  });
  const journal = Array.from({ length: 100 }, (_, at) => [
    entry(`salary-${at}`, `Income:Salary -${at + 1}.30 USD`, `Assets:Cash ${at + 1}.1 USD`, 'Expenses:Tax 0.20 USD'),
    entry(`trade-${at}`, 'Assets:Cash -0.07 USD', 'Assets:Wallet 1.000000000000000001 ETH', 'Expenses:Fees 0.00 USD'),
  ]).flat();
  const expected = {
    'Assets:Cash/USD': '5053',
    'Assets:Wallet/ETH': '100.0000000000000001',
    'Expenses:Tax/USD': '20',
    'Income:Salary/USD': '-5080',
  };
  assert.deepEqual(await post(context, journal), new Map(Object.entries(expected)));
});

test('a real journal gives the balances that hledger computes', { skip: needs('the sample journal') }, async (context) => {
  const journal = (await readFile(JOURNAL, 'utf8'))
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Entry);
  const rows = parse<{ account: string; commodity: string; balance: string }>(await readFile(JOURNAL_BALANCES), { columns: true });
  const expected = new Map(rows.map(({ account, commodity, balance }) => [`${account}/${commodity}`, withoutTrailingZeros(balance)]));
  assert.ok(expected.size > 0);
  assert.deepEqual(await post(context, journal), expected);
  context.diagnostic(`${journal.length} entries, ${expected.size} balances`);
});
