// Remembers the file types in the recent listings of a file store. An archiver lists the same directories every few
// seconds, and would otherwise make a call for each of their thousand names every time.

/** About 20 MB, which holds the newest directories of more than a hundred partitions. */
const NAMES_MAX = 1 << 18;

export type FileType = 'file' | 'directory';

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
