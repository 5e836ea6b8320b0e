// `make bench-publish`: for each broker, the rate at which a publisher catches up against that of an ordered webhook,
// its delay against that of a tail, and its memory during an outage. A missing or repeated event makes it exit with 1.
// A missed goal does not, because machines differ.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { TestPostgres } from '../support/postgres.ts';
import { type CleanupScope, Cleanups, MAIN, startCluster, until } from '../support/processes.ts';
import { commitBacklog, measureWebhook, openAccounts, pay, RUN_MS } from './feed-backlog.ts';
import { Findings } from './findings.ts';
import { figure, markdownTable } from './markdown-table.ts';
import { median, rssMiB } from './measure.ts';
import { type BenchBroker, BROKERS } from './publish-brokers.ts';
import { cpuMicroseconds, machineText, untilIdle } from './server-usage.ts';

const { values } = parseArgs({
  options: { short: { type: 'boolean', default: false }, json: { type: 'string' }, only: { type: 'string' } },
});
const SIZE = values.short
  ? { webhook: 50, short: 50, backlog: 2_000, live: 100, outage: 2_000, outageMs: 500 }
  : { webhook: 10_000, short: 2_000, backlog: 100_000, live: 3_000, outage: 25_000, outageMs: 15_000 };
const LIVE_PER_SECOND = 200;
const ADDED_MS_MAX = 20;

interface Bench {
  readonly kind: string;
  readonly ledger: Ledgerline;
  readonly broker: BenchBroker;
  readonly scope: CleanupScope;
  /** Those of the cluster and the database. */
  readonly flags: readonly string[];
}

/** Resolves once the publisher has caught up. The time starts when it gets the lease. */
async function startPublisher({ scope, flags }: Bench, name: string, own: readonly string[]) {
  const child = spawn(process.execPath, [MAIN, 'publish', 'run', name, ...own, ...flags], { stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(child, 'close');
  const stop = async () => void (child.kill('SIGKILL') && (await closed));
  scope.after(stop);
  const pid = child.pid ?? 0;
  const marks = new Map<string, { readonly at: number; readonly cpu: number }>();
  let log = '';
  createInterface(child.stderr).on('line', (line) => {
    log += `${line}\n`;
    const [, state] = /"state":"([\w-]+)"/.exec(line) ?? [];
    if (state !== undefined && !marks.has(state)) marks.set(state, { at: performance.now(), cpu: cpuMicroseconds([pid]) });
  });
  await until('the publisher has caught up', () => marks.has('live') || child.exitCode !== null, RUN_MS);
  const [first, last] = [marks.get('catching-up'), marks.get('live')];
  if (first === undefined || last === undefined) throw new Error(log);
  return { pid, stop, ms: last.at - first.at, microseconds: last.cpu - first.cpu };
}

async function measureCatchUp(bench: Bench) {
  const name = `${bench.kind}_backlog`;
  const destination = await bench.broker.create(name);
  const run = bench.broker.goal === undefined ? 'short' : 'backlog';
  const { ms, microseconds, stop } = await startPublisher(bench, name, [
    '--from',
    'beginning',
    '--tag',
    `run=${run}`,
    ...destination.flags,
  ]);
  await stop();
  const count = await destination.count();
  if (count !== SIZE[run]) throw new Error(`${bench.kind} has ${count} of ${SIZE[run]} events`);
  return { perSecond: (count / ms) * 1000, microseconds: microseconds / count };
}

/** The delays are from the submission of a payment. The publisher keeps running. */
async function measureDelay(bench: Bench) {
  const { ledger, broker } = bench;
  const name = `${bench.kind}_live`;
  const destination = await broker.create(name);
  const sentAt = new Map<unknown, number>();
  const [tailMs, brokerMs]: [number[], number[]] = [[], []];
  const since = (order: unknown): number => performance.now() - (sentAt.get(order) ?? Number.NaN);
  let lastBody = '';
  await broker.subscribe(destination.name, (body) => {
    brokerMs.push(since(JSON.parse(body).data.tags.order));
    lastBody = body;
  });
  const from = (await ledger.committedOffset()) + 1;
  const { pid } = await startPublisher(bench, name, ['--from', new Date(Date.now() + 1).toISOString(), ...destination.flags]);
  const tailing = (async () => {
    for await (const { tags } of ledger.tail({ from, to: from + SIZE.live - 1, assets: true })) tailMs.push(since(tags?.order));
  })();
  const [start, payments]: [number, Promise<unknown>[]] = [performance.now(), []];
  for (let number = 0; number < SIZE.live; number++) {
    await sleep(Math.max(0, start + (number * 1000) / LIVE_PER_SECOND - performance.now()));
    sentAt.set(`${name}-${number}`, performance.now());
    payments.push(pay(ledger, name, number));
  }
  await Promise.all([...payments, tailing, until('the subscriber has every event', () => brokerMs.length >= SIZE.live, RUN_MS)]);
  return { pid, tailMs: median(tailMs), brokerMs: median(brokerMs), lastBody };
}

/** Returns messages per second. */
async function measureClientAlone({ kind, broker }: Bench, body: string): Promise<number | undefined> {
  if (broker.sendCopies === undefined) return undefined;
  const destination = await broker.create(`${kind}_alone`);
  const start = performance.now();
  await broker.sendCopies(destination.name, Buffer.from(body), SIZE.backlog);
  const ms = performance.now() - start;
  return ((await destination.count()) / ms) * 1000;
}

/** The first sample follows a backlog that fills the publisher's buffers. The second follows one twice as long. */
async function measureOutage(ledger: Ledgerline, { pid, run }: { readonly pid: number; readonly run: string }): Promise<number[]> {
  const samples: number[] = [];
  for (const part of [1, 2]) {
    await Promise.all([commitBacklog(ledger, `${run}-outage-${part}`, part * SIZE.outage), sleep(part * SIZE.outageMs)]);
    samples.push(await rssMiB(pid));
  }
  return samples;
}

// The servers exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const cleanups = new Cleanups();
try {
  const selected = Object.entries(BROKERS).filter(([kind]) => values.only?.split(',').includes(kind) ?? true);
  if (selected.length === 0) throw new Error(`ONLY is none of ${Object.keys(BROKERS).join(', ')}`);
  console.log(`${machineText()}; three nodes, and the checkpoint in PostgreSQL`);
  const [cluster, postgres] = [await startCluster(cleanups), await TestPostgres.start(cleanups)];
  const flags = ['--url', cluster.url, '--database', `postgres://postgres@/postgres?host=${postgres.address.host}`];
  await using ledger = await Ledgerline.connect(cluster.url);
  const idle = () =>
    untilIdle(
      cluster.nodes().map(({ pid }) => pid),
      5_000,
    );
  await openAccounts(ledger);
  await commitBacklog(ledger, 'webhook', SIZE.webhook);
  await commitBacklog(ledger, 'short', SIZE.short);
  await commitBacklog(ledger, 'backlog', SIZE.backlog);
  await idle();
  const findings = new Findings();
  const webhook = await measureWebhook(cleanups, { backlog: 'webhook', concurrency: 1, events: SIZE.webhook }, flags);
  findings.add('ordered webhook: throughput', webhook.perSecond, 'events/s');
  const rows = [['', 'events/s', 'against the webhook', 'CPU for each event, µs', 'tail, ms', 'added, ms', 'RSS in an outage, MiB']];
  rows.push(['ordered webhook', figure(webhook.perSecond), '1', figure(webhook.microseconds), '', '', '']);
  const missed: string[] = [];
  for (const [kind, start] of selected) {
    const [servers, scope] = [new Cleanups(), new Cleanups()];
    cleanups.after(() => scope.run().then(() => servers.run()));
    const bench = { kind, ledger, flags, scope, broker: await start(servers) };
    await idle();
    const { perSecond, microseconds } = await measureCatchUp(bench);
    const [{ goal }, ratio] = [bench.broker, perSecond / webhook.perSecond];
    findings.add(`${kind}: throughput`, perSecond, 'events/s');
    if (goal === undefined) {
      rows.push([kind, ...[perSecond, ratio, microseconds].map(figure), '', '', '']);
      await servers.run();
      continue;
    }
    const { pid, tailMs, brokerMs, lastBody } = await measureDelay(bench);
    const alone = await measureClientAlone(bench, lastBody);
    await servers.run();
    const rss = await measureOutage(ledger, { pid, run: kind });
    await scope.run();
    const addedMs = brokerMs - tailMs;
    findings.add(`${kind}: added median delay`, addedMs, 'ms');
    rows.push([kind, ...[perSecond, ratio, microseconds, tailMs, addedMs].map(figure), rss.map(figure).join(', then ')]);
    if (alone !== undefined) rows.push([`${kind}, its client alone`, figure(alone), figure(alone / webhook.perSecond), '', '', '', '']);
    if ('ratio' in goal && ratio < goal.ratio) missed.push(`${kind} misses ${goal.ratio} times the webhook's rate`);
    if ('perSecond' in goal && perSecond < goal.perSecond) missed.push(`${kind} misses ${goal.perSecond} events a second`);
    if (addedMs > ADDED_MS_MAX) missed.push(`${kind} adds more than ${ADDED_MS_MAX} ms`);
  }
  console.log(`\n${markdownTable(rows)}\n\n${missed.join('\n') || 'Every goal is met.'}`);
  if (values.json !== undefined) await findings.write(values.json);
} finally {
  await cleanups.run();
}
