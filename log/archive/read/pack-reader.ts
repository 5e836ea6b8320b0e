// Finds and loads the block of a pack that holds an index, an offset or a time, and reads ahead of a sequential reader.
// If no usable pack has the target, the caller reads the chunks.

import type { ReadPriority } from '../../../consensus/ports/archive.ts';
import { AssertionError, defined } from '../../../consensus/vocabulary/assert.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { objectDamaged } from '../archive-errors.ts';
import type { ArchivedPartition, ArchiveError, EntryRun } from '../archive-types.ts';
import { isUnreadable, lastNumberOf, SKIPPED_MAX } from '../derived-objects.ts';
import type { PackBlock, PackIndex } from '../pack-format.ts';
import { type ChunkCache, READ_AHEAD_CHUNKS_MAX } from './chunk-cache.ts';
import { ChunkFinder, type ChunkTarget, distance } from './find-chunk.ts';
import { type OpenPack, openPack } from './open-pack.ts';
import { SharedRequests } from './shared-requests.ts';

/** How long a listing of the packs, or the failure of a read, is relied on. */
const VALID_MS = 10_000;
/** The pause after a failure of the store doubles up to this time, because each attempt can delay a read. */
const PAUSE_MS_MAX = 300_000;
/** An index takes about 20 KiB of memory. */
const OPEN_PACKS_MAX = 32;
/** The number of recent blocks by which sequential readers are recognized. */
const USED_BLOCKS_MAX = 32;

export interface PackReaderOptions {
  readonly cache: ChunkCache;
  /** Reports a pack that is missing or unusable. It is called again while reads need that pack. */
  readonly onSkipped: (error: ArchiveError) => void;
}

export class PackReader {
  readonly #partition: ArchivedPartition;
  readonly #options: PackReaderOptions;
  /** By number, least recently used first. */
  readonly #open = new Map<number, OpenPack>();
  readonly #opening: SharedRequests<number, OpenPack | undefined>;
  readonly #listings: SharedRequests<undefined, ChunkFinder>;
  /** Until when the block that starts after an index is not read again. */
  readonly #failedBlocks = new Map<number, number>();
  /** Newest first. */
  #used: readonly PackBlock[] = [];
  #search: { readonly finder: ChunkFinder; readonly until: number } | undefined;
  #pauseMs = VALID_MS;
  #pausedUntil = Number.NEGATIVE_INFINITY;

  constructor(partition: ArchivedPartition, options: PackReaderOptions) {
    this.#partition = partition;
    this.#options = options;
    this.#opening = new SharedRequests(options.cache.now);
    this.#listings = new SharedRequests(options.cache.now);
  }

  /** Never rejects. For a time, the block has the first entry of the archive with that timestamp or a later one. */
  async blockWith(target: ChunkTarget): Promise<EntryRun | undefined> {
    const { now } = this.#options.cache;
    if (now() < this.#pausedUntil) return undefined;
    try {
      const found = await this.#locate(target);
      const block = found && (await this.#load(found.pack, found.number, target));
      if (block !== undefined) this.#pauseMs = VALID_MS;
      return block;
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      // The read of the chunks reports a failure of the store.
      if (now() < this.#pausedUntil) return undefined;
      this.#pausedUntil = now() + this.#pauseMs;
      this.#pauseMs = Math.min(PAUSE_MS_MAX, 2 * this.#pauseMs);
      return undefined;
    }
  }

  /**
   * The earliest position after the target from which usable packs reach `end`, which may be `end` itself. `undefined`
   * if they have the target. Rejects if the store fails, because that does not prove a loss.
   */
  async startBefore(end: LogBase, target: ChunkTarget): Promise<LogBase | undefined> {
    for (let position = end; ; ) {
      const found = await this.#locate({ index: position.index }).catch((error: unknown) => {
        if (!isUnreadable(error)) throw error;
      });
      if (found === undefined || (await this.#load(found.pack, found.number)) === undefined) return position;
      const { pack } = found;
      const number = blockNumberOf(pack.index, target);
      if (number > 0) return (await this.#load(pack, number)) === undefined ? pack.index.blocks[number - 1]?.last : undefined;
      if (distance(pack.index, target) >= 0) return undefined;
      position = pack.index.base;
    }
  }

  /** The pack that holds the target, and the number of its block. */
  async #locate(target: ChunkTarget): Promise<{ readonly pack: OpenPack; readonly number: number } | undefined> {
    const holds = ({ index }: OpenPack): boolean => blockNumberOf(index, target) > 0;
    const head = [...this.#open.values()].findLast(holds)?.index ?? (await (await this.#finder()).find(target, SKIPPED_MAX));
    const pack = head && (await this.#pack(head.number));
    if (pack === undefined) return undefined;
    if (holds(pack)) return { pack, number: blockNumberOf(pack.index, target) };
    if (!('time' in target)) return undefined;
    // A time can lie between two packs.
    const next = await this.#locate({ index: pack.index.last.index + 1 });
    return next !== undefined && distance(next.pack.index, target) < 0 ? next : undefined;
  }

  /**
   * It is replaced regularly, because packs are added, and an operator may delete them to have them written again. That
   * happens in the background, because some callers wait only briefly for a chunk that they have read before.
   */
  async #finder(): Promise<ChunkFinder> {
    const { now } = this.#options.cache;
    const search = this.#search;
    if (search !== undefined && now() < search.until) return search.finder;
    this.#search = search && { ...search, until: now() + VALID_MS };
    const renewal = this.#listings.run(undefined, async () => {
      this.#search = { finder: this.#newFinder(await lastNumberOf(this.#partition.packs)), until: now() + VALID_MS };
      return this.#search.finder;
    });
    renewal.catch(() => undefined);
    return search?.finder ?? renewal;
  }

  #newFinder(lastNumber: number): ChunkFinder {
    const { packs, partition } = this.#partition;
    const unusable = new Set<number>();
    const source = {
      partition,
      lastChunkNumber: async () => lastNumber,
      chunkHead: async (number: number) => {
        const index = unusable.has(number) ? undefined : await this.#maybeIndexOf(number);
        if (index !== undefined) return index;
        unusable.add(number);
        throw objectDamaged(packs.locate(number).url, 'it is unusable');
      },
    };
    return new ChunkFinder(source, this.#options.cache.now);
  }

  async #maybeIndexOf(number: number): Promise<PackIndex | undefined> {
    try {
      const pack = await this.#pack(number);
      // The oldest packs may have been deleted with their chunks.
      if (pack !== undefined || ![...this.#open.keys()].some((open) => open < number)) return pack?.index;
      throw objectDamaged(this.#partition.packs.locate(number).url, 'it is missing');
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      this.#options.onSkipped(error);
      return undefined;
    }
  }

  async #pack(number: number): Promise<OpenPack | undefined> {
    const pack = this.#open.get(number) ?? (await this.#opening.run(number, () => openPack(this.#partition, number)));
    if (pack === undefined) return undefined;
    this.#open.delete(number);
    this.#open.set(number, pack);
    if (this.#open.size > OPEN_PACKS_MAX) this.#open.delete(this.#open.keys().next().value as number);
    return pack;
  }

  async #load(pack: OpenPack, number: number, priority?: ReadPriority): Promise<EntryRun | undefined> {
    const { cache, onSkipped } = this.#options;
    const block = defined(pack.index.blocks[number - 1], 'a block of the pack');
    for (const [index, until] of this.#failedBlocks) if (until <= cache.now()) this.#failedBlocks.delete(index);
    if (this.#failedBlocks.has(block.base.index)) return undefined;
    try {
      const loaded = await cache.get(pack, number, priority);
      if (loaded !== undefined) this.#maybeReadAhead(pack, loaded);
      this.#used = [block, ...this.#used.filter((used) => used !== block)].slice(0, USED_BLOCKS_MAX);
      return loaded;
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      onSkipped(error);
      this.#failedBlocks.set(block.base.index, cache.now() + VALID_MS);
      // The object may have been replaced since its index was read.
      this.#open.delete(pack.index.number);
      return undefined;
    }
  }

  /** Reads ahead, in either direction, if a neighbour of this block was used recently. */
  #maybeReadAhead(pack: OpenPack, block: EntryRun): void {
    const { cache } = this.#options;
    const isForward = this.#used.some(({ last }) => last.index === block.base.index);
    if (!isForward && !this.#used.some(({ base }) => base.index === block.last.index)) return;
    const count = pack.index.blocks.length;
    const numbers = Array.from({ length: READ_AHEAD_CHUNKS_MAX }, (_, at) => block.number + (isForward ? at + 1 : -at - 1));
    const own = numbers.filter((number) => number >= 1 && number <= count);
    cache.readAhead(pack, block, own);
    if (!isForward || own.length === numbers.length) return;
    const following = numbers.slice(own.length).map((number) => number - count);
    // A failure is reported by the read that needs the pack.
    this.#pack(pack.index.number + 1).then(
      (next) => next && cache.readAhead(next, block, following),
      () => undefined,
    );
  }
}

/** The number of the block that holds the target, or 0. */
function blockNumberOf(pack: PackIndex, target: ChunkTarget): number {
  if (distance(pack, target) < 0) return 0;
  const reaches = ({ last, lastTimestamp }: PackBlock): boolean => {
    if ('index' in target) return target.index <= last.index;
    return 'offset' in target ? target.offset < last.nextOffset : target.time <= lastTimestamp;
  };
  return 1 + pack.blocks.findIndex(reaches);
}
