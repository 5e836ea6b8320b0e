// Gives the files that an offline command creates to the owner of the directory. Files are private to their owner, so
// after `sudo ledgerline restore` the node's own user could otherwise not open them.
import { lchown, lstat, mkdir, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Disk } from '../../consensus/ports/disk.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { hasCode } from '../../log/format/errors.ts';
import { shellLine } from './shell.ts';

const ROOT = 0;

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export class DirectoryOwner {
  readonly #path: string;
  /** `undefined`: the files stay with the user of this process. */
  readonly #owner: Owner | undefined;
  #isRefused = false;

  private constructor(path: string, owner: Owner | undefined) {
    this.#path = path;
    this.#owner = owner;
  }

  /**
   * Creates the directory if it is absent. It then belongs to the owner of its nearest ancestor if `inherits` is set,
   * and else to this process.
   */
  static async prepare(path: string, { inherits }: { readonly inherits: boolean }): Promise<DirectoryOwner> {
    const absent: string[] = [];
    let nearest = path;
    let found = await ownerOf(nearest);
    while (found === undefined) {
      absent.unshift(nearest);
      nearest = dirname(nearest);
      found = await ownerOf(nearest);
    }
    const self = process.geteuid?.();
    // A directory of root that others may write, such as a Kubernetes volume, says nothing about the node's user.
    const isOther = self !== undefined && found.uid !== self && found.uid !== ROOT && (inherits || absent.length === 0);
    const owner = new DirectoryOwner(path, isOther ? found : undefined);
    for (const directory of absent) {
      await mkdir(directory, { recursive: true, ...(directory === path ? { mode: 0o700 } : {}) });
      await owner.#give(directory);
    }
    return owner;
  }

  /** The file system. Each file gets its owner when it is created, so a killed command leaves none behind. */
  disk(): Disk {
    const disk = nodeDisk();
    if (this.#owner === undefined) return disk;
    return {
      ...disk,
      open: async (path, options) => {
        const file = await disk.open(path, options);
        if (options.create) await this.#give(path);
        return file;
      },
      makeDirectory: async (path) => {
        await disk.makeDirectory(path);
        await this.#give(path);
      },
    };
  }

  /** Opens a LevelDB store, which bypasses `disk`, and hands over its files after opening and after closing. */
  async lock<Store extends { close(): Promise<void> }>(open: () => Promise<Store>): Promise<{ store: Store; release(): Promise<void> }> {
    const store = await open();
    const release = (): Promise<void> => store.close().finally(() => this.#giveAll());
    await this.#giveAll().catch(async (error: unknown) => {
      await store.close();
      throw error;
    });
    return { store, release };
  }

  /** What the operator must do if the files could not be handed over. */
  get warning(): string | undefined {
    if (!this.#isRefused || this.#owner === undefined) return undefined;
    const { uid, gid } = this.#owner;
    const command = shellLine(['sudo', 'chown', '-R', `${uid}:${gid}`, this.#path]);
    return `WARNING: the new files could not be given to user ${uid}, the owner of the directory, who cannot read them. Run: ${command}`;
  }

  /** Also covers files that an earlier run left. Follows no link, and changes only files of this process's user. */
  async #giveAll(): Promise<void> {
    if (this.#owner === undefined) return;
    for (const directories = [this.#path]; directories.length > 0; ) {
      const directory = directories.pop() ?? '';
      for (const name of await readdir(directory)) {
        if (name === 'lost+found') continue;
        const path = join(directory, name);
        const found = await lstat(path).catch((error: unknown) => {
          // LevelDB deletes files in the background.
          if (!hasCode(error, 'ENOENT')) throw error;
        });
        if (found?.isDirectory()) directories.push(path);
        const isOurs = found?.uid === process.geteuid?.() && (found?.isDirectory() || (found?.isFile() && found.nlink === 1));
        if (isOurs) await this.#give(path);
      }
    }
  }

  async #give(path: string): Promise<void> {
    if (this.#owner === undefined) return;
    await lchown(path, this.#owner.uid, this.#owner.gid).catch((error: unknown) => {
      // Only root may do this, and not on every file system. The data is more important than its owner.
      if (!hasCode(error, 'ENOENT')) this.#isRefused = true;
    });
  }
}

async function ownerOf(path: string): Promise<Owner | undefined> {
  try {
    return await stat(path);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return undefined;
    throw error;
  }
}
