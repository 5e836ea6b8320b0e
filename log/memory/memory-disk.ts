// A copy-on-write `Disk` that keeps all changes in memory. Over a real disk, it lets the normal recovery code run on
// the files of a stopped node without modifying them. Over an empty disk, it is the storage of an ephemeral node.

import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import { hasCode } from '../format/errors.ts';

/** Changes are kept in pages of this size. */
const PAGE_BYTES = 4096;

/** A file in the overlay: the modified pages, on top of the underlying file if there is one. */
interface OverlaidFile {
  /** The path of the underlying file, or `undefined` if the file was created in the overlay. */
  readonly underlying: string | undefined;
  /** Full pages, keyed by page number. */
  readonly pages: Map<number, Uint8Array>;
  /** The highest position written so far. */
  writtenEnd: number;
}

/** Creates an overlay on `underlying`. Writes are never durable, and are discarded with the returned object. */
export function overlayDisk(underlying: Disk): Disk {
  return new OverlayDisk(underlying);
}

/** Creates a disk that contains only its root directory. It never fails, and its data lasts until the process exits. */
export function memoryDisk(): Disk {
  const missing = (path: string): Promise<never> => Promise.reject(systemError('ENOENT', path));
  return new OverlayDisk({ open: missing, list: async (directory) => (directory === '/' ? [] : missing(directory)) });
}

class OverlayDisk implements Disk {
  readonly #underlying: Pick<Disk, 'open' | 'list'>;
  /** Keyed by path. `undefined` marks a deleted or renamed file. Unlisted paths are read from the underlying disk. */
  readonly #files = new Map<string, OverlaidFile | undefined>();
  readonly #directories = new Set<string>();

  constructor(underlying: Pick<Disk, 'open' | 'list'>) {
    this.#underlying = underlying;
  }

  async open(path: string, { create }: { readonly create: boolean }): Promise<DiskFile> {
    if (create) {
      if (await this.#exists(path)) throw systemError('EEXIST', path);
      this.#files.set(path, { underlying: undefined, pages: new Map(), writtenEnd: 0 });
    }
    const file = this.#file(path);
    if (file.underlying === undefined) return new OverlaidHandle(file, undefined);
    const handle = await this.#underlying.open(file.underlying, { create: false });
    // Another call may have opened the file meanwhile, and all handles must share the modified pages.
    if (!this.#files.has(path)) this.#files.set(path, file);
    return new OverlaidHandle(this.#file(path), handle);
  }

  async list(directory: string): Promise<string[]> {
    const names = new Set(await this.#listUnderlying(directory));
    for (const [path, file] of this.#files) {
      if (parentOf(path) !== directory) continue;
      if (file === undefined) names.delete(nameOf(path));
      else names.add(nameOf(path));
    }
    for (const path of this.#directories) if (parentOf(path) === directory) names.add(nameOf(path));
    return [...names];
  }

  async makeDirectory(path: string): Promise<void> {
    if (await this.#exists(path)) throw systemError('EEXIST', path);
    this.#directories.add(path);
  }

  async rename(from: string, to: string): Promise<void> {
    if (!(await this.#exists(from))) throw systemError('ENOENT', from);
    const file = this.#file(from);
    this.#files.set(from, undefined);
    this.#files.set(to, file);
  }

  async remove(path: string): Promise<void> {
    if (!(await this.#exists(path))) throw systemError('ENOENT', path);
    this.#files.set(path, undefined);
  }

  async syncDirectory(path: string): Promise<void> {
    await this.list(path);
  }

  /** Throws `ENOENT` if the file was deleted in the overlay. Does not check that an underlying file exists. */
  #file(path: string): OverlaidFile {
    if (!this.#files.has(path)) return { underlying: path, pages: new Map(), writtenEnd: 0 };
    const file = this.#files.get(path);
    if (file === undefined) throw systemError('ENOENT', path);
    return file;
  }

  async #exists(path: string): Promise<boolean> {
    return (await this.list(parentOf(path))).includes(nameOf(path));
  }

  async #listUnderlying(directory: string): Promise<string[]> {
    try {
      return await this.#underlying.list(directory);
    } catch (error) {
      if (hasCode(error, 'ENOENT') && this.#directories.has(directory)) return [];
      throw error;
    }
  }
}

class OverlaidHandle implements DiskFile {
  readonly #file: OverlaidFile;
  readonly #underlying: DiskFile | undefined;
  readonly #inFlight = new Set<Promise<unknown>>();
  #isClosed = false;

  constructor(file: OverlaidFile, underlying: DiskFile | undefined) {
    this.#file = file;
    this.#underlying = underlying;
  }

  size(): Promise<number> {
    return this.#track(() => this.#size());
  }

  read(position: number, length: number): Promise<Uint8Array> {
    return this.#track(() => this.#read(position, length));
  }

  write(position: number, parts: readonly Uint8Array[]): Promise<void> {
    return this.#track(() => this.#write(position, parts));
  }

  sync(): Promise<void> {
    return this.#track(() => Promise.resolve());
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await Promise.allSettled(this.#inFlight);
    await this.#underlying?.close();
  }

  async #track<T>(call: () => Promise<T>): Promise<T> {
    if (this.#isClosed) throw systemError('EBADF', 'the file was closed');
    const done = call();
    this.#inFlight.add(done);
    try {
      return await done;
    } finally {
      this.#inFlight.delete(done);
    }
  }

  async #size(): Promise<number> {
    return Math.max(this.#file.writtenEnd, (await this.#underlying?.size()) ?? 0);
  }

  async #read(position: number, length: number): Promise<Uint8Array> {
    const { pages } = this.#file;
    if (pages.size === 0) return (await this.#underlying?.read(position, length)) ?? new Uint8Array(0);
    const end = Math.min(position + length, await this.#size());
    const bytes = new Uint8Array(Math.max(0, end - position));
    const numbers = pagesOf(position, end);
    // Skip the underlying file if every page has been overwritten, because its sectors may be unreadable.
    if (!numbers.every((number) => pages.has(number))) bytes.set((await this.#underlying?.read(position, bytes.length)) ?? []);
    for (const number of numbers) {
      const page = pages.get(number);
      if (page === undefined) continue;
      const from = Math.max(position, number * PAGE_BYTES);
      const to = Math.min(end, (number + 1) * PAGE_BYTES);
      bytes.set(page.subarray(from - number * PAGE_BYTES, to - number * PAGE_BYTES), from - position);
    }
    return bytes;
  }

  async #write(position: number, parts: readonly Uint8Array[]): Promise<void> {
    const bytes = Buffer.concat(parts);
    const end = position + bytes.length;
    for (const number of pagesOf(position, end)) {
      const start = number * PAGE_BYTES;
      const from = Math.max(position, start);
      const to = Math.min(end, start + PAGE_BYTES);
      const page = to - from === PAGE_BYTES ? new Uint8Array(PAGE_BYTES) : await this.#page(number);
      page.set(bytes.subarray(from - position, to - position), from - start);
      this.#file.pages.set(number, page);
    }
    this.#file.writtenEnd = Math.max(this.#file.writtenEnd, end);
  }

  /** Loads a page for a partial write. */
  async #page(number: number): Promise<Uint8Array> {
    const known = this.#file.pages.get(number);
    if (known !== undefined) return known;
    const page = new Uint8Array(PAGE_BYTES);
    page.set((await this.#underlying?.read(number * PAGE_BYTES, PAGE_BYTES)) ?? []);
    // An overlapping call may have loaded the page meanwhile.
    if (!this.#file.pages.has(number)) this.#file.pages.set(number, page);
    return this.#page(number);
  }
}

/** The numbers of the pages that cover the bytes from `from` up to, not including, `end`. */
function pagesOf(from: number, end: number): number[] {
  const first = Math.floor(from / PAGE_BYTES);
  return Array.from({ length: Math.max(0, Math.ceil(end / PAGE_BYTES) - first) }, (_, at) => first + at);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Creates an error in the form that node:fs throws. */
function systemError(code: string, what: string): Error {
  return Object.assign(new Error(`${code}: ${what}`), { code });
}
