// A caller that waits in `room()` continues or learns the cause, even if the waiting callers hold all the memory.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { JournalError } from '../../../../log/journal/errors.ts';
import { JOURNAL_DEADLOCK_MS, JOURNAL_OPEN_TRANSACTIONS_MAX } from '../../../../log/journal/limits.ts';
import type { Journal, TransactionId } from '../../../../log/journal/types.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { bytesOf, commit, openPlain, SMALL, settle } from './support.ts';

const LIMITS = { memoryBytesMax: 7_000, unappliedBytesMax: 4 * SMALL.segmentBytes };

function openWithFakeTimers(t: TestContext): Promise<Journal> {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  return openPlain(new MemoryDisk(), LIMITS);
}

function begin(journal: Journal, length = 3_000): TransactionId {
  const id = journal.begin();
  journal.log(id, bytesOf(1, length));
  return id;
}

/** The documented retry loop. It fails instead of spinning. */
async function retry<T>(journal: Journal, call: () => T | Promise<T>): Promise<T> {
  for (let attempts = 0; attempts < 10; attempts++) {
    try {
      return await call();
    } catch (error) {
      if (!JournalError.is(error) || error.code !== 'OVERLOADED') throw error;
    }
    await journal.room();
  }
  return assert.fail('room() does not wait');
}

function stateOf(promise: Promise<unknown>): Promise<string> {
  return Promise.race([promise.then(() => 'resolved'), settle().then(() => 'pending')]);
}

test('refused commits that hold the memory continue once the backlog is applied', async (t) => {
  await using journal = await openWithFakeTimers(t);
  while (journal.status().liveBytes + 3_000 < LIMITS.unappliedBytesMax) await commit(journal, bytesOf(1, 1_000));
  const commits = [begin(journal), begin(journal)].map((id) => retry(journal, () => journal.commit(id)));
  const late = journal.begin();
  const all = Promise.all([...commits, retry(journal, () => journal.log(late, bytesOf(1, 3_000)))]);
  assert.equal(await stateOf(all), 'pending');
  const { committedOffset } = journal.status();
  journal.applied(committedOffset);
  assert.equal(await stateOf(all), 'resolved');
  assert.equal(await journal.commit(late), committedOffset + 3);
});

test('a caller does not wait indefinitely for the memory of its own transaction', async (t) => {
  await using journal = await openWithFakeTimers(t);
  const id = begin(journal);
  const room = journal.room();
  t.mock.timers.tick(JOURNAL_DEADLOCK_MS);
  assert.equal(await stateOf(room), 'resolved');
  assert.equal(await journal.commit(id), 1);
});

test('a refused `log` outlasts a slow transaction that holds the memory', async (t) => {
  await using journal = await openWithFakeTimers(t);
  const [slow, waiting] = [begin(journal), begin(journal)];
  const logged = retry(journal, () => journal.log(waiting, bytesOf(1, 1_000)));
  t.mock.timers.tick(JOURNAL_DEADLOCK_MS);
  assert.equal(await stateOf(logged), 'pending');
  await journal.commit(slow);
  assert.equal(await stateOf(logged), 'resolved');
});

test("transactions that need each other's memory fail with the cause, and a rollback lets the rest continue", async (t) => {
  await using journal = await openWithFakeTimers(t);
  const [first, second] = [begin(journal), begin(journal)];
  const grow = (id: TransactionId) => retry(journal, () => journal.log(id, bytesOf(1, 1_000)));
  const victim = grow(first);
  t.mock.timers.tick(1);
  const survivor = grow(second);
  t.mock.timers.tick(JOURNAL_DEADLOCK_MS - 1);
  await assert.rejects(victim, { code: 'OVERLOADED', message: /deadlock: 2 open transactions hold 6012 bytes/ });
  journal.rollback(first);
  assert.equal(await stateOf(survivor), 'resolved');
});

test('a refused `begin` waits until a transaction ends', async (t) => {
  await using journal = await openWithFakeTimers(t);
  const first = journal.begin();
  for (let open = 1; open < JOURNAL_OPEN_TRANSACTIONS_MAX; open++) journal.begin();
  const begun = retry(journal, () => journal.begin());
  assert.equal(await stateOf(begun), 'pending');
  journal.rollback(first);
  assert.equal(await stateOf(begun), 'resolved');
});
