// The transfer benchmark must detect wrong balances and count failed calls.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, type Tracer } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { Findings } from '../../bench/findings.ts';
import { markdownTable } from '../../bench/markdown-table.ts';
import { statementCall, tailCall } from '../../bench/transfers/builds/reads.ts';
import { summarize } from '../../bench/transfers/builds/report.ts';
import { Driver, type Round } from '../../bench/transfers/driver.ts';
import { parseResponse } from '../../bench/transfers/https-client.ts';
import { INSTRUMENT_NAMES, withInstrument } from '../../bench/transfers/instrumented.ts';
import { withAccounts, withoutReceipts, withPartitions } from '../../bench/transfers/ledgerline.ts';
import { ROWS, SIZING_ROWS, selectRows } from '../../bench/transfers/rows.ts';
import { CUSTOMERS, picker } from '../../bench/transfers/workloads.ts';

test('a round counts failed calls, and detects an acknowledged payment that was not made', async () => {
  await using memory = await memoryLedger();
  const system = await withAccounts(memory.ledger, []);
  const driver = new Driver({
    ...system,
    async pay(key, legs) {
      if (key === 'payment-1') return 'failed';
      if (key === 'payment-2') return await system.pay(key, legs).then(() => 'failed');
      return legs.length > 1 ? 'paid' : await system.pay(key, legs);
    },
  });
  const timing = { leadInSeconds: 0, seconds: 0.01 };
  assert.equal((await driver.round({ workload: 'random pairs', inFlight: 4 }, timing, 1)).failed, 2);
  for (const receipts of [true, false])
    assert.equal((await driver.round({ workload: 'one merchant', inFlight: 2, listLength: 10, receipts }, timing, 2)).failed, 0);
  await assert.rejects(driver.round({ workload: 'checkout, three legs', inFlight: 1 }, timing, 3), /balances of Ledgerline differ/);
});

test('random arrivals and instrumented lists pay once, and a round without its spans or events is refused', async (t) => {
  await using memory = await memoryLedger();
  const connect = async (options: { readonly tracer?: Tracer }) => {
    const ledger = await Ledgerline.connect(memory.url, options);
    t.after(() => ledger.close());
    return ledger;
  };
  const plain = new Driver(await withAccounts(memory.ledger, []));
  const load = { workload: 'random pairs', inFlight: 1 } as const;
  assert.equal((await plain.atRate(load, { perSecond: 200, seconds: 0.05 })).count, 10);
  const lists = { ...load, listLength: 20, receipts: false };
  const timing = { leadInSeconds: 0, seconds: 0.001, settleMsMax: 0 };
  for (const name of INSTRUMENT_NAMES) {
    const system = await withInstrument(name, connect, []);
    assert.equal((await new Driver(system, plain).uncheckedRound(lists, timing, 1)).failed, 0);
  }
  await plain.checkBalances();
  const untraced = await withInstrument('sampled', () => connect({}), []);
  await assert.rejects(new Driver(untraced).uncheckedRound(lists, timing, 1), /must start spans/);
  const subscribed = await withInstrument('subscriber', () => connect({}), []);
  const endRound = subscribed.startRound?.();
  await plain.warmUp(load, 1);
  assert.throws(() => endRound?.(), /must have one event/);
});

test('an HTTP response is parsed only when it is complete', () => {
  const response = 'HTTP/1.1 422 Unprocessable Entity\r\nContent-Length: 2\r\n\r\n{}';
  for (let length = 0; length < response.length; length++) assert.equal(parseResponse(response.slice(0, length)), undefined);
  assert.deepEqual(parseResponse(response), { status: 422, text: '{}' });
  assert.throws(() => parseResponse('HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n'), /Content-Length/);
});

test('payments go to the partitions in turn, and the balances of all partitions are checked', async () => {
  await using memory = await memoryLedger({ partitions: 2 });
  const driver = new Driver(await withPartitions(memory.ledger, []));
  const load = { workload: 'random pairs', inFlight: 1 } as const;
  await driver.warmUp(load, 2);
  assert.equal((await memory.ledger.lookup('payment-1', { partition: 2 })).kind, 'committed');
  assert.equal((await memory.ledger.lookup('payment-2', { partition: 1 })).kind, 'committed');
  const timing = { leadInSeconds: 0, seconds: 0.01 };
  assert.equal((await driver.round(load, timing, 1)).failed, 0);
  await memory.ledger.accounts({ partition: 2 }).transfer({ key: 'extra', from: 'account/0', to: 'account/1', amount: 1n });
  await assert.rejects(driver.round(load, timing, 2), /balances of Ledgerline, 2 partitions differ/);
});

test('a larger ledger is filled among all its accounts, and a later check finds a wrong balance in the last one', async () => {
  await using memory = await memoryLedger();
  const accounts = 10_300;
  const driver = new Driver(await withAccounts(memory.ledger, [], accounts));
  await driver.fill({ workload: 'random pairs', inFlight: 2, listLength: 100, receipts: false }, 400);
  const balances = await driver.system.balances();
  assert.equal(balances.length, accounts);
  assert.ok(new Set(balances.slice(-250)).size > 1, 'the additional accounts take part in payments');
  await driver.checkBalances();
  await memory.ledger.accounts().transfer({ key: 'extra', from: 'bank', to: `account/${accounts - 1}`, amount: 1n });
  await assert.rejects(driver.checkBalances(), /balances of Ledgerline differ/);
});

test('the reads count the transfers that were paid without receipts, and a tail detects a transaction without a leg', async () => {
  await using memory = await memoryLedger();
  const { ledger } = memory;
  const system = await withoutReceipts(ledger, await withAccounts(ledger, []));
  assert.ok(system !== undefined);
  await system.pay('earlier', [[0, 1, 100]]);
  const from = await ledger.committedOffset();
  const customer = picker(0)();
  const answers = [];
  for (const key of ['a', 'b', 'c', 'c']) answers.push(await system.pay(key, [[customer, CUSTOMERS, 100]]));
  assert.deepEqual(answers, ['paid', 'paid', 'paid', 'repeat']);
  const transfers = { from, to: await ledger.committedOffset() };
  const tail = tailCall(ledger, transfers);
  assert.deepEqual([await statementCall(ledger, transfers)(), await tail(), await tail()], [3, 3, 3]);
  await ledger.submit({ type: 'note.v1', data: new Uint8Array(1) });
  await assert.rejects(tailCall(ledger, { from, to: transfers.to + 1 })(), /the leg of every transfer/);
});

test('two builds are compared by the median of the ratios of their rounds', () => {
  const side = (rates: readonly number[], cpu: number, residentMiB: number) => {
    const costs = {
      p50Ms: 1,
      p99Ms: 10 * cpu,
      failed: 0,
      mainThreadMicroseconds: cpu / 2,
      serversMicroseconds: 2 * cpu,
      busiestMicroseconds: cpu,
      clientMicroseconds: cpu,
    };
    return { rounds: rates.map((perSecond): Round => ({ ...costs, perSecond })), residentMiB };
  };
  assert.deepEqual(summarize('many', { own: side([100, 600, 300], 3, 500), other: side([50, 200, 400], 4, 400) }, new Findings()), [
    ...['many', '300', '200', '2.00', '0.75 to 3.00'],
    ...['1.00 / 1.00 (1.00)', '30.0 / 40.0 (0.75)', '1.50 / 2.0 (0.75)', '6.0 / 8.0 (0.75)', '3.0 / 4.0 (0.75)', '500 / 400'],
  ]);
  assert.deepEqual(summarize('memory', { own: side([], 0, 500), other: side([], 0, 400) }, new Findings()), [
    ...['memory', '-', '-', '1.25', '-'],
    ...['-', '-', '-', '-', '-', '500 / 400'],
  ]);
});

test('rows are selected by name or prefix, and an unknown name is refused', () => {
  assert.deepEqual(
    selectRows(ROWS, 'treasury,pairs-1').map(({ name }) => name),
    ['pairs-1', 'treasury-64', 'treasury-1024'],
  );
  assert.equal(selectRows(ROWS, SIZING_ROWS).length, 15);
  assert.throws(() => selectRows(ROWS, 'pair'), /no row matches 'pair'; the rows are .*pairs-1, /);
});

test('a Markdown table aligns figures right and fills missing cells', () => {
  const table = markdownTable([['what', 'rate'], ['pairs', '1'], ['none']]);
  assert.equal(table, '| what  | rate |\n| ----- | ---: |\n| pairs |    1 |\n| none  |      |');
});
