// `make bench-budgets`: payments without a budget, with a budget and a group, and with the same limits kept in
// accounts, on this build and on the last release. A wrong count makes it exit with 1. A missed goal does not.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Accounts, Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { legacyExample } from '../support/legacy-recipes.ts';
import { Cleanups, startCluster } from '../support/processes.ts';
import { LAST_RELEASE, LAST_VERSION, type Released, releasedVersion } from '../support/released.ts';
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
const ACCOUNT = { asset: 'EUR/2', min: null };
const PROCESSES = ['client µs', 'leader µs', 'follower µs'];

type Pay = (key: string, payer: number) => Promise<unknown>;

interface Limit {
  readonly owner: string;
  readonly period: 'day';
  readonly amount: bigint;
}

/** The recipe of the last release, which keeps each limit in an account. */
interface Recipe {
  openMeters(accounts: Accounts, limits: readonly Limit[]): Promise<void>;
  payMetered(ledger: Ledgerline, payment: object): Promise<string>;
}

interface Site {
  readonly cluster: DevCluster;
  readonly ledger: Ledgerline;
  readonly payWithMeters: Pay;
}

const limitOf = (owner: number | string): Limit => ({ owner: String(owner), period: 'day', amount: LIMIT });

/** Starts three nodes of this build or of the last release, and opens the accounts that need no budget. */
async function startSite(scope: Cleanups, released?: Released): Promise<Site> {
  const cluster = await startCluster(scope, released && { program: () => released.main });
  const ledger = await connect(cluster.url, released?.Ledgerline);
  scope.after(() => ledger.close());
  const sdk = released && pathToFileURL(join(released.directory, 'client.js')).href;
  const recipe = await legacyExample<Recipe>('spending-limits', '0.8.0', sdk);
  await ledger.accounts().open(['shop', ...PAYERS.map((payer) => `plain:${payer}`)].map((id) => ({ id, ...ACCOUNT })));
  await recipe.openMeters(ledger.accounts(), [...PAYERS, 'group'].map(limitOf));
  const payWithMeters: Pay = async (id, payer) => {
    const payment = { id, from: `plain:${payer}`, ...PAYMENT, at: new Date(), limits: [payer, 'group'].map(limitOf) };
    assert.equal(await recipe.payMetered(ledger, payment), 'ok');
  };
  return { cluster, ledger, payWithMeters };
}

async function openBudgets(accounts: Accounts): Promise<void> {
  const budget = { day: LIMIT, timeZone: zoneAtNoon() };
  await accounts.open({ id: 'group', ...ACCOUNT, budget });
  await accounts.open(PAYERS.map((payer) => ({ id: `card:${payer}`, ...ACCOUNT, budget, budgetGroups: ['group'] })));
}

function payFrom({ ledger }: Site, kind: string): Pay {
  return (key, payer) => ledger.accounts().transfer({ key, from: `${kind}:${payer}`, ...PAYMENT });
}

/** The CPU time so far of the client, the leader and an average follower, in microseconds. */
function cpuOf(leader: number, followers: readonly number[]): number[] {
  const { user, system } = process.cpuUsage();
  return [user + system, cpuMicroseconds([leader]), cpuMicroseconds(followers) / followers.length];
}

const rowOf = (name: string, site: Site, pay: Pay) => ({ name, site, pay, rates: [] as number[], costs: [] as number[][], payments: 0 });
type Row = ReturnType<typeof rowOf>;

async function measure(rows: readonly Row[]): Promise<void> {
  let keys = 0;
  // Round 0 is the warm-up. Payments get slower as the key index grows, so each row takes each position in turn.
  for (let round = 0; round <= ROUNDS; round++) {
    for (const row of [...rows.slice(round % rows.length), ...rows.slice(0, round % rows.length)]) {
      const { cluster, ledger } = row.site;
      const pids = cluster.nodes().map(({ pid }) => pid);
      const leaderId = (await ledger.status()).partitions[0]?.leader;
      const leader = cluster.nodes().find(({ id }) => id === leaderId)?.pid ?? assert.fail('the cluster has no leader');
      const followers = pids.filter((pid) => pid !== leader);
      const before = cpuOf(leader, followers);
      const call = (payer: number) => row.pay(`pay-${keys++}`, payer).then(() => true);
      const { acknowledged, seconds } = await closedLoop({ outstanding: OUTSTANDING, seconds: SECONDS, call });
      await untilIdle(pids, SETTLE_MS_MAX);
      row.payments += acknowledged;
      if (round === 0) continue;
      row.rates.push(acknowledged / seconds);
      row.costs.push(cpuOf(leader, followers).map((after, at) => (after - (before[at] as number)) / acknowledged));
    }
  }
}

function tableOf(rows: readonly Row[], budgeted: Row): string {
  const head = [`three nodes, ${whole(OUTSTANDING)} in flight`, 'payments/s', 'range', 'budget / row'];
  const body = rows.map(({ name, rates, costs }) => [
    name,
    whole(median(rates)),
    `${whole(Math.min(...rates))} to ${whole(Math.max(...rates))}`,
    (median(budgeted.rates) / median(rates)).toFixed(1),
    ...PROCESSES.map((_, at) => median(costs.map((cost) => cost[at] as number)).toFixed(1)),
  ]);
  return markdownTable([[...head, ...PROCESSES], ...body]);
}

const cleanups = new Cleanups();
try {
  const current = await startSite(cleanups);
  const released = await startSite(cleanups, await releasedVersion(LAST_RELEASE));
  await openBudgets(current.ledger.accounts());
  const budgeted = rowOf('a budget and a group', current, payFrom(current, 'card'));
  const rows = [
    rowOf('no limit', current, payFrom(current, 'plain')),
    budgeted,
    rowOf('the same limits in meter accounts', current, current.payWithMeters),
    rowOf(`meter accounts on ${LAST_VERSION}`, released, released.payWithMeters),
  ];
  await measure(rows);
  assert.equal((await current.ledger.accounts().get('group'))?.budgetUsed?.day, BigInt(budgeted.payments));
  console.log(`${machineText()}\n\n${tableOf(rows, budgeted)}`);
} finally {
  await cleanups.run();
}
