// The built-in workloads against the in-memory ledger: they produce every kind of call, and stay within their prefix.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { type Call, callSchema, isWrite } from '../../../../../cmd/chaos/record/calls.ts';
import type { RunEvent } from '../../../../../cmd/chaos/record/run-record.ts';
import { startWorkloads, WORKLOAD_NAMES } from '../../../../../cmd/chaos/workloads/workloads.ts';
import { keyJson } from '../../../../../rpc/formats/transaction-json.ts';
import { until } from '../../../../support/until.ts';

const OPERATIONS = 'open transfer hold adjust capture release reverse submit list-append read-lists read-balances tail'.split(' ');
const REFUND_FIELDS = ['amounts', 'reinstate', 'sources'];
const EXPECTED = [
  ...REFUND_FIELDS,
  ...OPERATIONS.map((op) => `${op} ok`),
  'transfer declined',
  'duplicate',
  'tags',
  'effectiveAt',
  'force',
  'batch',
];

const fieldsOf = (call: Call): string[] => [call, ...('legs' in call ? call.legs : [])].flatMap(Object.keys);

test('the workloads perform every operation, and touch only keys and accounts under the prefix', async () => {
  await using testing = await memoryLedger();
  const { ledger, url } = testing;
  const nodes = (await ledger.status()).partitions[0]?.nodes.map(({ id }) => id) ?? [];
  const calls: Call[] = [];
  const missing = new Set(EXPECTED);
  const events: RunEvent[] = [];
  const workloads = await startWorkloads({
    names: WORKLOAD_NAMES,
    target: { url, connectOptions: {}, nodes: () => nodes },
    rate: 200,
    seed: 1,
    prefix: 'run/',
    record(call) {
      calls.push(call);
      if (call.outcome === 'ok') for (const field of fieldsOf(call)) missing.delete(field);
      missing.delete(isWrite(call) && call.duplicate ? 'duplicate' : `${call.op} ${call.outcome}`);
    },
    recordEvent: (event) => events.push(event),
  });
  await until(() => missing.size === 0).finally(workloads.stop);

  assert.deepEqual(
    events.map((event) => (event.kind === 'load' ? event.state : event)),
    ['started', 'stopped'],
  );
  for (const call of calls) callSchema.parse(call);
  assert.equal(new Set(calls.map(({ id }) => id)).size, calls.length);
  const names: string[] = [];
  for await (const { key, created = [], locks } of ledger.tail({ to: await ledger.committedOffset() }))
    names.push(...(created.length > 0 ? created : [String(keyJson(key))]), ...locks.map(({ name }) => Buffer.from(name).toString()));
  assert.deepEqual(
    names.filter((name) => !/^run\/(bank|list-append|log)\//.test(name)),
    [],
  );
});

test('the start fails, without starting the load, if the accounts cannot be opened', async () => {
  await using testing = await memoryLedger();
  await testing.ledger.accounts().open({ id: 'bank/fees', asset: 'USD/2' });
  const target = { url: testing.url, connectOptions: {}, nodes: () => [] };
  const options = { names: ['bank'], target, rate: 1, seed: 1, prefix: '', record: () => {}, recordEvent: () => assert.fail('an event') };
  await assert.rejects(startWorkloads(options), /could not set up its accounts: open failed with DECLINED/);
});
