// Atomic writes of small files: write under a temporary name, fsync, rename, and fsync the directory.
import type { Disk } from '../../consensus/ports/disk.ts';
import { NoSpaceError } from '../../consensus/ports/errors.ts';
import { hasCode, isNoSpace } from '../format/errors.ts';
import { readWithFiller } from './unreadable.ts';

/** The suffix of unfinished files. Recovery deletes them. */
export const TEMPORARY_SUFFIX = '.tmp';

/** Creates or replaces `directory/name` atomically. The file is durable when the promise resolves. */
export async function writeSmallFile(
  disk: Disk,
  location: { readonly directory: string; readonly name: string },
  contents: Uint8Array | readonly Uint8Array[],
): Promise<void> {
  const path = `${location.directory}/${location.name}`;
  await orNoSpace(disk, path + TEMPORARY_SUFFIX, async () => {
    await writeSynced(disk, path + TEMPORARY_SUFFIX, contents instanceof Uint8Array ? [contents] : contents);
    await disk.rename(path + TEMPORARY_SUFFIX, path);
  });
  await disk.syncDirectory(location.directory);
}

/** Creates a file whose contents are durable. Its name is not. */
export async function writeSynced(disk: Disk, path: string, parts: readonly Uint8Array[]): Promise<void> {
  const file = await disk.open(path, { create: true });
  try {
    await file.write(0, parts);
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * Runs `write`, which creates the file `temporary` and then renames it. If the disk is full, deletes the file so
 * that nothing has changed, and rejects with `NoSpaceError`. Other errors are rethrown.
 */
export async function orNoSpace<T>(disk: Disk, temporary: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    // The file does not exist if creating it failed.
    await removeIfExists(disk, temporary);
    throw new NoSpaceError(`there is no space to write ${temporary}: ${(error as Error).message}`, { cause: error });
  }
}

/** Reads at most `bytesMax` + 1 bytes of a file. The extra byte lets the caller detect a file that is too large. */
export async function readSmallFile(disk: Disk, path: string, bytesMax: number): Promise<Uint8Array> {
  const file = await disk.open(path, { create: false });
  try {
    return await readWithFiller(file, 0, Math.min(await file.size(), bytesMax + 1));
  } finally {
    await file.close();
  }
}

/** Deletes a file if it exists. */
export async function removeIfExists(disk: Disk, path: string): Promise<void> {
  try {
    await disk.remove(path);
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) throw error;
  }
}
