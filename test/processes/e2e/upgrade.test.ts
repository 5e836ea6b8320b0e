// A cluster of each release gets today's build, node by node, under load of old and new clients and kill -9, and
// goes back again: nothing acknowledged is lost, nothing is doubled, and order, state, snapshots and digests are one on
// all nodes. `make upgrade-test` goes there and back for longer, and replaces nodes, too.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/dev/dev-cluster.ts';
import { loadConfig } from '../../../cmd/serve/server-config.ts';
import { VERSION } from '../../../rpc/version.ts';
import { Alerts } from '../../support/alerts.ts';
import { said } from '../../support/file-damage.ts';
import { checkHealthy, checkKeptLogs, checkNamedKeys, checkSnapshots, checkStates, Load, type LoadOptions } from '../../support/load.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import {
  giveMetrics,
  MAIN,
  programHere,
  READY_MS,
  ready,
  startCluster,
  takeMetrics,
  temporaryDirectory,
  until,
} from '../../support/processes.ts';
import { Random } from '../../support/random.ts';
import { RELEASES, type Released, releasedVersion } from '../../support/released.ts';
import { Exits, keptOnFailure, Operator, Reader } from './replacement.ts';

/** For which each variant goes there and back; 0: once. */
const SECONDS = Number(process.env.LEDGERLINE_UPGRADE_SECONDS ?? 0);
const SEED = Number(process.env.LEDGERLINE_UPGRADE_SEED ?? Math.floor(Math.random() * 2 ** 32));
const NODES = ['n1', 'n2', 'n3'];
/** That another node is killed while one is being changed. */
const KILL_CHANCE = SECONDS > 0 ? 0.5 : 0;

interface Variant {
  readonly storage: Readonly<Record<string, unknown>>;
  readonly load: LoadOptions;
  /** Nodes take snapshots all the time, and compare their states by themselves. Otherwise they are told to take one. */
  readonly takesSnapshots: boolean;
}

/**
 * New segments, seals and snapshots are written all the time, and read by the other build. A node that was away, or
 * joins, is given a snapshot by one of the other build.
 */
const SNAPSHOTS: Variant = {
  storage: { retention: 'snapshot', snapshotInterval: '512KiB' },
  load: { writers: 3, valueBytes: 100, recordBytes: 16 * 1024, restMs: 160 },
  takesSnapshots: true,
};
const EVERYTHING: Variant = { storage: {}, load: { writers: 3, valueBytes: 100, restMs: 20 }, takesSnapshots: false };
const VARIANTS = { 'snapshots replace the log': SNAPSHOTS, ...(SECONDS > 0 ? { 'the whole log is kept': EVERYTHING } : {}) };

/** Which build each node runs: first the released one, and new nodes either. */
class Programs {
  readonly #released: string;
  readonly #releasedVersion: string | undefined;
  readonly #random: Random;
  readonly #ofNode: Map<string, string>;

  constructor({ main: released, version }: Released, random: Random) {
    this.#released = released;
    this.#releasedVersion = version;
    this.#random = random;
    this.#ofNode = new Map(NODES.map((node) => [node, released]));
  }

  readonly of = (node: string): string => {
    const program = this.#ofNode.get(node) ?? (this.#random.chance(0.5) ? MAIN : this.#released);
    this.#ofNode.set(node, program);
    return program;
  };

  set(node: string, program: string): void {
    this.#ofNode.set(node, program);
  }

  /** What `status` says of this node. */
  versionOf(node: string): string | undefined {
    return this.of(node) === MAIN ? VERSION : this.#releasedVersion;
  }
}

interface World {
  readonly variant: Variant;
  readonly cluster: DevCluster;
  readonly programs: Programs;
  readonly released: Released;
  readonly exits: Exits;
  readonly random: Random;
  readonly say: (words: string) => void;
}

async function restart({ cluster, random }: World, node: string, signal: NodeJS.Signals): Promise<void> {
  await cluster.kill(node, signal);
  await sleep(random.between(0, 300));
  cluster.startNode(node);
}

/** As an operator does it: one node after the other, each when the one before is back. */
async function changeAll(world: World, ledger: Ledgerline, to: string): Promise<void> {
  const { cluster, programs, random, variant } = world;
  const left = cluster.ids();
  while (left.length > 0) {
    const [node = ''] = left.splice(random.integer(0, left.length - 1), 1);
    programs.set(node, to);
    await (to === MAIN ? giveMetrics : takeMetrics)(cluster, node);
    const others = cluster.ids().filter((id) => id !== node);
    const victims = random.chance(KILL_CHANCE) ? others.slice(0, 1) : [];
    // Half of them are killed, so that the other build finds what a crash leaves.
    await Promise.all([
      restart(world, node, random.chance(0.5) ? 'SIGKILL' : 'SIGTERM'),
      ...victims.map((victim) => restart(world, victim, 'SIGKILL')),
    ]);
    await ready(cluster, { everyNode: true });
    await checkVersions(world, ledger);
    if (to === MAIN && left.length === 2) await new Alerts(cluster).fire('LedgerlineVersionsDiffer');
    // Two builds write them now.
    if (left.length === 1 && !variant.takesSnapshots) await checkSnapshots(cluster);
  }
}

/** Each node with the build that it runs now: the other build finds them when it comes back. */
async function haveTakenSnapshots(cluster: DevCluster): Promise<void> {
  const haveAll = async (): Promise<boolean> => {
    const taken = await Promise.all(cluster.ids().map((id) => said(cluster, id, 'took a snapshot')));
    return taken.every((lines) => lines.length > 0);
  };
  await until('every node has taken a snapshot since it was changed', haveAll, READY_MS);
}

/** The nodes run what this test believes. A busy one may take long to answer. */
async function checkVersions({ programs }: World, ledger: Ledgerline): Promise<void> {
  await until('every node says the version of its build', async () => {
    const [partition] = (await ledger.status()).partitions;
    return partition?.nodes.every(({ id, role, version }) => role !== 'unreachable' && version === programs.versionOf(id)) === true;
  });
}

async function play(world: World): Promise<void> {
  const { variant, cluster, released, exits, random, say } = world;
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  await using old = await released.Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  const clients = [ledger, old];
  const loads = clients.map((client, at) => new Load(client, { ...variant.load, partition: at + 1 }));
  // Each client reads what the other one writes.
  const readers = [new Reader(old, 1), new Reader(ledger, 2)];
  const operator = new Operator({ cluster, exits, killer: undefined, random, say });
  const end = performance.now() + SECONDS * 1_000;
  do {
    for (const to of [MAIN, released.main]) {
      await changeAll(world, ledger, to);
      if (variant.takesSnapshots) await haveTakenSnapshots(cluster);
      const [first = ''] = cluster.ids();
      if (SECONDS > 0) await operator.replace(first, 'replace');
      for (const load of loads) await load.more(10);
    }
  } while (performance.now() < end);
  for (const load of loads) await load.stop();

  await ready(cluster, { everyNode: true });
  await checkHealthy(cluster, ledger);
  for (const [at, load] of loads.entries()) {
    const { partition } = load;
    await readers[at]?.finish(load, await ledger.committedOffset({ partition }));
    for (const client of clients) {
      await checkKeptLogs(cluster, load, client);
      await checkStates(cluster, client, load);
      await checkNamedKeys(client, load);
    }
    say(`partition ${partition}: ${load.summary()}; longest time without an acknowledgement ${Math.round(load.takeGapMs())} ms`);
  }
  exits.check(operator.replaced);
}

/** What the page asks for before the first node is changed, with today's command and nodes of a release. */
async function prepareByPage(context: TestContext, cluster: DevCluster): Promise<void> {
  const page = new Page('docs/operating/upgrade.md');
  const shell = await OperatorShell.open(context, {
    url: cluster.url,
    programs: { ledgerline: `exec '${await programHere(context)}' "$@"` },
  });
  await shell.repeat(page.next('ledgerline status --check'));
  await shell.run(page.next('ledgerline backup save'), { values: { DIR: join(await temporaryDirectory(context), 'backup') } });
  page.end();
}

const NO_HISTORY = 'the history of this checkout lacks the release';

for (const commit of RELEASES) {
  test(`the configuration file of ${commit} means what it meant`, async (context) => {
    const released = await releasedVersion(commit);
    if (released === undefined) return context.skip(NO_HISTORY);
    const now = await loadConfig(join('deploy', 'node.yaml'), {});
    const then = await loadConfig(released.nodeYaml, {});
    assert.deepEqual({ ...then, file: now.file }, now);
  });
}

for (const [commit, name, variant] of RELEASES.flatMap((commit) => Object.entries(VARIANTS).map((entry) => [commit, ...entry] as const))) {
  test(`where ${name}, a cluster of ${commit} is upgraded node by node and goes back, and nothing acknowledged is lost or doubled`, async (context) => {
    const released = await releasedVersion(commit);
    if (released === undefined) return context.skip(NO_HISTORY);
    const say = (words: string): void => context.diagnostic(words);
    say(`seed ${SEED}`);
    const random = new Random(SEED).fork(name);
    const programs = new Programs(released, random.fork('new nodes'));
    const exits = new Exits();
    const { storage } = variant;
    const cluster = await startCluster(context, {
      nodes: NODES.length,
      partitions: 2,
      storage,
      program: programs.of,
      onDeath: (exit) => {
        exits.onDeath(exit);
        say(`${exit.id} ended by itself with exit status ${exit.code}`);
      },
    });
    const world = { variant, cluster, programs, released, exits, random, say };
    await prepareByPage(context, cluster);
    await keptOnFailure(context, cluster, () => play(world));
  });
}
