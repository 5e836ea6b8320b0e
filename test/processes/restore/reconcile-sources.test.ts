// The sources of `ledgerline reconcile`: what each proves, which it refuses, and the data of earlier releases.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { openBackup } from '../../../cmd/restore/source/backup-open.ts';
import { commandsOf, ready, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { connectTo, reconcile, restorePaused, saveBackup } from '../../support/reconciliation.ts';

const LONG = { timeout: 300_000 };

async function filesIn(directory: string): Promise<string[]> {
  const names = (await readdir(directory, { recursive: true })).sort();
  return Promise.all(names.map(async (name) => `${name} ${hash('sha256', await readFile(join(directory, name)).catch(() => ''))}`));
}

test('only sources that intersect every quorum exit with 0, and none is changed', LONG, async (context) => {
  const old = await startCluster(context, { nodes: 4 });
  const directory = await temporaryDirectory(context);
  const ledger = await connectTo(context, old);
  await ledger.accounts().open({ id: 'ann', asset: 'EUR/2' });
  const early = await saveBackup(old, join(directory, 'early'));
  const { cluster } = await restorePaused(context, early);
  const { run } = commandsOf(cluster);
  const [n3, n4] = [old.dataDirectory('n3'), old.dataDirectory('n4')];
  assert.match((await run('reconcile', n3)).err, /IN_USE/);
  assert.match((await commandsOf(old).run('reconcile', early)).err, /WRONG_CLUSTER.*the one at the URL/);
  await ledger.resolve('void');
  const online = await saveBackup(old, join(directory, 'online'));
  const archive = await saveBackup(old, pathToFileURL(join(directory, 'archive')).href);
  await ready(old, { everyNode: true });
  await old.stop('SIGKILL');
  const salvaged = join(directory, 'salvaged');
  assert.match(
    (await run('backup', 'save', salvaged, '--from-data', n3, '--from-data', n4)).err,
    /nothing that was acknowledged is missing: every majority/,
  );
  const files = () => Promise.all([directory, n3, n4].map(filesIn));
  const before = await files();

  assert.equal((await reconcile(cluster, archive)).code, 1);
  for (const sources of [[archive], [online], [early], [n3], [n3, n3], [n3, online, archive]]) {
    const { code, next } = await reconcile(cluster, ...sources, '--apply');
    assert.deepEqual([code, next.step], [9, 'records'], sources.join());
    assert.match(next.text, /the services' records must supply the last seconds/);
  }
  for (const sources of [[n3, n4], [archive, n3, early, n4], [salvaged]])
    assert.equal((await reconcile(cluster, ...sources)).code, 0, sources.join());
  assert.match((await run('reconcile', 'test/fixtures/release-6f3c8a0/backup')).err, /WRONG_CLUSTER.*records no restore from it/);
  assert.deepEqual(await files(), before);
});

test('the uncommitted void of a deposed leader does not take the key of a payment', LONG, async (context) => {
  const old = await startCluster(context);
  const directory = await temporaryDirectory(context);
  const ledger = await connectTo(context, old);
  await ledger.submit({ type: 'pay', key: 'first', data: '1' });
  const early = await saveBackup(old, join(directory, 'early'));
  const leader = (await ready(old, { everyNode: true })).partitions[0]?.leader ?? '';
  const others = old.ids().filter((id) => id !== leader);
  for (const id of others) old.pause(id);
  await assert.rejects(ledger.resolve('paid', { partition: 1, deadlineMs: 2_000 }));
  await old.stop('SIGKILL');
  for (const id of others) old.startNode(id);
  await (await connectTo(context, old)).submit({ type: 'pay', key: 'paid', data: '2' });
  const archive = await saveBackup(old, pathToFileURL(join(directory, 'archive')).href);
  await old.stop('SIGKILL');

  const deposed = old.dataDirectory(leader);
  const { cluster } = await restorePaused(context, early);
  // The directory alone proves nothing, but the restored log has its first transaction.
  assert.match(
    (await commandsOf(cluster).run('reconcile', deposed, '--apply')).err,
    /plan: void 1:paid.*the offsets after 1 of partition 1 may never have committed/s,
  );
  for (const other of [archive, old.dataDirectory(others[0] ?? '')]) {
    const { transactions } = await reconcile(cluster, deposed, other, '--apply');
    assert.deepEqual(
      transactions.map(({ key, kind, result }) => [key, kind, result]),
      [['paid', 'record', 'same']],
    );
  }
  assert.match((await commandsOf((await restorePaused(context, archive)).cluster).run('reconcile', deposed)).err, /OTHER_HISTORY/);
});

test('a gap after the fork is refused, unless another source fills it', LONG, async (context) => {
  const directory = await temporaryDirectory(context);
  const url = pathToFileURL(join(directory, 'archive')).href;
  const old = await startCluster(context, { nodes: 1 });
  const ledger = await connectTo(context, old);
  const early = join(directory, 'early');
  for (const key of ['a', 'b', 'c', 'd']) {
    await ledger.resolve(key);
    if (key === 'a') await saveBackup(old, early);
    await saveBackup(old, url, ...(key === 'c' ? ['--snapshot'] : []));
  }
  await ledger.resolve('e');
  const longer = await saveBackup(old, pathToFileURL(join(directory, 'longer')).href);
  // This backup starts with the archive's snapshot.
  const compacted = await saveBackup(old, join(directory, 'compacted'), '--from-data', longer);
  const { cluster } = await restorePaused(context, early);
  const { run } = commandsOf(cluster);
  assert.match((await run('reconcile', compacted, '--apply')).err, /HISTORY_GAP.*gap at offset 2/);
  assert.deepEqual(
    (await reconcile(cluster, compacted, url)).transactions.map(({ key }) => key),
    ['b', 'c', 'd', 'e'],
  );
  await rm(join(directory, 'archive/partition-0001/log/0000/000/0000000003.chunk'));
  assert.equal((await run('reconcile', url, '--apply')).code, 6);
  assert.equal(await (await connectTo(context, cluster)).committedOffset(), 1);
});

for (const fixture of ['cluster-format-2/backup', 'cluster-format-3/backup', 'release-6f3c8a0/backup']) {
  test(`it lists every transaction of ${fixture}, and replays it`, LONG, async (context) => {
    const source = join('test/fixtures', fixture);
    const { partitions, limits } = (await openBackup(source)).manifest;
    const to = partitions.map(({ partition, base }) => `${partition}:${base.nextOffset - 1}`);
    const { cluster } = await restorePaused(context, source, { to, limits, partitions: partitions.length });
    const { transactions, next } = await reconcile(cluster, source, '--apply', '--yes', '--exclude', 'none');
    assert.equal(
      transactions.length,
      partitions.reduce((sum, { base, last }) => sum + last.nextOffset - base.nextOffset, 0),
    );
    assert.deepEqual([next.step, transactions.filter(({ result }) => result !== 'same')], ['records', []]);
  });
}
