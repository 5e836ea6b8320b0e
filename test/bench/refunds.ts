// `make bench-refunds`: partial refunds against whole reversals in alternating rounds, concurrent refunds of one
// payment, and the memory of refunded payments. A wrong balance makes it exit with 1. A missed goal does not.
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { parseArgs } from 'node:util';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { metricsAddress } from '../support/alerts.ts';
import { Cleanups, READY_MS, startCluster } from '../support/processes.ts';
import { figure, markdownTable } from './markdown-table.ts';
import { callWhile, median, rssMiB, whole } from './measure.ts';
import { machineText, untilIdle } from './server-usage.ts';

const { values } = parseArgs({
  options: { short: { type: 'boolean', default: false }, only: { type: 'string' }, payments: { type: 'string' } },
});
const PAYMENTS = Number(values.payments ?? (values.short ? 100 : 20_000));
assert.ok(Number.isSafeInteger(PAYMENTS) && PAYMENTS > 0, 'PAYMENTS must be a positive integer');
assert.ok([undefined, 'rate', 'memory'].includes(values.only), 'ONLY must be rate or memory');
const ROUNDS = values.short ? 1 : 5;
const SETTLE_MS_MAX = values.short ? 100 : 30_000;
const OUTSTANDING = 256;
const CONCURRENT_REFUNDS = 64;
const LEGS = [
  { from: 'buyer', to: 'shop', amount: 1000n },
  { from: 'shop', to: 'fees', amount: 30n },
];
const PART = 100n;
/** The legs that a refund of `PART` posts. */
const PART_LEGS = [
  { from: 'fees', to: 'shop', amount: 3n },
  { from: 'shop', to: 'buyer', amount: PART },
];

interface Bench {
  readonly cluster: DevCluster;
  readonly accounts: Accounts;
  readonly pids: readonly number[];
}

async function withCluster<T>(nodes: number, run: (bench: Bench) => Promise<T>): Promise<T> {
  const cleanups = new Cleanups();
  try {
    const cluster = await startCluster(cleanups, { nodes, hasMetrics: true });
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
    const accounts = ledger.accounts();
    await accounts.open(['buyer', 'shop', 'fees'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    return await run({ cluster, accounts, pids: cluster.nodes().map(({ pid }) => pid) });
  } finally {
    await cleanups.run();
  }
}

/** Makes one call for each payment of a group, and returns the calls per second. */
async function forEachPayment({ pids }: Bench, group: string, call: (key: string) => Promise<unknown>): Promise<number> {
  const start = performance.now();
  let next = 0;
  await callWhile({ outstanding: OUTSTANDING, condition: () => next < PAYMENTS, call: () => call(`${group}:${next++}`) });
  const perSecond = (PAYMENTS * 1000) / (performance.now() - start);
  await untilIdle(pids, SETTLE_MS_MAX);
  return perSecond;
}

async function checkSpent({ accounts }: Bench, eachPayment: bigint): Promise<void> {
  assert.equal((await accounts.get('buyer'))?.balance, -eachPayment * BigInt(PAYMENTS));
}

async function measureRates(bench: Bench): Promise<void> {
  const { accounts } = bench;
  const reversal = { name: 'whole reversal', amount: undefined, rates: [] as number[] };
  const refunds = ['first', 'second', 'third'].map((name) => ({ name: `${name} partial refund`, amount: PART, rates: [] as number[] }));
  // Round 0 is the warm-up.
  for (let round = 0; round <= ROUNDS; round++) {
    for (const [at, rows] of (round % 2 === 0 ? [[reversal], refunds] : [refunds, [reversal]]).entries()) {
      const group = `${round}:${at}`;
      await forEachPayment(bench, group, (key) => accounts.transfer({ key, legs: LEGS }));
      for (const [step, { amount, rates }] of rows.entries()) {
        const rate = await forEachPayment(bench, group, (of) =>
          accounts.reverse({ key: `${of}:${step}`, of, ...(amount !== undefined && { amount }) }),
        );
        if (round > 0) rates.push(rate);
      }
    }
  }
  await checkSpent(bench, (1000n - 3n * PART) * BigInt(ROUNDS + 1));
  const table = [reversal, ...refunds].map(({ name, rates }) => [
    name,
    whole(median(rates)),
    `${whole(Math.min(...rates))} to ${whole(Math.max(...rates))}`,
    `${whole((100 * median(rates)) / median(reversal.rates))}%`,
  ]);
  console.log(`\n${markdownTable([[`three nodes, ${OUTSTANDING} calls in flight`, 'calls/s', 'range', 'relative'], ...table])}`);
}

async function measureContention({ accounts }: Bench): Promise<void> {
  await accounts.transfer({ key: 'contended', legs: LEGS });
  let attempts = 0;
  const onSubmit = (event: unknown): void => {
    attempts += (event as { readonly attempts: number }).attempts;
  };
  subscribe('ledgerline:submit', onSubmit);
  const start = performance.now();
  await Promise.all(
    Array.from({ length: CONCURRENT_REFUNDS }, (_, at) => accounts.reverse({ key: `contended:${at}`, of: 'contended', amount: 10n })),
  );
  const elapsedMs = performance.now() - start;
  unsubscribe('ledgerline:submit', onSubmit);
  assert.deepEqual((await accounts.transaction('contended'))?.reversible, [360n, 11n]);
  console.log(`\n${CONCURRENT_REFUNDS} concurrent refunds of one payment: ${attempts} attempts, ${figure(elapsedMs)} ms`);
}

/** Both rows commit the same number of idempotency keys and legs. */
async function measureMemory(bench: Bench, kind: 'plain transfer' | 'partial refund'): Promise<string[]> {
  const { accounts, cluster, pids } = bench;
  await forEachPayment(bench, 'pay', (key) => accounts.transfer({ key, legs: LEGS }));
  await forEachPayment(bench, 'pay', (of) => {
    const key = `${of}:back`;
    return kind === 'partial refund' ? accounts.reverse({ key, of, amount: PART }) : accounts.transfer({ key, legs: PART_LEGS });
  });
  await checkSpent(bench, 1000n - PART);
  const metrics = await (await fetch(`http://${await metricsAddress(cluster, 'n1')}/metrics`)).text();
  const [, bytes] = /^ledgerline_account_memory_bytes\S* (\d+)$/m.exec(metrics) ?? assert.fail('the metric is missing');
  return [`a ${kind}`, whole(Number(bytes)), whole(await rssMiB(pids[0] as number))];
}

console.log(`${machineText()}; ${whole(PAYMENTS)} payments of two legs in each measurement`);
if (values.only !== 'memory') {
  await withCluster(3, async (bench) => {
    await measureRates(bench);
    await measureContention(bench);
  });
}
if (values.only !== 'rate') {
  const rows = [['one node, each payment followed by', 'account memory, bytes', 'resident, MiB']];
  for (const kind of ['plain transfer', 'partial refund'] as const) rows.push(await withCluster(1, (bench) => measureMemory(bench, kind)));
  console.log(`\n${markdownTable(rows)}`);
}
