// Real nodes with disk corruption: bit rot in the log, a truncated snapshot, a kill during an append, and an ambiguous
// log tail. The cluster recovers automatically with every acknowledged transaction.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { flip } from '../../../cmd/chaos/faults/segment-damage.ts';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { filesOf, type LogLine, linesLogged, linesSinceStart, truncateNewestSnapshot, usedBytes } from '../../support/file-damage.ts';
import {
  byCommand,
  checkHealthy,
  checkLogs,
  checkNamedKeys,
  checkSnapshots,
  checkStates,
  Load,
  type TailedTransaction,
} from '../../support/load.ts';
import { Cleanups, commandInProcess, leaderOf, READY_MS, ready, startCluster, until } from '../../support/processes.ts';

/** Writes enough to corrupt a different part of the first 1 MiB segment on each node, and to start a second segment. */
const LOAD = { writers: 16, valueBytes: 3_000, thinkTimeMs: 20 };
/** Transactions acknowledged before the first fault: enough for three snapshots and two segments. */
const ENOUGH = 600;
const NODES = ['n1', 'n2', 'n3'];
/** Length of the range in which each node loses every third entry. */
const HELICAL_ENTRIES = 24;

const cleanups = new Cleanups();
let cluster: DevCluster;
let ledger: Ledgerline;
let load: Load;
/** The log that all nodes served after the first test. */
let log: TailedTransaction[];

before(async () => {
  cluster = await startCluster(cleanups, { storage: { snapshotInterval: '256KiB' } });
  ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  load = new Load(ledger, LOAD);
});
after(() => cleanups.run());

/** Reports what the nodes logged about their disks at their last start. */
async function report(context: TestContext): Promise<void> {
  for (const node of NODES) {
    const words = new Map<string, number>();
    for (const { level, msg } of await linesSinceStart(cluster, node))
      if (level !== 'info' && !msg.startsWith('peer ')) words.set(msg, (words.get(msg) ?? 0) + 1);
    context.diagnostic(`${node}: ${[...words].map(([msg, count]) => `${count} × ${msg}`).join('; ') || 'nothing to say'}`);
  }
  context.diagnostic(load.summary());
}

/** Waits until the node has logged a repair for each finding, and returns the findings. */
async function allRepaired(node: string): Promise<LogLine[]> {
  let found: LogLine[] = [];
  await until(`${node} has repaired what it found`, async () => {
    found = await linesLogged(cluster, node, 'found damaged entries');
    return (await linesLogged(cluster, node, 'repaired damaged entries')).length === found.length;
  });
  return found;
}

test('the cluster recovers from bit rot on one node, a truncated snapshot on another, and a kill during an append', async (context) => {
  await until(
    'every node has two snapshots',
    async () => {
      const counts = await Promise.all(NODES.map((node) => filesOf(cluster, node, '.snapshot')));
      return load.acknowledged.length >= ENOUGH && counts.every((files) => files.length >= 2);
    },
    60_000,
  );
  const killed = await leaderOf(cluster);
  const [rotten = '', cut = ''] = NODES.filter((node) => node !== killed);
  await cluster.kill(rotten);
  // The node with the corrupt log misses the following transactions.
  await load.more(150);
  await Promise.all([cluster.kill(killed), cluster.kill(cut)]);
  const before = load.acknowledged.length;

  const [sealed = '', newest = ''] = await filesOf(cluster, rotten, '.segment');
  for (const path of [sealed, newest]) {
    const used = await usedBytes(path);
    assert.ok(used > 256 * 1024, `${path} holds enough to lose some: ${used}`);
    await flip(
      path,
      [0.2, 0.201, 0.5].map((share) => Math.floor(used * share)),
    );
  }
  const snapshot = await truncateNewestSnapshot(cluster, cut);
  for (const node of NODES) cluster.startNode(node);

  await load.more(100);
  await load.stop();
  await ready(cluster, { everyNode: true });
  await checkHealthy(cluster, ledger);
  log = await checkLogs(cluster, load, byCommand(cluster));
  await checkStates(cluster, ledger, load);
  await checkNamedKeys(ledger, load);
  await checkSnapshots(cluster);
  const found = await allRepaired(rotten);
  for (const path of [sealed, newest])
    assert.ok(
      found.some(({ file }) => file === path),
      `damage in ${basename(path)} is named`,
    );
  assert.equal((await linesLogged(cluster, cut, 'found a damaged snapshot')).length, 1, snapshot);
  context.diagnostic(
    `${rotten}: ${found.length} damaged ranges; ${cut}: ${basename(snapshot)} cut; ${killed}, which led: killed; ${before} were acknowledged then`,
  );
  await report(context);
});

test('the cluster recovers when each node loses every third entry in an old segment and at the tail, and one entry is corrupt at different positions on all nodes', async (context) => {
  // After a graceful shutdown, the hard state proves that the whole log was fsynced.
  await cluster.stop('SIGTERM');
  const byEntry = [
    ...new Map(log.filter(({ deltas }) => deltas !== undefined).map((transaction) => [transaction.index, transaction])).values(),
  ];
  const early = byEntry.findIndex(({ offset }) => offset > 100);
  const lost = [...byEntry.slice(early, early + HELICAL_ENTRIES), ...byEntry.slice(-HELICAL_ENTRIES)];
  const everywhere = byEntry[early + HELICAL_ENTRIES + 1] ?? assert.fail();
  for (const [at, node] of NODES.entries()) {
    const files = await filesOf(cluster, node, '.segment');
    const contents = await Promise.all(files.map((path) => readFile(path)));
    for (const transaction of [...lost.filter((_, position) => position % NODES.length === at), everywhere]) {
      const { deltas } = transaction;
      const text = deltas?.[0]?.value?.slice(0, 60) ?? '';
      const place = contents.findIndex((bytes) => bytes.includes(text));
      assert.notEqual(place, -1, `${node} has ${text}`);
      await flip(files[place] ?? '', [(contents[place]?.indexOf(text) ?? 0) + 20 + (transaction === everywhere ? 100 * at : 0)]);
    }
    const { code } = await commandInProcess(['log', 'verify', cluster.dataDirectory(node)]);
    assert.equal(code, 6, `${node} is damaged`);
  }
  for (const node of NODES) cluster.startNode(node);
  await ready(cluster, { everyNode: true });
  await checkHealthy(cluster, ledger);
  assert.deepEqual(await checkLogs(cluster, load, byCommand(cluster)), log);
  await checkStates(cluster, ledger, load);
  for (const node of NODES) {
    const found = await allRepaired(node);
    assert.ok(found.length >= HELICAL_ENTRIES / NODES.length, `${node} found ${found.length}`);
  }
  await report(context);
});

test('a log tail that no crash can explain is resolved by the peers, and the node logs it', async (context) => {
  await cluster.kill('n3');
  const newest = (await filesOf(cluster, 'n3', '.segment')).at(-1) ?? '';
  // Corrupts the last entry, before the padding and end mark. The node cannot know whether it was acknowledged.
  await flip(newest, [(await usedBytes(newest)) - 98]);
  cluster.startNode('n3');
  await ready(cluster, { everyNode: true });
  await checkHealthy(cluster, ledger);
  const lines = await byCommand(cluster)('n3', 1);
  assert.deepEqual(
    lines.map((line) => JSON.parse(line) as TailedTransaction),
    log,
  );
  assert.equal((await linesLogged(cluster, 'n3', 'the log tail is unreadable')).length, 1);
  assert.equal((await linesLogged(cluster, 'n3', 'resolved the unreadable log tail')).length, 1);
  await report(context);
});

test('afterwards every byte of the data directories verifies', async () => {
  await cluster.stop('SIGTERM');
  for (const node of NODES) {
    const { code, out, err } = await commandInProcess(['log', 'verify', cluster.dataDirectory(node)]);
    assert.equal(code, 0, `${node}: ${out}${err}`);
  }
});
