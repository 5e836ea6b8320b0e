// The bounds on long account reads: their share of an event-loop iteration, their number, and their memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AccountBook } from '../../../../../consensus/accounts/account-book.ts';
import { settingsOf } from '../../../../../consensus/accounts/settings.ts';
import { OpenScans, type Steps } from '../../../../../consensus/node/accounts/open-scans.ts';
import { ReadPacer } from '../../../../../consensus/node/accounts/read-pacer.ts';
import { ScanSteps } from '../../../../../consensus/node/accounts/scan-steps.ts';
import { ClosableTimers } from '../../../../../consensus/node/background/closable-timers.ts';
import { MemoryBudget } from '../../../../../consensus/node/background/memory-budget.ts';
import { NodeLoad } from '../../../../../consensus/node/background/node-load.ts';
import { READ_DELAY_MS_MAX, ReadThrottle } from '../../../../../consensus/node/background/read-throttle.ts';
import type { AccountScan } from '../../../../../consensus/ports/account-reads.ts';
import {
  ACCOUNT_READ_ITERATION_MS,
  ACCOUNT_SCAN_CHECK_MS,
  ACCOUNT_SCAN_IDLE_MS,
  ACCOUNT_SCANS_BYTES_MAX,
  ACCOUNT_SCANS_MAX,
} from '../../../../../consensus/vocabulary/limits.ts';
import type { Rates } from '../../../../../rpc/limits/client-usage.ts';
import { ReadBudget } from '../../../../../rpc/limits/read-budget.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const FIELDS = { asset: 'X', status: 'open', min: null, max: null, minAtOpening: null, maxAtOpening: null, metadata: '' } as const;

function world(countEntries = () => 0, { partition = 1, budget = new MemoryBudget(1) } = {}) {
  const time = new VirtualTime();
  const readThrottle = new ReadThrottle(time, new NodeLoad(time), countEntries);
  const context = { timers: time, closableTimers: new ClosableTimers(time), readThrottle };
  const pacer = new ReadPacer(context);
  const scans = new OpenScans({ ...context, partition, budget }, pacer);
  const book = new AccountBook();
  const { encoded: settings } = settingsOf(FIELDS);
  for (let at = 0; at < 2_000; at++)
    book.table.add({ id: `a${at}`, settings, debits: 0n, credits: 0n, lastOffset: 0, transactions: 0, openedAt: 1 });
  const listing = (prefix = '') => new ScanSteps({ kind: 'list', prefix, after: '' }, book, () => 1);
  const open = (steps: Steps) => scans.open(steps, () => undefined);
  const step = async (scan: AccountScan): Promise<string> => {
    const [part] = await Promise.all([scan.next(), time.pass(0)]);
    return part.kind === 'part' ? part.kind : part.code;
  };
  return { time, pacer, scans, book, listing, open, step };
}

test('once scans have used the time budget of an event-loop iteration, further steps wait for the next one', async () => {
  const { time, pacer } = world();
  let steps = 0;
  const step = (): void => {
    steps++;
    time.now += ACCOUNT_READ_ITERATION_MS / 2;
  };
  const stepsByTurn: number[] = [];
  const all = Promise.all(Array.from({ length: 3 }, () => pacer.run(step)));
  stepsByTurn.push(steps);
  await time.pass(0);
  await all;
  assert.deepEqual([...stepsByTurn, steps], [2, 3]);
});

test('the step after a slow one waits only if the node has writes', async () => {
  for (const hasWrites of [false, true]) {
    let entries = 0;
    const { time, listing, open } = world(() => (hasWrites ? ++entries : 0));
    const steps = listing();
    let count = 0;
    const next = () => {
      count++;
      time.now += 100;
      return steps.next();
    };
    const scan = open({ next, memoryBytes: 0, heapBytes: 0, close: () => steps.close() });
    await scan.next();
    const second = scan.next();
    await time.pass(10);
    assert.equal(count, hasWrites ? 1 : 2);
    await time.pass(READ_DELAY_MS_MAX);
    assert.equal((await second).kind, 'part');
  }
});

test('beside other readers, scans in memory together keep the minimum share', async () => {
  for (const count of [1, 2]) {
    let entries = 0;
    const { time, pacer, open } = world(() => ++entries);
    let steps = 0;
    const next = () => {
      steps++;
      time.now += 5;
      return { kind: 'part', offset: 1, final: false, isLast: false, accounts: [], holds: [], totals: [], children: [] } as const;
    };
    const scans = Array.from({ length: count }, () => open({ next, memoryBytes: 0, heapBytes: 0, close: () => undefined }));
    const running = scans.map(async (scan) => {
      do pacer.charge('call', 1_000);
      while ((await scan.next()).kind === 'part');
    });
    await time.pass(READ_DELAY_MS_MAX + 1_000);
    assert.ok(steps >= 35 && steps <= 50, `${steps} steps of 5 ms in a second`);
    for (const scan of scans) scan.close();
    await Promise.all([...running, time.pass(READ_DELAY_MS_MAX)]);
  }
});

test('a scan keeps its read budget during a step, but not while it waits for the throttle', async () => {
  for (const isThrottled of [false, true]) {
    let entries = 0;
    const { time, pacer, listing, open } = world(() => ++entries);
    if (isThrottled) pacer.charge('call', 1_000);
    const [budget, client] = [new ReadBudget(1), { suspendedMs: () => 0 } as Rates];
    const finished: string[] = [];
    const steps = listing();
    const next = () => new Promise<void>((resolve) => time.after(10, resolve)).then(() => steps.next());
    const scan = open({ next, memoryBytes: 0, heapBytes: 0, close: () => steps.close() });
    void budget.run(client, 1, async (release) => finished.push((await scan.next(release)).kind));
    void budget.run(client, 1, async () => finished.push('statement'));
    await time.pass(2 * READ_DELAY_MS_MAX);
    assert.deepEqual(finished, isThrottled ? ['statement', 'part'] : ['part', 'statement']);
  }
});

test('a scan beyond the limit is refused, unless it is short or another has ended or is idle', async () => {
  const { time, scans, listing, open, step } = world();
  const running = Array.from({ length: ACCOUNT_SCANS_MAX }, () => open(listing()));
  for (const scan of running) assert.equal(await step(scan), 'part');
  const [first, second, third] = running as [AccountScan, AccountScan, AccountScan];
  assert.deepEqual([await step(open(listing())), await step(open(listing('a19')))], ['OVERLOADED', 'part']);
  first.close();
  assert.deepEqual([await step(open(listing())), await step(open(listing()))], ['part', 'OVERLOADED']);

  await time.pass(ACCOUNT_SCAN_IDLE_MS);
  assert.equal(await step(second), 'part');
  assert.deepEqual([await step(open(listing())), await step(second), await step(third)], ['part', 'part', 'OVERLOADED']);
  scans.close();
  assert.equal(time.running, 0);
});

test('a view grows with the accounts that change, and holds nothing after its scan is closed', async () => {
  const { book, listing, open, step } = world();
  const steps = listing();
  const scan = open(steps);
  await step(scan);
  const before = steps.memoryBytes;
  book.table.beforeChange(7);
  assert.ok(steps.memoryBytes > before);
  scan.close();
  book.table.beforeChange(8);
  assert.equal(steps.memoryBytes, 0);
});

test('the scans of all partitions share a quarter of the heap', async () => {
  const budget = new MemoryBudget(2, { heapBytes: 400 });
  const outcomes: string[] = [];
  for (const partition of [1, 2]) {
    const { time, listing, open, step } = world(undefined, { partition, budget });
    const steps = listing();
    const scan = open({ next: () => steps.next(), close: () => steps.close(), memoryBytes: 60, heapBytes: 60 });
    await step(scan);
    await time.pass(ACCOUNT_SCAN_CHECK_MS);
    outcomes.push(await step(scan));
  }
  assert.deepEqual(outcomes, ['part', 'OVERLOADED']);
});

test('a view does not count against the heap', async () => {
  const { time, book, listing, open, step } = world(undefined, { budget: new MemoryBudget(1, { heapBytes: 400 }) });
  const scan = open(listing());
  await step(scan);
  book.table.beforeChange(7);
  await time.pass(ACCOUNT_SCAN_CHECK_MS);
  assert.equal(await step(scan), 'part');
});

test('a list of holds counts the ended holds of other accounts that its pages keep in memory', () => {
  const { book } = world();
  const digests = Array.from({ length: 500 }, (_, at) => `${at}`.padStart(16));
  for (const [at, digest] of digests.entries())
    book.addHold({ digest, id: digest, from: at, to: 999, amount: 1n, expiresAt: undefined }, { placedAt: 1, tags: 't'.repeat(1000) });
  const steps = new ScanSteps({ kind: 'holds', account: 'a0', afterOffset: 0 }, book, () => 1);
  steps.next();
  assert.ok(steps.memoryBytes < 1000);
  for (const digest of digests.slice(1)) book.holds.remove(digest);
  assert.ok(steps.memoryBytes > 500 * 1000);
});

test('above the memory limit the newest scan is ended, and the oldest continues', async () => {
  const { time, scans, listing, open, step } = world();
  const [oldest, newest] = [0, 1].map(() => {
    const steps = listing();
    return open({ next: () => steps.next(), close: () => steps.close(), memoryBytes: 0.6 * ACCOUNT_SCANS_BYTES_MAX, heapBytes: 0 });
  }) as [AccountScan, AccountScan];
  assert.deepEqual([await step(oldest), await step(newest)], ['part', 'part']);
  await time.pass(ACCOUNT_SCAN_CHECK_MS);
  assert.deepEqual([await step(oldest), await step(newest)], ['part', 'OVERLOADED']);
  scans.close();
});
