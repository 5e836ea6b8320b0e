// The production `Disk`, built on node:fs/promises file handles. Files have mode 0600 and directories 0700. There is no
// caching or retrying: errors go to the caller. Synced writes use O_DSYNC where it is equivalent to fdatasync.

import { constants, writev } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, rename, unlink } from 'node:fs/promises';
import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import { ReadQueue } from '../../consensus/ports/read-queue.ts';
import { openedAs } from './synced-writes.ts';

const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

type WriteDone = (error: Error | null) => void;

/** Reads `length` bytes, or fewer at the end of the file. Reads into `spare` if that is large enough. */
export async function readFully(
  handle: FileHandle,
  { position, length, spare }: { readonly position: number; readonly length: number; readonly spare?: Uint8Array | undefined },
): Promise<Uint8Array> {
  const buffer = spare !== undefined && spare.length >= length ? spare : Buffer.allocUnsafeSlow(length);
  let done = 0;
  while (done < length) {
    const { bytesRead } = await handle.read(buffer, done, length - done, position + done);
    if (bytesRead === 0) break;
    done += bytesRead;
  }
  // Do not return a Buffer: its `slice` does not copy.
  return new Uint8Array(buffer.buffer, buffer.byteOffset, done);
}

class NodeDiskFile implements DiskFile {
  readonly #handle: FileHandle;
  readonly #reads: ReadQueue;
  /** The number of reads and writes that are queued or in flight. */
  #calls = 0;
  readonly #onIdle: (() => void)[] = [];

  constructor(handle: FileHandle, reads: ReadQueue) {
    this.#handle = handle;
    this.#reads = reads;
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  async read(position: number, length: number, spare?: Uint8Array): Promise<Uint8Array> {
    this.#calls++;
    try {
      return await this.#reads.run(() => readFully(this.#handle, { position, length, spare }));
    } finally {
      this.#endCall();
    }
  }

  write(position: number, parts: readonly Uint8Array[]): Promise<void> {
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    if (bytes === 0) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#writeAll({ position, parts, bytes }, (error) => {
        this.#endCall();
        if (error === null) resolve();
        else reject(error);
      });
      this.#calls++;
    });
  }

  /** Uses the callback API, because the overhead of `FileHandle` makes a write about 14% slower. */
  #writeAll({ position, parts, bytes }: { position: number; parts: readonly Uint8Array[]; bytes: number }, done: WriteDone): void {
    writev(this.#handle.fd, parts, position, (error, written) => {
      if (error !== null || written === bytes) done(error);
      else if (written === 0) done(new Error(`pwritev at ${position} wrote nothing`));
      else this.#writeAll({ position: position + written, parts: skipBytes(parts, written), bytes: bytes - written }, done);
    });
  }

  #endCall(): void {
    this.#calls--;
    while (this.#calls === 0 && this.#onIdle.length > 0) this.#onIdle.pop()?.();
  }

  async sync(): Promise<void> {
    await this.#handle.datasync();
  }

  async close(): Promise<void> {
    // The descriptor may be reused for another file once it is closed.
    if (this.#calls > 0) await new Promise<void>((resolve) => this.#onIdle.push(resolve));
    await this.#handle.close();
  }
}

/** Returns `parts` without their first `count` bytes, for resuming a short write. */
function skipBytes(parts: readonly Uint8Array[], count: number): Uint8Array[] {
  let left = count;
  const rest: Uint8Array[] = [];
  for (const part of parts) {
    if (left >= part.length) {
      left -= part.length;
    } else {
      rest.push(left === 0 ? part : part.subarray(left));
      left = 0;
    }
  }
  return rest;
}

/**
 * On Linux, a write with O_DSYNC is equivalent to a write followed by fdatasync, and needs one round trip through the
 * thread pool instead of two. Other systems may guarantee less: macOS leaves the data in the drive's cache.
 */
const CAN_SYNC_IN_WRITE = process.platform === 'linux';

/**
 * The local file system. With `syncInWrite: false`, a synced write is a write followed by fdatasync, even on Linux.
 * Reads occupy at most `readsMax` threads of the pool. Opening an existing file counts as a read, unless it is for
 * synced writes.
 */
export function nodeDisk({ syncInWrite = CAN_SYNC_IN_WRITE, readsMax = Number.POSITIVE_INFINITY } = {}): Disk {
  const reads = new ReadQueue(readsMax);
  return {
    async open(path, options) {
      const usesDsync = options.syncedWrites === true && syncInWrite;
      const flags = constants.O_RDWR | (options.create ? constants.O_CREAT | constants.O_EXCL : 0) | (usesDsync ? constants.O_DSYNC : 0);
      const openHandle = () => open(path, flags, FILE_MODE);
      const file = new NodeDiskFile(await (options.create || options.syncedWrites ? openHandle() : reads.run(openHandle)), reads);
      return usesDsync ? file : openedAs(file, options);
    },
    list: (directory) => readdir(directory),
    makeDirectory: (path) => mkdir(path, DIRECTORY_MODE),
    rename: (from, to) => rename(from, to),
    remove: (path) => unlink(path),
    async syncDirectory(path) {
      const handle = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
      try {
        await handle.sync();
      } finally {
        await handle.close();
      }
    },
  };
}
