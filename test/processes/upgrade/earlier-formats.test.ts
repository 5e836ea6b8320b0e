// The features of later cluster formats apply to the data of an earlier one, from the first start.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { listOf } from '../../support/account-history.ts';
import { copying, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { salvageKilledFixture } from '../../support/fixture-requests.ts';
import { checkFormat4History, writeFormat4History } from '../../support/format-4-history.ts';

const PAY = { from: 'ann', to: 'shop', amount: 100n };

/** The killed nodes of 0.2.0 have three holds of 100. Each had a capture of 10, before two of them ended. */
async function checkEarlierHolds(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  const read = async (id: string) => {
    const { state, amount, captured } = (await accounts.getHold(id)) ?? assert.fail(id);
    return `${state} ${amount} ${captured}, ${(await listOf(accounts.transactions({ hold: id }))).length} transactions`;
  };
  const readAll = () => Promise.all(['open', 'captured', 'released'].map(read));
  assert.deepEqual(await readAll(), ['open 90 10, 2 transactions', 'captured 0 100, 3 transactions', 'released 0 10, 3 transactions']);
  assert.equal((await accounts.hold({ key: 'place-open', id: 'open', ...PAY, upTo: false })).duplicate, true);
  await accounts.adjust({ key: 'adjust', hold: 'open', by: 5n });
  const clear = (key: string, hold: string) => accounts.capture({ key, hold, amount: 7n, excess: 'forced' });
  await clear('late-clearing', 'released');
  for (const hold of ['released', 'captured']) await assert.rejects(clear(`clear-${hold}`, hold), { reason: 'HOLD_CAPTURED' });
  assert.deepEqual(await readAll(), ['open 95 10, 3 transactions', 'captured 0 100, 3 transactions', 'released 0 17, 4 transactions']);
}

test('holds and transfers of format 2 get the features of format 3', async (context) => {
  const { ledger } = await startFixtureNode(context, restoring(await salvageKilledFixture(context, '568f56a')));
  const accounts = ledger.accounts();
  const backdated = { key: 'backdated', from: 'bank', to: 'ann', amount: 9n, effectiveAt: new Date('2024-01-10T00:00Z') };
  await checkEarlierHolds(ledger);
  await accounts.transfer(backdated);
  const [first, deposit] = await listOf(accounts.statement('ann', { by: 'effectiveAt' }));
  assert.deepEqual([first?.balance, deposit?.balance], [9n, 100_009n]);
  const { assets } = await accounts.totals({ prefix: 'ann', effectiveBefore: new Date(deposit?.timestamp ?? assert.fail()) });
  assert.equal(assets['EUR/2']?.balance, 9n);
});

test('a cluster of format 3 gets the grants of format 4', async (context) => {
  const { cluster, ledger } = await startFixtureNode(context, copying('test/fixtures/release-f47f8a6'));
  const plain = { key: 'plain', name: 'plain', keyPrefix: 'plain:', read: ['c'] };
  await ledger.accounts().grant(plain);
  assert.equal((await ledger.accounts().grant({ ...plain, readTags: [], readKeys: [] })).duplicate, true);
  await assert.rejects(ledger.accounts().grant({ ...plain, holdsMax: 0 }), { code: 'KEY_REUSED' });
  await writeFormat4History(ledger);
  await checkFormat4History(ledger, cluster.url);
});
