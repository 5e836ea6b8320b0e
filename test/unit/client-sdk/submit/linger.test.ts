// When a partial message waits for the results of the previous one. Timers are mocked, so only a test can fire them.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { FakeCluster } from '../../../support/fake-server.ts';

/** A client with `count` calls in flight, which the node never answers. */
async function withStuckCalls(t: TestContext, count: number) {
  const cluster = await FakeCluster.start(1);
  const ledger = await Ledgerline.connect(cluster.url);
  t.after(async () => {
    t.mock.timers.reset();
    await ledger.close();
    cluster.stop();
  });
  const submit = (length: number) => Promise.allSettled(Array.from({ length }, () => ledger.submit({ type: 't', data: '' })));
  await submit(1);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const node = cluster.node('n1');
  node.submitScript = () => (node.submits <= 1 + count ? 'lost' : undefined);
  void submit(count);
  while (node.submits <= count) await setImmediate();
  return { submit, laterMessages: () => node.submitMessages.slice(2) };
}

test('calls behind eight unanswered ones share a message after 20 ms, and later calls do not wait', async (t) => {
  const { submit, laterMessages } = await withStuckCalls(t, 8);
  const first = submit(1);
  await setImmediate();
  t.mock.timers.tick(19);
  const second = submit(6);
  await setImmediate();
  t.mock.timers.tick(1);
  await Promise.all([first, second]);
  await submit(1);
  assert.deepEqual(laterMessages(), [7, 1]);
});

for (const [stuck, count] of [
  [7, 1],
  [8, 8],
  [1_000, 320],
] as const) {
  test(`a message of ${count} is sent at once behind ${stuck} unanswered calls`, async (t) => {
    const { submit, laterMessages } = await withStuckCalls(t, stuck);
    await submit(count);
    assert.deepEqual(laterMessages(), [count]);
  });
}
