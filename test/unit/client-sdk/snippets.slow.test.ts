// Runs the SDK snippets of the manual that are not excerpts of a program in client-sdk/examples.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { blockIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { temporaryDirectory } from '../../support/processes.ts';
import { funded } from '../../support/recipe-scenarios.ts';
import { runSnippet } from '../../support/snippet.ts';

const GUIDE = 'docs/node-sdk.md';

test('the bookkeeping examples find a payment by its tag, close January, and report its movements', async () => {
  await using testing = await memoryLedger({ startTime: new Date('2026-03-01') });
  const accounts = testing.ledger.accounts();
  await funded({ 'users:alice': 5000n, shop: 0n })(accounts);
  const printed: unknown[][] = [];
  const scope = { accounts, console: { log: (...values: unknown[]) => printed.push(values) } };
  const closing = `${blockIn('docs/bookkeeping.md', 'ts')} return [assets['EUR/2'].balance, final];`;
  assert.deepEqual(await runSnippet(closing, scope), [1200n, true]);
  await accounts.transfer({ key: 'in March', from: 'users:alice', to: 'shop', amount: 1n });
  await runSnippet(blockIn('docs/bookkeeping.md#movements-of-a-period', 'ts'), scope);
  assert.deepEqual(printed, [
    ['pay-17', [{ from: 'users:alice', to: 'shop', amount: 1200n }]],
    ['shop', 0n, 0n, 1200n, 1200n],
  ]);
});

test('the example of a commit deadline accepts an offer only before it expires', async () => {
  for (const [expected, remainingMs] of Object.entries({ accepted: 3_600_000, expired: -3_600_000 })) {
    await using testing = await memoryLedger();
    const { ledger, clock } = testing;
    await ledger.submit({ type: 'offer.v1', deltas: [{ put: 'offer/17', value: `${clock.now() + remainingMs}` }] });
    const code = blockIn(`${GUIDE}#cluster-time-and-commit-deadlines`, 'ts');
    assert.equal(await runSnippet(`${code} return value;`, { ledger }), expected);
  }
});

test('the example of deltas moves the stock, and that of metrics observes the submit', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const { offset: seen } = await ledger.submit({ type: 'stock.v1', deltas: [{ put: 'stock/berlin', value: '12' }] });
  const observed: unknown[] = [];
  const submits = { observe: (labels: unknown, seconds: number) => observed.push([labels, seconds >= 0]) };
  await runSnippet(blockIn(`${GUIDE}#metrics-and-traces`, 'ts'), { submits });
  await runSnippet(blockIn(`${GUIDE}#deltas-and-state`, 'ts'), { ledger, seen });
  assert.deepEqual(observed, [[{ type: 'move-stock.v1', outcome: 'committed' }, true]]);
  assert.equal(Buffer.from((await ledger.state().get('stock/paris')).value ?? '').toString(), '12');
});

test('the example of filters skips other callers and accounts, and includes a decline', { timeout: 60_000 }, async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await funded({ alice: 2n, shop: 0n, 'merchants:1': 0n })(ledger.accounts());
  await using cards = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'cards', role: 'writer' } });
  const pay = (to: string) => cards.accounts().transfer({ key: to, from: 'alice', to, amount: 1n });
  await using other = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'other', role: 'writer' } });
  await other.accounts().transfer({ key: 'other', from: 'alice', to: 'merchants:1', amount: 1n });
  const { offset } = await pay('shop');
  await assert.rejects(pay('merchants:1'), { code: 'DECLINED' });
  const code = `const tail = ${blockIn(`${GUIDE}#filters`, 'ts')} for await (const { offset } of tail) return offset;`;
  assert.equal(await runSnippet(code, { ledger }), offset + 1);
});

test('the examples for testing a service advance the clock by a week, and connect under a grant', async () => {
  const code = `
    ${blockIn('docs/testing-a-service.md#controlling-time', 'ts')}
    ${blockIn('docs/testing-a-service.md#testing-with-a-grant', 'ts')}
    const refused = await cards.accounts().transfer({ key: 'card:1', from: 'bob', to: 'alice', amount: 1n }).catch((error) => error);
    return [new Date(testing.clock.now()).toISOString().slice(0, 10), refused.code];`;
  assert.deepEqual(await runSnippet(code, { memoryLedger, Ledgerline }), ['2030-01-08', 'FORBIDDEN']);
});

test('the SQLite example creates a store for a view', { skip: needs('SQLite') }, async (context) => {
  await using testing = await memoryLedger();
  await testing.ledger.submit({ type: 'shipped.v1', data: '' });
  const code = `${blockIn('docs/views.md#sqlite', 'ts').replace(/(?<=file: ')/, join(await temporaryDirectory(context), '/'))}
    using opened = store;
    await using view = ledger.view({
      name: 'types',
      store,
      clear: (db) => void db.exec('CREATE TABLE types (type text)'),
      apply: ({ type }, db) => void db.prepare('INSERT INTO types VALUES (?)').run(type),
    });
    return await view.read((db) => db.prepare('SELECT type FROM types').get().type, { deadlineMs: 60_000 });`;
  assert.equal(await runSnippet(code, { ledger: testing.ledger }), 'shipped.v1');
});
