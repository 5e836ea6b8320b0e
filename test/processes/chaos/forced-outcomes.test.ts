// The faults that force unknown outcomes, through the gRPC proxy and a real node: what the caller is told, and what the
// log has afterwards.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Client, credentials, status } from '@grpc/grpc-js';
import { Ledgerline } from '@ledgerline/client';
import { asBuffer, ledgerService, v1 } from '#protocol';
import type { FaultContext } from '../../../cmd/chaos/faults/fault.ts';
import { OUTCOME_FAULTS } from '../../../cmd/chaos/faults/outcome-faults.ts';
import { startGrpcProxy } from '../../../cmd/chaos/traffic/grpc-proxy.ts';
import { Traffic } from '../../../cmd/chaos/traffic/traffic.ts';
import { Cleanups, startCluster, until } from '../../support/processes.ts';

const PAY = { from: 'cards', to: 'shop', amount: 1n };
/** Far beyond the duration of the test, so that only the proxy can end a call. */
const DEADLINE_MS = 3_600_000;
const cleanups = new Cleanups();
let clusterUrl: string;

before(async () => {
  clusterUrl = (await startCluster(cleanups, { nodes: 1, partitions: 2 })).url;
});
after(() => cleanups.run());

/** An SDK client that has made one write to partition 2 through a new proxy. */
async function connect() {
  const closed = new AbortController();
  const traffic = new Traffic();
  const url = await startGrpcProxy(clusterUrl, { instance: 'service-1', traffic, tls: undefined, signal: closed.signal });
  const ledger = await Ledgerline.connect(url, { defaultDeadlineMs: DEADLINE_MS });
  cleanups.after(() => ledger.close().finally(() => closed.abort()));
  const accounts = ledger.accounts({ partition: 2 });
  await accounts.open(['cards', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.transfer({ key: url, ...PAY });
  const inject = async (name: string) => {
    const context = { traffic, services: { launchedAt: Number.NEGATIVE_INFINITY }, holdMs: 0, signal: closed.signal, begin: () => {} };
    const outcome = OUTCOME_FAULTS.find((fault) => fault.name === name)?.inject(context as unknown as FaultContext);
    await setImmediate();
    return { outcome };
  };
  const isCommitted = async (named: string) => (await ledger.lookup({ named, partition: 2 })).kind === 'committed';
  return { url, ledger, accounts, traffic, inject, isCommitted };
}

/** Returns the gRPC status of a failed call, or the outcome of its refusal. */
function submitOne(url: string, key: string | Buffer): Promise<string | undefined> {
  const client = new Client(url.replace('ledgerline://', ''), credentials.createInsecure());
  const request = v1.SubmitOneRequest.encode({ partition: 2, transaction: { type: 't', namedKey: Buffer.from(key) } }).finish();
  return new Promise((resolve) => {
    client.makeUnaryRequest(ledgerService.submitOne.path, asBuffer, v1.SubmitOneResponse.decode, request, (error, reply) => {
      client.close();
      resolve(error === null ? v1.Outcome[reply?.result?.refusal?.outcome ?? 0] : status[error.code]);
    });
  });
}

describe('the gRPC proxy', { concurrency: true }, () => {
  for (const [name, committed, reply] of [
    ['unknown-committed', { atOnce: true, finally: true }, 'OUTCOME_UNKNOWN'],
    ['unknown-uncommitted', { atOnce: false, finally: false }, 'OUTCOME_UNKNOWN'],
    ['late-commit', { atOnce: false, finally: true }, 'DEADLINE_EXCEEDED'],
    ['lost-response', { atOnce: true, finally: true }, 'UNAVAILABLE'],
  ] as const) {
    test(`${name} fails a call of the SDK and its retry, whatever their deadline`, async () => {
      const { accounts, inject, isCommitted } = await connect();
      const { outcome } = await inject(name);
      const pay = () => accounts.transfer({ key: name, ...PAY });
      for (const _attempt of [1, 2]) await assert.rejects(pay(), { code: 'DEADLINE', outcome: 'unknown' });
      assert.equal(await isCommitted(name), committed.atOnce);
      await accounts.transfer({ key: `other ${name}`, ...PAY });
      assert.equal((await outcome)?.tookEffect, true);
      assert.equal((await pay()).duplicate, committed.finally);
    });

    test(`${name} fails SubmitOne with ${reply}`, async () => {
      const { url, inject, isCommitted } = await connect();
      const { outcome } = await inject(name);
      const key = `one ${name}`;
      assert.deepEqual([await submitOne(url, key), await isCommitted(key)], [reply, committed.atOnce]);
      assert.deepEqual([(await outcome)?.tookEffect, await isCommitted(key)], [true, committed.finally]);
    });
  }

  test('fails each step of a workflow in turn, but not the reaction to a failure', async () => {
    const { accounts, inject } = await connect();
    const pay = (key: string, type?: string) => accounts.transfer({ key, type, ...PAY });
    await pay('fee-1', 'fee');
    const { outcome } = await inject('unknown-uncommitted');
    await assert.rejects(pay('payment-2'), { outcome: 'unknown' });
    await pay('refund-2', 'refund');
    await until('the payment succeeds', () => pay('payment-2').then(Boolean, () => false));
    await assert.rejects(pay('fee-2', 'fee'), { outcome: 'unknown' });
    assert.match((await outcome)?.evidence ?? '', /under the key payment-2, 1 attempt of fee under the key fee-2$/);
  });

  test('does not take the retry of a late commit for a new write', async () => {
    const { accounts, inject } = await connect();
    const pay = (key: string) => accounts.transfer({ key, ...PAY });
    const late = await inject('late-commit');
    await assert.rejects(pay('delivered'), { outcome: 'unknown' });
    await late.outcome;
    const next = await inject('unknown-uncommitted');
    assert.equal((await pay('delivered')).duplicate, true);
    await assert.rejects(pay('discarded'), { outcome: 'unknown' });
    await next.outcome;
  });

  test('distinguishes keys that are not UTF-8', async () => {
    const { url, inject } = await connect();
    const { outcome } = await inject('unknown-uncommitted');
    assert.equal(await submitOne(url, Buffer.of(0xfe)), 'OUTCOME_UNKNOWN');
    assert.equal(await submitOne(url, Buffer.of(0xff)), v1.Outcome[0]);
    assert.equal((await outcome)?.evidence, 'failed 1 attempt of t under the key fe');
  });

  test('lets no item of a list overtake one that it withholds', async () => {
    const { accounts, traffic, isCommitted } = await connect();
    traffic.rule = ({ write }) => (write?.key === 'b' ? 'fail' : 'pass');
    const results = await accounts.transferMany(['a', 'b', 'c'].map((key) => ({ key, ...PAY })));
    assert.deepEqual(
      results.map((result) => result.ok || result.error.outcome),
      [true, 'unknown', 'none'],
    );
    assert.deepEqual(await Promise.all(['a', 'b', 'c'].map(isCommitted)), [true, false, false]);
    assert.equal(traffic.counts.acknowledged, 2);
  });

  test('advertises its own address, reports events, and passes on errors', async () => {
    const { url, ledger, accounts, traffic } = await connect();
    assert.deepEqual(
      (await ledger.members()).members.map(({ clientAddress }) => `ledgerline://${clientAddress}`),
      [url],
    );
    assert.equal(traffic.firstTimes.has('event'), false);
    for await (const { offset } of ledger.tail({ partition: 2, from: 1, to: 1 })) assert.equal(offset, 1);
    assert.equal(traffic.firstTimes.has('event'), true);
    await assert.rejects(accounts.transfer({ key: 'declined', ...PAY, to: 'nobody' }), { code: 'DECLINED' });
    assert.equal(traffic.counts.rejected, 1);
  });
});
