// The cluster view: health, key figures, the timeline of the last five minutes, nodes, partitions and clients.

import type { ClusterActivity, ClusterStatus } from '@ledgerline/client';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { TimeZone } from '../../../rpc/formats/time-zone.ts';
import { archiveProgressOf } from '../../shared/status/archive-status.ts';
import { pendingFeatures } from '../../shared/status/pending-upgrade.ts';
import { timeAmount } from '../../shared/units.ts';
import { drawTimeline, type Timeline } from '../../timeline/timeline.ts';
import type { TimelineData } from '../../timeline/timeline-data.ts';
import { useTimeZone } from '../api/caller.ts';
import { withQuery } from '../api/http.ts';
import { type Resource, useResource } from '../api/use-resource.ts';
import { timeText } from '../ui/format.ts';
import { Badge, Card, Empty, Fact, Loaded, PageHeading, ProblemNotice, ReadAt } from '../ui/page.tsx';
import { linkTo, navigate, type Route } from '../ui/route.ts';
import { Text } from '../ui/text.tsx';
import { ZonedTime } from '../ui/values.tsx';
import { ClientsCard, count, NodesCard, PartitionsCard } from './cluster-tables.tsx';
import type { PartitionStatus } from './health.ts';
import { EMPTY_HISTORY, type History, WINDOW_MS, withPoll } from './history.ts';
import { type ClusterEvent, eventsOf, timelineOf } from './history-timeline.ts';
import { type ClusterState, HEALTH_TONES, POLL_MS, poll } from './use-cluster.ts';

const LEVEL_NAMES = { healthy: 'Healthy', degraded: 'Needs attention', critical: 'Critical', unknown: 'Unknown' } as const;
/** The key figures cover this many of the latest seconds. */
const RECENT_SECONDS = 5;
const EVENTS_MAX = 50;

export function ClusterView({ cluster, route }: { readonly cluster: ClusterState; readonly route: Route }) {
  const status = cluster.sample?.status;
  const partition = status?.partitions.find((one) => one.partition === route.partition) ?? status?.partitions[0];
  const number = partition?.partition ?? route.partition;
  const minutes = route.query.get('minutes') === '1' ? 1 : WINDOW_MS / 60_000;
  const activity = useHistory(status);
  const history = activity.value;
  const data = useMemo(
    () => history && timelineOf(history, { partition: number, windowMs: Math.min(minutes, minutesKnown(history)) * 60_000 }),
    [history, number, minutes],
  );
  const isCurrent = cluster.health.level !== 'unknown';
  return (
    <>
      <PageHeading title="Cluster">
        <ReadAt at={cluster.sample?.at} />
      </PageHeading>
      <ProblemNotice problem={cluster.problem} />
      <Overview cluster={cluster} partition={isCurrent ? partition : undefined} data={isCurrent && !activity.problem ? data : undefined} />
      {status !== undefined && partition !== undefined && (
        <>
          {isCurrent && status.partitions.length > 1 && <PartitionsCard status={status} selected={number} />}
          <Card
            title={status.partitions.length > 1 ? `Timeline of partition ${number}` : 'Timeline'}
            readAt={activity.readAt}
            actions={<Period minutes={minutes} partition={number} />}
          >
            <Loaded resource={{ value: history, problem: cluster.problem === undefined ? activity.problem : undefined }}>
              {(loaded) => <TimelineBody data={data} events={eventsOf(loaded, number)} />}
            </Loaded>
          </Card>
          {isCurrent && <NodesCard status={status} partition={partition} />}
          {isCurrent && history !== undefined && activity.problem === undefined && (
            <ClientsCard status={status} nodes={history.responding} />
          )}
        </>
      )}
    </>
  );
}

function useHistory(status: ClusterStatus | undefined): Resource<History> {
  const history = useRef(EMPTY_HISTORY);
  const unreachable = useRef<readonly string[]>([]);
  unreachable.current = status?.partitions[0]?.nodes.filter(({ role }) => role === 'unreachable').map(({ id }) => id) ?? [];
  const load = async (signal: AbortSignal): Promise<History> => {
    const sentAt = Date.now();
    const activity = await poll<ClusterActivity>(withQuery('v1/activity', { since: history.current.since }), signal);
    history.current = withPoll(history.current, { activity, unreachable: unreachable.current, sentAt, receivedAt: Date.now() });
    return history.current;
  };
  return useResource('activity', load, POLL_MS);
}

/** The axis of a cluster that has just started is shorter, so that its history is legible. */
function minutesKnown({ at, runs }: History): number {
  return Math.max(1, ...runs.map(({ startedAt, skewMs }) => Math.ceil((at - startedAt - skewMs) / 60_000)));
}

interface OverviewProps {
  readonly cluster: ClusterState;
  readonly partition: PartitionStatus | undefined;
  readonly data: TimelineData | undefined;
}

function Overview({ cluster: { health, sample }, partition, data }: OverviewProps) {
  const recent = (column: keyof TimelineData['series']): number[] =>
    data?.series[column].slice(-RECENT_SECONDS).filter((value) => value !== null) ?? [];
  const rates = recent('acknowledgedPerSecond');
  const latencies = recent('p99Ms');
  const of = (sample?.status.partitions.length ?? 1) > 1 && partition !== undefined ? `, partition ${partition.partition}` : '';
  return (
    <section class="card">
      <div class={`health-panel ${HEALTH_TONES[health.level]}`}>
        <div class="health-summary">
          <span class="health-dot" />
          <h2>{health.summary}</h2>
          <Badge tone={HEALTH_TONES[health.level]}>{LEVEL_NAMES[health.level]}</Badge>
        </div>
        {health.level === 'unknown' && sample !== undefined && (
          <p class="muted">
            The last status arrived at <ZonedTime at={sample.at} />.
          </p>
        )}
        {health.problems.length > 0 && (
          <ul>
            {health.problems.map((problem) => (
              <li>
                <Text value={problem} />
              </li>
            ))}
          </ul>
        )}
        {partition !== undefined && sample?.status.isUpgradePending && (
          <p class="muted">
            The upgrade is not finalized: {pendingFeatures(sample.status)} need <code>ledgerline upgrade finalize</code>.
          </p>
        )}
      </div>
      <dl class="figures cluster-figures">
        <Fact name={`Leader${of}`}>{partition === undefined ? '–' : partition.leader || 'None'}</Fact>
        <Fact name="Term">{count(partition?.term)}</Fact>
        <Fact name="Committed offset">{count(partition?.committed)}</Fact>
        <Fact name="Writes per second">
          {count(rates.length === 0 ? undefined : rates.reduce((sum, rate) => sum + rate) / rates.length)}
        </Fact>
        <Fact name="Latency, 99th percentile">{latencies.length === 0 ? '–' : `${count(Math.max(...latencies))} ms`}</Fact>
      </dl>
      {partition !== undefined && <ArchiveRow partition={partition} />}
    </section>
  );
}

function ArchiveRow({ partition }: { readonly partition: PartitionStatus }) {
  const archive = archiveProgressOf(partition.nodes);
  if (archive === undefined) return null;
  return (
    <dl class="figures cluster-figures archive-figures">
      <Fact name="Archived offset">{count(archive.offset)}</Fact>
      <Fact name="Restorable offset">{count(archive.restorableOffset)}</Fact>
      <Fact name="Archive lag">{timeAmount(archive.lagMs)}</Fact>
      <Fact name="Archive">
        <Text value={archive.url} />
      </Fact>
    </dl>
  );
}

function Period({ minutes, partition }: { readonly minutes: number; readonly partition: number }) {
  const select = (value: string): void => navigate(linkTo('cluster', { partition, minutes: value === '1' ? 1 : undefined }));
  return (
    <div class="actions">
      <select aria-label="Period" value={String(minutes)} onChange={({ currentTarget }) => select(currentTarget.value)}>
        <option value="1">Last minute</option>
        <option value="5">Last 5 minutes</option>
      </select>
    </div>
  );
}

/** `14:05:09`. */
function clockText(timeMs: number, timeZone: TimeZone): string {
  return timeText(timeMs, timeZone).slice(11);
}

function TimelineBody({ data, events }: { readonly data: TimelineData | undefined; readonly events: readonly ClusterEvent[] }) {
  const timeZone = useTimeZone();
  if (data === undefined || data.lanes.length === 0)
    return <Empty title="No node reports its activity">The timeline needs a running node.</Empty>;
  return (
    <div class="card-body">
      <LiveTimeline data={data} />
      <p class="muted timeline-help">
        Times are in {timeZone.name}. Drag across a chart to zoom in, and double-click to zoom out. The charts cover all partitions, and
        show the slowest node's latency.
      </p>
      <details class="events">
        <summary>Elections, starts and outages ({events.length})</summary>
        {events.length === 0 && <p class="muted">None in the last five minutes.</p>}
        <ol>
          {events.slice(0, EVENTS_MAX).map(({ at, isEarlier, text }) => (
            <li>
              <span class="muted">{`${isEarlier ? 'Before ' : ''}${clockText(at, timeZone)} ${timeZone.name}`}</span> {text}
            </li>
          ))}
        </ol>
      </details>
    </div>
  );
}

function LiveTimeline({ data }: { readonly data: TimelineData }) {
  const root = useRef<HTMLDivElement>(null);
  const timeZone = useTimeZone();
  const timeline = useRef<Timeline | undefined>(undefined);
  useEffect(() => {
    if (timeline.current !== undefined) timeline.current.update(data);
    else if (root.current !== null)
      timeline.current = drawTimeline(root.current, data, {
        timeText: (seconds) => clockText(seconds * 1000, timeZone),
        failedLabel: 'Refused',
      });
  }, [data]);
  useEffect(() => () => timeline.current?.close(), []);
  const peak = Math.max(0, ...data.series.acknowledgedPerSecond.map((rate) => rate ?? 0));
  const slowest = Math.max(0, ...data.series.p99Ms.map((ms) => ms ?? 0));
  const writes =
    peak === 0 ? 'There were no writes.' : `Highest throughput: ${count(peak)} per second. Highest 99th percentile: ${count(slowest)} ms.`;
  return (
    <div
      ref={root}
      role="img"
      aria-label={`Roles, throughput and latency over time. ${writes} The elections and outages are listed below.`}
    />
  );
}
