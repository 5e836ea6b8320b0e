// The exit code of `ledgerline transfer-leader`, depending on which node becomes the leader.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { runTransferLeader } from '../../../../../cmd/cli/client/transfer-leader.ts';
import { hostOf, type Printed } from '../command-host.ts';

async function transfer(t: TestContext, { to, elected }: { to?: string; elected: string }): Promise<Printed> {
  const { world, run } = await hostOf(t);
  t.mock.method(world.partition, 'transferLeadership', async () => ({ kind: 'transferred', leader: elected, changed: true }));
  return run(runTransferLeader, { partition: '1', to, output: 'json' });
}

test('transfer-leader succeeds if the requested node becomes the leader', async (t) => {
  const { code, out } = await transfer(t, { to: 'n1', elected: 'n1' });
  assert.deepEqual([code, JSON.parse(out)], [0, { partition: 1, leader: 'n1', changed: true }]);
});

test('transfer-leader without --to accepts any new leader', async (t) => {
  const { code, out } = await transfer(t, { elected: 'n2' });
  assert.deepEqual([code, JSON.parse(out)], [0, { partition: 1, leader: 'n2', changed: true }]);
});

test('transfer-leader fails, and names the leader, if another node is elected', async (t) => {
  const { error, out } = await transfer(t, { to: 'n1', elected: 'n2' });
  assert.deepEqual([error?.code, error?.message, out], ['NOT_TAKEN', 'n1 did not take over partition 1: n2 became the leader', '']);
});
