// Reads every pack and all stored balances of a partition for a verification. An unusable one is only a warning,
// because the chunks have the same history. Every function rejects with `ArchiveError` if the store fails.
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { emptyBase } from '../../format/log-end.ts';
import { objectDamaged } from '../archive-errors.ts';
import type { ArchivedPartition, EntryRun } from '../archive-types.ts';
import { type BalancesObject, readBalances } from '../balances-object.ts';
import { ignoreUnusable, isUnusable, lastNumberOf } from '../derived-objects.ts';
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
  /** The chunks that exist, and lie strictly inside an intact pack. In ascending order. */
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
export async function packedEnd(partition: ArchivedPartition): Promise<LogBase> {
  for await (const number of partition.packs.numbers()) {
    const pack = await openPack(partition, number).catch(ignoreUnusable);
    if (pack !== undefined) return pack.index.last;
  }
  return emptyBase();
}

export async function checkPacks(partition: ArchivedPartition, { onBytes, onBlock }: PacksObserver): Promise<PacksCheck> {
  const covered: ChunkRange[] = [];
  const warnings: string[] = [];
  const lastNumber = await lastNumberOf(partition.packs);
  const missingIn = cachedMissingChunks(partition);
  for await (const found of readAhead(numbersIn({ from: 1, to: lastNumber }), (number) => prepare(partition, number, missingIn))) {
    try {
      if (found instanceof Error) throw found;
      const { pack, inner } = found;
      const { blocks } = pack.index;
      for await (const group of readAhead(requestsFor(blocks), (range) => pack.blocks(range))) for (const block of group) onBlock(block);
      onBytes(blocks.reduce((sum, { storedBytes }) => sum + storedBytes, 0));
      covered.push(...inner);
    } catch (error) {
      if (!isUnusable(error)) throw error;
      warnings.push(`${error.message}. If all chunks are intact, delete it and all later packs to have them rebuilt`);
    }
  }
  return { intact: lastNumber - warnings.length, covered: covered.sort((left, right) => left.from - right.from), warnings };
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
      const listing = listings.get(start) ?? partition.missingChunks(start, directoryEndOf(start));
      listings.set(start, listing);
      missing.push(...(await listing).filter((number) => from <= number && number <= to));
    }
    return missing;
  };
}

/**
 * Opens a pack, and lists the chunks inside it. A missing chunk is not in `inner`, so the caller reads and reports it.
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
    if (isUnusable(error)) return error;
    throw error;
  }
}

/** The caller compares the positions of the intact objects with the log. */
export async function checkBalances({ balances }: ArchivedPartition, onBytes: (bytes: number) => void) {
  const intact: Pick<BalancesObject, 'position' | 'url'>[] = [];
  const warnings: string[] = [];
  for await (const offset of balances.numbers()) {
    try {
      const { position, url, bytes } = await readBalances(balances, offset);
      intact.push({ position, url });
      onBytes(bytes);
    } catch (error) {
      if (!isUnusable(error)) throw error;
      warnings.push(`${error.message}. Reports read more of the log instead. To have it rebuilt, delete it`);
    }
  }
  return { intact, warnings };
}
