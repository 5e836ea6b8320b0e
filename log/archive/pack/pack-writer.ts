// Combines the chunks after the newest pack into the next one. It reads the chunks, not the local log, so that a pack
// never has an entry that the archive lacks. Unreadable chunks are left out, and end a pack.
import type { ChunkEnd } from '../../../consensus/ports/archive.ts';
import type { Entry, LogBase } from '../../../consensus/vocabulary/types.ts';
import { emptyBase, endOf, logEndAfter, mismatch } from '../../format/log-end.ts';
import type { Chunk, ObjectLocation } from '../archive-types.ts';
import { ignoreUnusable, lastNumberOf, SKIPPED_MAX } from '../derived-objects.ts';
import { encodeBlock, encodePackIndex, PACK_BLOCKS_MAX, type PackBlock, packedBytesOf } from '../pack-format.ts';
import { ChunkFinder } from '../read/find-chunk.ts';
import { openPack } from '../read/open-pack.ts';
import type { JobContext, PackLimits } from './pack-job.ts';

/** Chunks are downloaded concurrently up to this number, and up to about this size in total. */
const READS_MAX = 16;
const READ_BYTES = 4 * 1024 * 1024;

/** Where the next pack starts. */
interface NextPack {
  readonly number: number;
  /** It has the entries after `after`, from this chunk on. */
  readonly firstChunk: number;
  readonly after: LogBase;
  /** A short pack is due once the local log is compacted up to this index. `undefined` until that chunk exists. */
  dueIndex?: number;
}

export class PackWriter {
  #next: NextPack | undefined;

  /** Makes the next call list the packs again. */
  reset(): void {
    this.#next = undefined;
  }

  /** Writes one pack if it is due, and returns whether it was. Makes no request while it is known that none is due. */
  async maybeWrite(context: JobContext, end: ChunkEnd): Promise<boolean> {
    if (end.number < context.limits.chunksMin) return false;
    this.#next ??= await findNext(context);
    const next = this.#next;
    if (!(await isDue(context, next, end))) return false;
    this.#next = undefined;
    const pack = await collect(context, next, end);
    if (pack.isEmpty) {
      this.#next = { number: next.number, firstChunk: end.number + 1, after: next.after };
      return false;
    }
    const { packs } = context.archive;
    const { parts, ...described } = pack.finish(packs.locate(next.number));
    await context.checkIdentity();
    const { isCreated, bytes } = await packs.create(next.number, parts);
    if (isCreated) context.observe({ kind: 'pack-uploaded', pack: next.number, ...described, bytes });
    return true;
  }
}

/** The next pack continues the newest usable one, or starts after an accepted loss. */
async function findNext({ archive, checkIdentity, service, lostThrough = 0 }: JobContext): Promise<NextPack> {
  await checkIdentity();
  const number = (await lastNumberOf(archive.packs)) + 1;
  let previous = { firstChunk: 1, after: emptyBase() };
  let [omittedThrough, skipped] = [lostThrough, 0];
  for await (const older of archive.packs.numbers(number - 1)) {
    if (skipped++ > SKIPPED_MAX) {
      // A lifecycle rule may have moved all packs, and would move their replacements too.
      omittedThrough = Math.max(lostThrough, service.logBase().nextOffset - 1);
      break;
    }
    const pack = await openPack(archive, older).catch(ignoreUnusable);
    const firstChunk = await pack?.confirm().catch(ignoreUnusable);
    if (pack === undefined || firstChunk === undefined) continue;
    previous = { firstChunk, after: pack.index.last };
    break;
  }
  if (previous.after.nextOffset > omittedThrough) return { number, ...previous };
  const kept = await new ChunkFinder(archive, () => 0).find({ offset: omittedThrough + 1 }).catch(ignoreUnusable);
  return { number, ...previous, firstChunk: Math.max(previous.firstChunk, kept?.number ?? 1) };
}

async function isDue({ archive, limits, service }: JobContext, next: NextPack, end: ChunkEnd): Promise<boolean> {
  const waiting = end.number - next.firstChunk;
  if (waiting < limits.chunksMin || waiting >= limits.chunksMax) return waiting >= limits.chunksMax;
  next.dueIndex ??= (await archive.chunkHead(next.firstChunk + limits.chunksMin).catch(ignoreUnusable))?.base.index ?? 0;
  return next.dueIndex <= service.logBase().index;
}

async function collect(context: JobContext, next: NextPack, end: ChunkEnd): Promise<PackBuilder> {
  const { archive, limits } = context;
  const pack = new PackBuilder(limits, next.after);
  for (let from = next.firstChunk, length = 1; from <= end.number; ) {
    const numbers = Array.from({ length: Math.min(length, end.number + 1 - from) }, () => from++);
    const chunks = await Promise.all(numbers.map((number) => archive.chunk(number).catch(ignoreUnusable)));
    // All chunks look lost while a volume is not mounted.
    if (chunks.includes(undefined)) await context.checkIdentity();
    for (const chunk of chunks) {
      await context.pause({ chunks: 1 });
      if (chunk === undefined ? !pack.isEmpty : !(await pack.maybeAdd(chunk, (bytes) => context.pause({ bytes })))) return pack;
    }
    length = Math.min(READS_MAX, Math.ceil(READ_BYTES / Math.max(1, ...chunks.map((chunk) => chunk?.bytes ?? 0))));
  }
  return pack;
}

class PackBuilder {
  readonly #limits: PackLimits;
  readonly #after: LogBase;
  readonly #blocks: PackBlock[] = [];
  readonly #stored: Uint8Array[] = [];
  #entries: Entry[] = [];
  #entryBytes = 0;
  #last: Entry | undefined;
  #span = { firstChunk: 0, lastChunk: 0, timestamp: 0 };

  constructor(limits: PackLimits, after: LogBase) {
    this.#limits = limits;
    this.#after = after;
  }

  get isEmpty(): boolean {
    return this.#last === undefined;
  }

  /** Returns false if the pack ends in or before this chunk. `onBlock` is awaited with the size of each full block. */
  async maybeAdd({ number, entries }: Chunk, onBlock: (bytes: number) => Promise<void>): Promise<boolean> {
    const { blockBytes, blockEntries, chunksMax } = this.#limits;
    for (const entry of entries) {
      if (entry.index <= this.#after.index) continue;
      // A chunk that contradicts the previous pack is left out, so that a read finds the contradiction.
      if (entry.index === this.#after.index + 1 && mismatch(endOf(this.#after), entry) !== undefined) return true;
      if (this.#last === undefined) this.#span = { firstChunk: number, lastChunk: number, timestamp: entry.timestamp };
      else if (mismatch(logEndAfter(this.#last), entry) !== undefined) return false;
      this.#last = entry;
      this.#span.lastChunk = number;
      this.#entries.push(entry);
      this.#entryBytes += packedBytesOf(entry);
      if (this.#entryBytes < blockBytes && this.#entries.length < blockEntries) continue;
      await onBlock(this.#endBlock().plainBytes);
      if (this.#blocks.length === PACK_BLOCKS_MAX) return false;
    }
    return this.isEmpty || number + 1 - this.#span.firstChunk < chunksMax;
  }

  finish(location: ObjectLocation): { readonly parts: Uint8Array[]; readonly chunks: number; readonly offset: number } {
    if (this.#entries.length > 0) this.#endBlock();
    const { firstChunk, lastChunk } = this.#span;
    const parts = [encodePackIndex({ ...this.#span, blocks: this.#blocks }, location), ...this.#stored];
    return { parts, chunks: lastChunk + 1 - firstChunk, offset: (this.#blocks.at(-1)?.last.nextOffset ?? 1) - 1 };
  }

  #endBlock(): PackBlock {
    const { block, stored } = encodeBlock(this.#entries);
    this.#blocks.push(block);
    this.#stored.push(stored);
    this.#entries = [];
    this.#entryBytes = 0;
    return block;
  }
}
