// Scoped callers on real nodes in memory: reads that wait across a revocation, and what their writes cost the leader.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { AccountHistory } from '../../../../../consensus/node/accounts/account-history.ts';
import type { AccountReadOptions, PartitionService } from '../../../../../consensus/ports/service.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';

const CARDS = { name: 'cards', role: 'scoped' } as const;

async function grantedWorld(t: TestContext) {
  const world = await worldOf(t);
  const rights = { debit: ['a'], credit: ['b'], read: ['b'], manage: ['new'] };
  await world.run(world.accounts.grant({ key: 'grant', name: 'cards', keyPrefix: 'card:', ...rights }));
  return world;
}

// A client can delay its own reads, by leaving earlier responses unread.
test('a read that waits for the read budget does not return what was committed after a revocation', async (t) => {
  const { follower, cluster, accounts, run, connectLedger, pay } = await grantedWorld(t);
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  let isWaiting = false;
  const schedule: AccountReadOptions['schedule'] = async (read) => {
    isWaiting = true;
    await resumed;
    return read();
  };
  const delayed = (real: PartitionService): Partial<PartitionService> => ({
    readAccounts: (query, options) => real.readAccounts(query, { ...options, schedule }),
  });
  const ledger = await connectLedger([follower], delayed, CARDS);
  const refused = assert.rejects(collect(ledger.accounts().statement('b')), { code: 'FORBIDDEN' });
  while (!isWaiting) await cluster.time.pass(1);
  await run(accounts.revoke({ key: 'revoke', name: 'cards' }));
  const offset = await pay('b');
  await cluster.time.until(() => cluster.partition(follower).status().appliedOffset >= offset);
  resume();
  await run(refused);
});

test("a request for another caller's key or hold is refused without reading the key index or the log", async (t) => {
  const { leader, cluster, accounts, run, connectLedger } = await grantedWorld(t);
  await run(accounts.transfer({ key: 'other:paid', from: 'a', to: 'b', amount: 5n }));
  await cluster.snapshot();
  await run(accounts.hold({ key: 'other:held', from: 'a', to: 'b', amount: 5n }));
  await run(accounts.release({ key: 'other:released', hold: 'other:held' }));
  const cards = (await connectLedger([leader], undefined, CARDS)).accounts();
  const reads = [t.mock.method(AccountHistory.prototype, 'transactionAt'), t.mock.method(leader.ports.keyIndex, 'getMany')];
  const refused = { code: 'FORBIDDEN' };
  await assert.rejects(run(cards.transfer({ key: 'other:paid', from: 'a', to: 'b', amount: 5n })), refused);
  await assert.rejects(run(cards.reverse({ key: 'card:1', of: 'other:paid' })), refused);
  await assert.rejects(run(cards.release({ key: 'card:2', hold: 'other:held' })), refused);
  assert.deepEqual(
    reads.map(({ mock }) => mock.callCount()),
    [0, 0],
  );
});

test('a message of operations on ended holds reads each of their transactions about once', async (t) => {
  const { leader, run, connectLedger } = await grantedWorld(t);
  const cards = (await connectLedger([leader], undefined, CARDS)).accounts();
  const holds = Array.from({ length: 24 }, (_, at) => `card:${at}`);
  await run(Promise.all(holds.map((key) => cards.hold({ key, from: 'a', to: 'b', amount: 1n }))));
  await run(Promise.all(holds.map((hold) => cards.capture({ key: `${hold}:capture`, hold }))));
  const { mock } = t.mock.method(AccountHistory.prototype, 'transactionAt');
  const declined = { code: 'DECLINED', reason: 'HOLD_CAPTURED' };
  await run(Promise.all(holds.map((hold) => assert.rejects(cards.release({ key: `${hold}:release`, hold }), declined))));
  assert.ok(mock.callCount() <= 3 * holds.length, `${mock.callCount()} reads`);
});

test('resolve of the generated key of an own `open` is retried if its owner cannot be read at first', async (t) => {
  const { leader, run, connectLedger } = await grantedWorld(t);
  let reads = 0;
  const overloadedOnce = (real: PartitionService): Partial<PartitionService> => ({
    readAccounts: async (query, options) =>
      reads++ === 0 ? { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } : real.readAccounts(query, options),
  });
  const ledger = await connectLedger([leader], overloadedOnce, CARDS);
  const { key, offset } = await run(ledger.accounts().open({ id: 'new', asset: 'EUR/2' }));
  assert.deepEqual(await run(ledger.resolve(key)), { kind: 'committed', offset });
});

test('the duplicates of a client that has disconnected are not read from the log', async (t) => {
  const { leader, cluster, run, connectLedger } = await grantedWorld(t);
  const payments = Array.from({ length: 50 }, (_, at) => ({ key: `card:${at}`, from: 'a', to: 'b', amount: 1n }));
  const ledger = await connectLedger([leader], undefined, CARDS);
  const payAll = () => Promise.allSettled(payments.map((payment) => ledger.accounts().transfer(payment)));
  await run(payAll());
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  const { mock } = t.mock.method(AccountHistory.prototype, 'transactionAt', () => resumed.then(() => 'compacted'));
  const retries = payAll();
  while (mock.callCount() === 0) await cluster.time.pass(1);
  await run(ledger.close().then(() => retries));
  await cluster.time.pass(100);
  resume();
  await cluster.time.pass(100);
  assert.equal(mock.callCount(), 1);
});
