// The recovery parts of `make bench-growth ONLY=age`: what it costs to replace a node, to catch up, and to repair the
// key index. Each figure is one sample. The nodes are observed only from outside, so all builds are measured alike.
import assert from 'node:assert/strict';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { BLOCK_BYTES } from '../../../log/keys/run-file.ts';
import { addLevels, runsPathOf } from '../../support/aged-runs.ts';
import { Cleanups, MAIN, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { figure, markdownTable } from '../markdown-table.ts';
import { whole } from '../measure.ts';
import { verdict } from './age.ts';
import { AgedCluster, ELECTION_TIMEOUT_MS, LEADER, LOG_PAYMENTS, startWithLongTimeout, WAIT_MS } from './age-cluster.ts';
import { configure } from './age-node.ts';

export const BUILDS = ['released', 'current'] as const;
export const RECOVERY_PARTS = ['vote', 'follower', 'block', 'resume'] as const;
type Build = (typeof BUILDS)[number];
type PartName = (typeof RECOVERY_PARTS)[number];

export interface RecoveryPlan {
  /** The size of the large index. The small one has a tenth. */
  readonly records: number;
  readonly parts: readonly PartName[];
  readonly builds: readonly Build[];
}

interface Part {
  readonly title: string;
  readonly ratioMax: number;
  /** `size` compares the large index with the small one. `keys` compares with the size of the small index. */
  readonly comparison: 'size' | 'keys';
  readonly measure: (cluster: AgedCluster) => Promise<number>;
}

const PARTS: Readonly<Record<PartName, Part>> = {
  vote: { title: 'seconds until a new node votes, large / small', ratioMax: 1.3, comparison: 'size', measure: secondsUntilVote },
  follower: { title: 'MB for a late follower, large / small', ratioMax: 1.2, comparison: 'size', measure: lateFollowerMB },
  block: { title: 'MB for one corrupt block / small index', ratioMax: 0.01, comparison: 'keys', measure: corruptBlockMB },
  resume: { title: "MB with a leader's restart at 90% / small index", ratioMax: 1.1, comparison: 'keys', measure: interruptedMB },
};
const FOLLOWER = 'n2';
const MB = 1e6;

export async function measureRecovery(directory: string, plan: RecoveryPlan): Promise<string> {
  const [small, large] = [Math.ceil(plan.records / 10), plan.records];
  const rows = new Map(plan.parts.map((name) => [name, [PARTS[name].title, `<= ${PARTS[name].ratioMax}`]]));
  const bySize = plan.parts.filter((name) => PARTS[name].comparison === 'size');
  for (const build of plan.builds) {
    const ofSmall = await measureCluster(directory, { build, records: small, parts: plan.parts });
    const ofLarge = bySize.length === 0 ? undefined : await measureCluster(directory, { build, records: large, parts: bySize });
    for (const [name, { value, keysMB }] of ofSmall) {
      const largeValue = ofLarge?.get(name)?.value;
      const [measured, base] = largeValue === undefined ? [value, keysMB] : [largeValue, value];
      const ratio = measured / base;
      rows.get(name)?.push(`${figure(measured)} / ${figure(base)}`, ratio.toPrecision(3), verdict(ratio <= PARTS[name].ratioMax));
    }
  }
  const table = markdownTable([['', 'goal', ...plan.builds.flatMap((build) => [build, 'ratio', 'met'])], ...rows.values()]);
  return `Indexes of ${whole(small)} and ${whole(large)} records. Sizes are the bytes that the node receives.\n\n${table}`;
}

async function measureCluster(parent: string, { build, records, parts }: Omit<RecoveryPlan, 'builds'> & { build: Build }) {
  const cleanups = new Cleanups();
  const results = new Map<PartName, { value: number; keysMB: number }>();
  try {
    console.error(`${build}: writing ${whole(records)} records`);
    const program = build === 'current' ? MAIN : (await releasedVersion(LAST_RELEASE)).main;
    const cluster = await AgedCluster.start(cleanups, { directory: join(parent, `${build}-${records}`), program });
    await cluster.age(records, addLevels);
    for (const name of parts) {
      await cluster.pay(LOG_PAYMENTS);
      await cluster.compact();
      const value = await PARTS[name].measure(cluster);
      console.error(`${build}: ${name}: ${figure(value)}`);
      results.set(name, { value, keysMB: (await cluster.keyBytes()) / MB });
    }
    return results;
  } finally {
    await cleanups.run();
  }
}

/** Destroys the newest node, and starts its successor. `replace` resolves when the successor is a voter. */
async function prepareReplacement({ nodes, ledger }: AgedCluster): Promise<{ id: string; replace: () => Promise<void> }> {
  const dead = nodes.ids().at(-1) ?? assert.fail('the cluster has no node');
  const id = `n${Number(dead.slice(1)) + 1}`;
  await nodes.kill(dead);
  await rm(nodes.dataDirectory(dead), { recursive: true });
  nodes.forget(dead);
  const { peer, client } = await nodes.startJoining(id);
  await nodes.kill(id);
  await startWithLongTimeout(nodes, id);
  await until(`${id} waits to be added`, async () => (await nodes.lastLines(id, 20)).includes('waiting'));
  await leaderNoticesLoss();
  const isVoter = async (): Promise<boolean> => {
    await sleep(50);
    return (await ledger.members()).partitions.some(({ voters, outgoing }) => voters.includes(id) && outgoing.length === 0);
  };
  const replace = async (): Promise<void> => {
    await ledger.changeMembers({ kind: 'replace', id: dead, by: { id, peerAddress: peer, clientAddress: client } });
    await until(`${id} votes`, isVoter, WAIT_MS);
  };
  return { id, replace };
}

/** Until then, the leader counts a stopped node as healthy, and keeps the log for it. */
function leaderNoticesLoss(): Promise<void> {
  return sleep(2 * ELECTION_TIMEOUT_MS);
}

async function secondsUntilVote(cluster: AgedCluster): Promise<number> {
  const { id, replace } = await prepareReplacement(cluster);
  const began = performance.now();
  await replace();
  const seconds = (performance.now() - began) / 1000;
  await cluster.recovered(id);
  return seconds;
}

async function interruptedMB(cluster: AgedCluster): Promise<number> {
  const { nodes, meter } = cluster;
  const { id, replace } = await prepareReplacement(cluster);
  const threshold = 0.9 * (await cluster.keyBytes());
  const interrupt = async (): Promise<void> => {
    // As in a cluster under load, the next leader has a newer snapshot than the one with which the transfer began.
    nodes.pause(id);
    await cluster.pay(LOG_PAYMENTS / 2);
    await nodes.kill(LEADER);
    nodes.resume(id);
    await sleep(2 * ELECTION_TIMEOUT_MS);
    nodes.startNode(LEADER);
  };
  let restart: Promise<void> | undefined;
  meter.onData = () => {
    if (meter.receivedBytes(id) >= threshold) restart ??= interrupt();
  };
  await replace();
  const bytes = await cluster.recovered(id);
  await (restart ?? assert.fail(`${id} has recovered with less than 90% of the bytes of the keys`));
  meter.onData = undefined;
  return bytes / MB;
}

async function lateFollowerMB(cluster: AgedCluster): Promise<number> {
  await cluster.nodes.kill(FOLLOWER, 'SIGTERM');
  await leaderNoticesLoss();
  const { last } = (await cluster.statusOf(LEADER)) ?? assert.fail('the leader has no status');
  await cluster.pay(3 * LOG_PAYMENTS);
  await cluster.compact(last);
  const before = cluster.meter.receivedBytes(FOLLOWER);
  cluster.nodes.startNode(FOLLOWER);
  return ((await cluster.recovered(FOLLOWER)) - before) / MB;
}

async function corruptBlockMB(cluster: AgedCluster): Promise<number> {
  const { nodes, meter } = cluster;
  const runs = runsPathOf(nodes, FOLLOWER);
  await nodes.kill(FOLLOWER, 'SIGTERM');
  const report = new RegExp(`corrupt|${basename(await corruptLargestRun(runs))}`, 'i');
  await configure(nodes.configFile(FOLLOWER), ['storage', 'scrubRate'], '256MiB');
  await writeFile(nodes.logFile(FOLLOWER), '');
  const before = meter.receivedBytes(FOLLOWER);
  nodes.startNode(FOLLOWER);
  await until(`${FOLLOWER} logs the corruption`, async () => report.test(await nodes.lastLines(FOLLOWER, 100)));
  await configure(nodes.configFile(FOLLOWER), ['storage', 'scrubRate'], 0);
  // A node that cannot repair the block exits, and the operator deletes its index.
  await sleep(ELECTION_TIMEOUT_MS);
  if (!nodes.isRunning(FOLLOWER)) {
    await rm(dirname(runs), { recursive: true });
    nodes.startNode(FOLLOWER);
  }
  const fromPeers = (await cluster.recovered(FOLLOWER)) - before;
  // If its peers are slow to supply a snapshot, the node downloads that of the archive, which bypasses the proxy.
  const usedArchive = (await readFile(nodes.logFile(FOLLOWER), 'utf8')).includes('the archive is replayed');
  return (fromPeers + (usedArchive ? await cluster.archivedSnapshotBytes() : 0)) / MB;
}

/** Flips a bit in the second block, and returns the path. It writes a new file, because other nodes share the run. */
async function corruptLargestRun(directory: string): Promise<string> {
  const paths = (await readdir(directory)).map((name) => join(directory, name));
  const files = await Promise.all(paths.map(async (path) => ({ path, size: (await stat(path)).size })));
  const { path } = files.reduce((largest, file) => (file.size > largest.size ? file : largest));
  const bytes = await readFile(path);
  bytes.writeUInt8(bytes.readUInt8(BLOCK_BYTES) ^ 1, BLOCK_BYTES);
  await rm(path);
  await writeFile(path, bytes);
  return path;
}
