// Reads the certificates, keys and CRLs that a node or gateway polls, so that a hung volume only delays their renewal.
import { dirname } from 'node:path';
import { FileThread } from './file-thread.ts';

const STALL_MS = 5_000;

export class TlsFileReader {
  /** By directory, because the CRL may be on another volume than the certificates. */
  readonly #threads = new Map<string, FileThread>();
  readonly #stalled = new Set<FileThread>();
  /** The last content of each file. */
  readonly #contents = new Map<string, Buffer>();
  readonly #refreshing = new Set<string>();

  /** A slow read calls `onStall` and continues. With a timeout, a revocation on a slow volume would never apply. */
  readonly read = async (path: string, onStall: (reason: string) => void): Promise<Buffer> => {
    const thread = this.#threadOf(path);
    const timer = setTimeout(() => {
      this.#stalled.add(thread);
      onStall(`the file system of ${dirname(path)} does not respond`);
    }, STALL_MS).unref();
    try {
      const content = Buffer.from(await thread.call('readFile', path));
      this.#contents.set(path, content);
      return content;
    } finally {
      clearTimeout(timer);
      this.#stalled.delete(thread);
    }
  };

  /** Returns the last content while the volume hangs. */
  readonly readOrReuse = (path: string): Promise<Buffer> =>
    new Promise((resolve, reject) => {
      const last = this.#contents.get(path);
      const isReused = last !== undefined && this.#stalled.has(this.#threadOf(path));
      if (isReused) resolve(last);
      // The file is read even then, so that a later call finds a renewal on a volume that is only slow.
      if (isReused && this.#refreshing.has(path)) return;
      this.#refreshing.add(path);
      void this.read(path, () => last && resolve(last))
        .then(resolve, reject)
        .then(() => this.#refreshing.delete(path));
    });

  close(): void {
    for (const thread of this.#threads.values()) thread.close();
  }

  #threadOf(path: string): FileThread {
    const thread = this.#threads.get(dirname(path)) ?? new FileThread();
    this.#threads.set(dirname(path), thread);
    return thread;
  }
}
