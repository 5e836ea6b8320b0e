// A read-only `Disk` for the offline tools. Files are opened read-only, and every modifying call fails with EROFS.

import { open, readdir } from 'node:fs/promises';
import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import { readFully } from '../disk/node-disk.ts';

/** An attempt to modify a read-only disk. */
export class ReadOnlyError extends Error {
  override readonly name = 'ReadOnlyError';
  readonly code = 'EROFS';
}

async function openReadOnly(path: string): Promise<DiskFile> {
  const handle = await open(path, 'r');
  return {
    size: async () => (await handle.stat()).size,
    read: (position, length) => readFully(handle, { position, length }),
    write: () => refuse(path),
    sync: () => refuse(path),
    close: () => handle.close(),
  };
}

/** The local file system, read-only. */
export function readOnlyDisk(): Disk {
  return {
    open: (path, { create }) => (create ? refuse(path) : openReadOnly(path)),
    list: (directory) => readdir(directory),
    makeDirectory: refuse,
    rename: refuse,
    remove: refuse,
    syncDirectory: refuse,
  };
}

function refuse(path: string): Promise<never> {
  return Promise.reject(new ReadOnlyError(`EROFS: read-only disk, cannot modify ${path}`));
}
