// The retention checks. They report nothing unless a node deletes history without an archive.
import { dropsHistory, KEEP_HISTORY } from '../../server/history-warning.ts';
import { type Finding, warn } from './finding.ts';
import type { Cluster, Machine } from './subjects.ts';

const CONSEQUENCE = 'older statements, past balances and reversals fail with COMPACTED';

export function clusterRetentionFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  const ids = (status.partitions[0]?.nodes ?? []).filter((node) => node.dropsAccountHistory).map(({ id }) => id);
  if (ids.length === 0) return [];
  return [warn(`${ids.join(', ')}: retention deletes the history of accounts without an archive, so ${CONSEQUENCE}`, KEEP_HISTORY)];
}

/** The configuration does not show whether the ledger has accounts, or will have them. */
export function machineRetentionFindings({ config }: Pick<Machine, 'config'>): readonly Finding[] {
  if (!dropsHistory(config)) return [];
  return [warn(`retention deletes history without an archive, so if you use accounts, ${CONSEQUENCE}`, KEEP_HISTORY)];
}
