// Stores the position of a scrub in a text file. The files of all scrubbers are beside the runs of the key index,
// because earlier releases ignore unknown files there, and refuse them in the directory of a partition.
import type { ScrubPosition } from '../../consensus/ports/scrub-position.ts';
import { readSmallFile, removeIfExists, writeSmallFile } from '../disk/small-file.ts';
import { type RunDirectory, unlessFull } from './run-directory.ts';

export const SCRUB_FILE = 'scrub-position';
/** Bounds both the work that a restart repeats and the rate of fsyncs. */
const SAVE_INTERVAL_MS = 60_000;
const POSITION = /^\d{1,15}( \d{1,15})*\n$/;
const POSITION_BYTES_MAX = 64;

type Directory = Pick<RunDirectory, 'disk' | 'path'>;

export class ScrubPositionFile implements ScrubPosition {
  readonly #directory: Directory;
  readonly #name: string;
  #mayExist: boolean;
  #unsavedMs = 0;

  constructor(directory: Directory, { name, mayExist = true }: { readonly name: string; readonly mayExist?: boolean }) {
    this.#directory = directory;
    this.#name = name;
    this.#mayExist = mayExist;
  }

  async read(): Promise<readonly number[]> {
    if (!this.#mayExist) return [];
    const { disk, path } = this.#directory;
    const bytes = await readSmallFile(disk, `${path}/${this.#name}`, POSITION_BYTES_MAX).catch(() => new Uint8Array());
    const text = Buffer.from(bytes).toString();
    return POSITION.test(text) ? text.split(' ').map(Number) : [];
  }

  async advance(position: readonly number[], elapsedMs: number): Promise<void> {
    this.#unsavedMs += elapsedMs;
    if (this.#unsavedMs < SAVE_INTERVAL_MS) return;
    this.#unsavedMs = 0;
    this.#mayExist = true;
    const { disk, path } = this.#directory;
    await unlessFull(() => writeSmallFile(disk, { directory: path, name: this.#name }, Buffer.from(`${position.join(' ')}\n`)));
  }

  async clear(): Promise<void> {
    const { disk, path } = this.#directory;
    if (this.#mayExist) await removeIfExists(disk, `${path}/${this.#name}`);
    this.#mayExist = false;
    this.#unsavedMs = 0;
  }
}
