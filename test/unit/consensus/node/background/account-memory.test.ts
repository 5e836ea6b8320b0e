// The limit of accounts, the reserve of holds, and the warnings before both.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AccountMemory } from '../../../../../consensus/node/background/account-memory.ts';
import type { StorageOptions } from '../../../../../consensus/ports/storage-options.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

function world(usedBytes: number, storage: Partial<StorageOptions> = {}) {
  const budget = { accountsBytes: usedBytes, accountTablesBytes: usedBytes, countsAllAccounts: true };
  const timers = new VirtualTime();
  const events: string[] = [];
  const memory = new AccountMemory({
    budget,
    storage: { accountsMemoryBytes: 1000, ...storage },
    timers,
    observe: ({ kind }) => events.push(kind),
  });
  const roomFor = (use: 'accounts' | 'holds'): number => {
    let bytes = 0;
    while (memory.admits(bytes + 1, use)) bytes++;
    return bytes;
  };
  return { budget, timers, events, memory, room: () => [roomFor('accounts'), roomFor('holds')] };
}

test('accounts may use the whole limit, and holds a quarter more, even if the accounts exceed it', () => {
  assert.deepEqual(world(900).room(), [100, 350]);
  assert.deepEqual(world(5000).room(), [0, 250]);
});

test('the memory of the process lowers both limits, and is measured again', () => {
  let ceilings = { accounts: 600, holds: 700 };
  const { room, memory, timers } = world(500, { accountCeilings: () => ceilings });
  assert.deepEqual([room(), memory.check()], [[100, 200], { usedBytes: 500, limitBytes: 600 }]);
  ceilings = { accounts: 2000, holds: 2000 };
  timers.now += 100;
  assert.deepEqual([room(), memory.check()], [[500, 750], undefined]);
});

test('the warning lasts from 80% until below 70%, and each kind of refusal is reported once', () => {
  const { budget, events, memory, room } = world(0);
  const warns = [799, 800, 700, 699].map((bytes) => {
    budget.accountsBytes = bytes;
    room();
    return memory.check() !== undefined;
  });
  assert.deepEqual(warns, [false, true, true, false]);
  assert.deepEqual(events, ['account-memory-low', 'account-memory-full', 'account-memory-full', 'account-memory-back']);
});

test('the warning ends when holds are released, but not when a replica installs a snapshot or closes', async (t) => {
  const { cluster, leader, accounts, run } = await worldOf(t, { accountsMemoryBytes: 16 * 1024 });
  const partition = cluster.partition(leader);
  const isLow = () => partition.storageStatus().lowAccountMemory !== undefined;
  let holds = 0;
  const fill = async () => {
    while (!isLow()) await run(accounts.hold({ key: `hold-${++holds}`, from: 'a', to: 'b', amount: 1n }));
  };
  await fill();
  for (let at = 1; isLow(); at++) await run(accounts.release({ key: `release-${at}`, hold: `hold-${at}` }));
  await fill();
  (leader.node?.replica(1) ?? assert.fail()).ledger.dropAccounts();
  partition.storageStatus();
  await run(cluster.stop(leader));
  partition.storageStatus();
  const kinds = leader.events.map(({ kind }) => kind).filter((kind) => kind.startsWith('account-memory'));
  assert.deepEqual(kinds, ['account-memory-low', 'account-memory-back', 'account-memory-low']);
});
