// The rows of a service's life: its start, the backlog of a new view, and its payments beside a bulk job.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Pool } from 'pg';
import { TestPostgres } from '../../support/postgres.ts';
import { type CleanupScope, until } from '../../support/processes.ts';
import { ClientProcess } from '../client-process.ts';
import { median } from '../measure.ts';
import { sdkModule } from '../transfers/builds/checkout.ts';
import { idOf, LIST_LENGTH, LISTS_IN_FLIGHT, openAccounts } from '../transfers/ledgerline.ts';
import { type ConnectedCluster, type Sdk, startConnected } from '../transfers/systems.ts';
import type { BulkCommand, BulkSetup } from './bulk.ts';
import { callsJob, type Job, type Jobs, rateOf, type Sizes, settle } from './job.ts';
import { payAll } from './pay-all.ts';

/** The mean pause between two lone payments. */
const PAUSE_MS = 10;
/** A round must hold enough lists to average over flushes and merges. */
const BULK_ROUND_FACTOR = 3;
const VIEW_DEADLINE_MS = 300_000;

/** It runs in the checkout, and imports the package by its name, as a service does. */
const START_SCRIPT = `
const began = performance.now();
const { Ledgerline } = await import('@ledgerline/client');
const ledger = await Ledgerline.connect(process.argv[1]);
await ledger.accounts().transfer({ key: process.argv[2], from: 'bank', to: '${idOf(0)}', amount: 1n });
console.log(performance.now() - began);
process.exit();`;

export async function serviceJobs(scope: CleanupScope, sizes: Sizes, sdk: Sdk): Promise<Jobs> {
  const cluster = await startConnected(scope, {}, sdk);
  await openAccounts(cluster.ledger.accounts());
  return { 'start-sdk': startJob(cluster), 'view-backlog': viewJob(scope, cluster, sizes), 'beside-bulk': bulkJob(scope, cluster, sizes) };
}

/** A new process imports the SDK, connects and pays once. The start of Node.js itself is left out. */
function startJob({ url, ledger }: ConnectedCluster): Job {
  const round = async (number: number) => {
    const key = `start-${number}`;
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', START_SCRIPT, url, key]);
    assert.equal((await ledger.lookup(key)).kind, 'committed');
    return { ms: Number(stdout) };
  };
  return { warmUp: () => round(0), round };
}

/** A new view inserts one row into PostgreSQL for each payment to an account. */
function viewJob(scope: CleanupScope, { ledger }: ConnectedCluster, { backlog }: Sizes): Job {
  let pool: Pool | undefined;
  return {
    async warmUp() {
      pool = (await TestPostgres.startTuned(scope, [])).pool();
      await ledger.accounts().open({ id: 'viewed', asset: 'EUR/2' });
      await payAll(ledger.accounts(), backlog, (at) => ({ key: `viewed-${at}`, from: 'bank', to: 'viewed', amount: 1n }));
    },
    async round(round) {
      const { postgresStore } = await sdkModule<typeof import('@ledgerline/client/postgres')>(process.cwd(), 'stores/postgres.js');
      const table = `credits${round}`;
      await using view = ledger.view({
        name: table,
        store: postgresStore({ pool: pool ?? assert.fail() }),
        accounts: ['viewed'],
        clear: async (db) => void (await db.query(`create table ${table} (account text, cents numeric)`)),
        async apply({ legs = [] }, db) {
          for (const { to, amount } of legs) await db.query(`insert into ${table} values ($1, $2)`, [to, amount]);
        },
      });
      return await rateOf(backlog, async () => {
        const { rows } = await view.read((db) => db.query(`select sum(cents) from ${table}`), { deadlineMs: VIEW_DEADLINE_MS });
        assert.deepEqual(rows, [{ sum: `${backlog}` }]);
      });
    },
  };
}

/** Lone payments, while another process with the same client name keeps full lists in flight. */
function bulkJob(scope: CleanupScope, { url, ledger, pids }: ConnectedCluster, sizes: Sizes): Job {
  let bulk: ClientProcess<BulkCommand> | undefined;
  let paid = 0;
  const pay = async (): Promise<void> => {
    const { duplicate } = await ledger.accounts().transfer({ key: `lone-${paid++}`, from: 'bank', to: idOf(0), amount: 1n });
    assert.equal(duplicate, false);
  };
  const round = async () => {
    const [start, paidBefore] = [await ledger.committedOffset(), paid];
    assert(bulk !== undefined);
    await bulk.request({ kind: 'start' });
    await until('the bulk job runs', async () => (await ledger.committedOffset()) > start + LISTS_IN_FLIGHT * LIST_LENGTH);
    const [from, began] = [await ledger.committedOffset(), performance.now()];
    const latencies = [];
    while (performance.now() < began + 1000 * BULK_ROUND_FACTOR * sizes.seconds) {
      const sent = performance.now();
      await pay();
      latencies.push(performance.now() - sent);
      await delay(PAUSE_MS * (0.5 + Math.random()));
    }
    const perSecond = (1000 * ((await ledger.committedOffset()) - from - latencies.length)) / (performance.now() - began);
    const { count } = (await bulk.request({ kind: 'stop' })) as { readonly count: number };
    assert.equal((await ledger.committedOffset()) - start, count + paid - paidBefore, 'each payment must commit once');
    await settle(pids);
    return { 'median ms': median(latencies), 'bulk job, a second': perSecond };
  };
  return {
    async warmUp() {
      const client = new ClientProcess(new URL('bulk.js', import.meta.url), { name: 'the bulk job', setup: { url } satisfies BulkSetup });
      scope.after(() => client[Symbol.asyncDispose]());
      bulk = client;
      await Promise.all([client.ready, callsJob(pay, { inFlight: 1, seconds: sizes.seconds / 2 }).warmUp?.()]);
      await round();
    },
    round,
  };
}
