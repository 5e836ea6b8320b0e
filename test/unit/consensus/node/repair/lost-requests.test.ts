// Requests that need an old entry of which no node has an intact copy fail for good, and not with OVERLOADED.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import * as cards from '../../../../../client-sdk/examples/recipes/card-authorisation.ts';
import { NotArchivedError } from '../../../../../consensus/ports/archive.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';
import { MemoryLog } from '../../../../support/memory-log.ts';
import type { TestCluster } from '../../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';
import { envelopeOf, reverse } from '../../ledger/model-leader.ts';

const OLD = { key: 'old', from: 'late', to: 'dormant', amount: 7n };
const LOST = { code: 'COMPACTED', outcome: 'none', retryable: false, message: /corrupt/ };

type World = Awaited<ReturnType<typeof worldOf>>;

/** Corrupts the entries that `write` commits on all nodes, after two snapshots have covered them. */
async function withLoss(
  t: TestContext,
  write: (world: World, ledger: Ledgerline) => Promise<unknown>,
  prepare?: (cluster: TestCluster) => void,
  writeIntact?: (world: World) => Promise<unknown>,
) {
  const world = await worldOf(t, {}, prepare);
  const { cluster, leader, run, pay } = world;
  await writeIntact?.(world);
  const from = leader.log.lastIndex + 1;
  await write(world, await world.connectLedger([leader]));
  const to = leader.log.lastIndex;
  await cluster.time.pass(1_000);
  const { offset: nextOffset } = await run(world.accounts.transfer({ ...OLD, key: 'next' }));
  for (let round = 0; round < 2; round++) {
    await pay('b');
    await cluster.snapshot();
  }
  const intact = new MemoryLog();
  intact.entries.push(...leader.log.entries);
  for (const host of cluster.hosts) await cluster.stop(host);
  for (const host of cluster.hosts) host.log.corrupt(from, to, { noticed: false });
  const start = async () => {
    await cluster.startAll();
    const ledger = await world.connectLedger(cluster.hosts);
    return { ledger, accounts: ledger.accounts() };
  };
  return { cluster, run, intact, from, to, nextOffset, start };
}

const payOld = ({ accounts, run }: World) => run(accounts.transfer(OLD));

test('the retry of a lost payment is a duplicate, alone and in a list, and its key stays resolved', async (t) => {
  const { run, start, nextOffset } = await withLoss(t, payOld);
  const { ledger, accounts } = await start();
  const { duplicate, offset } = await run(accounts.transfer(OLD));
  assert.deepEqual([duplicate, offset], [true, nextOffset - 1]);
  const list = await run(accounts.transferMany([OLD, { ...OLD, key: 'new' }]));
  assert.deepEqual(
    list.map((one) => one.ok),
    [true, true],
  );
  await assert.rejects(run(accounts.transfer({ ...OLD, amount: 8n })), { code: 'KEY_REUSED' });
  assert.equal((await run(ledger.resolve('old'))).kind, 'committed');
  assert.equal((await run(accounts.get('dormant')))?.balance, 21n);
});

test('the refund of a lost payment fails with the cause, and succeeds under the same key after a repair', async (t) => {
  const { cluster, run, start, intact, from, to } = await withLoss(t, payOld);
  const { accounts } = await start();
  const refund = () => run(accounts.reverse({ key: 'refund', of: 'old' }));
  await assert.rejects(refund(), { ...LOST, hint: /under the same key/ });
  for (const { id } of cluster.hosts) cluster.peerStubs.set(id, { entries: () => intact.read({ from, to, bytesMax: 1 << 20 }) });
  await cluster.time.until(() => cluster.hosts.every(({ log }) => log.damage.length === 0));
  assert.equal((await refund()).balances?.dormant, 7n);
});

test('the failed refund of a lost payment warns of its earlier refunds, whose retries are duplicates', async (t) => {
  const part = { key: 'part', of: 'old', amount: 2n };
  const { run, start } = await withLoss(t, (world) => payOld(world).then(() => world.run(world.accounts.reverse(part))));
  const { accounts } = await start();
  await assert.rejects(run(accounts.reverse({ key: 'rest', of: 'old' })), { ...LOST, message: /corrupt.*earlier refunds/ });
  assert.equal((await run(accounts.reverse(part))).duplicate, true);
});

// The recipe must not take this COMPACTED for that of an old clearing, which it refunds without a check.
test('the card recipe does not refund a clearing to the wallet again if its earlier refund is lost', async (t) => {
  const message = (id: string, amount: bigint) => ({ id, user: 'alice', amount, clearing: 'shoes', hold: 'shoes', isLast: true });
  const { run, start } = await withLoss(
    t,
    (world, ledger) => world.run(cards.refund(ledger, message('r1', 20n))),
    undefined,
    async ({ accounts, run }) => {
      await run(accounts.open(['wallets:alice', 'network:other', 'suspense'].map((id) => ({ id, asset: 'EUR/2' }))));
      await run(cards.clear(accounts, message('shoes', 30n)));
    },
  );
  const { ledger, accounts } = await start();
  const results = [];
  for (const id of ['r2', 'r1', 'r2']) results.push(await run(cards.refund(ledger, message(id, 20n))));
  assert.deepEqual([results, (await run(accounts.get('wallets:alice')))?.balance], [['in suspense', 'ok', 'in suspense'], -10n]);
});

test('reads of a lost entry fail with the offset after it, and reads of the others succeed', async (t) => {
  const { run, start, nextOffset } = await withLoss(t, payOld);
  const { ledger, accounts } = await start();
  await assert.rejects(run(accounts.transaction('old')), { ...LOST, offset: nextOffset });
  await assert.rejects(run(collect(accounts.statement('dormant'))), { ...LOST, offset: nextOffset });
  await assert.rejects(run(collect(accounts.transactions({}))), { ...LOST, offset: nextOffset });
  await assert.rejects(run(collect(ledger.tail({ from: 1, to: nextOffset }))), { ...LOST, offset: nextOffset });
  assert.equal((await run(collect(accounts.statement('dormant', { since: nextOffset })))).length, 1);
  assert.equal((await run(collect(ledger.tail({ from: nextOffset, to: nextOffset })))).length, 1);
});

test('a tail passes over lost entries that hold no transaction', async (t) => {
  const { cluster, run, start, from, nextOffset } = await withLoss(t, (world) => world.cluster.snapshot());
  await start();
  const reader = cluster.partition(cluster.host(1));
  const read = () => run(reader.readApplied({ fromOffset: nextOffset, fromIndex: from, bytesMax: 1 }));
  assert.deepEqual(await read(), []);
  await cluster.time.until(() => reader.storageStatus().lost.length > 0);
  assert.equal((await read())[0]?.firstOffset, nextOffset);
});

test('a search by time passes over lost entries, unless its answer may be among them', async (t) => {
  const { run, start, intact, to } = await withLoss(t, async (world) => {
    for (let count = 0; count < 9; count++) await world.run(world.accounts.transfer({ ...OLD, key: `old-${count}` }));
  });
  const { accounts } = await start();
  const since = (index: number) => new Date(defined(intact.entries[index - 1], 'an entry').timestamp);
  assert.equal((await run(collect(accounts.statement('b', { since: new Date(since(to + 1).getTime() + 1) })))).length, 2);
  await assert.rejects(run(collect(accounts.statement('dormant', { since: since(to) }))), LOST);
});

test('a hold whose placement is lost can be captured, and one whose end is lost is not cleared late', async (t) => {
  const { run, start } = await withLoss(t, async ({ accounts, run }) => {
    for (const key of ['open', 'ended']) await run(accounts.hold({ ...OLD, key }));
    await run(accounts.release({ key: 'release', hold: 'ended' }));
  });
  const { accounts } = await start();
  assert.equal((await run(accounts.hold({ ...OLD, key: 'open' }))).duplicate, true);
  await assert.rejects(run(accounts.getHold('ended')), LOST);
  await assert.rejects(run(accounts.capture({ key: 'late', hold: 'ended', amount: 7n, excess: 'forced' })), LOST);
  assert.equal((await run(accounts.capture({ key: 'capture', hold: 'open' }))).balances?.dormant, 14n);
});

test('a transact whose stored result is lost reports that, and does not run again', async (t) => {
  let runs = 0;
  const book = (ledger: Ledgerline) =>
    ledger.transact({ key: 'booking', type: 'booking.v1' }, (decision) => {
      decision.put('room', 'taken');
      return ++runs;
    });
  const { run, start } = await withLoss(t, (world, ledger) => world.run(book(ledger)));
  const { ledger } = await start();
  const before = await run(ledger.committedOffset());
  await assert.rejects(run(book(ledger)), { code: 'COMPACTED', hint: /Do not repeat it under another key/ });
  assert.equal(await run(ledger.committedOffset()), before);
});

test('an entry is not reported as lost while a silent peer may have it', async (t) => {
  const { cluster, run, start } = await withLoss(t, payOld);
  const keeper = cluster.host(3);
  keeper.log.hidden.length = 0;
  cluster.peerStubs.set(keeper.id, { entries: () => Promise.reject(new Error('timed out')) });
  await start();
  const reader = cluster.partition(cluster.host(1));
  for (let second = 0; second < 3; second++) {
    assert.deepEqual(await run(reader.readApplied({ fromOffset: 2, bytesMax: 1 })), []);
    await cluster.time.pass(1_000);
  }
  cluster.peerStubs.clear();
  await cluster.time.until(() => cluster.host(1).log.damage.length === 0);
  assert.equal((await run(reader.readApplied({ fromOffset: 2, bytesMax: 1 }))).length, 1);
});

for (const isArchived of [true, false])
  test(`a refund ${isArchived ? 'is retryable while the archive of its original is down' : 'fails if the archive has not received its original'}`, async (t) => {
    let source = new MemoryLog();
    let archive: RecordedArchive | undefined;
    const { cluster, run, start, intact } = await withLoss(t, payOld, (cluster) => {
      const shared = new RecordedArchive(() => source, cluster.time);
      archive = shared;
      cluster.archiveOf = () => ({ history: shared, progress: shared });
    });
    assert.ok(archive !== undefined);
    source = intact;
    if (isArchived) Object.assign(archive, { archivedIndex: intact.lastIndex, store: 'down' });
    const { accounts } = await start();
    assert.equal((await run(accounts.transfer(OLD))).duplicate, true);
    const refund = () => run(accounts.reverse({ key: 'refund', of: 'old' }));
    if (!isArchived) return assert.rejects(refund(), LOST);
    const stream = cluster.partition(await cluster.leading()).openSubmitStream();
    const refused = await run(new Promise((resolve) => stream.submit([envelopeOf('refund', [reverse('old')])], (_, one) => resolve(one))));
    assert.match(JSON.stringify(refused), /"outcome":"none".*OVERLOADED.*archive/);
    archive.recover();
    assert.equal((await refund()).balances?.dormant, 7n);
  });

// The repair reads the archive only for entries that a snapshot covers, so its failure proves no loss before then.
test('an archived entry is not reported as lost before a snapshot covers it', async (t) => {
  const intact = new MemoryLog();
  let archive: RecordedArchive | undefined;
  const world = await worldOf(t, {}, (cluster) => {
    const shared = new RecordedArchive(() => intact, cluster.time);
    archive = shared;
    cluster.archiveOf = () => ({ history: shared, progress: shared });
  });
  const { cluster, leader, run, pay } = world;
  const { offset } = await payOld(world);
  const index = leader.log.lastIndex;
  await pay('b');
  intact.entries.push(...leader.log.entries);
  defined(archive, 'an archive').advanceTo(intact.lastIndex);
  for (const host of cluster.hosts) await cluster.stop(host);
  await cluster.startAll();
  await cluster.leading();
  await cluster.time.pass(1_000);
  for (const host of cluster.hosts) host.log.corrupt(index, index, { noticed: false });
  const reader = cluster.partition(leader);
  const read = () => run(reader.readApplied({ fromOffset: offset, bytesMax: 1 }));
  assert.deepEqual(await read(), []);
  await cluster.time.until(() => reader.storageStatus().lost.length > 0);
  await assert.rejects(read(), /waits for the archive/);
});

test('a refund fails in a restored cluster that has no archive of its own', async (t) => {
  const { run, start } = await withLoss(t, payOld, (cluster) => {
    const history = new RecordedArchive(() => new MemoryLog(), cluster.time);
    history.read = () => Promise.reject(new NotArchivedError());
    cluster.archiveOf = () => ({ history, progress: undefined });
  });
  const { accounts } = await start();
  await assert.rejects(run(accounts.reverse({ key: 'refund', of: 'old' })), LOST);
});
