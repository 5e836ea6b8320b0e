// `make bench-archive`: runs the same transfers on a cluster without an archive and on one that archives to SeaweedFS
// (with `--file`, a directory) with encryption, in alternating rounds. A wrong balance or a failed call makes it exit
// with 1. A missed goal does not, because machines differ.
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { ArchiveLag } from '../support/archive-lag.ts';
import { Cleanups, type ClusterOptions, startCluster, temporaryDirectory, until } from '../support/processes.ts';
import { TestS3 } from '../support/s3.ts';
import { Findings } from './findings.ts';
import { figure, markdownTable } from './markdown-table.ts';
import { median, whole } from './measure.ts';
import { cpuMicroseconds, machineText } from './server-usage.ts';
import type { Timing } from './steady-state.ts';
import { Driver, type Load, type Round } from './transfers/driver.ts';
import { withAccounts } from './transfers/ledgerline.ts';

const { values } = parseArgs({
  options: { short: { type: 'boolean', default: false }, json: { type: 'string' }, file: { type: 'boolean', default: false } },
});
const ROUNDS = values.short ? 1 : 5;
/** A round is long enough for many uploads, and for a growing lag to show. */
const TIMING = values.short ? { leadInSeconds: 0.1, seconds: 0.5 } : { leadInSeconds: 1, seconds: 12 };
const WARM_UP = { leadInSeconds: 0, seconds: values.short ? 0.1 : 5 };
const LOAD: Load = { workload: 'random pairs', inFlight: 1024 };
const RATIO_GOAL = 0.9;
const LAG_GOAL_MS = 10_000;

interface System {
  readonly name: string;
  readonly ledger: Ledgerline;
  readonly driver: Driver;
  readonly rounds: ArchiveRound[];
}

interface ArchiveRound extends Round {
  readonly lagMs: number;
  /** The CPU time of the store for each transfer. `serversMicroseconds` does not include it. */
  readonly storeMicroseconds: number;
}

async function startSystem(name: string, options: ClusterOptions): Promise<System> {
  const cluster = await startCluster(cleanups, options);
  const ledger = await Ledgerline.connect(cluster.url);
  cleanups.after(() => ledger.close());
  const pids = cluster.nodes().map(({ pid }) => pid);
  return { name, ledger, driver: new Driver(await withAccounts(ledger, pids)), rounds: [] };
}

/** Both clusters are polled for their lag, so that the polling does not change the ratio. */
async function runRound({ ledger, driver }: System, storePids: readonly number[], timing: Timing, seed: number): Promise<ArchiveRound> {
  const [offset, storeBefore] = [await ledger.committedOffset(), cpuMicroseconds(storePids)];
  const lag = new ArchiveLag(ledger);
  const round = await driver.round(LOAD, timing, seed);
  // A backlog must not slow down the other cluster's round.
  await until('the archive has caught up', async () => {
    const { committed, nodes = [] } = (await ledger.status()).partitions[0] ?? {};
    return nodes.every(({ storage }) => storage?.archive === undefined || storage.archive.offset === committed);
  });
  const lagMs = await lag.stop();
  const storeMicroseconds = (cpuMicroseconds(storePids) - storeBefore) / ((await ledger.committedOffset()) - offset);
  return { ...round, lagMs, storeMicroseconds };
}

function medianOf({ rounds }: System, field: keyof ArchiveRound): number {
  return median(rounds.map((round) => round[field]));
}

async function report(plain: System, archived: System): Promise<void> {
  const findings = new Findings();
  const fields = [
    ['perSecond', 'throughput', 'transfers/s'],
    ['p99Ms', 'p99', 'ms'],
    ['serversMicroseconds', 'node CPU for each transfer', 'µs'],
    ['storeMicroseconds', 'store CPU for each transfer', 'µs'],
  ] as const;
  const rows = fields.map(([field, what, unit]) => {
    for (const system of [plain, archived]) findings.add(`${system.name}: ${what}`, medianOf(system, field), unit);
    return [`${what}, ${unit}`, ...[plain, archived].map((system) => figure(medianOf(system, field)))];
  });
  const ratios = archived.rounds.map(({ perSecond }, at) => perSecond / (plain.rounds[at]?.perSecond ?? Number.NaN));
  const [ratio, lagMs] = [median(ratios), Math.max(...archived.rounds.map((round) => round.lagMs))];
  findings.add('throughput ratio', ratio, '');
  findings.add('largest lag', lagMs, 'ms');
  const verdict = (isMet: boolean): string => (isMet ? 'met' : 'missed');
  console.log(`\n${markdownTable([[`${whole(LOAD.inFlight)} in flight`, plain.name, archived.name], ...rows])}\n`);
  console.log(`Throughput ratio of each round: ${ratios.map((one) => one.toFixed(2)).join(', ')}. The store shares this machine's cores.`);
  console.log(`Median ratio: ${ratio.toFixed(2)}; the goal of ${RATIO_GOAL} is ${verdict(ratio >= RATIO_GOAL)}.`);
  console.log(`Largest lag: ${whole(lagMs)} ms; the goal of ${whole(LAG_GOAL_MS)} ms is ${verdict(lagMs <= LAG_GOAL_MS)}.`);
  if (values.json !== undefined) await findings.write(values.json);
}

// The servers exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const cleanups = new Cleanups();
try {
  console.log(`${machineText()}; medians of ${ROUNDS} rounds of ${TIMING.seconds} s`);
  const s3 = values.file ? undefined : await TestS3.start(cleanups);
  const keyFile = join(await temporaryDirectory(cleanups), 'archive.key');
  await writeFile(keyFile, randomBytes(32).toString('hex'));
  const url = s3?.newUrl() ?? pathToFileURL(await temporaryDirectory(cleanups)).href;
  const plain = await startSystem('no archive', {});
  const archived = await startSystem('archive', { archive: { url, keyFile }, env: s3?.env ?? {} });
  let failed = 0;
  for (let round = 0; round <= ROUNDS; round++) {
    console.error(round === 0 ? 'warming up' : `round ${round} of ${ROUNDS}`);
    for (const system of round % 2 === 0 ? [plain, archived] : [archived, plain]) {
      const result = await runRound(system, s3 === undefined ? [] : [s3.pid], round === 0 ? WARM_UP : TIMING, round);
      if (round > 0) system.rounds.push(result);
      failed += result.failed;
    }
  }
  await report(plain, archived);
  console.log(`Every balance matched the acknowledged transfers after every round, and ${failed} calls failed.`);
  if (failed > 0) process.exitCode = 1;
} finally {
  await cleanups.run();
}
