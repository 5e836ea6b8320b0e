// Accumulates the polls of `/v1/activity` into five minutes of history. A node keeps its activity only in memory, so
// this history is the only record of a node that has stopped, and of when it did not respond. These are pure functions.
import type { ActivityInterval, ClusterActivity, NodeActivity, RoleChange } from '@ledgerline/client';

export const WINDOW_MS = 300_000;
/** Each poll repeats this much of the preceding one, because a node reports a second only when it is complete. */
const OVERLAP_MS = 3_000;
/** Polls that are further apart, as in a hidden tab, show nothing about the time between them. */
const POLL_GAP_MS_MAX = 8_000;
/** A node's clock is corrected only if it differs from the browser's by more than this. */
const SKEW_MS_MAX = 1_000;

/** One process of a node, from its start until its last response. Its times refer to the node's clock. */
export interface NodeRun extends NodeActivity {
  /** The whole seconds to add to its times to get the browser's, in milliseconds. */
  readonly skewMs: number;
}

/** A period in which a node did not respond, by the browser's clock. */
export interface Outage {
  readonly id: string;
  readonly from: number;
  readonly to: number;
  /** False if the node was already silent when the page started or resumed polling. */
  readonly isStartKnown: boolean;
  /** `pending` until the node responds. `unknown` if it returned while the page did not poll. */
  readonly end: 'pending' | 'known' | 'unknown';
}

export interface History {
  /** The time of the last poll, by the browser's clock. */
  readonly at: number;
  /** Oldest first for each node. */
  readonly runs: readonly NodeRun[];
  readonly outages: readonly Outage[];
  /** The nodes that responded to the last poll. */
  readonly responding: readonly NodeActivity[];
  /** The parameter for the next poll. `undefined` requests everything. */
  readonly since: number | undefined;
}

export const EMPTY_HISTORY: History = { at: 0, runs: [], outages: [], responding: [], since: undefined };

export interface Poll {
  readonly activity: ClusterActivity;
  /** The nodes that the status reports as unreachable. They may have responded to no poll so far. */
  readonly unreachable: readonly string[];
  readonly sentAt: number;
  readonly receivedAt: number;
}

export function withPoll(history: History, poll: Poll): History {
  const { nodes } = poll.activity;
  const oldest = poll.receivedAt - WINDOW_MS;
  const isSameRun = (left: NodeActivity, right: NodeActivity): boolean => left.id === right.id && left.startedAt === right.startedAt;
  const ended = history.runs.filter((run) => run.now + run.skewMs > oldest && !nodes.some((node) => isSameRun(run, node)));
  const current = nodes.map((node) =>
    extended(
      history.runs.find((run) => isSameRun(run, node)),
      node,
      poll,
    ),
  );
  // A node that missed the preceding poll has activity before `since`.
  const hasGap = history.since !== undefined && nodes.some((node) => !history.responding.some((last) => isSameRun(last, node)));
  return {
    at: poll.receivedAt,
    runs: [...ended, ...current],
    outages: outagesAfter(history, poll, current).filter(({ to }) => to > oldest),
    responding: nodes,
    since: hasGap || nodes.length === 0 ? undefined : Math.floor(Math.min(...nodes.map(({ now }) => now))) - OVERLAP_MS,
  };
}

function extended(run: NodeRun | undefined, node: NodeActivity, { sentAt, receivedAt }: Poll): NodeRun {
  const fits = (skewMs: number): boolean => node.now + skewMs >= sentAt - SKEW_MS_MAX && node.now + skewMs <= receivedAt + SKEW_MS_MAX;
  const skewMs = [run?.skewMs ?? 0, 0].find(fits) ?? Math.round((sentAt - node.now) / 1000) * 1000;
  const oldest = node.now - WINDOW_MS;
  const changes = merged<RoleChange>(
    run?.roleChanges ?? [],
    node.roleChanges,
    ({ at, partition, role, term }) => `${at} ${partition} ${role} ${term}`,
  );
  // The last change before the window determines the role at its start.
  const initial = new Map(changes.filter(({ at }) => at < oldest).map((change) => [change.partition, change]));
  return {
    ...node,
    skewMs,
    roleChanges: changes.filter((change) => change.at >= oldest || initial.get(change.partition) === change),
    intervals: merged<ActivityInterval>(run?.intervals ?? [], node.intervals, ({ at }) => at).filter(({ at }) => at >= oldest),
  };
}

function merged<T extends { readonly at: number }>(known: readonly T[], reported: readonly T[], keyOf: (item: T) => unknown): T[] {
  const repeated = new Set(reported.map(keyOf));
  return [...known.filter((item) => !repeated.has(keyOf(item))), ...reported].sort((left, right) => left.at - right.at);
}

function outagesAfter(history: History, { unreachable, sentAt, receivedAt }: Poll, current: readonly NodeRun[]): Outage[] {
  const isContinuous = receivedAt - history.at <= POLL_GAP_MS_MAX;
  // The status may lag by a poll, so a node that has just stopped responding counts as well.
  const silent = new Set([...unreachable, ...history.responding.map(({ id }) => id)]);
  for (const { id } of current) silent.delete(id);
  const outages = [...history.outages];
  // An outage stays one until its node responds, even across polls that failed or had an outdated status.
  const pendingOf = (id: string): number => outages.findIndex((outage) => outage.id === id && outage.end === 'pending');
  const extend = (id: string, change: Pick<Outage, 'to' | 'end'>): void => {
    const at = pendingOf(id);
    const isStartKnown = isContinuous && history.responding.some((node) => node.id === id);
    const outage = outages[at] ?? { id, from: isStartKnown ? history.at : sentAt, isStartKnown };
    outages[at === -1 ? outages.length : at] = { ...outage, ...change };
  };
  for (const id of silent) extend(id, { to: receivedAt, end: 'pending' });
  for (const { id, startedAt, roleChanges, skewMs } of current) {
    // The outage of a restarted node lasts until it has taken a role.
    const backAt = Math.min((roleChanges[0]?.at ?? startedAt) + skewMs, receivedAt);
    const pending = outages[pendingOf(id)];
    const hasRestarted = history.responding.some((node) => node.id === id && node.startedAt !== startedAt);
    if (pending !== undefined)
      extend(id, { to: Math.max(pending.to, backAt), end: isContinuous || backAt > pending.to ? 'known' : 'unknown' });
    else if (isContinuous && hasRestarted && backAt > history.at) extend(id, { to: backAt, end: 'known' });
  }
  return outages;
}
