// The generations of a backup. A generation is one data directory with a contiguous log. When the cluster has compacted
// entries that the backup lacks, a save starts the next generation and keeps the earlier ones, each with its own
// manifest. See FORMAT.md ("Backups").

import type { Disk } from '../../consensus/ports/disk.ts';
import { TEMPORARY_SUFFIX } from '../disk/small-file.ts';
import { LogError, unless } from '../format/errors.ts';
import { isSystemFile } from '../format/system-files.ts';
import { BACKUP_OF_FILE } from '../identity/backup-markers-file.ts';
import { type BackupManifest, MANIFEST_FILE, readManifest } from './manifest.ts';
import type { BackupSource } from './reading.ts';

const DATA_NAME = /^data-([0-9]{4})$/;
const MANIFEST_NAME = /^manifest(?:-[0-9]{4})?\.json$/;

/** Transactions that lie between two generations and are in neither. The range is inclusive. */
export interface HistoryGap {
  readonly partition: number;
  readonly fromOffset: number;
  readonly toOffset: number;
}

export function dataName(generation: number): string {
  return `data-${String(generation).padStart(4, '0')}`;
}

export function generationOf(data: string): number {
  return Number(DATA_NAME.exec(data)?.[1]);
}

/**
 * The manifest file of an earlier generation. Versions before 0.2.0 delete every data directory but the newest. They
 * refuse to save into a backup that contains an unknown file, so this file also prevents that deletion.
 */
export function earlierManifestName(data: string): string {
  return `${data.replace('data', 'manifest')}.json`;
}

/** Creates the backup directory if it is missing, and lists its generations, oldest first. Throws `FOREIGN_FILE`. */
export async function prepareGenerations(disk: Disk, path: string): Promise<number[]> {
  const listed = await unless('ENOENT', disk.list(path));
  if (listed === undefined) await disk.makeDirectory(path);
  const names = listed ?? [];
  const foreign = names.find((name) => !isPartOfBackup(name));
  if (foreign === undefined) return dataNames(names).map(generationOf);
  const next = 'Nothing was changed. Save into a directory that is absent or empty, or into an existing backup.';
  throw new LogError('FOREIGN_FILE', { what: 'this file is not part of the backup', next, location: { file: `${path}/${foreign}` } });
}

function isPartOfBackup(name: string): boolean {
  const finished = name.endsWith(TEMPORARY_SUFFIX) ? name.slice(0, -TEMPORARY_SUFFIX.length) : name;
  return DATA_NAME.test(name) || MANIFEST_NAME.test(finished) || isSystemFile(name);
}

function dataNames(names: readonly string[]): string[] {
  return names.filter((name) => DATA_NAME.test(name)).sort();
}

/**
 * Opens the newest complete generation of the backup at `path`, or one generation if `path` is `BACKUP/data-NNNN`.
 * Returns `undefined` if there is no manifest. Throws `CORRUPT`, `VERSION`.
 */
export async function findBackup(disk: Disk, path: string): Promise<BackupSource | undefined> {
  // In a generation, `manifest.json` only records the cluster format, and a restore does not need it.
  const isGeneration = (await unless('ENOENT', disk.list(path)))?.includes(BACKUP_OF_FILE);
  const manifest = isGeneration ? undefined : await readManifest(disk, path);
  if (manifest !== undefined) return { disk, path, manifest };
  const slash = path.lastIndexOf('/');
  const [parent, data] = [path.slice(0, slash), path.slice(slash + 1)];
  if (!DATA_NAME.test(data)) return undefined;
  for (const name of [earlierManifestName(data), MANIFEST_FILE]) {
    const found = await readManifest(disk, parent, name);
    if (found?.data === data) return { disk, path: parent, manifest: found };
  }
  return undefined;
}

/** The manifests of the generations before that of `source`, oldest first. Throws `CORRUPT`, `VERSION`. */
export async function earlierGenerations({ disk, path, manifest }: BackupSource): Promise<BackupManifest[]> {
  const earlier: BackupManifest[] = [];
  for (const data of dataNames(await disk.list(path))) {
    const found = data < manifest.data ? await readManifest(disk, path, earlierManifestName(data)) : undefined;
    if (found !== undefined) earlier.push(found);
  }
  return earlier;
}

/** The offset ranges that are missing between consecutive generations. `generations` is ordered oldest first. */
export function gapsBetween(generations: readonly BackupManifest[]): HistoryGap[] {
  const nextOffsets = new Map<number, number>();
  const gaps: HistoryGap[] = [];
  for (const { partition, base, last } of generations.flatMap(({ partitions }) => partitions)) {
    const fromOffset = nextOffsets.get(partition) ?? base.nextOffset;
    if (fromOffset < base.nextOffset) gaps.push({ partition, fromOffset, toOffset: base.nextOffset - 1 });
    nextOffsets.set(partition, Math.max(fromOffset, last.nextOffset));
  }
  return gaps;
}
