// When the applier flushes named keys from the memtable to the key index, and that they stay known in between.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestCluster } from '../../../../support/node-cluster.ts';

const DELAY_MS = 20_000;

/** One node whose index wants batches of three keys. */
async function started() {
  const cluster = await TestCluster.started(1);
  const host = await cluster.leading();
  host.keyIndex.batching = { keysMax: 3, delayMs: DELAY_MS };
  const commit = () => cluster.commit([], { named: true });
  return { cluster, host, commit };
}

test('the memtable is flushed as soon as it holds a full batch, and not before', async () => {
  const { cluster, host, commit } = await started();
  const flushed: number[] = [];
  for (let key = 0; key < 7; key++) {
    await commit();
    await cluster.time.pass(200);
    flushed.push((await host.keyIndex.stored()).keys.length);
  }
  assert.deepEqual(flushed, [0, 0, 3, 3, 3, 6, 6]);
  await cluster.close();
});

test('a partial batch is flushed after the delay, before a snapshot, and on a clean shutdown', async () => {
  const { cluster, host, commit } = await started();
  for (const trigger of [() => cluster.time.pass(DELAY_MS), () => cluster.snapshot(), () => cluster.stop(host)]) {
    const offset = await commit();
    assert.equal((await host.keyIndex.stored()).keys.length, offset - 1);
    await trigger();
    const { keys, appliedOffset } = await host.keyIndex.stored();
    assert.deepEqual([keys.length, appliedOffset], [offset, offset]);
  }
  await cluster.close();
});
