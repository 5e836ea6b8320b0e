// LevelDB has no read-only mode. To read a stopped node's store without modifying it, a tool opens a scratch directory
// that has copies of the small files and symlinks to the immutable tables.

import { copyFile, mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { withoutSystemFiles } from '../format/system-files.ts';
import { KEY_RUNS_DIRECTORY } from './directories.ts';

const TABLE = /^\d+\.(ldb|sst)$/;
const LOG = /^\d+\.log$/;
const OMITTED: readonly string[] = ['LOCK', KEY_RUNS_DIRECTORY];

/** Creates `scratch`, which must not exist and which the caller deletes. Throws `ENOENT` if there is no store. */
export async function createScratchCopy(path: string, scratch: string): Promise<void> {
  const names = withoutSystemFiles(await readdir(path)).filter((name) => !OMITTED.includes(name));
  const logs = names.filter((name) => LOG.test(name)).map((name) => Number.parseInt(name, 10));
  // A table that is newer than the oldest log may be left from an interrupted compaction. Recovery can reuse its
  // number, and would then overwrite the original through a symlink.
  const oldestLog = Math.min(...logs);
  await mkdir(scratch);
  for (const name of names) {
    const isImmutable = TABLE.test(name) && Number.parseInt(name, 10) < oldestLog;
    await (isImmutable ? symlink : copyFile)(join(path, name), join(scratch, name));
  }
}
