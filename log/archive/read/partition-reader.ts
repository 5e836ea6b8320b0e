// Reads the entries of one partition from one archive, through the node's cache: from a pack if one has them, and
// otherwise from the chunks. Every method rejects with `ArchiveError`.
// The choice among a cluster's archives is left to archive-history.ts.

import type { ArchivedHistory, ReadPriority } from '../../../consensus/ports/archive.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Entry, LogBase } from '../../../consensus/vocabulary/types.ts';
import { equalBytes } from '../../format/bytes.ts';
import { hasCode } from '../../format/errors.ts';
import { isLossAccepted, type LostThrough } from '../accepted-loss.ts';
import { ignoreDamage } from '../archive-errors.ts';
import { type Archive, type ArchivedPartition, ArchiveError, type EntryRun } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import { entryAtIndex, entryAtOffset, entryAtTime } from '../entry-run.ts';
import type { ChunkCache } from './chunk-cache.ts';
import { ChunkFinder, type ChunkTarget, firstHeadIn } from './find-chunk.ts';
import { PackReader, type PackReaderOptions } from './pack-reader.ts';
import { SharedRequests } from './shared-requests.ts';

/** A statement reads around the boundary of two blocks, and a few statements run at once. */
const RECENT_BLOCKS_MAX = 4;
/** The objects of one read are alive together, so thousands of small entries would slow down garbage collection. */
const BLOCK_READ_ENTRIES_MAX = 512;

/** How long the end of lost chunks is relied on, because a search for it takes dozens of listings. */
const HOLE_VALID_MS = 10_000;

export type EntryRange = Parameters<ArchivedHistory['read']>[0] & { readonly ignoresPacks?: boolean };

/** A chunk that a read needs is missing or corrupt. */
export class DamagedChunkError extends ArchiveError {
  readonly chunk: { readonly url: string; readonly number: number };

  constructor({ message, next, cause }: ArchiveError, chunk: DamagedChunkError['chunk']) {
    super('DAMAGED', { what: message, next, cause });
    this.chunk = chunk;
  }
}

export class PartitionReader {
  readonly archive: Archive;
  #source: ArchivedPartition;
  readonly #cache: ChunkCache;
  #finder: ChunkFinder;
  readonly #anchors: () => readonly LogBase[];
  readonly #packs: PackReader;
  /** Newest first. */
  #recentBlocks: readonly EntryRun[] = [];
  #start: LogBase | undefined;
  #hasLostStart = false;
  readonly #startSearches: SharedRequests<undefined, LogBase | undefined>;
  #hole: { readonly number: number; readonly end: LogBase | undefined; readonly until: number } | undefined;

  /** `anchors` are positions that are known from elsewhere. A chunk that contradicts one is refused. */
  constructor(archive: Archive, options: PackReaderOptions & { readonly partition: number; readonly anchors: () => readonly LogBase[] }) {
    this.archive = archive;
    this.#source = archive.partition(options.partition);
    this.#cache = options.cache;
    this.#finder = new ChunkFinder(this.#source, options.cache.now);
    this.#packs = new PackReader(this.#source, options);
    this.#anchors = options.anchors;
    this.#startSearches = new SharedRequests(options.cache.now);
  }

  /** The position before the first chunk, once it is known. Only an accepted loss changes it. */
  get start(): LogBase | undefined {
    return this.#start;
  }

  /** Whether `start` follows chunks whose loss is accepted. */
  get hasLostStart(): boolean {
    return this.#hasLostStart;
  }

  async loadStart(lostThrough: LostThrough): Promise<void> {
    this.#start ??= (await this.#finder.head(1).catch(lostThrough === undefined ? undefined : ignoreDamage))?.base;
    if (this.#start === undefined) await this.skipLostStart(lostThrough);
  }

  /** Moves `start` past the first chunks, if they are lost and that is accepted. */
  async skipLostStart(lostThrough: LostThrough): Promise<void> {
    if (lostThrough === undefined) return;
    const start = await this.#startSearches.run(undefined, async () => {
      if ((await this.#source.chunkHead(1).catch(ignoreDamage)) !== undefined) return undefined;
      const end = await this.endOfLoss(1, { index: 0 });
      return typeof end === 'object' && isLossAccepted(end, lostThrough) ? end : undefined;
    });
    if (start !== undefined) [this.#start, this.#hasLostStart] = [start, true];
  }

  /** The position at which reads resume after an unusable chunk. `undefined` if no chunk follows it. */
  async endOfLoss(number: number, target: ChunkTarget): Promise<LogBase | 'packed' | undefined> {
    let hole = this.#hole;
    if (hole?.number !== number || hole.until <= this.#cache.now()) {
      const head = await firstHeadIn(this.#source, { from: number + 1, to: await this.#source.lastChunkNumber() });
      // All chunks look lost while a volume is not mounted.
      await this.archive.checkIdentity();
      hole = { number, end: head?.base, until: this.#cache.now() + HOLE_VALID_MS };
      this.#hole = hole;
    }
    return hole.end && ((await this.#packs.startBefore(hole.end, target)) ?? 'packed');
  }

  /** Rejects if the archive has another entry at this position. Missing and corrupt objects prove nothing. */
  async checkHolds(position: LogBase, { mayStartLater }: { readonly mayStartLater: boolean }): Promise<void> {
    const unlessDamaged = (error: unknown): undefined => {
      if (hasCode(error, 'DAMAGED') || (mayStartLater && hasCode(error, 'GAP'))) return undefined;
      throw error;
    };
    const { index } = position;
    const found =
      (await this.#source.snapshotInfo(index).catch(unlessDamaged)) ??
      (await this.read({ from: index, to: index, bytesMax: 0 }).catch(unlessDamaged))?.[0];
    if (found !== undefined && !equalBytes(found.digest, position.digest)) throw this.#otherHistory(index);
  }

  /** Reads from one block or chunk. */
  async read(range: EntryRange): Promise<Entry[]> {
    const { from, to, isForSubmit } = range;
    const target = { index: from, isForSubmit };
    const block = range.ignoresPacks ? undefined : await this.#blockWith(target);
    if (block !== undefined) return entriesIn(block, { ...range, to: Math.min(to, from + BLOCK_READ_ENTRIES_MAX - 1) });
    const chunk = await this.#retrying(async () =>
      this.#scan(this.#finder.knownNumberOf(from) ?? (await this.#find(target)), target, ({ last }) => last.index >= from),
    );
    if (chunk.base.index >= from) throw this.#notArchived(target);
    const entries = entriesIn(chunk, range).map(detached);
    const isSequential = from + entries.length > chunk.last.index || this.#finder.hasLoaded(chunk.number - 1);
    if (isSequential && to > chunk.last.index) this.#cache.readAhead(this.#source, chunk);
    return entries;
  }

  async indexOfOffset(offset: number, priority?: ReadPriority): Promise<number> {
    const target = { offset, ...priority };
    const chunk =
      (await this.#blockWith(target)) ??
      (await this.#retrying(async () => this.#scan(await this.#find(target), target, ({ last }) => last.nextOffset > offset)));
    const entry = entryAtOffset(chunk, offset);
    if (entry === undefined) throw this.#notArchived(target);
    return entry.index;
  }

  /** See `ArchivedHistory.recentBatchAt`. */
  recentBatchAt(offset: number): Entry | undefined {
    for (const block of this.#recentBlocks) {
      const entry = entryAtOffset(block, offset);
      if (entry !== undefined) return entry;
    }
    return undefined;
  }

  /** The first entry of this archive, up to the index `to`, whose timestamp is `time` or later. */
  async firstEntryAt({ time, to }: { readonly time: number; readonly to: number }): Promise<Entry | undefined> {
    const target = { time };
    const search = async () => {
      const head = await this.#finder.find(target);
      if (head !== undefined && head.base.index >= to) return undefined;
      return this.#scan(head?.number ?? 1, target, (chunk) => chunk.last.index >= to || entryAtTime(chunk, time) !== undefined);
    };
    const run = (await this.#blockWith(target)) ?? (await this.#retrying(search));
    const entry = run && entryAtTime(run, time);
    return entry === undefined || entry.index > to ? undefined : detached(entry);
  }

  async #blockWith(target: ChunkTarget): Promise<EntryRun | undefined> {
    // A read by offset is followed by one by index, and a small cache may have evicted the block in between.
    const isRecent = ({ base, last }: EntryRun): boolean => 'index' in target && base.index < target.index && target.index <= last.index;
    const block = this.#recentBlocks.find(isRecent) ?? (await this.#packs.blockWith(target));
    if (block === undefined) return undefined;
    this.#checkAnchors(block);
    this.#checkJoins(block);
    this.#recentBlocks = [block, ...this.#recentBlocks.filter((recent) => recent !== block)].slice(0, RECENT_BLOCKS_MAX);
    return block;
  }

  /** Repeats a search once if it failed because of outdated cached chunks, which `#add` has then discarded. */
  #retrying<T>(search: () => Promise<T>): Promise<T> {
    const finder = this.#finder;
    return search().catch((error: unknown) => (this.#finder === finder ? Promise.reject(error) : search()));
  }

  /** If no readable chunk precedes the target, loading chunk 1 reveals the reason. */
  async #find(target: ChunkTarget): Promise<number> {
    return (await this.#finder.find(target))?.number ?? 1;
  }

  /** Loads chunks from `first` on until one reaches the target. After a search, that is the first or the second. */
  async #scan(first: number, target: ChunkTarget, reaches: (chunk: EntryRun) => boolean): Promise<EntryRun> {
    for (let number = first; ; number++) {
      const chunk = await this.#load(number, target);
      this.#checkAnchors(chunk);
      this.#checkJoins(chunk);
      this.#add(chunk);
      if (number === 1) this.#start = chunk.base;
      if (reaches(chunk)) return chunk;
    }
  }

  async #load(number: number, target: ChunkTarget): Promise<EntryRun> {
    try {
      const chunk = await this.#cache.get(this.#source, number, target);
      if (chunk === undefined) throw this.#missing(number, target);
      return chunk;
    } catch (error) {
      if (!(error instanceof ArchiveError) || error.code !== 'DAMAGED') throw error;
      throw new DamagedChunkError(error, { url: this.archive.url, number });
    }
  }

  /** Throws on a mismatch. Only one that a repair can cause discards what is cached, and another digest never does. */
  #add(chunk: EntryRun): void {
    const finder = this.#finder;
    if (finder.hasMoved(chunk)) {
      this.#source = this.archive.partition(this.#source.partition);
      this.#finder = new ChunkFinder(this.#source, this.#cache.now);
    }
    finder.add(chunk);
  }

  #checkAnchors(run: EntryRun): void {
    for (const { index, digest } of this.#anchors()) {
      const found = index === run.base.index ? run.base : entryAtIndex(run, index);
      if (found !== undefined && !equalBytes(found.digest, digest)) throw this.#otherHistory(index);
    }
  }

  /** The finder compares neighbouring chunks. This compares a block or a chunk with the blocks next to it. */
  #checkJoins(chunk: EntryRun): void {
    const differs = (one: LogBase, other: LogBase): boolean => one.index === other.index && !isSamePosition(one, other);
    const neighbour = this.#recentBlocks.find(({ base, last }) => differs(last, chunk.base) || differs(base, chunk.last));
    if (neighbour === undefined) return;
    const index = Math.max(neighbour.base.index, chunk.base.index);
    throw new ArchiveError('DAMAGED', {
      what: `entry ${index + 1} of partition ${this.#source.partition} in ${this.archive.url} does not continue entry ${index}`,
      next: 'Run ledgerline backup verify --all-chunks on the archive, and put the wrong object back from a copy.',
    });
  }

  #otherHistory(index: number): ArchiveError {
    return new ArchiveError('OTHER_HISTORY', {
      what: `entry ${index} of partition ${this.#source.partition} in ${this.archive.url} is not part of this cluster's history`,
      next: 'Check that the URL leads to the original archive, or to a complete copy of it.',
    });
  }

  #missing(number: number, target: ChunkTarget): ArchiveError {
    return new ArchiveError('DAMAGED', {
      what: `${this.archive.url} has no chunk ${number} of partition ${this.#source.partition}, which is needed to find ${describe(target)}`,
      next: 'It may not be uploaded yet. If this persists, run ledgerline backup verify --all-chunks on the archive.',
    });
  }

  #notArchived(target: ChunkTarget): ArchiveError {
    return new ArchiveError('GAP', {
      what: `${describe(target)} of partition ${this.#source.partition} precedes the start of ${this.archive.url}`,
      next: 'Read from a later offset.',
    });
  }
}

/** At least the entry at `from`, which the chunk must have. */
function entriesIn(chunk: EntryRun, { from, to, bytesMax }: EntryRange): Entry[] {
  const entries: Entry[] = [];
  let bytes = 0;
  for (let index = from; index <= Math.min(to, chunk.last.index); index++) {
    const entry = defined(entryAtIndex(chunk, index), 'an entry within a chunk');
    bytes += entry.payload.length;
    if (bytes > bytesMax && entries.length > 0) break;
    entries.push(entry);
  }
  return entries;
}

function describe(target: ChunkTarget): string {
  if ('index' in target) return `entry ${target.index}`;
  return 'offset' in target ? `offset ${target.offset}` : `the timestamp ${target.time}`;
}

/** Copies the payload, so that a slow client does not keep an evicted chunk in memory. */
function detached({ index, term, type, timestamp, firstOffset, count, payload, previousDigest, digest }: Entry): Entry {
  return { index, term, type, timestamp, firstOffset, count, payload: payload.slice(), previousDigest, digest };
}
