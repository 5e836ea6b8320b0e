// The job benchmark must detect wrong answers, and compare the systems round by round.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { Findings } from '../../bench/findings.ts';
import { type Reads, readJobs, transactJobs } from '../../bench/jobs/calls.ts';
import { withOrders } from '../../bench/jobs/ledgerline-calls.ts';
import { OWN, summarize } from '../../bench/jobs/report.ts';
import { withTransact } from '../../bench/transfers/ledgerline.ts';

const SIZES = { seconds: 0.005, orders: 2, backlog: 1, large: 1, accounts: 1 };

test("each read accepts the ledger's answers, and detects a wrong one", async () => {
  await using memory = await memoryLedger();
  const reads = await withOrders(memory.ledger.accounts(), SIZES);
  const wrong: Reads = {
    balance: (customer) => reads.balance(customer + 1),
    byKey: (order) => reads.byKey(order + 1),
    byTag: (order) => reads.byTag(order + 1),
    statement: async (customer, lines) => (await reads.statement(customer, lines)).toReversed(),
  };
  for (const job of Object.values(readJobs(reads, SIZES))) assert.deepEqual(Object.keys(await job.round(1)), ['a second']);
  for (const job of Object.values(readJobs(wrong, SIZES))) await assert.rejects(job.round(1), /is wrong/);
});

test('a round of transact detects a failed call, and an acknowledged payment that was not made', async () => {
  await using memory = await memoryLedger();
  const system = await withTransact(memory.ledger, []);
  const round = (pay: typeof system.pay) => transactJobs({ ...system, pay }, SIZES)['transact-1']?.round(1) ?? assert.fail();
  await assert.rejects(
    round(async () => 'failed'),
    /a call failed/,
  );
  await assert.rejects(
    round(async () => 'paid'),
    /balances of Ledgerline transact differ/,
  );
  assert.deepEqual(Object.keys(await round(system.pay)), ['a second']);
});

test('each figure of a row has a line, with the median of the ratios to each system that ran it', () => {
  const roundsOf = (rates: readonly number[]) => rates.map((rate) => ({ 'a second': rate, ms: 1000 / rate }));
  const rounds = new Map([
    [OWN, roundsOf([100, 500, 250])],
    ['other build', roundsOf([50, 125, 500])],
  ]);
  assert.deepEqual(summarize('tag-1', rounds, ['other build', 'PostgreSQL'], new Findings()), [
    ['tag-1, a second', '250', '125', '2.00', '0.50 to 4.00', '-', '-', '-'],
    ['tag-1, ms', '4.0', '8.0', '0.50', '0.25 to 2.00', '-', '-', '-'],
  ]);
});
