// The timeouts of a call's attempts, and the time that it allows a node, if the work is always slow.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { decodeReadStateRequest, encodeReadStateResponse, NodeConnection, TransportError } from '@ledgerline/client/internal';
import { FakeCluster } from '../../../support/fake-server.ts';

type Slow = (request: Buffer, timeoutMs: number) => { readonly elapsedMs: number; readonly response?: Buffer | Error } | undefined;

/** `slow` decides how a read of the state ends. Its time passes at once. */
async function setUp(t: TestContext, slow: Slow) {
  const cluster = await FakeCluster.start(1);
  const ledger = await Ledgerline.connect(cluster.url, { defaultDeadlineMs: 600_000 });
  t.after(() => ledger.close().finally(() => cluster.stop()));
  const [now, { unary }] = [performance.now.bind(performance), NodeConnection.prototype];
  let skippedMs = 0;
  t.mock.method(performance, 'now', () => now() + skippedMs);
  t.mock.method(NodeConnection.prototype, 'unary', async function (this: NodeConnection, ...call: Parameters<typeof unary>) {
    const [method, request, { timeoutMs }] = call;
    const { elapsedMs = 0, response = undefined } = (method === 'readState' && slow(request, timeoutMs)) || {};
    skippedMs += elapsedMs;
    if (response instanceof Error) throw response;
    return response ?? unary.apply(this, call);
  });
  return { cluster, ledger };
}

test('the timeout doubles until a read of ten seconds completes', async (t) => {
  const timeouts: number[] = [];
  const { ledger } = await setUp(t, (_, timeoutMs) => {
    const isLate = timeouts.push(timeoutMs) < 7 && timeoutMs < 10_000;
    return isLate ? { elapsedMs: timeoutMs, response: new TransportError('n1', 'Deadline exceeded') } : undefined;
  });
  await ledger.state().get('a');
  assert.deepEqual(timeouts, [1_000, 2_000, 4_000, 8_000, 16_000]);
});

test('a node that always needs five seconds to catch up gets them', async (t) => {
  const waits: number[] = [];
  const { cluster, ledger } = await setUp(t, (request) => {
    const { timeoutMs } = decodeReadStateRequest(request, 1);
    if (waits.push(timeoutMs) === 7 || timeoutMs >= 5_000) return undefined;
    const answer = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } as const;
    return { elapsedMs: timeoutMs, response: encodeReadStateResponse({ hello: cluster.node('n1').hello, answer }) };
  });
  await ledger.state().get('a');
  assert.deepEqual(waits, [800, 1_600, 3_200, 6_400]);
});

const READS = {
  readState: (ledger: Ledgerline, signal: AbortSignal) => ledger.state().get('a', { at: 0, signal }),
  readAccounts: (ledger: Ledgerline, signal: AbortSignal) => ledger.accounts().get('a', { signal }),
};

// After an election, the extended attempt of a read must not wait for the one node that cannot serve it.
for (const [name, read] of Object.entries(READS)) {
  for (const fault of ['isCutOff', 'isSilent', 'isSlow'] as const) {
    test(`an extended attempt of ${name} ${fault === 'isSlow' ? 'waits for' : 'leaves'} a node that ${fault}`, async (t) => {
      const cluster = await FakeCluster.start(3);
      const ledger = await Ledgerline.connect(cluster.url, { defaultDeadlineMs: 600_000 });
      t.after(() => ledger.close().finally(() => cluster.stop()));
      const [now, { unary }] = [performance.now.bind(performance), NodeConnection.prototype];
      const done = new AbortController();
      let skippedMs = 0;
      let hasLeft: boolean | undefined;
      t.mock.method(performance, 'now', () => now() + skippedMs);
      t.mock.method(NodeConnection.prototype, 'unary', async function (this: NodeConnection, ...call: Parameters<typeof unary>) {
        const [method, , { timeoutMs, signal }] = call;
        if (method !== name) return unary.apply(this, call);
        if (timeoutMs < 8_000) skippedMs += timeoutMs;
        else {
          // The shorter attempt of another call has timed out on a slow node.
          if (fault === 'isSlow') this.isFailing = true;
          else cluster.node(this.node ?? '')[fault] = true;
          hasLeft = await sleep(fault === 'isSlow' ? 1_000 : 5_000, false, { signal: signal as AbortSignal }).catch(() => true);
          done.abort();
        }
        throw new TransportError(this.address, 'Deadline exceeded');
      });
      await assert.rejects(read(ledger, done.signal), { code: 'ABORTED' });
      assert.equal(hasLeft, fault !== 'isSlow');
    });
  }
}

test('an extended attempt of a scan leaves a node that is cut off', async (t) => {
  const cluster = await FakeCluster.start(3);
  const ledger = await Ledgerline.connect(cluster.url);
  t.after(() => ledger.close().finally(() => cluster.stop()));
  let attempts = 0;
  for (const node of cluster.nodes.values()) {
    node.accountScanScript = () => {
      if (++attempts !== 2) return [{ kind: 'refused', code: attempts === 1 ? 'OVERLOADED' : 'TOO_LARGE', outcome: 'none' }];
      node.isCutOff = true;
      return 'wait';
    };
  }
  await assert.rejects(ledger.accounts().totals({ deadlineMs: 4_500 }), { code: 'TOO_LARGE' });
});
