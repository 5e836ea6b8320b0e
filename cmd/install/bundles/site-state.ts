// Decides which cluster a site.yaml describes, given state.json of the earlier runs, and refuses the changes that need
// a membership change or a new cluster. It has no I/O.
import { randomUUID } from 'node:crypto';
import * as z from 'zod';
import { RESTORE_PAGE } from './bundle.ts';
import { type Site, siteError } from './site-file.ts';

const nodes = z.array(z.object({ id: z.string(), host: z.string() }));

const clusterSchema = z.object({
  /** The source and the first archive of a restore, which together identify it. Absent for the first cluster. */
  restore: z.object({ from: z.string(), into: z.string().optional() }).optional(),
  /** The id of the restore's pause. It is random, because two restores of a backup path can have the same settings. */
  pause: z.string().optional(),
  initialMembers: nodes,
  nodes,
  /** The settings that are fixed at bootstrap. */
  fixed: z.record(z.string(), z.union([z.string(), z.number()])),
  archive: z.string().optional(),
  /** While a restore is pending, the archive of the cluster that it replaces. */
  previousArchive: z.string().optional(),
  /** The archive may be empty although the ledger is not, so the nodes must not bootstrap without data. */
  needsData: z.boolean(),
});

export const stateSchema = z.object({
  version: z.literal(1),
  cluster: clusterSchema.optional(),
  /** A restore that is not reconciled. It can still be corrected or withdrawn. */
  pending: clusterSchema.optional(),
  isDrill: z.literal(true).optional(),
  /** Identifies the key of each archive URL. Absent until a key is replaced. */
  keyIds: z.record(z.string(), z.string()).optional(),
  /** The `--from` of each feed that has had `from: now`. */
  starts: z.record(z.string(), z.string()).optional(),
});

export type Cluster = z.infer<typeof clusterSchema>;
export type SiteState = z.infer<typeof stateSchema>;

const MEMBERSHIP = 'docs/operating/maintenance.md#with-bundles';

export function isRestoring({ restore }: Site): boolean {
  return restore?.reconciled === false;
}

/** Returns the cluster to write bundles for, and the state to save. */
export function planSite(site: Site, state: SiteState, fixed: Cluster['fixed']): { cluster: Cluster; state: SiteState } {
  const { restore, file, archive } = site;
  if (restore !== undefined && restore.from === archive.url)
    throw siteError(`${file}: archive.url is the source of the restore`, 'set archive.url to an unused location');
  if (isRestoring(site)) {
    checkNotRestored(site, state.cluster);
    const isSame = state.pending?.restore?.from === restore?.from && state.pending?.archive === archive.url;
    const pause = (isSame ? state.pending?.pause : undefined) ?? randomUUID();
    const pending = { ...newCluster(site, fixed), pause };
    return { cluster: { ...pending, previousArchive: state.cluster?.archive }, state: { ...state, pending } };
  }
  const isPending = state.pending !== undefined && state.pending.restore?.into === archive.url;
  const isWithdrawn = state.cluster !== undefined && state.cluster.archive === archive.url;
  if (state.pending !== undefined && restore === undefined && !isWithdrawn)
    throw siteError(
      `${file}: the restore is not complete`,
      'keep the restore section, and add reconciled: true; or set the old archive.url',
    );
  const before = isPending && restore !== undefined ? state.pending : state.cluster;
  if (restore !== undefined && restore.from !== before?.restore?.from)
    throw siteError(`${file}: restore.reconciled is true, but this restore has not begun`, `remove it, and follow ${RESTORE_PAGE}`);
  const cluster = before === undefined ? newCluster(site, fixed) : changedCluster(site, before, fixed);
  return { cluster, state: { version: 1, cluster } };
}

/** A path is exempt, because it can hold a newer backup. */
function checkNotRestored({ file, restore }: Site, cluster: Cluster | undefined): void {
  if (restore === undefined || restore.drill || restore.from.startsWith('/') || restore.from !== cluster?.restore?.from) return;
  throw siteError(
    `${file}: ${restore.from} was already restored, and lacks the transactions since then`,
    `set restore.from to ${cluster.archive ?? 'the latest backup'}. Only to discard those transactions, delete state.json in --out instead`,
  );
}

function newCluster({ hosts, file, archive, restore }: Site, fixed: Cluster['fixed']): Cluster {
  if (hosts.some(({ join }) => join))
    throw siteError(`${file}: hosts: a new or restored cluster has no joining nodes`, 'remove join, or give the --out of the running site');
  const nodes = hosts.map(({ id, host }) => ({ id, host }));
  const origin = restore && { from: restore.from, into: archive.url };
  return { restore: origin, initialMembers: nodes, nodes, fixed, archive: archive.url, needsData: restore !== undefined };
}

function changedCluster({ hosts, removed, file, archive }: Site, before: Cluster, fixed: Cluster['fixed']): Cluster {
  const refusal = (problem: string, next: string) =>
    siteError(`${file}: ${problem}`, `${next}. Only if the cluster has never bootstrapped, delete state.json in --out instead`);
  for (const [key, value] of Object.entries(before.fixed))
    if (fixed[key] !== value)
      throw refusal(`config.cluster.${key} is fixed at ${value}`, 'undo the change, or create a new cluster with another --out');
  for (const { id, host, join } of hosts) {
    const known = before.nodes.find((node) => node.id === id);
    if (known === undefined && !join)
      throw refusal(`hosts: ${id} is not a member`, `write { host: ${host}, id: ${id}, join: true }, and follow ${MEMBERSHIP}`);
    if ((known !== undefined && known.host !== host) || (join && before.initialMembers.some((node) => node.id === id)))
      throw refusal(`hosts: ${id} cannot move or join again`, `replace it by a node with a new id: ${MEMBERSHIP}`);
  }
  for (const { id } of before.nodes)
    if (!hosts.some((node) => node.id === id) && !removed.includes(id))
      throw refusal(`hosts: the member ${id} is missing`, `add removed: [${id}], and follow ${MEMBERSHIP}`);
  const needsData = before.needsData || before.archive !== archive.url;
  return { ...before, nodes: hosts.map(({ id, host }) => ({ id, host })), archive: archive.url, needsData };
}
