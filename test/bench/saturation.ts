// Counts the elections of a healthy cluster on an overloaded machine. This build and the last release run at the same
// time, each at its highest rate, beside one busy loop for each core.
import { readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster, type DevClusterOptions } from '../../cmd/testkit/dev-cluster.ts';
import { LAST_RELEASE, releasedVersion } from '../support/released.ts';
import type { Findings } from './findings.ts';
import { load, whole } from './measure.ts';

const SECONDS = 300;
const DEADLINE_MS = 120_000;

async function countEvents(cluster: DevCluster, event: string): Promise<number> {
  const logs = await Promise.all(cluster.ids().map((id) => readFile(cluster.logFile(id), 'utf8')));
  return logs.join('').split(`"event":"${event}"`).length - 1;
}

async function measure(name: string, options: Pick<DevClusterOptions, 'directory' | 'program'>, findings: Findings): Promise<void> {
  const cluster = await DevCluster.start({ ...options, nodes: 3, partitions: 1, basePort: 0, isTls: true });
  try {
    await using ledger = await Ledgerline.connect(cluster.url, {
      ...cluster.connectTls,
      deadlineMs: DEADLINE_MS,
      defaultDeadlineMs: DEADLINE_MS,
    });
    await ledger.committedOffset();
    const before = await countEvents(cluster, 'became-leader');
    if (before === 0) throw new Error(`the logs of ${name} do not show its first election`);
    const { acknowledged, seconds, longestGapMs } = await load(ledger, {
      outstanding: 1024,
      seconds: SECONDS,
      keyOf: (number) => `key-${number}`,
    });
    const elections = (await countEvents(cluster, 'became-leader')) - before;
    const warnings = await countEvents(cluster, 'unfit');
    findings.add(`saturated cores, ${name}: elections`, elections, 'elections');
    console.log(`${name}: ${elections} elections and ${warnings} unfit events in ${SECONDS} s`);
    console.log(`  ${whole(acknowledged / seconds)} tx/s, longest pause ${whole(longestGapMs)} ms`);
  } finally {
    await cluster.stop();
  }
}

export async function saturation(directory: string, findings: Findings): Promise<void> {
  const { main, version = LAST_RELEASE } = await releasedVersion(LAST_RELEASE);
  const loops = Array.from({ length: availableParallelism() }, () => new Worker('for (;;);', { eval: true }));
  const runs = [
    measure('this build', { directory: join(directory, 'own') }, findings),
    measure(version, { directory: join(directory, 'released'), program: () => main }, findings),
  ];
  await Promise.allSettled(runs);
  await Promise.all(loops.map((loop) => loop.terminate()));
  await Promise.all(runs);
}
