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
import { SubmitFilter } from '../../../cmd/chaos/traffic/grpc-writes.ts';
import { startHttpProxy } from '../../../cmd/chaos/traffic/http-proxy.ts';
import { Traffic } from '../../../cmd/chaos/traffic/traffic.ts';
import { startGateway } from '../../support/gateway.ts';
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
      const { accounts, traffic, inject, isCommitted } = await connect();
      const { outcome } = await inject(name);
      const pay = () => accounts.transfer({ key: name, ...PAY });
      for (const _attempt of [1, 2]) await assert.rejects(pay(), { code: 'DEADLINE', outcome: 'unknown' });
      assert.deepEqual([...traffic.unresolved.values()], [{ key: name, kind: 'ledgerline.account.transfer', fault: name }]);
      assert.equal(await isCommitted(name), committed.atOnce);
      await accounts.transfer({ key: `other ${name}`, ...PAY });
      assert.equal((await outcome)?.tookEffect, true);
      assert.equal((await pay()).duplicate, committed.finally);
      assert.equal(traffic.unresolved.size, 0);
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

test('the gRPC proxy relays packed legs and compact results, and replaces one result inside a run', async (context) => {
  const [requests, responses] = [
    context.mock.method(SubmitFilter.prototype, 'request'),
    context.mock.method(SubmitFilter.prototype, 'response'),
  ];
  const { accounts, traffic } = await connect();
  await accounts.open({ id: 'till', asset: 'EUR/2' });
  traffic.rule = ({ type, write }) => (type === 'response' && write?.key === 'run-2' ? 'fail' : 'pass');
  const results = await Promise.allSettled([1, 2, 3].map((at) => accounts.transfer({ key: `run-${at}`, ...PAY, to: 'till' })));
  assert.deepEqual(
    results.map((result) => (result.status === 'fulfilled' ? result.value.balances?.till : result.reason.outcome)),
    [1n, 'unknown', 3n],
  );
  const sent = requests.mock.calls.flatMap(({ result }) => v1.SubmitRequest.decode(result ?? assert.fail()).transactions);
  assert.notEqual(sent.filter(({ packedLegs }) => packedLegs?.length).length, 0);
  assert.notEqual(responses.mock.calls.flatMap(({ result }) => v1.SubmitResponse.decode(result ?? assert.fail()).runs).length, 0);
});

test('a write counts as resolved only after a final outcome, over gRPC and HTTP', async (context) => {
  const { ledger, accounts, traffic } = await connect();
  const gateway = await startGateway(cleanups, clusterUrl);
  const url = await startHttpProxy(gateway.http, { instance: 'service-1', traffic, tls: undefined, signal: context.signal });
  const call = async (path: string, init?: RequestInit) => (await fetch(`${url}/v1/${path}partition=2`, init)).text();
  const post = (path: string, body: object, headers = {}) =>
    call(path, { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(body) });
  const reads = [
    (key: string) => ledger.lookup(key, { partition: 2 }),
    (key: string) => accounts.transaction(key),
    (key: string) => call(`keys/${key}?`),
    (key: string) => call(`account-transactions/-?key=${key}&`),
  ];
  const writes = [
    (key: string) => ledger.resolve(key, { partition: 2 }),
    (key: string) => call(`keys/${key}/resolve?`, { method: 'POST' }),
    (key: string) => post('transfers?', { ...PAY, amount: '1' }, { 'idempotency-key': `"${key}"` }),
    (key: string) => post('transfer-batches?', { transfers: ['first', key].map((key) => ({ key, ...PAY, amount: '1' })) }),
  ];
  const resolves = async (ask: (key: string) => Promise<unknown>, key: string): Promise<boolean> => {
    traffic.unresolved.set(key, { key, kind: 'pay', fault: 'late-commit' });
    await ask(key);
    return !traffic.unresolved.has(key);
  };
  await accounts.transfer({ key: 'is paid', ...PAY });
  for (const read of reads)
    assert.deepEqual([await resolves(read, 'is paid'), await resolves(read, 'unused')], [true, false], String(read));
  for (const [at, write] of writes.entries()) assert.equal(await resolves(write, `unused ${at}`), true, String(write));
});
