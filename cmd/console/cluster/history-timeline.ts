// Converts the accumulated history into the input of the timeline, and into the list of events that is its text
// alternative. These are pure functions.
import type { ActivityInterval } from '@ledgerline/client';
import type { Lane, TimelineData } from '../../timeline/timeline-data.ts';
import { type History, type NodeRun, WINDOW_MS } from './history.ts';

export interface ClusterEvent {
  /** Milliseconds since 1970. */
  readonly at: number;
  /** The event began at an unknown time before `at`. */
  readonly isEarlier?: boolean;
  readonly text: string;
}

/** The lanes show one partition. The series cover all partitions. */
export function timelineOf(
  history: History,
  { partition, windowMs }: { readonly partition: number; readonly windowMs: number },
): TimelineData {
  const ids = new Set([...history.runs, ...history.outages].map(({ id }) => id));
  const lanes = [...ids]
    .sort((left, right) => left.localeCompare(right, 'en', { numeric: true }))
    .map((id) => laneOf(history, id, partition));
  const start = (history.at - windowMs) / 1000;
  return { start, seconds: windowMs / 1000, faults: [], lanes, series: seriesOf(history, lanes, start) };
}

function laneOf({ runs, outages }: History, id: string, partition: number): Lane {
  const roles = runs
    .filter((run) => run.id === id)
    .flatMap((run) => {
      const changes = run.roleChanges.filter((change) => change.partition === partition);
      return changes.map(({ at, role, term }, position) => ({
        from: (at + run.skewMs) / 1000,
        to: ((changes[position + 1]?.at ?? run.now) + run.skewMs) / 1000,
        role: role === 'pre-candidate' ? 'candidate' : role,
        term,
      }));
    });
  const silences = outages
    .filter((outage) => outage.id === id)
    .map(({ from, to }) => ({ from: from / 1000, to: to / 1000, role: 'unreachable' }));
  const elections = roles.filter(({ role }) => role === 'leader').map(({ from, term }) => ({ at: from, term }));
  return { name: id, roles: [...roles, ...silences], elections };
}

function seriesOf({ runs }: History, lanes: readonly Lane[], start: number): TimelineData['series'] {
  const bySecond = new Map<number, ActivityInterval[]>();
  for (const { intervals, skewMs } of runs)
    for (const interval of intervals) {
      const second = Math.round((interval.at + skewMs) / 1000);
      bySecond.set(second, [...(bySecond.get(second) ?? []), interval]);
    }
  // The nodes respond at slightly different times, so the newest second may be complete on only some of them.
  const end = Math.floor(Math.max(0, ...runs.map(lastSeen)) / 1000 - 0.25);
  const time = Array.from({ length: Math.max(0, end - Math.ceil(start)) }, (_, position) => Math.ceil(start) + position);
  const seconds = time.map((second) => bySecond.get(second) ?? (isObserved(lanes, second + 0.5) ? [] : undefined));
  const sum = (field: 'acknowledged' | 'failed') =>
    seconds.map((intervals) => intervals?.reduce((total, one) => total + one[field], 0) ?? null);
  // Percentiles cannot be merged, so the series shows the slowest node.
  const worst = (field: 'p50Ms' | 'p99Ms') =>
    seconds.map(
      (intervals = []) => Math.max(0, ...intervals.filter(({ acknowledged }) => acknowledged > 0).map((one) => one[field])) || null,
    );
  return { time, acknowledgedPerSecond: sum('acknowledged'), failedPerSecond: sum('failed'), p50Ms: worst('p50Ms'), p99Ms: worst('p99Ms') };
}

/** A second without writes counts as zero, unless a node whose history is missing may have been the leader. */
function isObserved(lanes: readonly Lane[], at: number): boolean {
  const roles = lanes.map((lane) => lane.roles.find(({ from, to }) => from <= at && at <= to)?.role);
  return roles.includes('leader') || !roles.includes(undefined);
}

function lastSeen({ now, skewMs }: NodeRun): number {
  return now + skewMs;
}

/** Elections, starts and outages, newest first. */
export function eventsOf(history: History, partition: number): ClusterEvent[] {
  const events = history.runs.flatMap(({ id, startedAt, skewMs, roleChanges }) => [
    { at: startedAt + skewMs, text: `${id} started` },
    ...roleChanges
      .filter((change) => change.partition === partition && change.role === 'leader')
      .map(({ at, term }) => ({ at: at + skewMs, text: `${id} was elected leader in term ${term}` })),
  ]);
  const outages = history.outages.map(({ id, from, to, isStartKnown, end }) => {
    const duration = `for ${isStartKnown && end === 'known' ? '' : 'at least '}${Math.max(1, Math.round((to - from) / 1000))} s`;
    const text = end === 'pending' && to === history.at ? `${id} is not responding, ${duration}` : `${id} did not respond ${duration}`;
    return { at: from, isEarlier: !isStartKnown, text };
  });
  return [...events.filter(({ at }) => at >= history.at - WINDOW_MS), ...outages].sort((left, right) => right.at - left.at);
}
