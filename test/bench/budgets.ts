// `make bench-budgets`: payments without a budget, with a budget and a group, and with the same limits kept in
// accounts, in rotating rounds. A wrong count makes it exit with 1. A missed goal does not.
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import type { Accounts, Ledgerline } from '@ledgerline/client';
import { legacyExample } from '../support/legacy-recipes.ts';
import { Cleanups, startCluster } from '../support/processes.ts';
import { zoneAtNoon } from '../support/zone-at-noon.ts';
import { markdownTable } from './markdown-table.ts';
import { closedLoop, connect, median, whole } from './measure.ts';
import { cpuMicroseconds, machineText, untilIdle } from './server-usage.ts';

const { values } = parseArgs({
  options: { short: { type: 'boolean', default: false }, rounds: { type: 'string' }, seconds: { type: 'string' } },
});
const ROUNDS = Number(values.rounds ?? (values.short ? 1 : 6));
const SECONDS = Number(values.seconds ?? (values.short ? 2 : 10));
assert.ok(Number.isInteger(ROUNDS) && ROUNDS > 0 && SECONDS > 0, 'the rounds and the seconds are positive numbers');
const SETTLE_MS_MAX = values.short ? 100 : 30_000;
const OUTSTANDING = 1_024;
/** Each caller has a payer of its own, and all share one group. */
const PAYERS = Array.from({ length: OUTSTANDING }, (_, at) => at);
const LIMIT = 10n ** 12n;
const PAYMENT = { to: 'shop', amount: 1n };

type Pay = (ledger: Ledgerline, key: string, payer: number) => Promise<unknown>;

interface Limit {
  readonly owner: string;
  readonly period: 'day';
  readonly amount: bigint;
}

/** The recipe of the last release, which keeps each limit in an account. */
const recipe = await legacyExample<{
  openMeters(accounts: Accounts, limits: readonly Limit[]): Promise<void>;
  payMetered(ledger: Ledgerline, payment: object): Promise<string>;
}>('spending-limits', '0.8.0');
const limitOf = (owner: number | string): Limit => ({ owner: String(owner), period: 'day', amount: LIMIT });

const payWithMeters: Pay = async (ledger, id, payer) => {
  const payment = { id, from: `plain:${payer}`, ...PAYMENT, at: new Date(), limits: [payer, 'group'].map(limitOf) };
  assert.equal(await recipe.payMetered(ledger, payment), 'ok');
};

function payFrom(kind: string): Pay {
  return (ledger, key, payer) => ledger.accounts().transfer({ key, from: `${kind}:${payer}`, ...PAYMENT });
}

async function openAccounts(ledger: Ledgerline): Promise<void> {
  const [accounts, common, budget] = [ledger.accounts(), { asset: 'EUR/2', min: null }, { day: LIMIT, timeZone: zoneAtNoon() }];
  await accounts.open([
    { id: 'group', ...common, budget },
    { id: 'shop', ...common },
  ]);
  await accounts.open(PAYERS.map((payer) => ({ id: `plain:${payer}`, ...common })));
  await recipe.openMeters(accounts, [...PAYERS, 'group'].map(limitOf));
  await accounts.open(PAYERS.map((payer) => ({ id: `card:${payer}`, ...common, budget, budgetGroups: ['group'] })));
}

/** The CPU time so far of the client, the leader and an average follower, in microseconds. */
function cpuOf(leader: number, followers: readonly number[]): number[] {
  const { user, system } = process.cpuUsage();
  return [user + system, cpuMicroseconds([leader]), cpuMicroseconds(followers) / followers.length];
}

const rowOf = (name: string, pay: Pay) => ({ name, pay, rates: [] as number[], costs: [] as number[][], payments: 0 });
const budgeted = rowOf('a budget and a group', payFrom('card'));
const metered = rowOf('the same limits in meter accounts', payWithMeters);
const rows = [rowOf('no limit', payFrom('plain')), budgeted, metered];
const cleanups = new Cleanups();
try {
  const cluster = await startCluster(cleanups, { nodes: 3 });
  await using ledger = await connect(cluster.url);
  await openAccounts(ledger);
  const pids = cluster.nodes().map(({ pid }) => pid);
  let keys = 0;
  // Round 0 is the warm-up. Payments get slower as the key index grows, so each row takes each position in turn.
  for (let round = 0; round <= ROUNDS; round++) {
    for (const row of [...rows.slice(round % rows.length), ...rows.slice(0, round % rows.length)]) {
      const leaderId = (await ledger.status()).partitions[0]?.leader;
      const leader = cluster.nodes().find(({ id }) => id === leaderId)?.pid ?? assert.fail('the cluster has no leader');
      const followers = pids.filter((pid) => pid !== leader);
      const before = cpuOf(leader, followers);
      const call = (payer: number) => row.pay(ledger, `pay-${keys++}`, payer).then(() => true);
      const { acknowledged, seconds } = await closedLoop({ outstanding: OUTSTANDING, seconds: SECONDS, call });
      await untilIdle(pids, SETTLE_MS_MAX);
      row.payments += acknowledged;
      if (round === 0) continue;
      row.rates.push(acknowledged / seconds);
      row.costs.push(cpuOf(leader, followers).map((after, at) => (after - (before[at] as number)) / acknowledged));
    }
  }
  assert.equal((await ledger.accounts().get('group'))?.budgetUsed?.day, BigInt(budgeted.payments));
} finally {
  await cleanups.run();
}
const PROCESSES = ['client µs', 'leader µs', 'follower µs'];
const table = rows.map(({ name, rates, costs }) => [
  name,
  whole(median(rates)),
  `${whole(Math.min(...rates))} to ${whole(Math.max(...rates))}`,
  `${(median(rates) / median(metered.rates)).toFixed(1)}x`,
  ...PROCESSES.map((_, at) => median(costs.map((cost) => cost[at] as number)).toFixed(1)),
]);
const head = [`three nodes, ${whole(OUTSTANDING)} in flight`, 'payments/s', 'range', 'relative', ...PROCESSES];
console.log(`${machineText()}\n\n${markdownTable([head, ...table])}`);
