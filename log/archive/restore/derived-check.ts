// Reads every pack and all stored balances of a partition for a verification. An unusable one is only a warning,
// because the chunks have the same history. That includes any failure of the store.
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { emptyBase } from '../../format/log-end.ts';
import { objectDamaged } from '../archive-errors.ts';
import { type ArchivedPartition, ArchiveError, type DerivedObjects, type EntryRun } from '../archive-types.ts';
import { type BalancesObject, readBalances } from '../balances-object.ts';
import { ignoreUnusable, isUnreadable, isUnusable, SKIPPED_MAX } from '../derived-objects.ts';
import { directoryEndOf, directoryStartOf } from '../numbered-objects.ts';
import type { PackBlock } from '../pack-format.ts';
import { type OpenPack, openPack } from '../read/open-pack.ts';
import { numbersIn, readAhead } from './chunk-walk.ts';

/** A request for each block would cost more CPU time than its verification. */
const REQUEST_BYTES = 1024 * 1024;

/** An inclusive range of chunk numbers. */
export interface ChunkRange {
  readonly from: number;
  readonly to: number;
}

export interface PacksCheck {
  readonly intact: number;
  /** The chunks that exist, are not cold, and lie strictly inside an intact pack. In ascending order. */
  readonly covered: readonly ChunkRange[];
  readonly warnings: readonly string[];
}

interface PacksObserver {
  readonly onBytes: (bytes: number) => void;
  readonly onBlock: (block: EntryRun) => void;
}

/** The problem of the chunk after the last one, if `packedEnd` is beyond it. */
export const PACKED_BEYOND_CHUNKS = 'is missing: a pack has later entries, and may be their only copy';

/** The end of the newest readable pack, or else of an empty log. The chunks have reached it once. */
export async function packedEnd(partition: ArchivedPartition, onNote?: (text: string) => void): Promise<LogBase> {
  let skipped = 0;
  try {
    for await (const number of partition.packs.numbers()) {
      const pack = await openPack(partition, number).catch(ignoreUnusable);
      if (pack !== undefined) return pack.index.last;
      if (++skipped > SKIPPED_MAX) break;
    }
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    onNote?.(`the end of the chunks is not compared with the packs: ${error.message}`);
  }
  return emptyBase();
}

/** Collects the problems of one kind of derived objects. */
class Warnings {
  readonly texts: string[] = [];
  readonly #remedy: string;
  #storeFailures = 0;

  constructor(remedy: string) {
    this.#remedy = remedy;
  }

  /** Returns false once the store has failed too often to try further objects. Rethrows all but `ArchiveError`. */
  add(error: unknown): boolean {
    if (!(error instanceof ArchiveError)) throw error;
    const { message, next } = error;
    this.texts.push(`${message}. ${isUnusable(error) ? this.#remedy : next}`);
    if (isUnreadable(error) || ++this.#storeFailures <= SKIPPED_MAX) return true;
    this.texts.push('the remaining objects of that kind were not checked');
    return false;
  }

  /** Highest first. A failed listing is a warning. */
  async numbersOf(objects: DerivedObjects): Promise<number[]> {
    const numbers: number[] = [];
    try {
      for await (const number of objects.numbers()) numbers.push(number);
    } catch (error) {
      this.add(error);
    }
    return numbers;
  }
}

export async function checkPacks(partition: ArchivedPartition, { onBytes, onBlock }: PacksObserver): Promise<PacksCheck> {
  const covered: ChunkRange[] = [];
  const warnings = new Warnings('If all chunks are intact, delete it and all later packs to have them rebuilt');
  const numbers = await warnings.numbersOf(partition.packs);
  // The oldest packs may have been deleted with their chunks.
  const listed = { from: numbers.at(-1) ?? 1, to: numbers[0] ?? 0 };
  const missingIn = cachedMissingChunks(partition);
  let intact = 0;
  for await (const found of readAhead(numbersIn(listed), (number) => prepare(partition, number, missingIn))) {
    try {
      if (found instanceof Error) throw found;
      const { pack, inner } = found;
      const { blocks } = pack.index;
      for await (const group of readAhead(requestsFor(blocks), (range) => pack.blocks(range))) for (const block of group) onBlock(block);
      onBytes(blocks.reduce((sum, { storedBytes }) => sum + storedBytes, 0));
      covered.push(...inner);
      intact++;
    } catch (error) {
      if (!warnings.add(error)) break;
    }
  }
  return { intact, covered: covered.sort((left, right) => left.from - right.from), warnings: warnings.texts };
}

/** Divides the blocks into ranges of about `REQUEST_BYTES`. */
function* requestsFor(blocks: readonly PackBlock[]): Generator<{ from: number; to: number }, void, undefined> {
  let [from, bytes] = [1, 0];
  for (const [at, { storedBytes }] of blocks.entries()) {
    bytes += storedBytes;
    if (bytes < REQUEST_BYTES && at + 1 < blocks.length) continue;
    yield { from, to: at + 1 };
    [from, bytes] = [at + 2, 0];
  }
}

type MissingChunks = (range: ChunkRange) => Promise<number[]>;

/** Lists each directory once, because consecutive packs can share one. A chunk added later counts as missing. */
function cachedMissingChunks(partition: ArchivedPartition): MissingChunks {
  const listings = new Map<number, Promise<number[]>>();
  return async ({ from, to }) => {
    const missing: number[] = [];
    for (let start = directoryStartOf(from); start <= to; start = directoryEndOf(start) + 1) {
      const listing = listings.get(start) ?? partition.missingChunks(start, directoryEndOf(start), { includesCold: true });
      listings.set(start, listing);
      missing.push(...(await listing).filter((number) => from <= number && number <= to));
    }
    return missing;
  };
}

/**
 * Opens a pack, and lists the chunks inside it. A missing or cold chunk is not in `inner`, so the caller reads it.
 */
async function prepare(
  partition: ArchivedPartition,
  number: number,
  missingIn: MissingChunks,
): Promise<{ pack: OpenPack; inner: ChunkRange[] } | Error> {
  try {
    const pack = await openPack(partition, number);
    if (pack === undefined) return objectDamaged(partition.packs.locate(number).url, 'it is missing');
    const { firstChunk } = pack.index;
    const lastChunk = await pack.confirm();
    const gaps = [firstChunk, ...(await missingIn({ from: firstChunk + 1, to: lastChunk - 1 })), lastChunk];
    const inner = gaps.slice(1).map((gap, at) => ({ from: (gaps[at] as number) + 1, to: gap - 1 }));
    return { pack, inner: inner.filter(({ from, to }) => from <= to) };
  } catch (error) {
    if (error instanceof ArchiveError) return error;
    throw error;
  }
}

/** The caller compares the positions of the intact objects with the log. */
export async function checkBalances({ balances }: ArchivedPartition, onBytes: (bytes: number) => void) {
  const intact: Pick<BalancesObject, 'position' | 'url'>[] = [];
  const warnings = new Warnings('Reports read more of the log instead. To have it rebuilt, delete it');
  for (const offset of await warnings.numbersOf(balances)) {
    try {
      const { position, url, bytes } = await readBalances(balances, offset);
      intact.push({ position, url });
      onBytes(bytes);
    } catch (error) {
      if (!warnings.add(error)) break;
    }
  }
  return { intact, warnings: warnings.texts };
}
