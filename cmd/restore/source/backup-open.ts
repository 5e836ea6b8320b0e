// Shared code of the backup commands: opening a backup, locking a data directory, and reporting progress and manifests.

import { stat } from 'node:fs/promises';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { findBackup } from '../../../log/backup/generations.ts';
import { type BackedUpPartition, type BackupManifest, historyDigest, type PartitionRange } from '../../../log/backup/manifest.ts';
import type { BackupSource } from '../../../log/backup/reading.ts';
import { readGoal, unmetGoal } from '../../../log/backup/save-goal.ts';
import { toHex } from '../../../log/format/bytes.ts';
import { LogError } from '../../../log/format/errors.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { KEY_INDEX_DIRECTORY } from '../../../log/level/directories.ts';
import { type LevelKeys, openLevelKeyIndex } from '../../../log/level/level-key-index.ts';
import { usageError } from '../../shared/exit.ts';
import { asCommandError } from '../../shared/log-errors.ts';
import { pathOf } from '../../shared/paths.ts';
import type { WorkContext } from '../../shared/progress.ts';
import { tableText } from '../../shared/table.ts';
import { bytesAmount } from '../../shared/units.ts';

/** Formatting the progress of each small entry would take a tenth of a restore. */
const PROGRESS_STEP_BYTES = 16 * 1024;

/** Printed when a resumable command is interrupted. */
export const RESUME_NOTE = 'interrupted: run the same command again to resume';

/**
 * Runs `work` with a progress bar. It reports the bytes that it has processed to `onProgress`, which throws after
 * Ctrl-C. If the unit of the bar is not bytes, `done` returns its position.
 */
export async function withProgress<T>(
  context: WorkContext,
  bar: { readonly label: string; readonly total: number; readonly unit: string; readonly done?: () => number },
  work: (onProgress: (bytes: number) => void) => Promise<T>,
): Promise<T> {
  using progress = await context.startProgress(bar);
  let [bytes, shownBytes] = [0, Number.NEGATIVE_INFINITY];
  return await work((added) => {
    context.signal.throwIfAborted();
    bytes += added;
    if (bytes - shownBytes < PROGRESS_STEP_BYTES) return;
    shownBytes = bytes;
    if (bar.done === undefined) progress.update(bytes);
    else progress.update(bar.done(), bytesAmount(bytes));
  });
}

/** Opens a backup, or one generation of it. Locks nothing. Throws if the manifest is missing or damaged. */
export async function openBackup(directory: string): Promise<BackupSource> {
  const path = pathOf(directory);
  const found = await asCommandError(() => findBackup(readOnlyDisk(), path));
  if (found !== undefined) return found;
  const exists = await stat(path).then(
    () => true,
    () => false,
  );
  if (!exists) throw usageError(`there is no directory ${path}`, 'check the path, and that the volume of the backup or archive is mounted');
  throw usageError(
    `${path} holds no complete backup: there is no manifest`,
    'name a directory written by ledgerline backup save; if that was interrupted, run it again',
  );
}

/** The manifest still describes a complete earlier save, so this is no reason to refuse the backup. */
export async function unfinishedSaveWarning({ disk, path, manifest }: BackupSource): Promise<string | undefined> {
  const goal = await readGoal(disk, path);
  const unmet = manifest.partitions.flatMap((partition, at) => unmetGoal(partition, goal[at]) ?? []);
  if (unmet.length === 0) return undefined;
  return (
    `WARNING: the last save into ${path} did not finish, so the backup is that of ${new Date(manifest.savedAt).toISOString()}: ` +
    `${unmet.join('; ')}. If the cluster still runs, run ledgerline backup save again`
  );
}

/** Opens the key index of a data directory. As in a running node, its lock guards the directory until it is closed. */
export async function lockDirectory(dataPath: string): Promise<LevelKeys> {
  try {
    return await openLevelKeyIndex(`${dataPath}/${KEY_INDEX_DIRECTORY}`);
  } catch (error) {
    throw error instanceof LogError && error.code === 'LOCKED' ? lockedError(dataPath, error) : error;
  }
}

export function lockedError(file: string, cause?: unknown): LogError {
  return new LogError('LOCKED', {
    what: 'another command is using this directory',
    next: 'Wait for it to finish.',
    location: { file },
    cause,
  });
}

/** The total size of the files in a manifest. */
export function bytesOf({ partitions }: BackupManifest): number {
  return partitions.reduce((sum, { files }) => sum + files.reduce((total, { bytes }) => total + bytes, 0), 0);
}

export function manifestJson(manifest: BackupManifest): Record<string, unknown> {
  return {
    digest: historyDigest(manifest),
    cluster: manifest.cluster,
    savedAt: new Date(manifest.savedAt).toISOString(),
    bytes: bytesOf(manifest),
    ...(manifest.archive === undefined ? {} : { archive: manifest.archive.settings.url }),
    partitions: manifest.partitions.map(({ partition, base, last, files, state, fromData }) => ({
      ...rangeJson({ partition, base, last }),
      files: files.length,
      stateIndex: state?.index ?? null,
      ...(fromData === undefined ? {} : fromData),
    })),
  };
}

export function rangeJson({ partition, base, last }: PartitionRange): Record<string, unknown> {
  return {
    partition,
    baseIndex: base.index,
    baseOffset: base.nextOffset - 1,
    lastIndex: last.index,
    lastOffset: last.nextOffset - 1,
    digest: toHex(last.digest),
  };
}

export function startText(base: LogBase): string {
  return base.index === 0 ? 'at offset 1' : `after offset ${base.nextOffset - 1}, from a snapshot`;
}

export function manifestText(manifest: BackupManifest): string {
  const rows = manifest.partitions.map(({ partition, base, last, files }) => [
    String(partition),
    startText(base),
    String(last.nextOffset - 1),
    String(last.index),
    String(files.length),
    bytesAmount(files.reduce((sum, { bytes }) => sum + bytes, 0)),
    toHex(last.digest),
  ]);
  const table = tableText({ columns: ['partition', 'starts', 'last offset', 'last index', 'files', 'size', 'chain digest'], rows });
  const earlier = manifest.archive === undefined ? [] : [`earlier history: ${manifest.archive.settings.url}`];
  return [table, ...earlier, ...manifest.partitions.flatMap(missingText)].join('\n');
}

/** Warns that a backup made from data directories is, or may be, incomplete. */
function missingText({ partition, base, last, fromData }: BackedUpPartition): string[] {
  if (fromData === undefined || fromData.missing === 'nothing') return [];
  const isUnconfirmed = fromData.provenOffset < base.nextOffset - 1;
  return [`partition ${partition}: ${lossText(fromData, isUnconfirmed ? last : undefined)}`];
}

/** `unconfirmed` is the end of a history whose snapshot no log confirms. `provenOffset` cannot locate the loss. */
export function lossText({ missing, provenOffset }: NonNullable<BackedUpPartition['fromData']>, unconfirmed: LogBase | undefined): string {
  const verb = missing === 'certainly' ? 'ARE' : 'MAY BE';
  if (unconfirmed === undefined) return `ACKNOWLEDGED TRANSACTIONS AFTER OFFSET ${provenOffset} ${verb} MISSING`;
  return `ACKNOWLEDGED TRANSACTIONS ${verb} MISSING (the backup ends with offset ${unconfirmed.nextOffset - 1}, in an unconfirmed snapshot)`;
}
