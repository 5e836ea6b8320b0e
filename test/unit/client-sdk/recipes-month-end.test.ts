// The recipes for a month end and for a bank reconciliation, used together.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { balanceSheet, closeMonth, postLine } from '../../../client-sdk/examples/recipes/month-end-close.ts';
import { reconcile } from '../../../client-sdk/examples/recipes/reconciliation.ts';
import { openBank } from '../cmd/cli/accounts/bank.ts';

const JANUARY = { since: new Date('2020-01-01'), until: new Date('2020-02-01') };
const settledAt = new Date('2020-01-30');

async function openBooks(context: TestContext) {
  const { accounts } = await openBank(context);
  await accounts.open(['suspense', 'merchants:7', 'merchants:8'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const post = (id: string, amount: bigint, merchant = '7') => postLine(accounts, 'january', { id, merchant, amount, settledAt });
  return { accounts, post };
}

test('posted lines reconcile by their ids, and a correction by its tag', async (context) => {
  const { accounts, post } = await openBooks(context);
  await post('ref-1', 1_000n);
  await post('ref-2', 5_200n, 'unknown');
  const lines = [
    { reference: 'ref-1', amount: 1_000n },
    { reference: 'ref-2', amount: 2_500n },
  ];
  assert.deepEqual(await reconcile(accounts, JANUARY, lines), [{ reference: 'ref-2', bank: 2_500n, ledger: 5_200n }]);
  const correction = { from: 'suspense', to: 'bank', amount: 2_700n, effectiveAt: settledAt, tags: { reference: 'ref-2' } };
  await accounts.transfer({ key: 'correction-1', ...correction });
  assert.deepEqual(await reconcile(accounts, JANUARY, lines), []);
});

test('a line that was posted by mistake reconciles once it is reversed', async (context) => {
  const { accounts, post } = await openBooks(context);
  await post('ref-1', 1_000n);
  await accounts.reverse({ key: 'correction-1', of: 'settle0:ref-1', effectiveAt: settledAt, tags: { reference: 'ref-1' } });
  assert.deepEqual(await reconcile(accounts, JANUARY, []), []);
});

test('a close compares every row of the balance sheet, and ignores accounts without postings', async (context) => {
  const { accounts, post } = await openBooks(context);
  await accounts.open(Array.from({ length: 1_000 }, (_, number) => ({ id: `customer-${number}`, asset: 'EUR/2' })));
  await post('ref-1', 500n);
  const outdated = await balanceSheet(accounts, JANUARY.until);
  await accounts.transfer({ key: 'move', from: 'merchants:7', to: 'merchants:8', amount: 500n, effectiveAt: settledAt });
  await assert.rejects(closeMonth(accounts, JANUARY.until, outdated), /changed after its review/);

  const reviewed = await balanceSheet(accounts, JANUARY.until);
  await accounts.open(['merchants:9', 'yen'].map((id) => ({ id, asset: 'JPY' })));
  const { final, children } = await closeMonth(accounts, JANUARY.until, reviewed);
  assert.deepEqual([final, children.length, children.at(-1)?.name], [true, reviewed.children.length + 1, 'yen']);
});
