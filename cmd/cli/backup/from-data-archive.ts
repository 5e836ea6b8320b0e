// The archive among the sources of `backup save --from-data`: recognizes it, downloads it into a staging directory
// beside the new backup, and links the backup to it. The archive is opened read-only.
import { mkdir, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Archive } from '../../../log/archive/archive-types.ts';
import { type StagedArchive, stageArchive } from '../../../log/archive/restore/archive-staging.ts';
import { type ArchiveUrl, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import type { SalvagedDirectory } from '../../../log/backup/salvaged-directory.ts';
import type { Survey } from '../../../log/backup/salvaged-source.ts';
import type { ClusterSource } from '../../../log/backup/saving.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import type { ArchiveSource } from '../../../log/identity/archive-source-file.ts';
import { CommandError, EXIT, usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';
import { bytesAmount } from '../../shared/units.ts';
import type { Context } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import { withTemporaryDirectory } from '../common/temporary-directory.ts';
import { type ArchiveFlags, accessOf, effectiveSettings, locationToRead, withArchive } from './archive-access.ts';
import { lockDirectory } from './backup-open.ts';
import type { SaveContext } from './backup-save.ts';

export interface SalvagedArchive extends StagedArchive {
  /** What the new backup records, so that the restored cluster can read its earlier history. */
  readonly link: ArchiveSource;
}

/** Separates the values of `--from-data` into absolute paths and at most one archive, without duplicates. */
export function sourcesOf(values: readonly string[]): { readonly paths: readonly string[]; readonly url: ArchiveUrl | undefined } {
  const paths = new Set<string>();
  const urls = new Map<string, ArchiveUrl>();
  for (const dir of values) {
    const location = locationToRead({ dir });
    if (location.kind === 'backup' && !dir.toLowerCase().startsWith('file://')) {
      paths.add(pathOf(location.directory));
      continue;
    }
    // A URL always names an archive here, so that an unmounted volume is reported as a missing archive.
    const url = location.kind === 'archive' ? location.url : parseArchiveUrl(pathToFileURL(location.directory).href);
    urls.set(url.url, url);
  }
  if (urls.size > 1) throw usageError(`--from-data names ${urls.size} archives`, 'give only the archive.url of the lost cluster');
  return { paths: [...paths], url: [...urls.values()][0] };
}

interface StagingInput {
  readonly url: ArchiveUrl;
  readonly flags: ArchiveFlags;
  /** The new backup. */
  readonly path: string;
  /** The other sources. */
  readonly directories: readonly SalvagedDirectory[];
  readonly context: Context & SaveContext;
}

/** Runs `body` with a local copy of the archive's newest state, which is removed afterwards. */
export function withSalvagedArchive<T>(input: StagingInput, body: (archive: SalvagedArchive) => Promise<T>): Promise<T> {
  const { url, flags, path, directories, context } = input;
  const access = accessOf(url, flags);
  return withArchive(access, context, async (archive) => {
    checkSameCluster(archive, directories);
    const settings = await effectiveSettings(access.settings, context.env);
    const link = { settings, keyFile: access.keyFile, earlier: archive.identity.earlier };
    return withStagingDirectory(path, async (staging) => {
      const staged = await download(archive, staging, context);
      try {
        return await body({ ...staged, link });
      } finally {
        await staged.directory.close();
      }
    });
  });
}

function checkSameCluster({ url, identity }: Archive, directories: readonly SalvagedDirectory[]): void {
  const other = directories.find(({ cluster }) => cluster !== identity.cluster);
  if (other === undefined) return;
  throw new CommandError(`${url} is the archive of cluster ${identity.cluster}, but ${other.path} belongs to ${other.cluster}`, {
    exit: EXIT.failed,
    code: 'WRONG_CLUSTER',
    hint: "nothing was saved; give the archive.url of the node's configuration. A restored cluster has an archive of its own",
  });
}

/** The directory is beside the backup, because the system's temporary directory may be too small for a snapshot. */
async function withStagingDirectory<T>(backup: string, body: (path: string) => Promise<T>): Promise<T> {
  const parent = dirname(backup);
  const prefix = `.${basename(backup)}.ledgerline-staging-`;
  let isCreated = false;
  try {
    await mkdir(parent, { recursive: true });
    // A killed command leaves its directory behind. The lock shows that no running command still uses it.
    for (const name of await readdir(parent)) {
      if (!name.startsWith(prefix)) continue;
      await (await lockDirectory(join(parent, name))).close();
      await rm(join(parent, name), { recursive: true });
    }
    return await withTemporaryDirectory(join(parent, prefix), async (path) => {
      isCreated = true;
      const lock = await lockDirectory(path);
      try {
        return await body(path);
      } finally {
        await lock.close();
      }
    });
  } catch (error) {
    if (isCreated || !(error instanceof Error) || !('syscall' in error)) throw error;
    throw new CommandError(`cannot create a staging directory for the archive in ${parent}: ${error.message}`, {
      exit: EXIT.failed,
      code: 'IO',
      hint: 'nothing was saved; save into another directory, whose parent is writable',
      cause: error,
    });
  }
}

async function download(archive: Archive, path: string, context: SaveContext): Promise<StagedArchive> {
  const { render, signal } = context;
  const progress = await maybeProgress(context, { label: 'downloading', total: archive.identity.partitions, unit: 'partitions' });
  const notes = new Set<string>();
  let done = 0;
  try {
    return await stageArchive(archive, {
      disk: nodeDisk(),
      path,
      onProgress(partition, bytes) {
        signal.throwIfAborted();
        done += bytes;
        progress.update(partition - 1, bytesAmount(done));
      },
      onNote(text) {
        if (!notes.has(text)) render.note(text);
        notes.add(text);
      },
    });
  } finally {
    progress.stop();
  }
}

/** Throws if the history lacks entries that the archive proves to be committed, because they may be recoverable. */
export async function checkReachesArchive({ directory, partitions, link }: SalvagedArchive, { histories }: Survey): Promise<void> {
  const [earlier] = link.earlier;
  for (const { partition, committedIndex, lastReadable, damage } of partitions) {
    const { history } = defined(histories[partition - 1], 'a partition');
    const { end } = history;
    // The log of a deposed leader can be long enough, and still consist of entries that were never committed.
    if (damage !== undefined && (end.index < committedIndex || (await history.conflictsWith(lastReadable)))) {
      const result =
        end.index < committedIndex
          ? `ends with offset ${end.nextOffset - 1}, but more was committed`
          : `has a different entry ${lastReadable.index} than the archive, so it lacks committed entries`;
      throw new CommandError(`${damage}. Without it, partition ${partition} ${result}`, {
        exit: EXIT.damage,
        code: 'CORRUPT',
        hint:
          'nothing was saved; recover the object from a copy or an earlier version, or add a directory or a backup that has its ' +
          'entries. To accept the loss, restore from the archive with --to, or omit the archive',
      });
    }
    const restored = earlier?.restoredOffsets[partition - 1] ?? 0;
    if (end.nextOffset > restored) continue;
    throw new CommandError(
      `partition ${partition} ends with offset ${end.nextOffset - 1}, but the cluster of ${directory.path} was restored up to offset ${restored}`,
      {
        exit: EXIT.failed,
        code: 'NOT_IN_BACKUP',
        hint: `nothing was saved; add a data directory of that cluster, or restore from the earlier archive ${earlier?.url}`,
      },
    );
  }
}

/** Keeps the archive that a backup among the sources records, if the new backup does not start later than that one. */
export function withInheritedArchive(
  source: ClusterSource,
  directories: readonly SalvagedDirectory[],
  { render }: SaveContext,
): ClusterSource {
  const linked = directories.flatMap(({ origin }) => (origin.kind === 'backup' && origin.manifest.archive ? [origin.manifest] : []));
  return {
    ...source,
    archiveBefore(partitions) {
      const found = linked.find((manifest) =>
        partitions.every(({ base }, at) => base.index <= defined(manifest.partitions[at], 'a partition').base.index),
      );
      if (found === undefined && linked.length > 0)
        render.note(
          'WARNING: the new backup begins later than the given one, so the restored cluster cannot read the archived history. To keep it, add the URL of the archive with --from-data',
        );
      return found?.archive;
    },
  };
}

/**
 * Makes the backup start within the archive if it can, although a directory may have a later snapshot. Only then do
 * the archive and the backup together hold the whole history.
 */
export function linkedSource(source: ClusterSource, archive: SalvagedArchive, { render }: SaveContext): ClusterSource {
  const isArchived = (partition: number, index: number): boolean =>
    index <= defined(archive.partitions[partition - 1], 'a partition').committedIndex;
  return {
    ...source,
    async snapshots(partition) {
      const all = await source.snapshots(partition);
      const archived = all.filter(({ info }) => isArchived(partition, info.index));
      return archived.length > 0 ? archived : all;
    },
    archiveBefore(partitions) {
      const later = partitions.find(({ partition, base }) => !isArchived(partition, base.index));
      if (later === undefined) return archive.link;
      render.note(
        `WARNING: partition ${later.partition}: ${archive.directory.path} ends before the backup begins, so the restored cluster cannot read the archived history`,
      );
      return undefined;
    },
  };
}
