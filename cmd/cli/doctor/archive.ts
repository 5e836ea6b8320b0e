// The archive checks. On a machine: the store responds, the key fits, the archive is the expected one, and the store
// passes the node's probe of writes, which is all that they write. In a cluster: the nodes report no failure or lag.
import { stat } from 'node:fs/promises';
import { keyIn, openArchive, withAnyKey } from '../../../log/archive/archive.ts';
import { type Archive, ArchiveError } from '../../../log/archive/archive-types.ts';
import { locateLink } from '../../../log/archive/locate-link.ts';
import { AccessDeniedError, StoreError } from '../../../log/archive/stores/object-store.ts';
import { checkStoreWrites, openStore, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { readDataDirectory } from '../../../log/data-directory.ts';
import { hasCode } from '../../../log/format/errors.ts';
import type { ArchiveRecord, ArchiveSource } from '../../../log/identity/archive-source-file.ts';
import { clusterIdOf } from '../../../log/identity/genesis-file.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { type ArchiveConcern, archiveConcerns, archiveProgressOf } from '../../shared/status/archive-status.ts';
import { abbreviated } from '../../shared/terminal-text.ts';
import { timeAmount } from '../../shared/units.ts';
import { type Finding, fail, ok, orOk, warn } from './finding.ts';
import type { Cluster, Machine } from './subjects.ts';

const RUNBOOK = 'docs/operating/runbook.md';
const CANNOT_ARCHIVE = `${RUNBOOK}#a-node-cannot-archive`;
/** The number of hex digits of a cluster id to display. */
const CLUSTER_DIGITS = 12;

type Location = Pick<ArchiveSource, 'settings' | 'keyFile'>;
type Subject = Pick<Machine, 'config' | 'env' | 'pid'>;

/** An archive with older history. `cluster` is its owner, if the node has recorded that. */
interface Earlier {
  readonly location: Location;
  readonly cluster: string | undefined;
  /** Whether the node was restored from it. */
  readonly isSource: boolean;
}

/** Checks the configured archive and the earlier ones. Reports nothing if there is none. */
export async function machineArchiveFindings(machine: Subject): Promise<readonly Finding[]> {
  const { archive, node } = machine.config;
  const stored = await readDataDirectory({ disk: readOnlyDisk(), path: node.data, nodeId: node.id });
  const cluster = stored?.genesisText === undefined ? undefined : clusterIdOf(stored.genesisText);
  const record = { source: stored?.archiveSource, own: stored?.ownArchives ?? [] };
  const isRecorded = record.own.some(({ settings }) => settings.url === archive?.settings.url);
  const found = archive === undefined ? [] : [await ownFinding(archive, { cluster, isRecorded }, machine).catch(failureOf)];
  const all = earlierArchives(record, cluster, machine);
  for (const earlier of all) {
    const finding =
      (await originalFinding(earlier, { all, source: record.source, cluster }, machine)) ??
      (await earlierFinding(earlier, record.source, machine).catch(failureOf));
    const mayBeAccepted = finding.result === 'FAIL' && Object.keys(machine.config.history?.lostThrough ?? {}).length > 0;
    found.push(mayBeAccepted ? warn(finding.message, 'ledgerline status reports whether history.lostThrough covers this loss') : finding);
  }
  return found;
}

/** The archives of the record and of `history.archives`, whose settings take precedence. */
function earlierArchives({ source, own }: ArchiveRecord, cluster: string | undefined, { config }: Subject): Earlier[] {
  const byUrl = new Map<string, Earlier>();
  const newer = own.filter(({ settings }) => settings.url === config.archive?.settings.url);
  for (const location of config.archive === undefined ? [] : own) {
    // An archive that adds no history, such as the old location of a moved one, may be deleted.
    const addsHistory = location.starts.some(
      (start, at) => start !== null && newer.every(({ starts }) => start < (starts[at] ?? Number.POSITIVE_INFINITY)),
    );
    if (addsHistory) byUrl.set(location.settings.url, { location, cluster, isSource: false });
    newer.push(location);
  }
  if (source !== undefined) {
    const restored = { cluster: source.earlier[0]?.cluster, isSource: true };
    byUrl.set(source.settings.url, { location: source, ...restored });
  }
  for (const location of config.history?.archives ?? [])
    byUrl.set(location.knownAs, { cluster: undefined, isSource: false, ...byUrl.get(location.knownAs), location });
  return [...byUrl.values()];
}

/** `cluster` is the id of the node's cluster, or `undefined` before its first start. */
async function ownFinding(
  location: Location,
  { cluster, isRecorded }: { readonly cluster: string | undefined; readonly isRecorded: boolean },
  { config, env, pid }: Subject,
): Promise<Finding> {
  const key = await keyIn(location.keyFile);
  const parsed = parseArchiveUrl(location.settings.url);
  const { url } = parsed;
  const isAbsent = parsed.kind === 'file' && (isRecorded || pid === undefined) && (await isMissing(parsed.path));
  const archive = isAbsent ? undefined : await inspect(location, { key, env });
  if (archive === undefined && isRecorded)
    return fail(`the archive is missing: this node has used one at ${url}`, `mount its volume, put it back, or see ${CANNOT_ARCHIVE}`);
  if (isAbsent) return fail(`${url} does not exist`, 'mount its volume; create the directory only for a new archive');
  // Nothing is written to the archive of another cluster.
  if (archive === undefined || archive.identity.cluster === cluster) await checkStoreWrites(location.settings, env);
  if (archive === undefined) {
    if (pid === undefined) return ok(`${url} is reachable, and holds no archive yet`);
    return warn(`${url} holds no archive, although the node is running`, 'restart it if the setting is new, or see ledgerline status');
  }
  const owner = `cluster ${abbreviated(archive.identity.cluster, CLUSTER_DIGITS)}`;
  if (archive.identity.cluster === cluster) return ok(`${url} is the archive of this cluster${encryptionText(archive)}`);
  const remedy =
    `to continue that ledger after the loss of its nodes, run \`ledgerline restore ${url} --config FILE --replace\`. ` +
    'A restored or new cluster needs an empty location of its own in archive.url';
  if (cluster !== undefined)
    return fail(`${url} is the archive of ${owner}, not of cluster ${abbreviated(cluster, CLUSTER_DIGITS)}`, remedy);
  if (config.cluster.kind === 'join') return ok(`${url} is the archive of ${owner}${encryptionText(archive)}`);
  return warn(`${url} is the archive of ${owner}, and this node belongs to no cluster yet`, remedy);
}

/** Warns if an entry of `history.archives` is the original of the copy from which the node was restored. */
async function originalFinding(
  listed: Earlier,
  {
    all,
    source,
    cluster,
  }: { readonly all: readonly Earlier[]; readonly source: ArchiveSource | undefined; readonly cluster?: string | undefined },
  machine: Subject,
): Promise<Finding | undefined> {
  const { url } = listed.location.settings;
  const copy = all.find(({ isSource }) => isSource);
  if (copy === undefined || listed.cluster !== undefined || source?.earlier.some((link) => link.url === url)) return undefined;
  // `earlierFinding` reports the failures.
  const identityOf = async (earlier: Earlier) => (await inspectEarlier(earlier, source, machine).catch(() => undefined))?.identity;
  if ((await identityOf(copy))?.ownArchive !== url) return undefined;
  // The restored cluster may have reused the location of a lost original.
  if (cluster !== undefined && (await identityOf(listed))?.cluster === cluster) return undefined;
  const message = `${url} is not an earlier archive of this cluster, but the original of ${copy.location.settings.url}`;
  return warn(message, 'remove it from history.archives once all nodes are restored');
}

async function earlierFinding(earlier: Earlier, source: Location | undefined, machine: Subject): Promise<Finding> {
  const { cluster, isSource } = earlier;
  const description = isSource ? 'the archive from which this node was restored' : 'an earlier archive of this cluster';
  const { url } = earlier.location.settings;
  const archive = await inspectEarlier(earlier, source, machine);
  if (archive !== undefined && archive.identity.cluster === (cluster ?? archive.identity.cluster))
    return ok(`${url} is ${description}${encryptionText(archive)}`);
  return fail(`${url} no longer holds ${description}`, 'put it back, or name its new location in history.archives');
}

async function inspectEarlier(earlier: Earlier, source: Location | undefined, { config, env }: Subject) {
  const known = { source: source?.settings, configured: config.archive?.settings, env };
  const location = earlier.location === source ? { ...source, settings: await locateLink(source.settings.url, known) } : earlier.location;
  const keyFiles = [location.keyFile, source?.keyFile, config.archive?.keyFile, ...(config.archive?.formerKeyFiles ?? []), undefined];
  return withAnyKey(keyFiles, (key) => inspect(location, { key, env }));
}

async function inspect(
  { settings }: Location,
  { key, env }: { readonly key: Uint8Array | undefined; readonly env: NodeJS.ProcessEnv },
): Promise<Pick<Archive, 'identity' | 'isEncrypted'> | undefined> {
  const store = await openStore(settings, { env, isReadOnly: true });
  try {
    // Nodes also need the permission to list, and only a listing distinguishes a missing bucket from an empty one.
    await store.list('');
    return await openArchive(store, { key });
  } finally {
    store.close();
  }
}

function isMissing(path: string): Promise<boolean> {
  return stat(path).then(
    () => false,
    (error: unknown) => hasCode(error, 'ENOENT'),
  );
}

function encryptionText({ isEncrypted }: Pick<Archive, 'isEncrypted'>): string {
  return isEncrypted ? ', and the key fits' : '';
}

function failureOf(error: unknown): Finding {
  if (error instanceof ArchiveError) return fail(error.message, error.next);
  // The operator's credentials may allow less than the node's.
  if (error instanceof AccessDeniedError)
    return warn(error.message, "if these are not the node's credentials or user, run doctor with those");
  if (error instanceof StoreError) return fail(error.message, CANNOT_ARCHIVE);
  throw error;
}

const BY_TOPIC: Readonly<Record<ArchiveConcern['topic'], (message: string) => Finding>> = {
  // The remedy follows a colon, so the node's message loses its final period.
  'archive-failing': (message) => fail(message.replace(/\.$/, ''), CANNOT_ARCHIVE),
  'archive-unrestorable': (message) => fail(message.replace(/\.$/, ''), `${RUNBOOK}#the-archive-cannot-be-restored`),
  'archive-lag': (message) => warn(message, `${RUNBOOK}#the-archive-lags`),
  'archive-missing': (message) => warn(message, 'docs/operating/maintenance.md'),
};

/** Reports nothing if no node has an archive. */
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
