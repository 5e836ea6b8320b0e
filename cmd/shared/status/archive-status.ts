// Interprets the nodes' reports about the archive: its progress, and the problems that need an operator's attention.
// The console shares these pure functions, so they must not use Node.js APIs.
import type { ArchiveStatus, ClusterStatus, NodeStatus } from '@ledgerline/client';
import { timeAmount } from '../units.ts';

/** Three times the lag that archiving stays within under load. The archive lag alert has the same threshold. */
export const ARCHIVE_LAG_MS_MAX = 30_000;

const INCOMPLETE = 'the archive cannot restore all history';
/** A stalled rebuild has the same codes as a failed upload. Only the wording of the summary depends on this text. */
const STALLED_REBUILD = 'the rebuild of the key index is stalled';

export interface ArchiveConcern {
  readonly topic: 'archive-failing' | 'archive-unrestorable' | 'archive-lag' | 'archive-missing';
  readonly message: string;
}

/**
 * The report of the best-informed node of a partition, or `undefined` if no reachable node has an archive. Followers
 * trail the uploads, so the highest offset is the most recent. Among equal offsets the longest lag counts, because
 * a node that is cut off has not applied the transactions that are waiting. `restorableOffset` may be another node's.
 */
export function archiveProgressOf(nodes: readonly NodeStatus[]): ArchiveStatus | undefined {
  const reports = nodes.flatMap(({ storage }) => storage?.archive ?? []);
  const [best] = reports.sort((left, right) => (right.offset ?? -1) - (left.offset ?? -1) || right.lagMs - left.lagMs);
  return best && { ...best, restorableOffset: restorabilityOf(nodes, best.url)?.restorableOffset };
}

/**
 * The report that counts for the restorable offset of the archive at `url`. Only the leader audits a healthy archive,
 * so it learns of a loss first. If it does not know the offset or cannot reach the store, the highest offset counts.
 */
function restorabilityOf(nodes: readonly NodeStatus[], url: string | undefined) {
  const reports = nodes.flatMap(({ role, storage }) => {
    const archive = storage?.archive;
    if (archive?.restorableOffset === undefined || archive.url !== url) return [];
    return [{ ...archive, restorableOffset: archive.restorableOffset, isLeader: role === 'leader' }];
  });
  const leader = reports.find(({ isLeader, failure }) => isLeader && failure?.code !== 'STORE');
  return leader ?? reports.sort((left, right) => right.restorableOffset - left.restorableOffset)[0];
}

/** For example, `s3://bucket/prefix   archived offset 120   lag 1.5 s   restorable offset 120`. */
export function archiveProgressText({ url, offset, lagMs, restorableOffset }: ArchiveStatus): string {
  return `${url}   archived offset ${offset ?? 'unknown'}   lag ${timeAmount(lagMs)}   restorable offset ${restorableOffset ?? 'unknown'}`;
}

export function archiveConcerns(status: ClusterStatus): ArchiveConcern[] {
  return [
    ...failures(status, 'archive-failing'),
    ...failures(status, 'archive-unrestorable'),
    ...unreportedShortfalls(status).map((message) => ({ topic: 'archive-unrestorable', message }) as const),
    ...lags(status).map((message) => ({ topic: 'archive-lag', message }) as const),
    ...omissions(status).map((message) => ({ topic: 'archive-missing', message }) as const),
  ];
}

/** A store outage affects every node and partition, so each node reports one cause, and equal causes are merged. */
function failures({ partitions }: ClusterStatus, topic: 'archive-failing' | 'archive-unrestorable'): ArchiveConcern[] {
  const isUploading = topic === 'archive-unrestorable';
  const failing = partitions
    .flatMap(({ partition, nodes }) =>
      nodes.flatMap(({ id, storage }) => (storage?.archive?.failure === undefined ? [] : [{ id, partition, ...storage.archive.failure }])),
    )
    .filter(({ code }) => (code === 'UNRESTORABLE') === isUploading);
  const nodesByText = new Map<string, string[]>();
  for (const id of new Set(failing.map((one) => one.id))) {
    const own = failing.filter((one) => one.id === id);
    const where = own.length === partitions.length ? '' : ` partition ${own.map(({ partition }) => partition).join(', ')}`;
    const inWhere = where && ` in${where}`;
    let summary = `cannot archive${where}, so the log grows on disk`;
    if (isUploading) summary = `${INCOMPLETE}${inWhere}`;
    else if (own[0]?.message.startsWith(STALLED_REBUILD)) summary = `cannot read the archive${inWhere}`;
    const text = `${summary}: ${own[0]?.message}`;
    nodesByText.set(text, [...(nodesByText.get(text) ?? []), id]);
  }
  return [...nodesByText].map(([text, ids]) => ({ topic, message: `${ids.join(', ')}: ${text}` }));
}

/** Only a leader reports an unrestorable archive as a failure, and the status may have no report from it. */
function unreportedShortfalls({ partitions }: ClusterStatus): string[] {
  return partitions.flatMap(({ partition, nodes }) => {
    const report = restorabilityOf(nodes, archiveProgressOf(nodes)?.url);
    if (report === undefined || report.isLeader || report.failure !== undefined || report.restorableOffset >= (report.offset ?? 0))
      return [];
    const reach = `a restore reaches only offset ${report.restorableOffset}`;
    return [`${INCOMPLETE} in partition ${partition}: ${reach}. If this persists, run ledgerline snapshot now`];
  });
}

function lags({ partitions }: ClusterStatus): string[] {
  const lagsMs = partitions.map(({ nodes }) => archiveProgressOf(nodes)?.lagMs ?? 0);
  const behind = partitions.filter((_, at) => (lagsMs[at] ?? 0) > ARCHIVE_LAG_MS_MAX).map(({ partition }) => partition);
  if (behind.length === 0) return [];
  const where = partitions.length > 1 ? ` in partition ${behind.join(', ')}` : '';
  const risk = 'newer transactions exist only on the nodes';
  return [`the archive lags by ${timeAmount(Math.max(...lagsMs))}${where}, and ${risk}: check the store and the bandwidth to it`];
}

/** Whether the report comes from a restored node without an archive, and names the source of the restore. */
export function isOfSource({ failure, offset }: ArchiveStatus): boolean {
  return failure?.code === 'UNRESTORABLE' && offset === undefined;
}

function omissions({ partitions }: ClusterStatus): string[] {
  const reachable = partitions.flatMap(({ nodes }) => nodes).filter(({ storage }) => storage !== undefined);
  const archiving = new Set(
    reachable.filter(({ storage }) => storage?.archive !== undefined && !isOfSource(storage.archive)).map(({ id }) => id),
  );
  const others = [...new Set(reachable.map(({ id }) => id))].filter((id) => !archiving.has(id));
  if (archiving.size === 0 || others.length === 0) return [];
  const next = "copy the other nodes' `archive` section into the configuration, and restart";
  return [`${others.join(', ')}: no archive is configured, so retention can drop unarchived history: ${next}`];
}
