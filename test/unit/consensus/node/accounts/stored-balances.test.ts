// How much of the log a past report reads if the archive has stored balances, and how many reports may read it at once.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { AccountScan, PastQuery } from '../../../../../consensus/ports/account-reads.ts';
import { type ArchivedHistory, ArchiveUnavailableError, type StoredBalances } from '../../../../../consensus/ports/archive.ts';
import { ACCOUNT_SCAN_IDLE_MS, PAST_REPORTS_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';
import { RecordedArchive } from '../../../../support/recorded-archive.ts';

type Bounds = Partial<Pick<PastQuery, 'asOf' | 'effectiveBefore'>>;

const HUGE = 2n ** 70n;

async function ledgerOf(t: TestContext) {
  const archive = { stored: [] as StoredBalances[], isDown: false, isHung: false };
  const hung: (() => void)[] = [];
  const firstBalancesIn: ArchivedHistory['firstBalancesIn'] = async ({ from, to }) => {
    if (archive.isHung) await new Promise<void>((resume) => hung.push(resume));
    if (archive.isDown) throw new ArchiveUnavailableError('the store is down');
    return archive.stored.find(({ offset }) => from <= offset && offset <= to);
  };
  const world = await worldOf(t, {}, (cluster) => {
    const history = new RecordedArchive(() => assert.fail('the log is not compacted'), cluster.time);
    cluster.archiveOf = () => ({ history: Object.assign(history, { firstBalancesIn }), progress: undefined });
  });
  const { cluster, leader, accounts, run } = world;
  let keys = 0;
  const pay = async (amount: bigint, effectiveAt?: number): Promise<number> => {
    await cluster.time.pass(5);
    const dated = effectiveAt === undefined ? {} : { effectiveAt: new Date(effectiveAt) };
    return (await run(accounts.transfer({ key: `p${keys++}`, from: 'a', to: 'b', amount, ...dated }))).offset;
  };
  const storeAt = async (offset: number): Promise<void> => {
    const counters = await run(collect(accounts.list()));
    archive.stored.push({ offset, bytes: 0, groups: () => counters.map((account) => [account]).values() });
  };
  const open = (bounds: Bounds) => {
    const report = { kind: 'list', prefix: 'b', after: '' } as const;
    return run(
      cluster.partition(leader).scanAccounts({ kind: 'past', asOf: undefined, effectiveBefore: undefined, ...bounds, report }, 1_000),
    );
  };
  /** The credits of `b`, and the number of transactions that the report has read for them. */
  const finish = async (scan: AccountScan): Promise<[bigint | undefined, number]> => {
    for (let read = 0; ; ) {
      const part = await run(scan.next());
      assert.ok(part.kind === 'part');
      read = part.progress?.done ?? read;
      if (part.isLast) return [part.accounts[0]?.credits, read];
    }
  };
  return {
    ...world,
    archive,
    hung,
    pay,
    storeAt,
    open,
    finish,
    report: async (bounds: Bounds) => finish((await open(bounds)) as AccountScan),
  };
}

test('a report as of an offset reads the log only to the next stored balances, or to its end without them', async (t) => {
  const { cluster, archive, hung, pay, storeAt, report } = await ledgerOf(t);
  const offsets: number[] = [];
  for (const amount of [HUGE, 1n, 2n, 4n, 8n, 16n]) {
    offsets.push(await pay(amount));
    if (amount === 2n) await storeAt(offsets[2] as number);
  }
  const asOf = (at: number) => report({ asOf: { kind: 'offset', offset: offsets[at] as number } });
  assert.deepEqual(
    [await asOf(0), await asOf(2), await asOf(3)],
    [
      [HUGE, 2],
      [HUGE + 3n, 0],
      [HUGE + 7n, 2],
    ],
  );
  archive.isDown = true;
  assert.deepEqual(await asOf(1), [HUGE + 1n, 4]);
  archive.isHung = true;
  const startedAt = cluster.time.now;
  assert.deepEqual(await asOf(0), [HUGE, 5]);
  assert.ok(cluster.time.now - startedAt < 2_000);
  for (const resume of hung) resume();
  await cluster.time.pass(1);
});

test('a report by value date uses only stored balances from after the close of its period', async (t) => {
  const { cluster, leader, accounts, run, pay, storeAt, report } = await ledgerOf(t);
  await pay(1n);
  const effectiveBefore = (leader.log.entries.at(-1)?.timestamp ?? 0) + 1;
  await storeAt(await pay(2n));
  await run(accounts.closePeriod({ key: 'earlier', before: new Date(effectiveBefore - 10) }));
  await storeAt(await pay(4n));
  await pay(8n, effectiveBefore - 1);
  assert.equal((await report({ effectiveBefore }))[0], 9n);
  await run(accounts.closePeriod({ key: 'close', before: new Date(effectiveBefore) }));
  const stored = await pay(16n);
  await storeAt(stored);
  for (let count = 0; count < 3; count++) await pay(32n);
  const read = leader.log.read.bind(leader.log);
  // A real log is read in pieces, of which one ends soon after the close.
  await cluster.snapshot();
  await cluster.stop(leader);
  await cluster.start(leader);
  await cluster.caughtUp([leader]);
  await cluster.leading();
  t.mock.method(leader.log, 'read', async (range: Parameters<typeof read>[0]) => (await read(range)).slice(0, 1));
  assert.deepEqual(await report({ effectiveBefore }), [9n, stored]);
});

test('a node refuses a past report at once while the maximum number read the log', async (t) => {
  const { cluster, pay, open, finish } = await ledgerOf(t);
  const bounds = { asOf: { kind: 'offset', offset: await pay(1n) } } as const;
  const scans: AccountScan[] = [];
  for (let count = 0; count < PAST_REPORTS_MAX; count++) scans.push((await open(bounds)) as AccountScan);
  const refusal = await open(bounds);
  assert.ok(refusal.kind === 'refused' && refusal.code === 'OVERLOADED');
  assert.match(refusal.detail ?? '', /already reading the log for 8 reports/);
  scans[0]?.close();
  await finish(scans[1] as AccountScan);
  // A report that is refused for its bounds does not count.
  assert.equal((await open({ asOf: { kind: 'offset', offset: 99 } })).kind, 'refused');
  assert.deepEqual([(await open(bounds)).kind, (await open(bounds)).kind, (await open(bounds)).kind], ['scan', 'scan', 'refused']);
  // Nor does one whose reader has stalled.
  await cluster.time.pass(ACCOUNT_SCAN_IDLE_MS);
  assert.equal((await open(bounds)).kind, 'scan');
});

test('the next page of two reports continues from their sums', async (t) => {
  const { pay, report } = await ledgerOf(t);
  const bounds = [await pay(1n), await pay(2n)].map((offset) => ({ asOf: { kind: 'offset', offset } }) as const);
  await pay(4n);
  const reports = async () => [await report(bounds[0] as Bounds), await report(bounds[1] as Bounds)].flat();
  assert.deepEqual(await reports(), [1n, 2, 3n, 1]);
  assert.deepEqual(await reports(), [1n, 0, 3n, 0]);
});
