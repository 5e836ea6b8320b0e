// Searches and reads the chunks of one partition for a restore, and uses packs for long runs of entries. A search
// passes over missing, damaged and cold chunks, so that they affect only the restores that need their entries.

import type { Entry, LogBase } from '../../../consensus/vocabulary/types.ts';
import { ignoreDamage, isCold } from '../archive-errors.ts';
import { type Archive, type ArchivedPartition, ArchiveError, type Chunk, type ChunkHead, type EntryRun } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import { entryAtIndex, entryAtTime } from '../entry-run.ts';
import { CHUNKS, directoryEndOf, objectName } from '../numbered-objects.ts';
import { ChunkCache } from '../read/chunk-cache.ts';
import { type ChunkTarget, firstListed } from '../read/find-chunk.ts';
import { PackReader } from '../read/pack-reader.ts';

/** Chunks that are downloaded concurrently. Most are small, so the latency of a request limits a restore. */
export const READ_AHEAD_CHUNKS = 8;
/** The smallest cache that allows the full read-ahead of blocks. */
const CACHE_BYTES = 128 * 1024 * 1024;

/** A chunk is missing, is damaged, or does not continue its predecessor. */
export class UnusableChunkError extends Error {
  override readonly name = 'UnusableChunkError';
  /** The URL of the object. */
  readonly object: string;

  constructor(what: string, object: string, cause?: unknown) {
    super(what, { cause });
    this.object = object;
  }
}

/** Whether an object has the wrong content. A failure of the store is not evidence of that. */
export function isDamage(error: unknown): error is ArchiveError {
  return error instanceof ArchiveError && error.code === 'DAMAGED';
}

/** Whether a snapshot is damaged or in cold storage. An older one can then take its place. */
export function isUnusableSnapshot(error: unknown): error is ArchiveError {
  return isDamage(error) || isCold(error);
}

function isUnreadableChunk(error: unknown): boolean {
  return error instanceof UnusableChunkError || isCold(error);
}

export async function unlessUnusable<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (!isUnreadableChunk(error)) throw error;
    return undefined;
  }
}

/** The readable chunks on both sides of a position. If their numbers are not consecutive, the others are unusable. */
export interface Neighbours {
  readonly before: ChunkHead | undefined;
  readonly after: ChunkHead | undefined;
}

export class ChunkWalk {
  /** The highest chunk number when the walk was opened, or 0. Later chunks are ignored. */
  readonly lastNumber: number;
  readonly #url: string;
  readonly #partition: ArchivedPartition;
  readonly #heads = new Map<number, ChunkHead | undefined>();
  readonly #packs: PackReader;
  #hasColdChunks = false;

  private constructor(url: string, partition: ArchivedPartition, { lastNumber, packs }: { lastNumber: number; packs: PackReader }) {
    this.#url = url;
    this.#partition = partition;
    this.lastNumber = lastNumber;
    this.#packs = packs;
  }

  /** `onNote` reports each unusable pack once. */
  static async open(archive: Archive, number: number, onNote?: (text: string) => void): Promise<ChunkWalk> {
    const partition = archive.partition(number);
    const reported = new Set<string>();
    const onSkipped = ({ message }: ArchiveError): void => {
      if (!reported.has(message)) onNote?.(`reading chunks instead of a pack: ${message}`);
      reported.add(message);
    };
    const packs = new PackReader(partition, { cache: new ChunkCache({ bytesMax: CACHE_BYTES }), onSkipped });
    return new ChunkWalk(archive.url, partition, { lastNumber: await partition.lastChunkNumber(), packs });
  }

  unusable(number: number, problem: string): UnusableChunkError {
    const object = this.#objectOf(number);
    return new UnusableChunkError(`${object} ${problem}`, object);
  }

  /** Throws `UnusableChunkError`, or `ArchiveError` for any other failure. */
  async chunk(number: number): Promise<Chunk> {
    const chunk = await this.#partition.chunk(number).catch((error: unknown) => {
      throw isDamage(error) ? new UnusableChunkError(error.message, this.#objectOf(number), error) : error;
    });
    if (chunk === undefined) throw this.unusable(number, 'is missing');
    this.#heads.set(number, { number, base: chunk.base, timestamp: chunk.timestamp });
    return chunk;
  }

  /** Yields a range of chunks, each of which continues the previous one. Throws as `chunk` does. */
  async *chunks(range: { readonly from: number; readonly to: number }): AsyncGenerator<Chunk, void, undefined> {
    let previous: Chunk | undefined;
    for await (const chunk of readAhead(numbersIn(range), (number) => this.chunk(number))) {
      if (previous !== undefined && !isSamePosition(chunk.base, previous.last))
        throw this.unusable(chunk.number, `does not continue chunk ${previous.number}`);
      yield chunk;
      previous = chunk;
    }
  }

  /**
   * Finds the last readable chunk for which `isBefore` holds. The search starts at the end with growing steps, so its
   * cost depends on the distance from the end, and not on the age of the archive.
   */
  async search(isBefore: (head: ChunkHead) => boolean): Promise<Neighbours> {
    let before: ChunkHead | undefined;
    let after: ChunkHead | undefined;
    let [from, to] = [1, this.lastNumber];
    for (let step = 1; from <= to; step *= 2) {
      const probe = before === undefined ? Math.max(from, to + 1 - step) : Math.ceil((from + to) / 2);
      const head = await this.#firstReadable(probe, to);
      if (head !== undefined && isBefore(head)) [before, from] = [head, head.number + 1];
      else [after, to] = [head ?? after, probe - 1];
    }
    return { before, after };
  }

  /**
   * The chunk that contains an entry or a transaction, or the block of a pack if that chunk is unreadable. `undefined`
   * if it is outside the archive. Throws as `chunk` does.
   */
  async runWith(
    target: Exclude<ChunkTarget, { time: number }>,
  ): Promise<{ readonly run: EntryRun; readonly chunkMax: number } | undefined> {
    try {
      const run = await this.#chunkWith((base) => ('index' in target ? base.index < target.index : base.nextOffset <= target.offset));
      return run && { run, chunkMax: run.number };
    } catch (error) {
      return { run: await this.#blockInstead(error, target), chunkMax: this.lastNumber };
    }
  }

  /** Timestamps never decrease, so this entry proves that the archive has every transaction before `time`. */
  async firstEntryAt(time: number): Promise<{ readonly entry: Entry; readonly isPreceded: boolean } | undefined> {
    const neighbours = await this.search((head) => head.timestamp < time);
    try {
      for (let number = firstToRead(neighbours); number <= this.lastNumber; number++) {
        const entry = entryAtTime(await this.chunk(number), time);
        if (entry !== undefined) return { entry, isPreceded: neighbours.before !== undefined };
      }
      return undefined;
    } catch (error) {
      return { entry: entryAtTime(await this.#blockInstead(error, { time }), time) as Entry, isPreceded: true };
    }
  }

  /** Rethrows the error of a chunk, unless a pack has the target. */
  async #blockInstead(error: unknown, target: ChunkTarget): Promise<EntryRun> {
    const block = isUnreadableChunk(error) ? await this.#packs.blockWith(target) : undefined;
    if (block === undefined) throw error;
    return block;
  }

  /**
   * Yields the entries after `base`, at least up to the end of chunk `to`. Throws as `chunk` does, also if they do not
   * continue `base`.
   */
  async *entriesAfter(base: Pick<LogBase, 'index'>, to = this.lastNumber): AsyncGenerator<Entry, void, undefined> {
    let { index } = base;
    for await (const run of this.#runsAfter(index, to)) {
      index = Math.max(index, run.base.index);
      while (index < run.last.index) yield entryAtIndex(run, ++index) as Entry;
    }
  }

  /** Yields blocks where packs have the next entry, and chunks elsewhere. A block and a chunk may overlap. */
  async *#runsAfter(start: number, to: number): AsyncGenerator<EntryRun, void, undefined> {
    let index = start;
    const nextBlock = () => this.#packs.blockWith({ index: index + 1 });
    let block = await nextBlock();
    do {
      for (; block !== undefined; block = await nextBlock()) {
        yield block;
        index = block.last.index;
      }
      const neighbours = await this.search((head) => head.base.index <= index);
      for await (const chunk of this.chunks({ from: firstToRead(neighbours), to })) {
        yield chunk;
        index = Math.max(index, chunk.last.index);
        block = chunk.number < to ? await nextBlock() : undefined;
        if (block !== undefined) break;
      }
    } while (block !== undefined);
  }

  /** `precedes` states whether a position in the log is before the wanted item. */
  async #chunkWith(precedes: (position: LogBase) => boolean): Promise<Chunk | undefined> {
    const { before, after } = await this.search((head) => precedes(head.base));
    const chunk = before === undefined ? undefined : await this.chunk(before.number);
    if (chunk !== undefined && !precedes(chunk.last)) return chunk;
    const unreadable = after === undefined ? this.lastNumber : after.number - 1;
    if (unreadable === (before?.number ?? 0)) {
      if (before === undefined || after === undefined) return undefined;
      throw this.unusable(after.number, `does not continue chunk ${before.number}`);
    }
    // Reading the chunk reports why its head was unusable.
    await this.chunk(unreadable);
    throw this.unusable(unreadable, 'could not be read at first');
  }

  async #firstReadable(from: number, to: number): Promise<ChunkHead | undefined> {
    const first = await this.#head(from);
    if (first !== undefined || from === to) return first;
    for (let start = from + 1; start <= to; ) {
      const end = Math.min(to, directoryEndOf(start));
      const missing = new Set(await this.#partition.missingChunks(start, end));
      const skipped = this.#hasColdChunks ? new Set(await this.#partition.missingChunks(start, end, { includesCold: true })) : missing;
      for (let number = start; number <= end; number++) {
        const head = skipped.has(number) ? undefined : await this.#head(number);
        if (head !== undefined) return head;
      }
      start = missing.has(end) ? await firstListed(this.#partition, { after: end, newest: to }) : end + 1;
    }
    return undefined;
  }

  async #head(number: number): Promise<ChunkHead | undefined> {
    const ignore = (error: unknown): undefined => {
      this.#hasColdChunks ||= isCold(error);
      return isCold(error) ? undefined : ignoreDamage(error);
    };
    if (!this.#heads.has(number)) this.#heads.set(number, await this.#partition.chunkHead(number).catch(ignore));
    return this.#heads.get(number);
  }

  #objectOf(number: number): string {
    return `${this.#url}/${objectName(CHUNKS, { partition: this.#partition.partition, number })}`;
  }
}

/** The chunk in which the position of a search lies, or else the unusable chunk that precedes the readable ones. */
function firstToRead({ before, after }: Neighbours): number {
  return before?.number ?? Math.max(1, (after?.number ?? 1) - 1);
}

export function* numbersIn({ from, to }: { readonly from: number; readonly to: number }): Generator<number, void, undefined> {
  for (let number = from; number <= to; number++) yield number;
}

/** Yields `read` of each item in order, with several reads in flight. */
export async function* readAhead<Item, T>(items: Iterable<Item>, read: (item: Item) => Promise<T>): AsyncGenerator<T, void, undefined> {
  const pending: Promise<T>[] = [];
  for (const item of items) {
    const result = read(item);
    // A rejection is reported when its turn comes, and is irrelevant if the consumer stops before that.
    result.catch(() => undefined);
    pending.push(result);
    if (pending.length === READ_AHEAD_CHUNKS) yield await (pending.shift() as Promise<T>);
  }
  for (const result of pending) yield await result;
}
