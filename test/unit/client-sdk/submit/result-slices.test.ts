// The results of a large response reach their callers in slices. Whatever happens between two slices, a call whose
// result has arrived keeps that result.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { CallOptions, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { SLICE_CALLS } from '#client-sdk/dist/src/submit/result-slices.js';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster } from '../../../support/sdk-world.ts';

/** Three slices and one more result, which fit into one message. */
const COUNT = 3 * SLICE_CALLS + 1;
const COMMITTED = Array.from({ length: COUNT }, (_, at) => `offset ${at + 1}`);

describe('the results of a large response', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  /** In the order in which the promises settled. */
  let results: string[];
  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
    results = [];
  });

  function submit(options: CallOptions = {}): Promise<unknown> {
    return ledger.submit({ type: 't', data: '' }, options).then(
      ({ offset, duplicate }) => results.push(`${duplicate ? 'duplicate' : 'offset'} ${offset}`),
      ({ code, outcome }: LedgerlineError) => results.push(`${code} ${outcome}`),
    );
  }

  /** Submits `COUNT` calls, and resolves after the first slice. `rest` resolves after the last. */
  async function firstSlice(options: CallOptions = {}): Promise<{ readonly rest: Promise<unknown> }> {
    const calls = Array.from({ length: COUNT }, () => submit(options));
    await calls[SLICE_CALLS - 1];
    assert.equal(results.length, SLICE_CALLS);
    return { rest: Promise.all(calls) };
  }

  test('let the callers of each slice send their next calls in a separate message', async () => {
    const twice = () => submit().then(() => submit());
    await Promise.all(Array.from({ length: 3 * SLICE_CALLS }, twice));
    assert.deepEqual(cluster.node('n1').submitMessages, [3 * SLICE_CALLS, SLICE_CALLS, SLICE_CALLS, SLICE_CALLS]);
  });

  test('keep their order, also among rejections and the results of a later response', async () => {
    const node = cluster.node('n1');
    node.submitScript = () => (node.submits === COUNT - 1 ? { kind: 'refused', code: 'TOO_LARGE', outcome: 'none' } : undefined);
    const { rest } = await firstSlice();
    await Promise.all([rest, submit()]);
    assert.deepEqual(results, [...COMMITTED.slice(0, -2), 'TOO_LARGE none', ...COMMITTED.slice(-2)]);
  });

  test('are not affected by a signal', async () => {
    const controller = new AbortController();
    const { rest } = await firstSlice({ signal: controller.signal });
    controller.abort();
    await rest;
    assert.deepEqual(results, COMMITTED);
  });

  test('are not affected by a deadline, which still ends a call without a result', async (t) => {
    const node = cluster.node('n1');
    node.submitScript = () => (node.submits > COUNT ? 'lost' : undefined);
    const calls = Array.from({ length: COUNT + 1 }, () => submit({ deadlineMs: 1_000 }));
    // The next slice starts only after the deadline.
    const { setImmediate } = globalThis;
    await calls[0];
    const held: (() => void)[] = [];
    const mock = t.mock.method(globalThis, 'setImmediate', (callback: () => void) => void held.push(callback));
    await ledger.transact({ type: 't', deadlineMs: 1_100 }, () => new Promise(() => {})).catch(() => {});
    assert.equal(results.length, SLICE_CALLS);
    mock.mock.restore();
    for (const callback of held) setImmediate(callback);
    await Promise.all(calls);
    assert.deepEqual(results, [...COMMITTED, 'DEADLINE unknown']);
  });

  test('are not retried after a failover, unlike a call without a result', async () => {
    const node = cluster.node('n1');
    node.submitScript = () => (node.submits === COUNT ? 'lost' : undefined);
    const { rest } = await firstSlice();
    cluster.elect('n2');
    node.breakStreams();
    await rest;
    assert.deepEqual(results, COMMITTED);
    assert.equal(cluster.node('n2').submits, 1);
  });

  test('are delivered before close() resolves, and a call without a result is unknown', async () => {
    const node = cluster.node('n1');
    node.submitScript = () => (node.submits === COUNT ? 'lost' : undefined);
    const { rest } = await firstSlice();
    await ledger.close();
    assert.deepEqual(results.slice(0, COUNT - 1), COMMITTED.slice(0, -1));
    await rest;
    assert.equal(results.at(-1), 'CLOSED unknown');
  });

  test('are delivered before a graceful close() resolves', async () => {
    await firstSlice();
    await ledger.close({ finish: true });
    assert.deepEqual(results, COMMITTED);
  });
});
