// One node of a real cluster on a failing disk: an fdatasync or write returns EIO (strace), or a small file system
// fills up (loop device). The node exits immediately where required, the others continue, and it recovers every
// acknowledged transaction.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { fill } from '../../../cmd/chaos/targets/volumes.ts';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { bySdk, checkHealthy, checkLogs, checkStates, Load } from '../../support/load.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandsOf, READY_MS, ready, startCluster, until } from '../../support/processes.ts';
import { LoopDisk } from './loop-disk.ts';

const IS_LONG = process.env.LEDGERLINE_POWER_CUTS !== undefined;
const VICTIM = 'n3';
/** The ordinals of the calls that fail, during startup and normal operation. Log writes are synchronous. */
const SYNCS = (IS_LONG ? [2, 5, 9, 14, 20, 40, 80, 160] : [3, 60]).map((call) => `fdatasync:error=EIO:when=${call}`);
const WRITES = (IS_LONG ? [5, 10, 20, 40, 80, 160] : [40]).map((call) => `pwritev:error=EIO:when=${call}`);
const NODES = ['n1', 'n2', 'n3'];
const MiB = 1024 * 1024;
/** The size of each of the two ballast files on the 64 MiB disk. */
const BALLAST_BYTES = 8 * MiB;
const RESERVE = '12MiB';
/** How long the load runs against a full disk. */
const FULL_MS = 2_000;

/** Checks that every node has every acknowledged transaction. */
async function checkAll(cluster: DevCluster, ledger: Ledgerline, load: Load): Promise<void> {
  await ready(cluster, { everyNode: true });
  await checkHealthy(cluster, ledger);
  await checkLogs(cluster, load, bySdk(ledger));
  await checkStates(cluster, ledger, load);
}

interface Ended {
  readonly code: number | null;
  readonly err: string;
}

/** Runs the node until it exits, under strace, which fails the process's Nth call of this kind. */
async function runInjected(cluster: DevCluster, node: string, inject: string): Promise<Ended> {
  const { command } = cluster.nodes().find(({ id }) => id === node) ?? assert.fail(node);
  // Without the filter, strace stops the node at every system call.
  const filter = ['--seccomp-bpf', '-e', `trace=${inject.split(':')[0]}`];
  const tracer = ['strace', '-f', '-qq', ...filter, '-o', '/dev/null', '-e', `inject=${inject}`];
  // strace counts the calls of each thread, so the node starts without the launcher, which enlarges its pool.
  const direct = command.replace('ledgerline.js', 'main.mjs');
  const child: ChildProcess = spawn('sh', ['-c', `exec ${tracer.join(' ')} ${direct}`], { stdio: ['ignore', 'ignore', 'pipe'] });
  let err = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    err += text;
  });
  const timer = setTimeout(() => child.kill('SIGKILL'), READY_MS);
  const [code] = (await once(child, 'close')) as [number | null];
  clearTimeout(timer);
  return { code, err };
}

describe('a failed fdatasync or write', () => {
  const skip = needs('strace');

  test('stops the node immediately with an error, the others continue, and it recovers every acknowledged transaction', {
    skip,
  }, async (context) => {
    const cluster = await startCluster(context);
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
    const load = new Load(ledger, { writers: 4, valueBytes: 200, thinkTimeMs: 40 });
    for (const call of [...SYNCS, ...WRITES]) {
      await cluster.kill(VICTIM);
      await load.more(50);
      const { code, err } = await runInjected(cluster, VICTIM, call);
      assert.equal(code, 1, `${call}: ${err}`);
      assert.match(err, /^ledgerline: \w+: .*(EIO|Input\/output error)/m, call);
      await load.more(50);
      cluster.startNode(VICTIM);
      await load.more(50);
      context.diagnostic(
        `${call}: ${err
          .trim()
          .split('\n')
          .find((line) => line.startsWith('ledgerline: '))}`,
      );
    }
    await load.stop();
    await checkAll(cluster, ledger, load);
    context.diagnostic(load.summary());
  });
});

async function fullNodes(cluster: DevCluster): Promise<string[]> {
  const { attention } = (await commandsOf(cluster).json('status')) as { attention: string[] };
  return attention.filter((words) => words.includes('disk full, read-only'));
}

/** Three nodes on one small disk, with ballast files that use some of its space. */
async function onSmallDisk(
  context: TestContext,
): Promise<{ readonly cluster: DevCluster; readonly path: string; readonly ballast: readonly string[] }> {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const disk = await LoopDisk.make('ext4');
  cleanups.after(() => disk.remove());
  const ballast = ['ballast-1', 'ballast-2'].map((name) => join(disk.path, name));
  for (const file of ballast) await writeFile(file, Buffer.alloc(BALLAST_BYTES, 1));
  const cluster = await startCluster(cleanups, { directory: join(disk.path, 'cluster'), storage: { spaceReserve: RESERVE } });
  return { cluster, path: disk.path, ballast };
}

/** Throws if the submit is accepted. */
async function isRefused(ledger: Ledgerline): Promise<boolean> {
  const error: unknown = await ledger.submit({ type: 't', data: 'refused' }, { deadlineMs: 2_000 }).then(
    () => assert.fail('it was taken'),
    (reason: unknown) => reason,
  );
  return error instanceof LedgerlineError && error.outcome === 'none';
}

describe('a small disk', () => {
  const skip = needs('ext4 on a loop device');

  test('that the load and then other files fill completely stops no node: all reject writes in time, and resume once space is freed', {
    skip,
  }, async (context) => {
    const { cluster, path, ballast } = await onSmallDisk(context);
    const [first = '', second = ''] = ballast;
    const pids = cluster.nodes().map(({ pid }) => pid);
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
    const load = new Load(ledger, { writers: 8, valueBytes: 200, recordBytes: 32 * 1024, thinkTimeMs: 40 });
    await until('the disk is full for all nodes', async () => (await fullNodes(cluster)).length === 3, READY_MS);
    // On a slow machine, the last attempt of a call may still be in flight at its deadline.
    await until('a submit is refused, and wrote nothing', () => isRefused(ledger), READY_MS);
    const { id } = load.acknowledged[0] ?? assert.fail('something was acknowledged');
    for (const node of NODES) assert.notEqual((await ledger.state().get(id, { node, at: 'local' })).value, undefined, 'reads go on');
    await rm(first);
    await load.more(8);

    const more = join(path, 'more');
    await fill(more);
    await sleep(FULL_MS);
    const stopped = load.stop();
    for (const file of [more, second]) await rm(file);
    await stopped;
    await ledger.submit({ type: 't', data: 'taken again' }, { deadlineMs: READY_MS });
    assert.deepEqual(
      cluster.nodes().map(({ pid }) => pid),
      pids,
      'nobody was restarted',
    );
    for (const node of NODES) assert.ok(cluster.isRunning(node), node);
    await checkAll(cluster, ledger, load);
    context.diagnostic(load.summary());
  });
});
