// The goal of a save: the offsets that it must reach, which it records before it copies anything. This file compares a
// history with a goal, and stores the goal of a backup directory. See FORMAT.md ("Backups").
import type { Disk } from '../../consensus/ports/disk.ts';
import type { LogBase } from '../../consensus/vocabulary/types.ts';
import { readSmallFile, removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { integersAt, recordOf } from '../format/json-fields.ts';

/** No generation has this number. Versions 0.2.0 and 0.3.0 ignore the file, but refuse to save beside other names. */
export const GOAL_FILE = 'manifest-0000.json';
/** Enough for the highest offset in every partition. */
const GOAL_BYTES_MAX = 4096;

/** Describes what a partition lacks, or returns `undefined` if it has reached the goal. An empty one has no `last`. */
export function unmetGoal(
  { partition, last }: { readonly partition: number; readonly last: LogBase | undefined },
  goalOffset = 0,
): string | undefined {
  const offset = (last?.nextOffset ?? 1) - 1;
  if (offset >= goalOffset) return undefined;
  return `partition ${partition} ends with offset ${offset}, but a backup save was started up to offset ${goalOffset}`;
}

/** `offsets` has one element for each partition. */
export async function writeGoal(disk: Disk, path: string, offsets: readonly number[]): Promise<void> {
  await removeIfExists(disk, `${path}/${GOAL_FILE}${TEMPORARY_SUFFIX}`);
  await writeSmallFile(disk, { directory: path, name: GOAL_FILE }, Buffer.from(`${JSON.stringify({ goal: offsets })}\n`));
}

/** Returns no offsets if the file is missing, unreadable or corrupt, because it must never prevent a restore. */
export async function readGoal(disk: Disk, path: string): Promise<readonly number[]> {
  try {
    const bytes = await readSmallFile(disk, `${path}/${GOAL_FILE}`, GOAL_BYTES_MAX);
    return integersAt(recordOf(JSON.parse(new TextDecoder().decode(bytes))), 'goal');
  } catch {
    return [];
  }
}
