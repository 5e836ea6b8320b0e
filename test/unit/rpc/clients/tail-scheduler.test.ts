// A few tail readers are served per event-loop iteration, and readers at the same position share one read.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ITERATION_TAILS_MAX } from '../../../../consensus/vocabulary/limits.ts';
import { TailScheduler } from '../../../../rpc/clients/tail-scheduler.ts';
import { openTail, transactionOf, worldOf } from '../../../support/client-world.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { until } from '../../../support/until.ts';

const nextTurn = () => new Promise<void>((resolve) => setImmediate(resolve));

test('waiting readers are served in FIFO order, a few per event-loop iteration', async () => {
  const turns = new TailScheduler();
  const served: number[] = [];
  const tails = Array.from({ length: 2 * ITERATION_TAILS_MAX + 1 }, (_, at) => () => served.push(at));
  for (const tail of tails) turns.wait(tail);
  const counts = [served.length];
  for (let turn = 0; turn < 3; turn++) {
    await nextTurn();
    counts.push(served.length);
  }
  assert.deepEqual(counts, [0, ITERATION_TAILS_MAX, 2 * ITERATION_TAILS_MAX, 2 * ITERATION_TAILS_MAX + 1]);
  assert.deepEqual(served, [...tails.keys()]);
});

test('a reader that is queued twice is served once, and a removed reader is not served', async () => {
  const turns = new TailScheduler();
  const served: string[] = [];
  const stays = () => served.push('stays');
  const leaves = () => served.push('leaves');
  for (const tail of [stays, leaves, stays]) turns.wait(tail);
  turns.leave(leaves);
  await nextTurn();
  await nextTurn();
  assert.deepEqual(served, ['stays']);
});

test('readers that have caught up share a read, and all get everything in order', async (t) => {
  const world = await worldOf(t);
  const { partition } = world;
  let reads = 0;
  const read = partition.readApplied.bind(partition);
  partition.readApplied = (range) => {
    reads++;
    return read(range);
  };
  const tails = Array.from({ length: ITERATION_TAILS_MAX }, () => openTail(world, {}));
  await Promise.all(tails.map((tail) => tail.next(1)));
  const entries = 5;
  for (let offset = 1; offset <= entries; offset++) {
    partition.commit([parseEnvelope(transactionOf(offset), { transactionBytesMax: 4096, locksMax: 2 })]);
    await until(() => tails.every(({ messages }) => messages.flatMap(({ batches }) => batches).length === offset));
  }
  for (const { messages, call } of tails) {
    const offsets = messages.flatMap(({ batches }) => batches.map(({ firstOffset }) => firstOffset));
    assert.deepEqual(offsets, [1, 2, 3, 4, 5]);
    call.cancel();
  }
  assert.equal(reads, entries);
});
