// The link from a backup to the archives that hold the history before it. This module contacts no archive.
import type { LogBase } from '../../consensus/vocabulary/types.ts';
import { emptyBase } from '../format/log-end.ts';
import type { ArchiveRecord, ArchiveSource } from '../identity/archive-source-file.ts';

type Earlier = ArchiveSource['earlier'];

/** Whether the link names the source of a restored cluster that had no archive. `earlier` then starts with it. */
export function isInherited({ settings, earlier }: ArchiveSource): boolean {
  return earlier[0]?.url === settings.url;
}

/** The archive of a backup's own cluster. Before 0.7.0, a manifest names it only if the backup depends on it. */
export function ownArchiveOf({
  archive,
  ownArchive,
}: Partial<Record<'archive' | 'ownArchive', ArchiveSource | undefined>>): ArchiveSource | undefined {
  return ownArchive ?? (archive === undefined || isInherited(archive) ? undefined : archive);
}

/** The link that a data directory of `cluster` provides. */
export function recordedLink(
  { source, own }: ArchiveRecord,
  cluster: { readonly id: string; readonly partitions: number },
): ArchiveSource | undefined {
  const [newest, ...previous] = own;
  if (newest === undefined) return source;
  // The record has no bounds. Version 0.2.0 does not read an archive with empty ones, and later versions ignore them.
  const through = new Array<LogBase>(cluster.partitions).fill(emptyBase());
  const bounds = { cluster: cluster.id, through, restoredOffsets: through.map(() => 0) };
  const earlier = [...previous.map(({ settings }) => ({ url: settings.url, ...bounds })), ...(source?.earlier ?? [])];
  return { settings: newest.settings, keyFile: newest.keyFile, earlier };
}

/** Adds the links that an archive of `cluster` lacks, because it was created by `backup save` or by a joined node. */
export function mergedLinks(
  { cluster, earlier: named }: { readonly cluster: string; readonly earlier: Earlier },
  recorded: Earlier,
): Earlier {
  const isPrevious = (link: Earlier[number]): boolean => link.cluster === cluster;
  const unnamed = recorded.filter((link) => isPrevious(link) && !named.some(({ url }) => url === link.url));
  return [...named.filter(isPrevious), ...unnamed, ...(named.every(isPrevious) ? recorded : named).filter((link) => !isPrevious(link))];
}

/** The links whose `restoredOffsets` an archive must reach: its cluster's last previous archive, and its source. */
export function linksToReach({ cluster, earlier }: { readonly cluster: string; readonly earlier: Earlier }): Earlier {
  return [earlier.find((link) => link.cluster === cluster), earlier.find((link) => link.cluster !== cluster)].flatMap((link) => link ?? []);
}
