// The second part of `make bench-growth`: searches, statements by value date and a past balance sheet in a large ledger
// of tagged transfers. Every result is compared with the one that the numbers of the transfers imply.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { AccountStatementOptions } from '@ledgerline/client';
import { figure, markdownTable } from '../markdown-table.ts';
import { callWhile, median, rssMiB, whole } from '../measure.ts';
import { untilIdle } from '../server-usage.ts';
import { steadyState } from '../steady-state.ts';
import { AMOUNT, type BooksLedger, MERCHANT, paymentOf } from './books-ledger.ts';
import { all, CONCURRENT_GETS, PAGE_LINES, type Read, readsOf } from './books-reads.ts';
import { IN_FLIGHT } from './measurements.ts';
import { hashOf } from './numbered-ledger.ts';

export interface BooksPlan {
  readonly accounts: number;
  readonly transfers: number;
  readonly samples: number;
  /** How long the writers run alone, before and after each balance sheet. */
  readonly seconds: number;
}

/** Few writers depend on the latency of the node, and many on its throughput. */
const WRITER_COUNTS = [64, IN_FLIGHT];
const PAGES = 20;
const SETTLE_MS_MAX = 120_000;
/** Each differs from the previous one, so that the node cannot reuse its sums. */
const MONTH_ENDS = [3, 6, 9].map((month) => new Date(Date.UTC(2024, month, 1)));

async function timed<T>(work: () => Promise<T>): Promise<readonly [result: T, ms: number]> {
  const began = performance.now();
  return [await work(), performance.now() - began];
}

/** The sorted times of searches for orders of every age. */
async function searchMs({ accounts }: BooksLedger, plan: BooksPlan): Promise<number[]> {
  const times: number[] = [];
  for (let sample = 0; sample < plan.samples; sample++) {
    const { key, tags } = paymentOf(hashOf(sample) % plan.transfers, plan.accounts);
    const [found, ms] = await timed(() => all(accounts.transactions({ tags: { order: tags.order } })));
    assert.deepEqual(
      found.map((transaction) => transaction.key),
      [key],
    );
    times.push(ms);
  }
  return times.sort((left, right) => left - right);
}

/** The time of the first page, and the median time of the later ones. Each is a call of its own, with a cursor. */
async function pageMs({ accounts }: BooksLedger, options: AccountStatementOptions): Promise<{ first: number; later: number }> {
  const times: number[] = [];
  let previous: { readonly cursor: string; readonly balance: bigint } | undefined;
  for (let page = 0; page < PAGES; page++) {
    const [lines, ms] = await timed(() => all(accounts.statement(MERCHANT, { ...options, after: previous?.cursor, limit: PAGE_LINES })));
    if (lines.length < PAGE_LINES && page > 1) break;
    if (previous !== undefined && lines[0] !== undefined) assert.equal(lines[0].balance, previous.balance + AMOUNT);
    previous = lines.at(-1) ?? previous;
    times.push(ms);
  }
  return { first: times[0] as number, later: median(times.slice(1)) };
}

/** The median times of whole statements of wallets, in both orders. Each of their lines is in another log entry. */
async function walletMs({ accounts }: BooksLedger, plan: BooksPlan): Promise<{ inLogOrder: number; byDate: number }> {
  const times: [number[], number[]] = [[], []];
  for (let sample = 0; sample < plan.samples / 10; sample++) {
    // Sample 0 would be the wallet that the writers of earlier measurements have paid millions of times.
    const { from } = paymentOf(hashOf(sample + 1) % plan.transfers, plan.accounts);
    const [, ms] = await timed(() => all(accounts.statement(from, sample % 2 === 0 ? {} : { by: 'effectiveAt' })));
    times[sample % 2]?.push(ms);
  }
  return { inLogOrder: median(times[0]), byDate: median(times[1]) };
}

/** Times `work` beside untagged, undated transfers. `kept` is their rate, relative to that before and after it. */
async function besideWriters<T>({ accounts, pids }: BooksLedger, plan: BooksPlan, inFlight: number, work: () => Promise<T>) {
  let sent = 0;
  const transfer = async (): Promise<number> => {
    const { from } = paymentOf(sent++, plan.accounts);
    await accounts.transfer({ key: randomUUID(), from, to: from === 'wallets:0' ? 'wallets:1' : 'wallets:0', amount: 1n });
    return 1;
  };
  const alone = () => steadyState(transfer, { leadInSeconds: plan.seconds / 4, seconds: plan.seconds, inFlight });
  const before = await alone();
  let isRunning = true;
  let completed = 0;
  const writers = callWhile({ outstanding: inFlight, condition: () => isRunning, call: transfer, onResult: () => void completed++ });
  const [result, ms] = await timed(work);
  const perSecond = (completed / ms) * 1000;
  isRunning = false;
  await writers;
  const after = await alone();
  await untilIdle(pids, SETTLE_MS_MAX);
  return { result, seconds: ms / 1000, kept: perSecond / ((before.perSecond + after.perSecond) / 2) };
}

/** The median time of a read on an idle node. */
async function readMs(read: Read, plan: BooksPlan): Promise<number> {
  const times: number[] = [];
  for (let sample = 0; sample < plan.samples / 10; sample++) times.push((await timed(() => read(sample)))[1]);
  return median(times);
}

/** Repeats each read in a loop of its own, and returns the calls per second of the slowest loop. */
async function loopReads(reads: readonly Read[], seconds: number): Promise<number> {
  const end = performance.now() + seconds * 1000;
  const loop = async (read: Read): Promise<number> => {
    let calls = 0;
    while (performance.now() < end) await read(calls++);
    return calls / seconds;
  };
  return Math.min(...(await Promise.all(reads.map(loop))));
}

async function balanceSheet(ledger: BooksLedger, plan: BooksPlan, effectiveBefore: Date) {
  const { result: tree, ...timing } = await besideWriters(ledger, plan, IN_FLIGHT, () => ledger.accounts.tree({ effectiveBefore }));
  const expected = { all: 0n, merchant: 0n };
  for (let number = 0; number < plan.transfers; number += 11) {
    const { effectiveAt = effectiveBefore, to } = paymentOf(number, plan.accounts);
    if (effectiveAt >= effectiveBefore) continue;
    expected.all += AMOUNT;
    if (to === MERCHANT) expected.merchant += AMOUNT;
  }
  const [merchant, wallets] = tree.children.map(({ assets }) => assets['EUR/2']);
  assert.deepEqual({ all: wallets?.debits, merchant: merchant?.balance }, expected);
  return timing;
}

function row(title: string, value: number, goal?: string, isMet?: boolean): string[] {
  return [title, figure(value), goal ?? '', goal ? (isMet ? 'yes' : 'no') : ''];
}

function limitRow(title: string, value: number, limit: number): string[] {
  return row(title, value, `<= ${limit}`, value <= limit);
}

export async function measureBooks(ledger: BooksLedger, plan: BooksPlan): Promise<string> {
  await untilIdle(ledger.pids, SETTLE_MS_MAX);
  const bytesPerRecord = (await ledger.metric('ledgerline_key_index_memory_bytes')) / (await ledger.metric('ledgerline_key_index_keys'));
  const resident = await rssMiB(ledger.pids[0] as number);
  console.error('searches and statements');
  await searchMs(ledger, { ...plan, samples: plan.samples / 10 });
  const searches = await searchMs(ledger, plan);
  const [p50, p99] = [median(searches), searches[Math.floor(0.99 * searches.length)] as number];
  const firstUndated = (await ledger.accounts.transaction(paymentOf(100, plan.accounts).key))?.timestamp ?? assert.fail();
  await pageMs(ledger, {});
  const inLogOrder = await pageMs(ledger, {});
  const dated = await pageMs(ledger, { by: 'effectiveAt', since: MONTH_ENDS[1] });
  const undated = await pageMs(ledger, { by: 'effectiveAt', since: new Date(firstUndated) });
  const wallet = await walletMs(ledger, plan);
  const reads = readsOf(ledger.accounts, plan);
  const idleRows = [
    limitRow(`${PAGE_LINES} scattered statement lines, ms`, await readMs(reads.statement, plan), 10),
    limitRow(`page of ${PAGE_LINES} of list, ms`, await readMs(reads.list, plan), 5),
    limitRow(`page of ${PAGE_LINES} of tree, ms`, await readMs(reads.tree, plan), 5),
    limitRow('totals of 111 accounts, ms', await readMs(reads.totals, plan), 5),
    row(`${CONCURRENT_GETS} concurrent gets, ms`, await readMs(reads.gets, plan)),
  ];
  const sheets = [];
  for (const date of MONTH_ENDS) {
    console.error(`balance sheet before ${date.toISOString()}`);
    sheets.push(await balanceSheet(ledger, plan, date));
  }
  const [seconds, kept] = [median(sheets.map((sheet) => sheet.seconds)), median(sheets.map((sheet) => sheet.kept))];
  const busyRows = [];
  for (const writers of WRITER_COUNTS) {
    console.error(`${writers} writers beside four readers`);
    const readers = () => loopReads([reads.statement, reads.list, reads.totals, reads.tree], 2 * plan.seconds);
    const busy = await besideWriters(ledger, plan, writers, readers);
    busyRows.push(row(`rate of ${whole(writers)} writers beside four readers, ratio`, busy.kept, '>= 0.7', busy.kept >= 0.7));
    busyRows.push(row('calls per second of the slowest reader', busy.result));
  }
  const ratioRow = (title: string, ms: number) => limitRow(title, ms / inLogOrder.later, 2);
  return markdownTable([
    [`${whole(plan.transfers)} tagged transfers, ${whole(plan.accounts)} accounts`, 'result', 'goal', 'met'],
    limitRow('search for one order, median, ms', p50, 10),
    row('the same, p99, ms', p99),
    limitRow('index memory for each tag, bytes', bytesPerRecord, 2),
    row('resident memory of the node, MiB', resident),
    row('statement of a wallet in log order, ms', wallet.inLogOrder),
    limitRow('by value date, ratio', wallet.byDate / wallet.inLogOrder, 2),
    row(`${PAGE_LINES} lines of a busy account in log order, ms`, inLogOrder.later),
    ratioRow('by value date, backdated lines, ratio', dated.later),
    ratioRow('by value date, undated lines, ratio', undated.later),
    row('by value date, slower first page, ms', Math.max(dated.first, undated.first)),
    limitRow('balance sheet that reads the whole log, s', seconds, 30),
    row('rate of the writers meanwhile, ratio', kept, '>= 0.7', kept >= 0.7),
    ...idleRows,
    ...busyRows,
  ]);
}
