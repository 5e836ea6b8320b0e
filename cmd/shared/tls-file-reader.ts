// Reads the certificates, keys and CRLs that a node or gateway polls, so that a hung volume only delays their renewal.
import { dirname } from 'node:path';
import { hasCode } from '../../log/format/errors.ts';
import { FileThread } from './file-thread.ts';

const RELOAD_TIMEOUT_MS = 5_000;

export class TlsFileReader {
  /** By directory, because the CRL may be on another volume than the certificates. */
  readonly #threads = new Map<string, FileThread>();
  readonly #hung = new Set<FileThread>();
  /** The last content of each file, or `undefined` if no read of it has succeeded. */
  readonly #contents = new Map<string, Buffer | undefined>();

  /** Rejects with `ETIMEDOUT` while the volume hangs. The first read of a file waits, so that startup skips no CRL. */
  readonly read = (path: string): Promise<Buffer> =>
    new Promise((resolve, reject) => {
      const thread = this.#threads.get(dirname(path)) ?? new FileThread();
      this.#threads.set(dirname(path), thread);
      const timeOut = (): void => {
        this.#hung.add(thread);
        reject(Object.assign(new Error(`the file system of ${dirname(path)} does not respond`), { code: 'ETIMEDOUT' }));
      };
      if (this.#hung.has(thread)) return timeOut();
      const timer = this.#contents.has(path) ? setTimeout(timeOut, RELOAD_TIMEOUT_MS).unref() : undefined;
      if (timer === undefined) this.#contents.set(path, undefined);
      thread
        .call('readFile', path)
        .finally(() => {
          clearTimeout(timer);
          this.#hung.delete(thread);
        })
        .then((bytes) => {
          const content = Buffer.from(bytes);
          this.#contents.set(path, content);
          resolve(content);
        }, reject);
    });

  /** Returns the last content while the volume hangs. */
  readonly readOrReuse = (path: string): Promise<Buffer> =>
    this.read(path).catch((error: unknown) => (hasCode(error, 'ETIMEDOUT') && this.#contents.get(path)) || Promise.reject(error));

  close(): void {
    for (const thread of this.#threads.values()) thread.close();
  }
}
