// Derives the measurements of a report from the events and calls of a run: the timeline, latencies, and the recovery
// from each fault.

import type { Lane, TimelineData } from '../../timeline/timeline-data.ts';
import { writeGaps } from '../check/availability.ts';
import { type Call, isWrite } from '../record/calls.ts';
import type { FaultEvent, RunEvent } from '../record/run-record.ts';

/** A chart has at most this many points, and an interval is never shorter than `INTERVAL_MS_MIN`. */
const POINTS_MAX = 4_000;
const INTERVAL_MS_MIN = 250;
/** Shorter gaps between acknowledgements occur without any fault. */
export const GAP_MS_MIN = 100;

export interface FaultRecovery {
  readonly fault: FaultEvent;
  /** The longest unavailability, as the checker counts it, between the start of the fault and the recovery, or 0. */
  readonly longestGapMs: number;
  /** From the end of the step's last fault until the recovery. `undefined` if that never happened. */
  readonly recoveryMs: number | undefined;
}

export interface Analysis {
  /** The start of the load, on the clock of the history. */
  readonly start: number;
  readonly timeline: TimelineData;
  readonly recoveries: readonly FaultRecovery[];
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

interface Period {
  readonly start: number;
  readonly end: number;
}

interface FinishedWrite extends Period {
  /** A decline counts, because the cluster committed it. */
  readonly isAcknowledged: boolean;
}

export function analyze(events: readonly RunEvent[], calls: readonly Call[]): Analysis {
  const writes = calls
    .filter(isWrite)
    .flatMap(({ start, end, outcome }) =>
      end === undefined ? [] : [{ start, end, isAcknowledged: outcome === 'ok' || outcome === 'declined' }],
    );
  const period = loadPeriod(events);
  const faults = events.filter((event) => event.kind === 'fault').sort((left, right) => left.start - right.start);
  const secondsOf = (time: number): number => Math.round(Math.min(period.end, Math.max(period.start, time)) - period.start) / 1000;
  const acknowledged = writes.filter(({ isAcknowledged }) => isAcknowledged);
  const timeline: TimelineData = {
    seconds: secondsOf(period.end),
    faults: faults.map(({ name, description, victims, start, end, step }, at) => {
      const row = at - faults.findIndex((other) => other.step === step);
      return { name, description, victims, from: secondsOf(start), to: secondsOf(end), row };
    }),
    lanes: [...nodeLanes(events, secondsOf), ...instanceLanes(events, secondsOf)],
    series: seriesOf(writes, period),
  };
  const gaps = writeGaps(calls, events, GAP_MS_MIN);
  const recoveries = faults.map((fault) => {
    const recovered = events.find((event) => event.kind === 'recovered' && event.step === fault.step);
    const end = recovered?.kind === 'recovered' ? recovered.time : undefined;
    // A step ends with an acknowledgement, so a gap that starts there belongs to the next step.
    const during = gaps.filter((gap) => gap.end > fault.start && gap.start < (end ?? period.end) - GAP_MS_MIN);
    const longestGapMs = Math.max(0, ...during.map((gap) => gap.unavailableMs));
    const healedAt = Math.max(...faults.filter(({ step }) => step === fault.step).map((other) => other.end));
    return { fault, longestGapMs, recoveryMs: end === undefined ? undefined : Math.max(0, end - healedAt) };
  });
  return { start: period.start, timeline, recoveries, ...latencies(acknowledged) };
}

/** A run that crashed has no event for the end of its load, so the last event serves instead. */
function loadPeriod(events: readonly RunEvent[]): Period {
  const timeOf = (event: RunEvent | undefined): number => (event?.kind === 'fault' ? event.end : (event?.time ?? 0));
  const load = (state: string) => events.find((event) => event.kind === 'load' && event.state === state);
  const start = timeOf(load('started') ?? events[0]);
  // This fault stops the built-in load before it begins.
  const siteLoss = events.find((event) => event.kind === 'fault' && event.name === 'lose-site');
  return { start, end: Math.max(start + INTERVAL_MS_MIN, timeOf(siteLoss), timeOf(load('stopped') ?? events.at(-1))) };
}

function nodeLanes(events: readonly RunEvent[], secondsOf: (time: number) => number): Lane[] {
  const changes = events.filter((event) => event.kind === 'node');
  const end = secondsOf(Number.POSITIVE_INFINITY);
  const nodes = [...new Set(changes.map(({ node }) => node))].sort(byNumber);
  return nodes.map((name): Lane => {
    const own = changes.filter(({ node }) => node === name);
    const spans = own.map(({ role, term, time }, at) => ({
      role,
      term,
      from: secondsOf(time),
      to: secondsOf(own[at + 1]?.time ?? Number.POSITIVE_INFINITY),
    }));
    const wins = spans
      .filter(({ role }) => role === 'leader')
      .filter(({ term, from }, at, all) => from > 0 && from < end && term !== all[at - 1]?.term);
    return {
      name,
      roles: spans.filter(({ role, from, to }) => role !== 'removed' && to > from),
      elections: wins.map(({ from, term }) => ({ at: from, term })),
    };
  });
}

function instanceLanes(events: readonly RunEvent[], secondsOf: (time: number) => number): Lane[] {
  const changes = events.filter((event) => event.kind === 'instance');
  // The runs of version 0.2.0 name their instances only as victims.
  const victims = events
    .flatMap((event) => (event.kind === 'fault' ? event.victims : []))
    .filter((name) => /^(service|gateway)-/.test(name));
  return [...new Set([...changes.map(({ name }) => name), ...victims])].sort(byNumber).map((name) => {
    const own = [{ state: 'up', time: 0 }, ...changes.filter((change) => change.name === name)];
    const spans = own.map(({ state, time }, at) => ({
      role: state,
      from: secondsOf(time),
      to: secondsOf(own[at + 1]?.time ?? Number.POSITIVE_INFINITY),
    }));
    return { name, roles: spans.filter(({ from, to }) => to > from), elections: [] };
  });
}

function byNumber(left: string, right: string): number {
  return left.localeCompare(right, 'en', { numeric: true });
}

function seriesOf(writes: readonly FinishedWrite[], { start, end }: Period): TimelineData['series'] {
  const count = Math.min(POINTS_MAX, Math.floor((end - start) / INTERVAL_MS_MIN));
  const intervalMs = (end - start) / count;
  // Each point is the middle of its interval. The first and the last interval are half as long, and are scaled.
  const groups = Array.from({ length: count + 1 }, (): FinishedWrite[] => []);
  for (const write of writes) if (write.end >= start && write.end <= end) groups[Math.round((write.end - start) / intervalMs)]?.push(write);
  const perSecond = (writeCount: number, at: number): number => Math.round((writeCount * (at % count === 0 ? 2000 : 1000)) / intervalMs);
  const acknowledged = groups.map((group) => group.filter(({ isAcknowledged }) => isAcknowledged));
  const percentiles = acknowledged.map(latencies);
  return {
    time: groups.map((_, at) => Math.round(at * intervalMs) / 1000),
    acknowledgedPerSecond: acknowledged.map(({ length }, at) => perSecond(length, at)),
    failedPerSecond: groups.map(({ length }, at) => perSecond(length - (acknowledged[at]?.length ?? 0), at)),
    p50Ms: percentiles.map(({ p50Ms }) => p50Ms),
    p99Ms: percentiles.map(({ p99Ms }) => p99Ms),
  };
}

/** Nearest-rank percentiles. They are at least 0.1 ms, because the chart is logarithmic. */
function latencies(writes: readonly Period[]): { p50Ms: number | null; p99Ms: number | null } {
  const sorted = Float64Array.from(writes, ({ start, end }) => end - start).sort();
  const at = (share: number): number | null => {
    const ms = sorted[Math.ceil(sorted.length * share) - 1];
    return ms === undefined ? null : Math.max(1, Math.round(ms * 10)) / 10;
  };
  return { p50Ms: at(0.5), p99Ms: at(0.99) };
}
