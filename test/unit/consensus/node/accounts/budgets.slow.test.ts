// Budgets on three real nodes in virtual time: a failover at midnight, a wrong clock, and reads from a follower.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Accounts } from '@ledgerline/client';
import { worldOf } from '../../../../support/account-cluster.ts';

const MIDNIGHT = Date.parse('2030-06-01T00:00+09:00');
const DAY_MS = 86_400_000;

/** Ten seconds before midnight, the budget of 100 for the day is used up. */
async function spentWorld(t: TestContext) {
  const world = await worldOf(t, {}, ({ hosts, time }) => {
    for (const host of hosts) host.clockMs = MIDNIGHT - 10_000 - time.wallClock();
  });
  const { cluster, accounts, run, follower } = world;
  await run(accounts.update({ key: 'budget', id: 'a', budget: { day: 100n, timeZone: 'Asia/Tokyo' } }));
  await run(accounts.transfer({ key: 'spent', from: 'a', to: 'b', amount: 100n }));
  let keys = 0;
  const pay = (through: Accounts, amount: bigint) =>
    run(through.transfer({ key: `pay-${keys++}`, from: 'a', to: 'b', amount })).then(
      () => 'paid',
      (error) => error.reason,
    );
  const used = async (through: Accounts) => (await run(through.get('a')))?.budgetUsed?.day;
  const passTo = (time: number) => cluster.time.pass(time - cluster.time.wallClock() - follower.clockMs);
  return { ...world, pay, used, passTo };
}

test('a leader that is elected around midnight resets the count once', async (t) => {
  const { cluster, leader, connect, pay, used, passTo } = await spentWorld(t);
  const survivors = cluster.hosts.filter((host) => host !== leader);
  await passTo(MIDNIGHT - 3_000);
  await cluster.stop(leader);
  const second = await cluster.leading();
  const accounts = await connect([second]);
  assert.equal(await pay(accounts, 1n), 'BUDGET_EXCEEDED');
  await passTo(MIDNIGHT + 10);
  assert.equal(await used(await connect(survivors.filter((host) => host !== second))), 0n);
  assert.equal(await pay(accounts, 100n), 'paid');
  // The next leader's clock still shows the previous date.
  for (const host of cluster.hosts) if (host !== second) host.clockMs -= 5_000;
  await cluster.stop(second);
  await cluster.start(leader);
  const third = await connect([await cluster.leading()]);
  assert.deepEqual([await pay(third, 1n), await used(third)], ['BUDGET_EXCEEDED', 100n]);
  await cluster.time.pass(10_000);
  assert.deepEqual([await pay(third, 1n), await used(third)], ['BUDGET_EXCEEDED', 100n]);
});

test('one clock that jumps ahead resets nothing, on the leader or on a follower', async (t) => {
  const { cluster, leader, follower, accounts, connect, pay, used } = await spentWorld(t);
  for (const host of [leader, follower]) {
    host.clockMs += 2 * DAY_MS;
    await cluster.time.pass(1_000);
    assert.deepEqual([await pay(accounts, 1n), await used(await connect([host]))], ['BUDGET_EXCEEDED', 100n]);
    host.clockMs -= 2 * DAY_MS;
    await cluster.time.pass(1_000);
  }
});
