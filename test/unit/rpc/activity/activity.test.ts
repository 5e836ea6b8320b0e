// The Activity call: the bounds and estimates of its statistics, and what `ledger.activity()` reports of a real node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, type NodeActivity } from '@ledgerline/client';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';
import { ROLE_CHANGES_PER_PARTITION_MAX, RoleHistory } from '../../../../rpc/activity/role-history.ts';
import { WriteStatistics } from '../../../../rpc/activity/write-statistics.ts';

const ONE_WRITE = { acknowledged: 1, failed: 0, latencyMs: 1 };

/** Polls the only node of a ledger until its activity satisfies `isComplete`. */
async function activityWhen(ledger: Ledgerline, isComplete: (node: NodeActivity) => boolean): Promise<NodeActivity> {
  for (const deadline = performance.now() + 60_000; ; await sleep(20)) {
    const [node] = (await ledger.activity()).nodes;
    if (node !== undefined && isComplete(node)) return node;
    assert.ok(performance.now() < deadline, JSON.stringify(node));
  }
}

test('a second is reported once it is complete, with percentiles that are weighted by transactions', () => {
  const statistics = new WriteStatistics();
  statistics.record({ acknowledged: 98, failed: 0, latencyMs: 2 }, 5_000);
  statistics.record({ acknowledged: 2, failed: 3, latencyMs: 300 }, 5_999);
  assert.deepEqual(statistics.intervals(0, 5_999), []);
  const [{ p50Ms, p99Ms, ...counts } = assert.fail()] = statistics.intervals(0, 6_000);
  assert.deepEqual(counts, { at: 5_000, acknowledged: 100, failed: 3 });
  assert.ok(Math.abs(p50Ms / 2 - 1) < 0.1 && Math.abs(p99Ms / 300 - 1) < 0.1, `${p50Ms} and ${p99Ms}`);
  assert.deepEqual(statistics.intervals(5_001, 6_000), []);
});

test('only five minutes are kept, and they stay in order when the clock is set back', () => {
  const statistics = new WriteStatistics();
  for (let second = 1; second <= 1_000; second++) statistics.record(ONE_WRITE, second * 1_000);
  assert.equal(statistics.intervals(0, 1_001_000).length, 300);
  statistics.record(ONE_WRITE, 702_000);
  assert.deepEqual(
    statistics.intervals(0, 703_000).map(({ at }) => at),
    [701_000, 702_000],
  );
  assert.deepEqual(statistics.intervals(0, 2_000_000), []);
});

test('the role history includes the last change before `since`, and elections elsewhere do not evict it', () => {
  const history = new RoleHistory();
  history.record({ at: 1, partition: 1, role: 'follower', term: 1 });
  history.record({ at: 2, partition: 1, role: 'follower', term: 2 });
  for (let term = 1; term <= 100; term++) history.record({ at: 10 + term, partition: 2, role: 'candidate', term });
  assert.equal(history.since(0).length, 1 + ROLE_CHANGES_PER_PARTITION_MAX);
  assert.deepEqual(history.since(110), [
    { at: 1, partition: 1, role: 'follower', term: 1 },
    { at: 109, partition: 2, role: 'candidate', term: 99 },
    { at: 110, partition: 2, role: 'candidate', term: 100 },
  ]);
});

test('a node reports its roles, its acknowledged and failed writes, and its clients with their tails', async (t) => {
  const memory = await memoryLedger({ partitions: 2 });
  const reader = await Ledgerline.connect(memory.url, { name: 'reader', onBehalfOf: { name: 'ana', role: 'reader' } });
  t.after(async () => {
    await reader.close();
    await memory.close();
  });
  const { ledger } = memory;
  await ledger.submit({ type: 'pay', key: 'a', data: '1' });
  await ledger.submit({ type: 'pay', key: 'a', data: '1' });
  await assert.rejects(ledger.submit({ type: 'pay', key: 'a', data: '2' }), { code: 'KEY_REUSED' });
  await reader.tail({ from: 1 })[Symbol.asyncIterator]().next();
  const sum = ({ intervals }: NodeActivity, field: 'acknowledged' | 'failed') => intervals.reduce((total, one) => total + one[field], 0);
  const node = await activityWhen(ledger, (one) => sum(one, 'failed') > 0 && one.clients.some(({ tails }) => tails.length > 0));
  // A stalled client sends a transaction again, which is then counted again.
  assert.ok(sum(node, 'acknowledged') >= 2);
  assert.deepEqual(
    node.roleChanges.map(({ partition, role }) => `${partition} ${role}`),
    ['1 leader', '2 leader'],
  );
  const tailing = node.clients
    .filter(({ tails }) => tails.length > 0)
    .map(({ name, who, onBehalfOf, tails }) => ({ name, who, onBehalfOf, tails }));
  assert.deepEqual(tailing, [{ name: 'reader', who: undefined, onBehalfOf: 'ana', tails: [{ partition: 1, lag: 0 }] }]);
  await reader.close();
  await activityWhen(ledger, ({ clients }) => clients.every(({ name }) => name === 'testing'));
  await assert.rejects(ledger.activity({ since: -1 }), { code: 'INVALID' });
});
