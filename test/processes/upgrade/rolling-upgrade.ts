// A rolling upgrade and rollback from the last release, under load from both SDKs, a gateway of that release and
// kill -9. No acknowledged transaction is lost or duplicated, and all nodes agree on order, state, snapshots and
// digests. The cluster is then upgraded again. `make upgrade-test` runs more rounds, and also replaces nodes.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { NEWEST_CLUSTER_FORMAT } from '#model/formats.js';
import { Random } from '../../../cmd/shared/random.ts';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { VERSION } from '../../../rpc/version.ts';
import { Alerts } from '../../support/alerts.ts';
import { linesLogged } from '../../support/file-damage.ts';
import { startFormat1Cluster } from '../../support/format-1-cluster.ts';
import { startGateway } from '../../support/gateway.ts';
import { checkHealthy, checkKeptLogs, checkNamedKeys, checkSnapshots, checkStates, Load, type LoadOptions } from '../../support/load.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { disableMetrics, enableMetrics, MAIN, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, type Released, releasedVersion } from '../../support/released.ts';
import { Exits, keptOnFailure, Operator, Reader } from '../cluster/replacement.ts';

/** How long each variant repeats the upgrade and rollback. With 0, it runs once. */
const SECONDS = Number(process.env.LEDGERLINE_UPGRADE_SECONDS ?? 0);
const SEED = Number(process.env.LEDGERLINE_UPGRADE_SEED ?? Math.floor(Math.random() * 2 ** 32));
/** The newest format of the last release. */
const RELEASED_FORMAT = 5;
const NODES = ['n1', 'n2', 'n3'];
/** Probability that another node is killed while one is switching builds. */
const KILL_CHANCE = SECONDS > 0 ? 0.5 : 0;

interface Variant {
  readonly name: string;
  /** The cluster format before the upgrade. */
  readonly format: 1 | typeof RELEASED_FORMAT;
  readonly storage: Readonly<Record<string, unknown>>;
  readonly load: LoadOptions;
  /** Whether nodes take snapshots continuously and compare their states. Otherwise the test requests one. */
  readonly takesSnapshots: boolean;
}

/**
 * Each build continuously writes segments, seals and snapshots that the other build reads. A lagging or joining node
 * receives a snapshot from a node of the other build.
 */
export const SNAPSHOTS: Variant = {
  name: 'snapshots replace the log',
  format: RELEASED_FORMAT,
  storage: { retention: 'snapshot', snapshotInterval: '512KiB' },
  load: { writers: 3, valueBytes: 100, recordBytes: 16 * 1024, thinkTimeMs: 160 },
  takesSnapshots: true,
};
export const EVERYTHING: Variant = {
  name: 'the whole log is kept',
  format: 1,
  storage: {},
  load: { writers: 3, valueBytes: 100, thinkTimeMs: 20 },
  takesSnapshots: false,
};

/** Tracks the build of each node. The initial nodes start on the release, and new nodes on either build. */
class Programs {
  readonly #released: string;
  readonly #releasedVersion: string;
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

  /** The version that `status` should report for this node. */
  versionOf(node: string): string {
    return this.of(node) === MAIN ? VERSION : this.#releasedVersion;
  }
}

interface World {
  readonly context: TestContext;
  readonly variant: Variant;
  readonly cluster: DevCluster;
  readonly programs: Programs;
  readonly released: Released;
  readonly exits: Exits;
  readonly random: Random;
  readonly say: (words: string) => void;
  /** Runs the page's command. */
  readonly finalize: () => Promise<void>;
}

async function restart({ cluster, random }: World, node: string, signal: NodeJS.Signals): Promise<void> {
  await cluster.kill(node, signal);
  await sleep(random.between(0, 300));
  cluster.startNode(node);
}

/** Switches the nodes one at a time, each after the previous one has recovered. */
async function changeAll(world: World, ledger: Ledgerline, to: string): Promise<void> {
  const { cluster, programs, random, variant } = world;
  const left = cluster.ids();
  while (left.length > 0) {
    const [node = ''] = left.splice(random.integer(0, left.length - 1), 1);
    programs.set(node, to);
    await (to === MAIN ? enableMetrics : disableMetrics)(cluster, node);
    const others = cluster.ids().filter((id) => id !== node);
    const victims = random.chance(KILL_CHANCE) ? others.slice(0, 1) : [];
    // Half of the nodes are killed, so that the other build performs crash recovery.
    await Promise.all([
      restart(world, node, random.chance(0.5) ? 'SIGKILL' : 'SIGTERM'),
      ...victims.map((victim) => restart(world, victim, 'SIGKILL')),
    ]);
    await ready(cluster, { everyNode: true });
    await checkVersions(world, ledger);
    // A replacement may have started on the new build.
    const isMixed = others.some((id) => programs.of(id) !== to);
    if (to === MAIN && left.length === 2 && isMixed) await new Alerts(cluster).fire(world.context, 'LedgerlineVersionsDiffer');
    // At this point, both builds write snapshots.
    if (left.length === 1 && !variant.takesSnapshots) await checkSnapshots(cluster);
  }
}

/** Waits for each node to take a snapshot with its current build, which the other build later loads. */
async function haveTakenSnapshots(cluster: DevCluster): Promise<void> {
  const haveAll = async (): Promise<boolean> => {
    const taken = await Promise.all(cluster.ids().map((id) => linesLogged(cluster, id, 'took a snapshot')));
    return taken.every((lines) => lines.length > 0);
  };
  await until('every node has taken a snapshot since it was changed', haveAll, READY_MS);
}

/** Checks that the nodes run the expected builds. A busy node may respond slowly. */
async function checkVersions({ programs }: World, ledger: Ledgerline): Promise<void> {
  await until('every node says the version of its build', async () => {
    const [partition] = (await ledger.status()).partitions;
    return partition?.nodes.every(({ id, role, version }) => role !== 'unreachable' && version === programs.versionOf(id)) === true;
  });
}

/** It needs the newest format. */
const BUDGETED = { id: 'card', asset: 'EUR/2', budget: { day: 100n } };
/** The load generators use partitions 1 and 2, and check every offset in them. */
const ACCOUNTS_PARTITION = 3;

/** After a rollback, upgrades again and finalizes. */
async function upgradeForGood(world: World, ledger: Ledgerline): Promise<void> {
  const open = () => ledger.accounts({ partition: ACCOUNTS_PARTITION }).open(BUDGETED, { deadlineMs: READY_MS });
  // The first upgraded node has raised the format of the others.
  assert.equal(await ledger.clusterFormat(), RELEASED_FORMAT);
  await changeAll(world, ledger, MAIN);
  assert.equal((await ledger.status()).isUpgradePending, true);
  await assert.rejects(open(), { code: 'NOT_FINALIZED', hint: /ledgerline upgrade finalize/ });
  await world.finalize();
  assert.equal(await ledger.clusterFormat(), NEWEST_CLUSTER_FORMAT);
  assert.deepEqual((await open()).created, [BUDGETED.id]);
}

/** Submits through a gateway of the release until the returned function is called, which checks every key. */
async function startHttpLoad({ context, cluster, released }: World): Promise<() => Promise<void>> {
  const { http } = await startGateway(context, cluster, { program: released.main, args: ['--timeout', '60s'] });
  const submit = async (number: number): Promise<{ offset: number; duplicate: boolean }> => {
    const response = await fetch(`${http}/v1/transactions?partition=${ACCOUNTS_PARTITION}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': `http-${number}` },
      body: JSON.stringify({ type: 'note', data: 'x' }),
    });
    const body = await response.text();
    assert.ok(response.ok, body);
    return JSON.parse(body);
  };
  const offsets: number[] = [];
  let isStopped = false;
  const running = (async () => {
    for (; !isStopped; await sleep(500)) offsets.push((await submit(offsets.length)).offset);
  })();
  // The returned function reports a failure.
  running.catch(() => undefined);
  context.after(() => {
    isStopped = true;
  });
  return async () => {
    isStopped = true;
    await running;
    for (const [number, offset] of offsets.entries()) {
      const retry = await submit(number);
      assert.deepEqual([retry.duplicate, retry.offset], [true, offset]);
    }
  };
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
  const finishHttpLoad = await startHttpLoad(world);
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
  await upgradeForGood(world, ledger);
  for (const load of loads) await load.more(10);
  for (const load of loads) await load.stop();
  await finishHttpLoad();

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

/** Runs the documented steps that precede the upgrade, and returns the final step. */
async function prepareByPage(context: TestContext, cluster: DevCluster, page: Page): Promise<World['finalize']> {
  const openShell = () => OperatorShell.inProcess(context, { url: cluster.url });
  const shell = await openShell();
  await shell.repeat(page.next('ledgerline status --check'));
  await shell.run(page.next('ledgerline backup save'), { values: { DIR: join(await temporaryDirectory(context), 'backup') } });
  const finalize = page.next('ledgerline upgrade finalize');
  page.end();
  return async () => {
    // All nodes of the first URL may have been replaced by now.
    const current = await openShell();
    await current.repeat(finalize);
  };
}

/** Defines the test of one variant. It runs the commands of `page`. */
export function testRollingUpgrade({ variant, page }: { readonly variant: Variant; readonly page: string }): void {
  const { name } = variant;
  const skip = needs('the release history');
  test(`where ${name}, a cluster of the last release with format ${variant.format} is upgraded, rolled back and upgraded again, and no acknowledged transaction is lost or duplicated`, {
    skip,
  }, async (context) => {
    const released = await releasedVersion(LAST_RELEASE);
    const say = (words: string): void => context.diagnostic(words);
    say(`seed ${SEED}`);
    const random = new Random(SEED).fork(name);
    const programs = new Programs(released, random.fork('new nodes'));
    const exits = new Exits();
    const { storage } = variant;
    const cluster = await (variant.format === 1 ? startFormat1Cluster : startCluster)(context, {
      nodes: NODES.length,
      partitions: 3,
      storage,
      program: programs.of,
      onUnexpectedExit: (exit) => {
        exits.onUnexpectedExit(exit);
        say(`${exit.id} ended by itself with exit status ${exit.code}`);
      },
    });
    const finalize = await prepareByPage(context, cluster, new Page(page));
    const world = { context, variant, cluster, programs, released, exits, random, say, finalize };
    await keptOnFailure(context, cluster, () => play(world));
  });
}
