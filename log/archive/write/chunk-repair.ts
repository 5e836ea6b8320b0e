// Uploads missing and corrupt chunks again from the local log, and remembers the newest range that it could not refill.
// The verifier and the auditor find such chunks.
import type { ChunkEnd } from '../../../consensus/ports/archive.ts';
import { assert } from '../../../consensus/vocabulary/assert.ts';
import type { Entry, LogBase } from '../../../consensus/vocabulary/types.ts';
import { acceptLoss, isLossAccepted, type LostThrough } from '../accepted-loss.ts';
import { ignoreDamage } from '../archive-errors.ts';
import { ArchiveError, type Chunk } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import { firstHeadIn } from '../read/find-chunk.ts';
import { type ChunkWriter, NEW_URL } from './chunk-writer.ts';
import type { WatchedPartition } from './hedged-requests.ts';

/** Consecutive chunks that are missing or corrupt. */
export interface Hole {
  readonly first: number;
  readonly last: number;
  /** The position before the first chunk. `undefined` for chunk 1, whose start only that chunk shows. */
  readonly after: LogBase | undefined;
  readonly through: LogBase;
}

export interface RepairOptions {
  readonly archive: WatchedPartition;
  readonly writer: ChunkWriter;
  /** The first index of the local log. */
  readonly firstIndex: () => number;
  /** The index before chunk 1, if this node has recorded it. */
  readonly recordedStart: () => number | undefined;
  readonly lostThrough: LostThrough;
  readonly onRefilled: (chunk: { readonly number: number; readonly bytes: number }) => void;
  /** The end of the archive is not the one that the caller gave, and must be read again. */
  readonly onEndChanged: () => void;
  /** Called before and after an overwrite, which invalidates whatever was verified until then. */
  readonly onReplace: () => void;
}

export class ChunkRepair {
  /** The newest range that this node could not refill. */
  hole: Hole | undefined;
  /** The number of overwrites in progress. Retention waits for them, so that this node can correct a stale one. */
  replacing = 0;
  readonly #options: RepairOptions;

  constructor(options: RepairOptions) {
    this.#options = options;
  }

  /** Repairs a chunk and its lost neighbours. Returns the range that remains lost, if any. */
  async run(number: number, end: ChunkEnd): Promise<Hole | undefined> {
    const { archive, onEndChanged } = this.#options;
    // An empty mount point, or another archive, also lacks the chunk.
    await archive.checkIdentity();
    const successor = await this.#successorOf(number, end);
    if (successor === undefined) {
      onEndChanged();
      return undefined;
    }
    let lost = { ...(await this.#predecessorOf(number)), last: successor.number, through: successor.last };
    // An interrupted repair can leave a predecessor that has taken the entries of this range, which is then widened.
    while (lost.first > 1 && lost.through.index - (lost.after?.index ?? 0) <= lost.last - lost.first)
      lost = { ...lost, ...(await this.#predecessorOf(lost.first - 1)) };
    assert(lost.first <= number && number <= lost.last, 'a lost range contains its chunk');
    const hole = await this.#refill(lost);
    const known = this.hole;
    if (known === undefined || known.last <= lost.last) this.hole = hole ?? (known && known.last < lost.first ? known : undefined);
    return hole;
  }

  /** The failure to report for a hole, unless the operator has accepted the loss. */
  failureOf({ first, last, after, through }: Hole): ArchiveError | undefined {
    const { archive, firstIndex, lostThrough } = this.#options;
    if (isLossAccepted(through, lostThrough)) return undefined;
    const offset = through.nextOffset - 1;
    const chunks =
      first === last
        ? `chunk ${first} of partition ${archive.partition} is`
        : `chunks ${first} to ${last} of partition ${archive.partition} are`;
    const offsets = after === undefined ? `up to ${offset}` : `${after.nextOffset} to ${offset}`;
    const isLocal = through.index >= firstIndex();
    const otherwise = isLocal ? `To archive the part that this node has: ${NEW_URL}` : acceptLoss(archive.partition, through);
    return new ArchiveError(isLocal ? 'DAMAGED' : 'UNRESTORABLE', {
      what: `${chunks} missing or corrupt, and this node cannot upload the offsets ${offsets} again`,
      next: `Put the objects back from a copy of the archive, or start a node that has those offsets. ${otherwise}`,
    });
  }

  /** The end of the lost range: the base of the next readable chunk, or the known end of the archive. */
  async #successorOf(number: number, end: ChunkEnd): Promise<ChunkEnd | undefined> {
    const { archive } = this.#options;
    const newest = await archive.lastChunkNumber();
    if (newest < end.number) return undefined;
    const head = await firstHeadIn(archive, { from: number + 1, to: newest });
    if (head !== undefined) return { number: head.number - 1, last: head.base };
    if (newest !== end.number) return undefined;
    // A newest chunk that was lost may have been uploaded again with more entries, which must not be cut off.
    const chunk = await this.#read(newest);
    return chunk === 'corrupt' || (chunk !== undefined && isSamePosition(chunk.last, end.last)) ? end : undefined;
  }

  /** The start of the lost range. The head of a corrupt chunk often still shows it. */
  async #predecessorOf(number: number): Promise<Pick<Hole, 'first' | 'after'>> {
    const { archive } = this.#options;
    for (let first = number; ; ) {
      const head = await archive.chunkHead(first).catch(ignoreDamage);
      if (head !== undefined) return { first, after: head.base };
      const previous = first === 1 ? 0 : await archive.lastChunkNumber(first - 1);
      if (previous === 0) return { first: 1, after: undefined };
      const chunk = await archive.chunk(previous).catch(ignoreDamage);
      if (chunk !== undefined) return { first: previous + 1, after: chunk.last };
      first = previous;
    }
  }

  /** Every node divides a range in the same way, and continues after a chunk that another has uploaded. */
  async #refill({ first, last, after, through }: Hole): Promise<Hole | undefined> {
    let base = after;
    for (let number = first; number <= last; number++) {
      // Each later chunk needs at least one entry.
      const to = through.index - (last - number);
      const fits = (chunk: Chunk): boolean =>
        (base === undefined || isSamePosition(chunk.base, base)) &&
        (number === last ? isSamePosition(chunk.last, through) : chunk.last.index <= to);
      const from = (base?.index ?? this.#options.recordedStart() ?? 0) + 1;
      const chunk = await this.#ensure(number, { from, to, through, isLast: number === last, fits });
      if (chunk === undefined) return { first: number, last, after: base, through };
      base = chunk.last;
    }
    return undefined;
  }

  /** Uploads a chunk unless a fitting one exists, and reads it back. `undefined` if the local log lacks its entries. */
  async #ensure(number: number, { from, to, through, isLast, fits }: Refill): Promise<Chunk | undefined> {
    const { archive, writer, onRefilled } = this.#options;
    const found = await this.#read(number);
    if (typeof found === 'object' && fits(found)) return found;
    // These reject if the archive has another history, which must not be overwritten.
    if (typeof found === 'object') await writer.compare(found.last);
    // Only a successor can show that a valid chunk is too long.
    if (typeof found === 'object' && found.last.index > to && (await archive.lastChunkNumber()) <= number)
      throw new ArchiveError('STORE', { what: `chunk ${number} changed during its repair`, next: 'The repair is retried.' });
    if ((await writer.compare(through)) !== 'matches') return undefined;
    const entries = await writer.entriesOfChunk({ from, to, isWhole: isLast });
    if (entries === undefined) return undefined;
    const { isCreated, bytes } = await (found === undefined ? archive.createChunk(number, entries) : this.#replace(number, entries));
    if (isCreated) onRefilled({ number, bytes });
    const stored = await archive.chunk(number).catch(ignoreDamage);
    if (stored !== undefined && fits(stored)) return stored;
    throw new ArchiveError('DAMAGED', {
      what: `chunk ${number} of partition ${archive.partition} was uploaded again, but the store does not return it`,
      next: `Check the store, and any cache in front of it. Otherwise: ${NEW_URL}`,
    });
  }

  /** Returns `undefined` if the chunk is missing. */
  #read(number: number): Promise<Chunk | 'corrupt' | undefined> {
    return this.#options.archive.chunk(number).catch((error: unknown) => ignoreDamage(error) ?? ('corrupt' as const));
  }

  async #replace(number: number, entries: readonly Entry[]): Promise<{ readonly isCreated: true; readonly bytes: number }> {
    const { archive, onReplace } = this.#options;
    this.replacing++;
    onReplace();
    try {
      return { isCreated: true, bytes: await archive.replaceChunk(number, entries) };
    } finally {
      this.replacing--;
      onReplace();
    }
  }
}

/** The next chunk of a range has the entries from `from` to at most `to`. The last one must reach `to`. */
interface Refill {
  readonly from: number;
  readonly to: number;
  readonly through: LogBase;
  readonly isLast: boolean;
  fits(chunk: Chunk): boolean;
}
