// The results of a large response reach their callers in slices. Whatever happens between two slices, a call whose
// result has arrived keeps that result.
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import type { CallOptions, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { SLICE_CALLS } from '#client-sdk/dist/src/submit/submit-stream.js';
import { ledgerline } from '#client-sdk/gen/client.js';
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

  /** Prevents the next slice of the stream, so that only the event under test can deliver the remaining results. */
  function stayPaused(t: TestContext): void {
    const { setImmediate } = globalThis;
    const callerInSdk = () => /dist.src.submit.([a-z-]+)/.exec(String(new Error().stack))?.[1];
    t.mock.method(globalThis, 'setImmediate', (...args: Parameters<typeof setImmediate>) =>
      callerInSdk() === 'submit-stream' ? undefined : setImmediate(...args),
    );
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

  test('are not affected by a signal, which still ends a queued call unsent', async () => {
    const controller = new AbortController();
    const { rest } = await firstSlice({ signal: controller.signal });
    const queued = submit({ signal: controller.signal });
    controller.abort();
    await Promise.all([rest, queued]);
    assert.deepEqual(results, [...COMMITTED, 'ABORTED none']);
  });

  test('are not affected by a deadline, which still ends a call without a result', async (t) => {
    const node = cluster.node('n1');
    node.submitScript = () => (node.submits > COUNT ? 'lost' : undefined);
    // Shorter than the timeouts of the stream, which would also deliver the results.
    const calls = Array.from({ length: COUNT + 1 }, () => submit({ deadlineMs: 700 }));
    await calls[0];
    stayPaused(t);
    await Promise.all(calls);
    assert.deepEqual(results, [...COMMITTED, 'DEADLINE unknown']);
  });

  test('are not retried after a failover, unlike a call without a result', async (t) => {
    const node = cluster.node('n1');
    node.submitScript = () => (node.submits === COUNT ? 'lost' : undefined);
    const { rest } = await firstSlice();
    stayPaused(t);
    cluster.elect('n2');
    node.breakStreams();
    await rest;
    assert.deepEqual(results, COMMITTED);
    assert.equal(cluster.node('n2').submits, 1);
  });

  test('end at an invalid result, after which the other calls are retried', async () => {
    const node = cluster.node('n1');
    node.reorder = (all) => (all.length === COUNT ? [...all.slice(0, -1), ...all.slice(0, 1), ...all.slice(-1)] : all);
    await (await firstSlice()).rest;
    assert.deepEqual(results, [...COMMITTED.slice(0, -1), `duplicate ${COUNT}`]);
  });

  test('of a run keep their offsets and balances', async () => {
    const node = cluster.node('n1');
    const balances = COMMITTED.flatMap((_, at) => [2, 1, 2 * at + 1]);
    node.submitScript = () => ({ kind: 'committed', offset: 1, duplicate: false });
    node.responseScript = () =>
      Buffer.from(ledgerline.client.v1.SubmitResponse.encode({ runs: [{ firstId: 1, firstOffset: 1, count: COUNT, balances }] }).finish());
    const calls = COMMITTED.map(async (_, at) => {
      const receipt = await ledger.accounts().transfer({ key: `k${at}`, from: 'a', to: 'b', amount: 1n });
      results.push(`${receipt.offset} ${receipt.balances?.b}`);
    });
    await calls[SLICE_CALLS - 1];
    assert.equal(results.length, SLICE_CALLS);
    await Promise.all(calls);
    assert.deepEqual(
      results,
      COMMITTED.map((_, at) => `${at + 1} ${at}`),
    );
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
