// LevelDB memory-maps its tables, so an unreadable page kills the process with SIGBUS and no error message. After an
// unclean shutdown, this module reads every table as a regular file before LevelDB maps it, so that a bad page produces
// an error that names the file.

import { open, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hasCode } from '../format/errors.ts';
import { withoutSystemFiles } from '../format/system-files.ts';

/** A marker file that exists while the store is open. LevelDB ignores it. It does not have to survive a power loss. */
const OPEN_MARKER = 'ledgerline-open';
const TABLE = /\.(ldb|sst)$/;
const CHUNK_BYTES = 1024 * 1024;

export interface UnreadableTable {
  readonly name: string;
  readonly cause: unknown;
}

/** Marks the store as open. After an unclean shutdown, returns the first unreadable table, if there is one. */
export async function markOpen(path: string): Promise<UnreadableTable | undefined> {
  const names = withoutSystemFiles(await readdir(path));
  if (names.includes(OPEN_MARKER)) return findUnreadableTable(path, names);
  await writeFile(join(path, OPEN_MARKER), '');
  return undefined;
}

export async function markClosed(path: string): Promise<void> {
  await rm(join(path, OPEN_MARKER), { force: true });
}

async function findUnreadableTable(path: string, names: readonly string[]): Promise<UnreadableTable | undefined> {
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  for (const name of names.filter((each) => TABLE.test(each))) {
    try {
      await readWhole(join(path, name), chunk);
    } catch (cause) {
      // Another process that still has the store open may have deleted the table.
      if (!hasCode(cause, 'ENOENT')) return { name, cause };
    }
  }
  return undefined;
}

async function readWhole(path: string, chunk: Buffer): Promise<void> {
  const file = await open(path, 'r');
  try {
    for (;;) if ((await file.read(chunk, 0, chunk.length, null)).bytesRead === 0) return;
  } finally {
    await file.close();
  }
}
