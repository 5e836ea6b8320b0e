// Helpers for the cluster benchmarks: closed-loop and open-loop load, bulk filling, medians, and the result table.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type Accounts, Ledgerline, LedgerlineError, type TransactionInput } from '@ledgerline/client';
import { tableText } from '../../cmd/shared/table.ts';
import { DevCluster, type DevClusterOptions } from '../../cmd/testkit/dev-cluster.ts';
import { cpuTimesOf } from '../support/process-times.ts';
import { arrivals } from './arrivals.ts';

const KiB = 1024;
export const MiB = 1024 * KiB;
/** The default payload size of a transaction. */
export const PAYLOAD_BYTES = 256;
/** A generous deadline, so that slow calls are measured instead of failing. */
const DEADLINE_MS = 120_000;
const POLL_MS = 200;
const QUIET_MS = 4_000;
/** The deadline of one attempt to reach a node that is starting. It is short, so that no client backoff is measured. */
const ATTEMPT_MS = 300;

export function median(values: readonly number[]): number {
  return [...values].sort((left, right) => left - right)[values.length >> 1] ?? Number.NaN;
}

/** Such as `1,234`. */
export function whole(value: number): string {
  return Math.round(value).toLocaleString('en');
}

/** One row of a benchmark's table: the measurement, its result, and its goal (`''` for none). */
export interface Result {
  readonly what: string;
  readonly measured: string;
  readonly goal: string;
  /** `undefined` if there is no goal, or the run was too small to be conclusive. */
  readonly isMet?: boolean | undefined;
}

export function printResults(results: readonly Result[]): void {
  const rows = results.map(({ what, measured, goal, isMet }) => [what, measured, goal, isMet === undefined ? '' : isMet ? 'yes' : 'NO']);
  console.log(tableText({ columns: ['what', 'measured', 'goal', 'met'], rows }));
}

export interface Load {
  readonly outstanding: number;
  readonly seconds: number;
  readonly keyOf?: (number: number) => string;
  /** The payload size. Default: `PAYLOAD_BYTES`. */
  readonly bytes?: number;
}

export interface LoadResult {
  readonly acknowledged: number;
  readonly seconds: number;
  /** Microseconds. */
  readonly latency: RecordableHistogram;
  readonly longestGapMs: number;
}

/** Submits in a closed loop for `seconds`. */
export function load(ledger: Ledgerline, { outstanding, seconds, keyOf, bytes = PAYLOAD_BYTES }: Load): Promise<LoadResult> {
  const data = new Uint8Array(bytes).fill(120);
  let next = 0;
  const call = async (): Promise<boolean> => {
    const key = keyOf?.(next++);
    try {
      await ledger.submit({ type: 'bench', data, ...(key === undefined ? {} : { key }) });
      return true;
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      return false;
    }
  };
  return closedLoop({ outstanding, seconds, call });
}

interface LoadLoop<T> {
  readonly outstanding: number;
  /** Checked before every call. */
  readonly condition: () => boolean;
  /** `caller` is counted from 0. */
  readonly call: (caller: number) => Promise<T>;
  /** Runs directly before the caller's next call. The times are from `performance.now()`. */
  readonly onResult?: (result: T, sent: number, now: number) => void;
}

/** Keeps `outstanding` calls in flight while `condition` holds, and waits for the last ones. Rejects on a failure. */
export async function callWhile<T>({ outstanding, condition, call, onResult }: LoadLoop<T>): Promise<void> {
  const caller = async (_: undefined, number: number): Promise<void> => {
    while (condition()) {
      const sent = performance.now();
      const result = await call(number);
      onResult?.(result, sent, performance.now());
    }
  };
  await Promise.all(Array.from({ length: outstanding }, caller));
}

/** Opens `count` accounts in EUR/2, as fast as possible. */
export function openMany(accounts: Accounts, count: number, idOf: (number: number) => string): Promise<void> {
  let next = 0;
  const account = () => ({ id: idOf(next++), asset: 'EUR/2' });
  const call = () => accounts.open(Array.from({ length: Math.min(1000, count - next) }, account));
  return callWhile({ outstanding: 4, condition: () => next < count, call });
}

interface ClosedLoop extends Pick<Load, 'outstanding' | 'seconds'> {
  /** Resolves to whether the call was acknowledged. `caller` is counted from 0. */
  readonly call: (caller: number) => Promise<boolean>;
}

/** Keeps `outstanding` calls in flight for `seconds`. */
export async function closedLoop({ outstanding, seconds, call }: ClosedLoop): Promise<LoadResult> {
  const latency = createHistogram();
  const began = performance.now();
  const until = began + seconds * 1000;
  let acknowledged = 0;
  let longestGap = 0;
  let lastAcknowledged = began;
  const onResult = (isAcknowledged: boolean, sent: number, now: number): void => {
    if (!isAcknowledged) return;
    recordMs(latency, now - sent);
    longestGap = Math.max(longestGap, now - lastAcknowledged);
    lastAcknowledged = now;
    acknowledged++;
  };
  await callWhile({ outstanding, condition: () => performance.now() < until, call, onResult });
  return { acknowledged, seconds: (performance.now() - began) / 1000, latency, longestGapMs: longestGap };
}

/** Runs rounds of `load`. Returns the medians of their rates and percentiles, and the lowest and highest rate. */
export async function throughput(ledger: Ledgerline, options: Load & { readonly rounds: number }) {
  const rates: number[] = [];
  const p50: number[] = [];
  const p99: number[] = [];
  let acknowledged = 0;
  for (let round = 0; round < options.rounds; round++) {
    const result = await load(ledger, options);
    acknowledged += result.acknowledged;
    rates.push(result.acknowledged / result.seconds);
    p50.push(result.latency.percentile(50) / 1000);
    p99.push(result.latency.percentile(99) / 1000);
  }
  return { acknowledged, rate: median(rates), low: Math.min(...rates), high: Math.max(...rates), p50Ms: median(p50), p99Ms: median(p99) };
}

/** Submits `count` transactions concurrently, and rejects on the first failure. `isEnough` can stop it early. */
export async function fill(
  ledger: Ledgerline,
  options: {
    readonly count: number;
    readonly outstanding: number;
    readonly inputOf: (number: number) => TransactionInput;
    readonly isEnough?: () => boolean;
  },
): Promise<void> {
  let next = 0;
  await callWhile({
    outstanding: options.outstanding,
    condition: () => next < options.count && options.isEnough?.() !== true,
    call: () => ledger.submit(options.inputOf(next++), { deadlineMs: DEADLINE_MS }),
  });
}

/**
 * Submits at a fixed rate until `until` settles, and rejects on the first failure. Latencies are in microseconds since
 * the scheduled time.
 */
export async function steady(ledger: Ledgerline, perSecond: number, until: Promise<unknown>): Promise<RecordableHistogram> {
  const data = new Uint8Array(PAYLOAD_BYTES).fill(120);
  const call = async (): Promise<true> => {
    await ledger.submit({ type: 'bench', data }, { deadlineMs: DEADLINE_MS });
    return true;
  };
  return (await arrivals({ perSecond, until, call })).latency;
}

function recordMs(latency: RecordableHistogram, ms: number): void {
  latency.record(Math.max(1, Math.round(ms * 1000)));
}

/** Starts a cluster whose nodes run with these Node.js options. */
export async function startWith(nodeOptions: string, options: DevClusterOptions): Promise<DevCluster> {
  const before = process.env.NODE_OPTIONS ?? '';
  process.env.NODE_OPTIONS = `${before} ${nodeOptions}`;
  try {
    return await DevCluster.start(options);
  } finally {
    process.env.NODE_OPTIONS = before;
  }
}

/** Connects with a long deadline, because a new cluster must bootstrap first. */
export function connect(url: string, sdk = Ledgerline): Promise<Ledgerline> {
  return sdk.connect(url, { deadlineMs: DEADLINE_MS, defaultDeadlineMs: DEADLINE_MS });
}

/** Resolves as soon as a cluster that is starting answers a linearizable read. */
export async function connectWhenServing(url: string, sdk = Ledgerline): Promise<Ledgerline> {
  const ledger = await persist(() => sdk.connect(url, { deadlineMs: ATTEMPT_MS, defaultDeadlineMs: DEADLINE_MS }));
  await persist(() => ledger.committedOffset({ deadlineMs: ATTEMPT_MS }));
  return ledger;
}

/** Retries a call of the SDK until it succeeds. */
async function persist<T>(attempt: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      await delay(2);
    }
  }
}

/** Resolves when every node has the same log, and has applied it. */
export async function everyNodeCaughtUp(ledger: Ledgerline): Promise<void> {
  for (;;) {
    const { partitions } = await ledger.status();
    const isBehind = partitions.some(({ nodes }) => nodes.some(({ role, applied, last }) => role === 'unreachable' || applied < last));
    if (!isBehind && partitions.every(({ leader, nodes }) => leader !== '' && new Set(nodes.map(({ last }) => last)).size === 1)) return;
    await delay(POLL_MS);
  }
}

/** Resolves when no node has finished a snapshot for a while, so that probably none is in progress. */
export async function noNewSnapshot(ledger: Ledgerline): Promise<void> {
  const newest = async (): Promise<string> => {
    const nodes = await ledger.snapshots().list();
    return nodes.map(({ snapshots }) => snapshots?.[0]?.index ?? 0).join();
  };
  for (let before = ''; ; ) {
    const now = await newest();
    if (now === before) return;
    before = now;
    await delay(QUIET_MS);
  }
}

/** The resident memory of a process, in MiB. */
export async function rssMiB(pid: number): Promise<number> {
  const { stdout } = await promisify(execFile)('ps', ['-o', 'rss=', '-p', String(pid)]);
  return Number(stdout) / KiB;
}

/** User and system time of all threads of a process. */
export function cpuSeconds(pid: number): number {
  const { ownMs } = cpuTimesOf(pid) ?? assert.fail(`cannot read the CPU time of process ${pid}`);
  return ownMs / 1000;
}
