// The in-memory sparse index of one segment: a frame location about every 16 KiB, the term runs, the membership
// entries, and the state of the log before and after the segment. A sealed segment stores its index in its seal
// (seal.ts). The index of the newest segment grows with each append.
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import { countLeading } from '../../consensus/vocabulary/binary-search.ts';
import { SEAL_INDEX_STEP_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { EntryType, TermRun } from '../../consensus/vocabulary/types.ts';
import type { LogEnd } from '../format/log-end.ts';
import { SEGMENT_HEADER_BYTES } from '../format/segment-header.ts';

/** The location of a frame. */
export interface FrameLocation {
  readonly index: number;
  /** Byte position of the frame in the file. */
  readonly position: number;
  readonly firstOffset: number;
}

/** The fields of an entry that the index needs. */
export interface LocatedEntry extends FrameLocation {
  readonly type: EntryType;
  /** The position after its frame. */
  readonly endPosition: number;
  readonly timestamp: number;
  /** The state of the log after this entry. */
  readonly end: LogEnd;
}

/** The contents of an index as a seal stores them. */
export interface StoredIndex {
  readonly start: LogEnd;
  readonly end: LogEnd;
  readonly endPosition: number;
  readonly lastTimestamp: number;
  readonly termRuns: readonly TermRun[];
  readonly locations: readonly FrameLocation[];
  /** Indexes of the membership entries, ascending. */
  readonly memberships: readonly number[];
}

const INITIAL_CAPACITY = 16;
/** Small, because the index keeps its unused capacity when its segment is sealed. */
const GROWTH_FACTOR = 1.125;

export class SegmentIndex {
  readonly start: LogEnd;
  #end: LogEnd;
  #endPosition = SEGMENT_HEADER_BYTES;
  #lastTimestamp = 0;
  #termRuns: TermRun[] = [];
  #memberships: number[] = [];
  /** The entry index of each location, relative to the first index of the segment. */
  #indexes = new Uint32Array(INITIAL_CAPACITY);
  #positions = new Uint32Array(INITIAL_CAPACITY);
  #firstOffsets = new Float64Array(INITIAL_CAPACITY);
  #count = 0;

  constructor(start: LogEnd) {
    this.start = start;
    this.#end = start;
  }

  static of(stored: StoredIndex): SegmentIndex {
    const index = new SegmentIndex(stored.start);
    index.#grow(Math.max(INITIAL_CAPACITY, stored.locations.length));
    for (const location of stored.locations) index.#pushLocation(location);
    index.#termRuns = stored.termRuns.slice();
    index.#memberships = stored.memberships.slice();
    index.#end = stored.end;
    index.#endPosition = stored.endPosition;
    index.#lastTimestamp = stored.lastTimestamp;
    return index;
  }

  get end(): LogEnd {
    return this.#end;
  }

  /** The position after the last frame. */
  get endPosition(): number {
    return this.#endPosition;
  }

  /** Timestamp of the last entry whose header is known, or 0 if there is none. */
  get lastTimestamp(): number {
    return this.#lastTimestamp;
  }

  get termRuns(): readonly TermRun[] {
    return this.#termRuns;
  }

  /**
   * Indexes of the known membership entries, ascending. An entry in a damaged range is known only if it was read
   * earlier or is listed in the seal.
   */
  get memberships(): readonly number[] {
    return this.#memberships;
  }

  get locations(): readonly FrameLocation[] {
    return Array.from({ length: this.#count }, (_, at) => this.#location(at));
  }

  /** Appends an entry. Its index may leave a gap if the entries in between are damaged. */
  add(entry: LocatedEntry): void {
    const { index, endPosition, end } = entry;
    assert(index > this.#end.lastIndex && end.lastIndex === index, 'entries are added in order');
    const isAfterGap = index !== this.#end.lastIndex + 1;
    const lastPosition = this.#count === 0 ? 0 : defined(this.#positions[this.#count - 1], 'a position');
    if (this.#count === 0 || isAfterGap || endPosition - lastPosition > SEAL_INDEX_STEP_BYTES) this.#pushLocation(entry);
    if (isAfterGap) this.#ensureFirstTermRun(end.lastTerm);
    if (this.#termRuns.at(-1)?.term !== end.lastTerm) this.#termRuns.push({ firstIndex: index, term: end.lastTerm });
    if (entry.type === 'membership') this.#memberships.push(index);
    this.#end = end;
    this.#endPosition = endPosition;
    this.#lastTimestamp = entry.timestamp;
  }

  /** Extends the index to `end` with damaged entries, which have no locations. Only the last one's term is known. */
  extendTo(end: LogEnd): void {
    const { lastIndex, lastTerm } = end;
    assert(lastIndex >= this.#end.lastIndex, 'an index does not shrink');
    this.#ensureFirstTermRun(lastTerm);
    if (lastIndex > this.#end.lastIndex && this.#termRuns.at(-1)?.term !== lastTerm)
      this.#termRuns.push({ firstIndex: lastIndex, term: lastTerm });
    this.#end = end;
  }

  /** Returns a copy that is truncated after `end`. `endPosition` is the position of the first superseded frame. */
  cutTo(end: LogEnd, endPosition: number): SegmentIndex {
    const { lastIndex } = end;
    return SegmentIndex.of({
      start: this.start,
      end,
      endPosition,
      lastTimestamp: this.#lastTimestamp,
      termRuns: this.#termRuns.filter((run) => run.firstIndex <= lastIndex),
      locations: this.locations.filter((location) => location.index <= lastIndex),
      memberships: this.#memberships.filter((index) => index <= lastIndex),
    });
  }

  /**
   * Adopts the locations of an index built by scanning the segment. A scan records a location after each damaged range,
   * so no read has to cross one.
   */
  adoptLocations(read: SegmentIndex): void {
    const merged = [...read.locations, ...this.locations.filter((location) => location.index > read.end.lastIndex)];
    this.#count = 0;
    for (const location of merged) this.#pushLocation(location);
    this.#endPosition = Math.max(this.#endPosition, read.endPosition);
  }

  /**
   * Merges membership entries found by scanning the segment. A damaged range that is valid again, for example after a
   * transient disk error, may contain one.
   */
  mergeMemberships(found: readonly number[]): void {
    const all = new Set([...this.#memberships, ...found]);
    this.#memberships = [...all].sort((left, right) => left - right);
  }

  /**
   * Adopts the terms of an index built by scanning the segment, except within `damage`. This corrects terms that were
   * guessed for entries that are no longer damaged.
   */
  adoptTerms(read: SegmentIndex, damage: readonly { readonly from: number; readonly to: number }[]): void {
    read.adoptDamagedTerms(this, damage);
    const { lastIndex } = read.end;
    const last = read.#termRuns.at(-1)?.term;
    this.#termRuns = [...read.#termRuns, ...this.#termRuns.filter((run) => run.firstIndex > lastIndex && run.term !== last)];
  }

  /**
   * Copies the terms and membership entries within `damage`, which cannot be read, from `known`, another index of the
   * same segment. The terms are clamped to those of the surrounding entries.
   */
  adoptDamagedTerms(known: SegmentIndex, damage: readonly { readonly from: number; readonly to: number }[]): void {
    const first = this.start.lastIndex + 1;
    const rangeAt = (index: number) => damage.find(({ from, to }) => from <= index && index <= to);
    // The term of the first valid entry at or after `index`.
    const validTermFrom = (index: number): number => {
      if (index > this.#end.lastIndex) return known.end.lastTerm;
      const range = rangeAt(index);
      return range === undefined ? this.termAt(index) : validTermFrom(range.to + 1);
    };
    const bounds = damage.flatMap(({ from, to }) => [from, to + 1]);
    const starts = [...this.#termRuns, ...known.termRuns].map((run) => run.firstIndex);
    const runs: TermRun[] = [];
    for (const index of [first, ...bounds, ...starts].sort((left, right) => left - right)) {
      if (index < first || index > this.#end.lastIndex) continue;
      const bound = validTermFrom(index);
      const wanted = rangeAt(index) === undefined ? bound : Math.min(known.termAt(index), bound);
      const term = Math.max(wanted, runs.at(-1)?.term ?? this.start.lastTerm);
      if (runs.at(-1)?.term !== term) runs.push({ firstIndex: index, term });
    }
    this.#termRuns = runs;
    this.mergeMemberships(known.memberships.filter((index) => rangeAt(index) !== undefined));
  }

  /** The last location at or before entry `index`. `undefined` if damage extends from the segment start to it. */
  locationBefore(index: number): FrameLocation | undefined {
    const relative = index - this.start.lastIndex - 1;
    return this.#lastWhere((at) => defined(this.#indexes[at], 'an index') <= relative);
  }

  /** The last location whose first offset is at most `offset`. */
  locationBeforeOffset(offset: number): FrameLocation | undefined {
    return this.#lastWhere((at) => defined(this.#firstOffsets[at], 'an offset') <= offset);
  }

  /** The first location after entry `index`. */
  locationAfter(index: number): FrameLocation | undefined {
    const relative = index - this.start.lastIndex - 1;
    const count = countLeading(this.#count, (at) => defined(this.#indexes[at], 'an index') <= relative);
    return count < this.#count ? this.#location(count) : undefined;
  }

  /** An upper bound for the end position of entry `index`. */
  boundAfter(index: number): number {
    return this.locationAfter(index)?.position ?? this.#endPosition;
  }

  /** The last location at or before a byte position. */
  locationUpTo(position: number): FrameLocation | undefined {
    return this.#lastWhere((at) => defined(this.#positions[at], 'a position') <= position);
  }

  /** The term of an entry in this segment, or of the entry that precedes the segment. */
  termAt(index: number): number {
    return this.#termRuns.findLast((run) => run.firstIndex <= index)?.term ?? this.start.lastTerm;
  }

  /** Assigns the preceding term to damaged entries at the start of the segment, or `term` if there is none. */
  #ensureFirstTermRun(term: number): void {
    if (this.#termRuns.length > 0) return;
    this.#termRuns.push({ firstIndex: this.start.lastIndex + 1, term: this.start.lastTerm === 0 ? term : this.start.lastTerm });
  }

  #lastWhere(isBefore: (at: number) => boolean): FrameLocation | undefined {
    const count = countLeading(this.#count, isBefore);
    return count === 0 ? undefined : this.#location(count - 1);
  }

  #location(at: number): FrameLocation {
    return {
      index: this.start.lastIndex + 1 + defined(this.#indexes[at], 'an index'),
      position: defined(this.#positions[at], 'a position'),
      firstOffset: defined(this.#firstOffsets[at], 'an offset'),
    };
  }

  #pushLocation(location: FrameLocation): void {
    if (this.#count === this.#positions.length) this.#grow(Math.ceil(GROWTH_FACTOR * this.#count));
    this.#indexes[this.#count] = location.index - this.start.lastIndex - 1;
    this.#positions[this.#count] = location.position;
    this.#firstOffsets[this.#count] = location.firstOffset;
    this.#count++;
  }

  #grow(capacity: number): void {
    this.#indexes = grown(this.#indexes, new Uint32Array(capacity));
    this.#positions = grown(this.#positions, new Uint32Array(capacity));
    this.#firstOffsets = grown(this.#firstOffsets, new Float64Array(capacity));
  }
}

function grown<T extends { set(source: T): void }>(from: T, to: T): T {
  to.set(from);
  return to;
}
