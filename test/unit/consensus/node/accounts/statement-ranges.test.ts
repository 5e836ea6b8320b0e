// Pages of an account whose lines are far apart, so that the ranges between its checkpoints are read concurrently.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { CHECKPOINT_TRANSACTIONS, checkpointId } from '../../../../../consensus/accounts/derived-records.ts';
import type { Account } from '../../../../../consensus/accounts/table-view.ts';
import type { AccountHistory } from '../../../../../consensus/node/accounts/account-history.ts';
import { HistoryError, LegChain, type Link } from '../../../../../consensus/node/accounts/leg-chain.ts';
import type { ReadPacer } from '../../../../../consensus/node/accounts/read-pacer.ts';
import { type PageQuery, type StatementSource, statementPage } from '../../../../../consensus/node/accounts/statements.ts';

const GAP = 1_000;
const WHOLE: PageQuery = { from: 1, end: 1_000 * GAP, after: undefined, limit: undefined, newestFirst: false };

function world({ links = 200, legsEach = 1, unreadable = 0, readsInTime = Number.POSITIVE_INFINITY } = {}) {
  const offsets = Array.from({ length: links }, (_, at) => (at + 1) * GAP);
  const checkpoints = offsets.filter((_, at) => (at + 1) % CHECKPOINT_TRANSACTIONS === 0);
  const records = new Map(checkpoints.map((offset, at) => [checkpointId(0, at + 1).join(), { offset }]));
  const history = {
    firstOffset: 1,
    isArchived: () => false,
    knownPrevious: () => undefined,
    records: async (ids: Uint8Array[]) => ids.map((id) => records.get(id.join())),
  } as unknown as AccountHistory;
  const account = { number: 0, openedAt: 1, transactions: links, lastOffset: links * GAP } as Account;
  const chain = new LegChain(account, history, {} as ReadPacer, { ms: 0 });
  const legs = Array.from({ length: legsEach }, (_, leg) => ({ leg, counterparty: 1, amount: 1n }));
  const posted = { label: () => ({ type: 'transfer' }), decodeOutcome: () => ({ accounts: [{ id: account.id, balance: 0n }] }) };
  const reads = { started: 0, running: 0, runningMax: 0 };
  chain.linkAt = async (offset) => {
    reads.started++;
    reads.runningMax = Math.max(reads.runningMax, ++reads.running);
    await setImmediate();
    reads.running--;
    if (offset === unreadable) throw new HistoryError('unavailable');
    return { transaction: { offset, entry: {}, posted }, legs, previous: offset - GAP } as unknown as Link;
  };
  const source = { chain, table: { idOf: () => '' }, isTimeUp: () => reads.started > readsInTime } as unknown as StatementSource;
  const page = async (query: Partial<PageQuery>) => {
    const { lines, more } = await statementPage(source, { ...WHOLE, ...query });
    return { offsets: lines.map(({ offset }) => offset), more };
  };
  return { page, reads, offsets: offsets.flatMap((offset) => legs.map(() => offset)) };
}

for (const newestFirst of [false, true]) {
  const order = newestFirst ? 'newest first' : 'oldest first';
  const ordered = (offsets: number[]): number[] => (newestFirst ? offsets.toReversed() : offsets);

  test(`${order}, a page has the lines within its bounds, and reads at most four links at a time`, async () => {
    const bounds = [1, 32 * GAP, 32 * GAP + 1, 170 * GAP, 192 * GAP, WHOLE.end];
    for (const { page, reads, offsets } of [world({ links: 192 }), world({ legsEach: 3 })]) {
      for (const { from, end } of bounds.flatMap((from) => bounds.map((end) => ({ from, end })))) {
        const all = ordered(offsets.filter((offset) => offset >= from && offset < end));
        for (const limit of [1, 33, 100, 1_000]) {
          assert.deepEqual(await page({ from, end, limit, newestFirst }), { offsets: all.slice(0, limit), more: all.length >= limit });
          await setImmediate();
          assert.equal(reads.running, 0, 'reads end with their page');
        }
      }
      assert.equal(reads.runningMax, 4);
    }
  });

  test(`${order}, a page that runs out of time has no gap`, async () => {
    for (let readsInTime = 0; readsInTime < 150; readsInTime += 7) {
      const { page, offsets } = world({ readsInTime });
      const found = await page({ newestFirst });
      assert.deepEqual(found, { offsets: ordered(offsets).slice(0, Math.max(1, found.offsets.length)), more: true });
    }
  });

  test(`${order}, an unreadable link fails only a page that reaches its range`, async () => {
    const { page } = world({ legsEach: 3, unreadable: 128 * GAP });
    assert.equal((await page({ limit: 100, newestFirst })).offsets.length, 100);
    await assert.rejects(page({ newestFirst }), HistoryError);
  });
}
