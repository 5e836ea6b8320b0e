// When a read that waits for its budget leaves the queue.
import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { CLIENT_READS_BYTES_MAX } from '../../../../consensus/vocabulary/limits.ts';
import { ReadBudgets, type ReadKind } from '../../../../rpc/clients/call-reads.ts';
import { ClientUsage } from '../../../../rpc/limits/client-usage.ts';

/** The budget of `kind` is full until `finish` is called. */
function fullQueues(kind: ReadKind) {
  const queues = new ReadBudgets();
  const { calls } = new ClientUsage('a');
  const start = (read: () => Promise<unknown>, deadline = Number.POSITIVE_INFINITY) => {
    const call = Object.assign(new EventEmitter(), { cancelled: false, getDeadline: () => deadline });
    return { call, result: queues.of(call, calls).schedulerOf(1, kind)(CLIENT_READS_BYTES_MAX, read) };
  };
  let finish = (): void => undefined;
  start(() => new Promise<void>((resolve) => (finish = resolve)));
  return { start, finish };
}

test('a cancelled read leaves the queue at once, and the next one takes its place', async () => {
  const { start, finish } = fullQueues('lookup');
  const [left, next] = [start(() => assert.fail('it has started')), start(async () => 'read')];
  left.call.emit('cancelled');
  await assert.rejects(left.result, { code: 'OVERLOADED' });
  finish();
  assert.equal(await next.result, 'read');
  assert.equal(next.call.listenerCount('cancelled'), 0);
});

for (const kind of ['report', 'short'] as const)
  test(`only a report is refused a second before its deadline, or after half of a shorter time: ${kind}`, async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
    const { start, finish } = fullQueues(kind);
    const startWith = (leftMs: number) => start(async () => 'read', Date.now() + leftMs).result.catch(() => 'refused');
    const reads = [4_000, 4_001].map(startWith);
    t.mock.timers.tick(2_600);
    reads.push(...[800, 802].map(startWith));
    t.mock.timers.tick(400);
    finish();
    const late = kind === 'report' ? 'refused' : 'read';
    assert.deepEqual(await Promise.all(reads), [late, 'read', late, 'read']);
  });
