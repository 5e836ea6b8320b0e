// A map of strings for a command whose working set can exceed its memory. It spills to a LevelDB that is never synced,
// because nothing reads it after the process has exited.
import { Level } from 'level';
import { ioFailed } from '../format/errors.ts';

/** The pairs of a buffer, of which there are two: about 5 MiB, and enough to amortize the cost of a write. */
const BUFFERED_PAIRS_MAX = 16_384;

export interface ScratchMap {
  get(key: string): string | undefined;
  set(key: string, value: string): void;
  /** Adds 1 to a counter that starts at 0, and returns it. */
  increment(key: string): number;
  /** Starts to write a full buffer. No other call on the store may overlap with it. Throws `IO` for the last write. */
  spill(): Promise<void>;
}

export class ScratchStore implements AsyncDisposable {
  readonly #path: string;
  #buffered = new Map<string, string>();
  /** The previous buffer. It serves reads until the next spill has seen its write succeed. */
  #spilled = new Map<string, string>();
  #writing: Promise<void> | undefined;
  #level: Level | undefined;

  /** `path` does not exist yet. The caller removes it afterwards. */
  constructor(path: string) {
    this.#path = path;
  }

  /** A map for the keys with this prefix. All maps of a store share its bound on memory. */
  map(prefix: string): ScratchMap {
    const get = (key: string) => this.#get(prefix + key);
    const set = (key: string, value: string) => void this.#buffered.set(prefix + key, value);
    const increment = (key: string): number => {
      const count = Number(get(key) ?? 0) + 1;
      set(key, String(count));
      return count;
    };
    return { get, set, increment, spill: () => this.#spill() };
  }

  #get(key: string): string | undefined {
    return this.#buffered.get(key) ?? this.#spilled.get(key) ?? this.#level?.getSync(key);
  }

  async #spill(): Promise<void> {
    if (this.#buffered.size < BUFFERED_PAIRS_MAX) return;
    try {
      await this.#writing;
      this.#level ??= new Level(this.#path);
      await this.#level.open();
      const batch = this.#level.batch();
      for (const [key, value] of this.#buffered) batch.put(key, value);
      this.#writing = batch.write();
      // The next spill reports a failure.
      this.#writing.catch(() => {});
    } catch (error) {
      throw ioFailed('cannot write to the temporary directory', this.#path, error);
    }
    [this.#spilled, this.#buffered] = [this.#buffered, new Map()];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#writing?.catch(() => {});
    await this.#level?.close();
  }
}
