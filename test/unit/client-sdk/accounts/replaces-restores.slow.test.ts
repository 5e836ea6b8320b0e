// The attempts of an order are redelivered in random order and concurrently, after each of two restores. A restore
// repeats a prefix of the order's log on the next in-memory ledger.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import fc from 'fast-check';
import { listOf } from '../../../support/account-history.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { bankOf } from './bank.ts';

const DEPOSIT = 0;
/** In the first history, attempts 1 and 2 are declined, a deposit arrives, and attempt 3 pays. */
const JOBS = [1, 2, DEPOSIT, 3];
const RESTORE = fc.record({ kept: fc.nat(JOBS.length), jobs: fc.shuffledSubarray([...JOBS, ...JOBS]), isConcurrent: fc.boolean() });
const SCHEDULES = fc.sample(fc.tuple(RESTORE, RESTORE), { seed: Number(process.env.PROPERTY_SEED ?? 1), numRuns: runsOf(80) });

const keyOf = (order: string, job: number) => [`${order}:deposit`, order][job] ?? `${order}:attempt-${job}`;

async function deliver(ledger: Ledgerline, { order, job, hasList }: { order: string; job: number; hasList: boolean }): Promise<void> {
  const replaces = hasList ? [1, 2].filter((earlier) => earlier < job).map((earlier) => keyOf(order, earlier)) : undefined;
  const leg = job === DEPOSIT ? { from: 'bank', to: order, amount: 3n } : { from: order, to: 'shop', amount: 1n };
  try {
    await ledger.accounts().transfer({ key: keyOf(order, job), replaces, ...leg });
  } catch (error) {
    if (!LedgerlineError.is(error) || !['DECLINED', 'VOID', 'ALREADY_PAID'].includes(error.code)) throw error;
    if (error.code === 'ALREADY_PAID') assert.equal((await ledger.accounts().transaction(String(error.paidKey)))?.status, 'committed');
  }
}

async function logAfter(ledger: Ledgerline, { order, offset }: { order: string; offset: number }) {
  const [, ...log] = await listOf(ledger.tail({ from: offset, to: await ledger.committedOffset(), declined: true }));
  return log.map(({ key, isVoid, declined }) => ({
    job: JOBS.find((job) => keyOf(order, job) === String(key)) ?? assert.fail(String(key)),
    status: declined?.reason ?? (isVoid ? 'void' : 'paid'),
  }));
}

/** Returns the orders that have paid more than once in any of their logs. */
async function overpaidOrders(t: TestContext, { hasList }: { hasList: boolean }): Promise<string[]> {
  const banks = [await bankOf(t), await bankOf(t), await bankOf(t)];
  const overpaid = new Set<string>();
  for (const [number, restores] of SCHEDULES.entries()) {
    const order = `order-${number}`;
    let log: Awaited<ReturnType<typeof logAfter>> = [];
    for (const [generation, { ledger, accounts }] of banks.entries()) {
      const { kept, jobs, isConcurrent } = restores[generation - 1] ?? { kept: 0, jobs: JOBS, isConcurrent: false };
      const { offset } = await accounts.open({ id: order, asset: 'EUR/2' });
      const prefix = log.slice(0, kept);
      for (const { job, status } of prefix)
        await (status === 'void' ? ledger.resolve(keyOf(order, job)) : deliver(ledger, { order, job, hasList: false }));
      if (isConcurrent) await Promise.all(jobs.map((job) => deliver(ledger, { order, job, hasList })));
      else for (const job of jobs) await deliver(ledger, { order, job, hasList });
      log = await logAfter(ledger, { order, offset });
      assert.deepEqual(log.slice(0, prefix.length), prefix);
      const payments = log.filter(({ job, status }) => job !== DEPOSIT && status === 'paid').length;
      if (generation === 0) assert.equal(payments, 1);
      if (payments > 1) overpaid.add(order);
    }
  }
  t.diagnostic(`${overpaid.size} of ${SCHEDULES.length} orders paid more than once`);
  return [...overpaid];
}

test('with the list, no order pays twice', async (t) => {
  assert.deepEqual(await overpaidOrders(t, { hasList: true }), []);
});

test('without the list, some orders pay twice', async (t) => {
  assert.notDeepEqual(await overpaidOrders(t, { hasList: false }), []);
});
