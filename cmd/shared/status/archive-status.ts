// Interprets the nodes' reports about the archive: its progress, and the problems that need an operator's attention.
// The console shares these pure functions, so they must not use Node.js APIs.
import type { ArchiveStatus, ClusterStatus, NodeStatus } from '@ledgerline/client';
import { timeAmount } from '../units.ts';

/** Three times the lag that archiving stays within under load. The archive lag alert has the same threshold. */
export const ARCHIVE_LAG_MS_MAX = 30_000;

export interface ArchiveConcern {
  readonly topic: 'archive-failing' | 'archive-lag' | 'archive-missing';
  readonly message: string;
}

/**
 * The report of the best-informed node of a partition, or `undefined` if no reachable node has an archive. Followers
 * only poll the archive, so the highest offset is the most recent. Among equal offsets the longest lag counts, because
 * a node that is cut off has not applied the transactions that are waiting.
 */
export function archiveProgressOf(nodes: readonly NodeStatus[]): ArchiveStatus | undefined {
  const reports = nodes.flatMap(({ storage }) => storage?.archive ?? []);
  return reports.sort((left, right) => (right.offset ?? -1) - (left.offset ?? -1) || right.lagMs - left.lagMs)[0];
}

/** For example, `s3://bucket/prefix   archived offset 120   lag 1.5 s`. */
export function archiveProgressText({ url, offset, lagMs }: ArchiveStatus): string {
  return `${url}   archived offset ${offset ?? 'unknown'}   lag ${timeAmount(lagMs)}`;
}

export function archiveConcerns(status: ClusterStatus): ArchiveConcern[] {
  return [
    ...failures(status).map((message) => ({ topic: 'archive-failing', message }) as const),
    ...lags(status).map((message) => ({ topic: 'archive-lag', message }) as const),
    ...omissions(status).map((message) => ({ topic: 'archive-missing', message }) as const),
  ];
}

/** A store outage affects every node and partition, so each node reports one cause, and equal causes are merged. */
function failures({ partitions }: ClusterStatus): string[] {
  const failing = partitions.flatMap(({ partition, nodes }) =>
    nodes.flatMap(({ id, storage }) => (storage?.archive?.failure === undefined ? [] : [{ id, partition, ...storage.archive.failure }])),
  );
  const nodesByText = new Map<string, string[]>();
  for (const id of new Set(failing.map((one) => one.id))) {
    const own = failing.filter((one) => one.id === id);
    const where = own.length === partitions.length ? '' : ` partition ${own.map(({ partition }) => partition).join(', ')}`;
    const text = `cannot archive${where}, so the log grows on disk: ${own[0]?.message}`;
    nodesByText.set(text, [...(nodesByText.get(text) ?? []), id]);
  }
  return [...nodesByText].map(([text, ids]) => `${ids.join(', ')}: ${text}`);
}

function lags({ partitions }: ClusterStatus): string[] {
  const lagsMs = partitions.map(({ nodes }) => archiveProgressOf(nodes)?.lagMs ?? 0);
  const behind = partitions.filter((_, at) => (lagsMs[at] ?? 0) > ARCHIVE_LAG_MS_MAX).map(({ partition }) => partition);
  if (behind.length === 0) return [];
  const where = partitions.length > 1 ? ` in partition ${behind.join(', ')}` : '';
  const risk = 'newer transactions exist only on the nodes';
  return [`the archive lags by ${timeAmount(Math.max(...lagsMs))}${where}, and ${risk}: check the store and the bandwidth to it`];
}

function omissions({ partitions }: ClusterStatus): string[] {
  const reachable = partitions.flatMap(({ nodes }) => nodes).filter(({ storage }) => storage !== undefined);
  const archiving = new Set(reachable.filter(({ storage }) => storage?.archive !== undefined).map(({ id }) => id));
  const others = [...new Set(reachable.map(({ id }) => id))].filter((id) => !archiving.has(id));
  if (archiving.size === 0 || others.length === 0) return [];
  const next = "copy the other nodes' `archive` section into the configuration, and restart";
  return [`${others.join(', ')}: no archive is configured, so retention can drop unarchived history: ${next}`];
}
