// What the backup commands share: a backup opened for reading, the lock of a data directory, errors of the log as
// errors of a command, and the text of a manifest.

import { stat } from 'node:fs/promises';
import type { KeyIndex } from '../../consensus/ports/key-index.ts';
import { findBackup } from '../../log/backup/generations.ts';
import { type BackedUpPartition, type BackupManifest, historyDigest } from '../../log/backup/manifest.ts';
import type { BackupSource } from '../../log/backup/reading.ts';
import { toHex } from '../../log/format/bytes.ts';
import { LogError } from '../../log/format/errors.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import { KEY_INDEX_DIRECTORY } from '../../log/level/directories.ts';
import { openLevelKeyIndex } from '../../log/level/level-key-index.ts';
import { usageError } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import { pathOf } from '../shared/paths.ts';
import { tableText } from '../shared/table.ts';
import { bytesAmount } from '../shared/units.ts';

/** The note when a command is interrupted and leaves nothing half done. */
export const GOES_ON = 'interrupted: the same command goes on from here';

/** Opens a backup, or one generation of it. Locks nothing. Throws if the manifest is missing or damaged. */
export async function openBackup(directory: string): Promise<BackupSource> {
  const path = pathOf(directory);
  const found = await asCommandError(() => findBackup(readOnlyDisk(), path));
  if (found !== undefined) return found;
  const isThere = await stat(path).then(
    () => true,
    () => false,
  );
  const why = isThere ? `${path} holds no complete backup: there is no manifest` : `there is no directory ${path}`;
  throw usageError(why, 'name a directory that ledgerline backup save has filled; if it was cut short, run it again');
}

/** Opens the key index of a data directory. Its lock guards the directory until it is closed, as in a running node. */
export async function lockDirectory(dataPath: string): Promise<KeyIndex> {
  try {
    return await openLevelKeyIndex(`${dataPath}/${KEY_INDEX_DIRECTORY}`);
  } catch (error) {
    if (!(error instanceof LogError) || error.code !== 'LOCKED') throw error;
    const next = 'Wait for it to end.';
    throw new LogError('LOCKED', { what: 'another command is using this directory', next, place: { file: dataPath }, cause: error });
  }
}

/** Bytes of all files that a manifest names. */
export function bytesOf({ partitions }: BackupManifest): number {
  return partitions.reduce((sum, { files }) => sum + files.reduce((total, { bytes }) => total + bytes, 0), 0);
}

export function manifestJson(manifest: BackupManifest): Record<string, unknown> {
  return {
    digest: historyDigest(manifest),
    cluster: manifest.cluster,
    savedAt: new Date(manifest.savedAt).toISOString(),
    bytes: bytesOf(manifest),
    partitions: manifest.partitions.map(({ partition, base, last, files, state, fromData }) => ({
      partition,
      baseIndex: base.index,
      baseOffset: base.nextOffset - 1,
      lastIndex: last.index,
      lastOffset: last.nextOffset - 1,
      digest: toHex(last.digest),
      files: files.length,
      stateIndex: state?.index ?? null,
      ...(fromData === undefined ? {} : fromData),
    })),
  };
}

export function manifestText(manifest: BackupManifest): string {
  const rows = manifest.partitions.map(({ partition, base, last, files }) => [
    String(partition),
    base.index === 0 ? 'everything' : `after offset ${base.nextOffset - 1}, by a snapshot`,
    String(last.nextOffset - 1),
    String(last.index),
    String(files.length),
    bytesAmount(files.reduce((sum, { bytes }) => sum + bytes, 0)),
    toHex(last.digest),
  ]);
  const table = tableText({ columns: ['partition', 'holds', 'last offset', 'last index', 'files', 'size', 'chain digest'], rows });
  return [table, ...manifest.partitions.flatMap(missingText)].join('\n');
}

/** Whoever uses such a backup must not take it for everything. */
function missingText({ partition, fromData }: BackedUpPartition): string[] {
  if (fromData === undefined || fromData.missing === 'nothing') return [];
  const verb = fromData.missing === 'certainly' ? 'ARE' : 'MAY BE';
  return [`partition ${partition}: ACKNOWLEDGED TRANSACTIONS AFTER OFFSET ${fromData.provenOffset} ${verb} MISSING`];
}
