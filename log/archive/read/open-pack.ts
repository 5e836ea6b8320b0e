// One pack whose index has been read. It loads blocks, and returns none until a chunk has confirmed that the pack
// belongs to the archived history. Every function rejects with `ArchiveError`.

import { equalBytes } from '../../format/bytes.ts';
import { objectDamaged } from '../archive-errors.ts';
import type { ArchivedPartition, EntryRun } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import { ignoreUnusable, SKIPPED_MAX } from '../derived-objects.ts';
import { entryAtIndex } from '../entry-run.ts';
import { decodeBlock, decodePackIndex, PACK_INDEX_BYTES, type PackIndex } from '../pack-format.ts';
import { ChunkFinder } from './find-chunk.ts';

/** Returns `undefined` if the pack does not exist. */
export async function openPack(partition: ArchivedPartition, number: number): Promise<OpenPack | undefined> {
  const bytes = await partition.packs.part(number, [PACK_INDEX_BYTES]);
  return bytes && new OpenPack(partition, decodePackIndex(bytes, partition.packs.locate(number)));
}

export class OpenPack {
  readonly index: PackIndex;
  readonly url: string;
  readonly #partition: ArchivedPartition;
  #confirmation: Promise<number> | undefined;

  constructor(partition: ArchivedPartition, index: PackIndex) {
    this.index = index;
    this.url = partition.packs.locate(index.number).url;
    this.#partition = partition;
  }

  /** The block with this number, counted from 1. `undefined` if the pack has no such block. */
  async chunk(number: number): Promise<EntryRun | undefined> {
    if (this.index.blocks[number - 1] === undefined) return undefined;
    const [block] = await this.blocks({ from: number, to: number });
    return block;
  }

  /** Reads an inclusive range of blocks with one request. Each is verified when the iteration reaches it. */
  async blocks({ from, to }: { readonly from: number; readonly to: number }): Promise<Iterable<EntryRun>> {
    const { index, url } = this;
    const sizes = [PACK_INDEX_BYTES, ...index.blocks.slice(0, to).map(({ storedBytes }) => storedBytes)];
    const [stored] = await Promise.all([this.#partition.packs.part(index.number, sizes, to - from + 1), this.confirm()]);
    if (stored === undefined) throw objectDamaged(url, 'it is missing');
    return (function* () {
      let at = 0;
      for (const [position, block] of index.blocks.slice(from - 1, to).entries()) {
        yield decodeBlock(stored.subarray(at, at + block.storedBytes), block, { number: from + position, url });
        at += block.storedBytes;
      }
    })();
  }

  /**
   * Compares the last chain digest, which covers all earlier entries, with the chunks. Returns the number of the chunk
   * that has the last entry now, or had it before it was lost. Only a success is remembered.
   */
  confirm(): Promise<number> {
    this.#confirmation ??= this.#compareLastEntry().catch((error: unknown) => {
      this.#confirmation = undefined;
      throw error;
    });
    return this.#confirmation;
  }

  /** If the chunks around the last entry are unreadable, up to `packsMax` later packs may lead to a readable one. */
  async #compareLastEntry(packsMax = SKIPPED_MAX): Promise<number> {
    const partition = this.#partition;
    const { last, lastChunk } = this.index;
    const entryIn = async (number: number) => {
      const chunk = await partition.chunk(number).catch(ignoreUnusable);
      if (chunk !== undefined) return entryAtIndex(chunk, last.index);
      const next = await partition.chunkHead(number + 1).catch(ignoreUnusable);
      return next?.base.index === last.index ? next.base : undefined;
    };
    let number = lastChunk;
    let entry = await entryIn(number);
    if (entry === undefined && packsMax === SKIPPED_MAX) {
      number = (await new ChunkFinder(partition, () => 0).find({ index: last.index }).catch(ignoreUnusable))?.number ?? 1;
      entry = await entryIn(number);
    }
    if (entry === undefined && packsMax > 0) {
      const next = await openPack(partition, this.index.number + 1).catch(ignoreUnusable);
      const isContinued = next !== undefined && isSamePosition(next.index.base, last);
      if (isContinued && (await next.#compareLastEntry(packsMax - 1).catch(ignoreUnusable)) !== undefined) return lastChunk;
    }
    if (entry === undefined) throw objectDamaged(this.url, `no readable chunk confirms its last entry, ${last.index}`);
    if (!equalBytes(entry.digest, last.digest)) throw objectDamaged(this.url, 'it does not match the chain digest of the chunks');
    return number;
  }
}
