// The archive check of a running cluster, from the nodes' status. It reports nothing if no node has an archive.
import { type ArchiveConcern, archiveConcerns, archiveProgressOf } from '../../shared/status/archive-status.ts';
import { timeAmount } from '../../shared/units.ts';
import { type Finding, fail, orOk, warn } from './finding.ts';
import type { Cluster } from './subjects.ts';

const RUNBOOK = 'docs/operating/runbook.md';

const BY_TOPIC: Readonly<Record<ArchiveConcern['topic'], (message: string) => Finding>> = {
  // The remedy follows a colon, so the node's message loses its final period.
  'archive-failing': (message) => fail(message.replace(/\.$/, ''), `${RUNBOOK}#a-node-cannot-archive`),
  'archive-unrestorable': (message) => fail(message.replace(/\.$/, ''), `${RUNBOOK}#the-archive-cannot-be-restored`),
  'archive-lag': (message) => warn(message, `${RUNBOOK}#the-archive-lags`),
  'archive-missing': (message) => warn(message, 'docs/operating/maintenance.md'),
};

export function clusterArchiveFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  const reports = status.partitions.flatMap(({ nodes }) => archiveProgressOf(nodes) ?? []);
  const [first] = reports;
  if (first === undefined) return [];
  const found = archiveConcerns(status).map(({ topic, message }) => BY_TOPIC[topic](message));
  if (found.length === 0 && reports.some(({ offset }) => offset === undefined))
    return [warn(`${first.url} has not responded to any node yet`, 'run this command again in a minute')];
  const lag = timeAmount(Math.max(...reports.map(({ lagMs }) => lagMs)));
  const offsets = reports.map(({ restorableOffset }) => restorableOffset ?? 'unknown').join(', ');
  return orOk(found, `${first.url} is current, with a lag of ${lag} (restorable ${reports.length > 1 ? 'offsets' : 'offset'} ${offsets})`);
}
