// Finds the chunk that holds an index, an offset or a time, by interpolation search over the heads of chunks. It caches
// the heads, skips missing and corrupt chunks, and checks that neighbouring chunks join.

import type { ReadPriority } from '../../../consensus/ports/archive.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { hasCode } from '../../format/errors.ts';
import { ignoreDamage } from '../archive-errors.ts';
import { type ArchivedPartition, ArchiveError, type ChunkHead, type EntryRun } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import { SharedRequests } from './shared-requests.ts';

/** About 250 KiB for each partition of an archive. */
const HEADS_MAX = 512;
/** After this many probes every second one bisects, which bounds a search of skewed data to twice a binary search. */
const INTERPOLATIONS = 5;
/** A search gives up after this many corrupt heads, because each costs a request. */
const DAMAGED_MAX = 64;

export type ChunkTarget = ReadPriority & ({ readonly index: number } | { readonly offset: number } | { readonly time: number });

/** Chunks, or packs, which are numbered and ordered in the same way. */
type HeadSource = Pick<ArchivedPartition, 'partition' | 'chunkHead' | 'lastChunkNumber'>;

/** A head, and the end of its chunk if that has been loaded. */
interface Known extends ChunkHead {
  readonly last?: LogBase;
}

/** How far the target is after the start of a chunk. Negative if it precedes the chunk. */
export function distance(head: ChunkHead, target: ChunkTarget): number {
  if ('index' in target) return target.index - head.base.index - 1;
  return 'offset' in target ? target.offset - head.base.nextOffset : target.time - head.timestamp - 1;
}

/** Whether the target is known to be in this chunk. */
function holds({ last }: Known, target: ChunkTarget): boolean {
  if (last === undefined) return false;
  return 'index' in target ? target.index <= last.index : 'offset' in target && target.offset < last.nextOffset;
}

/** The first readable head in an inclusive range that ends with the newest chunk. */
export async function firstHeadIn(
  source: HeadSource,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<ChunkHead | undefined> {
  for (let number = from; number <= to; number = await firstListed(source, { after: number, newest: to })) {
    const head = await source.chunkHead(number).catch(ignoreDamage);
    if (head !== undefined) return head;
  }
  return undefined;
}

/** A binary search, because a lifecycle rule can delete millions of consecutive chunks. */
export async function firstListed(
  source: HeadSource,
  { after, newest }: { readonly after: number; readonly newest: number },
): Promise<number> {
  let [low, high] = [after, Math.max(newest, after + 1)];
  while (low + 1 < high) {
    const middle = Math.floor((low + high) / 2);
    const listed = await source.lastChunkNumber(middle);
    if (listed > low) high = listed;
    else low = middle;
  }
  return high;
}

/** Finds chunks, with a cache of heads. */
export class ChunkFinder {
  readonly #source: HeadSource;
  /** Oldest first. */
  readonly #known = new Map<number, Known>();
  readonly #heads: SharedRequests<number, ChunkHead | undefined>;
  readonly #listings: SharedRequests<number | undefined, number | undefined>;
  #lastNumber = 0;

  constructor(source: HeadSource, now: () => number) {
    this.#source = source;
    this.#heads = new SharedRequests(now);
    this.#listings = new SharedRequests(now);
  }

  /** Returns `undefined` if the chunk does not exist. */
  async head(number: number): Promise<ChunkHead | undefined> {
    const known = this.#known.get(number);
    if (known !== undefined) return known;
    const head = await this.#heads.run(number, () => this.#source.chunkHead(number));
    if (head !== undefined && !this.#known.has(number)) this.#remember(head);
    return head;
  }

  /** Records a loaded chunk. Throws `DAMAGED` if it contradicts its own head or a neighbour. */
  add({ number, base, timestamp, last }: EntryRun): void {
    const next = this.#known.get(number + 1)?.base;
    // The predecessor's digest takes precedence: the head may be that of a wrong object that has since been replaced.
    const [previous = base, own = base] = this.#startsOf(number);
    if (!isSamePosition(previous, base) || own.index !== base.index) throw this.#disjoint(number);
    if (next !== undefined && !isSamePosition(last, next)) throw this.#disjoint(number + 1);
    this.#remember({ number, base, timestamp, last });
  }

  /** Whether a chunk starts or ends at another entry than is cached, as it may after a repair. */
  hasMoved({ number, base, last }: EntryRun): boolean {
    const next = this.#known.get(number + 1)?.base ?? last;
    return this.#startsOf(number).some((start) => start.index !== base.index) || next.index !== last.index;
  }

  /** Where the chunk starts according to its predecessor and to its own head. A repair may have outdated either. */
  #startsOf(number: number): LogBase[] {
    return [this.#known.get(number - 1)?.last, this.#known.get(number)?.base].flatMap((start) => start ?? []);
  }

  /** The number of the chunk that holds this entry, if that is known without a search. */
  knownNumberOf(index: number): number | undefined {
    const { before } = this.#bounds({ index });
    if (before?.base.index === index - 1) return before.number;
    if (before?.last === undefined || index > before.last.index + 1) return undefined;
    return index <= before.last.index ? before.number : before.number + 1;
  }

  hasLoaded(number: number): boolean {
    return this.#known.get(number)?.last !== undefined;
  }

  /**
   * The last readable chunk that starts at or before an index or offset, or strictly before a time. `undefined` if
   * there is none. If the target is not in that chunk, it is in the next one, which may be missing, corrupt or not yet
   * written. With `skippedMax`, the search passes over only that many unusable objects. It then bisects towards the
   * usable ones, so it may return an earlier object.
   */
  async find(target: ChunkTarget, skippedMax?: number): Promise<ChunkHead | undefined> {
    let { before, after } = this.#bounds(target);
    if (before !== undefined && holds(before, target)) return before;
    // No readable chunk lies after `before` up to `low`, or from `high` up to `after`.
    let low = before?.number ?? 0;
    let high = after?.number ?? (await this.#discover()) + 1;
    const budget = { damaged: skippedMax ?? DAMAGED_MAX };
    for (let probes = 0; low + 1 < high; probes++) {
      let number = Math.floor((low + high) / 2);
      if (low === 0) number = 1;
      else if (after === undefined && budget.damaged >= 0) number = high - 1;
      else if (before !== undefined && after !== undefined && budget.damaged >= 0 && (probes < INTERPOLATIONS + 2 || probes % 2 === 0)) {
        const share = distance(before, target) / (distance(before, target) - distance(after, target));
        number = Math.min(high - 1, Math.max(low + 1, before.number + Math.floor(share * (after.number - before.number))));
      }
      const head = await this.#lastReadable({ from: low + 1, to: number }, budget).catch((error: unknown) => {
        if (skippedMax === undefined) throw error;
        return ignoreDamage(error) ?? ('unusable' as const);
      });
      if (head === 'unusable') [low, high] = before === undefined ? [number, high] : [low, number];
      else if (head !== undefined && distance(head, target) < 0) {
        after = head;
        high = head.number;
      } else {
        before = head ?? before;
        low = number;
      }
    }
    return before;
  }

  /** The closest known heads on both sides of the target. */
  #bounds(target: ChunkTarget): { before: Known | undefined; after: Known | undefined } {
    let before: Known | undefined;
    let after: Known | undefined;
    for (const head of this.#known.values()) {
      if (distance(head, target) >= 0) before = head.number > (before?.number ?? 0) ? head : before;
      else if (after === undefined || head.number < after.number) after = head;
    }
    return { before, after };
  }

  /** The highest chunk number. A listing that finds nothing new is a negative result. */
  async #discover(): Promise<number> {
    const known = this.#lastNumber;
    const listed = await this.#listings.run(undefined, async () => {
      const number = await this.#source.lastChunkNumber();
      return number > known ? number : undefined;
    });
    this.#lastNumber = Math.max(this.#lastNumber, listed ?? 0);
    return this.#lastNumber;
  }

  async #lastReadable(
    { from, to }: { readonly from: number; readonly to: number },
    budget: { damaged: number },
  ): Promise<ChunkHead | undefined> {
    for (let number = to; number >= from; ) {
      const current = number;
      try {
        const head = await this.head(current);
        if (head !== undefined || current === from) return head;
      } catch (error) {
        if (!hasCode(error, 'DAMAGED') || budget.damaged-- <= 0) throw error;
        number--;
        continue;
      }
      // A lifecycle rule can delete millions of consecutive chunks, so a listing finds the previous one.
      number = (await this.#listings.run(current, async () => (await this.#source.lastChunkNumber(current - 1)) || undefined)) ?? 0;
    }
    return undefined;
  }

  #remember(head: Known): void {
    this.#known.delete(head.number);
    this.#known.set(head.number, head);
    this.#lastNumber = Math.max(this.#lastNumber, head.number);
    for (const number of this.#known.keys()) {
      if (this.#known.size <= HEADS_MAX) break;
      this.#known.delete(number);
    }
  }

  #disjoint(number: number): ArchiveError {
    return new ArchiveError('DAMAGED', {
      what: `chunk ${number} of partition ${this.#source.partition} does not continue chunk ${number - 1}`,
      next: 'Run ledgerline backup verify --all-chunks on the archive, and put the wrong object back from a copy.',
    });
  }
}
