// What the raw responses of real nodes in memory reveal to a scoped caller, and the position at the end of a search.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Accounts, AccountTransactionsOptions } from '@ledgerline/client';
import { ON_SEARCH_END, parseCursor, parseTransaction, presentRights } from '@ledgerline/client/internal';
import { AccountHistory } from '../../../../../consensus/node/accounts/account-history.ts';
import type { AnswerOf } from '../../../../../consensus/ports/account-reads.ts';
import type { PartitionService } from '../../../../../consensus/ports/service.ts';
import type { StorageOptions } from '../../../../../consensus/ports/storage-options.ts';
import { ACCOUNT_HISTORY_CALL_MS } from '../../../../../consensus/vocabulary/limits.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';

const HIDDEN_LEG = { from: 'a', to: 'c', amount: 1n };
const VISIBLE_LEG = { from: 'a', to: 'b', amount: 1n };

/** `pages` collects the search results that the leader returns to the scoped caller. */
async function scopedWorld(t: TestContext, storage?: Partial<StorageOptions>, prepare?: Parameters<typeof worldOf>[2]) {
  const world = await worldOf(t, storage, prepare);
  const { run, accounts, leader } = world;
  await run(accounts.grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['b'], readTags: ['order'], readKeys: ['pay:'] }));
  const pages: AnswerOf<'transactions'>[] = [];
  const recording = (real: PartitionService): Partial<PartitionService> => ({
    async readAccounts(query, options) {
      const answer = await real.readAccounts(query, options);
      if (answer.kind === 'transactions') pages.push(answer);
      return answer;
    },
  });
  const scoped = await world.connectLedger([leader], recording, { name: 'shop', role: 'scoped' });
  const search = async (options: AccountTransactionsOptions, reader: Accounts = scoped.accounts()) => {
    let end: string | undefined;
    const onEnd = (cursor: string): void => {
      end = cursor;
    };
    const all = { ...options, [ON_SEARCH_END]: onEnd };
    const found = await run(collect(reader.transactions(all)));
    return { offsets: found.map(({ offset }) => offset), end };
  };
  return { ...world, scoped, pages, search };
}

test('a transaction that only `readKeys` covers is sent without its locks and deltas', async (t) => {
  const { run, leader, connectLedger, scoped, pages } = await scopedWorld(t);
  const writer = await connectLedger([leader]);
  const locks = [{ mode: 'append', name: 'secret' }] as const;
  for (const prefix of ['pay:', 'shop:']) {
    await run(writer.submit({ type: 'note.v1', header: 7, key: `${prefix}data`, data: 'note', locks }));
    await run(
      writer
        .begin({ type: 'put.v1', key: `${prefix}deltas` })
        .transfer(HIDDEN_LEG)
        .put('secret', 'value')
        .commit(),
    );
  }
  const sent = [];
  for (const key of ['pay:data', 'pay:deltas', 'shop:data', 'shop:deltas']) {
    assert.equal((await run(scoped.accounts().transaction(key)))?.key, key);
    const bytes = pages.at(-1)?.transactions[0]?.transaction ?? assert.fail(key);
    const { type, header, data } = parseTransaction(bytes);
    sent.push([type, header, Buffer.from(data).toString(), Buffer.from(bytes).includes('secret')]);
  }
  assert.deepEqual(sent, [
    ['note.v1', 7, 'note', false],
    ['put.v1', 0, '', false],
    ['note.v1', 7, 'note', true],
    ['put.v1', 0, '', true],
  ]);
});

test('the expiry of a hold under `readKeys` can be read and looked up, but not resolved', async (t) => {
  const { run, cluster, accounts, scoped } = await scopedWorld(t);
  await run(accounts.hold({ key: 'pay:1', ...HIDDEN_LEG, expiresInMs: 10 }));
  await cluster.time.pass(2_000);
  const [, expiry] = await run(collect(scoped.accounts().transactions({ hold: 'pay:1' })));
  const { key, offset, holds } = expiry ?? assert.fail('no expiry');
  assert.ok(key !== undefined);
  assert.deepEqual([holds[0]?.id, holds[0]?.state], ['pay:1', 'expired']);
  assert.deepEqual(await run(scoped.accounts().transaction(key)), expiry);
  assert.deepEqual(await run(scoped.lookup(key)), { kind: 'committed', offset, isVoid: false });
  await assert.rejects(run(scoped.resolve(key)), { code: 'FORBIDDEN' });
});

test('a search that runs out of time does not resume at a transaction with a hidden tag', async (t) => {
  const { run, cluster, accounts, search, pages } = await scopedWorld(t);
  const tags = { customer: 'ann' };
  const transfers = Array.from({ length: 2_500 }, (_, at) => ({
    key: at === 1_500 ? 'pay:1' : `other:${at}`,
    ...VISIBLE_LEG,
    ...(at % 300 === 0 && { tags }),
  }));
  await run(accounts.transferMany(transfers));
  const { offset } = (await run(accounts.transaction('pay:1'))) ?? assert.fail();
  const { transactionAt } = AccountHistory.prototype;
  t.mock.method(
    AccountHistory.prototype,
    'transactionAt',
    async function (this: AccountHistory, ...args: Parameters<typeof transactionAt>) {
      const logged = await transactionAt.apply(this, args);
      await new Promise<void>((resolve) => cluster.time.after(ACCOUNT_HISTORY_CALL_MS, resolve));
      return logged;
    },
  );
  for (const newestFirst of [false, true]) {
    pages.length = 0;
    assert.deepEqual((await search({ tags, newestFirst })).offsets, [offset]);
    const edges = pages.flatMap(({ rest }) => (rest === undefined ? [] : [newestFirst ? rest.until : rest.since]));
    assert.deepEqual(edges, newestFirst ? [2_048, offset, 1_024] : [1_024, offset + 1, 2_048]);
  }
});

test('COMPACTED does not tell a grant with `readTags` whether a compacted transaction has a tag', async (t) => {
  const { run, cluster, accounts, load, search } = await scopedWorld(t, { retention: { keep: 'snapshot' } });
  await run(accounts.hold({ key: 'other:1', id: 'shop:hold', ...VISIBLE_LEG, tags: { customer: 'ann', order: '1' } }));
  for (let round = 0; round < 3; round++) {
    await load(120);
    await cluster.snapshot();
  }
  const { offset } = await run(accounts.transfer({ key: 'other:2', ...VISIBLE_LEG, tags: { order: '2' } }));
  for (const customer of ['ann', 'bob']) {
    for (const options of [{}, { newestFirst: true }, { hold: 'shop:hold' }])
      for (const tags of [{ customer }, { customer, order: '1' }])
        await assert.rejects(search({ tags, ...options }), { code: 'COMPACTED' });
    assert.deepEqual((await search({ tags: { customer }, since: offset })).offsets, []);
  }
  assert.deepEqual((await search({ tags: { order: '2' }, since: offset })).offsets, [offset]);
  assert.deepEqual((await search({ tags: { order: '2' }, newestFirst: true, limit: 1 })).offsets, [offset]);
  await run(accounts.grant({ key: 'no-prefix', name: 'shop', read: ['b'] }));
  for (const customer of ['ann', 'bob']) await assert.rejects(search({ tags: { customer } }), { code: 'COMPACTED' }, customer);
  await run(accounts.grant({ key: 'narrow', name: 'shop', keyPrefix: 'other:' }));
  await assert.rejects(search({ tags: { order: '2' } }), { code: 'COMPACTED' });
});

test('COMPACTED confirms no tag or hold to any grant, and other roles search as before', async (t) => {
  const { run, cluster, accounts, load, search, scoped } = await scopedWorld(t, {
    retention: { keep: 'snapshot' },
  });
  await run(accounts.grant({ key: 'plain', name: 'shop', keyPrefix: 'shop:', read: ['b'] }));
  await run(accounts.hold({ key: 'other:ann', ...VISIBLE_LEG, tags: { customer: 'ann', order: '1' } }));
  for (let round = 0; round < 3; round++) {
    await load(120);
    await cluster.snapshot();
  }
  const { offset } = await run(accounts.transfer({ key: 'shop:2', ...VISIBLE_LEG, tags: { order: '2' } }));
  for (const customer of ['ann', 'bob']) {
    for (const newestFirst of [false, true])
      for (const tags of [{ customer }, { customer, order: '1' }])
        await assert.rejects(search({ tags, newestFirst }), { code: 'COMPACTED' });
    await assert.rejects(search({ hold: `other:${customer}` }), { code: 'FORBIDDEN' });
  }
  assert.deepEqual((await search({ tags: { order: '2' }, since: offset })).offsets, [offset]);
  assert.deepEqual((await search({ tags: { order: '2' } }, accounts)).offsets, [offset]);
  const compacted = { tail: scoped.tail.bind(scoped), committedOffset: async () => 1 };
  const rights = await run(presentRights(compacted, { partition: 1, signal: t.signal }));
  assert.equal(rights?.name, 'shop', 'a tail reports the rights before it fails with COMPACTED');
});

test('a search of history whose loss is accepted fails for every tag', async (t) => {
  const lostThrough = 10;
  const storage = { retention: { keep: 'snapshot' } } as const;
  const { cluster, load, search } = await scopedWorld(t, storage, (nodes) => {
    const archive = new RecordedArchive(() => assert.fail('the search has no candidate'), nodes.time);
    archive.advanceTo(Number.MAX_SAFE_INTEGER);
    nodes.archiveOf = () => ({ history: Object.assign(archive, { lostThrough }), progress: undefined });
  });
  for (let round = 0; round < 3; round++) {
    await load(120);
    await cluster.snapshot();
  }
  const tags = { customer: 'unused' };
  await assert.rejects(search({ tags, since: lostThrough }), { code: 'COMPACTED', offset: lostThrough + 1 });
  assert.deepEqual((await search({ tags, since: lostThrough + 1 })).offsets, []);
});

test('a search reports where it ended, and a poll from there reads only the new transactions', async (t) => {
  const { run, accounts, search } = await scopedWorld(t);
  await run(accounts.transferMany(Array.from({ length: 200 }, (_, at) => ({ key: `other:${at}`, ...HIDDEN_LEG }))));
  const hidden = await run(accounts.transfer({ key: 'other:last', ...HIDDEN_LEG }));
  const { offsets, end } = await search({ since: 3 });
  assert.deepEqual(offsets, []);
  assert.deepEqual(parseCursor(end ?? ''), { ...parseCursor(hidden.place ?? ''), digest: '0'.repeat(32) });
  assert.equal((await search({ tags: { order: 'none' } }, accounts)).end, hidden.place);
  const { offset } = await run(accounts.transfer({ key: 'other:paid', ...VISIBLE_LEG }));
  await run(accounts.transfer({ key: 'other:later', ...HIDDEN_LEG }));
  const { mock } = t.mock.method(AccountHistory.prototype, 'transactionAt');
  const next = await search({ after: end });
  assert.deepEqual([next.offsets, parseCursor(next.end ?? '').offset], [[offset], offset + 1]);
  assert.deepEqual([...new Set(mock.calls.map((call) => call.arguments[0]))], [offset, offset + 1]);
  for (const until of [undefined, 5]) assert.deepEqual(await search({ after: next.end, until }), { offsets: [], end: next.end });
  assert.equal(parseCursor((await search({ until: 5 })).end ?? '').offset, 4);
  for (const options of [{ newestFirst: true }, { until: 1 }, { limit: 1 }]) assert.equal((await search(options)).end, undefined);
});
