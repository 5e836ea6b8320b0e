// Account reads from the SDK to a cluster of real nodes in memory: followers, restarts, retention and failures.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AccountStatementOptions, Accounts } from '@ledgerline/client';
import { READ_DELAY_MS_MAX } from '../../../../../consensus/node/background/read-throttle.ts';
import type { AccountScan, AccountScanQuery, DatedStatementQuery } from '../../../../../consensus/ports/account-reads.ts';
import type { EntryRange } from '../../../../../consensus/ports/partition-storage.ts';
import type { StorageOptions } from '../../../../../consensus/ports/storage-options.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';
import type { Host } from '../../../../support/node-cluster.ts';

const COMPACTING: Partial<StorageOptions> = { retention: { keep: 'snapshot' } };

test('a follower answers every read with all that was acknowledged, and a node that is cut off answers none', async (t) => {
  const { cluster, leader, follower, journal, run, connect, pay, load, lines } = await worldOf(t);
  const reader = await connect([follower]);
  await load(70);
  // The follower can ask the leader for its offset, but receives no entries until the read has begun to wait.
  let isLagging = true;
  let recipient: Host | undefined;
  cluster.delivers = (_, to) => {
    recipient = to;
    return true;
  };
  cluster.drops = (message) => isLagging && recipient === follower && 'entries' in message;
  const offset = await pay('b');
  assert.ok(cluster.partition(follower).status().appliedOffset < offset);
  cluster.peerStubs.set(leader.id, {
    committedOffset: async () => {
      isLagging = false;
      return cluster.partition(leader).status().appliedOffset;
    },
  });
  const account = await run(reader.get('b'));
  assert.deepEqual([account?.balance, account?.offset], [journal.balanceAt('b', offset), offset]);
  assert.deepEqual(await lines(reader, 'b'), journal.linesOf('b'));
  assert.equal((await run(reader.totals())).offset, offset);

  cluster.isolated.add(follower.id);
  await pay('b');
  await assert.rejects(run(reader.get('b', { deadlineMs: 150 })), { name: 'LedgerlineError' });
  await assert.rejects(run(reader.totals({ deadlineMs: 150 })), { name: 'LedgerlineError' });
});

test('a read does not see a transfer that the leader has admitted but not committed', async (t) => {
  const { cluster, leader, accounts, run } = await worldOf(t);
  const partition = cluster.partition(leader);
  const { lastIndex } = partition.status();
  const scan = (await run(partition.scanAccounts({ kind: 'get', ids: ['b'] }, 1_000))) as AccountScan;
  cluster.drops = () => true;
  const transfer = accounts.transfer({ key: 'pending', from: 'a', to: 'b', amount: 5n });
  while (partition.status().lastIndex === lastIndex)
    await new Promise((resolve) => setTimeout(resolve, 1)).then(() => cluster.time.pass(1));
  const part = await run(scan.next());
  assert.deepEqual(part.kind === 'part' && [part.offset, part.accounts[0]?.credits], [1, 0n]);
  cluster.drops = () => false;
  await run(transfer);
  assert.equal((await run(accounts.get('b')))?.credits, 5n);
});

test('a throttled past report does not wait to read the log that was written while it ran', async (t) => {
  const { cluster, leader, run, pay } = await worldOf(t);
  const open = async (query: AccountScanQuery) => (await cluster.partition(leader).scanAccounts(query, 1_000)) as AccountScan;
  const totals = { kind: 'totals', prefix: '' } as const;
  const report = await run(open({ kind: 'past', asOf: undefined, effectiveBefore: 1, report: totals }));
  const isStepDelayed = async (): Promise<boolean> => {
    await pay('b');
    // Other readers use up the share of time.
    for (const other of await run(Promise.all(Array.from({ length: 100 }, () => open(totals))))) other.close();
    const startedAt = cluster.time.now;
    assert.equal((await run(report.next())).kind, 'part');
    return cluster.time.now - startedAt > READ_DELAY_MS_MAX / 2;
  };
  for (const step of ['find the first offset', 'read the earlier log', 'open the view']) assert.ok(await isStepDelayed(), step);
  for (const step of ['read the new log', 'start the scan']) assert.ok(!(await isStepDelayed()), step);
  assert.ok(await isStepDelayed(), 'sum the accounts');
});

test('statements and past balances are the same after a restart between snapshots', async (t) => {
  const { cluster, follower, journal, run, connect, load, lines } = await worldOf(t);
  await load(90);
  await cluster.snapshot();
  await load(90);
  await cluster.stop(follower);
  await cluster.start(follower);
  const reader = await connect([follower]);
  assert.deepEqual(await lines(reader, 'b'), journal.linesOf('b'));
  for (const asOf of [1, 50, 91, 92, 181]) assert.equal((await run(reader.get('b', { asOf })))?.balance, journal.balanceAt('b', asOf));
});

test('a statement or asOf that reaches below the retained log is COMPACTED before its first line', async (t) => {
  const { cluster, leader, accounts, journal, run, pay, load, lines } = await worldOf(t, COMPACTING);
  await pay('dormant');
  const [dormant] = await run(collect(accounts.statement('dormant')));
  await load(120);
  await cluster.snapshot();
  await pay('late');
  await load(60);
  await cluster.snapshot();
  await pay('dormant');
  const first = cluster.partition(leader).firstOffset();
  assert.ok(first > 40, `the log begins at ${first}`);
  const compacted = { code: 'COMPACTED', offset: first, hint: /later `since` or `asOf`/ };
  const retained = journal.linesOf('b').filter(({ offset }) => offset >= first);
  const early = new Date(dormant?.timestamp ?? 0);

  for (const options of [{}, { newestFirst: true }, { since: 3 }, { since: early }, { until: first }, { until: early }, { limit: 1 }])
    await assert.rejects(run(accounts.statement('b', options)[Symbol.asyncIterator]().next()), compacted, JSON.stringify(options));
  await assert.rejects(lines(accounts, 'b', { newestFirst: true, limit: retained.length + 1 }), compacted);
  await assert.rejects(lines(accounts, 'dormant'), compacted);
  for (const asOf of [first - 2, early]) await assert.rejects(run(accounts.get('b', { asOf })), compacted);

  assert.deepEqual(await lines(accounts, 'b', { since: first }), retained);
  assert.deepEqual(await lines(accounts, 'b', { since: first, newestFirst: true }), retained.toReversed());
  assert.deepEqual(await lines(accounts, 'b', { newestFirst: true, limit: retained.length }), retained.toReversed());
  assert.equal((await run(accounts.get('b', { asOf: first - 1 })))?.balance, journal.balanceAt('b', first - 1));
  for (const options of [{}, { newestFirst: true }, { since: early }])
    assert.deepEqual(await lines(accounts, 'late', options), journal.linesOf('late'), 'all lines of this account are retained');
  for (const options of [{ since: 3 }, { after: dormant?.cursor }])
    assert.deepEqual(await lines(accounts, 'dormant', options), journal.linesOf('dormant').slice(1), 'no requested line is gone');
  const [late] = await run(collect(accounts.statement('late')));
  assert.equal((await run(accounts.get('late', { asOf: new Date(late?.timestamp ?? 0) })))?.balance, 5n);
});

test('a past report within the retained log succeeds after an earlier one whose offset has been compacted', async (t) => {
  const { cluster, leader, accounts, journal, run, pay, load } = await worldOf(t, COMPACTING);
  const early = await pay('b');
  await run(accounts.totals({ asOf: early }));
  for (const count of [120, 60]) {
    await load(count);
    await cluster.snapshot();
  }
  assert.ok(cluster.partition(leader).firstOffset() > early + 1);
  const asOf = await pay('b');
  await pay('b');
  const [account] = await run(collect(accounts.list({ prefix: 'b', asOf })));
  assert.equal(account?.balance, journal.balanceAt('b', asOf));
});

test('a node that installed a snapshot serves the lines after it, and the client gets earlier ones from another', async (t) => {
  const { cluster, leader, follower, journal, run, connect, load, lines } = await worldOf(t, COMPACTING);
  await cluster.stop(follower);
  const running = cluster.hosts.filter((host) => host !== follower);
  await load(80);
  await cluster.snapshot(running);
  await load(80);
  await cluster.snapshot(running);
  await cluster.start(follower);
  await cluster.caughtUp();
  await load(80);
  const [early, late] = [leader, follower].map((host) => cluster.partition(host).firstOffset()) as [number, number];
  assert.ok(early < late);
  const since = (first: number) => journal.linesOf('b').filter(({ offset }) => offset >= first);
  const alone = await connect([follower]);
  assert.deepEqual(await lines(alone, 'b', { since: late }), since(late));
  await assert.rejects(lines(alone, 'b', { since: early }), { code: 'COMPACTED', offset: late });

  // The client asks the leader first, so the two nodes answer for each other.
  const swapped = await connect([leader, follower], (_, host) => ({
    readAccounts: (query, options) => cluster.partition(host === leader ? follower : leader).readAccounts(query, options),
  }));
  assert.deepEqual(await lines(swapped, 'b', { since: early }), since(early));
  await assert.rejects(run(swapped.get('b', { asOf: 1 })), { code: 'COMPACTED', offset: early });
});

test('the entries that a statement reads follow its lines, not the length of the log', async (t) => {
  const { cluster, follower, run, connect, pay, load, lines } = await worldOf(t);
  await pay('dormant');
  await load(500);
  await pay('dormant');
  await cluster.snapshot();
  // After a restart the entries are read from the storage.
  await cluster.stop(follower);
  await cluster.start(follower);
  const reader = await connect([follower]);
  await run(reader.get('b'));
  const read = t.mock.method(follower.log, 'read');
  const readsOf = async (id: string, options: AccountStatementOptions): Promise<number> => {
    read.mock.resetCalls();
    assert.equal((await lines(reader, id, options)).length, 2);
    return read.mock.callCount();
  };
  assert.ok([1, 2].includes(await readsOf('dormant', {})));
  for (const options of [{}, { since: 300 }, { until: 300, newestFirst: true }, { newestFirst: true }, { after: 's1-1-400-0' }])
    assert.ok((await readsOf('b', { ...options, limit: 2 })) <= 34, JSON.stringify(options));
});

test('an interrupted list or holds resumes after its last item, and totals, the tree and a long get start again', async (t) => {
  const { leader, accounts, run, connect } = await worldOf(t);
  const ids = Array.from({ length: 1_200 }, (_, at) => `n${at}`);
  await run(Promise.all(ids.map((id) => accounts.open({ id, asset: id }))));
  await run(Promise.all(ids.map((key) => accounts.hold({ key, from: 'a', to: 'b', amount: 1n }))));
  let scans = 0;
  const reader = await connect([leader], (real) => ({
    async scanAccounts(query, timeoutMs) {
      const scan = (await real.scanAccounts(query, timeoutMs)) as AccountScan;
      let partsLeft = scans++ % 2 === 0 ? 1 : Number.POSITIVE_INFINITY;
      return { ...scan, next: () => (partsLeft-- > 0 ? scan.next() : Promise.reject(new Error('the stream breaks'))) };
    },
  }));
  const reads: ((from: Accounts) => Promise<unknown>)[] = [
    (from) => collect(from.list()),
    (from) => collect(from.holds('b')),
    (from) => collect(from.list({ after: 'n1', limit: 700 })),
    (from) => collect(from.holds('b', { limit: 700 })),
    (from) => from.totals(),
    (from) => from.tree({ delimiters: 'n' }),
    (from) => from.get(ids),
  ];
  for (const read of reads) assert.deepEqual(await run(read(reader)), await run(read(accounts)));
  assert.equal(scans, 2 * reads.length);
});

test('a scan is closed when its reader disconnects', async (t) => {
  const { leader, run, connect } = await worldOf(t);
  let closed = (): void => undefined;
  const isClosed = new Promise<void>((resolve) => {
    closed = resolve;
  });
  const reader = await connect([leader], (real) => ({
    async scanAccounts(query, timeoutMs) {
      const scan = (await real.scanAccounts(query, timeoutMs)) as AccountScan;
      const part = { ...(await scan.next()), isLast: false };
      let parts = 0;
      return { kind: 'scan', next: () => (parts++ === 0 ? Promise.resolve(part) : new Promise(() => undefined)), close: closed };
    },
  }));
  const iterator = reader.list()[Symbol.asyncIterator]();
  assert.equal((await run(iterator.next())).value.id, 'a');
  await iterator.return?.();
  await run(isClosed);
});

test('reads are NOT_FINALIZED only if no node can answer', async (t) => {
  const { leader, follower, run, connect } = await worldOf(t);
  const refuse = async () => ({ kind: 'refused', code: 'NOT_FINALIZED', outcome: 'none' }) as const;
  const unfinalized = { readAccounts: refuse, scanAccounts: refuse };
  const mixed = await connect([leader, follower], (_, host) => (host === leader ? unfinalized : {}));
  assert.equal((await run(mixed.get('a')))?.id, 'a');
  assert.equal((await run(collect(mixed.list()))).length, 5);

  const accounts = await connect([leader, follower], () => unfinalized);
  const reads = [
    () => accounts.get('a'),
    () => accounts.totals(),
    () => collect(accounts.statement('a')),
    () => collect(accounts.holds('a')),
  ];
  for (const read of reads) await assert.rejects(run<unknown>(read()), { code: 'NOT_FINALIZED', message: /ledgerline upgrade finalize/ });
});

test('bulk reads of accounts are reported for the audit log, and a lookup of a few is not', async (t) => {
  const { accounts, bulkReads, run } = await worldOf(t);
  const begun = () => bulkReads.splice(0).flatMap(({ act, partition, outcome }) => (outcome === 'begun' ? [[act, partition]] : []));
  await run(accounts.get(Array(99).fill('a')));
  assert.deepEqual(begun(), []);
  await run(
    Promise.all([accounts.get(Array(100).fill('a')), accounts.totals(), collect(accounts.list()), collect(accounts.statement('a'))]),
  );
  assert.deepEqual(begun(), Array(4).fill(['read-accounts', 1]));
});

test('the next page of a statement by value date includes a late posting in its balances', async (t) => {
  const { accounts, run } = await worldOf(t);
  const pay = (day: number) =>
    run(accounts.transfer({ key: `day-${day}`, from: 'a', to: 'b', amount: day, effectiveAt: new Date(Date.UTC(1969, 0, day)) }));
  for (const day of [10, 20]) await pay(day);
  const [first] = await run(collect(accounts.statement('b', { by: 'effectiveAt', limit: 1 })));
  await pay(5);
  const [second] = await run(collect(accounts.statement('b', { by: 'effectiveAt', after: first?.cursor })));
  assert.deepEqual([first?.balance, second?.balance], [10n, 35n]);
});

test('the newest lines by value date can be read while the log retains them and the undated line before them', async (t) => {
  const { cluster, accounts, run, pay, load } = await worldOf(t, COMPACTING);
  await pay('late');
  for (let round = 0; round < 3; round++) {
    await load(120);
    await cluster.snapshot();
  }
  const post = (key: string, effectiveAt?: Date) => run(accounts.transfer({ key, from: 'a', to: 'late', amount: 1n, effectiveAt }));
  await post('older');
  await cluster.time.pass(10);
  await post('newer');
  const { timestamp = 0 } = (await run(accounts.transaction('newer'))) ?? {};
  for (const key of ['first', 'second']) await post(key, new Date(timestamp - 1));
  const newest = async (limit: number) =>
    (await run(collect(accounts.statement('late', { by: 'effectiveAt', newestFirst: true, limit })))).map(
      ({ key, balance }) => `${key} ${balance}`,
    );
  assert.deepEqual(await newest(4), ['newer 9', 'second 8', 'first 7', 'older 6']);
  await assert.rejects(newest(5), { code: 'COMPACTED' });
});

test('a page by value date includes a late posting that precedes both a restart and a page of an earlier offset', async (t) => {
  const { cluster, follower, accounts, connect, run } = await worldOf(t);
  const pay = (day: number) =>
    run(accounts.transfer({ key: `day-${day}`, from: 'a', to: 'b', amount: day, effectiveAt: new Date(Date.UTC(1969, 0, day)) }));
  for (const day of [10, 20]) await pay(day);
  const late = await pay(5);
  await cluster.snapshot();
  await cluster.stop(follower);
  await cluster.start(follower);
  await run((await connect([follower])).get('b'));
  const page = async (position: Pick<DatedStatementQuery, 'after' | 'untilOffset'>) => {
    const query = { kind: 'datedStatement', account: 'b', since: undefined, until: undefined, limit: 1, newestFirst: false } as const;
    const answer = await run(
      cluster.partition(follower).readAccounts({ ...query, ...position }, { timeoutMs: 1_000, schedule: (read) => read() }),
    );
    assert.ok(answer.kind === 'statement' && answer.lines[0] !== undefined);
    return answer.lines[0];
  };
  const { offset, leg, effectiveAt = 0, balance } = await page({ after: undefined, untilOffset: late.offset });
  const second = await page({ after: { offset, leg, effectiveAt }, untilOffset: undefined });
  assert.deepEqual([balance, second.balance], [10n, 35n]);
});

test('a past report is refused if an entry does not hold the offset at which it continues', async (t) => {
  const { cluster, follower, run, connect, pay } = await worldOf(t);
  for (let payments = 0; payments < 3; payments++) await pay('b');
  await cluster.snapshot();
  await cluster.stop(follower);
  await cluster.start(follower);
  await run((await connect([follower])).get('b'));
  const read = follower.log.read.bind(follower.log);
  t.mock.method(follower.log, 'read', async (range: EntryRange) =>
    (await read(range)).map((entry) => ({ ...entry, firstOffset: entry.firstOffset + 1 })),
  );
  const report = { kind: 'totals', prefix: '' } as const;
  const query: AccountScanQuery = { kind: 'past', asOf: { kind: 'offset', offset: 1 }, effectiveBefore: undefined, report };
  const scan = (await run(cluster.partition(follower).scanAccounts(query, 1_000))) as AccountScan;
  await run(scan.next());
  assert.equal((await run(scan.next())).kind, 'refused');
});

test('a node that stops while it reads its log for a report refuses the call', async (t) => {
  const { cluster, follower, run, pay } = await worldOf(t);
  const asOf = { kind: 'offset', offset: await pay('b') } as const;
  await pay('b');
  // After a restart from a snapshot, no entry is cached.
  await cluster.snapshot();
  await cluster.stop(follower);
  await cluster.start(follower);
  await cluster.caughtUp();
  const query = { kind: 'past', asOf, effectiveBefore: undefined, report: { kind: 'totals', prefix: '' } } as const;
  const report = (await run(cluster.partition(follower).scanAccounts(query, 1_000))) as AccountScan;
  const read = follower.log.read.bind(follower.log);
  t.mock.method(follower.log, 'read', (range: EntryRange) => cluster.stop(follower).then(() => read(range)));
  let step = await cluster.resolved(report.next());
  while (step.kind === 'part' && !step.isLast) step = await cluster.resolved(report.next());
  assert.deepEqual(step, { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' });
});
