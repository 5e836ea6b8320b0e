// Reassigns a pod's data directory to a new, empty node, after the previous node was removed or lost its data. The
// procedure is crash-safe: the next startup completes it.

import { randomBytes } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { unless } from '../../log/format/errors.ts';
import { withoutSystemFiles } from '../../log/format/system-files.ts';
import { IDENTITY_FILE, NEXT_IDENTITY_FILE, saveIdentity } from '../../log/identity/identity-file.ts';
import { KEY_INDEX_DIRECTORY } from '../../log/level/directories.ts';
import { DirectoryLock } from '../../log/level/directory-lock.ts';

/** Returns 32 random hex digits. */
export function newIncarnation(): string {
  return randomBytes(16).toString('hex');
}

/** Durably assigns the directory to `id`. The next call of `wipeIfReassigned` deletes its contents. */
export async function reassignTo(path: string, id: NodeId): Promise<void> {
  await saveIdentity(nodeDisk(), path, { nodeId: id, incarnation: newIncarnation() }, NEXT_IDENTITY_FILE);
}

/** Deletes the previous node's data if the directory has been reassigned. Returns whether it had been. */
export async function wipeIfReassigned(path: string): Promise<boolean> {
  const names = await namesIn(path);
  if (!names.includes(NEXT_IDENTITY_FILE)) return false;
  // Throws while another process has the directory open.
  await (await DirectoryLock.open(`${path}/${KEY_INDEX_DIRECTORY}`)).close();
  for (const name of await namesIn(path)) {
    if (name !== NEXT_IDENTITY_FILE) await rm(`${path}/${name}`, { recursive: true, force: true });
  }
  const disk = nodeDisk();
  await disk.syncDirectory(path);
  await disk.rename(`${path}/${NEXT_IDENTITY_FILE}`, `${path}/${IDENTITY_FILE}`);
  await disk.syncDirectory(path);
  return true;
}

async function namesIn(path: string): Promise<string[]> {
  return withoutSystemFiles((await unless('ENOENT', readdir(path))) ?? []);
}
