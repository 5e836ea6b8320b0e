// Measures how fast the leader packs an existing archive, and how much that slows down writers.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../support/processes.ts';
import { figure } from '../markdown-table.ts';
import { closedLoop, MiB, median, whole } from '../measure.ts';
import {
  BALANCES_TRANSACTIONS_MIN,
  type BuiltHistory,
  CHUNK_PAYMENTS,
  countBefore,
  midnightsOf,
  offsetOf,
  paymentOf,
  totalOf,
} from './history.ts';
import { startMeter } from './results.ts';
import { NODE, PARTITION_URL, type Site, STEP_MS_MAX } from './site.ts';

/** The packer leaves fewer than 100 chunks unpacked. */
const UNPACKED_PAYMENTS_MAX = 100 * CHUNK_PAYMENTS;
const ROUNDS = 5;
/** Short, so that a request that the proxy holds for one round does not time out. */
const ROUND_SECONDS = 2;
const WRITERS = 64;

/** The highest `offset` among the node's log lines of this event, or 0. */
async function loggedOffset(file: string, event: string): Promise<number> {
  const lines = (await readFile(file, 'utf8')).split('\n').slice(0, -1);
  return Math.max(0, ...lines.filter((line) => line.includes(`"${event}"`)).map((line) => (JSON.parse(line) as { offset: number }).offset));
}

/** Starts the node, and waits for its background uploads. Returns a summary, which is empty without packs. */
export async function settle(site: Site, history: BuiltHistory, hasPacks: boolean): Promise<string> {
  const cluster = await site.prepareArchiving();
  await site.start(cluster);
  const meter = startMeter(site);
  const waitFor = (event: string, offset: number): Promise<void> => {
    const isLogged = async (): Promise<boolean> => {
      assert.ok(cluster.isRunning(NODE), 'the node is running');
      return (await loggedOffset(cluster.logFile(NODE), event)) >= offset;
    };
    return until(`the node logs ${event} for offset ${offset} or later`, isLogged, STEP_MS_MAX);
  };
  let summary = '';
  if (hasPacks) {
    const packedPayments = history.payments - UNPACKED_PAYMENTS_MAX;
    if (packedPayments > 0) await waitFor('archive-pack-uploaded', offsetOf(history, packedPayments));
    const { seconds, requests } = meter();
    const counts = midnightsOf(history).map((timeMs) => countBefore(history, timeMs));
    const last = counts.findLast((count) => Math.min(count, packedPayments - count) > BALANCES_TRANSACTIONS_MIN);
    if (last !== undefined) await waitFor('archive-balances-uploaded', offsetOf(history, last - BALANCES_TRANSACTIONS_MIN));
    const [packs, balances] = [await site.s3.list(`${PARTITION_URL}/packs`), await site.s3.list(`${PARTITION_URL}/balances`)];
    const packBytes = packs.reduce((sum, { bytes }) => sum + bytes, 0);
    summary = [
      `Packing took ${figure(seconds)} s and ${whole(requests)} requests, at ${whole(history.payments / CHUNK_PAYMENTS / seconds)} chunks per second.`,
      `The ${packs.length} packs have ${figure(packBytes / MiB)} MiB, ${figure(packBytes / history.chunkBytes)} of the size of the chunks.`,
      `The balances of ${balances.length} days were stored after another ${figure(meter().seconds - seconds)} s.`,
    ].join('\n');
  }
  await until('the archive has a snapshot', async () => (await site.s3.list(`${PARTITION_URL}/snapshots`)).length > 0, STEP_MS_MAX);
  return summary;
}

/**
 * Deletes the packs, so that the node packs again. In every other round, the proxy pauses the packer by holding its
 * requests for old chunks. This extends the ledger, so it must be the last step.
 */
export async function writers(site: Site, history: BuiltHistory, hasPacks: boolean): Promise<string> {
  await site.stop();
  for (const url of [`${PARTITION_URL}/packs`, `${PARTITION_URL}/balances`])
    for (const { name } of await site.s3.list(url)) await site.s3.delete(`${url}/${name}`);
  const chunks = history.payments / CHUNK_PAYMENTS;
  const held: (() => void)[] = [];
  let [isPaused, chunkReads, next] = [true, 0, history.payments];
  site.proxy.onGet = (path) => {
    if (!(Number(/(\d+)\.chunk$/.exec(path)?.[1]) < chunks)) return undefined;
    chunkReads++;
    return isPaused ? new Promise((resume) => held.push(resume)) : undefined;
  };
  const accounts = (await site.restart()).accounts();
  const call = () => accounts.transfer(paymentOf(next++)).then(() => true);
  const round = async (isPacking: boolean): Promise<{ rate: number; reads: number }> => {
    isPaused = !isPacking;
    if (isPacking) for (const resume of held.splice(0)) resume();
    // The packer needs a moment to stop or to resume.
    await sleep(200);
    const before = chunkReads;
    const { acknowledged, seconds } = await closedLoop({ outstanding: WRITERS, seconds: ROUND_SECONDS, call });
    return { rate: acknowledged / seconds, reads: (chunkReads - before) / seconds };
  };
  await round(true);
  const rounds: { ratio: number; rate: number; reads: number }[] = [];
  while (rounds.length < ROUNDS) {
    const [paused, packing] = [await round(false), await round(true)];
    // In this round, the packer may have run out of work.
    if (chunkReads >= chunks - UNPACKED_PAYMENTS_MAX / CHUNK_PAYMENTS) break;
    rounds.push({ ...packing, ratio: packing.rate / paused.rate });
  }
  site.proxy.onGet = undefined;
  assert.equal((await accounts.totals()).assets['EUR/2']?.credits, totalOf(next));
  if (rounds.length === 0) return 'Writers were not measured, because the backlog of the packer did not last for one round.';
  const of = (field: 'ratio' | 'rate' | 'reads'): string => figure(median(rounds.map((one) => one[field])));
  return [
    `With ${WRITERS} in flight, \`transfer\` reached ${of('rate')} per second while the node read ${of('reads')} old chunks per second.`,
    `That is ${of('ratio')} of the rate with the packer paused${hasPacks ? ', and the goal is 0.90' : ', if this build has one'}.`,
    `The ratios of the alternating rounds were ${rounds.map(({ ratio }) => figure(ratio)).join(', ')}.`,
  ].join('\n');
}
