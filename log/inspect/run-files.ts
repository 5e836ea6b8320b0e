// Gives the offline tools read access to the runs of a key index, without opening the index or taking its lock.
import type { Disk } from '../../consensus/ports/disk.ts';
import { corrupt } from '../format/errors.ts';
import type { RunFiles } from '../keys/run-directory.ts';

/** `path` is the directory of the runs. */
export function runFiles(disk: Disk, path: string): RunFiles {
  return {
    disk,
    path,
    // A reader is cancelled by ending its iteration.
    checkOpen: () => undefined,
    damaged: (name, why, position = 0) => corrupt(`the key index is damaged: ${why} (${name})`, { file: `${path}/${name}`, position }),
  };
}
