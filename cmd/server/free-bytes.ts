// Measures the free space of a file system. POSIX `statfs` counts free blocks in units of the fragment size, which on
// some file systems is smaller than the block size that Node.js reports.
import { execFile } from 'node:child_process';
import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { promisify } from 'node:util';

/** Newer versions of Node.js report the fragment size. */
type Stats = Pick<StatsFs, 'bavail' | 'bsize'> & { readonly frsize?: number };

export interface FileSystemQueries {
  readonly statfs: (path: string) => Promise<Stats>;
  /** The fragment size in bytes, or `undefined` if the OS does not report it. */
  readonly fragmentBytes: (path: string) => Promise<number | undefined>;
}

/**
 * The free bytes of the file system that contains a path. The fragment size is constant for a mount, so it is cached.
 */
export class FileSystemSpace {
  readonly #path: string;
  readonly #queries: FileSystemQueries;
  #fragmentBytes: Promise<number | undefined> | undefined;

  constructor(path: string, queries: FileSystemQueries = { statfs, fragmentBytes: fragmentBytesFromStat }) {
    this.#path = path;
    this.#queries = queries;
  }

  async bytes(): Promise<number> {
    const { bavail, bsize, frsize } = await this.#queries.statfs(this.#path);
    return bavail * (frsize ?? (await this.#cachedFragmentBytes()) ?? bsize);
  }

  #cachedFragmentBytes(): Promise<number | undefined> {
    this.#fragmentBytes ??= this.#queries.fragmentBytes(this.#path);
    return this.#fragmentBytes;
  }
}

/**
 * Node.js 20 does not report the fragment size, but GNU and BusyBox `stat` do. Outside Linux, it equals the block size.
 */
async function fragmentBytesFromStat(path: string): Promise<number | undefined> {
  if (process.platform !== 'linux') return undefined;
  try {
    const { stdout } = await promisify(execFile)('stat', ['-f', '-c', '%S', path]);
    const bytes = Number(stdout.trim());
    return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : undefined;
  } catch {
    // A container image may lack coreutils. The block size is correct on all common local file systems.
    return undefined;
  }
}
