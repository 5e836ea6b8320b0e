// Reading ahead in the links of an account, whose offsets are known in advance.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Account } from '../../../../../consensus/accounts/table-view.ts';
import type { AccountHistory } from '../../../../../consensus/node/accounts/account-history.ts';
import { HistoryError, LegChain, type Link } from '../../../../../consensus/node/accounts/leg-chain.ts';
import type { ReadPacer } from '../../../../../consensus/node/accounts/read-pacer.ts';
import { BATCH_TRANSACTIONS_MAX } from '../../../../../consensus/vocabulary/limits.ts';

const SCATTERED = [5, 1, 7, 3, 2, 6, 4].map((entry) => entry * BATCH_TRANSACTIONS_MAX);

function chainOf({ isArchived = false, unreadable = 0 } = {}) {
  const history = { isArchived: (_: number) => isArchived } as AccountHistory;
  const chain = new LegChain({ transactions: 0 } as Account, history, {} as ReadPacer, { ms: 0 });
  const started: number[] = [];
  chain.linkAt = async (offset) => {
    started.push(offset);
    if (offset === unreadable) throw new HistoryError('unavailable');
    return { transaction: { offset } } as Link;
  };
  return { chain, started };
}

/** Checks the order of the links, and returns how many reads had been started beyond each. */
async function readsAhead(offsets: readonly number[], { wanted = 100, isArchived = false } = {}): Promise<number[]> {
  const { chain, started } = chainOf({ isArchived });
  const ahead: number[] = [];
  for await (const { transaction } of chain.linksAt(offsets, () => wanted - ahead.length)) {
    assert.equal(transaction.offset, offsets[ahead.length]);
    ahead.push(started.length - ahead.length - 1);
  }
  assert.deepEqual(started, offsets);
  return ahead;
}

test('at most four links are read at a time, and none ahead of the end of the page', async () => {
  assert.deepEqual(await readsAhead(SCATTERED), [3, 3, 3, 3, 2, 1, 0]);
  assert.deepEqual(await readsAhead(SCATTERED, { wanted: 2 }), [1, 0, 0, 0, 0, 0, 0]);
});

test('links that may share an entry, and archived links, are read one at a time', async () => {
  assert.deepEqual(await readsAhead([1, BATCH_TRANSACTIONS_MAX, 2]), [0, 0, 0]);
  assert.deepEqual(await readsAhead(SCATTERED, { isArchived: true }), [0, 0, 0, 0, 0, 0, 0]);
});

test('a link that cannot be read fails only the reader that reaches it', async () => {
  const links = chainOf({ unreadable: SCATTERED[1] as number }).chain.linksAt(SCATTERED, () => 100);
  assert.equal((await links.next()).value?.transaction.offset, SCATTERED[0]);
  await setImmediate();
  await assert.rejects(links.next(), HistoryError);
});
