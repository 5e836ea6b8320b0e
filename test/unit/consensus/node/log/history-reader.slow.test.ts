// Reads below the local log, from the SDK to real nodes. The archive serves the log of a node that keeps everything.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Ledgerline, TailOptions } from '@ledgerline/client';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../../../../consensus/vocabulary/message-of.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect, journalLines } from '../../../../support/account-journal.ts';
import type { Host } from '../../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';

const LEGS = [{ from: 'a', to: 'b', amount: 7n }];
const OLD = { key: 'old', legs: [{ from: 'late', to: 'dormant', amount: 3n }], data: 'Rent' };

/** The leader has snapshots, and keeps its whole log until `dropLog`. A follower always does, and backs the archive. */
async function unarchivedWorld(t: TestContext) {
  const archives = new Map<Host, RecordedArchive>();
  const world = await worldOf(t, { retention: { keep: 'snapshot' } }, (cluster) => {
    cluster.archiveOf = (host) => {
      const archive = archives.get(host) ?? new RecordedArchive(() => world.follower.log, cluster.time);
      archives.set(host, archive);
      return { history: archive, progress: archive };
    };
  });
  const { cluster, leader, follower, run, load, connectLedger } = world;
  const archive = defined(archives.get(leader), 'an archive');
  const old = await run(world.accounts.transfer(OLD));
  await load(100);
  await cluster.snapshot();
  await cluster.snapshot();
  await load(20);
  const dropLog = async (): Promise<Ledgerline> => {
    assert.equal(leader.log.base.index, 0);
    archive.advanceTo(leader.log.lastIndex);
    await cluster.time.until(() => leader.log.base.nextOffset > 80);
    // A restart empties the entry cache, which would otherwise still serve the compacted entries.
    await cluster.stop(leader);
    await cluster.start(leader);
    await cluster.caughtUp();
    await run(cluster.partition(await cluster.leading()).transferLeadership(leader.id));
    await cluster.caughtUp();
    assert.equal(await cluster.leading(), leader);
    assert.equal(follower.log.base.index, 0);
    return connectLedger([leader]);
  };
  return { ...world, archive, old, end: cluster.partition(leader).status().appliedOffset, dropLog };
}

async function archivedWorld(t: TestContext) {
  const world = await unarchivedWorld(t);
  const ledger = await world.dropLog();
  return { ...world, ledger, accounts: ledger.accounts() };
}

function tailOf(ledger: Ledgerline, options: TailOptions) {
  return collect(ledger.tail(options));
}

test('every read returns the same from the archive as from the whole local log', async (t) => {
  const { cluster, leader, follower, archive, run, old, end, dropLog, connectLedger } = await unarchivedWorld(t);
  const place = defined(old.place, 'a place');
  const { lastIndex } = leader.log;
  const reads: ((from: Ledgerline) => Promise<unknown>)[] = [
    (from) => tailOf(from, { from: 1, to: end }),
    (from) => tailOf(from, { after: place, to: end }),
    (from) => tailOf(from, { from: 1, to: end, types: ['ledgerline.account.open'] }),
    (from) => from.get(17),
    async (from) => (await collect(from.entries())).flat().slice(0, lastIndex),
    (from) => collect(from.accounts().statement('a')),
    (from) => collect(from.accounts().statement('a', { newestFirst: true })),
  ];
  for (const { firstOffset, timestamp } of leader.log.entries.filter(({ index }) => index % 9 === 2)) {
    reads.push((from) => from.offsetAt(timestamp));
    for (const bound of [firstOffset, new Date(timestamp)]) {
      reads.push(
        (from) => from.accounts().get(['a', 'b', 'dormant'], { asOf: bound }),
        (from) => collect(from.accounts().statement('b', { since: bound, limit: 9 })),
        (from) => collect(from.accounts().statement('b', { until: bound, limit: 9, newestFirst: true })),
      );
    }
  }
  const readAll = (from: Ledgerline) => run(Promise.all(reads.map((read) => read(from))));
  const expected = await readAll(await connectLedger([leader]));
  assert.equal(archive.requests, 0);
  assert.deepEqual(await readAll(await dropLog()), expected);
  assert.ok(archive.requests > 10);
  assert.equal(cluster.partition(leader).firstOffset(), 1);
  for (const { index, digest } of follower.log.entries) assert.deepEqual(await run(cluster.partition(leader).digestAt(index)), digest);
});

test('a duplicate gets the effects of an archived transfer, and a slow archive only delays its reversal', async (t) => {
  const { accounts, archive, run, old } = await archivedWorld(t);
  archive.delayMs = 400;
  await run(accounts.reverse({ key: 'undo', of: 'old' }));
  assert.equal((await run(accounts.get('dormant')))?.balance, 0n);
  assert.deepEqual(await run(accounts.transfer(OLD)), { ...old, duplicate: true });
});

test('a reversal that waits for the archive refuses the rest of its request, which the SDK resends without it', async (t) => {
  const { cluster, leader, archive, run, connect } = await archivedWorld(t);
  archive.store = 'hung';
  const results: string[] = [];
  const accounts = await connect([leader], (partition) => ({
    openSubmitStream: () => {
      const stream = partition.openSubmitStream();
      return {
        close: () => stream.close(),
        submit: (submissions, reply, _committed, requestId) => {
          const record: typeof reply = (position, result, isVoid) => {
            results.push(result.kind === 'refused' ? `${result.code} ${result.blockedBy}` : result.kind);
            reply(position, result, isVoid);
          };
          stream.submit(submissions, record, undefined, requestId);
        },
      };
    },
  }));
  // An account without a lower limit is privileged, so the server submits the request in three parts.
  const reversal = accounts.reverse({ key: 'undo', of: 'old' });
  const rest = [
    accounts.transfer({ key: 'second', legs: LEGS }),
    accounts.open({ id: 'third', asset: 'EUR/2', min: null }),
    accounts.transfer({ key: 'fourth', legs: LEGS }),
  ];
  await run(Promise.all(rest));
  assert.deepEqual(results.slice(0, 4), ['OVERLOADED read', 'OVERLOADED order', 'OVERLOADED order', 'OVERLOADED order']);
  archive.recover();
  assert.equal((await run(reversal)).duplicate, false);
  assert.ok(cluster.hosts.every(({ failure }) => failure === undefined));
});

test('duplicates of archived transfers are read concurrently, so that a healthy store returns all their effects', async (t) => {
  const { cluster, accounts: before, archive, run, dropLog } = await unarchivedWorld(t);
  const transfers = Array.from({ length: 60 }, (_, at) => ({ key: `paid-${at}`, legs: LEGS }));
  for (const transfer of transfers) await run(before.transfer(transfer));
  await cluster.snapshot();
  await run(before.transfer({ key: 'last', legs: LEGS }));
  await cluster.snapshot();
  const accounts = (await dropLog()).accounts();
  archive.delayMs = 80;
  const receipts = await run(Promise.all(transfers.map((transfer) => accounts.transfer(transfer))));
  assert.ok(archive.requests >= 25);
  assert.equal(receipts.filter((receipt) => receipt.duplicate && 'balances' in receipt).length, transfers.length);
});

test('entries() moves from a node without an archive to one that reads the archive', async (t) => {
  const { cluster, leader, follower, run, connectLedger } = await archivedWorld(t);
  const plain = defined(
    cluster.hosts.find((host) => host !== leader && host !== follower),
    'a third node',
  );
  cluster.archiveOf = undefined;
  await cluster.stop(plain);
  await cluster.start(plain);
  await cluster.caughtUp();
  await cluster.snapshot();
  await cluster.time.until(() => plain.log.base.index > 0);
  const ledger = await connectLedger([plain, leader]);
  await assert.rejects(run(collect(ledger.entries({ node: plain.id }))), { code: 'COMPACTED' });
  // Each read starts at a random node.
  for (let read = 0; read < 8; read++) assert.equal((await run(collect(ledger.entries({ to: 3 })))).flat().length, 3);
});

test('an entry that is compacted during its read comes from the archive', async (t) => {
  const { cluster, leader, follower, archive, run } = await unarchivedWorld(t);
  await cluster.stop(leader);
  await cluster.start(leader);
  await cluster.caughtUp();
  const fromIndex = 3;
  const read = leader.log.read.bind(leader.log);
  let resume = (): void => undefined;
  leader.log.read = async (range) => {
    leader.log.read = read;
    await new Promise<void>((resolve) => {
      resume = resolve;
    });
    return read(range);
  };
  const reading = cluster.partition(leader).digestAt(fromIndex);
  await cluster.snapshot();
  archive.advanceTo(leader.log.lastIndex);
  await cluster.time.until(() => leader.log.base.index > fromIndex);
  resume();
  assert.deepEqual(await run(reading), follower.log.entries[fromIndex - 1]?.digest);
});

for (const store of ['down', 'hung'] as const) {
  const cause = store === 'down' ? /archive.*the store refuses connections/ : /archive.*has not responded in time/;

  test(`while the store is ${store}, payments commit, a duplicate succeeds, and a reversal keeps its key`, async (t) => {
    const { accounts, archive, run, old, cluster } = await archivedWorld(t);
    const recent = await run(accounts.transfer({ key: 'recent', legs: LEGS }));
    archive.store = store;
    const reversal = accounts.reverse({ key: 'undo', of: 'old' });
    const [repeated, again] = await run(
      Promise.all([
        accounts.transfer(OLD),
        accounts.transfer({ key: 'recent', legs: LEGS }),
        accounts.transfer({ key: 'new', legs: LEGS }),
      ]),
    );
    assert.deepEqual([repeated.offset, repeated.duplicate, 'balances' in repeated], [old.offset, true, false]);
    assert.ok('balances' in old);
    assert.deepEqual(again, { ...recent, duplicate: true });
    assert.equal((await run(accounts.get('dormant')))?.balance, 3n);
    archive.recover();
    assert.equal((await run(reversal)).duplicate, false);
    assert.equal((await run(accounts.get('dormant')))?.balance, 0n);
    assert.ok(cluster.hosts.every(({ failure }) => failure === undefined));
  });

  test(`while the store is ${store}, tails and statements report the cause, and complete once it is back`, async (t) => {
    const { cluster, leader, ledger, journal, archive, run, end } = await archivedWorld(t);
    archive.store = store;
    const causes: string[] = [];
    const tail = tailOf(ledger, { from: 1, to: end, onState: (state) => 'cause' in state && causes.push(messageOf(state.cause)) });
    const statement = collect(ledger.accounts().statement('a'));
    while (causes.length === 0) await cluster.time.pass(1);
    assert.match(causes[0] ?? '', cause);
    await run(ledger.accounts().transfer({ key: 'meanwhile', legs: [{ from: 'late', to: 'dormant', amount: 1n }] }));
    const partition = cluster.partition(leader);
    await assert.rejects(run(partition.digestAt(3)), cause);

    const query = { kind: 'balances', ids: ['a'], asOf: { kind: 'offset', offset: 5 } } as Parameters<typeof partition.readAccounts>[0];
    const refusal = await run(partition.readAccounts(query, { timeoutMs: 800, schedule: (read) => read() }));
    assert.ok(refusal.kind === 'refused' && refusal.code === 'OVERLOADED');
    assert.match(refusal.detail ?? '', cause);
    archive.recover();
    assert.deepEqual(
      (await run(tail)).map(({ offset }) => offset),
      Array.from({ length: end }, (_, at) => at + 1),
    );
    assert.deepEqual(journalLines(await run(statement)), journal.linesOf('a'));
  });
}

test('reads that wait for the store do not hold the read budget', async (t) => {
  const { ledger, archive, run, end } = await archivedWorld(t);
  archive.store = 'hung';
  // More than the budget admits. Virtual time stands still, so no wait ends.
  const reads = Array.from({ length: 40 }, (_, at) => tailOf(ledger, { from: 1 + at, to: 1 + at }));
  for (const deadline = Date.now() + 60_000; archive.requests < reads.length; await new Promise(setImmediate))
    assert.ok(Date.now() < deadline, `only ${archive.requests} reads have started`);
  assert.equal((await run(ledger.get(end)))?.offset, end);
  archive.recover();
  await run(Promise.all(reads));
});

test('a failure is remembered briefly, so that retries do not overload the store', async (t) => {
  const { cluster, leader, archive, run } = await archivedWorld(t);
  archive.store = 'down';
  for (let attempt = 0; attempt < 20; attempt++) await assert.rejects(run(cluster.partition(leader).digestAt(3)));
  assert.equal(archive.requests, 1);
});

test('a statement makes progress on a slow store, even if the cache holds only two chunks', async (t) => {
  const { accounts, archive, journal, lines } = await archivedWorld(t);
  archive.delayMs = 400;
  archive.cachedChunksMax = 2;
  assert.deepEqual(await lines(accounts, 'a'), journal.linesOf('a'));
  assert.deepEqual(await lines(accounts, 'b', { newestFirst: true }), journal.linesOf('b').reverse());
});

test('an archived statement line has its data, in both orders', async (t) => {
  const { accounts, archive, run } = await archivedWorld(t);
  for (const by of [undefined, 'effectiveAt'] as const) {
    for (const newestFirst of [false, true]) {
      const [line] = await run(collect(accounts.statement('dormant', { by, newestFirst, withData: true })));
      assert.deepEqual(line?.data, Buffer.from(OLD.data));
    }
  }
  assert.ok(archive.requests > 0);
});

test('COMPACTED refers to the start of the archive, even if only the read reveals it', async (t) => {
  const { cluster, leader, follower, ledger, archive, run } = await archivedWorld(t);
  const { index, term, digest, firstOffset, count, timestamp } = defined(follower.log.entries[9], 'an entry');
  const offset = firstOffset + count;
  archive.hiddenStart = { index, term, digest, nextOffset: offset };
  archive.start = undefined;
  assert.equal(cluster.partition(leader).firstOffset(), 1);
  await assert.rejects(run(tailOf(ledger, { from: 1 })), { code: 'COMPACTED', offset });
  assert.equal((await run(ledger.get(offset)))?.offset, offset);
  await assert.rejects(run(collect(ledger.entries())), { code: 'COMPACTED', offset: index + 1 });
  await assert.rejects(run(collect(ledger.accounts().statement('a'))), { code: 'COMPACTED', offset });
  await assert.rejects(run(ledger.accounts().get('a', { asOf: new Date(timestamp - 1) })), { code: 'COMPACTED', offset });
  assert.deepEqual(await run(cluster.partition(leader).digestAt(index)), digest);
  assert.equal(await run(cluster.partition(leader).digestAt(index - 1)), undefined);
});

test('the state and the log after it, which the hint of COMPACTED advises, contain every write once', async (t) => {
  const { cluster, leader, run, load, connectLedger } = await worldOf(t, { retention: { keep: 'snapshot' } });
  const ledger = await connectLedger([leader]);
  const put = (key: string) => run(ledger.transact({ type: 'put.v1', key }, (decision) => void decision.put(key, key)));
  for (const key of ['a', 'b', 'c']) {
    await put(key);
    await load(120);
    await cluster.snapshot();
  }
  await assert.rejects(run(tailOf(ledger, { from: 1, node: leader.id })), { code: 'COMPACTED', hint: /`state\(\)\.range\(\)`/ });
  const [page] = await run(collect(ledger.state().range().pages()));
  const { offset, entries } = defined(page, 'a page');
  await put('d');
  const later = await run(tailOf(ledger, { from: offset + 1, to: await run(ledger.committedOffset()) }));
  const writes = [...entries, ...later.flatMap(({ deltas }) => deltas).filter((delta) => delta.kind === 'put')];
  assert.deepEqual(
    writes.map(({ key }) => Buffer.from(key).toString()),
    ['a', 'b', 'c', 'd'],
  );
});

test('a log that starts after the end of the archive is unavailable there, not compacted', async (t) => {
  const { cluster, leader, archive, run } = await archivedWorld(t);
  archive.archivedIndex = 5;
  const partition = cluster.partition(leader);
  assert.equal(partition.firstOffset(), 1);
  await assert.rejects(run(partition.readEntries({ fromIndex: 9, bytesMax: 1 })), { name: 'ArchiveUnavailableError' });
});
