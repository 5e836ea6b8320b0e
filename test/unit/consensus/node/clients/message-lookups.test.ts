// The key reads of admission on a slow disk: their number, their order, and the validity of shared results.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LOOKUP_ROUND_KEYS_MAX, LOOKUP_STREAM_READS_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import { envelopeOf, leg, reverse, unlimited } from '../../ledger/model-leader.ts';
import { outcomesOf, withSlowKeys } from './slow-keys.ts';

test('a long message is admitted in order while its later keys are still unread', async (t) => {
  const { connect, named, disk } = await withSlowKeys(t, { keyMs: 2 });
  const answers = await connect().send(named(500)).all();
  assert.ok((answers[0] ?? assert.fail()).waitedMs < 3 * LOOKUP_ROUND_KEYS_MAX);
  assert.ok(answers.every(({ result }, at) => result.offset === at + 1));
  assert.equal(disk.reads, 500);
});

test('a resend joins the reads of its earlier attempt, whether or not they have ended', async (t) => {
  const { connect, named, disk, time } = await withSlowKeys(t, { keyMs: 2 });
  const batch = named(300);
  for (const pauseMs of [0, 200]) {
    const client = connect();
    client.send(batch);
    await time.pass(150);
    client.close();
    await time.pass(pauseMs);
  }
  assert.deepEqual(outcomesOf(await connect().send(batch).all()), ['duplicate', 'new']);
  assert.equal(disk.reads, 300);
});

test('the reads of a closed stream stop', async (t) => {
  const { connect, named, disk, time } = await withSlowKeys(t, { keyMs: 2 });
  const client = connect();
  for (let message = 0; message < 5; message++) client.send(named(100));
  await time.pass(10);
  client.close();
  await time.pass(1_200);
  assert.equal(disk.reads, LOOKUP_STREAM_READS_MAX);
});

test('a remembered read does not hide a key that has since been flushed', async (t) => {
  const { cluster, host, connect, named } = await withSlowKeys(t, { keyMs: 2 });
  const batch = named(2);
  assert.deepEqual(outcomesOf(await connect().send(batch).all()), ['new']);
  await cluster.snapshot();
  assert.equal(await host.ports.keyIndex.appliedOffset(1), 2);
  assert.deepEqual(outcomesOf(await connect().send(batch).all()), ['duplicate']);
});

test('a small client waits for one turn of each busy stream', async (t) => {
  const { connect, named, time } = await withSlowKeys(t, { keyMs: 1 });
  for (let job = 0; job < 20; job++) connect().send(named(200));
  await time.pass(50);
  const [answer] = await connect().send(named(1)).all();
  assert.ok(answer?.result.kind === 'committed' && answer.waitedMs < 700, JSON.stringify(answer));
});

test('a long message of refunds reads as many keys for each as a single refund', async (t) => {
  const { cluster, connect, disk } = await withSlowKeys(t, { keyMs: 0.25 });
  const { send } = connect();
  const keys = Array.from({ length: 101 }, (_, at) => `pay-${at}`);
  await send([envelopeOf('open', unlimited('a', 'b')), ...keys.map((key) => envelopeOf(key, [leg('a', 'b', 5n)]))]).all();
  await cluster.snapshot();
  const readsEach = async (originals: readonly string[]): Promise<number> => {
    const before = disk.reads;
    assert.deepEqual(outcomesOf(await send(originals.map((key) => envelopeOf(`undo-${key}`, [reverse(key)]))).all()), ['new']);
    return (disk.reads - before) / originals.length;
  };
  // Its own key, that of the original, and the two records that an earlier refund would have left.
  assert.deepEqual([await readsEach(keys.slice(0, 1)), await readsEach(keys.slice(1))], [4, 4]);
});
