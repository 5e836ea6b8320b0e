// `make bench-webhook`: `ledgerline webhook run` sends a backlog of transfers from three nodes to a receiver in this
// process. A wrong signature, a repeated event or a missing one makes it exit with 1. A missed goal does not, because
// machines differ.
import { spawn } from 'node:child_process';
import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { TestPostgres } from '../support/postgres.ts';
import { Cleanups, MAIN, startCluster, temporaryDirectory, until } from '../support/processes.ts';
import { Findings } from './findings.ts';
import { figure, markdownTable } from './markdown-table.ts';
import { whole } from './measure.ts';
import { cpuMicroseconds, machineText, untilIdle } from './server-usage.ts';

const { values } = parseArgs({
  options: { short: { type: 'boolean', default: false }, json: { type: 'string' }, sqlite: { type: 'boolean', default: false } },
});
/** The number of events for each `--concurrency`. */
const RUNS = [
  { concurrency: 32, events: values.short ? 200 : 15_000 },
  { concurrency: 1, events: values.short ? 50 : 3_000 },
] as const;
const GOAL_PER_SECOND = 1_000;
const RUN_MS = 300_000;
const KEY = randomBytes(32);

async function fill(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  await accounts.open(['buyer', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  for (const { concurrency, events } of RUNS)
    for (let sent = 0; sent < events; sent += 1_000) {
      const orders = Array.from({ length: Math.min(1_000, events - sent) }, (_, at) => `${concurrency}-${sent + at}`);
      const payment = { from: 'buyer', to: 'shop', amount: 1_250n };
      await Promise.all(orders.map((order) => accounts.transfer({ key: order, ...payment, tags: { order, run: String(concurrency) } })));
    }
}

/** Measures from the first event to the last, so the time includes the warm-up of the sender, but not its startup. */
async function measure({ concurrency, events }: (typeof RUNS)[number], flags: readonly string[]) {
  const ids = new Set<unknown>();
  const marks: { readonly at: number; readonly cpu: number }[] = [];
  let requests = 0;
  const server = createServer((request, response) => {
    const { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signature } = request.headers;
    const hmac = createHmac('sha256', KEY).update(`${id}.${timestamp}.`);
    request.on('data', (chunk) => hmac.update(chunk));
    request.on('end', () => {
      if (signature === `v1,${hmac.digest('base64')}`) ids.add(id);
      if (++requests === 1 || requests === events) marks.push({ at: performance.now(), cpu: cpuMicroseconds([sender.pid ?? 0]) });
      response.writeHead(204).end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.after(async () => server.close().closeAllConnections());
  const own = `run_${concurrency} --from beginning --concurrency ${concurrency} --tag run=${concurrency}`.split(' ');
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const sender = spawn(process.execPath, [MAIN, 'webhook', 'run', ...own, '--to', to, ...flags], { stdio: ['ignore', 'ignore', 'pipe'] });
  cleanups.after(async () => void sender.kill('SIGKILL'));
  const [closed, log] = [once(sender, 'close'), sender.stderr.toArray()];
  await until('every event is received', () => requests >= events || sender.exitCode !== null, RUN_MS);
  sender.kill('SIGTERM');
  const [[code], [first, last]] = [await closed, marks];
  if (code !== 0 || requests !== events || ids.size !== events || first === undefined || last === undefined)
    throw new Error(`${requests} requests with ${ids.size} valid ids for ${events} events:\n${(await log).join('')}`);
  return { perSecond: ((events - 1) / (last.at - first.at)) * 1000, microseconds: (last.cpu - first.cpu) / events };
}

// The servers exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const cleanups = new Cleanups();
try {
  console.log(`${machineText()}; three nodes, and the checkpoint in ${values.sqlite ? 'SQLite' : 'PostgreSQL'}`);
  const [cluster, directory] = [await startCluster(cleanups), await temporaryDirectory(cleanups)];
  const host = values.sqlite ? undefined : (await TestPostgres.start(cleanups)).address.host;
  const database = host === undefined ? join(directory, 'webhook.db') : `postgres://postgres@/postgres?host=${host}`;
  await writeFile(join(directory, 'secret'), `whsec_${KEY.toString('base64')}`);
  await using ledger = await Ledgerline.connect(cluster.url);
  await fill(ledger);
  await untilIdle(
    cluster.nodes().map(({ pid }) => pid),
    5_000,
  );
  const findings = new Findings();
  const rows = [['--concurrency', 'events', 'events/s', 'sender CPU for each event, µs']];
  const rates: number[] = [];
  for (const run of RUNS) {
    const { perSecond, microseconds } = await measure(run, [
      '--url',
      cluster.url,
      '--database',
      database,
      '--secret-file',
      join(directory, 'secret'),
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
