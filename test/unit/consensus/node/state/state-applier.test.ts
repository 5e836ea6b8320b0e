// The state continues from its actual position, even after loading a state that is behind the previous one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateApplier } from '../../../../../consensus/node/state/state-applier.ts';
import type { DeltasOf } from '../../../../../consensus/ports/state-store.ts';
import { encodeBatch } from '../../../../../consensus/vocabulary/batch.ts';
import type { Entry } from '../../../../../consensus/vocabulary/types.ts';
import { entry } from '../../../../support/entries.ts';
import { TestState, testStateStore } from '../../../../support/memory-stores.ts';
import { TestCluster, valuesOf } from '../../../../support/node-cluster.ts';
import { partitionContext } from '../../../../support/partition-context.ts';
import { submissionOf } from '../../../../support/submissions.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const bytes = (text: string) => new Uint8Array(Buffer.from(text));

/** An entry with one transaction that has deltas. Its offset equals its index. */
function withDeltas(index: number): Entry {
  const submission = { ...submissionOf(bytes(`k${index}`), new Uint8Array(16).fill(index)), hasDeltas: true };
  return { ...entry({ index }), payload: encodeBatch([submission]) };
}

async function* none(): AsyncGenerator<never> {
  // No pairs.
}

test('every delta is applied after loading a state that is behind the previous one', async () => {
  const time = new VirtualTime();
  const stored = new TestState();
  const store = testStateStore(() => stored);
  stored.progress = { index: 9, offset: 9 };
  const deltasOf: DeltasOf = (transaction) => [{ kind: 'put', key: transaction, value: bytes('yes') }];
  const state = new StateApplier(partitionContext({ stateStore: store, timers: time, deltasOf }), stored.progress);
  await state.pause();
  await store.load(1, none(), { index: 5, offset: 5 });
  state.resume({ index: 5, offset: 5 });
  assert.deepEqual(state.progress, { index: 5, offset: 5 });
  for (let index = 6; index <= 10; index++) {
    state.take(withDeltas(index), { hasDeltas: true });
    await time.pass(100);
    assert.deepEqual([stored.progress, state.progress], Array(2).fill({ index, offset: index }));
  }
  assert.deepEqual([...stored.pairs.keys()], ['k6', 'k7', 'k8', 'k9', 'k10']);
  await state.close();
});

test('a node whose state was ahead of the snapshot that repairs its log converges with the others', async () => {
  const cluster = await TestCluster.withCommitted(4, { retention: { keep: 'snapshot' } });
  const host = await cluster.follower();
  const others = cluster.hosts.filter((other) => other !== host);
  host.snapshots.failure = new Error('this node takes none');
  await cluster.commitMany(8);
  await cluster.snapshot(others);
  await cluster.commitMany(8);
  const point = await cluster.snapshot(others);
  // More than fits into one write of the state.
  const stream = cluster.partition(await cluster.leading()).openSubmitStream();
  let committed = 0;
  for (let message = 0; message < 5; message++) {
    const many = Array.from({ length: 260 }, (_, at) => cluster.submission([['put', `after${message}.${at}`, 'x'.repeat(4_000)]]));
    stream.submit(many, (_, result) => {
      if (result.kind === 'committed') committed++;
    });
  }
  await cluster.time.until(() => committed === 5 * 260);
  await cluster.caughtUp();
  await cluster.time.pass(200);
  assert.ok(host.state.progress.index > point + 10, 'the state is further than the snapshot');
  await cluster.stop(host);
  host.log.corrupt(3, point + 1, { noticed: true });
  await cluster.start(host);
  await cluster.caughtUp();
  assert.equal(cluster.logged(host, 'began-anew').length, 1);
  const last = await cluster.commit([['put', 'last', 'yes']]);
  const leader = await cluster.leading();
  assert.deepEqual(valuesOf(await cluster.get(host, ['last'], last)), valuesOf(await cluster.get(leader, ['last'], last)));
  assert.deepEqual([...host.state.pairs.keys()].sort(), [...leader.state.pairs.keys()].sort());
  await cluster.close();
});

// The next entries to apply turn out to be damaged, and the others have compacted them. The node must continue without
// a restart.
for (const isWiped of [false, true]) {
  test(`damage that the applier hits and the others have compacted is skipped with their snapshot${isWiped ? ', without a state from before' : ''}`, async () => {
    const cluster = await TestCluster.started(3, { retention: { keep: 'snapshot' } });
    const host = await cluster.follower();
    const others = cluster.hosts.filter((other) => other !== host);
    host.snapshots.failure = new Error('this node takes none');
    for (let round = 0; round < 2; round++) {
      await cluster.commitMany(8);
      await cluster.snapshot(others);
    }
    await cluster.commitMany(3);
    await cluster.caughtUp();
    await cluster.time.pass(200);
    await cluster.stop(host);
    host.log.corrupt(1, 2, { noticed: false });
    if (isWiped) host.state.clear();
    if (isWiped) host.keyIndex.clear();
    await cluster.start(host);
    await cluster.caughtUp();
    host.snapshots.failure = undefined;
    const last = await cluster.commit([['put', 'last', 'yes']], { named: true });
    const leader = await cluster.leading();
    await cluster.get(leader, [], last);
    await cluster.get(host, [], last);
    assert.deepEqual([...host.state.pairs].sort(), [...leader.state.pairs].sort());
    assert.deepEqual(
      host.log.calls.filter((call) => call.startsWith('reset')),
      [],
    );
    const index = await cluster.snapshot();
    assert.deepEqual((await host.keyIndex.stored()).keys, (await leader.keyIndex.stored()).keys);
    const digests = cluster.hosts.map(({ snapshots }) =>
      Buffer.from(snapshots.list().find((info) => info.index === index)?.fileDigest ?? []),
    );
    assert.ok(digests.every((digest) => digest.length === 32 && digest.equals(digests[0] as Buffer)));
    await cluster.close();
  });
}
