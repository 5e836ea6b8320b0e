// The reads of an aged ledger. Each starts with cold caches, and its result is checked against the history.
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Ledgerline } from '@ledgerline/client';
import { RESTORED_FROM_FILE } from '../../../log/identity/backup-markers-file.ts';
import { liftDrill } from '../../support/drill.ts';
import { until } from '../../support/processes.ts';
import {
  amountOf,
  type BuiltHistory,
  countBefore,
  DAY_PAYMENTS,
  midnightsOf,
  offsetOf,
  periodOf,
  SHOP_STRIDE,
  timeOf,
  totalOf,
  YEAR_PAYMENTS,
} from './history.ts';
import { type Cost, costOf, extrapolate, type Row, startMeter } from './results.ts';
import { ARCHIVE_URL, NODE, PARTITION_URL, type Site, STEP_MS_MAX } from './site.ts';
import type { TailJob } from './tail-reader.ts';

/** The size of a named key in a snapshot. */
const KEY_BYTES = 41;

export const READS = { sheet, statement, tail, verify, restore };

async function checkTotals(ledger: Ledgerline, count: number, bound: { asOf?: Date; effectiveBefore?: Date } = {}): Promise<void> {
  const total = totalOf(count);
  assert.deepEqual({ ...(await ledger.accounts().totals(bound)).assets['EUR/2'] }, { debits: total, credits: total, balance: 0n });
}

/** A report reads the log from its time to the next stored balances, or else to the end. */
async function sheet(site: Site, history: BuiltHistory, hasPacks: boolean): Promise<Row[]> {
  const stored = (await site.s3.list(`${PARTITION_URL}/balances`)).map(({ name }) => Number.parseInt(basename(name), 10));
  const stops = [...stored.map((offset) => Math.min(offset - history.firstOffset, history.payments)), history.payments];
  const stopAfter = (count: number): number => Math.min(...stops.filter((stop) => stop > count));
  const measure = async (count: number, bound: Parameters<typeof checkTotals>[2]): Promise<Cost> => {
    const ledger = await site.restart();
    return costOf(site, () => checkTotals(ledger, count, bound));
  };
  const asOf = (timeMs: number) => measure(countBefore(history, timeMs + 1), { asOf: new Date(timeMs) });
  const fixed = await asOf(timeOf(history, stopAfter(0) - 50));
  const rows: Row[] = [{ what: 'balance sheet, fixed cost', cost: fixed }];
  const [midnightMs] = midnightsOf(history);
  const places = {
    'start of the history': history.startMs,
    ...(midnightMs === undefined ? {} : { 'just after midnight': midnightMs + 2_000 }),
  };
  for (const [place, timeMs] of Object.entries(places)) {
    const [cost, count] = [await asOf(timeMs), countBefore(history, timeMs)];
    const seconds = extrapolate(cost, (hasPacks ? DAY_PAYMENTS : YEAR_PAYMENTS) / (stopAfter(count) - count), fixed);
    rows.push({ what: `balance sheet, ${place}`, cost, extrapolated: { seconds, to: hasPacks ? 'any age' : 'a year ago' }, goal: '1 min' });
  }
  const { end } = periodOf(history);
  return [...rows, { what: 'balance sheet, closed period', cost: await measure(end, { effectiveBefore: new Date(timeOf(history, end)) }) }];
}

async function statement(site: Site, history: BuiltHistory): Promise<Row[]> {
  const ledger = await site.restart();
  let [number, balance] = [0, 0];
  const cost = await costOf(site, async () => {
    for await (const line of ledger.accounts().statement('shop', { signal: AbortSignal.timeout(STEP_MS_MAX) })) {
      balance += amountOf(number);
      assert.ok(line.offset === offsetOf(history, number) && line.balance === BigInt(balance), 'a line matches its payment');
      number += SHOP_STRIDE;
    }
  });
  assert.equal(number, history.payments);
  const extrapolated = { seconds: extrapolate(cost, (31 * DAY_PAYMENTS) / history.payments), to: 'a month' };
  return [{ what: 'statement of a busy account', cost, extrapolated, goal: '5 min' }];
}

async function tail(site: Site, history: BuiltHistory): Promise<Row[]> {
  await site.restart();
  const job: TailJob = { url: site.url, history, timeoutMs: STEP_MS_MAX };
  const reader = fork(new URL('./tail-reader.js', import.meta.url), [JSON.stringify(job)]);
  const exited = once(reader, 'exit');
  await Promise.race([once(reader, 'message'), exited]);
  const cost = await costOf(site, async () => assert.deepEqual(await exited, [0, null], 'the tail matches the payments'));
  const extrapolated = { seconds: extrapolate(cost, YEAR_PAYMENTS / history.payments), to: 'a year' };
  return [{ what: 'tail from offset 1', cost, extrapolated, goal: '1 h' }];
}

/** The fixed cost is the start of the command and its plan, which end with the first request for a snapshot. */
async function verify(site: Site, history: BuiltHistory): Promise<Row[]> {
  await site.stop();
  const meter = startMeter(site);
  let planning: Cost | undefined;
  site.proxy.onGet = (path) => {
    if (path.endsWith('.snapshot')) planning ??= meter();
    return undefined;
  };
  const { sound } = JSON.parse(await site.command('backup', 'verify', ARCHIVE_URL, '-o', 'json')) as { sound: boolean };
  const cost = meter();
  site.proxy.onGet = undefined;
  assert.ok(sound && planning !== undefined, 'the archive is sound, and has a snapshot');
  const extrapolated = { seconds: extrapolate(cost, YEAR_PAYMENTS / history.payments, planning), to: 'a year' };
  return [{ what: '`backup verify`', cost, extrapolated, goal: '1 h' }];
}

/**
 * A node completes a snapshot when the log since the previous one is as large as that snapshot. After a year, a restore
 * therefore downloads the keys of a year, and at worst as many bytes of log.
 */
async function restore(site: Site, history: BuiltHistory): Promise<Row[]> {
  await site.stop();
  const measure = async (count: number): Promise<Record<'planning' | 'cost' | 'startup', Cost>> => {
    const cluster = await site.prepare('restored');
    const target = count === history.payments ? [] : ['--to', String(offsetOf(history, count - 1))];
    const isPlanned = (): boolean => existsSync(join(cluster.dataDirectory(NODE), RESTORED_FROM_FILE));
    const [planning, cost] = await Promise.all([
      costOf(site, () => until('the restore has made its plan', isPlanned, STEP_MS_MAX)),
      costOf(site, () => site.command('restore', ARCHIVE_URL, '--drill', '--config', cluster.configFile(NODE), ...target)),
    ]);
    await liftDrill(cluster.dataDirectory(NODE));
    const startup = await costOf(site, async () => checkTotals(await site.start(cluster), count));
    await site.stop();
    await rm(join(site.directory, 'restored'), { recursive: true });
    return { planning, cost, startup };
  };
  // The only snapshot is at the end of the history, so an earlier target is restored from the log.
  const [empty, snapshot, log] = [await measure(1), await measure(history.payments), await measure(history.payments - 1)];
  const [keysFactor, logFactor] = [YEAR_PAYMENTS / history.payments, (YEAR_PAYMENTS * KEY_BYTES) / history.logBytes];
  const row = (what: string, part: 'cost' | 'startup', from: typeof log): Row => {
    const seconds = extrapolate(from[part], from === log ? logFactor : keysFactor, part === 'cost' ? from.planning : empty.startup);
    return { what, cost: from[part], extrapolated: { seconds, to: 'after a year' } };
  };
  return [
    { ...row('`restore`, snapshot', 'cost', snapshot), goal: '30 min, with the next row' },
    row('`restore`, log after the snapshot', 'cost', log),
    row('first start, load of the snapshot', 'startup', snapshot),
    row('first start, replay of the log', 'startup', log),
  ];
}
