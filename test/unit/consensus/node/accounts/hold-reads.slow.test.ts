// Reads and late clearings of holds whose transactions precede cluster format 3, or are compacted.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledger } from '../../../../../consensus/ledger/ledger.ts';
import { AccountHistory } from '../../../../../consensus/node/accounts/account-history.ts';
import { HoldPlacements } from '../../../../../consensus/node/accounts/hold-placements.ts';
import { LegChain } from '../../../../../consensus/node/accounts/leg-chain.ts';
import { HistoryReader } from '../../../../../consensus/node/log/history-reader.ts';
import { LostHistoryError } from '../../../../../consensus/ports/archive.ts';
import type { ClusterFormat } from '../../../../../consensus/ports/cluster-format.ts';
import type { StorageOptions } from '../../../../../consensus/ports/storage-options.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';
import { logInFormat2 } from '../../../../support/format-2-writer.ts';

const HOLD = { from: 'a', to: 'b', amount: 100n };

async function upgradingWorld(t: TestContext, storage: Partial<StorageOptions> = {}) {
  let format: ClusterFormat = 2;
  t.after(logInFormat2(Ledger.prototype, () => format === 2));
  const world = await worldOf(t, storage, (cluster) => {
    cluster.clusterFormat = () => format;
  });
  const finalize = () => {
    format = 3;
    return world.connect([world.leader]);
  };
  return { ...world, finalize };
}

test('the search for the placement of an earlier hold continues in the retries of a call that runs out of time', async (t) => {
  const { accounts: before, run, finalize } = await upgradingWorld(t);
  const { offset } = await run(before.hold({ key: 'place', id: 'custom', ...HOLD }));
  await run(before.capture({ key: 'part', hold: 'custom', amount: 30n, keepRest: true }));
  await run(before.transferMany(Array.from({ length: 9_000 }, (_, at) => ({ key: `other-${at}`, from: 'a', to: 'c', amount: 1n }))));
  // Its key equals the id of the hold, but it did not place it.
  await run(before.release({ key: 'custom', hold: 'custom' }));
  const accounts = await finalize();
  const { find } = HoldPlacements.prototype;
  const calls = t.mock.method(
    HoldPlacements.prototype,
    'find',
    function (this: HoldPlacements, ...[digest, endedAt, source]: Parameters<typeof find>) {
      return find.call(this, digest, endedAt, { ...source, isTimeUp: () => true });
    },
  );
  const found = await run(accounts.getHold('custom'));
  assert.deepEqual({ ...found }, { id: 'custom', ...HOLD, state: 'released', amount: 0n, captured: 30n, expiresAt: undefined, offset });
  assert.equal(calls.mock.callCount(), 3);
  const history = await run(collect(accounts.transactions({ hold: 'custom' })));
  assert.deepEqual(
    history.map(({ key }) => key),
    ['place', 'part', 'custom'],
  );
});

test('the search for a retained placement survives the compaction of earlier transactions', async (t) => {
  const { cluster, accounts: before, run, finalize } = await upgradingWorld(t, { retention: { keep: 'snapshot' } });
  for (let round = 0; round < 3; round++) {
    for (let at = 0; at < 120; at++) await run(before.transfer({ key: `other-${round}-${at}`, from: 'a', to: 'c', amount: 1n }));
    await cluster.snapshot();
  }
  const { offset } = await run(before.hold({ key: 'place', id: 'custom', ...HOLD }));
  await run(before.release({ key: 'release', hold: 'custom' }));
  const accounts = await finalize();
  const { find } = HoldPlacements.prototype;
  const { mock } = t.mock.method(HoldPlacements.prototype, 'find');
  // The first search chooses its range as it would have before the compaction.
  mock.mockImplementationOnce(function (this: HoldPlacements, digest, endedAt, source) {
    assert.ok(source.history.firstOffset > 1);
    const history = { records: source.history.records.bind(source.history), firstOffset: 1 } as typeof source.history;
    return find.call(this, digest, endedAt, { ...source, history });
  });
  assert.equal((await run(accounts.getHold('custom')))?.offset, offset);
  assert.equal(mock.callCount(), 2);
});

test('the search for a placement passes over a loss below it, and reports one that contains it until its repair', async (t) => {
  const { accounts: before, run, finalize } = await upgradingWorld(t);
  const lost = await run(before.hold({ key: 'place-lost', id: 'lost', ...HOLD }));
  const { offset } = await run(before.hold({ key: 'place-intact', id: 'intact', ...HOLD }));
  for (const hold of ['lost', 'intact']) await run(before.release({ key: `release-${hold}`, hold }));
  const accounts = await finalize();
  const { indexOfOffset } = HistoryReader.prototype;
  const { mock } = t.mock.method(
    HistoryReader.prototype,
    'indexOfOffset',
    function (this: HistoryReader, ...args: Parameters<typeof indexOfOffset>) {
      return args[0] < offset ? Promise.reject(new LostHistoryError({ offset, index: undefined })) : indexOfOffset.apply(this, args);
    },
  );
  assert.equal((await run(accounts.getHold('intact')))?.offset, offset);
  await assert.rejects(run(accounts.getHold('lost')), { code: 'COMPACTED', offset });
  // A repair can end a loss in the log.
  mock.restore();
  assert.equal((await run(accounts.getHold('lost')))?.offset, lost.offset);
});

test('the newest transactions of an earlier hold can be read after its older ones are compacted', async (t) => {
  const { cluster, accounts: before, run, finalize } = await upgradingWorld(t, { retention: { keep: 'snapshot' } });
  await run(before.hold({ key: 'old', ...HOLD }));
  await run(before.capture({ key: 'compacted', hold: 'old', amount: 1n, keepRest: true }));
  for (let round = 0; round < 3; round++) {
    for (let at = 0; at < 120; at++) await run(before.transfer({ key: `other-${round}-${at}`, from: 'a', to: 'c', amount: 1n }));
    await cluster.snapshot();
  }
  await run(before.capture({ key: 'retained', hold: 'old', amount: 1n, keepRest: true }));
  const accounts = await finalize();
  await run(accounts.adjust({ key: 'increment', hold: 'old', by: 1n }));
  const keysOf = async (limit: number) =>
    (await run(collect(accounts.transactions({ hold: 'old', newestFirst: true, limit })))).map(({ key }) => key);
  assert.deepEqual(await keysOf(2), ['increment', 'retained']);
  await assert.rejects(keysOf(3), { code: 'COMPACTED' });
});

test('a page of the history of an earlier hold reads only a part of the transactions between its accounts', async (t) => {
  const { accounts: before, run, finalize } = await upgradingWorld(t);
  const captures = ['first', 'second', 'third'];
  await run(before.hold({ key: 'busy', ...HOLD }));
  for (const key of captures) {
    await run(before.capture({ key, hold: 'busy', amount: 1n, keepRest: true }));
    if (key !== 'third') await run(before.transferMany(Array.from({ length: 200 }, (_, at) => ({ key: `${key}-${at}`, ...HOLD }))));
  }
  const accounts = await finalize();
  await run(accounts.adjust({ key: 'increment', hold: 'busy', by: 1n }));
  const { mock } = t.mock.method(LegChain.prototype, 'linkAt');
  const keysOf = async (options: { newestFirst?: boolean; limit?: number }) =>
    (await run(collect(accounts.transactions({ hold: 'busy', ...options })))).map(({ key }) => key);
  assert.deepEqual(await keysOf({ limit: 2 }), ['busy', 'first']);
  assert.deepEqual(await keysOf({ limit: 2, newestFirst: true }), ['increment', 'third']);
  assert.ok(mock.callCount() < 200, `${mock.callCount()} links were read`);
  assert.deepEqual(await keysOf({}), ['busy', ...captures, 'increment']);
  assert.deepEqual(await keysOf({ newestFirst: true }), ['busy', ...captures, 'increment'].reverse());
});

test('without its history, an open hold can be read and changed, and an ended one is COMPACTED', async (t) => {
  const { cluster, accounts: before, run, load, finalize } = await upgradingWorld(t, { retention: { keep: 'snapshot' } });
  await run(before.hold({ key: 'earlier', ...HOLD }));
  await run(before.hold({ key: 'untouched', ...HOLD, to: 'dormant' }));
  const accounts = await finalize();
  for (const key of ['open', 'ended', 'ends-late']) await run(accounts.hold({ key, ...HOLD }));
  await run(accounts.capture({ key: 'part', hold: 'open', amount: 30n, keepRest: true }));
  await run(accounts.release({ key: 'release', hold: 'ended' }));
  for (let round = 0; round < 3; round++) {
    await load(120);
    await cluster.snapshot();
  }
  await run(accounts.adjust({ key: 'increment', hold: 'earlier', by: 5n }));
  await run(accounts.release({ key: 'late-release', hold: 'ends-late' }));
  await run(accounts.capture({ key: 'clearing', hold: 'ends-late', amount: 7n, excess: 'forced' }));
  const amountsOf = async (id: string) => {
    const hold = await run(accounts.getHold(id));
    return [hold?.amount, hold?.captured];
  };
  assert.deepEqual(await amountsOf('earlier'), [105n, undefined]);
  // The placement appears to be retained until it is read, as if it were compacted meanwhile.
  const firstOffset = t.mock.getter(AccountHistory.prototype, 'firstOffset');
  firstOffset.mock.mockImplementationOnce(() => 1);
  const reads = t.mock.method(AccountHistory.prototype, 'transactionAt');
  assert.deepEqual([await amountsOf('earlier'), reads.mock.callCount()], [[105n, undefined], 1]);
  assert.deepEqual(await amountsOf('untouched'), [100n, 0n]);
  assert.deepEqual(await amountsOf('open'), [70n, 30n]);
  assert.deepEqual(await amountsOf('ends-late'), [0n, 7n]);
  await assert.rejects(run(accounts.getHold('ended')), { code: 'COMPACTED' });
  await assert.rejects(run(collect(accounts.transactions({ hold: 'open' }))), { code: 'COMPACTED' });
  await assert.rejects(run(accounts.capture({ key: 'too-late', hold: 'ended', amount: 1n, excess: 'forced' })), { code: 'COMPACTED' });
  assert.equal(await run(accounts.transaction('too-late')), undefined);
});

test('an incomplete late clearing in a closed period is declined with the accounts and tags of its hold', async (t) => {
  const { run, finalize } = await upgradingWorld(t);
  const accounts = await finalize();
  await run(accounts.hold({ key: 'auth', ...HOLD, tags: { order: '17' } }));
  await run(accounts.release({ key: 'release', hold: 'auth' }));
  await run(accounts.closePeriod({ key: 'close', before: new Date(0) }));
  const clearing = accounts.capture({ key: 'clearing', hold: 'auth', excess: 'forced', effectiveAt: new Date(-1) });
  await assert.rejects(run(clearing), { reason: 'PERIOD_CLOSED' });
  const { tags, declined } = (await run(accounts.transaction('clearing'))) ?? {};
  assert.deepEqual([tags, declined], [{ order: '17' }, { reason: 'PERIOD_CLOSED', leg: 0, account: undefined, ...HOLD }]);
});
