// `make bench-webhook`: `ledgerline webhook run` sends a backlog of transfers from three nodes to a receiver in this
// process. A wrong signature, a repeated event or a missing one makes it exit with 1. A missed goal does not, because
// machines differ.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { TestPostgres } from '../support/postgres.ts';
import { Cleanups, startCluster, temporaryDirectory } from '../support/processes.ts';
import { commitBacklog, measureWebhook, openAccounts } from './feed-backlog.ts';
import { Findings } from './findings.ts';
import { figure, markdownTable } from './markdown-table.ts';
import { whole } from './measure.ts';
import { machineText, untilIdle } from './server-usage.ts';

const { values } = parseArgs({
  options: { short: { type: 'boolean', default: false }, json: { type: 'string' }, sqlite: { type: 'boolean', default: false } },
});
/** The number of events for each `--concurrency`. */
const RUNS = [
  { concurrency: 32, events: values.short ? 200 : 15_000 },
  { concurrency: 1, events: values.short ? 50 : 3_000 },
] as const;
const GOAL_PER_SECOND = 1_000;

// The servers exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const cleanups = new Cleanups();
try {
  console.log(`${machineText()}; three nodes, and the checkpoint in ${values.sqlite ? 'SQLite' : 'PostgreSQL'}`);
  const [cluster, directory] = [await startCluster(cleanups), await temporaryDirectory(cleanups)];
  const host = values.sqlite ? undefined : (await TestPostgres.start(cleanups)).address.host;
  const database = host === undefined ? join(directory, 'webhook.db') : `postgres://postgres@/postgres?host=${host}`;
  await using ledger = await Ledgerline.connect(cluster.url);
  await openAccounts(ledger);
  for (const { concurrency, events } of RUNS) await commitBacklog(ledger, String(concurrency), events);
  await untilIdle(
    cluster.nodes().map(({ pid }) => pid),
    5_000,
  );
  const findings = new Findings();
  const rows = [['--concurrency', 'events', 'events/s', 'sender CPU for each event, µs']];
  const rates: number[] = [];
  for (const run of RUNS) {
    const { perSecond, microseconds } = await measureWebhook(cleanups, { ...run, backlog: String(run.concurrency) }, [
      '--url',
      cluster.url,
      '--database',
      database,
    ]);
    findings.add(`concurrency ${run.concurrency}: throughput`, perSecond, 'events/s');
    findings.add(`concurrency ${run.concurrency}: sender CPU for each event`, microseconds, 'µs');
    rows.push([String(run.concurrency), whole(run.events), figure(perSecond), figure(microseconds)]);
    rates.push(perSecond);
  }
  const verdict = (rates[0] ?? 0) >= GOAL_PER_SECOND ? 'met' : 'missed';
  console.log(`\n${markdownTable(rows)}\n\nThe goal of ${whole(GOAL_PER_SECOND)} events/s with --concurrency 32 is ${verdict}.`);
  console.log('Every event arrived once, with a valid signature.');
  if (values.json !== undefined) await findings.write(values.json);
} finally {
  await cleanups.run();
}
