// Determines how much of the local log retention may drop: the entries in chunks that listings have shown without a
// hole, from the chunk that holds the local base on. It uploads a missing chunk again if it can.
import type { Timers } from '../../../consensus/ports/timers.ts';
import { type LogBase, ZERO_DIGEST } from '../../../consensus/vocabulary/types.ts';
import { ArchiveError, type ChunkHead } from '../archive-types.ts';
import { type ChunkEnd, type ChunkWriter, NEW_URL } from './chunk-writer.ts';
import type { WatchedPartition } from './hedged-requests.ts';

/** The chunks of one listing. If the local log spans no more, every check covers all of them. */
const LISTING_CHUNKS = 1_000;
/** Bounds the listings of one check. */
const WINDOW_CHUNKS = 10 * LISTING_CHUNKS;
/** The interval at which a longer log is rechecked: its oldest chunks each time, and the others in rotation. */
const RECHECK_MS = 30_000;

const EMPTY_LOG: LogBase = { index: 0, term: 0, nextOffset: 1, digest: ZERO_DIGEST };

/** `partial`: check again. `end-missing`: the newest chunk no longer exists. */
export type CheckResult = 'complete' | 'partial' | 'end-missing';

export interface CoverageOptions {
  readonly archive: WatchedPartition;
  readonly writer: ChunkWriter;
  readonly timers: Timers;
  /** The first index of the local log. */
  readonly firstIndex: () => number;
  readonly onRefilled: (chunk: { readonly number: number; readonly bytes: number }) => void;
}

export class ChunkCoverage {
  /** See `ArchiveProgress.archivedIndex`. */
  index = 0;
  /** Whether a check has seen that the chunks start at entry 1. */
  startsAtEntryOne = false;
  readonly #options: CoverageOptions;
  /** The chunk that held the local base when the log started at `firstIndex`. */
  #first = { number: 1, firstIndex: 1 };
  /** The chunks from `#first` to this one have been listed. */
  #through = 0;
  #recheck = { at: Number.NEGATIVE_INFINITY, from: 0 };
  /** No local entry precedes the archives. The local base only advances, so this stays true. */
  #isStartCovered = false;
  /** Invalidates a check that is in progress. */
  #resets = 0;

  constructor(options: CoverageOptions) {
    this.#options = options;
  }

  /** Holds retention until everything has been checked again. */
  reset(): void {
    this.index = 0;
    this.#first = { number: 1, firstIndex: 1 };
    this.#through = 0;
    this.#recheck = { at: Number.NEGATIVE_INFINITY, from: 0 };
    this.#isStartCovered = false;
    this.startsAtEntryOne = false;
    this.#resets++;
  }

  /** Advances `index` towards `end`, whose chain digest matches the local log. A hole sets it to 0. */
  async check(end: ChunkEnd): Promise<CheckResult> {
    try {
      return await this.#check(end);
    } catch (error) {
      if (error instanceof ArchiveError && error.code !== 'STORE') this.index = 0;
      throw error;
    }
  }

  async #check(end: ChunkEnd): Promise<CheckResult> {
    const { archive, timers } = this.#options;
    const resets = this.#resets;
    const isRecheck = timers.monotonic() >= this.#recheck.at;
    const first = isRecheck ? await this.#locateBase(end) : this.#first.number;
    if (first === 1 && !this.#isStartCovered) {
      const head = await archive.chunkHead(1);
      if (head === undefined) return this.#handleHole(1, end);
      this.#checkStart(head);
      if (resets === this.#resets) this.startsAtEntryOne = head.base.index === 0;
    }
    const through = Math.max(this.#through, first - 1);
    const to = Math.min(end.number, through + WINDOW_CHUNKS);
    const isShort = through - first < LISTING_CHUNKS;
    const ranges = isRecheck ? this.#recheckRanges({ first, through, isShort }) : [];
    for (const range of [...ranges, { from: isShort ? first : through + 1, to }]) {
      const [hole] = await archive.missingChunks(range.from, range.to);
      if (hole !== undefined) return this.#handleHole(hole, end);
    }
    if (isRecheck) this.#recheck = { at: timers.monotonic() + RECHECK_MS, from: (ranges.at(-1)?.to ?? 0) + 1 };
    const last = to === end.number ? end.last : (await archive.chunk(to))?.last;
    // This comes last: it shows that the listings were of this cluster's archive.
    await archive.checkIdentity();
    if (resets !== this.#resets || last === undefined) return 'partial';
    this.#through = to;
    this.#isStartCovered = true;
    this.index = last.index;
    return to === end.number ? 'complete' : 'partial';
  }

  /** Throws `GAP` if another node started the archive after entries that only the local log still has. */
  #checkStart({ base }: ChunkHead): void {
    const { archive, firstIndex } = this.#options;
    const from = Math.max(firstIndex(), archive.earlierIndex + 1);
    if (base.index < from) return;
    throw new ArchiveError('GAP', {
      what: `the archive of partition ${archive.partition} was started without entries ${from} to ${base.index}, so this node keeps its whole log`,
      next: 'To archive them, set archive.url to a new, empty location on all nodes, starting with this one. To discard them, run this node without an archive until its retention has dropped them.',
    });
  }

  #recheckRanges({ first, through, isShort }: { readonly first: number; readonly through: number; readonly isShort: boolean }) {
    const next = first + LISTING_CHUNKS;
    const from = this.#recheck.from < next || this.#recheck.from > through ? next : this.#recheck.from;
    const to = Math.min(through, from + WINDOW_CHUNKS - 1);
    const oldest = { from: first, to: next - 1 };
    return isShort ? [] : [oldest, { from, to }];
  }

  async #handleHole(number: number, end: ChunkEnd): Promise<CheckResult> {
    const { archive, writer, onRefilled } = this.#options;
    this.index = 0;
    this.#through = Math.min(this.#through, number - 1);
    await archive.checkIdentity();
    if (number === end.number || (await archive.lastChunkNumber()) < number) return 'end-missing';
    // Holding retention cannot bring back entries that have already left the local log.
    if ((await this.#locateBase(end)) > number) return 'partial';
    const after = number === 1 ? EMPTY_LOG : (await archive.chunk(number - 1))?.last;
    const through = (await archive.chunkHead(number + 1))?.base;
    const bytes = after === undefined || through === undefined ? undefined : await writer.refill(number, { after, through });
    if (bytes === undefined) {
      throw new ArchiveError('DAMAGED', {
        what: `chunk ${number} of partition ${archive.partition} is missing, and this node cannot upload it again`,
        next: `Put the missing chunks back from a copy of the archive. Otherwise: ${NEW_URL}`,
      });
    }
    if (bytes > 0) onRefilled({ number, bytes });
    return 'partial';
  }

  /** A binary search for the last chunk that starts at or before the local log. Chunk 1 if there is none. */
  async #locateBase(end: ChunkEnd): Promise<number> {
    const resets = this.#resets;
    const firstIndex = this.#options.firstIndex();
    if (firstIndex === this.#first.firstIndex) return this.#first.number;
    let [low, high] = [this.#first.number, end.number];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      const head = await this.#firstHeadIn({ from: middle, to: high });
      if (head !== undefined && head.base.index < firstIndex) low = head.number;
      else high = middle - 1;
    }
    if (resets === this.#resets) this.#first = { number: low, firstIndex };
    return low;
  }

  /** Skips missing and damaged chunks. */
  async #firstHeadIn({ from, to }: { readonly from: number; readonly to: number }): Promise<ChunkHead | undefined> {
    const { archive } = this.#options;
    let missing: ReadonlySet<number> | undefined;
    for (let number = from; number <= to; number++) {
      if (missing?.has(number) === true) continue;
      try {
        const head = await archive.chunkHead(number);
        if (head !== undefined) return head;
        missing = new Set(await archive.missingChunks(number, Math.min(to, number + WINDOW_CHUNKS)));
      } catch (error) {
        if (!(error instanceof ArchiveError) || error.code !== 'DAMAGED') throw error;
      }
    }
    return undefined;
  }
}
