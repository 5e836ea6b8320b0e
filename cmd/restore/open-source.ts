// Opens the backup or the archive of a restore behind one interface, and checks the configuration against it. It writes
// nothing.

import { basename } from 'node:path';
import type { Archive, EarlierArchive } from '../../log/archive/archive-types.ts';
import { entryAtOffset } from '../../log/archive/entry-run.ts';
import { ChunkWalk } from '../../log/archive/restore/chunk-walk.ts';
import type { ArchiveUrl } from '../../log/archive/stores/open-store.ts';
import { isInherited, ownArchiveOf } from '../../log/backup/archive-link.ts';
import type { HistorySource } from '../../log/backup/history-source.ts';
import { type BackupSource, checkBackupFile, readBackupEntries } from '../../log/backup/reading.ts';
import type { RestoreKind } from '../../log/format/restore-kind.ts';
import type { ArchiveAccess, ArchiveSource } from '../../log/identity/archive-source-file.ts';
import { parseSnapshotName } from '../../log/snapshots/snapshot-format.ts';
import { usageError } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import { checkTarget } from './data-directory.ts';
import { lastOffsetsOf } from './fence.ts';
import { locatedAccess } from './notice-access.ts';
import type { NodeContext, RestoreRequest } from './request.ts';
import { accessOf, checkNoArchiveFlags, effectiveSettings, withArchive } from './source/archive-access.ts';
import { accessFor, checkFlagsFor, previousArchives, resolveLink } from './source/archive-link.ts';
import { archivePlan, archiveTargetsOf } from './source/archive-plan.ts';
import { backupPlan, cutBackup } from './source/backup-cut.ts';
import { unevenPartitionsWarning } from './source/backup-generations.ts';
import { bytesOf, openBackup, unfinishedSaveWarning, withProgress } from './source/backup-open.ts';
import { type SourcePlan, transactionsOf } from './source/source-plan.ts';

type Request = Pick<RestoreRequest, 'source' | 'options' | 'target' | 'isDrill'>;

export interface Source {
  /** The size of a backup. That of an archive's log is known only once it has been read. */
  readonly bytes: number | undefined;
  /** Selects the history up to the recovery target, without the `damaged` snapshots. Throws `NOT_IN_BACKUP`. */
  plan(options: { readonly onNote: (text: string) => void; readonly damaged?: ReadonlySet<string> }): Promise<SourcePlan>;
  /** Reads that history, and throws if it is corrupt. */
  verify(history: HistorySource): Promise<void>;
  origin(): Promise<Origin>;
  /** The archive with the earlier history, as the restored node records it. Warns if that is unavailable. */
  link(): Promise<ArchiveSource | undefined>;
}

/** What a source records about the cluster that wrote it. */
export interface Origin {
  /** The id of that cluster, followed by those of its archive's earlier history. */
  readonly clusters: readonly string[];
  /** The URL of that cluster's archive, if it is known. */
  readonly url: string | undefined;
  readonly access: ArchiveAccess | undefined;
  /** Further archives of that cluster. */
  readonly otherUrls: readonly string[];
  /** The archives with earlier history. */
  readonly earlierUrls: readonly string[];
  /** The last offset of each partition, regardless of the recovery target. */
  readonly offsets: readonly number[] | undefined;
  /** Whether an archive of the cluster has other transactions at those offsets. Only a backup can differ. */
  readonly hasDiverged?: (archive: Archive) => Promise<boolean>;
}

/** Throws if the source is unusable, or if the configured node cannot be restored from it. */
export async function withSource<T>(request: Request, output: NodeContext, body: (source: Source) => Promise<T>): Promise<T> {
  const { source } = request;
  if (source.kind === 'archive') return withArchiveSource(source.url, { request, output }, body);
  return body(await backupSource(source.directory, request, output));
}

/** A recovery from a drill would make its rehearsed payments real, and would fence the drill instead of the ledger. */
function checkKind({ isDrill }: Request, location: string, source: RestoreKind): void {
  if (isDrill || !source.isDrill) return;
  throw usageError(
    `${location} belongs to a drill, whose transactions may never have happened`,
    'nothing was changed; recover from the archive or a backup of the ledger itself, such as the source of that drill',
  );
}

async function backupSource(directory: string, request: Request, output: NodeContext): Promise<Source> {
  const { options, target } = request;
  const { config } = output;
  const backup = await openBackup(directory);
  checkKind(request, backup.path, backup.manifest);
  const { cluster, partitions, limits, archive, ownArchive } = backup.manifest;
  if ((archive ?? ownArchive) === undefined) checkNoArchiveFlags(directory, options);
  checkFlagsFor(backup.manifest, { options, config });
  checkTarget(config, { location: backup.path, partitions: partitions.length, limits });
  const { source: cut, ends } = await cutBackup(backup, target);
  return {
    bytes: bytesOf(cut.manifest),
    async plan({ onNote }) {
      const warnings = [await unfinishedSaveWarning(backup), ends.length === 0 ? await unevenPartitionsWarning(backup) : undefined];
      for (const warning of warnings) if (warning !== undefined) onNote(warning);
      return backupPlan(cut, ends, backup);
    },
    verify: (history) =>
      asCommandError(async () => {
        for (const { base, files } of partitions)
          for (const file of files) if (parseSnapshotName(basename(file.name))?.index === base.index) await checkBackupFile(backup, file);
        await readLog(history, output);
      }),
    async origin() {
      const own = ownArchiveOf(backup.manifest);
      const { access, isListed } = own === undefined ? {} : accessFor(own, { options, config });
      return {
        clusters: [cluster],
        url: access?.settings.url,
        access: isListed ? access : access && (await locatedAccess(access, output)),
        otherUrls: archive === undefined || isInherited(archive) ? [] : [accessFor(archive, { options, config }).url.url],
        earlierUrls: archive?.earlier.map(({ url }) => url) ?? [],
        offsets: partitions.map(({ last }) => last.nextOffset - 1),
        hasDiverged: (other) => hasDiverged(backup, other),
      };
    },
    link: () => resolveLink(cut, { options, config }, output),
  };
}

function withArchiveSource<T>(
  location: ArchiveUrl,
  { request, output }: { readonly request: Request; readonly output: NodeContext },
  body: (source: Source) => Promise<T>,
): Promise<T> {
  const { config, env } = output;
  const access = accessOf(location, request.options, config.archive, config.history);
  return withArchive(access, output, async (archive) => {
    const { identity, url } = archive;
    checkKind(request, url, identity);
    checkTarget(config, { ...identity, location: url });
    const targets = archiveTargetsOf(request.target, identity.partitions);
    const settings = await effectiveSettings(access.settings, env);
    let previous: EarlierArchive[] | undefined;
    return body({
      bytes: undefined,
      async plan({ onNote, damaged = new Set() }) {
        if (targets.some(({ point }) => point === undefined))
          previous ??= await previousArchives(archive, { source: { ...access, settings }, config, onNote }, output);
        return archivePlan(archive, targets, { damaged, onNote, previous: previous ?? [] });
      },
      verify: (history) => readLog(history, output),
      origin: async () => ({
        clusters: [identity, ...identity.earlier].map(({ cluster }) => cluster),
        url,
        access,
        otherUrls: [],
        earlierUrls: identity.earlier.map((link) => link.url),
        // The last chunk may be corrupt if the target precedes it.
        offsets: await lastOffsetsOf(archive).catch(() => undefined),
      }),
      link: async () => ({ earlier: identity.earlier, settings, keyFile: archive.isEncrypted ? access.keyFile : undefined }),
    });
  });
}

/** Finds corrupt entries. An archive's snapshot is not read: it is large, and an older one can take its place. */
function readLog(history: HistorySource, output: NodeContext): Promise<void> {
  let transactions = 0;
  const bar = { label: 'checking', total: transactionsOf(history), unit: 'transactions', done: () => transactions };
  return withProgress(output, bar, async (onProgress) => {
    for (const partition of history.partitions.filter(({ base, last }) => last.index > base.index)) {
      for await (const { count, payload } of partition.entries(partition.base.index + 1)) {
        transactions += count;
        onProgress(payload.length);
      }
    }
  });
}

/** The directory of a deposed leader can end with entries in whose place the majority has committed others. */
async function hasDiverged(backup: BackupSource, archive: Archive): Promise<boolean> {
  const offsets = await lastOffsetsOf(archive);
  for (const saved of backup.manifest.partitions) {
    const offset = offsets[saved.partition - 1] ?? 0;
    if (saved.fromData === undefined || offset <= saved.fromData.provenOffset || offset < saved.base.nextOffset) continue;
    const found = await (await ChunkWalk.open(archive, saved.partition)).runWith({ offset });
    const archived = found && entryAtOffset(found.run, offset);
    if (archived === undefined || archived.index > saved.last.index) return true;
    for await (const { term } of readBackupEntries(backup, saved, archived.index)) {
      // Logs with the same term at an index are equal up to that index (Raft §5.3).
      if (term !== archived.term) return true;
      break;
    }
  }
  return false;
}
