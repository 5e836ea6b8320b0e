// The work that reads of single accounts and transactions share or avoid, on a cluster of real nodes in memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionService } from '../../../../../consensus/ports/service.ts';
import { worldOf } from '../../../../support/account-cluster.ts';

/** The offset of the answer, or the code of the refusal. */
async function readAt(partition: PartitionService, timeoutMs = 5_000): Promise<number | string> {
  const answer = await partition.readAccounts({ kind: 'get', ids: ['b'] }, { timeoutMs, schedule: (read) => read() });
  if (answer.kind === 'refused') return answer.code;
  return answer.kind === 'accounts' ? answer.offset : answer.kind;
}

test('reads that arrive together share a read index, and a read that follows a later write gets its own', async (t) => {
  const { cluster, leader, follower, run, pay } = await worldOf(t);
  const partition = cluster.partition(follower);
  const before = await pay('b');
  await cluster.time.until(() => partition.status().appliedOffset === before);
  cluster.drops = (message) => 'entries' in message && message.message.to === follower.id;
  let respond = (): void => {};
  const response = new Promise<void>((resolve) => {
    respond = resolve;
  });
  const offsets: number[] = [];
  cluster.peerStubs.set(leader.id, {
    committedOffset: async () => {
      const { appliedOffset } = cluster.partition(leader).status();
      offsets.push(appliedOffset);
      await response;
      return appliedOffset;
    },
  });
  const early = Promise.all([readAt(partition), readAt(partition), readAt(partition)]);
  await cluster.time.until(() => offsets.length > 0);
  const after = await pay('b');
  const late = readAt(partition);
  respond();
  assert.deepEqual(await run(early), [before, before, before]);
  cluster.drops = () => false;
  assert.equal(await run(late), after);
  assert.deepEqual(offsets, [before, after]);
});

test('reads that arrive together each wait for their own timeout', async (t) => {
  const { cluster, follower, run, pay } = await worldOf(t);
  const partition = cluster.partition(follower);
  cluster.drops = (message) => 'entries' in message && message.message.to === follower.id;
  const offset = await pay('b');
  const [impatient, patient] = [readAt(partition, 20), readAt(partition)];
  assert.equal(await run(impatient), 'OVERLOADED');
  cluster.drops = () => false;
  assert.equal(await run(patient), offset);
});

test('a lookup reads the key index only for the records that its filters do not rule out', async (t) => {
  const { cluster, leader, accounts, run } = await worldOf(t);
  for (const key of ['kept', 'returned']) await run(accounts.transfer({ key, from: 'a', to: 'b', amount: 5n }));
  await run(accounts.reverse({ key: 'refund', of: 'returned' }));
  await cluster.snapshot();
  const { mock } = t.mock.method(leader.ports.keyIndex, 'getMany');
  const lookUp = async (key: string) => {
    mock.resetCalls();
    const found = await run(accounts.transaction(key));
    return [found?.key, found?.reversedBy?.key, mock.callCount()];
  };
  assert.deepEqual(await lookUp('unused'), [undefined, undefined, 0]);
  assert.deepEqual(await lookUp('kept'), ['kept', undefined, 1]);
  assert.deepEqual(await lookUp('returned'), ['returned', 'refund', 2]);
});
