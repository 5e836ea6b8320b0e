// `ledgerline reconcile` with budgets: the pause, the counts after a replay, and excluded changes.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { asset, buy, excluding, expiryOf, fund, nameOf, resultsOf, startSite } from '../../support/lost-site.ts';
import { zoneAtNoon } from '../../support/zone-at-noon.ts';

const OPTIONS = { timeout: 300_000 };
const timeZone = zoneAtNoon();

/** The backup has `ann` with a budget of 100, of which an open hold uses 20. */
async function budgetedSite(context: TestContext) {
  const site = await startSite(context);
  for (const id of ['ann', 'bob']) await site.accounts.transfer(fund(`fund-${id}`, id, 1_000n));
  await site.accounts.update({ key: 'budget', id: 'ann', budget: { day: 100n, timeZone } });
  await site.accounts.hold(buy('saved', 'ann', 20n));
  await site.save();
  const budgetsOf = async (...ids: string[]) =>
    (await site.accounts.get(ids)).map((account) => [account?.budget, account?.budgetGroups, account?.budgetUsed]);
  return { site, budgetsOf };
}

test('a replay ends with the counts of the source, and the pause enforces no budget', OPTIONS, async (context) => {
  const { site, budgetsOf } = await budgetedSite(context);
  const { accounts } = site;
  await accounts.open({ id: 'family', asset, budget: { week: 500n, timeZone } });
  for (const id of ['ann', 'bob']) await accounts.update({ key: `join-${id}`, id, budgetGroups: ['family'] });
  await accounts.transfer(buy('lunch', 'ann', 30n));
  await accounts.capture({ key: 'smaller', hold: 'saved', amount: 5n });
  await accounts.hold({ ...buy('brief', 'bob', 40n), expiresInMs: 1 });
  await expiryOf(accounts, 'brief');
  await accounts.capture({ key: 'late', hold: 'brief', amount: 7n, excess: 'forced' });
  await accounts.transfer({ ...buy('rest', 'ann', 500n), upTo: true });
  await assert.rejects(accounts.transfer(buy('declined', 'ann', 1n)), { reason: 'BUDGET_EXCEEDED' });
  await accounts.update({ key: 'note', id: 'ann', metadata: { tier: 1 } });
  const before = await budgetsOf('ann', 'bob', 'family');
  assert.deepEqual(
    before.map(([, , used]) => used),
    [{ day: 100n }, undefined, { week: 102n }],
  );

  const { source } = await site.lose();
  const report = await site.replay(source, '--yes');
  assert.equal(report.code, 0);
  assert.deepEqual(
    resultsOf(report).filter((result) => !result.endsWith(' same')),
    [],
  );
  assert.deepEqual(await budgetsOf('ann', 'bob', 'family'), before);
  assert.deepEqual((await site.accounts.transfer({ ...buy('paused', 'ann', 9n), upTo: true })).legs?.[0]?.amount, 9n);
  assert.deepEqual((await site.accounts.get('ann'))?.budgetUsed, { day: 109n });
  assert.equal((await site.run('resume')).code, 0);
  await assert.rejects(site.accounts.transfer(buy('resumed', 'ann', 1n)), { reason: 'BUDGET_EXCEEDED' });
});

test('a later update does not bring back an excluded budget', OPTIONS, async (context) => {
  const { site, budgetsOf } = await budgetedSite(context);
  const mistake = await site.accounts.update({ key: 'mistake', id: 'ann', budget: null });
  await site.accounts.transfer(buy('large', 'ann', 300n));
  await site.accounts.update({ key: 'join', id: 'ann', budgetGroups: ['cy'] });
  await site.ledger
    .begin({ type: 'order', key: 'mixed' })
    .update({ id: 'ann', min: -1n })
    .transfer({ from: 'bob', to: 'shop', amount: 1n })
    .commit();
  const report = await site.replay((await site.lose()).source, ...excluding(nameOf(mistake)), '--yes');
  assert.equal(report.code, 0);
  assert.deepEqual(await budgetsOf('ann'), [[{ day: 100n, timeZone }, ['cy'], { day: 320n }]]);
});

test('the plan lists a member whose group is excluded', OPTIONS, async (context) => {
  const { site } = await budgetedSite(context);
  const group = await site.accounts.open({ id: 'family', asset });
  await site.accounts.update({ key: 'join', id: 'bob', budgetGroups: ['family'] });
  const { transactions } = await site.replay((await site.lose()).source, ...excluding(nameOf(group)), '--yes');
  assert.equal(transactions.find(({ key }) => key === 'join')?.wouldDecline, "UNKNOWN_ACCOUNT, account 'family'");
});
