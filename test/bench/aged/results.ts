// Measures a step of the benchmark, and formats the results.
import { figure, markdownTable } from '../markdown-table.ts';
import { MiB, whole } from '../measure.ts';
import type { Site } from './site.ts';

export interface Cost {
  readonly seconds: number;
  readonly requests: number;
  readonly bytes: number;
}

export interface Row {
  readonly what: string;
  readonly cost: Cost;
  readonly extrapolated?: { readonly seconds: number; readonly to: string };
  readonly goal?: string;
}

/** Returns a function that reports the cost since this call. It includes the background requests of a running node. */
export function startMeter({ proxy }: Site): () => Cost {
  const [beganAt, { requests, bytes }] = [performance.now(), proxy];
  return () => ({ seconds: (performance.now() - beganAt) / 1000, requests: proxy.requests - requests, bytes: proxy.bytes - bytes });
}

export async function costOf(site: Site, step: () => Promise<unknown>): Promise<Cost> {
  const meter = startMeter(site);
  await step();
  return meter();
}

/** Multiplies the part of a time that exceeds the fixed cost, and at least half, so that noise cannot hide it. */
export function extrapolate(cost: Cost, factor: number, fixed?: Cost): number {
  const fixedSeconds = Math.min(fixed?.seconds ?? 0, cost.seconds / 2);
  return fixedSeconds + (cost.seconds - fixedSeconds) * factor;
}

function durationText(seconds: number): string {
  if (seconds < 120) return `${figure(seconds)} s`;
  return seconds < 7_200 ? `${figure(seconds / 60)} min` : `${figure(seconds / 3_600)} h`;
}

export function tableOf(chunks: number, rows: readonly Row[]): string {
  const cells = rows.map(({ what, cost, extrapolated, goal = '' }) => [
    what,
    whole(cost.requests),
    figure(cost.bytes / MiB),
    durationText(cost.seconds),
    extrapolated === undefined ? '' : `${extrapolated.to}: ${durationText(extrapolated.seconds)}`,
    goal,
  ]);
  return markdownTable([[`${whole(chunks)} chunks`, 'requests', 'MiB read', 'time', 'extrapolated', 'goal'], ...cells]);
}
