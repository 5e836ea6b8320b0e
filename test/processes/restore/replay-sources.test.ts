// `ledgerline reconcile --apply` with sources that prove less than every commit, with earlier cluster formats, and
// with nodes of the last release.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { openBackup } from '../../../cmd/restore/source/backup-open.ts';
import { listOf } from '../../support/account-history.ts';
import { salvageKilledFixture } from '../../support/fixture-requests.ts';
import { buy, fund, resultsOf, startSite, sweep } from '../../support/lost-site.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, MAIN, makeLeader, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { booksOf, connectTo, reconcile, restorePaused, saveBackup } from '../../support/reconciliation.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const LONG = { timeout: 300_000 };
const RELEASED = { ...LONG, skip: needs('the release history') };

test('the disk of a deposed leader replays only changes beyond its last proven offset, even with --yes', LONG, async (context) => {
  const old = await startCluster(context);
  const ledger = await connectTo(context, old);
  const pay = (key: string) => ({ type: 'pay', key, data: '100' });
  await ledger.submit(pay('kept'));
  const early = await saveBackup(old, join(await temporaryDirectory(context), 'early'));
  await ledger.submit(pay('proven'));
  // A disk alone may not show that its last commit has happened.
  const proof = await saveBackup(old, `${early}-proof`);
  const leader = (await ready(old, { everyNode: true })).partitions[0]?.leader ?? '';
  const others = old.ids().filter((id) => id !== leader);
  for (const id of others) old.pause(id);
  const options = { deadlineMs: 2_000 };
  await Promise.all([
    assert.rejects(ledger.accounts().revoke({ key: 'revoke', name: 'x' }, options)),
    assert.rejects(ledger.submit(pay('attempt-1'), options)),
  ]);
  await old.stop('SIGKILL');
  for (const id of others) old.startNode(id);
  await (await connectTo(context, old)).submit({ ...pay('attempt-2'), replaces: ['attempt-1'] });
  await old.stop('SIGKILL');

  const { cluster } = await restorePaused(context, early);
  const replay = (...ids: string[]) => reconcile(cluster, proof, ...ids.map((id) => old.dataDirectory(id)), '--apply', '--yes');
  const partial = await replay(leader);
  assert.deepEqual([partial.code, ...resultsOf(partial)], [1, 'proven same', 'revoke same', 'attempt-1 resubmit']);
  const complete = await replay(...others);
  assert.deepEqual([complete.code, ...resultsOf(complete)], [0, 'proven same', 'attempt-1 same', 'attempt-2 same']);
});

test('a backup is replayed to its end, and what services add to it is expected', LONG, async (context) => {
  const site = await startSite(context);
  await site.accounts.transfer(fund('accepted', 'ann', 100n));
  await site.accounts.transfer(fund('saved', 'ann', 20n));
  const backup = await saveBackup(site.cluster, join(await temporaryDirectory(context), 'later'));
  await site.lose();
  await site.accounts.transfer(fund('accepted', 'ann', 101n));
  await site.accounts.transfer(fund('recorded', 'ann', 20n));
  const { code, next, partitions } = await site.replay(backup, '--exclude', '1:accepted');
  assert.deepEqual([code, next.step, await site.balanceOf('ann')], [9, 'records', 141n]);
  assert.deepEqual(partitions[0]?.balances?.at(-1), { account: 'ann', difference: '1' });
});

test('refunds and a late clearing are replayed although only the source has what they refer to', RELEASED, async (context) => {
  const { main } = await releasedVersion(LAST_RELEASE);
  const restored = { nodes: 2, program: (id: string) => (id === 'n2' ? main : MAIN) };
  const site = await startSite(context, {
    storage: { retention: { bytes: '4MiB' }, snapshotInterval: '256KiB' },
    program: () => main,
    restored,
  });
  const note = () => site.ledger.submit({ type: 'note', data: Buffer.alloc(300_000) });
  await until('the log is compacted', async () => {
    for (let count = 0; count < 4; count++) await note();
    return ((await site.ledger.status()).partitions[0]?.nodes[0]?.storage?.firstIndex ?? 0) > 1;
  });
  for (const key of ['order-1', 'order-2']) await site.accounts.transfer(fund(key, 'shop', 50n));
  await site.accounts.reverse({ key: 'refund-1', of: 'order-1', amount: 5n });
  await site.accounts.hold(fund('auth', 'bob', 9n));
  await site.accounts.release({ key: 'release', hold: 'auth' });
  for (let count = 0; count < 2; count++) await note().then(() => site.ledger.snapshots().take());
  await site.save();
  await site.accounts.reverse({ key: 'refund-2', of: 'order-1', amount: 20n });
  await site.accounts.reverse({ key: 'refund-3', of: 'order-2' });
  await site.accounts.reverse({ key: 'reinstate', of: 'refund-1', reinstate: true });
  await site.accounts.capture({ key: 'clearing', hold: 'auth', amount: 7n, excess: 'forced' });
  const books = await booksOf(site.ledger);
  const { source } = await site.lose();
  await makeLeader(site.cluster, 'n1');
  await assert.rejects(site.accounts.reverse({ key: 'refund-3', of: 'order-2' }), { code: 'COMPACTED' });
  assert.equal((await site.replay(source)).code, 0);
  // A node of the last release has applied them as a follower.
  await makeLeader(site.cluster, 'n2');
  assert.equal((await site.accounts.reverse({ key: 'refund-3', of: 'order-2' })).duplicate, true);
  assert.deepEqual(await booksOf(site.ledger), books);
});

async function writesOf(ledger: Ledgerline): Promise<unknown[]> {
  const writes: unknown[] = [];
  for (let partition = 1; partition <= ledger.partitions; partition++) {
    const log = await listOf(ledger.tail({ partition, to: await ledger.committedOffset({ partition }) }));
    for (const { key, type, data, deltas, legs } of log.filter(({ isVoid }) => !isVoid))
      writes.push({ key, type, data, deltas, legs: legs?.map(({ from, to, amount }) => [from, to, amount]) });
  }
  return writes;
}

test('the log of a release without accounts is replayed', LONG, async (context) => {
  const source = await salvageKilledFixture(context, '3da0ee5');
  const { cluster } = await restorePaused(context, source, { to: ['1'] });
  assert.equal((await reconcile(cluster, source, '--apply', '--yes', '--exclude', 'none')).code, 0);
  const ledger = await connectTo(context, cluster);
  const decision = { key: 'charge.v1:decision', type: 'charge.v1' };
  const { value, receipt } = await ledger.transact(decision, (again) => again.log('again') && 'again');
  const state = String(Buffer.from((await ledger.state().get('a')).value ?? ''));
  assert.deepEqual([await ledger.clusterFormat(), value, receipt?.duplicate, state], [5, 'paid', true, '1']);
});

for (const format of [2, 3, 4]) {
  const fixture = `cluster-format-${format}/backup`;
  test(`a replay of ${fixture} ends like its restore`, LONG, async (context) => {
    const source = join('test/fixtures', fixture);
    const { partitions, limits } = (await openBackup(source)).manifest;
    const options = { limits, partitions: partitions.length };
    const to = partitions.map(({ partition, base }) => `${partition}:${base.nextOffset - 1}`);
    const { cluster } = await restorePaused(context, source, { ...options, to });
    const report = await reconcile(cluster, source, '--apply', '--yes', '--exclude', 'none');
    assert.deepEqual([report.code, report.next.step], [9, 'records']);
    assert.notEqual(report.partitions[0]?.applied?.replayed, 0);
    const [replayed, restored] = [
      await connectTo(context, cluster),
      await connectTo(context, (await restorePaused(context, source, options)).cluster),
    ];
    const balancesOf = async (ledger: Ledgerline) =>
      (await listOf(ledger.accounts({ partition: 1 }).list())).map(({ id, balance }) => [id, balance]);
    for (const read of [writesOf, format === 2 ? balancesOf : booksOf]) assert.deepEqual(await read(replayed), await read(restored));
  });
}

test('nodes of the last release answer the retries of a replay', RELEASED, async (context) => {
  const { main } = await releasedVersion(LAST_RELEASE);
  const programs = new Map([['n1', main]]);
  const site = await startSite(context, { program: () => main, restored: { nodes: 3, program: (id) => programs.get(id) ?? MAIN } });
  const requests = [
    () => site.accounts.transfer(fund('fund', 'ann', 900n)),
    () => site.accounts.hold({ ...buy('hold', 'ann', 300n), expiresInMs: 600_000 }),
    () => site.accounts.capture({ key: 'capture', hold: 'hold', amount: 200n }),
    () => site.accounts.reverse({ key: 'refund', of: 'capture', amount: 50n }),
    () => site.accounts.transfer({ ...sweep('sweep', 'ann'), tags: { order: '7' } }),
  ];
  await site.ledger.resolve('void');
  const balances: unknown[] = [];
  for (const request of requests) balances.push((await request()).balances);
  const { source } = await site.lose();
  const { cluster } = site;
  await makeLeader(cluster, 'n2');
  assert.deepEqual([(await site.replay(source)).code, (await commandsOf(cluster).run('resume')).code], [0, 0]);
  await cluster.kill('n2', 'SIGTERM');
  programs.set('n2', main);
  cluster.startNode('n2');
  await ready(cluster, { everyNode: true });
  for (const id of ['n1', 'n2']) {
    await makeLeader(cluster, id);
    for (const [at, request] of requests.entries()) {
      const receipt = await request();
      assert.deepEqual([receipt.duplicate, receipt.balances], [true, balances[at]]);
    }
  }
});
