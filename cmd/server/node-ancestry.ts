// The ancestry that a node reports: it comes from the data directory, peers or the archive, and is stored again
// wherever a copy is missing (docs/internals/restores.md).
import type { Disk } from '../../consensus/ports/disk.ts';
import type { Timers } from '../../consensus/ports/timers.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { type Ancestry, mergeAncestries } from '../../log/format/ancestry.ts';
import { type AncestryOwner, decodeAncestry, encodeAncestry, readAncestry, writeAncestry } from '../../log/identity/ancestry-file.ts';

/** The interval between requests doubles up to the maximum. After an earlier release's restore, they never end. */
const ASK_MS_MIN = 1_000;
const ASK_MS_MAX = 60_000;

interface Options {
  readonly disk: Disk;
  readonly path: string;
  readonly timers: Pick<Timers, 'after'>;
  readonly log: (event: 'ancestry-not-saved', fields: { readonly error: string }) => void;
}

type Offers = readonly (string | undefined)[];

/** Neither function rejects. */
interface Sources {
  readonly peers: () => Promise<Offers>;
  readonly archive: () => Promise<Ancestry>;
}

export class NodeAncestry {
  readonly #options: Options;
  #current: Ancestry = [];
  #text: string | undefined;
  #cancelTimer: (() => void) | undefined;
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
  }

  get current(): Ancestry {
    return this.#current;
  }

  /** What this node offers to its peers. */
  get text(): string | undefined {
    return this.#text;
  }

  /** Combines the stored copies with those of peers. Never rejects: a node with a full disk must still start. */
  async load(owner: AncestryOwner, offers: Offers = []): Promise<void> {
    const { disk, path, log } = this.#options;
    const stored = await readAncestry(disk, path, owner);
    this.#current = mergeAncestries([stored, ...offers.map((text) => decodeAncestry(text, owner))]);
    if (this.#current.length === 0 || this.#isClosed) return;
    this.#text = encodeAncestry(this.#current, owner);
    await writeAncestry(disk, path, this.#text).catch((error: unknown) => log('ancestry-not-saved', { error: messageOf(error) }));
  }

  /** If the cluster was restored, asks the sources in the background until this node has the ancestry. */
  fetchIfMissing(owner: AncestryOwner, sources: Sources, retryMs = ASK_MS_MIN): void {
    if (owner.restoredFrom === undefined || this.#current.length > 0) return;
    void sources.peers().then(async (offers) => {
      await this.load(owner, offers);
      if (this.#current.length === 0) await this.load(owner, [encodeAncestry(await sources.archive(), owner)]);
      if (this.#isClosed) return;
      this.#cancelTimer = this.#options.timers.after(retryMs, () => this.fetchIfMissing(owner, sources, Math.min(2 * retryMs, ASK_MS_MAX)));
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimer?.();
  }
}
