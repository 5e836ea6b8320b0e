// Bounds the open files of the key index. A pooled file is opened when it is used, and closed when it is the least
// recently used one beyond the limit.
import type { DiskFile } from '../../consensus/ports/disk.ts';

interface OpenFile {
  readonly file: Promise<DiskFile>;
  users: number;
}

export class FilePool {
  readonly #filesMax: number;
  /** By the function that opens the file. The least recently used comes first. */
  readonly #open = new Map<() => Promise<DiskFile>, OpenFile>();

  /** Files with a call in progress may exceed `filesMax`. */
  constructor(filesMax: number) {
    this.#filesMax = filesMax;
  }

  add(open: () => Promise<DiskFile>): RunHandle {
    return {
      read: (position, length, spare) => this.#use(open, (file) => file.read(position, length, spare)),
      write: (position, parts) => this.#use(open, (file) => file.write(position, parts)),
      sync: () => this.#use(open, (file) => file.sync()),
      close: () => this.#close(open),
    };
  }

  async #use<T>(open: () => Promise<DiskFile>, work: (file: DiskFile) => Promise<T>): Promise<T> {
    const entry = this.#open.get(open) ?? { file: this.#openOnce(open), users: 0 };
    this.#open.delete(open);
    this.#open.set(open, entry);
    entry.users++;
    try {
      return await work(await entry.file);
    } finally {
      entry.users--;
      for (const [oldest, { users }] of this.#open) {
        if (this.#open.size <= this.#filesMax) break;
        if (users === 0) await this.#close(oldest);
      }
    }
  }

  /** A failure is not remembered, so that the next call tries again. */
  #openOnce(open: () => Promise<DiskFile>): Promise<DiskFile> {
    return open().catch((error: unknown) => {
      this.#open.delete(open);
      throw error;
    });
  }

  async #close(open: () => Promise<DiskFile>): Promise<void> {
    const entry = this.#open.get(open);
    this.#open.delete(open);
    await (await entry?.file)?.close();
  }
}

export type RunHandle = Omit<DiskFile, 'size'>;
