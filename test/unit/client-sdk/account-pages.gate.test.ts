// Runs every TypeScript example of the pages on concepts, retries, accounts, holds, refunds and grants as printed.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { format } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { openPayments } from '../../../client-sdk/examples/payment-service/payments.ts';
import { blockIn, readPage } from '../../support/page.ts';
import { funded } from '../../support/recipe-scenarios.ts';
import { runSnippet } from '../../support/snippet.ts';
import { useSteadyTime } from '../../support/steady-time.ts';

type Cluster = { readonly ledger: Ledgerline; readonly url: string };

function examplesOf(page: string, count: number): string[] {
  const examples = [...readFileSync(`docs/${page}`, 'utf8').matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code = '']) => code);
  assert.equal(examples.length, count, `this test runs every example of ${page}`);
  return examples;
}

/** Each `console.log` must print what the comment after it shows. */
async function run(code: string | undefined, variables: Record<string, unknown>): Promise<void> {
  assert.ok(code !== undefined);
  const printed: string[] = [];
  const scope = { ...variables, console: { log: (value: unknown) => printed.push(format(value)) } };
  await runSnippet(code, scope);
  assert.deepEqual(
    printed,
    [...code.matchAll(/console\.log.*; \/\/ (.*)/g)].map(([, shown]) => shown),
  );
}

const balancesOf = async (ledger: Ledgerline, ...ids: string[]) => (await ledger.accounts().get(ids)).map((account) => account?.balance);

test('the examples of docs/concepts.md pay and ship once, although they run twice', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const examples = examplesOf('concepts.md', 2);
  // The README and the tutorial leave money in these accounts.
  await funded({ alice: 3800n, shop: 300n, fees: 15n }, { bank: { min: null } })(ledger.accounts());
  for (const code of [...examples, ...examples]) await run(code, { ledger });
  assert.deepEqual(await balancesOf(ledger, 'bank', 'erin'), [-4115n - 5000n, 3800n]);
});

test('the examples of docs/designing-accounts.md post once, and a payout is either sent or returned', async () => {
  const [chart, conversion, revaluation, payout, sent, failed, freeze] = examplesOf('designing-accounts.md', 7);
  for (const [first, second, balances] of [
    [sent, failed, [49_00n, 0n, -150_00n]],
    [failed, sent, [99_00n, 0n, -200_00n]],
  ] as const) {
    await using testing = await memoryLedger();
    const { ledger } = testing;
    const scope = { ledger, accounts: ledger.accounts() };
    await run(chart, { ledger });
    for (const code of [conversion, revaluation, payout, first, freeze]) for (const _ of [1, 2]) await run(code, scope);
    await assert.rejects(run(second, scope), { code: 'DECLINED' });
    assert.deepEqual(await balancesOf(ledger, 'wallets:alice:EUR', 'payouts:EUR', 'assets:bank:EUR'), balances);
  }
});

test('the examples of docs/retries.md pay once despite a lost response', async (context) => {
  useSteadyTime(context);
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await funded({ alice: 5000n, shop: 0n })(ledger.accounts());
  for (const code of examplesOf('retries.md', 3)) await run(code, { testing, ledger, Ledgerline });
  assert.deepEqual(await balancesOf(ledger, 'alice', 'shop'), [3800n, 1200n]);
});

test('`transaction`, `resolve` and `lookup` report each kind of key as docs/retries.md states', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const accounts = ledger.accounts();
  await funded({ alice: 1n, shop: 0n })(accounts);
  const leg = { from: 'alice', to: 'shop', amount: 1n };
  await accounts.transfer({ key: 'Applied', ...leg });
  await assert.rejects(accounts.transfer({ key: 'Declined', ...leg }), { code: 'DECLINED' });
  await ledger.resolve('Voided');
  await ledger.transact({ type: 'order', key: 'Refused' }, (decision) => decision.refuse('no'));
  const table = readPage('docs/retries.md#giving-up').replace(/ +/g, ' ').replaceAll('`', '');
  for (const key of ['Applied', 'Declined', 'Refused', 'Voided', 'Not received yet']) {
    const [transaction, found] = [await accounts.transaction(key), await ledger.lookup(key)];
    const row = `| ${key} | ${transaction?.status} | ${(await ledger.resolve(key)).kind} | ${found.kind} |`;
    assert.ok(table.includes(row), row);
  }
});

test('the examples of docs/accounts.md open, close, split and sweep', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const accounts = ledger.accounts();
  const [opening, ...others] = examplesOf('accounts.md', 5).slice(0, -1);
  await run(opening, { ledger });
  await accounts.transfer({ key: 'spend', from: 'users:alice', to: 'shop', amount: 5000n });
  const funds = { 'ann:promo': 900n, 'ann:cash': 400n, 'ann:credit': 0n, seller: 5000n, payouts: 0n };
  await funded(funds, { bank: { min: null }, 'ann:credit': { min: -1000n }, seller: { min: -20_000n } })(accounts);
  for (const code of others) await run(code, { ledger, accounts });
  assert.equal((await accounts.get('users:alice'))?.status, 'closed');
  assert.deepEqual(await balancesOf(ledger, ...Object.keys(funds), 'shop'), [400n, 100n, -400n, 0n, 5000n, 6200n]);
});

test('"Was it paid?" ships only while money has moved and has not been returned', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await funded({ ann: 200n, empty: 0n, shop: 0n })(accounts);
  const leg = { from: 'ann', to: 'shop', amount: 50n };
  for (const key of ['paid', 'refunded', 'reinstated']) await accounts.transfer({ key, ...leg });
  for (const of of ['refunded', 'reinstated']) await accounts.reverse({ key: `refund of ${of}`, of });
  await accounts.reverse({ key: 'undo', of: 'refund of reinstated', reinstate: true });
  await accounts.transfer({ key: 'fee kept', legs: [leg, { from: 'shop', to: 'bank', amount: 1n }] });
  await accounts.reverse({ key: 'all but the fee', of: 'fee kept', amounts: [50n, 0n] });
  await accounts.hold({ key: 'held', ...leg });
  await accounts.transfer({ key: 'nothing', ...leg, from: 'empty', upTo: true });
  await assert.rejects(accounts.transfer({ key: 'declined', ...leg, from: 'empty' }), { code: 'DECLINED' });
  await testing.ledger.resolve('void');
  const shipped: string[] = [];
  for (const key of ['paid', 'refunded', 'reinstated', 'fee kept', 'held', 'nothing', 'declined', 'void', 'unused'])
    await run(examplesOf('accounts.md', 5).at(-1)?.replace('invoice-4711', key), { accounts, ship: () => shipped.push(key) });
  assert.deepEqual(shipped, ['paid', 'reinstated']);
});

test('the examples of docs/holds.md capture a part of one hold, and clear a released one', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await funded({ 'users:alice': 2500n, shop: 0n })(accounts);
  await accounts.hold({ key: 'auth-8', from: 'users:alice', to: 'shop', amount: 2000n });
  await accounts.release({ key: 'release-8', hold: 'auth-8' });
  for (const code of examplesOf('holds.md', 2)) await run(code, { accounts });
  assert.deepEqual(await balancesOf(testing.ledger, 'users:alice', 'shop'), [-1000n, 3500n]);
});

/** Only the failed refund stays with the seller. */
async function pasteRefunds({ ledger }: Cluster): Promise<void> {
  await run(examplesOf('refunds.md', 1)[0], { ledger });
  assert.deepEqual(await balancesOf(ledger, 'fay', 'books', 'books-fees'), [667n, 324n, 9n]);
}

const pasteConcepts = ({ ledger }: Cluster) => run(examplesOf('concepts.md', 2).join(''), { ledger });

/** Runs `pay.js`, and makes the writes of the `curl` commands without their HTTP server. */
async function pasteTutorial({ ledger, url }: Cluster): Promise<void> {
  const page = readPage('docs/first-service.md');
  const runs = [...page.matchAll(/^\$ (node pay\.js .*)\n(.*)/gm)];
  const posts = [...page.matchAll(/\/(\w+)s -H 'Idempotency-Key: (.*?)' -d '(.*)'\n"(.*)"/g)];
  assert.deepEqual([runs.length, posts.length], [3, 6]);
  for (const [, line = '', shown] of runs)
    await runSnippet(blockIn('docs/first-service.md', 'js'), {
      process: { env: { LEDGERLINE_URL: url }, argv: line.split(' ') },
      console: { log: (printed: string) => assert.equal(printed, shown) },
    });
  const payments = await openPayments(ledger);
  for (const [, method, key = '', body = '', shown] of posts) {
    const request = JSON.parse(body, (name, value) => (name === 'cents' ? BigInt(value) : value));
    const result = payments[method as 'deposit' | 'hold' | 'capture' | 'refund'](key, request);
    assert.equal(await result.catch((error) => error.reason ?? error.code), shown);
  }
}

const PASTED = [pasteTutorial, pasteConcepts, pasteRefunds];

// The last two cases run every pair of examples in both orders.
for (const [name, examples] of Object.entries({
  'the example of docs/refunds.md leaves only the failed refund with the shop': [pasteRefunds],
  'the tutorial and the examples of concepts and refunds work on one cluster': PASTED,
  'the tutorial and the examples of concepts and refunds work in reverse order': PASTED.toReversed(),
}))
  test(name, async () => {
    await using testing = await memoryLedger();
    for (const paste of examples) await paste(testing);
  });

test('the examples of docs/grants.md give each caller the stated rights', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const as = (name: string) => Ledgerline.connect(testing.url, { onBehalfOf: { name, role: 'scoped' } });
  await funded({ 'wallets:7': 1000n, network: 0n })(ledger.accounts());
  await using cards = await as('cards');
  for (const code of examplesOf('grants.md', 3)) await run(code, { ledger, accounts: cards.accounts() });
  await using support = await as('support');
  assert.equal((await support.accounts().transaction('card:17'))?.status, 'committed');
  await using refunds = await as('refunds');
  await ledger.accounts().transfer({ key: 'shop:pay:1', from: 'wallets:7', to: 'network', amount: 100n });
  await refunds.accounts().reverse({ key: 'refund:1', of: 'shop:pay:1', amount: 40n });
  await assert.rejects(refunds.accounts().reverse({ key: 'refund:2', of: 'card:17' }), { code: 'FORBIDDEN' });
  assert.deepEqual(await balancesOf(ledger, 'wallets:7'), [440n]);
});
