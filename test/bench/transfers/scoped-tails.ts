// The speed of scoped tails, on one cluster with TLS: how fast one passes hidden transactions, compared with a reader
// that receives them, and how much of a writer's rate a hundred live ones leave. Each ratio compares adjacent rounds.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import { issue } from '../../../cmd/shared/authority.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { type CleanupScope, MAIN, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { until } from '../../support/until.ts';
import type { Findings } from '../findings.ts';
import { markdownTable } from '../markdown-table.ts';
import { median, whole } from '../measure.ts';
import { Driver, type Load } from './driver.ts';
import { accountPayments, idOf, openAccounts } from './ledgerline.ts';

const FULL = { tails: 100, rounds: 7, hidden: 300_000, warmUpSeconds: 3, timing: { leadInSeconds: 0.4, seconds: 1.5 } };
const SHORT = { tails: 10, rounds: 1, hidden: 2_000, warmUpSeconds: 0.1, timing: { leadInSeconds: 0.1, seconds: 0.2 } };
const FILL: Load = { workload: 'random pairs', inFlight: 1024 };

export interface LiveTails {
  readonly load: Load;
  /** How many of the 10,000 customers each grant can read. */
  readonly accountsEach: number;
}

interface Bench {
  readonly size: typeof FULL;
  readonly admin: Ledgerline;
  readonly driver: Driver;
  /** One for each tail, with its own certificate and connections. */
  readonly shops: readonly Ledgerline[];
}

/** Rates a second. */
interface Pair {
  readonly scoped: number;
  readonly baseline: number;
}

interface Measured {
  readonly title: string;
  readonly pairs: readonly Pair[];
  readonly failed: number;
}

/** Prints the rows, adds them to `findings`, and returns the number of failed calls. */
export async function measureScopedTails(
  scope: CleanupScope,
  rows: readonly { readonly name: string; readonly live?: LiveTails }[],
  { isShort, findings }: { readonly isShort: boolean; readonly findings: Findings },
): Promise<number> {
  const bench = await start(scope, isShort ? SHORT : FULL);
  const table = [['transfers a second', 'scoped', 'baseline', 'ratio', 'single rounds']];
  let failedCalls = 0;
  for (const { name, live } of rows) {
    console.error(name);
    const { title, pairs, failed } = live === undefined ? await passHidden(bench) : await writeBesideTails(bench, name, live);
    const ratios = pairs.map(({ scoped, baseline }) => scoped / baseline);
    const rates = (['scoped', 'baseline'] as const).map((side) => whole(median(pairs.map((pair) => pair[side]))));
    table.push([title, ...rates, median(ratios).toFixed(2), `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`]);
    findings.add(`scoped tails: ${name}`, median(ratios), 'ratio');
    failedCalls += failed;
  }
  await bench.driver.checkBalances();
  console.log(`\nScoped tails, with TLS; medians of ${bench.size.rounds} rounds\n\n${markdownTable(table)}\n`);
  return failedCalls;
}

async function start(scope: CleanupScope, size: typeof FULL): Promise<Bench> {
  const directory = await temporaryDirectory(scope);
  const cluster = await startCluster(scope, { directory, isTls: true, program: () => MAIN });
  const admin = await Ledgerline.connect(cluster.url, cluster.connectTls);
  scope.after(() => admin.close());
  await openAccounts(admin.accounts());
  const shops: Ledgerline[] = [];
  for (let shop = 0; shop < size.tails; shop++) {
    await issue(join(directory, 'certs'), { name: `shop${shop}`, role: 'scoped', days: 1 }, { isNew: true });
    const ledger = await Ledgerline.connect(cluster.url, { tls: tlsFilesOf(`shop${shop}`, directory) });
    scope.after(() => ledger.close());
    shops.push(ledger);
  }
  const pids = cluster.nodes().map(({ pid }) => pid);
  return { size, admin, shops, driver: new Driver(accountPayments(admin, pids)) };
}

/** Runs a warm-up and the rounds. The two sides take turns to go first. */
async function alternate(rounds: number, sides: Record<keyof Pair, (round: number) => Promise<number>>): Promise<Pair[]> {
  const pairs: Pair[] = [];
  for (let round = 0; round <= rounds; round++) {
    const pair =
      round % 2 === 0
        ? { baseline: await sides.baseline(round), scoped: await sides.scoped(round) }
        : { scoped: await sides.scoped(round), baseline: await sides.baseline(round) };
    if (round > 0) pairs.push(pair);
  }
  return pairs;
}

async function passHidden({ size, admin, driver, shops }: Bench): Promise<Measured> {
  const grant = { key: 'hidden', name: 'shop0', keyPrefix: 'shop0:', read: ['merchants:0', 'shop0/*'] };
  const from = (await admin.accounts().grant(grant)).offset + 1;
  await driver.fill(FILL, size.hidden);
  const to = await admin.committedOffset();
  const rateOf = async (ledger: Ledgerline, expected: number): Promise<number> => {
    const startedAt = performance.now();
    let delivered = 0;
    for await (const batch of ledger.tail({ from, to }).batches()) delivered += batch.length;
    assert.equal(delivered, expected);
    return ((to + 1 - from) * 1_000) / (performance.now() - startedAt);
  };
  const sides = { scoped: () => rateOf(shops[0] as Ledgerline, 0), baseline: () => rateOf(admin, to + 1 - from) };
  const pairs = await alternate(size.rounds, sides);
  return { title: 'a scoped tail passes them / a reader receives them', pairs, failed: await driver.resolveFailed() };
}

async function writeBesideTails(bench: Bench, name: string, { load, accountsEach }: LiveTails): Promise<Measured> {
  const { size, admin, driver, shops } = bench;
  const grants = shops.map((_, shop) => {
    const read = Array.from({ length: accountsEach }, (_, at) => idOf(shop * accountsEach + at));
    return admin.accounts().grant({ key: `${name}-${shop}`, name: `shop${shop}`, keyPrefix: `shop${shop}:`, read });
  });
  await Promise.all(grants);
  const counts = { failed: 0, delivered: 0, written: 0 };
  const write = async (round: number): Promise<number> => {
    const timing = round === 0 ? { leadInSeconds: 0, seconds: size.warmUpSeconds } : size.timing;
    const { perSecond, failed } = await driver.uncheckedRound(load, timing, round);
    counts.failed += failed;
    return perSecond;
  };
  const scoped = async (round: number): Promise<number> => {
    const start = await admin.committedOffset();
    const tails = shops.map((ledger) => follow(ledger, start));
    await until(() => tails.every(({ offset }) => offset === start));
    const perSecond = await write(round);
    const end = await admin.committedOffset();
    await until(() => tails.every(({ offset }) => offset === end));
    for (const tail of tails) counts.delivered += await tail.stop();
    counts.written += end - start;
    return perSecond;
  };
  const pairs = await alternate(size.rounds, { scoped, baseline: write });
  const deliveries = `${(counts.delivered / counts.written).toFixed(2)} deliveries a transfer`;
  return { title: `${whole(load.inFlight)} in flight, ${size.tails} live tails / none; ${deliveries}`, pairs, failed: counts.failed };
}

/** Tails from an offset. `stop` resolves to the number of later transactions that were delivered. */
function follow(ledger: Ledgerline, from: number): { readonly offset: number; stop(): Promise<number> } {
  const stopping = new AbortController();
  const read = async (): Promise<number> => {
    let delivered = 0;
    try {
      for await (const { offset, transactions } of ledger.tail({ from, signal: stopping.signal }).pages()) {
        for (const transaction of transactions) if (transaction.offset > from) delivered += transaction.legs?.length ?? 0;
        tail.offset = offset;
      }
    } catch (error) {
      if (!stopping.signal.aborted) throw error;
    }
    return delivered;
  };
  const reading = read();
  const stop = (): Promise<number> => {
    stopping.abort();
    return reading;
  };
  const tail = { offset: 0, stop };
  return tail;
}
