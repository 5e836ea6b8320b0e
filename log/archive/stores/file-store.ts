// An object store in a directory, which several processes may share. An object is written to a temporary file, synced,
// and hard-linked to its name: unlike a rename, a link fails if the name exists.

import { randomUUID } from 'node:crypto';
import type { Stats } from 'node:fs';
import { type FileHandle, lchown, link, lstat, mkdir, open, readdir, rename, stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { hasCode, unless } from '../../format/errors.ts';
import { withoutSystemFiles } from '../../format/system-files.ts';
import { FileCalls } from './file-calls.ts';
import {
  AccessDeniedError,
  type Listing,
  type ObjectStore,
  ReplacedObjectError,
  StoreError,
  type StoreOptions,
  type StreamedContent,
} from './object-store.ts';
import { checkName, listingOf, piecesOf } from './objects.ts';

const TEMPORARY_DIRECTORY = '.tmp';
const TEMPORARY_NAME = /^[0-9a-f-]{36}\.part$/;
/** A temporary file that is unmodified for this long was left by a crash. Deleting a live one only fails its upload. */
const STALE_MS = 3_600_000;
/** Generous, because an fsync on a busy disk can take many seconds. */
const CALL_TIMEOUT_MS = 60_000;
const READ_BYTES = 1 << 20;
/** Large objects are synced in steps, so that no single fsync stalls the disk or times out. */
const UNSYNCED_BYTES_MAX = 64 << 20;

const DENIED = ['EACCES', 'EPERM'];
const NEXT_STEPS: readonly (readonly [codes: readonly string[], next: string])[] = [
  [['ENOSPC', 'EDQUOT'], "The archive's volume is full: add space or raise the quota"],
  [DENIED, 'Give the user of this process access to the directory and its contents'],
  [['EROFS'], 'Mount the volume read-write'],
  [['ENOTDIR', 'EISDIR', 'EEXIST'], 'Check the URL, and move away the file or directory that has the same name'],
];
const NO_HARD_LINKS = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EXDEV'];
const NEEDS_HARD_LINKS = 'The archive must be on one file system that supports hard links, such as ext4, XFS or NFS';

/** About 20 MB, which holds the newest directories of more than a hundred partitions. */
const NAMES_MAX = 1 << 18;

export type FileType = 'file' | 'directory';

/**
 * Remembers the file types in recent listings. An archiver lists the same directories every few seconds, and would
 * otherwise make a call for each of their thousand names every time.
 */
export class FileTypeCache {
  /** In the order in which they were last listed. */
  readonly #directories = new Map<string, ReadonlyMap<string, FileType>>();
  readonly #namesMax: number;
  #names = 0;

  constructor(namesMax = NAMES_MAX) {
    this.#namesMax = namesMax;
  }

  get(directory: string): ReadonlyMap<string, FileType> | undefined {
    return this.#directories.get(directory);
  }

  /** Replaces the types of a directory, so that a name that has disappeared is forgotten. */
  set(directory: string, types: ReadonlyMap<string, FileType>): void {
    this.#delete(directory);
    if (types.size > 0) this.#directories.set(directory, types);
    this.#names += types.size;
    for (const oldest of this.#directories.keys()) {
      if (this.#names <= this.#namesMax) break;
      this.#delete(oldest);
    }
  }

  #delete(directory: string): void {
    this.#names -= this.#directories.get(directory)?.size ?? 0;
    this.#directories.delete(directory);
  }
}

/** Describes a failed file system call. `action` is, for example, "create file:///archive/archive.json". */
export function fileFailure(action: string, cause: unknown): StoreError {
  const isLink = cause instanceof Error && 'syscall' in cause && cause.syscall === 'link';
  const what = `cannot ${action}: ${messageOf(cause)}`;
  if (isLink && NO_HARD_LINKS.some((code) => hasCode(cause, code))) return new StoreError(what, { next: NEEDS_HARD_LINKS, cause });
  const next = NEXT_STEPS.find(([codes]) => codes.some((code) => hasCode(cause, code)))?.[1];
  const Failure = DENIED.some((code) => hasCode(cause, code)) ? AccessDeniedError : StoreError;
  return new Failure(what, { next: next ?? 'Check that the volume is mounted and healthy', cause });
}

/** Resolves to `undefined` for a missing or special file. */
async function typeOf(call: Promise<Stats>): Promise<FileType | 'link' | undefined> {
  const found = await unless('ENOENT', call);
  if (found?.isSymbolicLink()) return 'link';
  if (found?.isDirectory()) return 'directory';
  return found?.isFile() ? 'file' : undefined;
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r');
  await directory.sync().finally(() => directory.close());
}

export class FileStore implements ObjectStore {
  readonly url: string;
  readonly #root: string;
  readonly #isReadOnly: boolean;
  readonly #calls: FileCalls;
  readonly #fileTypes = new FileTypeCache();
  #rootSeen: Stats | undefined;
  #sweptAt = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  private constructor(location: { readonly url: string; readonly path: string }, options: { readonly isReadOnly: boolean }) {
    this.url = location.url;
    this.#root = location.path;
    this.#isReadOnly = options.isReadOnly;
    this.#calls = new FileCalls(CALL_TIMEOUT_MS, options);
  }

  /** Creates the directory, unless it must exist or the store is read-only. It is never created again. */
  static async open(
    location: { readonly url: string; readonly path: string },
    options: Pick<StoreOptions, 'isReadOnly' | 'needsDirectory'>,
  ): Promise<FileStore> {
    const store = new FileStore(location, options);
    if (options.isReadOnly) return store;
    const action = `open ${location.url}`;
    await store.#call(action, async () => {
      const first = options.needsDirectory ? undefined : await mkdir(location.path, { recursive: true, mode: 0o700 });
      // Another process may have created any ancestor without syncing it yet. One that is unreadable is not that new.
      for (let path = location.path; path !== dirname(path); path = dirname(path)) {
        const synced = syncDirectory(dirname(path));
        await (first !== undefined && path.length >= first.length ? synced : synced.catch(() => undefined));
      }
    });
    await store.#checkRoot(action);
    return store;
  }

  async create(name: string, content: Uint8Array | StreamedContent): Promise<'created' | 'exists'> {
    checkName(name);
    const action = `create ${this.url}/${name}`;
    if (this.#isReadOnly) throw new StoreError(`cannot ${action}: the archive is open read-only`);
    await this.#checkRoot(action);
    const path = join(this.#root, name);
    if ((await this.#call(action, () => unless('ENOENT', stat(path))))?.isFile() === true) {
      await this.#syncParents(action, name);
      return 'exists';
    }
    return this.#publish({ action, name, content }, async (temporary) => {
      const isLinked = link(temporary, path).then(() => true);
      if (await unless('EEXIST', isLinked)) return 'created';
      if ((await stat(path)).isFile()) return 'exists';
      throw Object.assign(new Error('it is a directory'), { code: 'EISDIR' });
    });
  }

  async replace(name: string, content: Uint8Array): Promise<void> {
    checkName(name);
    const action = `replace ${this.url}/${name}`;
    if (this.#isReadOnly) throw new StoreError(`cannot ${action}: the archive is open read-only`);
    await this.#checkRoot(action);
    await this.#publish({ action, name, content }, (temporary) => rename(temporary, join(this.#root, name)));
  }

  async get(name: string, bytesMax: number, position = 0): Promise<Uint8Array | undefined> {
    const size = (await this.#fileOf(name))?.size;
    return size === undefined ? undefined : this.#read(name, { position, bytes: Math.max(0, Math.min(size - position, bytesMax)) });
  }

  async stream(name: string): Promise<AsyncIterable<Uint8Array> | undefined> {
    const file = await this.#fileOf(name);
    return file === undefined ? undefined : this.#pieces(name, file);
  }

  async list(directory: string): Promise<Listing> {
    if (directory !== '') checkName(directory);
    const action = `list ${this.url}/${directory}`;
    const path = join(this.#root, directory);
    // If a volume reports no file types, `withFileTypes` starts an lstat for every name at once, outside `FileCalls`.
    const names = (await this.#call(action, () => unless('ENOENT', readdir(path)))) ?? [];
    const known = this.#fileTypes.get(directory);
    const types = new Map<string, FileType>();
    const objects: string[] = [];
    const directories: string[] = [];
    for (const name of withoutSystemFiles(names)) {
      let type = known?.get(name) ?? (await this.#call(action, () => typeOf(lstat(join(path, name)))));
      // The target of a link is not cached, because it can disappear while the link remains.
      if (type === 'link') type = await this.#call(action, () => typeOf(stat(join(path, name))));
      else if (type !== undefined) types.set(name, type);
      if (type === 'directory') directories.push(name);
      if (type === 'file') objects.push(name);
    }
    this.#fileTypes.set(directory, types);
    await this.#checkRoot(action);
    return listingOf({ objects, directories });
  }

  /**
   * Links an empty file under hidden names, which every release ignores if a crash leaves them. It creates no
   * directory, because this process may not run as the node's user.
   */
  async checkWritable(): Promise<void> {
    const action = `write to ${this.url}`;
    if (this.#isReadOnly) throw new StoreError(`cannot ${action}: the archive is open read-only`);
    await this.#checkRoot(action);
    const temporary = join(this.#root, TEMPORARY_DIRECTORY);
    const directory = (await this.#call(action, () => typeOf(stat(temporary)))) === undefined ? this.#root : temporary;
    const source = join(directory, `.${randomUUID()}.probe`);
    const target = `${source}-link`;
    const maybeLink = () =>
      this.#call(action, () =>
        unless(
          'EEXIST',
          link(source, target).then(() => true),
        ),
      );
    try {
      await this.#call(action, async () => {
        await using file = await open(source, 'wx', 0o644);
        await file.sync();
      });
      await maybeLink();
      if (await maybeLink())
        throw new StoreError(`cannot ${action}: a link replaces an existing file, so archived history could be overwritten`, {
          next: NEEDS_HARD_LINKS,
        });
      await this.#call(action, () => syncDirectory(directory));
    } finally {
      for (const path of [target, source]) await this.#calls.run(() => unlink(path)).catch(() => undefined);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#calls.abort(new Error('the store is closed'));
  }

  async #call<T>(action: string, call: () => Promise<T>, discard?: (result: T) => Promise<unknown>): Promise<T> {
    try {
      if (!this.#isClosed) return await this.#calls.run(call, discard);
    } catch (error) {
      if (!this.#isClosed) throw fileFailure(action, error);
    }
    throw new StoreError(`cannot ${action}: the store is closed`);
  }

  /** Writes a temporary file, has `move` give it its name, and makes that durable. */
  async #publish<T>(
    { action, name, content }: { readonly action: string; readonly name: string; readonly content: Uint8Array | StreamedContent },
    move: (temporary: string) => Promise<T>,
  ): Promise<T> {
    await this.#makeDirectory(action, TEMPORARY_DIRECTORY);
    await this.#removeStaleFiles();
    const temporary = join(this.#root, TEMPORARY_DIRECTORY, `${randomUUID()}.part`);
    try {
      await this.#write(action, temporary, content);
      await this.#makeDirectory(action, dirname(name));
      const result = await this.#call(action, () => move(temporary));
      await this.#syncParents(action, name);
      return result;
    } finally {
      // If this fails, the file is removed when it is stale.
      await this.#calls.run(() => unlink(temporary)).catch(() => undefined);
    }
  }

  /** An unmounted volume leaves either no directory or an empty mount point. Neither may pass for an empty archive. */
  async #checkRoot(action: string): Promise<void> {
    const root = await this.#call(action, () => unless('ENOENT', stat(this.#root)));
    const next = 'Check the URL, and that the volume is mounted';
    const create = `${next}. For a new archive, create the directory`;
    if (root === undefined) throw new StoreError(`cannot ${action}: the directory ${this.#root} does not exist`, { next: create });
    const seen = this.#rootSeen ?? root;
    const isReplaced = seen.dev !== root.dev || seen.ino !== root.ino;
    if (isReplaced && withoutSystemFiles(await this.#call(action, () => readdir(this.#root))).length === 0)
      throw new StoreError(`cannot ${action}: the directory ${this.#root} was replaced by an empty one`, { next });
    if (root.isDirectory()) this.#rootSeen = root;
  }

  /** Not recursive, so that it never recreates the root. */
  async #makeDirectory(action: string, directory: string): Promise<void> {
    let path = this.#root;
    for (const segment of directory.split('/').filter((one) => one !== '.')) {
      path = join(path, segment);
      const create = () => mkdir(path, 0o700).then(() => this.#inheritOwner(path));
      await this.#call(action, () => unless('EEXIST', create()));
    }
  }

  /** The owner of the archive, if this process runs as root and is not that owner. */
  get #otherOwner(): Stats | undefined {
    return process.geteuid?.() === 0 && this.#rootSeen?.uid !== 0 ? this.#rootSeen : undefined;
  }

  /** The nodes must be able to read what root writes. A volume that refuses the change assigns the owners itself. */
  async #inheritOwner(path: string): Promise<void> {
    const owner = this.#otherOwner;
    if (owner !== undefined) await lchown(path, owner.uid, owner.gid).catch(() => undefined);
  }

  /** Syncs every directory up to the root, because another process may have created one without syncing it yet. */
  async #syncParents(action: string, name: string): Promise<void> {
    for (let path = name; path !== '.'; path = dirname(path))
      await this.#call(action, () => syncDirectory(join(this.#root, dirname(path))));
  }

  async #write(action: string, path: string, content: Uint8Array | StreamedContent): Promise<void> {
    const close = (file: FileHandle): Promise<void> => file.close();
    const file = await this.#call(action, () => open(path, 'wx', 0o600), close);
    try {
      if (this.#otherOwner !== undefined) await this.#call(action, () => this.#inheritOwner(path));
      const pieces =
        content instanceof Uint8Array ? [content] : piecesOf(content, (problem) => new StoreError(`cannot ${action}: ${problem}`));
      let unsyncedBytes = 0;
      for await (const piece of pieces) {
        await this.#call(action, () => file.writeFile(piece));
        unsyncedBytes += piece.length;
        if (unsyncedBytes < UNSYNCED_BYTES_MAX) continue;
        await this.#call(action, () => file.datasync());
        unsyncedBytes = 0;
      }
      await this.#call(action, () => file.sync());
    } finally {
      // The data is either synced or discarded, so the result does not matter.
      await this.#calls.run(() => close(file)).catch(() => undefined);
    }
  }

  /** Best effort: a leftover file only wastes space. */
  async #removeStaleFiles(): Promise<void> {
    if (performance.now() - this.#sweptAt < STALE_MS) return;
    this.#sweptAt = performance.now();
    const directory = join(this.#root, TEMPORARY_DIRECTORY);
    const sweep = async (): Promise<void> => {
      for (const name of (await readdir(directory)).filter((one) => TEMPORARY_NAME.test(one))) {
        const found = await unless('ENOENT', stat(join(directory, name)));
        if (found !== undefined && Date.now() - found.mtimeMs > STALE_MS) await unless('ENOENT', unlink(join(directory, name)));
      }
    };
    await this.#calls.run(sweep).catch(() => undefined);
  }

  async #fileOf(name: string): Promise<Stats | undefined> {
    checkName(name);
    const action = `read ${this.url}/${name}`;
    const found = await this.#call(action, () => unless('ENOENT', stat(join(this.#root, name))));
    await this.#checkRoot(action);
    if (found?.isFile() !== true) return undefined;
    // A second link means that the writer may not have synced the name yet, and the reader may delete its own copy.
    if (found.nlink > 1 && !this.#isReadOnly) await this.#syncParents(action, name);
    return found;
  }

  async *#pieces(name: string, file: Stats): AsyncGenerator<Uint8Array> {
    for (let position = 0; position < file.size; position += READ_BYTES)
      yield await this.#read(name, { position, bytes: Math.min(READ_BYTES, file.size - position) }, file);
  }

  /** Opens the file for each read, so that an abandoned stream leaks no descriptor. */
  async #read(name: string, range: { readonly position: number; readonly bytes: number }, expected?: Stats): Promise<Uint8Array> {
    const read = await this.#call(`read ${this.url}/${name}`, async () => {
      await using file = await open(join(this.#root, name), 'r');
      if (expected !== undefined && isOtherFile(await file.stat(), expected)) return undefined;
      const bytes = new Uint8Array(range.bytes);
      for (let filled = 0; filled < bytes.length; ) {
        const { bytesRead } = await file.read(bytes, filled, bytes.length - filled, range.position + filled);
        if (bytesRead === 0) throw new Error('the file was truncated during the read');
        filled += bytesRead;
      }
      return bytes;
    });
    if (read === undefined) throw new ReplacedObjectError(`${this.url}/${name}`);
    return read;
  }
}

/** The inode alone proves nothing, because some network volumes do not keep its number stable. */
function isOtherFile(found: Stats, expected: Stats): boolean {
  return found.ino !== expected.ino && (found.size !== expected.size || found.mtimeMs !== expected.mtimeMs);
}
