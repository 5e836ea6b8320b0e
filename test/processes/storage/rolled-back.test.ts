// Real nodes that start on a stale copy of their data directory, or on one with a divergent history. The node exits
// with the reason, the others continue, and it rejoins with the correct directory.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { cp, readFile, rename, rm } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { EXIT } from '../../../cmd/shared/exit.ts';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import type { Entry, NodeId } from '../../../consensus/vocabulary/types.ts';
import { openDataDirectory } from '../../../log/data-directory.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { chainDigest } from '../../../log/format/chain-digest.ts';
import { Alerts } from '../../support/alerts.ts';
import { linesSinceStart } from '../../support/file-damage.ts';
import { bySdk, checkHealthy, checkLogs, checkStates, Load } from '../../support/load.ts';
import { Cleanups, commandInProcess, leaderOf, makeLeader, ready, startCluster, until } from '../../support/processes.ts';

const LOAD = { writers: 8, valueBytes: 200, thinkTimeMs: 100 };
/** Transactions acknowledged between two steps. */
const BETWEEN = 40;
/** The node whose data directory is replaced. It leads no partition. */
const VICTIM = 'n3';
/** The number of entries that are rewritten to create a divergent history. */
const REWRITTEN = 5;

const cleanups = new Cleanups();
let cluster: DevCluster;
let alerts: Alerts;
let ledger: Ledgerline;
let load: Load;
const deaths: { readonly id: string; readonly code: number | null }[] = [];

before(async () => {
  cluster = await startCluster(cleanups, { hasMetrics: true, onUnexpectedExit: (death) => deaths.push(death) });
  alerts = new Alerts(cluster);
  ledger = await Ledgerline.connect(cluster.url);
  cleanups.after(() => ledger.close());
  if ((await leaderOf(cluster)) === VICTIM) await makeLeader(cluster, 'n1');
  load = new Load(ledger, LOAD);
});
after(() => cleanups.run());

/** Starts the node, waits for it to exit, and returns its last log message. */
async function diesSaying(): Promise<{ readonly code: number | null; readonly fatal: string; readonly output: string }> {
  const before = deaths.length;
  cluster.startNode(VICTIM);
  await until(`${VICTIM} ends`, () => deaths.length > before);
  const fatal = (await linesSinceStart(cluster, VICTIM)).find(({ level }) => level === 'fatal');
  const output = await readFile(cluster.logFile(VICTIM), 'utf8');
  return { code: deaths.at(-1)?.code ?? null, fatal: JSON.stringify(fatal), output: output.slice(output.lastIndexOf('\nledgerline: ')) };
}

/** Restores the node's current data directory, and checks that it recovers. */
async function putBack(truth: string): Promise<void> {
  const data = cluster.dataDirectory(VICTIM);
  await rm(data, { recursive: true });
  await rename(truth, data);
  cluster.startNode(VICTIM);
  await ready(cluster, { everyNode: true });
}

test('a node on a stale data directory exits before it is trusted, and rejoins with the current one', async (context) => {
  const data = cluster.dataDirectory(VICTIM);
  await load.more(BETWEEN);
  await cluster.kill(VICTIM);
  await cp(data, `${data}-old`, { recursive: true });
  cluster.startNode(VICTIM);
  await ready(cluster, { everyNode: true });
  await load.more(BETWEEN);
  await cluster.kill(VICTIM);
  await rename(data, `${data}-truth`);
  await rename(`${data}-old`, data);

  const { code, fatal, output } = await diesSaying();
  assert.equal(code, EXIT.damage);
  for (const text of [fatal, output]) {
    assert.match(text, /ROLLED_BACK/);
    assert.match(text, /ends at entry \d+, but it acknowledged committed entries to n[12], up to index \d+/);
    assert.match(text, /members replace/);
  }
  await alerts.fire(context, 'LedgerlineRolledBack', 'LedgerlineNodeDown', 'LedgerlineFollowerBehind');
  await load.more(BETWEEN);
  // For the next test.
  await cp(`${data}-truth`, `${data}-old`, { recursive: true });
  await putBack(`${data}-truth`);
  await load.more(BETWEEN);
});

test('a stale data directory is also detected after all other nodes have restarted', async () => {
  const data = cluster.dataDirectory(VICTIM);
  const others = cluster.ids().filter((id) => id !== VICTIM);
  await Promise.all(cluster.ids().map((id) => cluster.kill(id, 'SIGTERM')));
  await rename(data, `${data}-truth`);
  await rename(`${data}-old`, data);
  for (const id of others) cluster.startNode(id);
  await ready(cluster);

  const { code, fatal } = await diesSaying();
  assert.equal(code, EXIT.damage);
  assert.match(fatal, /ROLLED_BACK.*acknowledged committed entries to n[12], up to index \d+/);
  await putBack(`${data}-truth`);
  await load.more(BETWEEN);
});

test('a node with a divergent history at the same index and term exits with that position, and rejoins with its own history', async (context) => {
  const data = cluster.dataDirectory(VICTIM);
  await cluster.kill(VICTIM);
  await cp(data, `${data}-truth`, { recursive: true });
  await alerts.recordBaseline();
  const from = await rewriteHistory(data);

  const { code, fatal, output } = await diesSaying();
  assert.equal(code, EXIT.damage);
  for (const text of [fatal, output]) {
    const difference =
      /differs from that of n[12] at index (\d+), term \d+: the chain digest is [0-9a-f]{64} here and [0-9a-f]{64} there/.exec(text);
    assert.ok(Number(difference?.[1]) >= from, text);
    assert.match(text, /DIVERGENCE/);
    assert.match(text, /give it its most recent data directory, never an older copy, or replace this node .*members replace/);
  }
  await alerts.fire(context, 'LedgerlineNodeDown', 'LedgerlineFollowerBehind');
  await load.more(BETWEEN);
  await putBack(`${data}-truth`);
  await load.stop();
  await checkHealthy(cluster, ledger);
  await checkLogs(cluster, load, bySdk(ledger));
  await checkStates(cluster, ledger, load);
});

test('after the other nodes are rolled back, the suggested dump has every lost transaction, and each commits again', async () => {
  const pay = (key: string, data = `data of ${key}`) => ledger.submit({ type: 'pay.v1', data, key });
  const stop = (...ids: string[]) => Promise.all(ids.map((id) => cluster.kill(id, 'SIGTERM')));
  const stale = cluster.dataDirectory('n2');
  await makeLeader(cluster, VICTIM);
  await pay('pay-kept');
  await checkHealthy(cluster, ledger);
  await stop('n2');
  await cp(stale, `${stale}-old`, { recursive: true });
  cluster.startNode('n2');
  await ready(cluster, { everyNode: true });
  await stop('n1');
  const lost = ['pay-1', 'pay-2', 'pay-3'];
  for (const key of lost) await pay(key);
  await stop('n2');
  await stop(VICTIM);
  await rm(stale, { recursive: true });
  await rename(`${stale}-old`, stale);
  // The leader of the second round probes from the end of its log, so the conflict is found after its first entry.
  for (const round of [1, 2]) {
    for (const id of ['n1', 'n2']) cluster.startNode(id);
    await ready(cluster);
    await pay(`later-${round}`);
    if (round === 1) await stop('n1', 'n2');
  }

  const { fatal } = await diesSaying();
  const command = /OTHERS_ROLLED_BACK.*`ledgerline (log dump .*?)`/.exec(fatal)?.[1] ?? assert.fail(fatal);
  const words = command.split(' ').map((word) => (word === 'DIR' ? cluster.dataDirectory(VICTIM) : word));
  const { out } = await commandInProcess([...words, '-o', 'ndjson']);
  const recovered: string[] = [];
  for (const { type, key, data } of out
    .trim()
    .split('\n')
    .flatMap((line) => JSON.parse(line).transactions ?? [])) {
    if (type === 'pay.v1' && !(await pay(key, data)).duplicate) recovered.push(key);
  }
  assert.deepEqual(recovered, lost);
  for (const key of lost) assert.equal((await pay(key)).duplicate, true);
});

/** Rewrites the last entries so that the log diverges but still verifies. Returns the first changed index. */
async function rewriteHistory(path: string): Promise<number> {
  const newIncarnation = () => randomBytes(16).toString('hex');
  const directory = await openDataDirectory({ disk: nodeDisk(), path, nodeId: VICTIM as NodeId, newIncarnation });
  try {
    const log = await directory.openPartition(1);
    const from = log.lastIndex - REWRITTEN + 1;
    const entries: Entry[] = [];
    for (let next = from; next <= log.lastIndex; next = (entries.at(-1)?.index ?? 0) + 1)
      entries.push(...(await log.read({ from: next, to: log.lastIndex, bytesMax: 1_000_000 })));
    const first = entries[0];
    assert.ok(first !== undefined && entries.length === REWRITTEN);
    let previousDigest = first.previousDigest;
    const rewritten = entries.map((entry): Entry => {
      const body = { ...entry, timestamp: entry.timestamp + 1 };
      const digest = chainDigest(previousDigest, entry.index, body);
      const changed = { ...body, previousDigest, digest };
      previousDigest = digest;
      return changed;
    });
    await log.append(rewritten);
    await log.close();
    return from;
  } finally {
    await directory.close();
  }
}
