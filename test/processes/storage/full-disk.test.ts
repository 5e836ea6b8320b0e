// Real nodes whose disk fills up. While a majority has free space, clients see no failure, and the commands of
// docs/operating/runbook.md recover the node. Otherwise nothing is appended and nothing is lost. A node is full when
// its free space is below its reserve, so a large reserve lets a modest file fill any disk.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, open, readFile, rm, statfs, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { parse, stringify } from 'yaml';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { Alerts } from '../../support/alerts.ts';
import { linesLogged } from '../../support/file-damage.ts';
import { bySdk, checkHealthy, checkLogs, checkStates, Load } from '../../support/load.ts';
import { Page } from '../../support/page.ts';
import {
  Cleanups,
  commandsOf,
  leaderOf,
  makeLeader,
  programInProcess,
  READY_MS,
  ready,
  startCluster,
  timeoutSignal,
  until,
  variablesFor,
} from '../../support/processes.ts';

const MiB = 1024 * 1024;
/** More than the nodes and other processes write or delete during a test. */
const ROOM_BYTES = 256 * MiB;
const SUBMIT_MS = 2_000;
/** Interval between two checks that nothing is being appended. */
const QUIET_MS = 1_000;
/** The order in which the disks fill up, one more in each test. */
const NODES = ['n1', 'n2', 'n3'] as const;
const [first, second, third] = NODES;

const cleanups = new Cleanups();
let directory: string;
let cluster: DevCluster;
let ledger: Ledgerline;
let load: Load;
let program: string;
let pids: number[];
/** The lowest reserve among the limited nodes. */
let reserveBytes = Infinity;

before(async () => {
  directory = await mkdtemp(join(await quietDisk(), 'ledgerline-test-'));
  cleanups.after(() => rm(directory, { recursive: true, force: true }));
  cluster = await startCluster(cleanups, {
    isTls: true,
    directory: join(directory, 'cluster'),
    storage: { spaceReserve: 0 },
    hasMetrics: true,
  });
  ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, ...cluster.connectTls });
  cleanups.after(() => ledger.close());
  load = new Load(ledger, { writers: 4, valueBytes: 200, thinkTimeMs: 100 });
  program = await programInProcess(cleanups);
  await load.more(10);
});
after(() => cleanups.run());

async function freeBytes(path: string): Promise<number> {
  const { bavail, bsize } = await statfs(path);
  return bavail * bsize;
}

/** Returns a directory with few other writers: on a memory file system, if one has enough free space. */
async function quietDisk(): Promise<string> {
  const memory = '/dev/shm';
  const isRoomy = await freeBytes(memory).then(
    (free) => free > 8 * ROOM_BYTES,
    () => false,
  );
  return isRoomy ? memory : tmpdir();
}

/** Restarts a node so that `fill` fills its disk from now on. */
async function limit(node: string): Promise<void> {
  await cluster.kill(node, 'SIGTERM');
  const file = join(cluster.dataDirectory(node), '..', 'node.yaml');
  const config = parse(await readFile(file, 'utf8')) as Record<string, unknown>;
  const spaceReserve = (await freeBytes(directory)) - ROOM_BYTES;
  reserveBytes = Math.min(reserveBytes, spaceReserve);
  await writeFile(file, stringify({ ...config, storage: { spaceReserve } }));
  cluster.startNode(node);
  await ready(cluster);
}

/** Writes in chunks, so that the clients in this process keep running. Free space may have changed since `limit`. */
async function fill(): Promise<void> {
  pids = cluster.nodes().map(({ pid }) => pid);
  await using file = await open(join(directory, 'filler'), 'w');
  const piece = Buffer.alloc(MiB, 1);
  while ((await freeBytes(directory)) > reserveBytes - ROOM_BYTES) await file.write(piece);
}

/** Frees the space. All nodes resume without a restart. */
async function unfill(): Promise<void> {
  await rm(join(directory, 'filler'));
  await load.more(10);
  await until('nothing needs attention', async () => (await attention()).length === 0);
  assert.deepEqual(
    cluster.nodes().map(({ pid }) => pid),
    pids,
    'nobody was restarted',
  );
}

/** Runs a documented command as the operator of this node, and returns its output. */
async function run(script: string, node: string): Promise<string> {
  const typed = script.replaceAll('/var/lib/ledgerline', cluster.dataDirectory(node));
  const ledgerline = `ledgerline() { '${program}' "$@"; }\n`;
  const env = { ...process.env, ...variablesFor(cluster), XDG_CONFIG_HOME: directory };
  return (await promisify(execFile)('sh', ['-ec', ledgerline + typed], { env, timeout: READY_MS })).stdout;
}

async function attention(): Promise<string[]> {
  return ((await commandsOf(cluster).json('status')) as { attention: string[] }).attention;
}

/** Checks that `ledgerline status` reports exactly these nodes as full. */
async function sayFull(nodes: readonly string[]): Promise<void> {
  await until(`${nodes.join(', ')} are full`, async () => {
    const words = await attention();
    return words.length === nodes.length && nodes.every((node) => words.some((word) => word.startsWith(`${node}: disk full, read-only (`)));
  });
}

/** Returns the last log index of each node, once they are stable. */
async function lastIndexes(): Promise<number[]> {
  let found: number[] = [];
  await until('nothing is appended any more', async () => {
    const before = found;
    await sleep(QUIET_MS);
    found = (await ledger.status()).partitions[0]?.nodes.map(({ last }) => last) ?? [];
    return found.join() === before.join();
  });
  return found;
}

/** Checks that every node, including a full one, serves the acknowledged state. */
async function readsGoOn(): Promise<void> {
  const { id } = load.acknowledged[0] ?? assert.fail('something was acknowledged');
  for (const node of NODES) {
    const { value } = await ledger.state().get(id, { node, at: 'local' });
    assert.equal(Buffer.from(value ?? []).toString(), load.value(id), node);
    for await (const { offset } of ledger.tail({ node, to: 10, signal: timeoutSignal() })) assert.ok(offset <= 10);
  }
  assert.notEqual((await ledger.state().get(id)).value, undefined, 'a linearizable read');
}

/** Returns the submits that failed on their first call. */
function failures(): readonly unknown[] {
  const { voided, resolved, refused } = load.history;
  return [voided.length, resolved, [...refused]];
}

test("when the leader's disk is full, another node leads, no submit fails, and the documented steps recover the node", async (context) => {
  await limit(first);
  await makeLeader(cluster, first);
  await load.more(10);
  const before = failures();
  load.takeGapMs();
  await fill();
  await sayFull([first]);
  await load.more(50);
  assert.notEqual(await leaderOf(cluster), first);
  await readsGoOn();
  await new Alerts(cluster).fire(context, 'LedgerlineDiskFull');
  const page = new Page('docs/operating/runbook.md#full-disk');
  assert.match(await run(page.next('ledgerline status'), first), /! n1: disk full, read-only/);
  await run(page.next('df'), first);
  assert.match(await run(page.next('du'), first), /partition/);
  await rm(join(directory, 'filler'));
  await run(page.next('until'), first);
  await run(page.next('ledgerline status'), first);
  page.end();
  await load.more(10);
  assert.deepEqual(failures(), before, 'no submit failed');
  assert.deepEqual(
    cluster.nodes().map(({ pid }) => pid),
    pids,
    'nobody was restarted',
  );
  context.diagnostic(`submits waited ${Math.round(load.takeGapMs())} ms at most`);
  assert.equal((await linesLogged(cluster, first, 'low disk space')).length, 1);
});

test('a stopping leader never transfers leadership to a follower with a full disk, and no submit fails', async () => {
  await load.hold(async () => {
    await ready(cluster, { everyNode: true });
    await fill();
    await sayFull([first]);
    // Each other node leads and is then stopped. The full node has the whole log, so it would otherwise be eligible.
    for (const node of [second, third]) {
      await makeLeader(cluster, node);
      await cluster.kill(node, 'SIGTERM');
      assert.notEqual(await leaderOf(cluster), first);
      cluster.startNode(node);
      await ready(cluster, { everyNode: true });
    }
  });
  const before = failures();
  await load.more(50);
  await readsGoOn();
  assert.deepEqual(failures(), before, 'no submit failed');
  await rm(join(directory, 'filler'));
});

test('when a majority is full, transactions are rejected with an error that lists the disks, and nothing is lost', async () => {
  await limit(second);
  await makeLeader(cluster, third);
  await fill();
  await sayFull([first, second]);
  await readsGoOn();
  const waiting = ledger.submit({ type: 't', data: 'refused' }, { deadlineMs: SUBMIT_MS });
  await assert.rejects(waiting, { code: 'NO_SPACE', outcome: 'none', message: /the disks of n1, n2 are full, n3 has free space/ });
  await unfill();
});

test('when all disks are full, transactions are rejected before anything is appended', async (context) => {
  await limit(third);
  await fill();
  await sayFull(NODES);
  const before = await lastIndexes();
  await assert.rejects(ledger.submit({ type: 't', data: 'refused' }, { deadlineMs: SUBMIT_MS }), { code: 'NO_SPACE', outcome: 'none' });
  const typed = await commandsOf(cluster).run('submit', 'refused', '--timeout', '2s');
  assert.equal(typed.code, 1, typed.err);
  assert.match(typed.err, /NO_SPACE/);
  await readsGoOn();
  assert.deepEqual(
    (await ledger.status()).partitions[0]?.nodes.map(({ last }) => last),
    before,
    'nothing was appended',
  );
  await unfill();
  await load.stop();
  await ready(cluster, { everyNode: true });
  await checkHealthy(cluster, ledger);
  await checkLogs(cluster, load, bySdk(ledger));
  await checkStates(cluster, ledger, load);
  context.diagnostic(load.summary());
});
