// An LRU cache of a partition's segment files that are open for reading. A file that is deleted or replaced stays
// readable until its last holder releases it.

import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { ioFailed } from '../format/errors.ts';

/** Keeps a file open until `release` is called, which must happen exactly once. */
export interface HeldFile {
  /** Rejects if the file cannot be opened. */
  opened(): Promise<DiskFile>;
  release(): void;
}

interface OpenFile {
  readonly path: string;
  readonly file: Promise<DiskFile>;
  holders: number;
  /** The file has been removed from the cache, and is closed when its last holder releases it. */
  isRetired: boolean;
  isClosed: boolean;
}

export class SegmentFiles {
  readonly #disk: Disk;
  readonly #openFilesMax: () => number;
  /** Keyed by path, least recently used first. */
  readonly #files = new Map<string, OpenFile>();
  readonly #closing = new Set<Promise<void>>();

  constructor(disk: Disk, openFilesMax: () => number) {
    this.#disk = disk;
    this.#openFilesMax = openFilesMax;
  }

  hold(path: string): HeldFile {
    const found = this.#files.get(path) ?? this.#open(path);
    found.holders++;
    this.#files.delete(path);
    this.#files.set(path, found);
    let isHeld = true;
    return {
      opened: () => found.file,
      release: () => {
        assert(isHeld, 'a file is released once');
        isHeld = false;
        found.holders--;
        if (found.isRetired) this.#closeUnheld(found);
        else this.#closeOldest();
      },
    };
  }

  /** Evicts a path, so that the next `hold` reopens it. Resolves once any pending open of the old file has finished. */
  async retire(path: string): Promise<void> {
    const found = this.#files.get(path);
    if (found === undefined) return;
    this.#files.delete(path);
    found.isRetired = true;
    await found.file.catch(() => undefined);
    this.#closeUnheld(found);
  }

  async close(): Promise<void> {
    for (const path of [...this.#files.keys()]) await this.retire(path);
    await Promise.all(this.#closing);
  }

  #open(path: string): OpenFile {
    const file = this.#disk.open(path, { create: false }).catch((error: unknown) => {
      if (this.#files.get(path) === opened) this.#files.delete(path);
      throw ioFailed('cannot open a segment', path, error);
    });
    const opened: OpenFile = { path, file, holders: 0, isRetired: false, isClosed: false };
    // Holders receive the error from `opened`.
    file.catch(() => undefined);
    this.#files.set(path, opened);
    return opened;
  }

  #closeOldest(): void {
    for (const found of this.#files.values()) {
      if (this.#files.size <= this.#openFilesMax()) return;
      if (found.holders > 0) continue;
      this.#files.delete(found.path);
      found.isRetired = true;
      this.#closeUnheld(found);
    }
  }

  #closeUnheld(found: OpenFile): void {
    if (found.holders > 0 || found.isClosed) return;
    found.isClosed = true;
    // The file was only read, so a failed close loses nothing.
    const closed = found.file.then((file) => file.close()).catch(() => undefined);
    this.#closing.add(closed);
    closed.finally(() => this.#closing.delete(closed));
  }
}

/** Calls `use` with a held file, then releases it. */
export async function withHeld<T>(held: HeldFile, use: (file: DiskFile) => Promise<T>): Promise<T> {
  try {
    return await use(await held.opened());
  } finally {
    held.release();
  }
}
