// The first step of a restore: opens its source, and runs every check. It changes nothing, because a mistake must not
// stop the old cluster.
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { findOccupant, holdsHistory } from '../../log/archive/archive.ts';
import { NO_ARCHIVE } from '../../log/archive/archive-types.ts';
import { type ArchiveUrl, checkStoreWrites, parseArchiveUrl } from '../../log/archive/stores/open-store.ts';
import type { ArchiveSource } from '../../log/identity/archive-source-file.ts';
import { checkArchive } from '../server/archive/check-archive.ts';
import { usageError } from '../shared/exit.ts';
import { checkCanHold, checkEmpty } from './data-directory.ts';
import { planReplacement, type Replacement } from './fence.ts';
import { type Origin, type Source, withSource } from './open-source.ts';
import { type Host, hasTarget, type NodeContext, type RestoreRequest } from './request.ts';
import { accessOf, isConfigured, parseUrl, withStore } from './source/archive-access.ts';
import { undoneChangesWarnings } from './source/undone-changes.ts';

const USE_NEW_URL = 'nothing was marked; set archive.url to a new, empty location, the same on all nodes';
const UNKNOWN_ORIGIN: Origin = { clusters: [], url: undefined, access: undefined, otherUrls: [], earlierUrls: [], offsets: undefined };

/** Surviving volumes that are yet to be read, and their cluster's archive. They can supply what it lacks. */
interface Volumes {
  readonly kind: 'volumes';
  readonly url: ArchiveUrl | undefined;
}

interface PlanRequest extends Omit<RestoreRequest, 'source'> {
  readonly source: RestoreRequest['source'] | Volumes;
}

interface PlanOptions {
  /** Neither reads the whole log, nor tests the lock of the data directory. */
  readonly isQuick: boolean;
  /** Receives the warnings about the source. */
  readonly onNote: (text: string) => void;
}

/** Throws what the restore would throw. Returns the fence that it must raise, unless it is a drill. */
export async function planRestore(request: PlanRequest, host: Host, options: PlanOptions): Promise<Replacement | undefined> {
  const { source: location } = request;
  if (location.kind === 'volumes') {
    const { url } = location;
    const origin = url && (await withSource({ ...request, source: { kind: 'archive', url } }, host, (source) => source.origin()));
    return checkClusters(request, { ...UNKNOWN_ORIGIN, ...origin, offsets: undefined }, host);
  }
  return withSource(
    { ...request, source: location },
    host,
    async (source) => (await check(request, { ...options, source }, host)).replacement,
  );
}

/** The whole plan of a restore, with the warnings that its write would print. */
export function previewRestore(request: RestoreRequest, host: Host) {
  return withSource(request, host, async (source) => {
    const { plan, replacement } = await check(request, { source, isQuick: false, onNote: host.note }, host);
    warnAboutConfiguration(await source.link(), host);
    return {
      plan,
      fence: replacement?.expected,
      alreadyMarked: replacement?.alreadyMarked ?? [],
      undone: await undoneChangesWarnings(plan.omitted, host.signal),
    };
  });
}

async function check(request: PlanRequest, { source, isQuick, onNote }: PlanOptions & { readonly source: Source }, host: Host) {
  const { replace, isDrill } = request;
  if (!host.emptiesDirectory) await checkEmpty(host.config.node.data);
  const plan = await source.plan({ onNote });
  if (!isQuick) await source.verify(plan.history);
  const replacement = await checkClusters(request, replace === undefined ? UNKNOWN_ORIGIN : await source.origin(), host);
  if (!isQuick && !host.emptiesDirectory) await checkCanHold(host.config, plan.history, { isDrill });
  return { plan, replacement };
}

/** Checks the archive of the new cluster, and that the old one has not continued after the source. */
async function checkClusters({ source, target, replace }: PlanRequest, origin: Origin, host: Host): Promise<Replacement | undefined> {
  warnIfInside(source.kind === 'archive' ? source.url.url : origin.url, host);
  if (replace !== undefined) await checkArchiveSettings(origin, host);
  if (replace !== undefined || host.newArchive !== undefined) await checkArchiveUnused(host);
  if (replace === undefined) return undefined;
  const { records = [], cluster, latestArchive, discard = [] } = (await host.readRecords?.(origin.clusters)) ?? {};
  const old = {
    ...origin,
    cluster: origin.clusters[0] ?? cluster,
    url: replace.archive ?? origin.url,
    otherUrls: [origin.url, ...origin.otherUrls, latestArchive],
    isBackup: source.kind === 'backup',
    hasTarget: hasTarget(target),
    records,
    discard: [...replace.discard, ...discard].map(discardedUrl),
    howToDiscard: host.howToDiscard,
  };
  return planReplacement(old, host);
}

/** It does not refuse, because an archive at the root of its bucket or volume leaves no other location. */
function warnIfInside(source: string | undefined, { config: { node, archive }, note }: Host): void {
  if (source === undefined) return;
  const prefix = `${source.replace(/\/$/, '')}/`;
  const warn = (key: string): void => note(`WARNING: ${key} is inside the old archive, ${source}. Deleting that one would delete both`);
  if (`${pathToFileURL(node.data).href}/`.startsWith(prefix)) warn('node.data');
  if (archive?.settings.url.startsWith(prefix) && !isConfigured(source, archive)) warn('archive.url');
}

/** Throws if the value is neither a URL nor the name of a cluster without an archive. */
function discardedUrl(url: string): string {
  return url === NO_ARCHIVE ? url : parseUrl(url).url;
}

/** Throws if the URL belongs to the old cluster, even if it is empty now, or if a key is unusable. */
async function checkArchiveSettings({ url, otherUrls, earlierUrls }: Origin, { config: { archive }, newArchive }: Host): Promise<void> {
  if (archive === undefined) return;
  if ([url, ...otherUrls, ...earlierUrls].some((old) => old !== undefined && isConfigured(old, archive)))
    throw usageError(`archive.url is ${archive.settings.url}, an archive of the old cluster`, newArchive?.hint ?? USE_NEW_URL);
  await checkArchive(archive, undefined);
}

/**
 * Throws unless the location is writable and empty. The new cluster bootstraps only when all its nodes are restored, so
 * the last one also finds it empty.
 */
async function checkArchiveUnused(host: Host): Promise<void> {
  const {
    config: { archive },
    env,
    note,
    newArchive = {},
  } = host;
  const { hint = USE_NEW_URL, isWritable, allowsOtherFiles, ...retry } = newArchive;
  if (archive === undefined) return;
  const { url } = archive.settings;
  if (!isWritable) {
    await checkStoreWrites(archive.settings, env).catch((error: unknown) => {
      throw usageError(
        `archive.url is not writable: ${messageOf(error)}`,
        `nothing was marked; ${url.startsWith('file:') ? `create ${url}, or correct the access to it` : `correct the access to ${url}`}`,
      );
    });
  }
  const location = parseArchiveUrl(url);
  if (location.kind === 'file' && !existsSync(location.path)) return;
  const storeContext = { ...host, ...retry, isReadOnly: true };
  await withStore(accessOf(location, {}, archive), storeContext, async (store) => {
    const occupant = await findOccupant(store);
    if (occupant === undefined) return;
    if (!allowsOtherFiles || (await holdsHistory(store)))
      throw usageError(`a restore needs an unused archive.url, but ${url} is in use: it holds ${occupant}`, hint);
    note(`WARNING: ${url} holds ${occupant}. Until it is empty, nothing is archived, and the new cluster cannot be fenced there`);
  });
}

/** Warns if the configuration would not let the new cluster archive, or keep reading its earlier history. */
export function warnAboutConfiguration(link: ArchiveSource | undefined, { config, note }: NodeContext): void {
  const { archive, file, storage } = config;
  if (link !== undefined && [link.settings, ...link.earlier].some(({ url }) => isConfigured(url, archive))) {
    note(
      `WARNING: archive.url in ${file} is the archive of the old cluster, and the new cluster never writes there. ` +
        'Set it to a new, empty location on all nodes: until then, nothing is archived and the log is not compacted',
    );
  }
  if (link !== undefined && archive === undefined && storage.retention.keep !== 'everything') {
    note(
      `WARNING: ${file} sets storage.retention without an archive. After its first compaction, the new cluster cannot read ` +
        `the history in ${link.settings.url}. Before you start the nodes, set archive.url to a new, empty location on all of them`,
    );
  }
  const url = archive && parseArchiveUrl(archive.settings.url);
  if (url?.kind !== 'file' || existsSync(url.path)) return;
  note(
    `WARNING: ${url.path} does not exist, so nothing would be archived. ` +
      "Before you start the nodes, mount its volume, and create the directory for the node's user",
  );
}
