// The transfer benchmark must detect wrong balances and count failed calls.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { markdownTable } from '../../bench/markdown-table.ts';
import { Driver } from '../../bench/transfers/driver.ts';
import { withAccounts, withPartitions } from '../../bench/transfers/ledgerline.ts';
import { selectRows } from '../../bench/transfers/rows.ts';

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

test('rows are selected by name or prefix, and an unknown name is refused', () => {
  assert.deepEqual(
    selectRows('transact,pairs-1').map(({ name }) => name),
    ['pairs-1', 'transact-pairs-1024', 'transact-merchant-1024'],
  );
  assert.throws(() => selectRows('pair'), /no row matches 'pair'; the rows are .*pairs-1, /);
});

test('a Markdown table aligns figures right and fills missing cells', () => {
  const table = markdownTable([['what', 'rate'], ['pairs', '1'], ['none']]);
  assert.equal(table, '| what  | rate |\n| ----- | ---: |\n| pairs |    1 |\n| none  |      |');
});
