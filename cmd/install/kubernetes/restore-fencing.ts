// Ensures that only the latest release of a ledger can serve. The bootstrap record of a restored release lists the
// clusters that it replaces in `replaces`, so the records of a namespace show which release that is.
import { lookup } from 'node:dns/promises';
import { openStore, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { unless } from '../../../log/format/errors.ts';
import type { Host, NodeContext } from '../../restore/request.ts';
import { RECORD_LABELS } from '../../server/bootstrap-record.ts';
import { type BootstrapRecord, recordOf } from '../../server/record-state.ts';
import { type CommandError, usageError } from '../../shared/exit.ts';
import type { KubernetesApi } from '../../shared/kubernetes-api.ts';
import { abandonHint, hasTarget, howToDiscard, podsOf, RECORD_SUFFIX, RESTORE_PAGE, type RestoreRequest } from './restore-value.ts';

/** Well below Helm's default timeout, so that the hook reports an unreachable store itself. */
export const STORE_RETRY_MS = 20_000;
const USE_NEW_PREFIX = 'set it to a new prefix, and restore.from to the archive of the last release that served';

interface Lineage {
  readonly release: string;
  /** The cluster id, or the name of the release if no node has recorded one. */
  readonly id: string;
  readonly ancestors: readonly string[];
  readonly isRestoring: boolean;
  readonly record: BootstrapRecord;
}

export interface OwnRelease {
  readonly api: KubernetesApi;
  readonly name: string;
  /** The domain of all Services, such as `svc.cluster.local`. */
  readonly domain: string;
}

/** Nodes obey only `ancestors`, which stays empty until a pod has validated the restore. */
export function replacedBy({ replaces, ancestors }: BootstrapRecord): string[] {
  return [...replaces, ...ancestors];
}

export async function otherRecords({ api, name }: Omit<OwnRelease, 'domain'>): Promise<Lineage[]> {
  return (await api.list('configmaps', RECORD_LABELS)).flatMap(({ metadata, data = {} }) => {
    const release = metadata.name.slice(0, -RECORD_SUFFIX.length);
    if (release === name) return [];
    const record = recordOf(data);
    return {
      release,
      id: record.cluster ?? release,
      ancestors: replacedBy(record),
      isRestoring: record.state === 'restoring',
      record,
    };
  });
}

/** Throws if another release was restored from this one. */
export async function checkNotReplaced(own: OwnRelease, cluster: string | undefined): Promise<void> {
  const successor = (await otherRecords(own)).find(({ ancestors }) => ancestors.includes(cluster ?? own.name))?.release;
  if (successor === undefined) return;
  throw usageError(
    `${own.name} was replaced by its restore ${successor}`,
    `use that release. If it has never taken a payment, ${abandonHint(successor)}`,
  );
}

/**
 * Throws unless the source is the ledger's latest cluster, and all of its releases are stopped. `archived` has the
 * clusters of the source archive, newest first. Returns the release and the cluster of the source, the ancestors to
 * record, and the records of the ledger.
 */
export async function checkFenced(own: OwnRelease, request: RestoreRequest, archived: readonly string[]) {
  const records = await otherRecords(own);
  const named = releasesNamedBy(request);
  const ids = [...archived, ...named.map((name) => records.find(({ release }) => release === name)?.id ?? name)];
  const [sourceId] = ids;
  const ledger = records.filter(({ id, ancestors }) => [id, ...ancestors].some((one) => ids.includes(one)));

  await checkAllStopped(own, [...named, ...ledger.map(({ release }) => release)]);
  for (const other of ledger) {
    checkNotRestoring(other);
    if (!isReplaced(other, ledger)) checkRestoredOrDiscarded(other, request, sourceId);
  }
  checkCaIsLatest(request, ledger);

  const source = ledger.find(({ id }) => id === sourceId)?.release ?? named.find((name) => name !== own.name && !name.includes('/'));
  const cluster = archived[0] ?? ledger.find(({ release }) => release === source)?.record.cluster;
  const ancestors = [...new Set([...ids, ...ledger.flatMap((one) => one.ancestors)])];
  return { source, cluster, ancestors, records: ledger.map(({ record }) => record) };
}

/** The owners of `restore.fromClaims`, followed by `restore.release`. */
function releasesNamedBy({ fromClaims, release }: RestoreRequest): string[] {
  const owners = fromClaims?.flatMap((claim) => /^data-(.+)-\d+$/.exec(claim)?.[1] ?? []) ?? [];
  return release === undefined ? owners : [...owners, release];
}

function isReplaced({ id }: Lineage, ledger: readonly Lineage[]): boolean {
  return ledger.some(({ ancestors }) => ancestors.includes(id));
}

async function checkAllStopped(own: OwnRelease, releases: readonly string[]): Promise<void> {
  if (releases.length === 0)
    throw usageError('the old nodes are unknown', 'set restore.release to their StatefulSet, as NAME or NAMESPACE/NAME');
  for (const release of new Set(releases)) if (release !== own.name) await checkStopped(own, release);
}

function checkNotRestoring({ release, isRestoring }: Lineage): void {
  if (isRestoring) throw usageError(`${release} is already restoring this ledger`, `finish that restore, or ${abandonHint(release)}`);
}

/** Throws if the restore would lose the transactions of the latest release, unless the request asks for that. */
function checkRestoredOrDiscarded(latest: Lineage, request: RestoreRequest, sourceId: string | undefined): void {
  const hasRecordedCluster = latest.id !== latest.release;
  const isDiscarded = request.release === latest.release && hasTarget(request);
  if (latest.id === sourceId || !hasRecordedCluster || isDiscarded) return;
  throw usageError(
    `${latest.release} is the latest release of this ledger, and the source lacks its transactions`,
    'restore from its archive and claims. To discard those transactions, name it in restore.release, and set restore.to or restore.until',
  );
}

/** The restore copies the CA of `restore.release`. */
function checkCaIsLatest(request: RestoreRequest, ledger: readonly Lineage[]): void {
  const named = ledger.find(({ release }) => release === request.release);
  if (named !== undefined && isReplaced(named, ledger))
    throw usageError(`${request.release} was replaced, so its CA lacks later revocations`, 'set restore.release to the latest release');
}

/** Returns the new archive.url, whose directory it creates, because the nodes never do. */
export async function prepareArchive({ config, env }: NodeContext): Promise<string> {
  const { settings } = config.archive ?? {};
  if (settings === undefined) throw usageError('a restore needs an unused archive.url', USE_NEW_PREFIX);
  // The plan reports a failure.
  if (parseArchiveUrl(settings.url).kind === 'file')
    (await openStore(settings, { env, isReadOnly: false }).catch(() => undefined))?.close();
  return settings.url;
}

/** What the hook and the pods of the chart have in common. */
export function chartHost(output: NodeContext, { drill, release = 'OLD' }: RestoreRequest): Host {
  const pod = `${release.split('/').at(-1)}-0`;
  const howToAbandon = `uninstall this release, delete its own claims and its ConfigMap RELEASE${RECORD_SUFFIX}, install the old release with --no-hooks, and run: kubectl exec ${pod} -- ledgerline backup abandon-restore --config /etc/ledgerline/node.yaml --force`;
  return {
    ...output,
    howToDiscard,
    howToAbandon,
    newArchive: { hint: USE_NEW_PREFIX, retryMs: STORE_RETRY_MS, allowsOtherFiles: drill === true },
  };
}

/** Any pod counts, because one that does not respond may be restarting, cut off, or behind a NetworkPolicy. */
async function checkStopped({ api, domain }: OwnRelease, release: string): Promise<void> {
  const [name = '', namespace] = release.split('/').reverse();
  for (const pod of podsOf(name)) {
    // The Role covers only this namespace, but the headless Service publishes every pod.
    const found = await (namespace === undefined
      ? api.find('pods', pod)
      : unless('ENOTFOUND', lookup(`${pod}.${name}.${namespace}.${domain}`)));
    if (found !== undefined) throw notFenced(`pod ${pod} still exists`);
  }
  const set = namespace === undefined ? await api.find<{ spec: { replicas: number } }>('statefulsets', name) : undefined;
  if (set !== undefined && set.spec.replicas > 0) throw notFenced(`StatefulSet ${name} can still start pods`);
}

function notFenced(reason: string): CommandError {
  return usageError(`the old cluster is not fenced: ${reason}`, `uninstall its release, and wait until its pods are gone: ${RESTORE_PAGE}`);
}
