// Refunds on a cluster of real nodes: concurrency, failover, snapshots and compaction.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Accounts } from '@ledgerline/client';
import type { SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import type { Host } from '../../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';
import { envelopeOf, reverse } from '../../ledger/model-leader.ts';

const COMPACTING = { retention: { keep: 'snapshot' } } as const;
const LEGS = [
  { from: 'late', to: 'dormant', amount: 1000n },
  { from: 'dormant', to: 'c', amount: 30n },
];

type World = Awaited<ReturnType<typeof worldOf>>;

/** Leaves 600 of the payment, and 18 of its fee. */
async function payAndRefund({ accounts, run }: World): Promise<void> {
  await run(accounts.transfer({ key: 'pay', legs: LEGS }));
  for (const key of ['r1', 'r2']) await run(accounts.reverse({ key, of: 'pay', amount: 200n }));
}

async function checkRest({ run }: World, accounts: Accounts): Promise<void> {
  assert.deepEqual((await run(accounts.transaction('pay')))?.reversible, [600n, 18n]);
  await assert.rejects(run(accounts.reverse({ key: 'excess', of: 'pay', amount: 601n })), { reason: 'EXCEEDS_ORIGINAL' });
  assert.equal((await run(accounts.reverse({ key: 'r2', of: 'pay', amount: 200n }))).duplicate, true);
  await run(accounts.reverse({ key: 'undo', of: 'r1', reinstate: true }));
  const { legs, balances } = await run(accounts.reverse({ key: 'rest', of: 'pay' }));
  assert.deepEqual([legs?.map(({ amount }) => amount), balances?.late], [[24n, 800n], 0n]);
}

/** The follower misses `write`, installs a snapshot, and becomes the leader. Returns a client of it. */
async function afterInstall(world: World, write: () => Promise<void>, compact = (): void => undefined): Promise<Accounts> {
  const { cluster, leader, follower, run, load, connect } = world;
  await cluster.stop(follower);
  await write();
  const written = cluster.partition(leader).status().appliedOffset;
  for (const count of [60, 20]) {
    await load(count);
    await cluster.snapshot(cluster.hosts.filter((host) => host !== follower));
  }
  compact();
  await cluster.time.until(() => leader.log.base.nextOffset > written);
  await cluster.start(follower);
  await cluster.caughtUp();
  assert.ok(follower.log.base.nextOffset > written);
  // The follower may not be fit to lead right after it has loaded the snapshot.
  for (let tries = 0; tries < 10 && (await cluster.leading()) !== follower; tries++) {
    await cluster.time.pass(500);
    await run(cluster.partition(await cluster.leading()).transferLeadership(follower.id));
    await cluster.caughtUp();
  }
  assert.equal((await cluster.leading()).id, follower.id);
  return connect([follower]);
}

test('64 concurrent refunds of one payment are all decided at their first attempt', async (t) => {
  const world = await worldOf(t);
  const { cluster, leader, accounts, run } = world;
  await payAndRefund(world);
  await cluster.snapshot();
  // Without the SDK, nothing retries.
  const attempts = Array.from({ length: 64 }, (_, at) => {
    const stream = cluster.partition(leader).openSubmitStream();
    const refund = envelopeOf(`part-${at}`, [reverse('pay', { amount: 9n })]);
    return new Promise<SubmitResult>((resolve) => stream.submit([refund], (_, result) => resolve(result)));
  });
  assert.deepEqual(
    (await run(Promise.all(attempts))).map(({ kind }) => kind),
    Array(64).fill('committed'),
  );
  const payment = await run(accounts.transaction('pay'));
  assert.deepEqual([payment?.reversible, payment?.reversalOffsets?.length], [[24n, 1n], 66]);
});

test('a new leader continues from the committed refunds, and not from one that its predecessor lost', async (t) => {
  const world = await worldOf(t);
  const { cluster, leader, connect } = world;
  await payAndRefund(world);
  cluster.isolated.add(leader.id);
  const { lastIndex } = leader.log;
  cluster
    .partition(leader)
    .openSubmitStream()
    .submit([envelopeOf('lost', [reverse('pay', { amount: 50n })])], () => undefined);
  await cluster.time.until(() => leader.log.lastIndex > lastIndex);
  await checkRest(world, await connect([await cluster.leading()]));
  cluster.isolated.clear();
  await cluster.caughtUp();
});

test('after an installed snapshot, a leader refunds an archived payment from its archived steps', async (t) => {
  const archives = new Map<Host, RecordedArchive>();
  // The third node never compacts, and backs the archive.
  const keeper = (): Host => world.cluster.hosts.find((host) => host !== world.leader && host !== world.follower) as Host;
  const world: World = await worldOf(t, COMPACTING, (cluster) => {
    cluster.archiveOf = (host) => {
      const archive = archives.get(host) ?? new RecordedArchive(() => keeper().log, cluster.time);
      archives.set(host, archive);
      return { history: archive, progress: archive };
    };
  });
  const compact = (): void => {
    for (const host of [world.leader, world.follower]) archives.get(host)?.advanceTo(world.leader.log.lastIndex);
  };
  await checkRest(world, await afterInstall(world, () => payAndRefund(world), compact));
  assert.ok((archives.get(world.follower)?.requests ?? 0) > 0);
});

test('a compacted payment is never returned again, and the error reports its earlier refunds', async (t) => {
  const world = await worldOf(t, COMPACTING);
  const { run } = world;
  const accounts = await afterInstall(world, async () => {
    await payAndRefund(world);
    await run(world.accounts.transfer({ key: 'emptied', legs: LEGS }));
    for (const key of ['e1', 'e2']) await run(world.accounts.reverse({ key, of: 'emptied', amount: 500n }));
  });
  for (const part of [{}, { amount: 1n }])
    await assert.rejects(run(accounts.reverse({ key: 'late', of: 'pay', ...part })), {
      code: 'COMPACTED',
      message: /has earlier refunds/,
      hint: /only what is due/,
    });
  await assert.rejects(run(accounts.reverse({ key: 'late', of: 'r1', reinstate: true })), { code: 'COMPACTED' });
  await assert.rejects(run(accounts.reverse({ key: 'late', of: 'emptied' })), { reason: 'ALREADY_REVERSED', duplicate: false });
  assert.equal((await run(accounts.get('late')))?.balance, -600n);
});
