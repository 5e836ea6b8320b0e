// Lists the files of a backup with their digests, for the manifest. Segments are read back and verified entry by entry.
// Sealed files that the previous manifest lists are not read again.
import type { Disk } from '../../consensus/ports/disk.ts';
import type { LogBase } from '../../consensus/vocabulary/types.ts';
import { parseSegmentName } from '../format/segment-header.ts';
import { withFile } from '../inspect/partition-inventory.ts';
import { snapshotName } from '../snapshots/snapshot-format.ts';
import type { BackupFile } from './manifest.ts';
import { backupDamaged, digestOfFile, readSegmentEntries } from './reading.ts';

export interface PartitionToDescribe {
  /** The absolute path of the data directory. */
  readonly dataPath: string;
  readonly partition: number;
  readonly base: LogBase;
  readonly lastIndex: number;
  /** The files in the previous manifest. */
  readonly known: readonly BackupFile[];
}

/** Describes the base snapshot, if there is one, and the segments that contain entries. Throws `CORRUPT`. */
export async function filesOf(disk: Disk, described: PartitionToDescribe): Promise<BackupFile[]> {
  const { dataPath, partition, base, lastIndex, known } = described;
  const directory = `partition-${String(partition).padStart(4, '0')}`;
  const files: BackupFile[] = [];
  if (base.index > 0) files.push(await snapshotFile(disk, described, `${directory}/${snapshotName(base.index)}`));
  const segments = liveSegments(await disk.list(`${dataPath}/${directory}`)).filter(({ firstIndex }) => firstIndex <= lastIndex);
  for (const [at, { name: fileName }] of segments.entries()) {
    const name = `${directory}/${fileName}`;
    const next = segments[at + 1];
    const unchanged = next === undefined ? undefined : known.find((file) => file.name === name && file.isSealed);
    const limit = next?.firstIndex ?? lastIndex + 1;
    files.push(unchanged ?? (await segmentFile(disk, described, { name, limit, isSealed: next !== undefined })));
  }
  return files;
}

async function snapshotFile(disk: Disk, { dataPath, known }: PartitionToDescribe, name: string): Promise<BackupFile> {
  const unchanged = known.find((file) => file.name === name);
  if (unchanged !== undefined) return unchanged;
  const path = `${dataPath}/${name}`;
  const bytes = await withFile(disk, path, (file) => file.size());
  return { name, bytes, sha256: await digestOf(disk, path, bytes), isSealed: true };
}

async function segmentFile(
  disk: Disk,
  { dataPath, partition }: PartitionToDescribe,
  { name, limit, isSealed }: Pick<BackupFile, 'name' | 'isSealed'> & { readonly limit: number },
): Promise<BackupFile> {
  const path = `${dataPath}/${name}`;
  const entries = readSegmentEntries(disk, { path, partition, limit });
  let step = await entries.next();
  while (step.done !== true) step = await entries.next();
  const bytes = step.value;
  return { name, bytes, sha256: await digestOf(disk, path, bytes), isSealed };
}

async function digestOf(disk: Disk, path: string, bytes: number): Promise<string> {
  const digest = await digestOfFile(disk, path, bytes);
  if (digest === undefined) throw backupDamaged('the file became shorter while it was read', { file: path });
  return digest;
}

/** The segments in order of creation, without those that a newer segment supersedes. */
function liveSegments(names: readonly string[]): { readonly name: string; readonly firstIndex: number }[] {
  const found = names.flatMap((name) => {
    const parsed = parseSegmentName(name);
    return parsed === undefined ? [] : [{ name, ...parsed }];
  });
  found.sort((left, right) => left.sequence - right.sequence);
  const live: { name: string; firstIndex: number }[] = [];
  for (const segment of found) {
    while ((live.at(-1)?.firstIndex ?? 0) >= segment.firstIndex) live.pop();
    live.push(segment);
  }
  return live;
}
