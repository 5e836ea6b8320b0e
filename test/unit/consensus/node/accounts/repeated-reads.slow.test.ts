// What resends, cancelled calls and many callers cost a node whose disk or archive is slow. The tests count reads.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { AccountQuery } from '../../../../../consensus/ports/account-reads.ts';
import type { AccountOperation } from '../../../../../consensus/vocabulary/accounts.ts';
import type { Submission, SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';
import type { Host } from '../../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';
import { idOf, named, submission } from '../../../../support/submissions.ts';
import { until } from '../../../../support/until.ts';

const PAYMENTS = 100;
/** The SDK resends on a new stream after this long without a result. */
const RESEND_MS = 2_000;
const FIRST_BALANCE: AccountQuery = { kind: 'balances', ids: ['a'], asOf: { kind: 'offset', offset: 6 } };

const numbers = (length: number) => Array.from({ length }, (_, at) => at + 1);

function transaction(key: number, operations: AccountOperation[]): Submission {
  return submission({ key: named(key), accounts: { operations, keyBytes: idOf(key) } });
}

function payment(key: number, to = 'b'): Submission {
  return transaction(key, [{ kind: 'leg', from: 'a', to, amount: 1n, upTo: false }]);
}

function refund(...keys: number[]): Submission {
  const operations = keys.map((key) => ({ kind: 'reverse', of: { kind: 'named', id: idOf(key), bytes: idOf(key) } }) as const);
  return transaction(1_000 + Math.min(...keys), operations);
}

/** Each payment has its own entry, which the leader must read from its disk or from the archive. */
async function oldLedger(t: TestContext, place: 'disk' | 'archive') {
  const archives = new Map<Host, RecordedArchive>();
  const world = await worldOf(t, { retention: { keep: 'snapshot' } }, (cluster) => {
    cluster.archiveOf = (host) => {
      const archive = archives.get(host) ?? new RecordedArchive(() => world.follower.log, cluster.time);
      archives.set(host, archive);
      return { history: archive, progress: archive };
    };
  });
  const { cluster, leader, run } = world;
  const { time } = cluster;
  const archive = archives.get(leader) ?? assert.fail();
  const send = (submissions: Submission[]) => {
    const results: SubmitResult[] = [];
    const stream = cluster.partition(leader).openSubmitStream();
    stream.submit(submissions, (_, result) => results.push(result));
    return { results, close: () => stream.close(), done: () => time.until(() => results.length === submissions.length) };
  };
  for (const key of numbers(PAYMENTS)) await send([payment(key)]).done();
  await cluster.snapshot();
  await cluster.snapshot();
  if (place === 'archive') {
    archive.advanceTo(leader.log.lastIndex);
    await time.until(() => leader.log.base.nextOffset > 80);
  }
  // A restart empties the entry cache.
  await cluster.stop(leader);
  await cluster.start(leader);
  await cluster.caughtUp();
  await run(cluster.partition(await cluster.leading()).transferLeadership(leader.id));
  await cluster.caughtUp();
  assert.equal(await cluster.leading(), leader);
  const disk = { delayMs: 40, reads: 0, running: 0, runningMax: 0 };
  const batchAtOffset = leader.log.batchAtOffset.bind(leader.log);
  if (place === 'disk')
    leader.log.batchAtOffset = async (offset) => {
      disk.reads++;
      disk.runningMax = Math.max(disk.runningMax, ++disk.running);
      await new Promise<void>((resume) => time.after(disk.delayMs, resume));
      disk.running--;
      return batchAtOffset(offset);
    };
  const partition = cluster.partition(leader);
  const read = (query: AccountQuery, isCancelled = () => false) =>
    partition.readAccounts(query, { timeoutMs: 800, schedule: (start) => start(), isCancelled });
  return { ...world, time, archive, disk, partition, send, read };
}

const kindsOf = (results: SubmitResult[]) => new Set(results.map((result) => (result.kind === 'refused' ? result.code : result.kind)));

test('the retry of one payment does not wait behind the duplicates of another stream', async (t) => {
  const { send, disk, time } = await oldLedger(t, 'disk');
  const bulk = send(numbers(PAYMENTS - 1).map((key) => payment(key)));
  await time.until(() => disk.reads > 0);
  const retry = send([payment(PAYMENTS)]);
  await retry.done();
  bulk.close();
  await time.pass(500);
  assert.ok(retry.results.every((result) => 'accountOutcome' in result));
  assert.ok(disk.reads <= 4, `${disk.reads} reads`);
});

test('the reasons of repeated declines are not read for a stream that has closed', async (t) => {
  const { send, time, cluster, leader } = await oldLedger(t, 'disk');
  const declined = numbers(300).map((key) => payment(2_000 + key, 'nobody'));
  await send(declined).done();
  await cluster.snapshot();
  const { keyIndex } = leader.ports;
  const getMany = keyIndex.getMany.bind(keyIndex);
  let ids = 0;
  t.mock.method(keyIndex, 'getMany', async (...request: Parameters<typeof getMany>) => {
    ids += request[1].length;
    await new Promise<void>((resume) => time.after(10, resume));
    return getMany(...request);
  });
  const again = send(declined);
  await time.until(() => ids > declined.length);
  again.close();
  await time.pass(500);
  assert.ok(ids - declined.length <= 4 * 32, `${ids - declined.length} reads`);
});

test('refunds on a slow disk have results before the SDK resends, and stop reading when the client leaves', async (t) => {
  const { send, disk, time } = await oldLedger(t, 'disk');
  const batch = send(numbers(PAYMENTS).map((key) => refund(key)));
  await time.pass(RESEND_MS / 2);
  batch.close();
  const before = disk.reads;
  await time.pass(RESEND_MS);
  assert.equal(disk.reads, before);
  assert.deepEqual(kindsOf(batch.results), new Set(['committed']));
});

test('a resent refund of many payments reads each of them once', async (t) => {
  const { send, disk, time, connect, leader, run } = await oldLedger(t, 'disk');
  const results: SubmitResult[] = [];
  for (let attempt = 0; attempt < 3; attempt++) {
    const sent = send([refund(...numbers(PAYMENTS))]);
    await time.pass(RESEND_MS * 2 ** attempt - 10);
    sent.close();
    if (results.push(...sent.results) > 0) break;
  }
  assert.deepEqual([disk.reads, kindsOf(results)], [PAYMENTS, new Set(['committed'])]);
  const again = send([refund(7)]);
  await again.done();
  assert.deepEqual(kindsOf(again.results), new Set(['DECLINED']));
  assert.equal((await run((await connect([leader])).get('b')))?.balance, 0n);
});

test('the log reads of many streams are limited, and the excess is refused before the SDK would resend', async (t) => {
  const { send, disk, time } = await oldLedger(t, 'disk');
  disk.delayMs = 300;
  const streams = numbers(PAYMENTS).map((key) => send([refund(key)]));
  await time.pass(RESEND_MS - 100);
  const results = streams.flatMap((stream) => stream.results);
  assert.deepEqual([disk.runningMax, results.length], [16, PAYMENTS]);
  assert.deepEqual(kindsOf(results), new Set(['committed', 'OVERLOADED']));
  assert.equal(results.filter(({ kind }) => kind === 'committed').length, disk.reads);
});

test('a query stops reading when its call is cancelled', async (t) => {
  const { read, disk, run } = await oldLedger(t, 'disk');
  const answer = await run(read(FIRST_BALANCE, () => disk.reads >= 3));
  assert.deepEqual([disk.reads, answer.kind], [3, 'refused']);
});

test('a query that the archive delays continues only while its client may return', async (t) => {
  const { read, archive, run, time } = await oldLedger(t, 'archive');
  archive.delayMs = 1_500;
  let hasEnded = false;
  assert.equal((await run(read(FIRST_BALANCE, () => hasEnded))).kind, 'refused');
  hasEnded = true;
  await time.pass(30_000);
  assert.equal(archive.requests, 5);
});

test('queries that fill their queue do not keep refunds and receipts from the archive, and are dropped in it', async (t) => {
  const { partition, archive, send, time } = await oldLedger(t, 'archive');
  archive.store = 'hung';
  archive.cachedChunksMax = 0;
  const queries = numbers(600).map((bytesMax) => partition.readEntries({ fromIndex: 3, bytesMax }).catch(String));
  await time.pass(10);
  archive.store = 'up';
  const sent = send([payment(50), refund(60)]);
  await sent.done();
  await time.pass(6_000);
  const { requests } = archive;
  archive.recover();
  await time.pass(10);
  assert.deepEqual(kindsOf(sent.results), new Set(['committed']));
  assert.ok(sent.results.every((result) => 'accountOutcome' in result));
  assert.match(String(await queries.at(-1)), /512 reads are already waiting/);
  assert.deepEqual([requests, archive.requests], [64 + 4, 64 + 4]);
});

test('more duplicates than may wait for a healthy archive all have their effects', async (t) => {
  const { archive, send } = await oldLedger(t, 'archive');
  archive.delayMs = 20;
  const streams = numbers(80).map(() => send(numbers(8).map((key) => payment(key))));
  for (const stream of streams) await stream.done();
  assert.equal(streams.flatMap(({ results }) => results).filter((result) => 'accountOutcome' in result).length, 640);
});

test('the hung reads of one bulk refund do not keep another refund from the archive', async (t) => {
  const { archive, send, time } = await oldLedger(t, 'archive');
  archive.store = 'hung';
  await send(numbers(64).map((key) => refund(key))).done();
  await time.pass(10);
  archive.store = 'up';
  const other = send([refund(70)]);
  await other.done();
  archive.recover();
  assert.deepEqual(kindsOf(other.results), new Set(['committed']));
});

test('a report that waits for the archive releases its part of the read budget', async (t) => {
  const { connect, leader, archive, run, time } = await oldLedger(t, 'archive');
  archive.store = 'hung';
  let isReleased = false;
  const accounts = await connect([leader], (real) => ({
    async scanAccounts(...request) {
      const scan = await real.scanAccounts(...request);
      if (scan.kind !== 'scan') return scan;
      return { ...scan, next: (release) => scan.next(release && (() => (isReleased = true))) };
    },
  }));
  const totals = accounts.totals({ asOf: 6 });
  while (archive.requests === 0) await time.pass(1);
  const wasReleased = isReleased;
  archive.recover();
  await run(totals);
  assert.ok(wasReleased);
});

test('balances by value date share and resume their sum, unless a later transaction changes it', async (t) => {
  const { cluster, leader, accounts, run } = await worldOf(t);
  const pay = (key: string, time: number) => accounts.transfer({ key, from: 'a', to: 'b', amount: 1n, effectiveAt: new Date(time) });
  await run(Promise.all(numbers(2_000).map((number) => pay(`dated-${number}`, 10 + number))));
  await cluster.snapshot();
  const { keyIndex } = leader.ports;
  const range = keyIndex.range.bind(keyIndex);
  const { mock } = t.mock.method(keyIndex, 'range', async (...request: Parameters<typeof range>) => {
    await new Promise<void>((resume) => cluster.time.after(10, resume));
    return range(...request);
  });
  const query = { kind: 'datedBalances', ids: ['b'], asOf: undefined, effectiveBefore: 5_000 } as const;
  const balance = async (readsMax = Number.POSITIVE_INFINITY) => {
    const isCancelled = () => mock.callCount() >= readsMax;
    const answer = await cluster.partition(leader).readAccounts(query, { timeoutMs: 800, schedule: (start) => start(), isCancelled });
    return answer.kind === 'balances' ? answer.balances[0]?.balance : undefined;
  };
  const takeReads = (): number => {
    const count = mock.callCount();
    mock.resetCalls();
    return count;
  };
  assert.equal(await run(balance()), 2_000n);
  const needed = takeReads();
  assert.deepEqual([await run(Promise.all([balance(), balance(), balance()])), takeReads()], [[2_000n, 2_000n, 2_000n], needed]);
  const retryAfter = async (write: () => Promise<unknown>) => {
    assert.equal(await run(balance(2)), undefined);
    await run(write());
    return [await run(balance()), takeReads()];
  };
  assert.deepEqual(await retryAfter(() => accounts.transfer({ key: 'undated', from: 'a', to: 'b', amount: 1n })), [2_000n, needed]);
  assert.deepEqual(await retryAfter(() => pay('backdated', 1)), [2_001n, needed + 2]);
  const close = () => accounts.closePeriod({ key: 'close', before: new Date(5_000) });
  assert.deepEqual(await retryAfter(() => pay('last', 2).then(close)), [2_002n, needed + 2]);
  assert.deepEqual(await retryAfter(() => pay('after the period', 5_000)), [2_002n, needed]);
});

test('statements that fill their budget delay no other read, and the excess is refused before its attempt ends', async (t) => {
  const { leader, connectLedger, accounts: writer, run } = await worldOf(t);
  const { offset } = await run(writer.transfer({ key: 'paid', from: 'a', to: 'b', amount: 1n }));
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  let refusals = 0;
  const ledger = await connectLedger([leader], (real) => ({
    async readAccounts(query, options) {
      if (query.kind === 'statement')
        await options
          .schedule(() => resumed)
          .catch((error: Error) => {
            if (/too many statements/.test(error.message)) refusals++;
            throw error;
          });
      return real.readAccounts(query, options);
    },
  }));
  const accounts = ledger.accounts();
  const statements = numbers(40).map(() => collect(accounts.statement('a')));
  await until(() => refusals > 0, 'a refusal');
  const found = await run(Promise.all([accounts.transaction('paid'), ledger.get(offset), ledger.lookup('paid'), ledger.state().get('k')]));
  assert.deepEqual([found[0]?.offset, found[1]?.offset, found[2].kind], [offset, offset, 'committed']);
  resume();
  assert.ok((await run(Promise.all(statements))).every((lines) => lines.length === 1));
});
