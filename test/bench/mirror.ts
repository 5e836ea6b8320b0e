// `make bench-mirror`: the catch-up rate of `ledgerline mirror run` against `\copy` of psql, its peak memory at two
// sizes of the ledger, its lag under a steady load, and a rewind against a rebuild. Three nodes, PostgreSQL and the
// mirror share this machine. A difference that `mirror verify` finds makes it exit with 1. A missed goal does not,
// because machines differ.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Random } from '../../cmd/shared/random.ts';
import { openUnlimited } from '../support/account-journal.ts';
import { liftDrill } from '../support/drill.ts';
import { MIRROR_TABLES, MirrorDatabase } from '../support/mirror.ts';
import { TestPostgres } from '../support/postgres.ts';
import { Cleanups, commandsOf, MAIN, ready, startCluster, temporaryDirectory, until } from '../support/processes.ts';
import { arrivals } from './arrivals.ts';
import { Findings } from './findings.ts';
import { figure } from './markdown-table.ts';
import { callWhile, connect, median, printResults, type Result, whole } from './measure.ts';
import { cpuMicroseconds, machineText, untilIdle } from './server-usage.ts';
import { CUSTOMERS } from './transfers/workloads.ts';

const { values } = parseArgs({
  options: {
    short: { type: 'boolean', default: false },
    json: { type: 'string' },
    transfers: { type: 'string' },
    rounds: { type: 'string' },
  },
});
const TRANSFERS = Number(values.transfers ?? (values.short ? 2_000 : 1_000_000));
const ROUNDS = Number(values.rounds ?? (values.short ? 1 : 3));
const LAG_SECONDS = values.short ? 0.5 : 10;
const PER_SECOND = 1_000;
const FILL_BATCH = 2_000;
const MEMORY_POLL_MS = 50;
const LAG_POLL_MS = 10;
const IDLE_MS_MAX = 30_000;
const RATIO_GOAL = 0.5;
const LAG_GOAL_MS = 1_000;
const MEMORY_GOAL_MIB = 300;
const REWIND_GOAL = 20;
const LOST_TRANSFERS = 1_000;

const random = new Random(1);
const ids = Array.from({ length: CUSTOMERS }, (_, at) => `customers:${at}`);
const findings = new Findings();
const results: Result[] = [];
let transfers = 0;

function report(what: string, value: number, unit: string, goal?: readonly ['at least' | 'below', number]): void {
  findings.add(what, value, unit);
  const isMet = goal && (goal[0] === 'below' ? value < goal[1] : value >= goal[1]);
  results.push({ what, measured: `${figure(value)} ${unit}`, goal: goal ? `${goal.join(' ')} ${unit}` : '', isMet });
}

/** One leg between a random pair of accounts. */
function nextTransfer() {
  const from = random.integer(0, CUSTOMERS - 1);
  const to = (from + random.integer(1, CUSTOMERS - 1)) % CUSTOMERS;
  return { key: `payment-${++transfers}`, from: `customers:${from}`, to: `customers:${to}`, amount: random.integer(1, 100_000) };
}

function fillTo(count: number): Promise<void> {
  const call = async (): Promise<void> => {
    const batch = Array.from({ length: Math.min(FILL_BATCH, count - transfers) }, nextTransfer);
    assert.ok((await ledger.accounts().transferMany(batch, { receipts: false })).every(({ ok }) => ok));
  };
  return callWhile({ outstanding: 4, condition: () => transfers < count, call });
}

function startMirror(...args: string[]) {
  const child = spawn(process.execPath, [MAIN, 'mirror', ...args, '--url', cluster.url, '--database', db.url], { stdio: 'pipe' });
  cleanups.after(async () => void child.kill('SIGKILL'));
  const usage = { output: '', peakMiB: 0, cpuSeconds: 0 };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (usage.output += text));
  const poll = setInterval(() => {
    const [, peakKiB] = /^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${child.pid}/status`, 'latin1')) ?? [];
    if (peakKiB !== undefined)
      Object.assign(usage, { peakMiB: Number(peakKiB) / 1024, cpuSeconds: cpuMicroseconds([child.pid ?? 0]) / 1e6 });
  }, MEMORY_POLL_MS);
  child.once('exit', () => clearInterval(poll));
  const ended = once(child, 'close').then(([code]) => {
    assert.equal(code, 0, usage.output);
    return usage;
  });
  return { child, ended };
}

/** Empties the tables, and times a command that fills them, including its startup. */
async function timeLoading<T>(load: () => Promise<T>) {
  await db.rows(`TRUNCATE ${MIRROR_TABLES.map((table) => `ledger.${table}`).join()}`);
  await db.rows('CHECKPOINT');
  await untilIdle(nodePids, IDLE_MS_MAX);
  const [began, databaseBefore, nodesBefore] = [performance.now(), cpuMicroseconds([postgres.pid]), cpuMicroseconds(nodePids)];
  const result = await load();
  const seconds = (performance.now() - began) / 1000;
  const [databaseMicroseconds, nodesMicroseconds] = [
    cpuMicroseconds([postgres.pid]) - databaseBefore,
    cpuMicroseconds(nodePids) - nodesBefore,
  ];
  return { ...result, seconds, databaseMicroseconds, nodesMicroseconds };
}

async function measureCatchUp(): Promise<void> {
  const directory = await temporaryDirectory(cleanups);
  const copy = async (direction: 'FROM' | 'TO') => ({
    output: await db.psql(['-1', ...MIRROR_TABLES.map((table) => `--command=\\copy ledger.${table} ${direction} ${table}.tsv`)], directory),
  });
  const catchUp = () => timeLoading(() => startMirror('run', '--once').ended);
  await startMirror('run', '--once').ended;
  await fillTo(TRANSFERS / 10);
  report(`peak memory, ${whole(transfers)} transfers`, (await catchUp()).peakMiB, 'MiB', ['below', MEMORY_GOAL_MIB]);
  await fillTo(TRANSFERS);
  const rounds = [];
  for (let round = 1; round <= ROUNDS; round++) {
    console.error(`round ${round} of ${ROUNDS}`);
    const mirrored = await catchUp();
    if (round === 1) await copy('TO');
    rounds.push({ mirrored, copied: await timeLoading(() => copy('FROM')) });
  }
  const peakMiB = Math.max(...rounds.map(({ mirrored }) => mirrored.peakMiB));
  report(`peak memory, ${whole(transfers)} transfers`, peakMiB, 'MiB', ['below', MEMORY_GOAL_MIB]);
  report('catch-up of the mirror', median(rounds.map(({ mirrored }) => transfers / mirrored.seconds)), 'transfers/s');
  report('\\copy of the same rows', median(rounds.map(({ copied }) => transfers / copied.seconds)), 'transfers/s');
  report('ratio', median(rounds.map(({ mirrored, copied }) => copied.seconds / mirrored.seconds)), '', ['at least', RATIO_GOAL]);
  for (const [what, microseconds] of [
    ['the mirror', rounds.map(({ mirrored }) => mirrored.cpuSeconds * 1e6)],
    ['the nodes', rounds.map(({ mirrored }) => mirrored.nodesMicroseconds)],
    ['PostgreSQL', rounds.map(({ mirrored }) => mirrored.databaseMicroseconds)],
    ['PostgreSQL with \\copy', rounds.map(({ copied }) => copied.databaseMicroseconds)],
  ] as const)
    report(`CPU for each transfer: ${what}`, median(microseconds) / transfers, 'µs');
}

/** The time from the acknowledgement of each transfer until a query finds it. */
async function measureLag(): Promise<void> {
  const { child, ended } = startMirror('run');
  const started = new Date();
  await until('the mirror is live', async () => (await db.rows('SELECT FROM ledger.progress WHERE checked_at > $1', [started])).length > 0);
  const acknowledgedAt = new Map<number, number>();
  const call = async (): Promise<true> => {
    const { offset } = await ledger.accounts().transfer(nextTransfer(), { receipts: false });
    acknowledgedAt.set(offset, performance.now());
    return true;
  };
  let isLoading = true;
  const loading = arrivals({ perSecond: PER_SECOND, until: delay(LAG_SECONDS * 1000), call }).finally(() => {
    isLoading = false;
  });
  const lagsMs: number[] = [];
  for (; isLoading || acknowledgedAt.size > 0; await delay(LAG_POLL_MS)) {
    const mirrored = Number((await db.rows('SELECT log_offset FROM ledger.progress'))[0]?.[0]);
    for (const [offset, time] of acknowledgedAt)
      if (offset <= mirrored && acknowledgedAt.delete(offset)) lagsMs.push(performance.now() - time);
  }
  await loading;
  child.kill('SIGTERM');
  await ended;
  report(`median lag at ${whole(PER_SECOND)} transfers/s`, median(lagsMs), 'ms');
  report('largest lag', Math.max(...lagsMs), 'ms', ['below', LAG_GOAL_MS]);
}

/** Replaces the cluster with a restore that lacks the last transfers. Both times include the command's startup. */
async function measureRewind(): Promise<void> {
  const [backup, commands] = [join(await temporaryDirectory(cleanups), 'backup'), commandsOf(cluster)];
  await commands.json('backup', 'save', backup);
  await fillTo(transfers + LOST_TRANSFERS);
  await ledger.accounts().update({ key: 'freeze', id: 'customers:0', status: 'frozen' });
  await startMirror('run', '--once').ended;
  await ledger.close();
  const nodeIds = cluster.nodes().map(({ id }) => id);
  for (const id of nodeIds) await cluster.kill(id);
  for (const id of nodeIds) {
    await rm(cluster.dataDirectory(id), { recursive: true });
    await commands.json('restore', backup, '--drill', '--config', cluster.configFile(id));
    await liftDrill(cluster.dataDirectory(id));
  }
  for (const id of nodeIds) cluster.startNode(id);
  await ready(cluster);
  const timeRun = async (...flags: string[]): Promise<number> => {
    await db.rows('CHECKPOINT');
    await untilIdle(
      cluster.nodes().map(({ pid }) => pid),
      IDLE_MS_MAX,
    );
    const began = performance.now();
    await startMirror('run', '--once', ...flags).ended;
    return (performance.now() - began) / 1000;
  };
  const [rebuildSeconds, rewindSeconds] = [await timeRun('--schema', 'rebuilt'), await timeRun('--rewind')];
  report('rebuild after a restore', rebuildSeconds, 's');
  report(`rewind of ${whole(LOST_TRANSFERS)} transfers`, rewindSeconds, 's');
  report('rebuild / rewind', rebuildSeconds / rewindSeconds, '', ['at least', REWIND_GOAL]);
}

// The servers exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const cleanups = new Cleanups();
const cluster = await startCluster(cleanups);
const nodePids = cluster.nodes().map(({ pid }) => pid);
const postgres = await TestPostgres.startTuned(cleanups, ['shared_buffers = 256MB', 'max_wal_size = 4GB']);
const db = await MirrorDatabase.create(postgres, "ENCODING 'UTF8' TEMPLATE template0");
const ledger = await connect(cluster.url);
try {
  console.log(`${machineText()}; ${whole(TRANSFERS)} transfers between ${whole(CUSTOMERS)} accounts; medians of ${ROUNDS} rounds`);
  await openUnlimited(ledger.accounts(), ids);
  await measureCatchUp();
  await measureLag();
  await measureRewind();
  const began = performance.now();
  const { peakMiB, output } = await startMirror('verify').ended;
  report('verify', (performance.now() - began) / 1000, 's');
  report('peak memory of verify', peakMiB, 'MiB', ['below', MEMORY_GOAL_MIB]);
  printResults(results);
  console.log(output.trimEnd());
  if (values.json !== undefined) await findings.write(values.json);
} finally {
  await ledger.close();
  await cleanups.run();
}
