// Accounts, holds, reversals, declines and statements survive restarts, damage, retention, node replacement and
// restores. The tests share one cluster and run in order.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { flip } from '../../../cmd/chaos/faults/segment-damage.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { checkHistory, listOf, writeHistory } from '../../support/account-history.ts';
import { drillUnlessReplacing, liftDrill } from '../../support/drill.ts';
import { filesOf, linesLogged, truncateNewestSnapshot } from '../../support/file-damage.ts';
import { checkSnapshots } from '../../support/load.ts';
import {
  Cleanups,
  commandInProcess,
  commandsOf,
  makeLeader,
  READY_MS,
  ready,
  startCluster,
  temporaryDirectory,
  until,
} from '../../support/processes.ts';

const cleanups = new Cleanups();
let cluster: DevCluster;
let ledger: Ledgerline;
let directory: string;

before(async () => {
  cluster = await startCluster(cleanups, { storage: { retention: 'snapshot' } });
  directory = await temporaryDirectory(cleanups);
  ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  await writeHistory(ledger, 'early');
  await snapshot();
  await writeHistory(ledger, 'late');
});
after(() => cleanups.run());

async function succeeds(...words: string[]): Promise<string> {
  const { code, out, err } = await commandInProcess(words, { url: cluster.url });
  assert.equal(code, 0, out + err);
  return out;
}

/** Takes a snapshot, and waits until every running node has it. */
async function snapshot(): Promise<void> {
  const index = await ledger.snapshots().take();
  await until('every node has the snapshot', async () => {
    const running = (await ledger.snapshots().list()).filter(({ node }) => cluster.isRunning(node));
    return running.every(({ snapshots }) => snapshots?.some((one) => one.index >= index));
  });
}

/** Transfers leadership to `node`, so that it admits the writes of the checks. */
async function lead(node: string): Promise<void> {
  await ready(cluster, { everyNode: true });
  await makeLeader(cluster, node);
}

/** Restores a backup into a new cluster of one node. */
async function restored(context: TestContext, backup: string, ...flags: string[]): Promise<Ledgerline> {
  const next = await DevCluster.prepare({ directory: await temporaryDirectory(cleanups), nodes: 1, partitions: 1, basePort: 0 });
  context.after(() => next.stop('SIGKILL'));
  await succeeds('restore', backup, ...drillUnlessReplacing(flags), '--config', next.configFile('n1'), ...flags);
  await liftDrill(next.dataDirectory('n1'));
  next.startNode('n1');
  return Ledgerline.connect(next.url, { deadlineMs: READY_MS });
}

test('a crash of all nodes between snapshots applies no posting twice, and damage to an entry or a snapshot is repaired', async () => {
  await ready(cluster, { everyNode: true });
  await cluster.kill('n1', 'SIGTERM');
  await cluster.stop('SIGKILL');
  const [segment = ''] = await filesOf(cluster, 'n1', '.segment');
  // The id occurs first in the effects of the transaction that opens the account, after the snapshot.
  await flip(segment, [(await readFile(segment)).indexOf('late:alice')]);
  await truncateNewestSnapshot(cluster, 'n2');
  for (const id of cluster.ids()) cluster.startNode(id);
  await until('n1 has repaired its log', async () => (await linesLogged(cluster, 'n1', 'repaired damaged entries')).length > 0, READY_MS);
  for (const node of cluster.ids()) {
    await lead(node);
    for (const name of ['early', 'late']) await checkHistory(ledger, name);
  }
  assert.equal((await linesLogged(cluster, 'n2', 'found a damaged snapshot')).length, 1);
});

test('the log tools read a log with accounts', async () => {
  const data = cluster.dataDirectory('n1');
  await succeeds('log', 'verify', data, '--live');
  const dump = await succeeds('log', 'dump', data, '--live', '--payload');
  assert.match(dump, /ledgerline\.account\.transfer {2}leg early:alice -> early:shop 40 units/);
  assert.match(dump, /hold late:expired expired: late:alice -> late:shop 7 units freed/);
  assert.match(dump, /ledgerline\.void {2}declined INSUFFICIENT_FUNDS at position 0, account early:alice/);
  const frames = (await succeeds('log', 'dump', data, '--live', '--payload', '-o', 'ndjson')).trim().split('\n');
  const transactions = frames.flatMap((line) => JSON.parse(line).transactions ?? []);
  const deposit = transactions.find(({ key }) => key === 'early:deposit');
  assert.deepEqual(deposit.legs, [{ from: 'early:bank', to: 'early:alice', amount: String(2n ** 100n) }]);
  const { accounts } = JSON.parse(await succeeds('log', 'stats', data, '--live', '-o', 'json')).partitions[0];
  assert.deepEqual([accounts.opened, accounts.legs, accounts.holdChanges], [6, 88, 16]);
  assert.ok(accounts.declines >= 2);
  assert.match(await succeeds('log', 'stats', data, '--live'), /6 opened, 88 legs, 16 hold changes, \d+ declines/);
});

test('restore --to ends within a batch of transfers, and a hold that is due by then expires', async (context) => {
  const accounts = ledger.accounts();
  const leg = { from: 'cut:bank', to: 'cut:shop' };
  await accounts.open([
    { id: leg.from, asset: 'USD/2', min: null },
    { id: leg.to, asset: 'USD/2' },
  ]);
  const payments = [1n, 2n, 4n, 8n].map((amount) => ({ key: `cut:${amount}`, ...leg, amount }));
  // Submitted in one event-loop iteration, so the hold is still open after the last payment.
  const hold = accounts.hold({ key: 'cut:hold', ...leg, amount: 50n, expiresInMs: 200 });
  const [, , second, third] = await Promise.all([hold, ...payments.map((payment) => accounts.transfer(payment))]);
  const end = second?.offset ?? 0;
  assert.equal((await ledger.get(end))?.index, (await ledger.get(third?.offset ?? 0))?.index, 'the end is within an entry');
  await until('the hold has expired', async () => (await accounts.get(leg.to))?.heldCredits === 0n);
  const backup = join(directory, 'whole');
  await succeeds('backup', 'save', backup);

  await using copy = await restored(context, backup, '--to', String(end));
  const [expiry] = await listOf(copy.tail({ from: end + 1, to: end + 1, signal: AbortSignal.timeout(READY_MS) }));
  assert.deepEqual([expiry?.type, expiry?.holds?.[0]?.id, expiry?.holds?.[0]?.state], ['ledgerline.account.expire', 'cut:hold', 'expired']);
  const shop = await copy.accounts().get(leg.to);
  assert.deepEqual([shop?.balance, shop?.heldCredits], [3n, 0n]);
  const again = await Promise.all(payments.map((payment) => copy.accounts().transfer(payment)));
  assert.deepEqual(
    again.map(({ duplicate }) => duplicate),
    [true, true, false, false],
  );
  assert.deepEqual(
    (await listOf(copy.accounts().statement(leg.to))).map(({ balance }) => balance),
    [1n, 3n, 7n, 15n],
  );
  for (const name of ['early', 'late']) await checkHistory(copy, name);
});

test('after retention, a replacement node gets everything from a snapshot', async () => {
  // Fills the first segment, which is then dropped.
  for (let at = 0; at < 3; at++) await ledger.submit({ type: 'filler', data: Buffer.alloc(500_000) });
  await snapshot();
  await writeHistory(ledger, 'retained');
  await snapshot();
  await until('the start of the log is dropped everywhere', async () => {
    const { partitions } = await ledger.status();
    return partitions[0]?.nodes.every(({ storage }) => (storage?.firstIndex ?? 1) > 1) === true;
  });
  await checkHistory(ledger, 'retained');
  await cluster.kill('n1');
  const { peer, client } = await cluster.startJoining('n4');
  await until('n4 waits to join', async () => (await linesLogged(cluster, 'n4', 'waiting to be')).length > 0, READY_MS);
  await commandsOf(cluster).json('members', 'replace', 'n1', '--by', 'n4', '--peer', peer, '--client', client, '--timeout', '60s');
  cluster.forget('n1');
  await lead('n4');
  assert.ok((await linesLogged(cluster, 'n4', 'installed a snapshot')).length > 0);
  for (const name of ['early', 'late']) await checkHistory(ledger, name, { isCompacted: true });
  await writeHistory(ledger, 'last');
  await checkHistory(ledger, 'last');
});

test('a backup that begins with a snapshot is verified and restored with all accounts', async (context) => {
  const backup = join(directory, 'compacted');
  await succeeds('backup', 'save', backup);
  assert.match(await succeeds('backup', 'verify', backup), /^sound: /m);
  await using copy = await restored(context, backup);
  for (const name of ['early', 'late']) await checkHistory(copy, name, { isCompacted: true });
  await checkHistory(copy, 'last');
});

test('a backup is sound although one of its holds has expired since it was saved', async () => {
  const backup = join(directory, 'due-hold');
  // Repeats with a later expiry if the hold expired before the save ended.
  for (let expiresInMs = 500, isOpen = false; !isOpen; expiresInMs *= 2) {
    const hold = { key: `due:${expiresInMs}`, from: 'last:alice', to: 'last:shop', amount: 1n, expiresInMs };
    const { offset } = await ledger.accounts().hold(hold);
    await succeeds('backup', 'save', backup);
    isOpen = (await ledger.committedOffset()) === offset;
    await until('the hold has expired', async () => (await ledger.committedOffset()) > offset, READY_MS);
  }
  assert.match(await succeeds('backup', 'verify', backup), /^sound: /m);
});

test('all nodes end with the same snapshot', async () => {
  await snapshot();
  await checkSnapshots(cluster);
});
