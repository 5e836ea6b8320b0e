// What the chart and the bundles add to a plain restore: they refuse an outdated source, and mark the old cluster as
// replaced in its archives (docs/operating/fencing.md). Each caller writes its own bootstrap record.
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import type { Archive } from '../../../log/archive/archive-types.ts';
import { locateLink } from '../../../log/archive/locate-link.ts';
import { NO_ARCHIVE, type Notice, Notices } from '../../../log/archive/notices.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import { type BootstrapRecord, listOf, urlsOf } from '../../server/bootstrap-record.ts';
import type { ServerConfig } from '../../server/server-config.ts';
import { CommandError, usageError } from '../../shared/exit.ts';
import type { OutputContext } from './backup-open.ts';

/** Every archive is reached with the settings of the configured one. */
export interface ArchiveContext extends OutputContext {
  readonly config: ServerConfig;
}

export interface RestoreSource {
  /** Unknown only for volumes that have neither an archive nor a record. */
  readonly cluster: string | undefined;
  /** The normalized URL of the archive that the operator named. */
  readonly url: string | undefined;
  /** The source is a backup, so the restore does not depend on that archive. */
  readonly isBackup?: boolean;
  /** Further archives that the backup or the site names. */
  readonly otherUrls?: readonly (string | undefined)[];
  /** The last offset of each partition. Unknown if surviving volumes are yet to be read. */
  readonly offsets: readonly number[] | undefined;
  readonly hasTarget: boolean;
  /** The bootstrap records of the namespace or the machine. */
  readonly records: readonly BootstrapRecord[];
  /** The archives whose later transactions the operator discards, and the instruction for adding to them. */
  readonly discard: readonly string[];
  readonly howToDiscard: (urls: readonly string[]) => string;
}

export interface Replacement {
  /** The ids of the clusters that the restore replaces. */
  readonly clusters: readonly string[];
  /** The archives that may have later transactions than the source. */
  readonly omitted: readonly string[];
  /** Idempotent. A failure to write only warns, but the mark of a concurrent restore is a usage error. */
  mark(): Promise<void>;
}

/** An archive of the source's cluster, or of one that was restored from it. */
interface Related {
  readonly cluster: string;
  readonly ancestors: readonly string[];
  readonly notice: Notice;
  readonly isAhead: boolean;
}

/** Throws a usage error if the ledger continued after the source, unless the operator has confirmed that. */
export async function planReplacement(source: RestoreSource, context: ArchiveContext): Promise<Replacement> {
  const { cluster, url, records, discard } = source;
  const own = context.config.archive?.settings.url ?? NO_ARCHIVE;
  const [latest, ...former] = urlsOf(records.find((record) => cluster !== undefined && record.cluster === cluster)?.archives);
  const restored = successorsIn(records, cluster);
  const related = await findRelated([url, latest, ...restored, ...(source.otherUrls ?? [])], source, context);

  const moves = url === undefined ? [] : [related.get(url)?.notice.movedTo, former.includes(url) ? latest : undefined];
  const later = new Set(moves.filter((to): to is string => to !== undefined && to !== url));
  const successors = new Set(restored);
  for (const [at, archive] of related) {
    if (archive.cluster !== cluster) successors.add(at);
    else if (archive.isAhead) later.add(at);
    if (archive.notice.replacedBy !== undefined && archive.notice.replacedBy !== own) successors.add(archive.notice.replacedBy);
  }
  const unconfirmed = [...new Set([...(source.hasTarget ? [] : later), ...successors])].filter((at) => !discard.includes(at));
  if (unconfirmed.length > 0) throw outdatedError(unconfirmed, source);

  // The source may be a replica of an archive whose region is lost.
  const unread = latest === undefined || latest === NO_ARCHIVE || related.has(latest) ? [] : [latest];
  const omitted = [...new Set([...later, ...successors, ...unread])];
  for (const at of omitted) context.render.note(`WARNING: ${locationText(at)} may have transactions that the source lacks`);
  const replace = ({ replacedBy = own }: Notice): Notice => {
    if (replacedBy !== own && !discard.includes(replacedBy)) throw outdatedError([replacedBy], source);
    return { replacedBy: own };
  };
  return {
    clusters: [...new Set([cluster ?? [], ...[...related.values()].map((archive) => archive.cluster)].flat())],
    omitted,
    async mark() {
      if (related.size === 0) context.render.note('WARNING: no archive is marked, so old nodes elsewhere could still serve');
      for (const at of related.keys()) await tryToMark(at, replace, context);
    },
  };
}

/** The archives of the clusters that were restored from this one, have started, and are not replaced themselves. */
function successorsIn(records: readonly BootstrapRecord[], ancestor: string | undefined): string[] {
  const replaced = records.flatMap(({ ancestors }) => listOf(ancestors));
  return records
    .filter(({ cluster }) => cluster !== undefined && !replaced.includes(cluster))
    .filter(({ ancestors }) => ancestor !== undefined && listOf(ancestors).includes(ancestor))
    .map(({ archives }) => urlsOf(archives)[0] ?? NO_ARCHIVE);
}

/** Follows the notices from these URLs. A location that another ledger has taken over is not related. */
async function findRelated(start: readonly (string | undefined)[], source: RestoreSource, context: ArchiveContext) {
  const related = new Map<string, Related>();
  const urls = new Set(start);
  // A restore that corrects another one descends not from that one, but from its source.
  const isSuccessor = (archive: Archive): boolean =>
    [...related.values()].some(
      ({ notice, ancestors }) => notice.replacedBy === archive.url && ancestors.some((id) => descendsFrom(archive, id)),
    );
  for (const url of urls) {
    if (url === undefined || url === NO_ARCHIVE) continue;
    await withNotices(url, { ...context, isReadOnly: true }, async (notices) => {
      const { archive } = notices;
      if (!descendsFrom(archive, source.cluster) && !isSuccessor(archive)) return;
      const notice = (await notices.read()) ?? {};
      urls.add(notice.movedTo).add(notice.replacedBy);
      const { cluster, earlier } = archive.identity;
      // If the last chunk of another archive is unreadable, that archive may have more than the source.
      const isSource = url === source.url && source.isBackup !== true;
      const hasMore = !isSource && source.offsets !== undefined && (await isAhead(archive, source.offsets).catch(() => true));
      related.set(url, { cluster, ancestors: earlier.map((link) => link.cluster), notice, isAhead: hasMore });
    }).catch((error: unknown) => {
      if (url !== source.url || source.isBackup === true || source.discard.includes(url)) return warnUnmarked(url, error, context);
      const hint = `try again. To restore regardless, ${source.howToDiscard([...source.discard, url])}`;
      throw usageError(`cannot check whether ${url} is outdated: ${messageOf(error)}`, hint);
    });
  }
  return related;
}

/** Whether the archive is one of this cluster, or of a cluster that was restored from it. */
export function descendsFrom({ identity }: Archive, ancestor: string | undefined): boolean {
  return [identity, ...identity.earlier].some(({ cluster }) => cluster === ancestor);
}

export async function isAhead(archive: Archive, offsets: readonly number[]): Promise<boolean> {
  return (await lastOffsetsOf(archive)).some((offset, at) => offset > (offsets[at] ?? 0));
}

/** The last archived offset of each partition. */
export async function lastOffsetsOf(archive: Archive): Promise<number[]> {
  const offsets: number[] = [];
  for (let number = 1; number <= archive.identity.partitions; number++) {
    const partition = archive.partition(number);
    const last = await partition.lastChunkNumber();
    const chunk = last === 0 ? undefined : await partition.chunk(last);
    offsets.push((chunk?.last.nextOffset ?? 1) - 1);
  }
  return offsets;
}

/** Only a `CommandError` of `change` is thrown. */
export async function tryToMark(url: string, change: (notice: Notice) => Notice, context: ArchiveContext): Promise<void> {
  await withNotices(url, { ...context, isReadOnly: false }, (notices) => notices.update(change)).catch((error: unknown) => {
    if (error instanceof CommandError) throw error;
    warnUnmarked(url, error, context);
  });
}

/** Returns `undefined` if the location has no archive. */
export async function withNotices<T>(
  url: string,
  { config: { archive }, context: { env, signal }, isReadOnly }: ArchiveContext & { readonly isReadOnly: boolean },
  body: (notices: Notices) => Promise<T>,
): Promise<T | undefined> {
  const settings = await locateLink(url, { source: undefined, configured: archive?.settings, env });
  const store = await openStore(settings, { env, isReadOnly, mustExist: true });
  const close = (): void => store.close();
  signal.addEventListener('abort', close);
  try {
    const notices = await Notices.open(store, [archive?.keyFile, undefined]);
    return notices && (await body(notices));
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

function warnUnmarked(url: string, error: unknown, { context, render }: OutputContext): void {
  context.signal.throwIfAborted();
  render.note(`WARNING: ${url} is not marked as replaced, so make sure that its nodes never start again: ${messageOf(error)}`);
}

function locationText(url: string): string {
  return url === NO_ARCHIVE ? 'a cluster without an archive' : url;
}

function outdatedError(urls: readonly string[], { howToDiscard, discard }: RestoreSource): CommandError {
  return usageError(
    `the source may lack transactions, because the ledger continued in ${urls.map(locationText).join(' and ')}`,
    `restore from its latest archive or volumes. To discard those transactions, ${howToDiscard([...discard, ...urls])}`,
  );
}
